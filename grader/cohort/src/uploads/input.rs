//! Finds the uploads in a folder or an LMS download, and reads them one at a time.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::found::Part;
use super::roster::RosterError;
use crate::{Author, CohortError, Found, Platform, Remark, RemarkKind, Roster, Student};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_submission::archive::ArchiveError;
use moulinette_submission::load::{self, LoadError, LoadLimits, LoadOutcome, Origin, Submission};

mod attempts;
mod branches;
mod classroom50;
mod discovery;
mod entry_names;
mod fingerprint;
mod gradescope;
mod other_branches;
#[cfg(test)]
mod reading_tests;
#[cfg(test)]
mod tests;
mod tree;

pub(crate) use entry_names::parse as parse_name;
use other_branches::Branch;
use tree::Tree;

/// The reason why a download cannot be read as a whole.
#[derive(Debug, thiserror::Error)]
pub enum DownloadError {
    #[error(transparent)]
    Unreadable(io::Error),
    #[error("cannot read a class from `{path}`: {source}")]
    Layout {
        path: PathBuf,
        source: Box<discovery::LayoutError>,
    },
    #[error("invalid {file}: {0}", file = classroom50::SCORES)]
    InvalidScores(RosterError),
}

/// An opened download, with the descriptions of its uploads. The uploads' files are read later, one
/// upload at a time.
pub struct Input {
    pub(crate) platform: Platform,
    /// The uploads, sorted by name.
    pub(crate) uploads: Vec<Found>,
    /// The names of the files and folders that belong to no upload.
    pub(crate) ignored: Vec<String>,
    /// The time at which the download was made, if known.
    pub(crate) made_at: Option<Timestamp>,
    /// The text of Classroom 50's `scores.csv`, which lists the whole class.
    scores: Option<String>,
    /// The times of an upload's files by name, if the platform gives them apart from the files.
    file_times: Option<BTreeMap<String, u64>>,
    tree: Tree,
}

impl Author {
    /// Returns a student with the name, address and number of this author. The student has no ID
    /// yet.
    pub(crate) fn to_student(&self, platform: Platform) -> Student {
        // Gradescope's number is the university's, which other lists may have too.
        let is_student_number = platform == Platform::Gradescope && !self.lms_id.is_empty();
        let mut identifiers = Vec::new();
        if is_student_number {
            identifiers.push(self.lms_id.clone());
        }

        Student {
            name: self.name.clone(),
            email: self.email.clone(),
            lms_id: self.lms_id.clone(),
            lms_platform: platform,
            identifiers,
            ..Student::default()
        }
    }
}

/// One attempt, with its files or the reason why they cannot be read.
pub(crate) type Loaded = (Found, Result<Submission, UploadError>);

/// The reason why the files of one upload cannot be read.
#[derive(Debug)]
pub(crate) enum UploadError {
    NoFiles,
    Damaged,
    /// The archive is too large, or in a format that is not supported.
    Closed(Message),
    Io(io::Error),
    Read {
        path: PathBuf,
        source: io::Error,
    },
    Panicked,
}

impl UploadError {
    /// Says what went wrong, and what to do.
    pub(crate) fn describe(&self) -> Message {
        match self {
            Self::NoFiles => msg!("remark-no-files"),
            Self::Damaged => msg!("remark-damaged-download"),
            Self::Closed(reason) => msg!("remark-closed-archive", reason = reason.clone()),
            Self::Io(source) => msg!("remark-unreadable-upload", reason = source.to_string()),
            Self::Read { path, source } => msg!(
                "remark-unreadable-file",
                path = path.display().to_string(),
                reason = source.to_string()
            ),
            Self::Panicked => msg!("remark-panicked"),
        }
    }
}

impl From<ArchiveError> for UploadError {
    fn from(error: ArchiveError) -> Self {
        match error {
            ArchiveError::Host(source) => Self::Io(source),
            ArchiveError::Damaged => Self::Damaged,
            other => Self::Closed(other.describe()),
        }
    }
}

impl From<LoadError> for UploadError {
    fn from(error: LoadError) -> Self {
        match error {
            LoadError::Extract(source) | LoadError::Unreadable { source, .. } => Self::Io(source),
            LoadError::Read { path, source } => Self::Read { path, source },
        }
    }
}

impl Input {
    /// Returns an input whose only upload is `found`, and has the files in `folder`. `file_times`
    /// says in which order the files were handed in.
    pub(crate) fn of_one_upload(
        folder: &Path,
        mut found: Found,
        file_times: BTreeMap<String, u64>,
    ) -> Self {
        found.parts = vec![Part::default()];
        Self {
            platform: found.platform,
            uploads: vec![found],
            ignored: Vec::new(),
            made_at: None,
            scores: None,
            file_times: Some(file_times),
            tree: Tree::of_folder(folder),
        }
    }

    /// Returns the platform that the download is from.
    pub fn platform(&self) -> Platform {
        self.platform
    }

    /// Returns the roster that comes with the download, which also lists students without an
    /// upload. Only Classroom 50 has such a roster.
    pub fn roster(&self) -> Result<Option<Roster>, CohortError> {
        let Some(scores) = &self.scores else {
            return Ok(None);
        };
        let mut roster = Roster::parse(scores.as_bytes(), &TimeZone::UTC)
            .map_err(DownloadError::InvalidScores)?;
        roster.is_from_download = true;
        Ok(Some(roster))
    }

    /// Loads the attempts in one upload, oldest first. There is at least one attempt.
    ///
    /// `found` describes the upload. `exercises` are the exercises to read. `known` lists all
    /// exercises of the course, including those that are not read.
    ///
    /// # Errors
    ///
    /// Fails if the disk is full, or on any fault of the host with an upload from `sync`. Any other
    /// error is returned with the attempt that it concerns.
    pub(crate) fn load(
        &self,
        found: &Found,
        exercises: &BTreeMap<ExerciseId, Exercise>,
        known: &[ExerciseId],
    ) -> io::Result<Vec<Loaded>> {
        let mut loaded = Vec::new();
        let mut on_branches = Vec::new();

        // A snapshot is the set of files that a Canvas upload had at one time. Each snapshot may
        // hold several copies of the work, each of which becomes an attempt.
        for mut snapshot in attempts::snapshots(found, |name| self.mentions(found, name)) {
            match self.read_versions(&mut snapshot, exercises, known) {
                Ok((versions, branches)) => {
                    loaded.extend(attempts::from_versions(&snapshot, versions));
                    on_branches = branches;
                }
                // A full disk stops the run, so that it does not hide the marks of uploads graded
                // earlier.
                Err(UploadError::Io(error)) if is_disk_full(&error) => return Err(error),
                // `sync` fetches an upload again only if nothing was stored for it.
                Err(UploadError::Io(error)) if found.stamp.is_some() => return Err(error),
                Err(error) => loaded.push((snapshot, Err(error))),
            }
        }
        let ids: Vec<ExerciseId> = exercises.keys().cloned().collect();
        attempts::number(&mut loaded, &ids);

        // The work that is checked out stays the last attempt.
        let (last, _) = loaded.last().expect("there is an attempt");
        let mut all = other_branches::to_attempts(on_branches, last);
        all.extend(loaded);
        Ok(all)
    }

    /// Returns whether a Rust file of the upload `found` has `name` in its text.
    fn mentions(&self, found: &Found, name: &str) -> bool {
        let mut code = found.parts.iter().filter(|part| part.file.ends_with(".rs"));
        code.any(|part| {
            let start = self
                .tree
                .read_start(&part.entry, LoadLimits::default().file_bytes);
            String::from_utf8_lossy(&start).contains(name)
        })
    }

    /// Extracts the files of the upload `found`, and reads each copy of the work that they hold,
    /// such as `hw.zip` and `hw-fixed.zip`. Also stores a digest of all the upload's code in
    /// `found.fingerprint`. Returns the other branches of a git repository too.
    fn read_versions(
        &self,
        found: &mut Found,
        exercises: &BTreeMap<ExerciseId, Exercise>,
        known: &[ExerciseId],
    ) -> Result<(load::Versions, Vec<Branch>), UploadError> {
        if found.parts.is_empty() {
            return Err(UploadError::NoFiles);
        }
        let (path, _scratch) = self.tree.stage(&found.parts)?;
        found.fingerprint = fingerprint::compute(&path);
        if found.platform == Platform::Moodle {
            found.files_time = self.tree.find_latest_time(&found.parts);
        }

        let file_order = self.file_order(found);
        let origin = match found.commit {
            Some(_) => Origin::Commit,
            None => Origin::Upload,
        };
        let limits = LoadLimits::default();
        let versions = load::read_versions(&path, origin, exercises, known, &limits, &file_order)?;

        let latest = versions.versions.last().expect("there is a version");
        let branches = note_submodule(&path, exercises, &latest.submission, found)
            .and_then(|()| other_branches::read(&path, exercises, known, &latest.submission));
        let branches = branches.unwrap_or_else(|error| {
            let text = msg!("remark-unread-branches", reason = error.to_string());
            found.notes.push(Remark::new(RemarkKind::Unread, text));
            Vec::new()
        });
        Ok((versions, branches))
    }

    /// Returns the order in which the files of an upload were handed in: for each file name, a
    /// number that is larger for later files. Files whose order is unknown are left out.
    fn file_order(&self, found: &Found) -> BTreeMap<String, u64> {
        if let Some(times) = &self.file_times {
            return times.clone();
        }
        if found.platform == Platform::Moodle {
            return self.tree.upload_times(&found.parts);
        }

        let mut file_ids = BTreeMap::new();
        for part in &found.parts {
            if let Some(file_id) = part.file_id {
                file_ids.insert(part.file.clone(), file_id);
            }
        }
        file_ids
    }
}

/// Notes in `found` a submodule of a git repository in `upload`, if `submission` lacks work.
fn note_submodule(
    upload: &Path,
    exercises: &BTreeMap<ExerciseId, Exercise>,
    submission: &Submission,
    found: &mut Found,
) -> io::Result<()> {
    // Each call of git takes milliseconds, and most uploads lack nothing.
    let has_files = |id: &ExerciseId| match submission.exercises.get(id) {
        Some(LoadOutcome::Received(sources)) => !sources.files.is_empty(),
        _ => false,
    };
    if exercises.keys().all(has_files) {
        return Ok(());
    }

    if let Some(path) = branches::find_empty_submodule(upload)? {
        let text = msg!("remark-submodule", path = path);
        found.notes.push(Remark::new(RemarkKind::Ignored, text));
    }
    Ok(())
}

fn is_disk_full(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded
    )
}
