//! Writes a work file without the student's code, and without the comments between its items.

use std::ops::Range;

use quote::ToTokens;

use super::PLACEHOLDER;
use super::entry::{Entry, Kind, Owner};

/// The course's code of one file, as far as it is written.
struct Writer<'a> {
    original: &'a str,
    /// The items of the file, in order.
    entries: &'a [&'a Entry],
    text: String,
}

/// Returns the course's items among the `entries` of the file with the text `original`, each on its
/// original line. A [`PLACEHOLDER`] stands for the other items of each module.
pub(super) fn write(original: &str, entries: &[&Entry]) -> String {
    let mut writer = Writer {
        original,
        entries,
        text: String::new(),
    };

    // Inner attributes such as `#![recursion_limit]` can matter to the tests.
    let attributes = syn::parse_str::<syn::File>(original).map_or(Vec::new(), |file| file.attrs);
    for attribute in attributes {
        if !attribute.path().is_ident("doc") {
            writer.add(0, &attribute.to_token_stream().to_string());
        }
    }

    writer.add_module(0..original.len(), true);
    writer.text + "\n"
}

impl<'a> Writer<'a> {
    /// Appends `code`, on the line that has the byte `offset` in the original.
    fn add(&mut self, offset: usize, code: &str) {
        let wanted_line = self.original[..offset].matches('\n').count();
        let current_line = self.text.matches('\n').count();

        if wanted_line > current_line {
            self.text += &"\n".repeat(wanted_line - current_line);
        } else if !self.text.is_empty() {
            self.text.push(' ');
        }
        self.text += code;
    }

    /// Returns the outermost of the course's items that lie in these `bytes`. That may be a method
    /// in an `impl` of the student's.
    fn items_in(&self, bytes: &Range<usize>) -> Vec<&'a Entry> {
        let mut items: Vec<&Entry> = Vec::new();
        for &entry in self.entries.iter().filter(|it| it.is_in_course()) {
            let start = entry.bytes.start;
            let is_nested = items.last().is_some_and(|last| last.bytes.contains(&start));
            if bytes.contains(&start) && !is_nested {
                items.push(entry);
            }
        }
        items
    }

    /// Appends the course's items of the module in these `bytes`, and a placeholder if the module
    /// `has_work`.
    fn add_module(&mut self, bytes: Range<usize>, has_work: bool) {
        let mut needs_placeholder = has_work;
        for entry in self.items_in(&bytes) {
            // A macro is visible only after its definition. So the student's code goes after the
            // course's macros, and before the tests.
            let comes_first = entry.has_macros || matches!(entry.kind, Kind::Import { .. });
            if needs_placeholder && !comes_first {
                self.add(entry.bytes.start, PLACEHOLDER);
                needs_placeholder = false;
            }
            self.add_item(entry);
        }

        if needs_placeholder {
            self.add(0, PLACEHOLDER);
        }
    }

    fn add_item(&mut self, entry: &Entry) {
        let Range { start, end } = entry.bytes;
        let Kind::InlineModule { header } = &entry.kind else {
            let own_text = &self.original[start..end];
            self.add(start, entry.replacement.as_deref().unwrap_or(own_text));
            return;
        };

        let inside = start + 1..end;
        let mut entries = self.entries.iter();
        let has_work =
            entries.any(|it| inside.contains(&it.bytes.start) && it.owner != Owner::Course);
        if !has_work {
            self.add(start, &self.original[start..end]);
            return;
        }

        self.add(start, &format!("{header} {{"));
        self.add_module(inside, has_work);
        self.add(end, "}");
    }
}
