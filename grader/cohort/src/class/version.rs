//! Refuses the classes of moulinette 1, whose marks follow other rules, and the classes that
//! depend on a removed feature.

use std::path::Path;

use serde::Deserialize;

use super::{Class, ClassError};
use crate::CohortError;
use crate::disk::layout::STATE_FILE;
use crate::disk::storage;

pub(super) mod hand_sheet;

/// The keys of a stored state that tell which version of moulinette wrote the state.
#[derive(Deserialize)]
struct VersionKeys {
    format: String,
    /// Moulinette 1 and 2.0 name the same format, but only 2.0 writes this key.
    #[serde(rename = "is_of_version_1_1")]
    key_of_moulinette_2: Option<bool>,
}

/// Returns whether moulinette 1 wrote `state`, the contents of a `class.json`.
pub(crate) fn is_of_version_1(state: &[u8]) -> bool {
    let Ok(keys) = serde_json::from_slice::<VersionKeys>(state) else {
        return false;
    };
    keys.format == "moulinette.class/2" && keys.key_of_moulinette_2.is_none()
}

impl Class {
    /// Fails if `dir` holds a class of moulinette 1, or a class that depends on a removed feature.
    /// Nothing is written. A missing or damaged `class.json` is reported when the class is opened.
    pub fn refuse_unsupported(dir: &Path) -> Result<(), CohortError> {
        let state = storage::read(&dir.join(STATE_FILE));
        let state = state.ok().flatten().unwrap_or_default();
        if is_of_version_1(&state) {
            let dir = dir.to_owned();
            return Err(ClassError::ClassOfVersion1 { dir }.into());
        }
        hand_sheet::refuse_class(dir, &state)
    }

    /// Fails if `dir` holds a class to which moulinette 2 or 3 gave its own version of a rubric.
    /// Nothing is written. A class that cannot be opened passes.
    ///
    /// [`Self::open`] accepts such a class, because an update with `--rubrics` can take it over.
    pub fn refuse_own_rubrics(dir: &Path) -> Result<(), CohortError> {
        let Ok(class) = Self::open(dir) else {
            return Ok(());
        };

        let names = class.state.rubrics.list_own().join(", ");
        if names.is_empty() {
            return Ok(());
        }
        Err(ClassError::OwnRubrics {
            dir: class.dir,
            names,
        }
        .into())
    }
}
