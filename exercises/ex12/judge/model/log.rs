//! The safety of `MultiPaxos`. These properties follow the submission's answers, and accept every
//! refusal.

use std::collections::BTreeMap;

use ex12_protocol::{Decision, Named, Response, Script, Step, ValueId, named};
use judge::{Case, Violation};

use super::{Acceptors, Mismatch, mismatch};

/// The property that the log only grows, and holds the chosen values and nothing else.
pub fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut history = History::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (&Step::new_log { acceptors }, _) => history.acceptors = Acceptors::new(acceptors),
            (&Step::stop { acceptor }, _) => history.acceptors.stop(acceptor),
            (&Step::recover { acceptor }, _) => {
                history.acceptors.recover(acceptor);
                history.allow_refused();
            }
            (&Step::append { value_id, .. }, &Response::append(decision)) => {
                history.record_append(value_id, decision);
                history
                    .check_decision(value_id, decision)
                    .map_err(|wrong| wrong.at(at))?;
            }
            (_, Response::log(entries)) => {
                let entries: Vec<ValueId> = entries.iter().map(|entry| entry.0).collect();
                history.check_log(&entries).map_err(|wrong| wrong.at(at))?;
                history.entries = entries;
            }
            _ => {}
        }
    }
    Ok(())
}

/// The calls made to a log, and its answers.
#[derive(Default)]
struct History {
    acceptors: Acceptors,
    /// The number of times that each value may appear in the log.
    allowed: BTreeMap<ValueId, usize>,
    /// Values that a majority cannot have accepted yet. A recovery or another append may send them
    /// again.
    refused: Vec<ValueId>,
    /// The values whose own append returned them as chosen.
    acknowledged: Vec<ValueId>,
    /// The log as it was last read.
    entries: Vec<ValueId>,
}

impl History {
    /// Lets `value_id` appear in the log once more.
    fn allow(&mut self, value_id: ValueId) {
        *self.allowed.entry(value_id).or_default() += 1;
    }

    /// Lets each refused value appear in the log, because a leader may have sent it again.
    fn allow_refused(&mut self) {
        for value_id in std::mem::take(&mut self.refused) {
            self.allow(value_id);
        }
    }

    /// Records that an append of `value_id` has returned `decision`.
    fn record_append(&mut self, value_id: ValueId, decision: Decision) {
        if !self.acceptors.is_majority_up() {
            self.refused.push(value_id);
            return;
        }

        self.allow_refused();
        if matches!(decision, Decision::Conflict(_)) {
            self.refused.push(value_id);
        } else {
            self.allow(value_id);
        }

        if decision == Decision::Chosen(value_id) {
            self.acknowledged.push(value_id);
        }
    }

    /// Checks the result of an append of `value_id`, which is already recorded. A minority cannot
    /// choose that value, and a majority can choose only a value that was appended.
    fn check_decision(&self, value_id: ValueId, decision: Decision) -> Result<(), Mismatch> {
        let Decision::Chosen(chosen) = decision else {
            return Ok(());
        };

        let is_majority_up = self.acceptors.is_majority_up();
        if !is_majority_up && chosen == value_id {
            let expected = format!("NoQuorum | Conflict(..) // {}", self.acceptors.describe());
            return mismatch(expected, format!("{decision:?}"));
        }
        if is_majority_up && !self.allowed.contains_key(&chosen) {
            return mismatch("a value that was appended", format!("{decision:?}"));
        }
        Ok(())
    }

    /// Checks that `entries` extend the log as it was last read, that each entry is allowed, and
    /// that no acknowledged value is missing.
    fn check_log(&self, entries: &[ValueId]) -> Result<(), Mismatch> {
        let reject = |expected: String| mismatch(expected, format!("{:?}", named(entries)));

        if !entries.starts_with(&self.entries) {
            let earlier = named(&self.entries);
            return reject(format!("a log that starts with {earlier:?}, as before"));
        }

        let mut allowed = self.allowed.clone();
        for value_id in entries {
            let value = Named(*value_id);
            match allowed.get_mut(value_id) {
                None => return reject(format!("a log without {value:?}, which no majority has accepted")),
                Some(0) => return reject(format!("{value:?} no more often than it was chosen")),
                Some(times_left) => *times_left -= 1,
            }
        }

        if !is_subsequence(&self.acknowledged, entries) {
            let chosen = named(&self.acknowledged);
            return reject(format!("a log with the chosen values {chosen:?}, in that order"));
        }
        Ok(())
    }
}

/// Returns whether all `values` occur among `entries` in the same order, with or without gaps.
fn is_subsequence(values: &[ValueId], entries: &[ValueId]) -> bool {
    let mut matched = 0;
    for entry in entries {
        if values.get(matched) == Some(entry) {
            matched += 1;
        }
    }
    matched == values.len()
}
