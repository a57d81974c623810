//! Checks of texts and enumerations.

use crate::judge::system_model::any_failure;
use ex20_protocol::{Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeSet;

/// Counts words. An apostrophe separates them, as in "l'eau".
fn count_words(text: &str) -> usize {
    let is_separator = |character: char| character.is_whitespace() || ['\'', '’'].contains(&character);
    text.split(is_separator).filter(|word| !word.is_empty()).count()
}

/// Checks that the texts of the fallacies, or of the reasons, are long enough and distinct.
fn has_distinct_texts(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        match response {
            Response::fallacies(texts) => check_texts(at, texts, 3, "a sentence of three words or more")?,
            Response::reasons(texts) => check_texts(at, texts, 1, "a non-empty text")?,
            _ => {}
        }
    }
    Ok(())
}

/// Checks that `texts` are distinct and have at least `min_words` words, as `expected` says.
fn check_texts(at: usize, texts: &[String], min_words: usize, expected: &str) -> Result<(), Violation> {
    let mut earlier_texts = BTreeSet::new();
    for text in texts {
        ensure!(
            count_words(text) >= min_words,
            Violation::new(at, expected, format!("{text:?}"))
        );

        let is_new = earlier_texts.insert(text.trim());
        ensure!(
            is_new,
            Violation::new(at, "distinct texts", format!("{text:?} appears twice"))
        );
    }
    Ok(())
}

/// R2: each of the eight fallacies is described by a different sentence.
pub fn fallacies_have_distinct_descriptions(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![fallacies()]], has_distinct_texts)
}

/// R1: each of the five reasons to distribute has a different description.
pub fn distribution_reasons_have_distinct_descriptions(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![reasons()]], has_distinct_texts)
}

/// R1: `DistributedChallenge` has seven variants, and cloning preserves the variant.
pub fn distributed_challenge_has_seven_variants(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![challenges()]], matches_reference)
}

/// R3: a clone of a `FailureMode` has the same nodes and behaviour.
pub fn failure_mode_clone_keeps_its_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = any_failure().prop_map(clone_failure);
    property.cases(32).forall(vec(step, 1..6), matches_reference)
}

/// R1, R3: a `NodeState` equals only itself, and `NetworkError` has four distinct variants.
pub fn node_states_and_network_errors_are_distinct(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![compare_states(), errors()]], matches_reference)
}
