//! Keeps track of who is in a class, as rosters change and the instructor removes students.

use std::collections::{BTreeMap, BTreeSet};

use super::ClassError;
use super::acceptance::Acceptance;
use super::facts::Fact;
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

    /// Returns the IDs of the students whom the instructor has removed.
    pub fn list_removed(&self) -> Vec<String> {
        self.removed.iter().map(|it| it.id.to_string()).collect()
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

    /// Returns the lines of the latest roster, and a line for each student whom no roster lists.
    pub(crate) fn list_lines(&self) -> Vec<Line> {
        let mut lines = self.latest_roster().unwrap_or_default().lines;
        for student in self.everyone().filter(|student| !student.on_roster) {
            let student = Student {
                id: student.id.clone(),
                name: student.name.clone(),
                email: student.email.clone(),
                lms_id: student.lms_id.clone(),
                lms_platform: student.lms_platform,
                team: student.team.clone(),
                is_unmatched_author: student.is_unmatched_author,
                ..Student::default()
            };
            lines.push(Line {
                student,
                ..Line::default()
            });
        }
        lines
    }

    /// Replaces the roster. A student whom the new roster lacks keeps their old roster line, and so
    /// stays in the class, unless the new roster lists that student under a new ID.
    pub(crate) fn add_roster(&mut self, mut roster: Roster) {
        let earlier = self.roster.take().unwrap_or_default();

        // Earlier uploads keep the times of earlier rosters.
        roster.days_without_hour.extend(earlier.days_without_hour);

        let mut listed_ids = ids_of(&roster.lines);
        for (old, new) in self.find_new_ids(&roster) {
            self.rename(&old, &new);
            listed_ids.insert(old);
        }

        // Remember the students whom only an earlier roster lists.
        let mut kept_lines = earlier.lines;
        kept_lines.retain(|line| !listed_ids.contains(&line.student.id));
        self.unlisted = ids_of(&kept_lines);
        roster.lines.extend(kept_lines);
        self.add_former_ids(&mut roster);
        self.roster = Some(roster);
    }

    /// Lets the students of `roster` keep the uploads that are named by an ID which they had earlier,
    /// and which nobody has now.
    fn add_former_ids(&self, roster: &mut Roster) {
        let present_ids = ids_of(&roster.lines);
        let mut former_ids = self.facts.former_ids();
        for student in roster.lines.iter_mut().map(|line| &mut line.student) {
            for id in former_ids.remove(&student.id).unwrap_or_default() {
                if !present_ids.contains(id) && !student.identifiers.contains(&id.to_string()) {
                    student.identifiers.push(id.to_string());
                }
            }
        }
    }

    /// Returns the old and the new ID of each student whom `roster` lists under another ID.
    fn find_new_ids(&self, roster: &Roster) -> Vec<(StudentId, StudentId)> {
        let listed_ids = ids_of(&roster.lines);
        let mut missing = Vec::from_iter(self.everyone().filter(|it| !it.is_unmatched_author));
        let known_ids = BTreeSet::from_iter(missing.iter().map(|student| &student.id));
        missing.retain(|student| !listed_ids.contains(&student.id));
        if missing.is_empty() {
            return Vec::new();
        }

        // Find the students who are new on the roster, with the uploads that they would get.
        let mut newcomers = matching::students(&self.uploads, Some(roster));
        newcomers.retain(|student| student.on_roster && !known_ids.contains(&student.id));

        let mut pairs = Vec::new();
        for old in missing {
            if let Some(index) = newcomers
                .iter()
                .position(|new| self.is_new_identity(new, old))
            {
                pairs.push((old.id.clone(), newcomers.remove(index).id));
            }
        }
        pairs
    }

    /// Records that the student `old` now has the ID `new`, with the same mark and decisions.
    fn rename(&mut self, old: &StudentId, new: &StudentId) {
        self.facts.add(Fact::NewId {
            old: old.clone(),
            new: new.clone(),
        });
        move_entry(&mut self.marks, old, new);
        move_entry(&mut self.collected, old, new);
        move_entry(&mut self.teachers_grades, old, new);

        for student in self.removed.iter_mut().filter(|it| it.id == *old) {
            student.id = new.clone();
        }

        let is_theirs = |it: &Acceptance| it.student.as_ref() == Some(old);
        for mut acceptance in Vec::from_iter(self.accepted.extract_if(.., is_theirs)) {
            acceptance.student = Some(new.clone());
            self.accepted.insert(acceptance);
        }

        // The name of a decision starts with the student's ID.
        let prefix = format!("{old} ");
        let theirs = self
            .judgements
            .extract_if(.., |name, _| name.starts_with(&prefix));
        for (name, judgement) in Vec::from_iter(theirs) {
            let name = format!("{new} {}", &name[prefix.len()..]);
            self.judgements.insert(name, judgement);
        }
    }

    /// Returns whether `newcomer` is the student `old` under a new ID. That is so if both have the
    /// same email address or LMS number, if nothing but their names can be compared and these are
    /// equal, or if the newcomer gets all uploads of `old`.
    fn is_new_identity(&self, newcomer: &Student, old: &Student) -> bool {
        let has_same_email = is_same_identifier(&old.email, &newcomer.email);
        let has_same_lms_id = old.lms_platform == newcomer.lms_platform
            && is_same_identifier(&old.lms_id, &newcomer.lms_id);

        let has_only_name = |it: &Student| it.email.is_empty() && it.lms_id.is_empty();
        let has_same_name = (has_only_name(old) || has_only_name(newcomer))
            && is_same_identifier(&old.name, &newcomer.name);
        has_same_email || has_same_lms_id || has_same_name || self.inherits_uploads(newcomer, old)
    }

    /// Returns whether `newcomer` gets all uploads of the student `old`. Returns `false` if that
    /// student has no upload, or shares an upload with a teammate.
    fn inherits_uploads(&self, newcomer: &Student, old: &Student) -> bool {
        for attempt in &old.attempts {
            let is_shared = || {
                let mut others = self.everyone().filter(|other| other.id != old.id);
                others.any(|other| has_upload(other, attempt.upload))
            };
            if !has_upload(newcomer, attempt.upload) || is_shared() {
                return false;
            }
        }
        !old.attempts.is_empty()
    }
}

fn move_entry<T>(map: &mut BTreeMap<StudentId, T>, old: &StudentId, new: &StudentId) {
    if let Some(value) = map.remove(old) {
        map.insert(new.clone(), value);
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
