//! Opens a handout and checks its integrity. The crate `authoring` writes handouts.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use fs_err as fs;
use serde::{Deserialize, Serialize};

use super::assignment_part::Parts;
use moulinette_host::{cache, glibc};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::locale::{msg, tr};
use moulinette_model::message::Message;

/// The file that holds the [`HandoutIndex`].
pub const INDEX: &str = "handout.json";

/// The file that holds the index's digest.
pub const INDEX_DIGEST: &str = "handout.json.blake3";

/// The folder of the starting repository, which students copy out of the handout.
pub const REPOSITORY: &str = "repository";

/// The contents of `handout.json`: a handout's exercises, and the digests of its files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandoutIndex {
    /// The output of `rustc -vV` for the compiler that built the libraries.
    pub toolchain: String,
    /// The oldest glibc with which the handout's compiled files work.
    pub glibc: glibc::Version,
    /// The cache key of the instructor's kit.
    pub kit_key: String,
    /// The language in which the handout was made, and which its program speaks by default.
    pub language: Language,
    /// The instructor's choices of what the handout includes.
    pub options: Options,
    /// The IDs of all exercises of the course, including those that the handout lacks, since
    /// `course.toml` may mention any of them.
    pub course_exercises: Vec<String>,
    /// The exercises in the handout.
    pub exercises: BTreeMap<ExerciseId, PublishedExercise>,
    /// The BLAKE3 digest of each file of the starting repository, by path in the handout. Grading
    /// needs none of these files, so a student may move the repository away.
    pub repository: BTreeMap<String, String>,
    /// The BLAKE3 digest of every other file, by relative path.
    pub files: BTreeMap<String, String>,
}

/// The choices that an instructor makes about a handout.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Options {
    /// Whether the handout leaves out hidden checks and budgets, and with them everything compiled
    /// from a reference.
    pub public_only: bool,
    /// Whether the handout keeps the weights of hidden checks.
    pub full_rubrics: bool,
    /// Whether the handout keeps the secret tests. Such a handout is not for students.
    pub secret_tests: bool,
}

/// The facts about an exercise that a handout must store, because the handout lacks the private
/// files from which the facts are derived.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishedExercise {
    /// The digest of everything that the exercise's verdicts depend on.
    pub key: String,
    /// The checks that the handout runs.
    pub checks: Vec<CheckInfo>,
    /// The checks of extensions that do not count, which students can run for no points.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub practice_checks: Vec<CheckInfo>,
    /// The number of secret tests that were left out.
    pub omitted_tests: usize,
    /// Whether the official mark counts hidden checks or budgets.
    pub is_judged: bool,
    /// The part of the exercise that each published assignment counts. Empty if all assignments
    /// count the whole exercise.
    #[serde(default, skip_serializing_if = "Parts::is_empty")]
    pub parts: Parts,
    /// The names of the public items whose type differs between the starter and the reference.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub changed_signatures: BTreeSet<String>,
}

/// A handout on disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Handout {
    /// The directory that holds the index.
    pub root: PathBuf,
    /// The parsed index.
    pub index: HandoutIndex,
    /// The digest of the index file `handout.json`, which identifies the handout.
    pub digest: String,
}

/// A file of a handout is missing, unreadable or changed.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{}", tr!("host-damaged-handout", path = self.0.display()))]
pub struct Damaged(pub PathBuf);

/// A student has edited a file of the starting repository, which the next handout would overwrite.
#[derive(Debug, thiserror::Error)]
#[error("{}", tr!("work-in-handout", file = file.display(), folder = folder.display()))]
pub struct WorkInHandout {
    file: PathBuf,
    folder: PathBuf,
}

impl Handout {
    /// Reads the index in `root`. The other files are not checked yet.
    pub fn open(root: &Path) -> Result<Self, Damaged> {
        let digest_path = root.join(INDEX_DIGEST);
        let digest_text = fs::read_to_string(&digest_path).map_err(|_| Damaged(digest_path))?;
        let digest = digest_text.trim().to_owned();

        let index_path = root.join(INDEX);
        let bytes = read_checked(&index_path, &digest)?;
        let index = serde_json::from_slice(&bytes).map_err(|_| Damaged(index_path))?;

        Ok(Self {
            root: root.to_owned(),
            index,
            digest,
        })
    }

    /// Reads a file by relative path, and checks it against the index.
    pub fn read(&self, path: &str) -> Result<Vec<u8>, Damaged> {
        read_checked(
            &self.root.join(path),
            self.index.files.get(path).map_or("", String::as_str),
        )
    }

    /// Returns the relative paths of all files, including the index, except the starting repository.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.index
            .files
            .keys()
            .map(String::as_str)
            .chain([INDEX, INDEX_DIGEST])
    }

    /// Returns the notices that tell a student why the marks for `exercises` may differ from the
    /// instructor's: the handout leaves out some hidden checks, budgets or secret tests. The result
    /// is empty if nothing is left out.
    pub fn notices<'a>(&self, exercises: impl Iterator<Item = &'a ExerciseId>) -> Vec<Message> {
        let mut is_any_judged = false;
        let mut with_omitted_tests = Vec::new();
        for id in exercises {
            let Some(exercise) = self.index.exercises.get(id) else {
                continue;
            };

            // An exercise is judged if its official mark counts hidden checks or budgets.
            is_any_judged |= exercise.is_judged;
            if exercise.omitted_tests > 0 {
                with_omitted_tests.push(id.as_str());
            }
        }

        let mut notices = Vec::new();
        // The general notice depends on the options that the handout was packaged with.
        if let Some(general) = self.index.options.notice(is_any_judged) {
            notices.push(general);
        }
        if !with_omitted_tests.is_empty() {
            notices.push(msg!(
                "note-secret-tests",
                exercises = with_omitted_tests.join(", ")
            ));
        }
        notices
    }

    /// Checks every file of the handout against its digest in the handout's index.
    ///
    /// A whole course has hundreds of megabytes, so a success is recorded in `cache_dir`. The files
    /// are not hashed again until the metadata of a file changes.
    pub fn verify(&self, cache_dir: &Path) -> Result<(), Damaged> {
        let file_metadata = self.describe_metadata()?;
        let record = cache_dir.join("verified-handout");
        let is_unchanged =
            fs::read_to_string(&record).is_ok_and(|recorded| recorded == file_metadata);
        if is_unchanged {
            return Ok(());
        }

        for (relative, expected) in &self.index.files {
            let path = self.root.join(relative);
            let is_intact = cache::digest(&path).is_ok_and(|digest| digest == *expected);
            if !is_intact {
                return Err(Damaged(path));
            }
        }

        // With a read-only cache, the files are simply checked every time.
        let _ = cache::write_atomically(&record, file_metadata.as_bytes());
        Ok(())
    }

    /// Fails if a Rust file of the starting repository has been edited in place.
    pub fn require_no_work(&self) -> Result<(), WorkInHandout> {
        for (relative, original) in &self.index.repository {
            let file = self.root.join(relative);
            let is_edited = relative.ends_with(".rs")
                && cache::digest(&file).is_ok_and(|digest| digest != *original);
            if is_edited {
                let folder = self.root.join(REPOSITORY);
                return Err(WorkInHandout { file, folder });
            }
        }
        Ok(())
    }

    /// Returns a text that changes whenever a file of the handout is written or replaced.
    fn describe_metadata(&self) -> Result<String, Damaged> {
        let mut state = self.digest.clone();
        for relative in self.paths() {
            let path = self.root.join(relative);
            let file = fs::metadata(&path).map_err(|_| Damaged(path))?;
            let identity = (file.ino(), file.len(), file.ctime(), file.ctime_nsec());
            state += &format!("{identity:?}");
        }
        Ok(state)
    }
}

impl Options {
    /// Returns the notice on what a handout with these options leaves out. `is_judged` says whether
    /// the official mark counts hidden checks or budgets.
    fn notice(self, is_judged: bool) -> Option<Message> {
        if self.public_only && is_judged {
            Some(msg!("note-public-only"))
        } else if self.full_rubrics {
            None
        } else if is_judged {
            Some(msg!("note-advisory"))
        } else {
            Some(msg!("note-advisory-public"))
        }
    }
}

/// Reads a file that must have this `digest`.
fn read_checked(path: &Path, digest: &str) -> Result<Vec<u8>, Damaged> {
    match fs::read(path) {
        Ok(bytes) if blake3::hash(&bytes).to_hex().as_str() == digest => Ok(bytes),
        _ => Err(Damaged(path.to_owned())),
    }
}
