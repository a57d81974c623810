//! Brings a class of another version of moulinette to this version, by the rule of
//! [`crate::class::version`].

use super::finish::Outcomes;
use super::{Update, announce};
use crate::class::version;
use crate::{Class, ClassState, Download, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_course::{Course, Origin};

/// Returns a copy of `state` if another version has computed its marks.
pub(super) fn inherit(state: &ClassState) -> Option<ClassState> {
    state.is_of_other_version().then(|| state.clone())
}

/// Returns whether `course` is built into this program, and has another rubric than `state` has
/// recorded. An edited file of `--rubrics` is the instructor's own.
fn brings_rubric(course: &Course, state: &ClassState) -> bool {
    let is_new =
        |(name, text)| !course.has_edited_rubric(name) && course.original_rubric(name) != text;
    *course.origin() == Origin::Embedded && state.rubrics.files().any(is_new)
}

/// Returns whether an earlier version was the last to read `upload` into the `stored` uploads.
fn was_read_by_earlier_version(upload: &Upload, stored: &[Upload]) -> bool {
    let latest = stored.iter().rfind(|old| old.has_same_origin(upload));
    latest.is_some_and(Upload::is_read_by_earlier_version)
}

/// Returns whether `upload` is among the `stored` uploads, with the same contents.
fn is_stored(upload: &Upload, stored: &[Upload]) -> bool {
    let is_unchanged = |old: &Upload| old.key == upload.key && old.is_same(upload);
    stored.iter().any(is_unchanged)
}

impl Update {
    /// Turns the update into a preview, unless it is confirmed, if an earlier version has read uploads
    /// of `download`, and this version finds other contents or further uploads. This version finds
    /// work in more kinds of files, so the students may have changed nothing.
    pub fn preview_if_read_differently(&mut self, download: &Download) {
        let stored = &self.class.state.uploads;
        if !stored.iter().any(Upload::is_read_by_earlier_version) {
            return;
        }
        let mut uploads = download.uploads.iter();
        if !uploads.any(|upload| was_read_by_earlier_version(upload, stored)) {
            return;
        }

        let mut uploads = download.uploads.iter();
        if let Some(upload) = uploads.find(|upload| !is_stored(upload, stored)) {
            self.differently_read_upload = Some(upload.name.clone());
            self.preview_unless_confirmed();
        }
    }

    /// Returns the name of the first upload that [`Self::preview_if_read_differently`] has found.
    pub fn differently_read_upload(&self) -> Option<&str> {
        self.differently_read_upload.as_deref()
    }

    /// Makes [`Self::prepare`] treat each moved mark as an effect of an upgrade. That is for a rubric
    /// which may have this version's points, while the class has the checks of another version.
    pub fn expect_upgraded_rubric(&mut self) {
        self.inherited_state.clone_from(&self.saved_state);
        self.has_upgraded_rubric = true;
    }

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
        let has_new_rubric = self.has_upgraded_rubric || brings_rubric(course, &inherited.state);
        let moves_marks = if keeps_results && !has_new_rubric {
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
