//! Keeps track of who is in a class, as rosters change and the instructor removes students.

use std::collections::BTreeSet;

use super::ClassError;
use crate::uploads::matching;
use crate::uploads::roster::Line;
use crate::{ClassState, CohortError, Roster, Student, StudentId};

impl ClassState {
    /// Takes the students with the IDs in `remove` out of the grades, and puts the students in
    /// `reinstate` back. The uploads of a removed student are kept.
    pub fn enrol(&mut self, remove: &[String], reinstate: &[String]) -> Result<(), CohortError> {
        for id in remove {
            self.remove_student(id)?;
        }

        for id in reinstate {
            let returning = self
                .removed
                .extract_if(.., |student| student.id.as_str() == id);
            self.students.extend(returning);
            // This fails for an ID that is in neither list.
            self.position(id, "--reinstate")?;
        }

        self.students.sort_by(|a, b| a.id.cmp(&b.id));
        self.removed.sort_by(|a, b| a.id.cmp(&b.id));
        Ok(())
    }

    fn remove_student(&mut self, id: &str) -> Result<(), CohortError> {
        let is_removed = self.removed.iter().any(|student| student.id.as_str() == id);
        if is_removed {
            return Ok(());
        }

        let student = self.students.remove(self.position(id, "--remove")?);
        if student.upload.is_some() || !self.unlisted.contains(&student.id) {
            self.removed.push(student);
            return Ok(());
        }

        // Nothing of theirs is left, so the ID is free for somebody else.
        self.unlisted.remove(&student.id);
        if let Some(roster) = &mut self.roster {
            roster.lines.retain(|line| line.student.id != student.id);
        }
        Ok(())
    }

    /// Returns the index of the student `id` in `self.students`. An error names `option`, the
    /// command-line option that gave the ID.
    pub(crate) fn position(&self, id: &str, option: &'static str) -> Result<usize, ClassError> {
        let mut students = self.students.iter();
        let position = students.position(|student| student.id.as_str() == id);
        position.ok_or_else(|| ClassError::UnknownStudent {
            id: id.to_owned(),
            option,
        })
    }

    /// Replaces all students with the newly `matched` students. A student who was removed stays
    /// removed.
    pub(crate) fn replace_students(&mut self, matched: Vec<Student>) {
        let removed_ids: BTreeSet<StudentId> =
            self.removed.drain(..).map(|student| student.id).collect();
        self.students.clear();

        for student in matched {
            if removed_ids.contains(&student.id) {
                self.removed.push(student);
            } else {
                self.students.push(student);
            }
        }
    }

    /// Returns the roster as it was last given, without the students whom only an earlier roster
    /// lists.
    pub fn latest_roster(&self) -> Option<Roster> {
        let mut roster = self.roster.clone()?;
        roster
            .lines
            .retain(|line| !self.unlisted.contains(&line.student.id));
        Some(roster)
    }

    /// Replaces the roster. A student whom the new roster lacks keeps their old roster line, and so
    /// stays in the class, unless the new roster lists that student under a new ID.
    pub(crate) fn add_roster(&mut self, mut roster: Roster) {
        let earlier_lines = match self.roster.take() {
            Some(earlier) => {
                // Earlier uploads keep the times of earlier rosters.
                roster.days_without_hour.extend(earlier.days_without_hour);
                earlier.lines
            }
            None => Vec::new(),
        };
        let earlier_ids = ids_of(&earlier_lines);
        let new_ids = ids_of(&roster.lines);

        let mut missing_lines = earlier_lines;
        missing_lines.retain(|line| !new_ids.contains(&line.student.id));

        let mut kept_lines = Vec::new();
        if !missing_lines.is_empty() {
            // Find the students who are new on the roster, with the uploads that they would get.
            let mut newcomers = matching::students(&self.uploads, Some(&roster));
            newcomers.retain(|student| {
                !student.is_unmatched_author && !earlier_ids.contains(&student.id)
            });

            // A missing student who is one of the newcomers has a new ID. Their stored submission
            // times move to that ID, and their old line is dropped.
            for line in missing_lines {
                match newcomers
                    .iter()
                    .find(|newcomer| self.is_new_identity(newcomer, &line.student))
                {
                    Some(renamed) => self.move_roster_times(&line.student.id, &renamed.id),
                    None => kept_lines.push(line),
                }
            }
        }

        // Remember the students whom only an earlier roster lists.
        self.unlisted = ids_of(&kept_lines);
        roster.lines.extend(kept_lines);
        self.roster = Some(roster);
    }

    /// Returns whether `newcomer` is the student `old` under a new ID. That is so if both have the
    /// same email address or LMS number, or if the newcomer gets all uploads of `old`.
    fn is_new_identity(&self, newcomer: &Student, old: &Student) -> bool {
        let has_same_email = is_same_identifier(&old.email, &newcomer.email);
        let has_same_lms_id = old.lms_platform == newcomer.lms_platform
            && is_same_identifier(&old.lms_id, &newcomer.lms_id);
        has_same_email || has_same_lms_id || self.inherits_uploads(newcomer, &old.id)
    }

    /// Returns whether `newcomer` gets all uploads of the student `old_id`. Returns `false` if that
    /// student has no upload, or shares an upload with a teammate.
    fn inherits_uploads(&self, newcomer: &Student, old_id: &StudentId) -> bool {
        let Some(old) = self.everyone().find(|student| student.id == *old_id) else {
            return false;
        };

        for attempt in &old.attempts {
            let is_shared = self
                .everyone()
                .any(|other| other.id != *old_id && has_upload(other, attempt.upload));
            if is_shared || !has_upload(newcomer, attempt.upload) {
                return false;
            }
        }
        !old.attempts.is_empty()
    }

    /// Moves the submission times that rosters gave for the student `from` to the ID `to`.
    fn move_roster_times(&mut self, from: &StudentId, to: &StudentId) {
        for upload in &mut self.uploads {
            if let Some(time) = upload.roster_times.remove(from) {
                upload.roster_times.insert(to.clone(), time);
            }
        }
    }
}

fn ids_of(lines: &[Line]) -> BTreeSet<StudentId> {
    lines.iter().map(|line| line.student.id.clone()).collect()
}

fn has_upload(student: &Student, upload: usize) -> bool {
    student
        .attempts
        .iter()
        .any(|attempt| attempt.upload == upload)
}

/// Compares two identifiers without regard to case. An empty identifier is unknown, and equals
/// nothing.
fn is_same_identifier(a: &str, b: &str) -> bool {
    !a.is_empty() && a.eq_ignore_ascii_case(b)
}
