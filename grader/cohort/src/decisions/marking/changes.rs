//! Lists how the hand marks differ between two states of a class.
//!
//! The changes are announced, and those that [undo](Change::undoes) applied marks need `--confirm`.

use std::collections::BTreeSet;

use super::deductions::Deductions;
use crate::class::marker_files::{DEDUCTIONS_FILE, MarkerFiles};
use crate::class::setting_change::{Change, DEDUCTIONS};
use crate::decisions::hand_sheet::HandSheet;
use crate::disk::layout::{HAND_MARKS, MARKS};
use crate::{Class, ClassState};
use moulinette_model::language::Language;
use moulinette_report::count;

/// Returns the changes from the hand marks of the `saved` state to those of `class`, whose parsed
/// sheet is `sheet`.
pub(crate) fn list_changes(saved: &ClassState, class: &Class, sheet: &HandSheet) -> Vec<Change> {
    let mut changes = Vec::new();
    if saved.hand_marks != class.state.hand_marks {
        changes.extend(compare_sheets(saved, class, sheet));
    }

    let old_files = &saved.marks_files;
    let new_files = &class.state.marks_files;
    let language = class.state.language;
    changes.extend(compare_deductions(old_files, new_files, language));
    changes.extend(compare_files(old_files, new_files));
    changes
}

/// Returns a change for each points value or comment that `hand-marks.csv` has gained, lost or
/// replaced since the `saved` state of `class`. `sheet` is the present sheet.
fn compare_sheets(saved: &ClassState, class: &Class, sheet: &HandSheet) -> Vec<Change> {
    // Each key names an owner and a column, such as `ada ex00/design`.
    let old_values = sheet.parse_earlier(&saved.hand_marks, class).values(saved);
    let new_values = sheet.values(&class.state);
    let keys: BTreeSet<&String> = old_values.keys().chain(new_values.keys()).collect();

    let mut changes = Vec::new();
    for key in keys {
        // An owner can have a row for each attempt, so a key can have several values. Cancel the
        // values that both sheets have.
        let mut removed = old_values.get(key).cloned().unwrap_or_default();
        let mut added = Vec::new();
        for value in new_values.get(key).into_iter().flatten() {
            if let Some(index) = removed.iter().position(|old| old == value) {
                removed.remove(index);
            } else {
                added.push(value.clone());
            }
        }

        // An added value replaces a removed one. Only a removed value that is left over is a loss.
        for index in 0..removed.len().max(added.len()) {
            let old = removed.get(index);
            let new = added.get(index);
            changes.push(Change {
                source: HAND_MARKS.to_owned(),
                key: key.clone(),
                old: old.map(|value| value.text.clone()),
                new: new.map(|value| value.text.clone()),
                attempt: new.or(old).and_then(|value| value.attempt),
            });
        }
    }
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
                attempt: None,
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
            attempt: None,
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
            attempt: None,
        });
    }
    changes
}
