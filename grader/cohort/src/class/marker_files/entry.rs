//! The entries of which all hand marks consist. `docs/class-reference.md` describes their format.

use std::str::FromStr;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::StudentId;
use crate::disk::storage::Format;
use moulinette_model::comment::Place;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::message::Message;
use moulinette_model::points::Points;

/// The maximum length of a marker's name, and of an ID that a marker chooses, in bytes.
pub(crate) const MAX_NAME_BYTES: usize = 64;

/// The name of a marker, which is also the name of their folder in `marks/`.
#[derive(
    Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display,
)]
#[serde(try_from = "String")]
pub struct MarkerName(String);

/// The error for a text that is not a [`MarkerName`].
#[derive(Debug, thiserror::Error)]
#[error(
    "a marker's name has up to {MAX_NAME_BYTES} letters and digits, and may have `.-_@+` between them"
)]
pub struct InvalidName;

impl MarkerName {
    /// Returns the name as text.
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for MarkerName {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        let has_safe_characters = StudentId::new(text).as_str() == text;
        if !has_safe_characters || !(1..=MAX_NAME_BYTES).contains(&text.len()) {
            return Err(InvalidName);
        }
        Ok(Self(text.to_owned()))
    }
}

impl TryFrom<String> for MarkerName {
    type Error = InvalidName;

    fn try_from(text: String) -> Result<Self, InvalidName> {
        text.parse()
    }
}

/// One action of a marker: a line of a marker's file.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Entry {
    pub(crate) format: Format,
    /// An ID that is unique among the entries of the marker.
    pub(crate) id: String,
    pub(crate) marker: MarkerName,
    /// The time at which the entry was written. The time is only shown, so that no mark depends on
    /// a marker's clock.
    pub(crate) time: Timestamp,
    /// The [version](crate::uploads::work) of the upload that the marker saw. It is empty in an
    /// entry that defines a deduction.
    #[serde(rename = "upload", default, skip_serializing_if = "String::is_empty")]
    pub(crate) version: String,
    pub(crate) exercise: ExerciseId,
    #[serde(flatten)]
    pub(crate) action: Action,
    /// The [references](Self::reference), of the form `MARKER/ID`, of the entries that this entry
    /// overrules, replaces or otherwise deals with.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) replaces: Vec<String>,
}

/// The effect of an [`Entry`].
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub(crate) enum Action {
    /// Sets the marker's starting points for a criterion, from which deductions are subtracted.
    Points {
        criterion: CriterionId,
        /// The starting points, or `None` to withdraw them.
        start: Option<Points>,
        /// The criterion's maximum, as the marker saw it.
        maximum: Points,
    },
    /// Adds or changes a comment of the marker.
    Comment(Remark),
    /// Takes back the marker's comment with this ID.
    Remove { comment: String },
    /// Makes the marker's points count, instead of the points in the entries that
    /// [`Entry::replaces`] lists.
    Overrule { criterion: CriterionId },
    /// Records that a marker has dealt with the entries in [`Entry::replaces`], which are on
    /// earlier work. The marker has either copied those marks to the current upload or dismissed
    /// them.
    Review,
    /// Takes back the `Review` entries in [`Entry::replaces`]. A marker must then decide again
    /// whether the marks on the student's earlier work apply to the current work.
    Reopen,
    /// Creates a deduction, or replaces its definitions in [`Entry::replaces`].
    Deduction(Definition),
    /// Like `Deduction`, but the points are added.
    Bonus(Definition),
    /// Deletes a deduction, and replaces its definitions in [`Entry::replaces`].
    Deletion(Definition),
}

/// The contents of a comment.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Remark {
    /// The comment's ID. A later entry of the same marker with this ID changes the comment.
    pub(crate) comment: String,
    /// The criterion that the comment is about, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) criterion: Option<CriterionId>,
    /// The lines that the comment is about, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) place: Option<Place>,
    /// The marker's words, in Markdown.
    pub(crate) text: String,
    /// The ID of the deduction that the comment applies, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) deduction: Option<String>,
    /// The marker who wrote the comment, if another marker carried it over to newer work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) author: Option<MarkerName>,
}

/// The points and the text that one entry gives to a deduction.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Definition {
    /// The deduction's ID, which all markers share.
    pub(crate) deduction: String,
    pub(crate) criterion: CriterionId,
    /// The points that the deduction costs.
    pub(crate) points: Points,
    /// The criterion's maximum, as the marker saw it.
    pub(crate) maximum: Points,
    /// The explanation for the student, in Markdown.
    pub(crate) text: String,
}

/// The entries of all markers about one student, or about the deductions. The entries of each
/// marker are in the order of writing.
#[derive(Debug, Default)]
pub(crate) struct History {
    pub(crate) entries: Vec<Entry>,
    /// A message for each line of a file that cannot be used.
    pub(crate) problems: Vec<Message>,
}

impl Entry {
    /// Creates an entry with the current time, which replaces no other entry.
    pub(crate) fn new(
        marker: &MarkerName,
        id: &str,
        version: &str,
        exercise: &ExerciseId,
        action: Action,
    ) -> Self {
        Self {
            format: Format::V2,
            id: id.to_owned(),
            marker: marker.clone(),
            time: Timestamp::now(),
            version: version.to_owned(),
            exercise: exercise.clone(),
            action,
            replaces: Vec::new(),
        }
    }

    /// Returns the name by which other entries refer to this entry: `MARKER/ID`.
    pub(crate) fn reference(&self) -> String {
        format!("{}/{}", self.marker, self.id)
    }
}

impl History {
    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.problems.is_empty()
    }

    /// Returns the entry of `marker` that has this `id`.
    pub(crate) fn find(&self, marker: &MarkerName, id: &str) -> Option<&Entry> {
        let mut entries = self.entries.iter();
        entries.find(|entry| entry.marker == *marker && entry.id == id)
    }
}
