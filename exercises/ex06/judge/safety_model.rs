//! The model behind the critical checks: which messages each group must still receive, and which it
//! must not receive again.
//!
//! It follows the submission's own receipts and deliveries, so batch sizes, error variants and the
//! numbering of offsets do not matter. It stops judging after a call whose effect is unspecified.

mod group;

use std::collections::{BTreeMap, BTreeSet};

use ex06_protocol::{Drained, Record, Response, Semantics, Slot, Step, topic};
use judge::Violation;

use crate::judge::consumer_model::Place;
use crate::judge::{Case, DAY_MS};
use group::Group;

/// The reason for which judging ends.
enum Stop {
    /// The expected and the actual outcome.
    Unsafe(String, String),
    Unspecified,
}

type Judged = Result<(), Stop>;

/// A published message.
struct Message {
    id: String,
    offset: u64,
    /// Whether its deliveries may stop at any time, because it expires or becomes a dead letter.
    may_vanish: bool,
}

type Logs = BTreeMap<Place, Vec<Message>>;

#[derive(Default)]
struct Topic {
    has_short_retention: bool,
    /// The partition of each key.
    homes: BTreeMap<u8, u32>,
}

#[derive(Default)]
struct History {
    /// Whether a held message may time out at any time.
    has_short_timeout: bool,
    /// Whether the broker's own retention is short.
    has_short_retention: bool,
    /// The number of messages that the driver has made.
    made: u32,
    /// The IDs that the script finds in a dead letter topic, at any step.
    dead_letters: BTreeSet<String>,
    /// The IDs of the messages that were refused as too large.
    oversized: BTreeSet<String>,
    topics: BTreeMap<String, Topic>,
    logs: Logs,
    groups: BTreeMap<Slot, Group>,
}

/// The property that no group loses a message, receives one out of order, or receives one again
/// without cause. A wrong delivery is reported as a violation of `rule`.
pub fn is_safe(case: &Case<'_>, rule: &str) -> Result<(), Violation> {
    let mut history = History::default();
    for (_, _, response) in case.steps() {
        if let Response::dead_letters(ids) = response {
            history.dead_letters.extend(ids.iter().cloned());
        }
    }

    for (at, step, response) in case.steps() {
        match history.take(step, response) {
            Ok(()) => {}
            Err(Stop::Unspecified) => break,
            Err(Stop::Unsafe(expected, actual)) => {
                let violation = Violation::new(at, expected, actual);
                return Err(match step {
                    Step::publish { .. } | Step::publish_old { .. } | Step::publish_batch { .. } => {
                        violation.rule("R2: keys keep their partition, and offsets are not reused.")
                    }
                    _ => violation.rule(rule),
                });
            }
        }
    }
    Ok(())
}

/// Returns the deliveries of all polls, in order.
pub fn records_of(drained: &Drained) -> impl Iterator<Item = &Record> {
    drained.polls.iter().flat_map(|(_, records, _)| records)
}

impl History {
    fn take(&mut self, step: &Step, response: &Response) -> Judged {
        match (step, response) {
            (
                Step::ack_timeout { .. }
                | Step::limit_unacked { .. }
                | Step::tight_limits {}
                | Step::short_retention {},
                _,
            ) => {
                *self = Self::default();
                self.has_short_timeout = matches!(step, Step::ack_timeout { .. } | Step::tight_limits {});
                self.has_short_retention = matches!(step, Step::short_retention {});
            }
            (Step::create { t, .. }, Response::create(Ok(()))) => self.create(*t, None),
            (Step::create_with { t, retention_ms, .. }, Response::create_with(Ok(()))) => {
                self.create(*t, *retention_ms)
            }
            (Step::delete { t }, Response::delete(Ok(()))) => {
                let name = topic(*t);
                self.topics.remove(&name);
                self.logs.retain(|(of, _), _| *of != name);
                self.groups.values_mut().for_each(|group| group.forget(&name));
            }
            (Step::publish { t, key }, Response::publish(receipt))
            | (Step::publish_old { t, key }, Response::publish_old(receipt)) => {
                let is_old = matches!(step, Step::publish_old { .. });
                return self.publish(*t, &[*key], receipt.as_ref().ok().map(std::slice::from_ref), is_old);
            }
            (_, Response::publish_sized(Ok(()))) => return Err(Stop::Unspecified),
            (_, Response::publish_sized(Err(_))) => {
                self.made += 1;
                self.oversized.insert(format!("m{}", self.made));
            }
            // Delivering a message that was refused loses and repeats none.
            (_, Response::drain(drained))
                if records_of(drained).any(|record| self.oversized.contains(&record.message)) =>
            {
                return Err(Stop::Unspecified);
            }
            (Step::publish_batch { t, keys }, Response::publish_batch(receipts)) => {
                return self.publish(*t, keys, receipts.as_deref().ok(), false);
            }
            (
                Step::join {
                    g,
                    c,
                    topics,
                    semantics,
                },
                Response::join(Ok(())),
            ) => self.join(*g, *c, topics, *semantics),
            (Step::wait {} | Step::cleanup {}, _) if self.has_short_timeout => {
                self.groups.values_mut().for_each(Group::time_out);
            }
            _ => return self.consume(step, response),
        }
        Ok(())
    }

    /// Applies a step of one group.
    fn consume(&mut self, step: &Step, response: &Response) -> Judged {
        let (Step::poll { g, .. }
        | Step::drain { g }
        | Step::acknowledge { g, .. }
        | Step::acknowledge_up_to { g, .. }
        | Step::acknowledge_first { g, .. }
        | Step::commit { g, .. }
        | Step::commit_first { g, .. }
        | Step::nack { g, .. }
        | Step::nack_nth { g, .. }
        | Step::leave { g, .. }
        | Step::rebalance { g }
        | Step::seek_back { g, .. }
        | Step::seek_beyond { g, .. }
        | Step::seek_to_beginning { g, .. }
        | Step::seek_to_end { g, .. }) = step
        else {
            return Ok(());
        };
        let (group, logs) = (self.groups.entry(*g).or_default(), &self.logs);
        group.has_short_timeout = self.has_short_timeout;
        let log = |t: &Slot, partition: &u8| {
            let place = (topic(*t), u32::from(*partition));
            (logs.get(&place).map_or(&[][..], Vec::as_slice), place)
        };
        match (step, response) {
            (Step::poll { c, .. }, Response::poll(Ok(records))) => group.deliver(*c, records, logs)?,
            (_, Response::drain(drained)) => {
                for (c, records, is_acknowledged) in &drained.polls {
                    group.deliver(*c, records, logs)?;
                    group.acknowledge_all(*c, *is_acknowledged);
                }
                if drained.is_complete {
                    group.require_all(logs)?;
                }
            }
            (Step::acknowledge { c, .. }, Response::acknowledge(result)) => group.acknowledge_all(*c, result.is_ok()),
            (Step::acknowledge_up_to { c, nth, .. }, Response::acknowledge_up_to(result)) => {
                group.acknowledge_nth(*c, *nth, result.is_ok(), false);
            }
            (Step::commit { c, nth, .. }, Response::commit(offset)) => {
                group.acknowledge_nth(*c, *nth, offset.is_some(), true);
            }
            (Step::acknowledge_first { c, .. } | Step::commit_first { c, .. }, _) if group.has_member(*c) => {
                return Err(Stop::Unspecified);
            }
            (Step::nack { c, .. }, Response::nack(result)) => group.reject_only(*c, result.is_ok()),
            (Step::nack_nth { c, nth, .. }, Response::nack_nth(result)) => group.reject_nth(*c, *nth, result.is_ok()),
            (_, Response::seek_beyond(Ok(()))) => return Err(Stop::Unspecified),
            (Step::leave { c, .. }, Response::leave(Err(_))) if group.has_member(*c) => return Err(Stop::Unspecified),
            (Step::leave { c, .. }, _) => group.leave(*c),
            (Step::rebalance { .. }, _) => group.disturb(),
            (
                Step::seek_back {
                    c, t, partition, back, ..
                },
                Response::seek_back(Ok(())),
            ) => {
                let (log, place) = log(t, partition);
                let offset = (log.len() as u64).saturating_sub(1 + u64::from(*back));
                group.seek(*c, place, log.partition_point(|message| message.offset < offset))?;
            }
            (Step::seek_to_beginning { c, t, partition, .. }, Response::seek_to_beginning(Ok(()))) => {
                group.seek(*c, log(t, partition).1, 0)?;
            }
            (Step::seek_to_end { c, t, partition, .. }, Response::seek_to_end(Ok(()))) => {
                let (log, place) = log(t, partition);
                group.seek(*c, place, log.len())?;
            }
            _ => {}
        }
        Ok(())
    }

    fn create(&mut self, t: Slot, retention_ms: Option<u64>) {
        let has_short_retention = retention_ms.map_or(self.has_short_retention, |millis| millis < DAY_MS);
        let homes = BTreeMap::new();
        self.topics.entry(topic(t)).or_insert(Topic {
            has_short_retention,
            homes,
        });
        // A new topic may cause a rebalance.
        self.groups.values_mut().for_each(Group::disturb);
    }

    fn join(&mut self, g: Slot, c: Slot, topics: &[Slot], semantics: Semantics) {
        let names = topics.iter().map(|t| topic(*t));
        let names = names.filter(|name| self.topics.contains_key(name)).collect();
        self.groups.entry(g).or_default().join(c, names, semantics);
    }

    fn publish(&mut self, t: Slot, keys: &[Option<u8>], receipts: Option<&[Record]>, is_old: bool) -> Judged {
        let (name, first) = (topic(t), self.made + 1);
        self.made += keys.len() as u32;
        let (topic, receipts) = match (self.topics.get_mut(&name), receipts) {
            (None, None) => return Ok(()),
            (Some(topic), Some(receipts)) if receipts.len() == keys.len() => (topic, receipts),
            _ => return Err(Stop::Unspecified),
        };
        for ((key, receipt), number) in keys.iter().zip(receipts).zip(first..) {
            let home = key.map(|key| *topic.homes.entry(key).or_insert(receipt.partition));
            if let Some(home) = home.filter(|home| *home != receipt.partition) {
                let expected = format!("partition {home}, like earlier messages with this key");
                return Err(Stop::Unsafe(expected, format!("{receipt:?}")));
            }
            let log = self.logs.entry((name.clone(), receipt.partition)).or_default();
            if let Some(last) = log.last().filter(|last| last.offset >= receipt.offset) {
                let expected = format!("an offset after {}, which {} has", last.offset, last.id);
                return Err(Stop::Unsafe(expected, format!("{receipt:?}")));
            }

            let id = format!("m{number}");
            let may_vanish = is_old || topic.has_short_retention || self.dead_letters.contains(&id);
            log.push(Message {
                id,
                offset: receipt.offset,
                may_vanish,
            });
        }
        Ok(())
    }
}
