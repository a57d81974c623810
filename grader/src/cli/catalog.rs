//! `moulinette list` and `moulinette show`: describe the exercises and assignments.

use std::collections::BTreeSet;

use super::{CliError, Common, Exit, output, selection, session};
use crate::course::catalog::Package;
use crate::course::{Course, statement};
use crate::model::concepts::Concepts;
use crate::model::exercise::{Exercise, Module};
use crate::model::ids::{CheckKind, ExerciseId};
use crate::model::rules::CourseRules;

/// Lists the exercises: id, title, summary, concepts, checks.
pub(super) fn list(common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, &[], common)?;
    let mut text = String::new();
    for (id, package) in &catalog.packages {
        let exercise = &package.exercise;
        let concepts: BTreeSet<&str> = exercise
            .requirements
            .iter()
            .flat_map(|requirement| &requirement.concepts)
            .map(String::as_str)
            .collect();
        let count = |kind| package.checks.iter().filter(|check| check.id.kind() == kind).count();
        text += &format!(
            "{id}  {}\n      {}\n      {} requirements, {} public and {} hidden checks, {} budgets\n",
            exercise.title,
            exercise.summary,
            exercise.requirements.len(),
            count(CheckKind::Spec),
            count(CheckKind::Hidden),
            count(CheckKind::Budget),
        );
        if !concepts.is_empty() {
            text += &format!("      concepts {}\n", Vec::from_iter(concepts).join(" "));
        }
    }
    output::print(&(text + &describe_assignments(&course, &catalog.rules)))?;
    Ok(Exit::Done)
}

/// Describes the selected assignment, or all of them, one per line.
fn describe_assignments(course: &Course, rules: &CourseRules) -> String {
    let known = course.entries("exercises");
    let mut text = String::new();
    for assignment in &rules.assignments {
        if rules
            .selected_assignment
            .as_ref()
            .is_some_and(|name| *name != assignment.name)
        {
            continue;
        }
        let ids: Vec<&str> = assignment.exercises.iter().map(ExerciseId::as_str).collect();
        text += &format!("\nassignment {}: {}", assignment.name, ids.join(" "));
        for (label, date) in [("release", assignment.release), ("due", assignment.due)] {
            if let Some(date) = date {
                text += &format!(
                    ", {label} {}",
                    date.to_zoned(rules.time_zone.clone()).strftime("%F %R %Z")
                );
            }
        }
        let is_complete = ids.iter().all(|id| known.iter().any(|name| name == *id));
        if course.handout().is_some() && !is_complete {
            text += " (needs another handout)";
        }
    }
    text
}

/// Describes the allowed crates and modules in one line.
fn permissions(exercise: &Exercise) -> String {
    let listed = |names: Vec<&str>| match names.as_slice() {
        [] => "none".to_owned(),
        names => names.join(", "),
    };
    let crates = exercise.crates.iter().map(String::as_str).collect();
    let modules = Module::NAMED.iter().filter(|(_, module)| exercise.may_use(*module));
    let modules = modules.map(|(name, _)| *name).collect();
    format!(
        "Allowed crates: {}. Exemptions from `moulinette policy`: {}.",
        listed(crates),
        listed(modules)
    )
}

/// Shows one exercise, or those of the selected assignment.
pub(super) fn show(id: Option<ExerciseId>, common: &Common) -> Result<Exit, CliError> {
    if id.is_none() && common.assignment.is_none() {
        return Err(CliError::Usage(
            "name an exercise, as in `show ex07`, or pass `--assignment`".to_owned(),
        ));
    }
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, &Vec::from_iter(id), common)?;
    let texts = catalog
        .packages
        .values()
        .map(|package| describe(&course, package, &catalog.rules.concepts));
    output::print(&texts.collect::<Vec<_>>().join("\n"))?;
    Ok(Exit::Done)
}

/// Returns the statement, followed by the checks of each requirement.
fn describe(course: &Course, package: &Package, known: &Concepts) -> String {
    let statement = statement::render(course, package);
    let mut text = format!("{}\n\n", statement.trim_end());
    text += &format!("{}\n\n", permissions(&package.exercise));
    text += "Checks by requirement\n";
    for requirement in &package.exercise.requirements {
        let concepts = requirement.concepts.iter().map(|code| match known.get(code) {
            Some(concept) => format!("{} {code}", concept.title),
            None => code.clone(),
        });
        text += &match concepts.collect::<Vec<_>>().join(", ").as_str() {
            "" => format!("\n{}\n", requirement.id),
            concepts => format!("\n{} ({concepts})\n", requirement.id),
        };
        for check in package
            .checks
            .iter()
            .filter(|check| check.requirements.contains(&requirement.id))
        {
            let summary = if check.summary.is_empty() {
                String::new()
            } else {
                format!("  {}", check.summary)
            };
            let is_critical = package.rubric.critical().checks.contains(&check.id);
            let tag = if is_critical { " (critical)" } else { "" };
            text += &format!("  {}{tag}{summary}\n", check.id);
        }
    }
    text
}
