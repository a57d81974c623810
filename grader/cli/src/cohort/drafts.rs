//! Runs the drafts of a class's exercises. Whatever goes wrong here is only a warning.

use super::engine::EngineArgs;
use crate::{CliError, Common, output, session};
use moulinette_cohort::{Class, CohortError};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_report::sanitize;

/// Stores the results of the drafts in `class`, where the class page finds them.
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

/// Returns the problems of single drafts and uploads.
fn try_run(
    class: &Class,
    course: &Course,
    catalog: &Catalog,
    engine: &EngineArgs,
    common: &Common,
) -> Result<Vec<String>, CliError> {
    let mut ids = catalog.packages.keys();
    if !ids.any(|id| course.draft_names(id).is_some()) {
        class.forget_drafts().map_err(CohortError::Host)?;
        return Ok(Vec::new());
    }
    if !engine.is_local() {
        return Err(CliError::usage(
            "that needs `--engine local`, which grades nothing again",
        ));
    }

    let seed = class.state.settings.seed;
    let grader = engine.grader(course.with_drafts(), seed, common)?;
    let work = class.run_drafts(&grader, catalog);
    let problems = session::run_interruptible(&grader, work)?.map_err(CohortError::Host)?;

    output::print("The class page compares the students with the reference on each draft.")?;
    Ok(problems)
}
