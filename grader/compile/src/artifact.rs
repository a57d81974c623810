//! Inspects a compiler's output, mainly to check that it was written to its end.
//!
//! A file system can lose a write without telling the writer, as NFS does. The damage would then
//! show only in later steps, and look like a fault of the submission there.

use std::fs::File;
use std::path::Path;

use object::elf::{ELFMAG, FileHeader64};
use object::read::archive::ArchiveFile;
use object::read::elf::FileHeader;
use object::{NativeEndian, ReadCache, ReadRef, archive};

/// The member of an rlib that holds the crate's metadata.
const METADATA_MEMBER: &[u8] = b"lib.rmeta";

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
    let file = ReadCache::new(File::open(rlib).ok()?);
    let mut members = ArchiveFile::parse(&file).ok()?.members().flatten();
    let metadata = members.find(|member| member.name() == METADATA_MEMBER)?;
    Some(metadata.size())
}

/// Returns whether an archive or an ELF file is as long as its headers say. A file of another
/// format counts as complete. Returns `None` if the file or one of its headers cannot be read.
fn has_declared_length(path: &Path) -> Option<bool> {
    let file = &ReadCache::new(File::open(path).ok()?);
    let magic = file.read_bytes_at(0, archive::MAGIC.len() as u64).ok()?;

    if magic == archive::MAGIC {
        // An rlib has at least its metadata.
        let last_member = ArchiveFile::parse(file).ok()?.members().last()?.ok()?;
        let (start, size) = last_member.file_range();
        // Members are padded to an even size.
        return Some(start + size.next_multiple_of(2) == file.len().ok()?);
    }

    if magic.starts_with(&ELFMAG) {
        // Linkers put the section headers last.
        let header = FileHeader64::<NativeEndian>::parse(file).ok()?;
        return Some(header.section_headers(header.endian().ok()?, file).is_ok());
    }
    Some(true)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::process::Command;

    use super::*;

    #[test]
    fn a_library_or_a_program_without_its_end_is_incomplete() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        fs::write(path("a.rs"), "pub fn main() {}").unwrap();
        for arguments in [["--crate-type=lib", "--emit=link,metadata"].as_slice(), &[]] {
            let mut rustc = Command::new("rustc");
            rustc.arg("a.rs").args(arguments).current_dir(&folder);
            assert!(rustc.status().unwrap().success());
        }

        assert!(is_complete(&path("liba.rmeta")));
        assert!(embeds_metadata(&path("liba.rlib"), &path("liba.rmeta")));
        assert!(!embeds_metadata(&path("liba.rlib"), &path("a")));

        for name in ["liba.rlib", "a"] {
            assert!(is_complete(&path(name)), "{name}");

            let whole = fs::read(path(name)).unwrap();
            for length in [0, 8, 30, 70, whole.len() / 2, whole.len() - 1] {
                fs::write(path("cut"), &whole[..length]).unwrap();
                assert!(!is_complete(&path("cut")), "{length} bytes of {name}");
            }
        }
    }
}
