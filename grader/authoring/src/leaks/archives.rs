//! Visits a file and, if it is an archive, its members at any depth.
//!
//! A format is recognised by the file's contents, never by its name.

use std::io::{Cursor, Read};

use flate2::read::MultiGzDecoder;
use zip::result::ZipError;

/// The largest number of archives and compressed streams that may enclose a file.
const MAX_DEPTH: usize = 8;
/// The largest number of bytes that are unpacked from one published file.
const MAX_BYTES: u64 = 128 << 20;

/// The first bytes of the compressed formats that cannot be read, with their names.
const OTHER_FORMATS: [(&[u8], &str); 5] = [
    (b"\xfd7zXZ\0", "xz"),
    (b"\x28\xb5\x2f\xfd", "Zstandard"),
    (b"\x04\x22\x4d\x18", "LZ4"),
    (b"7z\xbc\xaf\x27\x1c", "7z"),
    (b"Rar!\x1a\x07", "RAR"),
];

/// The reason why an archive was not searched to its end.
#[derive(Debug, thiserror::Error)]
pub(super) enum Unsearchable {
    #[error("it has data in the {0} format")]
    Format(&'static str),
    #[error("it has a member that is encrypted, or compressed in an unusual way")]
    Member,
    #[error("it has archives more than {MAX_DEPTH} levels deep")]
    TooDeep,
    #[error("it unpacks to more than {} MiB", MAX_BYTES >> 20)]
    TooLarge,
}

enum Format {
    Gzip,
    Tar,
    Zip,
    /// A compressed format that cannot be read, with its name.
    Other(&'static str),
}

impl Format {
    /// Recognises an archive or a compressed stream by its magic bytes. Returns `None` for any
    /// other file.
    fn detect(bytes: &[u8]) -> Option<Self> {
        match bytes {
            [0x1f, 0x8b, ..] => Some(Self::Gzip),
            [b'P', b'K', 3, 4, ..] => Some(Self::Zip),
            _ if bytes.get(257..262) == Some(b"ustar") => Some(Self::Tar),
            // The fourth byte is the block size.
            [b'B', b'Z', b'h', _, rest @ ..] if rest.starts_with(b"1AY&SY") => {
                Some(Self::Other("bzip2"))
            }
            _ => OTHER_FORMATS
                .into_iter()
                .find(|(start, _)| bytes.starts_with(start))
                .map(|(_, name)| Self::Other(name)),
        }
    }
}

/// Returns whether `bytes` are an archive or a compressed stream.
pub(super) fn is_archive(bytes: &[u8]) -> bool {
    Format::detect(bytes).is_some()
}

/// Calls `visit(path, contents)` for each member of the file `bytes`, at any depth. The last call
/// is for the file itself, with an empty path.
///
/// A damaged archive is no error, since it may well be the input of a test. It is read as far as
/// possible.
pub(super) fn walk(bytes: &[u8], visit: &mut dyn FnMut(&str, &[u8])) -> Result<(), Unsearchable> {
    let mut walk = Walk {
        visit,
        remaining_bytes: MAX_BYTES,
    };
    walk.visit_file("", bytes, 0)
}

/// The state of one [`walk`].
struct Walk<'a> {
    visit: &'a mut dyn FnMut(&str, &[u8]),
    /// The number of bytes that may still be unpacked.
    remaining_bytes: u64,
}

impl Walk<'_> {
    /// Visits the members of a file, and then the file itself. `depth` is the number of archives
    /// that enclose the file.
    fn visit_file(&mut self, path: &str, bytes: &[u8], depth: usize) -> Result<(), Unsearchable> {
        match Format::detect(bytes) {
            None => {}
            Some(_) if depth == MAX_DEPTH => return Err(Unsearchable::TooDeep),
            Some(Format::Other(name)) => return Err(Unsearchable::Format(name)),
            Some(Format::Gzip) => self.visit_member(path, MultiGzDecoder::new(bytes), depth)?,
            Some(Format::Tar) => self.visit_tar(path, bytes, depth)?,
            Some(Format::Zip) => self.visit_zip(path, bytes, depth)?,
        }
        (self.visit)(path, bytes);
        Ok(())
    }

    /// Unpacks one member from `reader`, and visits it. `depth` is the depth of the member's
    /// archive.
    fn visit_member(
        &mut self,
        path: &str,
        reader: impl Read,
        depth: usize,
    ) -> Result<(), Unsearchable> {
        let mut bytes = Vec::new();
        // After an error, `bytes` has the part before the damage.
        let _ = reader
            .take(self.remaining_bytes + 1)
            .read_to_end(&mut bytes);

        let remaining = self.remaining_bytes.checked_sub(bytes.len() as u64);
        self.remaining_bytes = remaining.ok_or(Unsearchable::TooLarge)?;
        self.visit_file(path, &bytes, depth + 1)
    }

    fn visit_tar(&mut self, path: &str, bytes: &[u8], depth: usize) -> Result<(), Unsearchable> {
        let mut archive = tar::Archive::new(bytes);
        let Ok(entries) = archive.entries() else {
            return Ok(());
        };
        for entry in entries.map_while(Result::ok) {
            let inner = join(path, &entry.path_bytes());
            self.visit_member(&inner, entry, depth)?;
        }
        Ok(())
    }

    fn visit_zip(&mut self, path: &str, bytes: &[u8], depth: usize) -> Result<(), Unsearchable> {
        let Ok(mut archive) = zip::ZipArchive::new(Cursor::new(bytes)) else {
            return Ok(());
        };
        for index in 0..archive.len() {
            match archive.by_index(index) {
                Ok(entry) => {
                    let inner = join(path, entry.name_raw());
                    self.visit_member(&inner, entry, depth)?;
                }
                Err(ZipError::InvalidArchive(_) | ZipError::Io(_)) => {}
                Err(_) => return Err(Unsearchable::Member),
            }
        }
        Ok(())
    }
}

/// Returns the path of the member `name` inside the archive at `path`.
fn join(path: &str, name: &[u8]) -> String {
    let name = String::from_utf8_lossy(name);
    if path.is_empty() {
        name.into_owned()
    } else {
        format!("{path}/{name}")
    }
}
