//! Recognises archives by their contents and their names.

use std::io::{self, BufRead, BufReader, Read};
use std::path::Path;

use flate2::bufread::GzDecoder;
use fs_err::File;

/// The extensions of archives. `.tar.gz` comes before `.gz`, so that the longer extension is found
/// first.
const EXTENSIONS: [&str; 24] = [
    ".zip",
    ".tar.gz",
    ".tgz",
    ".tar",
    ".gz",
    ".rar",
    ".7z",
    ".tar.xz",
    ".tar.bz2",
    ".tar.zst",
    ".txz",
    ".tbz",
    ".tbz2",
    ".tzst",
    ".xz",
    ".bz2",
    ".zst",
    ".zipx",
    ".bundle",
    ".dmg",
    ".iso",
    ".sitx",
    ".tar.lzma",
    ".lzma",
];

/// The first bytes of the containers that are not supported, each with its name.
const OTHER_FORMATS: [(&[u8], &str); 9] = [
    (b"Rar!\x1a\x07", "rar"),
    (b"BZh", "bzip2"),
    (b"\x28\xb5\x2f\xfd", "zstd"),
    (b"\x04\x22\x4d\x18", "lz4"),
    (b"LZIP\x01", "lzip"),
    (b"\x1f\x9d", "compress"),
    (b"MSCF\0", "cab"),
    (b"# v2 git bundle", "git bundle"),
    (b"# v3 git bundle", "git bundle"),
];

/// The starts of the name of the first entry in a zip that is a document: OpenDocument and EPUB,
/// Microsoft Office, Apple's iWork, or a Java archive.
const DOCUMENT_ENTRIES: [&str; 5] = [
    "mimetype",
    "[Content_Types].xml",
    "_rels/",
    "Index/Document",
    "META-INF/",
];
/// The folders of Microsoft Office's documents, with whose XML files some programs start the zip.
const OFFICE_FOLDERS: [&str; 4] = ["docProps/", "ppt/", "word/", "xl/"];

/// The offsets of the name's length and of the name in the header of a zip's entry.
const ZIP_NAME_LENGTH: usize = 26;
const ZIP_NAME: usize = 30;
/// The end of the magic number in a tar header.
const TAR_MAGIC_END: usize = 262;

/// The format of a container.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Zip,
    SevenZip,
    Tar,
    TarGz,
    TarXz,
    /// A container that is not supported.
    Other(&'static str),
    /// A zip that is a document, and holds no work.
    Document,
}

impl Format {
    /// Recognises a format by the magic number in the `start` of a file.
    pub(super) fn detect(start: &[u8]) -> Option<Self> {
        match start {
            [b'P', b'K', 3, 4, ..] if is_document(start) => Some(Self::Document),
            [b'P', b'K', 3, 4, ..] | [b'P', b'K', 5, 6, ..] | [b'P', b'K', 7, 8, ..] => {
                Some(Self::Zip)
            }
            [b'7', b'z', 0xbc, 0xaf, 0x27, 0x1c, ..] => Some(Self::SevenZip),
            [0x1f, 0x8b, ..] => Some(Self::TarGz),
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Some(Self::TarXz),
            _ if is_tar(start) => Some(Self::Tar),
            _ => {
                let mut formats = OTHER_FORMATS.into_iter();
                let (_, name) = formats.find(|(magic, _)| start.starts_with(magic))?;
                Some(Self::Other(name))
            }
        }
    }
}

/// Returns whether the regular file at `path` is an archive, supported or not. See
/// [`starts_like_archive`].
pub fn is_archive(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let Ok(file) = File::open(path) else {
        return starts_like_archive(&name, &[]);
    };
    starts_like_archive(&name, BufReader::new(file).fill_buf().unwrap_or_default())
}

/// Returns whether the file `name`, whose first bytes are `start`, is an archive.
///
/// The contents decide. A file of no known format counts if it has the name of an archive, so that
/// a damaged archive is reported instead of overlooked.
pub fn starts_like_archive(name: &str, start: &[u8]) -> bool {
    let has_name_of_archive = strip_archive_extension(name).is_some();
    match Format::detect(start) {
        Some(Format::Document) => false,
        // Many programs compress their documents with gzip.
        Some(Format::TarGz) => has_name_of_archive || !may_be_gzip_without_tar(start),
        Some(_) => true,
        None => has_name_of_archive,
    }
}

/// Returns `name` without its archive extension, or `None` if it has none.
pub fn strip_archive_extension(name: &str) -> Option<&str> {
    let lowercase = name.to_ascii_lowercase();
    let extension = EXTENSIONS
        .iter()
        .find(|extension| lowercase.ends_with(*extension))?;
    Some(&name[..name.len() - extension.len()])
}

/// Reads as many bytes of `stream` as [`is_tar`] needs, or all if there are fewer.
pub(super) fn read_tar_start(stream: impl Read) -> io::Result<Vec<u8>> {
    let mut start = Vec::new();
    stream.take(TAR_MAGIC_END as u64).read_to_end(&mut start)?;
    Ok(start)
}

pub(super) fn is_tar(start: &[u8]) -> bool {
    start
        .get(..TAR_MAGIC_END)
        .is_some_and(|header| header.ends_with(b"ustar"))
}

/// Returns whether the gzip file that begins with `start` is intact there, and has no tar header.
fn may_be_gzip_without_tar(start: &[u8]) -> bool {
    read_tar_start(GzDecoder::new(start)).is_ok_and(|header| !is_tar(&header))
}

/// Returns whether the zip that begins with `start` is a document.
fn is_document(start: &[u8]) -> bool {
    let Some(&[low, high]) = start.get(ZIP_NAME_LENGTH..ZIP_NAME_LENGTH + 2) else {
        return false;
    };
    let length = usize::from(u16::from_le_bytes([low, high]));
    let name = String::from_utf8_lossy(start.get(ZIP_NAME..ZIP_NAME + length).unwrap_or_default());

    let starts_with_any = |starts: &[&str]| starts.iter().any(|it| name.starts_with(it));
    let is_xml = name.ends_with(".xml") || name.ends_with(".rels");
    starts_with_any(&DOCUMENT_ENTRIES) || (is_xml && starts_with_any(&OFFICE_FOLDERS))
}
