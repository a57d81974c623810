//! Decides which items of a test program belong to the course, and which to the student.
//!
//! Tests are the course's, and code that the solution adds or changes is work. The remaining code is
//! the same in the starter. It stays the student's if the work builds on it, since a student may
//! extend a given type. It is the course's if only tests use it, since a student could otherwise
//! empty a helper that has the assertions.
//!
//! An item *uses* another if it has the other's name among its identifiers.

use std::collections::BTreeSet;

use super::items::{Entry, Kind, Owner};

/// Sets the owner of each of the `entries` of one test program.
pub(super) fn assign(entries: &mut [Entry]) {
    for entry in entries.iter_mut() {
        entry.owner = match entry.kind {
            Kind::InlineModule { .. } | Kind::FileModule { .. } => Owner::Student,
            Kind::Test => Owner::Course,
            _ if !entry.is_editable => Owner::Course,
            Kind::Import(_) => Owner::Student,
            _ if entry.is_given => Owner::Student,
            _ => Owner::Work,
        };
    }

    add_modules_of_work(entries);
    add_helpers(entries);
    assign_modules(entries);
    assign_imports(entries);
}

/// Returns the identifiers in the items that `is_wanted` selects, other than imports and modules.
fn words_of(entries: &[Entry], is_wanted: impl Fn(&Entry) -> bool) -> BTreeSet<String> {
    let mut words = BTreeSet::new();
    for entry in entries.iter().filter(|entry| is_wanted(entry)) {
        if !matches!(entry.kind, Kind::Import(_) | Kind::FileModule { .. }) {
            words.extend(entry.words.iter().cloned());
        }
    }
    words
}

/// Returns whether the item at `index` is inside the module at `module`, at any depth.
fn is_inside(entries: &[Entry], index: usize, module: usize) -> bool {
    let mut parents = std::iter::successors(entries[index].parent, |it| entries[*it].parent);
    parents.any(|parent| parent == module)
}

/// Treats as work the code of each module file that the solution adds for its work.
fn add_modules_of_work(entries: &mut [Entry]) {
    let mut undecided = Vec::from_iter(0..entries.len());
    undecided.retain(|index| {
        let declaration = &entries[*index];
        matches!(declaration.kind, Kind::FileModule { .. }) && !declaration.is_given
    });

    // The code of a module that becomes work may use any of the other modules.
    while let Some(position) = undecided.iter().position(|it| serves_work(entries, *it)) {
        let module = undecided.remove(position);
        for index in items_inside(entries, module) {
            let entry = &mut entries[index];
            if entry.owner == Owner::Course {
                entry.is_editable = true;
                entry.is_given = false;
                let is_import = matches!(entry.kind, Kind::Import(_));
                entry.owner = if is_import {
                    Owner::Student
                } else {
                    Owner::Work
                };
            }
        }
    }
}

/// Returns the indices of the items inside the module at `module`, other than tests.
fn items_inside(entries: &[Entry], module: usize) -> Vec<usize> {
    let mut inner = Vec::from_iter(0..entries.len());
    inner.retain(|index| is_inside(entries, *index, module));
    inner.retain(|index| !matches!(entries[*index].kind, Kind::Test));
    inner
}

/// Returns whether the module at `module` defines an item that the work uses, or has an `impl` for
/// a type in a file that students edit.
fn serves_work(entries: &[Entry], module: usize) -> bool {
    let used_by_work = words_of(entries, |entry| entry.owner == Owner::Work);
    let is_students_type = |name: &str| {
        let mut editable = entries.iter().filter(|entry| entry.is_editable);
        editable.any(|entry| matches!(entry.kind, Kind::Definition) && entry.name == name)
    };

    items_inside(entries, module).into_iter().any(|index| {
        let entry = &entries[index];
        match entry.kind {
            Kind::Definition => used_by_work.contains(&entry.name),
            Kind::Impl => is_students_type(&entry.name),
            _ => false,
        }
    })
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
                let can_fail = |word: &String| word.starts_with("assert") || word == "panic";
                let asserts = entry.words.iter().any(can_fail);
                let is_only_for_tests = asserts || !used_by_work.contains(&entry.name);
                used_by_tests.contains(&entry.name) && is_only_for_tests
            }
            // The label names the type and the trait.
            Kind::Impl => entry.label.split(' ').any(|it| helper_names.contains(it)),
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
        let next = words_of(entries, |entry| match entry.owner {
            Owner::Work => true,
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
/// has too. Any other `mod name;` is work.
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
            Kind::FileModule { .. } if has_course_code || entry.is_given => Owner::Course,
            Kind::FileModule { .. } => Owner::Work,
            _ => entry.owner,
        };
    }
}

/// Gives the course the imports that its code may need. Of a `use` item that the solution adds,
/// only those names are kept.
fn assign_imports(entries: &mut [Entry]) {
    let of_course = words_of(entries, |entry| entry.owner == Owner::Course);
    let of_student = words_of(entries, |entry| entry.owner != Owner::Course);

    let is_new_test = |entry: &Entry| matches!(entry.kind, Kind::Test) && !entry.is_given;
    let has_new_tests = entries.iter().any(is_new_test);

    let mut student_names = BTreeSet::new();
    for entry in entries.iter().filter(|entry| entry.owner != Owner::Course) {
        student_names.insert(entry.name.clone());
    }

    for index in 0..entries.len() {
        let entry = &entries[index];
        let Kind::Import(imports) = &entry.kind else {
            continue;
        };
        let parent = entry.parent.map(|parent| &entries[parent]);
        let is_in_course_module = parent.is_none_or(|parent| parent.owner == Owner::Course);
        if entry.owner == Owner::Course || !is_in_course_module {
            continue;
        }

        let mut needed = Vec::new();
        for import in imports {
            // Code can use a trait or a glob without naming it.
            let may_be_used = !of_student.contains(&import.name);
            let is_needed = if entry.is_given {
                of_course.contains(&import.name) || may_be_used
            } else {
                // Students need not arrange their modules as the solution does.
                let is_from_work = import.parents.iter().any(|it| student_names.contains(it));
                let is_used = of_course.contains(&import.name) || (may_be_used && has_new_tests);
                is_used && !is_from_work
            };
            if is_needed {
                needed.push(import.text.as_str());
            }
        }

        // An `extern crate` item has no imports.
        let is_needed_crate = imports.is_empty() && (entry.is_given || has_new_tests);
        if needed.is_empty() && !is_needed_crate {
            continue;
        }

        let is_shortened = !entry.is_given && needed.len() < imports.len();
        let replacement = is_shortened.then(|| needed.join(" "));
        entries[index].replacement = replacement;
        entries[index].owner = Owner::Course;
    }
}
