//! Lists all checks of an exercise, and links them to its requirements and invariants.

use crate::catalog::inputs::{required_text, to_diagnostics};
use crate::checks::discovery;
use crate::config::lint_tools;
use crate::diagnostic::Diagnostic;
use crate::{Course, checks, config};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::{Exercise, FunctionSteps};
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};
use moulinette_model::timeouts;

/// Returns all checks of an exercise, in this order: the `public` checks, the hidden checks, the
/// budgets and the lints.
pub(super) fn list_checks(
    course: &Course,
    exercise: &Exercise,
    public: Vec<CheckInfo>,
) -> Result<Vec<CheckInfo>, Vec<Diagnostic>> {
    let mut checks = public;
    if course.has_hidden_checks(&exercise.id) {
        checks.extend(read_hidden_checks(course, &exercise.id)?);
    }

    // A budget of exercise.toml has no sentence but that of its requirement.
    let expansion = checks::read(course, &exercise.id).map_err(|problem| vec![problem])?;
    let mut summaries = expansion.map(|it| it.budget_summaries).unwrap_or_default();
    for budget in &exercise.budgets {
        let id = CheckId::new(CheckKind::Budget, budget.id.clone());
        let requirements = vec![budget.requirement.clone()];
        let summary = summaries.remove(&budget.id).unwrap_or_default();
        checks.push(CheckInfo::new(id, requirements, summary));
    }
    checks.extend(exercise.lints.iter().map(lint_tools::to_check));

    mark_api_requirements(exercise, &mut checks);
    link_invariants(course, exercise, &mut checks)?;
    require_known_checks(course, exercise, &checks)?;
    Ok(checks)
}

/// Fills in [`CheckInfo::api_requirements`] for each of the `checks`.
///
/// An *API requirement* is an extension that is no check's first requirement. It only lists
/// functions that students must add. A check that calls these functions also names the requirement,
/// so that the check is dropped when extensions are switched off.
///
/// The result is stored in each check, because a handout or a scorecard may lack some checks.
fn mark_api_requirements(exercise: &Exercise, checks: &mut [CheckInfo]) {
    for requirement in &exercise.requirements {
        let id = &requirement.id;
        let is_tested = checks.iter().any(|it| it.requirements.first() == Some(id));
        if is_tested || !requirement.extension {
            continue;
        }

        for check in checks.iter_mut().filter(|it| it.requirements.contains(id)) {
            check.api_requirements.push(id.clone());
        }
    }
}

/// Returns the hidden checks that the exercise's checks.rs declares, followed by those of its
/// hand-written judge.rs and of that file's modules.
pub(super) fn read_hidden_checks(
    course: &Course,
    id: &ExerciseId,
) -> Result<Vec<CheckInfo>, Vec<Diagnostic>> {
    let expansion = checks::read(course, id).map_err(|problem| vec![problem])?;
    let is_judge_generated = expansion.as_ref().is_some_and(|it| it.is_whole_judge());

    // Each element is a check's name with its header: the requirements and the summary from its doc
    // comment.
    let mut declared = expansion.map(|it| it.checks).unwrap_or_default();

    if !is_judge_generated {
        let path = format!("exercises/{id}/judge.rs");
        let text = required_text(course, &path)?;
        let modules = course.texts(&format!("exercises/{id}/judge"));
        let found = discovery::hidden_checks(&path, &text, &modules)
            .map_err(|problems| to_diagnostics(course, problems))?;

        for check in found {
            if declared.iter().any(|(name, _)| *name == check.name) {
                let message = format!("`{}` is also a check of the judge", check.name);
                let file = course.label(&checks::path(id));
                return Err(vec![Diagnostic::about(
                    file,
                    message,
                    "rename one of the two",
                )]);
            }
            declared.push((check.name, check.header));
        }
    }

    let mut checks = Vec::new();
    for (name, header) in declared {
        let id = CheckId::new(CheckKind::Hidden, name);
        checks.push(CheckInfo::new(id, header.requirements, header.summary));
    }
    Ok(checks)
}

/// Fails if an element of a side function's `needed_by`, or a key of `[timeouts]`, stands for none
/// of the `checks`.
fn require_known_checks(
    course: &Course,
    exercise: &Exercise,
    checks: &[CheckInfo],
) -> Result<(), Vec<Diagnostic>> {
    let file = course.label(&format!("exercises/{}/exercise.toml", exercise.id));

    let mut problems = Vec::new();
    for (name, function) in exercise.listed_functions() {
        for entry in &function.needed_by {
            if !checks
                .iter()
                .any(|check| FunctionSteps::selects(entry, check))
            {
                let message = format!("`{name}` is needed by `{entry}`, which selects no check");
                let remedy =
                    "write the ID of a check, or a requirement that a hidden check names first";
                problems.push(Diagnostic::about(&file, message, remedy));
            }
        }
    }

    for key in exercise.timeouts.0.keys() {
        let check = checks.iter().find(|check| check.id.to_string() == *key);
        let kind = check.map(|check| check.id.kind());
        let has_timeouts = kind.is_some_and(|it| it.is_test() || it == CheckKind::Hidden);
        if !has_timeouts && key != timeouts::DEFAULT_KEY {
            let message = format!("`[timeouts]` lists `{key}`, which is no test or hidden check");
            let fallback = "write `default`, or the whole ID of a check, such as `spec/NAME`";
            let ids = checks.iter().map(|it| it.id.to_string());
            let remedy = config::suggest(key, ids.filter(|id| id != key), fallback);
            problems.push(Diagnostic::about(&file, message, remedy));
        }
    }

    if problems.is_empty() {
        Ok(())
    } else {
        Err(problems)
    }
}

/// Records in each check the IDs of the invariants that list the check. Fails if an invariant lists
/// an unknown check.
///
/// An invariant is a safety condition that exercise.toml states, with the checks that test it.
fn link_invariants(
    course: &Course,
    exercise: &Exercise,
    checks: &mut [CheckInfo],
) -> Result<(), Vec<Diagnostic>> {
    let file = course.label(&format!("exercises/{}/exercise.toml", exercise.id));

    let mut problems = Vec::new();
    for invariant in &exercise.invariants {
        for id in &invariant.checks {
            if let Some(check) = checks.iter_mut().find(|check| check.id == *id) {
                check.invariants.push(invariant.id.clone());
                continue;
            }

            let name = &invariant.id;
            let message = format!("the invariant `{name}` lists the unknown check `{id}`");

            // The check may be unknown only because `tests.skip` in exercise.toml excludes the
            // test.
            let remedy = if exercise.tests.skip.contains_key(id) {
                config::SKIPPED_REMEDY
            } else {
                "correct its name, or remove it from `checks`"
            };
            problems.push(Diagnostic::about(&file, message, remedy));
        }
    }

    if problems.is_empty() {
        Ok(())
    } else {
        Err(problems)
    }
}
