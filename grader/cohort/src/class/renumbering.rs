//! Notices a roster that gives a student's ID to somebody else.
//!
//! Uploads, times and adjustments are filed under IDs, so they would silently pass to that person.

use std::collections::BTreeMap;

use crate::{ClassState, Student};
use moulinette_report::escape;

/// A roster gives IDs that have uploads to other people, and their owners other IDs.
#[derive(Debug, thiserror::Error)]
#[error(
    "the roster gives IDs that have uploads to other people:\n  {}\nNothing was changed. Keep each \
     student's `id`, and give newcomers unused ones.",
    self.0.join("\n  ")
)]
pub struct ReassignedIds(Vec<String>);

/// Returns each student who had uploads in the `saved` state of a class, with the other person who
/// has that ID in the `new` state. That may also be one person under a new name.
pub(crate) fn list_reassigned<'a>(
    saved: &'a ClassState,
    new: &'a ClassState,
) -> Vec<(&'a Student, &'a Student)> {
    let present = BTreeMap::from_iter(on_roster(new).map(|student| (&student.id, student)));

    let mut pairs = Vec::new();
    for old in on_roster(saved).filter(|old| !old.attempts.is_empty()) {
        if let Some(&stranger) = present.get(&old.id)
            && old.is_same_person(stranger) == Some(false)
        {
            pairs.push((old, stranger));
        }
    }
    pairs
}

/// Fails if an ID is [reassigned](list_reassigned), and its owner is on the new roster under another
/// ID. The two people would swap their uploads, times and adjustments.
pub(crate) fn refuse(saved: &ClassState, new: &ClassState) -> Result<(), ReassignedIds> {
    let pairs = list_reassigned(saved, new);
    let has_another_id =
        |old: &Student| on_roster(new).any(|it| old.is_same_person(it) == Some(true));
    if !pairs.iter().any(|(old, _)| has_another_id(old)) {
        return Ok(());
    }

    let mut lines = Vec::new();
    for (old, stranger) in pairs {
        let line = format!("{}: {} -> {}", old.id, describe(old), describe(stranger));
        lines.push(escape::line(&line).to_string());
    }
    Err(ReassignedIds(lines))
}

fn on_roster(state: &ClassState) -> impl Iterator<Item = &Student> {
    state.everyone().filter(|student| student.on_roster)
}

fn describe(student: &Student) -> String {
    format!("{} {}", student.name, student.email)
        .trim()
        .to_owned()
}
