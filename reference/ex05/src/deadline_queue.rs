//! A priority queue of lock deadlines.

use std::collections::BTreeMap;
use std::time::Instant;

use crate::{FencingToken, LockId};

/// Lock IDs ordered by deadline. The unique fencing token distinguishes equal deadlines.
#[derive(Debug, Default)]
pub(crate) struct DeadlineQueue {
    appointments: BTreeMap<(Instant, FencingToken), LockId>,
}

impl DeadlineQueue {
    pub(crate) fn schedule(&mut self, at: Instant, token: FencingToken, lock_id: &LockId) {
        self.appointments.insert((at, token), lock_id.clone());
    }

    pub(crate) fn cancel(&mut self, at: Instant, token: FencingToken) {
        self.appointments.remove(&(at, token));
    }

    /// Removes the earliest entry and returns its lock ID, if it is due at `now`.
    pub(crate) fn next_due(&mut self, now: Instant) -> Option<LockId> {
        let first = self.appointments.first_entry()?;
        let (at, _) = first.key();
        (*at <= now).then(|| first.remove())
    }

    pub(crate) fn len(&self) -> usize {
        self.appointments.len()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn appointments_come_in_order_and_not_before_their_time() {
        let (start, second) = (Instant::now(), Duration::from_secs(1));
        let mut deadline_queue = DeadlineQueue::default();
        deadline_queue.schedule(start + second * 2, FencingToken(1), &"late".to_owned());
        deadline_queue.schedule(start + second, FencingToken(2), &"early".to_owned());
        deadline_queue.schedule(start + second, FencingToken(3), &"cancelled".to_owned());
        deadline_queue.cancel(start + second, FencingToken(3));

        assert_eq!(deadline_queue.next_due(start), None);
        assert_eq!(deadline_queue.next_due(start + second).as_deref(), Some("early"));
        assert_eq!(deadline_queue.next_due(start + second), None);
        assert_eq!(deadline_queue.next_due(start + second * 3).as_deref(), Some("late"));
        assert_eq!(deadline_queue.len(), 0);
    }
}
