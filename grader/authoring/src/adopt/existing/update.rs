//! Writes adopted exercises into a course, and reports the changes to the course's existing
//! exercises.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::merge::{Merged, Outcome};
use super::{AdoptError, Existing, Files, NewExercise, RECORD, paths, settings};
use crate::adopt::error::ExistingError;
use crate::written;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Invalid};
use moulinette_course::files::embedded::Blob;
use moulinette_course::starters::published_starters;
use moulinette_model::ids::ExerciseId;

/// The course's folder for backups. Each update that replaces an edited file gets a numbered
/// subfolder.
const BACKUPS: &str = "replaced";

/// The changes that an adoption makes to a course.
pub struct Update {
    existing: Existing,
    /// The files of a new course that belong to no exercise.
    shared: Files,
    exercises: BTreeMap<ExerciseId, Merged>,
}

impl Update {
    /// Merges the `new_exercises` with the `existing` course, in memory. Writes nothing.
    pub(in crate::adopt) fn new<'a>(
        mut existing: Existing,
        new_exercises: impl Iterator<Item = &'a NewExercise>,
    ) -> Result<Self, AdoptError> {
        let mut exercises = BTreeMap::new();
        for exercise in new_exercises {
            exercises.insert(exercise.name.id.clone(), existing.merge(exercise)?);
        }
        // Exercises share path crates, so all exercises are merged before the digests for
        // `adopted.lock` change.
        for (id, merged) in &exercises {
            existing.record.insert(id, &merged.adopted)?;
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

    /// Writes the changes into the course at `root`.
    ///
    /// Returns a report on the changes to an existing course, which ends with a line break. For a
    /// new course, the report is empty.
    pub fn apply(&self, root: &Path, runtimes: Blob) -> Result<String, AdoptError> {
        let backups = free_backup_folder(root);
        let kept_starters = self.keep_old_starters(root)?;
        self.write(root, &backups)?;

        if self.existing.course.is_none() {
            return Ok(String::new());
        }
        let new_course = Course::read(root, runtimes).map_err(ExistingError::Unreadable)?;

        let mut report = String::new();
        for id in self.exercises.keys() {
            report += &self.describe_exercise(id, &new_course, &backups)?;
            if kept_starters.contains(id) {
                let path = published_starters::path(id);
                report += &format!(
                    "  kept the old starter in `{path}`, so lints do not charge for its code\n"
                );
            }
        }
        Ok(report)
    }

    /// Records each starter of the course at `root` that is about to change, since students may
    /// have begun with it. Returns the exercises of these starters.
    fn keep_old_starters(&self, root: &Path) -> Result<BTreeSet<&ExerciseId>, AdoptError> {
        let mut kept = BTreeSet::new();
        let Some((_, course)) = &self.existing.course else {
            return Ok(kept);
        };

        for (id, merged) in &self.exercises {
            let folder = format!("templates/{id}/");
            let changes_code = merged.changed_paths().iter().any(|path| {
                let in_starter = path.strip_prefix(&folder);
                merged.old.contains_key(*path)
                    && in_starter.is_some_and(published_starters::is_recorded)
            });

            if changes_code && let Some(text) = published_starters::with_current(course, id, false)
            {
                written::write(root, &published_starters::path(id), text.as_bytes())?;
                kept.insert(id);
            }
        }
        Ok(kept)
    }

    /// Returns the text that tells the instructor what an adoption did to the exercise `id`: a
    /// heading, and an indented line for each change. An added exercise usually has nothing to
    /// report, and then gets an empty text.
    ///
    /// `new_course` is the course after the adoption. `backups` is the folder with the copies of
    /// replaced files.
    fn describe_exercise(
        &self,
        id: &ExerciseId,
        new_course: &Course,
        backups: &str,
    ) -> Result<String, AdoptError> {
        let merged = &self.exercises[id];
        let was_in_course = self.existing.exercises.contains_key(id);
        let changed_settings = describe_changed_settings(id, merged)?;
        let has_changed = !merged.changed_paths().is_empty() || !changed_settings.is_empty();

        let mut lines = describe_files(id, merged, backups, was_in_course);
        lines.extend(changed_settings);
        lines.extend(describe_kept_settings(id, merged)?);

        // The instructor's rubric may name a test that is gone.
        if was_in_course
            && let Err(Invalid(problems)) =
                Catalog::read_with_extensions(new_course, std::slice::from_ref(id))
        {
            for problem in problems {
                lines.push(format!(
                    "correct `{}` before grading: {}; {}",
                    problem.file, problem.message, problem.remedy
                ));
            }
        }
        if has_changed && new_course.has_judge(id) {
            lines.push("kept its hidden checks and budgets; `verify` tries them".to_owned());
        }

        let mut report = if was_in_course && has_changed {
            format!("updated {id}\n")
        } else if was_in_course {
            format!("{id} is unchanged\n")
        } else if lines.is_empty() {
            String::new()
        } else {
            format!("added {id}\n")
        };
        for line in lines {
            report += &format!("  {line}\n");
        }
        Ok(report)
    }

    /// Writes the merged files of all exercises into the course at `root`, and removes the files
    /// that are gone. A replaced file that the instructor may have edited is first copied into the
    /// subfolder `backups`. `adopted.lock` is written last, so that an interrupted update loses
    /// nothing and can be repeated.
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

/// Returns the first of the folders `replaced/1`, `replaced/2` and so on that does not exist yet.
fn free_backup_folder(root: &Path) -> String {
    let mut number = 1;
    while root.join(format!("{BACKUPS}/{number}")).exists() {
        number += 1;
    }
    format!("{BACKUPS}/{number}")
}

/// Returns a line for each file that differed between the course and the newly adopted exercise
/// `id`. The line says what the merge did with the file. `backups` is the folder with the copies of
/// replaced files. `was_in_course` tells whether the course had the exercise before; if not, the
/// added files are not listed.
fn describe_files(
    id: &ExerciseId,
    merged: &Merged,
    backups: &str,
    was_in_course: bool,
) -> Vec<String> {
    let mut lines = Vec::new();
    for (path, outcome) in &merged.outcomes {
        let existed = merged.old.contains_key(path);
        let is_adopted = merged.adopted.contains_key(path);
        let verb = match (existed, is_adopted) {
            (false, _) => "added",
            (true, true) => "changed",
            (true, false) => "removed",
        };
        // Files such as hidden checks and translations are written by hand, and adoption never
        // generates them. Keeping such a file is not worth a line.
        let is_written_by_hand = !is_adopted && path.starts_with(&format!("exercises/{id}/"));

        lines.push(match outcome {
            Outcome::Updated if !existed && !was_in_course => continue,
            Outcome::Updated => format!("{verb} `{path}`"),
            Outcome::Replaced => format!(
                "{verb} `{path}`; you may have edited it, so its old text is in `{backups}/{path}`"
            ),
            Outcome::Kept if is_written_by_hand => continue,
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
    let path = paths::settings_path(id);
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

/// Returns a line that lists the keys of exercise.toml in which the instructor's value has won over
/// the adopted value. Returns `None` if there are no such keys.
fn describe_kept_settings(id: &ExerciseId, merged: &Merged) -> Result<Option<String>, AdoptError> {
    let path = paths::settings_path(id);
    let differences = settings::differences(&merged.adopted[&path], &merged.files[&path])?;

    let keys: Vec<String> = differences.into_keys().collect();
    if keys.is_empty() {
        return Ok(None);
    }
    Ok(Some(format!("kept your settings `{}`", keys.join("`, `"))))
}
