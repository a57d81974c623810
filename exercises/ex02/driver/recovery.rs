//! The schedules that let a cluster elect a leader and apply a command after its faults.

use ex02_protocol::{Effects, NodeIndex, NodeSet, Role, members};

use super::cluster::Cluster;

const EVERYONE: NodeSet = NodeSet::MAX;

/// The rounds of elections that R10 allows.
const ELECTION_ROUNDS: usize = 2;
/// The election timeouts of a node in one round. The first may only reveal the current term.
const ATTEMPTS: usize = 2;
/// The heartbeats that R10 allows in addition to one heartbeat for each entry.
const SPARE_HEARTBEATS: usize = 4;
/// The rounds of elections in `heal`, and the factor by which `heal` exceeds R10's heartbeats.
const PATIENCE: usize = 8;

impl Cluster {
    /// Runs the schedule of R10: the nodes in `reach` elect a leader and replicate `value`.
    pub(super) fn stabilize(&mut self, reach: NodeSet, value: u32) -> Effects {
        self.end_faults();

        let reached = members(reach);
        let (inside, outside): (Vec<_>, Vec<_>) = (0..self.size()).partition(|node| reached.contains(node));
        if !outside.is_empty() {
            self.network.partition(vec![inside.clone(), outside]);
        }

        if let Some(leader) = self.elect_new_leader(&inside, reach) {
            self.propose(leader, value);
            self.replicate_until_committed(leader, &inside, reach);
        }

        self.network.heal();
        self.end_step()
    }

    /// Lets the former leaders among `nodes` send a heartbeat, and then lets the nodes campaign in
    /// turn. Returns the first node that wins. `reach` is the set of `nodes`.
    fn elect_new_leader(&mut self, nodes: &[NodeIndex], reach: NodeSet) -> Option<NodeIndex> {
        for &node in nodes {
            self.fire_heartbeat_timer(node, reach);
        }

        for node in nodes.repeat(ELECTION_ROUNDS) {
            for _ in 0..ATTEMPTS {
                let was_leader = self.is_leader(node);
                self.fire_election_timer(node, reach);
                if !was_leader && self.is_leader(node) {
                    return Some(node);
                }
            }
        }
        None
    }

    /// Sends heartbeats until all `nodes` have committed the whole log of `leader`, but no more
    /// heartbeats than R10 allows. `reach` is the set of `nodes`.
    fn replicate_until_committed(&mut self, leader: NodeIndex, nodes: &[NodeIndex], reach: NodeSet) {
        let log_length = self.member(leader).core.log().len();

        for _ in 0..log_length + SPARE_HEARTBEATS {
            let has_committed = |node: &NodeIndex| self.member(*node).core.commit_index() >= log_length as u64;
            if nodes.iter().all(has_committed) {
                break;
            }
            self.fire_heartbeat_timer(leader, reach);
        }
    }

    /// Ends all faults and has `value` applied, with enough timeouts for any slow design.
    pub(super) fn heal(&mut self, value: u32) -> Effects {
        self.end_faults();

        if let Some(leader) = self.await_leader() {
            self.propose(leader, value);
            self.replicate_until_applied(leader);
        }
        self.end_step()
    }

    /// Fires the running timers in turn until a node leads the highest term, and returns that node.
    fn await_leader(&mut self) -> Option<NodeIndex> {
        let nodes: Vec<NodeIndex> = (0..self.size()).collect();

        for candidate in nodes.repeat(PATIENCE) {
            for &node in &nodes {
                self.fire_heartbeat_timer(node, EVERYONE);
            }
            if let Some(leader) = self.leader_of_highest_term() {
                return Some(leader);
            }

            for _ in 0..ATTEMPTS {
                self.fire_election_timer(candidate, EVERYONE);
            }
        }
        None
    }

    fn leader_of_highest_term(&self) -> Option<NodeIndex> {
        let term_of = |node| self.member(node).core.current_term();
        let highest_term = (0..self.size()).map(term_of).max()?;
        (0..self.size()).find(|&node| self.is_leader(node) && term_of(node) == highest_term)
    }

    /// Sends heartbeats until every node has applied the whole log of `leader`. Gives up long after
    /// the limit of R10.
    fn replicate_until_applied(&mut self, leader: NodeIndex) {
        let log_length = self.member(leader).core.log().len();

        for _ in 0..PATIENCE * (log_length + SPARE_HEARTBEATS) {
            let is_applied = self.members.iter().all(|member| member.applied_count >= log_length);
            if is_applied {
                break;
            }

            let has_fired = self.fire_heartbeat_timer(leader, EVERYONE);
            if !has_fired {
                break;
            }
        }
    }

    fn is_leader(&self, node: NodeIndex) -> bool {
        self.member(node).role() == Role::Leader
    }
}
