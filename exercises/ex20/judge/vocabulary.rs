//! Texts and enumerations.

use ex20_protocol::{Failure, Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeSet;

/// Counts words. An apostrophe separates them, as in "l'eau".
fn words(text: &str) -> usize {
    let apart = |letter: char| letter.is_whitespace() || ['\'', '’'].contains(&letter);
    text.split(apart).filter(|word| !word.is_empty()).count()
}

/// The property that the texts are distinct and long enough.
fn texts_differ(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, seen) in case.steps() {
        let (Response::fallacies(texts) | Response::reasons(texts)) = seen else {
            continue;
        };
        let (least, what) = match seen {
            Response::fallacies(_) => (3, "a sentence of three words or more"),
            _ => (1, "a non-empty text"),
        };
        if let Some(short) = texts.iter().find(|text| words(text) < least) {
            return Err(Violation::new(at, what, format!("{short:?}")));
        }
        let mut distinct = BTreeSet::new();
        if let Some(repeated) = texts.iter().find(|text| !distinct.insert(text.trim())) {
            return Err(Violation::new(
                at,
                "distinct texts",
                format!("{repeated:?} appears twice"),
            ));
        }
    }
    Ok(())
}

/// R2: each of the eight fallacies is described by a different sentence.
pub fn fallacies_have_distinct_descriptions(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![fallacies()]], texts_differ)
}

/// R1: each of the five reasons to distribute has a different description.
pub fn distribution_reasons_have_distinct_descriptions(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![reasons()]], texts_differ)
}

/// R1: `DistributedChallenge` has seven variants, and cloning preserves the variant.
pub fn distributed_challenge_has_seven_variants(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![challenges()]], matches_reference)
}

pub fn any_failure() -> impl Strategy<Value = Failure> {
    prop_oneof![
        vec(0..6_u16, 0..4).prop_map(Failure::Partial),
        (0..6_u16, 0..4_u8).prop_map(|(node, behavior)| Failure::Byzantine(node, behavior)),
        (0..6_u16).prop_map(Failure::FailStop),
    ]
}

/// R3: a clone of a `FailureMode` has the same nodes and behaviour.
pub fn failure_mode_clone_keeps_its_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(32)
        .forall(vec(any_failure().prop_map(failure), 1..6), matches_reference)
}

/// R1, R3: a `NodeState` equals only itself, and `NetworkError` has four distinct variants.
pub fn node_states_and_network_errors_are_distinct(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![states(), errors()]], matches_reference)
}
