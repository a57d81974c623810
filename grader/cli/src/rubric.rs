//! The command `rubric`, which exports, validates and describes rubrics.

use std::path::{Path, PathBuf};

use clap::Subcommand;

use super::{CliError, Common, Exit, output, selection, session};
use crate::schema::{self, RUBRIC_SCHEMA};
use moulinette_course::catalog::{Catalog, Package};
use moulinette_course::files::exported_rubrics::COURSE_SCHEMA;
use moulinette_course::{Course, config};
use moulinette_model::advise;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::locale::{self, Language};
use moulinette_model::rounding::{Direction, Rounding};
use moulinette_model::rubric::{Criterion, Rule};
use moulinette_model::rules::CourseRules;
use moulinette_model::scale::Scale;
use moulinette_report as report;
use moulinette_score as score;

mod changes;
mod check;
mod last_commit;
mod samples;
mod shares;

#[derive(Debug, Subcommand)]
pub(super) enum RubricAction {
    /// Write the rubrics and course.toml into a directory, with schemas for editors
    Export {
        /// The destination, for use with --rubrics; rubrics that exist there are kept
        dir: PathBuf,
        #[command(flatten)]
        exercises: selection::Named,
    },
    /// Validate rubrics, and print the files and dates that apply
    Check {
        /// The directory of edited rubrics [default: --rubrics, or those of the course]
        dir: Option<PathBuf>,
    },
    /// Print the points of each criterion and check, and the marks of the samples
    Show(selection::Named),
}

pub(super) fn run(action: &RubricAction, common: &Common) -> Result<Exit, CliError> {
    let text = match action {
        RubricAction::Export { dir, exercises } => export(dir, exercises, common)?,
        RubricAction::Check { dir } => {
            if let Some(dir) = dir {
                require_folder_of_rubrics(dir)?;
            }

            let rubrics = dir.clone().or_else(|| common.rubrics.clone());
            check::run(&Common {
                rubrics,
                ..common.clone()
            })?
        }
        RubricAction::Show(named) => show(named, common)?,
    };
    output::print(&text)?;
    Ok(Exit::Done)
}

/// Fails if the argument of `rubric check` is a whole course, or is not a folder.
fn require_folder_of_rubrics(dir: &Path) -> Result<(), CliError> {
    let path = dir.display();
    if Course::is_in(dir) {
        return Err(CliError::Usage(format!(
            "`{path}` is a course, not a folder of rubrics; give it as `--course {path}`"
        )));
    }
    if !dir.is_dir() {
        return Err(CliError::Usage(format!(
            "`{path}` is not a folder of rubrics; give the folder of your edited copies, \
             or no argument to check the course's rubrics"
        )));
    }
    Ok(())
}

/// Describes the rubric of each selected exercise, then the shares of the points, the pass mark and
/// the marks of the samples.
fn show(named: &selection::Named, common: &Common) -> Result<String, CliError> {
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, &named.ids(&course)?, common)?;
    let Catalog { packages, rules } = &catalog;

    let mut tables = Vec::new();
    for (id, package) in packages {
        let name = report::id_and_title(id, package.exercise.title.default_wording());
        let weight = rules.weight(id).number();
        let rubric = describe(package);
        tables.push(format!("{name} (weight {weight})\n{rubric}"));
    }
    tables.extend(shares::table(&catalog));
    tables.push(describe_pass_mark(rules));
    tables.extend(samples::tables(&course, &catalog, common)?);
    Ok(tables.join("\n"))
}

fn describe_pass_mark(rules: &CourseRules) -> String {
    let mark = rules.scale.threshold(rules.pass_mark);
    let mut line = format!("Pass mark: {mark} / {}", rules.scale);
    if let Some(Rounding { step, direction }) = rules.rounding {
        let target = match direction {
            Direction::Nearest => "to the nearest",
            Direction::Up => "up to a",
            Direction::Down => "down to a",
        };
        line += &format!(", after rounding {target} multiple of {step}");
    }
    line
}

/// Copies `course.toml` and the rubrics of the `exercises` into `dir`, for the instructor to edit.
/// Also writes their JSON Schemas, and starts each copy with a comment that points text editors to
/// the schema. Existing TOML files are kept. Returns the text to print.
fn export(dir: &Path, exercises: &selection::Named, common: &Common) -> Result<String, CliError> {
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, &exercises.ids(&course)?, common)?;
    fs_err::create_dir_all(dir).map_err(CliError::failed)?;

    schema::write_for_editors(dir).map_err(CliError::failed)?;

    let ids = catalog.packages.keys().map(ExerciseId::as_str).collect();
    let files_by_schema = [(COURSE_SCHEMA, vec!["course"]), (RUBRIC_SCHEMA, ids)];
    let mut written = 0;
    for (schema_file, names) in files_by_schema {
        let hint = format!("#:schema ./{schema_file}\n\n");

        for name in names {
            let path = dir.join(format!("{name}.toml"));
            if path.exists() {
                let warning = format!("kept `{}`, which already exists", path.display());
                output::warn(&warning, common);
                continue;
            }

            // The course's own file may already have the hint.
            let source = course
                .text(&format!("rubrics/{name}.toml"))
                .unwrap_or_default();
            let mut body = source.trim_start_matches(&hint).to_owned();
            if let Some(package) = catalog
                .packages
                .values()
                .find(|it| it.exercise.id.as_str() == name)
            {
                body = config::explain_limits(&body, &package.exercise.budgets);
            }
            fs_err::write(path, format!("{hint}{body}")).map_err(CliError::failed)?;
            written += 1;
        }
    }

    let files = report::count(written, "TOML file");
    Ok(format!(
        "Wrote {files}. After editing, run `{}`.",
        advise!("rubric check {}", dir.display())
    ))
}

/// Returns a rubric as text: the points of each criterion and its checks, then the cap, the voided
/// checks and the penalties. All points are on the course's scale.
///
/// The cap is the most points that an exercise earns if a critical check fails. A voided check is a
/// check that the instructor has taken out of the marks.
fn describe(package: &Package) -> String {
    let rubric = &package.rubric;
    let critical = rubric.critical();
    let scale = package.scale;
    let mut text = String::new();
    for criterion in rubric.criteria() {
        let points = scale.points(criterion.possible()).number();

        let title = criterion.title.default_wording();
        let tags = tags(criterion, scale).join(", ");
        text += &format!("{points:7.2}  {title} ({tags})\n");

        // A check's share is the part of the criterion's points that it is worth.
        for ((id, _), share) in criterion
            .checks
            .iter()
            .zip(score::rounded_check_points(criterion))
        {
            let is_critical = critical.checks.contains(id);
            let tag = if is_critical { " (critical)" } else { "" };
            text += &format!("{:14.2}  {id}{tag}\n", scale.points(share).number());
            text.extend(describe_budget(package, id));
        }

        for deduction in &criterion.deductions {
            let points = scale.points(criterion.scale(deduction.points).round());
            let sign = if deduction.bonus { '+' } else { '-' };
            let signed_points = format!("{sign}{:.2}", points.number());
            text += &format!("{signed_points:>14}  {}\n", deduction.id);
        }
    }

    if !critical.checks.is_empty() {
        text += &format!(
            "  Marked out of {} if a critical check fails\n",
            scale.points(critical.cap)
        );
    }
    for (id, reason) in rubric.voided() {
        text += &format!("  Does not count: {id}: {}\n", reason.default_wording());
        text.extend(describe_budget(package, id));
    }

    let penalties = rubric.penalties();
    for (name, penalty) in [
        ("warning", penalties.warning),
        ("missing_docs", penalties.missing_docs),
        ("policy", penalties.policy),
    ] {
        text += &format!(
            "  Penalty for {name}: {} each, at most {}\n",
            scale.points(penalty.each),
            scale.points(penalty.cap)
        );
    }
    if let Some(points) = package.penalty_for_compile_errors() {
        text += &format!(
            "  Penalty for compile_error: {}, once\n",
            scale.points(points)
        );
    }
    if penalties.docs_of_functions_only {
        text += "  Only functions need documentation\n";
    }
    text
}

/// Returns indented lines with the limit and the needs of the check `id`, if that check is a budget.
fn describe_budget(package: &Package, id: &CheckId) -> Option<String> {
    let mut budgets = package.exercise.budgets.iter();
    let budget = budgets.find(|budget| budget.check_id() == *id)?;
    let limit = package.rubric.limit(id)?;

    let words = locale::with(Language::English, || budget.describe(limit));
    let mut text = format!("{:18}{words}\n", "");

    let needed = package.rubric.needed_by(id);
    if let Some(first) = needed.first() {
        let others = match needed.len() - 1 {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        text += &format!("{:18}needs {first}{others}\n", "");
    }
    Some(text)
}

/// Returns the labels that `rubric show` prints after the title of a criterion: its ID, and each
/// setting that differs from the default, such as `bonus`.
fn tags(criterion: &Criterion, scale: Scale) -> Vec<String> {
    let mut tags = vec![criterion.id.to_string()];
    if criterion.bonus {
        tags.push("bonus".to_owned());
    }
    if criterion.manual {
        tags.push("marked by hand".to_owned());
    }
    if criterion.rule == Rule::AllOrNothing {
        tags.push("all or nothing".to_owned());
    }
    if let Some(each) = criterion.cost_per_finding() {
        tags.push(format!("{} off per finding", scale.points(each)));
    }

    // Scaling makes the points differ from those in the rubric's file.
    if scale.mark(&criterion.max_points()) != criterion.points {
        tags.push(format!("scaled from {}", criterion.points));
    }
    tags
}
