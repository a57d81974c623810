//! The rule that says which of a student's attempts counts.

use schemars::JsonSchema;
use serde::Deserialize;

/// Selects one of a student's attempts.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, JsonSchema, derive_more::Display,
)]
#[serde(rename_all = "lowercase")]
#[display(rename_all = "lowercase")]
pub enum AttemptRule {
    /// The attempt that was handed in last.
    #[default]
    Latest,
    /// The attempt with the highest mark, after the late policy and adjustments.
    Best,
}
