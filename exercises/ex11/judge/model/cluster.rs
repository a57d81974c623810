//! The nodes, the partition, and the versions that each node can hold.

use std::collections::{BTreeMap, BTreeSet};

use ex11_protocol::{Kind, Response, Step};

use super::Version;

/// The version of a key at a node. A read may write back or not, so only its bounds are known.
#[derive(Clone, Copy, Default)]
pub struct Held {
    /// The version if no read writes back.
    without_write_back: Version,
    /// The version if every read writes back.
    pub with_write_back: Version,
}

impl Held {
    fn exactly(version: Version) -> Self {
        Self {
            without_write_back: version,
            with_write_back: version,
        }
    }

    fn depends_on_write_back(self) -> bool {
        self.without_write_back != self.with_write_back
    }
}

/// The writes of one key, and the nodes that hold them.
#[derive(Default)]
struct History {
    /// The acknowledged values, oldest first.
    values: Vec<Vec<u8>>,
    held_by_node: BTreeMap<u32, Held>,
    /// The latest version at the last healing.
    healed: Version,
    /// The latest version written on each side since the last partition began.
    written_on_side: BTreeMap<Side, Version>,
}

impl History {
    /// Returns the latest version that any of `nodes` holds.
    fn latest_among(&self, nodes: &[u32]) -> Held {
        let mut latest = Held::default();
        for held in nodes.iter().filter_map(|node| self.held_by_node.get(node)) {
            latest.without_write_back = latest.without_write_back.max(held.without_write_back);
            latest.with_write_back = latest.with_write_back.max(held.with_write_back);
        }
        latest
    }

    /// Records that a read may have copied the latest version among `nodes` to all these nodes.
    fn write_back(&mut self, nodes: &[u32]) {
        let latest = self.latest_among(nodes).with_write_back;
        for node in nodes {
            self.held_by_node.entry(*node).or_default().with_write_back = latest;
        }
    }

    /// Records that each of `nodes` holds the last write.
    fn spread_last_write(&mut self, nodes: &[u32]) {
        let last_write = Held::exactly(self.values.len());
        for node in nodes {
            self.held_by_node.insert(*node, last_write);
        }
    }
}

/// A side of the partition. Without a partition, all nodes are unlisted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Side {
    Listed,
    Unlisted,
}

/// A simulated system.
pub struct Cluster {
    pub kind: Kind,
    /// The number of nodes.
    pub size: u32,
    /// The fewest reachable nodes with which a write may succeed.
    pub write_quorum: u32,
    /// Whether strong reads must return the latest write.
    pub is_consistent: bool,
    /// The nodes that the current partition has listed. Empty without a partition.
    listed: BTreeSet<u32>,
    /// The node that the client is connected to.
    client: u32,
    keys: BTreeMap<String, History>,
}

impl Cluster {
    /// Returns the cluster that `step` creates, if any.
    pub fn created_by(step: &Step) -> Option<Self> {
        match *step {
            Step::simulate { kind, n, w, r } => Some(Self::new(kind, n, w, r)),
            // The default write quorum of a CP system is at least a majority, and the quorums
            // overlap.
            Step::simulate_plain { kind, n } => Some(Self::new(kind, n, n / 2 + 1, n)),
            _ => None,
        }
    }

    fn new(kind: Kind, size: u32, w: u32, r: u32) -> Self {
        let write_quorum = match kind {
            Kind::CP => w,
            Kind::AP => 1,
            Kind::CA => size,
        };
        let is_consistent = match kind {
            Kind::CP => w + r > size,
            Kind::AP => false,
            Kind::CA => true,
        };
        Self {
            kind,
            size,
            write_quorum,
            is_consistent,
            listed: BTreeSet::new(),
            client: 1,
            keys: BTreeMap::new(),
        }
    }

    fn has_node(&self, node: u32) -> bool {
        (1..=self.size).contains(&node)
    }

    fn side_of(&self, node: u32) -> Side {
        if self.listed.contains(&node) {
            Side::Listed
        } else {
            Side::Unlisted
        }
    }

    /// Returns the nodes on the client's side.
    pub fn reachable(&self) -> Vec<u32> {
        let client_side = self.side_of(self.client);
        (1..=self.size)
            .filter(|node| self.side_of(*node) == client_side)
            .collect()
    }

    /// Returns the acknowledged values of `key`, oldest first.
    pub fn values(&self, key: &str) -> &[Vec<u8>] {
        self.keys.get(key).map_or(&[], |history| &history.values)
    }

    /// Returns the version of `key` that even the weakest read must show: the version of the last
    /// healing, or of the last write on this side of the current partition.
    pub fn settled_version(&self, key: &str) -> Version {
        let Some(history) = self.keys.get(key) else {
            return 0;
        };
        let written_here = history.written_on_side.get(&self.side_of(self.client));
        history.healed.max(written_here.copied().unwrap_or(0))
    }

    /// Returns the version that `key` had at the last healing.
    pub fn healed_version(&self, key: &str) -> Version {
        self.keys.get(key).map_or(0, |history| history.healed)
    }

    /// Returns the latest version of `key` on the client's side.
    pub fn latest_reachable(&self, key: &str) -> Held {
        match self.keys.get(key) {
            Some(history) => history.latest_among(&self.reachable()),
            None => Held::default(),
        }
    }

    /// Returns whether the response to `step` depends on whether earlier reads wrote back.
    pub fn depends_on_write_back(&self, step: &Step) -> bool {
        let is_uncertain_here = |key: &String| self.latest_reachable(key).depends_on_write_back();
        match step {
            Step::read { key, .. } | Step::read_version { key, .. } | Step::session_read { key, .. } => {
                is_uncertain_here(key)
            }
            Step::session_write { .. } => self.keys.keys().any(is_uncertain_here),
            Step::is_consistent { key } | Step::versions { key } => match self.keys.get(key) {
                Some(history) => history.held_by_node.values().any(|held| held.depends_on_write_back()),
                None => false,
            },
            _ => false,
        }
    }

    /// Records a step. Like the driver, the model skips invalid partitions and unknown nodes.
    pub fn apply(&mut self, step: &Step, response: &Response) {
        let is_acknowledged = matches!(
            response,
            Response::write(Ok(_)) | Response::write_version(Ok(_)) | Response::session_write(Ok(_))
        );

        match step {
            Step::partition { nodes } => self.partition(nodes),
            Step::connect { node } if self.has_node(*node) => self.client = *node,
            Step::heal {} => self.heal(),
            Step::read { key, .. } | Step::read_version { key, .. } | Step::session_read { key, .. } => {
                let reachable = self.reachable();
                if let Some(history) = self.keys.get_mut(key) {
                    history.write_back(&reachable);
                }
            }
            Step::write { key, value } | Step::write_version { key, value } if is_acknowledged => {
                self.write(key, value)
            }
            Step::session_write { key, value, .. } => {
                // A session may read any key to check its guarantees.
                let reachable = self.reachable();
                for history in self.keys.values_mut() {
                    history.write_back(&reachable);
                }
                if is_acknowledged {
                    self.write(key, value);
                }
            }
            _ => {}
        }
    }

    /// Separates `nodes` from the rest and moves the client, unless the partition is invalid.
    fn partition(&mut self, nodes: &[u32]) {
        let listed = BTreeSet::from_iter(nodes.iter().copied());
        let are_all_known = nodes.iter().all(|node| self.has_node(*node));
        let has_two_sides = !listed.is_empty() && listed.len() < self.size as usize;
        if !are_all_known || !has_two_sides {
            return;
        }

        self.listed = listed;
        self.client = nodes[0];
        for history in self.keys.values_mut() {
            history.written_on_side.clear();
        }
    }

    /// Ends the partition, and gives every node the last write of each key.
    fn heal(&mut self) {
        self.listed.clear();

        let all_nodes = self.reachable();
        for history in self.keys.values_mut() {
            history.healed = history.values.len();
            history.spread_last_write(&all_nodes);
        }
    }

    /// Records an acknowledged write, which reaches every node on the client's side.
    fn write(&mut self, key: &str, value: &[u8]) {
        let reachable = self.reachable();
        let side = self.side_of(self.client);

        let history = self.keys.entry(key.to_owned()).or_default();
        history.values.push(value.to_vec());
        history.written_on_side.insert(side, history.values.len());
        history.spread_last_write(&reachable);
    }
}
