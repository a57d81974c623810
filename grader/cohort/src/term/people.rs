//! Finds the same student in several classes.
//!
//! IDs alone are not enough: Moodle gives a student another participant number in each assignment.

use std::collections::BTreeSet;

use crate::{Attention, ClassState, Concern, Platform, Student, StudentId};

mod linking;
mod lookalikes;

/// A student of the term.
pub(super) struct Person {
    /// The student's ID, name and email address, with a remark if the identity is uncertain.
    pub(super) student: Student,
    /// For each class, the student's index in that class, or `None` if the class lacks the student.
    pub(super) index_by_class: Vec<Option<usize>>,
    /// Whether a class that lacks this student may have them under another identity.
    pub(super) is_doubtful: bool,
}

/// A student as listed in one class.
#[derive(Clone, Copy)]
struct Record<'a> {
    student: &'a Student,
    /// The index among the students of the class, or `None` if the student was removed from it.
    index_in_class: Option<usize>,
}

/// One person as each class of the term lists them, with an element per class. The element is
/// `None` if the class lacks the person.
type Records<'a> = Vec<Option<Record<'a>>>;

/// Returns the students of all `classes`, sorted by ID. A student who is in several classes becomes
/// one `Person`, with an ID that is unique in the term. `classes` are sorted by due date.
///
/// A student who was removed from their last class has left the course. Such a student is left out,
/// and gets a remark in `notes`.
pub(super) fn join(classes: &[&ClassState], notes: &mut Vec<Attention>) -> Vec<Person> {
    let mut enrolled = Vec::new();

    for records in linking::group_by_person(classes) {
        if let Some(last) = records.iter().flatten().next_back()
            && last.index_in_class.is_none()
        {
            let text = format!(
                "{} was removed from their last class, and is left out",
                last.student.label()
            );
            notes.push(Attention::new(Concern::Ignored, text));
        } else {
            enrolled.push(records);
        }
    }

    // Put the most recently seen people first. If an ID has passed to another person, the latest
    // holder then keeps the ID, and the earlier holder gets a form such as `ada-2`.
    enrolled.sort_by_key(|records| records.iter().rev().position(Option::is_some));

    let doubts = lookalikes::find(&enrolled);

    let mut used_ids = BTreeSet::new();
    let mut people = Vec::new();
    for (records, doubt) in enrolled.iter().zip(doubts) {
        // Combine the IDs, names and addresses from the person's classes into one identity.
        let mut student = merge(records);
        student.id = reserve_id(&student.id, &mut used_ids);

        let is_doubtful = doubt.is_some();
        if let Some(remark) = doubt {
            student.attention.push(remark);
        }
        let index_by_class = records
            .iter()
            .map(|record| record.as_ref()?.index_in_class)
            .collect();
        people.push(Person {
            student,
            index_by_class,
            is_doubtful,
        });
    }
    people.sort_by(|a, b| a.student.id.cmp(&b.student.id));
    people
}

/// Returns the ID `wanted`, or a numbered form such as `ada-2` if that ID is taken. Adds the result
/// to `used_ids`, in lower case.
fn reserve_id(wanted: &StudentId, used_ids: &mut BTreeSet<String>) -> StudentId {
    let mut id = wanted.clone();
    let mut number = 1;
    while !used_ids.insert(id.as_str().to_lowercase()) {
        number += 1;
        id = StudentId::new(&format!("{:.25}-{number}", wanted.as_str()));
    }
    id
}

/// Combines one person's `records`, which describe the person as each class lists them, into a
/// single identity for the term.
///
/// The name, the address and the section each come from the most reliable record that has a value.
/// Everything else comes from the most reliable record of all, the *primary* record.
///
/// Records are ranked by three tests, of which the first matters most: the ID is no Moodle number,
/// the record is from a roster, and the record is from a later class.
fn merge(records: &Records<'_>) -> Student {
    let sources = by_reliability(records);
    let primary = sources[0];
    let mut student = Student {
        id: primary.id.clone(),
        name: first_value(&sources, |source| &source.name),
        email: first_value(&sources, |source| &source.email),
        section: first_value(&sources, |source| &source.section),
        identifiers: primary.identifiers.clone(),
        on_roster: primary.on_roster,
        ..Student::default()
    };

    // Moodle gives a student another participant number in each assignment. If the ID is such a
    // number and differs between the classes, use the email address or the name instead.
    let has_several_ids = sources.iter().any(|source| source.id != primary.id);
    let is_id_a_moodle_number = is_numbered(primary);
    if is_id_a_moodle_number && has_several_ids {
        let lasting_id = if student.email.is_empty() {
            &student.name
        } else {
            &student.email
        };
        student.id = StudentId::new(lasting_id);
    }

    // Keep the LMS's ID for exports, except Moodle's, which is valid for only one assignment.
    if primary.lms_platform != Platform::Moodle {
        student.lms_id.clone_from(&primary.lms_id);
        student.lms_platform = primary.lms_platform;
        student.upload.clone_from(&primary.upload);
    }

    if sources
        .iter()
        .any(|source| source.has_concern(Concern::Unsubmitted))
    {
        let text = "some work was not submitted in Moodle, so the total is exported only with `--export-anyway unsubmitted`";
        student
            .attention
            .push(Attention::new(Concern::Unsubmitted, text));
    }
    student
}

/// Returns the records of one person in all their classes, the most reliable record first. The
/// criteria are, in order:
///
/// - The record's ID is not just a Moodle number.
/// - The student is on the class's roster.
/// - The class comes later in the term.
fn by_reliability<'a>(records: &Records<'a>) -> Vec<&'a Student> {
    let latest_first = records.iter().rev().flatten();
    let mut students: Vec<&Student> = latest_first.map(|record| record.student).collect();
    students.sort_by_key(|student| (is_numbered(student), !student.on_roster));
    students
}

/// Returns the first value of `field` that is not empty, or else an empty text.
fn first_value(students: &[&Student], field: fn(&Student) -> &String) -> String {
    for student in students {
        let value = field(student);
        if !value.is_empty() {
            return value.clone();
        }
    }
    String::new()
}

/// Returns whether the student's ID is a Moodle participant number.
fn is_numbered(student: &Student) -> bool {
    student.lms_platform == Platform::Moodle && student.id.as_str() == student.lms_id
}

/// Returns whether both students have an email address, and the addresses differ.
fn have_other_emails(a: &Student, b: &Student) -> bool {
    !a.email.is_empty() && !b.email.is_empty() && !a.email.eq_ignore_ascii_case(&b.email)
}
