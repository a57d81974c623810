//! Finds the few lines of a roster that an identity can fit, so that matching is not quadratic.
//!
//! All evidence comes from two texts that are equal. The index has every text of a line that
//! [`fit`](super::fit) compares, so a new comparison there needs its texts here.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use unicode_normalization::UnicodeNormalization;

use super::candidate::{Candidate, Forms};
use super::fit::{Claim, folded_endings};
use super::spellings::fold_spelling;
use crate::{Author, Platform, Student};

/// The length in bytes up to which a folder's name is split into runs of words.
const MAX_SPLIT_NAME: usize = 255;

/// The lines of a roster, by the texts that they have.
pub(super) struct Index {
    lines_by_key: BTreeMap<String, Vec<usize>>,
    line_count: usize,
}

impl Index {
    pub(super) fn new(candidates: &[Candidate<'_>]) -> Self {
        let mut lines_by_key: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (line, candidate) in candidates.iter().enumerate() {
            for text in BTreeSet::from_iter(list_texts_of_line(candidate)) {
                lines_by_key.entry(to_key(text)).or_default().push(line);
            }
        }
        Self {
            lines_by_key,
            line_count: candidates.len(),
        }
    }

    /// Returns the indices of some lines in ascending order. `claim` fits no other line in any way.
    pub(super) fn find(&self, claim: Claim<'_>) -> Vec<usize> {
        let Some(texts) = list_texts_of_claim(claim) else {
            return Vec::from_iter(0..self.line_count);
        };

        let mut lines = BTreeSet::new();
        for text in &texts {
            let found = self.lines_by_key.get(&to_key(text));
            lines.extend(found.into_iter().flatten().copied());
        }
        Vec::from_iter(lines)
    }
}

/// Returns the same key for texts that differ only in ASCII case, or in how accents are composed.
fn to_key(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    String::from_iter(text.nfd()).to_ascii_lowercase()
}

fn list_texts_of_line<'a>(candidate: &'a Candidate<'_>) -> Vec<&'a str> {
    let student = candidate.student;
    let mut texts: Vec<&str> = vec![
        &student.name,
        &candidate.lower_name,
        &candidate.moodle_name,
        &candidate.canvas_name,
    ];
    for forms in candidate.identifiers.iter().chain([&candidate.team]) {
        texts.extend([forms.exact, forms.lower.as_str(), forms.folded.as_str()]);
    }
    texts.extend(candidate.rotations.iter().map(String::as_str));
    texts.extend(candidate.moodle_team_spellings.iter().map(String::as_str));
    texts.extend(student.email.split_once('@').map(|(mailbox, _)| mailbox));
    texts.retain(|text| !text.is_empty());

    // These are compared even if they are empty.
    texts.extend(student.identifiers.iter().map(String::as_str));
    if candidate.has_team || !candidate.canvas_team.is_empty() {
        texts.push(&candidate.canvas_team);
    }
    texts
}

/// Returns the texts by which `claim` can fit a line, or `None` if any line may fit.
fn list_texts_of_claim(claim: Claim<'_>) -> Option<Vec<String>> {
    let (platform, author) = match claim {
        Claim::Author(platform, author) => (platform, author),
        Claim::Student(student) => return Some(list_texts_of_person(student)),
    };

    match platform {
        Platform::Folders | Platform::Classroom50 => list_texts_of_folder(author),
        // The default group has no number, and fits the students without a group.
        Platform::Moodle if author.lms_id.is_empty() => None,
        Platform::Moodle => {
            let mut texts = folded_endings(&author.name);
            texts.extend([author.name.clone(), author.lms_id.clone()]);
            Some(texts)
        }
        Platform::Canvas | Platform::Gradescope => {
            let readings = iter::once(author).chain(&author.alternatives);
            let persons = readings.map(|reading| reading.to_student(platform));
            Some(persons.flat_map(|it| list_texts_of_person(&it)).collect())
        }
    }
}

fn list_texts_of_person(person: &Student) -> Vec<String> {
    let mut texts = person.identifiers.clone();
    texts.extend([&person.name, &person.email, &person.lms_id].map(String::clone));
    texts.push(fold_spelling(&person.name));
    texts
}

/// Returns the forms of the name of a folder, and each run of whole words in that name.
fn list_texts_of_folder(author: &Author) -> Option<Vec<String>> {
    let Forms {
        exact,
        lower,
        folded,
    } = Forms::of(&author.name);
    if lower.len() > MAX_SPLIT_NAME {
        return None;
    }

    let mut starts = vec![0];
    let mut ends = vec![lower.len()];
    for (position, separator) in lower.match_indices(|it: char| !it.is_alphanumeric()) {
        ends.push(position);
        starts.push(position + separator.len());
    }

    let mut texts = vec![exact.to_owned(), folded, author.email.to_lowercase()];
    for start in starts {
        let later_ends = ends.iter().filter(|&&end| end > start);
        texts.extend(later_ends.map(|&end| lower[start..end].to_owned()));
    }
    Some(texts)
}
