//! Keeps a commit from counting if a later commit was on time too.

use std::cmp::Reverse;

use super::Scorer;
use crate::{CohortError, Student};
use moulinette_score::late;

impl Scorer<'_> {
    /// Returns the numbers, from 1, of the attempts among which the course's rule selects. Of equal
    /// marks, that of the last attempt in the list counts.
    pub(crate) fn list_contenders(&self, student: &Student) -> Result<Vec<usize>, CohortError> {
        let upload = |number| self.class.state.upload_of(student.attempt(number));
        let due = student.last_due_date(self.catalog);
        let is_on_time =
            |time| due.is_none_or(|due| late::count_days(&self.catalog.rules, due, time) == 0);
        let position_on_time = |number| {
            let commit = upload(number).commit()?;
            let time = student.attempt(number).submitted_at?;
            is_on_time(time).then_some(commit.position)
        };

        let accepted = self.list_accepted(student)?;
        let is_superseded = |number| {
            let own = position_on_time(number);
            let mut others = accepted.iter().copied();
            own.is_some()
                && others
                    .any(|it| upload(it).name == upload(number).name && position_on_time(it) > own)
        };

        let mut numbers = accepted.clone();
        numbers.retain(|&number| !is_superseded(number));

        // A late commit that earns no more must not set aside the hand marks of an earlier one.
        numbers.sort_by_key(|&number| Reverse(upload(number).commit().map(|it| it.position)));
        Ok(numbers)
    }
}
