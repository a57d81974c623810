//! Reads the instructor's decisions at the start of an update, and records which work new
//! adjustments are for.

use std::io;

use super::Update;
use crate::class::marker_files::MarkerFiles;
use crate::decisions::adjustments;

use crate::{ClassState, CohortError, Concern};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;
use moulinette_model::rules::CourseRules;

impl Update {
    /// Copies `adjustments.toml` into the state, and gives the students their extensions.
    pub(super) fn read_adjustments(&mut self, rules: &CourseRules) -> Result<(), CohortError> {
        self.class.state.adjustments = adjustments::read_file(&self.class.dir)?;
        adjustments::grant_extensions(&mut self.class, rules)
    }

    /// Copies the markers' files in `marks/` into the state. When an earlier state is being
    /// restored, that state keeps its own copies.
    pub(super) fn read_marker_files(&mut self) -> io::Result<()> {
        let on_disk = MarkerFiles::read(&self.class.dir)?;
        if self.is_restoring() {
            if on_disk != self.class.state.marks_files {
                let text = msg!("remark-unrestored-marks");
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

    /// Records which work each new adjustment or choice is for.
    pub(super) fn record_judgements(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        // The authors of the decisions cannot have seen the uploads that this run adds, so use the
        // state from before the run.
        let before_this_run = match &self.saved_state {
            Some(_) if self.is_restoring() => &self.class.state.clone(),
            Some(saved) => saved,
            None => &ClassState::default(),
        };

        let class = &mut self.class;
        class.state.judgements = adjustments::import(class, before_this_run, catalog.rules.scale)?;
        Ok(())
    }
}
