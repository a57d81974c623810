//! The timers of a member, on virtual time.

use runner::collections::VecMap;

/// Deadlines by name. A new timer replaces the one of the same name.
#[derive(Default)]
pub(super) struct Timers(VecMap<String, u64>);

impl Timers {
    pub(super) fn start(&mut self, name: String, at: u64) {
        self.0.insert(name, at);
    }

    pub(super) fn deadline(&self, name: &str) -> Option<u64> {
        self.0.get(name).copied()
    }

    /// Removes and returns the earliest timer, if it has expired by `now`.
    pub(super) fn due(&mut self, now: u64) -> Option<(u64, String)> {
        let (at, name) = self.0.iter().map(|(name, at)| (*at, name)).min()?;
        let due = (at, name.clone());
        (at <= now).then(|| {
            self.0.remove(&due.1);
            due
        })
    }
}
