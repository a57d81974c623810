//! Merges the files of a new exercise with the course's version of that exercise.
//!
//! Each file has up to three versions:
//!
//! - the *recorded* version, which the last adoption wrote, and of which only a digest is known;
//! - the *old* version, which the course has now, and which the instructor may have edited;
//! - the *adopted* version, which this adoption has made from the crates.
//!
//! If only the old or only the adopted version differs from the recorded version, the version that
//! differs wins. If both differ, a statement or a rubric keeps its old version, and any other file
//! gets the adopted version after a backup. exercise.toml is merged key by key.

use std::collections::{BTreeMap, BTreeSet};

use super::paths::{rubric_path, settings_path, statement_path};
use super::record::Record;
use super::{AdoptError, Files, settings};
use crate::written::digest;
use moulinette_course::suite::listing::Listing;
use moulinette_model::ids::ExerciseId;

/// The inputs and the result of merging a newly adopted exercise with the course's copy. Files are
/// listed by path in the course.
pub(super) struct Merged {
    /// The files that the course has now.
    pub(super) old: Files,
    /// The files that this adoption has made from the crates.
    pub(super) adopted: Files,
    /// The result: the files that the course is to have.
    pub(super) files: Files,
    /// For each file that differs between `old` and `adopted`, which copy wins. exercise.toml and
    /// the listing are not included.
    pub(super) outcomes: BTreeMap<String, Outcome>,
}

/// The way in which a merge resolves a file that differs between the course and the newly adopted
/// exercise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    /// The newly adopted file wins, and no edit of the instructor is lost.
    Updated,
    /// The newly adopted file wins. The instructor may have edited the course's file, so that file
    /// is backed up.
    Replaced,
    /// The course's file stays, because only the instructor has added, changed or removed the file.
    Kept,
    /// The instructor's statement or rubric stays, although the newly adopted file has changed too.
    KeptOutdated,
}

impl Merged {
    /// Returns the paths of the files that the merge adds, changes or removes in the course, except
    /// exercise.toml and the listing.
    pub(super) fn changed_paths(&self) -> Vec<&String> {
        let mut paths = Vec::new();
        for (path, outcome) in &self.outcomes {
            if matches!(outcome, Outcome::Updated | Outcome::Replaced) {
                paths.push(path);
            }
        }
        paths
    }

    /// Returns the paths of the files in the starter, the reference and the path crates for which
    /// the instructor's edit wins over the newly adopted file.
    pub(super) fn kept_crate_files(&self) -> Vec<String> {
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

/// Does a three-way merge of the files of the exercise `id`. `adopted` holds the files that this
/// adoption has made from the crates, and `old` the files that the course has now. `record` holds
/// the digests of the files that the last adoption wrote, which show whether the instructor has
/// edited a file since.
pub(super) fn merge(
    id: &ExerciseId,
    record: &Record,
    old: Files,
    adopted: Files,
) -> Result<Merged, AdoptError> {
    // The result starts as the newly adopted files, and takes over the course's files that win.
    let mut files = adopted.clone();
    let mut outcomes = BTreeMap::new();

    let paths: BTreeSet<&String> = old.keys().chain(adopted.keys()).collect();
    for path in paths {
        // `verify` rewrites the listing, so a change in that file is no edit of the instructor.
        if old.get(path) == adopted.get(path) || *path == Listing::path(id) {
            continue;
        }
        let versions = Versions {
            recorded: record.files.get(path).cloned(),
            old: old.get(path).map(|bytes| digest(bytes)),
            adopted: adopted.get(path).map(|bytes| digest(bytes)),
        };

        // An edited exercise.toml is merged key by key.
        if *path == settings_path(id) {
            let is_edited = versions.old != versions.recorded;
            if is_edited
                && let Some(old_bytes) = old.get(path)
                && let Some(adopted_bytes) = adopted.get(path)
            {
                let merged = settings::merge(record.settings.get(id), old_bytes, adopted_bytes)?;
                files.insert(path.clone(), merged);
            }
            continue;
        }

        // Any other file is taken as a whole from one side. If only one side has changed the file,
        // that side wins. If both have, the instructor's statement and rubric win, and for other
        // files the newly adopted copy wins.
        let is_meant_to_be_edited = *path == statement_path(id) || *path == rubric_path(id);
        let outcome = if is_meant_to_be_edited {
            versions.prefer_old()
        } else {
            versions.prefer_adopted()
        };

        // Both of these outcomes mean that the course's copy wins, even if the instructor has
        // deleted the file.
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

/// The digests of three copies of one file: as the last adoption wrote it (`recorded`), as the
/// course has it now (`old`), and as this adoption made it (`adopted`). `None` means that the file
/// is absent.
struct Versions {
    recorded: Option<String>,
    old: Option<String>,
    adopted: Option<String>,
}

impl Versions {
    /// Resolves the merge of a file that is copied from an instructor's crate. If the file has
    /// changed both in the course and in the crate, the newly adopted copy wins.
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

    /// Resolves the merge of the statement or the rubric. If both the instructor and the adoption
    /// have changed the file, the instructor's copy stays. A deleted file is restored, because
    /// every exercise needs both files.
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
