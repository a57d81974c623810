//! Counters that keep one count per actor and report the sum.

use crate::{ActorId, OpCrdt, StateCrdt, VectorClock};

/// A grow-only counter (Shapiro et al. 2011, "A comprehensive study of CRDTs", specification 6).
///
/// The counts are stored as a vector clock. Each actor increments only its own count, so the larger
/// of two counts for an actor is the more recent.
#[derive(Clone, Debug, Default)]
pub struct GCounter {
    counts: VectorClock,
}

impl GCounter {
    /// A counter at zero.
    ///
    /// ```
    /// assert_eq!(ex17::GCounter::new().read(), 0);
    /// ```
    pub fn new() -> Self {
        Self::default()
    }

    /// Increments the counter on behalf of `actor`.
    ///
    /// ```
    /// let mut visits = ex17::GCounter::new();
    /// visits.inc(1);
    /// assert_eq!(visits.read(), 1);
    /// ```
    pub fn inc(&mut self, actor: ActorId) {
        self.counts.inc(actor);
    }

    /// Returns the total of all increments observed by this replica.
    ///
    /// ```
    /// let mut visits = ex17::GCounter::new();
    /// visits.inc(1);
    /// visits.inc(2);
    /// assert_eq!(visits.read(), 2);
    /// ```
    pub fn read(&self) -> u64 {
        self.counts.counts().sum()
    }
}

impl StateCrdt for GCounter {
    /// Keeps the larger count of each actor.
    fn merge(&mut self, other: &Self) {
        self.counts.merge(&other.counts);
    }
}

impl OpCrdt for GCounter {
    /// An actor and its cumulative count, which includes all of its earlier increments.
    type Op = (ActorId, u64);

    /// Raises the actor's count to at least `count`.
    ///
    /// ```
    /// use ex17::{GCounter, OpCrdt};
    ///
    /// let mut visits = GCounter::new();
    /// visits.apply((1, 2));
    /// visits.apply((1, 1));
    /// assert_eq!(visits.read(), 2);
    /// ```
    fn apply(&mut self, (actor, count): (ActorId, u64)) {
        self.counts.raise(actor, count);
    }
}

/// A counter that tracks increments and decrements in two separate [`GCounter`]s.
#[derive(Clone, Debug, Default)]
pub struct PNCounter {
    up: GCounter,
    down: GCounter,
}

impl PNCounter {
    /// A counter at zero.
    ///
    /// ```
    /// assert_eq!(ex17::PNCounter::new().read(), 0);
    /// ```
    pub fn new() -> Self {
        Self::default()
    }

    /// Increments the counter on behalf of `actor`.
    ///
    /// ```
    /// let mut stock = ex17::PNCounter::new();
    /// stock.inc(1);
    /// assert_eq!(stock.read(), 1);
    /// ```
    pub fn inc(&mut self, actor: ActorId) {
        self.up.inc(actor);
    }

    /// Decrements the counter on behalf of `actor`.
    ///
    /// ```
    /// let mut stock = ex17::PNCounter::new();
    /// stock.dec(1);
    /// assert_eq!(stock.read(), -1);
    /// ```
    pub fn dec(&mut self, actor: ActorId) {
        self.down.inc(actor);
    }

    /// Returns the observed increments minus the observed decrements.
    ///
    /// ```
    /// let mut stock = ex17::PNCounter::new();
    /// stock.inc(1);
    /// stock.dec(2);
    /// stock.dec(2);
    /// assert_eq!(stock.read(), -1);
    /// ```
    pub fn read(&self) -> i64 {
        self.up.read().wrapping_sub(self.down.read()).cast_signed()
    }
}

impl StateCrdt for PNCounter {
    /// Merges the increment and decrement counters separately.
    fn merge(&mut self, other: &Self) {
        self.up.merge(&other.up);
        self.down.merge(&other.down);
    }
}
