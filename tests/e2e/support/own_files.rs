//! A user's own files in the folders that a command writes.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use walkdir::WalkDir;

/// `verify` accepts this name in the folder of an exercise.
const NAME: &str = "notes.md";
const TEXT: &str = "my own notes";

/// Files that no command may change or remove.
#[must_use]
pub struct OwnFiles(Vec<PathBuf>);

impl OwnFiles {
    /// Writes an old file into `root` and into each folder below `root`.
    pub fn add(root: &Path) -> Self {
        let entries = WalkDir::new(root).into_iter().flatten();
        let folders = entries.filter(|entry| entry.file_type().is_dir());
        let files = Vec::from_iter(folders.map(|folder| folder.path().join(NAME)));
        assert!(!files.is_empty(), "`{}` is no folder", root.display());

        for path in &files {
            fs::write(path, TEXT).expect("the folder is writable");
            let file = File::open(path).expect("the file was written");
            file.set_modified(SystemTime::UNIX_EPOCH)
                .expect("the file is ours");
        }
        Self(files)
    }

    /// Asserts that `command` has left all files as they were.
    #[track_caller]
    pub fn assert_intact(&self, command: &str) {
        for file in &self.0 {
            let text = fs::read_to_string(file).unwrap_or_default();
            assert_eq!(text, TEXT, "`{command}` changed `{}`", file.display());
        }
    }
}
