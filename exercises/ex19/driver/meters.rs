//! Meters and their instruments.

use ex19::{Counter, Histogram, Meter};
use ex19_protocol::Slot;
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort_by;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Returns a meter with a unique name, because meters of one name may share their instruments.
fn new_meter() -> Meter {
    static MADE: AtomicUsize = AtomicUsize::new(0);
    Meter::new(&format!("meter{}", MADE.fetch_add(1, Ordering::Relaxed)))
}

/// The meters of a script, and the first handle to each instrument. Updates use a new handle, and
/// reads use the first.
#[derive(Default)]
pub struct Meters {
    runtime: Option<Runtime>,
    meters: VecMap<Slot, Meter>,
    counters: VecMap<(Slot, String), Counter>,
    histograms: VecMap<(Slot, String), Histogram>,
}

impl Meters {
    fn runtime(&mut self) -> &Runtime {
        self.runtime.get_or_insert_with(|| Runtime::new(Flavor::Paused))
    }

    fn meter(&mut self, m: Slot) -> &Meter {
        self.meters.entry(m).or_insert_with(new_meter)
    }

    fn counter(&mut self, m: Slot, c: &str) -> Counter {
        let new = self.meter(m).counter(c);
        self.counters.entry((m, c.to_owned())).or_insert_with(|| new.clone());
        new
    }

    fn histogram(&mut self, m: Slot, h: &str) -> Histogram {
        let new = self.meter(m).histogram(h);
        self.histograms.entry((m, h.to_owned())).or_insert_with(|| new.clone());
        new
    }

    pub(super) fn drop_handles(&mut self) {
        self.counters.clear();
        self.histograms.clear();
    }

    pub(super) fn add(&mut self, m: Slot, c: &str, value: i64) {
        let counter = self.counter(m, c);
        self.runtime().block_on(async { counter.add(value).await });
    }

    pub(super) fn count(&mut self, m: Slot, c: &str) -> i64 {
        self.counter(m, c);
        let old = self.counters[&(m, c.to_owned())].clone();
        self.runtime().block_on(async { old.get().await })
    }

    pub(super) fn record(&mut self, m: Slot, h: &str, value: f64) {
        let histogram = self.histogram(m, h);
        self.runtime().block_on(async { histogram.record(value).await });
    }

    pub(super) fn values(&mut self, m: Slot, h: &str) -> Vec<f64> {
        self.histogram(m, h);
        let old = self.histograms[&(m, h.to_owned())].clone();
        let mut values: Vec<f64> = self.runtime().block_on(async { old.values().await });
        sort_by(&mut values, f64::total_cmp);
        values
    }

    pub(super) fn count_recorded(&mut self, count: u32) -> usize {
        let histogram = self.histogram(0, "a");
        self.runtime().block_on(async {
            for value in 0..count {
                histogram.record(value.into()).await;
            }
            histogram.values().await.len()
        })
    }

    pub(super) fn count_counters(&mut self, count: u16) -> usize {
        let (runtime, meter) = self.runtime_and_meter();
        runtime.block_on(async {
            for n in 0..count {
                meter.counter(&format!("c{n}")).add(1).await;
            }

            let mut kept = 0;
            for n in 0..count {
                let sum = meter.counter(&format!("c{n}")).get().await;
                kept += usize::from(sum == 1);
            }
            kept
        })
    }

    pub(super) fn count_histograms(&mut self, count: u16) -> usize {
        let (runtime, meter) = self.runtime_and_meter();
        runtime.block_on(async {
            for n in 0..count {
                meter.histogram(&format!("h{n}")).record(1.0).await;
            }

            let mut kept = 0;
            for n in 0..count {
                let values = meter.histogram(&format!("h{n}")).values().await;
                kept += usize::from(values.len() == 1);
            }
            kept
        })
    }

    pub(super) fn percentile(&mut self, m: Slot, h: &str, p: f64) -> Option<f64> {
        let histogram = self.histogram(m, h);
        self.runtime().block_on(async { histogram.percentile(p).await })
    }

    /// Returns the runtime and meter 0.
    fn runtime_and_meter(&mut self) -> (&Runtime, &Meter) {
        let runtime = self.runtime.get_or_insert_with(|| Runtime::new(Flavor::Paused));
        (runtime, self.meters.entry(0).or_insert_with(new_meter))
    }

    pub(super) fn race_additions(&mut self, a: i64, b: i64, schedule: Schedule) -> Raced<()> {
        let (runtime, meter) = self.runtime_and_meter();
        let [first, second] = [a, b].map(|value| {
            let counter = Shared(meter).lookup(|meter| meter.counter("a"));
            move || async move { counter().add(value).await }
        });
        runtime.race(schedule, first, second)
    }

    pub(super) fn race_records(&mut self, a: f64, b: f64, schedule: Schedule) -> Raced<()> {
        let (runtime, meter) = self.runtime_and_meter();
        let [first, second] = [a, b].map(|value| {
            let histogram = Shared(meter).lookup(|meter| meter.histogram("a"));
            move || async move { histogram().record(value).await }
        });
        runtime.race(schedule, first, second)
    }

    pub(super) fn race_percentile(&mut self, value: f64, schedule: Schedule) -> Raced<()> {
        let histogram = &self.histogram(0, "a");
        let percentile = || async move {
            histogram.percentile(50.0).await;
        };
        self.runtime().race(schedule, || histogram.record(value), percentile)
    }
}

/// Returns a handle to an instrument, on any thread.
type Lookup<'a, H> = Box<dyn FnOnce() -> H + Send + 'a>;

/// A meter whose lookups are part of a race if it is `Sync`, which the statement does not require.
/// The compiler prefers the inherent `lookup`, and falls back on that of [`LookUpNow`].
struct Shared<'a, M>(&'a M);

#[allow(dead_code, reason = "only one of the two lookups applies to a submission")]
impl<'a, M: Sync> Shared<'a, M> {
    fn lookup<H: 'a>(&self, find: fn(&M) -> H) -> Lookup<'a, H> {
        let meter = self.0;
        Box::new(move || find(meter))
    }
}

#[allow(dead_code, reason = "only one of the two lookups applies to a submission")]
trait LookUpNow<M> {
    fn lookup<H: Send + 'static>(&self, find: fn(&M) -> H) -> Lookup<'static, H>;
}

impl<M> LookUpNow<M> for Shared<'_, M> {
    fn lookup<H: Send + 'static>(&self, find: fn(&M) -> H) -> Lookup<'static, H> {
        let handle = find(self.0);
        Box::new(move || handle)
    }
}
