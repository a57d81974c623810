//! The protocol of EX13: a storage, state machines and whole clusters.
//!
//! A script has one storage, numbered state machines and one cluster. Log positions are relative to
//! the ends of the log, so that shrunk scripts stay valid. At most one node of a cluster is *away*
//! (isolated or stopped), so a majority can always answer clients. Only `cut_off` isolates more.

use runner::aio::Call;
use runner::errors::ErrorVariant;
use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    mod display;
}

/// The number of a state machine or of a snapshot.
pub type Slot = u8;

/// Stands for the current leader where a step takes a node.
pub const LEADER: u8 = 0;
/// The snapshot interval of a cluster that takes no snapshots.
pub const NO_SNAPSHOTS: u8 = 0;
/// The nodes of a generated cluster have IDs from 1 to this number.
pub const MAX_NODES: u8 = 5;
/// A node that was removed from the voters comes back as a new node, whose ID is this much higher.
pub const ID_STEP: u64 = 10;
/// The ID of the node that `add_unreachable` adds.
pub const UNREACHABLE: u64 = 9;
/// The number of keys that `fill` writes in turn.
pub const FILLED_KEYS: u8 = 10;

/// The ID of a log entry.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryId {
    /// The term.
    pub term: u64,
    /// The proposing node.
    pub node: u64,
    /// The index.
    pub index: u64,
}

/// An entry of the log.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The entry's ID.
    pub id: EntryId,
    /// The entry's payload.
    pub op: Op,
}

/// A vote. Like openraft's votes, these are ordered by term and then by node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StoredVote {
    /// The term.
    pub term: u64,
    /// The node that gets the vote.
    pub node: u64,
    /// Whether a majority has granted the vote.
    pub committed: bool,
}

/// The contents of a snapshot of a machine whose only key is `a`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contents {
    /// The index of the last entry that the snapshot claims to cover.
    pub last_index: Option<u64>,
    /// The value of `a` after the snapshot is installed.
    pub value_of_a: Option<Vec<u8>>,
}

/// The payload of an entry.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// Gives a key a value.
    Set(String, Vec<u8>),
    /// Removes a key.
    Delete(String),
    /// A blank entry.
    Blank,
    /// Makes these nodes the voters.
    Voters(Vec<u64>),
    /// A joint configuration, in which both sets of voters must agree.
    Joint {
        /// The voters before the change.
        old: Vec<u64>,
        /// The voters after the change.
        new: Vec<u64>,
        /// The nodes that receive the log but do not vote.
        learners: Vec<u64>,
    },
}

/// The result of an operation.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// `Response::Ok`, or an empty success.
    Ok,
    /// `Response::Value`.
    Value(Option<Vec<u8>>),
    /// The result of a successful `client_read`.
    Read(Option<Vec<u8>>),
    /// `Response::Error`.
    Error,
    /// `NotLeader` with the id of the node that leads.
    NotLeaderWithLeaderId,
    /// `NotLeader` without an id.
    NotLeaderWithoutId,
    /// `NotLeader` with the id of a node that does not lead.
    NotLeaderWithWrongId,
    /// Any other error.
    Failed(ErrorVariant),
    /// No answer within the time limit.
    TimedOut,
    /// There was no node to ask: no leader, no follower, nobody away.
    NoSuchNode,
}

impl Reply {
    /// Whether the call returned `Ok`, even if that holds a `Response::Error`.
    pub fn is_success(&self) -> bool {
        matches!(self, Self::Ok | Self::Value(_) | Self::Read(_) | Self::Error)
    }

    /// Whether the node reports that it has carried out the request.
    pub fn is_acknowledged(&self) -> bool {
        matches!(self, Self::Ok | Self::Value(_) | Self::Read(_))
    }
}

/// The result of `get_log_state`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnds {
    /// The last purged entry.
    pub purged: Option<EntryId>,
    /// The last entry.
    pub last: Option<EntryId>,
}

/// The last entry and the membership of a state machine or snapshot.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppliedState {
    /// The last applied entry.
    pub last: Option<EntryId>,
    /// The sorted voters: two sets during a joint configuration.
    pub voters: Vec<Vec<u64>>,
    /// The sorted learners.
    pub learners: Vec<u64>,
    /// The index of the entry that set the membership.
    pub membership_index: Option<u64>,
}

/// The roles of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// The node follows a leader, or waits for one.
    Follower,
    /// The node asks for votes.
    Candidate,
    /// The node leads.
    Leader,
}

/// The metrics of a node.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metrics {
    /// The node's ID.
    pub id: u64,
    /// The node's role.
    pub role: Role,
    /// The node's term.
    pub term: u64,
    /// The leader.
    pub leader: Option<u64>,
    /// The index of the last entry in the log.
    pub last_log: u64,
    /// The index of the last applied entry.
    pub last_applied: u64,
    /// The voters, sorted.
    pub voters: Vec<u64>,
    /// The result of `is_leader`.
    pub is_leader: bool,
    /// The result of `current_leader`.
    pub current_leader: Option<u64>,
}

/// The outcome of concurrent writes to distinct keys, and of concurrent reads of these keys.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Crowd {
    /// The number of clients whose write or read has failed.
    pub refused: u16,
    /// The number of acknowledged writes that a successful read does not show.
    pub lost: u16,
}

/// A delayed action of a concurrent task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimedAction {
    /// The delay, in milliseconds of virtual time.
    pub delay_ms: u16,
    /// The node that the client asks for the leader.
    pub asked_node: u8,
    /// The action.
    pub action: Action,
}

/// An action of a concurrent task.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Writes a key.
    Set(String, u8),
    /// Removes a key.
    Delete(String),
    /// Reads a key.
    Get(String),
    /// Ends an earlier isolation, and isolates this node or the [`LEADER`].
    Isolate(u8),
    /// Ends the isolation.
    Reconnect,
}

/// An action and its result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Completed {
    /// The action.
    pub action: Action,
    /// The result; `None` after an error or timeout, which leaves the outcome unknown.
    pub reply: Option<Reply>,
}

/// The calls of concurrent tasks.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct History(pub Vec<Call<Completed>>);

/// Assigns valid IDs to the entries that a script appends and removes.
#[derive(Debug, Clone, Default)]
pub struct LogPositions {
    purged: Option<EntryId>,
    /// The IDs of the entries that are neither truncated nor purged.
    ids: Vec<EntryId>,
    /// Whether the first entry has index 0, as in openraft, instead of 1.
    pub starts_at_zero: bool,
}

impl LogPositions {
    /// Returns the ID of the last entry, even if that entry was purged.
    fn last(&self) -> Option<EntryId> {
        self.ids.last().copied().or(self.purged)
    }

    /// Returns `ops` as the next entries of the log, proposed by `node`. Raises `term` if the IDs
    /// would otherwise decrease.
    pub fn append(&mut self, mut term: u64, node: u64, ops: Vec<Op>) -> Vec<Record> {
        let mut first_index = if self.starts_at_zero { 0 } else { 1 };
        if let Some(last) = self.last() {
            let is_same_leader = node == last.node;
            let lowest_term = if is_same_leader { last.term } else { last.term + 1 };
            term = term.max(lowest_term);
            first_index = last.index + 1;
        }

        let mut records = Vec::new();
        for (index, op) in (first_index..).zip(ops) {
            let id = EntryId { term, node, index };
            self.ids.push(id);
            records.push(Record { id, op });
        }
        records
    }

    /// Purges the whole log, up to an entry of a later term that lies `gap` entries after the last.
    /// Returns the ID of that entry, after which the log continues.
    pub fn purge_beyond(&mut self, gap: u64) -> EntryId {
        const SNAPSHOT_SENDER: u64 = 2;

        let last = self.last().unwrap_or_default();
        let purged = EntryId {
            term: last.term + 1,
            node: SNAPSHOT_SENDER,
            index: last.index + gap.max(1),
        };

        self.ids.clear();
        self.purged = Some(purged);
        purged
    }

    /// Removes the last `count` entries. Returns the ID of the first removed entry, if any.
    pub fn truncate(&mut self, count: u16) -> Option<EntryId> {
        let kept = self.ids.len().saturating_sub(usize::from(count));
        let first_removed = self.ids.get(kept).copied();
        self.ids.truncate(kept);
        first_removed
    }

    /// Purges the first `count` entries. Returns the ID of the last removed entry, if any.
    pub fn purge(&mut self, count: u16) -> Option<EntryId> {
        let count = usize::from(count).min(self.ids.len());
        let last_removed = self.ids.drain(..count).next_back()?;
        self.purged = Some(last_removed);
        Some(last_removed)
    }
}

/// Turns any list of IDs, such as a shrunk one, into valid voters: at least one node, each between
/// 1 and [`MAX_NODES`], sorted and without duplicates.
pub fn valid_voters(ids: &[u8]) -> Vec<u64> {
    let mut voters = Vec::new();
    for id in 1..=MAX_NODES {
        if ids.contains(&id) {
            voters.push(u64::from(id));
        }
    }

    if voters.is_empty() {
        voters.push(1);
    }
    voters
}

/// Returns the key of the write of `fill` that has this `number`, counted from 0.
pub fn filled_key(number: u8) -> String {
    format!("k{}", number % FILLED_KEYS)
}

/// Returns the ID of the entry that `apply` gives to a state machine at `index`. The term and the
/// leader change every few entries, so that a machine must keep the whole ID.
pub fn applied_id(index: u64) -> EntryId {
    const ENTRIES_PER_TERM: u64 = 4;
    const LEADERS: u64 = 3;

    let term = 1 + index / ENTRIES_PER_TERM;
    let node = 1 + term % LEADERS;
    EntryId { term, node, index }
}

/// Returns the Rust code of the policy that takes a snapshot every `interval` entries.
fn snapshot_policy(interval: u8) -> String {
    match interval {
        NO_SNAPSHOTS => "SnapshotPolicy::Never".to_owned(),
        _ => format!("SnapshotPolicy::LogsSinceLast({interval})"),
    }
}

/// Returns the name of `node` in a trace.
fn node_name(node: u8) -> String {
    match node {
        LEADER => "leader".to_owned(),
        _ => format!("n{node}"),
    }
}

runner::protocol! {
    /// A storage, state machines and clusters.
    pub trait Node {
        /// Appends entries.
        fn append(term: u64, node: u64, ops: Vec<Op>) -> bool => "storage.append({ops:?}, ..).await.is_ok() /* from node {node}, term {term} or later */";
        /// Removes the last `count` entries.
        fn truncate(count: u16) -> bool => "storage.truncate(/* entries to drop from the end: {count} */).await.is_ok()";
        /// Purges the first `count` entries.
        fn purge(count: u16) -> bool => "storage.purge(/* drops the first {count} entries */).await.is_ok()";
        /// The ends of the log.
        fn ends() -> LogEnds => "storage.get_log_state().await";
        /// Reads entries.
        fn read(from: u64, to: u64) -> Vec<Record> => { format!("storage.try_get_log_entries({from}..={}).await", to.max(from)) };
        /// Reads a range that excludes its end, and that may have no start.
        fn read_before(from: Option<u64>, to: u64) -> Vec<Record> => {
            let from = from.map(|from| from.min(*to).to_string()).unwrap_or_default();
            format!("storage.try_get_log_entries({from}..{to}).await")
        };
        /// Appends entries of the crate's own type, and reads them back. All have the proposer 0.
        fn append_to_log(term: u64, ops: Vec<Op>) -> Vec<Record> => "storage.append_to_log({ops:?} /* term {term} or later */).await?; storage.try_get_log_entries(/* these entries */).await";
        /// Reads entries through the reader that replication uses.
        fn read_with_reader(from: u64) -> Vec<Record> => "storage.get_log_reader().await.try_get_log_entries({from}..).await";
        /// Saves a vote.
        fn save_vote(vote: StoredVote) -> bool => "storage.save_vote(&{vote:?}).await.is_ok()";
        /// The vote last saved.
        fn read_vote() -> Option<StoredVote> => "storage.read_vote().await";

        /// Appends entries to the machine's storage, and applies them.
        fn apply(machine: Slot, ops: Vec<Op>) -> Vec<Reply> => "m{machine}.apply({ops:?}).await";
        /// Reads a key of a machine.
        fn value(machine: Slot, key: String) -> Option<Vec<u8>> => "m{machine}.get({key:?}).await";
        /// Returns the machine's applied state.
        fn applied_state(machine: Slot) -> AppliedState => "m{machine}.applied_state().await";
        /// Builds a snapshot, if anything was applied.
        fn build_snapshot(machine: Slot, snapshot: Slot) -> AppliedState => "let s{snapshot} = m{machine}.get_snapshot_builder().await.build_snapshot().await;";
        /// Installs a snapshot that was built before, unless the machine is further.
        fn install_snapshot(machine: Slot, snapshot: Slot) -> bool => "m{machine}.install_snapshot(&s{snapshot}.meta, ..).await /* was the call made? */";
        /// Purges the entries of a snapshot that the machine has just installed, as openraft does.
        fn purge_installed(machine: Slot) => "storage_of_m{machine}.purge(/* up to the installed snapshot */).await;";
        /// Like `install_snapshot`, but a build that began before the installation ends after it.
        fn install_during_build(machine: Slot, snapshot: Slot) -> bool => "let mut builder = m{machine}.get_snapshot_builder().await; m{machine}.install_snapshot(&s{snapshot}.meta, s{snapshot}.snapshot).await; builder.build_snapshot().await";
        /// Begins to receive a snapshot that never arrives.
        fn abandon_transfer(machine: Slot) => "drop(m{machine}.begin_receiving_snapshot().await);";
        /// Opens a machine again on its storage, and applies the entries that the machine lacks.
        fn reopen(machine: Slot) -> AppliedState => "m{machine} = KvStateMachine::open(&storage_of_m{machine}).await?; m{machine}.apply(/* missing entries after the snapshot */).await?; m{machine}.applied_state().await";

        /// Makes the nodes of later clusters take a snapshot every `interval` entries, unless that is
        /// [`NO_SNAPSHOTS`]. openraft then builds and sends snapshots, and purges, in the background.
        fn set_snapshot_policy(interval: u8) => { format!("config.snapshot_policy = {};", snapshot_policy(*interval)) };
        /// Gives the nodes 1, 2 and so on of later clusters these IDs.
        fn use_ids(ids: Vec<u64>) => "// From here on, the nodes 1, 2, ... have the IDs {ids:?}.";
        /// Starts a cluster of nodes 1 to `size`. By default, the nodes take no snapshots.
        fn start_cluster(size: u8) => "for id in 1..={size} {{ RaftNode::start(id, config, &router, ..).await? }}; n1.initialize((1..={size}).collect()).await?;";
        /// Creates a node with `new`, and returns whether a write succeeds after 500 ms and `extra_ms`.
        fn lone(id: u16, extra_ms: u16) -> bool => { format!("let node = RaftNode::new({id}, Config::default()).await?; sleep({} ms).await; node.client_write(Set(\"a\", [1])).await.is_ok()", 500 + u32::from(*extra_ms)) };
        /// Creates two nodes with `new`, writes `a` at each, and reads `a` at each.
        fn lone_pair() -> Vec<Reply> => "let nodes = [1, 2].map(|id| RaftNode::new(id, Config::default())); sleep(500 ms).await; nodes.map(|node| node.client_write(Set(\"a\", [id]))); nodes.map(|node| node.client_read(\"a\"))";

        /// A client writes, at the leader.
        fn set(key: String, value: Vec<u8>) -> Reply => "leader.client_write(Set({key:?}, {value:?})).await";
        /// A client deletes, at the leader.
        fn delete(key: String) -> Reply => "leader.client_write(Delete({key:?})).await";
        /// A client reads, at the leader.
        fn get(key: String) -> Reply => "leader.client_read({key:?}).await";
        /// Writes to ten keys in turn and returns the number of acknowledged writes.
        fn fill(count: u8) -> u8 => "for i in 0..{count} {{ leader.client_write(Set(\"k{{i % 10}}\", [i])).await? }}";
        /// Makes concurrent writes to distinct keys, and then concurrent reads of these keys.
        fn crowd(clients: u16) -> Crowd => "join_all((0..{clients}).map(|i| leader.client_write(Set(\"c{{i}}\", i)))).await; join_all((0..{clients}).map(|i| leader.client_read(\"c{{i}}\"))).await";
        /// Isolates a node, and ends no other isolation.
        fn cut_off(node: u8) => "router.isolate(n{node});";
        /// Reconnects a node, even if the node is not isolated.
        fn restore(node: u8) => "router.reconnect(n{node});";
        /// Writes at the leader. Returns the IDs of the voters whose logs then have that write.
        fn receivers() -> Vec<u64> => "leader.client_write(..).await /* the nodes whose logs then have this write */";
        /// Isolates a node or the [`LEADER`], and waits until the others have a leader.
        fn isolate(node: u8) -> bool => { format!("router.isolate({}) /* it alone; do the others have a leader? */", node_name(*node)) };
        /// Isolates all voters, and at once reconnects all but the leader. Then waits like `isolate`.
        fn strand_leader() -> bool => "for id in voters {{ router.isolate(id) }} for id in followers {{ router.reconnect(id) }} /* do the followers have a leader? */";
        /// Stops a node or the [`LEADER`], and waits until the others have a leader.
        fn stop(node: u8) -> bool => { format!("{}.shutdown().await /* it alone; do the others have a leader? */", node_name(*node)) };
        /// Brings the node that is away back and waits until it follows.
        fn rejoin() -> bool => "router.reconnect(..) /* or `start` if stopped; is there a leader? */";
        /// Stops all nodes and starts them again on their storages.
        fn reboot() -> bool => "for node in nodes {{ node.shutdown().await }}; for id in ids {{ RaftNode::start(id, .., same_storage).await? }} /* is there a leader? */";
        /// Lets time pass without a request.
        fn idle(millis: u16) => "sleep(Duration::from_millis({millis})).await;";
        /// A read at the isolated node.
        fn get_isolated(key: String) -> Reply => "isolated.client_read({key:?}).await";
        /// A write at the isolated node.
        fn set_isolated(key: String, value: Vec<u8>) -> Reply => "isolated.client_write(Set({key:?}, {value:?})).await";
        /// A deletion at the isolated node.
        fn delete_isolated(key: String) -> Reply => "isolated.client_write(Delete({key:?})).await";
        /// A write at a node that follows.
        fn set_at_follower(key: String, value: Vec<u8>) -> Reply => "follower.client_write(Set({key:?}, {value:?})).await";
        /// A read at a node that follows.
        fn get_at_follower(key: String) -> Reply => "follower.client_read({key:?}).await";
        /// Changes the voters, and isolates the nodes that were removed.
        fn change(voters: Vec<u8>) -> Reply => { format!("leader.change_membership(vec!{:?}).await /* ID + {ID_STEP} if once removed */", valid_voters(voters)) };
        /// Like `change`, but keeps the order and the repetitions of `nodes`, and takes back a removed
        /// node under its ID. Repeats a refused request.
        fn change_exactly(nodes: Vec<u8>) -> Reply => "leader.change_membership(vec!{nodes:?}).await /* repeated if refused */";
        /// Asks a node that follows to change the voters to the nodes there are.
        fn change_at_follower() -> Reply => "follower.change_membership(members).await";
        /// Whether each node's log was purged.
        fn purged() -> Vec<bool> => "storages.map(|s| s.get_log_state().await?.last_purged_log_id.is_some())";
        /// Returns the metrics of the reachable nodes once the cluster is idle.
        fn node_metrics() -> Vec<Metrics> => "nodes.map(|node| node.metrics()) /* once the cluster is idle */";
        /// Returns the metrics of a node that belongs to no cluster.
        fn new_node_metrics(id: u64) -> Metrics => "RaftNode::start({id}, ..).await?.metrics()";
        /// Whether the leader's metrics give the voters of the last membership in its log.
        fn voters_match_log() -> bool => "leader.metrics().membership == /* the voters of the last membership in its log */";
        /// Returns the metrics of the isolated node after three seconds.
        fn isolated_metrics() -> Option<Metrics> => "sleep(3 s); isolated.metrics()";
        /// Runs tasks at the same time, in a cluster of three of their own.
        fn together(programs: Vec<Vec<TimedAction>>) -> History => { format!("/* {} tasks run at once: each sends requests, or isolates nodes */", programs.len()) };
        /// A deletion at a follower.
        fn delete_at_follower(key: String) -> Reply => "follower.client_write(Delete({key:?})).await";
        /// Whether each running node's metrics give the last index in its storage.
        fn last_index_matches() -> bool => "nodes.all(|node| node.metrics().last_log_index == /* the last index of its log */)";
        /// Reads at a new leader that holds `writes` entries of its predecessor but has not applied
        /// them.
        fn get_at_new_leader(writes: u8) -> Reply => "storage1.append([Set(\"a\", [1]), .., Set(\"a\", [{writes}])], ..) /* from the leader n3, which then fails */; let n2 = RaftNode::start(2, .., MemStorage::new()).await?; let n1 = RaftNode::start(1, .., storage1).await?; n1.client_read(\"a\").await /* just elected, before it applies these entries */";

        /// Makes 0 the index of the first entry.
        fn start_at_zero() => "// The log starts at index 0.";
        /// Purges beyond the last entry, as openraft does after installing a snapshot.
        fn purge_beyond(gap: u64) -> bool => "storage.purge(/* last index + {gap}, in the next term */).await.is_ok()";
        /// Keeps the machine's current snapshot, if any, for a later installation.
        fn fetch_snapshot(machine: Slot, snapshot: Slot) -> Option<AppliedState> => "let s{snapshot} = m{machine}.get_current_snapshot().await;";
        /// Applies an entry between creating a builder and using it. Returns the snapshot's index
        /// and its value of `a`.
        fn build_after_apply() -> Contents => "m.apply([Set(\"a\", [1])]).await?; let builder = m.get_snapshot_builder().await; m.apply([Set(\"a\", [2])]).await?; builder.build_snapshot().await /* read through `install_snapshot` */";
        /// Builds a snapshot while an entry is applied. The first result describes the snapshot.
        fn build_during_apply(schedule: Schedule) -> Raced<Option<Contents>> => "m.apply([Set(\"a\", [1])]).await?; let builder = m.get_snapshot_builder().await; race(|| builder.build_snapshot(), || m.apply([Set(\"a\", [2])]))";
        /// The sorted voters in the leader's metrics.
        fn reported_voters() -> Vec<u64> => "leader.metrics().membership";
        /// Asks to add a voter that runs but is isolated.
        fn add_unreachable() -> Reply => "RaftNode::start({UNREACHABLE}, ..).await?; router.isolate({UNREACHABLE}); leader.change_membership(voters + [{UNREACHABLE}]).await";
        /// A read at the node that `stop` has shut down.
        fn get_stopped(key: String) -> Reply => "stopped.client_read({key:?}).await";
        /// Stops all nodes, starts them 10 ms apart with the leader first, and reads there once.
        fn get_after_restart(key: String) -> Reply => "for node in nodes {{ node.shutdown().await }}; for id in ids {{ RaftNode::start(id, .., same_storage).await? }} /* leader first, 10 ms apart */; leader.client_read({key:?}).await";
    }
    setup = |script| runner::default_setup(script, &[
        "let mut storage = MemStorage::new();",
        "let mut m = KvStateMachine::open(..).await?;",
        "let mut m0 = KvStateMachine::open(&storage_of_m0).await?;",
        "let mut m1 = KvStateMachine::open(&storage_of_m1).await?;",
        "let mut m2 = KvStateMachine::open(&storage_of_m2).await?;",
    ]);
    refusal = |_, responses| match responses.last()? {
        Response::get(reply) => Some(*reply == Reply::Read(None)),
        Response::get_isolated(reply)
        | Response::set_isolated(reply)
        | Response::delete_isolated(reply)
        | Response::get_at_follower(reply)
        | Response::set_at_follower(reply)
        | Response::delete_at_follower(reply) => Some(!reply.is_success()),
        _ => None,
    };
}
