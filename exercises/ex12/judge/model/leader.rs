//! The exact answers of `MultiPaxos` under changes of leader, failures and recoveries.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Decision, Named, Response, Script, Step, ValueId, named};
use judge::{Case, Violation};

use super::{Acceptors, Mismatch, mismatch};

const LOG_RULE: &str = "R13: `log` keeps each value that `append` got chosen, once and in order, and invents none.";

/// A rule that a check can enforce.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    /// Each append has a result that the statement allows.
    Decisions,
    /// The log grows by the chosen values.
    Entries,
    /// `prepares` never decreases, and increases when a proposer takes over.
    NeededPhaseOne,
    /// `prepares` stays the same while one leader has its appends chosen.
    NoNeedlessPhaseOne,
}

/// Returns the property that the log obeys `rules`. Each append must have a value of its own.
pub fn obeys(rules: &'static [Rule]) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_script(case, rules)
}

fn check_script(case: &Case<'_, Script>, rules: &[Rule]) -> Result<(), Violation> {
    // Shrinking can remove the log.
    let mut steps = case.steps();
    let Some((_, &Step::new_log { acceptors: total @ 1.. }, _)) = steps.next() else {
        return Ok(());
    };

    let mut model = Model {
        acceptors: Acceptors::new(total),
        ..Model::default()
    };
    for (at, step, response) in steps {
        match (step, response) {
            (Step::append { value_id, .. }, _) if model.appended.contains(value_id) => return Ok(()),
            (&Step::append { leader, value_id }, &Response::append(decision)) => {
                if rules.contains(&Rule::Decisions) {
                    model
                        .check_decision(leader, value_id, decision)
                        .map_err(|wrong| wrong.at(at))?;
                }
                model.record_leader(leader, decision);
                model.record_value(value_id, decision);
            }
            (_, Response::log(entries)) if rules.contains(&Rule::Entries) => {
                let entries: Vec<ValueId> = entries.iter().map(|entry| entry.0).collect();
                model.check_log(&entries).map_err(|wrong| wrong.at(at).rule(LOG_RULE))?;
                model.entries = entries;
                model.newly_chosen.clear();
            }
            (_, &Response::prepares(count)) => {
                model.check_prepares(rules, count).map_err(|wrong| wrong.at(at))?;
                model.prepares = count;
                model.phase_one = PhaseOne::Forbidden;
            }
            (&Step::stop { acceptor }, _) => model.acceptors.stop(acceptor),
            (&Step::recover { acceptor }, _) => {
                model.acceptors.recover(acceptor);
                // A leader may resend its value to the recovered acceptor.
                model.refused_value = None;
            }
            _ => {}
        }
    }
    Ok(())
}

/// A proposer's status after its last append.
#[derive(Clone, Copy, PartialEq)]
enum Status {
    /// The proposer is certainly the leader.
    Leads,
    /// The proposer got no majority, and no other has tried since. The proposer may continue or run
    /// phase 1 again.
    Stuck,
    /// Another proposer has appended since.
    Replaced,
    /// Another proposer has tried and failed, so this proposer may or may not still be the leader.
    Contested,
    /// The proposer has never tried, or got `Conflict`, so it must run phase 1.
    MustPrepare,
}

/// Whether some appends run phase 1. For several appends, the greatest variant applies.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum PhaseOne {
    #[default]
    Forbidden,
    Optional,
    Required,
}

#[derive(Default)]
struct Model {
    acceptors: Acceptors,
    statuses: BTreeMap<u64, Status>,
    /// The proposers that have ever tried to append without a majority.
    lacked_majority: BTreeSet<u64>,

    /// The values of all appends.
    appended: BTreeSet<ValueId>,
    /// The log as it was last read.
    entries: Vec<ValueId>,
    /// The values chosen since the log was last read, in order.
    newly_chosen: Vec<ValueId>,
    is_last_append_chosen: bool,
    /// The last value, if it was not chosen. It cannot appear before the next append or recovery.
    refused_value: Option<ValueId>,
    /// Whether an acceptor has ever missed an append.
    has_missed_append: bool,
    /// Whether a minority may hold a value that can still be chosen.
    has_pending_value: bool,

    /// The last result of `prepares`.
    prepares: u64,
    /// Whether the appends since the last call to `prepares` run phase 1.
    phase_one: PhaseOne,
}

impl Model {
    fn status(&self, proposer: u64) -> Status {
        self.statuses.get(&proposer).copied().unwrap_or(Status::MustPrepare)
    }

    /// Checks that the statement allows `decision` as the result of an append of `value_id`.
    fn check_decision(&self, leader: u64, value_id: ValueId, decision: Decision) -> Result<(), Mismatch> {
        const RIVAL_CONFLICT: &str = "Conflict(/* another proposer's number */)";

        let success = Decision::Chosen(value_id);
        let names_rival = matches!(decision, Decision::Conflict(number) if number.proposer != leader);
        let is_only_proposer = self.statuses.keys().all(|proposer| *proposer == leader);

        let (is_allowed, expected) = if self.acceptors.is_majority_up() {
            match self.status(leader) {
                Status::Leads | Status::Stuck | Status::MustPrepare => (decision == success, format!("{success:?}")),
                Status::Replaced => (names_rival, RIVAL_CONFLICT.to_owned()),
                Status::Contested => (
                    decision == success || names_rival,
                    format!("{success:?} | {RIVAL_CONFLICT}"),
                ),
            }
        } else if is_only_proposer {
            (decision == Decision::NoQuorum, "NoQuorum".to_owned())
        } else {
            (
                !matches!(decision, Decision::Chosen(_)),
                "NoQuorum | Conflict(..)".to_owned(),
            )
        };

        if is_allowed {
            return Ok(());
        }
        mismatch(
            format!("{expected} // {}", self.acceptors.describe()),
            format!("{decision:?}"),
        )
    }

    /// Updates the status of every proposer, after an append by `leader` has returned `decision`.
    fn record_leader(&mut self, leader: u64, decision: Decision) {
        let is_chosen = matches!(decision, Decision::Chosen(_));

        let phase_one = match self.status(leader) {
            Status::Leads if is_chosen => PhaseOne::Forbidden,
            Status::MustPrepare | Status::Replaced if is_chosen => PhaseOne::Required,
            _ => PhaseOne::Optional,
        };
        self.phase_one = self.phase_one.max(phase_one);

        let leader_status = self.status_after(leader, decision);
        for status in self.statuses.values_mut() {
            *status = match *status {
                Status::Leads if is_chosen => Status::Replaced,
                Status::Leads | Status::Stuck => Status::Contested,
                unchanged => unchanged,
            };
        }
        self.statuses.insert(leader, leader_status);

        // Without a majority, the result may also have been `Conflict`.
        if !is_chosen && !self.acceptors.is_majority_up() {
            self.lacked_majority.insert(leader);
        }
    }

    /// Returns the new status of `leader`, whose append has returned `decision`.
    fn status_after(&self, leader: u64, decision: Decision) -> Status {
        // An election that found no majority may have raised the promises of a few acceptors.
        let has_failed_rival = self.lacked_majority.iter().any(|proposer| *proposer != leader);

        match (decision, self.status(leader)) {
            (Decision::Chosen(_), Status::Contested) => Status::Contested,
            (Decision::Chosen(_), _) if has_failed_rival => Status::Contested,
            (Decision::Chosen(_), _) => Status::Leads,
            (Decision::NoQuorum, Status::Replaced | Status::Contested) => Status::Contested,
            (Decision::NoQuorum, _) => Status::Stuck,
            (Decision::Conflict(_), _) => Status::MustPrepare,
        }
    }

    /// Records the effect on the log of an append of `value_id` that has returned `decision`.
    fn record_value(&mut self, value_id: ValueId, decision: Decision) {
        self.appended.insert(value_id);
        self.has_missed_append |= !self.acceptors.stopped.is_empty();
        self.is_last_append_chosen = matches!(decision, Decision::Chosen(_));

        if self.is_last_append_chosen {
            self.newly_chosen.push(value_id);
            self.refused_value = None;
        } else {
            self.has_pending_value |= self.has_missed_append;
            self.refused_value = Some(value_id);
        }
    }

    /// Checks that the log has only grown, and holds only appended values, each once.
    fn check_log(&self, log: &[ValueId]) -> Result<(), Mismatch> {
        let Some(new_entries) = log.strip_prefix(self.entries.as_slice()) else {
            return mismatch(
                format!("a log that extends {:?}", named(&self.entries)),
                format!("{:?}", named(log)),
            );
        };

        let mut unused = self.appended.clone();
        for value_id in log {
            if !unused.remove(value_id) {
                return mismatch("only appended values, each once", format!("{:?}", named(log)));
            }
        }

        if let Some(refused) = self.refused_value
            && new_entries.contains(&refused)
        {
            return mismatch(
                format!("a log without {:?}, which was not chosen", Named(refused)),
                format!("{:?}", named(log)),
            );
        }
        self.check_new_entries(new_entries)
    }

    /// Checks that the new entries are the newly chosen values, apart from pending values, and that
    /// a value that was just chosen comes last.
    fn check_new_entries(&self, new_entries: &[ValueId]) -> Result<(), Mismatch> {
        let mut compared = new_entries.to_vec();
        if self.has_pending_value {
            compared.retain(|value_id| self.newly_chosen.contains(value_id));
        }
        if compared != self.newly_chosen {
            return mismatch(
                format!("the new entries {:?}", named(&self.newly_chosen)),
                format!("{:?}", named(new_entries)),
            );
        }

        if self.is_last_append_chosen
            && let Some(last_chosen) = self.newly_chosen.last()
            && new_entries.last() != Some(last_chosen)
        {
            let actual = format!("the new entries {:?}", named(new_entries));
            return mismatch(format!("a log that ends with {:?}", Named(*last_chosen)), actual);
        }
        Ok(())
    }

    /// Checks the new result of `prepares` against the previous result.
    fn check_prepares(&self, rules: &[Rule], count: u64) -> Result<(), Mismatch> {
        let before = self.prepares;

        let must_stay = self.phase_one == PhaseOne::Forbidden && rules.contains(&Rule::NoNeedlessPhaseOne);
        if must_stay && count != before {
            return mismatch(before, count);
        }

        if !rules.contains(&Rule::NeededPhaseOne) {
            return Ok(());
        }
        if self.phase_one == PhaseOne::Required && count <= before {
            return mismatch(format!("> {before}"), count);
        }
        if count < before {
            return mismatch(format!(">= {before}"), count);
        }
        Ok(())
    }
}
