//! Checks a property on a generated call, or on a constructor followed by random operations.
//!
//! Each argument has a generator of its own. Shrinking gives only arguments that the generators
//! could have given, such as lists that are still sorted.

use runner::Protocol;
use runner::panics::Panic;
use runner::wire::Answer;

use super::failure::Failure;
use super::replaying::{Part, stale_verdict};
use super::search::{BATCH, BatchOutcome};
use super::shrinker;
use super::{Case, Property, PropertyRunner, Verdict, Violation};
use crate::calls::{AuthorError, Call, Calls, Dice, Scripts, Signatures, Value};
use crate::subject::Transcript;

mod study;

/// The time limit of a whole check starts anew after this many scripts, so that more inputs do not
/// demand quicker calls. It is a multiple of [`BATCH`].
const SCRIPTS_PER_TIME_LIMIT: usize = 256;

/// The number of scripts in a row that may be skipped because the reference panics.
const MAX_SKIPPED: usize = 1000;

/// The number of times that the reference must pass a script before that script counts against the
/// submission. If the reference's answer varies, as the order of a `HashSet` does, a single run may
/// pass by chance.
const CONFIRMATIONS: usize = 16;

/// The scripts of a check on which the reference does not panic.
struct ValidScripts<'a> {
    signatures: &'a Signatures<'a>,
    scripts: Scripts<'a>,
    skips_panics: bool,
    /// Whether any script has been valid so far.
    has_any: bool,
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Runs the scripts that `calls` describes until a script violates the property, and shrinks
    /// that script. [`Self::cases`] sets the number of scripts.
    ///
    /// A script counts against the submission only if the reference passes it.
    pub fn calls(
        &mut self,
        calls: &Calls,
        property: &dyn Fn(&Case<'_, L>) -> Result<(), Violation>,
    ) -> Verdict {
        match self.begin_part() {
            Part::Search => self.search_calls(calls, property),
            Part::Replay(script) => self.replay(&script, property),
            Part::Skip => Verdict::Passed,
            Part::Stale => stale_verdict(),
        }
    }

    /// Runs scripts, made of the calls that `calls` describes, until one violates `property`.
    fn search_calls(&mut self, calls: &Calls, property: Property<'_, L>) -> Verdict {
        let signatures = &Signatures::new(&calls.functions);
        let mut valid = self.plan_scripts(calls, signatures);
        if self.study.is_some() {
            self.study = Some(self.study_reference(&mut valid, property));
            return Verdict::Passed;
        }

        // Scripts are sent to the runner in batches, which saves round trips.
        let cases = valid.scripts.minimum.max(self.cases as usize);
        for passed in (0..cases).step_by(BATCH) {
            if passed % SCRIPTS_PER_TIME_LIMIT == 0 {
                self.subject.reset_total_time();
            }

            let wanted = BATCH.min(cases - passed);
            let draw = || self.draw_valid(&mut valid);
            let mut scripts: Vec<_> = std::iter::from_fn(draw).take(wanted).collect();

            if let Some(verdict) = self.omissions.unmet_need() {
                return verdict;
            }

            let to_steps = |script: &Vec<Call>| signatures.to_steps(script);
            let batch: Vec<_> = scripts.iter().map(to_steps).collect();
            match self.run_batch(&batch, property) {
                BatchOutcome::Passed if batch.len() < wanted => break,
                BatchOutcome::Passed => {}
                BatchOutcome::Failed { index, failure } => {
                    let found_after = (passed + index + 1) as u32;
                    let script = scripts.swap_remove(index);
                    let script = select_kept(script, &batch[index], &failure.script);
                    return self.conclude_calls(failure, signatures, script, found_after, property);
                }
                BatchOutcome::Ended(verdict) => return *verdict,
            }
        }
        Verdict::Passed
    }

    fn plan_scripts<'s>(
        &mut self,
        calls: &Calls,
        signatures: &'s Signatures<'s>,
    ) -> ValidScripts<'s> {
        let cases = self.cases as usize;
        let dice = Dice::new(&self.seed);
        let mut reference = |script: &[Call]| self.list_results(signatures, script);
        ValidScripts {
            signatures,
            scripts: Scripts::new(signatures, cases, calls.may_repeat, dice, &mut reference),
            skips_panics: calls.skips_panics,
            has_any: false,
        }
    }

    /// Runs `script` on the reference, and returns the results of the calls before the first panic.
    fn list_results(&mut self, signatures: &Signatures<'_>, script: &[Call]) -> Vec<Value> {
        let answers = self.reference.run(&signatures.to_steps(script)).answers;

        let mut results = Vec::new();
        for (call, answer) in script.iter().zip(answers) {
            if let Answer::Returned(response) = answer {
                results.push(signatures.to_result(call, &Value::of(&response)));
            }
        }
        results
    }

    /// Returns the next script on which the reference does not panic, or `None` if the generators
    /// have no further scripts.
    fn draw_valid(&mut self, valid: &mut ValidScripts<'_>) -> Option<Vec<Call>> {
        let signatures = valid.signatures;
        for _ in 0..MAX_SKIPPED {
            let mut reference = |script: &[Call]| self.list_results(signatures, script);
            let drawn = match valid.scripts.draw(&mut reference) {
                Some(script) => script,
                None if valid.has_any => return None,
                None => break,
            };

            let steps = signatures.to_steps(&drawn);
            // The first call is the constructor, without which no operation can run.
            if let Some(constructor) = steps.first()
                && !self.omissions.keep::<L>(constructor)
            {
                return None;
            }
            let calls_and_steps = drawn.into_iter().zip(steps);
            let (mut script, steps): (Vec<_>, Vec<_>) = calls_and_steps
                .filter(|(_, step)| self.omissions.keep::<L>(step))
                .unzip();

            // An operation may have relied on a call that was left out.
            let skips_panics = valid.skips_panics || self.omissions.has_omitted();
            script.truncate(self.count_valid_steps(&steps, skips_panics));
            if !script.is_empty() {
                valid.has_any = true;
                return Some(script);
            }
        }
        AuthorError::AlwaysPanics.raise()
    }

    /// Returns the number of leading steps of `script` that the reference completes. Unless
    /// `skips_panics` is set, a panic of the reference ends the check.
    fn count_valid_steps(&mut self, script: &[L::Step], skips_panics: bool) -> usize {
        let answers = self.reference.run(script).answers;
        for (index, answer) in answers.into_iter().enumerate() {
            match answer {
                Answer::Returned(_) => {}
                _ if skips_panics => return index,
                Answer::Panicked(Panic { message, .. }) | Answer::Unavailable(message) => {
                    let call = script[index].to_string();
                    AuthorError::ReferencePanics { call, message }.raise();
                }
            }
        }
        script.len()
    }

    /// Shrinks the failing `script` and returns its verdict. `found_after` is the number of scripts
    /// that were run up to the failure.
    fn conclude_calls(
        &mut self,
        mut failure: Failure<L>,
        signatures: &Signatures<'_>,
        script: Vec<Call>,
        found_after: u32,
        property: Property<'_, L>,
    ) -> Verdict {
        for _ in 0..CONFIRMATIONS {
            let transcript = self.reference.run(&failure.script);
            self.require_reference_passes(&failure.script, transcript, property);
        }

        // Some faults, such as a step that does not compile, are reported without a script.
        let is_shrunk = self.shrinks && failure.fault.has_script() && !failure.is_todo();
        if is_shrunk {
            let cases = self.cases;

            // Give the submission a new allowance of time for shrinking.
            self.subject.reset_total_time();

            // A shorter script that the reference fails too proves nothing, so it counts as
            // passing.
            let mut run_if_valid = |script: &[L::Step]| {
                if self.reference_fails(script, property) {
                    return None;
                }
                self.run_once(script, property)
            };
            failure = shrinker::shrink_calls(&mut run_if_valid, failure, signatures, script, cases);
        }
        self.report(&failure, is_shrunk, found_after, property)
    }

    /// Judges the reference's `transcript` of `script`. If the reference violates the property, the
    /// check is at fault, and ends with an error that says why.
    fn require_reference_passes(
        &mut self,
        script: &[L::Step],
        transcript: Transcript<L::Response>,
        property: Property<'_, L>,
    ) {
        let Some(failure) = self.find_failure(script, transcript, property) else {
            return;
        };

        let blamed = failure.fault.step().and_then(|step| script.get(step));
        let call = blamed.unwrap_or(&script[0]).to_string();
        if failure.has_used_reference {
            AuthorError::Varies(call).raise();
        }
        AuthorError::NotAccepted(call).raise();
    }
}

/// Returns the `calls` that were not dropped. `steps` has the step of each call, and `kept` is a
/// subsequence of `steps`.
fn select_kept<S: serde::Serialize>(calls: Vec<Call>, steps: &[S], kept: &[S]) -> Vec<Call> {
    // Unlike `==` on steps, `==` on values also holds for NaN.
    let mut kept = kept.iter().map(Value::of).peekable();

    let mut selected = Vec::new();
    for (call, step) in calls.into_iter().zip(steps) {
        if kept.next_if_eq(&Value::of(step)).is_some() {
            selected.push(call);
        }
    }
    selected
}
