//! Notices a roster that gives a student's ID to somebody else.
//!
//! Uploads, times and adjustments are filed under IDs, so they would silently pass to that person.

use std::collections::BTreeMap;

use crate::{ClassState, Student};
use moulinette_report::escape;

/// A roster gives IDs that have uploads to other people.
#[derive(Debug, thiserror::Error)]
#[error(
    "the roster gives IDs that have uploads to other people:\n{}\nNothing was changed. {}",
    self.lines.join("\n"),
    self.remedy()
)]
pub struct ReassignedIds {
    /// An indented line for each ID, with the earlier person and the new person.
    lines: Vec<String>,
    /// Whether a person whose ID went to somebody else is on the new roster under another ID.
    is_renumbered: bool,
}

impl ReassignedIds {
    fn remedy(&self) -> &'static str {
        if self.is_renumbered {
            "Keep each student's `id`, and give newcomers unused ones."
        } else {
            "Give newcomers unused IDs. If these are the same people under new names, add `--confirm`."
        }
    }
}

/// Fails if an ID that had uploads in the `saved` state of a class names another person in the
/// `new` state. That person would silently get the uploads, times and adjustments under the ID.
///
/// With `confirmed` (`--confirm`), such a change is accepted as a change of name. It is still
/// refused if any of the earlier people is on the new roster under another ID.
pub(crate) fn refuse_reassigned_ids(
    saved: &ClassState,
    new: &ClassState,
    confirmed: bool,
) -> Result<(), ReassignedIds> {
    let present = BTreeMap::from_iter(on_roster(new).map(|student| (&student.id, student)));

    let mut reassigned_ids = Vec::new();
    let mut is_renumbered = false;
    for old in on_roster(saved) {
        if old.attempts.is_empty() {
            continue;
        }

        let with_id = present.get(&old.id).copied();
        let stranger = with_id.filter(|now| is_same_person(old, now) == Some(false));
        let Some(stranger) = stranger else {
            continue;
        };

        let has_another_id = || on_roster(new).any(|it| is_same_person(old, it) == Some(true));
        is_renumbered = is_renumbered || has_another_id();
        let line = format!("{}: {} -> {}", old.id, describe(old), describe(stranger));
        reassigned_ids.push(format!("  {}", escape::line(&line)));
    }

    if reassigned_ids.is_empty() || (confirmed && !is_renumbered) {
        return Ok(());
    }

    Err(ReassignedIds {
        lines: reassigned_ids,
        is_renumbered,
    })
}

fn on_roster(state: &ClassState) -> impl Iterator<Item = &Student> {
    state.everyone().filter(|student| student.on_roster)
}

/// Returns whether two students have the same email address or the same name. Returns `None` if
/// neither the addresses nor the names can be compared, because one of each is empty.
fn is_same_person(a: &Student, b: &Student) -> Option<bool> {
    match (
        compare_known(&a.email, &b.email),
        compare_known(&a.name, &b.name),
    ) {
        (None, None) => None,
        (Some(true), _) | (_, Some(true)) => Some(true),
        _ => Some(false),
    }
}

/// Returns whether two fields are equal, or `None` if one is empty.
fn compare_known(a: &str, b: &str) -> Option<bool> {
    if a.is_empty() || b.is_empty() {
        return None;
    }
    Some(a.eq_ignore_ascii_case(b))
}

fn describe(student: &Student) -> String {
    format!("{} {}", student.name, student.email)
        .trim()
        .to_owned()
}
