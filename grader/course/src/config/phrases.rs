//! Reads `exercises/ID/phrases.LANG.toml`, which translates the rules and messages of the checks.

use std::collections::BTreeMap;

use crate::Course;
use crate::diagnostic::{Diagnostic, Location};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, Language, Phrases};

/// Returns the path in the course of the phrases of the exercise `id` in `language`.
pub fn path(id: &ExerciseId, language: Language) -> String {
    format!("exercises/{id}/phrases.{language}.toml")
}

/// Returns the phrases of `exercise` in all languages, including the rules of its lints. An entry
/// with an empty translation is left out.
pub(crate) fn read(course: &Course, exercise: &Exercise) -> Result<Phrases, Diagnostic> {
    let mut phrases = Phrases::new();
    for language in Language::ALL {
        let mut entries = read_file(course, &path(&exercise.id, language))?;
        entries.retain(|_, translation| !translation.trim().is_empty());

        if language != Language::English {
            for lint in &exercise.lints {
                entries.insert(lint.rule().text, locale::with(language, || lint.describe()));
            }
        }
        if !entries.is_empty() {
            phrases.insert(language, entries);
        }
    }
    Ok(phrases)
}

fn read_file(course: &Course, path: &str) -> Result<BTreeMap<String, String>, Diagnostic> {
    let text = course.text(path).unwrap_or_default();
    toml::from_str(&text).map_err(|error| Diagnostic {
        file: course.label(path),
        location: error.span().map(|span| Location::of(&text, span)),
        message: error.message().to_owned(),
        remedy: "write each phrase once, as `\"original\" = \"translation\"`".to_owned(),
    })
}
