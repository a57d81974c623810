//! The events of watch mode.

use std::time::Duration;

use moulinette_model::ids::ExerciseId;
use moulinette_model::run_results::{CheckRecord, CompileError};
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::Scorecard;

/// A step of watch mode. Runs never overlap, so an event belongs to the last one that started.
#[derive(Debug, Clone, Copy)]
pub enum Update<'a> {
    /// A run of an exercise with this many checks has started.
    Started(&'a ExerciseId, usize),
    /// The submission does not compile.
    Errors(&'a [CompileError]),
    /// A check has a result.
    Checked(&'a CheckRecord, Change),
    /// The public checks and the stored counterexamples have all been run.
    FirstResults {
        /// The results of the public checks.
        public: &'a [CheckRecord],
        /// The results of the counterexamples.
        replayed: &'a [CheckRecord],
        /// The time since the run started.
        elapsed: Duration,
    },
    /// The run is complete. The scorecard also has the exercises of earlier runs.
    Finished(&'a ExerciseId, &'a Scorecard),
    /// The run was stopped in favour of newer sources.
    Cancelled,
    /// The run was stopped by this fault of the host or the grader.
    Failed(&'a str),
    /// No run is in progress or due.
    Waiting,
}

/// How a check's result compares with its previous one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// The check failed and now passes.
    Fixed,
    /// The check passed and now fails.
    Broke,
    /// The check fails again, or on its first run.
    Failing,
    /// The check passes again or on its first run, or is inconclusive.
    None,
}

impl Change {
    /// Compares a verdict with the last conclusive one.
    pub fn between(before: Option<Verdict>, now: Verdict) -> Self {
        match (before.map(Verdict::earns), now) {
            (Some(false), Verdict::Passed) => Self::Fixed,
            (_, Verdict::Passed | Verdict::Inconclusive) => Self::None,
            (Some(true), _) => Self::Broke,
            _ => Self::Failing,
        }
    }
}
