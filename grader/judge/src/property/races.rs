//! Searches the schedules of two concurrent operations, with at most two preemptions, after CHESS
//! (Musuvathi and Qadeer, PLDI 2007).

mod orders;
mod race;
mod report;
mod schedules;
mod search;

use std::fmt::Debug;

use runner::Protocol;
use runner::schedule::Schedule;

use super::replaying::{Part, stale_verdict};
use super::{Case, PropertyRunner, Verdict, Violation};
use crate::wire::StepUse;
use orders::Observed;
use race::Oracle;

pub(super) use race::schedule_of;

/// Returns each unordered pair of `operations`, including each operation with itself.
pub fn pairs<T: Clone>(operations: &[T]) -> Vec<(T, T)> {
    let mut pairs = Vec::new();
    for (index, first) in operations.iter().enumerate() {
        for second in &operations[index..] {
            pairs.push((first.clone(), second.clone()));
        }
    }
    pairs
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Checks `property` on `scripts` under many thread schedules, including those in which one
    /// thread runs after the other.
    ///
    /// Each script has exactly one race step, in which two threads each run an operation; see
    /// [`runner::schedule`]. Scripts are not shrunk.
    pub fn races(
        &mut self,
        scripts: Vec<Vec<L::Step>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        self.check_races(scripts, &Oracle::Invariant(&property))
    }

    /// Like [`Self::races`], but checks that the two racing operations behave atomically.
    ///
    /// All responses must equal those that the same implementation gives when one operation runs
    /// after the other. A response that varies even between such sequential runs is ignored.
    pub fn atomic(&mut self, scripts: Vec<Vec<L::Step>>) -> Verdict {
        self.check_races(scripts, &Oracle::Atomic(&list_responses))
    }

    /// Like [`Self::atomic`], but compares only the value that `view` computes from a run.
    pub fn atomic_by<V: Debug + PartialEq + 'static>(
        &mut self,
        scripts: Vec<Vec<L::Step>>,
        view: impl Fn(&Case<'_, L>) -> V,
    ) -> Verdict {
        let observe = |case: &Case<'_, L>| {
            let value = view(case);
            vec![Observed::new(format!("{value:?}"), value)]
        };
        self.check_races(scripts, &Oracle::Atomic(&observe))
    }

    /// Checks `scripts` under many thread schedules, or replays a stored script. `oracle` is the
    /// requirement on each run.
    fn check_races(&mut self, scripts: Vec<Vec<L::Step>>, oracle: &Oracle<'_, L>) -> Verdict {
        if self.is_surveyed() {
            for step in scripts.iter().flat_map(|script| script.chunks(1)) {
                let is_race = schedule_of::<L>(step).is_some();
                let step_use = if is_race {
                    StepUse::Generated
                } else {
                    StepUse::Fixed
                };
                self.record_steps(step, step_use);
            }
            return Verdict::Passed;
        }

        match self.begin_part() {
            Part::Search => self.search_races(scripts, None, oracle),
            Part::Replay(script) => self.replay_race(script, oracle),
            Part::Skip => Verdict::Passed,
            Part::Stale => stale_verdict(),
        }
    }

    /// Replays a stored script in which two threads race, starting with its stored schedule. If the
    /// reference fails the script too, the verdict says that the script no longer applies to the
    /// check.
    fn replay_race(&mut self, script: Vec<L::Step>, oracle: &Oracle<'_, L>) -> Verdict {
        let Some(stored_schedule) = schedule_of::<L>(&script) else {
            return stale_verdict();
        };
        // After an edit, the same race may need another schedule, so all are tried.
        let verdict = self.search_races(vec![script.clone()], Some(stored_schedule), oracle);

        if self.is_detailed_replay() {
            let failing = failing_script::<L>(&verdict);
            self.run_and_record(failing.as_ref().unwrap_or(&script));
        }

        let may_be_stale = matches!(verdict, Verdict::Failed(_) | Verdict::Error(_));
        if may_be_stale && self.reference_fails_race(script, stored_schedule, oracle) {
            return stale_verdict();
        }
        verdict
    }

    /// Runs a stored `script` on the reference under many thread schedules. Returns `false` if the
    /// reference passes under all of them.
    fn reference_fails_race(
        &mut self,
        script: Vec<L::Step>,
        stored_schedule: Schedule,
        oracle: &Oracle<'_, L>,
    ) -> bool {
        let runs_of_subject = self.runs;
        std::mem::swap(&mut self.subject, &mut self.reference);

        let verdict = self.search_races(vec![script], Some(stored_schedule), oracle);

        std::mem::swap(&mut self.subject, &mut self.reference);
        self.runs = runs_of_subject;
        verdict != Verdict::Passed
    }
}

fn list_responses<L: Protocol>(case: &Case<'_, L>) -> Vec<Observed> {
    case.steps()
        .map(|(_, _, response)| Observed::new(L::show(response), response.clone()))
        .collect()
}

/// Returns the script of a verdict's counterexample, which contains the schedule that failed.
fn failing_script<L: Protocol>(verdict: &Verdict) -> Option<Vec<L::Step>> {
    match verdict {
        Verdict::Failed(counterexample)
        | Verdict::Crashed(counterexample, _)
        | Verdict::TimedOut(counterexample) => counterexample.script.as_ref()?.decode::<L>(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_include_each_operation_with_itself() {
        assert_eq!(pairs(&['a', 'b']), [('a', 'a'), ('a', 'b'), ('b', 'b')]);
    }
}
