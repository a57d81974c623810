//! Durable file operations. Every change to a class directory goes through this module.

use std::fs::{File, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::Path;

use fs_err as fs;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

mod error;

pub(crate) use error::{Remedy, StorageError};

/// The start of the names of files that are being written.
pub(crate) const TEMPORARY: &str = ".moulinette-tmp";
/// The folder for files that were in the way, relative to the class directory.
const KEPT: &str = "kept";
/// The mode bits of a folder that a group shares: set-group-ID, and all rights for the group.
const SHARED_FOLDER: u32 = 0o2070;
/// The permissions of the files in a folder that a Unix group shares: read and write for the owner
/// and the group.
const SHARED_FILE: u32 = 0o660;
/// The permissions of the files in any other folder.
const PRIVATE_FILE: u32 = 0o600;

/// The version of the class directory's format. Each stored file names its version, and a file with
/// another version is refused.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Format {
    /// Version 2.
    #[default]
    #[serde(rename = "moulinette.class/2")]
    V2,
}

/// Like [`Format`], for `class.json`, which has a version of its own.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum StateFormat {
    /// Version 5. Version 4 is [migrated](crate::class::migration) when it is read.
    #[default]
    #[serde(rename = "moulinette.class/5")]
    V5,
}

/// Replaces the file at `path` atomically, and creates missing parent folders. Waits until the file
/// is on disk.
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write_and_rename(path, bytes).map_err(|error| name_unwritten_file(path, &error))
}

/// Writes a new file that nobody reads before it is [moved](move_file). Waits until the contents are
/// on disk.
pub(crate) fn write_new(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let written = open_and_append(path, bytes).and_then(|file| file.sync_all());
    written.map_err(|error| name_unwritten_file(path, &error))
}

/// Replaces the file at `path` with `source` atomically, and creates missing parent folders. The new
/// name is on disk only after [`sync_folder`].
pub(crate) fn move_file(source: &Path, path: &Path) -> io::Result<()> {
    create_folder(path.parent().unwrap_or(Path::new(".")))?;

    #[cfg(test)]
    crate::model_test::count_operation()?;
    match std::fs::rename(source, path) {
        // The folder of `path` may be a link to another disk.
        Err(error) if error.kind() == io::ErrorKind::CrossesDevices => {
            write(path, &fs::read(source)?)
        }
        result => result.map_err(|error| name_unwritten_file(path, &error)),
    }
}

/// Adds `bytes` to the end of the file at `path`, which is created if necessary. Unlike [`write()`],
/// this is not atomic, and does not wait for the disk.
pub(crate) fn append(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let appended = open_and_append(path, bytes).map(drop);
    appended.map_err(|error| name_unwritten_file(path, &error))
}

fn name_unwritten_file(path: &Path, error: &io::Error) -> io::Error {
    let message = format!("cannot write `{}`: {error}", path.display());
    io::Error::new(error.kind(), message)
}

fn open_and_append(path: &Path, bytes: &[u8]) -> io::Result<File> {
    let folder = path.parent().unwrap_or(Path::new("."));
    create_folder(folder)?;

    #[cfg(test)]
    crate::model_test::count_operation()?;
    let mut options = File::options();
    options.append(true).create(true).mode(PRIVATE_FILE);
    let mut file = options.open(path)?;
    share_file(&file, folder)?;
    file.write_all(bytes)?;
    Ok(file)
}

/// Writes a temporary file next to `path` and renames it, so that nobody ever sees half a file.
fn write_and_rename(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let folder = path.parent().unwrap_or(Path::new("."));
    create_folder(folder)?;

    let mut file = tempfile::Builder::new()
        .prefix(TEMPORARY)
        .tempfile_in(folder)?;
    share_file(file.as_file(), folder)?;
    file.write_all(bytes)?;
    file.as_file().sync_all()?;

    #[cfg(test)]
    crate::model_test::count_operation()?;
    file.persist(path)?;
    sync_folder(folder)?;
    Ok(())
}

/// Removes a file, if it exists.
pub(crate) fn remove(path: &Path) -> io::Result<()> {
    #[cfg(test)]
    crate::model_test::count_operation()?;
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

/// Copies the file `relative` of the class directory `dir` into a numbered folder below `kept/`,
/// without overwriting an earlier copy. Returns the path of the copy, relative to `dir`.
pub(crate) fn keep_copy(dir: &Path, relative: &str) -> io::Result<String> {
    let bytes = fs::read(dir.join(relative))?;
    let mut number = 1;
    loop {
        let target = format!("{KEPT}/{number}/{relative}");
        let is_taken = read(&dir.join(&target))?.is_some_and(|other| other != bytes);
        if !is_taken {
            write(&dir.join(&target), &bytes)?;
            return Ok(target);
        }
        number += 1;
    }
}

/// Reads a file. Returns `None` if the file does not exist.
pub(crate) fn read(path: &Path) -> io::Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// Reads a JSON file that has a [`Format`]. Returns `None` if the file does not exist. `remedy` is
/// the advice to show if the file is unreadable or damaged.
pub(crate) fn read_json<T: DeserializeOwned>(
    path: &Path,
    remedy: Remedy,
) -> Result<Option<T>, StorageError> {
    let bytes = match read(path) {
        Ok(Some(bytes)) => bytes,
        Ok(None) => return Ok(None),
        Err(source) => return Err(StorageError::Unreadable { source, remedy }),
    };

    parse_json(path, &bytes, remedy).map(Some)
}

/// Parses `bytes`, the contents of the JSON file at `path`. `remedy` is the advice to show if the
/// file is damaged.
pub(crate) fn parse_json<T: DeserializeOwned>(
    path: &Path,
    bytes: &[u8],
    remedy: Remedy,
) -> Result<T, StorageError> {
    let source = match serde_json::from_slice(bytes) {
        Ok(contents) => return Ok(contents),
        Err(error) => error,
    };

    // Parsing failed. Tell a file that another release of moulinette wrote from a damaged file.
    let path = path.to_owned();
    match foreign_format(bytes) {
        Some(format) => Err(StorageError::ForeignFormat { path, format }),
        None => Err(StorageError::Damaged {
            path,
            source,
            remedy,
        }),
    }
}

/// Returns the name of the file's format, if the file is well-formed JSON and does not have our
/// [`Format`].
fn foreign_format(bytes: &[u8]) -> Option<String> {
    #[derive(Deserialize)]
    struct Header {
        format: Option<String>,
    }

    let header: Header = serde_json::from_slice(bytes).ok()?;
    let Some(format) = header.format else {
        return Some("none is given".to_owned());
    };
    let is_ours = serde_json::from_value::<Format>(format.as_str().into()).is_ok();
    if is_ours { None } else { Some(format) }
}

/// Returns the digest that names or identifies `bytes` in a class directory.
pub(crate) fn digest(bytes: &[u8]) -> String {
    blake3::hash(bytes).to_hex()[..32].to_owned()
}

/// Returns the [`digest`] of the file at `path`, or `None` if the file does not exist.
pub(crate) fn digest_file(path: &Path) -> io::Result<Option<String>> {
    Ok(read(path)?.map(|bytes| digest(&bytes)))
}

/// Returns the [`digest`] of `value` as JSON, in which all keys must be strings.
pub(crate) fn digest_json(value: &impl Serialize) -> String {
    digest(&serde_json::to_vec(value).expect("all keys are strings"))
}

/// Creates `folder` and its missing ancestors, and syncs each new name to disk. If the parent is
/// shared, which means set-group-ID and writable by its group, the new folder is shared too.
pub(crate) fn create_folder(folder: &Path) -> io::Result<()> {
    if folder.is_dir() {
        return Ok(());
    }

    let parent = match folder.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => {
            create_folder(parent)?;
            parent
        }
        _ => Path::new("."),
    };
    match fs::create_dir(folder) {
        // Another process may have created it meanwhile.
        Err(_) if folder.is_dir() => {}
        Err(error) => return Err(error),
        Ok(()) if is_shared(parent) => {
            let mode = fs::metadata(folder)?.mode() | SHARED_FOLDER;
            ignore_refusal(fs::set_permissions(folder, Permissions::from_mode(mode)))?;
        }
        Ok(()) => {}
    }
    sync_folder(parent)
}

/// Lets the group read and write `file`, if the file's `folder` is shared with the group.
pub(crate) fn share_file(file: &File, folder: &Path) -> io::Result<()> {
    if !is_shared(folder) {
        return Ok(());
    }
    ignore_refusal(file.set_permissions(Permissions::from_mode(SHARED_FILE)))
}

/// Returns whether somebody has shared `folder` with its group. A umask alone never sets all bits
/// of [`SHARED_FOLDER`], so a class is private by default.
fn is_shared(folder: &Path) -> bool {
    let metadata = folder.metadata();
    metadata.is_ok_and(|it| it.mode() & SHARED_FOLDER == SHARED_FOLDER)
}

/// Ignores a refusal to change the mode of a file. Only the owner may change the mode, and some
/// network file systems allow nobody.
fn ignore_refusal(result: io::Result<()>) -> io::Result<()> {
    use io::ErrorKind::{PermissionDenied, Unsupported};

    match result {
        Err(error) if matches!(error.kind(), PermissionDenied | Unsupported) => Ok(()),
        result => result,
    }
}

/// Waits until the names in `folder` are on disk. Does nothing on a network file system that cannot
/// sync a folder.
pub(crate) fn sync_folder(folder: &Path) -> io::Result<()> {
    use io::ErrorKind::{InvalidInput, Unsupported};

    match File::open(folder)?.sync_all() {
        Err(error) if matches!(error.kind(), InvalidInput | Unsupported) => Ok(()),
        result => result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_private_unless_a_group_shares_their_folder() {
        for (folder_mode, file_mode) in [(0o700, 0o600), (0o775, 0o600), (0o2770, 0o660)] {
            let class = tempfile::tempdir().unwrap();
            fs::set_permissions(class.path(), Permissions::from_mode(folder_mode)).unwrap();

            let path = class.path().join("marks/bob/file");
            write(&path, b"").unwrap();
            assert_eq!(path.metadata().unwrap().mode() & 0o777, file_mode);
        }
    }
}
