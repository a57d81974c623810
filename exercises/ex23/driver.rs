//! Executes protocol steps on the API of the exercise.

mod partitioning;
mod ranges;
mod rebalancing;
mod scatter_gather;

use ex23::{
    DynamicPartitionScheme, FixedPartitionScheme, GlobalSecondaryIndex, HotSpotDetector, LocalSecondaryIndex,
    PartitionRouter, Partitioner, ScatterGather,
};
use ex23_protocol::{
    Entry, IndexValue, Keys, Move, Partitioning, PlanStrategy, Ranges, Started, Thresholds, node, ratio,
};
use runner::collections::VecSet;
use runner::sorting::sort;
use std::collections::BTreeMap;

/// An index key. Keys 0 and 1 have the same hash, so that only `Eq` distinguishes them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct IndexKey(u32);

impl std::hash::Hash for IndexKey {
    fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
        state.write_u32(self.0 / 2);
    }
}

/// The objects under test. Those with parameters need a setup step, so that counterexamples show
/// the configuration.
#[derive(Default)]
pub struct Driver {
    detector: Option<HotSpotDetector>,
    fixed: Option<FixedPartitionScheme>,
    dynamic: Option<DynamicPartitionScheme>,
    router: Option<PartitionRouter>,
    /// A partitioner that is equal to the router's.
    partitioner: Option<Partitioner>,
    local: Option<LocalSecondaryIndex<IndexKey, u32>>,
    global: Option<GlobalSecondaryIndex<IndexKey, u32>>,
    scatter: Option<ScatterGather<u32>>,
    /// The indexed entries, tracked because indexing one twice is unspecified.
    in_local: VecSet<Entry>,
    in_global: VecSet<Entry>,
}

fn sorted<T: Ord>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    sort(&mut items);
    items
}

impl Partitioning for Driver {
    fn range(&mut self, boundaries: Vec<i64>, key: i64) -> u32 {
        partitioning::place_number(&partitioning::by_range(&boundaries), key)
    }

    fn hash(&mut self, partitions: u32, key: Vec<u8>) -> u32 {
        partitioning::place(&partitioning::by_hash(partitions), key)
    }

    fn hashed(&mut self, partitions: u32, keys: Keys, count: u16) -> BTreeMap<u32, u16> {
        let partitioner = partitioning::by_hash(partitions);

        let mut counts = BTreeMap::new();
        for partition in partitioning::place_all(&partitioner, keys, count) {
            *counts.entry(partition).or_default() += 1;
        }
        counts
    }

    fn ring_partitions(&mut self, partitions: u32, virtual_nodes: u16, keys: Keys, count: u16) -> Vec<u32> {
        let partitioner = partitioning::on_a_ring(partitions, virtual_nodes);
        partitioning::place_all(&partitioner, keys, count)
    }

    fn detector(&mut self, ten_thousandths: u32) {
        self.detector = Some(HotSpotDetector::new(ratio(ten_thousandths)));
    }

    fn access(&mut self, partition: u32, times: u32) {
        let Some(detector) = &mut self.detector else { return };
        for _ in 0..times {
            HotSpotDetector::record_access(detector, partition);
        }
    }

    fn hot(&mut self) -> Vec<u32> {
        let Some(detector) = &mut self.detector else {
            return Vec::new();
        };
        sorted(HotSpotDetector::detect_hot_spots(detector))
    }

    fn fixed(&mut self, partitions: u32) {
        self.fixed = Some(FixedPartitionScheme::new(partitions));
    }

    fn assign(&mut self, partition: u32, node_number: u32) {
        if let Some(scheme) = &mut self.fixed {
            FixedPartitionScheme::assign_partition(scheme, partition, node(node_number));
        }
    }

    fn assigned(&mut self, partition: u32) -> Option<String> {
        FixedPartitionScheme::get_node(self.fixed.as_mut()?, partition).cloned()
    }

    fn dynamic(&mut self, thresholds: Thresholds) -> Ranges {
        let scheme = self.dynamic.insert(ranges::new_scheme(thresholds));
        ranges::snapshot(scheme, 0)
    }

    fn resize(&mut self, key: i64, size: u64) -> Ranges {
        let Some(scheme) = &mut self.dynamic else {
            return Ranges::default();
        };
        ranges::resize(scheme, key, size)
    }

    fn relocate(&mut self, key: i64, node_number: u32) -> Ranges {
        let Some(scheme) = &mut self.dynamic else {
            return Ranges::default();
        };
        ranges::relocate(scheme, key, node(node_number))
    }

    fn split(&mut self, key: i64) -> (Option<u32>, Ranges) {
        let scheme = self.dynamic.as_mut();
        scheme.map(|scheme| ranges::split(scheme, key)).unwrap_or_default()
    }

    fn split_repeatedly(&mut self, key: i64, times: u8) -> Ranges {
        let Some(scheme) = &mut self.dynamic else {
            return Ranges::default();
        };
        ranges::split_repeatedly(scheme, key, times)
    }

    fn split_and_merge(&mut self, times: u32) -> Ranges {
        let Some(scheme) = &mut self.dynamic else {
            return Ranges::default();
        };
        ranges::split_and_merge(scheme, times)
    }

    fn merge(&mut self, key: i64) -> (bool, Ranges) {
        let scheme = self.dynamic.as_mut();
        scheme.map(|scheme| ranges::merge(scheme, key)).unwrap_or_default()
    }

    fn plan(&mut self, strategy: PlanStrategy, current: Vec<u32>, nodes: Vec<u32>) -> Vec<Move> {
        rebalancing::plan(&rebalancing::with_strategy(strategy), &current, &nodes)
    }

    fn plan_by_capacity(&mut self, capacities: Vec<u32>, current: Vec<u32>, nodes: Vec<u32>) -> Vec<Move> {
        rebalancing::plan(&rebalancing::with_capacities(&capacities), &current, &nodes)
    }

    fn router(&mut self, boundaries: Vec<i64>) {
        self.router = Some(partitioning::router(&boundaries));
        self.partitioner = Some(partitioning::by_range(&boundaries));
    }

    fn hashing_router(&mut self, partitions: u32, virtual_nodes: Option<u16>) {
        let partitioner = || match virtual_nodes {
            Some(count) => partitioning::on_a_ring(partitions, count),
            None => partitioning::by_hash(partitions),
        };
        self.router = Some(PartitionRouter::new(partitioner()));
        self.partitioner = Some(partitioner());
    }

    fn routing(&mut self, partition: u32, node_number: u32) {
        if let Some(router) = &mut self.router {
            PartitionRouter::update_routing(router, partition, node(node_number));
        }
    }

    fn lookup(&mut self, key: i64) -> Option<String> {
        partitioning::lookup(self.router.as_mut()?, key.to_be_bytes().to_vec())
    }

    fn locate(&mut self, key: Vec<u8>) -> Option<(u32, Option<String>)> {
        let partition = partitioning::place(self.partitioner.as_ref()?, key.clone());
        Some((partition, partitioning::lookup(self.router.as_ref()?, key)))
    }

    fn all_nodes(&mut self) -> Vec<String> {
        let Some(router) = &mut self.router else {
            return Vec::new();
        };
        let mut nodes = sorted(PartitionRouter::all_nodes(router).into_iter().cloned());
        nodes.dedup();
        nodes
    }

    fn local_add(&mut self, entry: Entry) {
        let is_new = self.in_local.insert(entry);
        if is_new {
            LocalSecondaryIndex::index(self.local(), entry.partition, IndexKey(entry.key), entry.value);
        }
    }

    fn local_query(&mut self, key: u32) -> Vec<IndexValue> {
        let values = LocalSecondaryIndex::query(self.local(), &IndexKey(key));
        sorted(values.into_iter().copied().map(IndexValue))
    }

    fn global_add(&mut self, entry: Entry) {
        let is_new = self.in_global.insert(entry);
        if is_new {
            GlobalSecondaryIndex::index(self.global(), entry.partition, IndexKey(entry.key), entry.value);
        }
    }

    fn global_query(&mut self, key: u32) -> Vec<(u32, IndexValue)> {
        // `None` and an empty list are equivalent.
        let entries = GlobalSecondaryIndex::query(self.global(), &IndexKey(key));
        let entries = entries.into_iter().flatten().copied();
        sorted(entries.map(|(partition, value)| (partition, IndexValue(value))))
    }

    fn scatter(&mut self, partitions: Vec<u32>, ranks: Vec<u32>) -> Started {
        Started(scatter_gather::scatter(self.scatter_gather(), &partitions, &ranks))
    }

    fn gather(&mut self) -> Vec<u32> {
        match self.scatter.take() {
            Some(scatter) => ScatterGather::gather(scatter),
            None => ScatterGather::gather(ScatterGather::new()),
        }
    }
}

/// The objects without parameters, each of which is created on first use.
impl Driver {
    fn local(&mut self) -> &mut LocalSecondaryIndex<IndexKey, u32> {
        self.local.get_or_insert_with(LocalSecondaryIndex::new)
    }

    fn global(&mut self) -> &mut GlobalSecondaryIndex<IndexKey, u32> {
        self.global.get_or_insert_with(GlobalSecondaryIndex::new)
    }

    fn scatter_gather(&mut self) -> &mut ScatterGather<u32> {
        self.scatter.get_or_insert_with(ScatterGather::new)
    }
}
