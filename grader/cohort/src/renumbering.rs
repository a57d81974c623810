//! Notices a roster that gives a student's ID to somebody else.
//!
//! Uploads, times and adjustments are filed under IDs, so they would silently pass to that person.

use super::{CohortError, Manifest, Student};
use moulinette_report::escape;

/// Fails if an ID that had work in `saved` names another person in `new`. Being `confirmed` helps
/// only if the earlier person is not listed under another ID, and so may just have been renamed.
pub(super) fn check(saved: &Manifest, new: &Manifest, confirmed: bool) -> Result<(), CohortError> {
    let (mut lines, mut is_renumbered) = (Vec::new(), false);
    for old in everyone(saved).filter(|old| !old.attempts.is_empty()) {
        let Some(now) =
            everyone(new).find(|now| now.id == old.id && is_same_person(old, now) == Some(false))
        else {
            continue;
        };
        is_renumbered |= everyone(new).any(|other| is_same_person(old, other) == Some(true));
        let line = format!("{}: {} -> {}", old.id, describe(old), describe(now));
        lines.push(format!("  {}", escape::line(&line)));
    }
    if lines.is_empty() || (confirmed && !is_renumbered) {
        return Ok(());
    }
    let remedy = if is_renumbered {
        "Keep each student's `id`, and give newcomers unused ones."
    } else {
        "Give newcomers unused IDs. If these are the same people under new names, add `--confirm`."
    };
    Err(CohortError::Input(format!(
        "the roster gives IDs that have uploads to other people:\n{}\nNothing was changed. {remedy}",
        lines.join("\n")
    )))
}

fn everyone(manifest: &Manifest) -> impl Iterator<Item = &Student> {
    manifest
        .students
        .iter()
        .chain(&manifest.removed)
        .filter(|student| student.on_roster)
}

/// Compares email addresses and names. Returns `None` if neither is known for both.
pub(super) fn is_same_person(a: &Student, b: &Student) -> Option<bool> {
    [(&a.email, &b.email), (&a.name, &b.name)]
        .into_iter()
        .filter(|(a, b)| !a.is_empty() && !b.is_empty())
        .map(|(a, b)| a.eq_ignore_ascii_case(b))
        .reduce(|email, name| email || name)
}

fn describe(student: &Student) -> String {
    format!("{} {}", student.name, student.email)
        .trim()
        .to_owned()
}
