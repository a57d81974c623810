//! Finds the names that a group of items uses.
//!
//! A name is taken for the item of that name in any module of the test program.

use std::collections::BTreeSet;

use super::entry::{Entry, Kind, Owner};
use super::uses::Path;

/// Returns the identifiers in the items that `is_wanted` selects, other than imports and modules.
/// They include every name that these items may need.
pub(super) fn words_of(entries: &[Entry], is_wanted: impl Fn(&Entry) -> bool) -> BTreeSet<String> {
    let mut words = BTreeSet::new();
    for entry in entries.iter().filter(|entry| is_wanted(entry)) {
        if !matches!(entry.kind, Kind::Import { .. } | Kind::FileModule { .. }) {
            words.extend(entry.words.iter().cloned());
        }
    }
    words
}

/// Returns the names of the program's items and imports that the items which `is_wanted` selects
/// refer to. An import counts only if such an item uses the imported name, or if it is a task.
pub(super) fn used_by(entries: &[Entry], is_wanted: impl Fn(&Entry) -> bool) -> BTreeSet<String> {
    let modules = entries.iter().filter(|entry| entry.is_module());
    let modules: BTreeSet<&String> = modules.map(|module| &module.name).collect();

    // In `u8::parse`, `parse` is no item of the program.
    let add = |path: &Path, names: &mut BTreeSet<String>| {
        for segment in path {
            names.insert(segment.clone());
            let is_keyword = matches!(segment.as_str(), "crate" | "self" | "super");
            if !is_keyword && !modules.contains(segment) {
                break;
            }
        }
    };

    let mut names = BTreeSet::new();
    for entry in entries.iter().filter(|entry| is_wanted(entry)) {
        if entry.owner == Owner::Task || !matches!(entry.kind, Kind::Import { .. }) {
            for path in &entry.uses {
                add(path, &mut names);
            }
        }
    }

    // An import may lead to another import.
    loop {
        let count = names.len();
        for import in entries.iter().flat_map(Entry::imports) {
            if !import.is_glob() && names.contains(&import.name) {
                add(&import.path, &mut names);
            }
        }
        if names.len() == count {
            return names;
        }
    }
}
