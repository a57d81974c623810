//! Remembers which outputs moulinette wrote, so that it never destroys a file of the instructor's.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use fs_err as fs;
use serde::{Deserialize, Serialize};

use super::layout::LEDGER;
use super::storage::{self, Format};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The name of the file that lists the exports which moulinette wrote. Exports have a ledger of
/// their own because only some runs write an export, and the other runs must not remove it.
const EXPORTS: &str = ".exports.json";

/// A list of the files that moulinette wrote: the digest of each file, by its relative path. A file
/// has no digest while it is being replaced.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Ledger {
    format: Format,
    files: BTreeMap<String, Option<String>>,
    /// The number of the class's state that the outputs show, or 0 while they are being replaced.
    #[serde(default)]
    pub(crate) state: u32,
    /// The number of changes to students that the class page does not show yet.
    #[serde(default)]
    pub(crate) page_lacks: usize,
}

/// Replaces the outputs of a class with a new set.
pub(crate) struct Writer {
    dir: PathBuf,
    /// The digests of the outputs that were on disk at the start.
    digests_on_disk: BTreeMap<String, String>,
    written: Mutex<Ledger>,
    /// The entries of the ledger for the outputs that stay as they are.
    untouched: BTreeMap<String, Option<String>>,
    /// The files that the instructor had written or edited, as pairs of the file's path and the
    /// path of its copy.
    pub(crate) backups: Vec<(String, String)>,
}

impl Ledger {
    /// Reads the ledger of the class in `dir`. If the ledger is missing or damaged, no file counts
    /// as written by moulinette.
    pub(crate) fn read(dir: &Path) -> Self {
        Self::read_file(&dir.join(LEDGER))
    }

    fn read_file(path: &Path) -> Self {
        let Ok(Some(bytes)) = storage::read(path) else {
            return Self::default();
        };
        serde_json::from_slice(&bytes).unwrap_or_default()
    }

    /// Returns whether `file`, whose contents now have this `digest`, is as moulinette wrote it.
    pub(crate) fn is_unedited(&self, file: &str, digest: &str) -> bool {
        match self.files.get(file) {
            Some(Some(written)) => written == digest,
            // A run was stopped while it replaced the file, after it had copied any edits.
            Some(None) => true,
            None => false,
        }
    }

    fn save(&self, path: &Path) -> io::Result<()> {
        storage::write(path, &serde_json::to_vec(self)?)
    }
}

/// Replaces the export `file` in `dir`. If the instructor had written or edited that file, keeps a
/// copy and returns a message that says where the copy is.
pub fn write_export(dir: &Path, file: &str, bytes: &[u8]) -> io::Result<Option<Message>> {
    let mut ledger = Ledger::read_file(&dir.join(EXPORTS));

    let mut message = None;
    if let Some(old) = storage::read(&dir.join(file))?
        && old != bytes
        && !ledger.is_unedited(file, &storage::digest(&old))
    {
        let copy = storage::keep_copy(dir, file)?;
        message = Some(describe_copy(file, &copy));
    }

    storage::write(&dir.join(file), bytes)?;
    ledger
        .files
        .insert(file.to_owned(), Some(storage::digest(bytes)));
    ledger.save(&dir.join(EXPORTS))?;
    Ok(message)
}

/// Returns the contents of the export `file` in `dir`, or `None` if the file is missing or was
/// edited.
pub(crate) fn read_export(dir: &Path, file: &str) -> io::Result<Option<Vec<u8>>> {
    let ledger = Ledger::read_file(&dir.join(EXPORTS));
    let bytes = storage::read(&dir.join(file))?;
    Ok(bytes.filter(|bytes| ledger.is_unedited(file, &storage::digest(bytes))))
}

/// Tells the instructor where their version of `file` is now.
pub(crate) fn describe_copy(file: &str, copy: &str) -> Message {
    msg!("remark-kept", file = file, copy = copy)
}

impl Writer {
    /// Prepares to write the `planned` output files, which are paths relative to `dir`, and to
    /// remove the other outputs of earlier runs. Returns the writer for these files.
    ///
    /// First makes a copy of each such file that the instructor wrote or edited. No copy is needed
    /// if `is_current(file, contents)` is true, which means that the file will keep these contents.
    /// The files for which `is_untouched` is true are neither written nor removed.
    pub(crate) fn begin_except(
        dir: &Path,
        planned: BTreeSet<String>,
        is_current: impl Fn(&str, &[u8]) -> bool,
        is_untouched: impl Fn(&str) -> bool,
    ) -> io::Result<Self> {
        // The ledger lists the files that the previous run wrote, with their digests.
        let earlier = Ledger::read(dir);
        let mut affected = planned;

        // The ledger may come from another machine, so ignore paths that lead out of `dir`.
        affected.extend(
            earlier
                .files
                .keys()
                .filter(|file| stays_inside(file))
                .cloned(),
        );

        affected.retain(|file| !is_untouched(file));
        let mut untouched = earlier.files.clone();
        untouched.retain(|file, _| is_untouched(file));

        let mut digests_on_disk = BTreeMap::new();
        let mut backups = Vec::new();
        for file in &affected {
            let Some(bytes) = storage::read(&dir.join(file))? else {
                continue;
            };
            let digest = storage::digest(&bytes);
            if !earlier.is_unedited(file, &digest) && !is_current(file, &bytes) {
                let copy = storage::keep_copy(dir, file)?;
                backups.push((file.clone(), copy));
            }
            digests_on_disk.insert(file.clone(), digest);
        }

        // Record the files without digests, which marks them as being replaced. If this run is
        // killed, the next one then does not mistake their new contents for the instructor's edits.
        let mut being_replaced = Ledger {
            files: untouched.clone(),
            ..Ledger::default()
        };
        for file in affected {
            being_replaced.files.insert(file, None);
        }
        being_replaced.save(&dir.join(LEDGER))?;

        Ok(Self {
            dir: dir.to_owned(),
            digests_on_disk,
            written: Mutex::default(),
            untouched,
            backups,
        })
    }

    /// Notes that the outputs show the class's state with this `number`, except that the class page
    /// lacks `page_lacks` changes to students.
    pub(crate) fn set_state(&self, number: u32, page_lacks: usize) {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.state = number;
        written.page_lacks = page_lacks;
    }

    /// Writes one of the planned files, unless it has these contents already.
    pub(crate) fn write(&self, file: &str, bytes: &[u8]) -> io::Result<()> {
        let digest = storage::digest(bytes);
        if self.digests_on_disk.get(file) != Some(&digest) {
            storage::write(&self.dir.join(file), bytes)?;
        }

        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.files.insert(file.to_owned(), Some(digest));
        Ok(())
    }

    /// Removes the outputs of earlier runs that were not written again, and the temporary files
    /// that a killed run left behind. Then saves the ledger.
    pub(crate) fn finish(self) -> io::Result<()> {
        let mut written = self
            .written
            .into_inner()
            .unwrap_or_else(PoisonError::into_inner);
        for file in self.digests_on_disk.keys() {
            if !written.files.contains_key(file) {
                storage::remove(&self.dir.join(file))?;
            }
        }

        let folders: BTreeSet<&Path> = written
            .files
            .keys()
            .filter_map(|file| Path::new(file).parent())
            .collect();
        for folder in folders {
            remove_temporary_files(&self.dir.join(folder))?;
        }

        written.files.extend(self.untouched);
        written.save(&self.dir.join(LEDGER))
    }
}

/// Returns whether the path `file` is relative, and never leads to a parent.
fn stays_inside(file: &str) -> bool {
    file.split('/').all(|part| !part.is_empty() && part != "..")
}

fn remove_temporary_files(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry
            .file_name()
            .to_string_lossy()
            .starts_with(storage::TEMPORARY)
        {
            storage::remove(&entry.path())?;
        }
    }
    Ok(())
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
