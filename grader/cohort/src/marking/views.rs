//! The data that a marker sees. A criterion is named `ex00/design`, and points are the rubric's as
//! written.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::Serialize;

use super::entry::{Entry, MarkerName, Remark};
use crate::StudentId;
use moulinette_course::catalog::Catalog;
use moulinette_model::comment::Place;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;
use moulinette_model::rubric::Visibility;

/// A criterion that is marked by hand.
#[derive(Debug, Clone, Serialize, derive_more::Display)]
#[display("{name}")]
pub struct ManualCriterion {
    /// Its exercise and its ID, as `ex00/design`.
    pub name: String,
    /// The exercise.
    pub exercise: ExerciseId,
    /// Its ID in the rubric.
    pub id: CriterionId,
    /// Its heading.
    pub title: String,
    /// The most points that it gives.
    pub maximum: Points,
    /// Whether students see neither it nor its comments.
    pub is_hidden: bool,
}

impl ManualCriterion {
    /// Lists those of `catalog`, in the order of the exercises and their rubrics.
    pub(crate) fn list(catalog: &Catalog) -> Vec<Self> {
        let mut criteria = Vec::new();
        for (exercise, package) in &catalog.packages {
            for criterion in package.rubric.criteria().iter().filter(|it| it.manual) {
                criteria.push(Self {
                    name: format!("{exercise}/{}", criterion.id),
                    exercise: exercise.clone(),
                    id: criterion.id.clone(),
                    title: criterion.title.base().to_owned(),
                    maximum: criterion.points,
                    is_hidden: criterion.visibility != Visibility::Public,
                });
            }
        }
        criteria
    }
}

/// How far one student is marked.
#[derive(Debug, Clone, Serialize)]
pub struct Progress {
    /// The student.
    pub student: StudentId,
    /// Their name, or else their ID.
    pub name: String,
    /// Their team, whose members share their marks. Empty if they have none.
    pub team: String,
    /// The stage of each criterion.
    pub criteria: BTreeMap<String, Stage>,
    /// Whether there are marks on other work to carry over or dismiss.
    pub has_earlier: bool,
}

/// How far one criterion of one student is marked. A later stage needs more attention.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// Nobody has given points, and none are needed, since the exercise was not handed in.
    Missing,
    /// All who have given points agree.
    Marked,
    /// Nobody has given points.
    Unmarked,
    /// The points were given for other work, or out of another maximum.
    Outdated,
    /// The points differ, or a file that they depend on is damaged.
    Disputed,
}

/// All markers' points and comments for one student.
#[derive(Debug, Clone, Serialize)]
pub struct Marks {
    /// The points for each criterion.
    pub criteria: BTreeMap<String, CriterionMarks>,
    /// The comments on the work that counts, the oldest of each marker first.
    pub comments: Vec<Comment>,
    /// The marks on other work that are neither carried over nor dismissed.
    pub earlier: Vec<Earlier>,
    /// The lines of the markers' files that cannot be used.
    pub problems: Vec<String>,
}

/// The points for one criterion.
#[derive(Debug, Clone, Serialize)]
pub struct CriterionMarks {
    /// How far it is marked.
    pub stage: Stage,
    /// The points, if it is marked.
    pub points: Option<Points>,
    /// The points of each marker.
    pub given: Vec<Given>,
    /// The points in `hand-marks.csv`, if they apply.
    pub sheet: Option<Points>,
    /// The comment in `hand-marks.csv`, in Markdown. Empty if none applies.
    pub sheet_comment: String,
}

/// One marker's points for one criterion.
#[derive(Debug, Clone, Serialize)]
pub struct Given {
    /// The marker.
    pub marker: MarkerName,
    /// The time of their last entry.
    pub time: Timestamp,
    /// The points before deductions, if they set any. Otherwise those are the maximum.
    pub start: Option<Points>,
    /// The start, less each deduction that this marker applied. Absent if there is a problem.
    pub points: Option<Points>,
    /// The reason why the points wait.
    pub problem: Option<String>,
    /// The markers whose points count instead, if any.
    pub overruled_by: Vec<MarkerName>,
}

/// A comment, or the use of a deduction.
#[derive(Debug, Clone, Serialize)]
pub struct Comment {
    /// Its ID among the comments of its marker.
    pub id: String,
    /// The marker in whose file it is, who alone can remove it.
    pub marker: MarkerName,
    /// The marker who wrote it, if another one carried it over. Its text is then final.
    pub author: Option<MarkerName>,
    /// The time of the last change.
    pub time: Timestamp,
    /// The exercise.
    pub exercise: ExerciseId,
    /// The criterion that it is about, if any.
    pub criterion: Option<String>,
    /// Its lines. Absent for a general comment.
    pub place: Option<Place>,
    /// Markdown. Students see it after the text of the deduction.
    pub text: String,
    /// The ID of the deduction that it applies, if any.
    pub deduction: Option<String>,
}

impl Comment {
    pub(super) fn new(entry: &Entry, remark: &Remark) -> Self {
        let exercise = &entry.exercise;
        Self {
            id: remark.comment.clone(),
            marker: entry.marker.clone(),
            author: remark.author.clone(),
            time: entry.time,
            exercise: exercise.clone(),
            criterion: remark
                .criterion
                .as_ref()
                .map(|id| format!("{exercise}/{id}")),
            place: remark.place.clone(),
            text: remark.text.clone(),
            deduction: remark.deduction.clone(),
        }
    }
}

/// The marks on another version of one exercise.
#[derive(Debug, Clone, Serialize)]
pub struct Earlier {
    /// The exercise.
    pub exercise: ExerciseId,
    /// The points on which the markers agreed, by criterion.
    pub points: BTreeMap<String, Points>,
    /// The comments, at the lines that they would get in the present files.
    pub comments: Vec<Comment>,
    /// The files that have changed since.
    pub changes: Vec<FileChange>,
}

/// A file that was added, changed or removed.
#[derive(Debug, Clone, Serialize)]
pub struct FileChange {
    /// The file.
    pub path: String,
    /// A unified diff without a header.
    pub diff: String,
}

/// A comment with points, which markers can apply to any student.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Deduction {
    /// Its ID.
    pub id: String,
    /// The criterion.
    pub criterion: String,
    /// The points that it costs. Absent if markers changed them in different ways at once.
    pub points: Option<Points>,
    /// The points that the criterion had when it was saved.
    pub maximum: Points,
    /// Markdown. After changes at once, it has the text of each.
    pub text: String,
    /// Its current versions, which a change must name.
    pub versions: Vec<String>,
}

/// The effect of changing a deduction on the criterion of one student.
#[derive(Debug, Clone, Serialize)]
pub struct Effect {
    /// The student.
    pub student: StudentId,
    /// Their name, or else their ID.
    pub name: String,
    /// The present points, unless they wait.
    pub before: Option<Points>,
    /// The points after the change, unless they would wait.
    pub after: Option<Points>,
}
