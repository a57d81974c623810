//! Lets a critical check skip scripts that end in a fault which breaks no invariant.
//!
//! Normally every step must return. But a critical check caps the mark, and the cap is too harsh
//! for the cost of a huge input, or for a panic on a call that must be refused. Ordinary checks and
//! budgets report these faults. A skipped script is not judged or shrunk, and the search goes on
//! with the next script.

use runner::Protocol;

use super::evaluate::find_unfinished_step;
use super::failure::Fault;
use super::{Case, PropertyRunner, Verdict, Violation, shrink};
use crate::subject::Termination;
use crate::timeouts::Hang;
use crate::wire::StepUse;

#[cfg(test)]
mod tests;

/// The usual number of items in a [burst](PropertyRunner::burst), which is an unusually large
/// script. The number is enough to overflow a buffer of 10,000 items.
pub const BURST: u16 = 11_000;

/// The faults that a check treats as harmless. A script that ends in such a fault is skipped.
#[derive(Clone, Copy)]
pub(super) enum Tolerance {
    Nothing,
    Panics,
    /// A script is skipped if it reaches any limit of its runner.
    Limits,
    /// A script is skipped if it reaches any limit or deadlocks.
    LimitsAndDeadlocks,
}

impl Tolerance {
    /// Returns whether a script that ends in `fault` is skipped.
    pub(super) fn covers(self, fault: &Fault) -> bool {
        let is_panic = matches!(fault, Fault::Panicked { .. });
        let is_deadlock = fault.termination() == Some(Termination::Hung(Hang::Deadlock));
        let is_limit = match fault {
            Fault::Ended { termination, .. } => termination.is_limit(),
            // The limits on threads and on open files make a call fail, which usually panics.
            Fault::Panicked { message, .. } => runner::os_error::mentions_shortage(message),
            _ => false,
        };

        match self {
            Self::Nothing => false,
            Self::Panics => is_panic,
            Self::Limits => is_limit,
            Self::LimitsAndDeadlocks => is_limit || is_deadlock,
        }
    }
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Checks a script that is far larger than usual, to find a buffer that loses data when full.
    ///
    /// A submission passes if it reaches any limit: on time, memory, stack, disk space or threads.
    /// A submission that deadlocks fails. The script is not shrunk.
    ///
    /// ```ignore
    /// property.burst(&[push_many(BURST), pop_all()], loses_no_value)
    /// ```
    pub fn burst(
        &mut self,
        script: &[L::Step],
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        self.run_burst(Tolerance::Limits, script, property)
    }

    /// Like [`Self::burst`], but a submission that blocks passes too. Use this if the statement
    /// lets a call wait for room in a full buffer.
    pub fn burst_that_may_block(
        &mut self,
        script: &[L::Step],
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        self.run_burst(Tolerance::LimitsAndDeadlocks, script, property)
    }

    /// Runs `check`, whose scripts contain calls that must be refused or ignored. Each of `probes`
    /// is a short script that makes such calls.
    ///
    /// If a probe panics, [`Self::forall`] and [`Self::every`] skip the scripts that panic.
    /// Otherwise a panic fails the check as usual. Use [`Self::require_progress`] outside `check`,
    /// or a submission that always panics would pass.
    ///
    /// ```ignore
    /// let verdict = property.tolerating_panics(&[[pop()]], |property| {
    ///     property.forall(scripts(), loses_no_value)
    /// });
    /// property.require_progress(verdict, pops_a_value())
    /// ```
    pub fn tolerating_panics(
        &mut self,
        probes: &[impl AsRef<[L::Step]>],
        check: impl FnOnce(&mut Self) -> Verdict,
    ) -> Verdict {
        let has_panicked = probes
            .iter()
            .any(|probe| matches!(self.probe(probe.as_ref()), Some(Fault::Panicked { .. })));

        if has_panicked {
            self.with_tolerance(Tolerance::Panics, check)
        } else {
            check(self)
        }
    }

    /// Like [`Self::every`], but skips the scripts that panic, and shrinks none.
    ///
    /// Use this for scripts with extreme arguments. A wrong result or a hang still fails.
    pub fn every_unless_panic(
        &mut self,
        scripts: impl IntoIterator<Item = Vec<L::Step>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        self.with_tolerance(Tolerance::Panics, |runner| {
            runner.every(shrink::never(scripts), property)
        })
    }

    /// Returns whether every step of `script` returns on the submission. A check can use the answer
    /// to leave out the calls that must be refused, if they panic, and still judge the other calls.
    /// The steps of unwritten side functions do not run.
    pub fn returns(&mut self, script: &[L::Step]) -> bool {
        self.probe(script).is_none()
    }

    /// Runs `script` and returns the fault of the step that did not return, if there is one.
    ///
    /// Such a run only finds out which faults to tolerate, and decides no verdict. It also takes
    /// place when a stored counterexample is replayed, because the replay must tolerate the same
    /// faults as the original search.
    fn probe(&mut self, script: &[L::Step]) -> Option<Fault> {
        self.record_steps(script, StepUse::Fixed);
        self.runs += 1;
        self.subject.restore_limits();

        let script = self.omissions.shorten::<L>(script.to_vec());
        let transcript = self.subject.run(&script);
        let fault = find_unfinished_step(&transcript, script.len())?;
        self.omissions.record_fault::<L>(&script, &fault);
        Some(fault)
    }

    /// Checks `property` on a burst, which is an unusually large script, and ignores the faults in
    /// `tolerance`. The burst gets its own allowance of time, so that a slow burst does not make
    /// the rest of the check exceed the total time limit.
    fn run_burst(
        &mut self,
        tolerance: Tolerance,
        script: &[L::Step],
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        if script.len() == 1 {
            self.record_steps(script, StepUse::Generated);
        }

        self.subject.begin_burst();
        let verdict = self.with_tolerance(tolerance, |runner| {
            runner.every(shrink::never([script]), property)
        });
        self.subject.reset_total_time();
        verdict
    }

    /// Runs `check` while skipping the scripts whose faults `tolerance` covers, then restores the
    /// previous tolerance.
    fn with_tolerance(
        &mut self,
        tolerance: Tolerance,
        check: impl FnOnce(&mut Self) -> Verdict,
    ) -> Verdict {
        let previous = std::mem::replace(&mut self.tolerance, tolerance);
        let verdict = check(self);
        self.tolerance = previous;
        verdict
    }
}
