//! The translated comments of a starter, from `templates/LANG/exNN.toml`.
//!
//! The file has a table for each file of the starter, and a string for each comment:
//!
//! ```toml
//! ["src/lib.rs"]
//! tick-3fa2c1 = "Enregistre un événement local."
//! ```
//!
//! A [key](comments::Comment::key) depends on the words of the original. So a comment that was
//! edited appears in the original language, never in an outdated translation.

use std::collections::BTreeMap;

use toml::Spanned;

use crate::Course;
use moulinette_model::language::Language;

pub mod comments;

/// The translated comments of one starter in one language.
#[derive(Debug)]
pub struct Translation {
    /// The text of the translation's TOML file.
    source: String,
    /// The translated comments, by the path of the starter's file, then by the comment's key, such
    /// as `tick-3fa2c1`.
    files: BTreeMap<String, BTreeMap<String, Spanned<String>>>,
}

/// The error for a translation file that is not TOML with tables of strings.
#[derive(Debug, thiserror::Error)]
#[error("`{path}` is invalid: {error}")]
pub struct TranslationError {
    path: String,
    error: Box<toml::de::Error>,
}

/// Returns the path in the course of the translation of an exercise's starter.
pub fn path(exercise: &str, language: Language) -> String {
    format!("templates/{language}/{exercise}.toml")
}

impl Translation {
    /// Reads the translation of an exercise's starter into `language`. If the course has no such
    /// file, the translation is empty.
    pub fn read(
        course: &Course,
        exercise: &str,
        language: Language,
    ) -> Result<Self, TranslationError> {
        let path = path(exercise, language);
        let source = course.text(&path).unwrap_or_default().into_owned();
        let files = toml::from_str(&source).map_err(|error| TranslationError {
            path: course.label(&path),
            error: Box::new(error),
        })?;
        Ok(Self { source, files })
    }

    /// Returns the translation of the comment with this `key` in the starter's file `path`, unless
    /// the translation is missing or blank.
    pub fn get(&self, path: &str, key: &str) -> Option<&str> {
        let text = self.files.get(path)?.get(key)?.get_ref();
        (!text.trim().is_empty()).then_some(text)
    }

    /// Returns three values for each translated comment: the path of the starter's file, the
    /// comment's key, and the 1-based line of the entry in the translation's file.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &str, usize)> {
        let mut entries = Vec::new();
        for (path, texts) in &self.files {
            for (key, text) in texts {
                let line = self.source[..text.span().start].matches('\n').count() + 1;
                entries.push((path.as_str(), key.as_str(), line));
            }
        }
        entries.into_iter()
    }

    /// Returns the text of the starter's file `path`, with the comments that have a translation
    /// replaced.
    pub fn apply(&self, path: &str, original: &str) -> String {
        let lines: Vec<_> = original.split_inclusive('\n').collect();

        let mut translated = String::new();
        let mut next_line = 0;
        for comment in comments::find(path, original) {
            if let Some(text) = self.get(path, &comment.key) {
                translated += &lines[next_line..comment.lines.start].concat();
                translated += &comment.render(text);
                next_line = comment.lines.end;
            }
        }
        translated + &lines[next_line..].concat()
    }

    /// Translates a starter, given as texts by path.
    pub fn apply_all(&self, mut starter: BTreeMap<String, String>) -> BTreeMap<String, String> {
        for (path, text) in &mut starter {
            *text = self.apply(path, text);
        }
        starter
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(source: &str) -> Result<Translation, TranslationError> {
        let mut course = crate::testing::built_in_course();
        course.insert(path("lists", Language::French), source.to_owned());
        Translation::read(&course, "lists", Language::French)
    }

    #[test]
    fn only_comments_with_a_current_translation_are_replaced() {
        let original = "/// One\nfn f() {\n    // Two\n}";
        let key = &comments::find("lib.rs", original)[1].key;
        let translation = read(&format!("[\"lib.rs\"]\n{key} = '''\nDeux\nlignes'''")).unwrap();

        assert_eq!(
            translation.apply("lib.rs", original),
            "/// One\nfn f() {\n    // Deux\n    // lignes\n}"
        );
        assert_eq!(
            Vec::from_iter(translation.entries()),
            [("lib.rs", key.as_str(), 2)]
        );
        assert_eq!(translation.apply("main.rs", original), original);

        let edited = original.replace("Two", "Three");
        assert_eq!(translation.apply("lib.rs", &edited), edited);
    }

    #[test]
    fn an_invalid_translation_is_an_error() {
        let error = read("[\"lib.rs\"]\nkey = 1").unwrap_err().to_string();
        assert!(
            error.contains("templates/fr/lists.toml") && error.contains("line 2"),
            "{error}"
        );
    }
}
