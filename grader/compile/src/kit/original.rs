//! Copies the tree of crates that an instructor wrote, so that cargo can run on it unchanged.

use std::collections::BTreeSet;
use std::io;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use fs_err as fs;
use walkdir::{DirEntry, WalkDir};

use moulinette_model::clutter;

/// The subfolder of a copy that stands for the root of the file system. Cargo's search for a
/// workspace stops at `target/package`, so a workspace around the cache cannot claim the copy.
const FILE_SYSTEM_ROOT: &str = "target/package/root";

/// A crate in the instructor's own tree. All folders are absolute.
#[derive(Debug, Clone, Default)]
pub struct Original {
    /// The folder to copy, which contains the workspace.
    pub root: PathBuf,
    /// The root of the crate's workspace.
    pub workspace: PathBuf,
    /// The folder of the crate.
    pub folder: PathBuf,
    /// The names of the crate's targets.
    pub targets: Vec<String>,
    /// The path of the crate's build script in `folder`.
    pub build_script: Option<String>,
}

impl Original {
    /// Copies the tree into `destination`, at the place that [`locate`] gives. The folders
    /// above the tree get links to their other entries, so that relative paths keep their meaning.
    pub(super) fn copy_to(&self, destination: &Path) -> io::Result<()> {
        for entry in walk(&self.root, destination.parent()) {
            let entry = entry?;
            let copy = locate(destination, entry.path());
            if entry.file_type().is_dir() {
                fs::create_dir_all(copy)?;
            } else if entry.path_is_symlink() {
                symlink(fs::read_link(entry.path())?, copy)?;
            } else if entry.file_type().is_file() {
                fs::copy(entry.path(), copy)?;
            }
        }

        let outer_folders = self.root.ancestors().skip(1).flat_map(Path::read_dir);
        for path in outer_folders.flatten().flatten().map(|entry| entry.path()) {
            if !self.root.starts_with(&path) && !is_left_out(&path) {
                symlink(&path, locate(destination, &path))?;
            }
        }
        Ok(())
    }
}

/// Returns the place of the absolute `path` in the copy at `destination`.
pub(super) fn locate(destination: &Path, path: &Path) -> PathBuf {
    let root = destination.join(FILE_SYSTEM_ROOT);
    root.join(path.strip_prefix("/").unwrap_or(path))
}

/// Returns the paths of the Rust files below `folder`, relative to that folder.
pub(super) fn list_code(folder: &Path) -> BTreeSet<String> {
    let entries = walk(folder, None).flatten();
    let paths =
        entries.filter_map(|it| Some(it.path().strip_prefix(folder).ok()?.display().to_string()));
    paths.filter(|path| path.ends_with(".rs")).collect()
}

/// Returns `root` and the entries below it, without the folder of the `kits`.
fn walk(root: &Path, kits: Option<&Path>) -> impl Iterator<Item = walkdir::Result<DirEntry>> {
    let is_wanted = move |it: &DirEntry| Some(it.path()) != kits && !is_left_out(it.path());
    WalkDir::new(root).into_iter().filter_entry(is_wanted)
}

/// Returns whether `path` is cargo's output, git's data, or a file that would make rustup install
/// another compiler than the grader's.
fn is_left_out(path: &Path) -> bool {
    let is_toolchain = path.file_stem().is_some_and(|it| it == "rust-toolchain");
    clutter::is_cargo_output(path) || is_toolchain || path.ends_with(".git")
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;
    use moulinette_host::permissions::write;

    #[test]
    fn a_workspace_around_the_cache_does_not_claim_the_copy() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        write(&path("outer/Cargo.toml"), "[workspace]").unwrap();
        write(&path("lab/Cargo.toml"), "package.name = 'lab'").unwrap();
        write(&path("lab/src/lib.rs"), "").unwrap();

        let original = Original {
            root: path("lab"),
            ..Original::default()
        };
        let destination = path("outer/cache/copy");
        original.copy_to(&destination).unwrap();

        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["metadata", "--no-deps", "--offline"]);
        cargo.current_dir(locate(&destination, &original.root));
        let output = cargo.output().unwrap();
        assert!(output.status.success(), "{output:?}");
    }
}
