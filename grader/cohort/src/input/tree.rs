//! Uniform access to a class in a folder or an archive.
//!
//! A zip is extracted one upload at a time, each within its own budget, so that a damaged or huge
//! entry affects only its author.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::env;
use std::io::{self, BufRead, BufReader};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use fs_err::{self as fs, File};
use zip::ZipArchive;

use super::Part;
use moulinette_host::workdir::Workdir;
use moulinette_submission::archive::{self, ArchiveError, Budget};

/// The allowance for a tar archive, which can only be extracted as a whole.
const CLASS_BUDGET: Budget = Budget {
    files: 2_000_000,
    written_bytes: 16 << 30,
    entries: 20_000_000,
    read_bytes: 64 << 30,
};

/// Hidden entries that tools create.
const CLUTTER: [&str; 5] = [".git", ".github", ".gitignore", ".DS_Store", "__MACOSX"];

/// The names in a folder, each with whether it is a folder itself.
pub(super) type Entries = BTreeMap<String, bool>;

pub(super) struct Tree {
    /// The class's folder, on disk or within the zip.
    root: PathBuf,
    zip: Option<Zip>,
    /// The canonical path of the class directory.
    output: Option<PathBuf>,
    _scratch: Option<Workdir>,
}

struct Zip {
    archive: RefCell<ZipArchive<BufReader<File>>>,
    /// The index of each entry, and whether it is a folder.
    entries: BTreeMap<PathBuf, (usize, bool)>,
}

impl Tree {
    pub fn open(path: &Path, output: &Path) -> Result<Self, ArchiveError> {
        if path.is_dir() {
            return Ok(Self {
                root: path.to_owned(),
                zip: None,
                output: output.canonicalize().ok(),
                _scratch: None,
            });
        }
        let mut reader = BufReader::new(File::open(path)?);
        if !reader.fill_buf()?.starts_with(b"PK") {
            let (root, scratch) = private_folder()?;
            archive::extract(path, &root, &mut { CLASS_BUDGET })?;
            return Ok(Self {
                root,
                zip: None,
                output: None,
                _scratch: Some(scratch),
            });
        }
        let archive = ZipArchive::new(reader).map_err(archive::damaged)?;
        let mut entries = BTreeMap::new();
        for (index, name) in archive.file_names().enumerate() {
            let name = name.map_err(archive::damaged)?.replace('\\', "/");
            let path = name.trim_start_matches("./").trim_start_matches('/');
            entries.insert(path.into(), (index, name.ends_with('/')));
        }
        Ok(Self {
            root: PathBuf::new(),
            zip: Some(Zip {
                archive: archive.into(),
                entries,
            }),
            output: None,
            _scratch: None,
        })
    }

    /// Makes a subfolder the root.
    pub fn enter(&mut self, folder: &str) {
        self.root.push(folder);
    }

    /// Lists a folder, without hidden entries and the class directory.
    pub fn list(&self, folder: &str) -> io::Result<Entries> {
        let mut entries = self.list_all(folder)?;
        entries.retain(|name, _| !name.starts_with('.'));
        Ok(entries)
    }

    /// Lists the hidden entries of the root, apart from those that tools create.
    pub fn list_hidden(&self) -> io::Result<Entries> {
        let mut entries = self.list_all("")?;
        entries.retain(|name, _| name.starts_with('.'));
        Ok(entries)
    }

    fn list_all(&self, folder: &str) -> io::Result<Entries> {
        let (folder, mut entries) = (self.root.join(folder), Entries::new());
        if let Some(zip) = &self.zip {
            for (path, (_, is_dir)) in zip.below(&folder) {
                let mut parts = path.iter();
                if let Some(name) = parts.next() {
                    entries.insert(
                        name.to_string_lossy().into(),
                        is_dir || parts.next().is_some(),
                    );
                }
            }
        } else {
            for entry in fs::read_dir(folder)? {
                let entry = entry?;
                if self.output.is_none() || entry.path().canonicalize().ok() != self.output {
                    entries.insert(
                        entry.file_name().to_string_lossy().into(),
                        !entry.path().is_file(),
                    );
                }
            }
        }
        entries.retain(|name, _| !CLUTTER.contains(&name.as_str()) && !name.starts_with("._"));
        Ok(entries)
    }

    /// Passes the contents of a file to `parse`.
    pub fn read<T>(
        &self,
        file: &str,
        parse: fn(&mut dyn BufRead) -> io::Result<T>,
    ) -> io::Result<T> {
        let path = self.root.join(file);
        let Some(zip) = &self.zip else {
            return parse(&mut BufReader::new(File::open(path)?));
        };
        let (index, _) = zip.entries.get(&path).ok_or(io::ErrorKind::NotFound)?;
        parse(&mut BufReader::new(
            zip.archive.borrow_mut().by_index(*index)?,
        ))
    }

    /// Returns, for each file at the top of an upload, a number that grows with its time in the zip.
    ///
    /// The times of files on disk are not used, because copying changes them.
    pub fn upload_times(&self, parts: &[Part]) -> BTreeMap<String, u64> {
        let mut times = BTreeMap::new();
        let Some(zip) = &self.zip else { return times };
        for part in parts {
            for (path, (index, _)) in zip.below(&self.root.join(&part.entry)) {
                let mut archive = zip.archive.borrow_mut();
                let time = archive
                    .by_index_raw(index)
                    .ok()
                    .and_then(|entry| entry.last_modified());
                if let (Some(name), Some(time)) =
                    (Path::new(&part.file).join(path).iter().next(), time)
                {
                    let latest: &mut u64 = times.entry(name.to_string_lossy().into()).or_default();
                    *latest = (*latest)
                        .max((u64::from(time.datepart()) << 16) | u64::from(time.timepart()));
                }
            }
        }
        times
    }

    /// Returns a folder with the parts of one upload, and its owner if it is temporary.
    pub fn stage(&self, parts: &[Part]) -> Result<(PathBuf, Option<Workdir>), ArchiveError> {
        if let (None, [Part { entry, file, .. }]) = (&self.zip, parts)
            && file.is_empty()
        {
            return Ok((self.root.join(entry), None));
        }
        let (folder, scratch) = private_folder()?;
        let mut budget = Budget::default();
        for Part { entry, file, .. } in parts {
            let entry = self.root.join(entry);
            if let Some(zip) = &self.zip {
                let files = zip
                    .below(&entry)
                    .map(|(path, (index, _))| (index, Path::new(file).join(path)));
                archive::extract_entries(
                    &mut zip.archive.borrow_mut(),
                    files,
                    &folder,
                    &mut budget,
                )?;
            } else if fs::metadata(&entry)?.len() > budget.written_bytes {
                return Err(ArchiveError::TooLarge);
            } else {
                budget.written_bytes = budget
                    .written_bytes
                    .saturating_sub(fs::copy(entry, folder.join(file))?);
            }
        }
        Ok((folder, Some(scratch)))
    }
}

impl Zip {
    /// Returns the entries at or below `root`, with paths relative to it.
    fn below<'a>(&'a self, root: &'a Path) -> impl Iterator<Item = (&'a Path, (usize, bool))> {
        let following = self.entries.range(root.to_owned()..);
        following.map_while(move |(path, entry)| Some((path.strip_prefix(root).ok()?, *entry)))
    }
}

/// Creates a temporary folder that running submissions cannot enter.
fn private_folder() -> io::Result<(PathBuf, Workdir)> {
    let scratch = Workdir::create(&env::temp_dir())?;
    let folder = scratch.path().join("upload");
    std::fs::DirBuilder::new().mode(0o700).create(&folder)?;
    Ok((folder, scratch))
}
