//! Returns a class to an earlier state of its history.

use std::io;
use std::path::Path;

use super::{Update, announce};
use crate::class::history;
use crate::disk::layout::{ADJUSTMENTS, STATE_FILE};
use crate::disk::storage;
use crate::outputs::draft::Scores;
use crate::scoring::entry::Scorer;
use crate::{Class, ClassState, CohortError, RemarkKind, Status, state_numbers};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;

impl Update {
    /// Locks the class in `dir`, and begins an update that returns the class to state `number`.
    /// Calls `on_wait` if another process has the lock.
    ///
    /// Restoring adds a state to the history, and works even if `class.json` is lost.
    pub fn restore(dir: &Path, number: u32, on_wait: impl FnOnce()) -> Result<Self, CohortError> {
        let earlier = history::read(dir, number)?;
        let inherited_state = earlier.is_of_other_version().then(|| earlier.clone());
        let lock = Class::lock(dir, on_wait)?;

        // If `class.json` is lost or damaged, the latest readable state of the history takes its
        // place.
        let current = match Class::open(dir) {
            Ok(class) => class.state,
            Err(_) => recover_state(dir, &earlier)?,
        };

        // Keep the current marks and the fields that track the history, so that the restored marks
        // are announced like any other change. Also keep the judgements of later adjustments, which
        // a copy of `adjustments.toml` can bring back.
        let mut judgements = current.judgements.clone();
        judgements.extend(earlier.judgements.clone());

        // Students have seen the reports that were returned since.
        let mut facts = earlier.facts.clone();
        facts.add_returns_of(&current.facts);
        let state = ClassState {
            judgements,
            facts,
            // These are facts in Moodle, which no restoring undoes.
            teachers_grades: current.teachers_grades.clone(),
            first_final_report: current.first_final_report,
            revision: current.revision.clone(),
            unannounced_changes: current.unannounced_changes.clone(),
            marks: current.marks.clone(),
            confirmed_stops: current.confirmed_stops.clone(),
            // The choice is about the host, and not about the marks.
            sandbox: current.sandbox.clone(),
            ..earlier
        };
        let class = Class {
            dir: dir.to_owned(),
            state,
        };
        let mut update = Self::new(class, Some(current), Some(lock));
        update.restored = Some(number);
        update.inherited_state = inherited_state;
        Ok(update)
    }

    /// Describes how the marks differ from those that the restored state has recorded, if another
    /// version has computed these and this version moves any. Call this after [`Self::prepare`].
    ///
    /// # Errors
    ///
    /// Fails if the class cannot be scored.
    pub fn describe_moved_restoration(
        &self,
        catalog: &Catalog,
    ) -> Result<Option<String>, CohortError> {
        let (Some(number), Some(state)) = (self.restored, &self.inherited_state) else {
            return Ok(None);
        };
        let marks = Scores::compute(&Scorer::new(&self.class, catalog)?)?.marks;

        let is_moved = state.marks.iter().any(|(id, old)| {
            let was_scored = !matches!(old.status, Status::Pending | Status::Failed);
            was_scored && marks.get(id).is_some_and(|new| new.marks != old.marks)
        });
        let details = announce::describe(state, &marks, &[]).details;
        Ok(is_moved.then(|| {
            format!("Compared with the marks that state {number} has recorded:\n{details}")
        }))
    }

    /// Writes the adjustments of the restored state to `adjustments.toml`. If the file has other
    /// contents, keeps a copy first.
    pub(super) fn restore_adjustments(&mut self) -> io::Result<()> {
        let dir = &self.class.dir;
        let restored = self.class.state.adjustments.as_bytes();
        let on_disk = storage::read(&dir.join(ADJUSTMENTS))?;
        if on_disk.as_deref().unwrap_or_default() == restored {
            return Ok(());
        }
        if on_disk.is_none() {
            return self.class.write(ADJUSTMENTS, restored);
        }

        let copy = storage::keep_copy(dir, ADJUSTMENTS)?;
        self.class.write(ADJUSTMENTS, restored)?;
        self.note(
            RemarkKind::Ignored,
            msg!("remark-restored-adjustments", copy = copy),
        );
        Ok(())
    }
}

/// Returns a replacement for a lost or damaged `class.json`: the latest readable state in the
/// history, or `fallback` if there is none. Keeps a copy of a damaged file.
fn recover_state(dir: &Path, fallback: &ClassState) -> io::Result<ClassState> {
    if dir.join(STATE_FILE).exists() {
        storage::keep_copy(dir, STATE_FILE)?;
    }

    let mut newest_first = state_numbers(dir)?.into_iter().rev();
    let latest = newest_first.find_map(|number| history::read(dir, number).ok());
    let mut state = latest.unwrap_or_else(|| fallback.clone());

    // Mark the state as unfinished, so that the update writes `class.json` even if nothing changes.
    state.unannounced_changes = Some(Vec::new());
    Ok(state)
}
