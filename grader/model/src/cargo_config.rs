//! The table `[cargo]` of exercise.toml: the part of a `.cargo/config.toml` that grading applies.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Settings for the submission, the tests and all their dependencies.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(deny_unknown_fields)]
pub struct CargoConfig {
    /// Options for `--cfg`, each written as `name` or `key="value"`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cfg: Vec<String>,
    /// Environment variables for the compiler and the tests.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub env: BTreeMap<String, Variable>,
}

/// The value of an environment variable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "expected a string, or a table with a `path`")]
pub enum Variable {
    /// A literal value.
    Text(String),
    /// The absolute path of a file or folder of the Cargo package.
    Path {
        /// The path relative to the Cargo package. Empty for the package's own folder.
        path: String,
    },
}

impl CargoConfig {
    /// Returns whether nothing is set.
    pub fn is_empty(&self) -> bool {
        self.cfg.is_empty() && self.env.is_empty()
    }

    /// Returns the flags for rustc and rustdoc.
    pub fn flags(&self) -> Vec<String> {
        let options = self.cfg.iter();
        options.map(|option| format!("--cfg={option}")).collect()
    }

    /// Returns the names and values of the environment variables, for a copy of the Cargo package
    /// in the folder `root`.
    pub fn variables(&self, root: &Path) -> Vec<(OsString, OsString)> {
        let mut variables = Vec::new();
        for (name, variable) in &self.env {
            let value = match variable {
                Variable::Text(text) => text.into(),
                Variable::Path { path } => root.join(path).into(),
            };
            variables.push((name.into(), value));
        }
        variables
    }
}
