//! Finds the line of the student's code behind a panic inside the standard library.
//!
//! Most functions of the standard library report the line of their caller, but some report their
//! own, as after an overflow in `sum` or `pow`. Only a backtrace has the student's line then.
//! Backtraces make every build and every panic slower, so only a submission with such a panic is
//! built again with line numbers. No verdict depends on that build.

use super::build::{BuildMode, BuildStage};
use crate::run::reasons::{self, OwnFiles};
use crate::run::{RunError, RunOptions, replay};
use moulinette_model::ids::CheckKind;
use moulinette_model::reason::Location;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::scope::Scope;
use moulinette_submission::policy::Admitted;

/// The most checks of an exercise that are run again.
const MAX_CHECKS: usize = 6;

/// Adds the student's line to the first few `checks` that panicked inside the standard library.
/// `stage` has built the submission `admitted`, on which the checks ran with `options`.
pub(super) async fn add(
    stage: &BuildStage<'_>,
    admitted: Admitted,
    checks: &mut [CheckRecord],
    options: &RunOptions,
) -> Result<(), RunError> {
    let lacking = checks.iter_mut().filter(|check| needs_backtrace(check));
    let lacking: Vec<&mut CheckRecord> = lacking.take(MAX_CHECKS).collect();
    if lacking.is_empty() {
        return Ok(());
    }

    let scope = Scope::Only(lacking.iter().map(|check| check.id.clone()).collect());
    let Ok(build) = stage.compile(admitted, BuildMode::Debug(&scope)).await? else {
        return Ok(());
    };

    for check in lacking {
        let id = check.id.clone();
        let example = check.counterexample.as_ref();
        let script = example.and_then(|example| example.script.clone());
        let replayed =
            replay::with_output(&build.context, &build.programs, id, script, options).await?;

        let mut outputs = replayed.calls.iter().rev().map(|call| &call.output);
        let location = outputs.find_map(|output| find_caller(output, &build.programs.own_files));
        if let Some(reason) = &mut check.reason {
            reason.location = location;
        }
    }
    Ok(())
}

/// Returns whether `check` panicked inside the standard library, and can be run with backtraces.
fn needs_backtrace(check: &CheckRecord) -> bool {
    let example = check.counterexample.as_ref();
    let can_replay = match check.id.kind() {
        CheckKind::Hidden => example.is_some_and(|example| example.script.is_some()),
        kind => kind.is_test(),
    };
    can_replay && check.reason.as_ref().is_some_and(|reason| reason.is_in_std)
}

/// Returns the innermost line of the student's code in the backtrace of the first panic in `output`
/// that happened inside the standard library.
fn find_caller(output: &str, own_files: &OwnFiles) -> Option<Location> {
    let mut panics = output.split(" panicked at ").skip(1);
    let panic = panics.find(|text| text.lines().next().is_some_and(reasons::is_in_std))?;

    panic.lines().find_map(|line| {
        // The place of a frame reads `at ./src/lib.rs:12:5`.
        let (place, _column) = line.trim_start().strip_prefix("at ")?.rsplit_once(':')?;
        reasons::own_location(place, own_files)
    })
}
