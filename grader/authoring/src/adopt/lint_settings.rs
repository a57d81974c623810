//! Finds the settings that `cargo clippy` and `cargo fmt` apply to an adopted crate.
//!
//! They are often in a folder above the crate, or in a hidden file, and so not among its own files.

use std::env;
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::Files;
use super::crates::Pair;
use moulinette_model::lint::Tool;

/// Returns the settings files of the starter of `pair`, or else of its solution, by name. Those that
/// the `template` has already are left out.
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

/// Returns the nearest file called `name` or `.name` in `dir` or above it. Settings outside the
/// repository or in the home folder are personal.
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
