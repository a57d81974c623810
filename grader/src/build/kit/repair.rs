//! What is removed of a kit in which files have changed since they were built. Cargo looks at times only, and would take a damaged file
//! for a good one.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use walkdir::WalkDir;

use super::{KitError, file_error};

/// Cargo's folder in a kit.
const TARGET: &str = "target";

/// The folders for what is compiled with what cargo built.
const MADE_FROM_IT: [&str; 1] = ["twins"];

/// Removes damaged files, and the names that cargo has for them: then it builds these again, and what is made with them.
pub(super) fn remove(damaged: &[PathBuf], kit: &Path) -> Result<(), KitError> {
    let identity = |metadata: fs::Metadata| (metadata.dev(), metadata.ino());
    let of_damaged: Vec<_> = damaged
        .iter()
        .filter_map(|path| fs::metadata(path).ok())
        .map(identity)
        .collect();
    let names = WalkDir::new(kit.join(TARGET)).into_iter().flatten().filter(|entry| {
        let metadata = entry.metadata().ok().filter(fs::Metadata::is_file);
        metadata.is_some_and(|metadata| of_damaged.contains(&identity(metadata)))
    });
    let names: Vec<PathBuf> = names.map(walkdir::DirEntry::into_path).collect();
    for path in names.iter().chain(damaged).filter(|path| path.exists()) {
        fs::remove_file(path).map_err(file_error("remove", path))?;
    }
    if names.is_empty() {
        return Ok(());
    }
    // Other exercises may have been built with them since.
    discard(kit, &MADE_FROM_IT)
}

/// Removes everything that is compiled.
pub(super) fn remove_all(kit: &Path) -> Result<(), KitError> {
    discard(kit, &[TARGET])?;
    discard(kit, &MADE_FROM_IT)
}

/// Removes these folders of a kit, and the word that exercises are complete: cargo looks at each again before it is used.
fn discard(kit: &Path, folders: &[&str]) -> Result<(), KitError> {
    let entries = fs::read_dir(kit).map_err(file_error("read", kit))?;
    for entry in entries.flatten().map(|entry| entry.path()) {
        let removed = if folders.iter().any(|folder| entry.ends_with(folder)) {
            fs::remove_dir_all(&entry)
        } else if entry.extension().is_some_and(|extension| extension == "json") {
            fs::remove_file(&entry)
        } else {
            Ok(())
        };
        removed.map_err(file_error("remove", &entry))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The files below a folder, in order.
    fn files(folder: &Path) -> Vec<String> {
        let files = WalkDir::new(folder).sort_by_file_name().into_iter().flatten();
        let files = files.filter(|entry| entry.file_type().is_file());
        let below = |entry: walkdir::DirEntry| Some(entry.path().strip_prefix(folder).ok()?.display().to_string());
        files.filter_map(below).collect()
    }

    fn kit(names: &[&str]) -> tempfile::TempDir {
        let kit = tempfile::tempdir().expect("a directory for temporary files");
        for name in names {
            let path = kit.path().join(name);
            fs::create_dir_all(path.parent().expect("it is below the root")).expect("it can be made");
            fs::write(path, *name).expect("it can be written");
        }
        kit
    }

    #[test]
    fn a_damaged_file_goes_under_all_names_and_nothing_else_does() {
        let kit = kit(&[
            "target/deps/liba.rlib",
            "target/deps/libb.rlib",
            "ex00.judge/judge",
            "ex01.json",
        ]);
        let path = |name: &str| kit.path().join(name);
        fs::create_dir(path("ex00.lib")).expect("it can be made");
        fs::hard_link(path("target/deps/liba.rlib"), path("ex00.lib/liba.rlib")).expect("it can be linked");
        remove(&[path("ex00.judge/judge")], kit.path()).expect("it can be removed");
        let left = [
            "ex00.lib/liba.rlib",
            "ex01.json",
            "target/deps/liba.rlib",
            "target/deps/libb.rlib",
        ];
        assert_eq!(files(kit.path()), left, "cargo has no part in a copy");
        let damaged = [path("ex00.lib/liba.rlib"), path("ex00.lib/gone.rlib")];
        remove(&damaged, kit.path()).expect("all can be removed");
        assert_eq!(files(kit.path()), ["target/deps/libb.rlib"], "ex01 may be made with it");
    }

    #[test]
    fn sources_stay_when_all_that_is_compiled_goes() {
        let kit = kit(&[
            "ex00-1/Cargo.toml",
            "ex00-1.json",
            "target/kit/judge",
            "twins/ex00/twin",
        ]);
        remove_all(kit.path()).expect("all can be removed");
        assert_eq!(files(kit.path()), ["ex00-1/Cargo.toml"]);
    }
}
