//! Checks a property on scripts that a strategy generates.

use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use runner::Protocol;

use super::epilogue::complete;
use super::shrinker::{Generator, Origin, Tree};
use super::{Case, Property, PropertyRunner, Verdict, Violation};
use crate::wire::StepUse;

/// Generates the value tree of one script.
type Draw<'a, S> = Box<dyn Fn(&mut TestRunner) -> Tree<'a, S> + 'a>;

/// The scripts of [`PropertyRunner::forall`]: any proptest strategy of scripts, or the result of
/// [`with_suffix`].
pub struct Generated<'a, S> {
    draw: Draw<'a, S>,
    suffix: &'a [S],
}

impl<'a, S, T: Strategy<Value = Vec<S>> + 'a> From<T> for Generated<'a, S> {
    fn from(scripts: T) -> Self {
        with_suffix(scripts, &[])
    }
}

/// Appends the steps `suffix` to each generated script, and keeps them during shrinking. A liveness
/// property needs such an ending, for example to heal the network before it expects progress.
pub fn with_suffix<'a, S>(
    scripts: impl Strategy<Value = Vec<S>> + 'a,
    suffix: &'a [S],
) -> Generated<'a, S> {
    let draw = move |random: &mut TestRunner| -> Tree<'a, S> {
        let tree = scripts
            .new_tree(random)
            .expect("a strategy of scripts rejects few values");
        Box::new(tree)
    };
    Generated {
        draw: Box::new(draw),
        suffix,
    }
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs generated scripts until one violates the property, and shrinks that one.
    ///
    /// [`Self::cases`] sets the number of scripts, and [`with_suffix`] gives them a fixed ending.
    ///
    /// ```ignore
    /// property.forall(scripts(), matches_reference)
    /// property.cases(64).forall(with_suffix(faults(), &[heal()]), has_a_leader)
    /// ```
    pub fn forall<'s>(
        &mut self,
        scripts: impl Into<Generated<'s, L::Step>>,
        property: impl Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        // Keep the generic part small: it is compiled once per check.
        self.run_generated(&scripts.into(), &property)
    }

    /// Checks `property` on `self.cases` random scripts, each of which ends with `scripts.suffix`.
    /// Returns the verdict for the first failure, if there is one.
    fn run_generated(
        &mut self,
        scripts: &Generated<'_, L::Step>,
        property: Property<'_, L>,
    ) -> Verdict {
        let epilogue = self.epilogue;
        let omissions = self.omissions.clone();
        let suffix = &omissions.shorten::<L>(scripts.suffix.to_vec());
        let draw = |random: &mut TestRunner| {
            let history = (scripts.draw)(random).current();
            omissions.shorten::<L>(complete(history, suffix, epilogue))
        };

        let mut random = self.random();
        if self.is_surveyed() {
            for _ in 0..self.cases {
                self.record_steps(&draw(&mut random), StepUse::Generated);
            }
            return Verdict::Passed;
        }

        let to_body = |history| {
            let mut script = complete(history, suffix, epilogue);
            script.truncate(script.len() - suffix.len());
            script.retain(|step| omissions.can_run::<L>(step));
            script
        };

        // Trees are large and most checks pass, so the tree of a failing script is generated again.
        let initial_random = self.random();
        let generator_of = |number: u32| {
            let mut random = initial_random.clone();
            for _ in 1..number {
                (scripts.draw)(&mut random);
            }
            Generator {
                new_tree: Box::new(move || (scripts.draw)(&mut random.clone())),
                to_body: &to_body,
            }
        };

        let origin = Origin {
            cases: self.cases,
            suffix,
            generator_of: Some(&generator_of),
        };
        let mut next = |count| (0..count).map(|_| draw(&mut random)).collect();
        self.search(&mut next, &origin, property)
    }
}
