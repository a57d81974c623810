//! Finds the script and the step at fault after a runner has crashed or hung during a batch.
//!
//! The batch is repeated step by step. If every script then finishes, the search goes on. The
//! grader is still told of the crash or hang, because a check that passes only in this way has not
//! shown that the submission is right.

use std::time::Duration;

use nix::sys::resource::{UsageWho, getrusage};
use runner::Protocol;

use super::exchange::Replies;
use super::{Remote, Usage};
use crate::subject::{Termination, Transcript};
use crate::timeouts::Hang;

/// The number of crashes and hangs that are forgiven because they did not recur in a repetition.
const MAX_TOLERATED: u32 = 3;

/// A runner with at least this resident size, in KiB, may have run out of memory through leaks.
const MIN_LEAKED_KIB: i64 = 32 << 10;

impl<L: Protocol> Remote<L> {
    /// Takes the crashes and hangs that did not recur in a repetition and have no known cause.
    pub(crate) fn take_unreproduced(&mut self) -> Vec<Termination> {
        std::mem::take(&mut self.unreproduced)
    }

    /// Returns whether the runner has had too many crashes and hangs that did not recur in a
    /// repetition. The next one then counts as a failure. The runner must therefore reply after
    /// every step, so that the judge blames the right script.
    pub(super) fn is_erratic(&self) -> bool {
        self.tolerated >= MAX_TOLERATED
    }

    /// Repeats `scripts` in a new runner that replies after each step, to find the script and the
    /// step at fault. One of the scripts has just ended a runner with `termination`. The judge
    /// cannot tell which script, because that runner held back its replies to send them together.
    ///
    /// Returns the new transcripts, up to the first script that ends the process again.
    pub(super) fn repeat_stepwise(
        &mut self,
        scripts: &[Vec<L::Step>],
        termination: Termination,
    ) -> Vec<Transcript<L::Response>> {
        // After a timeout of the whole script, a quarter of the limit is enough to find the step.
        let mut limits = self.script_timeouts();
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

        // The failure did not recur, so it is forgiven. Unless its cause is known, it is also kept
        // in `unreproduced`, to be reported to the grader.
        self.tolerated += 1;
        if !self.is_explained(termination, before) {
            self.unreproduced.push(termination);
        }
        transcripts
    }

    /// Returns whether there is a known reason why `termination`, a crash or a hang, did not recur
    /// when its scripts were repeated. For example, memory may have run out only through the leaks
    /// of earlier scripts. `before` is the time that the runners had used before the repetition.
    fn is_explained(&self, termination: Termination, before: Usage) -> bool {
        let half = |limit_ms| Duration::from_millis(limit_ms) / 2;
        let timeouts = self.script_timeouts();
        let now = self.usage();

        match termination {
            // No submitted code had run.
            Termination::Unstartable => true,
            // The memory limit applies to one script, but the leaks of all earlier scripts add up.
            Termination::OutOfMemory => getrusage(UsageWho::RUSAGE_CHILDREN)
                .is_ok_and(|usage| usage.max_rss() >= MIN_LEAKED_KIB),
            // The script is slow each time, though none of its steps hangs.
            Termination::Hung(Hang::Busy) => now.cpu > before.cpu + half(timeouts.cpu_ms),
            Termination::Hung(Hang::Idle) => now.waited > before.waited + half(timeouts.idle_ms),
            _ => false,
        }
    }
}
