//! The class directory: a state, and the sources and raw results of each upload.
//!
//! Every file is replaced atomically, and sources and results are named by a digest of their
//! inputs. Processes can therefore share the directory, and can be killed at any time.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs::{DirBuilder, File, TryLockError};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::layout::{HISTORY, STATE_FILE};
use super::storage::{self, Format};
use super::{ClassState, CohortError, Upload};
use moulinette_engine::grade::Grading;
use moulinette_host::signals;
use moulinette_model::advise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::{LoadOutcome, OtherFiles, Submission};

const LOCK: &str = ".moulinette-class.lock";
/// The folder of raw results, which are named by [`Class::results_key`].
const RESULTS: &str = "results";
/// The folder of the copies of uploads, which are named by [`Upload::key`].
const SUBMISSIONS: &str = "submissions";

/// A class directory. Only the state is held in memory.
#[derive(Debug, Clone)]
pub struct Class {
    /// The location on disk.
    pub dir: PathBuf,
    /// The contents of `class.json`.
    pub state: ClassState,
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

impl Record {
    /// Returns the reason why there is no mark, if there is none.
    pub fn failure(&self) -> Option<String> {
        let grading = match self {
            Self::Graded(grading) => grading,
            Self::Failed(reason) => return Some(reason.clone()),
        };

        for (id, run) in &grading.exercises {
            if let RunResults::Unfinished { reason } = &run.results {
                return Some(format!("{id}: {reason}"));
            }
        }
        None
    }
}

impl Class {
    /// Reads the state in `dir`.
    pub fn open(dir: &Path) -> Result<Self, CohortError> {
        let access = File::open(dir.join(STATE_FILE));
        if access.is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied) {
            return Err(CohortError::Input(format!(
                "you may not read `{}`; ask its owner to share it with a group of yours",
                dir.display()
            )));
        }

        Self::open_if_present(dir)?.ok_or_else(|| {
            CohortError::Input(format!(
                "`{}` has no {STATE_FILE}; give the `--output` of `cohort`",
                dir.display()
            ))
        })
    }

    /// Opens the class in `dir`, or returns `None` if the directory never held one.
    ///
    /// Fails if the state cannot be read, or if it is missing although earlier states are
    /// recorded.
    pub fn open_if_present(dir: &Path) -> Result<Option<Self>, CohortError> {
        let path = dir.join(STATE_FILE);
        let remedy = format!(
            "`{}` lists the states to restore",
            advise!("history {}", dir.display())
        );
        if !path.exists() {
            let has_history = !state_numbers(dir)?.is_empty();
            if has_history {
                return Err(CohortError::Stored(format!(
                    "`{}` is missing; {remedy}",
                    path.display()
                )));
            }
            return Ok(None);
        }

        let Some(state) = read_state(&path, &remedy)? else {
            return Ok(None);
        };
        Ok(Some(Self {
            dir: dir.to_owned(),
            state,
        }))
    }

    /// Creates `dir` for this user alone, and locks it until the returned file is closed.
    /// Calls `on_wait` first if another process holds the lock.
    pub(super) fn lock(dir: &Path, on_wait: impl FnOnce()) -> Result<File, CohortError> {
        refuse_foreign_directory(dir)?;
        let file = create_lock_file(dir).map_err(|error| unusable(dir, error))?;

        if !try_lock(&file) {
            on_wait();
            while !try_lock(&file) {
                signals::sleep(Duration::from_millis(50))?;
            }
        }
        Ok(file)
    }

    /// Returns the IDs of the graded exercises.
    pub fn exercises(&self) -> Vec<ExerciseId> {
        self.state.settings.exercises.keys().cloned().collect()
    }

    /// Returns the names and texts of the files in `applied-rubrics/` that the instructor has
    /// edited.
    pub(super) fn edited_rubrics(&self) -> io::Result<Vec<(&str, String)>> {
        self.state.rubrics.read_edits(&self.dir)
    }

    /// Reads the results of `upload`. Returns `None` if it is not graded yet.
    ///
    /// # Errors
    ///
    /// Fails if the results exist and cannot be read.
    pub fn record(&self, upload: &Upload) -> Result<Option<Record>, CohortError> {
        let command = advise!("cohort --output {}", self.dir.display());
        let remedy = format!("no grade was changed, and `{command}` grades it again");
        self.read(RESULTS, &self.results_key(upload), &remedy)
    }

    /// Replaces the results of `upload`.
    pub fn store(&self, upload: &Upload, record: &Record) -> io::Result<()> {
        let key = self.results_key(upload);
        self.write(file_of(RESULTS, &key), &encode(&key, record)?)
    }

    /// Returns the path of the results of `upload`, relative to the class directory.
    pub(super) fn results_path(&self, upload: &Upload) -> String {
        file_of(RESULTS, &self.results_key(upload))
    }

    /// Returns a digest of everything that the results of `upload` depend on. Grading an upload
    /// again changes it, so that earlier states keep their results.
    pub(super) fn results_key(&self, upload: &Upload) -> String {
        let grading = self.state.regrades.get(&upload.key).unwrap_or(&0);
        let graded_with = self.state.graded_with.as_ref();
        let settings = graded_with.unwrap_or(&self.state.settings);
        let inputs = serde_json::to_vec(&(settings, &upload.key, grading));
        storage::digest(&inputs.expect("all keys are strings"))
    }

    /// Stores a copy of an upload, unless an intact one exists, and returns its key.
    pub fn store_submission(&self, submission: &Submission) -> io::Result<String> {
        let key = storage::digest(&serde_json::to_vec(submission)?);
        self.store_submission_as(&key, submission)?;
        Ok(key)
    }

    pub(super) fn store_submission_as(&self, key: &str, submission: &Submission) -> io::Result<()> {
        self.store_copy(key, submission)
    }

    /// Stores the files of an upload that are not graded, and returns their key.
    pub(super) fn store_other_files(&self, files: &OtherFiles) -> io::Result<String> {
        if *files == OtherFiles::default() {
            return Ok(String::new());
        }
        let key = storage::digest(&serde_json::to_vec(files)?);
        self.store_copy(&key, files)?;
        Ok(key)
    }

    fn store_copy(&self, key: &str, contents: impl Serialize) -> io::Result<()> {
        let file = file_of(SUBMISSIONS, key);
        let bytes = encode(key, contents)?;
        match storage::read(&self.dir.join(&file))? {
            Some(stored) if stored == bytes => Ok(()),
            _ => self.write(file, &bytes),
        }
    }

    /// Reads the stored copy of the upload that has this key.
    pub fn submission(&self, key: &str) -> Result<Submission, CohortError> {
        self.read_copy(key)
    }

    /// Reads the files that [`Self::store_other_files`] stored under this key.
    pub(super) fn other_files(&self, key: &str) -> Result<OtherFiles, CohortError> {
        if key.is_empty() {
            return Ok(OtherFiles::default());
        }
        self.read_copy(key)
    }

    fn read_copy<T: DeserializeOwned>(&self, key: &str) -> Result<T, CohortError> {
        let remedy = "grade a download that has this upload into the class";
        self.read(SUBMISSIONS, key, remedy)?.ok_or_else(|| {
            let path = self.dir.join(file_of(SUBMISSIONS, key));
            CohortError::Stored(format!("`{}` is missing; {remedy}", path.display()))
        })
    }

    /// Reads the submitted Rust files: text by path, for each exercise. Returns `None` if the
    /// stored copy cannot be read.
    pub fn sources(
        &self,
        upload: &Upload,
    ) -> Option<BTreeMap<ExerciseId, BTreeMap<String, String>>> {
        let submission = self.submission(&upload.key).ok()?;

        let mut files_by_exercise = BTreeMap::new();
        for (id, outcome) in submission.exercises {
            if let LoadOutcome::Received(sources) = outcome {
                files_by_exercise.insert(id, sources.files);
            }
        }
        Some(files_by_exercise)
    }

    /// Atomically and durably replaces a file below the class directory, creating its folders.
    pub fn write(&self, relative: impl AsRef<Path>, bytes: &[u8]) -> io::Result<()> {
        storage::write(&self.dir.join(relative), bytes)
    }

    /// Reads the contents of the [`Stored`] file `key` in `folder`, if it exists.
    fn read<T: DeserializeOwned>(
        &self,
        folder: &str,
        key: &str,
        remedy: &str,
    ) -> Result<Option<T>, CohortError> {
        let path = self.dir.join(file_of(folder, key));
        let Some(stored) = storage::read_json::<Stored<T>>(&path, remedy)? else {
            return Ok(None);
        };

        if stored.key != key {
            return Err(CohortError::Stored(format!(
                "`{}` belongs to another upload; {remedy}",
                path.display()
            )));
        }
        Ok(Some(stored.contents))
    }
}

/// Fails if `dir` never held a class, but has a file that a class's outputs would overwrite.
fn refuse_foreign_directory(dir: &Path) -> Result<(), CohortError> {
    let outputs = ["grades.csv", "index.html", "reports", "scorecards"];
    let Some(name) = outputs.into_iter().find(|name| dir.join(name).exists()) else {
        return Ok(());
    };

    let is_class = dir.join(STATE_FILE).exists() || !state_numbers(dir)?.is_empty();
    if is_class {
        return Ok(());
    }
    let reason = format!("it is not a class directory, and its `{name}` would be overwritten");
    Err(unusable(dir, reason))
}

fn unusable(dir: &Path, reason: impl Display) -> CohortError {
    CohortError::Input(format!(
        "cannot use `{}`: {reason}; give another `--output`",
        dir.display()
    ))
}

fn create_lock_file(dir: &Path) -> io::Result<File> {
    DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
    let file = File::create(dir.join(LOCK))?;
    storage::share_file(&file, dir)?;
    Ok(file)
}

/// Takes the lock if it can. Returns `false` only if another process holds it.
fn try_lock(file: &File) -> bool {
    // Some cluster file systems have no locks. Writes are atomic even then.
    !matches!(file.try_lock(), Err(TryLockError::WouldBlock))
}

/// Reads `class.json` or a copy of it in the history.
pub(super) fn read_state(path: &Path, remedy: &str) -> Result<Option<ClassState>, CohortError> {
    let Some(state) = storage::read_json::<ClassState>(path, remedy)? else {
        return Ok(None);
    };

    // The rest of the crate indexes the uploads without checking.
    let upload_count = state.uploads.len();
    for student in state.everyone() {
        if student
            .attempts
            .iter()
            .any(|attempt| attempt.upload >= upload_count)
        {
            return Err(CohortError::Stored(format!(
                "`{}` is damaged (an attempt has no upload); {remedy}",
                path.display()
            )));
        }
    }
    Ok(Some(state))
}

fn encode(key: &str, contents: impl Serialize) -> io::Result<Vec<u8>> {
    let stored = Stored {
        format: Format::V2,
        key: key.to_owned(),
        contents,
    };
    Ok(serde_json::to_vec(&stored)?)
}

fn file_of(folder: &str, key: &str) -> String {
    // The key may come from a state that another machine wrote.
    format!("{folder}/{}.json", key.replace('/', "_"))
}

/// Returns the numbers of the recorded states of the class in `dir`, in ascending order.
pub fn state_numbers(dir: &Path) -> io::Result<Vec<u32>> {
    let folder = dir.join(HISTORY);
    if !folder.is_dir() {
        return Ok(Vec::new());
    }

    let mut numbers = Vec::new();
    for entry in fs_err::read_dir(folder)? {
        let name = entry?.file_name();
        if let Some(stem) = name.to_string_lossy().strip_suffix(".json")
            && let Ok(number) = stem.parse()
        {
            numbers.push(number);
        }
    }
    numbers.sort_unstable();
    Ok(numbers)
}
