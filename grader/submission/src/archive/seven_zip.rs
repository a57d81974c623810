//! Extracts a 7z archive.

use std::io::{self, Read, Seek};
use std::path::PathBuf;

use nix::libc::{S_IFMT, S_IFREG};
use sevenz_rust2::{ArchiveEntry, ArchiveReader, Password};

use super::{ArchiveError, Extractor, Limit, MAX_MEMORY_KIB, damaged};

/// The attribute of an entry whose upper 16 bits are a Unix mode.
const HAS_UNIX_MODE: u32 = 0x8000;

impl Extractor<'_> {
    pub(super) fn extract_seven_zip(
        &mut self,
        reader: impl Read + Seek,
    ) -> Result<(), ArchiveError> {
        let memory_kib = MAX_MEMORY_KIB as usize;
        let mut archive =
            ArchiveReader::new_with_memory_limit(reader, Password::empty(), memory_kib)
                .map_err(damaged)?;

        // Further threads would each decompress a part into memory.
        archive.set_thread_count(1);

        // The callback can return only the library's errors.
        let mut result = Ok(());
        let extract_entry = |entry: &ArchiveEntry, content: &mut dyn Read| {
            if result.is_ok() {
                result = self.extract_seven_zip_entry(entry, content);
            }
            Ok(result.is_ok())
        };
        let outcome = archive.for_each_entries(extract_entry);
        result.and(outcome.map_err(damaged))
    }

    fn extract_seven_zip_entry(
        &mut self,
        entry: &ArchiveEntry,
        content: &mut dyn Read,
    ) -> Result<(), ArchiveError> {
        let name = PathBuf::from(entry.name.replace('\\', "/"));
        self.count_entry(&name)?;
        self.budget.spend(Limit::ReadBytes, entry.size, &name)?;

        if !entry.is_directory {
            let attributes = entry.windows_attributes;
            let is_special =
                attributes & HAS_UNIX_MODE != 0 && (attributes >> 16) & S_IFMT != S_IFREG;
            self.write(&name, !is_special, content)?;
        }

        // The next entry may continue the same stream, so a skipped entry must be read too.
        io::copy(content, &mut io::sink()).map_err(damaged)?;
        Ok(())
    }
}
