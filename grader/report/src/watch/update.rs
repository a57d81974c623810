//! The events of watch mode.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use moulinette_model::ids::ExerciseId;
use moulinette_model::own_tests::OwnTestResults;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::Scorecard;

/// An event of watch mode. Gradings never overlap, so an event belongs to the grading that started
/// last.
#[derive(Debug, Clone, Copy)]
pub enum Update<'a> {
    /// The grading of an exercise has started. The number is the count of its checks.
    Started(&'a ExerciseId, usize),
    /// A check has a result.
    Checked(&'a CheckRecord, Change),
    /// The public checks have these results, after this time since the grading started.
    PublicResults(&'a [CheckRecord], Duration),
    /// The stored counterexamples have these results.
    Replayed(&'a [CheckRecord]),
    /// Several checks have timed out, so this number of checks is not run.
    StoppedEarly(usize),
    /// A check of this exercise has failed, and only the budgets are still to run. The scorecard
    /// takes the budgets as passed, so its mark must not be shown.
    BeforeBudgets(&'a ExerciseId, &'a Scorecard),
    /// The grading of this exercise is complete. The scorecard also has the exercises that were
    /// graded earlier.
    Finished(&'a ExerciseId, &'a Scorecard),
    /// The student's own tests are being built and run.
    OwnTestsStarted,
    /// The student's own tests have these results.
    OwnTests(&'a OwnTestResults),
    /// The checks of the extensions are being built and run.
    ExtensionsStarted,
    /// The checks of the current exercise's extensions have run.
    Extensions {
        /// The [practice](crate::practice) scorecard.
        card: &'a Scorecard,
        /// Whether the student has begun the extensions. Until then, their failures are no news.
        are_begun: bool,
    },
    /// The grading was stopped because the sources have changed again.
    Cancelled,
    /// The grading was stopped by a fault of the host or the grader, which the text describes.
    Failed(&'a str),
    /// No grading is in progress or due.
    Waiting(Overview<'a>),
}

/// The student's progress through the watched exercises.
#[derive(Debug, Clone, Copy)]
pub struct Overview<'a> {
    /// The exercise that was graded last.
    pub current: &'a ExerciseId,
    /// The root file of that exercise, relative to the submission.
    pub file: &'a Path,
    /// The digest of that exercise's sources in hexadecimal; empty if there are none.
    pub digest: &'a str,
    /// The exercises that are known to be finished.
    pub finished: &'a BTreeSet<ExerciseId>,
    /// The number of exercises.
    pub total: usize,
}

/// How a check's result compares with its previous result in watch mode.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// The check failed and now passes.
    Fixed,
    /// The check passed and now fails.
    Broke,
    /// The check does not pass, and either did not pass in the previous run or has no previous run.
    Failing,
    /// The check passes again or on its first run, or is inconclusive.
    None,
}

impl Change {
    /// Compares a check's verdict `now` with its last conclusive verdict, `before`.
    pub fn between(before: Option<Verdict>, now: Verdict) -> Self {
        match (before.map(Verdict::is_pass), now) {
            (Some(false), Verdict::Passed) => Self::Fixed,
            (_, Verdict::Passed | Verdict::Inconclusive) => Self::None,
            (Some(true), _) => Self::Broke,
            _ => Self::Failing,
        }
    }
}
