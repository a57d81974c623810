//! Decides about the module files that the solution adds to a test program.
//!
//! Such a file is a helper of the tests only if a test program needs it, and the work does not.

use std::collections::BTreeSet;

use super::entry::{Entry, Kind, Owner};
use super::usage::used_by;

/// The attributes by which an item takes effect although no code names its module.
const GLOBAL_ATTRIBUTES: [&str; 3] = ["ctor", "global_allocator", "macro_export"];

/// The facts about module files that do not depend on one test program.
pub(super) struct Files<'a> {
    /// The files that [`find_needed`] has returned for any test program.
    pub(super) needed: &'a BTreeSet<String>,
    /// Tells whether a setting publishes the file at a path.
    pub(super) is_published: &'a dyn Fn(&str) -> bool,
}

/// Returns the module files that the program with these `entries` may need.
pub(super) fn find_needed(entries: &[Entry]) -> Vec<String> {
    let mut needed = Vec::new();
    for (module, declaration) in entries.iter().enumerate() {
        let Kind::FileModule { file } = &declaration.kind else {
            continue;
        };

        let needs_module = |(index, entry): (usize, &Entry)| {
            if is_inside(entries, index, module) {
                let is_global = GLOBAL_ATTRIBUTES.iter().any(|it| entry.words.contains(*it));
                is_global || matches!(entry.kind, Kind::Test)
            } else {
                index != module && entry.words.contains(&declaration.name)
            }
        };
        let is_named_or_run = entries.iter().enumerate().any(needs_module);
        if is_named_or_run || declaration.has_macros || !declaration.is_changed {
            needed.push(file.clone());
        }
    }
    needed
}

/// Makes a task of the code of each added module file that is no helper of the tests.
pub(super) fn assign(entries: &mut [Entry], files: &Files<'_>) {
    let mut undecided = Vec::new();
    for (index, entry) in entries.iter().enumerate() {
        if let Kind::FileModule { file } = &entry.kind
            && entry.is_changed
            && !(files.is_published)(file)
        {
            undecided.push((index, files.needed.contains(file)));
        }
    }

    // The code of a module that becomes a task may use any of the other modules.
    while let Some(position) = undecided
        .iter()
        .position(|&(module, is_needed)| !is_needed || serves_work(entries, module))
    {
        let (module, _) = undecided.remove(position);
        for index in items_inside(entries, module) {
            let entry = &mut entries[index];
            if entry.owner != Owner::Course || (files.is_published)(&entry.file) {
                continue;
            }

            entry.is_editable = true;
            entry.is_changed = true;
            entry.owner = match entry.kind {
                Kind::Import { .. } => Owner::Student,
                _ => Owner::Task,
            };
        }
    }
}

/// Returns whether the item at `index` is inside the module at `module`, at any depth.
fn is_inside(entries: &[Entry], index: usize, module: usize) -> bool {
    let mut parents = std::iter::successors(entries[index].parent, |it| entries[*it].parent);
    parents.any(|parent| parent == module)
}

/// Returns the indices of the items inside the module at `module`, other than tests.
fn items_inside(entries: &[Entry], module: usize) -> Vec<usize> {
    let mut inner = Vec::from_iter(0..entries.len());
    inner.retain(|index| is_inside(entries, *index, module));
    inner.retain(|index| !matches!(entries[*index].kind, Kind::Test));
    inner
}

/// Returns whether the work uses the module at `module`, or the module has an `impl` of a type or a
/// trait in a file that students edit.
fn serves_work(entries: &[Entry], module: usize) -> bool {
    let name = &entries[module].name;
    let used_by_work = used_by(entries, |entry| entry.owner == Owner::Task);
    if used_by_work.contains(name) {
        return true;
    }

    // Without the module's name, the work reaches only macros and the items of a glob.
    let mut imports = entries.iter().flat_map(Entry::imports);
    let has_glob = imports.any(|import| import.is_glob() && import.path.contains(name));

    let mut students_names = BTreeSet::new();
    for entry in entries.iter().filter(|entry| entry.is_editable) {
        if matches!(entry.kind, Kind::Definition) {
            students_names.insert(entry.name.clone());
        }
    }

    items_inside(entries, module).into_iter().any(|index| {
        let entry = &entries[index];
        match &entry.kind {
            Kind::Definition => {
                (has_glob || entry.has_macros) && used_by_work.contains(&entry.name)
            }
            Kind::Impl { header } => !header.is_disjoint(&students_names),
            // The call may define any of the names in it.
            Kind::MacroCall => has_glob && !entry.words.is_disjoint(&used_by_work),
            _ => false,
        }
    })
}
