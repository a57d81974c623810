//! One line of a marker's file. `docs/marks-files.md` describes the format.

use std::str::FromStr;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::StudentId;
use crate::storage::Format;
use moulinette_model::comment::Place;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;

/// The length of a name or an ID, in bytes.
pub(super) const MAX_NAME_BYTES: usize = 64;

/// The name of a marker, which is also that of their folder.
#[derive(
    Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, derive_more::Display,
)]
#[serde(try_from = "String")]
pub struct MarkerName(String);

/// A text that is not a [`MarkerName`].
#[derive(Debug, thiserror::Error)]
#[error(
    "a marker's name has up to {MAX_NAME_BYTES} letters and digits, and may have `.-_@+` between them"
)]
pub struct InvalidName;

impl MarkerName {
    /// Returns the name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for MarkerName {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        let is_safe = StudentId::new(text).as_str() == text;
        if !is_safe || !(1..=MAX_NAME_BYTES).contains(&text.len()) {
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

/// One action of a marker. Entries are only ever added.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Entry {
    pub format: Format,
    /// Unique among the entries of the marker.
    pub id: String,
    pub marker: MarkerName,
    /// Only informative. No mark depends on the markers' clocks.
    pub time: Timestamp,
    /// The [version](crate::files::version) of the upload that the marker saw. Empty for a deduction.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub upload: String,
    pub exercise: ExerciseId,
    #[serde(flatten)]
    pub action: Action,
    /// The [references](Self::reference) of the entries that the marker saw, and sets aside.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replaces: Vec<String>,
}

/// The effect of an [`Entry`].
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub(super) enum Action {
    /// Sets or withdraws the marker's points before deductions.
    Points {
        criterion: CriterionId,
        start: Option<Points>,
        maximum: Points,
    },
    /// Adds or changes a comment of the marker.
    Comment(Remark),
    /// Takes back a comment of the marker.
    Remove { comment: String },
    /// Makes the marker's points count instead of those that it `replaces`.
    Overrule { criterion: CriterionId },
    /// Records that the entries on other work which it `replaces` were dealt with.
    Review,
    /// Takes back the reviews that it `replaces`.
    Reopen,
    /// Creates a deduction, or changes the versions that it `replaces`.
    Deduction(Definition),
}

/// The contents of a comment.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Remark {
    /// Its ID, which later entries of the same marker repeat.
    pub comment: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub criterion: Option<CriterionId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    pub text: String,
    /// The ID of the deduction that it applies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deduction: Option<String>,
    /// The marker who wrote it, if another one carried it over.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<MarkerName>,
}

/// One version of a deduction.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Definition {
    /// Its ID, which all markers share.
    pub deduction: String,
    pub criterion: CriterionId,
    pub points: Points,
    /// The points of the criterion, as the marker saw them.
    pub maximum: Points,
    pub text: String,
}

impl Entry {
    pub fn new(
        marker: &MarkerName,
        id: &str,
        upload: &str,
        exercise: &ExerciseId,
        action: Action,
    ) -> Self {
        Self {
            format: Format::V2,
            id: id.to_owned(),
            marker: marker.clone(),
            time: Timestamp::now(),
            upload: upload.to_owned(),
            exercise: exercise.clone(),
            action,
            replaces: Vec::new(),
        }
    }

    /// Returns the name by which other entries refer to this one: `MARKER/ID`.
    pub fn reference(&self) -> String {
        format!("{}/{}", self.marker, self.id)
    }
}
