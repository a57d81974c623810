//! Translates the rules and the failure messages that other processes report as plain text.
//!
//! As with gettext, the original text is the key. A *phrase* is such a text, with variables for the
//! parts that vary. The attributes of the message `runtime-phrases` list the grader's phrases, and
//! `exercises/ID/phrases.LANG.toml` lists the phrases of an exercise.

use std::cell::{Cell, OnceCell};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::OnceLock;

use super::{Language, attributes, current};
use pattern::{Pattern, Role};
pub use syntax::{find_comments, length_without_comments, reads_as_prose, split_requirements};

pub(super) mod pattern;
mod syntax;
#[cfg(test)]
mod tests;

/// The most levels of phrases, comments and lists within each other.
const MAX_DEPTH: usize = 8;

/// The most bytes that are examined for one text. The limit bounds the backtracking on a
/// submission's text.
const MAX_WORK: usize = 100_000;

/// The translations into each language, by original text.
pub type Phrases = BTreeMap<Language, BTreeMap<String, String>>;

/// Returns `text` in the current language, as far as the grader's own phrases cover the text.
pub fn translate_phrase(text: &str) -> String {
    Translator::new(&Phrases::new(), current()).translate(text)
}

/// Returns whether `translation` has exactly the variables of the phrase `original`.
pub fn have_same_variables(original: &str, translation: &str) -> bool {
    Pattern::new(original, translation).is_some()
}

/// Translates into one language, with the phrases of the grader and of one exercise.
pub struct Translator<'p> {
    language: Language,
    entries: Option<&'p BTreeMap<String, String>>,
    /// The parsed `entries` that have braces. Most texts are rules, which need no parsing.
    patterns: OnceCell<Vec<Pattern>>,
    remaining_work: Cell<usize>,
}

impl<'p> Translator<'p> {
    /// Creates a translator into `language` for an exercise that has these `phrases`.
    pub fn new(phrases: &'p Phrases, language: Language) -> Self {
        Self {
            language,
            entries: phrases.get(&language),
            patterns: OnceCell::new(),
            remaining_work: Cell::new(0),
        }
    }

    /// Translates each line of `text` that is a phrase or a list of phrases, and each comment that
    /// is a phrase. Values, unknown prose and a prefix such as `R4: ` stay as they are.
    pub fn translate(&self, text: &str) -> String {
        let (prefix, text) = split_requirements(text);
        if let Some(translation) = self.look_up(text) {
            return format!("{prefix}{translation}");
        }
        prefix.to_owned() + &self.map_lines(text, Self::translate_part)
    }

    /// Translates only the comments of `code`.
    pub fn translate_code(&self, code: &str) -> String {
        self.map_lines(code, Self::translate_comments)
    }

    fn map_lines(&self, text: &str, translate: fn(&Self, &str, usize) -> Option<String>) -> String {
        if self.language == Language::English && self.entries.is_none() {
            return text.to_owned();
        }

        self.remaining_work.set(MAX_WORK);
        let translate_line =
            |line: &str| translate(self, line, MAX_DEPTH).unwrap_or_else(|| line.to_owned());

        // The further lines of a panic belong to the submission's message.
        if text.starts_with("panicked: ") {
            return translate_line(text);
        }
        Vec::from_iter(text.split('\n').map(translate_line)).join("\n")
    }

    fn look_up(&self, text: &str) -> Option<&String> {
        self.entries?.get(text)
    }

    /// Counts the work of examining `text`. Returns `None` if the limit does not allow that work.
    fn charge(&self, text: &str) -> Option<()> {
        let remaining = self.remaining_work.get().checked_sub(text.len() + 1)?;
        self.remaining_work.set(remaining);
        Some(())
    }

    /// Translates a line or a part of a line. Returns `None` if no phrase applies.
    fn translate_part(&self, text: &str, depth: usize) -> Option<String> {
        let depth = depth.checked_sub(1)?;
        if !text.contains(char::is_alphabetic) {
            return None;
        }
        self.charge(text)?;

        self.look_up(text)
            .cloned()
            .or_else(|| self.translate_by_pattern(text, depth))
            .or_else(|| self.translate_expectation(text))
            .or_else(|| self.translate_list(text, "; ", depth))
            .or_else(|| self.translate_list(text, ", ", depth))
            .or_else(|| self.translate_commented(text, depth))
            .or_else(|| self.translate_comments(text, depth))
    }

    fn translate_by_pattern(&self, text: &str, depth: usize) -> Option<String> {
        let own = self.patterns.get_or_init(|| {
            let entries = self.entries.into_iter().flatten();
            entries
                .filter(|(original, _)| original.contains(['{', '}']))
                .filter_map(|(original, translation)| Pattern::new(original, translation))
                .collect()
        });

        let all = own.iter().chain(runtime_patterns(self.language));
        let mut candidates = Vec::from_iter(all.filter(|it| it.original.may_match(text)));
        candidates.sort_by_key(|it| Reverse(it.original.fixed_length()));

        candidates.into_iter().find_map(|pattern| {
            let rest = text.strip_prefix(&pattern.original.start)?;
            let values = self.capture(pattern, 0, rest, depth)?;
            Some(pattern.fill(&values, self.language))
        })
    }

    /// Matches `text` with the end of `pattern`, from the variable at `index`. Returns the
    /// translated values of these variables.
    fn capture(
        &self,
        pattern: &Pattern,
        index: usize,
        text: &str,
        depth: usize,
    ) -> Option<Vec<String>> {
        let variables = &pattern.original.variables;
        let Some(variable) = variables.get(index) else {
            return text.is_empty().then(Vec::new);
        };
        let is_last = index + 1 == variables.len();
        let starts_phrase = index == 0 && pattern.original.start.is_empty();
        self.charge(text)?;

        let ends = if is_last {
            vec![text.strip_suffix(&variable.following)?.len()]
        } else {
            Vec::from_iter(text.match_indices(&variable.following).map(|(end, _)| end))
        };
        for end in ends {
            let value = &text[..end];
            self.charge(value)?;

            // The fixed text of a phrase must not match inside a value, such as a string.
            let is_delimited = !starts_phrase && (is_last || variable.role == Role::Quotation);
            if !is_delimited && !syntax::is_whole_value(value) {
                continue;
            }

            let rest = &text[end + variable.following.len()..];
            let Some(mut values) = self.capture(pattern, index + 1, rest, depth) else {
                continue;
            };
            let translation = match variable.role {
                Role::Count => None,
                Role::Quotation => self.translate_expectation(value),
                Role::Phrase | Role::Value => self.translate_part(value, depth),
            };

            // A phrase such as `{a} or {b}` must not change one word of an unknown sentence.
            let may_stay = match variable.role {
                Role::Count => value.parse::<u64>().is_ok(),
                Role::Phrase => value.is_empty(),
                Role::Value => !starts_phrase || !reads_as_prose(value),
                Role::Quotation => true,
            };
            if translation.is_some() || may_stay {
                values.insert(0, translation.unwrap_or_else(|| value.to_owned()));
                return Some(values);
            }
        }
        None
    }

    /// Translates the exercise's message of an `expect`, which `: ` and an error may follow.
    fn translate_expectation(&self, text: &str) -> Option<String> {
        let (message, error) = text.split_at(text.find(": ").unwrap_or(text.len()));

        // A single word could as well come from the submission.
        let translation = self.look_up(message).filter(|_| message.contains(' '))?;
        Some(format!("{translation}{error}"))
    }

    /// Translates a list of phrases and values, such as the responses of a folded loop.
    fn translate_list(&self, text: &str, separator: &str, depth: usize) -> Option<String> {
        let items = syntax::split_list(text, separator);
        if items.len() < 2 {
            return None;
        }

        let mut translated = Vec::new();
        for item in items {
            match self.translate_part(item, depth) {
                Some(translation) => translated.push(translation),
                None if reads_as_prose(item) => return None,
                None => translated.push(item.to_owned()),
            }
        }
        Some(translated.join(separator)).filter(|list| list != text)
    }

    /// Translates a phrase that a comment follows, as in `nobody /* 8 times */`.
    fn translate_commented(&self, text: &str, depth: usize) -> Option<String> {
        let first_comment = find_comments(text).into_iter().next()?;
        let phrase = text[..first_comment.start].trim_end_matches([' ', '/', '*']);
        let rest = &text[phrase.len()..];

        let translation = self.translate_part(phrase, depth)?;
        let comments = self.translate_comments(rest, depth);
        Some(translation + comments.as_deref().unwrap_or(rest))
    }

    fn translate_comments(&self, code: &str, depth: usize) -> Option<String> {
        let mut translated = code.to_owned();
        for range in find_comments(code).into_iter().rev() {
            if let Some(translation) = self.translate_part(&code[range.clone()], depth) {
                translated.replace_range(range, &translation);
            }
        }
        (translated != code).then_some(translated)
    }
}

/// Returns the grader's phrases with their translations into `language`.
fn runtime_patterns(language: Language) -> &'static [Pattern] {
    static PATTERNS: [OnceLock<Vec<Pattern>>; Language::ALL.len()] = [const { OnceLock::new() }; _];

    PATTERNS[language as usize].get_or_init(|| {
        let list = |it| {
            [
                attributes("runtime-phrases", it),
                attributes("file-phrases", it),
                attributes("left-out-phrases", it),
                attributes("sandbox-phrases", it),
            ]
            .concat()
        };
        std::iter::zip(list(Language::English), list(language))
            .filter_map(|(original, translation)| Pattern::new(&original, &translation))
            .collect()
    })
}
