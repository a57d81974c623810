//! A model of the replicas, which follows the writes that the submission has acknowledged.
//!
//! Versions count the writes of one key, from 1. Version 0 is the absence of a value.

use std::collections::{BTreeMap, BTreeSet};

use ex11_protocol::{Kind, Response, Step};

/// The writes of one key, and the nodes that hold them.
#[derive(Default)]
pub struct History {
    /// The acknowledged values, oldest first.
    pub values: Vec<Vec<u8>>,
    /// The version at each node, if no read writes back and if every read does.
    bounds: BTreeMap<u32, [usize; 2]>,
    /// The latest version at the last healing.
    healed: usize,
    /// The latest version written on each side since the network last changed.
    written: [usize; 2],
}

/// A simulated system.
pub struct Cluster {
    /// The classification.
    pub kind: Kind,
    /// The number of nodes.
    pub size: u32,
    /// The fewest reachable nodes with which a write may succeed.
    pub write_quorum: u32,
    /// Whether strong reads must return the latest write.
    pub is_consistent: bool,
    /// One side of the partition. Empty without one.
    listed: BTreeSet<u32>,
    client: u32,
    keys: BTreeMap<String, History>,
}

impl Cluster {
    /// Returns the cluster that `step` creates, if any.
    pub fn created_by(step: &Step) -> Option<Self> {
        let (kind, size, w, overlaps) = match *step {
            Step::simulate { kind, n, w, r } => (kind, n, w, w + r > n),
            Step::simulate_plain { kind, n } => (kind, n, n / 2 + 1, true),
            _ => return None,
        };
        let (write_quorum, is_consistent) = match kind {
            Kind::CP => (w, overlaps),
            Kind::AP => (1, false),
            Kind::CA => (size, true),
        };
        Some(Self {
            kind,
            size,
            write_quorum,
            is_consistent,
            listed: BTreeSet::new(),
            client: 1,
            keys: BTreeMap::new(),
        })
    }

    /// Returns the nodes on the client's side.
    pub fn reachable(&self) -> Vec<u32> {
        let side = self.listed.contains(&self.client);
        (1..=self.size)
            .filter(|node| self.listed.contains(node) == side)
            .collect()
    }

    fn side(&self) -> usize {
        usize::from(self.listed.contains(&self.client))
    }

    /// Returns the acknowledged values of `key`, oldest first.
    pub fn values(&self, key: &str) -> &[Vec<u8>] {
        self.keys.get(key).map_or(&[], |history| &history.values)
    }

    /// Returns the version of `key` that even the weakest read must show: the one from the last
    /// healing, or from the last write on this side of the current partition.
    pub fn settled(&self, key: &str) -> usize {
        self.keys
            .get(key)
            .map_or(0, |history| history.healed.max(history.written[self.side()]))
    }

    /// Returns the version that `key` had at the last healing.
    pub fn healed(&self, key: &str) -> usize {
        self.keys.get(key).map_or(0, |history| history.healed)
    }

    /// Returns the latest reachable version of `key`, if no read writes back and if every read does.
    pub fn latest_reachable(&self, key: &str) -> [usize; 2] {
        self.keys
            .get(key)
            .map_or([0; 2], |history| history.latest_among(&self.reachable()))
    }

    /// Returns whether the response to `step` depends on whether earlier reads wrote back.
    pub fn depends_on_write_back(&self, step: &Step) -> bool {
        let differ = |[without, with]: [usize; 2]| without != with;
        match step {
            Step::read { key, .. } | Step::read_version { key, .. } | Step::session_read { key, .. } => {
                differ(self.latest_reachable(key))
            }
            Step::session_write { .. } => self.keys.keys().any(|key| differ(self.latest_reachable(key))),
            Step::check { key } | Step::versions { key } => self
                .keys
                .get(key)
                .is_some_and(|history| history.bounds.values().copied().any(differ)),
            _ => false,
        }
    }

    /// Records a step. Like the driver, it skips invalid partitions and unknown nodes.
    pub fn apply(&mut self, step: &Step, response: &Response) {
        let exists = |node: &u32| (1..=self.size).contains(node);
        match step {
            Step::partition { nodes } if nodes.iter().all(exists) => {
                let listed = BTreeSet::from_iter(nodes.iter().copied());
                if (1..self.size as usize).contains(&listed.len()) {
                    (self.listed, self.client) = (listed, nodes[0]);
                    self.keys.values_mut().for_each(|history| history.written = [0; 2]);
                }
            }
            Step::connect { node } if exists(node) => self.client = *node,
            Step::heal {} => {
                self.listed.clear();
                for history in self.keys.values_mut() {
                    history.healed = history.values.len();
                    history.bounds = (1..=self.size).map(|node| (node, [history.healed; 2])).collect();
                }
            }
            Step::read { key, .. } | Step::read_version { key, .. } | Step::session_read { key, .. } => {
                let reachable = self.reachable();
                if let Some(history) = self.keys.get_mut(key) {
                    history.write_back(&reachable);
                }
            }
            Step::write { key, value } | Step::write_version { key, value } => self.write(key, value, response),
            Step::session_write { key, value, .. } => {
                // A session may read any key to check its guarantees.
                let reachable = self.reachable();
                self.keys
                    .values_mut()
                    .for_each(|history| history.write_back(&reachable));
                self.write(key, value, response);
            }
            _ => {}
        }
    }

    fn write(&mut self, key: &str, value: &[u8], response: &Response) {
        if matches!(
            response,
            Response::write(Ok(_)) | Response::write_version(Ok(_)) | Response::session_write(Ok(_))
        ) {
            let (reachable, side) = (self.reachable(), self.side());
            let history = self.keys.entry(key.to_owned()).or_default();
            history.values.push(value.to_vec());
            let version = history.values.len();
            history.written[side] = version;
            history
                .bounds
                .extend(reachable.into_iter().map(|node| (node, [version; 2])));
        }
    }
}

impl History {
    fn latest_among(&self, nodes: &[u32]) -> [usize; 2] {
        let held = nodes.iter().filter_map(|node| self.bounds.get(node));
        held.fold([0; 2], |latest, bounds| {
            [latest[0].max(bounds[0]), latest[1].max(bounds[1])]
        })
    }

    fn write_back(&mut self, nodes: &[u32]) {
        let [_, latest] = self.latest_among(nodes);
        for node in nodes {
            self.bounds.entry(*node).or_default()[1] = latest;
        }
    }
}
