//! Walks an upload, including its archives, and collects the folders that may hold an exercise.

use std::collections::VecDeque;
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;
use std::{env, fs, io};

use super::LoadError;
use super::identify::{self, Contents, Match};
use crate::archive::{self, ArchiveError, Budget};
use crate::is_host_fault;
use moulinette_host::workdir::Workdir;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Maximum number of nested folders and archives above an exercise.
const MAX_DEPTH: usize = 10;
/// The search goes no deeper once it has seen this many folders.
const MAX_FOLDERS: usize = 10_000;
/// Maximum number of archives that are opened in one upload.
const MAX_ARCHIVES: usize = 100;

/// A folder of the upload. An archive counts as a folder.
#[derive(Debug, Clone)]
pub struct Folder {
    /// The location on disk.
    pub path: PathBuf,
    /// The path within the upload, such as `hw.zip/ex00`; empty for the upload itself.
    pub name: String,
    /// The number of components of `name`.
    pub depth: usize,
    /// Whether the folder was extracted from an archive.
    pub archived: bool,
    /// The Rust code in it.
    pub contents: Contents,
    /// The exercise that this folder, or one above it, is named after.
    pub label: Option<Label>,
}

/// The association of a folder with an exercise.
#[derive(Debug, Clone)]
pub struct Label {
    /// The exercise.
    pub id: ExerciseId,
    /// How well the name matches.
    pub quality: Match,
    /// The depth of the folder that has the name.
    pub depth: usize,
}

/// A breadth-first search in name order, so that the result is deterministic.
#[derive(Default)]
pub struct Search {
    /// The visited folders.
    pub folders: Vec<Folder>,
    /// Parts of the upload that could not be read, as messages for the student.
    pub notes: Vec<Message>,
    /// Owns the extracted files.
    pub scratch: Option<Workdir>,
    /// Archives that were seen but not opened yet.
    pub archives: VecDeque<Folder>,
    course: Vec<ExerciseId>,
    opened: usize,
    budget: Budget,
}

impl Search {
    /// Starts a search for the exercises of `course`.
    pub fn new(course: &[ExerciseId]) -> Self {
        Self {
            course: course.to_vec(),
            ..Self::default()
        }
    }

    /// Visits `root` and the folders below it, and queues the archives in them.
    pub fn walk(&mut self, root: Folder) -> Result<(), LoadError> {
        let mut queue = VecDeque::from([root]);
        while let Some(mut folder) = queue.pop_front() {
            folder.contents = identify::contents(&folder.path);
            let depth = folder.depth;
            let has_own_label = folder
                .label
                .as_ref()
                .is_some_and(|label| label.depth == depth);
            // The name of an uploaded archive counts only if nothing inside identifies the code.
            if (!has_own_label || (depth == 0 && folder.archived))
                && folder.contents != Contents::Empty
                && let Some(id) = identify::by_package(&folder.path, &self.course)
                && folder
                    .label
                    .as_ref()
                    .is_none_or(|label| label.id != id && label.quality > Match::OtherCase)
            {
                folder.label = Some(Label {
                    id,
                    quality: Match::Inferred,
                    depth,
                });
            }
            let is_exercise = depth > 0 && has_own_label && folder.contents == Contents::Crate;
            let within_limits = depth < MAX_DEPTH && self.folders.len() + queue.len() < MAX_FOLDERS;
            if !is_exercise && within_limits && !folder.path.is_symlink() {
                match self.list(&folder) {
                    Ok(children) => queue.extend(children),
                    Err(source) if depth == 0 => {
                        return Err(LoadError::Unreadable {
                            path: folder.path,
                            source,
                        });
                    }
                    // A closed folder such as `lost+found` matters only if it is named after an exercise.
                    Err(source)
                        if is_host_fault(&source)
                            && (folder.label.is_some()
                                || source.kind() != io::ErrorKind::PermissionDenied) =>
                    {
                        return Err(LoadError::Read {
                            path: folder.path,
                            source,
                        });
                    }
                    Err(error) => self.notes.push(msg!(
                        "note-unreadable",
                        folder = folder.name.as_str(),
                        reason = error.to_string()
                    )),
                }
            }
            self.folders.push(folder);
        }
        Ok(())
    }

    /// Returns the subfolders of `parent` that are worth visiting, and queues its archives.
    fn list(&mut self, parent: &Folder) -> io::Result<Vec<Folder>> {
        let mut entries = fs::read_dir(&parent.path)?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_cached_key(fs::DirEntry::file_name);
        let is_source = parent.path.ends_with("src") && parent.path.join("lib.rs").is_file();
        let mut children = Vec::new();
        for entry in entries {
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.starts_with('.')
                || ["target", "__MACOSX", "node_modules"].contains(&name.as_str())
            {
                continue;
            }
            let depth = parent.depth + 1;
            let child = |stem: &str| Folder {
                path: entry.path(),
                name: if depth == 1 {
                    name.clone()
                } else {
                    format!("{}/{name}", parent.name)
                },
                depth,
                archived: parent.archived,
                contents: Contents::Empty,
                label: identify::by_name(stem, &self.course)
                    // A module may have the name of another exercise.
                    .filter(|(id, _)| id.number().is_some() || !is_source)
                    .map(|(id, quality)| Label { id, quality, depth })
                    .or_else(|| parent.label.clone()),
            };
            if !entry.file_type()?.is_file() {
                children.push(child(&name));
            } else if let Some(stem) = archive::stem(&name) {
                self.archives.push_back(child(stem));
            }
        }
        Ok(children)
    }

    /// Extracts an archive and walks its contents. A bad archive becomes a note.
    pub fn open(&mut self, folder: Folder) -> Result<(), LoadError> {
        let name = folder
            .path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy();
        self.opened += 1;
        if self.opened > MAX_ARCHIVES {
            self.archives.clear();
            self.notes
                .push(msg!("note-many-archives", limit = MAX_ARCHIVES.to_string()));
            return Ok(());
        }
        let scratch = match &mut self.scratch {
            Some(scratch) => scratch,
            empty => empty.insert(
                Workdir::create(&env::temp_dir())
                    .map_err(|error| LoadError::Extract(error.into()))?,
            ),
        };
        let path = scratch.path().join(self.opened.to_string());
        fs::DirBuilder::new()
            .mode(0o700)
            .create(&path)
            .map_err(LoadError::Extract)?;
        match archive::extract(&folder.path, &path, &mut self.budget) {
            Ok(0) => {}
            Ok(rejected) => self.notes.push(msg!(
                "note-skipped-entries",
                archive = name.to_string(),
                count = rejected.to_string()
            )),
            Err(ArchiveError::Host(error)) => return Err(LoadError::Extract(error)),
            Err(error) => {
                self.notes.push(msg!(
                    "note-bad-archive",
                    archive = name.to_string(),
                    reason = error.to_string()
                ));
                return Ok(());
            }
        }
        self.walk(Folder {
            path,
            archived: true,
            ..folder
        })
    }
}
