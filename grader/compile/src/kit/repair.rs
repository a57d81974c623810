//! Removes damaged files from a kit. Cargo only compares modification times, so it would not
//! rebuild them otherwise.

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use fs_err as fs;
use walkdir::WalkDir;

use super::KitError;

/// Cargo's target directory.
const TARGET: &str = "target";

/// The directories of programs that are linked against cargo's output.
const DEPENDENTS: [&str; 1] = ["baselines"];

/// Removes damaged files and their hard links in cargo's target, so that cargo rebuilds them and
/// their dependents.
pub(super) fn remove(damaged: &[PathBuf], kit: &Path) -> Result<(), KitError> {
    let identity = |metadata: Metadata| (metadata.dev(), metadata.ino());
    let inodes: Vec<_> = damaged
        .iter()
        .filter_map(|path| fs::metadata(path).ok())
        .map(identity)
        .collect();
    let names = WalkDir::new(kit.join(TARGET))
        .into_iter()
        .flatten()
        .filter(|entry| {
            let metadata = entry.metadata().ok().filter(Metadata::is_file);
            metadata.is_some_and(|metadata| inodes.contains(&identity(metadata)))
        });
    let names: Vec<PathBuf> = names.map(walkdir::DirEntry::into_path).collect();
    for path in names.iter().chain(damaged).filter(|path| path.exists()) {
        fs::remove_file(path)?;
    }
    if names.is_empty() {
        return Ok(());
    }
    // Other exercises may have been built with them since.
    discard(kit, &DEPENDENTS)
}

/// Removes everything that is compiled.
pub(super) fn remove_all(kit: &Path) -> Result<(), KitError> {
    discard(kit, &[TARGET])?;
    discard(kit, &DEPENDENTS)
}

/// Removes `folders` and every completion stamp, so that cargo checks each exercise again.
fn discard(kit: &Path, folders: &[&str]) -> Result<(), KitError> {
    let entries = fs::read_dir(kit)?;
    for entry in entries.flatten().map(|entry| entry.path()) {
        if folders.iter().any(|folder| entry.ends_with(folder)) {
            fs::remove_dir_all(&entry)?;
        } else if entry
            .extension()
            .is_some_and(|extension| extension == "json")
        {
            fs::remove_file(&entry)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The files below a folder, in order.
    fn files(folder: &Path) -> Vec<String> {
        let files = WalkDir::new(folder)
            .sort_by_file_name()
            .into_iter()
            .flatten();
        let files = files.filter(|entry| entry.file_type().is_file());
        let below = |entry: walkdir::DirEntry| {
            Some(
                entry
                    .path()
                    .strip_prefix(folder)
                    .ok()?
                    .display()
                    .to_string(),
            )
        };
        files.filter_map(below).collect()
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
        remove(&[path("ex00.judge/judge")], kit.path()).expect("it can be removed");
        let left = [
            "ex00.lib/liba.rlib",
            "ex01.json",
            "target/deps/liba.rlib",
            "target/deps/libb.rlib",
        ];
        assert_eq!(files(kit.path()), left, "a copy has no link in the target");
        let damaged = [path("ex00.lib/liba.rlib"), path("ex00.lib/gone.rlib")];
        remove(&damaged, kit.path()).expect("all can be removed");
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
        remove_all(kit.path()).expect("all can be removed");
        assert_eq!(files(kit.path()), ["ex00-1/Cargo.toml"]);
    }
}
