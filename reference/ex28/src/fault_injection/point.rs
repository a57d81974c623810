//! One fail point.

use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// When a point fires.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Mode {
    /// Never.
    Off,
    /// Always.
    On,
    /// Fires this many more times.
    Times(u32),
    /// With this probability.
    Chance(f64),
}

/// A handle to a fail point. Clones share its state, including across threads.
#[derive(Clone)]
pub struct FailPoint {
    mode: Arc<Mutex<Mode>>,
}

/// Returns a random number in `[0, 1)`, relying on each `RandomState` having different keys.
fn random() -> f64 {
    // Keep 53 bits, the precision of an `f64`.
    (RandomState::new().hash_one(()) >> 11) as f64 / (1_u64 << 53) as f64
}

impl FailPoint {
    /// Creates a disabled fail point.
    pub(crate) fn new() -> Self {
        Self {
            mode: Arc::new(Mutex::new(Mode::Off)),
        }
    }

    fn mode(&self) -> MutexGuard<'_, Mode> {
        self.mode.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Changes when it fires.
    pub(crate) fn set(&self, mode: Mode) {
        *self.mode() = mode;
    }

    /// Whether it can fire.
    #[must_use]
    pub fn is_enabled(&self) -> bool {
        match *self.mode() {
            Mode::Off => false,
            Mode::On => true,
            Mode::Times(left) => left > 0,
            Mode::Chance(probability) => probability > 0.0,
        }
    }

    /// Returns whether the point fires on this call, and decrements its remaining count if it has
    /// one.
    #[must_use]
    pub fn fires(&self) -> bool {
        let mut mode = self.mode();
        match *mode {
            Mode::Off => false,
            Mode::On => true,
            Mode::Times(left) => {
                *mode = Mode::Times(left.saturating_sub(1));
                left > 0
            }
            Mode::Chance(probability) => random() < probability,
        }
    }
}
