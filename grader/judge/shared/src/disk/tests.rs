//! Tests of the meter, and a temporary folder for those of this module.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{self, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::{env, thread};

use super::*;

const LIMIT: u64 = 1 << 20;

/// A folder that is removed on drop. Kits build this crate, so it has no test dependencies.
pub(super) struct TempFolder(PathBuf);

impl TempFolder {
    pub fn new() -> Self {
        static COUNT: AtomicU32 = AtomicU32::new(0);

        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let path = env::temp_dir().join(format!("judge-test-{}-{number}", process::id()));
        fs::create_dir(&path).unwrap();
        Self(path)
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Creates a file of `length` bytes that occupies no blocks.
    fn add(&self, name: &str, length: u64) -> File {
        let file = File::create(self.0.join(name)).unwrap();
        file.set_len(length).unwrap();
        file
    }

    fn meter(&self) -> Meter {
        Meter::start(DiskLimit {
            folder: self.0.clone(),
            bytes: LIMIT,
        })
    }
}

impl Drop for TempFolder {
    fn drop(&mut self) {
        let _ = remove_tree(&self.0);
    }
}

#[test]
fn files_count_by_length_and_other_entries_as_one_block() {
    let folder = TempFolder::new();
    let path = |name| folder.path().join(name);
    fs::create_dir(path("inner")).unwrap();
    folder.add("empty", 0);
    folder.add("inner/sparse", 10 * BLOCK_BYTES + 1);
    fs::hard_link(path("inner/sparse"), path("second-name")).unwrap();
    symlink("/usr", path("link")).unwrap();

    assert_eq!(usage(folder.path()), (4 + 11) * BLOCK_BYTES);
}

#[test]
fn earlier_files_do_not_count_and_an_excess_is_remembered() {
    let folder = TempFolder::new();
    folder.add("earlier", 3 * LIMIT);
    let mut meter = folder.meter();

    folder.add("large", LIMIT - BLOCK_BYTES);
    assert_eq!(meter.check(), Ok(()));
    folder.add("last", 0);
    assert_eq!(meter.check(), Err(OutOfDisk { limit: LIMIT }));

    remove_contents(folder.path()).unwrap();
    assert_eq!(usage(folder.path()), 0);
    assert!(meter.check().is_err() && meter.poll(&[]).is_err());
}

#[test]
fn a_deleted_file_counts_while_it_is_open() {
    let folder = TempFolder::new();
    let mut meter = folder.meter();
    let mut holder = Command::new("cat")
        .stdin(Stdio::piped())
        .stdout(folder.add("deleted", LIMIT))
        .spawn()
        .unwrap();
    fs::remove_file(folder.path().join("deleted")).unwrap();
    assert_eq!(meter.check(), Ok(()));

    thread::sleep(MIN_INTERVAL);
    let sampled = meter.poll(&[holder.id()]);
    holder.wait().unwrap();
    assert!(sampled.is_err());
}

#[test]
fn a_locked_folder_is_counted_and_stays_locked() {
    let folder = TempFolder::new();
    let mut meter = folder.meter();
    let locked = folder.path().join("locked");
    fs::create_dir(&locked).unwrap();
    folder.add("locked/large", LIMIT);
    fs::set_permissions(&locked, Permissions::from_mode(0o000)).unwrap();

    assert!(meter.check().is_err());
    let mode = fs::metadata(&locked).unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0);
}

#[test]
fn too_deep_a_tree_exceeds_the_limit() {
    let folder = TempFolder::new();
    let mut meter = folder.meter();
    let deepest = folder.path().join("d/".repeat(MAX_DEPTH));

    fs::create_dir_all(&deepest).unwrap();
    assert_eq!(meter.check(), Ok(()));
    fs::create_dir(deepest.join("d")).unwrap();
    assert!(meter.check().is_err());
}
