//! Walks an upload, including its archives, and collects the folders that may hold an exercise.

use std::collections::{BTreeSet, VecDeque};
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;
use std::{env, fs, io};

use super::error::LoadError;
use super::folder::Folder;
use super::identify::{self, Contents, Match};
use crate::archive::{self, ArchiveError, Budget};
use crate::is_host_fault;
use moulinette_host::workdir::Workdir;
use moulinette_model::clutter;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Maximum number of nested folders and archives above an exercise.
const MAX_DEPTH: usize = 10;
/// The number of folders after which the search of an upload goes no deeper.
const MAX_FOLDERS: usize = 10_000;
/// Maximum number of archives that are opened in one upload.
const MAX_ARCHIVES: usize = 100;

/// A search of an upload for the folders of exercises. The search is breadth-first and in name
/// order, so that the result is deterministic.
#[derive(Default)]
pub struct Search {
    /// The visited folders.
    pub(super) folders: Vec<Folder>,
    /// Parts of the upload that could not be read, as messages for the student.
    pub(super) notes: Vec<Message>,
    /// The temporary folder that holds the extracted archives.
    pub(super) scratch: Option<Workdir>,
    /// Archives that were seen but not opened yet.
    pub(super) archives: VecDeque<Folder>,
    /// The name of the first folder that was not searched, because of a limit.
    unsearched: Option<String>,
    course: Vec<ExerciseId>,
    /// The number of archives that were opened.
    opened: usize,
    budget: Budget,
}

impl Search {
    /// Starts a search for the exercises of `course`.
    pub(super) fn new(course: &[ExerciseId]) -> Self {
        Self {
            course: course.to_vec(),
            ..Self::default()
        }
    }

    /// Visits `root` and the folders below it, labels each with the exercise that it seems to hold,
    /// and queues the archives in them. The search does not descend into a crate that is named
    /// after an exercise.
    pub(super) fn walk(&mut self, root: Folder) -> Result<(), LoadError> {
        let mut queue = VecDeque::from([root]);
        while let Some(mut folder) = queue.pop_front() {
            folder.inspect();
            // Only the folder's name decides this, so it comes before the package's name is read.
            let is_exercise =
                folder.depth > 0 && folder.has_own_label() && folder.contents == Contents::Crate;
            self.label_by_package(&mut folder);

            let seen = self.folders.len() + queue.len();
            let is_within_limits = folder.depth < self.max_depth(&folder) && seen < MAX_FOLDERS;
            if !is_exercise && is_within_limits && !folder.path.is_symlink() {
                match self.list(&folder) {
                    Ok(children) => queue.extend(children),
                    Err(error) => self.report_unlisted(&folder, error)?,
                }
            } else if is_within_limits && !folder.path.is_symlink() {
                queue.extend(self.list_nested_exercises(&folder));
            } else if !is_within_limits && !is_exercise {
                self.unsearched.get_or_insert_with(|| folder.name.clone());
            }

            self.folders.push(folder);
        }
        Ok(())
    }

    /// Returns the depth at which the search stops in `folder`. An archive has the same limit
    /// whether it is the upload, or a file in the upload's folder as in a class.
    fn max_depth(&self, folder: &Folder) -> usize {
        let is_in_folder = self.folders.first().is_some_and(|root| !root.archived);
        MAX_DEPTH + usize::from(folder.archived && is_in_folder)
    }

    /// Adds a note if a limit has kept the search out of a folder.
    pub(super) fn note_limit(&mut self) {
        let Some(folder) = self.unsearched.take() else {
            return;
        };
        self.notes.push(msg!(
            "note-search-limit",
            folder = folder,
            depth = MAX_DEPTH.to_string(),
            folders = MAX_FOLDERS.to_string()
        ));
    }

    /// Returns the crates of other exercises directly in `parent`, which is an exercise too.
    fn list_nested_exercises(&self, parent: &Folder) -> Vec<Folder> {
        let mut children = Vec::new();
        for id in BTreeSet::from_iter(&self.course) {
            let mut child = parent.child(parent.path.join(id.as_str()), id.as_str());
            if !parent.holds(id) && child.path.join("Cargo.toml").is_file() {
                child.assign(id.clone(), Match::Exact);
                children.push(child);
            }
        }
        children
    }

    /// Labels `folder` with the exercise that its Cargo package is named after. A label says which
    /// exercise a folder seems to hold. A label that came from a folder's name is better evidence
    /// and stays, if the name is this folder's own, or is exactly the ID of an exercise.
    fn label_by_package(&self, folder: &mut Folder) {
        // The name of an uploaded archive counts only if nothing inside identifies the code.
        let is_uploaded_archive = folder.depth == 0 && folder.archived;
        let is_named = folder.has_own_label() && !is_uploaded_archive;
        if is_named || !folder.has_code() {
            return;
        }
        let Some((id, _)) = identify::by_package(&folder.path, &self.course) else {
            return;
        };

        let keeps_label = folder
            .label
            .as_ref()
            .is_some_and(|label| label.id == id || label.quality.is_whole_id());
        if !keeps_label {
            folder.assign(id, Match::Inferred);
        }
    }

    /// Handles the error `source` in listing `folder`. Fails if the folder is the upload itself, or
    /// if a fault of the host may be hiding work. Any other error becomes a note.
    fn report_unlisted(&mut self, folder: &Folder, source: io::Error) -> Result<(), LoadError> {
        let path = folder.path.clone();
        if folder.depth == 0 {
            return Err(LoadError::Unreadable { path, source });
        }

        // A folder without read permission, such as `lost+found`, matters only if it is named after
        // an exercise.
        let is_harmless =
            source.kind() == io::ErrorKind::PermissionDenied && folder.label.is_none();
        if is_host_fault(&source) && !is_harmless {
            return Err(LoadError::Read { path, source });
        }

        self.notes.push(msg!(
            "note-unreadable",
            folder = folder.name.as_str(),
            reason = source.to_string()
        ));
        Ok(())
    }

    /// Returns the subfolders of `parent` that are worth visiting, and queues the archives in
    /// `parent`. Each is labelled with the exercise that its name refers to, if any.
    fn list(&mut self, parent: &Folder) -> io::Result<Vec<Folder>> {
        let mut entries = fs::read_dir(&parent.path)?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_cached_key(fs::DirEntry::file_name);

        // The subfolders of a library's `src/` are modules, and may share a name with an exercise.
        let holds_modules = parent.path.ends_with("src") && parent.path.join("lib.rs").is_file();

        let mut children = Vec::new();
        for entry in entries {
            let name = archive::escape_name(entry.file_name().as_encoded_bytes());
            if clutter::is_hidden_or_generated(&parent.path, &entry.path()) {
                continue;
            }

            let mut child = parent.child(entry.path(), &name);
            if !entry.file_type()?.is_file() {
                self.label_by_name(&mut child, &name, holds_modules);
                children.push(child);
            } else if archive::is_archive(&child.path) {
                let stem = archive::strip_archive_extension(&name).unwrap_or(&name);
                self.label_by_name(&mut child, stem, holds_modules);
                self.archives.push_back(child);
            }
        }
        Ok(children)
    }

    /// Records that `folder` seems to hold the exercise that `name` refers to, if any.
    /// `may_be_module` says whether the folder is directly in a library's `src/`.
    fn label_by_name(&self, folder: &mut Folder, name: &str, may_be_module: bool) {
        let Some((id, quality)) = identify::by_name(name, &self.course) else {
            return;
        };

        // A module may have the name of another exercise, but hardly its number.
        if id.number().is_some() || !may_be_module {
            folder.assign(id, quality);
        }
    }

    /// Extracts an archive of the upload into a temporary folder, and searches the contents for
    /// exercises. A damaged or oversized archive becomes a note for the student. Only a fault of
    /// the host is an error.
    pub(super) fn open(&mut self, archive: Folder) -> Result<(), LoadError> {
        self.opened += 1;
        if self.opened > MAX_ARCHIVES {
            // Drop the archives that are still queued, so that the note is added only once.
            self.archives.clear();
            let note = msg!("note-many-archives", limit = MAX_ARCHIVES.to_string());
            self.notes.push(note);
            return Ok(());
        }

        let destination = self.create_destination().map_err(LoadError::Extract)?;
        let name = archive
            .path
            .file_name()
            .unwrap_or_default()
            .to_string_lossy();
        match archive::extract(&archive.path, &destination, &mut self.budget) {
            Ok(0) => {}
            Ok(rejected_entries) => self.notes.push(msg!(
                "note-skipped-entries",
                archive = name.to_string(),
                count = rejected_entries.to_string()
            )),
            Err(ArchiveError::Host(error)) => return Err(LoadError::Extract(error)),
            Err(error) => {
                self.notes.push(msg!(
                    "note-bad-archive",
                    archive = name.to_string(),
                    reason = error.describe()
                ));
                return Ok(());
            }
        }

        self.walk(Folder {
            path: destination,
            archived: true,
            project: None,
            ..archive
        })
    }

    /// Searches an upload that is one Rust `file` as a folder that has only that file.
    pub(super) fn open_rust_file(&mut self, file: Folder) -> Result<(), LoadError> {
        let path = self.create_destination().map_err(LoadError::Extract)?;
        let copy = path.join(file.path.file_name().unwrap_or_default());
        fs::copy(&file.path, copy).map_err(|source| LoadError::Unreadable {
            path: file.path.clone(),
            source,
        })?;
        self.walk(Folder { path, ..file })
    }

    /// Creates an empty folder, private to this user, for the archive that is being opened.
    fn create_destination(&mut self) -> io::Result<PathBuf> {
        let scratch = match &mut self.scratch {
            Some(scratch) => scratch,
            None => self.scratch.insert(Workdir::create(&env::temp_dir())?),
        };

        let path = scratch.path().join(self.opened.to_string());
        fs::DirBuilder::new().mode(0o700).create(&path)?;
        Ok(path)
    }
}
