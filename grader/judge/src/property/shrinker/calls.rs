//! Shrinks a script with the help of the generators of its arguments.

use std::collections::HashSet;

use runner::Protocol;

use super::{Failure, RunScript, Shrinker, allowed_runs};
use crate::calls::{Call, Signatures};

/// The most simpler values that shrinking tries for one argument. The limit on runs is not enough
/// to end the search, because a value that was tried before takes time but is not run again.
const MAX_CANDIDATES: usize = 4096;

/// The index of a call in a script, and the index of one of its arguments.
type Position = (usize, usize);

/// Returns the smallest script found that fails in the same way as `failure`, whose calls are
/// `script`. The first step is never removed.
///
/// `run_script` runs a script and returns its failure, if any. `cases` is the number of scripts
/// that the check generates. A check with more scripts may use more runs for shrinking.
pub(in crate::property) fn shrink_calls<L: Protocol>(
    run_script: RunScript<'_, L>,
    failure: Failure<L>,
    signatures: &Signatures<'_>,
    script: Vec<Call>,
    cases: u32,
) -> Failure<L> {
    let mut shrinker = Shrinker {
        run_script,
        runs_left: allowed_runs(&failure, cases),
        smallest: failure,
        fixed_prefix_len: 1,
        suffix: &[],
        tried: HashSet::new(),
    };

    shrinker.truncate_after_fault();
    shrinker.remove_chunks();

    // With smaller arguments, a slow call may exceed only the shorter limits of shrinking.
    if shrinker.smallest.fault.is_timeout() {
        return shrinker.smallest;
    }
    let mut script = keep_calls_of(&shrinker.smallest.script, script, signatures);

    // Equal arguments, such as a key that is inserted and then removed, may fail only while they
    // are equal. So first simplify them together, and then each argument alone.
    for position in list_positions(&script) {
        let equal = list_equal_arguments(&script, position);
        if equal.len() > 1 && equal[0] == position {
            shrinker.simplify_together(&mut script, &equal, signatures);
        }
    }
    for position in list_positions(&script) {
        shrinker.simplify_together(&mut script, &[position], signatures);
    }

    // Simpler arguments can make more steps unnecessary.
    shrinker.truncate_after_fault();
    shrinker.remove_chunks();
    shrinker.smallest
}

/// Returns those of `calls` that are still among the `steps` of a shortened script.
fn keep_calls_of<S: serde::Serialize + 'static>(
    steps: &[S],
    calls: Vec<Call>,
    signatures: &Signatures<'_>,
) -> Vec<Call> {
    // Compare encodings, because nearly equal floats count as equal, and NaN may not.
    let encode = |step: &S| postcard::to_stdvec(step).ok();
    let mut remaining = steps.iter().map(encode).peekable();

    let mut kept = Vec::new();
    for (step, call) in signatures.to_steps(&calls).iter().zip(calls) {
        if remaining.next_if_eq(&encode(step)).is_some() {
            kept.push(call);
        }
    }
    kept
}

fn list_positions(script: &[Call]) -> Vec<Position> {
    let mut positions = Vec::new();
    for (index, call) in script.iter().enumerate() {
        positions.extend((0..call.arguments.len()).map(|argument| (index, argument)));
    }
    positions
}

/// Returns the positions of all arguments that are equal to the argument at `position`.
fn list_equal_arguments(script: &[Call], position: Position) -> Vec<Position> {
    let value_at = |(call, argument): Position| script[call].arguments[argument].value();

    let mut positions = list_positions(script);
    positions.retain(|other| value_at(*other) == value_at(position));
    positions
}

impl<L: Protocol> Shrinker<'_, L> {
    /// Simplifies the argument at the first of `positions`, for as long as `script` still fails.
    /// The arguments at the other positions get the same values, if their generators allow that.
    fn simplify_together(
        &mut self,
        script: &mut Vec<Call>,
        positions: &[Position],
        signatures: &Signatures<'_>,
    ) {
        let (first_call, first_argument) = positions[0];
        let call = &script[first_call];
        let generator = signatures.domains[call.function][first_argument].generator;
        let mut simplifier = generator.shrinker(&call.arguments[first_argument]);

        let mut still_fails = true;
        for _ in 0..MAX_CANDIDATES {
            // A simpler argument can make the script end before this call.
            if self.runs_left == 0 || first_call >= self.smallest.script.len() {
                return;
            }
            let Some(simpler) = simplifier.propose(still_fails) else {
                return;
            };

            let mut candidate = script.clone();
            for &(call, argument) in &positions[1..] {
                let domain = &signatures.domains[script[call].function][argument];
                if let Some(equal) = domain.find(simpler.value(), Some(&simpler)) {
                    candidate[call].arguments[argument] = equal;
                }
            }
            candidate[first_call].arguments[first_argument] = simpler;

            let steps = signatures.to_steps(&candidate[..self.smallest.script.len()]);
            still_fails = steps == self.smallest.script || self.try_candidate(&steps);
            if still_fails {
                *script = candidate;
            }
        }
    }
}
