//! Reads `marks/` and `hand-marks.csv` at the start of an update, and extends the sheet at the end.

use std::io;

use super::Update;
use crate::hand_marks::{self, HandSheet, Problem};
use crate::layout::{HAND_MARKS, MARKS};
use crate::marking::Logs;
use crate::sheet::SheetError;
use crate::{Class, CohortError, Concern, ledger, storage};
use moulinette_course::catalog::Catalog;
use moulinette_model::advise;

/// Restoring a state writes its sheet here, and leaves the instructor's alone.
const RESTORED: &str = "restored-hand-marks.csv";

impl Update {
    /// Reads the markers' files into the state. A restored state keeps its own.
    pub(super) fn read_marks_files(&mut self) -> io::Result<()> {
        let on_disk = Logs::read(&self.class.dir)?;
        if self.is_restoring() {
            if on_disk != self.class.state.marks_files {
                let text = format!("the next run applies the files in {MARKS}/ again");
                self.note(Concern::Ignored, text);
            }
            return Ok(());
        }

        for text in on_disk.describe_unused(&self.class)? {
            self.note(Concern::Ignored, text);
        }
        self.class.state.marks_files = on_disk;
        Ok(())
    }

    /// Returns `class` with the sheet that is on disk, as the next run would read it.
    pub(crate) fn preview_sheet(
        class: Class,
        catalog: &Catalog,
    ) -> Result<(Class, HandSheet), CohortError> {
        let mut update = Self::begin_preview(class);
        let sheet = update.read_hand_marks(catalog)?;
        update.record_judgements(&sheet, catalog)?;
        Ok((update.class, sheet))
    }

    /// Reads the sheet into the state. If the file is gone, the class keeps the applied one.
    pub(super) fn read_hand_marks(&mut self, catalog: &Catalog) -> Result<HandSheet, CohortError> {
        if !self.is_restoring()
            && let Some(bytes) = storage::read(&self.class.dir.join(HAND_MARKS))?
        {
            let Ok(text) = String::from_utf8(bytes) else {
                let problem = Problem::Unreadable(SheetError::NotUtf8);
                return Err(hand_marks::invalid(&self.class, vec![problem]));
            };
            self.class.state.hand_marks = text;
        }

        let sheet = HandSheet::of(&self.class, catalog)?;
        for problem in sheet.unknown_owners() {
            self.note(Concern::Ignored, format!("{HAND_MARKS}, {problem}"));
        }
        for heading in &sheet.unused {
            let text = format!(
                "the column `{heading}` of {HAND_MARKS} is not a criterion with `manual = true`"
            );
            self.note(Concern::Ignored, text);
        }
        Ok(sheet)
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
