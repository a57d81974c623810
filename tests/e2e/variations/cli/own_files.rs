//! Commands that write leave a user's own files alone.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use walkdir::WalkDir;

use crate::support::{Site, accessible_dir, copy};

const TEXT: &str = "my own notes";

/// Writes an old file into `root` and into each folder below `root`. Returns the files.
fn add_own_files(root: &Path) -> Vec<PathBuf> {
    let entries = WalkDir::new(root).into_iter().flatten();
    let folders = entries.filter(|entry| entry.file_type().is_dir());
    let files = Vec::from_iter(folders.map(|folder| folder.path().join("my-own-notes.txt")));

    for path in &files {
        fs::write(path, TEXT).expect("the folder is writable");
        let file = File::open(path).expect("the file was written");
        file.set_modified(SystemTime::UNIX_EPOCH)
            .expect("the file is ours");
    }
    files
}

fn assert_intact(files: &[PathBuf], command: &str) {
    for file in files {
        let text = fs::read_to_string(file).unwrap_or_default();
        assert_eq!(text, TEXT, "`{command}` changed `{}`", file.display());
    }
}

#[test]
fn a_course_a_repository_and_a_class_keep_other_files() {
    let site = Site::new();
    site.run("new course course").expect(0);
    site.run("init work --course course").expect(0);
    copy(&site.path("work"), &site.path("all/ada"));
    site.run("cohort all --output class --course course")
        .expect(0);

    for (folder, command, status) in [
        ("work", "init work", 0),
        ("work", "grade work --output work/card.json", 0),
        (
            "work",
            "report work/card.json --report html=work/card.html",
            0,
        ),
        ("work", "handout work", 2),
        ("class", "cohort all --output class", 0),
        ("class", "rescore class", 0),
        ("course", "new exercise second", 0),
    ] {
        let files = add_own_files(&site.path(folder));
        site.run(&format!("{command} --course course"))
            .expect(status);
        assert_intact(&files, command);
    }
}

#[test]
fn a_cache_keeps_other_files() {
    let site = Site::new();
    let cache = accessible_dir();
    for folder in ["results/2025", "results/ab", "toolchain/arm", "kit/week-1"] {
        fs::create_dir_all(cache.path().join(folder)).unwrap();
    }
    let files = add_own_files(cache.path());

    let old_kit = cache.path().join("kit/0123456789abcdef");
    for command in ["kit prune", "kit clean"] {
        fs::create_dir(&old_kit).unwrap();
        fs::write(old_kit.join("lock"), "").unwrap();

        let arguments = format!("{command} --cache-dir {}", cache.path().display());
        site.run(&arguments).expect(0);

        assert_intact(&files, command);
        assert!(!old_kit.exists(), "{command}");
    }
}
