//! The limits on the size of one upload's archives.

use std::path::Path;

use super::ArchiveError;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The most characters of a file's name that an error quotes.
const MAX_NAME_CHARS: usize = 200;

/// The remaining size limits for extracting archives. All archives of one upload, nested or not,
/// share these limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    /// The number of files and directories that may still be created.
    pub files: u64,
    /// The number of bytes that may still be written.
    pub written_bytes: u64,
    /// The number of archive entries that may still be examined. Skipped entries, such as the
    /// contents of `target/`, do not count.
    pub entries: u64,
    /// The number of bytes that may still be read. The archive files count, and so does the
    /// decompressed stream of a tar or 7z archive. This is the only limit on build output.
    pub read_bytes: u64,
}

impl Default for Budget {
    /// Returns the size limits for one student's upload.
    fn default() -> Self {
        Self {
            files: 20_000,
            written_bytes: 256 << 20,
            entries: 200_000,
            read_bytes: 32 << 30,
        }
    }
}

/// One of the limits of a [`Budget`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Limit {
    /// [`Budget::files`].
    Files,
    /// [`Budget::written_bytes`].
    WrittenBytes,
    /// [`Budget::entries`].
    Entries,
    /// [`Budget::read_bytes`].
    ReadBytes,
}

impl Budget {
    /// The limits for a whole class in an archive that cannot be extracted one upload at a time.
    pub const CLASS: Self = Self {
        files: 2_000_000,
        written_bytes: 16 << 30,
        entries: 20_000_000,
        read_bytes: 1 << 40,
    };

    /// Subtracts `amount` from what remains of `limit`.
    ///
    /// # Errors
    ///
    /// Fails if too little remains. The error names `file`.
    pub fn spend(&mut self, limit: Limit, amount: u64, file: &Path) -> Result<(), ArchiveError> {
        let remaining = self.remaining(limit);
        *remaining = remaining.checked_sub(amount).ok_or_else(|| {
            let file = file
                .to_string_lossy()
                .chars()
                .take(MAX_NAME_CHARS)
                .collect();
            ArchiveError::TooLarge { limit, file }
        })?;
        Ok(())
    }

    fn remaining(&mut self, limit: Limit) -> &mut u64 {
        match limit {
            Limit::Files => &mut self.files,
            Limit::WrittenBytes => &mut self.written_bytes,
            Limit::Entries => &mut self.entries,
            Limit::ReadBytes => &mut self.read_bytes,
        }
    }
}

impl Limit {
    /// Returns this limit of the full `budget` with its unit, such as `256 MiB`.
    pub fn describe(self, mut budget: Budget) -> Message {
        let value = *budget.remaining(self);
        match self {
            Self::Files => msg!("archive-limit-files", count = value.to_string()),
            Self::Entries => msg!("archive-limit-entries", count = value.to_string()),
            Self::WrittenBytes => msg!("archive-limit-bytes", mib = (value >> 20).to_string()),
            Self::ReadBytes => msg!("archive-limit-read", gib = (value >> 30).to_string()),
        }
    }

    /// Says that an upload exceeds this limit with `file`.
    pub(super) fn describe_excess(self, file: &str) -> Message {
        let limit = self.describe(Budget::default());
        msg!("archive-over-limit", file = file, limit = limit)
    }
}
