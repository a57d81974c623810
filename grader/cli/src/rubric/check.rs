//! `moulinette rubric check`: validates all settings, and says which files and dates apply.

use std::path::{Path, PathBuf};

use jiff::Timestamp;
use walkdir::WalkDir;

use crate::{CliError, Common, output, session};
use moulinette_course::catalog::{Catalog, Invalid};
use moulinette_course::{Course, Origin, config};
use moulinette_model::dates::{self, Dated, Dates};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::rules::{CourseRules, HiddenResults};
use moulinette_report as report;
use moulinette_score as score;

/// Maximum number of ignored files that are named.
const MAX_IGNORED: usize = 50;
/// Maximum number of checks that a warning names.
const MAX_CHECKS: usize = 5;

/// Checks every rubric and assignment, whichever is selected. Prints warnings, and returns the report.
pub(super) fn run(common: &Common) -> Result<String, CliError> {
    let course = session::course(common)?;
    let catalog = Catalog::read(&course, &[])?;
    let (rules, path) = (&catalog.rules, "rubrics/course.toml");
    let known: Vec<String> = rules.exercises.iter().map(ToString::to_string).collect();
    config::check_assignments(
        &course.label(path),
        &course.text(path).unwrap_or_default(),
        &known,
    )
    .map_err(Invalid)?;
    for warning in point_warnings(&catalog)
        .into_iter()
        .chain(date_warnings(rules))
    {
        output::warn(&warning, common);
    }
    let mut lines = list_files(&course, &catalog, common.rubrics.as_deref());
    for assignment in &rules.assignments {
        lines.push(format!("Assignment `{}`:", assignment.name));
        lines.extend(list_dates(
            rules,
            Some(&assignment.name),
            &assignment.exercises,
        ));
    }
    lines.push("Without `--assignment`:".to_owned());
    lines.extend(list_dates(rules, None, &rules.exercises));
    lines.push(super::describe_pass_mark(rules));
    let count = report::count(catalog.packages.len(), "rubric");
    lines.push(format!("course.toml and {count} are valid"));
    Ok(report::sanitize(&lines.join("\n")))
}

/// Lists the files that were read, and the others in the directories of rubrics.
fn list_files(course: &Course, catalog: &Catalog, edited: Option<&Path>) -> Vec<String> {
    let own = match course.origin() {
        Origin::Directory(root) => Some(root.join("rubrics")),
        Origin::Embedded | Origin::Handout(_) => None,
    };
    let ids = catalog.packages.keys().map(ExerciseId::as_str);
    let (mut read, mut built_in) = (Vec::new(), Vec::new());
    for name in ["course", "concepts"].into_iter().chain(ids) {
        let (file, path) = (format!("{name}.toml"), format!("rubrics/{name}.toml"));
        match course.bytes(&path) {
            Some(_) if own.is_some() || course.has_replaced_rubric(&file) => {
                read.push(course.label(&path))
            }
            Some(_) => built_in.push(file),
            None => {}
        }
    }
    let entries = edited
        .into_iter()
        .chain(own.as_deref())
        .flat_map(list_entries);
    let unread = entries.filter(|path| read.iter().all(|file| Path::new(file) != path));
    let mut ignored: Vec<String> = unread.map(|path| path.display().to_string()).collect();
    if ignored.len() > MAX_IGNORED {
        let more = ignored.drain(MAX_IGNORED..).count();
        ignored.push(format!("and {more} more"));
    }
    let groups = [
        ("Read", read),
        ("Read, built in", built_in),
        ("Ignored", ignored),
    ];
    let groups = groups.into_iter().filter(|(_, files)| !files.is_empty());
    let lines = groups.map(|(label, files)| format!("{label}:\n{}", wrap(&files.join(", "))));
    lines.collect()
}

/// Returns the files below `directory`, and its hidden folders without their contents.
fn list_entries(directory: &Path) -> Vec<PathBuf> {
    let (mut walk, mut paths) = (
        WalkDir::new(directory)
            .min_depth(1)
            .sort_by_file_name()
            .into_iter(),
        Vec::new(),
    );
    while let Some(entry) = walk.next() {
        let Ok(entry) = entry else { continue };
        if entry.file_type().is_dir() {
            if !entry.file_name().to_string_lossy().starts_with('.') {
                continue;
            }
            walk.skip_current_dir();
        }
        paths.push(entry.into_path());
    }
    paths
}

/// Lists the dates of `exercises`. Those with the same dates share an entry.
fn list_dates(
    rules: &CourseRules,
    assignment: Option<&str>,
    exercises: &[ExerciseId],
) -> Vec<String> {
    let show = |date: &Option<Dated>| match date {
        Some(Dated { time, origin }) => format!("{}, from {origin}", show_time(rules, *time)),
        None => "none".to_owned(),
    };
    let mut groups: Vec<(String, Vec<&str>)> = Vec::new();
    for id in exercises {
        let dates = rules.dates(assignment, id);
        let due = match rules.require_one_due_date(id) {
            Err(ambiguous) if assignment.is_none() => {
                format!("differs between `{}`", ambiguous.assignments.join("`, `"))
            }
            _ => show(&dates.due) + &list_sections(rules, &dates.due),
        };
        let text = if dates == Dates::default() {
            " no dates".to_owned()
        } else {
            format!(
                "\n    release: {}\n    due:     {due}",
                show(&dates.release)
            )
        };
        match groups.iter_mut().find(|(other, _)| *other == text) {
            Some((_, ids)) => ids.push(id.as_str()),
            None => groups.push((text, vec![id.as_str()])),
        }
    }
    let entries = groups
        .iter()
        .map(|(text, ids)| format!("{}:{text}", wrap(&ids.join(", "))));
    entries.collect()
}

/// Lists the dates that replace `due` for sections of the roster, each on a new line.
fn list_sections(rules: &CourseRules, due: &Option<Dated>) -> String {
    let assignment = match due.as_ref().map(|due| &due.origin) {
        Some(dates::Origin::Assignment(name)) => rules.assignment(name),
        _ => None,
    };
    let sections = assignment
        .into_iter()
        .flat_map(|assignment| &assignment.sections);
    let lines = sections.map(|(name, time)| {
        format!(
            "\n    due:     {}, for section `{name}`",
            show_time(rules, *time)
        )
    });
    lines.collect::<Vec<_>>().concat()
}

fn show_time(rules: &CourseRules, time: Timestamp) -> String {
    time.to_zoned(rules.time_zone.clone())
        .strftime("%F %T%.f %:z")
        .to_string()
}

fn point_warnings(catalog: &Catalog) -> Vec<String> {
    let mut warnings = Vec::new();
    for (id, package) in &catalog.packages {
        for criterion in package.rubric.criteria() {
            let shares = criterion.checks.iter().zip(score::shares(criterion));
            let worthless = shares.filter(|(_, share)| *share == Points::ZERO);
            let checks: Vec<String> = worthless.map(|((check, _), _)| check.to_string()).collect();
            if !checks.is_empty() {
                warnings.push(format!(
                    "criterion `{}` of {id} has {} worth 0.00 points: {}{}; raise its `points`, or change its `weights`",
                    criterion.id,
                    report::count(checks.len(), "check"),
                    checks[..checks.len().min(MAX_CHECKS)].join(", "),
                    if checks.len() > MAX_CHECKS { ", ..." } else { "" },
                ));
            }
        }
    }
    warnings
}

fn date_warnings(rules: &CourseRules) -> Vec<String> {
    let mut warnings = Vec::new();
    for id in rules.late.exercises.keys() {
        let replaced = rules.assignments.iter();
        let replaced = replaced
            .filter(|assignment| assignment.due.is_some() && assignment.exercises.contains(id));
        let names: Vec<&str> = replaced
            .map(|assignment| assignment.name.as_str())
            .collect();
        if names.len() > 1 {
            warnings.push(format!(
                "`[late.exercises]` replaces the due date of {id} in all of `{}`; to move only one, give {id} an \
                 assignment of its own",
                names.join("`, `")
            ));
        }
        let assignments = rules.assignments.iter();
        for assignment in
            assignments.filter(|it| !it.sections.is_empty() && it.exercises.contains(id))
        {
            warnings.push(format!(
                "`[late.exercises]` gives {id} one due date for all students, in place of the `sections` of `{}`; to \
                 keep dates by section, remove the entry, and give {id} an assignment of its own",
                assignment.name
            ));
        }
    }
    if rules.hidden_results == HiddenResults::AfterDue {
        let undated = rules.exercises.iter().filter(|id| rules.due(id).is_none());
        let undated: Vec<&str> = undated.map(ExerciseId::as_str).collect();
        if !undated.is_empty() {
            let ids = undated.join(", ");
            warnings.push(format!(
                "hidden results are shown at once where there is no due date: {ids}"
            ));
        }
    }
    warnings
}

/// Indents a list, and breaks it only at spaces.
fn wrap(text: &str) -> String {
    let options = textwrap::Options::new(88)
        .initial_indent("  ")
        .subsequent_indent("  ");
    let options = options.break_words(false);
    textwrap::fill(
        text,
        options.word_splitter(textwrap::WordSplitter::NoHyphenation),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replacing_the_dates_of_sections_is_warned_of() {
        let warnings = |exercise: &str| {
            let text = format!(
                "time_zone = 'UTC'\npass_mark = 50\nletter = [{{ letter = 'A', from = 0 }}]
                [late]\ngrace_minutes = 0\npercent_per_day = 10\nmax_days = 9\nfloor = 0
                exercises.{exercise} = 2027-01-12
                [[assignment]]\nname = 'lab'\nexercises = ['ex00']\ndue = 2027-01-10\nsections.tuesday = 2027-01-11"
            );
            let known = ["ex00", "ex01"].map(str::to_owned);
            date_warnings(&config::course("course.toml", &text, &known).unwrap()).concat()
        };
        assert!(warnings("ex00").contains("in place of the `sections` of `lab`"));
        assert_eq!(warnings("ex01"), "");
    }
}
