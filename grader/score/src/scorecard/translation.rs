//! Shows the course's text in a scorecard in another language.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::{CheckScore, Scorecard};
use moulinette_model::exercise::Exercise;
use moulinette_model::language::{Language, Translations};
use moulinette_model::locale::{Phrases, TextKind, TextVisitor, Translator};
use moulinette_model::verdict::Verdict;

impl Scorecard {
    /// Returns the scorecard with the course's text in `language`, for rendering only.
    pub fn in_language(&self, language: Language) -> Cow<'_, Self> {
        let mut checks = self.exercises.iter().flat_map(|exercise| &exercise.checks);
        let has_translated_checks = checks.any(|it| it.translations.contains_key(&language));
        if language == Language::English && !has_translated_checks {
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

        let no_phrases = Phrases::new();
        let translator = Translator::new(&no_phrases, language);

        for exercise in &mut self.exercises {
            translate(&mut exercise.title, &exercise.title_translations);
            translate(&mut exercise.notation, &exercise.notation_translations);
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

                // The cause may be one of the grader's own errors, after the name of a file.
                if let Some((file, error)) = completion.cause.split_once(": ") {
                    completion.cause = format!("{file}: {}", translator.translate(error));
                }
            }
            for voided in &mut exercise.voided {
                translate(&mut voided.reason, &voided.reason_translations);
            }

            // Only the compiler's errors are rendered.
            for error in exercise
                .errors
                .iter_mut()
                .filter(|it| it.rendered.is_empty())
            {
                error.message = translator.translate(&error.message);
            }

            let mut timing = self.timing.exercises.get_mut(&exercise.id);
            let voided = exercise.voided.iter_mut().map(|voided| &mut voided.check);
            for check in exercise.checks.iter_mut().chain(voided) {
                let check_timing = timing.as_mut().and_then(|it| it.checks.get_mut(&check.id));
                let measurement = check_timing.and_then(|it| it.measurement.as_mut());
                check.translate(language, &translator, measurement.map(|it| &mut it.unit));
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

impl CheckScore {
    /// Stores in each of `checks` the translations of its texts that need the phrases of `exercise`.
    pub(crate) fn store_translations(checks: &mut [Self], exercise: &Exercise) {
        let no_phrases = Phrases::new();
        for &language in exercise.phrases.keys() {
            let with_course = Translator::new(&exercise.phrases, language);
            let without_course = Translator::new(&no_phrases, language);
            let translate = |text: &str, kind: TextKind| {
                let translation = kind.translate(text, &with_course);
                let needs_course =
                    translation != text && translation != kind.translate(text, &without_course);
                needs_course.then_some(translation)
            };

            // The steps of counterexamples repeat, and translating is the slowest part of scoring.
            let mut known = BTreeMap::new();
            for check in &mut *checks {
                let budget = exercise.budgets.iter().find(|it| it.check_id() == check.id);
                let mut unit = budget.and_then(|it| it.unit.clone());

                let mut entries = BTreeMap::new();
                check.visit_texts(unit.as_mut(), &mut |text, kind| {
                    let entry = known.entry((kind, text.clone()));
                    if let Some(translation) = entry.or_insert_with(|| translate(text, kind)) {
                        entries.insert(text.clone(), translation.clone());
                    }
                });
                if !entries.is_empty() {
                    check.translations.insert(language, entries);
                }
            }
        }
    }

    /// Translates each text, and the `unit` of a budget, by its stored translation or else by
    /// `translator`.
    fn translate(
        &mut self,
        language: Language,
        translator: &Translator<'_>,
        unit: Option<&mut String>,
    ) {
        let stored = self.translations.remove(&language).unwrap_or_default();
        self.visit_texts(unit, &mut |text, kind| match stored.get(text.as_str()) {
            Some(translation) => text.clone_from(translation),
            None => *text = kind.translate(text, translator),
        });
    }

    fn visit_texts(&mut self, unit: Option<&mut String>, visit: &mut TextVisitor<'_>) {
        visit(&mut self.summary, TextKind::Prose);
        if let Some(unit) = unit {
            visit(unit, TextKind::Prose);
        }

        // Any other detail repeats the reason, or has the words of the grader or the compiler.
        if self.verdict == Verdict::Inconclusive {
            visit(&mut self.detail, TextKind::Prose);
        }
        if let Some(reason) = &mut self.reason {
            reason.visit_texts(self.id.kind(), visit);
        }
        if let Some(example) = &mut self.counterexample {
            example.visit_texts(visit);
        }
    }
}
