//! Finds the settings files that `cargo clippy` and `cargo fmt` apply to an adopted crate.
//!
//! Such a file is often hidden, or in a folder above the crate, and is then not copied with the
//! crate.

use std::env;
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::Files;
use super::crates::Pair;
use moulinette_model::lint::Tool;

/// Returns the settings files of clippy and rustfmt for the exercise of `pair`, by file name. The
/// starter's file wins over the solution's. A file is left out if `template`, the copy of the
/// starter, has it already.
pub(super) fn read(pair: &Pair, template: &Files) -> io::Result<Files> {
    let mut files = Files::new();
    for name in [Tool::Clippy, Tool::Rustfmt].map(Tool::settings_file) {
        let found = find(&pair.starter.dir, name).or_else(|| find(&pair.solution.dir, name));
        if let Some(path) = found
            && !template.contains_key(name)
        {
            files.insert(name.to_owned(), fs::read(path)?);
        }
    }
    Ok(files)
}

/// Returns the nearest file called `.NAME` or `NAME` in `dir` or above it. The search ends at the
/// root of the git repository and below the home folder, because settings further up are personal.
fn find(dir: &Path, name: &str) -> Option<PathBuf> {
    let home = env::home_dir();
    for folder in dir.ancestors() {
        if home.as_deref() == Some(folder) {
            break;
        }

        // Both tools prefer the hidden file.
        let candidates = [folder.join(format!(".{name}")), folder.join(name)];
        if let Some(path) = candidates.into_iter().find(|path| path.is_file()) {
            return Some(path);
        }
        if folder.join(".git").exists() {
            break;
        }
    }
    None
}
