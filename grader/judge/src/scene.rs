//! Single scripts of which every step is needed, and what they say of who does nothing.

use proptest::strategy::Just;
use runner::Protocol;

use crate::case::{Case, Violation};
use crate::property::{PropertyRunner, Verdict};

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs one script as it is: no step of it is left out when a failure is told.
    pub fn scene(&mut self, script: &[L::Step], law: impl Fn(&Case<'_, L>) -> Result<(), Violation>) -> Verdict {
        self.cases(1).forall_then(Just(Vec::new()), script, law)
    }

    /// The verdict on a law, unless it passed because nothing ever happens that it is about. Most laws forbid something, so they hold
    /// for a submission that does nothing.
    ///
    /// `script` is the plainest in which it has to happen, as `happens` sees in one answer at least; `text` says what is missing.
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
        self.scene(script, |case| {
            if case.steps().any(|(_, _, seen)| happens(seen)) {
                return Ok(());
            }
            Err(Violation::at(script.len().saturating_sub(1), text))
        })
    }
}
