//! The protocol of EX13: a storage, state machines, a network and whole clusters.
//!
//! A script has one storage, numbered state machines and one cluster. Log positions are relative to
//! the ends of the log, so that shrunk scripts stay valid. At most one node of a cluster is *away*
//! (isolated or stopped), so a majority can always answer clients.

use runner::aio::Call;
use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a state machine or of a snapshot.
pub type Slot = u8;

/// The ID of a log entry.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryId {
    /// The term.
    pub term: u64,
    /// The proposing node; 0 in the course's view of the log.
    pub node: u64,
    /// The index.
    pub index: u64,
}

/// An entry that was read from the log.
pub type Record = (EntryId, Op);

/// The last index of a snapshot, and its value of `a`.
pub type Contents = (Option<u64>, Option<Vec<u8>>);

/// The payload of an entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// Gives a key a value.
    Set(String, Vec<u8>),
    /// Removes a key.
    Delete(String),
    /// A blank entry.
    Blank,
    /// Makes these nodes the voters.
    Voters(Vec<u64>),
    /// A joint configuration: the old voters, the new voters and the learners.
    Joint(Vec<u64>, Vec<u64>, Vec<u64>),
}

/// The result of an operation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// `Response::Ok`, or an empty success.
    Ok,
    /// A value, or that there is none.
    Value(Option<Vec<u8>>),
    /// `Response::Error`.
    Error,
    /// `NotLeader` with the id of the node that leads.
    NotLeaderWithLeaderId,
    /// `NotLeader` without an id.
    NotLeaderWithoutId,
    /// `NotLeader` with the id of a node that does not lead.
    NotLeaderWithWrongId,
    /// Any other error.
    Failed,
    /// No answer within the time limit.
    TimedOut,
    /// There was no node to ask: no leader, no follower, nobody away.
    NoSuchNode,
}

impl Reply {
    /// Whether it is a success.
    pub fn is_success(&self) -> bool {
        matches!(self, Self::Ok | Self::Value(_) | Self::Error)
    }

    /// Whether the node reports that it has carried out the request.
    pub fn is_acknowledged(&self) -> bool {
        matches!(self, Self::Ok | Self::Value(_))
    }
}

/// The result of `get_log_state`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnds {
    /// The last purged entry.
    pub purged: Option<EntryId>,
    /// The last entry.
    pub last: Option<EntryId>,
}

/// The last entry and the membership of a state machine or snapshot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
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

/// The outcome of a call between nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RpcOutcome {
    /// The vote was given.
    Granted,
    /// The vote was refused.
    Refused,
    /// A call other than `vote` was answered.
    Replied,
    /// The call returned `Unreachable` or stayed unanswered.
    Unreachable,
    /// An immediate `Network` or `Timeout` error, after which openraft retries without a pause.
    ImmediateRetryError,
}

/// The roles of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// It follows.
    Follower,
    /// It asks for votes.
    Candidate,
    /// It leads.
    Leader,
}

/// The metrics of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Metrics {
    /// Its id.
    pub id: u64,
    /// Its role.
    pub role: Role,
    /// Its term.
    pub term: u64,
    /// The leader.
    pub leader: Option<u64>,
    /// The index of its last entry.
    pub last_log: u64,
    /// The index of the last entry it applied.
    pub last_applied: u64,
    /// The voters, sorted.
    pub voters: Vec<u64>,
    /// The result of `is_leader`.
    pub is_leader: bool,
    /// The result of `current_leader`.
    pub current_leader: Option<u64>,
}

/// A configuration that cannot work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum InvalidConfig {
    /// The shortest election timeout is longer than the longest.
    MinElectionTimeoutAboveMax,
    /// The shortest and longest election timeouts are equal.
    EqualElectionTimeouts,
    /// The heartbeat interval is longer than the election timeout.
    HeartbeatAboveElectionTimeout,
    /// No entry fits into a message.
    ZeroMaxPayloadEntries,
}

/// A delayed action of a concurrent task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimedAction {
    /// The delay, in milliseconds of virtual time.
    pub wait: u16,
    /// The node from which the leader is learnt.
    pub via: u8,
    /// The action.
    pub action: Action,
}

/// An action of a concurrent task.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Writes a key.
    Set(String, u8),
    /// Removes a key.
    Delete(String),
    /// Reads a key.
    Get(String),
    /// Cuts off the node, or the leader if it is 0, and ends an earlier isolation.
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

/// Assigns valid IDs to the entries that a script appends and removes.
#[derive(Debug, Clone, Default)]
pub struct LogPositions {
    purged: Option<EntryId>,
    places: Vec<EntryId>,
    /// Whether the first entry has index 0, as in openraft, instead of 1.
    pub starts_at_zero: bool,
}

impl LogPositions {
    fn last(&self) -> Option<EntryId> {
        self.places.last().copied().or(self.purged)
    }

    /// Returns the IDs of `count` new entries. Raises the term if the IDs would otherwise decrease.
    pub fn append(&mut self, term: u64, node: u64, count: usize) -> Vec<EntryId> {
        let (term, first) = match self.last() {
            Some(last) => (term.max(last.term + u64::from(node != last.node)), last.index + 1),
            None => (term, u64::from(!self.starts_at_zero)),
        };
        let new: Vec<EntryId> = (first..)
            .take(count)
            .map(|index| EntryId { term, node, index })
            .collect();
        self.places.extend(&new);
        new
    }

    /// Returns an ID of a later term, `gap` entries after the last. The log continues from there.
    pub fn skip(&mut self, gap: u64) -> EntryId {
        let last = self.last().unwrap_or_default();
        self.places.clear();
        *self.purged.insert(EntryId {
            term: last.term + 1,
            node: 2,
            index: last.index + gap.max(1),
        })
    }

    /// The first of the last `count` entries, which are removed.
    pub fn truncate(&mut self, count: u8) -> Option<EntryId> {
        let kept = self.places.len().saturating_sub(usize::from(count));
        let first = self.places.get(kept).copied();
        self.places.truncate(kept);
        first
    }

    /// The last of the first `count` entries, which are purged.
    pub fn purge(&mut self, count: u8) -> Option<EntryId> {
        let count = usize::from(count).min(self.places.len());
        let last = self.places.drain(..count).next_back();
        self.purged = last.or(self.purged);
        last
    }
}

/// The voters of a cluster that a script names: node ids from 1 to 5, at least one.
pub fn voters(named: &[u8]) -> Vec<u64> {
    let mut voters: Vec<u64> = named.iter().map(|id| u64::from(id % 5) + 1).collect();
    voters.sort_unstable();
    voters.dedup();
    if voters.is_empty() {
        voters.push(1);
    }
    voters
}

/// The ID of the node that `add_unreachable` adds.
pub const UNREACHABLE: u64 = 9;

/// Returns the ID of the entry that `apply` gives to a state machine at `index`.
pub fn applied_id(index: u64) -> EntryId {
    let term = 1 + index / 4;
    let node = 1 + term % 3;
    EntryId { term, node, index }
}

fn snapshot_policy(every: u8) -> String {
    match every {
        0 => "SnapshotPolicy::Never".to_owned(),
        every => format!("SnapshotPolicy::LogsSinceLast({every})"),
    }
}

fn node_name(n: u8) -> String {
    if n == 0 { "leader".to_owned() } else { n.to_string() }
}

runner::protocol! {
    /// A storage, state machines, a network, clusters.
    pub trait Node {
        /// Appends entries with the course's method.
        fn append_to_log(term: u64, ops: Vec<Op>) -> bool => "storage.append_to_log(entries(/* term */ {term}, {ops:?})).await";
        /// Deletes the last `count` entries by the course's method.
        fn delete_conflict_logs(count: u8) -> bool => "storage.delete_conflict_logs(id_from_end({count})).await";
        /// The ends of the log by the course's method.
        fn get_log_state() -> LogEnds => "storage.get_log_state().await";
        /// Reads entries by the course's method.
        fn try_get_log_entries(from: u64, to: u64) -> Vec<Record> => "storage.try_get_log_entries({from}..{to}).await";
        /// Returns the clone of an entry.
        fn clone_entry(term: u64, index: u64, op: Op) -> Record => "Entry {{ log_id: LogId {{ term: {term}, index: {index} }}, payload: /* {op:?} */ }}.clone()";
        /// Appends entries by the library's trait.
        fn append(term: u64, node: u64, ops: Vec<Op>) -> bool => "RaftLogStorageExt::blocking_append(&mut storage, entries(/* term */ {term}, /* node */ {node}, {ops:?})).await";
        /// Removes the last `count` entries by the library's trait.
        fn truncate(count: u8) -> bool => "RaftLogStorage::truncate(&mut storage, id_from_end({count})).await";
        /// Purges the first `count` entries by the library's trait.
        fn purge(count: u8) -> bool => "RaftLogStorage::purge(&mut storage, id_from_start({count})).await";
        /// The ends of the log by the library's trait.
        fn ends() -> LogEnds => "RaftLogStorage::get_log_state(&mut storage).await";
        /// Reads entries by the library's trait.
        fn read(from: u64, to: u64) -> Vec<Record> => "RaftLogReader::try_get_log_entries(&mut storage, {from}..={to}).await";
        /// Reads entries through the reader that replication uses.
        fn read_with_reader(from: u64) -> Vec<Record> => "storage.get_log_reader().await.try_get_log_entries({from}..).await";
        /// Saves a vote.
        fn save_vote(term: u64, node: u64, committed: bool) -> bool => "storage.save_vote(&vote({term}, {node}, {committed})).await";
        /// The vote last saved.
        fn read_vote() -> Option<(u64, u64, bool)> => "storage.read_vote().await";

        /// Applies entries that follow those before.
        fn apply(m: Slot, ops: Vec<Op>) -> Vec<Reply> => "m{m}.apply(entries({ops:?})).await";
        /// Reads a key of a machine.
        fn value(m: Slot, key: String) -> Option<Vec<u8>> => "m{m}.get({key:?}).await";
        /// Returns the machine's applied state.
        fn applied_state(m: Slot) -> AppliedState => "m{m}.applied_state().await";
        /// Builds a snapshot, if anything was applied.
        fn build_snapshot(m: Slot, s: Slot) -> AppliedState => "let s{s} = m{m}.get_snapshot_builder().await.build_snapshot().await;";
        /// Installs a snapshot that was built before, unless the machine is further.
        fn install_snapshot(m: Slot, s: Slot) -> bool => "m{m}.install_snapshot(&s{s}.meta, copy(&s{s})).await";
        /// Like `install_snapshot`, but a build that began before the installation ends after it.
        fn install_during_build(m: Slot, s: Slot) -> bool => "let mut builder = m{m}.get_snapshot_builder().await; m{m}.install_snapshot(&s{s}.meta, copy(&s{s})).await; builder.build_snapshot().await";
        /// Begins to receive a snapshot that never arrives.
        fn abandon_transfer(m: Slot) => "drop(m{m}.begin_receiving_snapshot().await);";
        /// The machine's last snapshot.
        fn current_snapshot(m: Slot) -> Option<AppliedState> => "m{m}.get_current_snapshot().await";
        /// Opens a machine again on its storage, and applies what its snapshot does not hold.
        fn reopen(m: Slot) -> AppliedState => "m{m} = KvStateMachine::open(&storage_of_m{m}).await; m{m}.apply(later entries)";

        /// Node `from` asks node `to` for its vote. Nodes 1 to 3 run, without a cluster; one that
        /// was stopped calls nobody.
        fn call(from: u8, to: u8, term: u64) -> RpcOutcome => "router.connect({from}).new_client({to}, ..).await.vote(of_term({term}), ..).await";
        /// Cuts a node off.
        fn cut(n: u64) => "router.isolate({n});";
        /// Ends that.
        fn reconnect(n: u64) => "router.reconnect({n});";
        /// Stops a node.
        fn halt(n: u8) => "node{n}.shutdown().await;";

        /// Starts a cluster of nodes 1 to `size`. It takes a snapshot after `every` entries, or
        /// never if that is 0.
        fn start_cluster(size: u8, every: u8) => { format!("let cluster = start_cluster(/* nodes */ 1..={size}, {}).await;", snapshot_policy(*every)) };
        /// Creates a node with `new` and returns its metrics once it leads.
        fn lone(id: u64) -> Metrics => "let node = RaftNode::new({id}, Config::default()).await?; wait_for_leader(); node.metrics()";
        /// A request to a lone node, answered and read back.
        fn lone_write(key: String, value: Vec<u8>) -> Vec<Reply> => "[node.client_write(set({key:?}, {value:?})), node.client_read({key:?}), another_node.client_read({key:?})]";
        /// Starts a node outside any cluster. Returns its metrics and its answers to a write and a
        /// read.
        fn uninitialized(id: u64) -> (Metrics, [Reply; 2]) => "let node = RaftNode::start({id}, ..).await?; sleep(3 s); (node.metrics(), node.client_write(..), node.client_read(..))";
        /// Whether the default configuration is accepted.
        fn configure() -> bool => "RaftNode::new(1, Config::default()).await.is_ok()";
        /// Whether a configuration that cannot work is accepted.
        fn misconfigure(how: InvalidConfig) -> bool => "RaftNode::new(1, {how:?}).await.is_ok()";
        /// Returns the answers of a stopped node to a write and a read.
        fn ask_stopped() -> Vec<Reply> => "node.shutdown().await?; [node.client_write(..), node.client_read(..)]";

        /// A client writes, at the leader.
        fn set(key: String, value: Vec<u8>) -> Reply => "leader.client_write(set({key:?}, {value:?})).await";
        /// A client deletes, at the leader.
        fn delete(key: String) -> Reply => "leader.client_write(delete({key:?})).await";
        /// A client reads, at the leader.
        fn get(key: String) -> Reply => "leader.client_read({key:?}).await";
        /// Writes to ten keys in turn and returns the number of acknowledged writes.
        fn fill(count: u8) -> u8 => "for n in 0..{count} {{ leader.client_write(set(n % 10, n)).await }}";
        /// Cuts a node off, the leader if it is 0, and waits until the others have a leader.
        fn isolate(n: u8) -> bool => { format!("router.isolate({}); others_elect_a_leader()", node_name(*n)) };
        /// Stops a node, the leader if it is 0, and waits until the others have a leader.
        fn stop(n: u8) -> bool => { format!("nodes[{}].shutdown().await; others_elect_a_leader()", node_name(*n)) };
        /// Brings the node that is away back and waits until it follows.
        fn rejoin() -> bool => "reconnect_or_restart(absent_node); cluster_has_a_leader()";
        /// Stops all nodes and starts them again on their storages.
        fn reboot() -> bool => "for node in cluster {{ shutdown(node); start(node, its_storage) }}";
        /// A read at the isolated node.
        fn get_isolated(key: String) -> Reply => "isolated.client_read({key:?}).await";
        /// A write at the isolated node.
        fn set_isolated(key: String, value: Vec<u8>) -> Reply => "isolated.client_write(set({key:?}, {value:?})).await";
        /// A deletion at the isolated node.
        fn delete_isolated(key: String) -> Reply => "isolated.client_write(delete({key:?})).await";
        /// A write at a node that follows.
        fn set_at_follower(key: String, value: Vec<u8>) -> Reply => "follower.client_write(set({key:?}, {value:?})).await";
        /// A read at a node that follows.
        fn get_at_follower(key: String) -> Reply => "follower.client_read({key:?}).await";
        /// Changes the voters, and stops the nodes that were removed.
        fn change(named: Vec<u8>) -> Reply => { format!("leader.change_membership(vec!{:?}).await", voters(named)) };
        /// Asks a node that follows to change the voters to the nodes there are.
        fn change_at_follower() -> Reply => "follower.change_membership(members).await";
        /// Asks for no voters at all.
        fn change_to_nobody() -> bool => "leader.change_membership(vec![]).await.is_ok()";
        /// Initializes the cluster once more.
        fn initialize_again() -> Reply => "leader.initialize(members).await";
        /// Whether each node's log was purged.
        fn purged() -> Vec<bool> => "for storage in cluster {{ storage.get_log_state().await?.last_purged_log_id.is_some() }}";
        /// Whether each node's storage holds a vote of the term in its metrics.
        fn votes_kept() -> Vec<bool> => "for node in cluster {{ storage.read_vote().await?.term == node.metrics().current_term }}";
        /// Returns the metrics of the reachable nodes once the cluster is idle.
        fn node_metrics() -> Vec<Metrics> => "for node in cluster {{ node.metrics() }}";
        /// Returns the metrics of the isolated node after three seconds.
        fn isolated_metrics() -> Option<Metrics> => "sleep(3 s); isolated.metrics()";
        /// Runs tasks at the same time, in a cluster of three of their own.
        fn together(programs: Vec<Vec<TimedAction>>) -> Vec<Call<Completed>> => "run_at_the_same_time({programs:?});";
        /// Isolates the leader without waiting for an election.
        fn isolate_leader() => "router.isolate(leader);";
        /// A deletion at a follower.
        fn delete_at_follower(key: String) -> Reply => "follower.client_write(delete({key:?})).await";
        /// Whether each running node's metrics give the last index in its storage.
        fn last_index_matches() -> bool => "nodes.all(|node| node.metrics().last_log_index == last_index(its_storage))";
        /// Reads at a new leader that holds `writes` entries of its predecessor but has not applied
        /// them.
        fn get_at_new_leader(writes: u8) -> Reply => "/* leader 3 wrote a = [1] to [{writes}] to node 1, then failed */ node1.client_read(\"a\").await /* as soon as node 1 leads */";
        /// Whether `start` accepts an invalid configuration.
        fn start_misconfigured(how: InvalidConfig) -> bool => "RaftNode::start(1, {how:?}, ..).await.is_ok()";

        /// Makes 0 the index of the first entry.
        fn start_at_zero() => "// The log starts at index 0.";
        /// Purges beyond the last entry, as openraft does after installing a snapshot.
        fn purge_beyond(gap: u64) -> bool => "RaftLogStorage::purge(&mut storage, id_after_end({gap})).await";
        /// Reads a range with an excluded start by the course's method.
        fn entries_after(index: u64) -> Vec<Record> => "storage.try_get_log_entries((Excluded({index}), Unbounded)).await";
        /// Reads a range with an included end by the course's method.
        fn entries_through(index: u64) -> Vec<Record> => "storage.try_get_log_entries(..={index}).await";
        /// Keeps the machine's current snapshot, if any, for a later installation.
        fn fetch_snapshot(m: Slot, s: Slot) -> Option<AppliedState> => "let s{s} = m{m}.get_current_snapshot().await;";
        /// Applies an entry between creating a builder and using it. Returns the snapshot's index
        /// and its value of `a`.
        fn build_after_apply() -> Contents => "m.apply(1: a = [1]); let builder = m.get_snapshot_builder(); m.apply(2: a = [2]); builder.build_snapshot()";
        /// Builds a snapshot while an entry is applied. The first result describes the snapshot.
        fn build_during_apply(schedule: Schedule) -> Raced<Option<Contents>> => "m.apply(1: a = [1]); let builder = m.get_snapshot_builder(); race(|| builder.build_snapshot(), || m.apply(2: a = [2]))";
        /// Sends a heartbeat and the first chunk of a snapshot.
        fn replicate(from: u64, to: u64) -> [RpcOutcome; 2] => "let client = router.connect({from}).new_client({to}, ..).await; [client.append_entries(..), client.install_snapshot(..)]";
        /// Stops a node and starts it on empty storage.
        fn replace_node(n: u8) => "node{n}.shutdown().await; node{n} = RaftNode::start({n}, .., MemStorage::new()).await?;";
        /// Stops a node and starts it on its storage.
        fn restart_node(n: u8) => "node{n}.shutdown().await; node{n} = RaftNode::start({n}, .., storage{n}.clone()).await?;";
        /// The sorted voters in the leader's metrics.
        fn reported_voters() -> Vec<u64> => "leader.metrics().membership";
        /// Asks to add a voter that runs but is isolated.
        fn add_unreachable() -> Reply => "start(node{UNREACHABLE}); router.isolate({UNREACHABLE}); leader.change_membership(voters + [{UNREACHABLE}]).await";
        /// A read at the node that `stop` has shut down.
        fn get_stopped(key: String) -> Reply => "stopped.client_read({key:?}).await";
        /// Stops all nodes, starts them 10 ms apart with the leader first, and reads there once.
        fn get_after_restart(key: String) -> Reply => "shutdown_all(); start_10_ms_apart(/* leader first */); leader.client_read({key:?}).await";
    }
}
