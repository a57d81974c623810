//! Remembers which outputs moulinette wrote, so that it never destroys a file of the instructor's.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use fs_err as fs;
use serde::{Deserialize, Serialize};

use super::layout::LEDGER;
use super::staging::Staging;
use super::storage::{self, Format};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The name of the file that lists the exports which moulinette wrote. Exports have a ledger of
/// their own because only some runs write an export, and the other runs must not remove it.
const EXPORTS: &str = ".exports.json";

/// The extension of a ledger's journal, which replaces that of the ledger. A run adds a line to the
/// journal before it writes a file, so that the next run recognises the files of a run that stopped.
const JOURNAL: &str = "journal";

/// A list of the files that moulinette wrote: the digest of each file, by its relative path. A file
/// without a digest may have been edited.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Ledger {
    format: Format,
    files: BTreeMap<String, Option<String>>,
    /// The number of the class's state that the outputs show, or 0 while they are being replaced.
    #[serde(default)]
    pub(crate) state: u32,
    /// The paths and digests of the files that stopped runs wrote, or were about to write.
    #[serde(skip)]
    journal: BTreeSet<(String, String)>,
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
        let read = |path: &Path| storage::read(path).ok().flatten().unwrap_or_default();
        let mut ledger: Self = serde_json::from_slice(&read(path)).unwrap_or_default();

        // A kill can leave half a line.
        for line in read(&path.with_extension(JOURNAL)).split(|&byte| byte == b'\n') {
            ledger.journal.extend(serde_json::from_slice(line).ok());
        }
        ledger
    }

    /// Returns whether moulinette has written `file`.
    pub(crate) fn has(&self, file: &str) -> bool {
        self.files.contains_key(file)
    }

    /// Returns whether `file`, whose contents now have this `digest`, is as moulinette wrote it.
    pub(crate) fn is_unedited(&self, file: &str, digest: &str) -> bool {
        let recorded = self.files.get(file).and_then(Option::as_deref);
        recorded == Some(digest) || self.journal.contains(&(file.to_owned(), digest.to_owned()))
    }

    /// Returns the paths of the files that moulinette may have written.
    fn paths(&self) -> impl Iterator<Item = &String> {
        let unfinished = self.journal.iter().map(|(file, _)| file);

        // The ledger may come from another machine, so ignore paths that lead out of its folder.
        let all = self.files.keys().chain(unfinished);
        all.filter(|file| stays_inside(file))
    }

    fn save(&self, path: &Path) -> io::Result<()> {
        storage::write(path, &serde_json::to_vec(self)?)
    }

    /// Notes in the ledger of the class in `dir` that the outputs show no state in full.
    fn save_as_unfinished(&mut self, dir: &Path) -> io::Result<()> {
        if self.state == 0 {
            return Ok(());
        }
        self.state = 0;
        self.save(&dir.join(LEDGER))
    }
}

/// Removes those of the outputs `files` that exist in `dir`. Keeps a copy of each file that the
/// instructor may have edited, and returns a message for each copy.
pub(crate) fn remove_outputs(dir: &Path, files: &[String]) -> io::Result<Vec<Message>> {
    let mut ledger = Ledger::read(dir);
    ledger.save_as_unfinished(dir)?;

    let mut messages = Vec::new();
    for file in files {
        messages.extend(remove_or_keep(dir, &ledger, file)?);
    }
    Ok(messages)
}

/// Like [`remove_outputs`], for one export.
pub(crate) fn remove_export(dir: &Path, file: &str) -> io::Result<Option<Message>> {
    remove_or_keep(dir, &Ledger::read_file(&dir.join(EXPORTS)), file)
}

fn remove_or_keep(dir: &Path, ledger: &Ledger, file: &str) -> io::Result<Option<Message>> {
    let Some(bytes) = storage::read(&dir.join(file))? else {
        return Ok(None);
    };

    let mut message = None;
    if !ledger.is_unedited(file, &storage::digest(&bytes)) {
        message = Some(describe_copy(file, &storage::keep_copy(dir, file)?));
    }
    storage::remove(&dir.join(file))?;
    Ok(message)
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
        let mut earlier = Ledger::read(dir);
        let mut affected = planned;
        affected.extend(earlier.paths().cloned());
        affected.retain(|file| !is_untouched(file));

        let mut untouched = earlier.files.clone();
        untouched.retain(|file, _| is_untouched(file));

        // This run ends the journal, so the ledger takes over the files that only the journal has.
        for (file, digest) in &earlier.journal {
            let is_kept = is_untouched(file) && stays_inside(file);
            if is_kept && storage::digest_file(&dir.join(file))?.as_ref() == Some(digest) {
                untouched.insert(file.clone(), Some(digest.clone()));
            }
        }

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

        earlier.save_as_unfinished(dir)?;

        Ok(Self {
            dir: dir.to_owned(),
            digests_on_disk,
            written: Mutex::default(),
            untouched,
            backups,
        })
    }

    /// Notes that the outputs show the class's state with this `number`.
    pub(crate) fn set_state(&self, number: u32) {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.state = number;
    }

    /// Writes one of the planned files, unless it has these contents already.
    pub(crate) fn write(&self, file: &str, bytes: &[u8]) -> io::Result<()> {
        let digest = storage::digest(bytes);
        self.replace(file, &digest, |path| storage::write(path, bytes))
    }

    /// Like [`Self::write`], for the contents that `staging` has under this `digest`.
    pub(crate) fn install(&self, staging: &Staging, file: &str, digest: &str) -> io::Result<()> {
        let staged = staging.path_of(file, digest);
        self.replace(file, digest, |path| storage::move_file(&staged, path))
    }

    /// Gives `file` the contents with this `digest`, by calling `write` with its path if need be.
    fn replace(
        &self,
        file: &str,
        digest: &str,
        write: impl FnOnce(&Path) -> io::Result<()>,
    ) -> io::Result<()> {
        if self.digests_on_disk.get(file).map(String::as_str) != Some(digest) {
            self.keep_recent_edit(file)?;
            self.add_to_journal(file, digest)?;
            write(&self.dir.join(file))?;
        }

        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written
            .files
            .insert(file.to_owned(), Some(digest.to_owned()));
        Ok(())
    }

    /// Keeps a copy of `file` if the instructor has saved it since this run began to write.
    fn keep_recent_edit(&self, file: &str) -> io::Result<()> {
        let digest = storage::digest_file(&self.dir.join(file))?;
        if digest.is_some() && digest.as_ref() != self.digests_on_disk.get(file) {
            storage::keep_copy(&self.dir, file)?;
        }
        Ok(())
    }

    fn add_to_journal(&self, file: &str, digest: &str) -> io::Result<()> {
        // The line break comes first, to end any half line of a killed run.
        let line = format!("\n{}", serde_json::to_string(&(file, digest))?);

        // Appending is not atomic on a network file system, so the threads take turns.
        let _turn = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        storage::append(&self.journal_path(), line.as_bytes())
    }

    fn journal_path(&self) -> PathBuf {
        self.dir.join(LEDGER).with_extension(JOURNAL)
    }

    /// Removes the outputs of earlier runs that were not written again, and the temporary files
    /// that a killed run left behind. Then saves the ledger.
    pub(crate) fn finish(self) -> io::Result<()> {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        for file in self.digests_on_disk.keys() {
            if !written.files.contains_key(file) {
                self.keep_recent_edit(file)?;
                storage::remove(&self.dir.join(file))?;
            }
        }

        let folders: BTreeSet<&Path> = written
            .files
            .keys()
            .filter_map(|file| Path::new(file).parent())
            .collect();
        for folder in folders {
            let folder = self.dir.join(folder);
            remove_temporary_files(&folder)?;
            storage::sync_folder(&folder)?;
        }

        written.files.extend(self.untouched.clone());
        written.save(&self.dir.join(LEDGER))?;
        storage::remove(&self.journal_path())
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

    fn begin(dir: &Path) -> Writer {
        let planned = BTreeSet::from(["grades.csv".to_owned()]);
        Writer::begin_except(dir, planned, |_, _| false, |_| false).unwrap()
    }

    #[test]
    fn a_file_without_a_digest_counts_as_edited() {
        let dir = tempfile::tempdir().unwrap();
        let ledger = r#"{"format": "moulinette.class/2", "files": {"grades.csv": null}}"#;
        fs::write(dir.path().join(LEDGER), ledger).unwrap();
        fs::write(dir.path().join("grades.csv"), "edited").unwrap();

        assert_eq!(begin(dir.path()).backups.len(), 1);
    }

    #[test]
    fn an_edit_during_a_run_is_kept() {
        let dir = tempfile::tempdir().unwrap();
        let writer = begin(dir.path());
        fs::write(dir.path().join("grades.csv"), "edited").unwrap();

        writer.write("grades.csv", b"new").unwrap();

        let copy = fs::read(dir.path().join("kept/1/grades.csv")).unwrap();
        assert_eq!(copy, b"edited");
    }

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
