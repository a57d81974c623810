//! Gives an owner to the items that are neither tests nor tasks, by following who uses them.
//!
//! An item that only the solution has is private, unless only tests use it. An item that is the same
//! in the starter is the course's if tests use it, since a student could otherwise empty its
//! assertions. But a student may extend a given type on which the work builds.

use std::collections::BTreeSet;

use super::entry::{Entry, Owner, ancestors};
use super::mentions::Mentions;
use crate::rust::tokens::words;

/// The attributes that give an item no effect unless code names the item.
const PLAIN_ATTRIBUTES: [&str; 7] = [
    "allow",
    "cfg",
    "derive",
    "doc",
    "expect",
    "inline",
    "track_caller",
];

/// Sets the owners of the definitions among the `entries` of one target. `has_work` tells whether
/// students may write code outside the test code of a file.
pub(super) fn assign_definitions(entries: &mut [Entry], has_work: impl Fn(&str) -> bool) {
    // An `impl` goes with the new types and traits that it names. For a given type, it is work.
    let new_names = collect(entries, |it| it.is_changed, |it| &it.names);
    let given_names = collect(
        entries,
        |it| !it.is_changed && has_work(&it.file),
        |it| &it.names,
    );
    for index in 0..entries.len() {
        let entry = &entries[index];
        let block = entry
            .parent
            .filter(|_| entry.is_member)
            .map_or(entry, |it| &entries[it]);
        if block.item.keyword != "impl" || entry.is_container() {
            continue;
        }

        let header = BTreeSet::from_iter(words(&block.label).map(str::to_owned));
        let entry = &mut entries[index];
        let is_for_given = header.is_disjoint(&new_names) && !header.is_disjoint(&given_names);
        if entry.is_changed && is_for_given && !entry.is_test_code && entry.owner == Owner::Student
        {
            entry.owner = Owner::Task;
        }

        entry.names.extend(&header & &new_names);
        if !entry.is_changed {
            entry.names.extend(&header & &given_names);
        }
    }

    // Tests can use a trait of their own through its methods alone.
    for entry in entries.iter_mut() {
        if entry.is_test_code && entry.item.keyword == "trait" {
            let methods = entry.item.children.iter();
            entry.names.extend(methods.map(|it| it.name.clone()));
        }
    }

    let used_by_tests = find_used(entries, Owner::Course, &BTreeSet::new());
    for (index, entry) in entries.iter_mut().enumerate() {
        let is_unused =
            entry.is_definition() && entry.is_changed && !used_by_tests.contains(&index);
        if is_unused && !entry.is_test_code && has_work(&entry.file) {
            entry.owner = Owner::Task;
        }
    }

    let mut of_work = find_used(entries, Owner::Task, &BTreeSet::new());
    of_work.retain(|&index| {
        let entry = &entries[index];
        entry.is_definition() && (entry.is_changed || !(entry.is_test_code || only_asserts(entry)))
    });
    let of_course = find_used(entries, Owner::Course, &of_work);

    for (index, entry) in entries.iter_mut().enumerate() {
        if of_work.contains(&index) && entry.is_changed {
            entry.owner = Owner::Task;
        } else if of_course.contains(&index) && entry.is_definition() {
            entry.owner = Owner::Course;
        }
    }
}

/// Returns whether a given `entry` is there for its assertions. A constructor that checks its
/// arguments is not, since a student who adds a field must change it.
fn only_asserts(entry: &Entry) -> bool {
    let code = &entry.mentions.code;
    let is_method = entry.is_member || entry.item.keyword == "impl";
    let has_effect = code.contains("->") || code.contains("&mutself");
    entry.mentions.has_assertion() && !(is_method && has_effect)
}

/// Returns the indices of the entries of `owner`, and of the entries without an owner that they
/// use, directly or not. The `excluded` entries are not followed.
fn find_used(entries: &[Entry], owner: Owner, excluded: &BTreeSet<usize>) -> BTreeSet<usize> {
    let is_free =
        |index: &usize| entries[*index].owner == Owner::Student && !excluded.contains(index);
    let mut pending = Vec::from_iter(0..entries.len());
    pending.retain(|index| {
        let serves_tests =
            owner == Owner::Course && is_free(index) && needs_no_user(&entries[*index]);
        entries[*index].owner == owner || serves_tests
    });

    let mut used = BTreeSet::from_iter(pending.iter().copied());
    while let Some(index) = pending.pop() {
        let user = &entries[index];
        let Mentions { words, items, .. } = &user.mentions;
        let block = user
            .parent
            .filter(|_| user.is_member)
            .map(|it| &entries[it].item);

        // An item of the same module hides its namesakes.
        let neighbours = entries
            .iter()
            .filter(|it| it.module == user.module && it.is_definition() && !it.is_member);
        let hidden = BTreeSet::from_iter(neighbours.map(|it| &it.item.name));

        for other in (0..entries.len()).filter(is_free) {
            let entry = &entries[other];
            let is_used = entry.names.iter().any(|name| {
                let is_own_type = block.is_some_and(|it| it.type_name.as_ref() == Some(name));
                if owner == Owner::Course {
                    return is_own_type || words.contains(name);
                }
                let is_visible = entry.module == user.module || !hidden.contains(name);
                let is_method = entry.is_member && entry.names.len() == 1 && words.contains(name);
                is_own_type || is_method || (is_visible && items.contains(name))
            });
            if is_used && used.insert(other) {
                pending.push(other);
            }
        }
    }
    used
}

/// Returns whether `entry` belongs with the tests even if no test names it.
fn needs_no_user(entry: &Entry) -> bool {
    let attributes = &entry.item.attributes;
    let has_attribute = attributes
        .iter()
        .any(|it| !PLAIN_ATTRIBUTES.contains(&it.as_str()));
    let is_implicit = entry.names.is_empty() || entry.item.is_macro_call() || has_attribute;

    let is_global = attributes
        .iter()
        .any(|it| it == "ctor" || it == "global_allocator");
    let is_helper = entry.is_test_code && (!entry.is_changed || is_implicit);
    entry.is_definition() && (is_helper || is_global || entry.item.keyword == "crate")
}

/// Returns the union of a `set` of each definition that `is_wanted` selects.
fn collect(
    entries: &[Entry],
    is_wanted: impl Fn(&Entry) -> bool,
    set: impl Fn(&Entry) -> &BTreeSet<String>,
) -> BTreeSet<String> {
    let wanted = entries
        .iter()
        .filter(|it| it.is_definition() && is_wanted(it));
    wanted.flat_map(|it| set(it).iter().cloned()).collect()
}

/// Gives the course each container that has some of its code, and each `mod name;` that the starter
/// has too. Any other `mod name;` outside test code is a task.
pub(super) fn assign_containers(entries: &mut [Entry]) {
    for index in (0..entries.len()).rev() {
        let is_empty = entries
            .get(index + 1)
            .is_none_or(|next| next.parent != Some(index));
        let entry = &mut entries[index];
        if entry.item.keyword == "mod" && entry.owner == Owner::Student {
            let has_file = entry.item.body.is_none();
            if entry.is_test_code || is_empty || (has_file && !entry.is_changed) {
                entry.owner = Owner::Course;
            } else if has_file {
                entry.owner = Owner::Task;
            }
        }

        if entry.owner == Owner::Course {
            for outer in ancestors(entries, index) {
                entries[outer].owner = Owner::Course;
            }
        }
    }
}

/// Gives the course the imports that its code may need. An import can also be a task, such as
/// `use std::cmp::max as larger;`. See [`assign_definitions`] for `has_work`.
pub(super) fn assign_imports(entries: &mut [Entry], has_work: impl Fn(&str) -> bool) {
    let is_own = |it: &Entry| it.owner != Owner::Course;
    let of_course = collect(entries, |it| !is_own(it), |it| &it.mentions.words);
    let of_student = collect(entries, is_own, |it| &it.mentions.words);
    let of_work = collect(
        entries,
        |it| it.owner == Owner::Task,
        |it| &it.mentions.items,
    );
    let of_starter = collect(entries, |it| !it.is_changed, |it| &it.mentions.items);
    let own_names = BTreeSet::from_iter(
        entries
            .iter()
            .filter(|it| is_own(it))
            .map(|it| it.item.name.clone()),
    );

    let mut changes = entries
        .iter()
        .filter(|it| it.is_changed && it.is_definition())
        .peekable();
    let has_other_changes = changes.peek().is_some();
    let has_new_tests = changes.any(|it| it.owner == Owner::Course);

    for entry in entries.iter_mut().filter(|it| it.owner == Owner::Student) {
        let Some(import) = &entry.import else {
            continue;
        };
        let name = &import.name;

        let only_serves_work = of_work.contains(name) && !import.is_renamed;
        let solves_task = !has_other_changes || (of_starter.contains(name) && !only_serves_work);
        // Students need not arrange their modules as the solution does.
        let is_from_work =
            entry.is_changed && words(import.parent()).any(|it| own_names.contains(it));
        // Code can use a trait or a glob without naming it.
        let may_be_used =
            (name == "_" || !of_student.contains(name)) && (!entry.is_changed || has_new_tests);

        entry.owner = if entry.is_test_code {
            let is_private =
                entry.is_changed && of_work.contains(name) && !of_course.contains(name);
            if is_private && name != "_" {
                Owner::Student
            } else {
                Owner::Course
            }
        } else if entry.is_changed && solves_task && has_work(&entry.file) {
            Owner::Task
        } else if (of_course.contains(name) || may_be_used) && !is_from_work {
            Owner::Course
        } else {
            Owner::Student
        };
    }
}
