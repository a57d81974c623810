//! Reads the files of an upload that are not graded, so that markers can see them.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};
use walkdir::{DirEntry, WalkDir};

use super::digest::{Digester, is_leftover};
use super::{LoadOutcome, Submission};
use crate::archive::escape_name;
use crate::file::{normalize_text, read_inside};
use crate::locate::{Folder, Layout};
use crate::sources::Sources;
use moulinette_model::clutter;
use moulinette_model::ids::ExerciseId;

/// The maximum size of one file, in bytes.
const MAX_FILE_BYTES: u64 = 256 << 10;
/// The maximum size of all texts of a [`FileSet`] together, in bytes.
const MAX_TOTAL_BYTES: usize = 2 << 20;
/// The maximum number of files in a [`FileSet`], including the files that are only named.
const MAX_FILES: usize = 300;
/// The path that stands for all files after the first [`MAX_FILES`].
const FURTHER_FILES: &str = "...";

/// The files of an upload besides its graded Rust sources. They affect no verdict.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherFiles {
    /// The other files in the folder of each exercise, such as the student's own tests.
    pub exercises: BTreeMap<ExerciseId, FileSet>,
    /// The files that belong to no exercise, by their path in the upload.
    pub outside: FileSet,
}

impl OtherFiles {
    /// Takes the digests that these files lack from a `later` reading of the same upload.
    pub fn complete_digests(&mut self, mut later: Self) {
        let complete = |files: &mut FileSet, later: FileSet| {
            if files.digests.is_empty() {
                files.digests = later.digests;
            }
        };

        for (id, files) in &mut self.exercises {
            complete(files, later.exercises.remove(id).unwrap_or_default());
        }
        complete(&mut self.outside, later.outside);
    }
}

/// Text files, and the names of the files that were not read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileSet {
    /// The texts by path, with `\n` line endings.
    pub texts: BTreeMap<String, String>,
    /// For each file or folder that was not read, the reason. The path of a folder ends with `/`.
    pub left_out: BTreeMap<String, String>,
    /// A digest of each file of `left_out` that is the student's work, such as a PDF. Files that
    /// were stored before 5.2 have none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub digests: BTreeMap<String, String>,
}

/// Reads the files of an upload that are not among the graded Rust sources of `submission`, so that
/// markers can see them. A file that cannot be read is only named. `layout` says which folders of
/// the upload hold exercises.
///
/// `later_entries` names the archives and folders at the top of the upload that belong to a later
/// version of the work than `submission`. Their files are not read.
pub(super) fn read(layout: &Layout, submission: &Submission, later_entries: &[&str]) -> OtherFiles {
    // Collect all folders that hold an exercise, including further copies of an exercise.
    let folder_lists = layout.copies.values().chain(layout.exercises.values());
    let exercise_folders: Vec<&Folder> = folder_lists.flatten().collect();

    let mut other = OtherFiles::default();

    // For each exercise, read the whole folder that was graded, then take out the graded sources.
    for (id, name) in &submission.folders {
        let Some(folder) = exercise_folders.iter().find(|folder| folder.name == *name) else {
            continue;
        };

        let mut files = FileSet::default();
        files.add_folder(&folder.path, "", usize::MAX);
        if let Some(LoadOutcome::Received(sources)) = submission.exercises.get(id) {
            files.remove_graded(sources);
        }
        other.exercises.insert(id.clone(), files);
    }

    // Read the files outside all exercises. Nested folders are listed too, so each folder is read
    // only to a depth of 1.
    for folder in &layout.unassigned {
        if !later_entries.contains(&top_entry(&folder.name)) {
            other.outside.add_folder(&folder.path, &folder.name, 1);
        }
    }

    // An archive inside the upload appears twice: as a file, and as a folder of the same name with
    // its contents. The file is not text, so it was just listed as left out. Remove it from that
    // list, since its contents were read.
    for folder in layout.unassigned.iter().chain(exercise_folders) {
        other.outside.left_out.remove(&folder.name);
        other.outside.digests.remove(&folder.name);
    }
    other
}

/// Returns the archive or folder at the top of an upload that contains `path`, such as `hw.zip` for
/// `hw.zip/ex00`.
pub(super) fn top_entry(path: &str) -> &str {
    path.split('/').next().unwrap_or_default()
}

/// The files that come with one copy of an exercise, besides its graded sources.
pub(super) struct TextsOfCopy {
    /// The texts and the digests of the files in the folder of the copy, by path.
    inside: BTreeMap<String, String>,
    /// The texts that belong to no exercise in the archive or folder around the copy, such as
    /// `hw.zip/ANSWER.md` for `hw.zip/ex00`. `None` if the copy is at the top of the upload.
    beside: Option<BTreeMap<String, String>>,
}

impl TextsOfCopy {
    /// Reads the texts of the copy in `folder`, whose graded sources were read as `outcome`.
    pub(super) fn read(layout: &Layout, folder: &Folder, outcome: &LoadOutcome) -> Self {
        let mut inside = FileSet::default();
        inside.add_folder(&folder.path, "", usize::MAX);
        if let LoadOutcome::Received(sources) = outcome {
            inside.remove_graded(sources);
        }

        // The paths leave out the name of the entry, in which copies always differ.
        let entry = top_entry(&folder.name);
        let mut beside = FileSet::default();
        for other in &layout.unassigned {
            if top_entry(&other.name) == entry {
                beside.add_folder(&other.path, &other.name[entry.len()..], 1);
            }
        }

        Self {
            inside: inside.into_contents(),
            beside: (folder.depth > 1).then_some(beside.into_contents()),
        }
    }

    /// Returns whether two copies have the same texts. The texts beside the copies are compared only
    /// if each copy has an archive or folder around it.
    pub(super) fn agrees_with(&self, other: &Self) -> bool {
        let are_comparable = self.beside.is_some() && other.beside.is_some();
        self.inside == other.inside && (!are_comparable || self.beside == other.beside)
    }
}

impl FileSet {
    /// Returns the text of each file of the student's work, or else its digest.
    fn into_contents(mut self) -> BTreeMap<String, String> {
        self.texts.retain(|path, _| !is_leftover(path));
        self.texts.extend(self.digests);
        self.texts
    }

    /// Removes the files that are graded as the Rust files of `sources`.
    fn remove_graded(&mut self, sources: &Sources) {
        let is_graded = |path: &String| sources.files.contains_key(path);
        self.texts.retain(|path, _| !is_graded(path));
        self.left_out.retain(|path, _| !is_graded(path));
        self.digests.retain(|path, _| !is_graded(path));

        // A file of a partial upload may be graded under another path, so compare the texts.
        if sources.is_partial() {
            self.texts
                .retain(|_, text| !sources.files.values().any(|graded| graded == text));
        }
    }

    /// Adds the files that are at most `depth` levels below `folder`. Each file is stored under
    /// `prefix` followed by its path below `folder`.
    ///
    /// The text of a readable file goes into `texts`. Any other file goes into `left_out`, with the
    /// reason to show to a marker.
    fn add_folder(&mut self, folder: &Path, prefix: &str, depth: usize) {
        let Ok(real_folder) = folder.canonicalize() else {
            return;
        };

        // A link could lead out of the upload.
        if folder.is_symlink() {
            return;
        }

        let walk = WalkDir::new(&real_folder).min_depth(1).max_depth(depth);
        let mut entries = walk.sort_by_file_name().into_iter();
        let mut digester = Digester::new(&real_folder);
        while let Some(entry) = entries.next() {
            if self.texts.len() + self.left_out.len() >= MAX_FILES {
                let reason = format!("only {MAX_FILES} files are listed");
                self.left_out.insert(FURTHER_FILES.to_owned(), reason);

                let digest = self.digests.entry(FURTHER_FILES.to_owned()).or_default();
                *digest = digester.of_remaining(digest, entry.ok(), entries);
                return;
            }

            // An entry that cannot be read is listed too, under the path in its error.
            let found = match &entry {
                Ok(entry) => entry.path(),
                Err(error) => error.path().unwrap_or(&real_folder),
            };
            let relative = found.strip_prefix(&real_folder).unwrap_or(found);
            let mut path = escape_name(
                Path::new(prefix)
                    .join(relative)
                    .as_os_str()
                    .as_encoded_bytes(),
            );

            let text = match &entry {
                Err(_) => Err("it cannot be read".to_owned()),
                Ok(entry) if is_generated(&real_folder, entry) => {
                    if entry.file_type().is_dir() {
                        entries.skip_current_dir();
                        path.push('/');
                    }
                    Err("it is hidden, or made by a tool".to_owned())
                }
                Ok(entry) if entry.file_type().is_dir() => continue,
                Ok(_) => self.read_text(&real_folder, &relative.to_string_lossy()),
            };
            match text {
                Ok(text) => self.texts.insert(path, text),
                Err(reason) => {
                    let digest = entry.ok().and_then(|entry| digester.of_file(&entry));
                    self.digests
                        .extend(digest.map(|digest| (path.clone(), digest)));
                    self.left_out.insert(path, reason)
                }
            };
        }
    }

    /// Returns the text of the file at `path` below `folder`. The error is the reason to show to a
    /// marker in place of the text.
    fn read_text(&self, folder: &Path, path: &str) -> Result<String, String> {
        let bytes = read_inside(folder, path, MAX_FILE_BYTES).map_err(|error| error.to_string())?;
        let text = match str::from_utf8(&bytes) {
            Ok(text) if !text.contains('\0') => text,
            _ => return Err("it is not text in UTF-8".to_owned()),
        };

        let total: usize = self.texts.values().map(String::len).sum();
        if total + text.len() > MAX_TOTAL_BYTES {
            let limit = MAX_TOTAL_BYTES >> 20;
            return Err(format!("only {limit} MiB of text are kept"));
        }
        Ok(normalize_text(text))
    }
}

/// Returns whether a file or folder below `root` is hidden, or was created by a tool.
pub(super) fn is_generated(root: &Path, entry: &DirEntry) -> bool {
    clutter::is_hidden_or_generated(root, entry.path()) || entry.file_name() == "Cargo.lock"
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn text_is_kept_and_everything_else_is_named() {
        let dir = tempfile::tempdir().unwrap();
        let folder = dir.path().join("ex");
        fs::create_dir_all(folder.join("tests")).unwrap();
        fs::create_dir_all(folder.join("target/debug")).unwrap();
        fs::write(folder.join("tests/mine.rs"), "one\r\n").unwrap();
        fs::write(folder.join("target/debug/log"), "text").unwrap();
        fs::write(folder.join("plot.png"), [0, 1]).unwrap();
        fs::write(folder.join("long.txt"), "a".repeat(300 << 10)).unwrap();
        fs::write(dir.path().join("private"), "text").unwrap();
        std::os::unix::fs::symlink("../private", folder.join("link")).unwrap();

        let mut files = FileSet::default();
        files.add_folder(&folder, "", usize::MAX);
        let kept = ("tests/mine.rs".to_owned(), "one\n".to_owned());
        assert_eq!(Vec::from_iter(files.texts), [kept]);
        assert_eq!(
            Vec::from_iter(files.left_out.keys()),
            ["link", "long.txt", "plot.png", "target/"]
        );
        assert_eq!(
            Vec::from_iter(files.digests.keys()),
            ["long.txt", "plot.png"]
        );
    }

    #[test]
    fn only_a_change_of_the_students_work_changes_the_digests() {
        let dir = tempfile::tempdir().unwrap();
        let digests_with = |name: &str, contents: &[u8]| {
            fs::write(dir.path().join(name), contents).unwrap();
            let mut files = FileSet::default();
            files.add_folder(dir.path(), "", usize::MAX);
            files.digests
        };

        let draft = digests_with("report.pdf", b"\0draft");
        for name in [
            ".report.pdf",
            "report.pdf.bak",
            "~$report.docx",
            "Thumbs.db",
            "liblab.rlib",
        ] {
            assert_eq!(digests_with(name, b"\0"), draft, "{name}");
        }
        assert_eq!(digests_with("main", b"\x7fELF\0"), draft);
        assert_ne!(digests_with("report.pdf", b"\0final"), draft);

        for number in 0..MAX_FILES {
            fs::write(dir.path().join(format!("{number}.txt")), "").unwrap();
        }
        assert_ne!(digests_with("z.png", b"\0a"), digests_with("z.png", b"\0b"));
    }
}
