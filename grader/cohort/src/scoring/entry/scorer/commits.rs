//! Keeps a commit from counting if a later commit was on time too.

use std::cmp::Reverse;

use super::Scorer;
use crate::class::deadline::Deadline;
use crate::{Attempt, CohortError, Student};

impl Scorer<'_> {
    /// Returns the numbers, from 1, of the attempts among which the course's rule selects. Of equal
    /// marks, that of the last attempt in the list counts.
    pub(crate) fn list_contenders(&self, student: &Student) -> Result<Vec<usize>, CohortError> {
        let mut numbers = self.list_accepted(student)?;
        numbers.retain(|&number| !self.is_superseded(student, student.attempt(number)));

        // A late commit that earns no more must not set aside the hand marks of an earlier one.
        let state = &self.class.state;
        let rank = |number| Some(state.find_selected(student, student.attempt(number))?.rank);
        numbers.sort_by_key(|&number| Reverse(rank(number)));
        Ok(numbers)
    }

    /// Returns whether `attempt` is a commit that another has replaced before the due time, or that was
    /// never a tip, because it came together with a later commit.
    pub(super) fn is_superseded(&self, student: &Student, attempt: &Attempt) -> bool {
        let state = &self.class.state;
        let place = |attempt: &Attempt| {
            let rank = state.find_selected(student, attempt)?.rank;
            Some((rank, attempt.submitted_at?)).filter(|_| !attempt.is_aside)
        };
        let Some((own_rank, own_time)) = place(attempt) else {
            return false;
        };

        let deadline = Deadline::new(&self.catalog.rules, student.last_due_date(self.catalog));
        let repository = &state.upload_of(attempt).name;
        let others = student
            .attempts
            .iter()
            .filter(|it| state.upload_of(it).name == *repository);
        others.filter_map(place).any(|(rank, time)| {
            let are_on_time = deadline.is_met_by(own_time) && deadline.is_met_by(time);
            let is_same_push = rank.0 == own_rank.0 && time <= own_time;
            rank > own_rank && (are_on_time || is_same_push)
        })
    }
}
