//! Extracts untrusted `.zip`, `.tar.gz` and `.tar` archives within limits.
//!
//! Only regular files and their parent directories are created, so no entry can redirect a later
//! one out of the destination. Declared sizes, owners and permissions are not trusted.

use std::cell::Cell;
use std::error::Error;
use std::ffi::OsStr;
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Seek, Write};
use std::iter;
use std::path::{Component, Path, PathBuf};

use flate2::bufread::MultiGzDecoder;
use fs_err::{self as fs, File};

use super::is_host_fault;

/// Maximum number of components in the path of an entry.
const MAX_PATH_DEPTH: usize = 32;
/// Maximum size of the headers of one tar entry, which are held in memory.
const MAX_HEADER_BYTES: u64 = 1 << 20;

/// The remaining allowance for extraction. Archives of one upload, nested or not, share a budget.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    /// Files and directories to create.
    pub files: u64,
    /// Bytes to write.
    pub written_bytes: u64,
    /// Entries to look at, including skipped ones such as the contents of `target/`.
    pub entries: u64,
    /// Bytes to read: the archives themselves, plus the decompressed stream of a tar archive.
    pub read_bytes: u64,
}

impl Default for Budget {
    /// Returns the budget for one student's upload.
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
    #[error("it is not a .zip, .tar.gz or .tar archive; submit one of these, or a folder")]
    Unsupported,
    /// The archive is truncated, corrupt or encrypted.
    #[error("it is damaged or encrypted ({0}); create it again, without a password")]
    Damaged(String),
    /// The [`Budget`] ran out.
    #[error(
        "it is too large or has too many files; submit the source code only, without `target/`"
    )]
    TooLarge,
    /// The archive could not be read, or the destination could not be written.
    #[error(transparent)]
    Host(#[from] io::Error),
}

/// Returns `name` without its archive extension, or `None` if it has none.
///
/// Common unsupported formats are included, so that they are reported instead of overlooked.
pub fn stem(name: &str) -> Option<&str> {
    let lower = name.to_ascii_lowercase();
    [
        ".zip", ".tar.gz", ".tgz", ".tar", ".gz", ".rar", ".7z", ".tar.xz", ".tar.bz2", ".tar.zst",
    ]
    .iter()
    .find_map(|extension| lower.strip_suffix(extension))
    .map(|stem| &name[..stem.len()])
}

/// Extracts `archive` into the empty directory `destination`, detecting the format by content.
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
    // A plain file keeps the error codes that `damaged` needs.
    let (file, _) = File::open(archive)?.into_parts();
    spend(&mut budget.read_bytes, file.metadata()?.len())?;
    let mut reader = BufReader::new(file);
    let mut extractor = Extractor {
        destination,
        budget,
        rejected: 0,
    };
    match reader.fill_buf()? {
        [0x1f, 0x8b, ..] => extractor.extract_tar(MultiGzDecoder::new(reader))?,
        [b'P', b'K', 3 | 5 | 7, ..] => extractor.extract_zip(reader)?,
        start if start.get(257..262) == Some(b"ustar") => extractor.extract_tar(reader)?,
        _ => return Err(ArchiveError::Unsupported),
    }
    Ok(extractor.rejected)
}

/// Like [`extract`], for some entries of an open zip archive: each index with its new path.
pub fn extract_entries(
    archive: &mut zip::ZipArchive<impl Read + Seek>,
    entries: impl Iterator<Item = (usize, PathBuf)>,
    destination: &Path,
    budget: &mut Budget,
) -> Result<usize, ArchiveError> {
    let mut extractor = Extractor {
        destination,
        budget,
        rejected: 0,
    };
    for (index, name) in entries {
        spend(&mut extractor.budget.entries, 1)?;
        let mut entry = archive.by_index(index).map_err(damaged)?;
        if !entry.is_dir() {
            extractor.write(&name, entry.is_file(), &mut entry)?;
        }
    }
    Ok(extractor.rejected)
}

struct Extractor<'a> {
    destination: &'a Path,
    budget: &'a mut Budget,
    rejected: usize,
}

impl Extractor<'_> {
    fn extract_zip(&mut self, reader: impl Read + Seek) -> Result<(), ArchiveError> {
        let mut archive = zip::ZipArchive::new(reader).map_err(damaged)?;
        spend(&mut self.budget.entries, archive.len() as u64)?;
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

    fn extract_tar(&mut self, reader: impl Read) -> Result<(), ArchiveError> {
        let allowance = Cell::new(MAX_HEADER_BYTES);
        let mut archive = tar::Archive::new(Limited {
            reader,
            allowance: &allowance,
        });
        for entry in archive.entries().map_err(damaged)? {
            let mut entry = entry.map_err(damaged)?;
            spend(&mut self.budget.entries, 1)?;
            spend(
                &mut self.budget.read_bytes,
                MAX_HEADER_BYTES - allowance.get(),
            )?;
            spend(&mut self.budget.read_bytes, entry.size())?;
            allowance.set(entry.size());
            let kind = entry.header().entry_type();
            if !kind.is_dir() && !kind.is_pax_global_extensions() {
                let name = entry.path().map_err(damaged)?.into_owned();
                self.write(&name, kind.is_file(), &mut entry)?;
            }
            io::copy(&mut entry, &mut io::sink()).map_err(damaged)?;
            if kind.is_file() && allowance.get() > 0 {
                return Err(damaged("unexpected end of file"));
            }
            allowance.set(MAX_HEADER_BYTES);
        }
        // gzip verifies its checksum only at the end of the stream. Padding may follow it.
        match io::copy(&mut archive.into_inner(), &mut io::sink()) {
            Err(error) if error.to_string().contains("checksum") => Err(damaged(error)),
            _ => Ok(()),
        }
    }

    fn write(
        &mut self,
        name: &Path,
        is_file: bool,
        content: &mut impl Read,
    ) -> Result<(), ArchiveError> {
        if is_generated(name) {
            return Ok(());
        }
        let Some(relative) = enclosed(name).filter(|_| is_file) else {
            self.rejected += 1;
            return Ok(());
        };
        let path = self.destination.join(relative);
        let new = path.ancestors().take_while(|path| !path.exists()).count();
        spend(&mut self.budget.files, new as u64)?;
        let parent = path.parent().unwrap_or(self.destination);
        let mut file = match fs::create_dir_all(parent).and_then(|()| File::create(&path)) {
            Err(error) if is_caused_by_name(&error) => {
                self.rejected += 1;
                return Ok(());
            }
            file => file?,
        };
        // `io::copy` would not tell a damaged archive from a full disk.
        let mut buffer = [0; 16 << 10];
        loop {
            let length = content.read(&mut buffer).map_err(damaged)?;
            if length == 0 {
                return Ok(());
            }
            spend(&mut self.budget.written_bytes, length as u64)?;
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
        let length = self
            .reader
            .by_ref()
            .take(self.allowance.get())
            .read(buffer)?;
        self.allowance.set(self.allowance.get() - length as u64);
        Ok(length)
    }
}

/// Returns whether a tool created the entry. Below `src/`, `target` may be a module.
fn is_generated(name: &Path) -> bool {
    let mut folders = name.iter().take_while(|part| *part != "src");
    folders.any(|part| {
        ["target", ".git", "__MACOSX"]
            .map(OsStr::new)
            .contains(&part)
    })
}

/// Returns `name` as a relative path, unless it is empty, too deep or has a `..` component.
fn enclosed(name: &Path) -> Option<PathBuf> {
    let mut path = PathBuf::new();
    for component in name.components() {
        match component {
            Component::Normal(part) => path.push(part),
            Component::CurDir | Component::RootDir => {}
            Component::ParentDir | Component::Prefix(_) => return None,
        }
    }
    (1..=MAX_PATH_DEPTH)
        .contains(&path.iter().count())
        .then_some(path)
}

fn is_caused_by_name(error: &io::Error) -> bool {
    use ErrorKind::{AlreadyExists, InvalidFilename, InvalidInput, IsADirectory, NotADirectory};
    matches!(
        error.kind(),
        AlreadyExists | InvalidFilename | InvalidInput | IsADirectory | NotADirectory
    )
}

fn spend(remaining: &mut u64, amount: u64) -> Result<(), ArchiveError> {
    *remaining = remaining
        .checked_sub(amount)
        .ok_or(ArchiveError::TooLarge)?;
    Ok(())
}

/// Wraps an error of an archive reader. A failed read of the archive's file is the host's fault.
pub fn damaged(error: impl Into<Box<dyn Error>>) -> ArchiveError {
    let error = error.into();
    let causes = iter::successors(Some(&*error), |cause| (*cause).source());
    match causes
        .filter_map(|cause| cause.downcast_ref())
        .find(|cause| is_host_fault(cause))
    {
        Some(cause) => ArchiveError::Host(io::Error::new(cause.kind(), cause.to_string())),
        None => ArchiveError::Damaged(error.to_string().chars().take(100).collect()),
    }
}
