//! The limits that span several compiler calls of one submission.
//!
//! Generic code and statics of a submission are compiled again into every test program. With only a
//! limit per call, a submission could use the whole time and disk space once for each program.

use judge_shared::disk;
use sandbox::{Outcome, Resource, Termination};

use super::Builder;

/// The disk space, in bytes, by which each test program raises the disk limit of a build.
const BYTES_PER_PROGRAM: u64 = 16 << 20;

const OUT_OF_DISK: Termination = Termination::Exhausted(Resource::Disk);

impl Builder<'_> {
    /// Turns the `outcome` of a compiler call into a failure if the outputs of all calls so far
    /// exceed the build's disk limit.
    pub(super) fn limit_total_output(&self, outcome: &mut Outcome) {
        // The listing is empty while the reference is built to list its tests. The number of targets
        // then stands in for the number of programs.
        let programs = self.suite.listing.programs.len();
        let program_count = programs.max(self.suite.targets.len()) as u64;
        let limit = self.limits.disk + program_count * BYTES_PER_PROGRAM;

        // Incremental builds are exempt. Their state is large, and is on the student's own machine.
        if self.incremental.is_none() && disk::usage(&self.out()) >= limit {
            outcome.termination = OUT_OF_DISK;
            outcome.stderr.clear();
        }
    }

    /// Returns whether a compiler call was ended for lack of disk space, and the outputs really
    /// reach the build's disk limit. If the outputs are smaller, the call may have met a lower
    /// limit of the host.
    pub(super) fn has_filled_disk(&self, outcome: &Outcome) -> bool {
        outcome.termination == OUT_OF_DISK && disk::usage(&self.out()) >= self.limits.disk
    }

    /// If a compiler call has reached a limit, adds that limit to [`Self::reached_limits`], and
    /// stores the call's `outcome` in [`Self::exhausted`].
    pub(super) fn record_exhaustion(&self, outcome: &Outcome) {
        let has_reached_limit = matches!(
            outcome.termination,
            Termination::TimedOut(_) | Termination::Exhausted(_)
        );
        if !has_reached_limit {
            return;
        }

        let mut reached_limits = self.reached_limits.lock().expect("no holder panics");
        reached_limits.push(outcome.termination);
        if let Some(exhausted) = self.exhausted {
            exhausted.get_or_init(|| outcome.clone());
        }
    }
}
