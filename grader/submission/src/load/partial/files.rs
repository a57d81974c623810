//! Lists and reads the files of a partial upload, within limits.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};

use walkdir::{DirEntry, WalkDir};

use super::Upload;
use crate::is_host_fault;
use crate::load::LoadLimits;
use crate::load::file::{FileError, read_inside};
use crate::locate::{Folder, LoadError};
use crate::sources::file_name;
use crate::targets;
use moulinette_model::exercise::{Exercise, Program};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Maximum number of directory entries that are listed below one folder.
const MAX_ENTRIES: usize = 50_000;
/// Maximum number of files that are considered, as a multiple of those that may be loaded.
const FILES_FACTOR: usize = 2;
/// Folders that tools create.
const GENERATED: [&str; 3] = ["target", "__MACOSX", "node_modules"];

/// One file of the upload.
pub(super) struct File {
    /// Its path in the upload, such as `hw.zip/list/iter.rs`.
    pub name: String,
    /// Its path below the outermost folder with code. It is taken to end its path in the crate.
    pub path: String,
    /// The names of that folder and of those around it, the innermost first.
    pub surroundings: Vec<String>,
    /// Whether that folder stands for the crate, so that `path` is the whole path.
    pub has_full_path: bool,
    /// Its bytes, or the reason why they were not read.
    pub contents: Result<Vec<u8>, Message>,
}

impl File {
    pub fn is_rust(&self) -> bool {
        self.path.ends_with(".rs")
    }

    /// Returns the contents, or an empty text if they are unreadable or not text.
    pub fn text(&self) -> &str {
        let bytes = self.contents.as_deref().unwrap_or_default();
        str::from_utf8(bytes).unwrap_or_default()
    }
}

/// Reads the files of `upload`. If there are too many, those with a name of the starter come
/// first, and then the other Rust files.
pub(super) fn read(
    upload: &Upload<'_>,
    exercise: &Exercise,
    limits: &LoadLimits,
) -> Result<Vec<File>, LoadError> {
    let starter = &exercise.starter.files;
    let mut listed = Vec::new();
    for folder in upload.folders {
        let paths = list(&folder.path, limits)?;
        let has_full_paths = paths.iter().any(|path| {
            let is_known = starter.contains_key(path) || *path == exercise.entry;
            (path.starts_with("src/") && is_known) || moved_program(path, exercise).is_some()
        });
        listed.extend(
            paths
                .into_iter()
                .map(|path| (*folder, path, has_full_paths)),
        );
    }

    let known: BTreeSet<&str> = starter.keys().map(|path| file_name(path)).collect();
    listed.sort_by_key(|(_, path, _)| (!known.contains(file_name(path)), !path.ends_with(".rs")));
    listed.truncate(FILES_FACTOR * limits.files);

    let mut files = Vec::new();
    let mut loaded_bytes = 0;
    for (folder, path, has_full_path) in listed {
        let is_full = files.len() >= limits.files || loaded_bytes >= limits.total_bytes;
        let contents = if is_full {
            let kib = (limits.total_bytes / 1024).to_string();
            Err(msg!(
                "files-large-exercise",
                files = limits.files.to_string(),
                kib = kib
            ))
        } else {
            read_file(&folder.path, &path, limits)?
        };
        loaded_bytes += contents.as_ref().map_or(0, |bytes| bytes.len() as u64);

        files.push(File {
            name: Path::new(&folder.name).join(&path).display().to_string(),
            surroundings: surroundings(folder, upload.name),
            path,
            has_full_path,
            contents,
        });
    }
    remove_download_numbers(&mut files);
    Ok(files)
}

/// Takes a loose `mod (1).rs`, as a browser names a second download, for `mod.rs`, unless that is
/// beside it.
fn remove_download_numbers(files: &mut [File]) {
    let names: BTreeSet<String> = files.iter().map(|file| file.name.clone()).collect();
    for file in files.iter_mut().filter(|file| !file.has_full_path) {
        let is_alone = without_number(&file.name).is_some_and(|name| !names.contains(&name));
        if is_alone && let Some(path) = without_number(&file.path) {
            file.path = path;
        }
    }
}

/// Returns `a.rs` for `a (1).rs` and for `a(1).rs`.
fn without_number(path: &str) -> Option<String> {
    let (start, number) = path.strip_suffix(").rs")?.rsplit_once('(')?;
    let is_number = number.parse::<u32>().is_ok();
    is_number.then(|| format!("{}.rs", start.trim_end()))
}

/// Returns the program of `exercise` whose root a student has moved to `path`, in `src/bin`.
pub(super) fn moved_program<'e>(path: &str, exercise: &'e Exercise) -> Option<&'e Program> {
    exercise.programs.iter().find(|program| {
        let roots = targets::paths_in_programs_folder(program);
        program.path != path && roots.iter().any(|root| root == path)
    })
}

fn surroundings(folder: &Folder, upload: &str) -> Vec<String> {
    let names = folder.name.rsplit('/').filter(|name| !name.is_empty());
    names.chain([upload]).map(str::to_owned).collect()
}

/// Returns the sorted paths of the visible files below `folder`.
fn list(folder: &Path, limits: &LoadLimits) -> Result<Vec<String>, LoadError> {
    let walk = WalkDir::new(folder)
        .follow_root_links(false)
        .min_depth(1)
        .max_depth(limits.depth + 2)
        .sort_by_file_name();

    let mut paths = Vec::new();
    for result in walk.into_iter().filter_entry(is_listed).take(MAX_ENTRIES) {
        let entry = match result {
            Ok(entry) => entry,
            Err(error) => {
                let path = error.path().unwrap_or(folder).to_owned();
                if let Some(source) = error.into_io_error() {
                    blame_upload(path, source)?;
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

fn is_listed(entry: &DirEntry) -> bool {
    let name = entry.file_name().to_string_lossy();
    // A module may be named `target`.
    let is_generated = entry.depth() == 1 && GENERATED.contains(&&*name);
    !name.starts_with('.') && !is_generated
}

/// Reads one file. The inner error is the reason to give the student.
fn read_file(
    folder: &Path,
    path: &str,
    limits: &LoadLimits,
) -> Result<Result<Vec<u8>, Message>, LoadError> {
    let canonical = folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
    match read_inside(&canonical, path, limits.file_bytes) {
        Ok(bytes) => Ok(Ok(bytes)),
        Err(FileError::Refused(reason)) => Ok(Err(reason)),
        Err(FileError::Io(source)) => blame_upload(folder.join(path), source).map(Err),
    }
}

/// Returns the reason why `path` cannot be read, or fails if the host is to blame.
fn blame_upload(path: PathBuf, source: io::Error) -> Result<Message, LoadError> {
    if is_host_fault(&source) {
        return Err(LoadError::Read { path, source });
    }
    Ok(source.to_string().into())
}
