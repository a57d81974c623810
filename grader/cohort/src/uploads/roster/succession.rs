//! Joins a new roster with the lines that a class has, so that the roster changes only what it says.
//!
//! A column that the roster lacks keeps its cells. A *supplement*, such as a list of the late
//! students' times, also keeps the lines of all other students.

use std::collections::{BTreeMap, BTreeSet};

use super::columns::Column;
use super::{Line, Roster, RosterFile};
use crate::Student;

/// The lines that a class has, with the indices by which a new line finds its predecessor.
struct EarlierLines<'a> {
    lines: &'a [Line],
    by_id: BTreeMap<&'a str, usize>,
    /// The keys are in lower case.
    by_email: BTreeMap<String, usize>,
}

impl<'a> EarlierLines<'a> {
    fn new(lines: &'a [Line]) -> Self {
        let mut by_id = BTreeMap::new();
        let mut by_email = BTreeMap::new();
        for (index, line) in lines.iter().enumerate() {
            by_id.insert(line.student.id.as_str(), index);
            by_email.insert(line.student.email.to_lowercase(), index);
        }
        by_email.remove("");
        Self {
            lines,
            by_id,
            by_email,
        }
    }

    /// Returns the index of the line that `student` had, under this ID or with this email address.
    fn find(&self, student: &Student) -> Option<usize> {
        let with_id = self.by_id.get(student.id.as_str()).copied();
        let is_same_person = |&index: &usize| {
            let earlier = &self.lines[index].student;
            // The name of a student without a roster is only that of an upload.
            !earlier.on_roster || earlier.is_same_person(student) != Some(false)
        };
        let with_email = || self.by_email.get(&student.email.to_lowercase()).copied();
        with_id.filter(is_same_person).or_else(with_email)
    }
}

impl RosterFile {
    /// Returns this roster, completed from the `earlier` lines of the class. Also returns whether it
    /// is a supplement, which requires `may_supplement`.
    pub(crate) fn succeed(mut self, earlier: &[Line], may_supplement: bool) -> (Roster, bool) {
        let earlier = EarlierLines::new(earlier);

        let mut lines = std::mem::take(&mut self.roster.lines);
        let mut continued = BTreeSet::new();
        for line in &mut lines {
            if let Some(index) = earlier.find(&line.student) {
                self.continue_line(line, &earlier.lines[index]);
                continued.insert(index);
            }
        }

        let ids = BTreeSet::from_iter(lines.iter().map(|line| line.student.id.clone()));
        let mut others = Vec::new();
        for (index, line) in earlier.lines.iter().enumerate() {
            let is_missing = !continued.contains(&index) && !ids.contains(&line.student.id);
            if is_missing && !line.student.is_unmatched_author {
                others.push(line.clone());
            }
        }

        let lists_few = lines.len() < others.len();
        let refers_to_class = continued.len() == lines.len() && !self.describes_people();
        let is_supplement = may_supplement && !others.is_empty() && (lists_few || refers_to_class);
        if is_supplement {
            lines.extend(others);
        }
        for line in &mut lines {
            line.student.on_roster = true;
        }

        let roster = Roster {
            lines,
            ..self.roster
        };
        (roster, is_supplement)
    }

    fn lacks(&self, column: Column) -> bool {
        self.columns.position(column).is_none()
    }

    /// Returns whether the roster says who its students are, beyond their IDs.
    fn describes_people(&self) -> bool {
        let columns = [Column::Name, Column::LastName, Column::Email, Column::LmsId];
        !columns.into_iter().all(|column| self.lacks(column))
    }

    /// Gives `line` what the same student's `earlier` line has, and this roster does not say.
    fn continue_line(&self, line: &mut Line, earlier: &Line) {
        let old = earlier.as_written();
        let student = &mut line.student;

        // An upload's author adds nothing to a line that names its student.
        if old.on_roster || !self.describes_people() {
            student.complete_identity(old);
        }
        if self.lacks(Column::Team) {
            student.team.clone_from(&old.team);
        }
        if self.lacks(Column::SubmittedAt) {
            student.submitted_at = old.submitted_at;
        }
        if self.lacks(Column::ExtensionDays) {
            student.extension_days = old.extension_days;
        }
        if self.lacks(Column::Due) {
            student.due = old.due;
        }

        if self.lacks(Column::Upload) {
            line.upload.clone_from(&earlier.upload);
        }
        if self.lacks(Column::Repository) {
            line.repository.clone_from(&earlier.repository);
        }
        if self.lacks(Column::Group) {
            line.group.clone_from(&earlier.group);
        }

        // Moodle's part of the line stays until the next worksheet.
        if earlier.moodle.is_some() {
            let mut of_worksheet = earlier.clone();
            if !old.team.is_empty() {
                of_worksheet.student.team.clear();
            }
            line.complete_from(&of_worksheet);
        }
    }
}

impl Student {
    /// Returns whether both students have the same email address or the same name. Returns `None` if
    /// neither the addresses nor the names can be compared, because one of each is empty.
    pub(crate) fn is_same_person(&self, other: &Self) -> Option<bool> {
        let compare = |own: &str, other: &str| {
            let are_known = !own.is_empty() && !other.is_empty();
            are_known.then(|| own.eq_ignore_ascii_case(other))
        };
        compare(&self.email, &other.email).max(compare(&self.name, &other.name))
    }

    /// Takes the name, the address and the numbers of `earlier`, where this student has none.
    fn complete_identity(&mut self, earlier: &Self) {
        if self.name.is_empty() {
            self.name.clone_from(&earlier.name);
        }
        if self.email.is_empty() {
            self.email.clone_from(&earlier.email);
        }
        if self.lms_id.is_empty() {
            self.lms_id.clone_from(&earlier.lms_id);
            self.lms_platform = earlier.lms_platform;
        }

        let has_only_id = self.identifiers.len() <= 1;
        if has_only_id && self.id == earlier.id && earlier.identifiers.len() > 1 {
            self.identifiers.clone_from(&earlier.identifiers);
        }
    }
}
