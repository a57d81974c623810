//! Records which steps of the protocol a check takes, for `verify`.
//!
//! A survey makes the same scripts as a grading. It runs only the scripts of a breadth-first
//! search, because further scripts depend on their responses.

use std::collections::BTreeMap;

use runner::Protocol;

use super::{PropertyRunner, Verdict};
use crate::wire::StepUse;

/// The strongest use of each step so far, by the step's name.
pub(super) type Survey = BTreeMap<&'static str, StepUse>;

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Surveys a check. Returns its verdict, and its use of each step of the protocol.
    pub(crate) fn survey(
        &mut self,
        check: impl FnOnce(&mut Self) -> Verdict,
    ) -> (Verdict, BTreeMap<String, StepUse>) {
        let unused = L::STEPS.iter().map(|name| (*name, StepUse::Unused));
        self.survey = Some(unused.collect());

        let verdict = self.run_check(check);

        let mut uses = BTreeMap::new();
        for (name, step_use) in self.survey.take().unwrap_or_default() {
            uses.insert(name.to_owned(), step_use);
        }
        (verdict, uses)
    }

    /// Returns whether the check is being surveyed, so that its scripts need not run.
    pub(super) fn is_surveyed(&self) -> bool {
        self.survey.is_some()
    }

    /// Records that the check takes `steps` in the way `step_use`. Does nothing outside a survey.
    pub(super) fn record_steps(&mut self, steps: &[L::Step], step_use: StepUse) {
        let Some(survey) = &mut self.survey else {
            return;
        };
        for step in steps {
            let strongest = survey.entry(L::name(step)).or_insert(step_use);
            *strongest = step_use.max(*strongest);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::strategy::Just;

    use super::*;
    use crate::{Epilogue, InProcess, matches_reference};

    runner::protocol! {
        /// Steps without effects.
        pub trait Idle {
            /// Is generated.
            fn generated() => "generated();";
            /// Is in the epilogue.
            fn tick() => "tick();";
            /// Is in a fixed script.
            fn fixed() => "fixed();";
            /// Is in no script.
            fn unused() => "unused();";
        }
    }

    struct Driver;

    impl Idle for Driver {
        fn generated(&mut self) {}
        fn tick(&mut self) {}
        fn fixed(&mut self) {}
        fn unused(&mut self) {}
    }

    #[test]
    fn a_survey_gives_the_strongest_use_of_each_step() {
        let mut subject = InProcess::<Script>::new(|| Box::new(Driver));
        let mut reference = InProcess::<Script>::new(|| Box::new(Driver));
        let mut runner = PropertyRunner::new(&mut subject, &mut reference, 0, "idle");

        let (verdict, uses) = runner.survey(|property| {
            property.epilogue(Epilogue {
                pass_time: |_| vec![steps::tick()],
                is_query: |_| false,
            });
            let fixed = [vec![steps::generated(), steps::fixed()]];
            property
                .forall(Just(vec![steps::generated()]), matches_reference)
                .and_then(|| property.every(fixed, matches_reference))
        });

        assert_eq!((verdict, runner.runs()), (Verdict::Passed, 0));
        assert_eq!(uses["generated"], StepUse::Generated);
        assert_eq!(uses["tick"], StepUse::Generated);
        assert_eq!(uses["fixed"], StepUse::Fixed);
        assert_eq!(uses["unused"], StepUse::Unused);
    }
}
