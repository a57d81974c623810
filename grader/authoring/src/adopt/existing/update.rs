//! Writes adopted exercises into a course, and says what changed in those that it had already.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::merge::{self, Merged, Outcome};
use super::{AdoptError, Draft, Existing, Files, RECORD, checks, settings};
use crate::written;
use moulinette_course::Course;
use moulinette_course::embedded::Blob;
use moulinette_model::ids::ExerciseId;

/// The folder of a course that has a numbered folder of backups for each update that needed one.
const BACKUPS: &str = "replaced";

/// The changes that an adoption makes to a course.
pub struct Update {
    existing: Existing,
    /// The files of a new course that belong to no exercise.
    shared: Files,
    exercises: BTreeMap<ExerciseId, Merged>,
}

impl Update {
    pub(in crate::adopt) fn new<'a>(
        mut existing: Existing,
        drafts: impl Iterator<Item = &'a Draft>,
    ) -> Result<Self, AdoptError> {
        let mut exercises = BTreeMap::new();
        for draft in drafts {
            exercises.insert(draft.name.id.clone(), existing.merge(draft)?);
        }
        // Exercises share path crates, so all are merged before the record changes.
        for (id, merged) in &exercises {
            existing.record.insert(id, merged)?;
        }

        let shared = match existing.course {
            Some(_) => Files::new(),
            None => crate::adopt::course_files(),
        };
        Ok(Self {
            existing,
            shared,
            exercises,
        })
    }

    /// Changes the course at `root`. Returns a report on the exercises that it had already, which
    /// is empty or ends with a line break.
    pub fn apply(&self, root: &Path, runtimes: Blob) -> Result<String, AdoptError> {
        let backups = free_backup_folder(root);
        self.write(root, &backups)?;

        let Some((_, old_course)) = &self.existing.course else {
            return Ok(String::new());
        };
        let new_course =
            Course::read(root, runtimes).map_err(|error| AdoptError::Input(error.to_string()))?;

        let mut report = String::new();
        for (id, merged) in &self.exercises {
            let is_known = self.existing.exercises.contains_key(id);
            let changed_settings = describe_changed_settings(id, merged)?;
            let has_changed = merged.changed_paths().count() + changed_settings.len() > 0;

            let mut lines = describe_files(id, merged, &backups, is_known);
            lines.extend(changed_settings);
            lines.extend(describe_kept_settings(id, merged)?);
            if is_known {
                lines.extend(checks::compare(old_course, &new_course, id));
            }
            if has_changed && new_course.has_judge(id) {
                lines.push("kept its hidden checks and budgets; `verify` tries them".to_owned());
            }

            match (is_known, has_changed) {
                (true, true) => report += &format!("updated {id}\n"),
                (true, false) => report += &format!("{id} is unchanged\n"),
                (false, _) if lines.is_empty() => {}
                (false, _) => report += &format!("added {id}\n"),
            }
            for line in lines {
                report += &format!("  {line}\n");
            }
        }
        Ok(report)
    }

    /// Writes the backups first and the record last, so that an interrupted update loses nothing
    /// and can be repeated.
    fn write(&self, root: &Path, backups: &str) -> Result<(), AdoptError> {
        let mut changed = self.shared.clone();
        let mut removed = BTreeSet::new();
        for merged in self.exercises.values() {
            for (path, bytes) in &merged.old {
                if merged.outcomes.get(path) == Some(&Outcome::Replaced) {
                    written::write(&root.join(backups), path, bytes)?;
                }
                if !merged.files.contains_key(path) {
                    removed.insert(path);
                }
            }
            for (path, bytes) in &merged.files {
                if merged.old.get(path) != Some(bytes) {
                    changed.insert(path.clone(), bytes.clone());
                }
            }
        }

        for path in removed {
            written::remove(root, path)?;
        }
        crate::adopt::write(root, &changed)?;
        written::write(root, RECORD, self.existing.record.to_toml().as_bytes())?;
        Ok(())
    }
}

/// Returns the first of `replaced/1`, `replaced/2` and so on that the course lacks.
fn free_backup_folder(root: &Path) -> String {
    let mut number = 1;
    while root.join(format!("{BACKUPS}/{number}")).exists() {
        number += 1;
    }
    format!("{BACKUPS}/{number}")
}

/// Returns a line for each file that differed between the course and the draft. The added files of
/// an exercise that is not `known` to the course are not worth one.
fn describe_files(id: &ExerciseId, merged: &Merged, backups: &str, is_known: bool) -> Vec<String> {
    let mut lines = Vec::new();
    for (path, outcome) in &merged.outcomes {
        let existed = merged.old.contains_key(path);
        let is_adopted = merged.adopted.contains_key(path);
        let verb = match (existed, is_adopted) {
            (false, _) => "added",
            (true, true) => "changed",
            (true, false) => "removed",
        };
        // Hidden checks and translations are never adopted.
        let is_authored = !is_adopted && path.starts_with(&format!("exercises/{id}/"));

        lines.push(match outcome {
            Outcome::Updated if !existed && !is_known => continue,
            Outcome::Updated => format!("{verb} `{path}`"),
            Outcome::Replaced => format!(
                "{verb} `{path}`; you may have edited it, so its old text is in `{backups}/{path}`"
            ),
            Outcome::Kept if is_authored => continue,
            Outcome::Kept if !existed => format!("left out `{path}`, which you deleted"),
            Outcome::Kept if !is_adopted => format!("kept `{path}`, which only the course has"),
            Outcome::Kept => format!("kept your `{path}`"),
            Outcome::KeptOutdated => format!(
                "kept your `{path}`, although the adopted one has changed; to get that, move yours away and adopt again"
            ),
        });
    }
    lines
}

/// Returns a line for each key of exercise.toml that the update changes.
fn describe_changed_settings(id: &ExerciseId, merged: &Merged) -> Result<Vec<String>, AdoptError> {
    let path = merge::settings_path(id);
    let (Some(old), Some(new)) = (merged.old.get(&path), merged.files.get(&path)) else {
        return Ok(Vec::new());
    };

    let mut lines = Vec::new();
    for (key, value) in settings::differences(old, new)? {
        lines.push(match value {
            Some(value) => format!("set `{key} = {value}`"),
            None => format!("removed the setting `{key}`"),
        });
    }
    Ok(lines)
}

/// Returns a line with the keys of exercise.toml that are the instructor's, if there are any.
fn describe_kept_settings(id: &ExerciseId, merged: &Merged) -> Result<Option<String>, AdoptError> {
    let path = merge::settings_path(id);
    let differences = settings::differences(&merged.adopted[&path], &merged.files[&path])?;

    let keys: Vec<String> = differences.into_keys().collect();
    Ok((!keys.is_empty()).then(|| format!("kept your settings `{}`", keys.join("`, `"))))
}
