//! Inspects a compiler's output, mainly to check that it was written to its end.
//!
//! A file system can lose a write without telling the writer, as NFS does. The damage would then
//! show only in later steps, and look like a fault of the submission there.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// The first bytes of an `ar` archive, such as an rlib.
const ARCHIVE_MAGIC: &[u8; 8] = b"!<arch>\n";

/// The size of the header of each member of an archive, in bytes.
const MEMBER_HEADER: u64 = 60;

/// The offset of the size field in the header of an archive's member. The field is ten characters
/// of decimal text.
const MEMBER_SIZE_OFFSET: u64 = 48;

/// The start of the header of the file `lib.rmeta` inside an rlib, which is an `ar` archive. That
/// file holds the crate's metadata.
const METADATA_MEMBER: &[u8; 10] = b"lib.rmeta/";

// The offsets of `e_shoff`, `e_shentsize` and `e_shnum` in a 64-bit ELF header. See `elf(5)`.
const SECTION_TABLE_OFFSET: u64 = 0x28;
const SECTION_HEADER_SIZE_OFFSET: u64 = 0x3a;
const SECTION_COUNT_OFFSET: u64 = 0x3c;

/// Returns whether the regular file at `path` is as long as its headers say.
pub(crate) fn is_complete(path: &Path) -> bool {
    has_declared_length(path) == Some(true)
}

/// Returns whether the library `rlib` contains all the metadata that is in the file `rmeta`. The
/// answer is `false` if that cannot be established.
pub(crate) fn embeds_metadata(rlib: &Path, rmeta: &Path) -> bool {
    match (metadata_member_size(rlib), rmeta.metadata()) {
        (Some(embedded), Ok(separate)) => embedded >= separate.len(),
        _ => false,
    }
}

/// Returns the size of the member of an rlib that holds its metadata, in bytes.
fn metadata_member_size(rlib: &Path) -> Option<u64> {
    let file = File::open(rlib).ok()?;
    let mut start = ARCHIVE_MAGIC.len() as u64;
    loop {
        let size = member_size(&file, start)?;
        if read(&file, start)? == *METADATA_MEMBER {
            return Some(size);
        }
        start += MEMBER_HEADER + size.next_multiple_of(2);
    }
}

/// Returns the size of the member of an archive whose header is at `start`, in bytes.
fn member_size(file: &File, start: u64) -> Option<u64> {
    let digits = read::<10>(file, start + MEMBER_SIZE_OFFSET)?;
    str::from_utf8(&digits).ok()?.trim().parse().ok()
}

/// Returns whether an archive or an ELF file is as long as its headers say. A file of another
/// format counts as complete. Returns `None` if the file or one of its headers cannot be read.
fn has_declared_length(path: &Path) -> Option<bool> {
    let file = File::open(path).ok()?;
    let length = file.metadata().ok()?.len();
    let magic = read::<8>(&file, 0)?;

    Some(match &magic {
        ARCHIVE_MAGIC => archive_length(&file, length)? == length,
        // Only 64-bit little-endian programs are inspected.
        [0x7f, b'E', b'L', b'F', 2, 1, ..] => elf_length(&file)? <= length,
        _ => true,
    })
}

/// Returns the byte offset at which the last member of an `ar` archive, such as an rlib, ends
/// according to the headers. `length` is the real size of the file.
fn archive_length(file: &File, length: u64) -> Option<u64> {
    let mut end = ARCHIVE_MAGIC.len() as u64;
    while end < length {
        let size = member_size(file, end)?;
        // Members are padded to an even size.
        end += MEMBER_HEADER + size.next_multiple_of(2);
    }
    Some(end)
}

/// Returns the byte offset at which the section headers of an ELF file end. Linkers put these
/// headers last.
fn elf_length(file: &File) -> Option<u64> {
    let table_start = u64::from_le_bytes(read(file, SECTION_TABLE_OFFSET)?);
    let header_size = u16::from_le_bytes(read(file, SECTION_HEADER_SIZE_OFFSET)?);
    let count = u16::from_le_bytes(read(file, SECTION_COUNT_OFFSET)?);
    table_start.checked_add(u64::from(header_size) * u64::from(count))
}

fn read<const N: usize>(file: &File, offset: u64) -> Option<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact_at(&mut bytes, offset).ok()?;
    Some(bytes)
}
