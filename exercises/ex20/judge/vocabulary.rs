//! Checks of the texts.

use ex20_protocol::{FALLACIES, REASONS, Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use std::collections::BTreeMap;

/// Checks that the texts of the fallacies, or of the reasons, are distinct and not blank.
fn has_distinct_texts(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let (names, texts) = match response {
            Response::fallacies(texts) => (FALLACIES, texts),
            Response::reasons(texts) => (REASONS, texts),
            _ => continue,
        };

        let mut names_by_text = BTreeMap::new();
        for (name, text) in names.iter().zip(texts) {
            ensure!(
                !text.trim().is_empty(),
                Violation::new(at, "a non-empty text", format!("{name} == {text:?}"))
            );

            if let Some(earlier) = names_by_text.insert(text.trim(), name) {
                return Err(Violation::new(at, "distinct texts", format!("{name} == {earlier}")));
            }
        }
    }
    Ok(())
}

/// R2: each function of `Fallacies` returns a non-empty text of its own.
pub fn fallacies_have_distinct_descriptions(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![fallacies()]], has_distinct_texts)
}

/// R1: each constant of `distribution_reasons` is a non-empty text of its own.
pub fn distribution_reasons_have_distinct_descriptions(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![reasons()]], has_distinct_texts)
}
