//! Scores late work again from its stored results, with free late days.

use super::{GradedAssignment, final_mark, is_replaced, wrong_course};
use crate::disk::layout::{ADJUSTMENTS, HAND_MARKS};
use crate::scoring::entry::{Entry, Scorer};
use crate::term::{ReadCatalog, TermError};
use crate::{Attention, CohortError, Concern, Student};
use crate::{Row, Status};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::Choice;
use moulinette_model::advise;
use moulinette_model::attempts::AttemptRule;
use moulinette_model::term::Work;

impl GradedAssignment {
    /// Loads the exercises of the class with `read`, and checks that they still have the checks
    /// that the class was graded with.
    ///
    /// If the assignment `has_free_days` and some student could use them, the exercises are needed
    /// to score late work again. They are then kept in `self.catalog`, and changed checks are an
    /// error. Otherwise, changed checks only give a remark.
    pub(crate) fn read_exercises(
        &mut self,
        read: &ReadCatalog<'_>,
        has_free_days: bool,
    ) -> Result<Option<Attention>, CohortError> {
        let mut students = self.class.state.students.iter();
        let is_needed = has_free_days && students.any(|student| self.may_use_free_days(student));

        match self.read_unchanged_exercises(read) {
            Ok(catalog) => {
                self.catalog = is_needed.then_some(catalog);
                Ok(None)
            }
            Err(error) if is_needed => Err(error),
            Err(error) => Ok(Some(self.note(Concern::Pending, &error.to_string()))),
        }
    }

    /// Loads the exercises of the class. Fails if their checks have changed since the class was
    /// graded.
    fn read_unchanged_exercises(&self, read: &ReadCatalog<'_>) -> Result<Catalog, CohortError> {
        let dir = &self.class.dir;
        let state = &self.class.state;
        let mut catalog = read(&self.course, &self.class.exercises())
            .map_err(|error| wrong_course(dir, error))?;
        if let Some(name) = &state.assignment {
            catalog
                .select_assignment(name)
                .map_err(|error| wrong_course(dir, error))?;
        }

        for id in state.settings.exercises.keys() {
            let is_unchanged = match catalog.packages.get(id) {
                Some(package) => self.class.has_checks_of(&self.course, package)?,
                None => false,
            };
            if !is_unchanged {
                let dir = dir.clone();
                let exercise = id.clone();
                return Err(TermError::OtherChecks { dir, exercise }.into());
            }
        }
        Ok(catalog)
    }

    /// Returns a scorer for the class, or `None` if free late days cannot change any of its marks.
    pub(crate) fn scorer(&self) -> Result<Option<Scorer<'_>>, CohortError> {
        match &self.catalog {
            Some(catalog) => Ok(Some(Scorer::new(&self.class, catalog)?)),
            None => Ok(None),
        }
    }

    /// Returns whether free late days could change the student's mark. That is so if the attempt
    /// that counts was late, or if the best of several attempts counts.
    fn may_use_free_days(&self, student: &Student) -> bool {
        let Some(outcome) = self.class.state.marks.get(&student.id) else {
            return false;
        };
        let personal_choice = self.decisions.choices.get(student.id.as_str()).copied();
        let choice = personal_choice.unwrap_or(Choice::Rule(self.rules.attempts));
        let best_attempt_counts = choice == Choice::Rule(AttemptRule::Best);
        outcome.days_late > 0 || (best_attempt_counts && outcome.attempts > 1)
    }

    /// Spends up to `days_left` free late days on `work`, which is one student's result for this
    /// assignment, and updates the mark in `work`. `index_in_class` is the student's index in the
    /// class.
    ///
    /// If the new mark is not final, makes the work pending, and returns a remark that says why.
    pub(crate) fn spend_free_days(
        &self,
        scorer: &Scorer<'_>,
        index_in_class: usize,
        days_left: u32,
        work: &mut Work,
    ) -> Result<Option<Attention>, CohortError> {
        let student = &self.class.state.students[index_in_class];

        let Work::Marked { before, .. } = *work else {
            return Ok(None);
        };
        if !self.may_use_free_days(student) {
            return Ok(None);
        }

        // Normally all remaining days are offered, even if the work needs fewer.
        let (entry, offered_days) = self.rescore(scorer, student, days_left)?;
        let row = &entry.row;

        // The new mark is not final if, for example, another attempt counts now and awaits hand
        // marks.
        let Some(mark) = final_mark(row.status, row.mark, row.mark_at_most) else {
            *work = Work::Pending;
            let text = self.describe_pending(scorer, row);
            return Ok(Some(self.note(Concern::Pending, &text)));
        };

        // Free days are spent only on days that would cost points.
        let charged_days = self.charged_days(&entry)?;
        let free_days = offered_days.min(charged_days);
        *work = Work::Marked {
            before,
            mark,
            days_late: row.days_late,
            free_days,
            kept_percent: self.kept_percent(charged_days - free_days),
            adjustments: self.applied_adjustments(student, row.attempt)?,
        };
        Ok(None)
    }

    /// Says why `row`, which was scored with free late days, has no final mark.
    fn describe_pending(&self, scorer: &Scorer<'_>, row: &Row<'_>) -> String {
        let recorded_attempt = self.class.state.marks[&row.student.id].attempt;
        let other_attempt = row.attempt.filter(|_| row.attempt != recorded_attempt);
        let (Status::Awaiting, Some(number)) = (row.status, other_attempt) else {
            let Row { status, reason, .. } = row;
            return format!("with free late days, the status is `{status}`: {reason}");
        };

        // The marking page shows only the attempt that counts in the class.
        let (heading, owner) = scorer.sheet().owner_cell(row.student);
        let dir = self.class.dir.display();
        format!(
            "with free late days, attempt {number} is the best, but it awaits hand marks; give its \
             points in another row of `{dir}/{HAND_MARKS}`, with `{owner}` as `{heading}` and \
             {number} as `attempt`, or fix the attempt with a `[[choice]]` in \
             `{dir}/{ADJUSTMENTS}`; then run `{}`",
            advise!("rescore {} --apply", dir)
        )
    }

    /// Scores the student's work with free late days. Returns the result, and the number of free
    /// days that it was scored with.
    ///
    /// That number is normally `days_left`. But free days can make a later attempt the best, in
    /// place of the attempt that the class recorded. The number is then the fewest days that give
    /// the same better mark. It is never less than the days for which the recorded attempt lost
    /// points, unless `days_left` is.
    fn rescore<'s>(
        &self,
        scorer: &Scorer<'_>,
        student: &'s Student,
        days_left: u32,
    ) -> Result<(Entry<'s>, u32), CohortError> {
        let with_all_days = scorer.mark_with_free_days(student, days_left)?;
        let row_with_all_days = &with_all_days.row;
        let recorded_attempt = self.class.state.marks[&student.id].attempt;
        if row_with_all_days.attempt == recorded_attempt {
            return Ok((with_all_days, days_left));
        }

        // With free days, another attempt was chosen, because it has the best automatic part. Once
        // hand marks are added, that attempt may still earn less than the recorded attempt. Keep
        // the recorded attempt in that case, because free days must never lower a mark.
        if let Some(number) = recorded_attempt
            && row_with_all_days.mark.is_some()
        {
            let recorded = scorer.mark_given_attempt(student, number, days_left)?;
            if recorded.row.mark > row_with_all_days.mark_at_most.or(row_with_all_days.mark) {
                return Ok((recorded, days_left));
            }
        }

        // Fewer free days may give the same mark.
        let without_free_days = scorer.mark_with_free_days(student, 0)?;
        let fewest_days = self.charged_days(&without_free_days)?;
        let most_days = row_with_all_days.days_late.min(days_left);
        for days in fewest_days..most_days {
            let entry = scorer.mark_with_free_days(student, days)?;

            let has_same_mark = entry.row.mark == row_with_all_days.mark
                && entry.row.mark_at_most == row_with_all_days.mark_at_most;
            if has_same_mark {
                return Ok((entry, days));
            }
        }
        Ok((with_all_days, days_left))
    }

    /// Returns the number of days late that cost points in `entry`: the longest delay of any
    /// exercise, leaving out exercises whose mark an adjustment sets.
    fn charged_days(&self, entry: &Entry<'_>) -> Result<u32, CohortError> {
        let row = &entry.row;
        let adjustments = self.applied_adjustments(row.student, row.attempt)?;
        let Some(card) = &entry.card else {
            return Ok(0);
        };

        let mut most_days = 0;
        for exercise in &card.exercises {
            let is_charged = row.exercises.contains_key(&exercise.id)
                && !is_replaced(&adjustments, &exercise.id);
            if is_charged && let Some(late) = &exercise.late {
                most_days = most_days.max(late.days);
            }
        }
        Ok(most_days)
    }
}
