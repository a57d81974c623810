//! Checks of the texts.

use ex20_protocol::{Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use std::collections::BTreeSet;

/// Checks that the texts of the fallacies, or of the reasons, are distinct and not blank.
fn has_distinct_texts(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let (Response::fallacies(texts) | Response::reasons(texts)) = response else {
            continue;
        };

        let mut earlier_texts = BTreeSet::new();
        for text in texts {
            ensure!(
                !text.trim().is_empty(),
                Violation::new(at, "a non-empty text", format!("{text:?}"))
            );

            let is_new = earlier_texts.insert(text.trim());
            ensure!(
                is_new,
                Violation::new(at, "distinct texts", format!("{text:?} appears twice"))
            );
        }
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
