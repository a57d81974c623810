//! Reads one untrusted file, which may be a link, a named pipe, too large, not text or only a
//! pointer of Git LFS.

use std::fs::OpenOptions;
use std::io::{self, Read};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use nix::fcntl::OFlag;

use crate::windows_paths;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The first line of the pointer that git has in place of a file which is stored in Git LFS.
const LFS_POINTER_START: &[u8] = b"version https://git-lfs.github.com/spec/v1";

/// The reason why a file of an upload was not loaded.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FileError {
    /// The operating system could not read the file.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The file breaks a limit or a rule, which the message explains to the student.
    #[error(transparent)]
    Refused(Message),
}

impl FileError {
    /// Returns the error as a message for a report. The text of an I/O error is not translated.
    pub(crate) fn into_message(self) -> Message {
        match self {
            Self::Io(error) => Message::from(error.to_string()),
            Self::Refused(message) => message,
        }
    }
}

/// Reads the regular file at `path` below `folder`, which must be a canonical path. The upload is
/// untrusted, so this refuses a file of more than `limit` bytes, a special file such as a named
/// pipe, and a link that leads out of `folder`. It also refuses a pointer of Git LFS.
pub(crate) fn read_inside(folder: &Path, path: &str, limit: u64) -> Result<Vec<u8>, FileError> {
    let real_path = folder.join(path).canonicalize()?;
    if !real_path.starts_with(folder) {
        return Err(FileError::Refused(msg!("files-linked-file")));
    }

    // Without O_NONBLOCK, opening a named pipe waits for a writer.
    let flags = OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK;
    let file = OpenOptions::new()
        .read(true)
        .custom_flags(flags.bits())
        .open(real_path)?;

    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return Err(FileError::Refused(msg!("files-special-file")));
    }
    if metadata.len() > limit {
        let message = msg!("files-large-file", kib = (limit / 1024).to_string());
        return Err(FileError::Refused(message));
    }

    let mut bytes = Vec::new();
    file.take(limit).read_to_end(&mut bytes)?;
    if bytes.starts_with(LFS_POINTER_START) {
        return Err(FileError::Refused(msg!("files-lfs-pointer")));
    }
    Ok(bytes)
}

/// Returns `bytes` as text. The error names the first line that is not UTF-8.
pub(crate) fn decode(bytes: &[u8]) -> Result<&str, FileError> {
    str::from_utf8(bytes).map_err(|error| {
        let valid = &bytes[..error.valid_up_to()];
        let line = valid.split(|byte| *byte == b'\n').count();
        FileError::Refused(msg!("files-encoding", line = line.to_string()))
    })
}

/// Returns the `bytes` of a manifest as text. A stray byte, as in an author's name, does no harm. Fails
/// for UTF-16, whose syntax errors would hide the cause.
pub(crate) fn decode_manifest(bytes: &[u8]) -> Result<String, FileError> {
    if bytes.contains(&0) {
        return Err(FileError::Refused(msg!("files-encoding", line = "1")));
    }
    Ok(String::from_utf8_lossy(bytes).into_owned())
}

/// Like [`normalize_text`], and also converts the Windows paths with which `code` names other files.
pub(crate) fn normalize_code(code: &str) -> String {
    windows_paths::convert(normalize_text(code))
}

/// Removes the byte order mark, and converts Windows line endings.
pub(crate) fn normalize_text(text: &str) -> String {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n")
}
