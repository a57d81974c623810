//! The class directory: the state in `class.json`, and the sources and raw results of each upload.
//!
//! Every file is replaced atomically, and sources and results are named by a digest of their
//! inputs. Processes can therefore share the directory, and can be killed at any time.

use std::collections::BTreeMap;
use std::fs::{DirBuilder, File, TryLockError};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{ClassState, CohortError, Upload};
use crate::disk::layout::{ADJUSTMENTS, ANSWERS, APPLIED_RUBRICS, HISTORY, MARKS, STATE_FILE};
use crate::disk::storage::{self, Format, Remedy, StorageError};
use marker_files::MarkerFiles;
use moulinette_engine::grade::Grading;
use moulinette_host::signals;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::run_results::RunResults;
use moulinette_submission::load::{LoadOutcome, OtherFiles, Submission};

pub(crate) mod acceptance;
mod applied_course;
mod chosen_uploads;
pub(crate) mod collected;
pub(crate) mod deadline;
mod derivation;
mod edited_roster;
mod enrolment;
mod error;
mod exercises;
pub(crate) mod facts;
pub mod folder;
pub(crate) mod folder_link;
pub mod history;
pub(crate) mod intake;
pub(crate) mod judgement;
pub mod linked_folders;
pub(crate) mod marker_files;
pub(crate) mod materials;
mod migration;
pub(crate) mod passed_over;
pub(crate) mod renumbering;
pub(crate) mod rubrics;
pub(crate) mod saved_answers;
pub(crate) mod setting_change;
pub(crate) mod state;
pub(crate) mod state_diff;
mod stated_times;
pub(crate) mod status;
pub mod synced;
pub(crate) mod teachers_grades;
pub(crate) mod term_folder;
pub mod version;
pub(crate) mod waiting;
pub(crate) mod work_comparison;

pub(super) use error::{ClassError, ResultsError};

const LOCK: &str = ".moulinette-class.lock";
/// The folder of raw results, which are named by [`Class::results_key`].
const RESULTS: &str = "results";
/// The folder of the copies of uploads, which are named by [`Upload::key`].
const SUBMISSIONS: &str = "submissions";

/// A class directory. Only the state is held in memory.
#[derive(Debug, Clone)]
pub struct Class {
    /// The path of the class directory.
    pub dir: PathBuf,
    /// The contents of `class.json`.
    pub state: ClassState,
}

/// The stored outcome of grading one upload.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Record {
    /// The results of the checks, before any rubric is applied.
    Graded(Box<Grading>),
    /// The host or the grader failed, for this reason.
    Failed(#[serde(deserialize_with = "read_reason")] Message),
}

/// The contents of a JSON file in the folder `results/` or `submissions/` of a class directory.
#[derive(Serialize, Deserialize)]
struct Stored<T> {
    format: Format,
    /// The key in the file's name. It is checked on reading, so that a misplaced file cannot give a
    /// student another student's mark.
    key: String,
    contents: T,
}

/// Reads the reason of a failure. The format of results allows a message, or only its English text.
fn read_reason<'de, D: serde::Deserializer<'de>>(input: D) -> Result<Message, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged)]
    enum Reason {
        Text(String),
        Message(Message),
    }

    Ok(match Reason::deserialize(input)? {
        Reason::Text(text) => Message::from(text),
        Reason::Message(message) => message,
    })
}

impl Record {
    /// Returns the reason why these results give no mark, or `None` if they give a mark.
    pub fn failure(&self) -> Option<Message> {
        let grading = match self {
            Self::Graded(grading) => grading,
            Self::Failed(reason) => return Some(reason.clone()),
        };

        for (id, run) in &grading.exercises {
            if let RunResults::Unfinished { reason } = &run.results {
                return Some(msg!("labelled", label = id.as_str(), text = reason.clone()));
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
            return Err(ClassError::PermissionDenied {
                dir: dir.to_owned(),
            }
            .into());
        }

        match Self::open_if_present(dir)? {
            Some(class) => Ok(class),
            None => Err(ClassError::NotAClass {
                dir: dir.to_owned(),
            }
            .into()),
        }
    }

    /// Opens the class in `dir`, or returns `None` if the directory never held a class.
    ///
    /// Fails if `class.json` cannot be read, or if that file is missing although the history has
    /// earlier states.
    pub fn open_if_present(dir: &Path) -> Result<Option<Self>, CohortError> {
        let path = dir.join(STATE_FILE);
        let remedy = Remedy::RestoreState {
            class: dir.to_owned(),
        };
        if !path.exists() {
            let has_history = !state_numbers(dir)?.is_empty();
            if has_history {
                return Err(StorageError::Missing { path, remedy }.into());
            }
            return Ok(None);
        }

        Self::refuse_unsupported(dir)?;
        let Some(state) = read_state(dir, remedy)? else {
            return Ok(None);
        };
        let dir = dir.to_owned();
        Ok(Some(Self { dir, state }))
    }

    /// Creates `dir`, readable by this user alone, and locks it until the returned file is closed.
    /// If another process holds the lock, calls `on_wait` once and waits.
    pub(super) fn lock(dir: &Path, on_wait: impl FnOnce()) -> Result<File, CohortError> {
        refuse_foreign_directory(dir)?;
        Self::refuse_unsupported(dir)?;
        lock_file(dir, LOCK, on_wait)
    }

    /// Returns the path of the class directory for an advised command, which must work from any folder.
    pub fn absolute_dir(&self) -> PathBuf {
        let resolved = self.dir.canonicalize();
        resolved.unwrap_or_else(|_| self.dir.clone())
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

    /// Returns the files that the instructor has edited since the marks were recorded.
    pub fn unapplied_edits(&self) -> io::Result<Vec<String>> {
        let mut files = Vec::new();
        for (name, _) in self.edited_rubrics()? {
            files.push(format!("{APPLIED_RUBRICS}/{name}"));
        }

        let adjustments = storage::read(&self.dir.join(ADJUSTMENTS))?.unwrap_or_default();
        if adjustments != self.state.adjustments.as_bytes() {
            files.push(ADJUSTMENTS.to_owned());
        }

        if MarkerFiles::read(&self.dir)? != self.state.marks_files {
            files.push(format!("{MARKS}/"));
        }

        if self.dir.join(ANSWERS).exists() {
            files.push(ANSWERS.to_owned());
        }
        Ok(files)
    }

    /// Reads the stored results of `upload`. Returns `None` if the upload is not graded yet.
    ///
    /// # Errors
    ///
    /// Fails if the results exist and cannot be read.
    pub fn read_results(&self, upload: &Upload) -> Result<Option<Record>, CohortError> {
        let remedy = Remedy::GradeAgain {
            class: self.dir.clone(),
        };
        Ok(self.read(RESULTS, &self.results_key(upload), remedy)?)
    }

    /// Replaces the results of `upload`.
    pub(crate) fn store(&self, upload: &Upload, record: &Record) -> io::Result<()> {
        let key = self.results_key(upload);
        self.write(file_of(RESULTS, &key), &encode(&key, record)?)
    }

    /// Returns the path of the results of `upload`, relative to the class directory.
    pub(super) fn results_path(&self, upload: &Upload) -> String {
        file_of(RESULTS, &self.results_key(upload))
    }

    /// Returns the digest of the stored results of `upload`, or `None` if there are none.
    pub(crate) fn digest_results(&self, upload: &Upload) -> io::Result<Option<String>> {
        storage::digest_file(&self.dir.join(self.results_path(upload)))
    }

    /// Returns the digest of the file `key` in `submissions/`, or `None` if there is no such file.
    pub(crate) fn digest_copy(&self, key: &str) -> io::Result<Option<String>> {
        storage::digest_file(&self.dir.join(file_of(SUBMISSIONS, key)))
    }

    /// Returns the key that names the results of `upload`: a digest of everything that the results
    /// depend on.
    ///
    /// `--regrade` changes the key, so that earlier states of the class keep their results.
    pub(super) fn results_key(&self, upload: &Upload) -> String {
        let grading_number = self.state.regrades.get(&upload.key).unwrap_or(&0);
        let graded_with = self.state.graded_with.as_ref();
        let settings = graded_with.unwrap_or(&self.state.settings);
        let inputs = serde_json::to_vec(&(settings, &upload.key, grading_number));
        storage::digest(&inputs.expect("all keys are strings"))
    }

    /// Stores a copy of an upload's sources, unless an intact copy exists. Returns the key of the
    /// copy.
    pub(crate) fn store_submission(&self, submission: &Submission) -> io::Result<String> {
        let key = storage::digest(&serde_json::to_vec(submission)?);
        self.store_copy(&key, submission)?;
        Ok(key)
    }

    /// Stores the files of an upload that are not graded, and returns their key. The key is empty
    /// if there are no such files.
    pub(super) fn store_other_files(&self, files: &OtherFiles) -> io::Result<String> {
        if *files == OtherFiles::default() {
            return Ok(String::new());
        }
        let key = storage::digest(&serde_json::to_vec(files)?);
        self.store_copy(&key, files)?;
        Ok(key)
    }

    /// Writes `contents` to the file `key` in `submissions/`, unless that file has these contents.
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

    /// Reads an upload's files that are not graded, which [`Self::store_other_files`] stored under
    /// `key`. An empty key means that there are no such files.
    pub(super) fn other_files(&self, key: &str) -> Result<OtherFiles, CohortError> {
        if key.is_empty() {
            return Ok(OtherFiles::default());
        }
        self.read_copy(key)
    }

    /// Reads the file `key` in `submissions/`. A missing file is an error.
    fn read_copy<T: DeserializeOwned>(&self, key: &str) -> Result<T, CohortError> {
        let remedy = Remedy::GiveDownloadAgain;
        let Some(contents) = self.read(SUBMISSIONS, key, remedy.clone())? else {
            let path = self.dir.join(file_of(SUBMISSIONS, key));
            return Err(StorageError::Missing { path, remedy }.into());
        };
        Ok(contents)
    }

    /// Reads the graded files of `upload`. For each exercise, the result has the text of each file
    /// by its path. Returns `None` if the stored copy cannot be read.
    pub fn sources(
        &self,
        upload: &Upload,
    ) -> Option<BTreeMap<ExerciseId, BTreeMap<String, String>>> {
        let submission = self.submission(&upload.key).ok()?;

        let mut files_by_exercise = BTreeMap::new();
        for (id, outcome) in submission.exercises {
            if let LoadOutcome::Received(sources) = outcome {
                files_by_exercise.insert(id, sources.all_files());
            }
        }
        Some(files_by_exercise)
    }

    /// Atomically and durably replaces a file below the class directory, creating its folders.
    pub(crate) fn write(&self, relative: impl AsRef<Path>, bytes: &[u8]) -> io::Result<()> {
        storage::write(&self.dir.join(relative), bytes)
    }

    /// Reads the contents of the [`Stored`] file `key` in `folder`, if it exists.
    fn read<T: DeserializeOwned>(
        &self,
        folder: &str,
        key: &str,
        remedy: Remedy,
    ) -> Result<Option<T>, StorageError> {
        let path = self.dir.join(file_of(folder, key));
        let Some(stored) = storage::read_json::<Stored<T>>(&path, remedy.clone())? else {
            return Ok(None);
        };

        if stored.key != key {
            return Err(StorageError::Misplaced { path, remedy });
        }
        Ok(Some(stored.contents))
    }
}

/// Fails if `dir` never held a class, but has a file that a class's outputs would overwrite.
fn refuse_foreign_directory(dir: &Path) -> Result<(), CohortError> {
    let outputs = ["grades.csv", "index.html", "reports", "scorecards"];
    let Some(file) = outputs.into_iter().find(|name| dir.join(name).exists()) else {
        return Ok(());
    };

    let is_class = dir.join(STATE_FILE).exists() || !state_numbers(dir)?.is_empty();
    if is_class {
        return Ok(());
    }
    Err(ClassError::ForeignDirectory {
        dir: dir.to_owned(),
        file,
    }
    .into())
}

/// Locks the file `name` in `dir` until the returned file is closed, and creates both if need be.
/// If another process holds the lock, calls `on_wait` once and waits.
pub(crate) fn lock_file(
    dir: &Path,
    name: &str,
    on_wait: impl FnOnce(),
) -> Result<File, CohortError> {
    let file = create_lock_file(dir, name).map_err(|source| ClassError::CannotLock {
        dir: dir.to_owned(),
        source,
    })?;

    if !try_lock(&file) {
        on_wait();
        while !try_lock(&file) {
            signals::sleep(Duration::from_millis(50))?;
        }
    }
    Ok(file)
}

/// Returns whether another process holds the lock of the class in `dir`, or the lock `name`.
pub(super) fn is_locked(dir: &Path, name: &str) -> bool {
    let open = |name| File::options().write(true).open(dir.join(name));
    let mut files = [LOCK, name].into_iter().flat_map(open);
    files.any(|file| !try_lock(&file))
}

fn create_lock_file(dir: &Path, name: &str) -> io::Result<File> {
    DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
    let file = File::create(dir.join(name))?;
    storage::share_file(&file, dir)?;
    Ok(file)
}

/// Tries to lock `file`. Returns `false` only if another process holds the lock.
fn try_lock(file: &File) -> bool {
    // Some cluster file systems have no locks. Writes are atomic even then.
    !matches!(file.try_lock(), Err(TryLockError::WouldBlock))
}

/// Reads `class.json` of the class in `dir`.
fn read_state(dir: &Path, remedy: Remedy) -> Result<Option<ClassState>, StorageError> {
    let path = dir.join(STATE_FILE);
    match storage::read(&path) {
        Ok(Some(bytes)) => parse_state(dir, &path, &bytes, remedy).map(Some),
        Ok(None) => Ok(None),
        Err(source) => Err(StorageError::Unreadable { source, remedy }),
    }
}

/// Parses `bytes`, the state of the class in `dir` that is stored at `path`.
pub(super) fn parse_state(
    dir: &Path,
    path: &Path,
    bytes: &[u8],
    remedy: Remedy,
) -> Result<ClassState, StorageError> {
    let state: ClassState = match storage::parse_json(path, bytes, remedy.clone()) {
        Ok(state) => state,
        Err(error) if migration::is_needed(bytes) => {
            migration::migrate(dir, bytes).map_err(|_| error)?
        }
        Err(error) => return Err(error),
    };

    // The rest of the crate indexes the uploads without checking.
    let count = state.uploads.len();
    let mut attempts = state.everyone().flat_map(|student| &student.attempts);
    let mut selected = state.collected.values().flat_map(|it| &it.selected);
    let lacks_upload =
        attempts.any(|it| it.upload >= count) || selected.any(|it| it.upload >= count);
    if lacks_upload || !state.facts.fit_uploads(count) {
        return Err(StorageError::AttemptWithoutUpload {
            path: path.to_owned(),
            remedy,
        });
    }
    drop((attempts, selected));
    Ok(state)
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
