//! Weighs the name of a folder, or of the owner of a Classroom 50 clone.

use super::{Evidence, Fit, known_and_different, known_and_equal};
use crate::Platform;
use crate::uploads::matching::candidate::{Candidate, Forms};
use crate::uploads::matching::spellings;

pub(super) fn weigh_folder(folder: &Forms<'_>, candidate: &Candidate<'_>) -> Fit {
    Fit {
        person: folder_as_person(folder, candidate),
        team: folder_as_team(folder, candidate),
    }
}

/// Returns the strongest evidence that an upload's `folder` is named after `candidate`, a student
/// of the roster. Names are compared exactly, in lower case, and *folded*: without case, accents
/// and punctuation.
///
/// Only `Id` and `Name` are enough for a match. `Rival` means that only the case of an identifier
/// or of a one-word name differs. That is too weak for a match, but makes a match with another student
/// doubtful. `Similar` is weaker still.
fn folder_as_person(folder: &Forms<'_>, candidate: &Candidate<'_>) -> Evidence {
    let student = candidate.student;
    let ids = &candidate.identifiers;
    let is_id = ids.iter().any(|id| known_and_equal(folder.exact, id.exact));
    let is_id_but_for_case = ids
        .iter()
        .any(|id| known_and_equal(&folder.lower, &id.lower));
    let is_email_address = folder.exact.contains('@');

    if is_id || (is_email_address && is_id_but_for_case) {
        return Evidence::Id;
    }
    if spellings::is_same_name(folder.exact, &student.name) {
        return Evidence::Name;
    }
    if is_id_but_for_case || known_and_equal(&folder.lower, &candidate.lower_name) {
        return Evidence::Rival;
    }

    // The mailbox is the part of the email address before the `@`.
    let is_like_id = ids
        .iter()
        .any(|id| known_and_equal(&folder.folded, &id.folded));
    let is_mailbox = match student.email.split_once('@') {
        Some((mailbox, _domain)) => known_and_equal(folder.exact, mailbox),
        None => false,
    };
    if is_like_id || is_mailbox || candidate.has_name_like(&folder.folded) {
        return Evidence::Similar;
    }

    // The weakest evidence is a name or an ID within the folder's name, as `ada` is in `hw1-ada`.
    // The longer that part, the stronger the evidence.
    let mut longest_part = as_part_of(folder, &candidate.lower_name);
    for id in ids {
        longest_part = longest_part.max(as_part_of(folder, &id.lower));
    }
    longest_part
}

/// Returns the strongest evidence that `folder` is named after the candidate's team.
fn folder_as_team(folder: &Forms<'_>, candidate: &Candidate<'_>) -> Evidence {
    let team = &candidate.team;
    if known_and_equal(folder.exact, team.exact) {
        Evidence::Name
    } else if known_and_equal(&folder.lower, &team.lower) {
        Evidence::Rival
    } else if known_and_equal(&folder.folded, &team.folded) {
        Evidence::Similar
    } else if candidate.has_team {
        as_part_of(folder, &team.lower)
    } else {
        Evidence::None
    }
}

/// Returns the evidence from `part`, a name or an identifier in lower case, occurring as whole
/// words in the folder's name, as `ada` does in `hw1-ada`. A longer part is stronger evidence.
fn as_part_of(folder: &Forms<'_>, part: &str) -> Evidence {
    if spellings::contains_words(&folder.lower, part) {
        Evidence::Part(part.len())
    } else {
        Evidence::None
    }
}

/// Returns how well the GitHub account that owns a repository in Classroom 50 fits `candidate`, a
/// student of the roster. Only the `username` or the `email` address identifies a person; any other
/// resemblance counts as [`Evidence::Similar`] at most.
pub(super) fn weigh_classroom50(
    username: &Forms<'_>,
    email: &str,
    candidate: &Candidate<'_>,
) -> Fit {
    let as_folder = weigh_folder(username, candidate);
    let person = if is_github_user(username, email, candidate) {
        Evidence::Id
    } else {
        as_folder.person.min(Evidence::Similar)
    };
    Fit {
        person,
        team: as_folder.team,
    }
}

/// Returns whether `candidate`, a student of the roster, has the GitHub account with this
/// `username` and `email`. GitHub ignores the case of usernames.
fn is_github_user(username: &Forms<'_>, email: &str, candidate: &Candidate<'_>) -> bool {
    let student = candidate.student;
    let has_known_username =
        student.lms_platform == Platform::Classroom50 && !student.lms_id.is_empty();
    if has_known_username {
        return student.lms_id.eq_ignore_ascii_case(username.exact);
    }

    // In a roster of the instructor's own, an equal `id` may be another person's login, so the
    // email address must not differ.
    let account_email = email.to_lowercase();
    let roster_email = student.email.to_lowercase();
    let has_username_as_id = candidate
        .identifiers
        .iter()
        .any(|id| known_and_equal(&username.lower, &id.lower));
    known_and_equal(&account_email, &roster_email)
        || (has_username_as_id && !known_and_different(&account_email, &roster_email))
}
