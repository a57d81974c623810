//! Shrinks a failing script by truncating it, removing steps and simplifying arguments.
//!
//! Every subsequence of a script is valid, so the generating strategy is not needed. Effort is
//! counted in runs rather than time, which keeps the result deterministic.

mod calls;
mod domain;
mod values;

use std::collections::{BTreeSet, HashMap, HashSet};
use std::mem::discriminant;

use runner::Protocol;
use serde_json::Value;

use super::failure::Failure;
use crate::subject::Termination;
pub(super) use calls::shrink_calls;
use domain::ArgumentDomain;

/// The most runs that shrinking may spend on one counterexample.
const MAX_RUNS: u32 = 400;
/// The number of runs that shrinking may always spend on a failure that is quick to reproduce.
/// Shrinking gets `RUNS_PER_CASE` more runs for each script that the check generates. A check with
/// few scripts thus gets few runs, because its scripts are slow.
const BASE_RUNS: u32 = 64;
const RUNS_PER_CASE: u32 = 4;
/// The number of runs that shrinking may spend if each failing run crashes the runner.
const CRASH_RUNS: u32 = 60;
/// The number of runs that shrinking may spend if the script fails by timing out, which makes each
/// failing run slow.
const WAITING_RUNS: u32 = 4;
/// The size in bytes of an encoded script that costs one extra run of shrinking's allowance. For
/// example, a script of 3 KiB counts as 4 runs, because a long script takes longer.
const BYTES_PER_RUN: usize = 1024;
/// The most bytes of JSON that shrinking may generate in total while it simplifies the steps of one
/// script. The limit on runs is not enough to end the search, because an invalid step takes time to
/// generate but is never run.
const MAX_CANDIDATE_BYTES: usize = 8 << 20;
/// The number of distinct integers in a script, starting from the smallest, that shrinking tries to
/// renumber.
const MAX_RENUMBERED: usize = 48;
/// The number of sample scripts from which shrinking infers the valid arguments of steps.
pub(super) const DOMAIN_SAMPLES: usize = 256;
/// The most copies of one sample script in a row that shrinking looks at. This many copies are
/// enough to conclude that only the steps of that script are valid.
pub(super) const MAX_EQUAL_SAMPLES: usize = 16;

/// The facts that shrinking needs about the scripts among which a failing script was found. These
/// facts determine how many runs shrinking may spend, and which arguments it may use.
pub(super) struct Origin<'a, S> {
    /// The number of scripts that the check runs.
    pub cases: u32,
    /// The steps that end each script, and must end the shrunk script too.
    pub suffix: &'a [S],
    /// Returns sample scripts. A simplified argument stays within the values that the samples
    /// suggest.
    pub samples: &'a dyn Fn() -> Vec<Vec<S>>,
}

/// Runs a script and returns its failure, if any.
type RunScript<'a, L> = &'a mut dyn FnMut(&[<L as Protocol>::Step]) -> Option<Failure<L>>;

/// Returns the smallest script found that fails in the same way as `failure`.
///
/// `run_script` runs a script and returns its failure, if any. `origin` describes the scripts among
/// which the failure was found, including the suffix of steps that every script must keep.
pub(super) fn shrink<L: Protocol>(
    run_script: RunScript<'_, L>,
    failure: Failure<L>,
    origin: &Origin<'_, L::Step>,
) -> Failure<L> {
    let original = failure.script.clone();

    let mut shrinker = Shrinker {
        run_script,
        runs_left: allowed_runs(&failure, origin.cases),
        smallest: failure,
        fixed_prefix_len: 0,
        suffix: origin.suffix,
        domain: ArgumentDomain::default(),
        tried: HashSet::new(),
    };

    shrinker.truncate_after_fault();
    shrinker.try_failing_step_alone();
    shrinker.remove_chunks();

    // A timeout is shrunk under shorter limits. With smaller arguments, a call may exceed only those
    // limits, and would then pass in a replay.
    if shrinker.smallest.fault.is_timeout() {
        return shrinker.smallest;
    }

    // Learn from sample scripts which values the arguments may take. Sampling takes time, so it is
    // skipped if no runs are left, or if the script has no steps besides the fixed suffix.
    if shrinker.runs_left > 0 && shrinker.body_len() > 0 {
        shrinker.learn_domain(&(origin.samples)(), &original);
    }
    shrinker.simplify_arguments();

    // Simpler arguments can make more steps unnecessary.
    shrinker.remove_chunks();

    // Replace the script's integers by smaller ones, such as 7 by 0, in all steps together.
    shrinker.renumber();
    shrinker.smallest
}

/// Returns the number of runs that shrinking `failure` may take. A failure that is slow to
/// reproduce gets fewer runs. `cases` is the check's number of scripts.
fn allowed_runs<L: Protocol>(failure: &Failure<L>, cases: u32) -> u32 {
    match failure.fault.termination() {
        Some(Termination::Hung(_)) => WAITING_RUNS,
        // Each run fills the whole memory again. One is enough to try the failing step alone.
        Some(Termination::OutOfMemory) => 1,
        Some(_) => CRASH_RUNS,
        None if failure.transcript.gave_up => WAITING_RUNS,
        None => (BASE_RUNS + cases * RUNS_PER_CASE).min(MAX_RUNS),
    }
}

/// The state of shrinking one failure.
struct Shrinker<'s, L: Protocol> {
    run_script: RunScript<'s, L>,
    /// The smallest failure so far.
    smallest: Failure<L>,
    /// The number of steps at the start of the script that shrinking never removes.
    fixed_prefix_len: usize,
    suffix: &'s [L::Step],
    domain: ArgumentDomain,
    runs_left: u32,
    /// The serialized candidates tried so far.
    tried: HashSet<Vec<u8>>,
}

impl<L: Protocol> Shrinker<'_, L> {
    /// Runs `candidate`, a simpler version of the failing script. If the candidate fails in the
    /// same way, it replaces `self.smallest`. Returns whether `self.smallest` was replaced.
    ///
    /// Nothing runs if the candidate was tried before, or if shrinking has used up its runs.
    fn try_candidate(&mut self, candidate: &[L::Step]) -> bool {
        if self.runs_left == 0 {
            return false;
        }
        let Ok(encoded) = postcard::to_stdvec(candidate) else {
            return false;
        };

        // A long script takes longer, so it counts as several runs.
        let cost = 1 + (encoded.len() / BYTES_PER_RUN) as u32;
        let is_new = self.tried.insert(encoded);
        if !is_new {
            return false;
        }

        self.runs_left = self.runs_left.saturating_sub(cost);
        let Some(failure) = (self.run_script)(candidate) else {
            return false;
        };
        if !failure.fault.is_same_kind(&self.smallest.fault) {
            return false;
        }

        // Each reproduction of a timeout costs a whole time limit, so stop after the first.
        if failure.fault.is_timeout() {
            self.runs_left = 0;
        }
        self.smallest = failure;
        self.drop_unreached_steps();
        true
    }

    /// Returns the index of the step that is blamed, or the length of the script if none is.
    fn failing_step(&self) -> usize {
        self.smallest
            .fault
            .step()
            .unwrap_or(self.smallest.script.len())
    }

    /// Returns the number of steps of the best failing script so far, without the fixed steps at
    /// its end (`suffix`).
    fn body_len(&self) -> usize {
        self.smallest.script.len().saturating_sub(self.suffix.len())
    }

    /// Tries to drop the steps after the failing step. The shorter script must be run to see that
    /// it still fails, since the property may depend on the dropped steps.
    fn truncate_after_fault(&mut self) {
        self.drop_unreached_steps();

        let kept = self.failing_step() + 1;
        if self.suffix.is_empty() && kept < self.smallest.script.len() {
            let candidate = self.smallest.script[..kept].to_vec();
            self.try_candidate(&candidate);
        }
    }

    /// Drops the steps after a panic or a crash. They were never reached, so this needs no run.
    fn drop_unreached_steps(&mut self) {
        if self.suffix.is_empty()
            && let Some(step) = self.smallest.fault.unfinished_step()
        {
            self.smallest.script.truncate(step + 1);
        }
    }

    /// Tries the failing step alone, since many failures do not depend on earlier steps.
    fn try_failing_step_alone(&mut self) {
        let step = self.failing_step();
        if step < self.body_len() && self.body_len() > 1 {
            let candidate = [&self.smallest.script[step..=step], self.suffix].concat();
            self.try_candidate(&candidate);
        }
    }

    /// Tries to remove chunks of consecutive steps from the failing script: halves, then quarters,
    /// and so on. Single steps are tried again until no step can be removed.
    fn remove_chunks(&mut self) {
        let mut size = self.body_len().div_ceil(2);
        while size > 0 && self.runs_left > 0 {
            let removed_any = self.remove_chunks_of(size);
            if size > 1 || !removed_any {
                size /= 2;
            }
        }
    }

    /// Tries to remove each chunk of `size` steps, from last to first. Returns whether any was
    /// removed.
    fn remove_chunks_of(&mut self, size: usize) -> bool {
        let mut removed_any = false;
        let mut end = self.body_len();
        while end > self.fixed_prefix_len && self.runs_left > 0 {
            let start = end.saturating_sub(size).max(self.fixed_prefix_len);
            let mut candidate = self.smallest.script.clone();
            candidate.drain(start..end);
            if !candidate.is_empty() && self.try_candidate(&candidate) {
                removed_any = true;
            }

            // An accepted candidate may also have lost its unreached steps.
            end = start.min(self.body_len());
        }
        removed_any
    }

    /// Learns which values the arguments of steps may take, and stores that in `self.domain`. The
    /// values come from the generated `samples` and from `original`, the script before shrinking.
    ///
    /// Only the kinds of step (enum variants) that are still in `self.smallest` are considered.
    fn learn_domain(&mut self, samples: &[Vec<L::Step>], original: &[L::Step]) {
        // Of consecutive equal samples, a few copies are enough.
        let mut scripts = vec![original];
        for equal_scripts in samples.chunk_by(PartialEq::eq) {
            for script in equal_scripts.iter().take(MAX_EQUAL_SAMPLES) {
                scripts.push(script);
            }
        }

        // Converting a step to JSON is slow, so equal steps are counted first and converted once.
        let remaining_kinds: HashSet<_> = self.smallest.script.iter().map(discriminant).collect();
        let mut occurrences = HashMap::new();
        for step in scripts.into_iter().flatten() {
            if remaining_kinds.contains(&discriminant(step))
                && let Ok(encoded) = postcard::to_stdvec(step)
            {
                let (_, count) = occurrences.entry(encoded).or_insert((step, 0));
                *count += 1;
            }
        }

        for (step, count) in occurrences.into_values() {
            if let Ok(json) = serde_json::to_value(step) {
                self.domain.learn(&json, count);
            }
        }
    }

    /// Simplifies the arguments of each step, for as long as the script still fails. The steps of
    /// `self.suffix`, with which every script must end, are left alone.
    fn simplify_arguments(&mut self) {
        let mut index = 0;
        let mut candidate_bytes = 0;
        while index < self.body_len() && self.runs_left > 0 && candidate_bytes < MAX_CANDIDATE_BYTES
        {
            let Ok(step) = serde_json::to_value(&self.smallest.script[index]) else {
                return;
            };
            let simpler_steps = values::simplify(&self.domain, "", &step);
            candidate_bytes += simpler_steps.len() * step.to_string().len();

            // A step that has become simpler gets another round.
            let is_simpler = self.try_replacements(index, simpler_steps);
            if !is_simpler {
                index += 1;
            }
        }
    }

    /// Replaces the step at `index` by the first of `replacements` that is valid and keeps the
    /// script failing. Returns whether there is one.
    fn try_replacements(&mut self, index: usize, replacements: Vec<Value>) -> bool {
        for replacement in replacements {
            if !self.domain.allows(&replacement) {
                continue;
            }
            let Ok(step) = serde_json::from_value(replacement) else {
                continue;
            };

            let mut candidate = self.smallest.script.clone();
            candidate[index] = step;
            if self.try_candidate(&candidate) {
                return true;
            }
        }
        false
    }

    /// Renumbers integers consecutively from 0 where the script still fails. All occurrences of an
    /// integer change together, so `put(7); get(7)` can become `put(0); get(0)`.
    fn renumber(&mut self) {
        let Ok(mut script) = serde_json::to_value(&self.smallest.script) else {
            return;
        };
        let mut numbers = BTreeSet::new();
        values::collect_numbers(&script, &mut numbers);

        for (rank, number) in numbers.into_iter().take(MAX_RENUMBERED).enumerate() {
            let new_number = rank as u64;
            if new_number == number || self.runs_left == 0 {
                continue;
            }

            let mut renumbered = script.clone();
            values::replace_number(&mut renumbered, number, new_number);
            if let Some(candidate) = self.decode_if_valid(&renumbered)
                && self.try_candidate(&candidate)
            {
                script = renumbered;
            }
        }
    }

    /// Decodes a script from JSON. Returns `None` unless its steps have valid arguments and the
    /// script ends with `self.suffix`, the final steps that shrinking must keep.
    fn decode_if_valid(&self, script: &Value) -> Option<Vec<L::Step>> {
        for step in script.as_array()?.iter().take(self.body_len()) {
            if !self.domain.allows(step) {
                return None;
            }
        }

        let steps: Vec<L::Step> = serde_json::from_value(script.clone()).ok()?;
        steps.ends_with(self.suffix).then_some(steps)
    }
}
