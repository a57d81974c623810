//! Opens a download: detects its platform, and groups its files and folders into uploads.

use std::collections::BTreeMap;
use std::io;
use std::mem;
use std::path::Path;

use super::classroom50::{self, ClassroomError};
use super::gradescope::{self, MetadataError};
use super::tree::{Entries, Tree};
use super::{DownloadError, Found, Input, entry_names};
use crate::disk::time;
use crate::{CohortError, Platform};
use moulinette_model::advise;
use moulinette_model::command_line::CommandLine;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::archive::{self, ArchiveError, Budget};

/// The number of bytes by which an archive is recognised.
const START_BYTES: u64 = 8 << 10;

/// The reason why no class can be read from a folder or an archive, with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum LayoutError {
    #[error(transparent)]
    Archive(ArchiveError),
    #[error("with `{file}`, it exceeds the limit of {limit}; extract it, and give the folder")]
    TooLarge { file: String, limit: String },
    #[error("it looks like one submission; use `{0}`, or insist with `--from folders`")]
    OneSubmission(CommandLine),
    #[error(transparent)]
    Classroom50(#[from] ClassroomError),
    #[error("{file}: {0}; export the submissions again", file = gradescope::METADATA)]
    Gradescope(#[from] MetadataError),
    #[error(
        "it has no uploads; give an LMS download, or a folder with one folder or archive per student"
    )]
    NoUploads,
}

impl LayoutError {
    /// Turns this into an error that names the download at `path`.
    fn at(self, path: &Path) -> CohortError {
        let path = path.to_owned();
        let source = Box::new(self);
        DownloadError::Layout { path, source }.into()
    }
}

/// The folder that holds the uploads.
struct ClassFolder {
    name: String,
    /// The files and subfolders that are not yet part of an upload.
    entries: Entries,
}

impl Input {
    /// Lists the uploads of the download at `path`, which is a folder or an archive. The platform
    /// is detected unless `platform` is given. The IDs in `exercises` serve to tell a class from a
    /// single student's work.
    ///
    /// The class directory `output` is never taken for an upload, even if it is inside `path`.
    pub fn open(
        path: &Path,
        platform: Option<Platform>,
        exercises: &[ExerciseId],
        output: &Path,
    ) -> Result<Self, CohortError> {
        let mut tree = open_tree(path, output)?;
        let mut folder = enter_class_folder(&mut tree, path, exercises)?;

        // Exercise folders at the top level mean that `path` is one student's work, and not a
        // class.
        let has_exercise_folder = exercises
            .iter()
            .any(|id| folder.entries.contains_key(id.as_str()));
        if platform.is_none() && has_exercise_folder {
            let command = advise!("grade {}", path.display());
            return Err(LayoutError::OneSubmission(command).at(path));
        }

        let scores = match platform {
            None | Some(Platform::Classroom50) => classroom50::read_scores(&tree),
            Some(_) => None,
        };
        let platform = match platform {
            Some(given) => given,
            None if scores.is_some() => Platform::Classroom50,
            None => detect_platform(&folder.entries),
        };

        // First take the uploads that the platform lists in a file of its own, such as
        // `scores.csv`. Then assign the remaining files and folders to uploads by their names.
        let mut uploads = take_described_uploads(&tree, platform, &mut folder, scores.as_deref())
            .map_err(|error| error.at(path))?;
        let ignored = add_entries(&tree, platform, folder.entries, &mut uploads)?;
        if uploads.is_empty() {
            return Err(LayoutError::NoUploads.at(path));
        }

        Ok(Self {
            platform,
            uploads: uploads
                .into_values()
                .map(|upload| Found { platform, ..upload })
                .collect(),
            ignored,
            made_at: time::find_time_of_download(path),
            scores,
            file_times: None,
            tree,
        })
    }
}

fn open_tree(path: &Path, output: &Path) -> Result<Tree, CohortError> {
    // A path that cannot be opened is the user's mistake, and no failure of the host.
    fs_err::File::open(path).map_err(DownloadError::Unreadable)?;

    match Tree::open(path, output) {
        Ok(tree) => Ok(tree),
        Err(ArchiveError::Host(error)) => Err(CohortError::Host(error)),
        Err(ArchiveError::TooLarge { limit, file }) => {
            let limit = limit.describe(Budget::CLASS).text;
            Err(LayoutError::TooLarge { file, limit }.at(path))
        }
        Err(error) => Err(LayoutError::Archive(error).at(path)),
    }
}

/// Finds the folder that holds the uploads, makes that folder the root of `tree`, and returns its
/// name and contents. `tree` is the download that was opened from `path`. The IDs in `exercises`
/// serve to recognise one student's work.
///
/// That folder is normally the root already. But a download may be wrapped in a single folder,
/// which must be told from the upload of a class with only one student.
fn enter_class_folder(
    tree: &mut Tree,
    path: &Path,
    exercises: &[ExerciseId],
) -> io::Result<ClassFolder> {
    let entries = tree.list("")?;
    let name = path
        .canonicalize()?
        .file_name()
        .unwrap_or_default()
        .display()
        .to_string();
    let root = ClassFolder { name, entries };

    let Some(subfolder) = only_folder(&root.entries) else {
        return Ok(root);
    };

    // A subfolder whose own name follows the pattern of an LMS is a single student's upload.
    let is_lms_upload = detect_platform(&root.entries).is_lms();
    if is_lms_upload {
        return Ok(root);
    }

    let inner_entries = tree.list(subfolder)?;
    let holds_lms_download = detect_platform(&inner_entries).is_lms();

    // Archives often wrap their contents in a folder, and so does Classroom 50, whose folder has
    // `_submissions_` in its name. Such a folder is entered unless it looks like one student's
    // work.
    let may_be_wrapper = path.is_file() || subfolder.contains("_submissions_");
    let is_wrapper =
        holds_lms_download || (may_be_wrapper && !is_submission(&inner_entries, exercises));
    if !is_wrapper {
        return Ok(root);
    }

    tree.enter(subfolder);
    Ok(ClassFolder {
        name: subfolder.to_owned(),
        entries: inner_entries,
    })
}

/// Returns the name of the folder in `entries`, if the listing has nothing but one folder.
fn only_folder(entries: &Entries) -> Option<&str> {
    let (name, &is_dir) = entries.first_key_value()?;
    (is_dir && entries.len() == 1).then_some(name)
}

/// Returns whether a folder with these `entries` looks like one student's work: the folder has
/// `src`, or a name such as `ex00` or `ex00-locks`.
fn is_submission(entries: &Entries, exercises: &[ExerciseId]) -> bool {
    let is_exercise = |name: &String| {
        let first_word = name.split(['_', '-']).next();
        exercises.iter().any(|id| first_word == Some(id.as_str()))
    };
    entries.contains_key("src") || entries.keys().any(is_exercise)
}

/// Returns the platform whose naming pattern fits most of the files and folders in `entries`, so
/// that one odd name changes nothing.
fn detect_platform(entries: &Entries) -> Platform {
    if entries.contains_key(gradescope::METADATA) {
        return Platform::Gradescope;
    }

    let plain_count = count_parts(Platform::Folders, entries);
    for platform in [Platform::Moodle, Platform::Canvas] {
        if 2 * count_parts(platform, entries) > plain_count {
            return platform;
        }
    }
    Platform::Folders
}

/// Counts the files and folders in `entries` whose names follow the pattern that `platform` uses
/// for uploads.
fn count_parts(platform: Platform, entries: &Entries) -> usize {
    entries
        .iter()
        .filter(|(name, is_dir)| entry_names::parse(platform, name, **is_dir).is_some())
        .count()
}

/// Returns the uploads that the platform describes in a metadata file, by name. Removes that file
/// from `folder`, and for Classroom 50 also the clones.
///
/// `scores` is the text of Classroom 50's `scores.csv`.
fn take_described_uploads(
    tree: &Tree,
    platform: Platform,
    folder: &mut ClassFolder,
    scores: Option<&str>,
) -> Result<BTreeMap<String, Found>, LayoutError> {
    match platform {
        Platform::Classroom50 => Ok(classroom50::take_uploads(
            tree,
            &mut folder.entries,
            scores,
            &folder.name,
        )?),
        Platform::Gradescope => {
            folder.entries.remove(gradescope::METADATA);
            Ok(tree.read(gradescope::METADATA, gradescope::parse)?)
        }
        Platform::Folders | Platform::Moodle | Platform::Canvas => Ok(BTreeMap::new()),
    }
}

/// Adds each file or folder in `entries`, the top level of the download `tree`, to the upload that
/// its name refers to. `uploads` has the uploads by name, and gains an upload if need be. Returns
/// the names that belong to no upload.
fn add_entries(
    tree: &Tree,
    platform: Platform,
    mut entries: Entries,
    uploads: &mut BTreeMap<String, Found>,
) -> io::Result<Vec<String>> {
    let mut ignored = Vec::new();

    // Names that start with a dot are ignored, except that a Moodle group may be called `.NET`.
    let hidden = tree.list_hidden()?;
    if platform == Platform::Moodle {
        entries.extend(hidden);
    } else {
        ignored.extend(hidden.into_keys());
    }

    for (entry, is_dir) in entries {
        let parsed = entry_names::parse(platform, &entry, is_dir)
            .or_else(|| parse_misnamed_archive(tree, platform, &entry));
        let Some(mut parsed) = parsed else {
            ignored.push(entry);
            continue;
        };

        // Take the files out before merging, so that a new upload does not get them twice.
        let parts = mem::take(&mut parsed.parts);
        let is_late = parsed.late;

        let upload = uploads.entry(parsed.name.clone()).or_insert(parsed);
        upload.parts.extend(parts);
        upload.late |= is_late;
    }
    Ok(ignored)
}

/// Returns the upload that the file `entry` is, if only its contents show that it is an archive, as
/// for `ada` and `ada.zip (1)`.
fn parse_misnamed_archive(tree: &Tree, platform: Platform, entry: &str) -> Option<Found> {
    let is_archive = || archive::starts_like_archive(entry, &tree.read_start(entry, START_BYTES));
    if platform != Platform::Folders || !is_archive() {
        return None;
    }

    let is_extension = |at: &usize| archive::strip_archive_extension(&entry[..*at]).is_some();
    let mut ends = (1..entry.len())
        .rev()
        .filter(|at| entry.is_char_boundary(*at));
    let name = &entry[..ends.find(is_extension).unwrap_or(entry.len())];
    let author = archive::strip_archive_extension(name).unwrap_or(name);
    Some(entry_names::parse_file(entry, author))
}
