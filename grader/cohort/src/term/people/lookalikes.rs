//! Finds people who could not be linked across classes, but may be the same.

use std::collections::BTreeMap;

use super::linking::has_real_name;
use super::{Records, have_other_emails, is_numbered};
use crate::uploads::matching::spellings;
use crate::{Attention, Concern, Student};

/// An ID or a name without case, accents and punctuation, so that similar spellings are equal.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    Id(String),
    Name(String),
}

/// Returns, for each of `people`, a remark if the person may also be in the list under another
/// identity. Each element of `people` describes one person as each class of the term lists them.
///
/// Two people may be the same only if they share no class. They get a remark if their IDs are
/// similar, or if their names are similar and their email addresses do not differ. They also get a
/// remark if the two have no kind of identity in common, such as an ID, a name or an address.
pub(super) fn find(people: &[Records<'_>]) -> Vec<Option<Attention>> {
    let mut remarks = vec![None; people.len()];

    for (likeness, group) in group_by_likeness(people) {
        let is_by_name = matches!(likeness, Likeness::Name(_));

        for (&person, student) in &group {
            for (&other_person, other) in &group {
                // Two students of one class are different people. This also skips comparing a
                // person with themselves.
                if share_a_class(&people[person], &people[other_person]) {
                    continue;
                }
                if is_by_name && have_other_emails(student, other) {
                    continue;
                }
                let text = format!(
                    "may be the same person as {} of another class; give these classes a roster with the same \
                     `id`, `name` and `email` for each student",
                    other.label()
                );
                remarks[person] = Some(Attention::new(Concern::Pending, text));
                break;
            }
        }
    }

    // Also add a remark for people who cannot be compared with somebody of another class. For
    // example, one person is known only by a Moodle number, and the other only by name.
    for person in find_incomparable(people) {
        let text = "cannot be matched across classes, which have no name, address or `id` to compare; after blind \
                    marking, reveal the identities and rescore that class with its new `--moodle-worksheet`, or else \
                    give the classes a roster";
        remarks[person].get_or_insert_with(|| Attention::new(Concern::Pending, text));
    }
    remarks
}

/// Says which details of a person, such as the email address or the name, at least one class has.
struct Known {
    email: bool,
    name: bool,
    /// Whether the person has an ID other than a Moodle participant number.
    lasting_id: bool,
}

impl Known {
    fn of(records: &Records<'_>) -> Self {
        let has = |test: fn(&Student) -> bool| records.iter().flatten().any(|it| test(it.student));
        Self {
            email: has(|student| !student.email.is_empty()),
            name: has(|student| has_real_name(student) && !student.name.is_empty()),
            lasting_id: has(|student| !is_numbered(student)),
        }
    }

    /// Returns whether two people can be compared: both have an email address, both have a name, or
    /// both have an ID other than a Moodle participant number. The values need not be equal.
    fn overlaps(&self, other: &Self) -> bool {
        (self.email && other.email)
            || (self.name && other.name)
            || (self.lasting_id && other.lasting_id)
    }
}

/// Returns the indices of the `people` who cannot be told apart from some person of another class,
/// because the two have no kind of identity in common.
fn find_incomparable(people: &[Records<'_>]) -> Vec<usize> {
    // A person who is in every class cannot have a second identity.
    let mut incomplete = Vec::new();
    for (person, records) in people.iter().enumerate() {
        if records.iter().any(Option::is_none) {
            incomplete.push((person, Known::of(records)));
        }
    }

    let mut found = Vec::new();
    for (person, known) in &incomplete {
        let has_double = incomplete.iter().any(|(other, other_known)| {
            !known.overlaps(other_known) && !share_a_class(&people[*person], &people[*other])
        });
        if has_double {
            found.push(*person);
        }
    }
    found
}

/// Groups people who have a similar ID or name. People who are in every class are left out.
///
/// Each group maps a person's index in `people` to the person's latest record with that ID or name.
fn group_by_likeness<'a>(
    people: &[Records<'a>],
) -> BTreeMap<Likeness, BTreeMap<usize, &'a Student>> {
    let mut groups: BTreeMap<Likeness, BTreeMap<usize, &Student>> = BTreeMap::new();
    for (person, records) in people.iter().enumerate() {
        let is_in_every_class = records.iter().all(Option::is_some);
        if is_in_every_class {
            continue;
        }
        for record in records.iter().flatten() {
            for likeness in likenesses(record.student) {
                groups
                    .entry(likeness)
                    .or_default()
                    .insert(person, record.student);
            }
        }
    }
    groups
}

/// Returns the student's ID and name without case, accents and punctuation. A Moodle participant
/// number is left out, because it differs in each class.
fn likenesses(student: &Student) -> Vec<Likeness> {
    let mut likenesses = Vec::new();
    if !is_numbered(student) {
        likenesses.push(Likeness::Id(spellings::fold_spelling(student.id.as_str())));
    }

    // A rotation moves the first words of the name to its end. Taking the smallest rotation makes
    // "Ada Lovelace" and "Lovelace Ada" equal.
    if let Some(name) = spellings::rotations(&student.name).into_iter().min() {
        likenesses.push(Likeness::Name(name));
    }
    likenesses
}

fn share_a_class(a: &Records<'_>, b: &Records<'_>) -> bool {
    a.iter()
        .zip(b)
        .any(|(in_a, in_b)| in_a.is_some() && in_b.is_some())
}
