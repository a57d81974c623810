//! The class directory: a manifest, and the sources and raw results of each upload.
//!
//! Every file is replaced atomically, and sources and results are named by a digest of their
//! inputs. Processes can therefore share the directory, and can be killed at any time.

use std::collections::BTreeMap;
use std::fs::{DirBuilder, File, TryLockError};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::storage::{self, Format};
use super::{CohortError, Manifest, Upload};
use moulinette_engine::grade::Grading;
use moulinette_host::signals;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{LoadOutcome, Submission};

pub(super) const MANIFEST: &str = "class.json";
pub(super) const HISTORY: &str = "history";
pub(super) const LOCK: &str = ".moulinette-class.lock";

/// A class directory. Only the manifest is held in memory.
#[derive(Debug, Clone)]
pub struct Class {
    /// The location on disk.
    pub dir: PathBuf,
    /// The contents of `class.json`.
    pub manifest: Manifest,
}

/// The stored outcome of grading one upload.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Record {
    /// The raw results.
    Graded(Box<Grading>),
    /// The host or the grader failed, for this reason.
    Failed(String),
}

/// A file of `results/` or `submissions/`.
#[derive(Serialize, Deserialize)]
struct Stored<T> {
    format: Format,
    /// The file's own name, so that a misplaced file gives nobody another's mark.
    key: String,
    contents: T,
}

impl Class {
    /// Reads the manifest in `dir`.
    pub fn open(dir: &Path) -> Result<Self, CohortError> {
        Self::open_if_present(dir)?.ok_or_else(|| {
            CohortError::Input(format!(
                "`{}` has no {MANIFEST}; give the `--output` of `moulinette cohort`",
                dir.display()
            ))
        })
    }

    /// Like [`Class::open`], but a directory that never held a class is not an error.
    pub fn open_if_present(dir: &Path) -> Result<Option<Self>, CohortError> {
        let path = dir.join(MANIFEST);
        let remedy = format!(
            "`moulinette history {}` lists the states to restore",
            dir.display()
        );
        if !path.exists() {
            return match state_numbers(dir)?.is_empty() {
                true => Ok(None),
                false => Err(CohortError::Stored(format!(
                    "`{}` is missing; {remedy}",
                    path.display()
                ))),
            };
        }
        let manifest = read_manifest(&path, &remedy)?;
        let dir = dir.to_owned();
        Ok(manifest.map(|manifest| Self { dir, manifest }))
    }

    /// Creates `dir` for this user alone, and locks it until the returned file is closed.
    /// Calls `on_wait` first if another process holds the lock.
    pub(super) fn lock(dir: &Path, on_wait: impl FnOnce()) -> Result<File, CohortError> {
        let unusable = |reason: String| {
            CohortError::Input(format!(
                "cannot use `{}`: {reason}; give another `--output`",
                dir.display()
            ))
        };
        let exists = |name: &&str| dir.join(name).exists();
        if let Some(name) = ["grades.csv", "index.html", "reports", "scorecards"]
            .into_iter()
            .find(exists)
            && !exists(&MANIFEST)
            && state_numbers(dir)?.is_empty()
        {
            return Err(unusable(format!(
                "it is not a class directory, and its `{name}` would be overwritten"
            )));
        }
        let created = DirBuilder::new().recursive(true).mode(0o700).create(dir);
        let file = created
            .and_then(|()| File::create(dir.join(LOCK)))
            .map_err(|error| unusable(error.to_string()))?;
        // Some cluster file systems have no locks. Writes are atomic even then.
        let is_taken = || matches!(file.try_lock(), Err(TryLockError::WouldBlock));
        if is_taken() {
            on_wait();
            while is_taken() {
                signals::sleep(Duration::from_millis(50))?;
            }
        }
        Ok(file)
    }

    /// Returns the IDs of the graded exercises.
    pub fn exercises(&self) -> Vec<ExerciseId> {
        self.manifest.settings.exercises.keys().cloned().collect()
    }

    /// Reads the results of `upload`. Returns `None` if it is not graded yet.
    ///
    /// # Errors
    ///
    /// Fails if the results exist and cannot be read.
    pub fn record(&self, upload: &Upload) -> Result<Option<Record>, CohortError> {
        let dir = self.dir.display();
        let remedy =
            format!("no grade was changed, and `moulinette cohort --output {dir}` grades it again");
        self.read("results", &self.results_key(upload), &remedy)
    }

    /// Replaces the results of `upload`.
    pub fn store(&self, upload: &Upload, record: &Record) -> io::Result<()> {
        let key = self.results_key(upload);
        self.write(file_of("results", &key), &encode(&key, record)?)
    }

    /// Returns the path of the results of `upload`, relative to the class directory.
    pub(super) fn results_path(&self, upload: &Upload) -> String {
        file_of("results", &self.results_key(upload))
    }

    /// Returns a digest of everything that the results of `upload` depend on. Grading an upload
    /// again changes it, so that earlier states keep their results.
    pub(super) fn results_key(&self, upload: &Upload) -> String {
        let grading = self.manifest.regrades.get(&upload.key).unwrap_or(&0);
        let inputs = serde_json::to_vec(&(&self.manifest.settings, &upload.key, grading));
        storage::digest(&inputs.expect("all keys are strings"))
    }

    /// Stores a copy of an upload, unless an intact one exists, and returns its key.
    pub fn store_submission(&self, submission: &Submission) -> io::Result<String> {
        let key = storage::digest(&serde_json::to_vec(submission)?);
        self.store_submission_as(&key, submission).map(|()| key)
    }

    pub(super) fn store_submission_as(&self, key: &str, submission: &Submission) -> io::Result<()> {
        let (file, bytes) = (file_of("submissions", key), encode(key, submission)?);
        match storage::read(&self.dir.join(&file))? {
            Some(stored) if stored == bytes => Ok(()),
            _ => self.write(file, &bytes),
        }
    }

    /// Reads the stored copy of the upload that has this key.
    pub fn submission(&self, key: &str) -> Result<Submission, CohortError> {
        let remedy = "run `moulinette cohort` on a download that has this upload";
        self.read("submissions", key, remedy)?.ok_or_else(|| {
            let path = self.dir.join(file_of("submissions", key));
            CohortError::Stored(format!("`{}` is missing; {remedy}", path.display()))
        })
    }

    /// Reads the submitted Rust files: text by path, for each exercise.
    pub fn sources(
        &self,
        upload: &Upload,
    ) -> Option<BTreeMap<ExerciseId, BTreeMap<String, String>>> {
        let files = |(id, outcome)| match outcome {
            LoadOutcome::Received(sources) => Some((id, sources.files)),
            LoadOutcome::Malformed(_) => None,
        };
        let exercises = self.submission(&upload.key).ok()?.exercises;
        Some(exercises.into_iter().filter_map(files).collect())
    }

    /// Atomically and durably replaces a file below the class directory, creating its folders.
    pub fn write(&self, relative: impl AsRef<Path>, bytes: &[u8]) -> io::Result<()> {
        storage::write(&self.dir.join(relative), bytes)
    }

    fn read<T: serde::de::DeserializeOwned>(
        &self,
        folder: &str,
        key: &str,
        remedy: &str,
    ) -> Result<Option<T>, CohortError> {
        let path = self.dir.join(file_of(folder, key));
        match storage::read_json::<Stored<T>>(&path, remedy)? {
            Some(stored) if stored.key != key => Err(CohortError::Stored(format!(
                "`{}` belongs to another upload; {remedy}",
                path.display()
            ))),
            stored => Ok(stored.map(|stored| stored.contents)),
        }
    }
}

/// Reads `class.json` or a copy of it in the history.
pub(super) fn read_manifest(path: &Path, remedy: &str) -> Result<Option<Manifest>, CohortError> {
    let is_consistent = |manifest: &Manifest| {
        let students = manifest.students.iter().chain(&manifest.removed);
        let mut attempts = students.flat_map(|student| &student.attempts);
        attempts.all(|attempt| attempt.upload < manifest.uploads.len())
    };
    match storage::read_json(path, remedy)? {
        Some(manifest) if !is_consistent(&manifest) => Err(CohortError::Stored(format!(
            "`{}` is damaged (an attempt has no upload); {remedy}",
            path.display()
        ))),
        manifest => Ok(manifest),
    }
}

fn encode(key: &str, contents: impl Serialize) -> io::Result<Vec<u8>> {
    let (format, key) = (Format::V2, key.to_owned());
    Ok(serde_json::to_vec(&Stored {
        format,
        key,
        contents,
    })?)
}

fn file_of(folder: &str, key: &str) -> String {
    // The key may come from a manifest that another machine wrote.
    format!("{folder}/{}.json", key.replace('/', "_"))
}

/// Returns the numbers of the recorded states of the class in `dir`, in ascending order.
pub fn state_numbers(dir: &Path) -> io::Result<Vec<u32>> {
    let folder = dir.join(HISTORY);
    let mut numbers = Vec::new();
    if folder.is_dir() {
        for entry in fs_err::read_dir(folder)? {
            let name = entry?.file_name().to_string_lossy().into_owned();
            numbers.extend(
                name.strip_suffix(".json")
                    .and_then(|stem| stem.parse::<u32>().ok()),
            );
        }
    }
    numbers.sort_unstable();
    Ok(numbers)
}
