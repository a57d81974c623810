//! Repeats scripts during which the host has stalled, because a stall can hide a bug.
//!
//! The driver notices the stall with [`runner::real_time`]. Properties never see a discarded run,
//! and repetitions use none of the check's time, so a scorecard does not show the stall.
//! If every run stalls, the check cannot pass: it fails or is inconclusive.

use runner::{Protocol, real_time};

use super::Remote;
use crate::subject::{Subject, Transcript};

/// The most repetitions of one script. A busy host must rarely spoil them all.
const MAX_REPETITIONS: u32 = 10;
/// The most scripts of one check that may use all their repetitions.
const MAX_STALLED_SCRIPTS: u32 = 4;

impl<L: Protocol> Remote<L> {
    /// Repeats `script` while the host stalls, and replaces `transcript` with the last run.
    pub(super) fn repeat_after_stall(
        &mut self,
        script: &[L::Step],
        transcript: &mut Transcript<L::Response>,
    ) {
        // A slow submission stalls in every script, and repeating them all would take long.
        if self.stalled_scripts >= MAX_STALLED_SCRIPTS {
            return;
        }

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
        self.stalled_scripts += 1;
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
