//! Checks that a compiler's output was written to its end.
//!
//! A file system can lose a write without telling the writer, as NFS does. The damage would then
//! show only in later steps, and look like a fault of the submission there.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// The size of the header of each member of an archive, in bytes.
const MEMBER_HEADER: u64 = 60;

/// Returns whether the regular file at `path` is as long as its headers say.
pub(super) fn is_complete(path: &Path) -> bool {
    let check = || {
        let file = File::open(path).ok()?;
        let length = file.metadata().ok()?.len();
        Some(match &read::<8>(&file, 0)? {
            b"!<arch>\n" => archive_length(&file, length)? == length,
            // Only 64-bit little-endian programs are inspected.
            [0x7f, b'E', b'L', b'F', 2, 1, ..] => elf_length(&file)? <= length,
            _ => true,
        })
    };
    check() == Some(true)
}

/// Returns the end of the last member of an `ar` archive, such as an rlib.
fn archive_length(file: &File, length: u64) -> Option<u64> {
    let mut end = 8;
    while end < length {
        let size: u64 = str::from_utf8(&read::<10>(file, end + 48)?)
            .ok()?
            .trim()
            .parse()
            .ok()?;
        end += MEMBER_HEADER + size.next_multiple_of(2);
    }
    Some(end)
}

/// Returns the end of the section headers, which linkers put last. See `elf(5)`.
fn elf_length(file: &File) -> Option<u64> {
    let half = |offset| read(file, offset).map(|bytes| u64::from(u16::from_le_bytes(bytes)));
    u64::from_le_bytes(read(file, 0x28)?).checked_add(half(0x3a)? * half(0x3c)?)
}

fn read<const N: usize>(file: &File, offset: u64) -> Option<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact_at(&mut bytes, offset).ok().map(|()| bytes)
}
