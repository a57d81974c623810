//! The command `rubric check`, which validates all settings, and says which dates apply.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use walkdir::WalkDir;

use super::{changes, shares};
use crate::{CliError, Common, output, selection, session};
use moulinette_course::catalog::{Catalog, Invalid, Package};
use moulinette_course::{Course, Origin, config};
use moulinette_model::budget::Limit;
use moulinette_model::deadlines::describe_late_rule;
use moulinette_model::exact::Exact;
use moulinette_model::exercise::BudgetUnit;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_model::points::{Points, Weight};
use moulinette_model::rules::{CourseRules, HiddenResults};
use moulinette_model::text::list_first;
use moulinette_report as report;
use moulinette_score as score;

/// Maximum number of files that a line names.
const MAX_FILES: usize = 5;
/// Maximum number of checks that a warning names.
const MAX_CHECKS: usize = 5;
/// The highest limit of a growth budget that gives no warning.
const MAX_USUAL_EXPONENT: f64 = 4.0;

/// Runs the command `rubric check`: validates all rubrics and assignments, even if `--assignment`
/// selects only one. Prints warnings, and returns a short report of the settings that are easily
/// misread: files, dates, the late rule, the pass mark and the caps. In a git checkout, the report
/// also has the effect of the edits since the last commit.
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
    warnings.extend(withholding_warning(rules));
    warnings.extend(catalog.packages.values().filter_map(unassigned_warning));
    for package in catalog.packages.values() {
        warnings.extend(shares::lint_warning(&course, package));
        warnings.extend(budget_warnings(package));
        warnings.extend(uncounted_critical_warning(&course, package));
    }
    for warning in &warnings {
        output::warn(warning, common);
    }

    let mut lines = list_files(&course, &catalog, common.rubrics.as_deref());
    lines.extend(list_assignments(&catalog));
    lines.extend(list_other_due_dates(rules));
    lines.extend(describe_late_rule(&rules.late, rules.scale));
    lines.push(super::describe_pass_mark(rules));
    lines.extend(describe_caps(&catalog));
    lines.extend(describe_compile_penalty(rules));
    lines.extend(changes::describe(&course, &catalog, common));

    let count = report::count(catalog.packages.len(), "rubric");
    lines.push(format!("course.toml and {count} are valid"));
    Ok(report::sanitize(&lines.join("\n")))
}

/// Returns a warning if `critical` selects checks that have weight 0 or are voided.
fn uncounted_critical_warning(course: &Course, package: &Package) -> Option<String> {
    let id = &package.exercise.id;
    let text = course.text(&format!("rubrics/{id}.toml"))?;
    let mut checks = config::list_critical(&text, &package.checks);
    checks.retain(|check| package.rubric.voided().contains_key(check));
    if checks.is_empty() {
        return None;
    }

    let names = Vec::from_iter(checks.iter().map(ToString::to_string));
    Some(format!(
        "in {id}, a critical check that does not count caps nothing: {}; to keep the cap, give the \
         check and its criterion points, and do not void the check",
        list_first(names, MAX_CHECKS)
    ))
}

/// Returns a warning for each budget of `package` that counts but needs no check, and for each limit
/// of growth that is probably a typing error.
fn budget_warnings(package: &Package) -> Vec<String> {
    let rubric = &package.rubric;
    let mut warnings = Vec::new();
    for budget in &package.exercise.budgets {
        let id = budget.check_id();
        let limit = rubric.limit(&id).map_or(0.0, Limit::number);
        if budget.kind == BudgetUnit::Growth && limit > MAX_USUAL_EXPONENT {
            warnings.push(format!(
                "`{id}` of {} has the limit {limit}, which even cubic code meets; the limit is the {}",
                package.exercise.id,
                budget.explain_limit()
            ));
        }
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

/// Gives the course's penalty for compile errors on the scale, if that differs from the file's
/// points out of 100.
fn describe_compile_penalty(rules: &CourseRules) -> Option<String> {
    let scale = rules.scale;
    if scale.maximum() == Points::FULL {
        return None;
    }

    let points = scale.points(rules.penalties.for_deferred_errors()?);
    Some(format!(
        "A compile error costs its function, and {points} of {scale} points"
    ))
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

    let scale = catalog.rules.scale;
    let mut lines = Vec::new();
    for (cap, exercises) in exercises_by_cap {
        let place = match exercises.as_slice() {
            [id] => id.to_string(),
            _ => report::count(exercises.len(), "exercise"),
        };
        let outcome = match find_lowest_pass(&catalog.rules, cap) {
            Some(needed) => format!("passes with {needed} of {scale} points before this cap"),
            None => "cannot pass".to_owned(),
        };
        let cap = scale.threshold(cap);
        lines.push(format!(
            "In {place}, work that fails a critical check is marked out of {cap}, and {outcome}"
        ));
    }
    lines
}

/// Returns the fewest points on the course's scale that pass under `cap`, a percentage.
fn find_lowest_pass(rules: &CourseRules, cap: Points) -> Option<Points> {
    let hundredths = 0..=rules.scale.maximum().hundredths();
    let marks = Vec::from_iter(hundredths.map(Points::from_hundredths));
    let share = Exact::from(cap).over(&Exact::hundred());

    let fails = |mark: &Points| !rules.passes(&rules.scale.percent(*mark).times(&share));
    marks.get(marks.partition_point(fails)).copied()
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

/// Returns a line with the files that were read from `edited`, the directory of `--rubrics`, and a
/// line with the files that lie in a directory of rubrics but were ignored. Empty lists get no line.
fn list_files(course: &Course, catalog: &Catalog, edited: Option<&Path>) -> Vec<String> {
    let mut names = vec!["course", "concepts"];
    names.extend(catalog.packages.keys().map(ExerciseId::as_str));

    let mut read = Vec::new();
    let mut replacements = Vec::new();
    for name in names {
        let file = format!("{name}.toml");
        let label = course.label(&format!("rubrics/{file}"));
        read.push(PathBuf::from(&label));
        if course.has_replaced_rubric(&file) {
            replacements.push(label);
        }
    }

    let mut directories = Vec::from_iter(edited.map(Path::to_owned));
    if let Origin::Directory(root) = course.origin() {
        directories.push(root.join("rubrics"));
    }

    let mut ignored = Vec::new();
    for path in directories.iter().flat_map(|it| list_entries(it)) {
        let label = path.display().to_string();
        let is_exported_schema = label.ends_with(".schema.json");
        if !is_exported_schema && !read.contains(&path) {
            ignored.push(label);
        }
    }

    let mut lines = Vec::new();
    for (label, files) in [("Read", replacements), ("Ignored", ignored)] {
        if !files.is_empty() {
            lines.push(format!("{label}: {}", list_first(files, MAX_FILES)));
        }
    }
    lines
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

/// Returns a line for each assignment that has its own dates, or counts only some tests.
fn list_assignments(catalog: &Catalog) -> Vec<String> {
    let rules = &catalog.rules;
    let mut lines = Vec::new();
    for assignment in &rules.assignments {
        let mut facts = Vec::new();
        if let Some(release) = assignment.release {
            facts.push(format!("release {}", show_time(rules, release)));
        }
        if assignment.takes_moodle_due() {
            facts.push("due as in Moodle".to_owned());
        } else if let Some(due) = assignment.due {
            facts.push(format!("due {}", show_time(rules, due)));
        }

        if let Some(late) = &assignment.late {
            let rule = describe_late_rule(late, rules.scale);
            facts.push(rule.unwrap_or_else(|| tr!("late-rule-none")).to_lowercase());
        }
        if assignment.weight != Weight::ONE {
            facts.push(format!("weight {}", assignment.weight.number()));
        }

        let name = &assignment.name;
        facts.extend(list_parts(catalog, name));
        if !facts.is_empty() {
            lines.push(format!("Assignment `{name}`: {}", facts.join("; ")));
        }
    }
    lines
}

/// Returns a line for the default due date, and a line for the exercises with several due dates.
fn list_other_due_dates(rules: &CourseRules) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(due) = rules.late.due {
        lines.push(format!("Default due date: {}", show_time(rules, due)));
    }

    let exercises = rules.exercises.iter();
    let ambiguous = exercises.filter(|id| rules.require_one_due_date(id).is_err());
    let ids = Vec::from_iter(ambiguous.map(ExerciseId::as_str)).join(", ");
    if !ids.is_empty() {
        lines.push(format!("The due date depends on `--assignment` in {ids}"));
    }
    if rules.require_common_due_date(&rules.exercises).is_err() {
        let line = "Grade with `--assignment`: `deduct_from = \"mark\"` needs one due date, and some \
                    exercises have another date or none";
        lines.push(line.to_owned());
    }
    lines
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
            lines.push(format!("{id} counts {counted} of its {all}: `{tests}`"));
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
