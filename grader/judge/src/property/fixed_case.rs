//! Fixed test cases, and a guard against vacuous passes.

use runner::Protocol;

use super::case::Case;
use super::search::{PropertyRunner, Verdict};
use super::violation::Violation;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs one script without shrinking it.
    pub fn fixed_case(
        &mut self,
        script: &[L::Step],
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        self.generate(1, &|_| Vec::new(), script, &property)
    }

    /// Fails a passing `verdict` if the submission makes no progress. Safety properties hold
    /// trivially for an implementation that does nothing.
    ///
    /// At least one response to `script` must satisfy `happens`; otherwise the check fails with
    /// `text` as the actual outcome, such as "no node is elected".
    pub fn require_progress(
        &mut self,
        verdict: Verdict,
        script: &[L::Step],
        text: &str,
        happens: impl Fn(&L::Response) -> bool,
    ) -> Verdict {
        if verdict != Verdict::Passed {
            return verdict;
        }
        self.fixed_case(script, |case| {
            if case.steps().any(|(_, _, response)| happens(response)) {
                return Ok(());
            }
            Err(Violation::new(
                script.len().saturating_sub(1),
                "progress, because no fault occurs",
                text,
            )
            .rule("An implementation that makes no progress fails this property."))
        })
    }
}
