//! The failures of the host that stop the loading of a submission.

use std::io;
use std::path::PathBuf;

/// A failure to load a submission that is not caused by its contents.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// The given path does not exist or cannot be listed.
    #[error(
        "cannot read the submission `{path}`: {source}; give the folder or archive that has the exercises' folders"
    )]
    Unreadable {
        /// The path of the submission.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The host failed to read a part of the submission, which therefore cannot be graded.
    #[error(
        "cannot read `{path}`: {source}; no mark is given, so check the disk and the permissions, and try again"
    )]
    Read {
        /// The file or folder.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The host failed to extract an archive, for example because the disk is full.
    #[error("cannot extract the submission: {0}; check permissions and the free space in TMPDIR")]
    Extract(#[source] io::Error),
}
