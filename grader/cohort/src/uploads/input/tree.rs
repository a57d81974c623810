//! Uniform access to a class in a folder or an archive.
//!
//! A zip is extracted one upload at a time, each within its own size limit, so that a damaged or
//! huge file affects only its author.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::env;
use std::io::{self, BufRead, BufReader, Read};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use fs_err::{self as fs, File};
use jiff::civil::DateTime;
use zip::ZipArchive;

use super::Part;
use moulinette_host::workdir::Workdir;
use moulinette_model::clutter;
use moulinette_submission::archive::{self, ArchiveError, Budget, Limit, Selection};

/// The settings of a repository of uploads, which are no uploads themselves.
const GIT_SETTINGS: [&str; 2] = [".github", ".gitignore"];

/// The entries of a folder. The key is a name, and the value is `true` for a subfolder.
pub(super) type Entries = BTreeMap<String, bool>;

/// The files of a class: a folder, a zip, or a temporary copy of another archive.
pub(super) struct Tree {
    /// The class's folder, on disk or within the zip.
    root: PathBuf,
    zip: Option<Zip>,
    /// The canonical path of the class directory, which is left out of all listings.
    output: Option<PathBuf>,
    /// The real path of each listed entry whose name is not UTF-8, by its path with the escaped name.
    real_paths: RefCell<BTreeMap<PathBuf, PathBuf>>,
    _scratch: Option<Workdir>,
}

struct Zip {
    archive: RefCell<ZipArchive<BufReader<File>>>,
    entries: BTreeMap<PathBuf, ZipEntry>,
}

#[derive(Clone, Copy)]
struct ZipEntry {
    /// The index of the file or folder in the zip.
    index: usize,
    is_dir: bool,
}

impl Tree {
    /// Returns the tree of a folder on disk.
    pub(super) fn of_folder(path: &Path) -> Self {
        Self {
            root: path.to_owned(),
            zip: None,
            output: None,
            real_paths: RefCell::default(),
            _scratch: None,
        }
    }

    /// Opens a folder or an archive. The class directory `output` is left out of all listings.
    pub(super) fn open(path: &Path, output: &Path) -> Result<Self, ArchiveError> {
        if path.is_dir() {
            return Ok(Self {
                output: output.canonicalize().ok(),
                ..Self::of_folder(path)
            });
        }

        let mut reader = BufReader::new(File::open(path)?);
        let is_zip = reader.fill_buf()?.starts_with(b"PK");
        if is_zip {
            return Ok(Self {
                zip: Some(Zip::open(reader)?),
                ..Self::of_folder(Path::new(""))
            });
        }

        // Any other archive is extracted at once, within a size limit for the whole class.
        let (root, scratch) = create_private_folder()?;
        let mut budget = Budget::CLASS;
        for selection in [Selection::Work, Selection::History] {
            archive::extract_selection(path, &root, selection, &mut budget)?;
        }
        Ok(Self {
            _scratch: Some(scratch),
            ..Self::of_folder(&root)
        })
    }

    /// Makes a subfolder the root.
    pub(crate) fn enter(&mut self, folder: &str) {
        self.root = self.path_of(folder);
    }

    /// Returns the path of `entry`, which is relative to the root, on disk or within the zip.
    fn path_of(&self, entry: &str) -> PathBuf {
        let path = self.root.join(entry);
        self.real_paths.borrow().get(&path).cloned().unwrap_or(path)
    }

    /// Lists a folder, without hidden entries and the class directory.
    pub(super) fn list(&self, folder: &str) -> io::Result<Entries> {
        let mut entries = self.list_all(folder)?;
        entries.retain(|name, _| !name.starts_with('.'));
        Ok(entries)
    }

    /// Lists the hidden entries of the root, except entries that tools create, such as `.git`.
    pub(crate) fn list_hidden(&self) -> io::Result<Entries> {
        let mut entries = self.list_all("")?;
        entries.retain(|name, _| name.starts_with('.'));
        Ok(entries)
    }

    /// Lists a folder, without the class directory and the entries that tools create.
    fn list_all(&self, folder: &str) -> io::Result<Entries> {
        let folder = self.path_of(folder);
        let mut entries = match &self.zip {
            Some(zip) => zip.list(&folder),
            None => self.list_on_disk(&folder)?,
        };
        entries.retain(|name, _| {
            !GIT_SETTINGS.contains(&name.as_str()) && !clutter::is_metadata(name)
        });
        Ok(entries)
    }

    fn list_on_disk(&self, folder: &Path) -> io::Result<Entries> {
        let mut entries = Entries::new();
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let path = entry.path();
            let is_output = self.output.is_some() && path.canonicalize().ok() == self.output;
            if is_output {
                continue;
            }

            let name = archive::escape_name(entry.file_name().as_encoded_bytes());
            entries.insert(name.clone(), !path.is_file());
            if entry.file_name() != name.as_str() {
                self.real_paths.borrow_mut().insert(folder.join(name), path);
            }
        }
        Ok(entries)
    }

    /// Passes the contents of a file to `parse`.
    pub(super) fn read<T, E: From<io::Error>>(
        &self,
        file: &str,
        parse: impl FnOnce(&mut dyn BufRead) -> Result<T, E>,
    ) -> Result<T, E> {
        let path = self.path_of(file);
        let Some(zip) = &self.zip else {
            return parse(&mut BufReader::new(File::open(path)?));
        };

        let Some(entry) = zip.entries.get(&path) else {
            return Err(io::Error::from(io::ErrorKind::NotFound).into());
        };
        let mut archive = zip.archive.borrow_mut();
        let contents = archive.by_index(entry.index).map_err(io::Error::from)?;
        parse(&mut BufReader::new(contents))
    }

    /// Returns at most `limit` bytes from the start of a file, or fewer if it cannot be read.
    pub(super) fn read_start(&self, file: &str, limit: u64) -> Vec<u8> {
        let mut bytes = Vec::new();
        // A damaged file is reported when its upload is read.
        let _ = self.read(file, |reader| reader.take(limit).read_to_end(&mut bytes));
        bytes
    }

    /// Returns the order in which the top-level files and folders of an upload were handed in: for
    /// each name, a number that is larger for a later time in the zip. A folder has the time of its
    /// latest file. `parts` are the files and folders of the download that make up the upload.
    ///
    /// The times of files on disk are not used, because copying changes them.
    pub(crate) fn upload_times(&self, parts: &[Part]) -> BTreeMap<String, u64> {
        let mut times = BTreeMap::new();
        let Some(zip) = &self.zip else { return times };

        for part in parts {
            for (path, entry) in zip.below(&self.root.join(&part.entry)) {
                let path_in_upload = Path::new(&part.file).join(path);
                if let Some(top_name) = path_in_upload.iter().next()
                    && let Some(time) = zip.time(entry)
                {
                    let time = time.duration_since(DateTime::MIN).unsigned_abs().as_secs();
                    let latest = times.entry(top_name.to_string_lossy().into()).or_default();
                    *latest = time.max(*latest);
                }
            }
        }
        times
    }

    /// Returns the time in the zip of the latest file among `parts`. Moodle writes the page with a
    /// student's online text at the time of the download, so such pages are left out.
    pub(super) fn find_latest_time(&self, parts: &[Part]) -> Option<DateTime> {
        let zip = self.zip.as_ref()?;

        let mut latest = None;
        for part in parts {
            let root = self.root.join(&part.entry);
            for (path, entry) in zip.below(&root) {
                let is_page = root.join(path).extension().is_some_and(|it| it == "html");
                if !entry.is_dir && !is_page {
                    latest = latest.max(zip.time(entry));
                }
            }
        }
        latest
    }

    /// Returns a folder on disk that holds the `parts` of one upload, which are files and folders
    /// of the download. If the folder is temporary, a [`Workdir`] is returned too, and dropping the
    /// `Workdir` deletes the folder.
    pub(super) fn stage(&self, parts: &[Part]) -> Result<(PathBuf, Option<Workdir>), ArchiveError> {
        // An upload that is one folder on disk is read in place.
        if self.zip.is_none()
            && let [part] = parts
            && part.file.is_empty()
        {
            return Ok((self.path_of(&part.entry), None));
        }

        let (folder, scratch) = create_private_folder()?;
        let mut budget = Budget::default();
        for part in parts {
            let source = self.path_of(&part.entry);
            match &self.zip {
                Some(zip) => zip.extract(&source, &part.file, &folder, &mut budget)?,
                None => copy_within_budget(&source, &folder.join(&part.file), &mut budget)?,
            }
        }
        Ok((folder, Some(scratch)))
    }
}

impl Zip {
    /// Opens a zip, and lists its entries under relative paths with forward slashes.
    fn open(reader: BufReader<File>) -> Result<Self, ArchiveError> {
        let mut archive = ZipArchive::new(reader).map_err(archive::damaged)?;

        let mut entries = BTreeMap::new();
        for index in 0..archive.len() {
            let name = match archive.name_for_index(index) {
                Some(Ok(name)) => archive::zip_entry_name(Some(name), &[]),
                _ => {
                    let entry = archive.by_index_raw(index).map_err(archive::damaged)?;
                    archive::zip_entry_name(None::<&str>, entry.name_raw())
                }
            };
            let is_dir = name.ends_with('/');
            let path = name.trim_start_matches("./").trim_start_matches('/');
            entries.insert(path.into(), ZipEntry { index, is_dir });
        }
        Ok(Self {
            archive: RefCell::new(archive),
            entries,
        })
    }

    /// Lists a folder, including the subfolders that have no entry of their own.
    fn list(&self, folder: &Path) -> Entries {
        let mut entries = Entries::new();
        for (path, entry) in self.below(folder) {
            let mut components = path.iter();
            if let Some(name) = components.next() {
                let is_dir = entry.is_dir || components.next().is_some();
                entries.insert(name.to_string_lossy().into(), is_dir);
            }
        }
        entries
    }

    /// Returns the entries at or below `root`, with paths relative to it.
    fn below<'a>(&'a self, root: &'a Path) -> impl Iterator<Item = (&'a Path, ZipEntry)> {
        // Paths are sorted by component, so these entries come in one run that starts at `root`.
        let following = self.entries.range(root.to_owned()..);
        following.map_while(move |(path, entry)| Some((path.strip_prefix(root).ok()?, *entry)))
    }

    /// Returns the modification time of `entry`.
    fn time(&self, entry: ZipEntry) -> Option<DateTime> {
        let mut archive = self.archive.borrow_mut();
        let time = archive.by_index_raw(entry.index).ok()?.last_modified()?;
        time.try_into().ok()
    }

    /// Extracts the file or folder `source` as `name` in `destination`. If `name` is empty, the
    /// folder's contents go directly there.
    fn extract(
        &self,
        source: &Path,
        name: &str,
        destination: &Path,
        budget: &mut Budget,
    ) -> Result<(), ArchiveError> {
        let extract = |selection, budget: &mut Budget| {
            let entries = self.below(source);
            let files = entries.map(|(path, entry)| (entry.index, Path::new(name).join(path)));
            let archive = &mut self.archive.borrow_mut();
            archive::extract_entries(archive, files, destination, selection, budget)
        };
        extract(Selection::Work, budget)?;

        // A history that is too large must not fail the upload. Git then reports it as damaged.
        if let Err(ArchiveError::Host(error)) = extract(Selection::History, &mut Budget::default())
        {
            return Err(error.into());
        }
        Ok(())
    }
}

fn copy_within_budget(
    source: &Path,
    target: &Path,
    budget: &mut Budget,
) -> Result<(), ArchiveError> {
    let name = Path::new(target.file_name().unwrap_or_default());

    // An archive may hold build output. Its other files count when it is opened.
    let limit = if archive::is_archive(source) {
        Limit::ReadBytes
    } else {
        Limit::WrittenBytes
    };
    budget.spend(limit, fs::metadata(source)?.len(), name)?;
    fs::copy(source, target)?;
    Ok(())
}

/// Creates a temporary folder that running submissions cannot enter.
fn create_private_folder() -> io::Result<(PathBuf, Workdir)> {
    let scratch = Workdir::create(&env::temp_dir())?;
    let folder = scratch.path().join("upload");
    std::fs::DirBuilder::new().mode(0o700).create(&folder)?;
    Ok((folder, scratch))
}
