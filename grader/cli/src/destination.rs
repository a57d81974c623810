//! Files that reports are written to. They are checked before grading, and replaced atomically.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use super::CliError;
use super::output::FileId;
use moulinette_model::advise;

/// An output file that was checked to be writable.
#[derive(Debug)]
pub(super) struct Destination {
    path: PathBuf,
    sink: Sink,
}

#[derive(Debug)]
enum Sink {
    /// A regular file at this canonical path, which is replaced atomically.
    File(PathBuf),
    /// A pipe, terminal or other special file.
    Stream(File),
}

impl Destination {
    /// Checks that `path` is writable, without changing the file. `option` is the command-line
    /// option that gave the path, which the error names.
    pub(super) fn open(path: &Path, option: &str) -> Result<Self, CliError> {
        match Sink::open(path) {
            Ok(sink) => Ok(Self {
                path: path.to_owned(),
                sink,
            }),
            Err(error) => {
                let reason = match error.kind() {
                    io::ErrorKind::NotFound => "its folder does not exist".to_owned(),
                    kind => kind.to_string(),
                };
                Err(CliError::Usage(format!(
                    "cannot write `{}`: {reason}; give another `{option}`",
                    path.display()
                )))
            }
        }
    }

    /// Returns whether saving would replace the file at `path`.
    pub(super) fn replaces(&self, path: &Path) -> bool {
        matches!(&self.sink, Sink::File(target) if resolve(path).is_ok_and(|path| path == *target))
    }

    /// Returns whether saving would replace `file`.
    pub(super) fn holds(&self, file: FileId) -> bool {
        matches!(&self.sink, Sink::File(target) if file.is_at(target))
    }

    /// Writes `text`. A regular file keeps its old contents if writing fails.
    pub(super) fn save(self, text: &str) -> Result<(), CliError> {
        let written = match self.sink {
            Sink::Stream(mut file) => file.write_all(text.as_bytes()),
            Sink::File(target) => replace_file(&target, text),
        };
        written.map_err(|error| {
            let path = self.path.display();
            CliError::Failed(format!(
                "cannot write `{path}`: {error}; \
                 give `{}` the same option to write it without grading again",
                advise!("report")
            ))
        })
    }
}

impl Sink {
    /// Opens a special file, or checks that a regular one can be created or replaced.
    fn open(path: &Path) -> io::Result<Self> {
        let target = match fs::metadata(path) {
            Ok(metadata) if metadata.is_dir() => return Err(io::ErrorKind::IsADirectory.into()),
            Ok(metadata) if !metadata.is_file() => {
                return Ok(Self::Stream(File::options().write(true).open(path)?));
            }
            Ok(_) => {
                // Opening it to append tests the permission, and leaves the contents alone.
                File::options().append(true).open(path)?;
                path.canonicalize()?
            }
            Err(_) => resolve(path)?,
        };

        // Saving will need a temporary file in the same folder.
        drop(temporary_beside(&target)?);
        Ok(Self::File(target))
    }
}

/// Writes `text` to a temporary file, and renames that to `target`.
pub(super) fn replace_file(target: &Path, text: &str) -> io::Result<()> {
    let mut file = temporary_beside(target)?;
    file.write_all(text.as_bytes())?;

    match file.persist(target) {
        Ok(_) => Ok(()),
        // A file that is bind-mounted into a container can be written but not replaced.
        Err(failure) if failure.error.kind() == io::ErrorKind::ResourceBusy => {
            fs::write(target, text)
        }
        Err(failure) => Err(failure.error),
    }
}

/// Returns the canonical path of a file that need not exist yet.
fn resolve(path: &Path) -> io::Result<PathBuf> {
    let error = match path.canonicalize() {
        Ok(canonical) => return Ok(canonical),
        Err(error) => error,
    };

    let absolute = std::path::absolute(path)?;
    match (absolute.parent(), absolute.file_name()) {
        (Some(folder), Some(name)) => Ok(folder.canonicalize()?.join(name)),
        _ => Err(error),
    }
}

/// Creates a temporary file next to `path`, with the default permissions of a new file.
fn temporary_beside(path: &Path) -> io::Result<NamedTempFile> {
    let folder = path
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    let readable = fs::Permissions::from_mode(0o666);
    tempfile::Builder::new()
        .prefix(".moulinette-")
        .permissions(readable)
        .tempfile_in(folder.unwrap_or(Path::new(".")))
}
