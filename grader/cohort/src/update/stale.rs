//! Takes away the outputs that a new state makes stale, before that state is recorded.
//!
//! However a run stops, an output then either shows the recorded marks or is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use super::Update;
use crate::class::setting_change::Change;
use crate::disk::ledger::{self, Ledger};
use crate::disk::{layout, storage};
use crate::export::{FEEDBACK, GRADEBOOK, WORKSHEET};
use crate::outputs::{GRADES, PAGE, SPREADSHEET};
use crate::{Outcome, RemarkKind, StudentId, term};
use moulinette_model::locale::msg;

impl Update {
    /// Takes away the outputs and the files for an LMS, as far as the state of this update can change
    /// them. `earlier` has the outcomes that were recorded so far, and `current` has the paths of the
    /// scorecards and reports that stay right.
    pub(super) fn withdraw_stale_outputs(
        &mut self,
        earlier: &BTreeMap<StudentId, Outcome>,
        current: &BTreeSet<String>,
    ) -> io::Result<()> {
        term::withdraw_gradebook_around(&self.class.dir)?;

        let mut files = Vec::from([GRADES, SPREADSHEET, PAGE].map(str::to_owned));
        for id in earlier.keys() {
            files.push(layout::report_path(id.as_str()));
            files.push(layout::scorecard_path(id.as_str()));
        }
        files.retain(|file| !current.contains(file));
        for message in ledger::remove_outputs(&self.class.dir, &files)? {
            self.note(RemarkKind::Ignored, message);
        }

        // A setting can also change a report, or the time from which an absentee gets 0.
        if *earlier != self.class.state.marks || self.has_change_for_students() {
            self.withdraw_export(WORKSHEET, "--moodle-worksheet")?;
            self.withdraw_export(GRADEBOOK, "--canvas-gradebook")?;
            self.withdraw_export(FEEDBACK, "--moodle-feedback")?;
        }
        Ok(())
    }

    /// Returns whether a changed setting concerns any student of the class.
    fn has_change_for_students(&self) -> bool {
        let students = &self.class.state.students;
        let concerns_anybody = |change: &Change| {
            !change.is_personal() || students.iter().any(|student| change.concerns(student))
        };
        self.changes.iter().any(concerns_anybody)
    }

    /// Moves the export `file` to `kept/`, or removes it if this run writes it again. `option` is
    /// the option that writes the file.
    fn withdraw_export(&mut self, file: &str, option: &str) -> io::Result<()> {
        let dir = &self.class.dir;
        if !dir.join(file).exists() {
            return Ok(());
        }

        let message = if self.planned_exports.contains(&file) {
            ledger::remove_export(dir, file)?
        } else {
            let copy = storage::keep_copy(dir, file)?;
            storage::remove(&dir.join(file))?;
            Some(msg!(
                "remark-stale-export",
                file = file,
                copy = copy,
                option = option
            ))
        };
        if let Some(message) = message {
            self.note(RemarkKind::Ignored, message);
        }
        Ok(())
    }

    /// Returns whether a run has stopped before it wrote all outputs of the recorded state.
    pub(super) fn lacks_outputs(&self) -> bool {
        let state = &self.class.state;
        Ledger::read(&self.class.dir).state != state.revision.number
    }
}
