//! Files that reports are written to. They are checked before grading, and replaced atomically.

use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use super::CliError;
use super::output::FileId;
use moulinette_model::advise;
use moulinette_score::scorecard::{Audience, Scorecard};

/// The readers of a file that is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Readers {
    /// Whoever the umask admits.
    Anybody,
    /// Only the file's owner.
    Owner,
}

impl Readers {
    /// Returns who may read a report of `card`. An instructor's has the seed and secret messages.
    pub(super) fn of(card: &Scorecard) -> Self {
        match card.audience {
            Audience::Instructor => Self::Owner,
            Audience::Student => Self::Anybody,
        }
    }

    fn permissions(self) -> fs::Permissions {
        match self {
            Self::Anybody => fs::Permissions::from_mode(0o666),
            Self::Owner => fs::Permissions::from_mode(0o600),
        }
    }
}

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
    pub(super) fn save(self, text: &str, readers: Readers) -> Result<(), CliError> {
        let written = match self.sink {
            Sink::Stream(mut file) => file.write_all(text.as_bytes()),
            Sink::File(target) => replace_file(&target, text, readers),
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
        drop(temporary_beside(&target, Readers::Owner)?);
        Ok(Self::File(target))
    }
}

/// Writes `text` to a temporary file, and renames that to `target`.
pub(super) fn replace_file(target: &Path, text: &str, readers: Readers) -> io::Result<()> {
    let mut file = temporary_beside(target, readers)?;
    file.write_all(text.as_bytes())?;

    match file.persist(target) {
        Ok(_) => Ok(()),
        // A file that is bind-mounted into a container can be written but not replaced.
        Err(failure) if failure.error.kind() == io::ErrorKind::ResourceBusy => {
            if readers == Readers::Owner {
                fs::set_permissions(target, readers.permissions())?;
            }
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

/// Creates a temporary file next to `path`, which `readers` may read.
fn temporary_beside(path: &Path, readers: Readers) -> io::Result<NamedTempFile> {
    let folder = path
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    tempfile::Builder::new()
        .prefix(".moulinette-")
        .permissions(readers.permissions())
        .tempfile_in(folder.unwrap_or(Path::new(".")))
}
