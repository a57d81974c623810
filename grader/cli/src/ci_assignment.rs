//! Chooses the assignment that the CI of a student's repository grades, so that the gate follows
//! the term.
//!
//! The repository's settings name an assignment. A later one replaces it once the repository gains
//! one of that assignment's new exercises. `init` stores the replacement. A student who has only
//! cargo never runs `init`, so `grade` applies the same rule for the repository's `grade.sh`.

use std::env;
use std::path::Path;

use jiff::Timestamp;

use super::{CliError, Common, output, selection};
use moulinette_authoring::repository;
use moulinette_course::Course;
use moulinette_course::catalog::read_rules;
use moulinette_model::command_line;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;

/// The variable by which `grade.sh` says that `--assignment` comes from the repository's settings.
/// Without it, a submission has no say in the assignment.
const STORED_VARIABLE: &str = "MOULINETTE_ASSIGNMENT_IS_STORED";

/// Returns the assignment that replaces `current` in a repository that has `gained` these exercises.
pub(super) fn find_later(
    course: &Course,
    current: &str,
    gained: &[ExerciseId],
    common: &Common,
) -> Result<Option<String>, CliError> {
    // The course's other exercises are read only if they can matter, since they may be drafts.
    let rules = read_rules(course)?;
    let Some(assignment) = rules.assignment(current) else {
        return Ok(None);
    };
    if gained.iter().all(|id| assignment.exercises.contains(id)) {
        return Ok(None);
    }

    let whole_course = Common {
        assignment: None,
        ..common.clone()
    };
    let catalog = selection::catalog(course, selection::ALL_EXERCISES, &whole_course)?;
    let is_begun = |new: &[&ExerciseId]| new.iter().any(|id| gained.contains(id));
    let later = catalog.newer_assignment(current, Timestamp::now(), is_begun);
    Ok(later.map(str::to_owned))
}

/// Returns the global options with which to grade the repository `dir`. These are `common`, unless
/// `grade.sh` has passed an assignment that a later one replaces.
pub(super) fn follow_term(
    dir: &Path,
    course: &Course,
    common: &Common,
) -> Result<Common, CliError> {
    let mut common = common.clone();
    if env::var_os(STORED_VARIABLE).is_some()
        && let Some(stored) = &common.assignment
    {
        let copied = repository::find_copied_exercises(dir, course);
        if let Some(name) = find_later(course, stored, &copied, &common)? {
            output::note(&tr!("ci-later-assignment", name = name, stored = stored));
            command_line::update_context(|context| context.assignment = Some(name.clone()));
            common.assignment = Some(name);
        }
    }
    Ok(common)
}
