//! The part of a scorecard that varies between runs.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::repetition::Repetition;
use moulinette_model::run_results::Measurement;

/// Durations, measurements and repetitions, which vary between runs.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Timing {
    /// When grading started, RFC 3339.
    pub started_at: String,
    /// How long the grading took, milliseconds.
    pub wall_ms: f64,
    /// The number of parallel jobs.
    pub(crate) jobs: u32,
    /// Durations of single phases, milliseconds.
    pub(crate) stages_ms: BTreeMap<String, f64>,
    /// The timings of each exercise, by its ID.
    pub exercises: BTreeMap<ExerciseId, ExerciseTiming>,
}

/// How long one exercise took.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ExerciseTiming {
    /// The time that grading the exercise took, in milliseconds.
    pub wall_ms: f64,
    /// Whether the results were cached. Check timings are then those of the original run.
    pub(crate) cached: bool,
    /// The timings of each check of the exercise, by its ID.
    pub checks: BTreeMap<CheckId, CheckTiming>,
    /// The compiler calls of this grading that had to be repeated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) build_repetitions: Vec<Repetition>,
}

/// How long one check took, and what was measured.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CheckTiming {
    /// Wall time, milliseconds.
    pub wall_ms: f64,
    /// Cpu time of the submission's processes, milliseconds.
    pub(crate) cpu_ms: f64,
    /// The figures of a budget.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub measurement: Option<Measurement>,
    /// The earlier runs, in order, if the check was repeated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repetitions: Vec<Repetition>,
}
