//! Runs a stored counterexample again, in place of the scripts of its check.

use std::time::{Duration, Instant};

use runner::Protocol;

use super::failure::Fault;
use super::{Property, PropertyRunner, Verdict};
use crate::counterexample::{FINAL_DROP, show};
use crate::replay::{ReplayedCall, StoredScript, attach_output};
use crate::sanitize::sanitize;
use crate::subject::Transcript;

/// The number of times that a detailed replay repeats a script that passes, because a failure may
/// depend on chance.
const DETAILED_ROUNDS: u32 = 8;
/// A detailed replay repeats a quick script up to this often, within [`MAX_QUICK_TIME`]. A failure
/// may be so rare that it took all the scripts of a check to find it.
const MAX_QUICK_ROUNDS: u32 = 1024;
const MAX_QUICK_TIME: Duration = Duration::from_millis(500);

const STALE: &str = "the stored counterexample does not apply to this check any more; grade again";

/// The state of a property runner that replays a stored script instead of generating scripts.
pub(super) struct Replaying {
    script: StoredScript,
    detailed: bool,
    /// The calls of the script's latest run. They are recorded only if `detailed` is set.
    calls: Vec<ReplayedCall>,
}

/// The task of one part of a hidden check. A part is one search for a failing script, such as one
/// call of `forall`.
pub(super) enum Part<S> {
    /// Search for a failure, since nothing is being replayed.
    Search,
    /// Run only this stored script, because the script failed in this part of the check.
    Replay(Vec<S>),
    /// Pass without running, because the stored script failed in another part of the check.
    Skip,
    /// Give up, since the stored script no longer fits the protocol.
    Stale,
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Makes the check run only `script`, against the property that it violated. A `detailed`
    /// replay also records the calls and derives a test.
    pub(crate) fn start_replay(&mut self, script: StoredScript, detailed: bool) {
        self.shrinks = false;
        self.replaying = Some(Replaying {
            script,
            detailed,
            calls: Vec::new(),
        });
    }

    /// Returns the final verdict of the check and, after a detailed replay, the calls.
    pub(crate) fn finish_replay(&mut self, verdict: Verdict) -> (Verdict, Vec<ReplayedCall>) {
        let Some(replaying) = self.replaying.take() else {
            return (verdict, Vec::new());
        };

        let part_was_reached = replaying.script.part < self.parts_begun;
        if part_was_reached || matches!(verdict, Verdict::Error(_)) {
            (verdict, replaying.calls)
        } else {
            (stale_verdict(), Vec::new())
        }
    }

    /// Counts the start of a new part of the check, that is, of one search such as a call of
    /// `forall`. Returns whether the part is to search, to replay a stored script or to be skipped.
    pub(super) fn begin_part(&mut self) -> Part<L::Step> {
        self.subject.restore_limits();

        let part = self.parts_begun;
        self.parts_begun += 1;

        let Some(replaying) = &self.replaying else {
            return Part::Search;
        };
        if replaying.script.part != part {
            return Part::Skip;
        }
        match replaying.script.decode::<L>() {
            Some(script) => Part::Replay(script),
            None => Part::Stale,
        }
    }

    pub(super) fn is_detailed_replay(&self) -> bool {
        matches!(self.replaying, Some(Replaying { detailed: true, .. }))
    }

    /// Checks `property` on a stored script, and returns the verdict for the first run that fails.
    ///
    /// If the reference violates the property too, the script no longer fits its check, and the
    /// verdict says that the script is stale.
    pub(super) fn replay(&mut self, script: &[L::Step], property: Property<'_, L>) -> Verdict {
        // A failure may depend on chance, so a detailed replay, which reports every call to the
        // student, runs the script even more often than the check does.
        let (min_rounds, max_rounds) = if self.is_detailed_replay() {
            (DETAILED_ROUNDS, MAX_QUICK_ROUNDS)
        } else {
            (1, 1)
        };

        let started = Instant::now();
        for run in 0..max_rounds {
            if run >= min_rounds && started.elapsed() > MAX_QUICK_TIME {
                break;
            }
            self.runs += 1;

            self.reference.reset_total_time();
            let transcript = self.run_and_record(script);
            let has_ended = transcript.termination.is_some();
            let failure = self.judge_run(script, transcript, property);
            if let Some(verdict) = self.omissions.unmet_need() {
                return verdict;
            }
            let Some(failure) = failure else {
                // Each round would take as long as a limit.
                if has_ended {
                    break;
                }
                continue;
            };

            // Only a violation or a panic of the property can be due to a stale script.
            let comes_from_property = matches!(
                failure.fault,
                Fault::Violation(_) | Fault::ModelPanicked(_) | Fault::Internal(_)
            );
            if comes_from_property && self.reference_fails(script, property) {
                return stale_verdict();
            }

            // Without an origin, the script is not shrunk again.
            let origin = None;
            let found_after = 1;
            return self.conclude(failure, origin, found_after, property);
        }
        Verdict::Passed
    }

    /// Runs a script on the subject. A detailed replay shows the calls of the last such run.
    pub(super) fn run_and_record(&mut self, script: &[L::Step]) -> Transcript<L::Response> {
        self.subject.reset_total_time();
        let transcript = self.subject.run(script);

        if let Some(replaying) = &mut self.replaying
            && replaying.detailed
        {
            replaying.calls = list_calls::<L>(script, &transcript);
            attach_output(&mut replaying.calls, &self.subject.take_output());
        }
        transcript
    }
}

/// Returns the verdict for a stored script that does not apply to its check any more.
pub(super) fn stale_verdict() -> Verdict {
    Verdict::Inconclusive(STALE.to_owned())
}

/// Returns the result of each step that was started, and of a drop that failed, as reports show it.
pub(super) fn show_results<L: Protocol>(transcript: &Transcript<L::Response>) -> Vec<String> {
    let mut results: Vec<String> = transcript.answers.iter().map(show::<L>).collect();
    if transcript.has_ended_in_drop {
        // The response of the last step was never sent.
        results.push(String::new());
    }
    results.extend(transcript.describe_termination());
    results
}

/// Returns each step that was started with its result, still without its output.
fn list_calls<L: Protocol>(
    script: &[L::Step],
    transcript: &Transcript<L::Response>,
) -> Vec<ReplayedCall> {
    let mut statements = Vec::from_iter(script.iter().map(ToString::to_string));
    if transcript.has_ended_in_drop {
        statements.push(FINAL_DROP.to_owned());
    }

    let mut calls = Vec::new();
    for (statement, result) in statements.iter().zip(show_results::<L>(transcript)) {
        calls.push(ReplayedCall {
            call: sanitize(statement),
            result: sanitize(&result),
            output: String::new(),
        });
    }
    calls
}
