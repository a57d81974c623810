//! Reads the folder `tests` of an exercise, where students keep tests of their own.

use std::path::Path;

use walkdir::WalkDir;

use super::LoadLimits;
use crate::file::{decode, normalize_text, read_inside};
use crate::sources::Sources;
use moulinette_model::clutter;

/// Returns the files below `tests` in the exercise's `folder`, by their path in the crate. A file
/// that cannot be read or exceeds the `limits` is among [`Sources::skipped`].
pub fn read_test_files(folder: &Path, limits: &LoadLimits) -> Sources {
    let mut sources = Sources::default();
    let Ok(folder) = folder.canonicalize() else {
        return sources;
    };

    let entries = WalkDir::new(folder.join("tests"))
        .max_depth(limits.depth)
        .sort_by_file_name()
        .into_iter()
        .filter_entry(|entry| !clutter::is_clutter(&folder, entry.path()));
    let files = entries.flatten().filter(|it| !it.file_type().is_dir());

    let mut total_bytes = 0;
    for (index, file) in files.enumerate() {
        let relative = file.path().strip_prefix(&folder).ok();
        let Some(path) = relative.and_then(Path::to_str).map(str::to_owned) else {
            continue;
        };
        if index >= limits.files || total_bytes > limits.total_bytes {
            sources.skipped.insert(path, limits.describe_excess());
            continue;
        }

        let added = read_inside(&folder, &path, limits.file_bytes).and_then(|bytes| {
            total_bytes += bytes.len() as u64;
            if path.ends_with(".rs") {
                let text = normalize_text(decode(&bytes)?);
                sources.files.insert(path.clone(), text);
            } else {
                sources.assets.insert(path.clone(), bytes);
            }
            Ok(())
        });
        if let Err(error) = added {
            sources.skipped.insert(path, error.into_message());
        }
    }
    sources
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn code_and_data_are_read_and_an_unreadable_test_is_named() {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir_all(folder.path().join("tests/data")).unwrap();
        for (path, bytes) in [
            ("tests/mine.rs", &b"// mine"[..]),
            ("tests/mine.rs~", b"// a backup"),
            ("tests/large.rs", &[b' '; 100]),
            ("tests/data/input.txt", b"1"),
        ] {
            fs::write(folder.path().join(path), bytes).unwrap();
        }
        let limits = LoadLimits {
            file_bytes: 50,
            ..LoadLimits::default()
        };

        let read = read_test_files(folder.path(), &limits);

        assert_eq!(Vec::from_iter(read.files.keys()), ["tests/mine.rs"]);
        assert_eq!(Vec::from_iter(read.assets.keys()), ["tests/data/input.txt"]);
        assert_eq!(Vec::from_iter(read.skipped.keys()), ["tests/large.rs"]);
    }
}
