//! The class as the author of a new decision could have seen it.

use super::NO_UPLOAD;
use crate::{ClassState, Student};

/// Two states of a class: the one whose outputs an author had, and the one that has their decision.
#[derive(Clone, Copy)]
pub(crate) struct View<'a> {
    /// It has no marks if the decision came with the first download.
    pub seen: &'a ClassState,
    /// The newest state before this run. It differs from `seen` for an old copy of a file.
    pub saved: &'a ClassState,
    pub now: &'a ClassState,
}

impl<'a> View<'a> {
    /// Returns the key of the upload that counted for `student`.
    pub fn counted(self, student: &'a Student) -> &'a str {
        match self.seen.marks.get(&student.id) {
            Some(outcome) if !outcome.upload.is_empty() => &outcome.upload,
            _ => self.attempts(student).pop().unwrap_or(NO_UPLOAD),
        }
    }

    /// Returns the keys of the attempts that `student` had, in the order of their numbers.
    pub fn attempts(self, student: &'a Student) -> Vec<&'a str> {
        if let Some(outcome) = self.seen.marks.get(&student.id)
            && let Some(earlier) = self.earlier(student)
        {
            // A run that was stopped may have added attempts that no output shows.
            let mut keys = keys_of(self.seen, earlier);
            keys.truncate(outcome.attempts);
            return keys;
        }

        // The student is new, or has a new ID. Their uploads may have been there under another.
        let mut keys = keys_of(self.now, student);
        if !self.seen.marks.is_empty() {
            keys.retain(|key| self.seen.uploads.iter().any(|upload| upload.key == *key));
        }
        keys
    }

    /// Returns the key of the upload that the author calls attempt `number` of `student`. They may
    /// name one that is newer than their copy of a file, but none that only this run brings.
    pub fn numbered(self, student: &'a Student, number: usize) -> Option<&'a str> {
        let seen = self.attempts(student);
        let newest = Self {
            seen: self.saved,
            ..self
        };
        let saved = newest.attempts(student);
        seen.get(number - 1).or(saved.get(number - 1)).copied()
    }

    /// Like [`Self::numbered`] for a choice, which judges nothing and so may name a new upload.
    pub fn chosen(self, student: &'a Student, number: usize) -> Option<&'a str> {
        let arriving = keys_of(self.now, student).get(number - 1).copied();
        self.numbered(student, number).or(arriving)
    }

    /// Returns the students who were in `team`, or those who are in it if it is new.
    pub fn members(self, team: &str) -> Vec<&'a Student> {
        let members_in = |state: &'a ClassState| -> Vec<&'a Student> {
            state
                .everyone()
                .filter(|student| student.team == team)
                .collect()
        };

        let members = members_in(self.seen);
        if members.is_empty() {
            return members_in(self.now);
        }
        members
    }

    /// Returns whether `student` has joined their team since.
    pub fn has_joined_team(self, student: &Student) -> bool {
        let was_member = self
            .earlier(student)
            .is_some_and(|earlier| earlier.team == student.team);
        !student.team.is_empty() && !was_member
    }

    fn earlier(self, student: &Student) -> Option<&'a Student> {
        let students = &self.seen.students;
        match students.binary_search_by(|other| other.id.cmp(&student.id)) {
            Ok(index) => Some(&students[index]),
            Err(_) => self.seen.removed.iter().find(|it| it.id == student.id),
        }
    }
}

fn keys_of<'a>(state: &'a ClassState, student: &Student) -> Vec<&'a str> {
    student
        .attempts
        .iter()
        .map(|attempt| state.upload_of(attempt).key.as_str())
        .collect()
}
