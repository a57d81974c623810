//! Detection of partitions that receive a disproportionate share of accesses.

use std::collections::BTreeMap;

/// Counts accesses, and tells which partitions have too many of them.
pub struct HotSpotDetector {
    accesses: BTreeMap<u32, u64>,
    threshold_ratio: f64,
}

impl HotSpotDetector {
    /// Creates a detector that flags partitions with more than `threshold_ratio` times the mean
    /// access count. The mean covers only partitions that were accessed.
    #[must_use]
    pub fn new(threshold_ratio: f64) -> Self {
        Self {
            accesses: BTreeMap::new(),
            threshold_ratio,
        }
    }

    /// Counts an access.
    pub fn record_access(&mut self, partition: u32) {
        *self.accesses.entry(partition).or_default() += 1;
    }

    /// Returns the IDs of the hot partitions, in ascending order.
    #[must_use]
    pub fn detect_hot_spots(&self) -> Vec<u32> {
        let total: u64 = self.accesses.values().sum();
        let partitions = self.accesses.len().max(1);
        let threshold = total as f64 / partitions as f64 * self.threshold_ratio;
        let hot = self.accesses.iter().filter(|(_, count)| **count as f64 > threshold);
        hot.map(|(partition, _)| *partition).collect()
    }
}
