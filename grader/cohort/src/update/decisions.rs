//! Reads the instructor's decisions at the start of an update, and records which work new
//! adjustments are for.

use std::io;

use super::Update;
use crate::class::marker_files::MarkerFiles;
use crate::decisions::adjustments;

use crate::{ClassState, CohortError, RemarkKind};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;
use moulinette_model::rules::CourseRules;

impl Update {
    /// Copies `adjustments.toml` into the state, and gives the students their extensions. A state
    /// that is being restored keeps its own copy.
    pub(super) fn read_adjustments(&mut self, rules: &CourseRules) -> Result<(), CohortError> {
        if !self.is_restoring() {
            self.adjustments_on_disk = adjustments::read_file(&self.class.dir)?;
            let mut text = self.adjustments_on_disk.clone();
            if let Some(proposal) = &self.proposal {
                text = proposal.edit(text, &rules.time_zone)?;
            }
            if let (Some(edit), Some(saved)) = (&self.left_out, &self.saved_state) {
                let students = edit.list_students(saved);
                text = adjustments::without_edits_for(&students, &saved.adjustments, &text);
            }
            self.class.state.set_adjustments(text);
        }
        adjustments::grant_extensions(&mut self.class, rules)
    }

    /// Gives the attempts the times of each `[[choice]]`. Call this after the students were derived.
    pub(super) fn give_chosen_times(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        adjustments::give_chosen_times(&mut self.class, catalog.rules.scale)
    }

    /// Copies the markers' files in `marks/` into the state. When an earlier state is being
    /// restored, that state keeps its own copies.
    pub(super) fn read_marker_files(&mut self) -> io::Result<()> {
        let on_disk = MarkerFiles::read(&self.class.dir)?;
        if self.is_restoring() {
            if on_disk != self.class.state.marks_files {
                let text = msg!("remark-unrestored-marks");
                self.note(RemarkKind::Ignored, text);
            }
            return Ok(());
        }

        for text in on_disk.describe_unused(&self.class.dir, self.class.state.everyone())? {
            self.note(RemarkKind::Ignored, text);
        }
        if !self
            .left_out
            .as_ref()
            .is_some_and(|edit| edit.has_hand_marks)
        {
            self.class.state.marks_files = on_disk;
        }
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
