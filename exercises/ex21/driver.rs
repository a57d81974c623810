//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.

mod conflicts;
mod multi;
mod ring;
mod single;

use ex21::ReplicationError;
use ex21_protocol::{Answer, Clusters, Copies, Hint, Mode, Rival, Rule, Settled, Slot, Written};
use runner::aio::{Boxed, BoxedSend, Flavor, Runtime};
use std::mem;
use std::panic::resume_unwind;
use std::time::Duration;

/// Whatever ends, ends before: on a clock that is not real, it passes at once when nothing else can happen.
const FOR_EVER: Duration = Duration::from_secs(1000);

/// One cluster of each kind, and the number of the last value.
pub struct Driver {
    runtime: Runtime,
    single: single::Single,
    multi: multi::Multi,
    ring: ring::Ring,
    values: u32,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            single: single::Single::default(),
            multi: multi::Multi::default(),
            ring: ring::Ring::default(),
            values: 0,
        }
    }
}

impl Drop for Driver {
    /// Inside the runtime, where a submission may expect to be.
    fn drop(&mut self) {
        let (single, multi) = (mem::take(&mut self.single), mem::take(&mut self.multi));
        let ring = mem::take(&mut self.ring);
        self.runtime.block_on(async { drop((single, multi, ring)) });
    }
}

impl Driver {
    /// What the next write says.
    fn next_value(&mut self) -> String {
        self.values += 1;
        format!("v{}", self.values)
    }

    /// The next values for tasks that write at the same time.
    fn next_values(&mut self, tasks: u8, times: u8) -> Vec<Vec<String>> {
        let mut values = || (0..times).map(|_| self.next_value()).collect();
        (0..tasks).map(|_| values()).collect()
    }

    /// Runs a future to its end. If it waits for something that never comes, it panics instead of hanging.
    fn run<T>(&self, future: impl Future<Output = T>) -> T {
        let future: Boxed<'_, T> = Box::pin(future);
        let ended = self
            .runtime
            .block_on(async { tokio::time::timeout(FOR_EVER, future).await });
        ended.unwrap_or_else(|_| panic!("it waits for ever: does it hold a lock that it waits for?"))
    }

    /// Runs tasks at the same time; the sum of what they say.
    fn together(&self, tasks: Vec<BoxedSend<u32>>) -> u32 {
        self.run(async {
            let tasks: Vec<_> = tasks.into_iter().map(tokio::spawn).collect();
            let mut sum = 0;
            for task in tasks {
                match task.await {
                    Ok(value) => sum += value,
                    Err(error) => resume_unwind(error.into_panic()),
                }
            }
            sum
        })
    }
}

fn answer(result: Result<(), ReplicationError>) -> Answer {
    match result {
        Ok(()) => Answer::Accepted,
        Err(ReplicationError::NoLeader) => Answer::NoLeader,
        Err(ReplicationError::QuorumNotReached) => Answer::QuorumNotReached,
        Err(_) => Answer::Refused,
    }
}

impl Clusters for Driver {
    fn lead(&mut self, mode: Mode, lags: Vec<u16>) {
        single::lead(self, mode, lags);
    }
    fn lead_nobody(&mut self, mode: Mode) {
        single::lead_nobody(self, mode);
    }
    fn join(&mut self, node: Slot, lag: u16) {
        single::join(self, node, lag);
    }
    fn lose(&mut self, node: Slot) {
        single::lose(self, node);
    }
    fn retire(&mut self, node: Slot) {
        self.wait(8000);
        single::lose(self, node);
    }
    fn set_lag(&mut self, node: Slot, lag: u16) {
        single::set_lag(self, node, lag);
    }
    fn elect(&mut self) -> Option<String> {
        single::elect(self)
    }
    fn leaders(&mut self) -> Vec<String> {
        single::leaders(self)
    }
    fn lags(&mut self) -> Vec<(String, u64)> {
        single::lags(self)
    }
    fn put(&mut self, key: Slot) -> Option<Answer> {
        single::put(self, key)
    }
    fn put_timed(&mut self, key: Slot) -> Option<Written> {
        single::put_timed(self, key)
    }
    fn get(&mut self, key: Slot) -> Option<String> {
        single::get(self, key)
    }
    fn copies(&mut self, key: Slot) -> Copies {
        single::copies(self, key)
    }
    fn version(&mut self, key: Slot) -> Option<u64> {
        single::version(self, key)
    }
    fn wait(&mut self, milliseconds: u32) {
        self.runtime.advance(Duration::from_millis(u64::from(milliseconds)));
    }
    fn elect_together(&mut self, tasks: u8, times: u8) {
        single::elect_together(self, tasks, times);
    }
    fn put_together(&mut self, key: Slot, tasks: u8, times: u8) -> u32 {
        single::put_together(self, key, tasks, times)
    }

    fn regions(&mut self, rule: Rule, leaders: u8) {
        multi::regions(self, rule, leaders);
    }
    fn join_region(&mut self, l: Slot) {
        multi::join_region(self, l);
    }
    fn map(&mut self) -> Vec<(String, String)> {
        multi::map(self)
    }
    fn put_at(&mut self, l: Slot, key: Slot) -> Option<Answer> {
        multi::put_at(self, l, key)
    }
    fn views(&mut self, key: Slot) -> Copies {
        multi::views(self, key)
    }
    fn replicate(&mut self) {
        multi::replicate(self);
    }
    fn resolve(&mut self, rule: Rule, rivals: Vec<Rival>) -> Option<Settled> {
        conflicts::resolve(rule, rivals)
    }

    fn possible(&mut self, n: u8, r: u8, w: u8) -> bool {
        ring::possible(self, n, r, w)
    }
    fn ring(&mut self, n: u8, r: u8, w: u8, nodes: u8) {
        ring::ring(self, n, r, w, nodes);
    }
    fn join_ring(&mut self, node: Slot) {
        ring::join_ring(self, node);
    }
    fn away(&mut self, nodes: Vec<Slot>) {
        ring::away(self, nodes);
    }
    fn leave(&mut self, node: Slot) {
        ring::set_available(self, node, false);
    }
    fn come_back(&mut self, node: Slot) {
        ring::set_available(self, node, true);
    }
    fn present(&mut self) -> Vec<String> {
        ring::present(self)
    }
    fn store(&mut self, key: Slot) -> Option<Answer> {
        ring::store(self, key)
    }
    fn load(&mut self, key: Slot) -> Option<String> {
        ring::load(self, key)
    }
    fn held(&mut self, key: Slot) -> Copies {
        ring::held(self, key)
    }
    fn held_version(&mut self, key: Slot) -> Option<u64> {
        ring::held_version(self, key)
    }
    fn hints(&mut self) -> Vec<Hint> {
        ring::hints(self)
    }
    fn repair(&mut self) {
        ring::repair(self);
    }
    fn repair_together(&mut self, tasks: u8, times: u8) {
        ring::repair_together(self, tasks, times);
    }
    fn store_together(&mut self, key: Slot, tasks: u8, times: u8) -> u32 {
        ring::store_together(self, key, tasks, times)
    }
}
