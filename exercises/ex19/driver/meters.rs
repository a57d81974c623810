//! Meters and their instruments.

use ex19::{Counter, Histogram, Meter};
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
    meters: VecMap<u8, Meter>,
    counters: VecMap<(u8, String), Counter>,
    histograms: VecMap<(u8, String), Histogram>,
}

impl Meters {
    fn runtime(&mut self) -> &Runtime {
        self.runtime.get_or_insert_with(|| Runtime::new(Flavor::Paused))
    }

    fn meter(&mut self, meter: u8) -> &Meter {
        self.meters.entry(meter).or_insert_with(new_meter)
    }

    /// Returns a new handle to a counter, and keeps the handle if it is the first.
    fn counter(&mut self, meter: u8, name: &str) -> Counter {
        let handle = self.meter(meter).counter(name);
        let key = (meter, name.to_owned());
        self.counters.entry(key).or_insert_with(|| handle.clone());
        handle
    }

    /// Returns a new handle to a histogram, and keeps the handle if it is the first.
    fn histogram(&mut self, meter: u8, name: &str) -> Histogram {
        let handle = self.meter(meter).histogram(name);
        let key = (meter, name.to_owned());
        self.histograms.entry(key).or_insert_with(|| handle.clone());
        handle
    }

    pub(super) fn drop_handles(&mut self) {
        self.counters.clear();
        self.histograms.clear();
    }

    pub(super) fn add(&mut self, meter: u8, name: &str, value: i64) {
        let counter = self.counter(meter, name);
        self.runtime().block_on(async { counter.add(value).await });
    }

    /// Looks a counter up again, and then reads the counter through its first handle.
    pub(super) fn count(&mut self, meter: u8, name: &str) -> i64 {
        // A lookup that replaces the counter would leave the first handle with an old sum.
        self.counter(meter, name);
        let first_handle = self.counters[&(meter, name.to_owned())].clone();
        self.runtime().block_on(async { first_handle.get().await })
    }

    pub(super) fn record(&mut self, meter: u8, name: &str, value: f64) {
        let histogram = self.histogram(meter, name);
        self.runtime().block_on(async { histogram.record(value).await });
    }

    /// Looks a histogram up again, and then reads its values through its first handle. Returns the
    /// values sorted.
    pub(super) fn values(&mut self, meter: u8, name: &str) -> Vec<f64> {
        self.histogram(meter, name);
        let first_handle = self.histograms[&(meter, name.to_owned())].clone();

        let mut values: Vec<f64> = self.runtime().block_on(async { first_handle.values().await });
        sort_by(&mut values, f64::total_cmp);
        values
    }

    pub(super) fn percentile(&mut self, meter: u8, name: &str, percent: f64) -> Option<f64> {
        let histogram = self.histogram(meter, name);
        self.runtime().block_on(async { histogram.percentile(percent).await })
    }

    /// Returns the runtime and meter 0.
    fn runtime_and_meter(&mut self) -> (&Runtime, &Meter) {
        let runtime = self.runtime.get_or_insert_with(|| Runtime::new(Flavor::Paused));
        (runtime, self.meters.entry(0).or_insert_with(new_meter))
    }

    /// Looks up the counter `a` and adds to it, on two threads.
    pub(super) fn race_additions(&mut self, first: i64, second: i64, schedule: Schedule) -> Raced<()> {
        let (runtime, meter) = self.runtime_and_meter();

        // The lookups are part of the race, because both threads may create the counter.
        let first_lookup = Shared(meter).lookup(|meter| meter.counter("a"));
        let second_lookup = Shared(meter).lookup(|meter| meter.counter("a"));

        let add_first = move || async move { first_lookup().add(first).await };
        let add_second = move || async move { second_lookup().add(second).await };
        runtime.race(schedule, add_first, add_second)
    }

    /// Adds `value` to the counter `a` while another thread reads the counter. Only the reading
    /// thread has a result.
    pub(super) fn race_count(&mut self, value: i64, schedule: Schedule) -> Raced<Option<i64>> {
        let counter = &self.counter(0, "a");
        let add = || async move {
            counter.add(value).await;
            None
        };
        let read = || async move { Some(counter.get().await) };
        self.runtime().race(schedule, add, read)
    }

    /// Looks up the histogram `a` and records in it, on two threads.
    pub(super) fn race_records(&mut self, first: f64, second: f64, schedule: Schedule) -> Raced<()> {
        let (runtime, meter) = self.runtime_and_meter();
        let first_lookup = Shared(meter).lookup(|meter| meter.histogram("a"));
        let second_lookup = Shared(meter).lookup(|meter| meter.histogram("a"));

        let record_first = move || async move { first_lookup().record(first).await };
        let record_second = move || async move { second_lookup().record(second).await };
        runtime.race(schedule, record_first, record_second)
    }

    /// Records `value` in the histogram `a` while another thread reads the values.
    pub(super) fn race_values(&mut self, value: f64, schedule: Schedule) -> Raced<()> {
        let histogram = &self.histogram(0, "a");
        let read = || async move {
            histogram.values().await;
        };
        self.runtime().race(schedule, || histogram.record(value), read)
    }

    /// Records `value` in the histogram `a` while another thread computes the median.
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
    /// Postpones `find` until the returned function is called, which happens during the race.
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
    /// Calls `find` at once. The returned function only hands over the handle.
    fn lookup<H: Send + 'static>(&self, find: fn(&M) -> H) -> Lookup<'static, H> {
        let handle = find(self.0);
        Box::new(move || handle)
    }
}
