//! Combines the class directories that `--partition` produced, the *parts*, into one class.
//!
//! The parts are added to the output class like a download, so that class keeps everything it had.

use std::io;

use super::announce;
use super::{Update, UpdateError};
use crate::class::marker_files::MarkerFiles;
use crate::class::state_diff;
use crate::decisions::hand_sheet;
use crate::disk::layout::{ADJUSTMENTS, HAND_MARKS, MARKS};
use crate::disk::storage;
use crate::{Class, ClassState, CohortError, Concern, Download, Upload};
use moulinette_course::Course;

impl Update {
    /// Adds the uploads, the roster and the results of `parts` to the class. `parts` are the class
    /// directories to merge, each of which graded a share of the same download. The class that is
    /// being updated may be one of these directories.
    ///
    /// # Errors
    ///
    /// Fails before writing anything if the settings, downloads or rosters of the directories
    /// differ.
    pub fn merge(&mut self, parts: &[Class]) -> Result<(), CohortError> {
        let Some((first, others)) = parts.split_first() else {
            return Ok(());
        };
        for other in others {
            require_same_input(first, other)?;
        }

        // The directories agree on their settings, so take the settings from the first directory.
        self.set_settings(first.state.settings.clone())?;
        let merged = &mut self.class.state;
        merged.has_named_exercises = first.state.has_named_exercises;
        let is_new_class = self.saved_state.is_none();
        if is_new_class {
            merged.language = first.state.language;
            merged.requires_completions = first.state.requires_completions;
            merged.removed = first.state.removed.clone();
        }

        // Take over each directory's uploads from earlier downloads, and its counts of how often
        // `--regrade` graded an upload again.
        for part in parts {
            add_earlier_uploads(merged, &part.state);
            add_regrades(merged, &part.state);
        }

        // The latest download and roster are the same in all directories, so they are added only
        // once.
        let download = Download {
            uploads: current_uploads(&first.state).cloned().collect(),
            ignored: first.state.ignored_paths.clone(),
        };
        merged.add_and_match(Some(download), first.state.latest_roster());

        // Copy the stored uploads and results. Hand marks and adjustments are not merged, and only
        // get a note.
        for part in parts {
            copy_results(part, &self.class)?;
            self.note_unused_files(part)?;
        }
        Ok(())
    }

    /// Puts the rubrics of `parts`, the class directories to merge, into `course`, except for files
    /// that `course` has already replaced. Without `--confirm`, fails if the directories disagree
    /// on a file that would be used.
    pub(super) fn apply_rubrics_of_parts(
        &self,
        course: &mut Course,
        parts: &[Class],
    ) -> Result<(), CohortError> {
        let Some((first, others)) = parts.split_first() else {
            return Ok(());
        };
        if !self.confirmed {
            for other in others {
                require_same_rubrics(first, other, course)?;
            }
        }

        // A course keeps the first replacement that it is offered for a file. So the parts' own
        // files come first, then the class's own files, and last the files that the parts took
        // from their course.
        first
            .state
            .rubrics
            .override_course_rubrics(course, &first.dir);
        self.class
            .state
            .rubrics
            .override_course_rubrics(course, &self.class.dir);
        first.state.rubrics.apply_all(course, &first.dir);
        Ok(())
    }

    /// Adds a note for each file of decisions that `part`, a class directory being merged, has and
    /// the merged class lacks: adjustments, markers' files and the sheet of hand marks. These files
    /// are never merged automatically.
    fn note_unused_files(&mut self, part: &Class) -> io::Result<()> {
        // The sheet matters only if somebody has filled in a cell.
        let sheet_path = part.dir.join(HAND_MARKS);
        let their_sheet = storage::read(&sheet_path)?.unwrap_or_default();
        let is_filled_in = hand_sheet::is_filled_in(&their_sheet);
        let has_unmerged_marks =
            is_filled_in && storage::read(&self.class.dir.join(HAND_MARKS))? != Some(their_sheet);

        let adjustments_path = part.dir.join(ADJUSTMENTS);
        let our_adjustments = storage::read(&self.class.dir.join(ADJUSTMENTS))?.unwrap_or_default();
        if let Some(their_adjustments) = storage::read(&adjustments_path)?
            && their_adjustments != our_adjustments
        {
            let text = format!(
                "`{}` is not used; move its entries to the {ADJUSTMENTS} of the merged class",
                adjustments_path.display()
            );
            self.note(Concern::Ignored, text);
        }

        if MarkerFiles::read(&self.class.dir)?.lacks_entries_of(&MarkerFiles::read(&part.dir)?) {
            let text = format!(
                "`{}` is not used; copy its folders to that of the merged class",
                part.dir.join(MARKS).display()
            );
            self.note(Concern::Ignored, text);
        }

        if has_unmerged_marks {
            let text = format!(
                "`{}` is not used; copy its rows to that of the merged class",
                sheet_path.display()
            );
            self.note(Concern::Ignored, text);
        }
        Ok(())
    }
}

/// Fails unless two class directories that are to be merged have the same settings, assignment,
/// latest download and latest roster.
fn require_same_input(first: &Class, other: &Class) -> Result<(), UpdateError> {
    let Some(difference) = first_difference(&first.state, &other.state) else {
        return Ok(());
    };
    Err(UpdateError::PartsDiffer {
        first: first.dir.clone(),
        other: other.dir.clone(),
        difference,
    })
}

/// Compares the states of two class directories that are to be merged. Returns the name of the
/// first input that differs, for an error message, or `None` if all agree.
fn first_difference(ours: &ClassState, theirs: &ClassState) -> Option<String> {
    if let Some(setting) = ours.settings.difference(&theirs.settings) {
        return Some(setting);
    }
    if ours.assignment != theirs.assignment {
        return Some("the assignment".to_owned());
    }

    for upload in current_uploads(ours).chain(current_uploads(theirs)) {
        if !has_current_upload(ours, upload) || !has_current_upload(theirs, upload) {
            return Some(format!("the upload `{}`", upload.name));
        }
    }

    let our_lines = ours.latest_roster().unwrap_or_default().lines;
    let their_lines = theirs.latest_roster().unwrap_or_default().lines;
    for line in our_lines.iter().chain(&their_lines) {
        if !our_lines.contains(line) || !their_lines.contains(line) {
            return Some(format!("the roster line of {}", line.student.id));
        }
    }
    None
}

/// Fails if two class directories that are to be merged have different settings in a rubric file. A
/// file that `course` has already replaced, as with `--rubrics`, is not compared.
fn require_same_rubrics(first: &Class, other: &Class, course: &Course) -> Result<(), UpdateError> {
    let mut differences = Vec::new();
    for (name, text) in first.state.rubrics.files() {
        if !course.has_replaced_rubric(name) {
            let other_text = other.state.rubrics.text(name);
            differences.extend(state_diff::in_rubric(name, text, other_text, &first.state));
        }
    }
    if differences.is_empty() {
        return Ok(());
    }

    Err(UpdateError::RubricsOfPartsDiffer {
        first: first.dir.clone(),
        other: other.dir.clone(),
        changes: announce::list(&differences, &first.state),
    })
}

/// Adds to `merged` the uploads that `part`, a class directory being merged, has from earlier
/// downloads, unless `merged` has them already. Those downloads get new numbers, which follow the
/// numbers in `merged`.
fn add_earlier_uploads(merged: &mut ClassState, part: &ClassState) {
    let mut number_in_merged = merged.next_download() - 1;
    let mut number_in_part = None;
    for upload in &part.uploads {
        if upload.is_in_latest_download || upload.error.is_some() {
            continue;
        }
        if merged.uploads.iter().any(|known| known.is_same(upload)) {
            continue;
        }

        let starts_another_download = number_in_part != Some(upload.download_number);
        if starts_another_download {
            number_in_part = Some(upload.download_number);
            number_in_merged += 1;
        }
        merged.uploads.push(Upload {
            download_number: number_in_merged,
            ..upload.clone()
        });
    }
}

/// Copies the numbers of repeated gradings from `part` to `merged`. For each upload, the higher
/// number wins, so that the latest grading counts.
fn add_regrades(merged: &mut ClassState, part: &ClassState) {
    for (key, &grading) in &part.regrades {
        let latest = merged.regrades.entry(key.clone()).or_default();
        *latest = grading.max(*latest);
    }
}

/// Copies the stored uploads of the class directory `part` to `merged`, with their results. The
/// results of an upload are not copied if `merged` expects results of another grading, as after a
/// regrade, or if it has better results already.
fn copy_results(part: &Class, merged: &Class) -> Result<(), CohortError> {
    for upload in &part.state.uploads {
        if upload.error.is_some() {
            continue;
        }
        merged.store_submission_as(&upload.key, &part.submission(&upload.key)?)?;
        merged.store_other_files(&part.other_files(&upload.other_files)?)?;

        let is_same_grading = part.results_key(upload) == merged.results_key(upload);
        if is_same_grading && let Some(record) = part.read_results(upload)? {
            merged.improve(upload, &record)?;
        }
    }
    Ok(())
}

/// Returns the uploads of the latest download.
fn current_uploads(state: &ClassState) -> impl Iterator<Item = &Upload> {
    state
        .uploads
        .iter()
        .filter(|upload| upload.is_in_latest_download)
}

fn has_current_upload(state: &ClassState, upload: &Upload) -> bool {
    current_uploads(state).any(|current| current.is_same(upload))
}
