//! Finds an output of a class or a term by its address.

use std::io;
use std::path::Path;

use super::page::SIMILARITY_FOLDER;
use crate::class::folder;
use crate::disk::ledger::Ledger;
use crate::disk::storage;

/// Reads the output at the relative `path` in `dir`, which is a class or a folder of classes. Returns
/// `None` unless a ledger lists that file, so `path` may be any text.
///
/// # Errors
///
/// Fails if the folder or the file cannot be read.
pub fn read_output(dir: &Path, path: &str) -> io::Result<Option<Vec<u8>>> {
    if let Some((name, rest)) = path.split_once('/') {
        let mut folders = folder::list_classes(dir)?;
        if folder::is_class(dir) {
            folders.push(dir.join(SIMILARITY_FOLDER));
        }
        if let Some(inner) = folders.iter().find(|it| folder::name_of(it) == name) {
            return read_output(inner, rest);
        }
    }

    if !Ledger::read(dir).has(path) {
        return Ok(None);
    }
    storage::read(&dir.join(path))
}
