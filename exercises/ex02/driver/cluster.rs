//! A simulated cluster.
//!
//! As the statement guarantees, a positive response is delivered only if it answers the latest
//! request on its link and nothing was proposed since. Other messages may be lost or delayed.

use ex02::RaftOutput;
use ex02_protocol::{Config, Effects, NodeIndex, NodeSet, Proposal, Role, Size, Vote, node_name};
use runner::collections::{VecMap, VecSet};
use runner::network::{Envelope, Network};

use super::member::{Member, Message, label};

/// The deliveries that a step allows for each node and entry: twice a request and its response.
const DELIVERIES_PER_ENTRY: usize = 4;
/// The entries that are added to the longest log in that limit, for elections and heartbeats.
const SPARE_ENTRIES: usize = 8;

/// Nodes and the network between them.
pub(super) struct Cluster {
    pub(super) members: Vec<Member>,
    pub(super) network: Network<NodeIndex, Message>,
    /// The number of upcoming messages to hold back, by sender and receiver.
    delays: VecMap<(NodeIndex, NodeIndex), usize>,
    /// The node that is about to crash, or has crashed during the current step.
    crashing: Option<NodeIndex>,
    /// The latest proposal, and so the greatest possible length of a log.
    pub(super) last_command: u32,
    /// The votes of the current step.
    votes: Vec<Vote>,
    /// The nodes that the current step has called.
    called: VecSet<NodeIndex>,
}

impl Cluster {
    /// Creates a cluster of new nodes.
    pub(super) fn new(size: Size) -> Self {
        let nodes = u64::from(size.nodes());
        let new_member = |id| Member::new(Config::usual(id, nodes));
        Self {
            members: (1..=nodes).map(new_member).collect(),
            network: Network::new(node_name, label),
            delays: VecMap::new(),
            crashing: None,
            last_command: 0,
            votes: Vec::new(),
            called: VecSet::new(),
        }
    }

    /// Runs the step `campaign`: fires the election timer of a node, if the timer is running.
    pub(super) fn campaign(&mut self, node: NodeIndex, reach: NodeSet) -> Effects {
        let has_fired = self.fire_election_timer(node % self.size(), reach);

        let mut effects = self.end_step();
        effects.skipped = !has_fired;
        effects
    }

    /// Runs the step `replicate`: fires the heartbeat timer of a node, if the timer is running.
    pub(super) fn replicate(&mut self, node: NodeIndex, reach: NodeSet) -> Effects {
        let has_fired = self.fire_heartbeat_timer(node % self.size(), reach);

        let mut effects = self.end_step();
        effects.skipped = !has_fired;
        effects
    }

    /// Proposes the command 1 to a node, at the next call the command 2, and so on.
    pub(super) fn propose_next_command(&mut self, node: NodeIndex) -> Proposal {
        self.last_command += 1;
        let index = self.propose(node % self.size(), self.last_command);

        let nodes = self.end_step().nodes;
        Proposal { index, nodes }
    }

    /// Delays the next message on a link.
    pub(super) fn delay(&mut self, from: NodeIndex, to: NodeIndex) {
        let link = (from % self.size(), to % self.size());
        *self.delays.entry(link).or_default() += 1;
    }

    /// Delivers the delayed messages of a link, and the messages that then follow between its ends.
    pub(super) fn arrive_late(&mut self, from: NodeIndex, to: NodeIndex) -> Effects {
        let from = from % self.size();
        let to = to % self.size();

        self.delays.remove(&(from, to));
        self.network.release(from, to);
        self.exchange_messages(from, 1 << to);
        self.end_step()
    }

    /// Lets a node crash once it has sent or received this many `messages`, and at least one.
    pub(super) fn crash_after(&mut self, node: NodeIndex, messages: u8) {
        let node = node % self.size();
        self.crashing = Some(node);
        self.network.crash_after(node, usize::from(messages.max(1)));
    }

    /// Cancels all delays and crashes that are still to come, and loses the delayed messages.
    pub(super) fn end_faults(&mut self) {
        self.delays.clear();
        self.network.lose_all();

        // The network cannot cancel a crash, but can put it off.
        if let Some(node) = self.crashing.take() {
            self.network.crash_after(node, usize::MAX);
        }
    }

    /// Restarts the node that has crashed, if any, and returns the effects of the current step.
    pub(super) fn end_step(&mut self) -> Effects {
        if let Some(node) = self.crashing
            && !self.network.is_up(node)
        {
            self.network.restart(node);
            self.crashing = None;
        }

        let mut nodes = Vec::new();
        for node in std::mem::take(&mut self.called) {
            nodes.extend(self.member_mut(node).report(node));
        }
        Effects {
            nodes,
            votes: std::mem::take(&mut self.votes),
            skipped: false,
        }
    }

    pub(super) fn size(&self) -> NodeIndex {
        self.members.len() as NodeIndex
    }

    pub(super) fn member(&self, node: NodeIndex) -> &Member {
        &self.members[usize::from(node)]
    }

    pub(super) fn is_leader(&self, node: NodeIndex) -> bool {
        self.member(node).role() == Role::Leader
    }

    fn member_mut(&mut self, node: NodeIndex) -> &mut Member {
        &mut self.members[usize::from(node)]
    }

    /// Proposes a command to a node, and returns its index if the node accepts the command.
    pub(super) fn propose(&mut self, node: NodeIndex, value: u32) -> Option<u64> {
        let index = self.member_mut(node).propose(value);
        self.record_call(node);
        index
    }

    /// Fires the election timer of `node`, which then exchanges messages with the nodes in `reach`.
    /// Returns false, and does nothing, if the timer is not running.
    pub(super) fn fire_election_timer(&mut self, node: NodeIndex, reach: NodeSet) -> bool {
        if self.is_leader(node) {
            return false;
        }
        self.network.local(node, "election timeout");

        let member = self.member_mut(node);
        let outputs = member.core.on_election_timeout();

        let has_voted_for_itself = member.role() != Role::Follower;
        if has_voted_for_itself {
            let term = member.core.current_term();
            self.record_vote(node, node, term);
        }

        self.perform_outputs(node, outputs);
        self.exchange_messages(node, reach);
        true
    }

    /// Fires the heartbeat timer of `node`, which then exchanges messages with the nodes in
    /// `reach`. Returns false, and does nothing, if the timer is not running.
    pub(super) fn fire_heartbeat_timer(&mut self, node: NodeIndex, reach: NodeSet) -> bool {
        if !self.is_leader(node) {
            return false;
        }
        let outputs = self.member_mut(node).core.on_heartbeat_timeout();

        self.perform_outputs(node, outputs);
        self.exchange_messages(node, reach);
        true
    }

    /// Delivers the messages between `node` and the nodes in `reach`, until only delayed messages
    /// are left. Loses all other messages.
    fn exchange_messages(&mut self, node: NodeIndex, reach: NodeSet) {
        let is_reached = |other: NodeIndex| reach & (1 << other) != 0;
        let mut deliveries_left = self.delivery_limit();

        while let Some(envelope) = self.network.peek() {
            let Envelope { id, from, to, .. } = *envelope;
            let is_link_open = (from == node && is_reached(to)) || (to == node && is_reached(from));
            if !is_link_open || deliveries_left == 0 {
                self.network.lose(id);
                continue;
            }

            deliveries_left -= 1;
            if self.is_outdated_success(envelope) {
                self.network.lose(id);
            } else if let Some(envelope) = self.network.deliver(id) {
                self.receive(envelope);
            }
        }
    }

    /// Returns enough deliveries to repair each follower entry by entry. The limit ends a step in
    /// which the nodes never stop sending.
    fn delivery_limit(&self) -> usize {
        DELIVERIES_PER_ENTRY * self.members.len() * (self.last_command as usize + SPARE_ENTRIES)
    }

    /// Returns whether a message is a success whose receiver has since sent another request on the
    /// link, or got a proposal. The statement says that such a success is never delivered.
    fn is_outdated_success(&self, envelope: &Envelope<NodeIndex, Message>) -> bool {
        let Message::AppendResponse(response, stamp) = &envelope.message else {
            return false;
        };
        let leader = self.member(envelope.to);
        response.success && *stamp != leader.current_stamp(envelope.from)
    }

    /// Hands a message to its receiver, and sends the response to a request.
    fn receive(&mut self, envelope: Envelope<NodeIndex, Message>) {
        let Envelope { from, to, message, .. } = envelope;
        let sender_id = u64::from(from) + 1;
        let receiver = &mut self.member_mut(to).core;

        match message {
            Message::VoteRequest(request) => {
                let term = request.term;
                let (response, outputs) = receiver.handle_request_vote(request);
                if response.vote_granted {
                    self.record_vote(to, from, term);
                }
                self.perform_outputs(to, outputs);
                self.send(to, from, Message::VoteResponse(response));
            }
            Message::AppendRequest(request, stamp) => {
                let (response, outputs) = receiver.handle_append_entries(request);
                self.perform_outputs(to, outputs);
                self.send(to, from, Message::AppendResponse(response, stamp));
            }
            Message::VoteResponse(response) => {
                let outputs = receiver.handle_request_vote_response(sender_id, response);
                self.perform_outputs(to, outputs);
            }
            Message::AppendResponse(response, _) => {
                let outputs = receiver.handle_append_entries_response(sender_id, response);
                self.perform_outputs(to, outputs);
            }
        }
    }

    /// Applies the entries and sends the requests among the `outputs` of `node`.
    /// A request to an unknown node is dropped.
    fn perform_outputs(&mut self, node: NodeIndex, outputs: Vec<RaftOutput<u32>>) {
        self.record_call(node);
        self.member_mut(node).record(&outputs);

        for output in outputs {
            match output {
                RaftOutput::SendRequestVote { target, request } => {
                    let Some(to) = self.index_of(target) else { continue };
                    self.send(node, to, Message::VoteRequest(request));
                }
                RaftOutput::SendAppendEntries { target, request } => {
                    let Some(to) = self.index_of(target) else { continue };
                    let stamp = self.member_mut(node).stamp_append(to);
                    self.send(node, to, Message::AppendRequest(request, stamp));
                }
                _ => {}
            }
        }
    }

    /// Returns the index of the node with this `id`, if the cluster has such a node.
    fn index_of(&self, id: u64) -> Option<NodeIndex> {
        let ids = 1..=u64::from(self.size());
        ids.contains(&id).then(|| (id - 1) as NodeIndex)
    }

    /// Sends a message, and holds the message back if a delay is due on its link.
    fn send(&mut self, from: NodeIndex, to: NodeIndex, message: Message) {
        let id = self.network.send(from, to, message);

        if let Some(delays_due) = self.delays.get_mut(&(from, to))
            && *delays_due > 0
        {
            *delays_due -= 1;
            self.network.hold(id);
        }
    }

    /// Notes that a call may have changed `node`, for the step's effects and for the diagram.
    fn record_call(&mut self, node: NodeIndex) {
        self.called.insert(node);
        self.network.state(node, || self.member(node).describe());
    }

    fn record_vote(&mut self, voter: NodeIndex, candidate: NodeIndex, term: u64) {
        self.votes.push(Vote { voter, candidate, term });
    }
}
