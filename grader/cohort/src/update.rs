//! The one way in which a class changes, shared by `cohort`, `rescore` and `history`.
//!
//! A command begins an [`Update`], gives it what is new, and calls [`Update::prepare`], which copies
//! the instructor's files into the class. Two things can then keep the update from going on: its
//! [stops](Update::find_stops), and [edits that wait](Update::find_waiting_edit).
//!
//! [`Update::finish`] scores the students whose inputs have changed, announces the marks that move,
//! takes away the outputs that become stale, records the state in the history and in `class.json`,
//! and only then puts the new outputs in place.

use std::fs::File;
use std::path::Path;

use super::{Class, ClassState, CohortError, FolderLink, Remark, RemarkKind, Settings, export};
use crate::class::materials::Materials;
use crate::class::saved_answers::SavedAnswers;
use crate::class::setting_change::Change;
use crate::disk::layout::STATE_FILE;
use moulinette_model::message::Message;

mod announce;
mod answers;
pub(crate) mod commits;
mod decisions;
mod edits;
mod error;
mod finish;
mod prepare;
mod proposal;
mod prospect;
mod restore;
mod returns;
mod rubrics;
mod stale;
mod stops;
mod suggestions;
mod synced;
mod teachers_grades;
mod typed_marks;
mod verdict_rules;

pub use answers::RemarkFilter;
pub use edits::WaitingEdit;
pub(super) use error::UpdateError;
pub use proposal::Proposal;
pub use prospect::Prospect;
pub use returns::Returns;
pub use stops::Stop;
pub use synced::News;

/// A change to a class that is under way.
pub struct Update {
    /// The class with the changes so far.
    pub class: Class,
    /// Whether the instructor has given `--confirm`.
    pub confirmed: bool,
    /// The names of the files for an LMS that the caller writes after [`Self::finish`].
    pub planned_exports: Vec<&'static str>,
    /// The LMS's grade files to which the new marks will be exported, for finding conflicts with
    /// grades that they already hold.
    export_review: Option<export::Review>,
    /// The state that `class.json` has on disk, or `None` for a new class.
    saved_state: Option<ClassState>,
    /// The number of the state that is being restored, if this is `history --restore`.
    restored: Option<u32>,
    /// The restored state, if another version of moulinette has computed its marks.
    inherited_state: Option<ClassState>,
    /// The edit that this update leaves out.
    left_out: Option<WaitingEdit>,
    /// The decisions that a preview has in addition to the saved ones.
    proposal: Option<Proposal>,
    /// The text of `adjustments.toml` as this update has read it, without the `proposal`.
    adjustments_on_disk: String,
    /// The saved answers that this update has read.
    answers: SavedAnswers,
    /// Remarks on this update, for the attention list.
    notes: Vec<Remark>,
    /// The settings that have changed since the marks were last recorded.
    changes: Vec<Change>,
    /// The open file that holds the lock on the class. `None` in a preview, which changes no state.
    lock: Option<File>,
}

impl Update {
    /// Locks the class in `dir` and begins an update. The class may be new. Calls `on_wait` if
    /// another process has the lock.
    pub fn begin(dir: &Path, on_wait: impl FnOnce()) -> Result<Self, CohortError> {
        let lock = Class::lock(dir, on_wait)?;
        let saved = Class::open_if_present(dir)?.map(|class| class.state);
        let class = Class {
            dir: dir.to_owned(),
            state: saved.clone().unwrap_or_default(),
        };
        Ok(Self::new(class, saved, Some(lock)))
    }

    /// Begins an update of `class` that only shows its effects, with [`Self::preview`]. The class
    /// is not locked, and nothing is written.
    pub fn begin_preview(class: Class) -> Self {
        let saved = Some(class.state.clone());
        Self::new(class, saved, None)
    }

    fn new(class: Class, saved: Option<ClassState>, lock: Option<File>) -> Self {
        Self {
            class,
            confirmed: false,
            planned_exports: Vec::new(),
            export_review: None,
            inherited_state: None,
            left_out: None,
            proposal: None,
            adjustments_on_disk: String::new(),
            answers: SavedAnswers::default(),
            saved_state: saved,
            restored: None,
            notes: Vec::new(),
            changes: Vec::new(),
            lock,
        }
    }

    /// Returns the class, or `None` if this update creates it.
    pub fn existing_class(&self) -> Option<&Class> {
        self.saved_state.is_some().then_some(&self.class)
    }

    /// Adds a remark of the kind `concern` to the attention list of this update.
    pub fn note(&mut self, concern: RemarkKind, text: Message) {
        self.notes.push(Remark::new(concern, text));
    }

    /// Sets the settings with which uploads are graded. Fails if the seed differs from the seed of
    /// the existing class.
    ///
    /// If only limits or weights have changed, the results that they cannot affect stay valid.
    pub fn set_settings(&mut self, settings: Settings) -> Result<(), CohortError> {
        let saved_seed = self.saved_state.as_ref().map(|saved| saved.settings.seed);
        if saved_seed.is_some_and(|seed| seed != settings.seed) {
            let dir = self.class.dir.clone();
            return Err(UpdateError::OtherSeed { dir }.into());
        }

        let earlier = self.class.clone();
        let state = &mut self.class.state;
        state.settings = settings;
        state.graded_with = None;
        Ok(verdict_rules::keep_results(&earlier, &self.class)?)
    }

    /// Saves the state before grading, so that other processes can share the work and a later run
    /// can continue it. The recorded marks stay as they are until a run finishes.
    pub fn save(&mut self) -> Result<(), CohortError> {
        if self.has_unsaved_changes() {
            self.class.state.unannounced_changes = Some(self.changes.clone());
            self.class.write(STATE_FILE, &encode(&self.class.state))?;
            self.saved_state = Some(self.class.state.clone());
        }
        Ok(())
    }

    /// Makes the class remember `folder`, as with [`FolderLink::write`]. Does nothing in a preview.
    pub fn remember_folder(
        &self,
        link: FolderLink,
        folder: Option<&Path>,
    ) -> Result<(), CohortError> {
        if self.lock.is_some() {
            link.write(&self.class.dir, folder)?;
        }
        Ok(())
    }

    /// Stores the `materials` with which the class can be marked without its course. Does nothing
    /// in a preview.
    pub fn remember_materials(&self, materials: &Materials) -> Result<(), CohortError> {
        if self.lock.is_some() {
            materials.write(&self.class.dir)?;
        }
        Ok(())
    }

    /// Ends the update without recording marks, and releases the lock.
    pub fn into_class(self) -> Class {
        self.class
    }

    /// Returns whether the update only shows its effects.
    pub fn is_preview(&self) -> bool {
        self.lock.is_none()
    }

    /// Returns whether the update returns the class to an earlier state.
    pub fn is_restoring(&self) -> bool {
        self.restored.is_some()
    }

    /// Returns the number of the state that the class had before this update, or 0.
    pub fn earlier_state_number(&self) -> u32 {
        let saved = self.saved_state.as_ref();
        saved.map_or(0, |state| state.revision.number)
    }

    fn has_unsaved_changes(&self) -> bool {
        self.saved_state.as_ref() != Some(&self.class.state)
    }
}

fn encode(state: &ClassState) -> Vec<u8> {
    serde_json::to_vec_pretty(state).expect("all keys are strings")
}
