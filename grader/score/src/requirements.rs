//! Counts the passed checks of each requirement and of each concept. No mark depends on these.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_model::concepts::Concepts;
use moulinette_model::exercise::Exercise;
use moulinette_model::language::Text;
use moulinette_model::scorecard::{
    CheckScore, ConceptScore, ExerciseScore, RequirementScore, State,
};
use moulinette_model::verdict::Verdict;

/// Counts the passed `checks` of each requirement of `exercise`. A requirement without checks is
/// left out, and only one that is not met gets its hint.
pub(crate) fn count_by_requirement(
    exercise: &Exercise,
    checks: &[CheckScore],
) -> Vec<RequirementScore> {
    let mut scores = Vec::new();
    for requirement in &exercise.requirements {
        let mut passed = 0;
        let mut total = 0;
        for check in checks {
            if check.requirements.contains(&requirement.id) {
                total += 1;
                passed += u32::from(check.verdict.earns());
            }
        }
        if total == 0 {
            continue;
        }

        // A `Text` has one version for each language. `base` is the main version, and `unwrapped`
        // joins lines that were wrapped in the source file.
        let text = Text::from_fn(|language| requirement.summary(language));
        let hint = match &requirement.hint {
            Some(hint) if passed < total => hint.unwrapped(),
            _ => Text::default(),
        };
        scores.push(RequirementScore {
            id: requirement.id.clone(),
            text: text.base().to_owned(),
            text_translations: text.translations(),
            hint: hint.base().to_owned(),
            hint_translations: hint.translations(),
            concepts: requirement.concepts.clone(),
            passed,
            total,
        });
    }
    scores
}

/// Counts the passed checks of each concept, skipping unfinished exercises. `known` gives the
/// titles.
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

/// Returns a score of 0 out of 0, with the concept's title if it is `known`.
fn empty_score(id: &str, known: &Concepts) -> ConceptScore {
    let Some(concept) = known.get(id) else {
        return ConceptScore::default();
    };
    ConceptScore {
        title: concept.title.base().to_owned(),
        title_translations: concept.title.translations(),
        ..ConceptScore::default()
    }
}
