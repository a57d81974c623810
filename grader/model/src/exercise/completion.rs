//! The table `[completion]` of `exercise.toml`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::ids::CheckId;
use crate::language::Text;
use crate::run_results::CompileError;

/// The table `[completion]`: declarations that students must add to the course text. Work without
/// these declarations gets a provisional mark.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Completion {
    /// The purpose and required behaviour of the declarations, in Markdown.
    pub text: Text,
    /// The declarations, as code blocks of Markdown.
    pub declarations: String,
    /// A public test that compiles exactly if the submission has the declarations.
    pub check: Option<CheckId>,
    /// The files that the grader replaces or ignores, such as `build.rs`. Work whose build fails
    /// because of such a file lacks the completion.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
    /// The crates whose versions the declarations fix.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub crates: Vec<String>,
}

impl Completion {
    /// Returns whether the grader can tell that a submission lacks this completion.
    pub fn is_detectable(&self) -> bool {
        self.check.is_some() || !self.files.is_empty() || !self.crates.is_empty()
    }

    /// Returns whether `error` says that the submission has another version of a crate or of a file
    /// than this completion fixes.
    pub fn is_contradicted_by(&self, error: &CompileError) -> bool {
        match &error.incompatible_crate {
            Some(name) => self.crates.iter().any(|it| it.replace('-', "_") == *name),
            None => self.files.contains(&error.file),
        }
    }
}
