//! Reads `marks/` and `hand-marks.csv` at the start of an update, and extends the sheet at the end.

use std::io;

use super::Update;
use crate::hand_marks::{self, HandSheet};
use crate::layout::{HAND_MARKS, MARKS};
use crate::marker_files::MarkerFiles;
use crate::{ClassState, CohortError, Concern, adjustments, ledger, storage};
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;

/// The file to which a restored state's sheet is written, so that the instructor's sheet stays.
const RESTORED: &str = "restored-hand-marks.csv";

impl Update {
    /// Copies the markers' files into the state. A restored state keeps the copies that it has.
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

    /// Copies the sheet into the state, and parses it. A restored state keeps the copy that it has.
    pub(super) fn read_sheet(&mut self, catalog: &Catalog) -> Result<HandSheet, CohortError> {
        if !self.is_restoring() {
            hand_marks::read_file(&mut self.class)?;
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
        // The authors of the decisions cannot have seen what this run brings.
        let before_this_run = match &self.saved {
            Some(_) if self.is_restoring() => &self.class.state.clone(),
            Some(saved) => saved,
            None => &ClassState::default(),
        };

        let class = &mut self.class;
        class.state.judgements = adjustments::import(class, before_this_run, catalog.rules.scale)?;
        class.state.judgements = sheet.import(class, before_this_run)?;
        Ok(())
    }

    /// Adds the rows and columns that `hand-marks.csv` lacks.
    ///
    /// The state holds the text that the marks were computed from. If the file differs from that
    /// text, it is left alone with a note, so that no edit of the instructor's is lost.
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
        hand_marks::extend(&state.hand_marks, sheet, &state.students, since)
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
