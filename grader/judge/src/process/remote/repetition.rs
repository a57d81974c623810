//! Repeats a script that ended its runner, to find the step at fault.
//!
//! If the script then runs to its end, the search goes on. The grader is told of the termination,
//! because a check that passes only in this way has not shown that the submission is right.

use std::time::Duration;

use nix::sys::resource::{UsageWho, getrusage};
use runner::Protocol;

use super::exchange::Replies;
use super::{Remote, Usage};
use crate::subject::{Termination, Transcript};
use crate::timeouts::Hang;

/// Terminations that may fail to recur before the current script is reported as failed.
const MAX_TOLERATED: u32 = 3;

/// The resident size from which a runner may have leaked its memory, in KiB.
const MIN_LEAKED_KIB: i64 = 32 << 10;

impl<L: Protocol> Remote<L> {
    /// Takes the terminations that did not recur, and that have no known reason.
    pub(crate) fn take_unreproduced(&mut self) -> Vec<Termination> {
        std::mem::take(&mut self.unreproduced)
    }

    /// Repeats `script` in a new process that reports each step, and returns its transcript. It has
    /// just ended a process at an unknown step, with the transcript `failure`.
    pub(super) fn repeat_stepwise(
        &mut self,
        script: &[L::Step],
        failure: Transcript<L::Response>,
    ) -> Transcript<L::Response> {
        let Some(termination) = failure.termination else {
            return failure;
        };

        // After a timeout of the whole script, a quarter of the limit is enough to find the step.
        let mut limits = self.timeouts;
        match termination {
            Termination::Hung(Hang::Busy) => limits.cpu_ms /= 4,
            Termination::Hung(Hang::Idle) => limits.idle_ms /= 4,
            _ => {}
        }

        let before = self.usage();
        let mut repetition = self.exchange(&[script.to_vec()], Replies::PerStep, limits);
        let Some(transcript) = repetition.completed.pop() else {
            return repetition.failure.unwrap_or(failure);
        };

        self.tolerated += 1;
        if self.tolerated > MAX_TOLERATED {
            return failure;
        }
        if !self.is_explained(termination, before) {
            self.unreproduced.push(termination);
        }
        transcript
    }

    /// Returns whether it is known why `termination` did not recur in a repetition, at whose start
    /// the runners had used the time `before`.
    fn is_explained(&self, termination: Termination, before: Usage) -> bool {
        let half = |limit_ms| Duration::from_millis(limit_ms) / 2;
        let now = self.usage();

        match termination {
            // No submitted code had run.
            Termination::Unstartable => true,
            // The limit applies to one script, but the leaks of all earlier ones add up.
            Termination::OutOfMemory => getrusage(UsageWho::RUSAGE_CHILDREN)
                .is_ok_and(|usage| usage.max_rss() >= MIN_LEAKED_KIB),
            // The script is slow each time, though none of its steps hangs.
            Termination::Hung(Hang::Busy) => now.cpu > before.cpu + half(self.timeouts.cpu_ms),
            Termination::Hung(Hang::Idle) => {
                now.waited > before.waited + half(self.timeouts.idle_ms)
            }
            _ => false,
        }
    }
}
