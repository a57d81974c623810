//! Recognises an exercise folder by its name and its contents.

use std::cmp::Reverse;
use std::path::Path;

use walkdir::WalkDir;

use super::Sought;
use crate::archive::is_archive;
use crate::sources::normalize;
use moulinette_course::manifest::{Manifest, TargetList};
use moulinette_model::ids::ExerciseId;

/// The size limit, in bytes, of a manifest that is read to learn the name of its Cargo package.
const MAX_MANIFEST_BYTES: u64 = 64 << 10;

/// The words that may precede the number of an exercise. A longer word comes before any word that
/// it starts with.
const EXERCISE_WORDS: [&str; 4] = ["exercise", "exercice", "exo", "ex"];

/// The words in the names of backups and of copies of the starter, in English and French.
const SPARE_WORDS: &str =
    "old backup bak copy orig draft template starter handout ancien copie sauvegarde brouillon";

/// The way in which a folder's name or contents matched an exercise, most reliable first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Match {
    /// The name is the ID, as in `ex03`.
    Exact,
    /// The name is the ID in other case or with other separators, as in `EX03`.
    OtherCase,
    /// The name starts with the ID, as in `ex03-paxos`.
    Prefix,
    /// The name only contains or resembles the ID, as in `ex3`, `Exercise 3` or `alice_ex03`.
    Loose,
    /// The folder was matched by the name of its Cargo package, or because only one exercise was
    /// requested.
    Inferred,
}

impl Match {
    /// Returns whether the name is the exercise's ID, except for case and separators.
    pub(super) fn is_whole_id(self) -> bool {
        self <= Self::OtherCase
    }
}

/// The Rust code in a folder, most complete first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Contents {
    /// The folder has Rust files below `src/`, or a root file that its manifest declares.
    Crate,
    /// The folder has Rust files directly in it, or a `src/` without Rust files.
    Partial,
    /// The folder has no `src/`, and no Rust file directly in it.
    Empty,
}

/// Returns how much Rust code `folder` has. Symbolic links are not followed.
pub(super) fn contents(folder: &Path) -> Contents {
    let src = folder.join("src");
    if folder.is_symlink() {
        Contents::Empty
    } else if find_rust_file(&src, 2).is_some() || has_declared_root(folder) {
        Contents::Crate
    } else if src.symlink_metadata().is_ok() || find_rust_file(folder, 1).is_some() {
        Contents::Partial
    } else {
        Contents::Empty
    }
}

/// Returns whether `folder` has the root file of a library or program that its manifest declares.
fn has_declared_root(folder: &Path) -> bool {
    // `package_name` refuses a manifest that is a link or is too large.
    let Some(manifest) = package_name(folder).and_then(|_| Manifest::read(folder)) else {
        return false;
    };

    let programs = manifest.targets(TargetList::Programs);
    let roots = programs
        .iter()
        .filter_map(|it| it.path)
        .chain([manifest.library_path()]);
    roots
        .filter_map(normalize)
        .any(|root| !root.starts_with("src/") && folder.join(root).is_file())
}

/// Returns the name of the first visible `.rs` file at most `max_depth` levels below `folder`.
fn find_rust_file(folder: &Path, max_depth: usize) -> Option<String> {
    list_names(folder, max_depth).find(|name| name.ends_with(".rs"))
}

/// Returns the name of a file directly in `folder` that [may be Rust code](is_likely_code).
pub(super) fn find_likely_code(folder: &Path) -> Option<String> {
    list_names(folder, 1).find(|name| is_likely_code(&folder.join(name)))
}

/// Returns whether the file at `path` may be Rust code, even if it was saved as `lib.rs.txt`,
/// `lib.rs~` or `LIB.RS`.
pub(super) fn is_likely_code(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let mut extensions = name.split(['.', '~']).skip(1);
    extensions.any(|it| it.eq_ignore_ascii_case("rs")) && !is_archive(path)
}

/// Returns the sorted names of the entries down to `max_depth` in `folder`, without hidden ones.
fn list_names(folder: &Path, max_depth: usize) -> impl Iterator<Item = String> {
    let entries = WalkDir::new(folder)
        .follow_root_links(false)
        .min_depth(1)
        .max_depth(max_depth)
        .sort_by_file_name();
    entries
        .into_iter()
        .flatten()
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .filter(|name| !name.starts_with('.'))
}

/// Returns the exercise that a folder's `name` refers to, and how well the name matches. If several
/// IDs of `course` match equally well, the longest wins. In a course of numbered exercises, such as
/// `ex03`, the result may be an exercise that the course lacks.
pub(super) fn by_name(name: &str, course: &[ExerciseId]) -> Option<(ExerciseId, Match)> {
    let name_words = words(name);
    let mut matches = Vec::new();
    for id in course {
        if id.number().is_none()
            && let Some(quality) = match_slug(name, &name_words, id)
        {
            matches.push((id.clone(), quality));
        }
    }

    let has_numbered_exercises = course.iter().any(|id| id.number().is_some());
    if has_numbered_exercises && let Some(numbered) = by_number(name) {
        matches.push(numbered);
    }

    matches
        .into_iter()
        .min_by_key(|(id, quality)| (*quality, Reverse(id.as_str().len())))
}

/// Returns how well a folder's `name`, which consists of `name_words`, matches an ID without a
/// number, such as `raft-log`. The words of the ID must occur in the name in a row.
fn match_slug(name: &str, name_words: &[String], id: &ExerciseId) -> Option<Match> {
    let id_words = words(id.as_str());
    let position = name_words
        .windows(id_words.len())
        .position(|window| window == id_words)?;

    let quality = match position {
        0 if name == id.as_str() => Match::Exact,
        0 if name_words == id_words => Match::OtherCase,
        0 => Match::Prefix,
        _ => Match::Loose,
    };
    Some(quality)
}

/// Returns the exercise whose configured folder name `path` ends with. If several exercises
/// qualify, the longest folder name wins.
pub(crate) fn by_folder<'c>(path: &Path, course: &'c Sought) -> Option<&'c ExerciseId> {
    let mut matches = Vec::new();
    for (id, exercise) in course {
        if let Some(folder) = &exercise.folder
            && path.ends_with(folder)
        {
            matches.push((id, folder.len()));
        }
    }

    let (id, _) = matches.into_iter().max_by_key(|(_, length)| *length)?;
    Some(id)
}

/// Returns the numbered exercise that a name such as `ex03-paxos` or `Exercise 3` refers to.
fn by_number(name: &str) -> Option<(ExerciseId, Match)> {
    if let Some(id) = ExerciseId::from_folder(name) {
        let quality = if name == id.as_str() {
            Match::Exact
        } else if name.eq_ignore_ascii_case(id.as_str()) {
            Match::OtherCase
        } else {
            Match::Prefix
        };
        return Some((id, quality));
    }

    let words = words(name);
    let id = (0..words.len()).find_map(|start| leading_exercise(&words[start..]))?;
    Some((id, Match::Loose))
}

/// Returns the exercise that `words` start with: `ex03` for `["exo3"]` or `["exercise", "3"]`.
fn leading_exercise(words: &[String]) -> Option<ExerciseId> {
    let first = words.first()?;
    let suffix = EXERCISE_WORDS
        .iter()
        .find_map(|prefix| first.strip_prefix(prefix))?;
    let digits = if suffix.is_empty() {
        words.get(1)?
    } else {
        suffix
    };

    let number: u8 = digits.parse().ok()?;
    ExerciseId::from_folder(&format!("ex{number:02}"))
}

/// Returns the name of the Cargo package in the folder's Cargo.toml.
pub(crate) fn package_name(folder: &Path) -> Option<String> {
    let path = folder.join("Cargo.toml");
    let metadata = path.symlink_metadata().ok()?;
    if !metadata.is_file() || metadata.len() > MAX_MANIFEST_BYTES {
        return None;
    }

    let manifest = Manifest::read(folder)?;
    manifest.package_name().map(str::to_owned)
}

/// Returns the exercise of `course` that the Cargo package in `folder` is named after, and how well
/// the name matches.
pub(crate) fn by_package(folder: &Path, course: &[ExerciseId]) -> Option<(ExerciseId, Match)> {
    by_name(&package_name(folder)?, course)
}

/// Like [`by_package`], but returns only an exercise that the package is clearly named after. A
/// package such as `list_sort` may merely share a word with the exercise `list`.
pub(super) fn clearly_by_package(folder: &Path, course: &[ExerciseId]) -> Option<ExerciseId> {
    let (id, quality) = by_package(folder, course)?;
    let is_clear = quality.is_whole_id() || id.number().is_some();
    is_clear.then_some(id)
}

/// Returns whether `path` has a word that suggests a backup or a copy of the starter, such as
/// `backup2` or `templates`.
pub(crate) fn is_spare_copy(path: &str) -> bool {
    words(path).iter().any(|word| {
        // `templates` and `backup2` count too.
        let stem = word.trim_end_matches(|c: char| c == 's' || c.is_ascii_digit());
        SPARE_WORDS.split(' ').any(|spare| spare == stem)
    })
}

/// Returns whether `folder` has a README and nothing else, as an exercise has before it is begun.
pub(super) fn has_only_readme(folder: &Path) -> bool {
    let entries = folder.read_dir().into_iter().flatten().flatten();
    let mut names = entries
        .map(|entry| entry.file_name().to_string_lossy().to_lowercase())
        .filter(|name| !name.starts_with('.'))
        .peekable();
    names.peek().is_some() && names.all(|name| name.starts_with("readme"))
}

/// Returns whether a folder in `path` is named like the `graded` exercises, but with a number that
/// none of these exercises has, as `hw00` is beside `hw01`.
pub(super) fn is_other_homework(path: &str, graded: &[ExerciseId]) -> bool {
    let ids = Vec::from_iter(graded.iter().filter_map(|id| split_number(id.as_str())));
    path.split('/').filter_map(split_number).any(|folder| {
        let has_same_stem = ids.iter().any(|(stem, _)| *stem == folder.0);
        has_same_stem && !ids.contains(&folder)
    })
}

/// Returns the letters before the first number of `name`, and that number: `hw` and 3 for `HW_03-b`.
fn split_number(name: &str) -> Option<(String, u32)> {
    let (stem, rest) = name.split_at(name.find(|c: char| c.is_ascii_digit())?);
    let digits = rest.split(|c: char| !c.is_ascii_digit()).next()?;
    Some((words(stem).concat(), digits.parse().ok()?))
}

/// Splits a name into lowercase runs of letters and digits.
pub(super) fn words(name: &str) -> Vec<String> {
    name.split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_homework_has_the_stem_of_an_exercise_and_another_number() {
        let graded = ["hw01".parse().unwrap(), "hw02".parse().unwrap()];
        for path in ["hw00/src", "repo/HW_7-final"] {
            assert!(is_other_homework(path, &graded), "{path}");
        }
        for path in ["hw2/src", "try3", "mine"] {
            assert!(!is_other_homework(path, &graded), "{path}");
        }
    }

    #[test]
    fn only_a_lone_readme_shows_that_work_has_not_begun() {
        let folder = tempfile::tempdir().unwrap();
        assert!(!has_only_readme(folder.path()));

        for (name, expected) in [("README.md", true), ("lib.rs.txt", false)] {
            std::fs::write(folder.path().join(name), "").unwrap();
            assert_eq!(has_only_readme(folder.path()), expected);
        }
    }
}
