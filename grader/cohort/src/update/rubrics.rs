//! Settles the rubrics of an update, and refuses an update that would lose an edit of a rubric.

use super::Update;
use crate::class::{ClassError, state_diff};
use crate::disk::layout::APPLIED_RUBRICS;
use crate::{CohortError, RemarkKind};
use moulinette_course::{Course, Origin};
use moulinette_model::locale::msg;

impl Update {
    /// Returns `course` as it scores the class: with Moodle's due date, and with the recorded
    /// rubrics if a state is being restored or an edit waits. `course` must already have the files of `--rubrics`.
    ///
    /// # Errors
    ///
    /// Fails if a file in `applied-rubrics/` has an edit that the update would ignore.
    pub fn apply_rubrics(&mut self, mut course: Course) -> Result<Course, CohortError> {
        self.refuse_edited_record(&course)?;

        course.moodle_due = self.class.state.rubrics.moodle_due();
        if self.is_restoring() {
            self.note_unrestored_rubrics(&course);
        }
        if self.is_restoring() || self.left_out.is_some() {
            self.class
                .state
                .rubrics
                .apply_all(&mut course, &self.class.dir);
        }
        Ok(course)
    }

    /// Fails if a file in `applied-rubrics/` was edited, unless `course` has the same text.
    fn refuse_edited_record(&self, course: &Course) -> Result<(), CohortError> {
        let Some(saved) = &self.saved_state else {
            return Ok(());
        };

        for (name, edited) in saved.rubrics.read_edits(&self.class.dir)? {
            let present = course.text(&format!("rubrics/{name}")).unwrap_or_default();
            if present != edited {
                let path = self.class.dir.join(APPLIED_RUBRICS).join(name);
                return Err(ClassError::EditedRecord { path }.into());
            }
        }
        Ok(())
    }

    /// Adds a note for each rubric file of `course` whose settings differ from the restored state.
    fn note_unrestored_rubrics(&mut self, course: &Course) {
        let changes = state_diff::in_course(&self.class.state, course);
        let mut names = Vec::from_iter(changes.into_iter().map(|change| change.source));
        names.dedup();

        // A built-in rubric is no file, and the instructor has no edit of it to undo.
        let is_built_in = *course.origin() == Origin::Embedded;
        names.retain(|name| !is_built_in || course.has_replaced_rubric(name));

        for name in names {
            let copy = self.class.dir.join(APPLIED_RUBRICS).join(&name);
            let text = msg!(
                "remark-unrestored-rubric",
                file = course.label(&format!("rubrics/{name}")),
                copy = copy.display().to_string()
            );
            self.note(RemarkKind::Ignored, text);
        }
    }
}
