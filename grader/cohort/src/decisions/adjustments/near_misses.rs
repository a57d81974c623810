//! Finds a file that was meant as the class's `adjustments.toml`, but has another name or place.

use std::io;
use std::path::{Path, PathBuf};

use crate::disk::layout::{ADJUSTMENTS, STATE_FILE};
use crate::spelling::is_misspelling;

/// The name of the file without its extension.
const STEM: &str = "adjustments";
/// The headers of the file's tables.
const TABLES: [&str; 3] = ["[[adjustment]]", "[[choice]]", "[[excuse]]"];

/// Returns a file that is probably meant as the `adjustments.toml` of the class in `dir`.
pub(super) fn find(dir: &Path) -> io::Result<Option<PathBuf>> {
    let has_file = dir.join(ADJUSTMENTS).exists();

    let mut paths = Vec::new();
    for entry in fs_err::read_dir(dir)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let is_other_toml = name.ends_with(".toml") && !name.starts_with(STEM);
        if is_near_miss(&name, has_file) || (is_other_toml && has_decisions(&entry.path())) {
            paths.push(entry.path());
        }
    }

    let beside = dir.with_file_name(ADJUSTMENTS);
    let is_of_other_class = dir.with_file_name(STATE_FILE).exists();
    if !has_file && dir.join(STATE_FILE).exists() && beside.is_file() && !is_of_other_class {
        paths.push(beside);
    }
    Ok(paths.into_iter().min())
}

/// Returns whether the file at `path` has one of the tables of `adjustments.toml`.
fn has_decisions(path: &Path) -> bool {
    let text = fs_err::read_to_string(path).unwrap_or_default();
    let mut lines = text.lines().map(str::trim_start);
    lines.any(|line| TABLES.iter().any(|table| line.starts_with(table)))
}

/// Returns whether a file with this `name` is misnamed. `has_file` says whether the class also has
/// the real file, of which the instructor may keep copies.
fn is_near_miss(name: &str, has_file: bool) -> bool {
    let lowercase = name.to_lowercase();
    let first_word = lowercase.split(|it: char| !it.is_alphabetic()).next();
    let is_similar = [STEM, "ajustements"]
        .iter()
        .any(|known| is_misspelling(first_word.unwrap_or_default(), known));

    // Notepad appends `.txt`.
    let is_copy = has_file && name.starts_with(STEM) && !name.ends_with(".txt");
    let is_set_aside = name.ends_with('~') || name.ends_with(".bak") || name.ends_with(".old");
    is_similar && name != ADJUSTMENTS && !is_copy && !is_set_aside
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_misnamed_file_is_found_and_a_copy_is_not() {
        for name in [
            "ajustements.toml",
            "ajustement.toml",
            "adjustment.toml",
            "Adjustments.toml",
            "adjustements.toml",
            "adjustments.toml.txt",
        ] {
            assert!(
                is_near_miss(name, false) && is_near_miss(name, true),
                "{name}"
            );
        }
        for name in ["adjustments (1).toml", "adjustments", "adjustments.tml"] {
            assert!(
                is_near_miss(name, false) && !is_near_miss(name, true),
                "{name}"
            );
        }
        for name in [
            ADJUSTMENTS,
            "adjustments.toml~",
            "adjustments.toml.bak",
            "notes.toml",
        ] {
            assert!(
                !is_near_miss(name, false) && !is_near_miss(name, true),
                "{name}"
            );
        }
    }
}
