//! Helps `adopt` and `repository` to update the files that they wrote earlier.
//!
//! Both record a digest of each file that they write. A file that still has its digest was not
//! edited, so it can be replaced or removed.

use std::io;
use std::path::{Component, Path};

/// The length of a digest, in hexadecimal digits.
const DIGEST_DIGITS: usize = 32;

/// Returns the digest of a file's contents. Line endings do not affect the digest, because git may
/// convert between `\n` and `\r\n`.
pub(crate) fn digest(bytes: &[u8]) -> String {
    let mut hasher = blake3::Hasher::new();
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        match line.strip_suffix(b"\r\n") {
            Some(text) => hasher.update(text).update(b"\n"),
            None => hasher.update(line),
        };
    }
    hasher.finalize().to_hex()[..DIGEST_DIGITS].to_owned()
}

/// Returns whether the relative `path` stays inside its base folder: the path is not absolute, and
/// has no `..`.
pub(crate) fn is_inside(path: &str) -> bool {
    let mut components = Path::new(path).components();
    components.all(|component| matches!(component, Component::Normal(_)))
}

/// Writes the file `path` below `root`, and creates its folder.
pub(crate) fn write(root: &Path, path: &str, bytes: &[u8]) -> io::Result<()> {
    let file = root.join(path);
    fs_err::create_dir_all(file.parent().unwrap_or(root))?;
    fs_err::write(file, bytes)
}

/// Removes the file `path` below `root`, and then each of its parent folders that has become empty.
pub(crate) fn remove(root: &Path, path: &str) -> io::Result<()> {
    fs_err::remove_file(root.join(path))?;

    for folder in Path::new(path).ancestors().skip(1) {
        let is_root = folder.as_os_str().is_empty();
        if is_root || fs_err::remove_dir(root.join(folder)).is_err() {
            break;
        }
    }
    Ok(())
}
