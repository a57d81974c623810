//! The protocol of EX02: a simulated cluster, and single nodes that receive scripted messages.
//!
//! In a cluster step, a timer fires and its node exchanges messages with the nodes that it reaches.
//! Other messages are lost. A delayed message waits while newer messages overtake it. The timer of
//! a node's role is always running.
//!
//! Single nodes live in independent slots, so a missing method affects only the checks that call
//! the method. Generated requests come from a [`History`], which keeps any sequence of requests
//! consistent with Raft.
//!
//! Steps do nothing until their cluster or node is created, so shrinking keeps the set-up.

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    pub mod calls;
    pub mod cluster;
    pub mod config;
    pub mod history;
    pub mod lines;
    pub mod messages;
    mod responses;
}

pub use protocol::calls::{Call, Getter, Observation, Reply};
pub use protocol::cluster::{
    Effects, LogChange, NodeIndex, NodeSet, NodeState, NodeUpdate, Proposal, Reported, Role, Vote, members, node_name,
};
pub use protocol::config::{Config, Size, Timers};
pub use protocol::history::{HISTORIES, History, Part, Slot, TERMS};
use protocol::lines;
pub use protocol::messages::{
    AppendRequest, AppendResponse, AppendSent, Entries, Entry, List, Peer, Position, VoteResponse, VoteSent,
    common_prefix_len,
};

runner::protocol! {
    /// Cluster events and calls to single nodes.
    pub trait Nodes {
        /// Makes `inspect` and the steps of the current cluster report the value of a new node, in
        /// place of calling `getter`.
        fn skip_getter(getter: Getter) => { format!("// {}() is not read below", getter.method()) };

        /// Starts a new cluster.
        fn cluster(size: Size) => { lines::new_cluster(*size) };
        /// Makes the later steps of the cluster report logs too.
        fn watch_logs() => "// log() is read after each step";
        /// Fires the election timer of a node, if the timer is running. Messages pass between the
        /// node and the nodes in `reach`.
        fn campaign(node: NodeIndex, reach: NodeSet) -> Effects => {
            lines::timeout(*node, *reach, "on_election_timeout")
        };
        /// Fires the heartbeat timer of a node, if the timer is running. Messages pass between the
        /// node and the nodes in `reach`.
        fn replicate(node: NodeIndex, reach: NodeSet) -> Effects => {
            lines::timeout(*node, *reach, "on_heartbeat_timeout")
        };
        /// Proposes a command to a node: 1, then 2 and so on.
        fn propose(node: NodeIndex) -> Proposal => { format!("{}.propose(next_command())", node_name(*node)) };
        /// Holds back the next message from one node to another. Later messages overtake it.
        fn delay(from: NodeIndex, to: NodeIndex) => {
            format!("// the next message from {} to {} is delayed", node_name(*from), node_name(*to))
        };
        /// Delivers the delayed messages of a link, oldest first.
        fn arrive_late(from: NodeIndex, to: NodeIndex) -> Effects => {
            format!("// the delayed messages from {} arrive at {}", node_name(*from), node_name(*to))
        };
        /// Crashes a node once it has sent or received this many `messages`, and at least one. At
        /// the end of the step in which it crashes, the node restarts with its whole state.
        fn crash_after(node: NodeIndex, messages: u8) => { lines::crash(*node, *messages) };
        /// Ends all faults among the nodes in `reach`, and fires their timers until they have
        /// applied the command `value`.
        fn heal(reach: NodeSet, value: u32) -> Effects => { lines::healing(*reach, *value) };

        /// Creates node 1 of a cluster, with the usual timers.
        fn start(slot: Slot, size: Size) => { lines::new_node(*slot, &Config::usual(1, size.nodes().into())) };
        /// Creates the node that [`Config::with_timeouts`] describes.
        fn start_timed(slot: Slot, id: u8, min: u16, width: u16) => {
            lines::new_node(*slot, &Config::with_timeouts(*id, *min, *width))
        };
        /// Creates a node with any configuration.
        fn configure(slot: Slot, config: Config) => { lines::new_node(*slot, config) };
        /// Fires the election timer, unless the node leads.
        fn election_timeout(slot: Slot) => { lines::call(*slot, &Call::ElectionTimeout) };
        /// Fires the heartbeat timer, and returns the role afterwards.
        fn heartbeat_timeout(slot: Slot) -> Role => { lines::call(*slot, &Call::HeartbeatTimeout) };
        /// Delivers the vote request of a candidate whose log ends at `last`.
        fn request_vote(slot: Slot, from: Peer, term: u64, last: Position) -> VoteResponse => {
            lines::call(*slot, &Call::RequestVote { from: *from, term: *term, last: *last })
        };
        /// Delivers the response to a vote request.
        fn vote_response(slot: Slot, from: Peer, term: u64, granted: bool) => {
            lines::call(*slot, &Call::VoteResponse { from: *from, term: *term, granted: *granted })
        };
        /// Delivers an `AppendEntries` with part of a leader's log in the slot's [`History`].
        fn append(slot: Slot, part: Part) -> AppendResponse => { lines::call(*slot, &Call::Append(*part)) };
        /// Delivers an explicit `AppendEntries`.
        fn deliver(slot: Slot, request: AppendRequest) -> AppendResponse => { lines::append(*slot, request) };
        /// Fires the heartbeat timer and delivers a follower's positive response, often enough for
        /// a leader that sends one entry at a time. Returns the role afterwards.
        fn acknowledged(slot: Slot, from: Peer) -> Role => { lines::acknowledged(*slot, *from) };
        /// Delivers the response to an `AppendEntries`. The leader of `term` gets only a response
        /// that the submission's own follower gives to the latest request.
        fn append_response(slot: Slot, from: Peer, term: u64, success: bool) => {
            lines::call(*slot, &Call::AppendResponse { from: *from, term: *term, success: *success })
        };
        /// Proposes a command.
        fn submit(slot: Slot, value: u32) -> Option<u64> => {
            lines::call(*slot, &Call::Propose { value: *value, count: 1 })
        };
        /// Proposes a command `count` times. Returns the number of accepted proposals.
        fn submit_many(slot: Slot, value: u32, count: u32) -> u32 => {
            lines::call(*slot, &Call::Propose { value: *value, count: *count })
        };
        /// Makes a call, and returns its outputs together with the node's new state.
        fn inspect(slot: Slot, call: Call) -> Observation => { lines::call(*slot, call) };

        /// Returns the role.
        fn state(slot: Slot) -> Role => { format!("{}.state()", lines::variable(*slot)) };
        /// Returns the term.
        fn term(slot: Slot) -> u64 => { format!("{}.current_term()", lines::variable(*slot)) };
        /// Returns the known leader.
        fn leader(slot: Slot) -> Option<u64> => { format!("{}.leader_id()", lines::variable(*slot)) };
        /// Returns the commit index.
        fn commit(slot: Slot) -> u64 => { format!("{}.commit_index()", lines::variable(*slot)) };
        /// Returns whether the entry at `index` is committed. Index 0 stands for index 1.
        fn committed(slot: Slot, index: u64) -> bool => {
            format!("{}.is_committed({})", lines::variable(*slot), index.max(&1))
        };
        /// Returns the log.
        fn log(slot: Slot) -> List<Entry> => { format!("{}.log()", lines::variable(*slot)) };
        /// Returns the vote requests in the outputs of the last call, sorted.
        fn votes_sent(slot: Slot) -> List<VoteSent> => { lines::outputs(*slot, "SendRequestVote") };
        /// Returns the `AppendEntries` in the outputs of the last call, sorted by target.
        fn appends_sent(slot: Slot) -> List<AppendSent> => { lines::outputs(*slot, "SendAppendEntries") };
        /// Returns the entries to apply in the outputs of the last call.
        fn applied_entries(slot: Slot) -> List<Entry> => { lines::outputs(*slot, "ApplyCommands") };
        /// Returns the election timeouts in the outputs of the last call, in milliseconds, sorted.
        fn election_timers(slot: Slot) -> Vec<u64> => { lines::outputs(*slot, "ScheduleElectionTimeout (ms)") };
        /// Returns the heartbeat delays in the outputs of the last call, in milliseconds, sorted.
        fn heartbeat_timers(slot: Slot) -> Vec<u64> => { lines::outputs(*slot, "ScheduleHeartbeat (ms)") };
    }

    refusal = is_refusal;
}

/// Returns whether the last step is a refused request or proposal, or a heartbeat timeout on a node
/// that does not lead.
fn is_refusal(script: &[Step], responses: &[Response]) -> Option<bool> {
    match (script.last()?, responses.last()?) {
        (_, Response::propose(proposal)) => Some(proposal.index.is_none()),
        (Step::inspect { call, .. }, Response::inspect(node)) => {
            let is_idle_timer = *call == Call::HeartbeatTimeout && node.role != Role::Leader;
            let refusals = [Reply::Vote(false), Reply::Append(false), Reply::Proposals(0)];
            Some(is_idle_timer || refusals.contains(&node.reply))
        }
        _ => None,
    }
}
