//! A simulated cluster: messages arrive at once, and the answer comes back before the next one is
//! sent.

use super::conversions::{local_address, name, node_number, push_of_updates, to_gossip_mode, to_state};
use ex22::{GossipMessage, GossipProtocol, MemberInfo, MemberState};
use ex22_protocol::{DEFAULT_FANOUT, Mode, Node, SETTLING_ROUNDS, State, Update, spreading_rounds};
use runner::collections::{VecMap, VecSet};
use runner::network::Network;
use runner::sorting::sort;
use runner::trace;

/// Nodes and the network between them.
pub(super) struct Cluster {
    nodes: Vec<GossipProtocol>,
    network: Network<Node, GossipMessage>,
}

/// Returns the text beside the arrow of `message` in a diagram.
#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn label(message: &GossipMessage) -> String {
    match message {
        GossipMessage::Push(members) => format!("Push ({})", members.len()),
        GossipMessage::Pull => "Pull".to_owned(),
        GossipMessage::PushPull(members) => format!("PushPull ({})", members.len()),
        GossipMessage::Ack => "Ack".to_owned(),
        _ => "other".to_owned(),
    }
}

/// Returns the state of `node` for a diagram, such as `2 Alive, n3 Dead`.
async fn describe(node: &GossipProtocol) -> String {
    let mut alive_count = 0;
    let mut parts = Vec::new();
    for member in node.members().await {
        if member.state == MemberState::Alive {
            alive_count += 1;
        } else {
            parts.push(format!("{} {:?}", member.id, to_state(&member.state)));
        }
    }

    sort(&mut parts);
    parts.insert(0, format!("{alive_count} Alive"));
    parts.join(", ")
}

/// Returns the entry that `observer` has for `member`.
async fn entry_for(observer: &GossipProtocol, member: Node) -> Option<MemberInfo> {
    let id = name(member);
    observer.members().await.into_iter().find(|entry| entry.id == id)
}

/// Returns whether all `tables` have the same, latest entry for `member`.
///
/// A node of the cluster has an `old_heartbeat`. Its heartbeat keeps rising, so each table need
/// only list the node as `Alive` with a higher heartbeat than that.
fn tables_agree_on(tables: &[VecMap<Node, MemberInfo>], member: Node, old_heartbeat: Option<u64>) -> bool {
    let Some(first) = tables[0].get(&member) else {
        return false;
    };

    for table in tables {
        let Some(entry) = table.get(&member) else { return false };

        let state = to_state(&entry.state);
        let is_latest = match old_heartbeat {
            Some(old_heartbeat) => entry.heartbeat > old_heartbeat && state == State::Alive,
            None => entry.heartbeat == first.heartbeat && state == to_state(&first.state),
        };
        let has_same_content = entry.address == first.address && entry.metadata == first.metadata;
        if !(is_latest && has_same_content) {
            return false;
        }
    }
    true
}

impl Cluster {
    pub(super) fn empty() -> Self {
        Self {
            nodes: Vec::new(),
            network: Network::new(name, label),
        }
    }

    /// Creates nodes that have announced themselves.
    async fn announced(nodes: u16, mode: Mode, fanout: u16) -> Self {
        let mut cluster = Self::empty();
        for number in 0..nodes {
            let mut node = GossipProtocol::new(name(number), to_gossip_mode(mode));
            node.fanout = usize::from(fanout);
            node.announce(format!("10.0.0.{number}:7000")).await;
            cluster.nodes.push(node);
        }
        cluster
    }

    /// Creates nodes that all know each other.
    pub(super) async fn connected(nodes: u16, mode: Mode, fanout: u16) -> Self {
        let cluster = Self::announced(nodes, mode, fanout).await;

        let mut all_members = Vec::new();
        for node in &cluster.nodes {
            all_members.extend(node.members().await);
        }
        for node in &cluster.nodes {
            node.handle_data(GossipMessage::Push(all_members.clone())).await;
        }
        cluster
    }

    /// Creates nodes that know only themselves and the first node.
    pub(super) async fn seeded(nodes: u16, mode: Mode) -> Self {
        let cluster = Self::announced(nodes, mode, DEFAULT_FANOUT).await;

        if let Some((seed, others)) = cluster.nodes.split_first() {
            for node in others {
                node.handle_data(GossipMessage::Push(seed.members().await)).await;
            }
        }
        cluster
    }

    fn node(&self, number: Node) -> &GossipProtocol {
        &self.nodes[usize::from(number)]
    }

    /// Lets each node gossip once. `gossip_round` names no recipients, so its messages go to the
    /// peers that `select_peers` returns.
    pub(super) async fn round(&mut self) {
        for sender in 0..self.nodes.len() as Node {
            let peers = self.node(sender).select_peers().await;
            let messages = self.node(sender).gossip_round().await;
            for (peer, message) in peers.into_iter().zip(messages) {
                // A member that is no node of the cluster receives nothing.
                let Some(index) = self.nodes.iter().position(|node| node.node_id == peer.id) else {
                    continue;
                };

                let receiver = index as Node;
                let reply = self.transmit(sender, receiver, message).await;

                // An `Ack` carries nothing, so convergence must not depend on its handling.
                if let Some(reply) = reply.filter(|reply| !matches!(reply, GossipMessage::Ack)) {
                    self.transmit(receiver, sender, reply).await;
                }
            }
        }
    }

    /// Delivers a message and returns the answer.
    async fn transmit(&mut self, from: Node, to: Node, message: GossipMessage) -> Option<GossipMessage> {
        let message = self.network.transmit(from, to, message)?;
        let answer = self.nodes[usize::from(to)].handle_data(message).await;
        self.trace_state(to).await;
        Some(answer)
    }

    async fn trace_state(&self, node: Node) {
        if trace::is_on() {
            let text = describe(&self.nodes[usize::from(node)]).await;
            self.network.state(node, || text);
        }
    }

    /// Returns whether each node has an entry for `member` that `is_expected` accepts.
    async fn all_list(&self, member: Node, is_expected: impl Fn(MemberInfo) -> bool) -> bool {
        for observer in &self.nodes {
            let entry = entry_for(observer, member).await;
            if !entry.is_some_and(&is_expected) {
                return false;
            }
        }
        true
    }

    /// Returns whether each node has as many members as the cluster has nodes.
    async fn all_know_each_other(&self) -> bool {
        for observer in &self.nodes {
            if observer.members().await.len() != self.nodes.len() {
                return false;
            }
        }
        true
    }

    /// Runs rounds until all nodes have a heartbeat of `node` above its present heartbeat. Returns
    /// the number of rounds, or `None` if the bound of R8 is exceeded.
    pub(super) async fn spread(&mut self, node: Node) -> Option<u64> {
        let source = self.nodes.get(usize::from(node))?;
        let old_heartbeat = entry_for(source, node).await?.heartbeat;

        for round in 1..=spreading_rounds(self.nodes.len() as u64) {
            self.round().await;
            if self.all_list(node, |entry| entry.heartbeat > old_heartbeat).await {
                return Some(round);
            }
        }
        None
    }

    /// Runs rounds until all nodes know each other. Returns the number of rounds, or `None` if the
    /// bound of R8 is exceeded.
    pub(super) async fn until_met(&mut self) -> Option<u64> {
        for round in 1..=spreading_rounds(self.nodes.len() as u64) {
            self.round().await;
            if self.all_know_each_other().await {
                return Some(round);
            }
        }
        None
    }

    /// Announces `node` at `port`. Returns whether rounds bring the address to all nodes.
    pub(super) async fn change_address(&mut self, node: Node, port: u16) -> bool {
        let address = local_address(port);
        if let Some(node) = self.nodes.get(usize::from(node)) {
            node.announce(address.clone()).await;
        }

        for _ in 0..SETTLING_ROUNDS {
            self.round().await;
            if self.all_list(node, |entry| entry.address == address).await {
                return true;
            }
        }
        false
    }

    /// Delivers a `Push` of `updates` to `node`, if the cluster has that node.
    pub(super) async fn tell(&self, node: Node, updates: Vec<Update>) {
        if let Some(node) = self.nodes.get(usize::from(node)) {
            node.handle_data(push_of_updates(updates)).await;
        }
    }

    /// Runs rounds until all member tables agree, and then returns `None`. Returns a member on
    /// which the tables still differ after [`SETTLING_ROUNDS`].
    pub(super) async fn settle(&mut self) -> Option<Node> {
        let mut old_heartbeats = VecMap::new();
        for (number, node) in (0..).zip(&self.nodes) {
            let own_entry = entry_for(node, number).await;
            old_heartbeats.insert(number, own_entry.map_or(0, |entry| entry.heartbeat));
        }

        let mut disputed = None;
        for _ in 0..SETTLING_ROUNDS {
            self.round().await;
            disputed = self.find_disputed(&old_heartbeats).await;
            if disputed.is_none() {
                break;
            }
        }
        disputed
    }

    /// Returns a member on which the tables do not agree. `old_heartbeats` has an earlier heartbeat
    /// of each node of the cluster, which all tables must exceed.
    async fn find_disputed(&self, old_heartbeats: &VecMap<Node, u64>) -> Option<Node> {
        let mut members: VecSet<Node> = old_heartbeats.keys().copied().collect();
        let mut tables = Vec::new();
        for node in &self.nodes {
            let mut table = VecMap::new();
            for entry in node.members().await {
                let member = node_number(&entry.id);
                members.insert(member);
                table.insert(member, entry);
            }
            tables.push(table);
        }

        let is_disputed = |member: &Node| !tables_agree_on(&tables, *member, old_heartbeats.get(member).copied());
        members.into_iter().find(is_disputed)
    }
}
