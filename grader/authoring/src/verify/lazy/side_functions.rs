//! Finds the side functions that cap the mark when they only refuse, panic or do nothing.
//!
//! Students leave a function unfinished in these ways as often as with `todo!()`.

use std::collections::BTreeSet;

use futures_util::future::try_join_all;

use super::experiment::Experiment;
use super::functions::Function;
use super::program::Limit;
use super::solution::{self, Solution};
use crate::verify::warnings::Warning;
use moulinette_engine::run::RunError;
use moulinette_model::exercise::Exercise;

/// Returns a warning for each side function with an unfinished body that violates an invariant.
pub(super) async fn find(experiment: &Experiment<'_>) -> Result<Vec<Warning>, RunError> {
    let subject = experiment.subject;

    let mut trials = Vec::new();
    for (&index, bodies) in experiment.combined() {
        let function = &subject.functions[index];
        if is_side_function(&function.name, &subject.package.exercise) {
            trials.push(try_bodies(
                experiment,
                index,
                select_unfinished(function, bodies),
            ));
        }
    }

    let warnings = try_join_all(trials).await?;
    Ok(warnings.into_iter().flatten().collect())
}

/// Returns whether `[side]` lists the function `name`. The table may list `<Id as Display>::fmt` as
/// `Id::fmt` or as `Display::fmt`.
fn is_side_function(name: &str, exercise: &Exercise) -> bool {
    let Some((owners, method)) = name.trim_start_matches('<').split_once(">::") else {
        return exercise.side.contains_key(name);
    };

    let mut owners = owners.split(" as ");
    owners.any(|owner| exercise.side.contains_key(&format!("{owner}::{method}")))
}

/// Returns the first of the `bodies`, which is the emptiest, and the first body that gives an error
/// or panics.
fn select_unfinished(function: &Function, bodies: &[usize]) -> BTreeSet<usize> {
    let mut selected = BTreeSet::from_iter(bodies.first().copied());
    for start in ["{ Err(", "{ panic!"] {
        let mut bodies = bodies.iter().copied();
        selected.extend(bodies.find(|&body| function.bodies[body].starts_with(start)));
    }
    selected
}

/// Runs the checks of invariants that call the function `index`, with each of its `bodies`.
async fn try_bodies(
    experiment: &Experiment<'_>,
    index: usize,
    bodies: BTreeSet<usize>,
) -> Result<Option<Warning>, RunError> {
    let function = &experiment.subject.functions[index];
    let mut checks = experiment.subject.package.invariant_checks();
    checks.retain(|check| {
        let baseline = experiment.baseline.get(check);
        baseline.is_some_and(|run| run.verdict.is_pass() && run.calls.contains(&index))
    });

    let mut failures = Vec::new();
    for body in bodies {
        let solution = Solution::from([(index, body)]);
        for check in &checks {
            let run = experiment.run_within(check, &solution, Limit::FULL).await?;
            if !run.verdict.is_pass() {
                let shown = solution::shorten(&function.bodies[body]);
                failures.push(format!("`{shown}` fails `{check}`"));
            }
        }
    }
    if failures.is_empty() {
        return Ok(None);
    }

    let message =
        "an unfinished side function caps the mark; let the check accept a call without effect";
    let warning = Warning::new("side-cap", &function.name, message);
    Ok(Some(warning.with_detail(failures.join(", "))))
}
