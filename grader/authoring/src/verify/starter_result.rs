//! The result of an exercise's untouched starter, and the rule that a starter must compile.

use serde::{Deserialize, Serialize};

use super::lazy::Passes;
use super::reference_and_template::passes_all;
use super::results::first_error;
use super::warnings::Warning;
use moulinette_course::Course;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::run_results::{CheckRecord, CompileError};

/// The result of the untouched starter. The default stands for a starter that was not graded.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct StarterResult {
    /// The checks that the starter passes.
    #[serde(skip_serializing_if = "Passes::is_empty")]
    pub(super) passes: Passes,
    /// The tests that the starter does not pass.
    #[serde(skip_serializing_if = "Passes::is_empty")]
    pub(super) failed_tests: Passes,
    /// Whether the starter passes every check that it ran, other than the lints.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) passes_all: bool,
    /// The first compile error, with its file and line.
    pub(super) error: Option<String>,
}

impl StarterResult {
    pub(super) fn new(checks: &[CheckRecord], errors: &[CompileError]) -> Self {
        let (passed, mut failed): (Vec<_>, Vec<_>) =
            checks.iter().partition(|it| it.verdict.is_pass());
        failed.retain(|check| check.id.kind().is_test());
        Self {
            passes: passed.iter().map(|check| check.id.clone()).collect(),
            failed_tests: failed.iter().map(|check| check.id.clone()).collect(),
            passes_all: passes_all(checks),
            error: (!errors.is_empty()).then(|| first_error(errors)),
        }
    }

    /// Returns a blocking warning if the starter of the exercise `id` does not compile, unless
    /// making it compile is the task.
    pub(super) fn warn_of_error(&self, course: &Course, id: &ExerciseId) -> Option<Warning> {
        let error = self.error.as_ref()?;
        if is_compiling_the_task(course, id) {
            return None;
        }

        let message = format!(
            "the starter does not compile; correct it, or, if making it compile is the task, add \
             `compile_error = 100` below `[penalties]` in rubrics/{id}.toml"
        );
        let warning = Warning::new("starter", "compile-error", message);
        Some(
            warning
                .with_detail(format!("templates/{id}/{error}"))
                .blocking(),
        )
    }
}

/// Returns whether the exercise's own rubric says that work must compile. The same setting in
/// course.toml says nothing about one starter.
pub(crate) fn is_compiling_the_task(course: &Course, id: &ExerciseId) -> bool {
    #[derive(Deserialize)]
    struct Rubric {
        penalties: Penalties,
    }
    #[derive(Deserialize)]
    struct Penalties {
        compile_error: Points,
    }

    let text = course.text(&format!("rubrics/{id}.toml"));
    let rubric = toml::from_str::<Rubric>(&text.unwrap_or_default());
    rubric.is_ok_and(|rubric| rubric.penalties.compile_error >= Points::FULL)
}
