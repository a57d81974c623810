//! Reads `marks/` and `hand-marks.csv` at the start of an update, and extends the sheet at the end.

use std::io;

use super::Update;
use crate::class::marker_files::MarkerFiles;
use crate::decisions::adjustments;
use crate::decisions::hand_sheet::{self, HandSheet};
use crate::disk::layout::{HAND_MARKS, MARKS};
use crate::disk::{ledger, storage};
use crate::{ClassState, CohortError, Concern};
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;

/// The file to which `history --restore` writes the earlier sheet of hand marks, so that the
/// instructor's `hand-marks.csv` is not overwritten.
const RESTORED: &str = "restored-hand-marks.csv";

impl Update {
    /// Copies the markers' files in `marks/` into the state. When an earlier state is being
    /// restored, that state keeps its own copies.
    pub(super) fn read_marker_files(&mut self) -> io::Result<()> {
        let on_disk = MarkerFiles::read(&self.class.dir)?;
        if self.is_restoring() {
            if on_disk != self.class.state.marks_files {
                let text = format!("the next run applies the files in {MARKS}/ again");
                self.note(Concern::Ignored, text);
            }
            return Ok(());
        }

        for text in on_disk.describe_unused(&self.class.dir, self.class.state.everyone())? {
            self.note(Concern::Ignored, text);
        }
        self.class.state.marks_files = on_disk;
        Ok(())
    }

    /// Copies `hand-marks.csv` into the state, and parses the copy. When an earlier state is being
    /// restored, that state keeps its own copy.
    pub(super) fn read_sheet(&mut self, catalog: &Catalog) -> Result<HandSheet, CohortError> {
        if !self.is_restoring() {
            hand_sheet::read_file(&mut self.class)?;
        }

        let sheet = HandSheet::of(&self.class, catalog)?;
        for text in sheet.describe_unused() {
            self.note(Concern::Ignored, text);
        }
        Ok(sheet)
    }

    /// Records which work each new adjustment, and each new cell of `sheet`, is for.
    pub(super) fn record_judgements(
        &mut self,
        sheet: &HandSheet,
        catalog: &Catalog,
    ) -> Result<(), CohortError> {
        // The authors of the decisions cannot have seen the uploads that this run adds, so use the
        // state from before the run.
        let before_this_run = match &self.saved_state {
            Some(_) if self.is_restoring() => &self.class.state.clone(),
            Some(saved) => saved,
            None => &ClassState::default(),
        };

        let class = &mut self.class;
        class.state.judgements = adjustments::import(class, before_this_run, catalog.rules.scale)?;
        class.state.judgements = sheet.import(class, before_this_run)?;
        Ok(())
    }

    /// Adds the rows and columns that `hand-marks.csv` lacks, so that the sheet has a cell for each
    /// student and manual criterion.
    ///
    /// `state.hand_marks` holds the text of the sheet that the marks were computed from. If the
    /// file differs from that text, the file is left alone and a note is added, so that no edit of
    /// the instructor's is lost.
    pub(super) fn extend_hand_marks(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        let sheet = HandSheet::of(&self.class, catalog)?;
        let state = &self.class.state;
        let on_disk = storage::read(&self.class.dir.join(HAND_MARKS))?;

        let differs_from_applied = on_disk
            .as_deref()
            .is_some_and(|bytes| bytes != state.hand_marks.as_bytes());
        if differs_from_applied {
            if self.is_restoring() {
                // The restored state has an older sheet, which is written next to the instructor's.
                return self.write_restored_sheet(&sheet);
            }
            let text = format!(
                "{HAND_MARKS} was saved during this run; `{}` applies it",
                advise!("rescore {} --apply", self.class.dir.display())
            );
            self.note(Concern::Ignored, text);
            return Ok(());
        }

        // An assignment without manual criteria needs no sheet.
        if !sheet.has_criteria() {
            return Ok(());
        }

        let extended = self.extended_sheet(&sheet)?;
        if on_disk.as_deref() != Some(extended.as_bytes()) {
            self.class.write(HAND_MARKS, extended.as_bytes())?;
        }
        self.class.state.hand_marks = extended;
        Ok(())
    }

    fn extended_sheet(&self, sheet: &HandSheet) -> io::Result<String> {
        let state = &self.class.state;
        let since = state.same_work_since;
        hand_sheet::extend(&state.hand_marks, sheet, &state.students, since)
    }

    /// Writes the `sheet` of a restored state next to the instructor's, and says how to use it.
    fn write_restored_sheet(&mut self, sheet: &HandSheet) -> Result<(), CohortError> {
        let extended = self.extended_sheet(sheet)?;
        if let Some(kept) = ledger::write_export(&self.class.dir, RESTORED, extended.as_bytes())? {
            self.note(Concern::Ignored, kept);
        }

        let text = format!(
            "the next run applies {HAND_MARKS} again, unless you replace it with {RESTORED}"
        );
        self.note(Concern::Ignored, text);
        Ok(())
    }
}
