//! Lists how the hand marks differ between two states of a class.
//!
//! The changes are announced, and those that [undo](Change::undoes) applied marks need `--confirm`.

use super::deductions::Deductions;
use crate::ClassState;
use crate::class::marker_files::{DEDUCTIONS_FILE, MarkerFiles};
use crate::class::setting_change::{Change, DEDUCTIONS};
use crate::disk::layout::MARKS;
use moulinette_model::language::Language;
use moulinette_report::count;

/// Returns the changes from the hand marks of the `saved` state to those of the `new` state.
pub(crate) fn list_changes(saved: &ClassState, new: &ClassState) -> Vec<Change> {
    let old_files = &saved.marks_files;
    let new_files = &new.marks_files;

    let mut changes = compare_deductions(old_files, new_files, new.language);
    changes.extend(compare_files(old_files, new_files));
    changes
}

/// Returns a change for each deduction that a marker has created, changed or deleted. A change to a
/// rubric's deductions is announced with the rubric's other settings.
fn compare_deductions(
    old_files: &MarkerFiles,
    new_files: &MarkerFiles,
    language: Language,
) -> Vec<Change> {
    let old_deductions = Deductions::new(old_files.deduction_history(), &[], language);
    let new_deductions = Deductions::new(new_files.deduction_history(), &[], language);

    let mut changes = Vec::new();
    for deduction in &new_deductions.list {
        let old = old_deductions.get(&deduction.id);
        if old != Some(deduction) {
            changes.push(Change {
                source: DEDUCTIONS.to_owned(),
                key: deduction.criterion.clone(),
                old: old.map(|old| old.describe()),
                new: Some(deduction.describe()),
            });
        }
    }
    changes
}

/// Returns a change for each marker's file that has gained entries between `old_files` and
/// `new_files`, and for each file that has lost entries. Entries are only ever added, so a file
/// that has lost entries is probably an old copy.
fn compare_files(old_files: &MarkerFiles, new_files: &MarkerFiles) -> Vec<Change> {
    let mut changes = Vec::new();
    for gained in new_files.count_entries_missing_from(old_files) {
        // New definitions of deductions are announced with their points instead.
        if gained.file == DEDUCTIONS_FILE {
            continue;
        }
        changes.push(Change {
            source: MARKS.to_owned(),
            key: format!("{} marked by {}", gained.subject(), gained.marker),
            old: None,
            new: Some(count(gained.count, "new edit")),
        });
    }

    for lost in old_files.count_entries_missing_from(new_files) {
        let subject = lost.subject();
        let marker = lost.marker;
        changes.push(Change {
            source: MARKS.to_owned(),
            key: format!("{subject} edits by {marker} that the file no longer has"),
            old: Some(count(lost.count, "edit")),
            new: None,
        });
    }
    changes
}
