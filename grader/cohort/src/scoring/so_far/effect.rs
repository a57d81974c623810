//! Refuses an adjustment that would leave the mark as it is, and finds the cause.
//!
//! The student would otherwise read of points that they never got.

use super::{ExerciseSoFar, MarkSoFar, ScoreSoFar};
use crate::decisions::adjustments;
use crate::decisions::marking::{Marking, RequestError, team_of};
use crate::{Class, CohortError, Student};
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::points::Points;

/// The marks of one student without and with a new adjustment.
struct Comparison<'a> {
    adjustment: &'a Adjustment,
    before: ScoreSoFar,
    after: ScoreSoFar,
}

impl Marking {
    /// Fails unless `adjustment` can change the mark of `student`, or that of a team mate. The
    /// class `adjusted` has the adjustment, and the class `unchanged` lacks it.
    pub(super) fn require_effect(
        &self,
        student: &Student,
        adjustment: &Adjustment,
        unchanged: &Class,
        adjusted: &Class,
    ) -> Result<(), CohortError> {
        let mut refusal = RequestError::NoMarkToAdjust;
        for member in self.list_team(student) {
            let before = self.score_in(unchanged, member)?;
            let after = self.score_in(adjusted, member)?;
            let (MarkSoFar::Scored(before), MarkSoFar::Scored(after)) = (before, after) else {
                continue;
            };

            let comparison = Comparison {
                adjustment,
                before,
                after,
            };
            if comparison.can_change_mark() {
                return Ok(());
            }
            if member.id == student.id {
                refusal = self.find_cause(adjusted, member, &comparison)?;
            }
        }
        Err(refusal.into())
    }

    /// Returns `student` and their team mates, who may have other due dates and adjustments.
    fn list_team(&self, student: &Student) -> Vec<&Student> {
        let team = team_of(student);
        let is_mate = |other: &Student| !team.is_empty() && other.team == team;

        let students = self.class().state.students.iter();
        students
            .filter(|other| other.id == student.id || is_mate(other))
            .collect()
    }

    /// Returns the reason why the mark of `student` is the same in the class `adjusted`.
    fn find_cause(
        &self,
        adjusted: &Class,
        student: &Student,
        comparison: &Comparison<'_>,
    ) -> Result<RequestError, CohortError> {
        let rules = &self.catalog.rules;
        let mark = comparison.after.mark;

        let Some(exercise) = comparison.exercise_in(&comparison.after) else {
            let is_at_limit = comparison.is_at_limit(mark);
            return Ok(if is_at_limit {
                RequestError::MarkAtLimit { mark }
            } else {
                RequestError::MarkIsSet { mark }
            });
        };

        let decisions = adjustments::parse(adjusted, rules.scale)?;
        let attempt = self.shown_attempt(student);
        let cause = if adjustments::sets_mark(adjusted, &decisions, student, attempt) {
            RequestError::MarkIsSet { mark }
        } else if comparison.is_lost_to_lateness() {
            RequestError::LostToLateness { mark }
        } else if !comparison.changes_exercise() {
            RequestError::ExerciseAtLimit {
                exercise: exercise.id.clone(),
                mark: exercise.mark,
            }
        } else if comparison.is_at_limit(mark) {
            RequestError::MarkAtLimit { mark }
        } else {
            let hundredth = Points::from_hundredths(1);
            let step = rules.rounding.map_or(hundredth, |rounding| rounding.step);
            RequestError::LostToRounding { mark, step }
        };
        Ok(cause)
    }
}

impl Comparison<'_> {
    fn can_change_mark(&self) -> bool {
        let range = |score: &ScoreSoFar| (score.mark, score.mark_at_most);
        if range(&self.before) != range(&self.after) {
            return true;
        }

        // Points that move neither end of a range may still move a mark within the range.
        let is_range = self.after.mark < self.after.mark_at_most;
        is_range && self.changes_exercise()
    }

    /// Returns the adjusted exercise in `score`, or `None` if the overall mark is adjusted.
    fn exercise_in<'s>(&self, score: &'s ScoreSoFar) -> Option<&'s ExerciseSoFar> {
        let id = self.adjustment.exercise.as_ref()?;
        score.exercises.iter().find(|exercise| exercise.id == *id)
    }

    fn changes_exercise(&self) -> bool {
        self.exercise_in(&self.before) != self.exercise_in(&self.after)
    }

    fn adds_points(&self) -> bool {
        matches!(self.adjustment.change, Change::Add(_))
    }

    /// Returns whether `mark` is at the end of the scale towards which the adjustment moves it.
    fn is_at_limit(&self, mark: Points) -> bool {
        if self.adds_points() {
            mark >= self.after.scale.maximum()
        } else {
            mark == Points::ZERO
        }
    }

    /// Returns whether the overall mark loses late points, which the added points do not reach.
    fn is_lost_to_lateness(&self) -> bool {
        let (Some(old), Some(new)) = (self.before.late_deduction, self.after.late_deduction) else {
            return false;
        };
        self.adds_points() && new.after < new.before && new.after == old.after
    }
}
