//! Generates nodes, keys, positions and small rings.

use ex01_protocol::{NodeNumber, Step, key};
use proptest::{prelude::*, sample::subsequence};

use crate::judge::{NODES, RING, ring};

/// The number of keys from which a random key is drawn.
const KEY_POOL: u16 = 200;

/// The configuration and the members of a generated ring.
#[derive(Debug, Clone)]
pub struct SmallRing {
    pub virtual_nodes: u16,
    pub replication: u32,
    /// At least three nodes, in the order of joining.
    pub nodes: Vec<NodeNumber>,
}

impl SmallRing {
    /// Returns the steps that build the ring in [`RING`], followed by `calls`.
    pub fn then(&self, calls: impl IntoIterator<Item = Step>) -> Vec<Step> {
        let mut script = ring(RING, self.virtual_nodes, self.replication, &self.nodes);
        script.extend(calls);
        script
    }
}

/// Generates a ring of three to five [`NODES`] with few points.
pub fn small_rings(replication: impl Strategy<Value = u32>) -> impl Strategy<Value = SmallRing> {
    rings_of(few_points(), replication, NODES.collect())
}

/// Generates a ring of three to five of the `candidates`, which join in any order. The replication
/// factor is lowered to the number of nodes, if necessary.
pub fn rings_of(
    virtual_nodes: impl Strategy<Value = u16>,
    replication: impl Strategy<Value = u32>,
    candidates: Vec<NodeNumber>,
) -> impl Strategy<Value = SmallRing> {
    let nodes = subsequence(candidates, 3..=5).prop_shuffle();

    (virtual_nodes, replication, nodes).prop_map(|(virtual_nodes, replication, nodes)| SmallRing {
        virtual_nodes,
        replication: replication.min(nodes.len() as u32),
        nodes,
    })
}

/// Generates a small number of virtual nodes, so that arcs are wide.
pub fn few_points() -> impl Strategy<Value = u16> {
    1..=8_u16
}

/// Generates a key such as `key_7`.
pub fn numbered_key() -> impl Strategy<Value = String> {
    (0..KEY_POOL).prop_map(key)
}

/// Generates a position, with extra weight on both ends of the hash space.
pub fn position() -> impl Strategy<Value = u64> {
    prop_oneof![8 => any::<u64>(), 1 => Just(0), 1 => Just(u64::MAX)]
}
