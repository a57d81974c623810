//! Stores the personal links with which assistants reach the marking page.
//!
//! The links are kept beside the states of the class, because restoring an earlier state must not
//! bring back a link that was revoked.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::class::marker_files::entry::MarkerName;
use crate::disk::storage::{self, Format, Remedy};
use crate::{CohortError, class};

const FILE: &str = "links.json";
const LOCK: &str = ".links.lock";

/// The links of a class, and the settings of the server that they lead to.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Links {
    format: Format,
    /// The port on 127.0.0.1 that the links reach, directly or through a reverse proxy.
    pub port: Option<u16>,
    /// The URL at which a reverse proxy shows the page, if there is such a proxy.
    pub url: Option<String>,
    /// The marker who last started the server on `port`. No assistant may have this name.
    pub instructor: Option<MarkerName>,
    /// Whether the names of students are withheld from the page.
    #[serde(default)]
    pub hides_names: bool,
    /// The digest of each assistant's token, in hexadecimal. The tokens themselves are not stored.
    pub digests: BTreeMap<MarkerName, String>,
}

impl Links {
    /// Reads the links of the class in `dir`. A class has no links at first.
    pub fn read(dir: &Path) -> Result<Self, CohortError> {
        let links = storage::read_json(&dir.join(FILE), Remedy::InviteAgain)?;
        Ok(links.unwrap_or_default())
    }

    /// Keeps other processes from changing the links, until the returned file is closed. Without
    /// the lock, a concurrent change could undo a revocation.
    pub fn lock(dir: &Path) -> Result<File, CohortError> {
        class::lock_file(dir, LOCK, || {})
    }

    /// Replaces the links of the class in `dir`. The caller must have held the [lock](Self::lock)
    /// since reading them.
    pub fn write(&self, dir: &Path) -> Result<(), CohortError> {
        let json = serde_json::to_vec_pretty(self).expect("all keys are strings");
        Ok(storage::write(&dir.join(FILE), &json)?)
    }
}
