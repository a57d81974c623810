//! Combines a Moodle worksheet with the instructor's roster, or with an earlier worksheet.
//!
//! The instructor's own values always stay. The worksheet fills in what the roster lacks.

use std::collections::BTreeMap;

use crate::uploads::matching;
use crate::uploads::roster::{Line, Roster};
use crate::{Platform, Remark, RemarkKind, Student};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Returns the roster of a class that gets only a new `worksheet`, and had the roster `earlier`.
pub(super) fn renew(worksheet: Roster, earlier: Option<Roster>) -> Roster {
    match earlier {
        None => worksheet,
        // The new worksheet replaces the old one, but keeps the cells that the instructor added.
        Some(earlier) if earlier.is_worksheet() => worksheet.with_additions_of(&earlier),
        // The instructor's own roster stays, and the worksheet fills in what it lacks.
        Some(mut roster) => {
            roster.warnings.clear();
            roster.completed_by(&worksheet)
        }
    }
}

impl Roster {
    /// Returns whether this is a Moodle worksheet whose IDs are Moodle's participant numbers.
    fn is_worksheet(&self) -> bool {
        self.lines.iter().all(|line| {
            let is_completed = line.as_written.is_some();
            line.moodle.is_some()
                && !is_completed
                && line.student.id.as_str() == line.student.lms_id
        })
    }

    /// Returns this worksheet with the cells that the instructor had appended to an `earlier`
    /// download of the worksheet, such as `upload` and `extension_days`.
    fn with_additions_of(mut self, earlier: &Self) -> Self {
        let has_own_teams = !earlier.has_moodle_groups && !self.has_moodle_groups;
        let old_lines = BTreeMap::from_iter(earlier.lines.iter().map(|it| (&it.student.id, it)));
        for line in &mut self.lines {
            if let Some(&old_line) = old_lines.get(&line.student.id) {
                line.keep_additions_of(old_line);
                if has_own_teams {
                    fill_if_empty(&mut line.student.team, &old_line.student.team);
                }
            }
        }
        self
    }

    /// Returns this roster with the numbers, groups, times and extensions from a Moodle
    /// `worksheet`. Adds a warning about students who have no certain line in the worksheet.
    ///
    /// The instructor's own values stay, and the values from an earlier worksheet are replaced.
    pub(super) fn completed_by(mut self, worksheet: &Self) -> Self {
        let students: Vec<&Student> = self.lines.iter().map(Line::as_written).collect();
        let matches = matching::find_lines(&students, &worksheet.lines);

        let mut unmatched_ids = Vec::new();
        for (line, matched) in self.lines.iter_mut().zip(matches) {
            // A student needs exactly one line.
            match matched.as_deref() {
                Ok(&[index]) => line.complete_from(&worksheet.lines[index]),
                _ if line.moodle.is_some() => line.warn(msg!("remark-not-on-worksheet")),
                _ => unmatched_ids.push(line.student.id.to_string()),
            }
        }

        if !unmatched_ids.is_empty() {
            self.warnings.push(msg!(
                "remark-no-worksheet-line",
                ids = unmatched_ids.join(", ")
            ));
        }
        self.warnings.extend(worksheet.warnings.iter().cloned());
        self
    }
}

impl Line {
    /// Returns the student as the instructor wrote them in the roster, without the values that a
    /// Moodle worksheet has added.
    pub(crate) fn as_written(&self) -> &Student {
        self.as_written.as_deref().unwrap_or(&self.student)
    }

    /// Adds `text` to this student's attention items, as a problem with the roster. Does nothing if
    /// the student has that item already.
    fn warn(&mut self, text: Message) {
        let item = Remark::new(RemarkKind::Roster, text);
        if !self.student.attention.contains(&item) {
            self.student.attention.push(item);
        }
    }

    /// Copies the instructor's values from `old_line` into the cells that this line leaves empty.
    /// Of two extensions, the longer is kept.
    fn keep_additions_of(&mut self, old_line: &Self) {
        let student = &mut self.student;
        let old = &old_line.student;
        fill_if_empty(&mut self.upload, &old_line.upload);
        student.submitted_at = student.submitted_at.or(old.submitted_at);
        student.due = student.due.or(old.due);
        student.extension_days = student.extension_days.max(old.extension_days);
    }

    /// Completes this line of the roster from `worksheet_line`, the same student's line in Moodle's
    /// worksheet. Takes Moodle's status, and fills in the name, email address, team and number
    /// where this line lacks them.
    pub(crate) fn complete_from(&mut self, worksheet_line: &Self) {
        let participant = &worksheet_line.student;

        // Go back to the instructor's own cells, so that values from an earlier worksheet are
        // replaced.
        if let Some(written) = &self.as_written {
            self.student = Student::clone(written);
        } else if self.moodle.is_none() {
            // This is the first worksheet, so the line has only the instructor's cells. Save them.
            self.as_written = Some(Box::new(self.student.clone()));
        } else {
            // An earlier worksheet served as the roster, so there is no saved copy. It is not known
            // which cells are the instructor's. A team that differs is therefore kept and reported.
            self.student.attention.clear();
            if !self.student.team.is_empty() && self.student.team != participant.team {
                self.warn(msg!("remark-other-group"));
            }
        }

        // Fill the gaps from the worksheet.
        let student = &mut self.student;
        fill_if_empty(&mut student.name, &participant.name);
        fill_if_empty(&mut student.email, &participant.email);
        fill_if_empty(&mut student.team, &participant.team);
        if student.lms_id.is_empty() {
            student.lms_id.clone_from(&participant.lms_id);
            student.lms_platform = Platform::Moodle;
        }
        self.moodle.clone_from(&worksheet_line.moodle);
    }
}

fn fill_if_empty(field: &mut String, value: &str) {
    if field.is_empty() {
        value.clone_into(field);
    }
}
