//! Decides which imports of a test program are a task, and which the course's tests need.

use std::collections::BTreeSet;

use super::entry::{Entry, Kind, Owner};
use super::imports::Import;
use super::usage::{used_by, words_of};

/// Makes a task of each added import that solves a part of the exercise, such as
/// `use std::cmp::max as larger;`.
///
/// That is an import which the starter's own tests need, unless the other work needs it too. If the
/// solution adds nothing but imports, it is every one of them.
pub(super) fn find_tasks(entries: &mut [Entry]) {
    let used_by_work = used_by(entries, |entry| entry.owner == Owner::Task);

    let mut needed_by_starter = BTreeSet::new();
    let mut has_other_changes = false;
    for entry in entries.iter() {
        if !matches!(entry.kind, Kind::Import { .. }) {
            needed_by_starter.extend(entry.unchanged_uses.iter().map(|path| path[0].clone()));
            has_other_changes |= entry.is_changed;
        }
    }

    let is_task = |import: &&Import| {
        let only_serves_work = used_by_work.contains(&import.name) && !import.is_renamed();
        !has_other_changes || (needed_by_starter.contains(&import.name) && !only_serves_work)
    };

    for entry in entries.iter_mut() {
        let Kind::Import { imports, added } = &mut entry.kind else {
            continue;
        };
        let tasks = Vec::from_iter(added.iter().filter(is_task));
        if tasks.is_empty() {
            continue;
        }

        // The course may need the item's other imports.
        imports.retain(|import| !tasks.contains(&import));

        let names = Vec::from_iter(tasks.iter().map(|import| import.name.as_str()));
        entry.label = format!("use {}", names.join(", "));
        entry.owner = Owner::Task;
    }
}

/// Gives the course the imports that its code may need. Of a `use` item that the solution adds,
/// only those names are kept.
pub(super) fn assign(entries: &mut [Entry]) {
    let of_course = words_of(entries, |entry| entry.owner == Owner::Course);
    let of_student = words_of(entries, |entry| entry.owner != Owner::Course);

    let is_new_test = |entry: &Entry| matches!(entry.kind, Kind::Test) && entry.is_changed;
    let has_new_tests = entries.iter().any(is_new_test);

    let mut student_names = BTreeSet::new();
    for entry in entries.iter().filter(|entry| entry.owner != Owner::Course) {
        student_names.insert(entry.name.clone());
    }

    for index in 0..entries.len() {
        let entry = &entries[index];
        let Kind::Import { imports, .. } = &entry.kind else {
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
            let is_needed = if entry.is_changed {
                // Students need not arrange their modules as the solution does.
                let is_from_work = import.parents().iter().any(|it| student_names.contains(it));
                let is_used = of_course.contains(&import.name) || (may_be_used && has_new_tests);
                is_used && !is_from_work
            } else {
                of_course.contains(&import.name) || may_be_used
            };
            if is_needed {
                needed.push(import.to_code());
            }
        }

        let is_extern_crate = entry.words.contains("extern");
        let is_needed_crate = is_extern_crate && (!entry.is_changed || has_new_tests);
        if needed.is_empty() && !is_needed_crate {
            continue;
        }

        let is_shortened = entry.is_changed && needed.len() < imports.len();
        let entry = &mut entries[index];
        if is_shortened || entry.owner == Owner::Task {
            entry.replacement = Some(needed.join(" "));
        }
        entry.owner = entry.owner.max(Owner::Course);
    }
}
