//! The requirements and the invariants of a statement, as a scorecard lists them.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use moulinette_model::ids::CheckId;
use moulinette_model::language::Translations;

/// The results for one requirement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RequirementScore {
    /// The requirement ID, such as `R1`.
    pub id: String,
    /// The requirement's title and wording.
    pub text: String,
    /// The title and the full wording in other languages, where they differ.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub text_translations: Translations,
    /// Whether the requirement only lists items that the checks of other requirements call. Such a
    /// requirement is unmet only if one of its checks does not compile.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub only_lists_api: bool,
    /// The course's hint on the usual mistakes behind a failure. Absent if the requirement is met.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub hint: String,
    /// The `hint` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub hint_translations: Translations,
    /// The IDs of the requirements to meet first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub builds_on: Vec<String>,
    /// The concepts of the course that the requirement is about.
    pub concepts: Vec<String>,
    /// The number of passed checks.
    pub(crate) passed: u32,
    /// The number of checks.
    pub(crate) total: u32,
}

/// An invariant that the checks did not confirm.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct InvariantScore {
    /// The invariant ID, such as `I1`.
    pub id: String,
    /// The invariant's wording.
    pub text: String,
    /// The `text` in other languages, where it differs.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub text_translations: Translations,
    /// The invariant's critical checks that did not pass.
    pub checks: Vec<CheckId>,
}
