//! Finds the uploads in a folder or an LMS download, and reads them one at a time.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{CohortError, Platform};
use crate::model::exercise::Exercise;
use crate::model::ids::ExerciseId;
use crate::submission::archive::ArchiveError;
use crate::submission::load::{self, LoadError, LoadLimits, Submission};

mod gradescope;
mod names;
mod tree;

use tree::{Entries, Tree};

/// The uploads of a class.
pub struct Input {
    pub(super) platform: Platform,
    /// Sorted by name.
    pub(super) uploads: Vec<Found>,
    /// Entries that are no uploads.
    pub(super) ignored: Vec<String>,
    tree: Tree,
}

/// An upload that has not been read yet.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Found {
    /// The layout of its download.
    pub platform: Platform,
    /// Orders the uploads of one download that have no time, as Canvas's file IDs do; else 0.
    pub sequence: u64,
    /// Its name in the input.
    pub name: String,
    /// Never empty.
    pub authors: Vec<Author>,
    /// The submission time, if the download gives one.
    pub submitted_at: Option<Timestamp>,
    /// Whether the LMS flags the upload as late.
    pub late: bool,
    /// Entries of the input, each with the file name it was uploaded under. A folder has none.
    #[serde(skip)]
    pub parts: Vec<(String, String)>,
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
}

impl Input {
    /// Lists the uploads in `path`, detecting the platform unless one is given.
    pub fn open(path: &Path, platform: Option<Platform>, exercises: &[ExerciseId]) -> Result<Self, CohortError> {
        let invalid =
            |reason: &str| CohortError::Input(format!("cannot read a class from `{}`: {reason}", path.display()));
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
        let mut tree = Tree::open(path).map_err(unreadable)?;
        let mut entries = tree.list("")?;
        if let [(wrapper, true)] = entries.iter().collect::<Vec<_>>()[..]
            && detect(&entries) == Platform::Folders
        {
            let inner = tree.list(wrapper)?;
            if detect(&inner) != Platform::Folders || (path.is_file() && !is_submission(&inner)) {
                tree.enter(wrapper);
                entries = inner;
            }
        }
        if platform.is_none() && exercises.iter().any(|id| entries.contains_key(id.as_str())) {
            return Err(invalid(
                "it looks like one submission; use `moulinette grade`, or insist with `--from folders`",
            ));
        }
        let platform = platform.unwrap_or_else(|| detect(&entries));
        let mut uploads = BTreeMap::new();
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
        let mut ignored = Vec::new();
        for (entry, is_dir) in entries {
            match names::parse(platform, &entry, is_dir) {
                Some(mut found) => {
                    let parts = std::mem::take(&mut found.parts);
                    uploads.entry(found.name.clone()).or_insert(found).parts.extend(parts);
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
            uploads: uploads.into_values().map(|found| Found { platform, ..found }).collect(),
            ignored,
            tree,
        })
    }

    /// Loads one upload. The inner error concerns only this upload, the outer one the host.
    pub(super) fn load(
        &self,
        found: &Found,
        exercises: &BTreeMap<ExerciseId, Exercise>,
        known: &[ExerciseId],
    ) -> io::Result<Result<Submission, String>> {
        if found.parts.is_empty() {
            return Ok(Err(
                "the download has no files for this upload; look at it in the LMS".to_owned()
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
        let wanted: Vec<_> = exercises.keys().cloned().collect();
        match load::read(&path, exercises, known, &wanted, &LoadLimits::default()) {
            Ok(submission) => Ok(Ok(submission)),
            Err(LoadError::Extract(source) | LoadError::Unreadable { source, .. }) => blame(source),
            Err(error @ LoadError::Read { .. }) => Ok(Err(error.to_string())),
        }
    }
}

/// A full disk stops the run, so that it does not hide the marks of uploads graded earlier.
fn blame(error: io::Error) -> io::Result<Result<Submission, String>> {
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
