//! Joins the course's test items for one module into the text of a file.
//!
//! Blank lines put each item on the line where a reader would look for it, so that the line numbers
//! in panics and compiler errors are right.
//!
//! The file is included in the student's module, so its imports may clash with the student's names.
//! If both have `use std::fmt::Write;`, the course's becomes `use std::fmt::Write as _;`.

use std::collections::BTreeSet;

use moulinette_course::rust::source_edit::patch;
use moulinette_course::rust::{cfg::Cfg, items};
use moulinette_course::suite::extracted::TestItem;
use moulinette_submission::modules::{Item, Module};

/// The text of a file with some of the course's test items.
pub(super) struct Layout {
    pub(super) code: String,
    /// Whether the submission has all the course's test items unchanged and in the same order. If
    /// so, each item is on the same line as in the submission. Otherwise, each item is on the same
    /// line as in the reference.
    pub(super) matches_submission: bool,
}

/// Joins `items`, the course's test-only items for one module, into the text of a file that the
/// submission's `module` will include. Blank lines are added so that line numbers in panics and
/// errors are right.
///
/// `text` is the source of the submission's file. `taken_names` has the names that the submission's
/// module already uses. An import of such a name becomes `use .. as _`, to avoid a clash.
pub(super) fn lay_out(
    items: &[&TestItem],
    module: &Module,
    text: &str,
    taken_names: &BTreeSet<String>,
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
        code += &anonymize_names(&item.text, taken_names);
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

/// Returns the item `text`. A `use` item imports each name that is in `taken_names` as `_` instead.
pub(super) fn anonymize_names(text: &str, taken_names: &BTreeSet<String>) -> String {
    let mut patches = Vec::new();
    for item in items::read(text, Cfg::host()) {
        for import in item.imports {
            let last = import.last_token;
            match (
                import.name != "*" && taken_names.contains(&import.name),
                import.is_renamed,
            ) {
                (true, true) => patches.push((last, "_".to_owned())),
                (true, false) => patches.push((last.end..last.end, " as _".to_owned())),
                (false, _) => {}
            }
        }
    }
    patch(text, patches)
}

/// Returns the names that `items` define or import.
pub(super) fn bound_names(items: &[&Item]) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for item in items {
        names.insert(item.name.clone());
        names.extend(item.imports.iter().map(|import| import.name.clone()));
    }
    names
}
