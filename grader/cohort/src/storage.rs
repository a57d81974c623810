//! Durable file operations. Every change to a class directory goes through this module.

use std::io::{self, Write};
use std::path::Path;

use fs_err as fs;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::CohortError;

/// The start of the names of files that are being written.
pub(super) const TEMPORARY: &str = ".moulinette-tmp";
/// The folder for files that were in the way, relative to the class directory.
const KEPT: &str = "kept";

/// The version of the class directory's format. Each stored file has it, and readers refuse others.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Format {
    /// Version 2.
    #[default]
    #[serde(rename = "moulinette.class/2")]
    V2,
}

/// Replaces a file atomically, creating its folders. It is on disk when this returns.
pub(super) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace(path, bytes, true)
}

/// Like [`write()`], but waits for the disk only if `is_synced`.
pub(super) fn replace(path: &Path, bytes: &[u8], is_synced: bool) -> io::Result<()> {
    let write = || {
        let folder = path.parent().unwrap_or(Path::new("."));
        create_folder(folder)?;
        let mut file = tempfile::Builder::new()
            .prefix(TEMPORARY)
            .tempfile_in(folder)?;
        file.write_all(bytes)?;
        if is_synced {
            file.as_file().sync_all()?;
        }
        #[cfg(test)]
        super::model_test::count_operation()?;
        file.persist(path)?;
        if is_synced {
            sync_folder(folder)
        } else {
            Ok(())
        }
    };
    write().map_err(|error| {
        io::Error::new(
            error.kind(),
            format!("cannot write `{}`: {error}", path.display()),
        )
    })
}

/// Removes a file, if it exists.
pub(super) fn remove(path: &Path) -> io::Result<()> {
    #[cfg(test)]
    super::model_test::count_operation()?;
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

/// Copies the file `relative` of the class in `dir` to a free place below `kept/`, which it returns.
pub(super) fn keep_copy(dir: &Path, relative: &str) -> io::Result<String> {
    let bytes = fs::read(dir.join(relative))?;
    let mut number = 1;
    loop {
        let target = format!("{KEPT}/{number}/{relative}");
        match read(&dir.join(&target))? {
            Some(other) if other != bytes => number += 1,
            _ => return write(&dir.join(&target), &bytes).map(|()| target),
        }
    }
}

/// Reads a file. Only a file that does not exist gives `None`.
pub(super) fn read(path: &Path) -> io::Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        bytes => bytes.map(Some),
    }
}

/// Reads a JSON file that has a [`Format`]. `remedy` says what to do if it is damaged.
pub(super) fn read_json<T: DeserializeOwned>(
    path: &Path,
    remedy: &str,
) -> Result<Option<T>, CohortError> {
    #[derive(Deserialize)]
    struct Header {
        format: Option<String>,
    }

    let Some(bytes) =
        read(path).map_err(|error| CohortError::Stored(format!("{error}; {remedy}")))?
    else {
        return Ok(None);
    };
    serde_json::from_slice(&bytes).map(Some).map_err(|error| {
        let is_ours = |format: &str| serde_json::from_value::<Format>(format.into()).is_ok();
        let problem = match serde_json::from_slice(&bytes) {
            Ok(Header { format }) if !format.as_deref().is_some_and(is_ours) => format!(
                "has a format that this version cannot read ({}); use the version of moulinette that wrote it",
                format.as_deref().unwrap_or("none is given")
            ),
            _ => format!("is damaged ({error}); {remedy}"),
        };
        CohortError::Stored(format!("`{}` {problem}", path.display()))
    })
}

/// Returns the digest that names or identifies `bytes` in a class directory.
pub(super) fn digest(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_hex()[..32].to_owned()
}

fn create_folder(folder: &Path) -> io::Result<()> {
    if folder.is_dir() {
        return Ok(());
    }
    let parent = folder
        .parent()
        .filter(|parent| !parent.as_os_str().is_empty());
    parent.map_or(Ok(()), create_folder)?;
    fs::create_dir_all(folder)?;
    sync_folder(parent.unwrap_or(Path::new(".")))
}

/// Makes new names durable. Some network file systems cannot sync a folder.
fn sync_folder(folder: &Path) -> io::Result<()> {
    match std::fs::File::open(folder)?.sync_all() {
        Err(error)
            if matches!(
                error.kind(),
                io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported
            ) =>
        {
            Ok(())
        }
        result => result,
    }
}
