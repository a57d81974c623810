//! Computes the fingerprint of an upload: a digest of all its code, including exercises that the
//! class does not grade.
//!
//! When such an exercise is added to the class, the student's upload is read again. The fingerprint
//! then shows whether the upload still has the code that it had at its recorded time.

use std::collections::BTreeSet;
use std::io::{self, Read};
use std::path::Path;

use fs_err::File;
use walkdir::{DirEntry, WalkDir};

use crate::disk::storage;
use moulinette_model::clutter;

/// The endings of source files, and of archives that may hold some.
const EXTENSIONS: [&str; 8] = ["rs", "toml", "zip", "7z", "tar", "gz", "tgz", "xz"];
/// The most files and folders that are visited in one upload.
const MAX_ENTRIES: usize = 10_000;
/// The most bytes that are read from one upload.
const MAX_BYTES: u64 = 64 << 20;

/// Returns a digest of the contents of the source files and archives in `folder`. The names and the
/// order of the files do not matter.
pub(super) fn compute(folder: &Path) -> String {
    let walk = WalkDir::new(folder).sort_by_file_name().into_iter();
    let entries = walk.filter_entry(|entry| !clutter::is_hidden_or_generated(folder, entry.path()));

    // The set sorts the digests, so that moving a file does not change the fingerprint.
    let mut digests = BTreeSet::new();
    let mut bytes_left = MAX_BYTES;
    for entry in entries.take(MAX_ENTRIES).flatten() {
        // A file that cannot be read is reported if it is ever graded.
        if may_hold_code(&entry)
            && let Ok(bytes) = read(entry.path(), bytes_left)
        {
            bytes_left -= bytes.len() as u64;
            digests.insert(storage::digest(&bytes));
        }
    }
    storage::digest(String::from_iter(digests).as_bytes())
}

fn may_hold_code(entry: &DirEntry) -> bool {
    let extension = entry.path().extension().unwrap_or_default();
    let is_known = EXTENSIONS
        .iter()
        .any(|known| extension.eq_ignore_ascii_case(known));
    entry.file_type().is_file() && is_known
}

/// Reads at most `limit` bytes from the start of a file.
fn read(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(limit).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn module_named_target_counts_and_build_folder_does_not() {
        let upload = tempfile::tempdir().unwrap();
        let add_file_in = |folder: &str| {
            let path = upload.path().join(folder);
            fs_err::create_dir_all(&path).unwrap();
            fs_err::write(path.join("code.rs"), folder).unwrap();
            compute(upload.path())
        };

        let original = add_file_in("lists/src");

        assert_eq!(add_file_in("lists/target"), original);
        assert_ne!(add_file_in("lists/src/target"), original);
    }
}
