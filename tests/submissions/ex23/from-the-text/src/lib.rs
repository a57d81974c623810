//! Partitioning, rebalancing, routing and secondary indexes.

use rand::seq::SliceRandom;
use std::cmp::Reverse;
use std::collections::hash_map::DefaultHasher;
use std::collections::{BTreeMap, HashMap};
use std::hash::{Hash, Hasher};

#[derive(Debug, Clone)]
pub struct HorizontalPartition<T> {
    pub partition_id: u32,
    pub data: Vec<T>,
}

#[derive(Debug, Clone)]
pub struct VerticalPartition {
    pub partition_id: u32,
    pub columns: Vec<String>,
    pub data: HashMap<String, Vec<String>>,
}

pub trait PartitionKey {
    fn partition_key(&self) -> Vec<u8>;
}

#[derive(Debug, Clone)]
pub enum PartitionStrategy {
    Range { boundaries: Vec<i64> },
    Hash { num_partitions: u32 },
    ConsistentHash { virtual_nodes: u32 },
}

fn hash_of(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

pub struct Partitioner {
    strategy: PartitionStrategy,
    /// Position to partition; used by consistent hashing only.
    ring: BTreeMap<u64, u32>,
}

impl Partitioner {
    pub fn new(strategy: PartitionStrategy, num_partitions: u32) -> Self {
        let mut ring = BTreeMap::new();
        if let PartitionStrategy::ConsistentHash { virtual_nodes } = strategy {
            for partition in 0..num_partitions {
                for replica in 0..virtual_nodes.max(1) {
                    ring.insert(hash_of((partition, replica)), partition);
                }
            }
        }
        Self { strategy, ring }
    }

    pub fn partition_for_key<K: PartitionKey>(&self, key: &K) -> u32 {
        let mut bytes = key.partition_key();
        match &self.strategy {
            PartitionStrategy::Range { boundaries } => {
                // Padding on the right keeps short keys in lexicographic order.
                bytes.resize(8, 0);
                let value = i64::from_be_bytes(bytes.try_into().expect("eight bytes"));
                boundaries.iter().filter(|&&b| b <= value).count() as u32
            }
            PartitionStrategy::Hash { num_partitions } => {
                (hash_of(&bytes) % u64::from(*num_partitions).max(1)) as u32
            }
            PartitionStrategy::ConsistentHash { .. } => self
                .ring
                .range(hash_of(&bytes)..)
                .chain(&self.ring)
                .next()
                .map_or(0, |(_, &partition)| partition),
        }
    }
}

pub struct HotSpotDetector {
    partition_counts: HashMap<u32, u64>,
    threshold_ratio: f64,
}

impl HotSpotDetector {
    pub fn new(threshold_ratio: f64) -> Self {
        Self {
            partition_counts: HashMap::new(),
            threshold_ratio,
        }
    }

    pub fn record_access(&mut self, partition: u32) {
        *self.partition_counts.entry(partition).or_insert(0) += 1;
    }

    pub fn detect_hot_spots(&self) -> Vec<u32> {
        let total: u64 = self.partition_counts.values().sum();
        let avg = total as f64 / self.partition_counts.len().max(1) as f64;
        let threshold = avg * self.threshold_ratio;

        self.partition_counts
            .iter()
            .filter(|&(_, &count)| count as f64 > threshold)
            .map(|(&partition, _)| partition)
            .collect()
    }
}

pub struct FixedPartitionScheme {
    num_partitions: u32,
    partition_assignment: HashMap<u32, String>,
}

impl FixedPartitionScheme {
    pub fn new(num_partitions: u32) -> Self {
        Self {
            num_partitions,
            partition_assignment: HashMap::new(),
        }
    }

    pub fn assign_partition(&mut self, partition: u32, node: String) {
        if partition < self.num_partitions {
            self.partition_assignment.insert(partition, node);
        }
    }

    pub fn get_node(&self, partition: u32) -> Option<&String> {
        self.partition_assignment.get(&partition)
    }
}

pub struct DynamicPartitionScheme {
    partitions: Vec<DynamicPartition>,
    split_threshold: usize,
    merge_threshold: usize,
    next_id: u32,
}

#[derive(Debug, Clone)]
pub struct DynamicPartition {
    pub id: u32,
    pub range_start: i64,
    pub range_end: i64,
    pub size: usize,
    pub node: String,
}

impl DynamicPartitionScheme {
    pub fn new(split_threshold: usize, merge_threshold: usize) -> Self {
        Self {
            partitions: vec![DynamicPartition {
                id: 0,
                range_start: i64::MIN,
                range_end: i64::MAX,
                size: 0,
                node: "node-0".to_string(),
            }],
            split_threshold,
            merge_threshold,
            next_id: 1,
        }
    }

    pub fn maybe_split(&mut self, partition_id: u32) -> Option<u32> {
        let id = self
            .partitions
            .iter()
            .map(|p| p.id + 1)
            .fold(self.next_id, u32::max);
        let lower = self.partitions.iter_mut().find(|p| p.id == partition_id)?;
        if lower.size < self.split_threshold || lower.range_end.abs_diff(lower.range_start) < 2 {
            return None;
        }
        let mid = lower.range_start.midpoint(lower.range_end);
        let upper = DynamicPartition {
            id,
            range_start: mid,
            size: lower.size / 2,
            ..lower.clone()
        };
        lower.range_end = mid;
        lower.size -= upper.size;
        self.partitions.push(upper);
        self.next_id = id + 1;
        Some(id)
    }

    pub fn maybe_merge(&mut self, partition_id: u32) -> bool {
        let Some(index) = self.partitions.iter().position(|p| p.id == partition_id) else {
            return false;
        };
        let small = &self.partitions[index];
        if small.size >= self.merge_threshold {
            return false;
        }
        // Absorb the smaller neighbour, unless the result would have to split again.
        let neighbour = self
            .partitions
            .iter()
            .filter(|p| {
                p.id != small.id
                    && (p.range_end == small.range_start || p.range_start == small.range_end)
            })
            .filter(|p| p.size.saturating_add(small.size) < self.split_threshold)
            .min_by_key(|p| p.size);
        let Some(neighbour) = neighbour.cloned() else {
            return false;
        };
        let merged = &mut self.partitions[index];
        merged.range_start = merged.range_start.min(neighbour.range_start);
        merged.range_end = merged.range_end.max(neighbour.range_end);
        merged.size += neighbour.size;
        self.partitions.retain(|p| p.id != neighbour.id);
        true
    }
}

#[derive(Debug, Clone)]
pub enum RebalanceStrategy {
    MinimumMovement,
    ProportionalCapacity,
    Random,
}

pub struct PartitionRebalancer {
    strategy: RebalanceStrategy,
}

impl PartitionRebalancer {
    pub fn new(strategy: RebalanceStrategy) -> Self {
        Self { strategy }
    }

    pub fn plan_rebalance(
        &self,
        current: &HashMap<u32, String>,
        nodes: &[String],
    ) -> Vec<(u32, String, String)> {
        let mut nodes: Vec<_> = nodes.iter().collect();
        nodes.sort();
        nodes.dedup();
        if nodes.is_empty() {
            return Vec::new();
        }
        // The fullest nodes get the larger quotas, which saves moves.
        nodes.sort_by_cached_key(|&node| Reverse(current.values().filter(|&n| n == node).count()));
        let mut room: BTreeMap<&String, usize> = BTreeMap::new();
        for &node in nodes.iter().cycle().take(current.len()) {
            *room.entry(node).or_default() += 1;
        }
        let mut unplaced: Vec<_> = current.iter().collect();
        unplaced.sort();
        match self.strategy {
            RebalanceStrategy::Random => unplaced.shuffle(&mut rand::rng()),
            // The API gives no capacities, so all nodes count as equal.
            RebalanceStrategy::MinimumMovement | RebalanceStrategy::ProportionalCapacity => {
                unplaced.retain(|(_, owner)| match room.get_mut(owner) {
                    Some(free) if *free > 0 => {
                        *free -= 1;
                        false
                    }
                    _ => true,
                });
            }
        }
        let slots = room
            .into_iter()
            .flat_map(|(node, free)| std::iter::repeat_n(node, free));
        unplaced
            .into_iter()
            .zip(slots)
            .filter(|((_, from), to)| from != to)
            .map(|((&partition, from), to)| (partition, from.clone(), to.clone()))
            .collect()
    }
}

pub struct PartitionRouter {
    routing_table: HashMap<u32, String>,
    partitioner: Partitioner,
}

impl PartitionRouter {
    pub fn new(partitioner: Partitioner) -> Self {
        Self {
            routing_table: HashMap::new(),
            partitioner,
        }
    }

    pub fn update_routing(&mut self, partition: u32, node: String) {
        self.routing_table.insert(partition, node);
    }

    pub fn lookup<K: PartitionKey>(&self, key: &K) -> Option<&String> {
        let partition = self.partitioner.partition_for_key(key);
        self.routing_table.get(&partition)
    }

    pub fn all_nodes(&self) -> Vec<&String> {
        let mut nodes: Vec<_> = self.routing_table.values().collect();
        nodes.sort();
        nodes.dedup();
        nodes
    }
}

#[derive(Debug, Clone)]
pub enum SecondaryIndexType {
    Local,
    Global,
}

pub struct LocalSecondaryIndex<K, V> {
    partition_indexes: HashMap<u32, HashMap<K, Vec<V>>>,
}

impl<K: Eq + Hash + Clone, V: Clone> LocalSecondaryIndex<K, V> {
    pub fn new() -> Self {
        Self {
            partition_indexes: HashMap::new(),
        }
    }

    pub fn index(&mut self, partition: u32, key: K, value: V) {
        self.partition_indexes
            .entry(partition)
            .or_default()
            .entry(key)
            .or_default()
            .push(value);
    }

    pub fn query(&self, key: &K) -> Vec<&V> {
        self.partition_indexes
            .values()
            .filter_map(|idx| idx.get(key))
            .flatten()
            .collect()
    }
}

pub struct GlobalSecondaryIndex<K, V> {
    index: HashMap<K, Vec<(u32, V)>>,
}

impl<K: Eq + Hash + Clone, V: Clone> GlobalSecondaryIndex<K, V> {
    pub fn new() -> Self {
        Self {
            index: HashMap::new(),
        }
    }

    pub fn index(&mut self, partition: u32, key: K, value: V) {
        self.index.entry(key).or_default().push((partition, value));
    }

    pub fn query(&self, key: &K) -> Option<&Vec<(u32, V)>> {
        self.index.get(key)
    }
}

pub struct ScatterGather<T> {
    results: Vec<(u32, T)>,
}

impl<T> ScatterGather<T> {
    pub fn new() -> Self {
        Self {
            results: Vec::new(),
        }
    }

    pub async fn scatter<F, Fut>(&mut self, partitions: &[u32], query_fn: F)
    where
        F: Fn(u32) -> Fut,
        Fut: std::future::Future<Output = T>,
    {
        let answers = futures::future::join_all(partitions.iter().copied().map(query_fn)).await;
        self.results.extend(partitions.iter().copied().zip(answers));
    }

    pub fn gather(self) -> Vec<T> {
        self.results.into_iter().map(|(_, r)| r).collect()
    }
}
