//! A simulated cluster. A request arrives at once, late, repeatedly or never; its response always
//! arrives at once.

use ex27_protocol::{NodeIndex, NodeSet, NodeStates};
use runner::collections::VecSet;
use runner::network::{Envelope, Id, Network};

use super::messages::{Message, Request, label};
use super::node::Node;

/// The number of candidacies that R17 allows each node.
const CANDIDACIES: usize = 3;
/// The number of heartbeats with which a new leader spreads its command and its commit index.
const HEARTBEATS: usize = 3;
/// The number of requests that the repair of a log may take, beyond one for each entry.
const SPARE_ATTEMPTS: u64 = 4;

/// Nodes and the network between them. A node is addressed by its index in `nodes`.
pub(super) struct Cluster {
    nodes: Vec<Node>,
    network: Network<usize, Message>,
    last_command: u8,
    /// The nodes that have taken part in the current step.
    involved: VecSet<usize>,
}

fn contains(set: NodeSet, node: usize) -> bool {
    set & (1 << node) != 0
}

impl Cluster {
    /// Creates a cluster of new nodes.
    pub(super) fn new(size: u8) -> Self {
        let size = usize::from(size);
        Self {
            nodes: (0..size).map(|index| Node::new(index, size)).collect(),
            network: Network::new(|node| format!("n{}", node + 1), label),
            last_command: 0,
            involved: VecSet::new(),
        }
    }

    /// Maps a step's argument to the index of an existing node.
    pub(super) fn index_of(&self, node: NodeIndex) -> usize {
        usize::from(node) % self.nodes.len()
    }

    /// Ends a step, and returns the states of the nodes that took part in the step.
    pub(super) fn take_involved_states(&mut self) -> NodeStates {
        let mut states = Vec::new();
        for node in std::mem::take(&mut self.involved) {
            states.push(self.nodes[node].state());
        }
        NodeStates(states)
    }

    /// Lets `node` stand for election, unless it leads. A winner then replicates its log.
    pub(super) fn campaign(&mut self, node: usize, reach: NodeSet) {
        self.involved.insert(node);
        if self.nodes[node].leads() {
            return;
        }

        self.network.local(node, "election timeout");
        let request = self.nodes[node].start_election();
        self.trace_state(node);

        for voter in 0..self.nodes.len() {
            if voter != node {
                self.send(node, voter, reach, request.clone());
            }
        }
        self.replicate(node, reach);
    }

    /// Offers the next command to `node`. A leader appends the command and replicates its log.
    pub(super) fn propose(&mut self, node: usize, reach: NodeSet) {
        self.offer_command(node);
        self.replicate(node, reach);
    }

    /// Replicates the log of `node` to the nodes in `reach`, if `node` leads.
    pub(super) fn replicate(&mut self, node: usize, reach: NodeSet) {
        self.involved.insert(node);
        for follower in 0..self.nodes.len() {
            if follower != node {
                self.update_follower(node, follower, reach);
            }
        }
    }

    /// Lets `node` make a snapshot, if its whole log is committed.
    pub(super) fn take_snapshot(&mut self, node: usize) {
        self.involved.insert(node);
        self.nodes[node].take_snapshot();
        self.trace_state(node);
    }

    /// Delivers an earlier request of a link, after which `age` newer requests were sent.
    pub(super) fn redeliver(&mut self, from: usize, to: usize, age: u8) {
        let requests = self.network.recorded(from, to);
        if let Some(id) = requests.into_iter().nth_back(usize::from(age)) {
            self.deliver(id);
        }
    }

    /// Runs the schedule of R17 among the nodes in `reach`.
    pub(super) fn stabilize(&mut self, reach: NodeSet) {
        let connected: Vec<usize> = (0..self.nodes.len()).filter(|node| contains(reach, *node)).collect();

        // Deposed leaders learn the current term from the responses to their heartbeats.
        for &node in &connected {
            self.replicate(node, reach);
        }

        for &node in &connected {
            for _ in 0..CANDIDACIES {
                if self.leader_among(&connected).is_none() {
                    self.campaign(node, reach);
                }
            }
        }

        if let Some(leader) = self.leader_among(&connected) {
            self.offer_command(leader);
            for _ in 0..HEARTBEATS {
                self.replicate(leader, reach);
            }
        }
    }

    /// Returns the first of `nodes` that considers itself the leader.
    fn leader_among(&self, nodes: &[usize]) -> Option<usize> {
        nodes.iter().copied().find(|node| self.nodes[*node].leads())
    }

    /// Offers the next command to `node`, which appends the command only if it leads.
    fn offer_command(&mut self, node: usize) {
        self.involved.insert(node);
        self.last_command = self.last_command.wrapping_add(1);
        self.nodes[node].take_command(self.last_command);
        self.trace_state(node);
    }

    /// Sends requests to `follower` until it has the leader's log, a request is lost, or the leader
    /// is deposed.
    fn update_follower(&mut self, leader: usize, follower: usize, reach: NodeSet) {
        // Backing up one entry at a time takes as many attempts as there are entries.
        let attempts = self.nodes[leader].last_position().index + SPARE_ATTEMPTS;

        for _ in 0..attempts {
            let Some(request) = self.nodes[leader].next_request(follower) else {
                return;
            };
            let has_arrived = self.send(leader, follower, reach, request);
            if !has_arrived || self.nodes[leader].is_matched_by(follower) {
                return;
            }
        }
    }

    /// Sends a request, and returns whether it has arrived. A request to a node outside `reach`
    /// stays in flight.
    fn send(&mut self, from: usize, to: usize, reach: NodeSet, request: Request) -> bool {
        let id = self.network.send_recorded(from, to, Message::Request(request));
        let arrives = contains(reach, to);
        if arrives {
            self.deliver(id);
        }
        arrives
    }

    /// Delivers a message, possibly again. The response to a request is delivered too.
    fn deliver(&mut self, id: Id) {
        let Some(Envelope { from, to, message, .. }) = self.network.redeliver(id) else {
            return;
        };
        self.involved.insert(to);

        match message {
            Message::Request(request) => {
                let response = self.nodes[to].handle_request(request);
                self.trace_state(to);

                let response_id = self.network.send(to, from, Message::Response(response));
                self.deliver(response_id);
            }
            Message::Response(response) => {
                self.nodes[to].handle_response(from, response);
                self.trace_state(to);
            }
        }
    }

    /// Records the role, term and log of `node` for diagrams. An unused log is left out.
    fn trace_state(&self, node: usize) {
        self.network.state(node, || {
            let state = self.nodes[node].state();
            let role_and_term = format!("{:?} t{}", state.role, state.term);
            if state.entries.is_empty() && state.commit == 0 {
                return role_and_term;
            }
            format!("{role_and_term} {:?} commit {}", state.entries, state.commit)
        });
    }
}
