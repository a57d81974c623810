//! Static information about a check.

use serde::{Deserialize, Serialize};

use super::ids::{CheckId, CheckKind};

/// A check as declared in the exercise's files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckInfo {
    /// The check ID.
    pub id: CheckId,
    /// The IDs of the requirements that the check belongs to, such as `R1`.
    pub requirements: Vec<String>,
    /// The IDs among `requirements` that the check does not test, since these requirements only
    /// list functions that the check calls.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub api_requirements: Vec<String>,
    /// The IDs of the invariants that list this check as a critical check, such as `I1`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invariants: Vec<String>,
    /// A one-sentence description; may be empty.
    pub summary: String,
    /// Whether the check is a test that students do not get.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_secret: bool,
    /// The cargo command that runs the check in the student's crate, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

impl CheckInfo {
    /// Describes a check that belongs to no invariant and that students cannot run with cargo.
    pub fn new(id: CheckId, requirements: Vec<String>, summary: String) -> Self {
        Self {
            id,
            requirements,
            api_requirements: Vec::new(),
            invariants: Vec::new(),
            summary,
            is_secret: false,
            command: None,
        }
    }

    /// Returns whether the check is a hidden check or a secret test.
    pub fn is_hidden(&self) -> bool {
        self.is_secret || self.id.kind() == CheckKind::Hidden
    }
}
