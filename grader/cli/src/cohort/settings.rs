//! Shows the settings on which all marks of a class depend, and stops at a forgotten course.

use std::collections::BTreeSet;
use std::path::Path;

use crate::{CliError, Common, current_course, output, session};
use moulinette_cohort::{ClassState, RosterFiles, Stop};
use moulinette_course::catalog::Catalog;
use moulinette_model::dates;
use moulinette_model::text::list_first;
use moulinette_report::sanitize;

/// The most exercises that are named.
const MAX_NAMED: usize = 8;

/// Prints the course, the assignment, the due date, the scale and the roster of a run. `files` has
/// the roster of this run, if any, and `state` is the class before the run.
pub(super) fn print(
    catalog: &Catalog,
    files: RosterFiles<'_>,
    state: &ClassState,
    common: &Common,
) -> Result<(), CliError> {
    let folder = common.course.clone().or_else(session::handout_root);
    let course = match folder {
        Some(folder) => quote(&folder.canonicalize().unwrap_or(folder)),
        None => "built into this program".to_owned(),
    };

    let ids = catalog.packages.keys().map(ToString::to_string).collect();
    let exercises = list_first(ids, MAX_NAMED);
    let name = catalog
        .rules
        .selected_assignment
        .as_deref()
        .unwrap_or("none");

    let roster = match files.roster.or(files.worksheet) {
        Some(path) => quote(path),
        None if state.roster.is_some() => "that of the earlier run".to_owned(),
        None => "none".to_owned(),
    };

    let lines = [
        format!("Course:     {course}"),
        format!("Assignment: {name} ({exercises})"),
        format!("Due:        {}", list_due_dates(catalog)),
        format!("Scale:      out of {}", catalog.rules.scale),
        format!("Roster:     {roster}"),
    ];
    output::print(&sanitize(&lines.join("\n")))
}

fn list_due_dates(catalog: &Catalog) -> String {
    let rules = &catalog.rules;
    let times = BTreeSet::from_iter(catalog.packages.keys().filter_map(|id| rules.due(id)));
    if times.is_empty() {
        return "no date, so no work is late".to_owned();
    }

    let shown = times
        .into_iter()
        .map(|it| dates::show(it, &rules.time_zone));
    list_first(shown.collect(), MAX_NAMED)
}

fn quote(path: &Path) -> String {
    format!("`{}`", path.display())
}

/// Returns a stop if the built-in course would apply, although a folder directly below the current one
/// holds an edited course.
pub(super) fn find_forgotten_course(common: &Common) -> Option<Stop> {
    current_course::find_edited_course_below(common).map(Stop::ForgottenCourse)
}
