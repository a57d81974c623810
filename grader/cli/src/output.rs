//! Writes to standard output, standard error and report files.

use std::fs::{self, File};
use std::io::{self, IsTerminal, Write};
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use super::{CliError, Color, Common};
use moulinette_report::sanitize;

/// Prints `text` to standard output. A closed pipe, as with `| head`, is not an error.
pub(super) fn print(text: &str) -> Result<(), CliError> {
    let mut out = io::stdout().lock();
    let newline = if text.ends_with('\n') { "" } else { "\n" };
    match write!(out, "{text}{newline}").and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(CliError::Failed(format!(
            "cannot write to standard output: {error}"
        ))),
        _ => Ok(()),
    }
}

/// Prints an error message to standard error, ignoring write failures.
pub(super) fn complain(message: &str) {
    let mut err = io::stderr().lock();
    // Course diagnostics already start with "error".
    let prefix = if message.starts_with("error") {
        ""
    } else {
        "error: "
    };
    let _ = writeln!(err, "{prefix}{}", sanitize(message.trim_end()));
}

/// Prints a warning to standard error, unless `--quiet` is set.
pub(super) fn warn(message: &str, common: &Common) {
    if !common.quiet {
        let mut err = io::stderr().lock();
        let _ = writeln!(err, "warning: {}", sanitize(message.trim_end()));
    }
}

/// Prints a note to standard error, even with `--quiet`.
pub(super) fn note(message: &str) {
    let _ = writeln!(
        io::stderr().lock(),
        "note: {}",
        sanitize(message.trim_end())
    );
}

/// Prints a line of progress to standard error, ignoring write failures.
pub(super) fn progress(message: &str) {
    let _ = writeln!(io::stderr().lock(), "{}", sanitize(message));
}

/// Returns whether to use colours on standard output.
pub(super) fn colours(common: &Common) -> bool {
    match common.color {
        Color::Always => true,
        Color::Never => false,
        Color::Auto => {
            io::stdout().is_terminal()
                && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
        }
    }
}

/// Returns the width of the terminal on standard output, or else the value of `COLUMNS`.
pub(super) fn width() -> Option<usize> {
    match terminal_size::terminal_size_of(io::stdout()) {
        Some((width, _)) => Some(width.0.into()),
        None => std::env::var("COLUMNS").ok()?.parse().ok(),
    }
}

/// Returns whether standard output and standard error go to the same terminal, pipe or file.
pub(super) fn streams_are_merged() -> bool {
    let id = |stream: BorrowedFd<'_>| {
        let metadata = File::from(stream.try_clone_to_owned().ok()?).metadata();
        metadata.ok().map(FileId::from)
    };
    id(io::stdout().as_fd()) == id(io::stderr().as_fd())
}

/// The identity of a file, whichever path, link or mount leads to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct FileId(u64, u64);

impl From<fs::Metadata> for FileId {
    fn from(metadata: fs::Metadata) -> Self {
        Self(metadata.dev(), metadata.ino())
    }
}

impl FileId {
    /// Returns whether `path` leads to this file.
    pub(super) fn is_at(self, path: &Path) -> bool {
        fs::metadata(path).is_ok_and(|metadata| Self::from(metadata) == self)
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
    /// A regular file, replaced atomically. The path is canonical.
    File(PathBuf),
    /// A pipe, terminal or other special file.
    Stream(File),
}

impl Destination {
    /// Checks that `path` is writable without changing it. `option` is named in the error.
    pub(super) fn open(path: &Path, option: &str) -> Result<Self, CliError> {
        let refused = |error: io::Error| {
            let (path, reason) = (path.display(), error.kind().to_string());
            let reason = match error.kind() {
                io::ErrorKind::NotFound => "its folder does not exist",
                _ => &reason,
            };
            CliError::Usage(format!(
                "cannot write `{path}`: {reason}; give another `{option}`"
            ))
        };
        let sink = match fs::metadata(path) {
            Ok(known) if known.is_dir() => return Err(refused(io::ErrorKind::IsADirectory.into())),
            Ok(known) if !known.is_file() => {
                Sink::Stream(File::options().write(true).open(path).map_err(refused)?)
            }
            Ok(_) => {
                File::options().append(true).open(path).map_err(refused)?;
                Sink::File(path.canonicalize().map_err(refused)?)
            }
            Err(_) => Sink::File(resolve(path).map_err(refused)?),
        };
        if let Sink::File(target) = &sink {
            drop(temporary_beside(target).map_err(refused)?);
        }
        Ok(Self {
            path: path.to_owned(),
            sink,
        })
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
        let path = self.path;
        let failed = |error: io::Error| {
            let path = path.display();
            CliError::Failed(format!(
                "cannot write `{path}`: {error}; `moulinette report` can write it again without grading"
            ))
        };
        match self.sink {
            Sink::Stream(mut file) => file.write_all(text.as_bytes()).map_err(failed),
            Sink::File(target) => {
                let mut file = temporary_beside(&target).map_err(failed)?;
                file.write_all(text.as_bytes()).map_err(failed)?;
                match file.persist(&target) {
                    // A file that is bind-mounted into a container can be written but not replaced.
                    Err(error) if error.error.kind() == io::ErrorKind::ResourceBusy => {
                        fs::write(&target, text).map_err(failed)
                    }
                    moved => moved.map(drop).map_err(|error| failed(error.error)),
                }
            }
        }
    }
}

/// Returns the canonical path of a file that need not exist yet.
fn resolve(path: &Path) -> io::Result<PathBuf> {
    path.canonicalize().or_else(|error| {
        let path = std::path::absolute(path)?;
        let (folder, name) = path.parent().zip(path.file_name()).ok_or(error)?;
        Ok(folder.canonicalize()?.join(name))
    })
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
