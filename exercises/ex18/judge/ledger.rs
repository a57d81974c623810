//! What Kafka owes: the script replayed on logs and positions.
//!
//! It believes `send` where a message went, and asks that each group gets each partition in order, each message once. Where a group
//! begins is open in a few cases, named below; then nothing is asked of its place in that topic.

use std::collections::{BTreeMap, BTreeSet};

use ex18_protocol::{Record, Reset, Response, Slot, Step, name};
use judge::Violation;

use crate::judge::Case;

/// Each answer is one of those that the contract allows.
pub fn follows_the_logs(case: &Case<'_>) -> Result<(), Violation> {
    replay(case).map(drop)
}

/// The same, and in the end each group has got everything. For scripts that end with everybody polling all there is.
pub fn follows_the_logs_to_the_end(case: &Case<'_>) -> Result<(), Violation> {
    let ledger = replay(case)?;
    let last = case.steps().count().saturating_sub(1);
    match ledger.consumers.values().find_map(|consumer| ledger.unread(consumer)) {
        Some(text) => Err(Violation::at(
            last,
            format!("{text} and was delivered to no member of its group"),
        )),
        None => Ok(()),
    }
}

fn replay(case: &Case<'_>) -> Result<Ledger, Violation> {
    let mut ledger = Ledger::default();
    for (at, step, seen) in case.steps() {
        ledger.apply(step, seen).map_err(|text| Violation::at(at, text))?;
    }
    Ok(ledger)
}

/// Whose position it is.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Named(Slot),
    /// A consumer without a group, by the number of its creation.
    Alone(usize),
}

#[derive(Debug, Clone)]
struct Consumer {
    group: Group,
    reset: Reset,
    topics: BTreeSet<Slot>,
    /// What it read once, and not always since.
    before: BTreeSet<Slot>,
}

/// A group's place in a topic.
#[derive(Debug, Default)]
struct Place {
    next: BTreeMap<i64, usize>,
    /// Where it began, and whether it got anything since.
    begun: Option<Reset>,
    delivered: bool,
    /// Nothing can be asked.
    open: bool,
}

#[derive(Debug, Default)]
struct Ledger {
    partitions: BTreeMap<Slot, i64>,
    logs: BTreeMap<Slot, BTreeMap<i64, Vec<String>>>,
    consumers: BTreeMap<Slot, Consumer>,
    places: BTreeMap<(Group, Slot), Place>,
    made: usize,
}

impl Ledger {
    fn apply(&mut self, step: &Step, seen: &Response) -> Result<(), String> {
        match (step, seen) {
            (Step::create { t, partitions }, Response::create(true)) => {
                self.partitions.entry(*t).or_insert(i64::from(*partitions));
            }
            (Step::send { t, .. }, Response::send(sent)) => self.sent(*t, sent.as_ref())?,
            (
                Step::join {
                    c,
                    group,
                    reset,
                    topics,
                },
                Response::join(record),
            ) => {
                self.made += 1;
                let group = group.map_or(Group::Alone(self.made), Group::Named);
                let consumer = Consumer {
                    group,
                    reset: *reset,
                    topics: BTreeSet::new(),
                    before: BTreeSet::new(),
                };
                self.consumers.insert(*c, consumer);
                let known = |t: &Slot| *reset == Reset::Earliest || self.partitions.contains_key(t);
                let topics = topics.iter().copied().filter(known).collect();
                self.subscribe(*c, topics);
                match record {
                    Some(record) => self.got(*c, record)?,
                    None if *reset == Reset::Latest => self.got_nothing(*c)?,
                    None => {}
                }
            }
            (Step::subscribe { c, topics }, _) => self.subscribe(*c, topics.iter().copied().collect()),
            (Step::leave { c }, _) => {
                self.consumers.remove(c);
            }
            (Step::poll { c }, Response::poll(record)) => match record {
                Some(record) => self.got(*c, record)?,
                None => self.got_nothing(*c)?,
            },
            (Step::poll_all { c, most }, Response::poll_all(records)) => {
                records.iter().try_for_each(|record| self.got(*c, record))?;
                if records.len() < usize::from(*most) {
                    self.got_nothing(*c)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn sent(&mut self, t: Slot, sent: Option<&Record>) -> Result<(), String> {
        let Some(sent) = sent else {
            return Err("a message must be accepted, by a new topic too".to_owned());
        };
        let partitions = *self.partitions.entry(t).or_insert(1);
        if !(0..partitions).contains(&sent.partition) {
            return Err(format!("the topic has {partitions} partition(s), counted from 0"));
        }
        let log = self.logs.entry(t).or_default().entry(sent.partition).or_default();
        if sent.offset != log.len() as i64 {
            return Err(format!("the next offset of this partition is {}", log.len()));
        }
        log.push(sent.message.clone());
        Ok(())
    }

    fn subscribe(&mut self, c: Slot, topics: BTreeSet<Slot>) {
        let Some(consumer) = self.consumers.get_mut(&c) else {
            return;
        };
        for t in topics.difference(&consumer.topics) {
            let place = self.places.entry((consumer.group.clone(), *t)).or_default();
            // Whoever reads alone may have forgotten where it was.
            place.open |= consumer.before.contains(t) && matches!(consumer.group, Group::Alone(_));
            match place.begun {
                // A group that got nothing may have no position, and begin now.
                Some(begun) => {
                    let at_the_end = begun == Reset::Latest || consumer.reset == Reset::Latest;
                    place.open |= at_the_end && !place.delivered;
                }
                None => {
                    if consumer.reset == Reset::Latest {
                        let logs = self.logs.get(t).into_iter().flatten();
                        place.next = logs.map(|(partition, log)| (*partition, log.len())).collect();
                    }
                    place.begun = Some(consumer.reset);
                }
            }
        }
        consumer.before.extend(&consumer.topics);
        consumer.topics = topics;
    }

    fn got(&mut self, c: Slot, record: &Record) -> Result<(), String> {
        let Some(consumer) = self.consumers.get(&c) else {
            return Ok(());
        };
        let Some(t) = consumer.topics.iter().find(|t| name('t', **t) == record.topic) else {
            return Err(format!("it does not read a topic `{}`", record.topic));
        };
        let log = self.logs.get(t).and_then(|logs| logs.get(&record.partition));
        let sent = log.and_then(|log| log.get(usize::try_from(record.offset).ok()?));
        if sent != Some(&record.message) {
            let sent = sent.map_or("nothing", String::as_str);
            return Err(format!("`send` put {sent} there"));
        }
        let place = self.places.entry((consumer.group.clone(), *t)).or_default();
        place.delivered = true;
        let next = place.next.entry(record.partition).or_default();
        if !place.open && *next as i64 != record.offset {
            let (partition, topic) = (record.partition, &record.topic);
            return Err(format!(
                "offset {next} of partition {partition} of `{topic}` is next for this group"
            ));
        }
        *next = record.offset as usize + 1;
        Ok(())
    }

    /// Whoever has its group for itself must get what there is.
    fn got_nothing(&self, c: Slot) -> Result<(), String> {
        let Some(consumer) = self.consumers.get(&c) else {
            return Ok(());
        };
        let members = self.consumers.values().filter(|other| other.group == consumer.group);
        if members.count() > 1 {
            return Ok(());
        }
        match self.unread(consumer) {
            Some(text) => Err(format!("{text} and is for this consumer")),
            None => Ok(()),
        }
    }

    /// A message that a consumer's group has not got.
    fn unread(&self, consumer: &Consumer) -> Option<String> {
        let nowhere = Place::default();
        consumer.topics.iter().find_map(|t| {
            let place = self.places.get(&(consumer.group.clone(), *t)).unwrap_or(&nowhere);
            let logs = self.logs.get(t).into_iter().flatten();
            let mut rest = logs.filter_map(|(partition, log)| log.get(*place.next.get(partition).unwrap_or(&0)));
            let message = rest.next().filter(|_| !place.open)?;
            Some(format!("{message} is in topic `{}`", name('t', *t)))
        })
    }
}
