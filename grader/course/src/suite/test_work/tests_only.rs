//! Writes a file of the reference without the student's test code and the comments about it.

use std::ops::Range;

use super::PLACEHOLDER;
use super::entry::{Entry, Owner};
use crate::rust::imports::Import;
use crate::rust::items::Item;
use crate::rust::source_edit::{Patch, instead, patch};
use crate::rust::tokens::{AttributeStyle, Tokens};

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
    let tokens = Tokens::read(original);
    for attribute in tokens.attributes(0, AttributeStyle::Inner).list {
        if tokens.word(attribute.name) != Some("doc") {
            writer.add(0, &original[tokens.bytes_of(&attribute.tokens)]);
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

    /// Returns the outermost of the course's items that lie in these `bytes`.
    fn items_in(&self, bytes: &Range<usize>) -> Vec<&'a Entry> {
        let mut items: Vec<&Entry> = Vec::new();
        for &entry in self.entries.iter().filter(|it| it.owner == Owner::Course) {
            let start = entry.item.bytes.start;
            let is_nested = items
                .last()
                .is_some_and(|last| last.item.bytes.contains(&start));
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
            let comes_first =
                entry.item.defines_macros || matches!(entry.item.keyword.as_str(), "use" | "crate");
            if needs_placeholder && !comes_first {
                self.add(entry.item.bytes.start, PLACEHOLDER);
                needs_placeholder = false;
            }
            self.add_item(entry);
        }

        if needs_placeholder {
            self.add(0, PLACEHOLDER);
        }
    }

    fn add_item(&mut self, entry: &Entry) {
        let Range { start, end } = entry.item.bytes;
        let is_own = |it: &&Entry| {
            it.owner != Owner::Course && (start + 1..end).contains(&it.item.bytes.start)
        };
        let Some(body) = entry
            .item
            .body
            .clone()
            .filter(|_| self.entries.iter().any(is_own))
        else {
            self.add(start, &course_code(self.original, entry, self.entries));
            return;
        };

        let mut header = Vec::from_iter(self.original[start..=body.start].lines());
        header.retain(|line| !line.trim_start().starts_with("//"));
        self.add(start, &header.join("\n"));
        self.add_module(body, entry.item.keyword == "mod");
        self.add(end, "}");
    }
}

/// Returns the item of `entry`, one of the `entries` of the file `original`. A `use` item keeps only
/// the course's imports.
fn course_code(original: &str, entry: &Entry, entries: &[&Entry]) -> String {
    let is_kept = |import: &Import| {
        let of_course = entries.iter().filter(|it| it.owner == Owner::Course);
        of_course
            .flat_map(|it| &it.import)
            .any(|it| it.last_token == import.last_token)
    };
    entry.item.select_imports(original, is_kept).join(" ")
}

/// Returns the file `original` of a library or a program, with empty lines in place of the test code
/// among its `entries` that is not the course's. The remaining test code consists of whole items.
pub(super) fn separate_helpers(original: &str, entries: &[&Entry]) -> String {
    let mut patches = separate_methods(original, entries);
    for entry in entries
        .iter()
        .filter(|it| it.is_test_code && it.owner != Owner::Course)
    {
        let Range { mut start, end } = entry.item.bytes;
        while let Some((before, line)) = original[..start].trim_end().rsplit_once('\n')
            && line.trim_start().starts_with("//")
        {
            start = before.len();
        }

        let kept = entry
            .import
            .as_ref()
            .map(|_| course_code(original, entry, entries));
        let lines = instead(&original[start..end], "", &kept.unwrap_or_default());
        patches.push((start..end, lines));
    }
    patch(original, patches)
}

/// Returns the edits that give each of the course's methods in an ordinary `impl` a block of its
/// own, which can be copied without the solution's methods.
fn separate_methods(original: &str, entries: &[&Entry]) -> Vec<Patch> {
    let mut patches = Vec::new();
    let mut ordinary_block = None;
    for entry in entries {
        if !entry.is_member {
            ordinary_block = (!entry.is_test_code).then_some(&entry.item);
        } else if entry.is_test_code
            && entry.owner == Owner::Course
            && let Some(block) = ordinary_block
        {
            let header = read_header(original, block);
            let bytes = entry.item.bytes.clone();
            let method = &original[bytes.clone()];
            patches.push((
                bytes,
                format!("}} #[cfg(test)] {header} {{ {method} }} {header} {{"),
            ));
        }
    }
    patches
}

/// Returns the conditions and the signature of the `impl` `block`, on one line.
fn read_header(original: &str, block: &Item) -> String {
    let end = block.body.as_ref().map_or(block.bytes.end, |it| it.start);
    let code = &original[block.bytes.start..end];
    let tokens = Tokens::read(code);

    let mut lines = Vec::new();
    for attribute in tokens.attributes(0, AttributeStyle::Outer).list {
        if tokens.word(attribute.name) == Some("cfg") {
            lines.extend(code[tokens.bytes_of(&attribute.tokens)].lines());
        }
    }
    lines.extend(original[block.keyword_start..end].lines());

    let uncommented = lines.iter().filter_map(|line| line.split("//").next());
    Vec::from_iter(uncommented.map(str::trim)).join(" ")
}
