//! A cluster, of whose nodes at most one is *away*: isolated or stopped. A script may *cut off* further
//! nodes. The other members are *present*.

use std::sync::Arc;

use ex13::{MemStorage, RaftNode, Router};
use ex13_protocol::NO_SNAPSHOTS;
use openraft::{Config, SnapshotPolicy};
use runner::collections::{VecMap, VecSet};
use runner::sorting::sort;

use super::replies::set_up;

/// Small enough that a snapshot is sent in several chunks.
const CHUNK_BYTES: u64 = 128;

/// The election timeouts of the nodes, in milliseconds. The leader's lease is as long again, so a
/// follower waits 450 to 600 ms in all, as with openraft's defaults.
const ELECTION_TIMEOUTS: [u64; 5] = [260, 290, 230, 275, 245];

/// The nodes of a cluster, their storages and their network.
pub(super) struct Cluster {
    pub(super) router: Router,
    config: Config,
    /// The IDs of the nodes 1, 2 and so on. A further node has its number as its ID.
    ids: Vec<u64>,
    /// The nodes that run.
    pub(super) nodes: VecMap<u64, Arc<RaftNode>>,
    /// The storage of each node that was ever started.
    pub(super) storages: VecMap<u64, MemStorage>,
    /// The IDs of the voters.
    pub(super) members: Vec<u64>,
    /// The IDs of the former voters.
    pub(super) removed: Vec<u64>,
    pub(super) away: Option<Away>,
    /// The IDs of the nodes that are cut off.
    pub(super) cut: VecSet<u64>,
    /// The handle of the node that is stopped.
    pub(super) stopped: Option<Arc<RaftNode>>,
    /// False if the storages named no leader after the first election.
    pub(super) stores_leader: bool,
}

/// The node that is isolated or stopped.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Away {
    Isolated(u64),
    Stopped(u64),
}

/// Returns `config` with only one possible election timeout for node `id`. openraft draws the
/// timeout from the system's randomness, which no seed controls.
pub(super) fn with_fixed_timeout(config: &Config, id: u64) -> Config {
    let timeout = ELECTION_TIMEOUTS[id as usize % ELECTION_TIMEOUTS.len()];
    Config {
        election_timeout_min: timeout,
        election_timeout_max: timeout + 1,
        ..config.clone()
    }
}

/// Returns a configuration in which each snapshot purges the log.
fn config(snapshot_interval: u8) -> Config {
    let snapshot_policy = match snapshot_interval {
        NO_SNAPSHOTS => SnapshotPolicy::Never,
        _ => SnapshotPolicy::LogsSinceLast(snapshot_interval.into()),
    };
    Config {
        snapshot_policy,
        max_in_snapshot_log_to_keep: 0,
        snapshot_max_chunk_size: CHUNK_BYTES,
        ..Config::default()
    }
}

impl Cluster {
    /// Starts nodes 1 to `size`, forms a cluster of them, and waits for the first election.
    pub(super) async fn start_cluster(size: u8, snapshot_interval: u8, ids: Vec<u64>) -> Self {
        let mut cluster = Self {
            router: Router::new(),
            config: config(snapshot_interval),
            ids,
            nodes: VecMap::new(),
            storages: VecMap::new(),
            members: Vec::new(),
            removed: Vec::new(),
            away: None,
            cut: VecSet::new(),
            stopped: None,
            stores_leader: true,
        };
        for node in 1..=size.max(1) {
            let id = cluster.id_of(node);
            cluster.members.push(id);
            cluster.start_node(id).await;
        }

        let initializing = cluster.nodes[&cluster.id_of(1)].initialize(cluster.members.clone());
        set_up("initialize", initializing).await;
        sort(&mut cluster.members);

        cluster.stores_leader = cluster.settle().await.is_some();
        cluster
    }

    /// Returns the ID of the node with the number `node`.
    pub(super) fn id_of(&self, node: u8) -> u64 {
        let id = usize::from(node).checked_sub(1).and_then(|index| self.ids.get(index));
        id.copied().unwrap_or(node.into())
    }

    /// Starts a node on the storage that the node had before, or else on an empty storage.
    pub(super) async fn start_node(&mut self, id: u64) {
        #[allow(clippy::unwrap_or_default, reason = "the API does not require `Default`")]
        let storage = self.storages.entry(id).or_insert_with(MemStorage::new).clone();
        let position = self.ids.iter().position(|other| *other == id);
        let number = position.map_or(id, |index| index as u64 + 1);
        let starting = RaftNode::start(id, with_fixed_timeout(&self.config, number), &self.router, storage);
        let node = set_up("start", starting).await;
        self.nodes.insert(id, Arc::new(node));
    }

    /// Shuts a node down if the node runs. The storage is kept.
    pub(super) async fn shut_down(&mut self, id: u64) {
        if let Some(node) = self.nodes.remove(&id) {
            let _ = node.shutdown().await;
        }
    }

    /// Returns the IDs of the members that are present.
    pub(super) fn present_ids(&self) -> Vec<u64> {
        let mut ids = self.members.clone();
        ids.retain(|id| !self.cut.contains(id));
        if let Some(Away::Isolated(away) | Away::Stopped(away)) = self.away {
            ids.retain(|id| *id != away);
        }
        ids
    }

    /// Returns the running members that are not away.
    pub(super) fn present_nodes(&self) -> Vec<&RaftNode> {
        let mut nodes = Vec::new();
        for id in self.present_ids() {
            if let Some(node) = self.nodes.get(&id) {
                nodes.push(node.as_ref());
            }
        }
        nodes
    }

    /// Returns the node that is isolated, if any.
    pub(super) fn isolated_node(&self) -> Option<&RaftNode> {
        match self.away {
            Some(Away::Isolated(id)) => self.nodes.get(&id).map(Arc::as_ref),
            _ => None,
        }
    }
}
