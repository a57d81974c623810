//! Refuses the classes of moulinette 1, whose marks follow other rules, and the classes that
//! depend on a removed feature.

use std::path::Path;

use serde::Deserialize;

use super::{Class, ClassError};
use crate::CohortError;
use crate::disk::layout::STATE_FILE;
use crate::disk::storage;

mod hand_sheet;
pub(super) mod removed_keys;

/// The keys of a stored state that tell which version of moulinette wrote the state.
#[derive(Deserialize)]
struct VersionKeys {
    format: String,
    /// Moulinette 1 and 2.0 name the same format, but only 2.0 writes this key.
    #[serde(rename = "is_of_version_1_1")]
    key_of_moulinette_2: Option<bool>,
}

/// The reason why a stored state cannot be used.
enum Obstacle {
    Version1,
    RemovedKey(removed_keys::RemovedKey),
}

/// Returns the obstacle in `state`, the contents of a `class.json`. A damaged state has none.
fn find_obstacle(state: &[u8]) -> Option<Obstacle> {
    let keys: VersionKeys = serde_json::from_slice(state).ok()?;
    match keys.format.as_str() {
        "moulinette.class/2" if keys.key_of_moulinette_2.is_none() => Some(Obstacle::Version1),
        "moulinette.class/2" | "moulinette.class/3" => {
            let state = serde_json::from_slice(state).ok()?;
            removed_keys::find(&state).map(Obstacle::RemovedKey)
        }
        _ => None,
    }
}

/// Fails if `state`, the state with this `number` in a history, is of moulinette 1 or depends on a
/// removed feature.
pub(super) fn refuse_state(number: u32, state: &[u8]) -> Result<(), ClassError> {
    match find_obstacle(state) {
        Some(Obstacle::Version1) => Err(ClassError::StateOfVersion1 { number }),
        Some(Obstacle::RemovedKey(key)) => Err(ClassError::StateWithRemovedKey {
            number,
            key: key.to_string(),
        }),
        None => hand_sheet::refuse_state(number, state),
    }
}

impl Class {
    /// Fails if `dir` holds a class of moulinette 1, or a class that depends on a removed feature.
    /// Nothing is written. A missing or damaged `class.json` is reported when the class is opened.
    pub fn refuse_unsupported(dir: &Path) -> Result<(), CohortError> {
        let state = storage::read(&dir.join(STATE_FILE));
        let state = state.ok().flatten().unwrap_or_default();

        let dir = dir.to_owned();
        match find_obstacle(&state) {
            Some(Obstacle::Version1) => Err(ClassError::ClassOfVersion1 { dir }.into()),
            Some(Obstacle::RemovedKey(key)) => Err(ClassError::ClassWithRemovedKey {
                dir,
                key: key.to_string(),
            }
            .into()),
            None => hand_sheet::refuse_class(&dir, &state),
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
