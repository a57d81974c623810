//! Checks that the translation of a starter covers its comments, and changes nothing else.

use std::collections::BTreeSet;

use super::tokens;
use crate::verify::Problem;
use moulinette_course::Course;
use moulinette_course::starters::translation::{self, Translation, comments};
use moulinette_model::language::Language;

/// Checks the translation of the comments of exercise `id`'s starter into `language`. The course
/// keeps these translations in a separate TOML file.
///
/// Returns a problem for each comment that lacks a translation, for each file whose code the
/// translation changes, and for each translation of a comment that no longer exists.
///
/// If the file of translations is needed but missing, returns a single problem that proposes a text
/// for the file.
pub(super) fn check(course: &Course, id: &str, language: Language) -> Vec<Problem> {
    let translation_path = translation::path(id, language);
    let translation = match Translation::read(course, id, language) {
        Ok(translation) => translation,
        Err(error) => return vec![Problem::new(translation_path, error)],
    };
    let mut checker = Checker {
        folder: format!("templates/{id}"),
        language,
        translation,
        translation_path,
        seen_comments: BTreeSet::new(),
        proposed_file: String::new(),
        problems: Vec::new(),
    };

    for (path, original) in course.texts(&checker.folder) {
        // This also appends the untranslated comments to `checker.proposed_file`.
        checker.find_untranslated(&path, &original);
        checker.compare_code(&path, &original);
    }

    let is_missing = course.bytes(&checker.translation_path).is_none();
    if is_missing && !checker.proposed_file.is_empty() {
        let message = format!(
            "is missing; create it from this text, and translate the strings:\n{}",
            checker.proposed_file
        );
        return vec![Problem::new(checker.translation_path, message)];
    }

    // Report the translations of comments that no longer exist.
    checker.find_stale();
    checker.problems
}

/// Compares the files of a starter with one translation.
struct Checker {
    /// The starter's folder in the course.
    folder: String,
    language: Language,
    translation: Translation,
    translation_path: String,
    /// The file path and the key of each comment that was found so far. The key identifies the
    /// comment in the file of translations.
    seen_comments: BTreeSet<(String, String)>,
    /// TOML text with a line for each comment that lacks a translation. The lines hold the
    /// untranslated comments, for the author to translate.
    proposed_file: String,
    problems: Vec<Problem>,
}

impl Checker {
    /// Reports the comments that lack a translation in one file of the starter. `path` is the
    /// file's path, and `original` is its text.
    ///
    /// Also adds these comments to `self.proposed_file`, the TOML text that the author is offered
    /// as a start if the file of translations is missing.
    fn find_untranslated(&mut self, path: &str, original: &str) {
        let mut missing_entries = String::new();

        for comment in comments::find(path, original) {
            // The file of translations has a line `key = "text"` for each comment, called an entry
            // here. Comments with the same key share one entry, so only the first such comment
            // needs an entry. A blank comment needs none.
            let is_first = self
                .seen_comments
                .insert((path.to_owned(), comment.key.clone()));
            let needs_entry = is_first && !comment.text.trim().is_empty();
            if !needs_entry || self.translation.get(path, &comment.key).is_some() {
                continue;
            }

            let entry = format!("{} = {}", comment.key, toml::Value::from(comment.text));
            let location = format!("{}/{path}:{}", self.folder, comment.lines.start + 1);
            let message = format!(
                "has no `{}` version; translate this in [{path:?}] of {}: {entry}",
                self.language, self.translation_path
            );
            self.problems.push(Problem::new(location, message));
            missing_entries += &format!("{entry}\n");
        }

        if !missing_entries.is_empty() {
            self.proposed_file += &format!("\n[{path:?}]\n{missing_entries}");
        }
    }

    /// Reports a translation that changes the code of the file `path`. That can happen because a
    /// line inside a string can look like a comment.
    fn compare_code(&mut self, path: &str, original: &str) {
        let translated = self.translation.apply(path, original);
        let expected = tokens::of_file(path, original);
        let actual = tokens::of_file(path, &translated);

        if let Some(detail) = tokens::first_difference(&expected, &actual) {
            let message = format!("changes the code of `{path}`: {detail}");
            self.problems
                .push(Problem::new(&self.translation_path, message));
        }
    }

    /// Reports each translation of a comment that the starter no longer has.
    fn find_stale(&mut self) {
        for (path, key, line) in self.translation.entries() {
            if !self
                .seen_comments
                .contains(&(path.to_owned(), key.to_owned()))
            {
                let location = format!("{}:{line}", self.translation_path);
                let message = format!(
                    "`{key}` is stale: `{path}` no longer has that comment; update or remove it"
                );
                self.problems.push(Problem::new(location, message));
            }
        }
    }
}
