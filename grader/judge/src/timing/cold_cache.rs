//! Detects batches that were timed with cold CPU caches.
//!
//! In A B B A order each process runs two batches in a row. If the second is faster, the first was
//! still refilling the caches. That biases the ratio towards 1: lookups that are 3 times slower
//! measure 1.8 times slower while another process evicts the shared cache.

use std::time::Duration;

use super::Order;

/// The CPU times of the batches that one process ran.
#[derive(Default)]
struct Batches {
    /// The times of the batches that ran right after a batch of the other process.
    first: Vec<Duration>,
    /// The times of the batches that ran right after a batch of the same process.
    second: Vec<Duration>,
}

/// Detects timing with cold CPU caches, from the batch times of the baseline and of the submission
/// (the candidate).
#[derive(Default)]
pub(crate) struct ColdCacheDetector {
    baseline: Batches,
    candidate: Batches,
}

impl ColdCacheDetector {
    /// The speed-up above which the CPU caches count as cold. When a process runs two batches in a
    /// row, the speed-up is the fraction by which the second is faster. Up to 0.05 is normal. A
    /// speed-up of 0.1 to 0.35 means that the process's data had been evicted from the caches.
    const GAIN: f64 = 0.1;

    /// Records the CPU times of one batch of the baseline and one of the submission, which ran in
    /// `order`. The order alternates, so the process that ran first also ran last in the previous
    /// pair.
    pub(super) fn add(&mut self, order: Order, baseline: Duration, candidate: Duration) {
        match order {
            Order::BaselineFirst => {
                self.baseline.second.push(baseline);
                self.candidate.first.push(candidate);
            }
            Order::CandidateFirst => {
                self.candidate.second.push(candidate);
                self.baseline.first.push(baseline);
            }
        }
    }

    /// Whether either process was timed with cold caches.
    pub(crate) fn is_cold(&self) -> bool {
        self.baseline.is_cold() || self.candidate.is_cold()
    }
}

impl Batches {
    fn is_cold(&self) -> bool {
        match (median(&self.first), median(&self.second)) {
            (Some(first), Some(second)) => second < first.mul_f64(1.0 - ColdCacheDetector::GAIN),
            _ => false,
        }
    }
}

fn median(batches: &[Duration]) -> Option<Duration> {
    let mut sorted = batches.to_vec();
    sorted.sort_unstable();
    sorted.get(sorted.len() / 2).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each entry has the baseline's first and second batch, then the candidate's, in milliseconds.
    fn is_cold(pairs: &[[u64; 4]]) -> bool {
        let mut caches = ColdCacheDetector::default();
        let ms = Duration::from_millis;
        for [baseline_first, baseline_second, first, second] in pairs {
            caches.add(Order::BaselineFirst, ms(*baseline_second), ms(*first));
            caches.add(Order::CandidateFirst, ms(*baseline_first), ms(*second));
        }
        caches.is_cold()
    }

    #[test]
    fn a_second_batch_that_is_cheaper_shows_cold_caches_on_either_side() {
        assert!(is_cold(&[[100, 80, 300, 300]; 7]));
        assert!(is_cold(&[[100, 100, 300, 240]; 7]));
        assert!(!is_cold(&[[100, 97, 300, 290]; 7]));
        assert!(!is_cold(&[[100, 120, 300, 330]; 7]));
        assert!(!is_cold(&[]));
    }

    #[test]
    fn outliers_are_ignored() {
        let mut pairs = [[100, 100, 300, 300]; 7];
        pairs[..3].fill([900, 100, 900, 300]);
        assert!(!is_cold(&pairs));
    }
}
