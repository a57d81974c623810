//! Classes that earlier versions of moulinette wrote.

use std::path::Path;

use serde::Deserialize;

use super::{Class, ClassError};
use crate::CohortError;
use crate::layout::STATE_FILE;
use crate::storage::{self, Format};

/// The keys of `class.json` that tell version 1.0 from later versions.
#[derive(Deserialize)]
struct VersionKeys {
    #[serde(rename = "format")]
    _format: Format,
    /// Version 1.0 did not write this key. Version 1.1 keeps it `true` until it grades the class.
    has_old_rules: Option<bool>,
}

impl Class {
    /// Fails if `dir` holds a class of version 1.0, whose marks follow other rules. Nothing is
    /// written. A missing or damaged `class.json` passes, and is reported when the class is opened.
    pub fn refuse_version_1_0(dir: &Path) -> Result<(), CohortError> {
        let Ok(Some(bytes)) = storage::read(&dir.join(STATE_FILE)) else {
            return Ok(());
        };
        let Ok(keys) = serde_json::from_slice::<VersionKeys>(&bytes) else {
            return Ok(());
        };
        if keys.has_old_rules == Some(false) {
            return Ok(());
        }

        let dir = dir.to_owned();
        Err(ClassError::ClassOfVersion1_0 { dir }.into())
    }
}
