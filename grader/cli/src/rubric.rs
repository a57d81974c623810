//! `moulinette rubric`: exports, validates and describes rubrics.

use std::io;
use std::path::{Path, PathBuf};

use clap::Subcommand;

use super::{CliError, Common, Exit, output, selection, session};
use crate::schema::{self, Kind};
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::rubric::{Rubric, Rule, Visibility};
use moulinette_model::rules::CourseRules;
use moulinette_report as report;
use moulinette_score as score;

mod check;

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
    /// Print the points of each criterion and check
    Show(selection::Named),
}

pub(super) fn run(action: &RubricAction, common: &Common) -> Result<Exit, CliError> {
    let text = match action {
        RubricAction::Export { dir, exercises } => export(dir, &exercises.ids(), common)?,
        RubricAction::Check { dir } => {
            let rubrics = dir.clone().or_else(|| common.rubrics.clone());
            check::run(&Common {
                rubrics,
                ..common.clone()
            })?
        }
        RubricAction::Show(named) => {
            let Catalog { packages, rules } =
                selection::catalog(&session::course(common)?, &named.ids(), common)?;
            let tables = packages.iter().map(|(id, package)| {
                let (title, weight) = (package.exercise.title.base(), rules.weight(id).number());
                format!(
                    "{id} {title} (weight {weight})\n{}",
                    describe(&package.rubric)
                )
            });
            format!(
                "{}\n{}",
                tables.collect::<Vec<_>>().join("\n"),
                describe_pass_mark(&rules)
            )
        }
    };
    output::print(&text).map(|()| Exit::Done)
}

fn describe_pass_mark(rules: &CourseRules) -> String {
    let (mark, scale) = (rules.scale.threshold(rules.pass_mark), rules.scale);
    format!("Pass mark: {mark} / {scale}")
}

fn export(dir: &Path, exercises: &[ExerciseId], common: &Common) -> Result<String, CliError> {
    let failed = |error: io::Error| CliError::Failed(error.to_string());
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, exercises, common)?;
    fs_err::create_dir_all(dir).map_err(failed)?;
    let ids = catalog.packages.keys().map(ExerciseId::as_str).collect();
    let mut written = 0;
    for (kind, schema_file, names) in [
        (Kind::Course, "course.schema.json", vec!["course"]),
        (Kind::Rubric, "rubric.schema.json", ids),
    ] {
        fs_err::write(dir.join(schema_file), schema::schema(kind)).map_err(failed)?;
        let hint = format!("#:schema ./{schema_file}\n\n");
        for name in names {
            let path = dir.join(format!("{name}.toml"));
            if path.exists() {
                output::warn(
                    &format!("kept `{}`, which already exists", path.display()),
                    common,
                );
                continue;
            }
            let text = course
                .text(&format!("rubrics/{name}.toml"))
                .unwrap_or_default();
            fs_err::write(path, format!("{hint}{}", text.trim_start_matches(&hint)))
                .map_err(failed)?;
            written += 1;
        }
    }
    let (files, dir) = (report::count(written, "TOML file"), dir.display());
    Ok(format!(
        "Wrote {files}. After editing, run `moulinette rubric check {dir}`."
    ))
}

fn describe(rubric: &Rubric) -> String {
    let critical = rubric.critical();
    let mut text = String::new();
    for criterion in rubric.criteria() {
        let tags = [
            Some(criterion.id.to_string()),
            criterion.bonus.then(|| "bonus".to_owned()),
            criterion.manual.then(|| "marked by hand".to_owned()),
            (criterion.rule == Rule::AllOrNothing).then(|| "all or nothing".to_owned()),
            (criterion.visibility == Visibility::Hidden).then(|| "hidden".to_owned()),
            criterion.cap.map(|_| {
                format!(
                    "capped from {}",
                    criterion.factor.times(&criterion.points.into()).round()
                )
            }),
        ];
        let tags = tags.into_iter().flatten().collect::<Vec<_>>().join(", ");
        text += &format!(
            "{:7.2}  {} ({tags})\n",
            criterion.possible().number(),
            criterion.title.base()
        );
        for ((id, _), share) in criterion.checks.iter().zip(score::shares(criterion)) {
            let tag = if critical.checks.contains(id) {
                " (critical)"
            } else {
                ""
            };
            text += &format!("{:14.2}  {id}{tag}\n", share.number());
        }
    }
    if !critical.checks.is_empty() {
        text += &format!("  Cap if a critical check fails: {}\n", critical.cap);
    }
    for (id, reason) in rubric.voided() {
        text += &format!("  Voided: {id}: {}\n", reason.base());
    }
    let penalties = rubric.penalties();
    for (name, penalty) in [
        ("warning", penalties.warning),
        ("missing_docs", penalties.missing_docs),
        ("policy", penalties.policy),
    ] {
        text += &format!(
            "  Penalty for {name}: {} each, at most {}\n",
            penalty.each, penalty.cap
        );
    }
    text
}
