//! Lets unchanged work keep its first time, so that a late README does not make the code late.

use jiff::Timestamp;

use super::Scorer;
use crate::scoring::entry::Entry;
use crate::{Attempt, Student};
use moulinette_model::locale::msg;
use moulinette_score::late;

impl Scorer<'_> {
    /// Returns the number of the attempt whose time counts for attempt `number`: the earliest with the
    /// same graded sources. If a criterion is marked by hand, the other files must be the same too.
    pub(crate) fn find_first_with_work(&self, student: &Student, number: usize) -> usize {
        let state = &self.class.state;
        let attempt = student.attempt(number);
        if attempt.has_chosen_time {
            return number;
        }

        let upload = state.upload_of(attempt);
        let has_same_work = |other: &Attempt| {
            let other = state.upload_of(other);
            let has_same_sources =
                other.key == upload.key || (!upload.work.is_empty() && other.work == upload.work);
            has_same_sources && (!self.hand_marks.has_criteria() || other.has_same_files(upload))
        };

        // A draft was not handed in at its time.
        let mut first = (attempt.submitted_at.unwrap_or(Timestamp::MAX), number);
        for (other_number, other) in (1..).zip(&student.attempts) {
            if let Some(time) = other.submitted_at.filter(|&time| time < first.0)
                && !other.is_draft
                && !other.is_aside
                && has_same_work(other)
                && !self.is_superseded(student, other)
            {
                first = (time, other_number);
            }
        }
        first.1
    }

    /// Returns the time by which attempt `number` of `student` is late or on time.
    pub(super) fn find_counted_time(&self, student: &Student, number: usize) -> Option<Timestamp> {
        let first = self.find_first_with_work(student, number);
        student.attempt(first).submitted_at
    }

    /// Tells the student of `entry` that their late upload has kept an earlier time.
    pub(super) fn explain_first_time(&self, entry: &mut Entry<'_>) {
        let student = entry.row.student;
        let (Some(number), Some(card)) = (entry.row.attempt, &mut entry.card) else {
            return;
        };

        let due = student.last_due_date(self.catalog);
        let times = due.zip(student.attempt(number).submitted_at);
        let is_late =
            times.is_some_and(|(due, time)| late::count_days(&self.catalog.rules, due, time) > 0);
        if is_late && self.find_first_with_work(student, number) != number {
            card.notes.push(msg!("note-first-time"));
        }
    }
}
