//! Guards against vacuous passes: an implementation that does nothing satisfies most safety
//! properties.

use runner::Protocol;

use super::{Case, PropertyRunner, Verdict, Violation, shrink};

type BoxedProperty<'a, L> = Box<dyn Fn(&Case<'_, L>) -> Result<(), Violation> + 'a>;

/// A script without simulated faults, and the effect that the script must have on a working
/// implementation. See [`PropertyRunner::require_progress`].
pub struct Progress<'a, L: Protocol> {
    script: Vec<L::Step>,
    property: BoxedProperty<'a, L>,
}

impl<'a, L: Protocol> Progress<'a, L> {
    /// Requires that at least one response to `script` satisfies `happens`. Otherwise the check
    /// fails with `text` as the actual outcome, such as "no node is elected".
    pub fn new(
        script: &[L::Step],
        text: &str,
        happens: impl Fn(&L::Response) -> bool + 'a,
    ) -> Self {
        let last_step = script.len().saturating_sub(1);
        let violation = Violation::new(last_step, "progress, because no fault occurs", text)
            .rule("An implementation that makes no progress fails this property.");

        Self::checked_by(script, move |case| {
            if case.steps().any(|(_, _, response)| happens(response)) {
                Ok(())
            } else {
                Err(violation.clone())
            }
        })
    }

    /// Requires that `script` satisfies `property`. Use this if no single response shows progress,
    /// or if the failure needs a message of its own.
    pub fn checked_by(
        script: &[L::Step],
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation> + 'a,
    ) -> Self {
        Self {
            script: script.to_vec(),
            property: Box::new(property),
        }
    }
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Turns a passing `verdict` into a failure if the submission makes no progress on the script
    /// of `progress`. This is needed because safety properties hold trivially for an implementation
    /// that does nothing. The script is not shrunk.
    ///
    /// ```ignore
    /// let verdict = property.forall(schedules(), has_at_most_one_leader);
    /// let progress = Progress::new(&[cluster(3), run()], "no node is elected", shows_a_leader);
    /// property.require_progress(verdict, progress)
    /// ```
    pub fn require_progress(&mut self, verdict: Verdict, progress: Progress<'_, L>) -> Verdict {
        let script = shrink::never([progress.script]);
        verdict
            .and_then(|| self.require_observation(|runner| runner.every(script, progress.property)))
    }
}
