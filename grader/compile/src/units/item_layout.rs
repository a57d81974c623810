//! Joins the course's test items for one module into the text of a file.
//!
//! Blank lines put each item on the line where a reader would look for it, so that the line numbers
//! in panics and compiler errors are right.
//!
//! The file is included in the student's module, so its imports may clash with the student's names.
//! If both have `use std::fmt::Write;`, the course's becomes `use std::fmt::Write as _;`.

use std::collections::BTreeSet;

use moulinette_course::extracted::TestItem;
use moulinette_course::source_edit::{Patch, patch};
use moulinette_submission::modules::{Item, Module};
use moulinette_submission::tokens::{Kind, Tokens, with_lexer};

/// The text of a file with some of the course's test items.
pub(super) struct Layout {
    pub(super) code: String,
    /// Whether the submission has all the course's test items unchanged and in the same order. If
    /// so, each item is on the same line as in the submission. Otherwise, each item is on the same
    /// line as in the reference.
    pub(super) matches_submission: bool,
}

/// A name that a `use` item imports.
struct ImportedName {
    name: String,
    /// The edit that imports the name as `_` instead, so that the name cannot clash.
    anonymize: Patch,
}

/// Joins `items`, the course's test-only items for one module, into the text of a file that the
/// submission's `module` will include. Blank lines are added so that line numbers in panics and
/// errors are right.
///
/// `text` is the source of the submission's file. `taken` has the names that the submission's
/// module already uses. An import of such a name becomes `use .. as _`, to avoid a clash.
pub(super) fn lay_out(
    items: &[&TestItem],
    module: &Module,
    text: &str,
    taken: &BTreeSet<String>,
) -> Layout {
    // If the student's file has all these items unchanged and in order, each item keeps the line
    // number that it has there. Otherwise this is `None`, and each item keeps its line number in
    // the reference.
    let submitted_lines = lines_in_submission(items, module, text);

    let mut code = String::new();
    let mut current_line = 1;
    for (index, item) in items.iter().enumerate() {
        let wanted_line = match &submitted_lines {
            Some(lines) => lines[index],
            None => item.line,
        };
        let padding = wanted_line.saturating_sub(current_line);

        code += &"\n".repeat(padding);
        code += &anonymize_imports(item, taken);
        current_line += padding + item.text.matches('\n').count();
    }

    Layout {
        code,
        matches_submission: submitted_lines.is_some(),
    }
}

/// Returns the line of each of the course's `items` in the submission's `module`, whose file has
/// this `text`. Returns `None` unless the module has them all, unchanged and in the same order.
fn lines_in_submission(items: &[&TestItem], module: &Module, text: &str) -> Option<Vec<usize>> {
    let mut lines = Vec::new();
    for item in items {
        // Messages name the reference's file, so they must not have the line numbers of another
        // file.
        if item.file != module.file {
            return None;
        }

        let copy = module
            .items
            .iter()
            .find(|submitted| text[submitted.bytes.clone()] == item.text)?;
        lines.push(text[..copy.bytes.start].matches('\n').count() + 1);
    }
    lines.is_sorted().then_some(lines)
}

/// Returns the text of the course's test `item`. If it is a `use` item, each imported name that is
/// in `taken` is imported `as _` instead. `taken` has the names that the submission already uses,
/// which would clash.
fn anonymize_imports(item: &TestItem, taken: &BTreeSet<String>) -> String {
    // The imports inside a named item, such as `mod tests`, have a scope of their own.
    if !item.name.is_empty() {
        return item.text.clone();
    }

    anonymize_names(&item.text, taken)
}

/// Returns the `use` item `text`, with each name that is in `taken` imported `as _` instead.
pub(super) fn anonymize_names(text: &str, taken: &BTreeSet<String>) -> String {
    let mut patches = Vec::new();
    for imported in imported_names(text) {
        if taken.contains(&imported.name) {
            patches.push(imported.anonymize);
        }
    }
    patch(text, patches)
}

/// Returns the names that `items` of the file `text` define or import.
pub(super) fn bound_names(items: &[&Item], text: &str) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let mut use_items = String::new();
    for item in items {
        names.insert(item.name.clone());
        if item.keyword == "use" {
            use_items += &text[item.bytes.clone()];
        }
    }

    for imported in imported_names(&use_items) {
        names.insert(imported.name);
    }
    names
}

/// Returns the names that `text`, which consists of `use` items, imports: `B` and `D` for
/// `use a::{B, C as D};`. The result is empty for another kind of item.
fn imported_names(text: &str) -> Vec<ImportedName> {
    with_lexer(|| {
        let tokens = Tokens::read(text);
        let first_use = tokens
            .siblings(0)
            .find(|&at| tokens.keyword(at) == Some("use"));
        let Some(first_use) = first_use else {
            return Vec::new();
        };

        let mut names = Vec::new();
        // The opening brackets around the current token, the innermost last.
        let mut enclosing = Vec::new();
        for at in first_use + 1..tokens.len() {
            match tokens.kind(at) {
                Some(Kind::Open(..)) => enclosing.push(at),
                Some(Kind::Close(_)) => drop(enclosing.pop()),
                _ => names.extend(imported_name(&tokens, at, enclosing.last(), text)),
            }
        }
        names
    })
}

/// Returns the imported name at the token index `at` of a `use` item in `text`, or `None` if that
/// token is not the last word of a path. `open` is the index of the bracket around the token.
fn imported_name(
    tokens: &Tokens,
    at: usize,
    open: Option<&usize>,
    text: &str,
) -> Option<ImportedName> {
    let mut name = tokens.word(at)?;
    let ends_path = matches!(
        tokens.kind(at + 1)?,
        Kind::Punct(',' | ';', _) | Kind::Close(_)
    );
    if !ends_path {
        return None;
    }

    // `use std::io::{self, Read};` imports the name `io`.
    if name == "self" {
        name = tokens.word(open?.checked_sub(3)?)?;
    }

    let bytes = tokens.span(at).byte_range();
    let anonymous = if tokens.keyword(at - 1) == Some("as") {
        "_".to_owned()
    } else {
        format!("{} as _", &text[bytes.clone()])
    };
    Some(ImportedName {
        name: name.to_owned(),
        anonymize: (bytes, anonymous),
    })
}
