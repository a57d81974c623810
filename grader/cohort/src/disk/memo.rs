//! *Memos*: values that are slow to compute, stored with a digest of their inputs.
//!
//! A memo is safe to lose. It is read only if it is intact, and if this build of the program wrote it
//! for the same inputs. Its format can therefore change with any build.

use std::collections::BTreeSet;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use fs_err as fs;
use jiff::Timestamp;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::layout::MEMOS;
use super::storage;

/// The identity of this build. The engine's digest would not do, because it leaves out scoring and
/// rendering.
static BUILD: LazyLock<String> = LazyLock::new(|| match fs::metadata("/proc/self/exe") {
    Ok(file) => {
        let changed = (file.ctime(), file.ctime_nsec());
        format!("{} {} {changed:?}", file.ino(), file.size())
    }
    // An unknown build shares no memo with another run.
    Err(_) => Timestamp::now().to_string(),
});

/// The end of a memo's file name. Other files are the user's, and are never removed.
const SUFFIX: &str = ".memo";

/// The folder with one kind of memo. Each file has a line with a checksum, and then JSON.
pub(crate) struct Memos {
    folder: PathBuf,
}

impl Memos {
    /// Returns the memos of this `kind` in the class in `dir`.
    pub(crate) fn new(dir: &Path, kind: &str) -> Self {
        let folder = dir.join(MEMOS).join(kind);
        Self { folder }
    }

    /// Returns the memo `name`, if it was written for the same digest of `inputs`.
    pub(crate) fn read<T: DeserializeOwned>(&self, name: &str, inputs: &str) -> Option<T> {
        let text = fs::read_to_string(self.path_of(name)).ok()?;
        let (checksum, json) = text.split_once('\n')?;
        if checksum != compute_checksum(inputs, json) {
            return None;
        }
        serde_json::from_str(json).ok()
    }

    /// Replaces the memo `name` with `value`, which was computed from the digest `inputs`.
    pub(crate) fn write(&self, name: &str, inputs: &str, value: &impl Serialize) -> io::Result<()> {
        let json = serde_json::to_string(value)?;
        let text = format!("{}\n{json}", compute_checksum(inputs, &json));

        // The checksum reveals half a file, so the write need be neither atomic nor durable.
        let path = self.path_of(name);
        storage::remove(&path)?;
        storage::append(&path, text.as_bytes())
    }

    /// Removes all memos except those with these `names`.
    pub(crate) fn retain(&self, names: &BTreeSet<&str>) -> io::Result<()> {
        if !self.folder.is_dir() {
            return Ok(());
        }
        for entry in fs::read_dir(&self.folder)? {
            let entry = entry?;
            let file_name = entry.file_name();
            if let Some(name) = file_name.to_string_lossy().strip_suffix(SUFFIX)
                && !names.contains(name)
            {
                storage::remove(&entry.path())?;
            }
        }
        Ok(())
    }

    fn path_of(&self, name: &str) -> PathBuf {
        self.folder.join(format!("{name}{SUFFIX}"))
    }
}

fn compute_checksum(inputs: &str, json: &str) -> String {
    storage::digest_json(&(&*BUILD, inputs, storage::digest(json.as_bytes())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_memo_is_read_only_if_it_is_intact_and_has_the_same_inputs() {
        let dir = tempfile::tempdir().unwrap();
        let memos = Memos::new(dir.path(), "marks");
        memos.write("ada", "inputs", &1234).unwrap();

        assert_eq!(memos.read("ada", "inputs"), Some(1234));
        assert_eq!(memos.read::<u32>("ada", "other inputs"), None);

        let path = memos.path_of("ada");
        let text = fs::read_to_string(&path).unwrap();
        for damaged in [&text[..text.len() - 1], &text.replace("\n1", "\n9")] {
            fs::write(&path, damaged).unwrap();
            assert_eq!(memos.read::<u32>("ada", "inputs"), None);
        }
    }
}
