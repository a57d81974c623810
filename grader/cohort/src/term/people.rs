//! Finds the same student in several classes.
//!
//! IDs alone are not enough: Moodle gives a student another participant number in each assignment.

use std::collections::{BTreeMap, BTreeSet};

use crate::matching::spellings;
use crate::renumbering::is_same_person;
use crate::{Attention, Concern, Manifest, Platform, Student, StudentId};

/// A student of the term.
pub(super) struct Person {
    /// The identity, with the things about it that need attention.
    pub student: Student,
    /// For each class, the index among its students.
    pub places: Vec<Option<usize>>,
    /// Whether a class that lacks this student may have them under another identity.
    pub is_doubtful: bool,
}

/// For each class, the person's record and its index. A removed student has no index.
type Records<'a> = Vec<Option<(&'a Student, Option<usize>)>>;

/// The things that identify a student, most reliable first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Email,
    Id,
    Name,
}

const KEYS: [Key; 3] = [Key::Email, Key::Id, Key::Name];

impl Key {
    fn value(self, student: &Student) -> Option<(Self, String)> {
        let value = match self {
            Self::Email => Some(student.email.to_lowercase()).filter(|email| email.contains('@')),
            Self::Id => Some(student.id.to_string()),
            Self::Name => Some(student.name.clone()).filter(|name| !name.is_empty()),
        };
        Some((self, value?))
    }

    /// Returns whether two records with the same value of this key are one person's.
    fn proves(self, a: &Student, b: &Student) -> bool {
        // A folder's name and Canvas's form of a name differ from that in a roster.
        let has_name = |it: &Student| {
            it.on_roster || matches!(it.lms_platform, Platform::Moodle | Platform::Gradescope)
        };
        match self {
            Self::Email => true,
            Self::Id if !has_name(a) || !has_name(b) => is_numbered(a) == is_numbered(b),
            Self::Id => is_same_person(a, b).unwrap_or(is_numbered(a) == is_numbered(b)),
            Self::Name => (is_numbered(a) || is_numbered(b)) && !have_other_emails(a, b),
        }
    }
}

/// Returns the students of `classes`, sorted by ID. One who was removed from the last class that
/// has them has left the course, and gets an entry in `notes` instead.
pub(super) fn join(classes: &[&Manifest], notes: &mut Vec<Attention>) -> Vec<Person> {
    let mut people = link(classes);
    people.retain(|records| {
        let Some((student, None)) = records.iter().flatten().next_back() else {
            return true;
        };
        let text = format!(
            "{} was removed from their last class, and is left out",
            student.label()
        );
        notes.push(Attention::new(Concern::Ignored, text));
        false
    });
    // If an ID has passed to another person, its last holder keeps it.
    people.sort_by_key(|records| records.iter().rev().position(Option::is_some));
    let (doubts, mut ids) = (find_doubts(&people), BTreeSet::new());
    let mut joined = Vec::new();
    for (records, doubt) in people.iter().zip(doubts) {
        let mut student = merge(records);
        let (base, mut number) = (student.id.clone(), 1);
        while !ids.insert(student.id.as_str().to_lowercase()) {
            number += 1;
            student.id = StudentId::new(&format!("{:.25}-{number}", base.as_str()));
        }
        let is_doubtful = doubt.is_some();
        student.attention.extend(doubt);
        joined.push(Person {
            student,
            places: records
                .iter()
                .map(|record| record.and_then(|(_, place)| place))
                .collect(),
            is_doubtful,
        });
    }
    joined.sort_by(|a, b| a.student.id.cmp(&b.student.id));
    joined
}

/// Groups the records that certainly belong together.
fn link<'a>(classes: &[&'a Manifest]) -> Vec<Records<'a>> {
    let members = |class: &'a Manifest| {
        let current = class
            .students
            .iter()
            .enumerate()
            .map(|(at, student)| (student, Some(at)));
        let all = current.chain(class.removed.iter().map(|student| (student, None)));
        all.filter(|(student, _)| !student.unmatched)
    };
    let values = |student: &'a Student| KEYS.into_iter().filter_map(move |key| key.value(student));
    // A value that two students of one class share identifies nobody.
    let mut shared = BTreeSet::new();
    for class in classes {
        let mut seen = BTreeSet::new();
        let all = members(class).flat_map(|(student, _)| values(student));
        shared.extend(all.filter(|value| !seen.insert(value.clone())));
    }
    let (mut people, mut index) = (Vec::<Records<'a>>::new(), BTreeMap::<_, usize>::new());
    for (at, class) in classes.iter().enumerate() {
        let mut open = Vec::from_iter(members(class));
        for key in KEYS {
            open.retain(|&(student, place)| {
                let known = key
                    .value(student)
                    .and_then(|value| index.get(&value).copied());
                let is_free = |records: &Records<'a>| {
                    records[at].is_none()
                        && records
                            .iter()
                            .flatten()
                            .all(|(old, _)| key.proves(old, student))
                };
                let person = known.filter(|person| is_free(&people[*person]));
                person
                    .map(|person| people[person][at] = Some((student, place)))
                    .is_none()
            });
        }
        for record in open {
            people.push(
                (0..classes.len())
                    .map(|class| (class == at).then_some(record))
                    .collect(),
            );
        }
        for (person, records) in people.iter().enumerate() {
            let own = records[at]
                .into_iter()
                .flat_map(|(student, _)| values(student));
            index.extend(
                own.filter(|value| !shared.contains(value))
                    .map(|value| (value, person)),
            );
        }
    }
    people
}

/// Reports each person who resembles another one with whom they share no class.
fn find_doubts(people: &[Records<'_>]) -> Vec<Option<Attention>> {
    let mut groups: BTreeMap<(Key, String), BTreeMap<usize, &Student>> = BTreeMap::new();
    for (at, records) in people.iter().enumerate() {
        if records.iter().all(Option::is_some) {
            continue;
        }
        for (student, _) in records.iter().flatten() {
            let name = spellings::rotations(&student.name).into_iter().min();
            let name = name.or_else(|| is_numbered(student).then(String::new));
            let id = (!is_numbered(student)).then(|| spellings::fold(student.id.as_str()));
            for value in [
                id.map(|id| (Key::Id, id)),
                name.map(|name| (Key::Name, name)),
            ]
            .into_iter()
            .flatten()
            {
                groups.entry(value).or_default().insert(at, student);
            }
        }
    }
    let mut doubts = vec![None; people.len()];
    for ((key, _), group) in &groups {
        for (&at, student) in group {
            let is_rival = |(other, record): &(&usize, &&Student)| {
                let is_apart = people[at]
                    .iter()
                    .zip(&people[**other])
                    .all(|(a, b)| a.is_none() || b.is_none());
                is_apart && (*key == Key::Id || !have_other_emails(student, record))
            };
            if let Some((_, other)) = group.iter().find(is_rival) {
                let text = format!(
                    "may be the same person as {} of another class; give these classes a roster with the same \
                     `id`, `name` and `email` for each student",
                    other.label()
                );
                doubts[at] = Some(Attention::new(Concern::Pending, text));
            }
        }
    }
    doubts
}

/// Returns the identity that the records give, preferring rosters and then later classes.
fn merge(records: &Records<'_>) -> Student {
    let mut all = Vec::from_iter(records.iter().rev().flatten().map(|(student, _)| *student));
    all.sort_by_key(|student| (is_numbered(student), !student.on_roster));
    let first = |field: fn(&Student) -> &String| {
        let mut values = all.iter().map(|student| field(student));
        values
            .find(|value| !value.is_empty())
            .cloned()
            .unwrap_or_default()
    };
    let mut student = Student {
        id: all[0].id.clone(),
        name: first(|student| &student.name),
        email: first(|student| &student.email),
        section: first(|student| &student.section),
        identifiers: all[0].identifiers.clone(),
        on_roster: all[0].on_roster,
        ..Student::default()
    };
    if is_numbered(all[0]) && all.iter().any(|other| other.id != student.id) {
        student.id = StudentId::new(if student.email.is_empty() {
            &student.name
        } else {
            &student.email
        });
    }
    // Moodle's number means nothing in the worksheet of another assignment.
    if all[0].lms_platform != Platform::Moodle {
        (student.lms_id, student.lms_platform) = (all[0].lms_id.clone(), all[0].lms_platform);
        student.upload.clone_from(&all[0].upload);
    }
    if all
        .iter()
        .flat_map(|it| &it.attention)
        .any(|item| item.concern == Concern::Draft)
    {
        let text = "some work is a draft in Moodle, so the total is exported only with `--export-anyway drafts`";
        student.attention.push(Attention::new(Concern::Draft, text));
    }
    student
}

/// Returns whether the student's ID is a Moodle participant number.
fn is_numbered(student: &Student) -> bool {
    student.lms_platform == Platform::Moodle && student.id.as_str() == student.lms_id
}

fn have_other_emails(a: &Student, b: &Student) -> bool {
    !a.email.is_empty() && !b.email.is_empty() && !a.email.eq_ignore_ascii_case(&b.email)
}
