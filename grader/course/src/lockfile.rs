//! The contents of a `Cargo.lock`. Unknown keys are kept, so that the file can be written back.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// A `Cargo.lock`.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Lockfile {
    #[serde(flatten)]
    other: toml::Table,
    /// The locked crates, including the members of the workspace.
    #[serde(default)]
    pub package: Vec<Locked>,
}

/// One version of a crate in a [`Lockfile`].
#[derive(Debug, Serialize, Deserialize)]
pub struct Locked {
    /// The name of the Cargo package.
    pub name: String,
    /// The exact version, such as `2.0.1`.
    pub version: String,
    /// The registry or repository that the crate comes from. `None` for a path crate.
    pub source: Option<String>,
    #[serde(flatten)]
    other: toml::Table,
    /// Each dependency is `NAME`, or `NAME VERSION` if several versions are locked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dependencies: Vec<String>,
}

impl Lockfile {
    /// Returns the crates that a `dependency`, such as `serde` or `syn 2.0.1`, may stand for.
    pub fn resolve<'a>(&'a self, dependency: &str) -> impl Iterator<Item = &'a Locked> {
        let mut words = dependency.split(' ');
        let name = words.next().unwrap_or_default();
        let version = words.next();

        self.package.iter().filter(move |locked| {
            locked.name == name && version.is_none_or(|version| version == locked.version)
        })
    }

    /// Returns the crates that `roots` names, together with their transitive dependencies. Each
    /// root is `NAME` or `NAME VERSION`.
    pub fn reachable(&self, roots: &[String]) -> Vec<&Locked> {
        let mut pending = roots.to_vec();
        let mut seen = BTreeSet::new();
        let mut reached = Vec::new();
        while let Some(dependency) = pending.pop() {
            for package in self.resolve(&dependency) {
                if seen.insert((&package.name, &package.version, &package.source)) {
                    pending.extend_from_slice(&package.dependencies);
                    reached.push(package);
                }
            }
        }
        reached
    }
}
