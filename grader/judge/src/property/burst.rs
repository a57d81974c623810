//! Checks very large scripts, on which a correct design may reach a limit.
//!
//! The cost of a huge input breaks no invariant. Budgets judge that cost.

use runner::Protocol;

use super::failure::Fault;
use super::{Case, PropertyRunner, Verdict, Violation, shrink};
use crate::wire::StepUse;

#[cfg(test)]
mod tests;

/// The usual number of items in a [burst](PropertyRunner::burst), which is an unusually large
/// script. The number is enough to overflow a buffer of 10,000 items.
pub const BURST: u16 = 11_000;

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
        if script.len() == 1 {
            self.record_steps(script, StepUse::Generated);
        }

        self.set_in_burst(true);
        let verdict = self.every(shrink::never([script]), property);
        self.set_in_burst(false);
        verdict
    }

    fn set_in_burst(&mut self, is_in_burst: bool) {
        self.is_in_burst = is_in_burst;
        self.subject.set_in_burst(is_in_burst);

        // A burst and the rest of its check must not use up each other's time.
        self.subject.reset_total_time();
    }

    /// Returns whether `fault` is a limit that a burst has reached.
    pub(super) fn is_limit_of_burst(&self, fault: &Fault) -> bool {
        let is_limit = match fault {
            Fault::Ended { termination, .. } => termination.is_limit(),
            // The limits on threads and on open files make a call fail, which usually panics.
            Fault::Panicked { message, .. } => runner::os_error::mentions_shortage(message),
            _ => false,
        };
        self.is_in_burst && is_limit
    }
}
