//! The mark that a student has with the hand marks and adjustments that were made so far.

use serde::Serialize;

use super::entry::Scorer;
use crate::class::marker_files::MarkerFiles;
use crate::decisions::marking::Marking;
use crate::{Class, CohortError, Status, Student};
use moulinette_model::adjustment::AppliedAdjustment;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::Scorecard;

mod adjust;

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
    exercises: Vec<ExerciseSoFar>,
    /// The adjustments that the mark includes.
    pub adjustments: Vec<AppliedAdjustment>,
}

#[derive(Debug, Clone, Serialize)]
struct ExerciseSoFar {
    id: ExerciseId,
    mark: Points,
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
            exercises: list_exercises(&bounds.lower),
            adjustments: bounds.lower.adjustments,
        }))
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

fn list_exercises(card: &Scorecard) -> Vec<ExerciseSoFar> {
    let mut exercises = Vec::new();
    for exercise in &card.exercises {
        exercises.push(ExerciseSoFar {
            id: exercise.id.clone(),
            mark: card.scale.mark(&exercise.exact),
            days_late: exercise.late.as_ref().map_or(0, |late| late.days),
        });
    }
    exercises
}
