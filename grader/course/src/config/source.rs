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

/// The most problems that are reported for one file. The limit exists because finding the line of
/// each problem scans the file.
const MAX_PROBLEMS: usize = 100;

/// The least similarity, from 0 to 1, at which a name is suggested for a mistyped one.
const MIN_SIMILARITY: f32 = 0.7;

/// A parsed file and the problems found in it so far.
pub struct Source<'a> {
    file: &'a str,
    text: &'a str,
    root: Spanned<DeValue<'a>>,
    /// The JSON schema of the file. It is computed only when a problem needs it for a remedy.
    schema: LazyCell<serde_json::Value>,
    problems: Vec<Diagnostic>,
}

/// Deserializes the TOML `text` as an `F`, and returns the value that `validate` makes of the `F`.
/// `file` is the path to show in error messages.
///
/// `validate` reports problems to the `Source` that it is given. Any reported problem makes the
/// parse fail, and `validate` may return `None` only after reporting one.
///
/// # Errors
///
/// Returns the problems in file order. Deserialization stops at the first value of a wrong type.
pub(crate) fn parse<F: DeserializeOwned + JsonSchema, T>(
    file: &str,
    text: &str,
    validate: impl FnOnce(F, &mut Source<'_>) -> Option<T>,
) -> Result<T, Vec<Diagnostic>> {
    let (table, syntax_errors) = DeTable::parse_recoverable(text);
    let mut source = Source {
        file,
        text,
        root: Spanned::new(table.span(), DeValue::Table(table.get_ref().clone())),
        // The JSON schema of `F` is used to suggest valid keys.
        schema: LazyCell::new(keys::schema::<F>),
        problems: Vec::new(),
    };

    source.report_syntax_errors(&syntax_errors);

    if syntax_errors.is_empty()
        && let Some(parsed) = source.deserialize(table)
        && let Some(value) = validate(parsed, &mut source)
        && source.is_valid()
    {
        return Ok(value);
    }

    // Problems of the whole file come last.
    let mut problems = source.problems;
    problems.sort_by_key(|problem| (problem.location.is_none(), problem.line()));
    if !syntax_errors.is_empty() {
        // The other syntax errors of a line follow from its first.
        problems.dedup_by_key(|problem| problem.line());
    }
    Err(problems)
}

impl Source<'_> {
    /// Reports the parser's `errors`, or else the mistyped table that has caused them.
    fn report_syntax_errors(&mut self, errors: &[toml::de::Error]) {
        // After one wrong header, each right header of that table is a duplicate.
        let is_duplicate = |error: &toml::de::Error| error.message().starts_with("duplicate key");
        if !errors.is_empty() && errors.iter().all(is_duplicate) {
            self.report_wrong_headers();
            if !self.is_valid() {
                return;
            }
        }

        for error in errors.iter().take(MAX_PROBLEMS) {
            let location = error.span().map(|span| Location::of(self.text, span));
            let line = location.and_then(|it| self.text.lines().nth(it.line - 1));
            let remedy = if line.is_some_and(has_unusual_space) {
                "this line has a no-break space or another unusual space; type an ordinary space"
            } else {
                "correct the TOML; quote strings, write decimals as `2.5`, and give each key once"
            };
            self.push(error.span(), error.message(), remedy);
        }
    }

    /// Reports each unknown top-level table. If there is none, reports each table that can be
    /// repeated, but was first written with single brackets.
    fn report_wrong_headers(&mut self) {
        let mut unknown = Vec::new();
        let mut single = Vec::new();
        for (key, value) in self.root.get_ref().as_table().into_iter().flatten() {
            let name = key.get_ref().to_string();
            let value = value.get_ref();
            match self.schema["properties"].get(&name) {
                None if value.is_table() || value.is_array() => unknown.push(name),
                Some(schema) if schema.get("items").is_some() && value.is_table() => {
                    single.push(name);
                }
                _ => {}
            }
        }

        for name in &unknown {
            self.report_unknown_key(name);
        }
        for name in single.iter().filter(|_| unknown.is_empty()) {
            let message = format!("`{name}` can be repeated, so its header has two brackets");
            self.push(self.key_span(name), message, &format!("write `[[{name}]]`"));
        }
    }

    /// Deserializes the file, and reports its unknown keys. Returns `None` after reporting a
    /// missing key or a value of the wrong type.
    fn deserialize<F: DeserializeOwned>(&mut self, table: Spanned<DeTable<'_>>) -> Option<F> {
        // With `dyn`, all kinds of file share one compiled deserializer.
        let on_unknown_key: &mut dyn FnMut(serde_ignored::Path<'_>) = &mut |path| {
            // serde_ignored writes `?` for each `Option` on the path.
            let path = path.to_string().replace("?.", "");
            self.report_unknown_key(&path);
        };
        let result = serde_ignored::deserialize(Deserializer::from(table), on_unknown_key);

        match result {
            Ok(parsed) => Some(parsed),
            Err(error) => {
                self.report_serde_error(&error);
                None
            }
        }
    }

    /// Reports an error of deserialization, with plain words in place of Rust's types.
    fn report_serde_error(&mut self, error: &toml::de::Error) {
        let message = error
            .message()
            .replace("expected f64", "expected a number")
            .replace("expected u64", "expected a whole number")
            .replace("expected u32", "expected a whole number");

        let action = if message.starts_with("missing field") {
            "add the key"
        } else if message == "invalid type: map, expected a sequence" {
            "write a list; a table that can be repeated has two brackets, as in `[[lint]]`"
        } else {
            "correct the value"
        };
        let remedy = format!("{action}; the manual describes every key");
        self.push(error.span(), message, &remedy);
    }

    /// Returns whether no problem was reported so far.
    pub(super) fn is_valid(&self) -> bool {
        self.problems.is_empty()
    }

    /// Returns whether a problem was reported on the line where the value at `path` starts.
    pub(super) fn has_problem_at(&self, path: &str) -> bool {
        let Some(span) = self.span(path) else {
            return false;
        };
        let line = Location::of(self.text, span).line;
        let mut locations = self.problems.iter().flat_map(|problem| &problem.location);
        locations.any(|location| location.line == line)
    }

    /// Reports a problem at `path`, or at its closest ancestor that exists in the file.
    pub(super) fn report(&mut self, path: &str, message: impl Display, remedy: &str) {
        self.push(self.span(path), message, remedy);
    }

    /// Returns the value at `path` as it is written.
    pub(super) fn written(&self, path: &str) -> &str {
        self.span(path).map_or("", |span| &self.text[span])
    }

    /// Returns the byte range in the file of the value at `path`. If that value is missing, returns
    /// the range of its closest ancestor other than the root table.
    fn span(&self, path: &str) -> Option<Range<usize>> {
        let mut value = self.root.get_ref();
        let mut span = None;
        for key in path.split('.') {
            let Some(child) = child(value, key) else {
                break;
            };

            value = child.get_ref();
            span = Some(child.span());
        }
        span
    }

    /// Reports a problem at the key `path` unless `text` is a single line that is not blank.
    pub(crate) fn require_line(&mut self, path: &str, text: &str) {
        if text.trim().is_empty() || text.contains(char::is_control) {
            self.report(
                path,
                "expected one line of text",
                "write a text without line breaks",
            );
        }
    }

    /// Requires `text` and each of its translations to be a single line that is not blank.
    pub(crate) fn require_text(&mut self, path: &str, text: &Text) {
        self.require_line(
            &format!("{path}.{}", Language::English),
            text.default_wording(),
        );
        for (language, translation) in text.translations() {
            self.require_line(&format!("{path}.{language}"), &translation);
        }
    }

    /// Reports a problem at the key `path` unless `number` is within `range`.
    pub(crate) fn require_range<N: PartialOrd + Display + Copy>(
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

    /// Reports each of an array's `values` that repeats an earlier value. `path` is the key of a
    /// value, with `*` in place of the index, as in `critical.*`.
    pub(crate) fn require_unique<V: Ord>(
        &mut self,
        path: &str,
        values: impl IntoIterator<Item = V>,
    ) {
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
    fn report_unknown_key(&mut self, path: &str) {
        if self.problems.len() >= MAX_PROBLEMS {
            return;
        }

        let mut parents = path.split('.');
        let key = parents.next_back().unwrap_or_default();
        let mut table_schema = &*self.schema;
        for parent in parents {
            // In an array, `parent` is an index, and all items have the same schema. So have all
            // values of a table whose keys the user chooses.
            table_schema = table_schema
                .get("items")
                .or(table_schema["properties"].get(parent))
                .unwrap_or(&table_schema["additionalProperties"]);
        }

        let valid_keys: Vec<&str> = match table_schema["properties"].as_object() {
            Some(properties) => properties.keys().map(String::as_str).collect(),
            None => Vec::new(),
        };
        let fallback = if key.starts_with("budget/") {
            keys::BUDGET_LIMIT_ADVICE.to_owned()
        } else {
            format!("remove it; valid keys: `{}`", valid_keys.join("`, `"))
        };
        let remedy = suggest(key, &valid_keys, &fallback);
        self.report(path, format!("unknown key `{key}`"), &remedy);

        // The mistake is in the key, and not in its value.
        if let Some(span) = self.key_span(path)
            && let Some(problem) = self.problems.last_mut()
        {
            problem.location = Some(Location::of(self.text, span));
        }
    }

    /// Returns the byte range in the file of the last key of `path`.
    fn key_span(&self, path: &str) -> Option<Range<usize>> {
        let mut parents = path.split('.');
        let key = parents.next_back()?;

        let mut value = self.root.get_ref();
        for parent in parents {
            value = child(value, parent)?.get_ref();
        }

        let (written_key, _) = value.as_table()?.get_key_value(key)?;
        Some(written_key.span())
    }

    /// Records a problem at the byte range `span`. If the key there belongs in another table, the
    /// remedy also names that table.
    fn push(&mut self, span: Option<Range<usize>>, message: impl Display, remedy: &str) {
        if self.problems.len() >= MAX_PROBLEMS {
            return;
        }

        let mut problem = Diagnostic::about(self.file, message.to_string(), remedy);
        if let Some(span) = span {
            if let Some(advice) = keys::advise(self.root.get_ref(), &self.schema, span.start) {
                problem.remedy = format!("{advice}; otherwise, {remedy}");
            }
            problem.location = Some(Location::of(self.text, span));
        }
        self.problems.push(problem);
    }
}

/// Returns whether `line` has a space that TOML does not accept, before any string or comment.
fn has_unusual_space(line: &str) -> bool {
    let mut outside_texts = line.chars().take_while(|c| !matches!(c, '"' | '\'' | '#'));
    outside_texts.any(|c| c.is_whitespace() && !c.is_ascii())
}

/// Returns the element of a table or an array at `key`, which is an index for an array.
fn child<'v, 't>(value: &'v DeValue<'t>, key: &str) -> Option<&'v Spanned<DeValue<'t>>> {
    match key.parse::<usize>() {
        Ok(index) if value.is_array() => value.get(index),
        _ => value.get(key),
    }
}

/// Returns a remedy that names the candidate closest to `word`, or `fallback` if none is close.
pub fn suggest(
    word: &str,
    candidates: impl IntoIterator<Item = impl Display>,
    fallback: &str,
) -> String {
    let texts: Vec<String> = candidates
        .into_iter()
        .map(|name| name.to_string())
        .collect();
    let names: Vec<&str> = texts.iter().map(String::as_str).collect();

    match similar::get_close_matches(word, &names, 1, MIN_SIMILARITY).first() {
        Some(closest) => format!("did you mean `{closest}`?"),
        None => fallback.to_owned(),
    }
}
