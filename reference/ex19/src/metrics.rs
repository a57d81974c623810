//! Counters and histograms.
//!
//! An instrument is looked up by name once. Updates then go through its handle without locking the
//! meter's table.

use std::collections::HashMap;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A registry of instruments. Lookups of the same name return handles to the same instrument.
pub struct Meter {
    counters: Mutex<HashMap<String, Counter>>,
    histograms: Mutex<HashMap<String, Histogram>>,
}

impl Meter {
    /// Creates an empty meter. The name is unused because metrics are not exported here.
    #[must_use]
    pub fn new(_name: &str) -> Self {
        Self {
            counters: Mutex::default(),
            histograms: Mutex::default(),
        }
    }

    /// Returns the counter called `name`, creating it if needed.
    #[must_use]
    pub fn counter(&self, name: &str) -> Counter {
        lock(&self.counters).entry(name.to_owned()).or_default().clone()
    }

    /// Returns the histogram called `name`, creating it if needed.
    #[must_use]
    pub fn histogram(&self, name: &str) -> Histogram {
        lock(&self.histograms).entry(name.to_owned()).or_default().clone()
    }
}

/// A sum.
#[derive(Clone, Default)]
pub struct Counter {
    sum: Arc<AtomicI64>,
}

impl Counter {
    /// Adds `value`.
    pub async fn add(&self, value: i64) {
        // `Relaxed` is enough: the sum does not synchronize any other data.
        let more = |sum: i64| Some(sum.saturating_add(value));
        let _ = self.sum.fetch_update(Ordering::Relaxed, Ordering::Relaxed, more);
    }

    /// The sum.
    pub async fn get(&self) -> i64 {
        self.sum.load(Ordering::Relaxed)
    }
}

/// Records a distribution of values.
#[derive(Clone, Default)]
pub struct Histogram {
    values: Arc<Mutex<Vec<f64>>>,
}

impl Histogram {
    /// Records a value.
    pub async fn record(&self, value: f64) {
        lock(&self.values).push(value);
    }

    /// All values, in the order in which they were recorded.
    pub async fn values(&self) -> Vec<f64> {
        self.snapshot()
    }

    fn snapshot(&self) -> Vec<f64> {
        lock(&self.values).clone()
    }

    /// Returns the nearest-rank percentile: the smallest value that is greater than or equal to at
    /// least `p` percent of the values. Returns `None` if the histogram is empty.
    pub async fn percentile(&self, p: f64) -> Option<f64> {
        let mut values = self.snapshot();
        values.sort_by(f64::total_cmp);
        let last = values.len().checked_sub(1)?;
        // The cast saturates, so a negative `p` selects the smallest value.
        let rank = (p * values.len() as f64 / 100.0).ceil() as usize;
        Some(values[rank.saturating_sub(1).min(last)])
    }
}

/// Locks `mutex`, ignoring poisoning: a panic cannot leave the data inconsistent.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_percentile_is_a_value_by_its_rank() {
        let histogram = Meter::new("m").histogram("h");
        assert_eq!(histogram.percentile(50.0).await, None);
        for value in [2.0, 1.0] {
            histogram.record(value).await;
        }
        for (p, value) in [(0.0, 1.0), (50.0, 1.0), (51.0, 2.0), (100.0, 2.0)] {
            assert_eq!(histogram.percentile(p).await, Some(value), "{p} %");
        }
    }
}
