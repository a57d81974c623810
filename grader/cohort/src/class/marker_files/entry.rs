//! The entries of which all hand marks consist. `docs/marks-files.md` describes their format.

use std::str::FromStr;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::StudentId;
use crate::disk::layout::HAND_MARKS;
use crate::disk::storage::Format;
use moulinette_model::comment::Place;
use moulinette_model::ids::{CriterionId, ExerciseId};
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
pub enum InvalidName {
    /// The text is not safe as the name of a folder.
    #[error(
        "a marker's name has up to {MAX_NAME_BYTES} letters and digits, and may have `.-_@+` between them"
    )]
    Unsafe,
    /// The text is the name under which the sheet gives its marks.
    #[error("`{HAND_MARKS}` is the name of the sheet; choose another name")]
    Reserved,
}

impl MarkerName {
    /// Returns the name of the sheet `hand-marks.csv` as a marker. No person can have this name.
    pub(crate) fn of_sheet() -> Self {
        Self(HAND_MARKS.to_owned())
    }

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
            return Err(InvalidName::Unsafe);
        }
        if text == HAND_MARKS {
            return Err(InvalidName::Reserved);
        }
        Ok(Self(text.to_owned()))
    }
}

impl TryFrom<String> for MarkerName {
    type Error = InvalidName;

    fn try_from(text: String) -> Result<Self, InvalidName> {
        // A comment that was carried over from the sheet is stored with the sheet as its author.
        if text == HAND_MARKS {
            return Ok(Self::of_sheet());
        }
        text.parse()
    }
}

/// One action of a marker: a line of a marker's file, or a filled cell of the sheet.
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
    /// The entry's origin in the sheet, or `None` for a line of a marker's file.
    #[serde(skip)]
    pub(crate) sheet_origin: Option<SheetOrigin>,
}

/// The row of `hand-marks.csv` from which an [`Entry`] was read.
#[derive(Debug, Clone)]
pub(crate) struct SheetOrigin {
    /// The number of the row, as a spreadsheet shows it.
    pub(crate) row: usize,
    /// The number in the row's column `attempt`, if any.
    pub(crate) attempt: Option<usize>,
    /// Whether the row is for one member of a team, and not for the whole team.
    pub(crate) is_for_one_member: bool,
    /// Whether the row's student or team has other filled rows, which are for other attempts.
    pub(crate) is_one_of_several: bool,
    /// Further versions that the entry is for, besides [`Entry::version`].
    pub(crate) other_versions: Vec<String>,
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
    /// A message for each line of a file, and each row of the sheet, that cannot be used.
    pub(crate) problems: Vec<String>,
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
            sheet_origin: None,
        }
    }

    /// Returns the name by which other entries refer to this entry: `MARKER/ID`.
    pub(crate) fn reference(&self) -> String {
        format!("{}/{}", self.marker, self.id)
    }

    /// Returns the versions of the uploads that the entry is for.
    pub(crate) fn versions(&self) -> Vec<&str> {
        let mut versions = vec![self.version.as_str()];
        if let Some(origin) = &self.sheet_origin {
            versions.extend(origin.other_versions.iter().map(String::as_str));
        }
        versions
    }

    /// Returns the time of writing, or `None` for a cell of the sheet, which records no times.
    pub(crate) fn known_time(&self) -> Option<Timestamp> {
        self.sheet_origin.is_none().then_some(self.time)
    }

    /// Returns the number of the sheet's row that has the entry, if the entry is from the sheet.
    pub(crate) fn row(&self) -> Option<usize> {
        self.sheet_origin.as_ref().map(|origin| origin.row)
    }

    /// Returns whether the entry is from the sheet's row for one member of a team.
    pub(crate) fn is_for_one_member(&self) -> bool {
        let origin = self.sheet_origin.as_ref();
        origin.is_some_and(|origin| origin.is_for_one_member)
    }
}

impl SheetOrigin {
    /// Returns whether the row is kept for one attempt: it names the attempt, or its owner's other
    /// attempts have rows of their own.
    pub(crate) fn is_for_one_attempt(&self) -> bool {
        self.attempt.is_some() || self.is_one_of_several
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
