//! Finds the records in different classes that certainly belong to the same person.

use std::collections::{BTreeMap, BTreeSet};

use super::{Record, Records, have_other_emails, is_numbered};
use crate::class::renumbering::is_same_person;
use crate::{ClassState, Platform, Student};

/// A field by which a student can be recognised in another class.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Email,
    Id,
    Name,
}

/// All keys, most reliable first.
const KEYS: [Key; 3] = [Key::Email, Key::Id, Key::Name];

/// A field, such as the email address, with a student's value of that field.
type KeyValue = (Key, String);

impl Key {
    /// Returns the student's value of this key, or `None` if the student has no usable value.
    fn value_of(self, student: &Student) -> Option<KeyValue> {
        let value = match self {
            Self::Email if student.email.contains('@') => student.email.to_lowercase(),
            Self::Id => student.id.to_string(),
            Self::Name if !student.name.is_empty() => student.name.clone(),
            _ => return None,
        };
        Some((self, value))
    }

    /// Returns whether `a` and `b`, two students of different classes, are the same person. The
    /// caller has found that both have the same value in this field.
    fn proves(self, a: &Student, b: &Student) -> bool {
        match self {
            Self::Email => true,
            Self::Id => {
                let are_comparable = has_real_name(a) && has_real_name(b);
                if are_comparable && let Some(is_same) = is_same_person(a, b) {
                    return is_same;
                }
                // A participant number may equal an ID of another kind by chance.
                is_numbered(a) == is_numbered(b)
            }
            // A name serves only in place of a participant number, which is no lasting ID.
            Self::Name => (is_numbered(a) || is_numbered(b)) && !have_other_emails(a, b),
        }
    }
}

/// Returns whether the student's name is a full name that can be compared with a roster. A folder's
/// name and Canvas's form of a name are not.
pub(super) fn has_real_name(student: &Student) -> bool {
    student.on_roster
        || matches!(
            student.lms_platform,
            Platform::Moodle | Platform::Gradescope
        )
}

fn key_values(student: &Student) -> Vec<KeyValue> {
    KEYS.iter()
        .filter_map(|key| key.value_of(student))
        .collect()
}

/// Groups the students of `classes` by person. Returns for each person a *record* per class, which
/// is the student as that class lists them, or `None`.
///
/// The records of each class are linked to the people of the earlier classes: first by email
/// address, then by ID, then by name. Each record that is left over is a new person.
pub(super) fn group_by_person<'a>(classes: &[&'a ClassState]) -> Vec<Records<'a>> {
    let mut linker = Linker {
        people: Vec::new(),
        person_by_value: BTreeMap::new(),
        ambiguous: ambiguous_values(classes),
    };

    for (class, state) in classes.iter().enumerate() {
        let mut unlinked = records_of(state);
        for key in KEYS {
            unlinked = linker.link_by(key, class, unlinked);
        }

        for record in unlinked {
            let mut new_person = vec![None; classes.len()];
            new_person[class] = Some(record);
            linker.people.push(new_person);
        }

        // Index the addresses, IDs and names of this class, for linking the later classes.
        linker.learn_values(class);
    }
    linker.people
}

/// Returns the current and the removed students of a class, without the authors of unmatched
/// uploads.
fn records_of(class: &ClassState) -> Vec<Record<'_>> {
    let mut records = Vec::new();
    for (place, student) in class.students.iter().enumerate() {
        records.push(Record {
            student,
            index_in_class: Some(place),
        });
    }
    for student in &class.removed {
        records.push(Record {
            student,
            index_in_class: None,
        });
    }
    records.retain(|record| !record.student.is_unmatched_author);
    records
}

/// Returns the addresses, IDs and names that two students of one class share. Such a value
/// identifies nobody.
fn ambiguous_values(classes: &[&ClassState]) -> BTreeSet<KeyValue> {
    let mut ambiguous = BTreeSet::new();
    for class in classes {
        let mut seen = BTreeSet::new();
        for record in records_of(class) {
            for value in key_values(record.student) {
                if !seen.insert(value.clone()) {
                    ambiguous.insert(value);
                }
            }
        }
    }
    ambiguous
}

/// The people who were found in the classes so far, with an index for recognising them in later
/// classes.
struct Linker<'a> {
    people: Vec<Records<'a>>,
    /// For each address, ID or name, the index in `people` of the last person who had that value.
    person_by_value: BTreeMap<KeyValue, usize>,
    ambiguous: BTreeSet<KeyValue>,
}

impl<'a> Linker<'a> {
    /// Links each of `records` to the known person who has the same value of `key`. Returns the
    /// records that could not be linked. `class` is the index of the records' class.
    fn link_by(&mut self, key: Key, class: usize, records: Vec<Record<'a>>) -> Vec<Record<'a>> {
        let mut unlinked = Vec::new();
        for record in records {
            match self.find_person(key, class, record.student) {
                Some(person) => self.people[person][class] = Some(record),
                None => unlinked.push(record),
            }
        }
        unlinked
    }

    /// Returns the index of the person who has the same value of `key` as `student`. Returns `None`
    /// if that person already has a record in `class`, or has a record that contradicts `student`.
    fn find_person(&self, key: Key, class: usize, student: &Student) -> Option<usize> {
        let person = *self.person_by_value.get(&key.value_of(student)?)?;
        let records = &self.people[person];
        if records[class].is_some() {
            return None;
        }
        let all_agree = records
            .iter()
            .flatten()
            .all(|record| key.proves(record.student, student));
        all_agree.then_some(person)
    }

    /// Indexes the people of `class` by their addresses, IDs and names, so that the records of
    /// later classes can be linked to them.
    fn learn_values(&mut self, class: usize) {
        for (person, records) in self.people.iter().enumerate() {
            let Some(record) = records[class] else {
                continue;
            };
            for value in key_values(record.student) {
                if !self.ambiguous.contains(&value) {
                    self.person_by_value.insert(value, person);
                }
            }
        }
    }
}
