//! Finds the names to remove from a `use` item that has an error.
//!
//! Each member of a pair of braces is a *branch*, and an error removes the smallest branch around
//! it. In `use demo::{Stack, extra::{Deep, Flat}};`, an error at `Deep` removes that name, and an
//! error at `extra` also removes `Flat`.

use std::ops::Range;

use super::Module;
use moulinette_course::rust::imports::Import;
use moulinette_course::rust::tokens::Tokens;

/// One `use` item.
#[derive(Debug)]
pub(super) struct UseItem {
    /// The module that contains the item.
    pub(super) module: Module,
    pub(super) whole: Range<usize>,
    pub(super) imports: Vec<Import>,
}

impl UseItem {
    /// Returns whether the item imports from the standard library, the runner or a protocol crate.
    /// The submission cannot break such an import.
    pub(super) fn is_ours(&self) -> bool {
        let root = self.imports.first().map_or("", Import::root);
        ["std", "core", "alloc", "runner"].contains(&root) || root.ends_with("_protocol")
    }
}

/// Returns the byte range of the smallest branch around `offset` with its comma, or else `item`,
/// which is the range of a `use` item in `text`.
pub(crate) fn find_branch(text: &str, item: &Range<usize>, offset: usize) -> Range<usize> {
    let tokens = Tokens::read(&text[item.clone()]);
    let start_of = |at| item.start + tokens.bytes(at).start;

    let mut smallest = item.clone();
    for brace in (0..tokens.len()).filter(|at| tokens.is_brace(*at)) {
        let closing_brace = tokens.after(brace) - 1;
        let borders = Vec::from_iter(tokens.list_items(brace).chain([closing_brace]));
        let mut branches = borders
            .windows(2)
            .map(|it| start_of(it[0])..start_of(it[1]));
        smallest = branches.find(|it| it.contains(&offset)).unwrap_or(smallest);
    }
    smallest
}
