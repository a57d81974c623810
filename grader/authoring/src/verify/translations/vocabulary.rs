//! Recognises a text that an author has written directly in the language of a translation.
//!
//! The exercise's own translations serve as the dictionary, so no list of words is needed.

use std::collections::BTreeSet;

use crate::statement;
use moulinette_course::Course;
use moulinette_model::exercise::Exercise;
use moulinette_model::language::Language;

/// The words of an exercise's original texts, and those of their translations into one language.
#[derive(Default)]
pub(super) struct Vocabulary {
    original: BTreeSet<String>,
    translated: BTreeSet<String>,
}

impl Vocabulary {
    /// Collects the words of the statement and of the phrases of `exercise`.
    pub(super) fn of(course: &Course, exercise: &Exercise, language: Language) -> Self {
        let mut vocabulary = Self::default();

        let read = |path: &str| course.text(path).unwrap_or_default();
        let original = read(&format!("exercises/{}/statement.md", exercise.id));
        let translated = read(&statement::translation_path(&exercise.id, language));
        vocabulary.add(&original, &translated);

        for (original, translated) in exercise.phrases.get(&language).into_iter().flatten() {
            vocabulary.add(original, translated);
        }
        vocabulary
    }

    fn add(&mut self, original: &str, translated: &str) {
        self.original.extend(words(original));
        self.translated.extend(words(translated));
    }

    /// Returns whether the translations have more of the words of `text` than the originals have.
    pub(super) fn is_translated(&self, text: &str) -> bool {
        let count = |known: &BTreeSet<String>| words(text).filter(|it| known.contains(it)).count();
        count(&self.translated) > count(&self.original)
    }
}

/// Returns the words of `text` in lower case, without the code between backticks.
fn words(text: &str) -> impl Iterator<Item = String> {
    let prose = text.split('`').step_by(2);
    let words = prose.flat_map(|part| part.split(|it: char| !it.is_alphabetic()));
    words.filter(|word| !word.is_empty()).map(str::to_lowercase)
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::testing::{built_in_catalog, built_in_course};

    /// Hides each rule of the built-in course in turn, as if an author had just written the rule.
    #[test]
    fn new_rules_in_french_are_told_from_new_rules_in_english() {
        let course = built_in_course();
        let mut total = 0;
        let mut taken_for_english = Vec::new();

        for package in built_in_catalog().packages.into_values() {
            for check in package.checks.iter().step_by(8) {
                let mut exercise = package.exercise.clone();
                let entries = exercise.phrases.entry(Language::French).or_default();
                let Some(french) = entries.remove(&check.summary) else {
                    continue;
                };

                let vocabulary = Vocabulary::of(&course, &exercise, Language::French);
                assert!(
                    !vocabulary.is_translated(&check.summary),
                    "{}",
                    check.summary
                );
                total += 1;
                if !vocabulary.is_translated(&french) {
                    taken_for_english.push(french);
                }
            }
        }

        assert!(total > 100, "{total}");

        // A rule of one or two words may give no clue. `verify` then asks for a translation.
        assert!(
            taken_for_english.len() * 50 < total,
            "{taken_for_english:?}"
        );
    }
}
