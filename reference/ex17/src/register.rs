//! A multi-value register.

use crate::{StateCrdt, VectorClock};

/// A register that keeps all concurrent writes for the reader to resolve (Shapiro et al. 2011, "A
/// comprehensive study of CRDTs", specification 10).
///
/// The caller builds each write's clock by merging the clocks of the values it has read and
/// incrementing its own entry. A write replaces all writes that happen before it. Distinct writes
/// must have distinct clocks.
#[derive(Clone, Debug)]
pub struct MVReg<T: Clone> {
    /// The latest writes, whose clocks are pairwise concurrent.
    values: Vec<(T, VectorClock)>,
}

impl<T: Clone> MVReg<T> {
    /// Creates an empty register.
    ///
    /// ```
    /// assert!(ex17::MVReg::<u32>::new().read().is_empty());
    /// ```
    pub fn new() -> Self {
        Self { values: Vec::new() }
    }

    /// Records a write, replacing those that happen before it. Ignores the write if the register
    /// already has one with an equal or later clock.
    ///
    /// ```
    /// use ex17::{MVReg, VectorClock};
    ///
    /// let (mut first, mut concurrent) = (VectorClock::new(), VectorClock::new());
    /// first.inc(1);
    /// concurrent.inc(2);
    /// let mut later = first.clone();
    /// later.inc(1);
    ///
    /// let mut title = MVReg::new();
    /// title.set("draft", first);
    /// title.set("essay", concurrent);
    /// title.set("novel", later);
    /// assert_eq!(title.read().len(), 2);
    /// ```
    pub fn set(&mut self, value: T, clock: VectorClock) {
        let is_late = |seen: &VectorClock| clock == *seen || clock.happens_before(seen);
        if self.values.iter().any(|(_, seen)| is_late(seen)) {
            return;
        }
        self.values.retain(|(_, seen)| !seen.happens_before(&clock));
        self.values.push((value, clock));
    }

    /// Returns the current values in arbitrary order. There are several after concurrent writes.
    ///
    /// ```
    /// use ex17::{MVReg, VectorClock};
    ///
    /// let mut clock = VectorClock::new();
    /// clock.inc(1);
    /// let mut title = MVReg::new();
    /// title.set("draft", clock);
    /// assert_eq!(title.read(), [&"draft"]);
    /// ```
    pub fn read(&self) -> Vec<&T> {
        self.values.iter().map(|(value, _)| value).collect()
    }
}

impl<T: Clone> Default for MVReg<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Clone> StateCrdt for MVReg<T> {
    /// Applies each write stored in `other`.
    fn merge(&mut self, other: &Self) {
        for (value, clock) in &other.values {
            self.set(value.clone(), clock.clone());
        }
    }
}
