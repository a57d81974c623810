//! Removes damaged files from a kit. Cargo only compares modification times, so it would not
//! rebuild them otherwise.

use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use fs_err as fs;
use walkdir::WalkDir;

use super::KitError;

/// The directory of the programs that are built from references. These programs link the libraries
/// that cargo built.
const BASELINES: &str = "baselines";

/// Removes the `damaged` files of the kit in the directory `kit`, and their hard links in cargo's
/// directory `target`, so that cargo rebuilds these files and their dependents.
pub(super) fn remove(damaged: &[PathBuf], kit: &Path, target: &Path) -> Result<(), KitError> {
    let links = hard_links(damaged, target);
    for path in links.iter().chain(damaged) {
        if path.exists() {
            fs::remove_file(path)?;
        }
    }

    if !links.is_empty() {
        // Programs of other exercises may have been built with the damaged libraries.
        discard(kit, &kit.join(BASELINES))?;
    }
    Ok(())
}

/// Returns the files below `folder` that share their inode with one of the `files`.
fn hard_links(files: &[PathBuf], folder: &Path) -> Vec<PathBuf> {
    let mut inodes = Vec::new();
    for path in files {
        if let Ok(metadata) = fs::metadata(path) {
            inodes.push((metadata.dev(), metadata.ino()));
        }
    }

    let mut links = Vec::new();
    for entry in WalkDir::new(folder).into_iter().flatten() {
        if let Ok(metadata) = entry.metadata()
            && metadata.is_file()
            && inodes.contains(&(metadata.dev(), metadata.ino()))
        {
            links.push(entry.into_path());
        }
    }
    links
}

/// Removes all compiled files from the directory `kit`: cargo's directory `target`, and the programs
/// that were built from references.
pub(super) fn remove_all(kit: &Path, target: &Path) -> Result<(), KitError> {
    discard(kit, target)?;
    discard(kit, &kit.join(BASELINES))
}

/// Removes the subfolder `folder` of `kit`, and the JSON files that mark each exercise's kit as
/// complete. Cargo then checks each exercise again.
fn discard(kit: &Path, folder: &Path) -> Result<(), KitError> {
    for entry in fs::read_dir(kit)?.flatten() {
        let path = entry.path();
        let is_stamp = path.extension() == Some("json".as_ref());
        let removed = if path == folder {
            fs::remove_dir_all(&path)
        } else if is_stamp {
            fs::remove_file(&path)
        } else {
            continue;
        };

        // A grader that repairs the other target directory may have been quicker.
        if let Err(error) = removed
            && error.kind() != ErrorKind::NotFound
        {
            return Err(error.into());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The files below a folder, in order.
    fn files(folder: &Path) -> Vec<String> {
        let mut files = Vec::new();
        for entry in WalkDir::new(folder)
            .sort_by_file_name()
            .into_iter()
            .flatten()
        {
            if entry.file_type().is_file() {
                let relative = entry
                    .path()
                    .strip_prefix(folder)
                    .expect("it is below the folder");
                files.push(relative.display().to_string());
            }
        }
        files
    }

    fn kit(names: &[&str]) -> tempfile::TempDir {
        let kit = tempfile::tempdir().expect("a directory for temporary files");
        for name in names {
            let path = kit.path().join(name);
            fs::create_dir_all(path.parent().expect("it is below the root"))
                .expect("it can be made");
            fs::write(path, *name).expect("it can be written");
        }
        kit
    }

    #[test]
    fn only_damaged_files_and_their_links_are_removed() {
        let kit = kit(&[
            "target/deps/liba.rlib",
            "target/deps/libb.rlib",
            "ex00.judge/judge",
            "ex01.json",
        ]);
        let path = |name: &str| kit.path().join(name);
        fs::create_dir(path("ex00.lib")).expect("it can be made");
        fs::hard_link(path("target/deps/liba.rlib"), path("ex00.lib/liba.rlib"))
            .expect("it can be linked");

        remove(&[path("ex00.judge/judge")], kit.path(), &path("target"))
            .expect("it can be removed");
        let left = [
            "ex00.lib/liba.rlib",
            "ex01.json",
            "target/deps/liba.rlib",
            "target/deps/libb.rlib",
        ];
        assert_eq!(files(kit.path()), left, "a copy has no link in the target");

        let damaged = [path("ex00.lib/liba.rlib"), path("ex00.lib/gone.rlib")];
        remove(&damaged, kit.path(), &path("target")).expect("all can be removed");
        assert_eq!(
            files(kit.path()),
            ["target/deps/libb.rlib"],
            "ex01 may depend on it"
        );
    }

    #[test]
    fn remove_all_keeps_the_sources() {
        let kit = kit(&[
            "ex00-1/Cargo.toml",
            "ex00-1.json",
            "target/kit/judge",
            "baselines/ex00/bench",
        ]);
        remove_all(kit.path(), &kit.path().join("target")).expect("all can be removed");
        assert_eq!(files(kit.path()), ["ex00-1/Cargo.toml"]);
    }
}
