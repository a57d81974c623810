//! The cluster: nodes, the messages between them, and what becomes of those.

use super::node::{Node, Request};
use ex27_protocol::{Place, Reach, Turn};
use std::collections::{BTreeMap, BTreeSet};

/// Nodes and the network between them.
pub(super) struct Cluster {
    nodes: Vec<Node>,
    /// Every request that was sent, by link.
    sent: BTreeMap<(usize, usize), Vec<Request>>,
    commands: u8,
    touched: BTreeSet<usize>,
}

impl Cluster {
    /// New nodes.
    pub(super) fn new(nodes: u8) -> Self {
        let nodes = usize::from(nodes);
        Self {
            nodes: (0..nodes).map(|place| Node::new(place, nodes)).collect(),
            sent: BTreeMap::new(),
            commands: 0,
            touched: BTreeSet::new(),
        }
    }

    pub(super) fn campaign(&mut self, node: Place, reach: Reach) -> Turn {
        self.elect(self.place(node), reach);
        self.turn()
    }

    pub(super) fn propose(&mut self, node: Place, reach: Reach) -> Turn {
        let node = self.place(node);
        self.take(node);
        self.heartbeat(node, reach);
        self.turn()
    }

    pub(super) fn beat(&mut self, node: Place, reach: Reach) -> Turn {
        self.heartbeat(self.place(node), reach);
        self.turn()
    }

    pub(super) fn shorten(&mut self, node: Place) -> Turn {
        let node = self.place(node);
        self.touched.insert(node);
        self.nodes[node].shorten();
        self.turn()
    }

    pub(super) fn again(&mut self, from: Place, to: Place, back: u8) -> Turn {
        let (from, to) = (self.place(from), self.place(to));
        let sent = self.sent.get(&(from, to)).map_or(&[][..], Vec::as_slice);
        if let Some(request) = sent.iter().rev().nth(usize::from(back)).cloned() {
            self.deliver(from, to, request);
        }
        self.turn()
    }

    pub(super) fn settle(&mut self, reach: Reach) -> Turn {
        let nodes: Vec<usize> = (0..self.nodes.len()).filter(|node| reach >> node & 1 == 1).collect();
        for node in &nodes {
            self.heartbeat(*node, reach);
        }
        for node in nodes.iter().flat_map(|node| [*node; 3]) {
            if !nodes.iter().any(|node| self.nodes[*node].leads()) {
                self.elect(node, reach);
            }
        }
        if let Some(leader) = nodes.into_iter().find(|node| self.nodes[*node].leads()) {
            self.take(leader);
            for _ in 0..3 {
                self.heartbeat(leader, reach);
            }
        }
        self.turn()
    }

    fn place(&self, node: Place) -> usize {
        usize::from(node) % self.nodes.len()
    }

    /// The nodes that the step concerned.
    fn turn(&mut self) -> Turn {
        let touched = std::mem::take(&mut self.touched).into_iter();
        Turn(touched.map(|node| self.nodes[node].view()).collect())
    }

    /// A node stands for election, unless it leads.
    fn elect(&mut self, node: usize, reach: Reach) {
        self.touched.insert(node);
        if self.nodes[node].leads() {
            return;
        }
        let nodes = self.nodes.len();
        let request = self.nodes[node].stand(nodes);
        for to in (0..nodes).filter(|to| *to != node) {
            self.send(node, to, reach, request.clone());
        }
        self.heartbeat(node, reach);
    }

    /// A node takes the next command, if it leads.
    fn take(&mut self, node: usize) {
        self.touched.insert(node);
        self.commands = self.commands.wrapping_add(1);
        self.nodes[node].take(self.commands);
    }

    /// Sends each node what it lacks, until it has all, if the sender leads.
    fn heartbeat(&mut self, node: usize, reach: Reach) {
        self.touched.insert(node);
        for to in (0..self.nodes.len()).filter(|to| *to != node) {
            // Who is told to go back one entry at a time needs as many attempts as there are entries.
            for _ in 0..self.nodes[node].last().0 + 4 {
                let Some(request) = self.nodes[node].next_for(to) else {
                    break;
                };
                let arrived = self.send(node, to, reach, request);
                if !arrived || self.nodes[node].is_matched_by(to) {
                    break;
                }
            }
        }
    }

    /// Sends a request. Whether it arrives.
    fn send(&mut self, from: usize, to: usize, reach: Reach, request: Request) -> bool {
        self.sent.entry((from, to)).or_default().push(request.clone());
        let arrives = reach >> to & 1 == 1;
        if arrives {
            self.deliver(from, to, request);
        }
        arrives
    }

    /// A request arrives, and so does its answer.
    fn deliver(&mut self, from: usize, to: usize, request: Request) {
        self.touched.extend([from, to]);
        let response = self.nodes[to].receive(request);
        let nodes = self.nodes.len();
        self.nodes[from].hear(to, response, nodes);
    }
}
