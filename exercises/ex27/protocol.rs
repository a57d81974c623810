//! The protocol of EX27: calls to single components.
//!
//! The components are independent, so a missing method affects only the checks that call the
//! method. Generated requests to a log come from a [`History`], which keeps any sequence of
//! requests consistent with Raft. Steps on an election or a membership do nothing until
//! the component is created, so shrinking keeps the set-up.

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    pub mod history;
    pub mod lines;
    pub mod messages;
}

pub use protocol::history::{HISTORIES, History, LONG, LONG_ENTRIES, OWN_TERM, Part, Slot, TERMS};
use protocol::lines;
pub use protocol::messages::{
    AppendRequest, AppendResponse, Change, Entries, Entry, KeptSnapshot, Position, Role, VoteRequest, VoteResponse,
};

/// The byte that is each command of the step `append_many`.
pub const REPEATED_COMMAND: u8 = 1;

runner::protocol! {
    /// Elections, logs, snapshots and memberships.
    pub trait Components {
        /// Creates the election of the node `id` in a cluster of `size` nodes.
        fn new_node(id: u64, size: u16) => "let mut node = RaftElection::new({id}, {size});";
        /// Tells the election the last entry of the log.
        fn update_log(last: Position) => { format!("node.update_log({}, {});", last.index, last.term) };
        /// Starts an election.
        fn start_election() -> VoteRequest => "node.start_election()";
        /// Delivers the vote request of the candidate `from`, whose log ends at `last`.
        fn request_vote(from: u64, term: u64, last: Position) -> VoteResponse => {
            lines::request_vote(*from, *term, *last)
        };
        /// Delivers a vote response. Returns whether the response wins the election.
        fn vote_response(from: u64, term: u64, granted: bool) -> bool => {
            lines::vote_response(*from, *term, *granted)
        };
        /// Returns the node's role.
        fn role() -> Role => "node.state()";
        /// Returns the node's term.
        fn current_term() -> u64 => "node.current_term()";

        /// Delivers part of a leader's log in the slot's [`History`].
        fn replicate(slot: Slot, part: Part) -> AppendResponse => {
            lines::append_entries(*slot, &History::of(*slot).request(*part))
        };
        /// Appends a command as the leader of [`OWN_TERM`]. Returns the command's index.
        fn write(slot: Slot, value: u8) -> u64 => { format!("log{slot}.append({OWN_TERM}, vec![{value}])") };
        /// Returns the entries of the log.
        fn entries(slot: Slot) -> Entries => "log{slot}.entries()";
        /// Returns the commit index.
        fn commit_index(slot: Slot) -> u64 => "log{slot}.commit_index()";
        /// Compacts the log if all its entries are committed.
        fn compact(slot: Slot) => {
            format!("snapshots{slot}.create_snapshot(&mut log{slot}, vec![7]); // if all is committed")
        };
        /// Restores a snapshot of the leader of `term`, if that leader has committed any entry.
        fn restore(slot: Slot, term: u64, index: u64) => {
            lines::restore(*slot, History::of(*slot).snapshot(*term, *index))
        };

        /// Delivers an explicit request.
        fn deliver(slot: Slot, request: AppendRequest) -> AppendResponse => { lines::append_entries(*slot, request) };
        /// Appends a command of `len` bytes as the leader of `term`. Returns the command's index.
        fn append(slot: Slot, term: u64, value: u8, len: u32) -> u64 => {
            format!("log{slot}.append({term}, vec!{})", lines::bytes(*value, *len))
        };
        /// Appends `count` commands of one byte as the leader of `term`. Returns the last index.
        fn append_many(slot: Slot, term: u64, count: u16) -> u64 => {
            format!("(0..{count}).map(|_| log{slot}.append({term}, vec![{REPEATED_COMMAND}])).last().unwrap()")
        };
        /// Creates a snapshot manager. Without this step the threshold is 1.
        fn new_manager(slot: Slot, threshold: u64) => "let mut snapshots{slot} = SnapshotManager::new({threshold});";
        /// Compacts the log, whatever its commit index, with a state of `len` bytes.
        fn create_snapshot(slot: Slot, value: u8, len: u32) => {
            format!("snapshots{slot}.create_snapshot(&mut log{slot}, vec!{});", lines::bytes(*value, *len))
        };
        /// Gives an explicit snapshot to the manager.
        fn install_snapshot(slot: Slot, snapshot: Entry) => {
            format!("snapshots{slot}.install_snapshot({});", lines::snapshot(snapshot))
        };
        /// Returns the manager's snapshot.
        fn kept_snapshot(slot: Slot) -> Option<KeptSnapshot> => "snapshots{slot}.snapshot()";

        /// Creates a membership manager.
        fn new_members(servers: Vec<u64>) => "let mut members = MembershipManager::new(HashSet::from({servers:?}));";
        /// Begins a change. Returns whether the change is accepted.
        fn start_change(change: Change) -> bool => { lines::start_change(*change) };
        /// Commits the change.
        fn commit_change() => "members.commit_change();";
        /// Returns whether `servers` form a quorum.
        fn has_quorum(servers: Vec<u64>) -> bool => "members.has_quorum(&HashSet::from({servers:?}))";
        /// Returns the current servers, sorted.
        fn current_config() -> Vec<u64> => "members.current_config()";
        /// Returns whether a change is in progress.
        fn joint_consensus() -> bool => "members.joint_consensus()";

    }
    setup = default_logs;
    refusal = |_, responses| match responses.last()? {
        Response::request_vote(vote) => Some(!vote.granted),
        Response::replicate(answer) | Response::deliver(answer) => Some(!answer.success),
        _ => None,
    };
}

/// Returns the declarations of the logs and managers that `script` uses without creating them.
fn default_logs(script: &[Step]) -> Vec<String> {
    let mut declarations = Vec::new();
    for slot in 0..=LONG {
        declarations.push(format!("let mut log{slot} = RaftLog::new();"));
        declarations.push(format!("let mut snapshots{slot} = SnapshotManager::new(1);"));
    }

    let declarations: Vec<&str> = declarations.iter().map(String::as_str).collect();
    runner::default_setup(script, &declarations)
}
