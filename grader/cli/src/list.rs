//! The command `list`, which prints the exercises and assignments as a table or as JSON.

use std::collections::BTreeSet;

use clap::{Args, ValueEnum};
use serde_json::{Value, json};
use textwrap::core::display_width;

use super::catalog::{describe_assignments, needs_another_handout};
use super::{CliError, Common, Exit, output, selection, session};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_model::dates;
use moulinette_model::ids::CheckKind;
use moulinette_model::language::unwrap_lines;
use moulinette_model::locale::{self, tr};
use moulinette_report::{clip, escape};

/// The number of columns that a summary gets even on a narrow terminal.
const MIN_SUMMARY_WIDTH: usize = 20;

/// The arguments of `moulinette list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// Format of the list; `json` adds the kinds of checks and the concepts
    #[arg(long, short, value_name = "FORMAT", default_value = "terminal")]
    format: Format,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Format {
    Terminal,
    Json,
}

/// Runs the command `list`.
pub(super) fn run(args: &ListArgs, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, selection::ALL_EXERCISES, common)?;

    let text = match args.format {
        Format::Terminal => render_table(&catalog) + &describe_assignments(&course, &catalog),
        Format::Json => format!("{:#}", to_json(&course, &catalog)),
    };
    output::print(&text)?;
    Ok(Exit::Done)
}

/// Returns a table with one line for each exercise. A summary is cut at the terminal's edge.
fn render_table(catalog: &Catalog) -> String {
    let language = locale::current();
    let mut rows = vec![[
        "ID".to_owned(),
        tr!("list-title"),
        tr!("list-checks"),
        tr!("list-summary"),
    ]];
    for (id, package) in &catalog.packages {
        // Like a result, the table leaves out the checks that do not count.
        let checks = package.checks.iter();
        let counted = checks.filter(|check| !package.rubric.voided().contains_key(&check.id));

        rows.push([
            id.to_string(),
            escape::line(package.exercise.title.get(language)),
            counted.count().to_string(),
            escape::line(&unwrap_lines(package.exercise.summary.get(language))),
        ]);
    }

    let [id_width, title_width, checks_width] = [0, 1, 2].map(|column| {
        let widths = rows.iter().map(|row| row[column].chars().count());
        widths.max().unwrap_or(0)
    });
    let screen_width = output::width().unwrap_or(usize::MAX);

    let mut table = String::new();
    for [id, title, checks, summary] in rows {
        let start = format!("{id:id_width$}  {title:title_width$}  {checks:>checks_width$}  ");
        let room = screen_width.saturating_sub(display_width(&start));
        let line = start + &clip(&summary, room.max(MIN_SUMMARY_WIDTH));
        table += line.trim_end();
        table.push('\n');
    }
    table
}

/// Describes the exercises, and the assignments that `catalog` can grade. Times are in RFC 3339.
fn to_json(course: &Course, catalog: &Catalog) -> Value {
    let rules = &catalog.rules;
    let format_time = |time| dates::show_exactly(time, &rules.time_zone);
    let selected = rules.selected_assignment.as_ref();

    let mut assignments = Vec::new();
    for assignment in &rules.assignments {
        let is_selected = selected.is_none_or(|name| *name == assignment.name);
        if is_selected && !needs_another_handout(course, catalog, assignment) {
            assignments.push(json!({
                "name": assignment.name,
                "exercises": assignment.exercises,
                "release": assignment.release.map(format_time),
                "due": assignment.due.map(format_time),
            }));
        }
    }

    let exercises = Vec::from_iter(catalog.packages.values().map(exercise_to_json));
    json!({ "exercises": exercises, "assignments": assignments })
}

/// Describes one exercise. Secret tests count as hidden checks, since students do not get them.
fn exercise_to_json(package: &Package) -> Value {
    let count = |kind| {
        let checks = package.checks.iter();
        checks.filter(|check| check.id.kind() == kind).count()
    };
    let checks = package.checks.iter();
    let tests = checks.filter_map(|check| package.suite.test(&check.id));
    let secret = tests.filter(|test| test.is_secret).count();

    let exercise = &package.exercise;
    let concepts = BTreeSet::from_iter(exercise.requirements.iter().flat_map(|it| &it.concepts));
    json!({
        "id": exercise.id,
        "title": exercise.title.get(locale::current()),
        "summary": unwrap_lines(exercise.summary.get(locale::current())),
        "requirements": exercise.requirements.len(),
        "checks": {
            "public": count(CheckKind::Spec) + count(CheckKind::Case) - secret,
            "hidden": count(CheckKind::Hidden) + secret,
            "budgets": count(CheckKind::Budget),
            "lints": count(CheckKind::Lint),
        },
        "concepts": concepts,
    })
}
