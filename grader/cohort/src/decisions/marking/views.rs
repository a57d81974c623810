//! The data that the marking page shows.
//!
//! A criterion is named by its exercise and its ID, as in `ex00/design`. Points are on the scale
//! of the rubric, as it is written.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::Serialize;

use crate::StudentId;
use crate::class::marker_files::entry::{Entry, MarkerName, Remark};
use moulinette_model::comment::Place;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::translate_stored;
use moulinette_model::message::Message;
use moulinette_model::points::Points;

/// The progress of marking one student.
#[derive(Debug, Clone, Serialize)]
pub struct Progress {
    /// The student's ID.
    pub student: StudentId,
    /// The student's name, or their ID if the name is unknown.
    pub name: String,
    /// The student's team, whose members share their marks. It is empty if they have no team.
    pub team: String,
    /// How far each manual criterion has been marked, by the criterion's name.
    pub criteria: BTreeMap<String, Stage>,
    /// Whether there are hand marks on other work that a marker must carry over to the current
    /// upload, or dismiss.
    pub has_earlier: bool,
    /// Whether the student is excused, and so needs no marks.
    pub is_excused: bool,
}

/// How far one criterion of one student has been marked. The variants are ordered so that a later
/// variant needs more attention.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// The exercise was not handed in, so the criterion needs no points, and has none.
    Missing,
    /// All markers who have given points agree.
    Marked,
    /// Nobody has given points.
    Unmarked,
    /// The points were given for another version of the work, or when the criterion had another
    /// maximum.
    Outdated,
    /// The markers' points differ, or a line that may hold points cannot be read.
    Disputed,
}

/// All markers' points and comments for one student.
#[derive(Debug, Clone, Serialize)]
pub struct Marks {
    /// The points for each criterion, by the criterion's name.
    pub criteria: BTreeMap<String, CriterionMarks>,
    /// The comments on the work that counts. Each marker's oldest comment is first.
    pub comments: Vec<Comment>,
    /// The marks on other work that nobody has carried over or dismissed.
    pub earlier: Vec<Earlier>,
    /// A message for each line of a marker's file that cannot be used, in the current language.
    pub problems: Vec<String>,
}

/// All markers' points for one criterion of one student.
#[derive(Debug, Clone, Serialize)]
pub struct CriterionMarks {
    /// The progress of marking the criterion.
    pub stage: Stage,
    /// The agreed points, if the stage is [`Stage::Marked`].
    pub points: Option<Points>,
    /// The points of each marker.
    pub given: Vec<Given>,
}

/// One marker's points for one criterion.
#[derive(Debug, Clone, Serialize)]
pub struct Given {
    /// The marker who gave the points.
    pub marker: MarkerName,
    /// The time of the marker's last change to the points.
    pub(super) time: Timestamp,
    /// The starting points, if the marker set any. They default to the criterion's maximum.
    pub(super) start: Option<Points>,
    /// The starting points minus the marker's deductions, or `None` if there is a `problem`.
    pub(super) points: Option<Points>,
    /// The reason why the points cannot be used, if there is one.
    #[serde(serialize_with = "serialize_translated")]
    pub(super) problem: Option<Message>,
    /// Whether the remedy in `problem` refers to the marking page.
    #[serde(skip)]
    pub(super) needs_page: bool,
    /// The markers whose points count instead, if any.
    pub(super) overruled_by: Vec<MarkerName>,
}

/// A marker's comment, which may apply a deduction.
#[derive(Debug, Clone, Serialize)]
pub struct Comment {
    /// The comment's ID, which is unique among the comments of its marker.
    pub id: String,
    /// The marker who saved the comment. Only that marker can remove it.
    pub(super) marker: MarkerName,
    /// The marker who originally wrote the comment, if `marker` only copied the comment from
    /// earlier work. `marker` cannot edit such a comment.
    pub(crate) author: Option<MarkerName>,
    /// The time of the last change to the comment.
    pub(super) time: Timestamp,
    /// The exercise that the comment is about.
    pub(super) exercise: ExerciseId,
    /// The name of the criterion that the comment is about, if any.
    pub(super) criterion: Option<String>,
    /// The lines that the comment is about, or `None` for a general comment.
    pub(super) place: Option<Place>,
    /// The marker's words in Markdown. Students see them after the text of the deduction.
    pub text: String,
    /// The ID of the deduction that the comment applies, if any.
    pub(super) deduction: Option<String>,
}

impl Comment {
    pub(super) fn new(entry: &Entry, remark: &Remark) -> Self {
        let exercise = &entry.exercise;
        let criterion = remark.criterion.as_ref();
        Self {
            id: remark.comment.clone(),
            marker: entry.marker.clone(),
            author: remark.author.clone(),
            time: entry.time,
            exercise: exercise.clone(),
            criterion: criterion.map(|id| format!("{exercise}/{id}")),
            place: remark.place.clone(),
            text: remark.text.clone(),
            deduction: remark.deduction.clone(),
        }
    }
}

/// The marks that were given for other files of one exercise than the student has now.
#[derive(Debug, Clone, Serialize)]
pub struct Earlier {
    /// The exercise whose files have changed.
    pub(super) exercise: ExerciseId,
    /// The points on which the markers agreed, by the criterion's name.
    pub(super) points: BTreeMap<String, Points>,
    /// The comments, at the lines that they would get if they were carried over.
    pub comments: Vec<Comment>,
    /// The files that have changed since the marks were given.
    pub changes: Vec<FileChange>,
}

/// A file that was added, changed or removed.
#[derive(Debug, Clone, Serialize)]
pub struct FileChange {
    /// The file's path, relative to the exercise's folder.
    pub path: String,
    /// The change as a unified diff without a header.
    pub diff: String,
}

/// A reusable comment with a cost in points, which markers can apply to any student.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Deduction {
    /// The deduction's ID, which all markers share.
    pub(super) id: String,
    /// The name of the criterion from which the points are deducted.
    pub(super) criterion: String,
    /// The cost in points, or `None` if two markers gave it different costs at the same time.
    pub(super) points: Option<Points>,
    /// Whether the points are added.
    pub(super) is_bonus: bool,
    /// Whether the deduction was deleted. The comments that apply it then cost nothing.
    pub(super) is_deleted: bool,
    /// Whether the rubric has the deduction.
    pub(super) is_prepared: bool,
    /// The rubric's advice for markers, in Markdown.
    pub note: Option<String>,
    /// The criterion's maximum when the deduction was saved.
    pub(super) maximum: Points,
    /// The explanation in Markdown. If two markers changed it at the same time, it has both texts.
    pub text: String,
    /// The references of the deduction's current definitions, such as `MARKER/ID`. An edit must
    /// name these definitions in order to replace them.
    pub(super) versions: Vec<String>,
}

/// The effect that changing a deduction would have on one student's points for its criterion.
#[derive(Debug, Clone, Serialize)]
pub struct Effect {
    /// The student's ID.
    pub student: StudentId,
    /// The student's name, or their ID if the name is unknown.
    pub(super) name: String,
    /// The student's present points for the criterion, or `None` if the markers' points cannot be
    /// used.
    pub before: Option<Points>,
    /// The student's points after the change. `None` if the markers' entries would then give no
    /// usable points.
    pub after: Option<Points>,
}

/// Writes the text of `message` in the current language.
fn serialize_translated<S: serde::Serializer>(
    message: &Option<Message>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    message.as_ref().map(translate_stored).serialize(serializer)
}
