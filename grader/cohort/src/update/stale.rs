//! Takes away the outputs that a new state makes stale, before that state is recorded.
//!
//! However a run stops, an output then either shows the recorded marks or is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use super::Update;
use crate::disk::ledger::{self, Ledger};
use crate::disk::{layout, storage};
use crate::export::{FEEDBACK, GRADEBOOK, WORKSHEET};
use crate::outputs::{GRADES, PAGE, SPREADSHEET};
use crate::{Concern, Outcome, StudentId, term};
use moulinette_model::locale::msg;

/// The outputs that a run writes once it has recorded its state.
#[derive(Clone, Copy)]
pub(super) enum Scope<'a> {
    /// All outputs.
    Class,
    /// The grades, and the files of these students. `sync` writes the class page less often.
    Students(&'a BTreeSet<StudentId>),
}

impl Update {
    /// Takes away the outputs in `scope` and the files for an LMS, as far as the state of this
    /// update can change them. `earlier` has the outcomes that were recorded so far.
    pub(super) fn withdraw_stale_outputs(
        &mut self,
        earlier: &BTreeMap<StudentId, Outcome>,
        scope: Scope<'_>,
    ) -> io::Result<()> {
        let mut files = vec![GRADES.to_owned(), SPREADSHEET.to_owned()];
        let students = match scope {
            Scope::Students(ids) => ids.clone(),
            Scope::Class => {
                term::withdraw_gradebook_around(&self.class.dir)?;
                files.push(PAGE.to_owned());
                self.find_stale_reports(earlier)
            }
        };
        for id in &students {
            files.push(layout::report_path(id.as_str()));
            files.push(layout::scorecard_path(id.as_str()));
        }
        for message in ledger::remove_outputs(&self.class.dir, &files)? {
            self.note(Concern::Ignored, message);
        }

        // A setting can also change a report, or the time from which an absentee gets 0.
        if *earlier != self.class.state.marks || !students.is_empty() {
            self.withdraw_export(WORKSHEET, "--moodle-worksheet")?;
            self.withdraw_export(GRADEBOOK, "--canvas-gradebook")?;
            self.withdraw_export(FEEDBACK, "--moodle-feedback")?;
        }
        Ok(())
    }

    /// Returns the students of `earlier` whose report may change.
    fn find_stale_reports(&self, earlier: &BTreeMap<StudentId, Outcome>) -> BTreeSet<StudentId> {
        let state = &self.class.state;

        // A report shows more than the outcome, such as the automatic part of an awaited mark.
        if self.changes.iter().any(|change| !change.is_personal()) {
            return earlier.keys().cloned().collect();
        }

        let mut stale = BTreeSet::new();
        for (id, outcome) in earlier {
            if state.marks.get(id) != Some(outcome) {
                stale.insert(id.clone());
            }
        }
        for student in &state.students {
            if self.changes.iter().any(|change| change.concerns(student)) {
                stale.insert(student.id.clone());
            }
        }
        stale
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
            self.note(Concern::Ignored, message);
        }
        Ok(())
    }

    /// Returns whether a run has stopped before it wrote all outputs of the recorded state.
    pub(super) fn lacks_outputs(&self) -> bool {
        let state = &self.class.state;
        Ledger::read(&self.class.dir).state != state.revision.number
    }
}
