//! Extracts untrusted `.zip`, `.tar.gz` and `.tar` archives within limits.
//!
//! Only regular files and their parent directories are created, so no entry can redirect a later
//! one out of the destination. Declared sizes, owners and permissions are not trusted.

use std::cell::Cell;
use std::error::Error;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Seek, Write};
use std::path::{Component, Path, PathBuf};

use flate2::bufread::MultiGzDecoder;
use fs_err::{self as fs, File};

use super::is_host_fault;
use moulinette_model::clutter;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The maximum number of components in the path of an archive entry.
const MAX_PATH_DEPTH: usize = 32;
/// Maximum size of the headers of one tar entry, which are held in memory.
const MAX_HEADER_BYTES: u64 = 1 << 20;
/// Maximum length of the reason in [`ArchiveError::Damaged`], in characters.
const MAX_REASON_CHARS: usize = 100;

/// The extensions of archives. `.tar.gz` comes before `.gz`, so that the longer extension is found
/// first.
const EXTENSIONS: [&str; 19] = [
    ".zip", ".tar.gz", ".tgz", ".tar", ".gz", ".rar", ".7z", ".tar.xz", ".tar.bz2", ".tar.zst",
    ".txz", ".tbz", ".tbz2", ".tzst", ".xz", ".bz2", ".zst", ".zipx", ".bundle",
];

/// The remaining size limits for extracting archives. All archives of one upload, nested or not,
/// share these limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    /// The number of files and directories that may still be created.
    pub files: u64,
    /// The number of bytes that may still be written.
    pub written_bytes: u64,
    /// The number of archive entries that may still be examined, including skipped entries such as
    /// the contents of `target/`.
    pub entries: u64,
    /// The number of bytes that may still be read. The archive files count, and so does the
    /// decompressed stream of a tar archive.
    pub read_bytes: u64,
}

impl Default for Budget {
    /// Returns the size limits for one student's upload.
    fn default() -> Self {
        Self {
            files: 20_000,
            written_bytes: 256 << 20,
            entries: 200_000,
            read_bytes: 1 << 30,
        }
    }
}

/// A failure to extract an archive. Only [`ArchiveError::Host`] is not the uploader's fault.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveError {
    /// The content is in no supported format.
    #[error("{}", self.describe())]
    Unsupported,
    /// The archive is truncated, corrupt or encrypted.
    #[error("{}", self.describe())]
    Damaged(String),
    /// The archive exceeds a size limit of the [`Budget`].
    #[error("{}", self.describe())]
    TooLarge,
    /// The archive could not be read, or the destination could not be written.
    #[error(transparent)]
    Host(#[from] io::Error),
}

impl ArchiveError {
    /// Says what is wrong with the archive, and what to do.
    pub fn describe(&self) -> Message {
        match self {
            Self::Unsupported => msg!("archive-unsupported"),
            Self::Damaged(reason) => msg!("archive-damaged", reason = reason.as_str()),
            Self::TooLarge => msg!("archive-too-large"),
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

/// Returns whether the file at `path` is a supported archive that has no extension, or whose
/// extension is not the end of its name, as in `work.zip (1)`.
pub fn is_misnamed_archive(path: &Path) -> bool {
    let extension = path.extension().unwrap_or_default().to_string_lossy();
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let is_suspect = !extension.starts_with(char::is_alphabetic)
        || extension.contains(' ')
        || strip_archive_extension(&stem).is_some();

    let has_known_format = |file| {
        let mut reader = BufReader::new(file);
        reader
            .fill_buf()
            .is_ok_and(|start| Format::detect(start).is_some())
    };
    is_suspect && File::open(path).is_ok_and(has_known_format)
}

/// Returns `name` without its archive extension, or `None` if it has none.
///
/// Common unsupported formats, such as `.rar`, count too, so that such archives are reported
/// instead of overlooked.
pub fn strip_archive_extension(name: &str) -> Option<&str> {
    let lowercase = name.to_ascii_lowercase();
    let extension = EXTENSIONS
        .iter()
        .find(|extension| lowercase.ends_with(*extension))?;
    Some(&name[..name.len() - extension.len()])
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
    deduct_from_limit(&mut budget.read_bytes, file.metadata()?.len())?;

    let mut reader = BufReader::new(file);
    let mut extractor = Extractor::new(destination, selection, budget);
    match Format::detect(reader.fill_buf()?) {
        Some(Format::TarGz) => extractor.extract_tar(MultiGzDecoder::new(reader))?,
        Some(Format::Zip) => extractor.extract_zip(reader)?,
        Some(Format::Tar) => extractor.extract_tar(reader)?,
        None => return Err(ArchiveError::Unsupported),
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
    for (index, name) in entries {
        deduct_from_limit(&mut extractor.budget.entries, 1)?;
        let mut entry = archive.by_index(index).map_err(damaged)?;
        if !entry.is_dir() {
            extractor.write(&name, entry.is_file(), &mut entry)?;
        }
    }
    Ok(extractor.rejected)
}

/// A supported format of archives.
enum Format {
    TarGz,
    Zip,
    Tar,
}

impl Format {
    /// Recognises a format by the magic number in the `start` of a file.
    fn detect(start: &[u8]) -> Option<Self> {
        match start {
            [0x1f, 0x8b, ..] => Some(Self::TarGz),
            [b'P', b'K', 3 | 5 | 7, ..] => Some(Self::Zip),
            _ if start.get(257..262) == Some(b"ustar") => Some(Self::Tar),
            _ => None,
        }
    }
}

/// Writes the files of one archive, and counts them against the upload's size limits.
struct Extractor<'a> {
    destination: &'a Path,
    selection: Selection,
    budget: &'a mut Budget,
    /// The number of archive entries that were not written because of their type or their path.
    rejected: usize,
}

impl<'a> Extractor<'a> {
    fn new(destination: &'a Path, selection: Selection, budget: &'a mut Budget) -> Self {
        Self {
            destination,
            selection,
            budget,
            rejected: 0,
        }
    }

    fn extract_zip(&mut self, reader: impl Read + Seek) -> Result<(), ArchiveError> {
        let mut archive = zip::ZipArchive::new(reader).map_err(damaged)?;
        deduct_from_limit(&mut self.budget.entries, archive.len() as u64)?;

        for index in 0..archive.len() {
            let mut entry = archive.by_index(index).map_err(damaged)?;
            if !entry.is_dir() {
                // Some Windows tools separate components with backslashes.
                let name = entry.name().map_err(damaged)?.replace('\\', "/");
                self.write(Path::new(&name), entry.is_file(), &mut entry)?;
            }
        }
        Ok(())
    }

    /// Extracts an uncompressed tar stream into the destination, within the upload's size limits,
    /// which `self.budget` holds.
    ///
    /// The tar reader may take only as many bytes as `allowance` holds: [`MAX_HEADER_BYTES`] while
    /// it reads the headers of an entry, then the declared size while it reads the content.
    fn extract_tar(&mut self, reader: impl Read) -> Result<(), ArchiveError> {
        let allowance = Cell::new(MAX_HEADER_BYTES);
        let mut archive = tar::Archive::new(Limited {
            reader,
            allowance: &allowance,
        });

        for entry in archive.entries().map_err(damaged)? {
            let mut entry = entry.map_err(damaged)?;
            let header_bytes = MAX_HEADER_BYTES - allowance.get();
            deduct_from_limit(&mut self.budget.entries, 1)?;
            deduct_from_limit(&mut self.budget.read_bytes, header_bytes)?;
            deduct_from_limit(&mut self.budget.read_bytes, entry.size())?;

            allowance.set(entry.size());
            let kind = entry.header().entry_type();

            // A pax global header holds only metadata.
            if !kind.is_dir() && !kind.is_pax_global_extensions() {
                let name = entry.path().map_err(damaged)?.into_owned();
                self.write(&name, kind.is_file(), &mut entry)?;
            }

            // Read and discard any content that `write` did not consume. The tar reader would
            // otherwise skip that content when it reads the next entry, and use up the allowance
            // for that entry's headers.
            io::copy(&mut entry, &mut io::sink()).map_err(damaged)?;

            // If some of the allowance is left, the stream ended before the declared size.
            let is_truncated = kind.is_file() && allowance.get() > 0;
            if is_truncated {
                return Err(damaged("unexpected end of file"));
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
        content: &mut impl Read,
    ) -> Result<(), ArchiveError> {
        let is_selected = match self.selection {
            Selection::Work => !is_generated(self.destination, name),
            Selection::History => name.iter().any(|part| part == ".git"),
        };
        if !is_selected {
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
        deduct_from_limit(&mut self.budget.files, created as u64)?;

        match self.create_file(&path) {
            Ok(file) => self.copy(content, file),
            Err(error) if is_caused_by_name(&error) => {
                self.rejected += 1;
                Ok(())
            }
            Err(error) => Err(ArchiveError::Host(error)),
        }
    }

    /// Creates a file and the folders above it.
    fn create_file(&self, path: &Path) -> io::Result<File> {
        fs::create_dir_all(path.parent().unwrap_or(self.destination))?;
        File::create(path)
    }

    /// Writes the `content` of an archive entry to `file`, within the size limits. `io::copy` is
    /// not used, because its error would not tell a damaged archive from a full disk.
    fn copy(&mut self, content: &mut impl Read, mut file: File) -> Result<(), ArchiveError> {
        let mut buffer = [0; 16 << 10];
        loop {
            let length = content.read(&mut buffer).map_err(damaged)?;
            if length == 0 {
                return Ok(());
            }

            deduct_from_limit(&mut self.budget.written_bytes, length as u64)?;
            file.write_all(&buffer[..length])?;
        }
    }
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

/// Subtracts `amount` from `remaining`, one of the size limits in a [`Budget`]. Fails if too little
/// remains.
fn deduct_from_limit(remaining: &mut u64, amount: u64) -> Result<(), ArchiveError> {
    *remaining = remaining
        .checked_sub(amount)
        .ok_or(ArchiveError::TooLarge)?;
    Ok(())
}

/// Converts an error of an archive reader into the error for a damaged archive. If the cause is a
/// failure of the host to read the file, returns a host error instead.
pub fn damaged(error: impl Into<Box<dyn Error>>) -> ArchiveError {
    let error = error.into();

    let mut next_cause = Some(&*error);
    while let Some(cause) = next_cause {
        if let Some(io_error) = cause.downcast_ref::<io::Error>()
            && is_host_fault(io_error)
        {
            return ArchiveError::Host(io::Error::new(io_error.kind(), io_error.to_string()));
        }
        next_cause = cause.source();
    }

    let reason = error.to_string().chars().take(MAX_REASON_CHARS).collect();
    ArchiveError::Damaged(reason)
}

#[cfg(test)]
mod tests {
    use super::*;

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
