//! Recognises the problem packages of Kattis and DOMjudge, which adoption refuses.
//!
//! The submissions in such a package may be crates. Without the refusal, each of these crates would
//! become an exercise that lacks the package's test data.

use std::path::Path;

use fs_err as fs;

/// The files that mark a folder as a package.
const SETTINGS_FILES: [&str; 2] = ["problem.yaml", "domjudge-problem.ini"];

/// The extensions of a package in an archive. Both are zip files.
const ARCHIVE_EXTENSIONS: [&str; 2] = ["zip", "kpp"];

/// Returns whether `path` is a contest package: a folder, or an archive of a folder.
pub(super) fn is_package(path: &Path) -> bool {
    if path.is_dir() {
        let has_settings = SETTINGS_FILES.iter().any(|name| path.join(name).is_file());
        return has_settings && !path.join("Cargo.toml").exists();
    }

    let extension = path.extension().unwrap_or_default();
    if ARCHIVE_EXTENSIONS.iter().any(|known| extension == *known)
        && let Ok(file) = fs::File::open(path)
        && let Ok(archive) = zip::ZipArchive::new(file)
    {
        return archive.file_names().flatten().any(|entry| {
            let name = entry.split_once('/').map_or(&*entry, |(_, inside)| inside);
            SETTINGS_FILES.contains(&name)
        });
    }
    false
}
