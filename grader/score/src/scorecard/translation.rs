//! Shows the course's text in a scorecard in another language.

use std::borrow::Cow;

use super::Scorecard;
use moulinette_model::language::{Language, Translations};

impl Scorecard {
    /// Returns the scorecard with the course's text in `language`, for rendering only.
    pub fn in_language(&self, language: Language) -> Cow<'_, Self> {
        if language == Language::English {
            return Cow::Borrowed(self);
        }

        let mut card = self.clone();
        card.translate(language);
        Cow::Owned(card)
    }

    /// Replaces each text from the course with its translation into `language`, if it has one.
    fn translate(&mut self, language: Language) {
        let translate = |text: &mut String, translations: &Translations| {
            if let Some(translation) = translations.get(&language) {
                text.clone_from(translation);
            }
        };

        for exercise in &mut self.exercises {
            translate(&mut exercise.title, &exercise.title_translations);
            for criterion in &mut exercise.criteria {
                translate(&mut criterion.title, &criterion.title_translations);
            }
            for requirement in &mut exercise.requirements {
                translate(&mut requirement.text, &requirement.text_translations);
                translate(&mut requirement.hint, &requirement.hint_translations);
            }
            for invariant in &mut exercise.invariants {
                translate(&mut invariant.text, &invariant.text_translations);
            }
            if let Some(completion) = &mut exercise.missing_completion {
                translate(&mut completion.text, &completion.text_translations);
            }
            for voided in &mut exercise.voided {
                translate(&mut voided.reason, &voided.reason_translations);
            }
        }
        for concept in self.concepts.values_mut() {
            translate(&mut concept.title, &concept.title_translations);
        }

        // While the results of hidden checks are withheld, students get the nested scorecard
        // `before_due` instead.
        if let Some(card) = &mut self.before_due {
            card.translate(language);
        }
    }
}
