//! Judges reads of the present and of the past, and the order of revisions.

use std::collections::BTreeMap;

use ex09_protocol::{Event, KeyRange, Moment, Response, Step};

use super::{Judged, Model, mismatch};

/// Keys with their values.
pub(super) type Values = BTreeMap<String, Vec<u8>>;

impl Model {
    /// Judges the response to a read. A refused read of the past is accepted.
    pub(super) fn judge_read(&self, step: &Step, response: &Response) -> Judged {
        match (step, response) {
            (Step::get { key }, Response::get(found)) => {
                let mut actual = Vec::new();
                if let Ok(value) = found {
                    actual.push((key.clone(), value.clone()));
                }
                require_values(&self.present(&KeyRange::key(key)), &actual)
            }
            (Step::list { prefix }, Response::list(actual)) => {
                require_values(&self.present(&KeyRange::prefix(prefix)), actual)
            }
            (Step::read_at { key, prefix, moment }, Response::read_at(Some(actual))) => {
                match self.past(&KeyRange::new(key, *prefix), *moment) {
                    Some(expected) => require_values(&expected, actual),
                    None => Ok(()),
                }
            }
            (_, Response::revisions(revisions)) => self.require_increasing(revisions),
            _ => Ok(()),
        }
    }

    /// Requires that the `revisions` of the moments increase from commit to commit.
    fn require_increasing(&self, revisions: &[u64]) -> Judged {
        let mut previous = None;
        for (recorded, &revision) in self.recorded.iter().zip(revisions) {
            if !recorded.is_commit {
                continue;
            }
            if let Some(previous) = previous
                && revision <= previous
            {
                return Err(mismatch(format!("a revision above {previous}"), revision));
            }
            previous = Some(revision);
        }
        Ok(())
    }

    /// Returns the current values of the keys in `range`.
    pub(super) fn present(&self, range: &KeyRange) -> Values {
        let mut values = Values::new();
        for (key, record) in &self.keys {
            if range.contains(key) {
                values.insert(key.clone(), record.value.clone());
            }
        }
        values
    }

    /// Returns the values of the keys in `range` at a moment, if they are known. The statement
    /// leaves a read of exactly the compacted revision open.
    pub(super) fn past(&self, range: &KeyRange, moment: Moment) -> Option<Values> {
        let commits = self.recorded(moment)?.commits;
        if self.compacted == Some(commits) || self.is_log_uncertain {
            return None;
        }

        let mut values = Values::new();
        for event in self.log[..commits].iter().flatten() {
            match event {
                Event::Put(key, value) => values.insert(key.clone(), value.clone()),
                Event::Delete(key) => values.remove(key),
            };
        }
        values.retain(|key, _| range.contains(key));
        Some(values)
    }
}

/// Compares the result of a read with `expected`, and describes a key that differs.
fn require_values(expected: &Values, actual: &[(String, Vec<u8>)]) -> Judged {
    for (key, value) in actual {
        if expected.get(key) != Some(value) {
            return Err(mismatch(describe(key, expected.get(key)), describe(key, Some(value))));
        }
    }

    let found = Values::from_iter(actual.iter().cloned());
    for (key, value) in expected {
        if !found.contains_key(key) {
            return Err(mismatch(describe(key, Some(value)), describe(key, None)));
        }
    }
    Ok(())
}

/// Describes a key with its value, or its absence, for a report.
fn describe(key: &str, value: Option<&Vec<u8>>) -> String {
    const MAX_SHOWN_BYTES: usize = 16;

    match value {
        Some(value) if value.len() > MAX_SHOWN_BYTES => {
            format!("{key:?} = [.., {}] /* {} bytes */", value[value.len() - 1], value.len())
        }
        Some(value) => format!("{key:?} = {value:?}"),
        None => format!("no key {key:?}"),
    }
}
