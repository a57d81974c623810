//! A group's delivery state in one partition.
//!
//! A delivered message is *settled* (committed), *in flight* (awaiting acknowledgement) or
//! *returned* (awaiting redelivery).
//!
//! ```text
//! offsets   0 1 2 3 4 5 6 7 8 9
//!           s s s f r f f . . .     s settled, f in flight, r returned
//!                 ^       ^
//!         committed       next
//! ```
//!
//! The caller supplies the current time.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use crate::log::Log;
use crate::{DeliverySemantics, Offset};

/// The number of rejections after which a message goes to the dead-letter topic.
const MAX_REJECTIONS: u32 = 5;

/// A group's delivery state in one partition.
#[derive(Debug, Default)]
pub(crate) struct Cursor {
    /// The offset at which reading resumes when the partition is reassigned.
    committed: Offset,
    /// The first offset not yet delivered to the current consumer.
    next: Offset,
    /// Unacknowledged offsets and their acknowledgement deadlines.
    in_flight: BTreeMap<Offset, Instant>,
    /// Deadlines in chronological order. Entries that no longer match `in_flight` are ignored.
    deadlines: VecDeque<(Instant, Offset)>,
    /// Offsets awaiting redelivery.
    returned: BTreeSet<Offset>,
    /// The rejection count of each unacknowledged offset.
    refusals: BTreeMap<Offset, u32>,
    /// Offsets sent to the dead-letter topic.
    dead_lettered: BTreeSet<Offset>,
}

/// The result of rejecting a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Refused {
    /// The message was not in flight, so nothing changed.
    Ignored,
    /// The message will be redelivered.
    Returned,
    /// The message reached the rejection limit.
    TooOften,
}

impl Cursor {
    pub(crate) fn committed(&self) -> Offset {
        self.committed
    }

    /// Returns the number of in-flight messages.
    pub(crate) fn unacked(&self) -> usize {
        self.in_flight.len()
    }

    /// Queues messages for redelivery if their acknowledgement deadline has passed.
    pub(crate) fn expire(&mut self, now: Instant) {
        while let Some((deadline, offset)) = self.deadlines.pop_front_if(|(deadline, _)| *deadline <= now) {
            if self.in_flight.get(&offset) == Some(&deadline) {
                self.in_flight.remove(&offset);
                self.returned.insert(offset);
            }
        }
    }

    /// Returns up to `max` offsets to deliver, in order, with redeliveries first.
    ///
    /// `AtMostOnce` commits them immediately. Otherwise they must be acknowledged before
    /// `now + patience`.
    pub(crate) fn deliver(
        &mut self,
        log: &Log,
        max: usize,
        semantics: DeliverySemantics,
        (now, ack_timeout): (Instant, Duration),
    ) -> Vec<Offset> {
        let mut delivered = Vec::new();
        while delivered.len() < max
            && let Some(offset) = self.advance(log)
        {
            if semantics == DeliverySemantics::AtMostOnce {
                self.committed = self.committed.max(offset + 1);
            } else {
                let deadline = now + ack_timeout;
                self.in_flight.insert(offset, deadline);
                self.deadlines.push_back((deadline, offset));
            }
            delivered.push(offset);
        }
        debug_assert!(delivered.is_sorted(), "what is returned is older than what is new");
        delivered
    }

    /// Takes the next offset to deliver, if any.
    fn advance(&mut self, log: &Log) -> Option<Offset> {
        while let Some(offset) = self.returned.pop_first() {
            if log.first() <= offset {
                return Some(offset);
            }
        }
        self.next = self.next.max(log.first());
        while self.dead_lettered.contains(&self.next) {
            self.next += 1;
        }
        let offset = self.next;
        (offset < log.end()).then(|| {
            self.next += 1;
            offset
        })
    }

    /// Acknowledges all messages up to and including `offset`. Does nothing if `offset` has not
    /// been delivered.
    pub(crate) fn acknowledge(&mut self, offset: Offset) {
        let Some(settled) = offset.checked_add(1).filter(|settled| *settled <= self.next) else {
            return;
        };
        self.committed = self.committed.max(settled);
        self.in_flight = self.in_flight.split_off(&settled);
        self.returned = self.returned.split_off(&settled);
        self.refusals = self.refusals.split_off(&settled);
    }

    /// Counts a rejection and queues the message for redelivery.
    pub(crate) fn refuse(&mut self, offset: Offset) -> Refused {
        if self.in_flight.remove(&offset).is_none() {
            return Refused::Ignored;
        }
        self.returned.insert(offset);
        let refusals = self.refusals.entry(offset).or_default();
        *refusals += 1;
        if *refusals < MAX_REJECTIONS {
            Refused::Returned
        } else {
            Refused::TooOften
        }
    }

    /// Excludes a message from future deliveries.
    pub(crate) fn mark_dead_lettered(&mut self, offset: Offset) {
        self.returned.remove(&offset);
        self.dead_lettered.insert(offset);
    }

    /// Sets the committed offset.
    pub(crate) fn commit(&mut self, offset: Offset) {
        self.committed = offset;
    }

    /// Moves the read position to `offset` and clears in-flight messages and pending redeliveries.
    pub(crate) fn seek(&mut self, offset: Offset) {
        self.in_flight.clear();
        self.deadlines.clear();
        self.returned.clear();
        self.next = offset;
    }

    /// Resets the read position to the committed offset when the partition is reassigned.
    pub(crate) fn rewind_to_committed(&mut self) {
        self.seek(self.committed);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;
    use crate::Message;

    const ACK_TIMEOUT: Duration = Duration::from_secs(30);

    fn log(messages: usize) -> Log {
        let mut log = Log::default();
        for _ in 0..messages {
            log.append(Message {
                id: String::new(),
                key: None,
                payload: Vec::new(),
                headers: HashMap::new(),
                timestamp: Instant::now(),
            });
        }
        log
    }

    #[test]
    fn what_is_late_comes_again_and_first() {
        let (log, start) = (log(4), Instant::now());
        let mut cursor = Cursor::default();
        let deliver = |cursor: &mut Cursor, max, seconds| {
            let now = start + Duration::from_secs(seconds);
            cursor.expire(now);
            cursor.deliver(&log, max, DeliverySemantics::AtLeastOnce, (now, ACK_TIMEOUT))
        };
        assert_eq!(deliver(&mut cursor, 2, 0), [0, 1]);
        cursor.acknowledge(0);
        assert_eq!(deliver(&mut cursor, 1, 29), [2]);
        assert_eq!(deliver(&mut cursor, 9, 30), [1, 3]);
        assert_eq!(deliver(&mut cursor, 9, 59), [2]);
        assert_eq!(deliver(&mut cursor, 9, 60), [1, 3]);
    }

    #[test]
    fn an_end_of_time_that_was_put_off_means_nothing() {
        let (log, start) = (log(1), Instant::now());
        let mut cursor = Cursor::default();
        let late = start + ACK_TIMEOUT / 2;
        cursor.deliver(&log, 1, DeliverySemantics::AtLeastOnce, (start, ACK_TIMEOUT));
        assert_eq!(cursor.refuse(0), Refused::Returned);
        cursor.deliver(&log, 1, DeliverySemantics::AtLeastOnce, (late, ACK_TIMEOUT));
        cursor.expire(start + ACK_TIMEOUT);
        assert_eq!(cursor.unacked(), 1);
        cursor.expire(late + ACK_TIMEOUT);
        assert_eq!(cursor.unacked(), 0);
    }

    #[test]
    fn an_old_acknowledgement_takes_nothing_back() {
        let (log, now) = (log(3), Instant::now());
        let mut cursor = Cursor::default();
        cursor.deliver(&log, 3, DeliverySemantics::AtLeastOnce, (now, ACK_TIMEOUT));
        cursor.acknowledge(2);
        cursor.acknowledge(0);
        assert_eq!(cursor.committed(), 3);
    }
}
