//! The timers of a member, on virtual time.

use runner::collections::VecMap;

/// Deadlines by name, in milliseconds. A new timer replaces the timer of the same name.
#[derive(Default)]
pub(super) struct Timers(VecMap<String, u64>);

/// A timer that has expired.
pub(super) struct Expired {
    pub(super) deadline: u64,
    pub(super) name: String,
}

impl Timers {
    pub(super) fn start(&mut self, name: String, deadline: u64) {
        self.0.insert(name, deadline);
    }

    /// Returns the earliest deadline, or `u64::MAX` if no timer is running.
    pub(super) fn next_deadline(&self) -> u64 {
        self.0.values().copied().min().unwrap_or(u64::MAX)
    }

    /// Removes and returns the earliest timer, if it has expired by `now`.
    pub(super) fn pop_expired(&mut self, now: u64) -> Option<Expired> {
        let (deadline, name) = self.0.iter().map(|(name, deadline)| (*deadline, name)).min()?;
        if deadline > now {
            return None;
        }

        let name = name.clone();
        self.0.remove(&name);
        Some(Expired { deadline, name })
    }
}
