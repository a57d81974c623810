//! Compares two full records of a person, such as a line of a roster and one of an LMS's sheet.

use std::iter;

use super::{Evidence, Fit, known_and_different, known_and_equal};
use crate::uploads::matching::candidate::Candidate;
use crate::uploads::matching::spellings::{fold_spelling, is_same_name};
use crate::{Platform, Student};

/// Returns how well `other`, a student from another list, fits each of `candidates`. Only the
/// persons are compared: `other` is never matched with the name of a candidate's team.
pub(super) fn weigh_student(other: &Student, candidates: &[&Candidate<'_>]) -> Vec<Fit> {
    let folded_name = fold_spelling(&other.name);
    let is_name_on_roster = candidates
        .iter()
        .any(|candidate| candidate.has_name_like(&folded_name));

    let mut fits = Vec::new();
    for candidate in candidates {
        fits.push(Fit {
            person: compare_persons(other, &folded_name, candidate, is_name_on_roster),
            team: Evidence::None,
        });
    }
    fits
}

/// Returns the evidence that `other` is the candidate, a student of the roster. `folded_name` is
/// the name of `other` without case, accents and punctuation, and `is_name_on_roster` says whether
/// any student of the roster has such a name.
///
/// A shared email address or number gives `Evidence::Id`, unless the other details contradict it.
/// It then gives only [`Evidence::Rival`], which is too weak for a match, but makes a match with
/// another student doubtful.
fn compare_persons(
    other: &Student,
    folded_name: &str,
    candidate: &Candidate<'_>,
    is_name_on_roster: bool,
) -> Evidence {
    let student = candidate.student;
    let lms_number = candidate.number_on(other.lms_platform);

    let shares_email = share_email_address(student, other);
    let shares_id = other.identifiers.iter().any(|id| candidate.has_id(id));
    let shares_lms_number = known_and_equal(lms_number, &other.lms_id);
    let is_similar_name = candidate.has_name_like(folded_name);

    // Different identifiers conflict only if both people have a student number. Otherwise one may
    // be a login and the other a number of the same person.
    let student_numbers_differ =
        !shares_id && has_student_number(student) && has_student_number(other);
    let numbers_differ = student_numbers_differ || known_and_different(lms_number, &other.lms_id);
    let emails_differ = !shares_email && known_and_different(&student.email, &other.email);
    let names_differ = !is_similar_name && known_and_different(&student.name, &other.name);

    // If the names differ, an equal LMS number may be a coincidence: it may be a Moodle group's, or
    // come from another platform. Canvas and Gradescope numbers always belong to a person.
    let is_lms_number_trusted =
        !names_differ || matches!(other.lms_platform, Platform::Canvas | Platform::Gradescope);
    let shares_number = shares_id || (shares_lms_number && is_lms_number_trusted);

    // A shared email address is contradicted only if both the number and the name differ.
    //
    // A shared number is contradicted more easily, because numbers get mistyped. Unless the names
    // are similar, a different email address is enough. So is a name that belongs to somebody else
    // on the roster.
    let is_email_contradicted = numbers_differ && names_differ;
    let is_number_contradicted =
        !is_similar_name && (emails_differ || (names_differ && is_name_on_roster));

    if (shares_email && !is_email_contradicted) || (shares_number && !is_number_contradicted) {
        Evidence::Id
    } else if shares_email || shares_number {
        Evidence::Rival
    } else if is_same_name(&student.name, &other.name) && !numbers_differ && !emails_differ {
        Evidence::Name
    } else if is_similar_name || shares_lms_number {
        Evidence::Similar
    } else {
        Evidence::None
    }
}

/// Returns whether two students have the same email address, as their `email` or among their
/// identifiers.
fn share_email_address(a: &Student, b: &Student) -> bool {
    email_addresses(a)
        .any(|address| email_addresses(b).any(|other| address.eq_ignore_ascii_case(other)))
}

fn email_addresses(student: &Student) -> impl Iterator<Item = &String> {
    iter::once(&student.email)
        .chain(&student.identifiers)
        .filter(|text| text.contains('@'))
}

/// Returns whether an identifier of `student` has a digit and is no email address.
fn has_student_number(student: &Student) -> bool {
    student
        .identifiers
        .iter()
        .any(|id| id.contains(|c: char| c.is_ascii_digit()) && !id.contains('@'))
}
