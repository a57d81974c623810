//! Selects the phrases that a handout publishes.

use super::sources::is_public_source;
use crate::source_texts::{Messages, SourceTexts};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::locale::Phrases;

/// Returns the phrases whose original text the handout has too: in its list of checks, in a source
/// file, or in the compiled judge if `has_judge`. `reduced` has only the handout's checks.
pub(super) fn select(course: &Course, reduced: &Package, has_judge: bool) -> Phrases {
    let exercise = &reduced.exercise;
    let mut phrases = exercise.phrases.clone();
    if phrases.is_empty() {
        return phrases;
    }

    let mut published = SourceTexts::default();
    for (path, bytes) in reduced.suite.publish(&exercise.id) {
        if path.ends_with(".rs") {
            published.add(&String::from_utf8_lossy(&bytes), Messages::None);
        }
    }

    let mut compiled = SourceTexts::default();
    let folder = format!("exercises/{}", exercise.id);
    for (path, source) in course.texts(&folder) {
        let is_judge_source = path.starts_with("judge") || path == "checks.rs";
        if is_public_source(&format!("{folder}/{path}")) {
            published.add(&source, Messages::None);
        } else if has_judge && is_judge_source {
            compiled.add(&source, Messages::None);
        }
    }

    for entries in phrases.values_mut() {
        // An entry that equals its key marks a check's data.
        entries.retain(|original, translation| original != translation);
        entries.retain(|original, _| {
            let mut checks = reduced.checks.iter().chain(&reduced.practice_checks);
            let is_rule = checks.any(|it| it.summary == *original);
            let is_unit = exercise.budgets.iter().any(|it| it.unit_name() == original);
            is_rule || is_unit || published.has(original) || compiled.has_literal(original)
        });
    }
    phrases
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::catalog::Catalog;
    use moulinette_model::language::Language;

    #[test]
    fn a_phrase_is_published_only_with_its_original() {
        let mut course = moulinette_course::testing::built_in_course();
        let mut catalog = Catalog::read(&course, &["ex21".parse().unwrap()]).unwrap();
        let (_, mut package) = catalog.packages.pop_first().unwrap();

        package.checks[0].summary = "a listed rule".to_owned();
        for (path, source) in [
            ("exercises/ex21/driver/more.rs", "\"of the driver\""),
            (
                "exercises/ex21/judge/more.rs",
                "/// an omitted rule\n\"of the judge\"",
            ),
            ("reference/ex21/tests/secret.rs", "\"of a secret test\""),
        ] {
            course.insert(path.to_owned(), source.to_owned());
        }
        let texts = [
            "a listed rule",
            "of the driver",
            "of the judge",
            "an omitted rule",
            "of a secret test",
        ];
        let entries = texts.map(|text| (text.to_owned(), "traduit".to_owned()));
        package.exercise.phrases = [(Language::French, entries.into())].into();

        for (has_judge, expected) in [(false, &texts[..2]), (true, &texts[..3])] {
            let selected = select(&course, &package, has_judge);
            assert_eq!(
                Vec::from_iter(selected[&Language::French].keys().cloned()),
                expected
            );
        }
    }
}
