//! Keeps a commit from counting if a later commit was on time too.

use std::cmp::Reverse;

use super::Scorer;
use crate::{Attempt, CohortError, Student};
use moulinette_score::late;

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

    /// Returns whether `attempt` is a commit that another has replaced before the due time.
    pub(super) fn is_superseded(&self, student: &Student, attempt: &Attempt) -> bool {
        let state = &self.class.state;
        let rank_on_time = |attempt: &Attempt| {
            let rank = state.find_selected(student, attempt)?.rank;
            let time = attempt.submitted_at?;
            let due = student.last_due_date(self.catalog);
            let days_late = due.map_or(0, |due| late::count_days(&self.catalog.rules, due, time));
            (days_late == 0 && !attempt.is_aside).then_some(rank)
        };

        let Some(own_rank) = rank_on_time(attempt) else {
            return false;
        };
        student.attempts.iter().any(|other| {
            let is_of_same_repository =
                state.upload_of(other).name == state.upload_of(attempt).name;
            is_of_same_repository && rank_on_time(other) > Some(own_rank)
        })
    }
}
