//! The order of work of an exercise. Stages guide the report, and give no points.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ids::CheckId;
use super::language::Text;

/// One part of the order of work: a `[[stage]]` of `exercise.toml`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct WorkStage {
    /// A sentence that says what to write.
    pub text: Text,
    /// The functions to write or to extend, as `Type::method`, `Type::*` or `function`.
    pub functions: Vec<String>,
    /// The names of the public tests or cases that pass once this stage is written.
    pub tests: Vec<String>,
}

impl WorkStage {
    /// Returns whether the check `id` is one of this stage's tests.
    pub fn has_test(&self, id: &CheckId) -> bool {
        id.kind().is_test() && self.tests.iter().any(|name| name == id.name())
    }
}

/// Returns whether `entry`, an element of [`WorkStage::functions`], stands for the function `name`.
pub fn selects_function(entry: &str, name: &str) -> bool {
    match entry.strip_suffix('*') {
        Some(prefix) => name.starts_with(prefix),
        None => name == entry,
    }
}
