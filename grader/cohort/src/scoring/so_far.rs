//! The mark that a student has with the hand marks and adjustments that were made so far.

use serde::Serialize;

use super::entry::Scorer;
use super::review;
use crate::class::marker_files::MarkerFiles;
use crate::decisions::marking::Marking;
use crate::{Class, CohortError, Status, Student};
use moulinette_model::adjustment::{Adjustment, AppliedAdjustment, Change};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::rules::DeductFrom;
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::{LateDeduction, Scorecard};

mod adjust;
mod effect;

pub use adjust::AdjustmentEdit;

/// The mark that the next `rescore` would give to a student, or the range in which it will lie.
#[derive(Debug, Clone, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum MarkSoFar {
    /// The student's work has been graded.
    Scored(ScoreSoFar),
    /// The student has no mark, for example because the upload is not graded yet.
    Unscored {
        /// The reason why there is no mark.
        status: Status,
    },
    /// The course has other checks than the class was graded with.
    OtherChecks,
    /// The marker is looking at an upload that no longer counts.
    OtherUpload,
}

/// A mark in which the criteria that await points have none. All numbers are on `scale`.
#[derive(Debug, Clone, Serialize)]
pub struct ScoreSoFar {
    scale: Scale,
    /// The mark, after caps, penalties, the late policy and adjustments.
    mark: Points,
    /// The mark if all awaited points are given, and all inconclusive checks pass.
    mark_at_most: Points,
    /// Whether the student gets no mark until markers give or settle some points.
    is_awaiting: bool,
    /// Whether a doubt holds the mark until the instructor settles or accepts it.
    is_held: bool,
    exercises: Vec<ExerciseSoFar>,
    /// Whether the course deducts late points from the overall mark, and so only after the
    /// adjustments of exercises.
    deducts_from_mark: bool,
    /// The late points that the overall mark loses.
    late_deduction: Option<LateDeduction>,
    /// The adjustments that the mark includes.
    adjustments: Vec<AppliedAdjustment>,
    /// The adjustments that were made for earlier work. The student has no mark until the
    /// instructor decides about them.
    lapsed: Vec<LapsedAdjustment>,
}

impl ScoreSoFar {
    /// Returns the reasons of all adjustments, whether they apply or have lapsed.
    pub fn reasons_mut(&mut self) -> impl Iterator<Item = &mut String> {
        let applied = self.adjustments.iter_mut().map(|it| &mut it.reason);
        let lapsed = self.lapsed.iter_mut().map(|it| &mut it.reason);
        applied.chain(lapsed)
    }
}

#[derive(Debug, Clone, Serialize)]
struct LapsedAdjustment {
    /// The exercise, or `None` for the overall mark.
    exercise: Option<ExerciseId>,
    /// The operation on the mark: `+`, `−` or `=`.
    operator: char,
    points: Points,
    reason: String,
}

impl From<Adjustment> for LapsedAdjustment {
    fn from(adjustment: Adjustment) -> Self {
        let (operator, points) = match adjustment.change {
            Change::Add(points) => ('+', points),
            Change::Subtract(points) => ('−', points),
            Change::Set(mark) => ('=', mark),
        };
        Self {
            exercise: adjustment.exercise,
            operator,
            points,
            reason: adjustment.reason,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
struct ExerciseSoFar {
    id: ExerciseId,
    mark: Points,
    mark_at_most: Points,
    days_late: u32,
}

impl Marking {
    /// Returns the mark of the student with this ID. `upload` is the
    /// [version](crate::decisions::marking::Work::upload) of the work that the marker sees.
    ///
    /// # Errors
    ///
    /// Fails if `adjustments.toml` is invalid, or if the student's results cannot be read.
    pub fn mark_so_far(&self, student: &str, upload: &str) -> Result<MarkSoFar, CohortError> {
        let student = self.student(student)?;
        if upload != student.counted_version() {
            return Ok(MarkSoFar::OtherUpload);
        }
        self.score_in(self.class(), student)
    }

    /// Scores `student` with the adjustments of `class`, which is this class or a changed copy.
    fn score_in(&self, class: &Class, student: &Student) -> Result<MarkSoFar, CohortError> {
        if !self.materials.fit(class) {
            return Ok(MarkSoFar::OtherChecks);
        }

        let files = MarkerFiles::read_for(&class.dir, Some(student))?;
        let scorer = Scorer::with_hand_marks(class, &self.catalog, self.store(&files))?;

        let bounds = match scorer.score_so_far(student, self.shown_attempt(student))? {
            Ok(bounds) => bounds,
            Err(status) => return Ok(MarkSoFar::Unscored { status }),
        };
        let highest = bounds.upper.mark_at_most.or(bounds.upper.mark);
        let Some((mark, mark_at_most)) = bounds.lower.mark.zip(highest) else {
            let status = Status::Failed;
            return Ok(MarkSoFar::Unscored { status });
        };

        Ok(MarkSoFar::Scored(ScoreSoFar {
            scale: bounds.lower.scale,
            mark,
            mark_at_most,
            is_awaiting: bounds.is_awaiting,
            is_held: review::score(&scorer, student)?.row.status == Status::Held,
            exercises: list_exercises(&bounds.lower, &bounds.upper),
            deducts_from_mark: self.catalog.rules.late.deduct_from == DeductFrom::Mark,
            late_deduction: bounds.lower.late_deduction,
            adjustments: bounds.lower.adjustments,
            lapsed: bounds.lapsed.into_iter().map(Into::into).collect(),
        }))
    }

    /// Scores the attempt of a `student` whose mark is held, and who therefore has no stored
    /// scorecard. Returns `None` for a student who has no such attempt.
    pub(crate) fn score_held_attempt(
        &self,
        student: &Student,
    ) -> Result<Option<Scorecard>, CohortError> {
        let class = self.class();
        let outcome = class.state.marks.get(&student.id);
        let waiting = outcome.filter(|it| matches!(it.status, Status::Held | Status::Awaiting));
        if waiting.is_none() || !self.materials.fit(class) {
            return Ok(None);
        }
        let Some(number) = self.shown_attempt(student) else {
            return Ok(None);
        };

        let scorer = Scorer::new(class, &self.catalog)?;
        Ok(scorer.mark_given_attempt(student, number)?.card)
    }

    /// Returns the number of the attempt whose files the page shows: the attempt of the recorded
    /// mark, or else the last attempt. Returns `None` for an absentee.
    fn shown_attempt(&self, student: &Student) -> Option<usize> {
        let numbers = 1..=student.attempts.len();
        let outcome = self.class().state.marks.get(&student.id);
        let recorded = outcome.and_then(|outcome| outcome.attempt);
        recorded.filter(|it| numbers.contains(it)).or(numbers.max())
    }
}

/// Lists the exercises of a student whose mark lies between the scorecards `lower` and `upper`.
fn list_exercises(lower: &Scorecard, upper: &Scorecard) -> Vec<ExerciseSoFar> {
    let mut exercises = Vec::new();
    for (exercise, at_best) in lower.exercises.iter().zip(&upper.exercises) {
        let (best_mark, best_bound) = upper.marks_of(at_best);
        exercises.push(ExerciseSoFar {
            id: exercise.id.clone(),
            mark: lower.scale.mark(&exercise.exact),
            mark_at_most: best_bound.unwrap_or(best_mark),
            days_late: exercise.late.as_ref().map_or(0, |late| late.days),
        });
    }
    exercises
}
