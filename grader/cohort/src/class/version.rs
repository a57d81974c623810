//! Refuses the classes of moulinette 1, whose marks follow other rules, and the classes that
//! depend on a removed feature.

use std::path::Path;

use serde::Deserialize;

use super::{Class, ClassError};
use crate::CohortError;
use crate::disk::layout::STATE_FILE;
use crate::disk::storage;
use hand_sheet::is_filled_in;

mod hand_sheet;
pub(super) mod removed_keys;

/// The keys of a stored state that tell which version of moulinette wrote the state.
#[derive(Default, Deserialize)]
struct VersionKeys {
    format: String,
    /// Moulinette 1 and 2.0 name the same format, but only 2.0 writes this key.
    #[serde(rename = "is_of_version_1_1")]
    key_of_moulinette_2: Option<bool>,
    /// The applied text of `hand-marks.csv`. Moulinette 3.0 cannot read a state without this key.
    hand_marks: Option<String>,
}

impl VersionKeys {
    fn is_version_1(&self) -> bool {
        self.format == "moulinette.class/2" && self.key_of_moulinette_2.is_none()
    }

    /// Names a removed feature that `state`, the `class.json` with these keys, depends on.
    fn find_removed_feature(&self, state: &[u8]) -> Option<String> {
        if !matches!(&*self.format, "moulinette.class/2" | "moulinette.class/3") {
            return None;
        }
        if self.hand_marks.as_deref().is_some_and(is_filled_in) {
            return Some("points or comments from hand-marks.csv".to_owned());
        }
        removed_keys::find(&serde_json::from_slice(state).ok()?)
    }
}

/// Fails if `state`, the state with this `number` in a history, is of moulinette 1 or depends on a
/// removed feature.
pub(super) fn refuse_state(number: u32, state: &[u8]) -> Result<(), ClassError> {
    let keys: VersionKeys = serde_json::from_slice(state).unwrap_or_default();
    if keys.is_version_1() {
        return Err(ClassError::StateOfVersion1 { number });
    }
    match keys.find_removed_feature(state) {
        Some(feature) => Err(ClassError::StateWithRemovedFeature { number, feature }),
        None => Ok(()),
    }
}

impl Class {
    /// Fails if `dir` holds a class of moulinette 1, or a class that depends on a removed feature.
    /// Nothing is written. A missing or damaged `class.json` is reported when the class is opened.
    pub fn refuse_unsupported(dir: &Path) -> Result<(), CohortError> {
        let state = storage::read(&dir.join(STATE_FILE));
        let state = state.ok().flatten().unwrap_or_default();

        let dir = dir.to_owned();
        let keys: VersionKeys = serde_json::from_slice(&state).unwrap_or_default();
        if keys.is_version_1() {
            return Err(ClassError::ClassOfVersion1 { dir }.into());
        }
        match keys.find_removed_feature(&state) {
            Some(feature) => Err(ClassError::ClassWithRemovedFeature { dir, feature }.into()),
            None => hand_sheet::refuse_file(dir, keys.hand_marks.is_some()),
        }
    }

    /// Fails if `dir` holds a class to which moulinette 2 or 3 gave its own version of a rubric.
    /// Nothing is written. Other errors are left to [`Self::open`].
    ///
    /// [`Self::open`] accepts such a class, because an update with `--rubrics` is the remedy.
    pub fn refuse_own_rubrics(dir: &Path) -> Result<(), CohortError> {
        let Ok(class) = Self::open(dir) else {
            return Ok(());
        };

        let names = class.state.rubrics.list_own_files().join(", ");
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
