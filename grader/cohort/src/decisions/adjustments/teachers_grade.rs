//! Decides whether a teacher's grade in Moodle is the student's mark.

use crate::class::teachers_grades::{TeachersGrade, convert_to_mark};
use crate::class::work_comparison::WorkComparer;
use crate::decisions::adjustments;
use crate::uploads::work::NO_UPLOAD;
use crate::{Class, CohortError, Remark, RemarkKind, Student};
use moulinette_model::adjustment::{Adjustment, Change, Decisions};
use moulinette_model::locale::{self, msg, tr};
use moulinette_model::message::Message;
use moulinette_model::points::Points;

impl TeachersGrade {
    /// Adds this grade to the adjustments that are `applied` to the work of `student`, if the grade
    /// is the mark. Returns the remark for the instructor.
    pub(crate) fn apply(
        &self,
        class: &Class,
        decisions: &Decisions,
        student: &Student,
        applied: &mut Vec<Adjustment>,
    ) -> Result<Remark, CohortError> {
        let remark = |effect: Message| {
            let grade = msg!(
                "part-of",
                part = format!("{:.2}", self.grade),
                total = self.maximum.to_string()
            );
            let text = msg!("remark-teachers-grade", grade = grade, effect = effect);
            Ok(Remark::new(RemarkKind::Teacher, text))
        };
        if !self.is_for_present_work(class, decisions, student)? {
            return remark(msg!("remark-grade-is-older"));
        }

        let mark = convert_to_mark(self.grade, self.maximum, class.state.rubrics.scale());
        if let Some(adjustment) = applied.iter().find(|it| self.conflicts_with(it, mark)) {
            let adjustment = adjustments::describe(adjustment);
            return remark(msg!("remark-grade-is-adjusted", adjustment = adjustment));
        }

        applied.push(Adjustment {
            exercise: None,
            attempt: None,
            change: Change::Set(mark),
            reason: locale::with(class.state.language, || tr!("reason-teachers-grade")),
        });
        remark(msg!("remark-grade-counts"))
    }

    /// Returns whether the teacher could have seen the attempt that the instructor has chosen, or
    /// else the last upload of `student`.
    pub(crate) fn is_for_present_work(
        &self,
        class: &Class,
        decisions: &Decisions,
        student: &Student,
    ) -> Result<bool, CohortError> {
        let state = &class.state;
        let mut comparer = WorkComparer::new(class);
        if let Some(number) = adjustments::valid_choice(state, decisions, student) {
            let chosen = state.version_of(student, Some(number));
            return comparer.is_unchanged(None, &self.versions, &chosen);
        }

        let judged = self.versions.last().map_or(NO_UPLOAD, String::as_str);
        comparer.is_unchanged(None, &[judged], &state.last_version(student))
    }

    /// Returns whether `adjustment` contradicts this grade, which gives `mark`.
    fn conflicts_with(&self, adjustment: &Adjustment, mark: Points) -> bool {
        match adjustment.change {
            Change::Set(other) if adjustment.exercise.is_none() => other != mark,
            _ => !self
                .known_adjustments
                .contains(&adjustments::describe(adjustment)),
        }
    }
}
