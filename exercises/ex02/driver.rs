//! Executes protocol steps on the API of the exercise.

mod cluster;
mod convert;
mod member;
mod recovery;
mod single_node;

use cluster::Cluster;
use ex02_protocol::{
    AppendRequest, AppendResponse, AppendSent, Call, Config, Effects, Entry, Getter, History, List, NodeIndex, NodeSet,
    Nodes, Observation, Part, Peer, Position, Proposal, Reply, Role, Size, Slot, VoteResponse, VoteSent,
};
use runner::collections::VecMap;
use single_node::SingleNode;

/// The cluster and the single nodes of one script.
#[derive(Default)]
pub struct Driver {
    cluster: Option<Cluster>,
    single_nodes: VecMap<Slot, SingleNode>,
    skipped_getters: Vec<Getter>,
}

impl Driver {
    /// Runs `step` on the cluster. Returns a default if there is no cluster.
    fn on_cluster<T: Default>(&mut self, step: impl FnOnce(&mut Cluster) -> T) -> T {
        self.cluster.as_mut().map(step).unwrap_or_default()
    }

    /// Runs `step` on the node in `slot`. Returns a default if there is no such node.
    fn on_node<T: Default>(&mut self, slot: Slot, step: impl FnOnce(&mut SingleNode) -> T) -> T {
        self.single_nodes.get_mut(&slot).map(step).unwrap_or_default()
    }

    /// Returns the result of `read`, or a default if the script skips the `getter` that `read` calls.
    fn read_unless_skipped<T: Default>(&mut self, getter: Getter, read: impl FnOnce(&mut Self) -> T) -> T {
        if self.skipped_getters.contains(&getter) {
            return T::default();
        }
        read(self)
    }

    /// Makes `call` on the node in `slot`, and returns the call's result apart from its outputs.
    fn make_call(&mut self, slot: Slot, call: Call) -> Reply {
        match call {
            Call::ElectionTimeout => {
                self.election_timeout(slot);
                self.on_node(slot, |node| node.campaigns.push(node.core.current_term()));
            }
            Call::HeartbeatTimeout => self.on_node(slot, |node| node.fire_heartbeat_timer()),
            Call::VoteResponse { from, term, granted } => {
                // After an ignored or dropped message, the node may not have held the script's election.
                if !granted || self.on_node(slot, |node| node.campaigns.contains(&term)) {
                    self.vote_response(slot, from, term, granted);
                }
            }
            Call::AppendResponse { from, term, success } => self.append_response(slot, from, term, success),
            Call::Acknowledge { from } => {
                let term = self.term(slot);
                self.append_response(slot, from, term, true);
            }
            Call::RequestVote { from, term, last } => {
                let response = self.request_vote(slot, from, term, last);
                return Reply::Vote(response.granted);
            }
            Call::Append(part) => return Reply::Append(self.append(slot, part).success),
            Call::Deliver(request) => return Reply::Append(self.deliver(slot, request).success),
            Call::Propose { value, count } => return Reply::Proposals(self.submit_many(slot, value, count)),
        }
        Reply::Nothing
    }
}

impl Nodes for Driver {
    fn skip_getter(&mut self, getter: Getter) {
        self.skipped_getters.push(getter);

        if getter == Getter::CommitIndex {
            self.on_cluster(|cluster| {
                for member in &mut cluster.members {
                    member.reports_commit_index = false;
                }
            });
        }
    }

    fn cluster(&mut self, size: Size) {
        self.cluster = Some(Cluster::new(size));
    }

    fn watch_logs(&mut self) {
        self.on_cluster(|cluster| {
            for member in &mut cluster.members {
                member.read_log = |core| convert::entries(core.log());
            }
        });
    }

    fn campaign(&mut self, node: NodeIndex, reach: NodeSet) -> Effects {
        self.on_cluster(|cluster| cluster.campaign(node, reach))
    }

    fn replicate(&mut self, node: NodeIndex, reach: NodeSet) -> Effects {
        self.on_cluster(|cluster| cluster.replicate(node, reach))
    }

    fn propose(&mut self, node: NodeIndex) -> Proposal {
        self.on_cluster(|cluster| cluster.propose_next_command(node))
    }

    fn delay(&mut self, from: NodeIndex, to: NodeIndex) {
        self.on_cluster(|cluster| cluster.delay(from, to));
    }

    fn arrive_late(&mut self, from: NodeIndex, to: NodeIndex) -> Effects {
        self.on_cluster(|cluster| cluster.arrive_late(from, to))
    }

    fn crash_after(&mut self, node: NodeIndex, messages: u8) {
        self.on_cluster(|cluster| cluster.crash_after(node, messages));
    }

    fn heal(&mut self, reach: NodeSet, value: u32) -> Effects {
        self.on_cluster(|cluster| cluster.heal(reach, value))
    }

    fn start(&mut self, slot: Slot, size: Size) {
        self.configure(slot, Config::usual(1, size.nodes().into()));
    }

    fn start_timed(&mut self, slot: Slot, id: u8, min: u16, width: u16) {
        self.configure(slot, Config::with_timeouts(id, min, width));
    }

    fn configure(&mut self, slot: Slot, config: Config) {
        self.single_nodes.insert(slot, SingleNode::new(config));
    }

    fn election_timeout(&mut self, slot: Slot) {
        self.on_node(slot, |node| node.fire_election_timer());
    }

    fn heartbeat_timeout(&mut self, slot: Slot) -> Role {
        self.on_node(slot, |node| node.fire_heartbeat_timer());
        self.state(slot)
    }

    fn request_vote(&mut self, slot: Slot, from: Peer, term: u64, last: Position) -> VoteResponse {
        self.on_node(slot, |node| node.receive_vote_request(from, term, last))
    }

    fn vote_response(&mut self, slot: Slot, from: Peer, term: u64, granted: bool) {
        self.on_node(slot, |node| node.receive_vote_response(from, term, granted));
    }

    fn append(&mut self, slot: Slot, part: Part) -> AppendResponse {
        self.deliver(slot, History::of(slot).request(part))
    }

    fn deliver(&mut self, slot: Slot, request: AppendRequest) -> AppendResponse {
        self.on_node(slot, |node| {
            let ex02::AppendEntriesResponse { term, success, .. } = node.receive_append(request);
            AppendResponse { term, success }
        })
    }

    fn acknowledged(&mut self, slot: Slot, from: Peer) -> Role {
        self.on_node(slot, |node| node.replicate_to(from));
        self.state(slot)
    }

    fn append_response(&mut self, slot: Slot, from: Peer, term: u64, success: bool) {
        self.on_node(slot, |node| node.receive_append_response(from, term, success));
    }

    fn submit(&mut self, slot: Slot, value: u32) -> Option<u64> {
        self.on_node(slot, |node| {
            node.outputs.clear();
            node.proposals += 1;
            node.last_proposed = node.core.propose(value);
            node.last_proposed
        })
    }

    fn submit_many(&mut self, slot: Slot, value: u32, count: u32) -> u32 {
        let mut accepted = 0;
        for _ in 0..count {
            if self.submit(slot, value).is_some() {
                accepted += 1;
            }
        }
        accepted
    }

    fn inspect(&mut self, slot: Slot, call: Call) -> Observation {
        // A call that is skipped must not show the outputs of the call before.
        self.on_node(slot, |node| node.outputs.clear());
        let reply = self.make_call(slot, call);

        let mut observation = Observation {
            reply,
            role: self.read_unless_skipped(Getter::State, |driver| driver.state(slot)),
            term: self.term(slot),
            commit: self.read_unless_skipped(Getter::CommitIndex, |driver| driver.commit(slot)),
            log: self.read_unless_skipped(Getter::Log, |driver| driver.log(slot).0),
            is_log_new: false,
            applied: self.applied_entries(slot).0,
            vote_requests: self.votes_sent(slot).0,
            appends: self.appends_sent(slot).0,
            sets_election_timer: !self.election_timers(slot).is_empty(),
            sets_heartbeat_timer: !self.heartbeat_timers(slot).is_empty(),
        };

        self.on_node(slot, |node| {
            observation.is_log_new = node.observed_log != observation.log;
            node.observed_log.clone_from(&observation.log);
        });
        observation
    }

    fn state(&mut self, slot: Slot) -> Role {
        self.on_node(slot, |node| convert::role(node.core.state()))
    }

    fn term(&mut self, slot: Slot) -> u64 {
        self.on_node(slot, |node| node.core.current_term())
    }

    fn leader(&mut self, slot: Slot) -> Option<u64> {
        self.on_node(slot, |node| node.core.leader_id())
    }

    fn commit(&mut self, slot: Slot) -> u64 {
        self.on_node(slot, |node| node.core.commit_index())
    }

    fn committed(&mut self, slot: Slot, index: u64) -> bool {
        self.on_node(slot, |node| node.core.is_committed(index.max(1)))
    }

    fn log(&mut self, slot: Slot) -> List<Entry> {
        List(self.on_node(slot, |node| convert::entries(node.core.log())))
    }

    fn votes_sent(&mut self, slot: Slot) -> List<VoteSent> {
        List(self.on_node(slot, |node| convert::votes_sent(&node.outputs)))
    }

    fn appends_sent(&mut self, slot: Slot) -> List<AppendSent> {
        List(self.on_node(slot, |node| convert::appends_sent(&node.outputs)))
    }

    fn applied_entries(&mut self, slot: Slot) -> List<Entry> {
        List(self.on_node(slot, |node| convert::applied_entries(&node.outputs)))
    }

    fn election_timers(&mut self, slot: Slot) -> Vec<u64> {
        self.on_node(slot, |node| convert::election_timers(&node.outputs))
    }

    fn heartbeat_timers(&mut self, slot: Slot) -> Vec<u64> {
        self.on_node(slot, |node| convert::heartbeat_timers(&node.outputs))
    }
}
