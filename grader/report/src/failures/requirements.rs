//! Finds the requirement that a failure is about. A check may test several requirements, and the
//! order in which the check names them says nothing about the mistake.

use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CheckScore, ExerciseScore, RequirementScore};

use super::lacks_code;

/// Returns the requirements that the outcome of `check` can be about, in the statement's order.
/// These are the requirements that the check tests, narrowed to one if the failure message
/// identifies it.
pub(crate) fn possible_requirements<'c>(
    exercise: &'c ExerciseScore,
    check: &CheckScore,
) -> Vec<&'c RequirementScore> {
    let mut tested: Vec<&RequirementScore> = exercise
        .requirements
        .iter()
        .filter(|requirement| check.requirements.contains(&requirement.id))
        .collect();

    // Some requirements only list items of the API. Code that compiles has met them.
    if check.verdict != Verdict::NotCompiled {
        tested.retain(|requirement| !requirement.only_lists_api);
    }

    // A judge's message may name the violated requirement.
    let named = tested.iter().find(|it| is_named_by_rule(it, check));
    match named {
        Some(requirement) => vec![*requirement],
        None => tested,
    }
}

/// Returns the only requirement that the outcome of `check` can be about, if there is just one.
pub(crate) fn only_candidate<'c>(
    exercise: &'c ExerciseScore,
    check: &CheckScore,
) -> Option<&'c RequirementScore> {
    match possible_requirements(exercise, check).as_slice() {
        [only] => Some(only),
        _ => None,
    }
}

/// Returns the requirements that the failure of `check` is most likely about.
///
/// The [`possible_requirements`] are all the requirements that the failure can be about. If other
/// failed checks show some candidates to be broken, only those candidates are returned. Otherwise
/// all candidates are returned.
///
/// This is only a likelihood, since a submission can have several mistakes.
pub(crate) fn likely_requirements<'c>(
    exercise: &'c ExerciseScore,
    check: &CheckScore,
) -> Vec<&'c RequirementScore> {
    let all = possible_requirements(exercise, check);
    if all.len() < 2 {
        return all;
    }

    // A failed check that can be about only one requirement proves that this requirement is broken.
    let mut broken = Vec::new();
    for other in exercise.open() {
        // A missing item does not explain a wrong answer, nor the reverse.
        let is_decided = !matches!(other.verdict, Verdict::NotRun | Verdict::Inconclusive);
        let is_same_stage =
            (other.verdict == Verdict::NotCompiled) == (check.verdict == Verdict::NotCompiled);
        if is_decided && is_same_stage {
            broken.extend(only_candidate(exercise, other));
        }
    }

    let mut likely = all.clone();
    likely.retain(|requirement| broken.contains(requirement));
    if likely.is_empty() { all } else { likely }
}

/// Returns the failures of written code from which the failure of `check` may follow, because its
/// requirement builds on their requirement.
pub(super) fn list_causes<'c>(
    exercise: &'c ExerciseScore,
    check: &CheckScore,
) -> Vec<&'c CheckScore> {
    let mut causes = Vec::new();
    for requirement in possible_requirements(exercise, check) {
        for other in exercise.open() {
            let subject = other.requirements.first();
            let is_base = subject.is_some_and(|id| requirement.builds_on.contains(id))
                && !other.requirements.contains(&requirement.id);

            if is_base && !lacks_code(exercise, other) && may_explain(exercise, other, check) {
                causes.push(other);
            }
        }
    }
    causes
}

/// Returns whether the failure of `cause` can be serious enough to explain the failure of `check`.
/// In a requirement that has critical checks, only these checks explain another critical failure.
fn may_explain(exercise: &ExerciseScore, cause: &CheckScore, check: &CheckScore) -> bool {
    let mut critical_checks = exercise.checks.iter().filter(|it| it.critical);
    let has_same_subject = |it: &CheckScore| it.requirements.first() == cause.requirements.first();
    !check.critical || cause.critical || !critical_checks.any(has_same_subject)
}

/// Returns whether the judge named `requirement` as the violated rule, as in `R2: keys are
/// sorted`.
fn is_named_by_rule(requirement: &RequirementScore, check: &CheckScore) -> bool {
    let rule = check.reason.as_ref().and_then(|it| it.rule.as_deref());
    let label = rule.and_then(|rule| rule.split_once(':'));
    label.is_some_and(|(id, _)| id == requirement.id)
}
