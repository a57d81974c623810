//! The earlier states of a class. `history/N.json` is a copy of `class.json` after change `N`.

use std::io;
use std::path::{Path, PathBuf};

use super::adjustments::ADJUSTMENTS;
use super::class::{HISTORY, MANIFEST, read_manifest, state_numbers};
use super::{Class, CohortError, Concern, Manifest, Update, storage};

/// Reads one recorded state.
pub fn read(dir: &Path, number: u32) -> Result<Manifest, CohortError> {
    read_manifest(&path(dir, number), "choose another state")?.ok_or_else(|| {
        CohortError::Input(format!(
            "the class has no state {number}; `moulinette history {}` lists them",
            dir.display()
        ))
    })
}

pub(super) fn path(dir: &Path, number: u32) -> PathBuf {
    dir.join(format!("{HISTORY}/{number:04}.json"))
}

impl Update {
    /// Locks the class in `dir`, and begins to return it to state `number`. This adds a state to
    /// the history, and works even if `class.json` is lost.
    pub fn restore(dir: &Path, number: u32, on_wait: impl FnOnce()) -> Result<Self, CohortError> {
        let target = read(dir, number)?;
        let lock = Class::lock(dir, on_wait)?;
        let current = match Class::open(dir) {
            Ok(class) => class.manifest,
            Err(_) => {
                if dir.join(MANIFEST).exists() {
                    storage::keep_copy(dir, MANIFEST)?;
                }
                let mut states = state_numbers(dir)?.into_iter().rev();
                let latest = states.find_map(|number| read(dir, number).ok());
                let mut latest = latest.unwrap_or_else(|| target.clone());
                latest.unannounced = Some(Vec::new());
                latest
            }
        };
        let manifest = Manifest {
            revision: current.revision.clone(),
            unannounced: current.unannounced.clone(),
            marks: current.marks.clone(),
            superseded: current.superseded.clone(),
            ..target
        };
        let class = Class {
            dir: dir.to_owned(),
            manifest,
        };
        let mut update = Self::new(class, Some(current), Some(lock));
        update.restored = Some(number);
        Ok(update)
    }

    /// Gives `adjustments.toml` the text of the restored state, and keeps a copy of the file.
    pub(super) fn restore_adjustments(&mut self) -> io::Result<()> {
        let (dir, text) = (&self.class.dir, self.class.manifest.adjustments.as_bytes());
        let written = storage::read(&dir.join(ADJUSTMENTS))?;
        let mut note = None;
        if written.as_deref().unwrap_or_default() != text {
            if written.is_some() {
                let copy = storage::keep_copy(dir, ADJUSTMENTS)?;
                note = Some(format!(
                    "{ADJUSTMENTS} was restored; your file is now `{copy}`"
                ));
            }
            self.class.write(ADJUSTMENTS, text)?;
        }
        if let Some(note) = note {
            self.note(Concern::Kept, note);
        }
        Ok(())
    }
}
