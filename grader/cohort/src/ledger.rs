//! Remembers which outputs moulinette wrote, so that it never destroys a file of the instructor's.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use fs_err as fs;
use serde::{Deserialize, Serialize};

use super::storage::{self, Format};

const LEDGER: &str = ".outputs.json";
/// The ledger of the files that only some runs write, and that the others leave alone.
const EXPORTS: &str = ".exports.json";

/// The digests of the outputs, by relative path. A file without a digest was being replaced.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Ledger {
    format: Format,
    files: BTreeMap<String, Option<String>>,
}

/// Replaces the outputs of a class or a term with a new set.
pub(super) struct Writer {
    dir: PathBuf,
    /// The digests of the files that were found.
    found: BTreeMap<String, String>,
    written: Mutex<Ledger>,
    is_synced: bool,
    /// The files that the instructor had written or edited, each with the path of its copy.
    pub kept: Vec<(String, String)>,
}

impl Ledger {
    /// Reads the ledger of the class in `dir`. Without a readable one, no file counts as ours.
    pub fn read(dir: &Path) -> Self {
        Self::read_file(&dir.join(LEDGER))
    }

    fn read_file(path: &Path) -> Self {
        storage::read_json(path, "")
            .ok()
            .flatten()
            .unwrap_or_default()
    }

    /// Returns whether moulinette wrote the file, which now has this digest.
    pub fn is_ours(&self, file: &str, digest: &str) -> bool {
        let written = self.files.get(file);
        written.is_some_and(|written| written.as_ref().is_none_or(|written| written == digest))
    }

    fn save(&self, dir: &Path) -> io::Result<()> {
        storage::write(&dir.join(LEDGER), &serde_json::to_vec(self)?)
    }
}

/// Replaces an export in `dir`. If the instructor had written or edited that file, keeps a copy and
/// returns a message that names it.
pub fn write_export(dir: &Path, file: &str, bytes: &[u8]) -> io::Result<Option<String>> {
    let mut ledger = Ledger::read_file(&dir.join(EXPORTS));
    let old = storage::read(&dir.join(file))?;
    let is_theirs =
        old.is_some_and(|old| old != bytes && !ledger.is_ours(file, &storage::digest(&old)));
    let copy = is_theirs
        .then(|| storage::keep_copy(dir, file))
        .transpose()?;
    storage::write(&dir.join(file), bytes)?;
    ledger
        .files
        .insert(file.to_owned(), Some(storage::digest(bytes)));
    storage::write(&dir.join(EXPORTS), &serde_json::to_vec(&ledger)?)?;
    Ok(copy.map(|copy| describe_copy(file, &copy)))
}

/// Tells the instructor where their version of `file` is now.
pub(super) fn describe_copy(file: &str, copy: &str) -> String {
    format!("`{file}` had contents of yours, which are now in `{copy}`")
}

impl Writer {
    /// Prepares to write the `planned` files. Of those in the way that are not ours, it keeps a
    /// copy unless `is_current` says that their contents stay.
    pub fn begin(
        dir: &Path,
        planned: BTreeSet<String>,
        is_current: impl Fn(&str, &[u8]) -> bool,
    ) -> io::Result<Self> {
        let earlier = Ledger::read(dir);
        // The ledger may come from another machine.
        let is_inside = |file: &&String| file.split('/').all(|part| !["", ".."].contains(&part));
        let files: BTreeSet<&String> = earlier
            .files
            .keys()
            .filter(is_inside)
            .chain(&planned)
            .collect();
        let (mut found, mut kept) = (BTreeMap::new(), Vec::new());
        for &file in &files {
            if let Some(bytes) = storage::read(&dir.join(file))? {
                let digest = storage::digest(&bytes);
                if !earlier.is_ours(file, &digest) && !is_current(file, &bytes) {
                    kept.push((file.clone(), storage::keep_copy(dir, file)?));
                }
                found.insert(file.clone(), digest);
            }
        }
        let files = files.into_iter().map(|file| (file.clone(), None)).collect();
        let format = Format::V2;
        Ledger { format, files }.save(dir)?;
        Ok(Self {
            dir: dir.to_owned(),
            found,
            written: Mutex::default(),
            is_synced: true,
            kept,
        })
    }

    /// Stops waiting for each file to reach the disk. After a power cut, the next run takes a
    /// damaged file for an edited one, and so replaces it too.
    pub fn without_sync(self) -> Self {
        Self {
            is_synced: false,
            ..self
        }
    }

    /// Writes one of the planned files, unless it has these contents already.
    pub fn write(&self, file: &str, bytes: &[u8]) -> io::Result<()> {
        let digest = storage::digest(bytes);
        if self.found.get(file) != Some(&digest) {
            storage::replace(&self.dir.join(file), bytes, self.is_synced)?;
        }
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.files.insert(file.to_owned(), Some(digest));
        Ok(())
    }

    /// Removes the earlier outputs that were not written again, and those that a kill cut short.
    pub fn finish(self) -> io::Result<()> {
        let written = self
            .written
            .into_inner()
            .unwrap_or_else(PoisonError::into_inner);
        for file in self
            .found
            .keys()
            .filter(|file| !written.files.contains_key(*file))
        {
            storage::remove(&self.dir.join(file))?;
        }
        let folders = written
            .files
            .keys()
            .filter_map(|file| Path::new(file).parent());
        for folder in folders.collect::<BTreeSet<_>>() {
            for entry in fs::read_dir(self.dir.join(folder))? {
                let entry = entry?;
                if entry
                    .file_name()
                    .to_string_lossy()
                    .starts_with(storage::TEMPORARY)
                {
                    storage::remove(&entry.path())?;
                }
            }
        }
        written.save(&self.dir)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_export_is_copied_before_it_is_replaced_only_if_it_was_edited() {
        let dir = tempfile::tempdir().unwrap();
        let write = |bytes: &[u8]| write_export(dir.path(), "sheet.csv", bytes).unwrap();
        assert_eq!(write(b"first"), None);
        assert_eq!(write(b"second"), None);
        fs::write(dir.path().join("sheet.csv"), "edited").unwrap();
        assert!(write(b"third").is_some());
        assert_eq!(
            fs::read(dir.path().join("kept/1/sheet.csv")).unwrap(),
            b"edited"
        );
    }
}
