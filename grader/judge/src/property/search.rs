//! Runs scripts in batches until one fails.

use runner::Protocol;

use super::failure::Failure;
use super::replaying::{Part, stale_verdict};
use super::shrinker::Origin;
use super::{Property, PropertyRunner, Verdict};
use crate::wire::StepUse;

/// The most scripts in one request to the runner. Batching saves context switches; larger
/// batches gain little.
pub(super) const BATCH: usize = 32;

/// The error if a subject answers a request without running any of its scripts.
pub(super) const NOTHING_RAN: &str = "no script was run";

/// The result of running a batch of scripts.
pub(super) enum BatchOutcome<L: Protocol> {
    Passed,
    /// The script at `index` is the first of the batch that failed.
    Failed {
        index: usize,
        failure: Failure<L>,
    },
    NothingRan,
}

impl<L: Protocol> PropertyRunner<'_, L> {
    /// Checks `property` on up to `origin.cases` scripts that `next` supplies, and returns the
    /// verdict. `origin` also holds what shrinking needs.
    ///
    /// `None` from `next` ends a batch, and an empty batch ends the search. During a replay, only
    /// the stored script runs.
    pub(super) fn search(
        &mut self,
        next: &mut dyn FnMut() -> Option<Vec<L::Step>>,
        origin: &Origin<'_, L::Step>,
        property: Property<'_, L>,
    ) -> Verdict {
        match self.begin_part() {
            Part::Search => self.run_batches(next, origin, property),
            Part::Replay(script) => self.replay(&script, property),
            Part::Skip => Verdict::Passed,
            Part::Stale => stale_verdict(),
        }
    }

    /// Checks `property` on up to `origin.cases` scripts that `next` supplies, sent to the
    /// submission in batches. Returns the verdict for the first failure, or `Passed` if there is
    /// none.
    fn run_batches(
        &mut self,
        next: &mut dyn FnMut() -> Option<Vec<L::Step>>,
        origin: &Origin<'_, L::Step>,
        property: Property<'_, L>,
    ) -> Verdict {
        let mut passed_cases = 0;
        while passed_cases < origin.cases {
            // Batches grow from one script, because unfinished code fails on the first script.
            let cases_per_batch = BATCH.min(passed_cases as usize + 1);
            let remaining_cases = (origin.cases - passed_cases) as usize;
            let mut batch = Vec::new();
            for _ in 0..cases_per_batch.min(remaining_cases) {
                let Some(script) = next() else { break };
                batch.push(script);
            }
            if let Some(verdict) = self.omissions.unmet_need() {
                return verdict;
            }
            if batch.is_empty() {
                break;
            }

            match self.run_batch(&batch, property) {
                BatchOutcome::Passed => passed_cases += batch.len() as u32,
                BatchOutcome::Failed { index, failure } => {
                    // Count the scripts up to the failing script.
                    let found_after = passed_cases + index as u32 + 1;
                    return self.conclude(failure, Some(origin), found_after, property);
                }
                BatchOutcome::NothingRan => return Verdict::Error(NOTHING_RAN.to_owned()),
            }
        }
        Verdict::Passed
    }

    /// Runs the scripts of `batch` on the subject, and checks `property` on each, until a script
    /// fails. A fault that the check has declared harmless (`self.tolerance`) is no failure.
    pub(super) fn run_batch(
        &mut self,
        batch: &[Vec<L::Step>],
        property: Property<'_, L>,
    ) -> BatchOutcome<L> {
        // The subject may run only a prefix of what it is given, so ask again for the rest.
        let mut index = 0;
        while index < batch.len() {
            let transcripts = self.subject.run_all(&batch[index..]);
            if transcripts.is_empty() {
                return BatchOutcome::NothingRan;
            }
            self.runs += transcripts.len() as u32;

            for transcript in transcripts {
                // During a survey, only the scripts of a breadth-first search come here.
                self.record_steps(&batch[index], StepUse::Generated);

                if let Some(failure) = self.find_failure(&batch[index], transcript, property)
                    && !self.tolerance.covers(&failure.fault)
                    && !self.is_caused_by_omission(&failure, property)
                {
                    return BatchOutcome::Failed { index, failure };
                }
                index += 1;
            }
        }
        BatchOutcome::Passed
    }
}
