//! The safety of `MultiPaxos`. These properties follow the submission's answers, and accept every
//! refusal.

use std::collections::BTreeMap;

use ex12_protocol::{CountedAppend, Decision, Response, Script, Step, ValueId};
use judge::{Case, Violation};

use super::{Acceptors, Mismatch, mismatch};

/// The number of entries that a message shows at each end of a long log.
const SHOWN_ENTRIES: usize = 8;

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
                history.check_log(entries).map_err(|wrong| wrong.at(at))?;
                history.entries.clone_from(entries);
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
            let expected = format!("no choice, because {}", self.acceptors.describe());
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
        let reject = |expected: String| mismatch(expected, format_log(entries));

        if !entries.starts_with(&self.entries) {
            let earlier = format_log(&self.entries);
            return reject(format!("a log that starts with {earlier}, as before"));
        }

        let mut allowed = self.allowed.clone();
        for value_id in entries {
            match allowed.get_mut(value_id) {
                None => return reject(format!("a log without {value_id}, which no majority has accepted")),
                Some(0) => return reject(format!("value {value_id} no more often than it was chosen")),
                Some(times_left) => *times_left -= 1,
            }
        }

        if !is_subsequence(&self.acknowledged, entries) {
            let chosen = format_log(&self.acknowledged);
            return reject(format!("a log with the chosen values {chosen}, in that order"));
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

/// Formats a log, without the middle of a long log.
fn format_log(entries: &[ValueId]) -> String {
    let length = entries.len();
    if length <= 3 * SHOWN_ENTRIES {
        return format!("{entries:?}");
    }

    let first = &entries[..SHOWN_ENTRIES];
    let last = &entries[length - SHOWN_ENTRIES..];
    format!("{first:?} ... {last:?} ({length} entries)")
}

/// An append whose value was chosen.
#[derive(Clone, Copy)]
struct ChosenAppend {
    leader: u64,
    /// The count of phase 1 runs after the append.
    prepares: u64,
}

/// The property that a change of leader comes with a run of phase 1.
///
/// A wrong or missing count alone never violates the property: a replaced leader that is refused
/// needs no count, and a first takeover is checked only if the very first election was counted.
pub fn takeovers_run_phase_one(case: &Case<'_, Script>) -> Result<(), Violation> {
    // For each proposer, whether its last append was chosen.
    let mut was_chosen = BTreeMap::<u64, bool>::new();
    let mut last_chosen: Option<ChosenAppend> = None;
    let mut counts_elections = false;

    for (at, step, response) in case.steps() {
        let (&Step::append_and_count { leader, .. }, &Response::append_and_count(append)) = (step, response) else {
            continue;
        };
        let CountedAppend { decision, prepares } = append;
        let is_chosen = matches!(decision, Decision::Chosen(_));

        let is_first_append = was_chosen.is_empty();
        if is_first_append {
            counts_elections = is_chosen && prepares > 0;
        }
        let must_count = was_chosen.get(&leader).copied().unwrap_or(counts_elections);
        was_chosen.insert(leader, is_chosen);
        if !is_chosen {
            continue;
        }

        if let Some(previous) = last_chosen
            && previous.leader != leader
            && previous.prepares == prepares
            && must_count
        {
            let rival = previous.leader;
            let expected = format!("a refusal or a new run of phase 1, because proposer {rival} has appended an entry");
            let actual = format!("{decision:?}, and the count of phase 1 runs is still {prepares}");
            return Err(Violation::new(at, expected, actual));
        }
        last_chosen = Some(ChosenAppend { leader, prepares });
    }
    Ok(())
}
