//! Finds the uploads in a folder or an LMS download, and reads them one at a time.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::{Attention, CohortError, Platform, Roster, Student};
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::archive::ArchiveError;
use moulinette_submission::load::{self, LoadError, LoadLimits, Submission};

mod attempts;
mod classroom50;
mod gradescope;
mod names;
#[cfg(test)]
mod tests;
mod tree;

#[cfg(test)]
pub(super) use names::parse as parse_name;
use tree::{Entries, Tree};

/// The uploads of a class.
pub struct Input {
    pub(super) platform: Platform,
    /// Sorted by name.
    pub(super) uploads: Vec<Found>,
    /// Entries that are no uploads.
    pub(super) ignored: Vec<String>,
    /// Classroom 50's `scores.csv`, which lists the whole class.
    scores: Option<String>,
    tree: Tree,
}

/// An upload that has not been read yet.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Found {
    /// The layout of its download.
    pub platform: Platform,
    /// Orders the attempts in one upload, or is 0 if they have no order. For Canvas it follows from
    /// file IDs, and also orders attempts of different uploads and downloads.
    pub sequence: u64,
    /// The files or folders that set this attempt apart from those others.
    pub version: String,
    /// The times of other attempts that the platform knows of, but whose files it does not export.
    pub unexported: Vec<Timestamp>,
    /// Remarks for the instructor.
    pub notes: Vec<Attention>,
    /// Its name in the input.
    pub name: String,
    /// Never empty.
    pub authors: Vec<Author>,
    /// The submission time, if the download gives one.
    pub submitted_at: Option<Timestamp>,
    /// Whether the LMS flags the upload as late.
    pub late: bool,
    /// The entries of the input that it consists of.
    #[serde(skip)]
    pub(super) parts: Vec<Part>,
}

/// An entry of the input.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Part {
    entry: String,
    /// The name that it was uploaded under. A folder has none.
    file: String,
    /// Canvas's number of the file, which grows with time.
    file_id: Option<u64>,
    /// Whether Canvas flags it as late.
    late: bool,
}

/// A student or team, as the input names them. Unknown fields are empty.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Author {
    /// The name of the person, the team or the folder.
    pub name: String,
    /// The platform's number.
    pub lms_id: String,
    /// The email address.
    pub email: String,
    /// Other ways to split the name of a Canvas entry into a name and a number.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub alternatives: Vec<Author>,
}

impl Author {
    /// Returns a student with this identity and no ID yet.
    pub(super) fn to_student(&self, platform: Platform) -> Student {
        // Gradescope's number is the university's, which other lists may have too.
        let is_student_number = platform == Platform::Gradescope && !self.lms_id.is_empty();
        Student {
            name: self.name.clone(),
            email: self.email.clone(),
            lms_id: self.lms_id.clone(),
            lms_platform: platform,
            identifiers: Vec::from_iter(is_student_number.then(|| self.lms_id.clone())),
            ..Student::default()
        }
    }
}

/// One attempt, with its files or the reason why they cannot be read.
pub(super) type Loaded = (Found, Result<Submission, String>);

impl Input {
    /// Lists the uploads in `path`, detecting the platform unless one is given. The class
    /// directory `output` is no upload, even if it is inside `path`.
    pub fn open(
        path: &Path,
        platform: Option<Platform>,
        exercises: &[ExerciseId],
        output: &Path,
    ) -> Result<Self, CohortError> {
        let invalid = |reason: &str| {
            CohortError::Input(format!(
                "cannot read a class from `{}`: {reason}",
                path.display()
            ))
        };
        fs_err::File::open(path).map_err(|error| CohortError::Input(error.to_string()))?;
        let unreadable = |error| match error {
            ArchiveError::Host(error) => CohortError::Host(error),
            error => invalid(&error.to_string()),
        };
        let is_submission = |entries: &Entries| {
            let is_exercise = |name: &String| {
                exercises
                    .iter()
                    .any(|id| name.split(['_', '-']).next() == Some(id.as_str()))
            };
            entries.contains_key("src") || entries.keys().any(is_exercise)
        };
        let mut tree = Tree::open(path, output).map_err(unreadable)?;
        let mut entries = tree.list("")?;
        let mut folder = path
            .canonicalize()?
            .file_name()
            .unwrap_or_default()
            .display()
            .to_string();
        if let [(wrapper, true)] = entries.iter().collect::<Vec<_>>()[..]
            && detect(&entries) == Platform::Folders
        {
            let inner = tree.list(wrapper)?;
            let may_wrap = path.is_file() || wrapper.contains("_submissions_");
            if detect(&inner) != Platform::Folders || (may_wrap && !is_submission(&inner)) {
                tree.enter(wrapper);
                folder.clone_from(wrapper);
                entries = inner;
            }
        }
        if platform.is_none() && exercises.iter().any(|id| entries.contains_key(id.as_str())) {
            return Err(invalid(
                "it looks like one submission; use `moulinette grade`, or insist with `--from folders`",
            ));
        }
        let scores = classroom50::read_scores(&tree)
            .filter(|_| platform.is_none_or(|it| it == Platform::Classroom50));
        let platform = platform.or(scores.is_some().then_some(Platform::Classroom50));
        let platform = platform.unwrap_or_else(|| detect(&entries));
        let mut uploads = BTreeMap::new();
        if platform == Platform::Classroom50 {
            let clones = classroom50::take_uploads(&tree, &mut entries, scores.as_deref(), &folder);
            uploads = clones.map_err(|reason| invalid(&reason))?;
        }
        if platform == Platform::Gradescope {
            entries.remove(gradescope::METADATA);
            let metadata = tree.read(gradescope::METADATA, gradescope::parse);
            uploads = metadata.map_err(|error| {
                invalid(&format!(
                    "{}: {error}; export the submissions again",
                    gradescope::METADATA
                ))
            })?;
        }
        // Of the names that start with a dot, only those in an LMS's form are uploads.
        let (mut ignored, hidden) = (Vec::new(), tree.list_hidden()?);
        if platform == Platform::Moodle {
            entries.extend(hidden);
        } else {
            ignored.extend(hidden.into_keys());
        }
        for (entry, is_dir) in entries {
            match names::parse(platform, &entry, is_dir) {
                Some(mut found) => {
                    let parts = std::mem::take(&mut found.parts);
                    let is_late = found.late;
                    let upload = uploads.entry(found.name.clone()).or_insert(found);
                    upload.parts.extend(parts);
                    upload.late |= is_late;
                }
                None => ignored.push(entry),
            }
        }
        if uploads.is_empty() {
            return Err(invalid(
                "it has no uploads; give an LMS download, or a folder with one folder or archive per student",
            ));
        }
        Ok(Self {
            platform,
            uploads: uploads
                .into_values()
                .map(|found| Found { platform, ..found })
                .collect(),
            ignored,
            scores,
            tree,
        })
    }

    /// Returns the layout of the input.
    pub fn platform(&self) -> Platform {
        self.platform
    }

    /// Returns the students whom the download itself lists, including those without an upload.
    pub fn roster(&self) -> Result<Option<Roster>, CohortError> {
        let parse = |text: &String| Roster::parse(text.as_bytes(), &TimeZone::UTC);
        let roster = self.scores.as_ref().map(parse).transpose();
        roster.map_err(|reason| {
            CohortError::Input(format!("invalid {}: {reason}", classroom50::SCORES))
        })
    }

    /// Loads the attempts in one upload, oldest first. There is at least one.
    ///
    /// # Errors
    ///
    /// Fails only if the host does. Other errors are returned with the upload that they concern.
    pub(super) fn load(
        &self,
        found: &Found,
        exercises: &BTreeMap<ExerciseId, Exercise>,
        known: &[ExerciseId],
    ) -> io::Result<Vec<Loaded>> {
        let mut loaded = Vec::new();
        for snapshot in attempts::snapshots(found) {
            match self.read(&snapshot, exercises, known)? {
                Ok(versions) => loaded.extend(attempts::describe(&snapshot, versions)),
                Err(reason) => loaded.push((snapshot, Err(reason))),
            }
        }
        attempts::number(&mut loaded);
        Ok(loaded)
    }

    fn read(
        &self,
        found: &Found,
        exercises: &BTreeMap<ExerciseId, Exercise>,
        known: &[ExerciseId],
    ) -> io::Result<Result<load::Versions, String>> {
        if found.parts.is_empty() {
            return Ok(Err(
                "the download has no files for this upload; look at it in the LMS".to_owned(),
            ));
        }
        let (path, _scratch) = match self.tree.stage(&found.parts) {
            Ok(staged) => staged,
            Err(ArchiveError::Host(error)) => return blame(error),
            Err(ArchiveError::Damaged(reason)) => {
                return Ok(Err(format!(
                    "this part of the download is damaged ({reason}); download it again"
                )));
            }
            Err(error) => return Ok(Err(format!("cannot extract the upload: {error}"))),
        };
        let times = match found.platform {
            Platform::Moodle => self.tree.upload_times(&found.parts),
            _ => found
                .parts
                .iter()
                .filter_map(|part| Some((part.file.clone(), part.file_id?)))
                .collect(),
        };
        match load::read_versions(&path, exercises, known, &LoadLimits::default(), &times) {
            Ok(versions) => Ok(Ok(versions)),
            Err(LoadError::Extract(source) | LoadError::Unreadable { source, .. }) => blame(source),
            Err(error @ LoadError::Read { .. }) => Ok(Err(error.to_string())),
        }
    }
}

/// A full disk stops the run, so that it does not hide the marks of uploads graded earlier.
fn blame<T>(error: io::Error) -> io::Result<Result<T, String>> {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Err(error),
        _ => Ok(Err(format!("cannot read the upload: {error}"))),
    }
}

/// Returns the platform that explains the most entries, so that one odd name changes nothing.
fn detect(entries: &Entries) -> Platform {
    let count = |platform| {
        entries
            .iter()
            .filter_map(|(name, is_dir)| names::parse(platform, name, *is_dir))
            .count()
    };
    if entries.contains_key(gradescope::METADATA) {
        return Platform::Gradescope;
    }
    let mut platforms = [Platform::Moodle, Platform::Canvas].into_iter();
    platforms
        .find(|platform| 2 * count(*platform) > count(Platform::Folders))
        .unwrap_or_default()
}
