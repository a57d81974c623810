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

/// Returns whether the failure of `check` may follow from another failure: its requirement builds on
/// a requirement that written code does not meet.
pub(super) fn awaits_requirement(exercise: &ExerciseScore, check: &CheckScore) -> bool {
    let tested = possible_requirements(exercise, check);
    let awaits_other = |requirement: &&RequirementScore| {
        let others = exercise
            .open()
            .filter(|it| !it.requirements.contains(&requirement.id) && !lacks_code(exercise, it));
        let mut unmet = others.filter_map(|it| it.requirements.first());
        unmet.any(|id| requirement.builds_on.contains(id))
    };
    tested.iter().any(awaits_other)
}

/// Returns whether the judge named `requirement` as the violated rule, as in `R2: keys are
/// sorted`.
fn is_named_by_rule(requirement: &RequirementScore, check: &CheckScore) -> bool {
    let rule = check.reason.as_ref().and_then(|it| it.rule.as_deref());
    let label = rule.and_then(|rule| rule.split_once(':'));
    label.is_some_and(|(id, _)| id == requirement.id)
}
