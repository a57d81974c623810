//! Extracts untrusted `.zip`, `.7z`, `.tar`, `.tar.gz` and `.tar.xz` archives within limits.
//!
//! Only regular files and their parent directories are created, so no entry can redirect a later
//! one out of the destination. Declared sizes, owners and permissions are not trusted.

use std::borrow::Cow;
use std::cell::Cell;
use std::error::Error;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Seek, Write};
use std::path::{Component, Path, PathBuf};

use flate2::bufread::MultiGzDecoder;
use fs_err::{self as fs, File};
use lzma_rust2::XzReader;
use sevenz_rust2::Error as SevenZipError;
use zip::result::ZipError;

use super::is_host_fault;
use moulinette_model::clutter;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

mod budget;
mod format;
mod listed;
mod seven_zip;

pub use budget::{Budget, Limit};
use format::Format;
pub use format::{is_archive, starts_like_archive, strip_archive_extension};
pub use listed::{extract_listed, select_listed};

/// The maximum number of components in the path of an archive entry.
const MAX_PATH_DEPTH: usize = 32;
/// Maximum size of the headers of one tar entry, which are held in memory.
const MAX_HEADER_BYTES: u64 = 1 << 20;
/// The memory that a decompressor may ask for, in KiB. `xz -9` needs 65 MiB.
const MAX_MEMORY_KIB: u32 = 300 << 10;

/// A failure to extract an archive. Only [`ArchiveError::Host`] is not the uploader's fault.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveError {
    /// The content is in no supported format.
    #[error("{}", self.describe())]
    Unsupported,
    /// The content is in a known format that is not supported, such as `rar`.
    #[error("{}", self.describe())]
    OtherFormat(&'static str),
    /// The archive is packed with a method that is not supported, such as LZMA in a zip.
    #[error("{}", self.describe())]
    OtherMethod,
    /// Unpacking the archive needs more memory than a decompressor may have.
    #[error("{}", self.describe())]
    TooMuchMemory,
    /// The archive is truncated, corrupt or encrypted. The reader's own reason is not kept, because
    /// it is in English and does not change the remedy.
    #[error("{}", self.describe())]
    Damaged,
    /// The archive exceeds a size limit of the [`Budget`].
    #[error("{}", self.describe())]
    TooLarge {
        /// The limit that was exceeded.
        limit: Limit,
        /// The file that has used the most of that limit, or at which it was exceeded.
        file: String,
    },
    /// The archive could not be read, or the destination could not be written.
    #[error(transparent)]
    Host(#[from] io::Error),
}

impl ArchiveError {
    /// Says what is wrong with the archive, and what to do.
    pub fn describe(&self) -> Message {
        match self {
            Self::Unsupported => msg!("archive-unsupported"),
            Self::Damaged => msg!("archive-damaged"),
            Self::OtherFormat(format) => msg!("archive-other-format", format = *format),
            Self::OtherMethod => msg!("archive-other-method"),
            Self::TooMuchMemory => {
                msg!("archive-memory", mib = (MAX_MEMORY_KIB >> 10).to_string())
            }
            Self::TooLarge { limit, file } => limit.describe_excess(file),
            Self::Host(error) => Message::from(error.to_string()),
        }
    }
}

/// The entries of an archive that are extracted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Selection {
    /// All entries but build output, `.git` and `__MACOSX`.
    Work,
    /// The entries of `.git` folders, and no others.
    History,
}

/// Extracts `archive` into the empty directory `destination`, detecting the format by content.
/// `budget` holds the upload's remaining size limits, and is reduced by what the archive uses.
///
/// Build output, `.git` and `__MACOSX` are skipped silently. Returns the number of entries that
/// were rejected: links, special files, and paths that are invalid or leave the destination.
///
/// # Errors
///
/// See [`ArchiveError`]. The destination may then contain part of the archive.
pub fn extract(
    archive: &Path,
    destination: &Path,
    budget: &mut Budget,
) -> Result<usize, ArchiveError> {
    extract_selection(archive, destination, Selection::Work, budget)
}

/// Like [`extract`], for any `selection` of entries.
pub fn extract_selection(
    archive: &Path,
    destination: &Path,
    selection: Selection,
    budget: &mut Budget,
) -> Result<usize, ArchiveError> {
    // Use a plain `std` file, whose errors keep their OS error codes. These codes tell a fault of
    // the host from a damaged archive.
    let (file, _) = File::open(archive)?.into_parts();
    let name = Path::new(archive.file_name().unwrap_or_default());
    let size = file.metadata()?.len();
    budget.spend(Limit::ReadBytes, size, name)?;

    let mut reader = BufReader::new(file);
    let mut extractor = Extractor::new(destination, selection, budget);
    extractor.packed_bytes = size;
    match Format::detect(reader.fill_buf()?) {
        Some(Format::TarGz) => extractor.extract_stream(MultiGzDecoder::new(reader))?,
        Some(Format::TarXz) => {
            let allows_several_streams = true;
            let stream = XzReader::new_mem_limit(reader, allows_several_streams, MAX_MEMORY_KIB);
            extractor.extract_stream(stream)?;
        }
        Some(Format::Tar) => extractor.extract_tar(&mut reader)?,
        Some(Format::Zip) => extractor.extract_zip(reader)?,
        Some(Format::SevenZip) => extractor.extract_seven_zip(reader)?,
        Some(Format::Other(format)) => return Err(ArchiveError::OtherFormat(format)),
        Some(Format::Document) | None => return Err(ArchiveError::Unsupported),
    }

    Ok(extractor.rejected)
}

/// Extracts some files of an open zip archive into `destination`, with the same rules as
/// [`extract_selection`], and returns the number of rejected files. `entries` has the index of each file in
/// the archive, and the path to extract the file to.
pub fn extract_entries(
    archive: &mut zip::ZipArchive<impl Read + Seek>,
    entries: impl Iterator<Item = (usize, PathBuf)>,
    destination: &Path,
    selection: Selection,
    budget: &mut Budget,
) -> Result<usize, ArchiveError> {
    let mut extractor = Extractor::new(destination, selection, budget);
    extractor.packed_bytes = extractor.budget.read_bytes;
    for (index, name) in entries {
        extractor.count_entry(&name)?;
        let mut entry = archive.by_index(index).map_err(damaged)?;
        if !entry.is_dir() {
            extractor.write(&name, entry.is_file(), &mut entry)?;
        }
    }
    Ok(extractor.rejected)
}

/// Writes the files of one archive, and counts them against the upload's size limits.
struct Extractor<'a> {
    destination: &'a Path,
    selection: Selection,
    budget: &'a mut Budget,
    /// The number of archive entries that were not written because of their type or their path.
    rejected: usize,
    /// The size and the name of the largest file so far.
    largest: (u64, PathBuf),
    /// The bytes of inner archives that may still be written without counting as such. An inner
    /// archive may hold build output, and counts when it is opened.
    packed_bytes: u64,
}

impl<'a> Extractor<'a> {
    fn new(destination: &'a Path, selection: Selection, budget: &'a mut Budget) -> Self {
        Self {
            destination,
            selection,
            budget,
            rejected: 0,
            largest: (0, PathBuf::new()),
            packed_bytes: 0,
        }
    }

    fn is_selected(&self, name: &Path) -> bool {
        match self.selection {
            Selection::Work => !is_generated(self.destination, name),
            Selection::History => name.iter().any(|part| part == ".git"),
        }
    }

    /// Counts the entry `name` against the limit on entries, unless the entry is skipped.
    fn count_entry(&mut self, name: &Path) -> Result<(), ArchiveError> {
        let count = u64::from(self.is_selected(name));
        self.budget.spend(Limit::Entries, count, name)
    }

    /// Extracts what a decompressor returns, which should be a tar archive.
    fn extract_stream(&mut self, mut stream: impl Read) -> Result<(), ArchiveError> {
        let start = format::read_tar_start(&mut stream).map_err(damaged)?;

        // Old tar files have no magic number, so only a failure shows other contents.
        match self.extract_tar(&mut start.as_slice().chain(stream)) {
            Err(ArchiveError::Damaged) if !format::is_tar(&start) => Err(ArchiveError::Unsupported),
            result => result,
        }
    }

    fn extract_zip(&mut self, reader: impl Read + Seek) -> Result<(), ArchiveError> {
        let mut archive = zip::ZipArchive::new(reader).map_err(damaged)?;

        for index in 0..archive.len() {
            let mut entry = archive.by_index(index).map_err(damaged)?;
            let name = PathBuf::from(zip_entry_name(entry.name().ok(), entry.name_raw()));
            self.count_entry(&name)?;
            if !entry.is_dir() {
                self.write(&name, entry.is_file(), &mut entry)?;
            }
        }
        Ok(())
    }

    /// Extracts an uncompressed tar stream into the destination, within the upload's size limits,
    /// which `self.budget` holds.
    ///
    /// The tar reader may take only as many bytes as `allowance` holds: [`MAX_HEADER_BYTES`] while
    /// it reads the headers of an entry, then the declared size while it reads the content.
    fn extract_tar(&mut self, reader: &mut dyn Read) -> Result<(), ArchiveError> {
        let allowance = Cell::new(MAX_HEADER_BYTES);
        let mut archive = tar::Archive::new(Limited {
            reader,
            allowance: &allowance,
        });

        for entry in archive.entries().map_err(damaged)? {
            let mut entry = entry.map_err(damaged)?;
            let header_bytes = MAX_HEADER_BYTES - allowance.get();
            let name = entry.path().map_err(damaged)?.into_owned();
            self.count_entry(&name)?;
            self.budget.spend(Limit::ReadBytes, header_bytes, &name)?;
            self.budget.spend(Limit::ReadBytes, entry.size(), &name)?;

            allowance.set(entry.size());
            let kind = entry.header().entry_type();

            // tar stores a file with several names once. A pax global header holds only metadata.
            if kind.is_hard_link()
                && let Some(mut original) =
                    self.open_extracted(entry.link_name().map_err(damaged)?, &name)
            {
                self.write(&name, true, &mut original)?;
            } else if !kind.is_dir() && !kind.is_pax_global_extensions() {
                self.write(&name, kind.is_file(), &mut entry)?;
            }

            // Read and discard any content that `write` did not consume. The tar reader would
            // otherwise skip that content when it reads the next entry, and use up the allowance
            // for that entry's headers.
            io::copy(&mut entry, &mut io::sink()).map_err(damaged)?;

            // If some of the allowance is left, the stream ended before the declared size.
            let is_truncated = kind.is_file() && allowance.get() > 0;
            if is_truncated {
                return Err(ArchiveError::Damaged);
            }

            allowance.set(MAX_HEADER_BYTES);
        }

        // If `reader` decompresses gzip, it verifies the checksum only at the end of the stream, so
        // read up to there. Other errors are ignored, because padding may follow the archive.
        match io::copy(&mut archive.into_inner(), &mut io::sink()) {
            Err(error) if error.to_string().contains("checksum") => Err(damaged(error)),
            _ => Ok(()),
        }
    }

    /// Writes the `content` of the archive entry `name` below the destination. `is_file` says
    /// whether the entry is a regular file.
    ///
    /// An entry outside the selection, such as a file in `target/`, is skipped. Any other entry
    /// counts as rejected unless it is a regular file with a usable path.
    fn write(
        &mut self,
        name: &Path,
        is_file: bool,
        content: &mut dyn Read,
    ) -> Result<(), ArchiveError> {
        if !self.is_selected(name) {
            return Ok(());
        }

        let path = match to_safe_relative_path(name) {
            Some(relative) if is_file => self.destination.join(relative),
            _ => {
                self.rejected += 1;
                return Ok(());
            }
        };

        // Subtract the file, and each folder that must be created for it, from the upload's limit
        // on files.
        let created = path.ancestors().take_while(|path| !path.exists()).count();
        self.budget.spend(Limit::Files, created as u64, name)?;

        match self.create_file(&path) {
            Ok(file) => self.copy(name, content, file),
            Err(error) if is_caused_by_name(&error) => {
                self.rejected += 1;
                Ok(())
            }
            Err(error) => Err(ArchiveError::Host(error)),
        }
    }

    /// Opens the file that was extracted for the entry `original`, unless that is `copy` itself.
    fn open_extracted(&self, original: Option<Cow<'_, Path>>, copy: &Path) -> Option<File> {
        let original = to_safe_relative_path(&original?)?;
        let path = self.destination.join(&original);
        let is_other_file = path.is_file() && Some(original) != to_safe_relative_path(copy);
        is_other_file.then(|| File::open(path).ok())?
    }

    /// Creates a file and the folders above it.
    fn create_file(&self, path: &Path) -> io::Result<File> {
        fs::create_dir_all(path.parent().unwrap_or(self.destination))?;
        File::create(path)
    }

    /// Writes the `content` of the archive entry `name` to `file`, within the size limits.
    /// `io::copy` is not used, because its error would not tell a damaged archive from a full disk.
    fn copy(
        &mut self,
        name: &Path,
        content: &mut dyn Read,
        mut file: File,
    ) -> Result<(), ArchiveError> {
        let mut buffer = [0; 16 << 10];
        let mut size = 0;
        let mut is_archive = false;
        loop {
            let length = content.read(&mut buffer).map_err(damaged)?;
            if length == 0 {
                return Ok(());
            }

            if size == 0 {
                is_archive = starts_like_archive(&name.to_string_lossy(), &buffer[..length]);
            }
            let allowance = if is_archive { self.packed_bytes } else { 0 };
            let packed = allowance.min(length as u64);
            self.packed_bytes -= packed;

            // A small file may exceed the limit that a large file has used up.
            size += length as u64;
            if size > self.largest.0 {
                self.largest = (size, name.to_owned());
            }
            let counted = length as u64 - packed;
            self.budget
                .spend(Limit::WrittenBytes, counted, &self.largest.1)?;
            file.write_all(&buffer[..length])?;
        }
    }
}

/// Returns the name of a zip's entry with forward slashes, from its `decoded` name or else from its
/// `raw` bytes. Some Windows tools separate components with backslashes.
pub fn zip_entry_name(decoded: Option<impl AsRef<str>>, raw: &[u8]) -> String {
    match decoded {
        Some(name) => name.as_ref().replace('\\', "/"),
        None => escape_name(raw).replace('\\', "/"),
    }
}

/// Returns the bytes of a file's name as text, in which each byte that is not UTF-8 is written like
/// `%E9`. Two such names thus stay apart.
pub fn escape_name(bytes: &[u8]) -> String {
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|byte| format!("%{byte:02X}")));
    }
    text
}

/// Like [`io::Take`], but the limit can be changed while the tar reader owns the stream.
struct Limited<'a, R> {
    reader: R,
    allowance: &'a Cell<u64>,
}

impl<R: Read> Read for Limited<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let allowance = self.allowance.get();
        let length = self.reader.by_ref().take(allowance).read(buffer)?;
        self.allowance.set(allowance - length as u64);
        Ok(length)
    }
}

/// Returns whether a tool has made the archive entry `name`, or a folder around the entry. The
/// archive is being extracted into `root`.
fn is_generated(root: &Path, name: &Path) -> bool {
    // The file that makes `target/` a module may not be extracted yet. Cargo writes no Rust file
    // directly into its own `target/`, so only the folders above decide for such a file.
    let folder = name.parent().unwrap_or(name);
    let is_rust_file = name.extension().is_some_and(|extension| extension == "rs");
    let judged = match folder.parent() {
        Some(above) if is_rust_file && folder.ends_with("target") => above,
        _ => name,
    };
    let parts = judged.components().take(MAX_PATH_DEPTH);

    let mut path = root.to_owned();
    for part in parts.filter(|part| matches!(part, Component::Normal(_))) {
        path.push(part);
        if clutter::is_generated(root, &path) {
            return true;
        }
    }
    false
}

/// Returns `name` as a relative path, unless it is empty, too deep or has a `..` component.
fn to_safe_relative_path(name: &Path) -> Option<PathBuf> {
    let mut path = PathBuf::new();
    for component in name.components() {
        match component {
            Component::Normal(part) => path.push(part),
            Component::CurDir | Component::RootDir => {}
            Component::ParentDir | Component::Prefix(_) => return None,
        }
    }

    let depth = path.iter().count();
    if depth == 0 || depth > MAX_PATH_DEPTH {
        return None;
    }
    Some(path)
}

/// Returns whether a file could not be created because its name is invalid or clashes with another.
fn is_caused_by_name(error: &io::Error) -> bool {
    use ErrorKind::{AlreadyExists, InvalidFilename, InvalidInput, IsADirectory, NotADirectory};
    matches!(
        error.kind(),
        AlreadyExists | InvalidFilename | InvalidInput | IsADirectory | NotADirectory
    )
}

/// Converts an error of an archive reader. The archive counts as damaged unless the error has another
/// cause: a fault of the host, or a method or a size that the reader lacks.
pub fn damaged(error: impl Into<Box<dyn Error>>) -> ArchiveError {
    let error = error.into();
    if let Some(cause) = find_other_cause(&*error) {
        return cause;
    }

    ArchiveError::Damaged
}

/// Returns the cause of `error`, unless that is damage or a password.
fn find_other_cause(error: &(dyn Error + 'static)) -> Option<ArchiveError> {
    if let Some(error) = error.downcast_ref::<io::Error>() {
        if is_host_fault(error) {
            let copy = io::Error::new(error.kind(), error.to_string());
            return Some(ArchiveError::Host(copy));
        }
        return match error.kind() {
            ErrorKind::Unsupported => Some(ArchiveError::OtherMethod),
            ErrorKind::OutOfMemory => Some(ArchiveError::TooMuchMemory),
            // `source` would skip the wrapped error.
            _ => find_other_cause(error.get_ref()?),
        };
    }

    match (error.downcast_ref(), error.downcast_ref()) {
        (_, Some(SevenZipError::UnsupportedCompressionMethod(name))) if name.contains("AES") => {
            None
        }
        (Some(ZipError::CompressionMethodNotSupported(_)), _)
        | (
            _,
            Some(SevenZipError::UnsupportedCompressionMethod(_) | SevenZipError::Unsupported(_)),
        ) => Some(ArchiveError::OtherMethod),
        (_, Some(SevenZipError::MaxMemLimited { .. })) => Some(ArchiveError::TooMuchMemory),
        (_, Some(SevenZipError::Io(inner, _))) => find_other_cause(inner),
        _ => find_other_cause(error.source()?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cut_zip_is_described_in_french_alone() {
        use moulinette_model::locale::{self, Language};

        let root = tempfile::tempdir().unwrap();
        let archive = root.path().join("work.zip");
        fs::write(&archive, b"PK\x03\x04 and no more").unwrap();

        let error = extract(&archive, root.path(), &mut Budget::default()).unwrap_err();

        let translate = || locale::translate_stored(&error.describe());
        assert_eq!(
            locale::with(Language::French, translate),
            "l'archive est endommagée ou chiffrée ; créez-la de nouveau, sans mot de passe"
        );
    }

    #[test]
    fn a_module_named_target_is_extracted_outside_src() {
        let root = tempfile::tempdir().unwrap();
        let is_skipped = |name: &str| is_generated(root.path(), Path::new(name));

        assert!(!is_skipped("target/mod.rs"));
        assert!(!is_skipped("./lab/target/arm.rs"));

        assert!(is_skipped("target/CACHEDIR.TAG"));
        assert!(is_skipped("target/debug/build/out/target/mod.rs"));
        assert!(is_skipped("__MACOSX/target/._mod.rs"));
    }
}
