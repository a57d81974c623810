//! Meters and their instruments.

use super::join_all;
use ex19::{Counter, Histogram, Meter};
use ex19_protocol::Slot;
use runner::aio::{self, Flavor, Runtime};
use std::collections::BTreeMap;
use std::sync::Barrier;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use tokio::task::coop::consume_budget;

/// A meter whose name no other has: what the name is for is left open, so meters of one name may share their instruments.
fn new_meter() -> Meter {
    static MADE: AtomicUsize = AtomicUsize::new(0);
    Meter::new(&format!("meter{}", MADE.fetch_add(1, Ordering::Relaxed)))
}

/// The meters of a script, and an instrument of each name: what is asked comes from one that was there before.
#[derive(Default)]
pub struct Meters {
    runtime: Option<Runtime>,
    meters: BTreeMap<Slot, Meter>,
    counters: BTreeMap<(Slot, Slot), Counter>,
    histograms: BTreeMap<(Slot, Slot), Histogram>,
}

impl Meters {
    fn runtime(&mut self) -> &Runtime {
        self.runtime.get_or_insert_with(|| Runtime::new(Flavor::Paused))
    }

    fn meter(&mut self, m: Slot) -> &Meter {
        self.meters.entry(m).or_insert_with(new_meter)
    }

    fn counter(&mut self, m: Slot, c: Slot) -> Counter {
        let new = self.meter(m).counter(&format!("c{c}"));
        self.counters.entry((m, c)).or_insert_with(|| new.clone());
        new
    }

    fn histogram(&mut self, m: Slot, h: Slot) -> Histogram {
        let new = self.meter(m).histogram(&format!("h{h}"));
        self.histograms.entry((m, h)).or_insert_with(|| new.clone());
        new
    }

    pub(super) fn add(&mut self, m: Slot, c: Slot, value: i64) {
        let counter = self.counter(m, c);
        self.runtime().block_on(async { counter.add(value).await });
    }

    pub(super) fn count(&mut self, m: Slot, c: Slot) -> i64 {
        self.counter(m, c);
        let old = self.counters[&(m, c)].clone();
        self.runtime().block_on(async { old.get().await })
    }

    pub(super) fn record(&mut self, m: Slot, h: Slot, value: f64) {
        let histogram = self.histogram(m, h);
        self.runtime().block_on(async { histogram.record(value).await });
    }

    pub(super) fn values(&mut self, m: Slot, h: Slot) -> Vec<f64> {
        self.histogram(m, h);
        let old = self.histograms[&(m, h)].clone();
        let mut values: Vec<f64> = self.runtime().block_on(async { old.values().await });
        values.sort_by(f64::total_cmp);
        values
    }

    pub(super) fn percentile(&mut self, m: Slot, h: Slot, p: u8) -> Option<f64> {
        let histogram = self.histogram(m, h);
        self.runtime()
            .block_on(async { histogram.percentile(f64::from(p)).await })
    }
}

/// Counts at one of two places of a task.
async fn count(counter: &Counter, each: u16) {
    for number in 0..each {
        if number % 2 == 0 {
            // Otherwise the interruptions could all fall between two additions.
            consume_budget().await;
        }
        counter.add(1).await;
    }
}

/// What is counted by several threads that begin together, each at two places of a task.
///
/// Threads alone meet in the middle of an addition by luck only. But tokio interrupts a task that has taken a number of locks, and the
/// other place goes on: an addition that reads under one lock and writes under the next loses something each time.
pub(super) fn crowd(threads: u8, each: u16) -> i64 {
    let counter = new_meter().counter("c");
    let start = Barrier::new(usize::from(threads));
    thread::scope(|scope| {
        let threads = (0..threads).map(|_| {
            let (counter, start) = (counter.clone(), &start);
            scope.spawn(move || {
                start.wait();
                aio::block_on(async { tokio::join!(count(&counter, each), count(&counter, each)) });
            })
        });
        join_all(threads.collect());
    });
    aio::block_on(async { counter.get().await })
}
