//! The timers of a member, on virtual time.

use super::clock::Clock;
use ex04::{GossipAction, GossipProtocol};
use std::time::Duration;

/// The deadline, in milliseconds, and the name of each running timer.
#[derive(Default)]
pub(super) struct Timers(Vec<(u64, String)>);

/// A timer that has expired.
pub(super) struct Expired {
    pub(super) deadline: u64,
    pub(super) name: String,
}

impl Expired {
    /// Calls `handle_timer`. This is a separate function, so that rounds still compile if the
    /// submission lacks that method.
    pub(super) fn fire(&self, member: &mut GossipProtocol) -> Vec<GossipAction> {
        member.handle_timer(&self.name)
    }
}

impl Timers {
    pub(super) fn start(&mut self, name: String, delay: Duration, clock: Clock) {
        if clock.discards_timers {
            return;
        }

        self.0.retain(|(_, other)| clock.fires_every_timer || *other != name);
        self.0.push((clock.deadline(delay), name));
    }

    /// Returns the earliest deadline, or `u64::MAX` if no timer is running.
    pub(super) fn next_deadline(&self) -> u64 {
        self.0.iter().min().map_or(u64::MAX, |(deadline, _)| *deadline)
    }

    /// Removes and returns the earliest timer, if it has expired by `now`.
    pub(super) fn pop_expired(&mut self, now: u64) -> Option<Expired> {
        let earliest = (0..self.0.len()).min_by_key(|&index| &self.0[index])?;
        if self.next_deadline() > now {
            return None;
        }

        let (deadline, name) = self.0.swap_remove(earliest);
        Some(Expired { deadline, name })
    }
}
