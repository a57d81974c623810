//! Merges the files of a draft with the course's version of that exercise.
//!
//! Each file has up to three versions: the one that was adopted last, of which the record has a
//! digest, the course's, and the one that is adopted now. If only one of the last two has changed,
//! it wins. If both have, a statement or a rubric is kept, and any other file is replaced after a
//! backup. exercise.toml is merged key by key.

use std::collections::{BTreeMap, BTreeSet};

use super::record::Record;
use super::{AdoptError, Files, settings};
use crate::written::digest;
use moulinette_course::listing::Listing;
use moulinette_model::ids::ExerciseId;

/// An exercise in three states.
pub(super) struct Merged {
    /// The files that the course has now.
    pub old: Files,
    /// The files of the draft.
    pub adopted: Files,
    /// The files that the course is to have.
    pub files: Files,
    /// The outcome for each path at which `old` and `adopted` differ, apart from the settings and
    /// the list of tests.
    pub outcomes: BTreeMap<String, Outcome>,
}

/// The fate of a file that differs between the course and the draft.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    /// The course's file was not edited. It is added, changed or removed.
    Updated,
    /// The course's file was edited, or may have been. It is changed or removed after a backup.
    Replaced,
    /// Only the instructor has added, changed or removed the file.
    Kept,
    /// The instructor's statement or rubric stays, although the draft's has changed.
    KeptOutdated,
}

impl Merged {
    /// Returns the paths at which the course changes.
    pub fn changed_paths(&self) -> impl Iterator<Item = &String> {
        let changed = self
            .outcomes
            .iter()
            .filter(|(_, outcome)| matches!(outcome, Outcome::Updated | Outcome::Replaced));
        changed.map(|(path, _)| path)
    }

    /// Returns the paths of the files in crates that are the instructor's and not the draft's.
    pub fn own_paths(&self) -> Vec<String> {
        let mut paths = Vec::new();
        for (path, outcome) in &self.outcomes {
            let is_in_crate = !path.starts_with("exercises/") && !path.starts_with("rubrics/");
            if is_in_crate && *outcome == Outcome::Kept {
                paths.push(path.clone());
            }
        }
        paths
    }
}

/// Merges the `adopted` files of the exercise `id` with the `old` ones of the course.
pub(super) fn merge(
    id: &ExerciseId,
    record: &Record,
    old: Files,
    adopted: Files,
) -> Result<Merged, AdoptError> {
    let mut files = adopted.clone();
    let mut outcomes = BTreeMap::new();

    let paths: BTreeSet<&String> = old.keys().chain(adopted.keys()).collect();
    for path in paths {
        let versions = Versions {
            recorded: record.files.get(path).cloned(),
            old: old.get(path).map(|bytes| digest(bytes)),
            adopted: adopted.get(path).map(|bytes| digest(bytes)),
        };
        // `verify` rewrites the list of tests, so a change there is no edit.
        if old.get(path) == adopted.get(path) || *path == Listing::path(id) {
            continue;
        }

        if *path == settings_path(id) {
            if let (Some(own), Some(new)) = (old.get(path), adopted.get(path))
                && versions.old != versions.recorded
            {
                let merged = settings::merge(record.settings.get(id), own, new)?;
                files.insert(path.clone(), merged);
            }
            continue;
        }

        let outcome = if *path == statement_path(id) || *path == rubric_path(id) {
            versions.prefer_old()
        } else {
            versions.prefer_adopted()
        };
        if matches!(outcome, Outcome::Kept | Outcome::KeptOutdated) {
            match old.get(path) {
                Some(bytes) => files.insert(path.clone(), bytes.clone()),
                None => files.remove(path),
            };
        }
        outcomes.insert(path.clone(), outcome);
    }

    Ok(Merged {
        old,
        adopted,
        files,
        outcomes,
    })
}

/// The digests of one file. `None` stands for no file.
struct Versions {
    recorded: Option<String>,
    old: Option<String>,
    adopted: Option<String>,
}

impl Versions {
    /// Decides on a file that is copied from a crate.
    fn prefer_adopted(&self) -> Outcome {
        if self.old == self.recorded {
            Outcome::Updated
        } else if self.adopted == self.recorded {
            Outcome::Kept
        } else if self.old.is_none() {
            Outcome::Updated
        } else {
            Outcome::Replaced
        }
    }

    /// Decides on a file that every exercise needs, and that instructors are meant to edit.
    fn prefer_old(&self) -> Outcome {
        if self.old == self.recorded || self.old.is_none() {
            Outcome::Updated
        } else if self.adopted == self.recorded {
            Outcome::Kept
        } else {
            Outcome::KeptOutdated
        }
    }
}

/// Returns the folder, such as `reference/ID` or `crates/NAME`, that has `path`. A rubric has none.
pub(super) fn folder_of(path: &str) -> Option<&str> {
    let (second_slash, _) = path.match_indices('/').nth(1)?;
    Some(&path[..second_slash])
}

/// Returns the folders of `files`.
pub(super) fn folders(files: &Files) -> BTreeSet<String> {
    let folders = files.keys().filter_map(|path| folder_of(path));
    folders.map(str::to_owned).collect()
}

pub(super) fn settings_path(id: &ExerciseId) -> String {
    format!("exercises/{id}/exercise.toml")
}

pub(super) fn statement_path(id: &ExerciseId) -> String {
    format!("exercises/{id}/statement.md")
}

pub(super) fn rubric_path(id: &ExerciseId) -> String {
    format!("rubrics/{id}.toml")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Merges one file. An empty text stands for no file.
    fn merge_file(path: &str, [recorded, old, adopted]: [&str; 3]) -> (String, Option<Outcome>) {
        let files = |text: &str| match text {
            "" => Files::new(),
            _ => Files::from([(path.to_owned(), text.into())]),
        };
        let mut record = Record::default();
        for (path, bytes) in files(recorded) {
            record.files.insert(path, digest(&bytes));
        }

        let id = "lab".parse().expect("a valid ID");
        let mut merged = merge(&id, &record, files(old), files(adopted)).expect("no settings");
        let text = String::from_utf8(merged.files.remove(path).unwrap_or_default());
        (text.expect("a text"), merged.outcomes.remove(path))
    }

    #[test]
    fn a_copied_file_follows_its_crate_unless_only_the_course_changed() {
        let cases = [
            (["a", "a", "b"], "b", Some(Outcome::Updated)),
            (["a", "a", ""], "", Some(Outcome::Updated)),
            (["", "", "b"], "b", Some(Outcome::Updated)),
            (["a", "", "b"], "b", Some(Outcome::Updated)),
            (["a", "own", "a"], "own", Some(Outcome::Kept)),
            (["a", "", "a"], "", Some(Outcome::Kept)),
            (["", "own", ""], "own", Some(Outcome::Kept)),
            (["a", "own", "b"], "b", Some(Outcome::Replaced)),
            (["a", "own", ""], "", Some(Outcome::Replaced)),
            (["", "unknown", "b"], "b", Some(Outcome::Replaced)),
            (["a", "b", "b"], "b", None),
        ];
        for (versions, text, outcome) in cases {
            let merged = merge_file("reference/lab/tests/all.rs", versions);
            assert_eq!(merged, (text.to_owned(), outcome), "{versions:?}");
        }
    }

    #[test]
    fn an_edited_statement_is_never_replaced() {
        let cases = [
            (["a", "a", "b"], "b", Outcome::Updated),
            (["a", "", "a"], "a", Outcome::Updated),
            (["a", "own", "a"], "own", Outcome::Kept),
            (["a", "own", "b"], "own", Outcome::KeptOutdated),
        ];
        for (versions, text, outcome) in cases {
            let merged = merge_file("exercises/lab/statement.md", versions);
            assert_eq!(merged, (text.to_owned(), Some(outcome)), "{versions:?}");
        }
    }
}
