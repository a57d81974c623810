//! Deserializes a TOML file and reports problems with their line and a remedy.
//!
//! Values are addressed by dotted paths with array indices, such as `criterion.2.points`.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::fmt::Display;
use std::ops::{Range, RangeInclusive};

use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use toml::Spanned;
use toml::de::{DeTable, DeValue, Deserializer};

use super::keys;
use crate::diagnostic::{Diagnostic, Location};
use moulinette_model::language::{Language, Text};

/// Finding the line of a problem scans the file, so the number of problems is bounded.
const MAX_PROBLEMS: usize = 100;

/// A parsed file and the problems found in it so far.
pub struct Source<'a> {
    file: &'a str,
    text: &'a str,
    root: Spanned<DeValue<'a>>,
    /// Only problems need it.
    schema: LazyCell<serde_json::Value>,
    problems: Vec<Diagnostic>,
}

/// Deserializes `text` and passes it to `validate`, which may return `None` after reporting why.
///
/// # Errors
///
/// Returns the problems in file order. Deserialization stops at the first value of a wrong type.
pub fn parse<F: DeserializeOwned + JsonSchema, T>(
    file: &str,
    text: &str,
    validate: impl FnOnce(F, &mut Source<'_>) -> Option<T>,
) -> Result<T, Vec<Diagnostic>> {
    let (table, errors) = DeTable::parse_recoverable(text);
    let root = Spanned::new(table.span(), DeValue::Table(table.get_ref().clone()));
    let mut source = Source {
        file,
        text,
        root,
        schema: LazyCell::new(keys::schema::<F>),
        problems: Vec::new(),
    };
    for error in &errors {
        source.push(
            error.span(),
            error.message(),
            "correct the TOML; strings are quoted, and each key is given once",
        );
    }
    if errors.is_empty() {
        // serde_ignored writes `?` for each `Option` on the path.
        let unknown =
            |path: serde_ignored::Path<'_>| source.unknown_key(&path.to_string().replace("?.", ""));
        match serde_ignored::deserialize(Deserializer::from(table), unknown) {
            Ok(parsed) => {
                if let Some(value) = validate(parsed, &mut source)
                    && source.is_valid()
                {
                    return Ok(value);
                }
            }
            Err(error) => {
                let action = if error.message().starts_with("missing field") {
                    "add the key"
                } else {
                    "correct the value"
                };
                let message = [
                    ("f64", "a number"),
                    ("u64", "a whole number"),
                    ("u32", "a whole number"),
                ]
                .iter()
                .fold(error.message().to_owned(), |message, (rust, plain)| {
                    message.replace(&format!("expected {rust}"), &format!("expected {plain}"))
                });
                source.push(
                    error.span(),
                    message,
                    &format!("{action}; the manual describes every key"),
                );
            }
        }
    }
    source
        .problems
        .sort_by_key(|problem| (problem.location.is_none(), problem.line()));
    Err(source.problems)
}

impl Source<'_> {
    /// Returns whether no problem was reported so far.
    pub fn is_valid(&self) -> bool {
        self.problems.is_empty()
    }

    /// Reports a problem at `path`, or at its closest ancestor that exists in the file.
    pub fn report(&mut self, path: &str, message: impl Display, remedy: &str) {
        self.push(self.span(path), message, remedy);
    }

    /// Returns the value at `path` as it is written.
    pub fn written(&self, path: &str) -> &str {
        self.span(path).map_or("", |span| &self.text[span])
    }

    fn span(&self, path: &str) -> Option<Range<usize>> {
        let values = path.split('.').scan(&self.root, |value, key| {
            *value = match (value.get_ref(), key.parse::<usize>()) {
                (array @ DeValue::Array(_), Ok(index)) => array.get(index)?,
                (table, _) => table.get(key)?,
            };
            Some(value.span())
        });
        values.last()
    }

    /// Requires a single line that is not blank.
    pub fn require_line(&mut self, path: &str, text: &str) {
        if text.trim().is_empty() || text.contains(char::is_control) {
            self.report(
                path,
                "expected one line of text",
                "write a text without line breaks",
            );
        }
    }

    /// Like [`Source::require_line`], for each version of `text`.
    pub fn require_text(&mut self, path: &str, text: &Text) {
        let base = (Language::English, text.base().to_owned());
        for (language, version) in [base].into_iter().chain(text.translations()) {
            self.require_line(&format!("{path}.{language}"), &version);
        }
    }

    /// Requires a number within `range`.
    pub fn require_range<N: PartialOrd + Display + Copy>(
        &mut self,
        path: &str,
        number: N,
        range: RangeInclusive<N>,
    ) {
        if !range.contains(&number) {
            let remedy = format!("write a number from {} to {}", range.start(), range.end());
            self.report(path, format!("`{number}` is out of range"), &remedy);
        }
    }

    /// Requires distinct values in an array. `*` in `path` stands for the index.
    pub fn require_unique<V: Ord>(&mut self, path: &str, values: impl IntoIterator<Item = V>) {
        let mut seen = BTreeSet::new();
        for (index, value) in values.into_iter().enumerate() {
            if !seen.insert(value) {
                self.report(
                    &path.replace('*', &index.to_string()),
                    "duplicate value",
                    "remove or rename it",
                );
            }
        }
    }

    /// Reports an unknown key, and suggests the keys that the schema allows in its table.
    fn unknown_key(&mut self, path: &str) {
        if self.problems.len() >= MAX_PROBLEMS {
            return;
        }
        let mut parents = path.split('.');
        let key = parents.next_back().unwrap_or_default();
        let table = parents.fold(&*self.schema, |schema, key| {
            schema.get("items").unwrap_or(&schema["properties"][key])
        });
        let known: Vec<&str> = table["properties"]
            .as_object()
            .into_iter()
            .flatten()
            .map(|(key, _)| key.as_str())
            .collect();
        let fallback = format!("remove it; valid keys: `{}`", known.join("`, `"));
        let remedy = suggest(key, &known, &fallback);
        self.report(path, format!("unknown key `{key}`"), &remedy);
    }

    fn push(&mut self, span: Option<Range<usize>>, message: impl Display, remedy: &str) {
        if self.problems.len() < MAX_PROBLEMS {
            let start = span.as_ref().map(|span| span.start);
            let advice =
                start.and_then(|start| keys::advise(self.root.get_ref(), &self.schema, start));
            let remedy = advice.map_or_else(
                || remedy.to_owned(),
                |advice| format!("{advice}; otherwise, {remedy}"),
            );
            self.problems.push(Diagnostic {
                location: span.map(|span| Location::of(self.text, span)),
                ..Diagnostic::about(self.file, message.to_string(), remedy)
            });
        }
    }
}

/// Returns a remedy that names the candidate closest to `word`, or `fallback` if none is close.
pub fn suggest(
    word: &str,
    candidates: impl IntoIterator<Item = impl Display>,
    fallback: &str,
) -> String {
    let names: Vec<String> = candidates
        .into_iter()
        .map(|name| name.to_string())
        .collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    match similar::get_close_matches(word, &names, 1, 0.7).first() {
        Some(closest) => format!("did you mean `{closest}`?"),
        None => fallback.to_owned(),
    }
}
