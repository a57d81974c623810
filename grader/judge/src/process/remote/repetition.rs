//! Repeats the scripts among which a runner ended, to find the script and the step at fault.
//!
//! If they then all run to their end, the search goes on. The grader is told of the termination,
//! because a check that passes only in this way has not shown that the submission is right.

use std::time::Duration;

use nix::sys::resource::{UsageWho, getrusage};
use runner::Protocol;

use super::exchange::Replies;
use super::{Remote, Usage};
use crate::subject::{Termination, Transcript};
use crate::timeouts::Hang;

/// The number of terminations that may fail to recur.
const MAX_TOLERATED: u32 = 3;

/// The resident size from which a runner may have leaked its memory, in KiB.
const MIN_LEAKED_KIB: i64 = 32 << 10;

impl<L: Protocol> Remote<L> {
    /// Takes the terminations that did not recur, and that have no known reason.
    pub(crate) fn take_unreproduced(&mut self) -> Vec<Termination> {
        std::mem::take(&mut self.unreproduced)
    }

    /// Returns whether so many terminations have not recurred that the next one must count. Every
    /// step is then reported at once, so that it counts against the right script.
    pub(super) fn is_erratic(&self) -> bool {
        self.tolerated >= MAX_TOLERATED
    }

    /// Repeats `scripts` in a new process that reports each step. One of them has just ended a
    /// process with `termination`. It may be any, since a runner holds back replies to whole scripts.
    ///
    /// Returns the new transcripts, up to the first script that ends the process again.
    pub(super) fn repeat_stepwise(
        &mut self,
        scripts: &[Vec<L::Step>],
        termination: Termination,
    ) -> Vec<Transcript<L::Response>> {
        // After a timeout of the whole script, a quarter of the limit is enough to find the step.
        let mut limits = self.timeouts;
        match termination {
            Termination::Hung(Hang::Busy) => limits.cpu_ms /= 4,
            Termination::Hung(Hang::Idle) => limits.idle_ms /= 4,
            _ => {}
        }

        let before = self.usage();
        let repetition = self.exchange(scripts, Replies::PerStep, limits);
        let mut transcripts = repetition.completed;
        if let Some(located_failure) = repetition.failure {
            transcripts.push(located_failure);
            return transcripts;
        }

        self.tolerated += 1;
        if !self.is_explained(termination, before) {
            self.unreproduced.push(termination);
        }
        transcripts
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
