//! Runs the drafts of a class's exercises. Drafts have no points, so a failure to run them
//! is only a warning.

use super::engine::EngineArgs;
use crate::{CliError, Common, output, session};
use moulinette_cohort::{Class, CohortError};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_report::sanitize;

/// Runs the drafts on all uploads, and stores the results in `class` for the class page. Prints
/// each problem as a warning.
pub(super) fn run(
    class: &Class,
    course: &Course,
    catalog: &Catalog,
    engine: &EngineArgs,
    common: &Common,
) {
    let warnings = match try_run(class, course, catalog, engine, common) {
        Ok(problems) => problems,
        Err(error) => vec![format!("the drafts were not run: {}", error.message())],
    };
    for warning in warnings {
        let warning = sanitize(warning.trim_end());
        output::warn(&format!("{warning}\n  no mark depends on a draft"), common);
    }
}

/// Runs the drafts of the course on the uploads of `class`, and stores the results in the class.
/// Returns a message for each draft or upload that could not be run. Fails if no draft could be run
/// at all.
fn try_run(
    class: &Class,
    course: &Course,
    catalog: &Catalog,
    engine: &EngineArgs,
    common: &Common,
) -> Result<Vec<String>, CliError> {
    let mut ids = catalog.packages.keys();
    let has_drafts = ids.any(|id| course.draft_names(id).is_some());
    if !has_drafts {
        // Remove the results of drafts that the course no longer has.
        class.forget_drafts().map_err(CohortError::Host)?;
        return Ok(Vec::new());
    }

    // Drafts run only on this machine, not with Slurm. The message continues the caller's "the
    // drafts were not run:". It says that a second run with `--engine local` would reuse the stored
    // results.
    if !engine.is_local() {
        return Err(CliError::usage(
            "that needs `--engine local`, which grades nothing again",
        ));
    }

    let seed = class.state.settings.seed;

    // `with_drafts` makes a copy of the course whose only hidden checks are the drafts.
    let grader = engine.grader(course.with_drafts(), seed, common)?;
    let work = class.run_drafts(&grader, catalog);
    let problems = session::run_interruptible(&grader, work)?.map_err(CohortError::Host)?;

    output::print("The class page compares the students with the reference on each draft.")?;
    Ok(problems)
}
