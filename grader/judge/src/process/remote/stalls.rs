//! Repeats scripts during which the host has stalled, because a stall can hide a bug.
//!
//! The driver notices the stall with [`runner::real_time`]. Properties never see a discarded run,
//! and repetitions use none of the check's time, so a scorecard does not show the stall.

use runner::{Protocol, real_time};

use super::Remote;
use crate::subject::{Subject, Transcript};

/// The most repetitions of one script. The limit is low, because a submission that is slow, or that
/// keeps the CPU busy, causes a stall in every run.
const MAX_REPETITIONS: u32 = 3;

impl<L: Protocol> Remote<L> {
    /// Repeats `script` while the host stalls, and replaces `transcript` with the last run.
    pub(super) fn repeat_after_stall(
        &mut self,
        script: &[L::Step],
        transcript: &mut Transcript<L::Response>,
    ) {
        for _ in 0..MAX_REPETITIONS {
            let has_stalled = transcript.real_time == real_time::Outcome::Stalled;

            // A driver gives up only on a wrong submission, and takes long to do so.
            if !has_stalled || transcript.gave_up {
                return;
            }

            // A replay must show only the output of the run that is judged.
            self.take_output();

            match self.run_uncounted(script) {
                Some(repetition) => *transcript = repetition,
                None => return,
            }
        }
    }

    /// Runs `script` without counting the run towards the time limit of the check.
    fn run_uncounted(&mut self, script: &[L::Step]) -> Option<Transcript<L::Response>> {
        let before = self.usage();
        let transcript = self.run_within_disk_limit(&[script.to_vec()]).pop();
        let after = self.usage();

        self.initial_usage.cpu += after.cpu.saturating_sub(before.cpu);
        self.initial_usage.waited += after.waited.saturating_sub(before.waited);
        self.initial_script += 1;
        transcript
    }
}
