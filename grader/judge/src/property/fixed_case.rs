//! Fixed test cases, and a guard against vacuous passes.

use runner::Protocol;

use super::case::Case;
use super::search::{Property, PropertyRunner, Verdict};
use super::violation::Violation;

/// An example with more steps takes too long to shrink.
const MAX_SHRUNK_STEPS: usize = 40;
/// So does one with a step whose text has this many bytes.
const LONG_STEP_BYTES: usize = 500;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs one script without shrinking it.
    pub fn fixed_case(
        &mut self,
        script: &[L::Step],
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        self.generate(1, &|_| Vec::new(), script, &property)
    }

    /// Runs each script without shrinking it, until one fails. Use this if a shorter script could
    /// be invalid, or have results that the statement leaves open.
    pub fn fixed_cases(
        &mut self,
        scripts: impl IntoIterator<Item = impl AsRef<[L::Step]>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        let property: Property<'_, L> = &property;
        scripts
            .into_iter()
            .fold(Verdict::Passed, |verdict, script| {
                verdict.and_then(|| self.fixed_case(script.as_ref(), property))
            })
    }

    /// Runs each script until one fails, and shrinks that one unless it is long.
    pub fn examples(
        &mut self,
        scripts: impl IntoIterator<Item = Vec<L::Step>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        scripts
            .into_iter()
            .fold(Verdict::Passed, |verdict, script| {
                verdict.and_then(|| self.example(script, &property))
            })
    }

    fn example(&mut self, script: Vec<L::Step>, property: Property<'_, L>) -> Verdict {
        if script.len() <= MAX_SHRUNK_STEPS
            && script
                .iter()
                .all(|step| step.to_string().len() < LONG_STEP_BYTES)
        {
            self.once(script, property)
        } else {
            self.fixed_case(&script, property)
        }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::in_process::InProcess;
    use crate::property::{assuming, matches_reference};

    runner::protocol! {
        /// An echo.
        pub trait Echo {
            /// Returns its argument.
            fn echo(number: u8) -> u8 => "echo({number})";
        }
    }

    /// Returns numbers up to a limit correctly.
    struct Driver(u8);

    impl Echo for Driver {
        fn echo(&mut self, number: u8) -> u8 {
            number.min(self.0)
        }
    }

    /// Runs a check on an echo that fails above 1. Returns the verdict and the number of scripts run.
    fn run(check: impl FnOnce(&mut PropertyRunner<'_, Script>) -> Verdict) -> (Verdict, u32) {
        let mut subject = InProcess::<Script>::new(|| Box::new(Driver(1)));
        let mut reference = InProcess::<Script>::new(|| Box::new(Driver(u8::MAX)));
        let mut runner = PropertyRunner::new(&mut subject, &mut reference, 0, "echo");
        (check(&mut runner), runner.runs())
    }

    /// Returns a script whose last step fails.
    fn failing(length: usize) -> Vec<Step> {
        [vec![steps::echo(0); length - 1], vec![steps::echo(2)]].concat()
    }

    fn shown_steps(check: impl FnOnce(&mut PropertyRunner<'_, Script>) -> Verdict) -> usize {
        match run(check).0 {
            Verdict::Failed(counterexample) => counterexample.lines.len(),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn only_short_examples_are_shrunk() {
        let examples =
            |length| shown_steps(|it| it.examples([vec![], failing(length)], matches_reference));
        assert_eq!(examples(MAX_SHRUNK_STEPS), 1);
        assert!(examples(MAX_SHRUNK_STEPS + 1) > 1);
        assert_eq!(
            shown_steps(|it| it.fixed_cases([vec![], failing(2)], matches_reference)),
            2
        );
    }

    #[test]
    fn shrinking_keeps_an_assumption() {
        let property = assuming::<Script>(|steps| steps.len() >= 2, matches_reference);
        assert_eq!(shown_steps(|it| it.once(failing(5), property)), 2);
    }

    #[test]
    fn explicit_scripts_leave_the_number_of_cases_alone() {
        let script = || vec![steps::echo(0)];
        let ran = run(|it| {
            it.cases(10)
                .once(script(), matches_reference)
                .and_then(|| it.every(vec![script(); 2], matches_reference))
                .and_then(|| it.fixed_case(&script(), matches_reference))
                .and_then(|| it.forall(proptest::strategy::Just(script()), matches_reference))
        });
        assert_eq!(ran, (Verdict::Passed, 14));
    }
}
