//! The crate that students begin an exercise with.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The starter of an exercise. Its files complete an upload that has only the student's own files.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Starter {
    /// The starter's files, by path in the crate. Empty if the exercise has no starter.
    pub files: Arc<BTreeMap<String, Vec<u8>>>,
    /// The text of the course's Cargo.toml, if the starter's manifest may inherit from it.
    pub workspace: Option<String>,
    /// The folders of the crate that the selected assignment tests. Empty if the assignment tests
    /// the whole crate.
    pub assigned_folders: BTreeSet<String>,
}
