//! Writes to standard output and standard error.

use std::env;
use std::fs::{self, File};
use std::io::{self, IsTerminal, Write};
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::{LazyLock, Mutex, MutexGuard, PoisonError};

use indicatif::MultiProgress;

use super::{CliError, Common};
use moulinette_model::locale::tr;
use moulinette_report::sanitize;

/// The lines of progress that are redrawn at the bottom of the terminal on standard error.
pub(super) static LIVE_LINES: LazyLock<MultiProgress> = LazyLock::new(MultiProgress::new);

/// The lines that were [deferred](defer), or `None` if lines are printed at once.
static DEFERRED: Mutex<Option<Vec<Deferred>>> = Mutex::new(None);

/// A line that is printed only if the run turns out to have news.
enum Deferred {
    Output(String),
    Progress(String),
}

/// Keeps back the output and the progress from now on. Unless [`release`] follows, they are never
/// printed. Warnings and errors are printed at once.
pub(super) fn defer() {
    *lock_deferred() = Some(Vec::new());
}

/// Prints the lines that were [deferred](defer), and all later lines at once.
pub(super) fn release() -> Result<(), CliError> {
    let lines = lock_deferred().take();
    for line in lines.unwrap_or_default() {
        match line {
            Deferred::Output(text) => print(&text)?,
            Deferred::Progress(text) => progress(&text),
        }
    }
    Ok(())
}

fn lock_deferred() -> MutexGuard<'static, Option<Vec<Deferred>>> {
    DEFERRED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Prints `text` to standard output. A closed pipe, as with `| head`, is not an error.
pub(super) fn print(text: &str) -> Result<(), CliError> {
    if let Some(lines) = lock_deferred().as_mut() {
        lines.push(Deferred::Output(text.to_owned()));
        return Ok(());
    }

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
    print_to_stderr(&tr!("stderr-error", text = sanitize(message.trim_end())));
}

/// Prints a warning to standard error, unless `--quiet` is set.
pub(super) fn warn(message: &str, common: &Common) {
    if !common.quiet {
        print_to_stderr(&tr!("stderr-warning", text = sanitize(message.trim_end())));
    }
}

/// Prints a note to standard error, even with `--quiet`.
pub(super) fn note(message: &str) {
    print_to_stderr(&tr!("stderr-note", text = sanitize(message.trim_end())));
}

fn print_to_stderr(line: &str) {
    let _ = writeln!(io::stderr().lock(), "{line}");
}

/// Prints a line of progress to standard error, above any live line. Ignores write failures.
pub(super) fn progress(message: &str) {
    if let Some(lines) = lock_deferred().as_mut() {
        lines.push(Deferred::Progress(message.to_owned()));
        return;
    }
    let _ = LIVE_LINES.suspend(|| writeln!(io::stderr().lock(), "{}", sanitize(message)));
}

/// Returns whether to use colours on standard output. A terminal gets colours, unless `NO_COLOR` is
/// set. A pipe or a file gets colours only if `CLICOLOR_FORCE` is set.
pub(super) fn colours() -> bool {
    let is_set = |name| env::var_os(name).is_some_and(|value| !value.is_empty());
    if is_set("NO_COLOR") {
        return false;
    }
    is_set("CLICOLOR_FORCE") || io::stdout().is_terminal()
}

/// Returns the width of standard output in columns. If it is no terminal, the variable `COLUMNS`
/// gives the width.
pub(super) fn width() -> Option<usize> {
    match terminal_size::terminal_size_of(io::stdout()) {
        Some((width, _)) => Some(width.0.into()),
        None => env::var("COLUMNS").ok()?.parse().ok(),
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

/// The identity of a file, whichever path, link or mount leads to the file: its device number and
/// inode number.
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
