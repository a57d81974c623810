//! Counts the passed checks of each requirement and of each concept, and lists the invariants whose
//! critical checks did not pass. Reports show these figures, but no mark depends on them.

use std::collections::{BTreeMap, BTreeSet};

use crate::scorecard::{
    CheckScore, ConceptScore, ExerciseScore, InvariantScore, RequirementScore, State,
};
use moulinette_model::check::CheckInfo;
use moulinette_model::concepts::Concepts;
use moulinette_model::exercise::Exercise;
use moulinette_model::language::Text;
use moulinette_model::verdict::Verdict;

/// Counts the passed `checks` of each requirement of `exercise`, and returns the counts with the
/// requirement's wording, for the scorecard. `declared` has the course's description of the same
/// checks.
///
/// A requirement without checks is left out. A requirement's hint is included only if the
/// requirement is not met.
pub(crate) fn count_by_requirement(
    exercise: &Exercise,
    declared: &[CheckInfo],
    checks: &[CheckScore],
) -> Vec<RequirementScore> {
    let mut scores = Vec::new();
    for requirement in &exercise.requirements {
        let mut passed = 0;
        let mut total = 0;
        let mut compiles = true;
        for check in checks {
            if check.requirements.contains(&requirement.id) {
                total += 1;
                passed += u32::from(check.verdict.is_pass());
                compiles &= check.verdict != Verdict::NotCompiled;
            }
        }
        if total == 0 {
            continue;
        }

        // Some requirements only list functions that the checks call, and no check tests them. Such
        // a requirement is met as soon as its checks compile.
        let only_lists_api = declared
            .iter()
            .any(|check| check.api_requirements.contains(&requirement.id));
        let is_met = if only_lists_api {
            compiles
        } else {
            passed == total
        };

        let text = Text::from_fn(|language| requirement.summary(language));
        let hint = match &requirement.hint {
            Some(hint) if !is_met => hint.with_joined_lines(),
            _ => Text::default(),
        };
        scores.push(RequirementScore {
            id: requirement.id.clone(),
            text: text.default_wording().to_owned(),
            text_translations: text.translations(),
            only_lists_api,
            hint: hint.default_wording().to_owned(),
            hint_translations: hint.translations(),
            builds_on: requirement.builds_on.clone(),
            concepts: requirement.concepts.clone(),
            passed,
            total,
        });
    }
    scores
}

/// Lists each invariant of `exercise` that has a critical check which did not pass, together with
/// those checks.
pub(crate) fn list_invariants(exercise: &Exercise, checks: &[CheckScore]) -> Vec<InvariantScore> {
    let mut scores = Vec::new();
    for invariant in &exercise.invariants {
        let mut open = Vec::new();
        for check in checks {
            if check.triggers_cap() && invariant.checks.contains(&check.id) {
                open.push(check.id.clone());
            }
        }
        if open.is_empty() {
            continue;
        }

        let text = invariant.text.with_joined_lines();
        scores.push(InvariantScore {
            id: invariant.id.clone(),
            text: text.default_wording().to_owned(),
            text_translations: text.translations(),
            checks: open,
        });
    }
    scores
}

/// Returns the number of passed checks and of all checks for each concept, by the concept's code.
/// Unfinished exercises are skipped. `known` has the course's concepts, which give the titles.
pub(crate) fn count_by_concept(
    exercises: &[ExerciseScore],
    known: &Concepts,
) -> BTreeMap<String, ConceptScore> {
    let mut scores = BTreeMap::new();
    for exercise in exercises {
        if exercise.state == State::Unfinished {
            continue;
        }
        for check in &exercise.checks {
            for concept in concepts_of(check, exercise) {
                let score = scores
                    .entry(concept.clone())
                    .or_insert_with(|| empty_score(concept, known));
                score.total += 1;
                score.passed += u32::from(check.verdict == Verdict::Passed);
            }
        }
    }
    scores
}

/// Returns the concepts of the requirements that `check` tests, each once.
fn concepts_of<'a>(check: &CheckScore, exercise: &'a ExerciseScore) -> BTreeSet<&'a String> {
    let mut concepts = BTreeSet::new();
    for requirement in &exercise.requirements {
        if check.requirements.contains(&requirement.id) {
            concepts.extend(&requirement.concepts);
        }
    }
    concepts
}

/// Returns a score of 0 out of 0 checks for the concept `id`, with the concept's title if `known`
/// has the concept.
fn empty_score(id: &str, known: &Concepts) -> ConceptScore {
    let Some(concept) = known.get(id) else {
        return ConceptScore::default();
    };
    ConceptScore {
        title: concept.title.default_wording().to_owned(),
        title_translations: concept.title.translations(),
        ..ConceptScore::default()
    }
}

#[cfg(test)]
mod tests {
    use moulinette_model::exercise::{Invariant, Requirement};

    use super::*;
    use crate::testing::{check_id, criterion, subject};

    #[test]
    fn a_list_of_items_gets_its_hint_only_if_a_check_does_not_compile() {
        let mut subject = subject("ring", vec![criterion("all", 100.0, &["hidden/a"])]);
        subject.exercise.requirements.push(Requirement {
            id: "R2".to_owned(),
            hint: Some("Add it.".into()),
            ..Requirement::default()
        });
        subject.checks[0].requirements.push("R2".to_owned());
        subject.checks[0].api_requirements.push("R2".to_owned());

        for (verdict, hint) in [(Verdict::Failed, ""), (Verdict::NotCompiled, "Add it.")] {
            let checks = crate::checks::list(&subject.graded(verdict, &[], Vec::new()));
            let scores = count_by_requirement(&subject.exercise, &subject.checks, &checks);
            assert!(scores[1].only_lists_api && !scores[0].only_lists_api);
            assert_eq!(scores[1].hint, hint);
        }
    }

    #[test]
    fn an_invariant_is_listed_only_for_a_critical_failure() {
        let mut subject = subject("ring", vec![criterion("all", 100.0, &["hidden/a"])]);
        subject.exercise.invariants.push(Invariant {
            id: "I1".to_owned(),
            text: "Nothing is lost.".into(),
            checks: vec![check_id("hidden/a")],
        });
        let count = |verdict, is_critical| {
            let mut checks = crate::checks::list(&subject.graded(verdict, &[], Vec::new()));
            checks[0].critical = is_critical;
            list_invariants(&subject.exercise, &checks).len()
        };

        assert_eq!(count(Verdict::Failed, true), 1);
        assert_eq!(count(Verdict::Failed, false), 0);
        assert_eq!(count(Verdict::Passed, true), 0);
    }
}
