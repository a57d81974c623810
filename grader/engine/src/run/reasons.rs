//! Builds the reasons of failed checks, and decides whose code the place of a panic is in.

use std::collections::BTreeSet;

use moulinette_model::locale::msg;
use moulinette_model::reason::{Location, Reason};
use moulinette_submission::sources::normalize;

/// The folders of the standard library's sources, as they appear in the place of a panic.
const STANDARD_LIBRARY: [&str; 3] = ["library/core/", "library/alloc/", "library/std/"];

/// The paths of the Rust files that the student wrote.
pub(crate) type OwnFiles = BTreeSet<String>;

/// Parses a `place` of the form `src/lib.rs:7`. Returns `None` if the file is outside the crate.
pub(super) fn parse_place(place: &str) -> Option<Location> {
    let (file, line) = place.rsplit_once(':')?;
    Some(Location {
        file: normalize(file)?,
        line: line.parse().ok()?,
    })
}

/// Parses a `place` of the form `src/lib.rs:7`, if the place is in the student's code.
pub(crate) fn own_location(place: &str, own_files: &OwnFiles) -> Option<Location> {
    parse_place(place).filter(|location| own_files.contains(&location.file))
}

/// Returns whether the `place` of a panic is inside the standard library.
pub(crate) fn is_in_std(place: &str) -> bool {
    STANDARD_LIBRARY.iter().any(|folder| place.contains(folder))
}

/// Returns the reason for a panic with `message` at `place`, such as `src/lib.rs:7`.
pub(crate) fn of_panic(message: &str, place: &str, own_files: &OwnFiles) -> Reason {
    let location = own_location(place, own_files);
    Reason {
        is_in_std: location.is_none() && is_in_std(place),
        location,
        ..Reason::from_panic(message)
    }
}

/// Converts the reason that a judge gives for a hidden check or a budget.
pub(super) fn of_judge(judged: &judge_shared::Reason, own_files: &OwnFiles) -> Box<Reason> {
    let mut reason = match &judged.panic {
        Some(panic) => of_panic(&panic.message, &panic.place, own_files),
        None => Reason::new(msg!("returns-normally"), judged.actual.as_str().into()),
    };
    if !judged.expected.is_empty() {
        reason.expected = Some(judged.expected.as_str().into());
    }

    Box::new(Reason {
        rule: judged.rule.clone(),
        call: judged.call.clone(),
        turns: judged.turns.clone(),
        is_race: judged.is_race,
        ..reason
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_file_of_the_student_is_a_location() {
        let own_files = OwnFiles::from(["src/a.rs".to_owned()]);
        let locate = |place| own_location(place, &own_files).map(|it| it.to_string());

        for place in ["src/a.rs:3", "./src/a.rs:3", "tests/../src/a.rs:3"] {
            assert_eq!(locate(place).as_deref(), Some("src/a.rs:3"));
        }
        for place in ["runner/driver.rs:3", "/kit/src/a.rs:3", "src/b.rs:3", ""] {
            assert_eq!(locate(place), None);
        }
    }
}
