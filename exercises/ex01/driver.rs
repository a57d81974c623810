//! Executes protocol steps on the submission.

mod races;

use ex01::{ConsistentHashConfig, ConsistentHashRing, PhysicalNode, hash_key, hash_vnode};
use ex01_protocol::{Config, Found, Keys, Node, NodeNumber, Rings, Slot, node, node_id};
use runner::collections::{VecMap, VecSet, to_btree_map};
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::collections::{BTreeMap, HashMap};

/// The number of points around which `owners_near_points` looks up positions.
const PROBED_POINTS: usize = 16;

/// The rings of one script.
#[derive(Default)]
pub struct Driver {
    rings: VecMap<Slot, ConsistentHashRing>,
    /// The slots that a `create` step has filled. Nodes join only these rings.
    created: VecSet<Slot>,
}

impl Driver {
    /// Returns the ring in `slot`. An empty slot first gets a ring with the default configuration.
    fn ring(&mut self, slot: Slot) -> &mut ConsistentHashRing {
        self.rings.entry(slot).or_insert_with(|| new_ring(Config::DEFAULT))
    }
}

fn new_ring(config: Config) -> ConsistentHashRing {
    ConsistentHashRing::new(ConsistentHashConfig {
        virtual_nodes: config.virtual_nodes,
        replication_factor: config.replication_factor,
    })
}

/// Returns the node with this `number`, in the submission's type.
fn physical_node(number: NodeNumber) -> PhysicalNode {
    let Node { id, address, weight } = node(number);
    PhysicalNode { id, address, weight }
}

fn plain_node(node: &PhysicalNode) -> Node {
    Node {
        id: node.id.clone(),
        address: node.address.clone(),
        weight: node.weight,
    }
}

/// Returns the `primary`, followed by the sorted `replicas`.
fn plain_holders(primary: &PhysicalNode, replicas: &[PhysicalNode]) -> Vec<Node> {
    let mut holders: Vec<Node> = replicas.iter().map(plain_node).collect();
    sort(&mut holders);

    holders.insert(0, plain_node(primary));
    holders
}

/// Returns the ID of the `primary`, followed by the sorted IDs of the `replicas`.
fn holder_ids(primary: PhysicalNode, replicas: Vec<PhysicalNode>) -> Vec<String> {
    let mut ids: Vec<String> = replicas.into_iter().map(|replica| replica.id).collect();
    sort(&mut ids);

    ids.insert(0, primary.id);
    ids
}

/// Returns how often each of the `ids` occurs.
fn count_each(ids: Vec<String>) -> BTreeMap<String, u64> {
    let mut counts = BTreeMap::new();
    for id in ids {
        *counts.entry(id).or_default() += 1;
    }
    counts
}

impl Rings for Driver {
    fn create(&mut self, slot: Slot, virtual_nodes: u16, replication: u32) {
        self.rings
            .insert(slot, new_ring(Config::new(virtual_nodes, replication)));
        self.created.insert(slot);
    }

    fn default_config(&mut self) -> (usize, usize) {
        let config = ConsistentHashConfig::default();
        (config.virtual_nodes, config.replication_factor)
    }

    fn add_node(&mut self, slot: Slot, number: NodeNumber) {
        if self.created.contains(&slot) {
            self.ring(slot).add_node(physical_node(number));
        }
    }

    fn remove_node(&mut self, slot: Slot, number: NodeNumber) {
        self.ring(slot).remove_node(&node_id(number));
    }

    fn nodes(&mut self, slot: Slot) -> Vec<Node> {
        let mut nodes: Vec<Node> = self.ring(slot).nodes().into_iter().map(plain_node).collect();
        sort(&mut nodes);
        nodes
    }

    fn node_count(&mut self, slot: Slot) -> usize {
        self.ring(slot).node_count()
    }

    fn points(&mut self, slot: Slot) -> Vec<u64> {
        let points: Vec<(u64, String)> = self.ring(slot).ring_debug();
        points.into_iter().map(|(position, _)| position).collect()
    }

    fn owner(&mut self, slot: Slot, key: String) -> Option<String> {
        self.ring(slot).lookup(&key).map(|found| found.primary.id)
    }

    fn owner_of_hash(&mut self, slot: Slot, hash: u64) -> Option<String> {
        self.ring(slot).lookup_hash(hash).map(|found| found.primary.id)
    }

    fn both_lookups(&mut self, slot: Slot, key: String) -> [Option<Found>; 2] {
        let ring = self.ring(slot);

        [ring.lookup(&key), ring.lookup_hash(hash_key(&key))].map(|result| {
            result.map(|found| Found {
                ring_position: found.ring_position,
                holders: holder_ids(found.primary, found.replicas),
            })
        })
    }

    fn owners(&mut self, slot: Slot, keys: Keys) -> Vec<Option<String>> {
        keys.list().into_iter().map(|key| self.owner(slot, key)).collect()
    }

    fn count_owners(&mut self, slot: Slot, keys: Keys) -> BTreeMap<String, u64> {
        count_each(self.owners(slot, keys).into_iter().flatten().collect())
    }

    fn count_holders(&mut self, slot: Slot, keys: Keys) -> BTreeMap<String, u64> {
        let mut ids = Vec::new();
        for key in keys.list() {
            if let Some(found) = self.ring(slot).lookup(&key) {
                ids.extend(holder_ids(found.primary, found.replicas));
            }
        }
        count_each(ids)
    }

    fn holders(&mut self, slot: Slot, key: String) -> Option<Vec<Node>> {
        let found = self.ring(slot).lookup(&key)?;
        Some(plain_holders(&found.primary, &found.replicas))
    }

    fn holders_of_hash(&mut self, slot: Slot, hash: u64) -> Option<Vec<String>> {
        let found = self.ring(slot).lookup_hash(hash)?;
        Some(holder_ids(found.primary, found.replicas))
    }

    fn holders_of_vnode(&mut self, slot: Slot, number: NodeNumber) -> Option<Vec<String>> {
        let position = hash_vnode(&node_id(number), 0);
        self.holders_of_hash(slot, position)
    }

    fn ring_position(&mut self, slot: Slot, hash: u64) -> Option<f64> {
        self.ring(slot).lookup_hash(hash).map(|found| found.ring_position)
    }

    fn keys_per_node(&mut self, slot: Slot, keys: Keys) -> BTreeMap<String, u64> {
        let keys = keys.list();
        let counts: HashMap<String, usize> = self.ring(slot).distribution_stats(&keys).keys_per_node;

        // The statement lets a submission list or omit the nodes without keys.
        let nonzero_counts = counts.into_iter().filter(|(_, count)| *count > 0);
        to_btree_map(nonzero_counts.map(|(id, count)| (id, count as u64)))
    }

    fn standard_deviation(&mut self, slot: Slot, keys: Keys) -> f64 {
        self.ring(slot).distribution_stats(&keys.list()).standard_deviation
    }

    fn coefficient_of_variation(&mut self, slot: Slot, keys: Keys) -> f64 {
        self.ring(slot)
            .distribution_stats(&keys.list())
            .coefficient_of_variation
    }

    fn simulate_add(&mut self, slot: Slot, number: NodeNumber, keys: Keys) -> f64 {
        self.ring(slot).simulate_add(&physical_node(number), &keys.list())
    }

    fn simulate_remove(&mut self, slot: Slot, number: NodeNumber, keys: Keys) -> f64 {
        self.ring(slot).simulate_remove(&node_id(number), &keys.list())
    }

    fn hash_key(&mut self, key: String) -> u64 {
        hash_key(&key)
    }

    fn hash_vnode(&mut self, id: String, index: u32) -> u64 {
        hash_vnode(&id, index as usize)
    }

    fn hash_vnodes(&mut self, id: String, count: u16) -> Vec<u64> {
        (0..usize::from(count)).map(|index| hash_vnode(&id, index)).collect()
    }

    fn race_lookups(
        &mut self,
        slot: Slot,
        first_key: String,
        second_key: String,
        schedule: Schedule,
    ) -> Raced<Vec<String>> {
        races::look_up_both(self.ring(slot), [&first_key, &second_key], schedule)
    }

    fn owners_near_points(&mut self, slot: Slot) -> Vec<(u64, Option<String>)> {
        let mut owners = Vec::new();
        for point in self.points(slot).into_iter().take(PROBED_POINTS) {
            for hash in [point.wrapping_sub(1), point, point.wrapping_add(1)] {
                owners.push((hash, self.owner_of_hash(slot, hash)));
            }
        }
        owners
    }
}
