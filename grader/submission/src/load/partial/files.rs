//! Lists and reads the files of a partial upload, within limits.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

use walkdir::{DirEntry, WalkDir};

use super::Upload;
use crate::completion::is_outside_build;
use crate::file::{FileError, read_inside};
use crate::is_host_fault;
use crate::load::LoadLimits;
use crate::locate::{Folder, LoadError};
use crate::sources::file_name;
use crate::targets;
use moulinette_model::clutter;
use moulinette_model::exercise::{Exercise, Program};
use moulinette_model::message::Message;

/// Maximum number of directory entries that are listed below one folder.
const MAX_ENTRIES: usize = 50_000;
/// At most this many times [`LoadLimits::files`] files of an upload are listed. The files beyond
/// `LoadLimits::files` are not read, but a message can name them.
const FILES_FACTOR: usize = 2;

/// One file of the upload.
pub(super) struct File {
    /// The path of the file in the upload, such as `hw.zip/list/iter.rs`.
    pub(super) name: String,
    /// The path of the file below the outermost folder with code, such as `iter.rs`. The file's
    /// path in the crate must end with this path.
    pub(super) path: String,
    /// The names of the folders that enclose `path`, the innermost first. The last name is that of
    /// the upload itself. The names help to find the file's path in the crate.
    pub(super) surroundings: Vec<String>,
    /// Whether the upload is laid out like the Cargo package, so that `path` is the file's whole
    /// path in the crate.
    pub(super) is_at_crate_path: bool,
    /// The bytes of the file, or the reason why they were not read.
    pub(super) contents: Result<Vec<u8>, Message>,
}

impl File {
    pub(super) fn is_rust(&self) -> bool {
        self.path.ends_with(".rs")
    }

    /// Returns the contents, or an empty text if they are unreadable or not text.
    pub(super) fn text(&self) -> &str {
        let bytes = self.contents.as_deref().unwrap_or_default();
        str::from_utf8(bytes).unwrap_or_default()
    }
}

/// Reads the files of a partial `upload` of `exercise`, the files that are most likely to be graded
/// first. Once the size `limits` are reached, the remaining files get a reason in place of their
/// contents.
pub(super) fn read(
    upload: &Upload<'_>,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<Vec<File>, LoadError> {
    let mut files = Vec::new();
    let mut loaded_bytes = 0;
    for listed in list_by_importance(upload, exercise, limits)? {
        let Listed {
            folder,
            path,
            is_at_crate_path,
        } = listed;

        let is_limit_reached = files.len() >= limits.files || loaded_bytes >= limits.total_bytes;
        let contents = if is_limit_reached {
            Err(limits.describe_excess())
        } else {
            read_file(&folder.path, &path, limits)?
        };
        if let Ok(bytes) = &contents {
            loaded_bytes += bytes.len() as u64;
        }

        files.push(File {
            name: Path::new(&folder.name).join(&path).display().to_string(),
            // The names of the enclosing folders later help to find the file's path in the crate.
            surroundings: surroundings(folder, upload.name),
            path,
            is_at_crate_path,
            contents,
        });
    }

    // Treat `mod (1).rs`, as a browser names a repeated download, like `mod.rs`.
    remove_download_numbers(&mut files);
    rename_lone_file(&mut files, exercise);
    Ok(files)
}

/// Gives the only Rust file among `files` the name of the exercise's only source file, unless the
/// upload is laid out like a crate, or the starter has a file of that name.
fn rename_lone_file(files: &mut [File], exercise: &Exercise) {
    let starter = &exercise.starter.files;
    let is_source = |path: &&String| path.ends_with(".rs") && !is_outside_build(path, exercise);
    let has_one_source = starter.keys().filter(is_source).count() <= 1;

    let mut code = files.iter_mut().filter(|file| file.is_rust());
    let (Some(file), None) = (code.next(), code.next()) else {
        return;
    };
    let mut known = starter.keys().chain(&exercise.tests.work_files);
    let is_known = known.any(|path| file_name(path) == file_name(&file.path));
    if has_one_source && !file.is_at_crate_path && !is_known {
        file.path = file_name(&exercise.entry).to_owned();
    }
}

/// A file of the upload that is not read yet.
struct Listed<'a> {
    /// The outermost of the folders with code that contain the file.
    folder: &'a Folder,
    /// The path of the file below `folder`.
    path: String,
    /// Whether `path` is the file's whole path in the crate.
    is_at_crate_path: bool,
}

/// Lists the files of `upload` in the order in which to read them, in case there are too many. The
/// files with the name of a starter's file come first, and then the other Rust files.
fn list_by_importance<'a>(
    upload: &Upload<'a>,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<Vec<Listed<'a>>, LoadError> {
    let mut listed = Vec::new();
    for &folder in upload.folders {
        let paths = list(&folder.path, limits)?;
        // A folder is laid out like the crate if it has a file at the exact path of a starter's
        // source, such as `src/lib.rs`.
        let is_at_crate_path = paths.iter().any(|path| is_known_source(path, exercise));
        for path in paths {
            listed.push(Listed {
                folder,
                path,
                is_at_crate_path,
            });
        }
    }

    let starter_paths = exercise.starter.files.keys();
    let starter_names: BTreeSet<&str> = starter_paths.map(|path| file_name(path)).collect();
    listed.sort_by_key(|file| {
        let has_known_name = starter_names.contains(file_name(&file.path));
        let is_rust = file.path.ends_with(".rs");
        Reverse((has_known_name, is_rust))
    });

    // List more files than can be read, so that the surplus files can be named in a message.
    listed.truncate(FILES_FACTOR * limits.files);
    Ok(listed)
}

/// Returns whether `path` is the whole path of a file in the starter's `src/`, of a test file in
/// which students write code, or of one of the exercise's programs after a move to `src/bin`.
fn is_known_source(path: &str, exercise: &Exercise) -> bool {
    let is_in_starter = exercise.starter.files.contains_key(path) || path == exercise.entry;
    let is_work_file = exercise.tests.work_files.iter().any(|file| file == path);
    (path.starts_with("src/") && is_in_starter)
        || is_work_file
        || moved_program(path, exercise).is_some()
}

/// Removes from the path of each loose file the number that a browser adds to a repeated download,
/// so that `mod (1).rs` is placed like `mod.rs`. The number stays if the upload also has the file
/// without it.
fn remove_download_numbers(files: &mut [File]) {
    let names: BTreeSet<String> = files.iter().map(|file| file.name.clone()).collect();
    for file in files.iter_mut().filter(|file| !file.is_at_crate_path) {
        let is_alone = without_number(&file.name).is_some_and(|name| !names.contains(&name));
        if is_alone && let Some(path) = without_number(&file.path) {
            file.path = path;
        }
    }
}

/// Returns `a.rs` for `a (1).rs` and for `a(1).rs`. Returns `None` for a path without such a
/// number.
fn without_number(path: &str) -> Option<String> {
    let (start, number) = path.strip_suffix(").rs")?.rsplit_once('(')?;
    let is_number = number.parse::<u32>().is_ok();
    is_number.then(|| format!("{}.rs", start.trim_end()))
}

/// If `path` is the place in `src/bin` to which a student can move one of the exercise's programs,
/// returns that program.
pub(super) fn moved_program<'e>(path: &str, exercise: &'e Exercise) -> Option<&'e Program> {
    exercise.programs.iter().find(|program| {
        let roots = targets::paths_in_programs_folder(program);
        program.path != path && roots.iter().any(|root| root == path)
    })
}

/// Returns the names of `folder` and of the folders around it, the innermost first. The last name
/// is that of the `upload` itself.
fn surroundings(folder: &Folder, upload: &str) -> Vec<String> {
    let names = folder.name.rsplit('/').filter(|name| !name.is_empty());
    names.chain([upload]).map(str::to_owned).collect()
}

/// Returns the sorted paths of the files below `folder`, relative to that folder. Hidden files,
/// folders that tools create, and names that are not printable text are left out. Fails only on a
/// fault of the host.
fn list(folder: &Path, limits: &LoadLimits) -> Result<Vec<String>, LoadError> {
    let walk = WalkDir::new(folder)
        .follow_root_links(false)
        .min_depth(1)
        .max_depth(limits.depth + 2)
        .sort_by_file_name();
    let is_listed = |entry: &DirEntry| !clutter::is_hidden_or_generated(folder, entry.path());

    let mut paths = Vec::new();
    for result in walk.into_iter().filter_entry(is_listed).take(MAX_ENTRIES) {
        let entry = match result {
            Ok(entry) => entry,
            // A directory entry that cannot be listed is skipped, unless the host is the cause.
            Err(error) => {
                let path = error.path().unwrap_or(folder).to_owned();
                if let Some(source) = error.into_io_error() {
                    explain_unless_host_fault(path, source)?;
                }
                continue;
            }
        };

        let path = entry
            .path()
            .strip_prefix(folder)
            .ok()
            .and_then(Path::to_str);
        if let Some(path) = path
            && !entry.file_type().is_dir()
            && !path.contains(char::is_control)
        {
            paths.push(path.to_owned());
        }
    }
    Ok(paths)
}

/// Reads the file at `path` below `folder`. The outer error is a fault of the host. The inner error
/// is the reason to give the student for a file that cannot be used.
fn read_file(
    folder: &Path,
    path: &str,
    limits: &LoadLimits,
) -> Result<Result<Vec<u8>, Message>, LoadError> {
    let canonical = folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
    match read_inside(&canonical, path, limits.file_bytes) {
        Ok(bytes) => Ok(Ok(bytes)),
        Err(FileError::Refused(reason)) => Ok(Err(reason)),
        Err(FileError::Io(source)) => explain_unless_host_fault(folder.join(path), source).map(Err),
    }
}

/// Returns the reason to give the student for the error `source` in reading `path`. Fails if the
/// host is to blame for the error.
fn explain_unless_host_fault(path: PathBuf, source: io::Error) -> Result<Message, LoadError> {
    if is_host_fault(&source) {
        return Err(LoadError::Read { path, source });
    }
    Ok(source.to_string().into())
}
