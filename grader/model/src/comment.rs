//! The comments of markers on a student's work.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ids::CriterionId;
use super::points::Points;

/// A marker's comment on an exercise, or on some of its lines.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Comment {
    /// The criterion that the comment is about, if any. Students see it only if they see that
    /// criterion.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub criterion: Option<CriterionId>,
    /// The lines that the comment is about. Absent for a general comment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    /// The text, in Markdown.
    pub text: String,
    /// The points that the comment takes from the criterion, if it is a deduction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deducted: Option<Points>,
    /// The points that the comment adds to the criterion, if it is a bonus. The criterion never
    /// earns more than its maximum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub added: Option<Points>,
}

/// A range of lines in a student's file.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Place {
    /// The file, relative to the exercise's folder. A file from elsewhere in the upload is written
    /// as `../` followed by its path in the upload.
    pub file: String,
    /// The first line, from 1.
    pub line: u32,
    /// The last line, from 1.
    pub end_line: u32,
}
