//! Keeps an upload from counting if it may profit from the private results in a final report.

use super::Scorer;

use crate::scoring::entry::Entry;
use crate::{CohortError, Remark, RemarkKind, Student};
use moulinette_model::adjustment::Choice;
use moulinette_model::locale::msg;

impl Scorer<'_> {
    /// Returns the numbers, from 1, of the attempts that are not set aside, and need no
    /// acceptance or have it.
    pub(crate) fn list_accepted(&self, student: &Student) -> Result<Vec<usize>, CohortError> {
        let state = &self.class.state;

        // A teacher who grades the last upload accepts it.
        let accepts_all = match state.teachers_grades.get(&student.id) {
            Some(grade) => grade.is_for_present_work(self.class, &self.decisions, student)?,
            None => false,
        };

        let mut numbers = Vec::from_iter(1..=student.attempts.len());
        numbers.retain(|&number| !student.attempt(number).is_aside);
        if !accepts_all {
            numbers.retain(|&number| !state.needs_acceptance(student, student.attempt(number)));
        }
        Ok(numbers)
    }

    /// Returns whether the last upload of `student` needs the instructor's acceptance, and lacks it.
    pub(crate) fn has_unaccepted_upload(&self, student: &Student) -> Result<bool, CohortError> {
        let last = student.attempts.len();
        if last == 0
            || student.attempt(last).is_aside
            || self.choice(student) == Choice::Attempt(last)
        {
            return Ok(false);
        }
        Ok(!self.list_accepted(student)?.contains(&last))
    }

    /// Tells the student and the instructor if the last upload is not accepted.
    pub(super) fn review_acceptance(&self, entry: &mut Entry<'_>) -> Result<(), CohortError> {
        let student = entry.row.student;
        if !self.has_unaccepted_upload(student)? {
            return Ok(());
        }

        if let Some(card) = &mut entry.card {
            card.notes.push(msg!("note-not-accepted"));
        }

        let refusal = match entry.row.attempt {
            Some(_) if matches!(self.choice(student), Choice::Attempt(_)) => return Ok(()),
            Some(number) => msg!("remark-choose-attempt", number = number.to_string()),
            None if entry.row.is_set_by_hand => return Ok(()),
            None => msg!("remark-give-zero"),
        };
        let last = student.attempts.len();
        let text = msg!(
            "remark-unaccepted",
            last = last.to_string(),
            refusal = refusal
        );
        entry
            .row
            .attention
            .push(Remark::new(RemarkKind::Decision, text));
        Ok(())
    }
}
