//! Decides which items of a test program belong to the course, and which to the student.
//!
//! Tests are the course's, and code that the solution adds or changes is work. The remaining code is
//! the same in the starter. It stays the student's if the work builds on it, since a student may
//! extend a given type. It is the course's if only tests use it, since a student could otherwise
//! empty a helper that has the assertions.

use std::collections::BTreeSet;

use super::entry::{Entry, Kind, Owner, has_assertion};
use super::usage::{used_by, words_of};
use super::{added_modules, import_owners};

/// Sets the owner of each of the `entries` of one test program.
pub(super) fn assign(entries: &mut [Entry], files: &added_modules::Files<'_>) {
    for entry in entries.iter_mut() {
        entry.owner = match entry.kind {
            Kind::InlineModule { .. } | Kind::FileModule { .. } => Owner::Student,
            Kind::Test => Owner::Course,
            _ if !entry.is_editable => Owner::Course,
            Kind::Import { .. } => Owner::Student,
            _ if entry.is_changed => Owner::Task,
            _ => Owner::Student,
        };
    }

    import_owners::find_tasks(entries);
    added_modules::assign(entries, files);
    add_helpers(entries);
    assign_modules(entries);
    import_owners::assign(entries);
}

/// Gives the course the unchanged code that the tests use, unless the work builds on that code.
fn add_helpers(entries: &mut [Entry]) {
    let used_by_work = find_used_by_work(entries);

    loop {
        let used_by_tests = words_of(entries, |entry| entry.owner == Owner::Course);
        let mut helper_names = BTreeSet::new();
        for entry in entries.iter() {
            if entry.owner == Owner::Course && matches!(entry.kind, Kind::Definition) {
                helper_names.insert(entry.name.clone());
            }
        }

        let is_helper = |entry: &Entry| match entry.kind {
            Kind::Definition => {
                let is_only_for_tests =
                    has_assertion(&entry.words) || !used_by_work.contains(&entry.name);
                used_by_tests.contains(&entry.name) && is_only_for_tests
            }
            Kind::AssertingMethod => used_by_tests.contains(&entry.name),
            // The label names the type and the trait.
            Kind::Impl { .. } => entry.label.split(' ').any(|it| helper_names.contains(it)),
            _ => false,
        };

        let mut has_changed = false;
        for entry in entries.iter_mut() {
            if entry.owner == Owner::Student && is_helper(entry) {
                entry.owner = Owner::Course;
                has_changed = true;
            }
        }
        if !has_changed {
            return;
        }
    }
}

/// Returns the names that the work uses, directly or through unchanged code.
fn find_used_by_work(entries: &[Entry]) -> BTreeSet<String> {
    let mut used = BTreeSet::new();
    loop {
        let next = used_by(entries, |entry| match entry.owner {
            Owner::Task => true,
            Owner::Student => matches!(entry.kind, Kind::MacroCall) || used.contains(&entry.name),
            Owner::Course => false,
        });
        if next == used {
            return used;
        }
        used = next;
    }
}

/// Gives the course each module that has some of its code, and each `mod name;` that the starter
/// has too. Any other `mod name;` is a task.
fn assign_modules(entries: &mut [Entry]) {
    for module in (0..entries.len()).rev() {
        let has_course_code = (0..entries.len()).any(|index| {
            let entry = &entries[index];
            entry.owner == Owner::Course && entry.parent == Some(module)
        });

        let entry = &mut entries[module];
        entry.owner = match entry.kind {
            Kind::InlineModule { .. } if has_course_code || !entry.is_editable => Owner::Course,
            Kind::InlineModule { .. } => Owner::Student,
            Kind::FileModule { .. } if has_course_code || !entry.is_changed => Owner::Course,
            Kind::FileModule { .. } => Owner::Task,
            _ => entry.owner,
        };
    }
}
