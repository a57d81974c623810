//! Hands the markers' points to scoring, and puts their comments into the scorecard.

use std::collections::BTreeSet;

use super::standing::Standing;
use super::views::Deduction;
use crate::class::marker_files::entry::{Entry, Remark};
use crate::decisions::manual_criterion::ManualCriterion;
use moulinette_model::adjustment::{HandMark, HandMarks};
use moulinette_model::comment::Comment;
use moulinette_model::points::Points;
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

impl Standing<'_> {
    /// Returns the points on which all markers agree, by exercise and criterion. The points come
    /// with the general comments on that criterion, which are on no particular lines and apply no
    /// deduction. A report shows these comments directly below the points.
    pub(crate) fn hand_marks(&self) -> HandMarks {
        let mut marks = HandMarks::new();
        for criterion in &self.rules.criteria {
            let Some(points) = self.criterion_marks(criterion).points else {
                continue;
            };

            let mut texts = Vec::new();
            for (entry, remark) in self.current_comments() {
                let is_about_criterion = entry.exercise == criterion.exercise
                    && remark.criterion.as_ref() == Some(&criterion.id);
                if is_about_criterion && is_general(remark) && !texts.contains(&&*remark.text) {
                    texts.push(remark.text.as_str());
                }
            }

            let comment = texts.join("\n\n");
            let of_exercise = marks.entry(criterion.exercise.clone()).or_default();
            of_exercise.insert(criterion.id.clone(), HandMark { points, comment });
        }
        marks
    }

    /// Returns whether the current upload has any comments.
    pub(crate) fn has_comments(&self) -> bool {
        !self.current_comments().is_empty()
    }

    /// Puts the comments that [`Self::hand_marks`] leaves out, such as comments on lines of code,
    /// into `card`. They are also put into the scorecard that the student sees before the due date.
    pub(crate) fn add_comments(&self, card: &mut Scorecard) {
        for exercise in &mut card.exercises {
            exercise.comments = self.list_comments(exercise);
        }
        if let Some(before_due) = &mut card.before_due {
            self.add_comments(before_due);
        }
    }

    /// Returns the markers' comments for the scorecard of `exercise`, sorted by file and line.
    fn list_comments(&self, exercise: &ExerciseScore) -> Vec<Comment> {
        let Some(tally) = self.current.get(&exercise.id) else {
            return Vec::new();
        };
        let mut remarks = tally.comments();
        remarks.sort_by_key(|(_, remark)| &remark.place);

        let mut comments = Vec::new();
        let mut charged_deductions = BTreeSet::new();
        for (entry, remark) in remarks {
            let Some(mut comment) = self.to_comment(exercise, entry, remark) else {
                continue;
            };

            // A deduction costs its points once, however many comments apply it.
            if has_points(&comment) && !charged_deductions.insert(&remark.deduction) {
                comment.deducted = None;
                comment.added = None;
            }
            add_unless_repeated(&mut comments, comment);
        }
        comments
    }

    /// Converts `remark`, the content of the comment that a marker saved in `entry`, to a comment
    /// for the scorecard of `exercise`. Returns `None` if the scorecard must not show the comment,
    /// or already shows it below the points of its criterion.
    fn to_comment(
        &self,
        exercise: &ExerciseScore,
        entry: &Entry,
        remark: &Remark,
    ) -> Option<Comment> {
        let mut comment = Comment {
            criterion: None,
            place: remark.place.clone(),
            text: self.text_with_deduction(remark),
            deducted: None,
            added: None,
        };

        // The comment only applied a deduction, which has been deleted.
        if comment.text.is_empty() {
            return None;
        }
        let Some(id) = &remark.criterion else {
            return Some(comment);
        };

        // A comment on a criterion that is no longer marked by hand is dropped. A general comment,
        // which is on no particular lines and applies no deduction, is already shown with the
        // criterion's points.
        let criterion = self.find_criterion(&exercise.id, id)?;
        if is_general(remark) && self.criterion_marks(criterion).points.is_some() {
            return None;
        }

        // The scorecard lacks a criterion without points in an exercise that was not handed in.
        if !exercise.criteria.iter().any(|score| score.id == *id) {
            return Some(comment);
        }
        comment.criterion = Some(id.clone());

        // Show the cost of the comment's deduction, if any. When several markers agree on the
        // points, only one marker's deductions get a cost. The scorecard scales the rubric's points
        // so that they add up to 100, so scale the cost likewise.
        if let Some(deduction) = self.find_charged_deduction(criterion, entry, remark)
            && let Some(points) = deduction.points.filter(|&points| points > Points::ZERO)
        {
            let scaled = criterion.scale_cost(points);
            if deduction.is_bonus {
                comment.added = Some(scaled);
            } else {
                comment.deducted = Some(scaled);
            }
        }
        Some(comment)
    }

    /// Returns the deduction whose points the report shows for `remark`, the comment in `entry`.
    /// Returns `None` if the comment applies no deduction.
    ///
    /// Several markers may reach the same points for `criterion` with different deductions. The
    /// report explains the points with the deductions of only one marker, so the result is `None`
    /// for the other markers' comments.
    fn find_charged_deduction(
        &self,
        criterion: &ManualCriterion,
        entry: &Entry,
        remark: &Remark,
    ) -> Option<&Deduction> {
        let deduction = self.rules.deductions.get(remark.deduction.as_ref()?)?;
        let (assessment, _) = self.agreed(criterion)?;
        (*assessment.marker() == entry.marker).then_some(deduction)
    }
}

/// Returns whether `remark` is about no particular lines, and applies no deduction.
fn is_general(remark: &Remark) -> bool {
    remark.place.is_none() && remark.deduction.is_none()
}

/// Returns whether `comment` deducts or adds points.
fn has_points(comment: &Comment) -> bool {
    comment.deducted.is_some() || comment.added.is_some()
}

/// Adds `comment` to `comments`, unless `comments` already has one with the same text, place and
/// criterion. Two such comments are merged into one, unless both cost points.
fn add_unless_repeated(comments: &mut Vec<Comment>, comment: Comment) {
    let repeated = comments.iter_mut().find(|other| {
        other.criterion == comment.criterion
            && other.place == comment.place
            && other.text == comment.text
    });
    match repeated {
        Some(other) if !has_points(other) => *other = comment,
        Some(_) if !has_points(&comment) => {}
        _ => comments.push(comment),
    }
}
