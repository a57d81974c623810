//! The model of Redis Streams: readers skip and repeat no entry, and a delivered entry can be
//! claimed until it is acknowledged.

use std::collections::{BTreeMap, BTreeSet};

use ex18_protocol::{Accepted, Response, Slot, Step, StreamId, name};

use super::{Call, Mismatch, Model};

struct Group {
    /// The index of the next entry to deliver.
    next: usize,
    has_read: bool,
    pending: BTreeSet<u32>,
    /// Pending entries whose acknowledgement returned an error.
    doubtful: BTreeSet<u32>,
}

/// The entry numbers of each stream, in order, and the groups by stream and name.
#[derive(Default)]
pub struct Redis {
    streams: BTreeMap<Slot, Vec<u32>>,
    groups: BTreeMap<(Slot, Slot), Group>,
}

impl Model for Redis {
    fn apply(&mut self, call: &Call) -> Result<(), Mismatch> {
        match (&call.step, &call.response) {
            // The name of a new stream may be refused.
            (Step::add { x, entries: 1 }, Response::add(false)) if !self.streams.contains_key(x) => {}
            (_, Response::add(false)) => return Err(("an ID".to_owned(), "an error".to_owned())),
            (Step::add { x, entries }, _) => {
                let numbers = (call.number..).take(usize::from(*entries));
                self.streams.entry(*x).or_default().extend(numbers);
            }
            (Step::read { x, after, .. }, Response::read(read)) => {
                return self.read(*x, *after, read.as_deref().unwrap_or_default());
            }
            (Step::read_several { streams, .. }, Response::read_several(Some(found))) => {
                for (x, after) in streams {
                    let read = found.iter().find(|(stream, _)| *stream == name('x', *x));
                    self.read(*x, *after, read.map_or(&[], |(_, entries)| entries.as_slice()))?;
                }
            }
            (Step::group { x, g, start }, Response::group(Accepted(Some(true)))) => {
                let next = self.index_after(*x, *start);
                self.groups.entry((*x, *g)).or_insert(Group {
                    next,
                    has_read: false,
                    pending: BTreeSet::new(),
                    doubtful: BTreeSet::new(),
                });
            }
            (Step::group_read { x, g, .. }, Response::group_read(Some(read))) => {
                return self.deliver(*x, *g, read, false);
            }
            (Step::group_read_all { x, g }, Response::group_read_all(read)) => return self.deliver(*x, *g, read, true),
            (Step::group_ack { x, g, entries }, Response::group_ack(count)) => {
                if let Some(group) = self.groups.get_mut(&(*x, *g)) {
                    let removed = entries
                        .iter()
                        .filter_map(|entry| group.pending.take(&u32::from(*entry)));
                    group.doubtful.extend(removed.filter(|_| count.is_none()));
                }
            }
            (Step::group_claim { x, g, .. }, Response::group_claim(Some(claimed))) => {
                return self.claim(*x, *g, claimed, false);
            }
            (Step::group_claim_all { x, g }, Response::group_claim_all(claimed)) => {
                return self.claim(*x, *g, claimed, true);
            }
            _ => {}
        }
        Ok(())
    }

    /// The steps that drain a group are checked when they happen.
    fn undelivered(&self) -> Option<String> {
        None
    }
}

impl Redis {
    fn log(&self, x: Slot) -> &[u32] {
        self.streams.get(&x).map_or(&[], Vec::as_slice)
    }

    /// Returns the index of the first entry after `0`, `$` or the ID of an entry.
    fn index_after(&self, x: Slot, id: StreamId) -> usize {
        let log = self.log(x);
        let after = |number: u8| {
            log.iter()
                .position(|entry| *entry == u32::from(number))
                .map(|at| at + 1)
        };
        match id {
            StreamId::Entry(number) => after(number).unwrap_or(log.len()),
            StreamId::Last => log.len(),
            _ => 0,
        }
    }

    fn read(&self, x: Slot, after: StreamId, read: &[u32]) -> Result<(), Mismatch> {
        let rest = &self.log(x)[self.index_after(x, after)..];
        if !rest.starts_with(read) || read.is_empty() != rest.is_empty() {
            return Err((describe(rest), format!("the entries {read:?}")));
        }
        Ok(())
    }

    fn deliver(&mut self, x: Slot, g: Slot, read: &[u32], is_all: bool) -> Result<(), Mismatch> {
        let (Some(log), Some(group)) = (self.streams.get(&x), self.groups.get_mut(&(x, g))) else {
            return Ok(());
        };
        // A group that starts too early loses and repeats nothing.
        let early = log[..group.next]
            .iter()
            .position(|entry| !group.has_read && Some(entry) == read.first());
        let start = early.unwrap_or(group.next);
        if !log[start..].starts_with(read) || (is_all && start + read.len() < log.len()) {
            return Err((describe(&log[group.next..]), format!("the entries {read:?}")));
        }
        group.next = start + read.len();
        group.has_read |= !read.is_empty();
        group.pending.extend(read);
        Ok(())
    }

    fn claim(&self, x: Slot, g: Slot, claimed: &[u32], is_all: bool) -> Result<(), Mismatch> {
        let Some(group) = self.groups.get(&(x, g)) else {
            return Ok(());
        };
        let is_known = |entry| group.pending.contains(entry) || group.doubtful.contains(entry);
        let distinct = BTreeSet::from_iter(claimed.iter().copied());
        let expected = if !claimed.iter().all(is_known) {
            "only pending entries"
        } else if is_all && !group.pending.is_subset(&distinct) {
            "all pending entries"
        } else {
            return Ok(());
        };
        Err((
            format!("{expected}, which are {:?}", Vec::from_iter(&group.pending)),
            format!("the entries {claimed:?}"),
        ))
    }
}

/// Describes the entries that a reader has not received.
fn describe(rest: &[u32]) -> String {
    match rest {
        [] => "no entry, because the reader or its group is past the last one".to_owned(),
        [only] => format!("the entry {only}"),
        [first, .., last] => format!("the entries from {first} to {last}, in order and with none skipped"),
    }
}
