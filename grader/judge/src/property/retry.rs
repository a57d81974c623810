//! Checks a property that a stalled host can break, by trying ever more patient scripts.

use runner::Protocol;

use super::failure::Fault;
use super::replaying::{Part, stale_verdict};
use super::{Case, Property, PropertyRunner, Verdict, Violation};
use crate::wire::StepUse;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs the `attempts` in order, and passes as soon as one satisfies the property. If none does,
    /// the last is reported, without shrinking. A step that does not return fails at once.
    ///
    /// Use this if a correct submission must act in real time, such as renewing a lease. Give each
    /// attempt longer deadlines than the one before: a stalled host may miss one deadline, but would
    /// need ever longer stalls to miss them all.
    ///
    /// ```ignore
    /// property.retry([80, 160, 320].map(holds_a_lease_of), keeps_the_lease)
    /// ```
    pub fn retry(
        &mut self,
        attempts: impl IntoIterator<Item = Vec<L::Step>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        let attempts = Vec::from_iter(attempts);
        if self.is_surveyed() {
            self.record_steps(&attempts.concat(), StepUse::Fixed);
            return Verdict::Passed;
        }

        match self.begin_part() {
            Part::Search => self.run_attempts(&attempts, &property),
            Part::Replay(script) => self.replay(&script, &property),
            Part::Skip => Verdict::Passed,
            Part::Stale => stale_verdict(),
        }
    }

    fn run_attempts(&mut self, attempts: &[Vec<L::Step>], property: Property<'_, L>) -> Verdict {
        for (index, script) in attempts.iter().enumerate() {
            let script = &self.omissions.shorten::<L>(script.clone());
            if let Some(verdict) = self.omissions.unmet_need() {
                return verdict;
            }

            // The attempts that the host has spoilt must not use up the check's time.
            self.subject.reset_total_time();
            self.runs += 1;
            let transcript = self.subject.run(script);
            let Some(failure) = self.judge_run(script, transcript, property) else {
                break;
            };

            let is_last = index + 1 == attempts.len();
            if is_last || !matches!(failure.fault, Fault::Violation(_)) {
                let found_after = index as u32 + 1;
                return self.conclude(failure, None, found_after, property);
            }
        }
        Verdict::Passed
    }
}
