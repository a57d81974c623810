//! Executes protocol steps on the API of the exercise.

mod clusters;
mod fail_points;
mod merges;

use ex28::fault_injection::{DatabaseService, FailPoint, FailPointError, FailPointRegistry};
use ex28::{CRDTCounter, TestingChallenges};
use ex28_protocol::{
    Cluster, Container, DatabaseOp, DatabaseResult, Defect, Law, Merge, NODES, PointOp, Runs, Slot, Testing, Topics,
};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::trace;

/// The slot of the handle on which threads race.
const RACED_HANDLE: Slot = 0;

/// The counters, the registry and the database of a script.
#[derive(Default)]
pub struct Driver {
    counters: VecMap<Slot, CRDTCounter>,
    registry: Option<FailPointRegistry>,
    handles: VecMap<Slot, Option<FailPoint>>,
    database: Option<DatabaseService>,
}

/// Returns the name of the point that caused an error.
fn point_name(error: FailPointError) -> String {
    match error {
        FailPointError::Triggered(name) => name,
    }
}

fn lowercase(texts: Vec<&'static str>) -> Vec<String> {
    texts.into_iter().map(str::to_lowercase).collect()
}

impl Testing for Driver {
    fn topics(&mut self) -> Topics {
        Topics {
            challenges: lowercase(TestingChallenges::challenges()),
            strategies: lowercase(TestingChallenges::strategies()),
        }
    }

    fn increment(&mut self, counter: Slot, node: u64) {
        CRDTCounter::increment(self.counter(counter), node);

        trace::local(format_args!("c{counter}"), format_args!("increment {node}"));
        if trace::is_on() {
            self.trace_value(counter);
        }
    }

    fn increment_many(&mut self, counter: Slot, nodes: u64, times: u32) {
        let target = self.counter(counter);
        for node in 0..nodes {
            for _ in 0..times {
                CRDTCounter::increment(target, node);
            }
        }

        trace::local(
            format_args!("c{counter}"),
            format_args!("increment {nodes} nodes x{times}"),
        );
        if trace::is_on() {
            self.trace_value(counter);
        }
    }

    fn count(&mut self, counter: Slot, node: u64) -> u64 {
        CRDTCounter::count(self.counter(counter), node)
    }

    fn copy(&mut self, from: Slot, to: Slot) {
        let copy = self.counter(from).clone();
        self.counters.insert(to, copy);

        trace::message(format_args!("c{from}"), format_args!("c{to}"), "clone");
        if trace::is_on() {
            self.trace_value(to);
        }
    }

    fn merge(&mut self, counter: Slot, other: Slot) {
        trace::message(format_args!("c{other}"), format_args!("c{counter}"), "merge");

        let incoming = self.counter(other).clone();
        CRDTCounter::merge(self.counter(counter), &incoming);

        if trace::is_on() {
            self.trace_value(counter);
        }
    }

    fn merge_by_trait(&mut self, counter: Slot, other: Slot) {
        trace::message(format_args!("c{other}"), format_args!("c{counter}"), "merge");

        let incoming = self.counter(other).clone();
        ex28::properties::Mergeable::merge(self.counter(counter), &incoming);

        if trace::is_on() {
            self.trace_value(counter);
        }
    }

    fn value(&mut self, counter: Slot) -> u64 {
        CRDTCounter::value(self.counter(counter))
    }

    fn counts(&mut self, counter: Slot) -> Vec<u64> {
        let counter = self.counter(counter);
        (0..NODES).map(|node| CRDTCounter::count(counter, node)).collect()
    }

    fn equal(&mut self, counter: Slot, other: Slot) -> bool {
        let other = self.counter(other).clone();
        *self.counter(counter) == other
    }

    fn laws(&mut self, kind: Merge, cases: u32) -> Vec<Law> {
        merges::laws(kind, cases)
    }

    fn laws_of_counters(&mut self, cases: u32) -> Vec<Law> {
        merges::laws_of_counters(cases)
    }

    fn states_drawn(&mut self, cases: u32) -> u32 {
        merges::states_drawn(cases)
    }

    fn cfg(&mut self, name: String, enabled: bool) {
        FailPointRegistry::cfg(self.registry(), &name, enabled);
    }

    fn cfg_times(&mut self, name: String, times: u32) {
        FailPointRegistry::cfg_times(self.registry(), &name, times);
    }

    fn cfg_chance(&mut self, name: String, probability: f64) {
        FailPointRegistry::cfg_chance(self.registry(), &name, probability);
    }

    fn is_enabled(&mut self, name: String) -> Option<bool> {
        let point = FailPointRegistry::get(self.registry(), &name)?;
        Some(FailPoint::is_enabled(&point))
    }

    fn fires(&mut self, name: String) -> Option<bool> {
        let point = FailPointRegistry::get(self.registry(), &name)?;
        Some(FailPoint::fires(&point))
    }

    fn keep_handle(&mut self, name: String, handle: Slot) {
        let point = FailPointRegistry::get(self.registry(), &name);
        // Cloned, so that the step also covers `Clone`.
        self.handles.insert(handle, point.as_ref().cloned());
    }

    fn handle_is_enabled(&mut self, handle: Slot) -> Option<bool> {
        self.handle(handle).map(FailPoint::is_enabled)
    }

    fn firings(&mut self, handle: Slot, calls: u32) -> u32 {
        let Some(point) = self.handle(handle) else {
            return 0;
        };
        (0..calls).filter(|_| FailPoint::fires(point)).count() as u32
    }

    fn double_firings(&mut self, name: String, pairs: u32) -> u32 {
        fail_points::count_double_firings(self.registry(), &name, pairs)
    }

    fn race_point(&mut self, first: PointOp, second: PointOp, schedule: Schedule) -> Raced<Option<bool>> {
        fail_points::race_point(self.handle(RACED_HANDLE), first, second, schedule)
    }

    fn enable_on_another_thread(&mut self, name: String) -> bool {
        fail_points::enable_on_another_thread(name)
    }

    fn macro_with_return(&mut self, name: String) -> Result<u32, String> {
        fail_points::macro_with_return(self.registry(), &name).map_err(point_name)
    }

    fn macro_with_action(&mut self, name: String) -> Runs {
        fail_points::macro_with_action(self.registry(), &name)
    }

    fn new_database(&mut self) {
        let registry = std::mem::replace(self.registry(), FailPointRegistry::new());
        self.database = Some(DatabaseService::new(registry));
    }

    fn write(&mut self, key: String, value: String) -> Result<(), String> {
        DatabaseService::write(self.database(), &key, &value).map_err(point_name)
    }

    fn read(&mut self, key: String) -> Result<String, String> {
        DatabaseService::read(self.database(), &key).map_err(point_name)
    }

    fn enable_fail(&mut self, name: String) {
        DatabaseService::enable_fail(self.database(), &name);
    }

    fn disable_fail(&mut self, name: String) {
        DatabaseService::disable_fail(self.database(), &name);
    }

    fn is_enabled_in_database(&mut self, name: String) -> Option<bool> {
        let registry = DatabaseService::registry(self.database());
        let point = FailPointRegistry::get(registry, &name)?;
        Some(FailPoint::is_enabled(&point))
    }

    fn race_database(&mut self, first: DatabaseOp, second: DatabaseOp, schedule: Schedule) -> Raced<DatabaseResult> {
        fail_points::race_database(self.database(), first, second, schedule)
    }

    fn run_args(&mut self, container: Container, network: String) -> Vec<String> {
        clusters::run_args(container, &network)
    }

    fn raft_cluster(&mut self) -> Cluster {
        clusters::raft_cluster()
    }

    fn kafka_cluster(&mut self) -> Cluster {
        clusters::kafka_cluster()
    }

    fn validate(&mut self, cluster: Cluster) -> Result<(), Defect> {
        clusters::validate(cluster)
    }
}

impl Driver {
    /// Records the value of a counter for the diagram.
    fn trace_value(&mut self, counter: Slot) {
        let value = CRDTCounter::value(self.counter(counter));
        trace::state(format_args!("c{counter}"), format_args!("value {value}"));
    }

    /// Returns the counter in a slot, which is created on first use.
    fn counter(&mut self, slot: Slot) -> &mut CRDTCounter {
        // The API does not require `Default`.
        let create = CRDTCounter::new;
        self.counters.entry(slot).or_insert_with(create)
    }

    /// Returns the handle in a slot, unless the slot is empty or the point was unknown.
    fn handle(&self, slot: Slot) -> Option<&FailPoint> {
        self.handles.get(&slot)?.as_ref()
    }

    /// Returns the script's registry, which is created on first use.
    fn registry(&mut self) -> &mut FailPointRegistry {
        self.registry.get_or_insert_with(FailPointRegistry::new)
    }

    /// Returns the script's database. The default database has a new registry of its own.
    fn database(&mut self) -> &mut DatabaseService {
        self.database
            .get_or_insert_with(|| DatabaseService::new(FailPointRegistry::new()))
    }
}
