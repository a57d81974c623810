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

use crate::cohort::class::LOCK;
use crate::host::workdir::Workdir;
use crate::submission::archive::{self, ArchiveError, Budget};

/// The allowance for a tar archive, which can only be extracted as a whole.
const CLASS_BUDGET: Budget = Budget {
    files: 2_000_000,
    written_bytes: 16 << 30,
    entries: 20_000_000,
    read_bytes: 64 << 30,
};

/// The names in a folder, each with whether it is a folder itself.
pub(super) type Entries = BTreeMap<String, bool>;

pub(super) struct Tree {
    /// The class's folder, on disk or within the zip.
    root: PathBuf,
    zip: Option<Zip>,
    _scratch: Option<Workdir>,
}

struct Zip {
    archive: RefCell<ZipArchive<BufReader<File>>>,
    /// The index of each entry, and whether it is a folder.
    entries: BTreeMap<PathBuf, (usize, bool)>,
}

impl Tree {
    pub fn open(path: &Path) -> Result<Self, ArchiveError> {
        if path.is_dir() {
            return Ok(Self {
                root: path.to_owned(),
                zip: None,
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
            _scratch: None,
        })
    }

    /// Makes a subfolder the root.
    pub fn enter(&mut self, folder: &str) {
        self.root.push(folder);
    }

    /// Lists a folder, without hidden entries and class directories.
    pub fn list(&self, folder: &str) -> io::Result<Entries> {
        let (folder, mut entries) = (self.root.join(folder), Entries::new());
        if let Some(zip) = &self.zip {
            for (path, (_, is_dir)) in zip.below(&folder) {
                let mut parts = path.iter();
                if let Some(name) = parts.next() {
                    entries.insert(name.to_string_lossy().into(), is_dir || parts.next().is_some());
                }
            }
        } else {
            for entry in fs::read_dir(folder)? {
                let entry = entry?;
                if !entry.path().join(LOCK).exists() {
                    entries.insert(entry.file_name().to_string_lossy().into(), !entry.path().is_file());
                }
            }
        }
        entries.retain(|name, _| !name.starts_with('.') && name != "__MACOSX");
        Ok(entries)
    }

    /// Passes the contents of a file to `parse`.
    pub fn read<T>(&self, file: &str, parse: fn(&mut dyn BufRead) -> io::Result<T>) -> io::Result<T> {
        let path = self.root.join(file);
        let Some(zip) = &self.zip else {
            return parse(&mut BufReader::new(File::open(path)?));
        };
        let (index, _) = zip.entries.get(&path).ok_or(io::ErrorKind::NotFound)?;
        parse(&mut BufReader::new(zip.archive.borrow_mut().by_index(*index)?))
    }

    /// Returns a folder with the parts of one upload, and its owner if it is temporary.
    pub fn stage(&self, parts: &[(String, String)]) -> Result<(PathBuf, Option<Workdir>), ArchiveError> {
        if let (None, [(entry, file)]) = (&self.zip, parts)
            && file.is_empty()
        {
            return Ok((self.root.join(entry), None));
        }
        let (folder, scratch) = private_folder()?;
        let mut budget = Budget::default();
        for (entry, file) in parts {
            let entry = self.root.join(entry);
            if let Some(zip) = &self.zip {
                let files = zip
                    .below(&entry)
                    .map(|(path, (index, _))| (index, Path::new(file).join(path)));
                archive::extract_entries(&mut zip.archive.borrow_mut(), files, &folder, &mut budget)?;
            } else if fs::metadata(&entry)?.len() > budget.written_bytes {
                return Err(ArchiveError::TooLarge);
            } else {
                budget.written_bytes = budget.written_bytes.saturating_sub(fs::copy(entry, folder.join(file))?);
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
