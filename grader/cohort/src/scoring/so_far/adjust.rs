//! Raises or lowers the mark of a student, by adding an `[[adjustment]]` to `adjustments.toml`.
//!
//! The adjustment is like one that the instructor typed. The next update announces and records it.

use serde::Deserialize;

use super::MarkSoFar;
use crate::decisions::adjustments;
use crate::decisions::adjustments::tables::{self, Decision};
use crate::decisions::marking::{Marking, RequestError, team_of};
use crate::{Class, CohortError, Student};
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;

const MAX_REASON_BYTES: usize = 1000;

/// Points that the instructor adds to a mark of a student or a team, or takes from it.
#[derive(Debug, Clone, Deserialize)]
pub struct AdjustmentEdit {
    /// The [version](crate::decisions::marking::Work::upload) of the upload that the instructor
    /// saw.
    upload: String,
    /// The exercise, or `None` for the overall mark.
    exercise: Option<ExerciseId>,
    /// The number to add to the mark, on the course's scale. A negative number lowers the mark.
    points: f64,
    /// The explanation, which the student sees.
    reason: String,
}

impl Marking {
    /// Returns the mark that the student with this ID would have after `edit`. Nothing is saved.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::save_adjustment`], and also if the same adjustment applies already.
    pub fn preview_adjustment(
        &self,
        student: &str,
        edit: &AdjustmentEdit,
    ) -> Result<MarkSoFar, CohortError> {
        let student = self.student(student)?;
        let text = adjustments::read_file(&self.class().dir)?;
        let adjusted = self.apply_adjustment(student, edit, &text)?;
        self.score_in(&adjusted.ok_or(RequestError::RepeatedAdjustment)?, student)
    }

    /// Adds `edit` to `adjustments.toml`, for the student with this ID and any team mates. The rest
    /// of the file stays as it is.
    ///
    /// Does nothing if the same adjustment applies already, so a caller may safely retry.
    ///
    /// # Errors
    ///
    /// Fails if the edit or the file is invalid, if the edit would not change the mark, or if the
    /// student has another upload by now.
    pub fn save_adjustment(&self, student: &str, edit: &AdjustmentEdit) -> Result<(), CohortError> {
        let student = self.student(student)?;
        let dir = &self.class().dir;
        let text = adjustments::read_file(dir)?;
        match self.apply_adjustment(student, edit, &text)? {
            Some(adjusted) => tables::replace_file(dir, &text, &adjusted.state.adjustments),
            None => Ok(()),
        }
    }

    /// Returns a copy of the class in which `edit` applies to `student`. The adjustments of the
    /// copy are those in `text`, followed by `edit`. Returns `None` if `text` has that
    /// adjustment already.
    fn apply_adjustment(
        &self,
        student: &Student,
        edit: &AdjustmentEdit,
        text: &str,
    ) -> Result<Option<Class>, CohortError> {
        let adjustment = self.validate_adjustment(student, edit)?;
        let attempt = self.shown_attempt(student).ok_or(RequestError::NoUpload)?;

        let unchanged = self.copy_with_adjustments(text.to_owned())?;
        if self.has_adjustment(&unchanged, student, attempt, &adjustment)? {
            return Ok(None);
        }

        let extended = self.copy_with_adjustments(append_table(text, student, edit, attempt))?;
        if !self.has_adjustment(&extended, student, attempt, &adjustment)? {
            return Err(RequestError::IneffectiveAdjustment.into());
        }
        self.require_effect(student, &adjustment, &unchanged, &extended)?;
        Ok(Some(extended))
    }

    /// Returns a copy of the class that has read `text` as its `adjustments.toml`.
    fn copy_with_adjustments(&self, text: String) -> Result<Class, CohortError> {
        let scale = self.catalog.rules.scale;

        let mut class = self.class().clone();
        class.state.adjustments = text;
        class.state.judgements = adjustments::import(&class, &self.class().state, scale)?;
        Ok(class)
    }

    /// Returns whether `class` applies the `wanted` adjustment to this `attempt`.
    fn has_adjustment(
        &self,
        class: &Class,
        student: &Student,
        attempt: usize,
        wanted: &Adjustment,
    ) -> Result<bool, CohortError> {
        let decisions = adjustments::parse(class, self.catalog.rules.scale)?;
        let (applied, _) = adjustments::select(class, &decisions, student, Some(attempt))?;
        Ok(applied.iter().any(|adjustment| {
            adjustment.exercise == wanted.exercise
                && adjustment.change == wanted.change
                && adjustment.reason == wanted.reason
        }))
    }

    /// Returns the adjustment that `edit` describes, without an attempt. Fails if it is invalid.
    fn validate_adjustment(
        &self,
        student: &Student,
        edit: &AdjustmentEdit,
    ) -> Result<Adjustment, RequestError> {
        if edit.upload != student.counted_version() {
            return Err(RequestError::ForeignUpload);
        }
        if let Some(exercise) = &edit.exercise
            && !self.catalog.packages.contains_key(exercise)
        {
            return Err(RequestError::UnknownExercise);
        }

        let maximum = self.catalog.rules.scale.maximum();
        let points = Points::new(edit.points.abs()).unwrap_or(Points::ZERO);
        if points == Points::ZERO || points > maximum {
            return Err(RequestError::InvalidAdjustmentPoints { maximum });
        }
        let change = if edit.points < 0.0 {
            Change::Subtract(points)
        } else {
            Change::Add(points)
        };

        let reason = edit.reason.trim();
        let is_one_line = !reason.contains(char::is_control);
        if !is_one_line || !(1..=MAX_REASON_BYTES).contains(&reason.len()) {
            return Err(RequestError::InvalidReason {
                max_bytes: MAX_REASON_BYTES,
            });
        }

        Ok(Adjustment {
            exercise: edit.exercise.clone(),
            attempt: None,
            change,
            reason: reason.to_owned(),
        })
    }
}

/// Returns `text`, the contents of `adjustments.toml`, followed by a table for `edit`.
///
/// The table names the `attempt` that the instructor saw, because the file may be copied to a class
/// that has a later upload. There, a new table without `attempt` would count for that upload too.
fn append_table(text: &str, student: &Student, edit: &AdjustmentEdit, attempt: usize) -> String {
    let team = Some(team_of(student)).filter(|team| !team.is_empty());
    let decision = Decision {
        student: team.is_none().then(|| student.id.to_string()),
        team,
        exercise: edit.exercise.as_ref().map(ToString::to_string),
        attempt: Some(attempt),
        points: Some(edit.points),
        reason: Some(edit.reason.trim().to_owned()),
        ..Decision::default()
    };
    tables::append(text, &decision)
}
