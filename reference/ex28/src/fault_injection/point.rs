//! One fail point.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// A handle to a fail point. Clones share its state, including across threads.
#[derive(Clone, Default)]
pub struct FailPoint {
    enabled: Arc<AtomicBool>,
}

impl FailPoint {
    pub(crate) fn set(&self, enabled: bool) {
        self.enabled.store(enabled, Ordering::SeqCst);
    }

    /// Returns whether the point fires.
    #[must_use]
    pub fn is_enabled(&self) -> bool {
        self.enabled.load(Ordering::SeqCst)
    }
}
