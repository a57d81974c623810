//! Checks a property on a generated call, or on a constructor followed by random operations.
//!
//! Unlike `forall`, this module keeps the value tree of each step. Shrinking therefore gives only
//! arguments that the generators could have given, such as lists that are still sorted.

use proptest::strategy::{BoxedStrategy, Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use runner::Protocol;
use runner::panics::Panic;
use runner::wire::Answer;

use super::failure::Failure;
use super::replaying::{Part, stale_verdict};
use super::search::{BATCH, BatchOutcome, NOTHING_RAN};
use super::shrinker::{self, StepTree};
use super::{Case, Property, PropertyRunner, Verdict, Violation};
use crate::calls::Calls;

/// The number of scripts in a row that may be skipped because the reference panics.
const MAX_SKIPPED: usize = 1000;

/// The number of times that the reference must pass a script before that script counts against the
/// submission. If the reference's answer varies, as the order of a `HashSet` does, a single run may
/// pass by chance.
const CONFIRMATIONS: usize = 16;

/// The possible weights of an operation in a generated script. Each script gives every operation
/// one of these weights at random. Uneven weights let state build up, in scripts that seldom or
/// never call the operations that remove state.
const WEIGHTS: [usize; 4] = [0, 1, 1, 4];

/// A mistake of the check's author, for which there is no verdict.
#[derive(Debug, thiserror::Error)]
enum AuthorError {
    #[error(
        "the reference panics in `{call}`: {message}; correct it, narrow the generators, or write `reference_panics = skip`"
    )]
    Panics { call: String, message: String },
    #[error("the reference panics on nearly all inputs; narrow the generators")]
    AlwaysPanics,
    #[error("the reference's own answer to `{0}` is not accepted; correct it, or the check")]
    NotAccepted(String),
    #[error(
        "the reference's answer to `{0}` varies between runs; sort it if its order is free, or judge it with `accept`"
    )]
    Varies(String),
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs the scripts that `calls` describes until a script violates the property, and shrinks
    /// that script. [`Self::cases`] sets the number of scripts.
    ///
    /// A script counts against the submission only if the reference passes it.
    pub fn calls(
        &mut self,
        calls: &Calls<L>,
        property: &dyn Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        match self.begin_part() {
            Part::Search => match self.search_calls(calls, property) {
                Ok(verdict) => verdict,
                Err(error) => Verdict::Error(error.to_string()),
            },
            Part::Replay(script) => self.replay(&script, property),
            Part::Skip => Verdict::Passed,
            Part::Stale => stale_verdict(),
        }
    }

    /// Runs `self.cases` random scripts, made of the calls that `calls` describes, until a script
    /// violates `property`. Returns the verdict, or an error if the check itself is at fault.
    fn search_calls(
        &mut self,
        calls: &Calls<L>,
        property: Property<'_, L>,
    ) -> Result<Verdict, AuthorError> {
        let mut random = self.random();
        let cases = self.cases as usize;

        // Scripts are sent to the runner in batches, which saves round trips.
        for passed in (0..cases).step_by(BATCH) {
            // Each element of `trees` is one script, as the proptest value tree of each step. A
            // value tree holds the generated step, and can later simplify it for shrinking.
            // `draw_valid` generates a script on which the reference does not panic.
            let mut trees = Vec::new();
            for _ in 0..BATCH.min(cases - passed) {
                trees.push(self.draw_valid(calls, &mut random)?);
            }

            let batch: Vec<_> = trees.iter().map(|steps| script_of(steps)).collect();
            match self.run_batch(&batch, property) {
                BatchOutcome::Passed => {}
                BatchOutcome::Failed { index, failure } => {
                    let found_after = (passed + index + 1) as u32;
                    let steps = trees.swap_remove(index);
                    return self.conclude_calls(failure, steps, found_after, property);
                }
                BatchOutcome::NothingRan => return Ok(Verdict::Error(NOTHING_RAN.to_owned())),
            }
        }
        Ok(Verdict::Passed)
    }

    /// Generates a script on which the reference does not panic, and returns the proptest value
    /// trees of its steps.
    fn draw_valid(
        &mut self,
        calls: &Calls<L>,
        random: &mut TestRunner,
    ) -> Result<Vec<StepTree<L::Step>>, AuthorError> {
        for _ in 0..MAX_SKIPPED {
            let mut steps = draw(calls, random);
            let valid_steps = self.count_valid_steps(calls, &script_of(&steps))?;
            if valid_steps > 0 {
                steps.truncate(valid_steps);
                return Ok(steps);
            }
        }
        Err(AuthorError::AlwaysPanics)
    }

    /// Returns the number of leading steps of `script` that the reference completes. If the
    /// constructor makes no object, only the constructor's step counts.
    fn count_valid_steps(
        &mut self,
        calls: &Calls<L>,
        script: &[L::Step],
    ) -> Result<usize, AuthorError> {
        let answers = self.reference.run(script).answers;
        for (index, answer) in answers.into_iter().enumerate() {
            match answer {
                Answer::Returned(response) if (calls.is_refusal)(&response) => return Ok(1),
                Answer::Returned(_) => {}
                _ if calls.skips_panics => return Ok(index),
                Answer::Panicked(Panic { message, .. }) | Answer::Unavailable(message) => {
                    let call = script[index].to_string();
                    return Err(AuthorError::Panics { call, message });
                }
            }
        }
        Ok(script.len())
    }

    /// Shrinks a failing script and returns its verdict. `steps` holds the proptest value tree of
    /// each step, which can simplify the step's arguments. `found_after` is the number of scripts
    /// that were run up to the failure.
    ///
    /// Fails if the reference violates `property` on the same script, since the check is then at
    /// fault.
    fn conclude_calls(
        &mut self,
        mut failure: Failure<L>,
        steps: Vec<StepTree<L::Step>>,
        found_after: u32,
        property: Property<'_, L>,
    ) -> Result<Verdict, AuthorError> {
        self.confirm_with_reference(&failure.script, property)?;

        // Some faults, such as a step that does not compile, are reported without a script.
        let is_shrunk = self.shrinks && failure.fault.has_script();
        if is_shrunk {
            let cases = self.cases;

            // Give the submission a new allowance of time for shrinking.
            self.subject.begin();

            // A shorter script that the reference fails too proves nothing, so it counts as
            // passing.
            let mut run_if_valid = |script: &[L::Step]| {
                if self.reference_fails(script, property) {
                    return None;
                }
                self.run_until_failure(script, property)
            };
            failure = shrinker::shrink_trees(&mut run_if_valid, failure, steps, cases);
        }
        Ok(self.report(&failure, is_shrunk, found_after, property))
    }

    /// Runs `script` on the reference several times. If the reference ever violates the property,
    /// the check is at fault, and the error says why.
    fn confirm_with_reference(
        &mut self,
        script: &[L::Step],
        property: Property<'_, L>,
    ) -> Result<(), AuthorError> {
        for _ in 0..CONFIRMATIONS {
            let transcript = self.reference.run(script);
            let Some(failure) = self.find_failure(script, transcript, property) else {
                continue;
            };

            let blamed = failure.fault.step().and_then(|step| script.get(step));
            let call = blamed.unwrap_or(&script[0]).to_string();
            if failure.compared {
                return Err(AuthorError::Varies(call));
            }
            return Err(AuthorError::NotAccepted(call));
        }
        Ok(())
    }
}

/// Generates a script: a step from `calls.first`, followed by a random number of steps from
/// `calls.operations`.
fn draw<L: Protocol>(calls: &Calls<L>, random: &mut TestRunner) -> Vec<StepTree<L::Step>> {
    let mut steps = vec![draw_step(&calls.first, random)];
    if calls.operations.is_empty() {
        return steps;
    }

    // Each operation is listed as often as its weight. All weights may be 0, so this may repeat.
    let mut weighted = Vec::new();
    while weighted.is_empty() {
        for operation in &calls.operations {
            let weight = WEIGHTS[draw_below(WEIGHTS.len(), random)];
            weighted.extend(std::iter::repeat_n(operation, weight));
        }
    }

    for _ in 0..=draw_below(calls.length, random) {
        let operation = weighted[draw_below(weighted.len(), random)];
        steps.push(draw_step(operation, random));
    }
    steps
}

fn draw_step<S: std::fmt::Debug>(steps: &BoxedStrategy<S>, random: &mut TestRunner) -> StepTree<S> {
    match steps.new_tree(random) {
        Ok(tree) => tree,
        Err(reason) => panic!("a generator's filter rejects too many values: {reason}"),
    }
}

fn draw_below(end: usize, random: &mut TestRunner) -> usize {
    let tree = (0..end).new_tree(random).expect("a range has no filter");
    tree.current()
}

fn script_of<S: std::fmt::Debug>(steps: &[StepTree<S>]) -> Vec<S> {
    steps.iter().map(ValueTree::current).collect()
}
