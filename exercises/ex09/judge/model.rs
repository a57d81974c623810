//! The model behind the critical checks: the keys, leases and events that the submission's own
//! acknowledgements imply.
//!
//! Any write, compaction, watch or read of the past may be refused, with any error, and a watch may
//! end. Counts and other details of responses are not judged.

mod comparisons;
mod events;

use std::collections::BTreeMap;

use ex09_protocol::{Done, Event, Moment, Operation, Response, Script, Slot, Step, settled};
use judge::{Case, Violation};

/// The expected and the actual outcome of a step, if it is unsafe.
type Judged = Result<(), [String; 2]>;

/// Keys with their values, in order.
type Pairs = Vec<(String, Vec<u8>)>;

/// The state of a key.
#[derive(Debug, Clone, Default)]
struct Record {
    value: Vec<u8>,
    /// An index into [`Model::leases`].
    lease: Option<usize>,
    /// The number of the commit that last wrote the key, from 1.
    modified: usize,
    /// The version that `get` has reported since that commit.
    version: Option<u64>,
    /// The versions reported for earlier values of the key, since its creation.
    earlier_versions: Vec<u64>,
    /// The `create_revision` that `get` has reported since that commit.
    created: Option<Moment>,
}

/// A revision that the driver recorded.
#[derive(Debug, Clone, Copy)]
struct Recorded {
    /// The number of commits up to it.
    commits: usize,
    /// False if the submission claimed a change where there was none.
    is_commit: bool,
}

#[derive(Debug, Default)]
struct Model {
    keys: BTreeMap<String, Record>,
    /// The events of each commit.
    log: Vec<Vec<Event>>,
    /// The events of the current step.
    pending: Vec<Event>,
    recorded: Vec<Recorded>,
    /// The number of commits up to the last compaction.
    compacted: Option<usize>,
    /// For each lease, whether it is in force.
    leases: Vec<bool>,
    slots: BTreeMap<Slot, usize>,
    watches: BTreeMap<Slot, events::Watch>,
    /// Whether the driver has overwritten a watched key with a mark, so that values are unknown.
    has_marks: bool,
}

/// The property that no step loses, repeats or corrupts data, or shows stale data.
///
/// A read can show the mistake of any earlier call, so `rule` names the subject of the check.
pub fn is_safe(case: &Case<'_, Script>, rule: &str) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        let Err([expected, actual]) = model.take(step, response) else {
            continue;
        };

        let broken_rule = match response {
            Response::revisions(_) => "R2: each commit has a greater revision than all earlier ones.",
            Response::read_at(_) if model.compacted.is_some() => {
                "R5: after a compaction, a read at a revision returns its state or is refused."
            }
            Response::read_at(_) => "R4: a read at a revision returns the state after that commit.",
            _ => rule,
        };
        return Err(Violation::new(at, expected, actual).rule(broken_rule));
    }
    Ok(())
}

fn covers(wanted: &str, prefix: bool, key: &str) -> bool {
    if prefix { key.starts_with(wanted) } else { key == wanted }
}

/// Compares the result of a read with `expected`, and describes the first key that differs.
fn same_pairs(expected: &Pairs, actual: &Pairs) -> Judged {
    // The search below is too slow for a burst that passes.
    if expected == actual {
        return Ok(());
    }

    let lost = expected.iter().find(|pair| !actual.contains(pair));
    let Some((key, _)) = lost.or_else(|| actual.iter().find(|pair| !expected.contains(pair))) else {
        return Ok(());
    };
    Err(
        [expected, actual].map(|pairs| match pairs.iter().find(|(other, _)| other == key) {
            Some((_, value)) if value.len() > 16 => format!("{key:?} with a value of {} bytes", value.len()),
            Some((_, value)) => format!("{key:?} with the value {value:?}"),
            None => format!("no key {key:?}"),
        }),
    )
}

fn dead_lease() -> Judged {
    Err(["an error, because the lease is unknown or has ended", "success"].map(String::from))
}

impl Model {
    fn take(&mut self, step: &Step, response: &Response) -> Judged {
        match (step, response) {
            (Step::limit_buffer { .. } | Step::compact_each_second {}, _) => *self = Self::default(),
            // A lease that did not expire is the subject of another check.
            (Step::expire { .. }, Response::expire(left)) => {
                *self = Self::default();
                self.grant(0, !left.is_empty());
            }
            (Step::put { key, value }, Response::put(true)) => self.put_alone(key, vec![*value], None, false),
            (Step::write { key, value }, Response::write(true)) => self.put_alone(key, vec![*value], None, true),
            (Step::put_bytes { key, value }, Response::put_bytes(true))
            | (Step::put_if_changed { key, value }, Response::put_if_changed(true)) => {
                self.put_alone(key, value.clone(), None, false);
            }
            (Step::rewrite { key, count }, _) => {
                (0..*count).for_each(|i| self.put_alone(key, vec![(i % 251) as u8], None, true));
            }
            (Step::fill { prefix, count }, _) => {
                (0..*count).for_each(|i| self.put_alone(&format!("{prefix}{i}"), vec![i as u8], None, true));
            }
            (Step::delete { key }, _) => self.delete_alone(key, false, false),
            (Step::delete_prefix { prefix }, _) => self.delete_alone(prefix, true, false),
            (Step::erase { key }, Response::erase(deleted)) => self.delete_alone(key, false, *deleted > 0),
            (Step::erase_prefix { prefix }, Response::erase_prefix(deleted)) => {
                self.delete_alone(prefix, true, *deleted > 0);
            }
            (Step::commit { operations }, Response::commit(Ok(done))) => return self.transact(operations, done),
            (
                Step::branch {
                    holds,
                    success,
                    failure,
                },
                Response::branch(Ok(done)),
            ) => {
                return self.transact(if *holds { success } else { failure }, done);
            }
            (Step::grant { l, .. }, Response::grant(true)) => self.grant(*l, true),
            (Step::unknown_lease { l }, _) => self.grant(*l, false),
            (Step::put_leased { key, value, l }, Response::put_leased(Ok(()))) => match self.lease(*l) {
                None => return dead_lease(),
                lease => self.put_alone(key, vec![*value], lease, false),
            },
            (Step::fill_leased { count, l }, Response::fill_leased(Ok(()))) => {
                let lease = self.lease(*l);
                (0..*count).for_each(|i| self.put_alone(&format!("/{i}"), vec![0], lease, false));
            }
            (Step::keep_alive { l }, Response::keep_alive(Ok(_))) if self.lease(*l).is_none() => return dead_lease(),
            (Step::revoke { l }, Response::revoke(Ok(()))) => {
                if let Some(lease) = self.lease(*l) {
                    self.leases[lease] = false;
                    self.delete_where(|_, record| record.lease == Some(lease));
                    self.finish(false);
                }
            }
            (Step::compact_to { moment }, _) => {
                self.compacted = self.compacted.max(self.recorded(*moment).map(|at| at.commits));
            }
            _ => {
                self.judge_read(step, response)?;
                self.judge_comparison(step, response)?;
                self.judge_watch(step, response)?;
            }
        }
        Ok(())
    }

    fn judge_read(&self, step: &Step, response: &Response) -> Judged {
        match (step, response) {
            (Step::get { key }, Response::get(value)) => {
                let actual = value.iter().map(|value| (key.clone(), value.clone())).collect();
                same_pairs(&self.present(key, false), &actual)
            }
            (Step::list { prefix }, Response::list(actual)) => same_pairs(&self.present(prefix, true), actual),
            (Step::read_at { key, prefix, moment }, Response::read_at(Some(actual))) => self
                .past(key, *prefix, *moment)
                .map_or(Ok(()), |expected| same_pairs(&expected, actual)),
            // Scripts end with this step, so its writes need not be followed.
            (_, Response::change_then_read_past(Ok(values))) if *values != ["old"] => Err([
                r#"["old"], the value at that revision"#.to_owned(),
                format!("{values:?}"),
            ]),
            (_, Response::revisions(revisions)) => {
                let commits = self.recorded.iter().zip(revisions).filter(|(at, _)| at.is_commit);
                let commits: Vec<u64> = commits.map(|(_, revision)| *revision).collect();
                match commits.windows(2).find(|pair| pair[0] >= pair[1]) {
                    Some(pair) => Err([format!("a greater revision after {}", pair[0]), pair[1].to_string()]),
                    None => Ok(()),
                }
            }
            _ => Ok(()),
        }
    }

    fn present(&self, wanted: &str, prefix: bool) -> Pairs {
        let found = self.keys.iter().filter(|(key, _)| covers(wanted, prefix, key));
        found.map(|(key, record)| (key.clone(), record.value.clone())).collect()
    }

    /// Returns `None` for exactly the compacted revision, which the statement leaves open.
    fn past(&self, wanted: &str, prefix: bool, moment: Moment) -> Option<Pairs> {
        let commits = self
            .recorded(moment)
            .filter(|at| Some(at.commits) != self.compacted)?
            .commits;
        let mut keys = BTreeMap::new();
        for event in self.log[..commits].iter().flatten() {
            match event {
                Event::Put(key, value) => keys.insert(key.clone(), value.clone()),
                Event::Delete(key) => keys.remove(key),
            };
        }
        Some(
            keys.into_iter()
                .filter(|(key, _)| covers(wanted, prefix, key))
                .collect(),
        )
    }

    /// Resolves a moment as the driver does.
    fn recorded(&self, moment: Moment) -> Option<Recorded> {
        let index = usize::from(moment).checked_sub(1)?.checked_rem(self.recorded.len())?;
        Some(self.recorded[index])
    }

    fn grant(&mut self, slot: Slot, is_in_force: bool) {
        self.slots.insert(slot, self.leases.len());
        self.leases.push(is_in_force);
    }

    /// Returns the lease of a slot if it is in force.
    fn lease(&self, slot: Slot) -> Option<usize> {
        self.slots.get(&slot).copied().filter(|lease| self.leases[*lease])
    }

    fn put(&mut self, key: &str, value: Vec<u8>, lease: Option<usize>) {
        self.pending.push(Event::Put(key.to_owned(), value.clone()));
        let record = self.keys.entry(key.to_owned()).or_default();
        record.earlier_versions.extend(record.version.take());
        (record.value, record.lease) = (value, lease);
        (record.modified, record.created) = (self.log.len() + 1, None);
    }

    fn delete_where(&mut self, is_deleted: impl Fn(&str, &Record) -> bool) {
        let deleted = self.keys.extract_if(.., |key, record| is_deleted(key, record));
        self.pending.extend(deleted.map(|(key, _)| Event::Delete(key)));
    }

    /// Ends a commit, whose revision the driver may have recorded.
    fn finish(&mut self, is_recorded: bool) {
        let is_commit = !self.pending.is_empty();
        if is_commit {
            self.log.push(std::mem::take(&mut self.pending));
        }
        let commits = self.log.len();
        self.recorded
            .extend(is_recorded.then_some(Recorded { commits, is_commit }));
    }

    fn put_alone(&mut self, key: &str, value: Vec<u8>, lease: Option<usize>, is_recorded: bool) {
        self.put(key, value, lease);
        self.finish(is_recorded);
    }

    fn delete_alone(&mut self, wanted: &str, prefix: bool, is_recorded: bool) {
        self.delete_where(|key, _| covers(wanted, prefix, key));
        self.finish(is_recorded);
    }

    /// Applies a transaction that succeeded, and judges the values that it read.
    fn transact(&mut self, operations: &[Operation], done: &[Done]) -> Judged {
        let mut reads: Vec<Option<Pairs>> = Vec::new();
        let operations = settled(operations.to_vec(), &|key| self.keys.contains_key(key));
        for operation in operations {
            match operation {
                Operation::Put(key, value) => self.put(&key, vec![value], None),
                Operation::PutGet(key, value) => {
                    self.put(&key, vec![value], None);
                    reads.push(Some(self.present(&key, false)));
                }
                Operation::PutLeased(key, l) => match self.lease(l) {
                    None => return dead_lease(),
                    lease => self.put(&key, vec![1], lease),
                },
                Operation::Get(key) => reads.push(Some(self.present(&key, false))),
                Operation::GetPrefix(prefix) => reads.push(Some(self.present(&prefix, true))),
                Operation::GetPrefixAt(prefix, moment) => {
                    // The statement does not say that a compacted read fails the transaction.
                    let is_readable = self.recorded(moment).map(|at| at.commits) > self.compacted;
                    reads.push(self.past(&prefix, true, moment).filter(|_| is_readable));
                }
                Operation::Delete(wanted) => self.delete_where(|key, _| key == wanted),
                Operation::DeletePrefix(prefix) => self.delete_where(|key, _| key.starts_with(&prefix)),
            }
        }
        self.finish(done.iter().any(|done| matches!(done, Done::Put | Done::Deleted(1..))));
        let got = done.iter().filter_map(|done| match done {
            Done::Got(values) => Some(values.clone()),
            Done::Put | Done::Deleted(_) => None,
        });
        for (pairs, mut actual) in reads.into_iter().zip(got) {
            let Some(pairs) = pairs else { continue };
            let mut expected: Vec<_> = pairs.into_iter().map(|(_, value)| value).collect();
            expected.sort();
            actual.sort();
            if expected != actual && !self.has_marks {
                return Err([format!("a read of the values {expected:?}"), format!("{actual:?}")]);
            }
        }
        Ok(())
    }
}
