//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.

mod gathering;
mod keys;
mod plans;
mod ranges;
mod tables;

use ex23::{
    DynamicPartitionScheme, FixedPartitionScheme, GlobalSecondaryIndex, HotSpotDetector, LocalSecondaryIndex,
    PartitionRouter, ScatterGather,
};
use ex23_protocol::{Aim, Columns, Keys, Move, Part, Partitioning, ascending, node, ratio};
use std::collections::{BTreeMap, BTreeSet};

/// An entry of an index: partition, key, value.
type Entry = (u8, u8, u8);

/// The objects under test. Those with parameters need a setup step, so that counterexamples show
/// the configuration.
#[derive(Default)]
pub struct Driver {
    detector: Option<HotSpotDetector>,
    fixed: Option<FixedPartitionScheme>,
    dynamic: Option<DynamicPartitionScheme>,
    router: Option<PartitionRouter>,
    local: Option<LocalSecondaryIndex<u8, u8>>,
    global: Option<GlobalSecondaryIndex<u8, u8>>,
    scatter: Option<ScatterGather<u32>>,
    /// What is in the indexes: whether an entry may be there twice is left open.
    in_local: BTreeSet<Entry>,
    in_global: BTreeSet<Entry>,
}

fn sorted<T: Ord>(things: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut things: Vec<T> = things.into_iter().collect();
    things.sort();
    things
}

impl Partitioning for Driver {
    fn rows(&mut self, boundaries: Vec<i64>, keys: Vec<i64>) -> Vec<(u32, Vec<i64>)> {
        tables::rows(&boundaries, &keys)
    }

    fn columns(&mut self, columns: u8, rows: u8, groups: Vec<Vec<u8>>) -> Vec<Columns> {
        tables::columns(columns, rows, &groups)
    }

    fn range(&mut self, boundaries: Vec<i64>, key: i64) -> u32 {
        let partitions = ascending(&boundaries).len() as u32 + 1;
        self.range_of(boundaries, partitions, key)
    }

    fn range_of(&mut self, boundaries: Vec<i64>, partitions: u32, key: i64) -> u32 {
        keys::place(&keys::by_range(&boundaries, partitions), key.to_be_bytes().to_vec())
    }

    fn side(&mut self, boundary: i64, key: Vec<u8>) -> u32 {
        keys::place(&keys::by_range(&[boundary], 2), key)
    }

    fn hash(&mut self, partitions: u32, key: Vec<u8>) -> u32 {
        keys::place(&keys::by_hash(partitions), key)
    }

    fn ring(&mut self, partitions: u32, virtual_nodes: u16, key: Vec<u8>) -> u32 {
        keys::place(&keys::on_a_ring(partitions, virtual_nodes), key)
    }

    fn hashed(&mut self, partitions: u32, keys: Keys, count: u16) -> BTreeMap<u32, u16> {
        let partitioner = keys::by_hash(partitions);
        let mut counts = BTreeMap::new();
        for number in 0..count {
            *counts.entry(keys::place(&partitioner, keys.key(number))).or_default() += 1;
        }
        counts
    }

    fn ringed(&mut self, partitions: u32, virtual_nodes: u16, keys: Keys, count: u16) -> Vec<u32> {
        let partitioner = keys::on_a_ring(partitions, virtual_nodes);
        (0..count)
            .map(|number| keys::place(&partitioner, keys.key(number)))
            .collect()
    }

    fn watch(&mut self, halves: u8) {
        self.detector = Some(HotSpotDetector::new(ratio(halves)));
    }

    fn watch_all(&mut self, halves: u8, partitions: u8) {
        let partitions = u32::from(partitions);
        self.detector = Some(HotSpotDetector::with_partitions(ratio(halves), partitions));
    }

    fn access(&mut self, partition: u8, times: u16) {
        let Some(detector) = &mut self.detector else { return };
        for _ in 0..times {
            HotSpotDetector::record_access(detector, u32::from(partition));
        }
    }

    fn hot(&mut self) -> Vec<u32> {
        let Some(detector) = &mut self.detector else {
            return Vec::new();
        };
        sorted(HotSpotDetector::detect_hot_spots(detector))
    }

    fn fixed(&mut self, partitions: u8) {
        self.fixed = Some(FixedPartitionScheme::new(u32::from(partitions)));
    }

    fn assign(&mut self, partition: u8, n: u8) {
        if let Some(scheme) = &mut self.fixed {
            FixedPartitionScheme::assign_partition(scheme, u32::from(partition), node(n));
        }
    }

    fn assigned(&mut self, partition: u8) -> Option<String> {
        FixedPartitionScheme::get_node(self.fixed.as_mut()?, u32::from(partition)).cloned()
    }

    fn dynamic(&mut self, split: u32, merge: u32) -> Vec<Part> {
        ranges::parts(self.dynamic.insert(ranges::scheme(split, merge)))
    }

    fn resize(&mut self, key: i64, size: u32) -> Vec<Part> {
        let Some(scheme) = &mut self.dynamic else {
            return Vec::new();
        };
        ranges::resize(scheme, key, size)
    }

    fn split(&mut self, key: i64) -> (Option<u32>, Vec<Part>) {
        let scheme = self.dynamic.as_mut();
        scheme.map(|scheme| ranges::split(scheme, key)).unwrap_or_default()
    }

    fn merge(&mut self, key: i64) -> (bool, Vec<Part>) {
        let scheme = self.dynamic.as_mut();
        scheme.map(|scheme| ranges::merge(scheme, key)).unwrap_or_default()
    }

    fn locate(&mut self, key: i64) -> (u32, Vec<Part>) {
        let scheme = self.dynamic.as_ref();
        scheme.map(|scheme| ranges::locate(scheme, key)).unwrap_or_default()
    }

    fn plan(&mut self, aim: Aim, current: Vec<u8>, to: Vec<u8>) -> Vec<Move> {
        plans::plan(aim, &current, &to)
    }

    fn plan_by_capacity(&mut self, capacities: Vec<u8>, current: Vec<u8>) -> Vec<Move> {
        plans::by_capacity(&capacities, &current)
    }

    fn plan_at_random(&mut self, partitions: u16, nodes: u8) -> Vec<Move> {
        plans::at_random(partitions, nodes)
    }

    fn router(&mut self, boundaries: Vec<i64>) {
        self.router = Some(keys::router(&boundaries));
    }

    fn routing(&mut self, partition: u8, n: u8) {
        if let Some(router) = &mut self.router {
            PartitionRouter::update_routing(router, u32::from(partition), node(n));
        }
    }

    fn lookup(&mut self, key: i64) -> Option<String> {
        keys::lookup(self.router.as_mut()?, key)
    }

    fn all_nodes(&mut self) -> Vec<String> {
        let Some(router) = &mut self.router else {
            return Vec::new();
        };
        sorted(PartitionRouter::all_nodes(router).into_iter().cloned())
    }

    fn local_add(&mut self, partition: u8, key: u8, value: u8) {
        if self.in_local.insert((partition, key, value)) {
            LocalSecondaryIndex::index(self.local(), u32::from(partition), key, value);
        }
    }

    fn local_remove(&mut self, partition: u8, key: u8, value: u8) -> bool {
        self.in_local.remove(&(partition, key, value));
        LocalSecondaryIndex::remove(self.local(), u32::from(partition), &key, &value)
    }

    fn local_query(&mut self, key: u8) -> Vec<u8> {
        sorted(LocalSecondaryIndex::query(self.local(), &key).into_iter().copied())
    }

    fn local_part(&mut self, partition: u8, key: u8) -> Vec<u8> {
        let entries = LocalSecondaryIndex::query_partition(self.local(), u32::from(partition), &key);
        sorted(entries.into_iter().copied())
    }

    fn global_add(&mut self, partition: u8, key: u8, value: u8) {
        if self.in_global.insert((partition, key, value)) {
            GlobalSecondaryIndex::index(self.global(), u32::from(partition), key, value);
        }
    }

    fn global_remove(&mut self, partition: u8, key: u8, value: u8) -> bool {
        self.in_global.remove(&(partition, key, value));
        GlobalSecondaryIndex::remove(self.global(), u32::from(partition), &key, &value)
    }

    fn global_query(&mut self, key: u8) -> Vec<(u32, u8)> {
        // No entries and no answer are the same.
        let entries = GlobalSecondaryIndex::query(self.global(), &key);
        sorted(entries.into_iter().flatten().copied())
    }

    fn scatter(&mut self, partitions: Vec<u32>, ranks: Vec<u8>) -> Option<u32> {
        gathering::scatter(self.gathering(), &partitions, &ranks)
    }

    fn gather(&mut self) -> Vec<u32> {
        self.gathering();
        self.scatter.take().map(ScatterGather::gather).unwrap_or_default()
    }
}

impl Driver {
    fn local(&mut self) -> &mut LocalSecondaryIndex<u8, u8> {
        self.local.get_or_insert_with(LocalSecondaryIndex::new)
    }

    fn global(&mut self) -> &mut GlobalSecondaryIndex<u8, u8> {
        self.global.get_or_insert_with(GlobalSecondaryIndex::new)
    }

    fn gathering(&mut self) -> &mut ScatterGather<u32> {
        self.scatter.get_or_insert_with(ScatterGather::new)
    }
}
