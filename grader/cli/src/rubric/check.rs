//! The command `rubric check`, which validates all settings, and says which files and dates apply.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use walkdir::WalkDir;

use super::shares;
use crate::{CliError, Common, output, selection, session};
use moulinette_course::catalog::{Catalog, Invalid, Package};
use moulinette_course::{Course, Origin, config};
use moulinette_model::dates::{Dated, Dates};
use moulinette_model::exact::Exact;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::rules::{CourseRules, HiddenResults};
use moulinette_model::text::list_first;
use moulinette_report as report;
use moulinette_score as score;

/// Maximum number of ignored files that are named.
const MAX_IGNORED: usize = 50;
/// Maximum number of checks that a warning names.
const MAX_CHECKS: usize = 5;

/// Runs the command `rubric check`: validates all rubrics and assignments, even if `--assignment`
/// selects only one. Prints warnings, and returns the report, which lists the files that were read
/// and the dates that apply, and shows where the points are.
pub(super) fn run(common: &Common) -> Result<String, CliError> {
    let course = session::course(common)?;

    // The listings of tests (`tests.lock`) must be current before the catalog can be read.
    let (course, _) = selection::with_listings(&course, selection::ALL_EXERCISES, common)?;
    let catalog = Catalog::read(&course, selection::ALL_EXERCISES)?;
    let rules = &catalog.rules;

    // Reading the catalog accepts unknown exercises in an assignment without dates. Refuse them
    // here.
    let path = "rubrics/course.toml";
    let settings = course.text(path).unwrap_or_default();
    let known: Vec<String> = rules.exercises.iter().map(ToString::to_string).collect();
    config::check_assignments(&course.label(path), &settings, &known).map_err(Invalid)?;
    check_lints(&course, &catalog, common)?;

    // Warn of settings that are valid, but probably unintended.
    let mut warnings = point_warnings(&catalog);
    warnings.extend(fraction_warning("pass_mark", rules.pass_mark));
    warnings.extend(fraction_warning("critical_cap", rules.critical_cap));
    warnings.extend(withholding_warning(rules));
    warnings.extend(catalog.packages.values().filter_map(unassigned_warning));
    for package in catalog.packages.values() {
        warnings.extend(shares::lint_warning(&course, package));
        warnings.extend(budget_warnings(package));
    }
    for warning in &warnings {
        output::warn(warning, common);
    }

    let mut lines = list_files(&course, &catalog, common.rubrics.as_deref());
    for assignment in &rules.assignments {
        let name = &assignment.name;
        lines.push(format!("Assignment `{name}`:"));
        lines.extend(list_dates(rules, Some(name), &assignment.exercises));
        lines.extend(list_parts(&catalog, name));
    }
    lines.push("Without `--assignment`:".to_owned());
    lines.extend(list_dates(rules, None, &rules.exercises));
    lines.extend(shares::table(&catalog));
    lines.push(super::describe_pass_mark(rules));
    lines.extend(describe_caps(&catalog));

    let count = report::count(catalog.packages.len(), "rubric");
    lines.push(format!("course.toml and {count} are valid"));
    Ok(report::sanitize(&lines.join("\n")))
}

/// Returns a warning for each budget of `package` that counts, but needs no check.
fn budget_warnings(package: &Package) -> Vec<String> {
    let rubric = &package.rubric;
    let mut warnings = Vec::new();
    for budget in &package.exercise.budgets {
        let id = budget.check_id();
        if rubric.needed_by(&id).is_empty() && !rubric.voided().contains_key(&id) {
            warnings.push(format!(
                "`{id}` of {} needs no check, so an empty function may earn its points; select a \
                 check that counts in `[budget_needs]`",
                package.exercise.id
            ));
        }
    }
    warnings
}

/// Returns a line for each cap in `catalog`, with the points that capped work needs to pass.
fn describe_caps(catalog: &Catalog) -> Vec<String> {
    let mut exercises_by_cap: BTreeMap<Points, Vec<&ExerciseId>> = BTreeMap::new();
    for (id, package) in &catalog.packages {
        let critical = package.rubric.critical();
        if !critical.checks.is_empty() {
            exercises_by_cap.entry(critical.cap).or_default().push(id);
        }
    }

    let pass_mark = catalog.rules.pass_mark;
    let mut lines = Vec::new();
    for (cap, exercises) in exercises_by_cap {
        let place = match exercises.as_slice() {
            [id] => id.to_string(),
            _ => report::count(exercises.len(), "exercise"),
        };
        let outcome = if cap < pass_mark {
            "cannot pass".to_owned()
        } else {
            let share = Exact::from(pass_mark).over(&cap.into());
            let needed = share.times(&Exact::hundred()).round_up();
            format!("needs {needed} of 100 points to pass")
        };
        lines.push(format!(
            "Cap of {cap} points in {place}: capped work {outcome}"
        ));
    }
    lines
}

/// Asks clippy and the compiler whether the names in the lints of `catalog` exist. Only warns if
/// this host cannot tell.
fn check_lints(course: &Course, catalog: &Catalog, common: &Common) -> Result<(), CliError> {
    let mut packages = Vec::from_iter(catalog.packages.values());
    packages.retain(|package| package.lints().next().is_some());
    if packages.is_empty() {
        return Ok(());
    }

    let grader = session::default_grader(course.clone(), common)?;
    for package in packages {
        if let Some(reason) = grader.unsupported(package) {
            let id = &package.exercise.id;
            output::warn(
                &format!("the lints of {id} were not checked: {reason}"),
                common,
            );
        } else {
            session::run_interruptible(&grader, grader.check_lints(package))??;
        }
    }
    Ok(())
}

/// Returns three lists of rubric files for the report of the command `rubric check`: the files read
/// from disk, the files read from the built-in course or the handout, and the files that lie in a
/// directory of rubrics but were ignored. `edited` is the directory given as `--rubrics`.
fn list_files(course: &Course, catalog: &Catalog, edited: Option<&Path>) -> Vec<String> {
    let course_rubrics = match course.origin() {
        Origin::Directory(root) => Some(root.join("rubrics")),
        Origin::Embedded | Origin::Handout(_) => None,
    };

    let mut names = vec!["course", "concepts"];
    names.extend(catalog.packages.keys().map(ExerciseId::as_str));
    let mut read = Vec::new();
    let mut built_in = Vec::new();
    for name in names {
        let file = format!("{name}.toml");
        let path = format!("rubrics/{file}");
        if course.bytes(&path).is_none() {
            continue;
        }

        // A file comes from disk if the whole course does, or if `--rubrics` has replaced the file.
        let is_on_disk = course_rubrics.is_some() || course.has_replaced_rubric(&file);
        if is_on_disk {
            read.push(course.label(&path));
        } else {
            built_in.push(file);
        }
    }

    let directories = [edited, course_rubrics.as_deref()];
    let ignored = list_ignored(directories.into_iter().flatten(), &read);

    let mut lines = Vec::new();
    for (label, files) in [
        ("Read", read),
        ("Read, built in", built_in),
        ("Ignored", ignored),
    ] {
        if !files.is_empty() {
            lines.push(format!("{label}:\n{}", wrap(&files.join(", "))));
        }
    }
    lines
}

/// Returns the paths in `directories` that are not among the files that were `read`. After
/// [`MAX_IGNORED`] paths, a last string says how many more there are.
fn list_ignored<'a>(directories: impl Iterator<Item = &'a Path>, read: &[String]) -> Vec<String> {
    let mut ignored = Vec::new();
    for path in directories.flat_map(list_entries) {
        let is_read = read.iter().any(|file| Path::new(file) == path);
        if !is_read {
            ignored.push(path.display().to_string());
        }
    }

    if ignored.len() > MAX_IGNORED {
        let more = ignored.len() - MAX_IGNORED;
        ignored.truncate(MAX_IGNORED);
        ignored.push(format!("and {more} more"));
    }
    ignored
}

/// Returns the files below `directory`, and its hidden folders without their contents.
fn list_entries(directory: &Path) -> Vec<PathBuf> {
    let mut walk = WalkDir::new(directory)
        .min_depth(1)
        .sort_by_file_name()
        .into_iter();

    let mut paths = Vec::new();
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

/// Returns the paragraphs of the report that give the release and due dates of `exercises` in
/// `assignment`. Exercises with the same dates share one paragraph.
fn list_dates(
    rules: &CourseRules,
    assignment: Option<&str>,
    exercises: &[ExerciseId],
) -> Vec<String> {
    let mut ids_by_text: Vec<(String, Vec<&str>)> = Vec::new();
    for id in exercises {
        let text = describe_dates(rules, assignment, id);
        match ids_by_text.iter_mut().find(|(other, _)| *other == text) {
            Some((_, ids)) => ids.push(id.as_str()),
            None => ids_by_text.push((text, vec![id.as_str()])),
        }
    }

    ids_by_text
        .iter()
        .map(|(text, ids)| format!("{}:{text}", wrap(&ids.join(", "))))
        .collect()
}

/// Describes the release and due dates of an exercise, as the text that follows its ID.
fn describe_dates(rules: &CourseRules, assignment: Option<&str>, id: &ExerciseId) -> String {
    let dates = rules.dates(assignment, id);
    let named = assignment.and_then(|name| rules.assignment(name));
    if named.is_some_and(|it| it.takes_moodle_due()) {
        let release = show_date(rules, &dates.release);
        return format!("\n    release: {release}\n    due:     as in Moodle");
    }
    if dates == Dates::default() {
        return " no dates".to_owned();
    }

    let release = show_date(rules, &dates.release);
    let due = match rules.require_one_due_date(id) {
        Err(ambiguous) if assignment.is_none() => {
            format!("differs between `{}`", ambiguous.assignments.join("`, `"))
        }
        _ => show_date(rules, &dates.due),
    };
    format!("\n    release: {release}\n    due:     {due}")
}

/// Formats a date with the setting that it comes from.
fn show_date(rules: &CourseRules, date: &Option<Dated>) -> String {
    match date {
        Some(Dated { time, origin }) => format!("{}, from {origin}", show_time(rules, *time)),
        None => "none".to_owned(),
    }
}

fn show_time(rules: &CourseRules, time: Timestamp) -> String {
    time.to_zoned(rules.time_zone.clone())
        .strftime("%F %T%.f %:z")
        .to_string()
}

/// Returns a line for each exercise of which the assignment `name` counts only some tests. The line
/// says how many of the exercise's checks count.
fn list_parts(catalog: &Catalog, name: &str) -> Vec<String> {
    let mut lines = Vec::new();
    for (id, package) in &catalog.packages {
        if let Some(part) = package.parts.get(name)
            && !part.tests.is_empty()
        {
            let all = report::count(package.checks.len(), "check");
            let counted = part.checks.len();
            let tests = part.tests.join("`, `");
            lines.push(format!("  {id} counts {counted} of its {all}: `{tests}`"));
        }
    }
    lines
}

/// Returns a warning if the exercise's tests are divided among assignments, and no assignment
/// counts some of its checks.
fn unassigned_warning(package: &Package) -> Option<String> {
    let mut unassigned = Vec::new();
    for check in &package.checks {
        let mut parts = package.parts.values();
        if !parts.any(|part| part.checks.contains(&check.id)) {
            unassigned.push(check.id.to_string());
        }
    }
    if package.parts.is_empty() || unassigned.is_empty() {
        return None;
    }

    let id = &package.exercise.id;
    let count = report::count(unassigned.len(), "check");
    let names = list_first(unassigned, MAX_CHECKS);
    Some(format!(
        "no assignment counts {count} of {id}: {names}; add them to the `tests` of one"
    ))
}

/// Returns a warning for each criterion in which some checks are worth 0 points after rounding.
fn point_warnings(catalog: &Catalog) -> Vec<String> {
    let mut warnings = Vec::new();
    for (id, package) in &catalog.packages {
        for criterion in package.rubric.criteria() {
            // A check's share is the part of the criterion's points that it is worth.
            let mut worthless = Vec::new();
            for ((check, _), share) in criterion
                .checks
                .iter()
                .zip(score::rounded_check_points(criterion))
            {
                if share == Points::ZERO {
                    worthless.push(check.to_string());
                }
            }
            if worthless.is_empty() {
                continue;
            }

            let count = report::count(worthless.len(), "check");
            warnings.push(format!(
                "criterion `{}` of {id} has {count} worth 0.00 points: {}; \
                 raise its `points`, or change its `weights`",
                criterion.id,
                list_first(worthless, MAX_CHECKS)
            ));
        }
    }
    warnings
}

/// Returns a warning if the percentage `key` of course.toml looks like a fraction, such as 0.5.
fn fraction_warning(key: &str, value: Points) -> Option<String> {
    let percent = value.number();
    let looks_like_fraction = 0.0 < percent && percent < 1.0;
    if !looks_like_fraction {
        return None;
    }

    // The fraction 0.5 has 50 hundredths, and stands for 50 %.
    let intended = value.hundredths();
    Some(format!(
        "`{key}` in course.toml is a percentage, so `{percent}` means {percent} % of the \
         points; write `{intended}` for {intended} %"
    ))
}

/// Returns a warning if the course withholds hidden results until the due date, but some exercises
/// have no due date.
fn withholding_warning(rules: &CourseRules) -> Option<String> {
    if rules.hidden_results != HiddenResults::AfterDue {
        return None;
    }

    let undated = rules.exercises.iter().filter(|id| rules.due(id).is_none());
    let undated: Vec<&str> = undated.map(ExerciseId::as_str).collect();
    if undated.is_empty() {
        return None;
    }

    let ids = undated.join(", ");
    let exception = if rules.assignments.iter().any(|it| it.takes_moodle_due()) {
        " (only a synced class has Moodle's date)"
    } else {
        ""
    };
    Some(format!(
        "hidden results are shown at once where there is no due date{exception}: {ids}"
    ))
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
    fn fraction_as_pass_mark_is_warned_of() {
        let warning = |number| fraction_warning("pass_mark", Points::rounded(number));

        assert!(warning(0.55).unwrap().contains("write `55` for 55 %"));
        assert_eq!(warning(0.0), None);
        assert_eq!(warning(50.0), None);
    }
}
