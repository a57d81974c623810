//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.

mod clusters;
mod fusions;
mod points;

use ex28::fault_injection::{DatabaseService, FailPoint, FailPointError, FailPointRegistry};
use ex28::{CRDTCounter, TestingChallenges};
use ex28_protocol::{Cluster, Container, Flaw, Fusion, Law, NODES, Slot, Testing};
use std::collections::BTreeMap;

/// The counters, the registry and the database of a script.
#[derive(Default)]
pub struct Driver {
    counters: BTreeMap<Slot, CRDTCounter>,
    registry: Option<FailPointRegistry>,
    handles: BTreeMap<Slot, Option<FailPoint>>,
    database: Option<DatabaseService>,
}

/// The name of the point that failed.
fn point(error: FailPointError) -> String {
    match error {
        FailPointError::Triggered(name) => name,
    }
}

fn small(words: Vec<&'static str>) -> Vec<String> {
    words.into_iter().map(str::to_lowercase).collect()
}

impl Testing for Driver {
    fn words(&mut self) -> (Vec<String>, Vec<String>) {
        (
            small(TestingChallenges::challenges()),
            small(TestingChallenges::strategies()),
        )
    }

    fn count(&mut self, c: Slot, node: u64) {
        CRDTCounter::increment(self.counter(c), node % NODES);
    }

    fn copy(&mut self, from: Slot, to: Slot) {
        let copy = self.counter(from).clone();
        self.counters.insert(to, copy);
    }

    fn merge(&mut self, c: Slot, other: Slot) {
        let other = self.counter(other).clone();
        CRDTCounter::merge(self.counter(c), &other);
    }

    fn value(&mut self, c: Slot) -> u64 {
        CRDTCounter::value(self.counter(c))
    }

    fn counts(&mut self, c: Slot) -> Vec<u64> {
        let counter = self.counter(c);
        (0..NODES).map(|node| CRDTCounter::count(counter, node)).collect()
    }

    fn equal(&mut self, c: Slot, other: Slot) -> bool {
        let other = self.counter(other).clone();
        *self.counter(c) == other
    }

    fn laws(&mut self, fusion: Fusion, bound: u16, cases: u32) -> (Vec<Law>, bool) {
        fusions::laws(fusion, bound, cases)
    }

    fn laws_of_counters(&mut self, cases: u32) -> Vec<Law> {
        fusions::of_counters(cases)
    }

    fn cfg(&mut self, name: String, enabled: bool) {
        FailPointRegistry::cfg(self.registry(), &name, enabled);
    }

    fn times(&mut self, name: String, times: u32) {
        FailPointRegistry::cfg_times(self.registry(), &name, times);
    }

    fn enabled(&mut self, name: String) -> Option<bool> {
        let point = FailPointRegistry::get(self.registry(), &name);
        point.map(|point| FailPoint::is_enabled(&point))
    }

    fn hold(&mut self, name: String, handle: Slot) {
        let point = FailPointRegistry::get(self.registry(), &name);
        // A copy, as a program would have.
        self.handles.insert(handle, point.as_ref().cloned());
    }

    fn held(&mut self, handle: Slot) -> Option<bool> {
        let point = self.handles.get(&handle)?.as_ref();
        point.map(FailPoint::is_enabled)
    }

    fn fires(&mut self, name: String) -> Option<bool> {
        let point = FailPointRegistry::get(self.registry(), &name);
        point.map(|point| FailPoint::fires(&point))
    }

    fn chance(&mut self, hundredths: i16, draws: u32) -> u32 {
        points::chance(hundredths, draws)
    }

    fn shared(&mut self, times: u32, threads: u8, each: u32) -> u32 {
        points::shared(times, threads, each)
    }

    fn across(&mut self, name: String) -> bool {
        points::across(&name)
    }

    fn guarded(&mut self, name: String) -> Result<u32, String> {
        points::guarded(self.registry(), &name)
    }

    fn acted(&mut self, name: String) -> (u32, u32) {
        points::acted(self.registry(), &name)
    }

    fn database(&mut self, points: Vec<(String, bool)>) {
        let mut registry = FailPointRegistry::new();
        for (name, enabled) in points {
            FailPointRegistry::cfg(&mut registry, &name, enabled);
        }
        self.database = Some(DatabaseService::new(registry));
    }

    fn database_failing(&mut self, name: String, times: u32) {
        let mut registry = FailPointRegistry::new();
        FailPointRegistry::cfg_times(&mut registry, &name, times);
        self.database = Some(DatabaseService::new(registry));
    }

    fn write(&mut self, key: String, value: String) -> Result<(), String> {
        DatabaseService::write(self.db(), &key, &value).map_err(point)
    }

    fn read(&mut self, key: String) -> Result<String, String> {
        DatabaseService::read(self.db(), &key).map_err(point)
    }

    fn enable(&mut self, name: String) {
        DatabaseService::enable_fail(self.db(), &name);
    }

    fn disable(&mut self, name: String) {
        DatabaseService::disable_fail(self.db(), &name);
    }

    fn knows(&mut self, name: String) -> Option<bool> {
        let point = FailPointRegistry::get(DatabaseService::registry(self.db()), &name);
        point.map(|point| FailPoint::is_enabled(&point))
    }

    fn crowd(&mut self, threads: u8, each: u32) -> u32 {
        points::crowd(threads, each)
    }

    fn args(&mut self, container: Container, network: String) -> Vec<String> {
        clusters::args(container, &network)
    }

    fn raft(&mut self) -> Cluster {
        clusters::raft()
    }

    fn kafka(&mut self) -> Cluster {
        clusters::kafka()
    }

    fn validate(&mut self, cluster: Cluster) -> Result<(), Flaw> {
        clusters::validate(cluster)
    }
}

impl Driver {
    fn counter(&mut self, c: Slot) -> &mut CRDTCounter {
        // `Default` is not asked of counters.
        let fresh = CRDTCounter::new;
        self.counters.entry(c).or_insert_with(fresh)
    }

    fn registry(&mut self) -> &mut FailPointRegistry {
        self.registry.get_or_insert_with(FailPointRegistry::new)
    }

    fn db(&mut self) -> &mut DatabaseService {
        self.database
            .get_or_insert_with(|| DatabaseService::new(FailPointRegistry::new()))
    }
}
