//! Brings a class of another version of moulinette to this version, by the rule of
//! [`crate::class::version`].

use super::finish::Outcomes;
use super::{Update, announce};
use crate::class::version;
use crate::{Class, ClassState};
use moulinette_course::catalog::Catalog;
use moulinette_course::{Course, Origin};

/// Returns a copy of `state` if another version has computed its marks.
pub(super) fn inherit(state: &ClassState) -> Option<ClassState> {
    state.is_of_other_version().then(|| state.clone())
}

/// Returns whether `course` is built into this program, and has another rubric than `state` has
/// recorded. The files of `--rubrics` are the instructor's own.
fn brings_rubric(course: &Course, state: &ClassState) -> bool {
    let is_new =
        |(name, text)| !course.has_replaced_rubric(name) && course.original_rubric(name) != text;
    *course.origin() == Origin::Embedded && state.rubrics.files().any(is_new)
}

impl Update {
    /// Records that this version computes the marks. If that moves a mark of another version, the
    /// update becomes a preview, unless it is confirmed.
    pub(super) fn upgrade(&mut self, course: &Course, catalog: &Catalog) {
        version::CURRENT.clone_into(&mut self.class.state.scored_by);
        let Some(state) = self.inherited_state.take() else {
            return;
        };

        // The instructor's own edits need no confirmation, so the state is scored without them. But
        // their effect cannot be told from that of new verdicts or of new built-in rubrics.
        let keeps_results = state.settings.has_checks_of(&self.class.state.settings);
        let dir = self.class.dir.clone();
        let inherited = Class { dir, state };
        let moves_marks = if keeps_results && !brings_rubric(course, &inherited.state) {
            inherited.has_moved_marks(catalog)
        } else {
            !self.class.keeps_marks_with(catalog)
        };

        if moves_marks {
            self.moved_state = Some(inherited.state);
            self.preview_unless_confirmed();
        }
    }

    /// Describes how the new `marks` differ from those that the restored state has recorded, if this
    /// version moves any. All other descriptions compare with the current state.
    pub(super) fn describe_moved_restoration(&self, marks: &Outcomes) -> Option<String> {
        let number = self.restored?;
        let state = self.moved_state.as_ref()?;
        let details = announce::describe(state, marks, &[]).details;
        Some(format!(
            "Compared with the marks that state {number} has recorded:\n{details}"
        ))
    }

    /// Returns whether [`Self::prepare`] has found that this version moves a mark which another
    /// version has computed.
    pub fn moves_inherited_marks(&self) -> bool {
        self.moved_state.is_some()
    }
}
