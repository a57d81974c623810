//! The result of searching an upload: the folders chosen for each exercise, and notes on the
//! choices.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::folder::Folder;
use super::identify::{self, Contents, Match};
use super::likeness::Outline;
use super::unnamed;
use moulinette_host::workdir::Workdir;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Maximum number of folders named in one message.
const MAX_NAMED: usize = 5;

/// The exercise folders of an upload.
#[derive(Debug, Default)]
pub struct Layout {
    /// The best folder for each exercise that was found, or several in case of a tie.
    pub(crate) exercises: BTreeMap<ExerciseId, Vec<Folder>>,
    /// For each exercise, all folders that have a crate of the exercise, best first. This includes
    /// the folders in `exercises`.
    pub(crate) copies: BTreeMap<ExerciseId, Vec<Folder>>,
    /// For each exercise, the folders that may hold it, but that seem to be the course's own code.
    pub(crate) set_aside: BTreeMap<ExerciseId, Vec<Folder>>,
    /// The name of the uploaded folder or archive.
    pub(crate) name: String,
    /// All folders of the upload that have Rust code.
    pub(crate) with_code: Vec<Folder>,
    /// The exercises whose folders were found, but which are not graded because the grader knows
    /// only their IDs.
    pub(crate) others: BTreeSet<ExerciseId>,
    /// The paths of the topmost folders that contain no exercise.
    pub(crate) ignored: Vec<String>,
    /// The visited folders that belong to no exercise, including the upload itself.
    pub(crate) unassigned: Vec<Folder>,
    /// A graded exercise without code, and the unassigned folders that might have been meant for it.
    pub(super) unassigned_code: Option<(ExerciseId, Vec<Folder>)>,
    /// Messages about choices that were made and parts that could not be read.
    pub(crate) notes: Vec<Message>,
    /// Whether the upload contains no exercise at all, requested or not.
    pub(crate) is_empty: bool,
    /// Whether the upload is a folder named after the only exercise in it. This is never true of an
    /// archive, whose name the student chose.
    pub(crate) is_single_exercise: bool,
    /// Keeps extracted files on disk until the layout is dropped.
    pub(super) _scratch: Option<Workdir>,
}

impl Layout {
    /// Chooses the folder of the exercise `id` among the `candidates`, which are the upload's
    /// folders that may hold some exercise. Adds a note for the student if the choice is not
    /// obvious.
    ///
    /// A folder's rank says how well the folder matches; the smallest rank is the best. The folders
    /// that share the best rank go to `self.exercises`. Every folder with a crate of the exercise
    /// goes to `self.copies`, best first.
    ///
    /// `recognised` lists all exercises. Another note is added if the Cargo package in the chosen
    /// folder is named after a different exercise.
    pub(super) fn choose(
        &mut self,
        id: &ExerciseId,
        candidates: &[&Folder],
        recognised: &[ExerciseId],
    ) {
        let mut matching = candidates.to_vec();
        matching.retain(|folder| folder.holds(id) && !identify::has_only_readme(&folder.path));
        let Some(best_rank) = matching.iter().map(|folder| folder.rank()).min() else {
            return;
        };

        let mut crates = Vec::new();
        let mut best_folders = Vec::new();
        let mut rejected = Vec::new();
        for folder in matching {
            if folder.contents == Contents::Crate {
                crates.push(folder.clone());
            }
            if folder.rank() == best_rank {
                best_folders.push(folder.clone());
            } else {
                rejected.push(folder.clone());
            }
        }
        crates.sort_by_key(Folder::rank);

        // Only a single best folder gets notes, because a tie is reported when the exercise is
        // read. The upload itself, at depth 0, is an obvious choice.
        if let [chosen] = best_folders.as_slice()
            && chosen.depth > 0
        {
            self.explain_choice(id, chosen, rejected);
            self.note_other_package(id, chosen, recognised);
        }

        self.copies.insert(id.clone(), crates);
        self.exercises.insert(id.clone(), best_folders);
    }

    /// Chooses the folder of the exercise `id` again, among the copies that are not named in
    /// `left_out`.
    pub(crate) fn choose_without(&mut self, id: &ExerciseId, left_out: &[&str]) {
        let mut copies = self.copies[id].clone();
        copies.retain(|folder| !left_out.contains(&folder.name.as_str()));
        self.choose(id, &Vec::from_iter(&copies), &[]);
    }

    /// Returns the folders that may hold the files of the exercise `id`, for reading these files as
    /// a partial upload.
    ///
    /// If the exercise's best folder is a crate, only that folder is returned. If several crates
    /// match equally well, the result is empty. Otherwise the result has the outermost folders with
    /// code of the exercise.
    pub(crate) fn folders_with_files(&self, id: &ExerciseId) -> Vec<&Folder> {
        match self.exercises[id].as_slice() {
            [best] if best.contents == Contents::Crate => return vec![best],
            [tied, ..] if tied.contents == Contents::Crate => return Vec::new(),
            _ => {}
        }

        let mut folders = Vec::from_iter(&self.with_code);
        folders.retain(|folder| folder.holds_work(id));

        // Backups count only if there is nothing else.
        let is_backup = |folder: &&Folder| identify::is_spare_copy(&folder.name);
        if !folders.iter().all(is_backup) {
            folders.retain(|folder| !is_backup(folder));
        }

        // Keep only the outermost folders, by comparing the paths on disk. An archive is extracted
        // elsewhere, so its folders are kept even if the archive itself is inside another of these
        // folders.
        let paths: BTreeSet<&Path> = folders.iter().map(|folder| folder.path.as_path()).collect();
        folders.retain(|folder| {
            let mut outer_paths = folder.path.ancestors().skip(1);
            !outer_paths.any(|outer| paths.contains(outer))
        });
        folders
    }

    /// Adds a note that says which folder is graded as the exercise `id`, if other folders were
    /// `rejected` in favour of the `chosen` folder, or if the chosen folder has an unusual name.
    fn explain_choice(&mut self, id: &ExerciseId, chosen: &Folder, mut rejected: Vec<Folder>) {
        let name = chosen.name.as_str();
        // The whole upload and the subfolders of the chosen one were no real alternatives.
        rejected.retain(|other| other.depth > 0 && !Path::new(&other.name).starts_with(name));

        // A name is unusual if it matches worse than `ex03-paxos` does for `ex03`, as `alice_ex03`
        // does.
        let has_unusual_name = chosen
            .label
            .as_ref()
            .is_some_and(|label| label.quality > Match::Prefix);

        if !rejected.is_empty() {
            self.notes.push(msg!(
                "note-chosen-folder",
                exercise = id.as_str(),
                folder = name,
                others = names(&rejected)
            ));
        } else if has_unusual_name {
            self.notes.push(msg!(
                "note-renamed-folder",
                exercise = id.as_str(),
                folder = name
            ));
        }
    }

    /// Adds a note if the Cargo package in the folder `chosen` for the exercise `id` is named after
    /// another of the `recognised` exercises.
    fn note_other_package(&mut self, id: &ExerciseId, chosen: &Folder, recognised: &[ExerciseId]) {
        if let Some(other) = identify::clearly_by_package(&chosen.path, recognised)
            && other != *id
        {
            self.notes.push(msg!(
                "note-other-package",
                exercise = id.as_str(),
                folder = chosen.name.as_str(),
                other = other.as_str()
            ));
        }
    }

    /// Returns whether the canonical `path` is inside the upload.
    pub(crate) fn contains(&self, path: &Path) -> bool {
        let mut folders = self.unassigned.iter().chain(&self.with_code);
        folders.any(|it| path.starts_with(&it.path))
    }

    /// Returns the topmost folders that contain no exercise and none of the `path_crates`.
    pub(crate) fn list_ignored(&self, path_crates: &BTreeSet<PathBuf>) -> Vec<String> {
        let mut ignored = self.ignored.clone();
        for used in self
            .with_code
            .iter()
            .filter(|it| path_crates.contains(&it.path))
        {
            ignored.retain(|name| !Path::new(&used.name).starts_with(name));
        }
        ignored
    }

    /// Records the folders that may have been meant for one of the `missing` exercises, which are the
    /// `graded` exercises without code. `candidates` are the folders that may hold an exercise.
    pub(super) fn find_unassigned_code(
        &mut self,
        graded: &[ExerciseId],
        missing: &[(&ExerciseId, Outline)],
        candidates: &[&Folder],
    ) {
        let Some(&(first_missing, _)) = missing.first() else {
            return;
        };

        let used = BTreeSet::from_iter(candidates.iter().map(|folder| Path::new(&folder.name)));
        let mut folders = self.unassigned.clone();
        folders.retain(|it| {
            !Path::new(&it.name)
                .ancestors()
                .any(|outer| used.contains(outer))
        });
        folders.retain(|it| !identify::is_other_homework(&it.name, graded));

        let unrelated = unnamed::find_unrelated(&folders, missing);
        folders.retain(|it| it.project.as_ref().is_none_or(|it| !unrelated.contains(it)));
        self.unassigned_code = Some((first_missing.clone(), folders));
    }

    /// Returns a note if an exercise has no code, while the upload has Rust files outside all
    /// exercises and `path_crates`.
    pub(crate) fn describe_unassigned_code(
        &self,
        path_crates: &BTreeSet<PathBuf>,
    ) -> Option<Message> {
        let (missing, folders) = self.unassigned_code.as_ref()?;

        let mut files = Vec::new();
        for folder in folders {
            let is_used = folder.path.ancestors().any(|it| path_crates.contains(it));
            if !is_used && let Some(file) = identify::find_likely_code(&folder.path) {
                files.push(format!(
                    "`{}`",
                    Path::new(&folder.name).join(file).display()
                ));
            }
        }
        if files.is_empty() {
            return None;
        }

        truncate(&mut files, MAX_NAMED);
        Some(msg!(
            "note-unassigned-code",
            files = files.join(", "),
            example = missing.as_str()
        ))
    }

    /// Adds the note for an upload without any of the `graded` exercises.
    pub(super) fn explain_emptiness(&mut self, graded: &[ExerciseId]) {
        // The exercises may be in what could not be read, and advice on folders would mislead.
        if self.others.is_empty() && self.notes.iter().any(is_about_ungraded_work) {
            return;
        }

        let example = graded.first().map_or("exNN", ExerciseId::as_str);
        let others: Vec<&str> = self.others.iter().map(ExerciseId::as_str).collect();

        let note = if others.is_empty() {
            msg!("note-no-exercise", example = example)
        } else {
            msg!(
                "note-other-exercises",
                found = others.join(", "),
                example = example
            )
        };
        self.notes.push(note);
    }
}

/// Returns whether a `note` on an upload says that some of the student's work may have been left
/// out, or graded as another exercise.
pub fn is_about_ungraded_work(note: &Message) -> bool {
    const IDS: [&str; 11] = [
        "files-no-known-file",
        "note-bad-archive",
        "note-invalid-file-name",
        "note-many-archives",
        "note-other-crate",
        "note-other-package",
        "note-search-limit",
        "note-set-aside",
        "note-unassigned-code",
        "note-unreadable",
        "note-upload-too-large",
    ];
    note.id.as_deref().is_some_and(|id| IDS.contains(&id))
}

/// Formats the first few folder names for a message.
pub fn names(folders: &[Folder]) -> String {
    let mut names: Vec<String> = folders
        .iter()
        .map(|folder| format!("`{}`", folder.name))
        .collect();
    truncate(&mut names, MAX_NAMED);
    names.join(", ")
}

/// Keeps the first `limit` items, and replaces the others with one item such as "... and 3 more".
pub(super) fn truncate<T: From<String>>(items: &mut Vec<T>, limit: usize) {
    if items.len() > limit {
        let omitted = items.split_off(limit).len();
        items.push(T::from(format!("... and {omitted} more")));
    }
}
