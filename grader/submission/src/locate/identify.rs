//! Recognises an exercise folder by its name and its contents.

use std::cmp::Reverse;
use std::fs;
use std::path::Path;

use walkdir::WalkDir;

use super::Sought;
use moulinette_model::ids::ExerciseId;

/// Larger manifests are not read for their package name.
const MAX_MANIFEST_BYTES: u64 = 64 << 10;

/// How a folder was matched to an exercise, most reliable first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Match {
    /// `ex03`.
    Exact,
    /// `EX03`.
    OtherCase,
    /// `ex03-paxos`.
    Prefix,
    /// `ex3`, `Exercise 3` or `alice_ex03`.
    Loose,
    /// By the package name, or because only one exercise was requested.
    Inferred,
}

/// The Rust code in a folder, most complete first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Contents {
    /// Rust files below `src/`.
    Crate,
    /// Rust files in the folder itself, or a `src` without any.
    Partial,
    /// Neither.
    Empty,
}

/// Classifies `folder` without following symbolic links.
pub fn contents(folder: &Path) -> Contents {
    let has_rust = |folder: &Path, depth| {
        let entries = WalkDir::new(folder)
            .follow_root_links(false)
            .min_depth(1)
            .max_depth(depth);
        entries.into_iter().flatten().any(|entry| {
            let name = entry.file_name().to_string_lossy();
            name.ends_with(".rs") && !name.starts_with('.')
        })
    };
    let src = folder.join("src");
    if folder.is_symlink() {
        Contents::Empty
    } else if has_rust(&src, 2) {
        Contents::Crate
    } else if src.symlink_metadata().is_ok() || has_rust(folder, 1) {
        Contents::Partial
    } else {
        Contents::Empty
    }
}

/// Returns the exercise that a folder name refers to. If several IDs of `course` fit, the longest
/// wins. In a course of numbered exercises, the result may be a number that the course lacks.
pub fn by_name(name: &str, course: &[ExerciseId]) -> Option<(ExerciseId, Match)> {
    let given = words(name);
    let slugs = course
        .iter()
        .filter(|id| id.number().is_none())
        .filter_map(|id| {
            let wanted = words(id.as_str());
            let quality = match given
                .windows(wanted.len())
                .position(|window| window == wanted)?
            {
                0 if name == id.as_str() => Match::Exact,
                0 if given == wanted => Match::OtherCase,
                0 => Match::Prefix,
                _ => Match::Loose,
            };
            Some((id.clone(), quality))
        });
    let numbered = by_number(name).filter(|_| course.iter().any(|id| id.number().is_some()));
    slugs
        .chain(numbered)
        .min_by_key(|(id, quality)| (*quality, Reverse(id.as_str().len())))
}

/// Returns the exercise whose `folder` setting is the longest that `path` ends with.
pub fn by_folder<'c>(path: &Path, course: &'c Sought) -> Option<&'c ExerciseId> {
    let settings = course
        .iter()
        .filter_map(|(id, folder)| Some((id, folder.as_ref()?)));
    let matching = settings.filter(|(_, folder)| path.ends_with(folder));
    matching
        .max_by_key(|(_, folder)| folder.len())
        .map(|(id, _)| id)
}

fn by_number(name: &str) -> Option<(ExerciseId, Match)> {
    if let Some(id) = ExerciseId::from_folder(name) {
        let quality = match id.as_str() {
            exact if exact == name => Match::Exact,
            exact if exact.eq_ignore_ascii_case(name) => Match::OtherCase,
            _ => Match::Prefix,
        };
        return Some((id, quality));
    }
    let words = words(name);
    words.iter().enumerate().find_map(|(index, word)| {
        let rest = ["exercise", "exercice", "exo", "ex"]
            .iter()
            .find_map(|prefix| word.strip_prefix(prefix))?;
        let digits = if rest.is_empty() {
            words.get(index + 1)?
        } else {
            rest
        };
        let number: u8 = digits.parse().ok()?;
        Some((
            ExerciseId::from_folder(&format!("ex{number:02}"))?,
            Match::Loose,
        ))
    })
}

/// Returns the exercise that the package name in the folder's Cargo.toml refers to.
pub fn by_package(folder: &Path, course: &[ExerciseId]) -> Option<ExerciseId> {
    let path = folder.join("Cargo.toml");
    path.symlink_metadata()
        .ok()
        .filter(|file| file.is_file() && file.len() <= MAX_MANIFEST_BYTES)?;
    let manifest: toml::Table = fs::read_to_string(path).ok()?.parse().ok()?;
    Some(by_name(manifest.get("package")?.get("name")?.as_str()?, course)?.0)
}

/// Returns whether `path` is named like a backup or a copy of the starter code.
pub fn is_spare_copy(path: &str) -> bool {
    const WORDS: &str =
        "old backup bak copy orig draft template starter handout ancien copie sauvegarde brouillon";
    words(path).iter().any(|word| {
        let word = word.trim_end_matches(|c: char| c == 's' || c.is_ascii_digit());
        WORDS.split(' ').any(|known| known == word)
    })
}

fn words(name: &str) -> Vec<String> {
    let words = name.split(|c: char| !c.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}
