//! The inputs of scoring.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::adjustment::HandMarks;
use super::check::CheckInfo;
use super::exercise::Exercise;
use super::ids::ExerciseId;
use super::lint::Tool;
use super::message::Message;
use super::repetition::Repetition;
use super::rubric::Rubric;
use super::run_results::RunResults;

/// An exercise with its rubric and run results.
#[derive(Debug, Clone)]
pub struct ExerciseResult<'a> {
    /// The exercise.
    pub exercise: &'a Exercise,
    /// The exercise's rubric.
    pub rubric: &'a Rubric,
    /// All of the exercise's checks, in the order in which they are shown.
    pub checks: &'a [CheckInfo],
    /// The name of the exercise's folder in the submission. Empty if the exercise has no folder of
    /// its own.
    pub folder: String,
    /// The run results.
    pub results: RunResults,
    /// The functions of `[side]` and `[core_steps]` that the student has left as placeholders.
    pub placeholders: BTreeSet<String>,
    /// Digests of the inputs.
    pub digests: ExerciseDigests,
    /// The grading time in milliseconds.
    pub wall_ms: f64,
    /// Whether the results came from the cache.
    pub cached: bool,
}

/// The circumstances of a grading run.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Session {
    /// Digests of the submission and the course.
    pub digests: Digests,
    /// The compiler's version, on one line.
    pub toolchain: String,
    /// The versions of the tools that lints need.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tools: BTreeMap<Tool, String>,
    /// The seed of generated scripts.
    pub seed: u64,
    /// The sandbox layers that were in effect.
    pub sandbox: SandboxReport,
    /// The submission time, if known.
    pub submitted_at: Option<Timestamp>,
    /// The points that markers gave by hand. A manual criterion that is omitted earns nothing.
    /// `None` means that hand marks are still awaited, and that only the automatic part counts.
    #[serde(skip)]
    pub hand_marks: Option<HandMarks>,
    /// Folders of the submission that belong to no exercise.
    pub ignored: Vec<String>,
    /// Messages about the upload, which say for example which folder was chosen for an exercise, or
    /// that an archive could not be extracted.
    pub notes: Vec<Message>,
    /// When grading started.
    pub started_at: Timestamp,
    /// How long grading took, milliseconds.
    pub wall_ms: f64,
    /// The number of parallel jobs.
    pub jobs: u32,
    /// The total wall time of each phase, in milliseconds.
    pub stages_ms: BTreeMap<String, f64>,
    /// The compiler calls that were repeated, for the exercises that have any.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub build_repetitions: BTreeMap<ExerciseId, Vec<Repetition>>,
}

/// Digests that identify the inputs of a grading.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Digests {
    /// Digest of the submitted files that were loaded.
    pub submission: String,
    /// Digest of the exercises, references, rubrics and runtimes at the time when the checks ran.
    pub course: String,
}

/// Digests that identify the inputs for one exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExerciseDigests {
    /// The digest of the exercise's submitted files; empty if there are none.
    pub submission: String,
    /// The digest of the exercise's checks and reference.
    pub checks: String,
    /// The digest of the exercise's rubric file.
    pub rubric: String,
}

/// The isolation in effect during grading.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SandboxReport {
    /// The requested mode: `auto`, `strict` or `off`.
    pub mode: String,
    /// The layers that were in force.
    pub layers: Vec<String>,
    /// The inactive layers, each with the reason.
    #[serde(default)]
    pub inactive: Vec<InactiveLayer>,
    /// Whether network exercises were allowed on the host's network (`--allow-host-loopback`).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub host_loopback: bool,
    /// Warnings about weakened isolation.
    #[serde(default)]
    pub warning: Option<Message>,
}

/// A layer of confinement that was not in force.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InactiveLayer {
    /// The layer's name.
    pub name: String,
    /// The reason why the layer is inactive: `off`, or a description of what the host lacks.
    pub reason: String,
}
