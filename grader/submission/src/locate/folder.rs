//! Describes one folder of an upload, and ranks the folders that could hold the same exercise.
//!
//! A folder's *label* is the exercise that the folder seems to hold. A *candidate* is a folder
//! whose label is credible enough for the folder to be graded. A *project* is a Cargo package,
//! or an outermost folder with code, together with its subfolders.

use std::path::{Path, PathBuf};

use super::identify::{self, Contents, Match, is_spare_copy};
use moulinette_course::manifest;
use moulinette_model::ids::ExerciseId;

/// A folder of the upload. An archive counts as a folder.
#[derive(Debug, Clone)]
pub struct Folder {
    /// The location on disk.
    pub(crate) path: PathBuf,
    /// The path within the upload, such as `hw.zip/ex00`; empty for the upload itself.
    pub(crate) name: String,
    /// The number of components of `name`.
    pub(crate) depth: usize,
    /// Whether the folder was extracted from an archive, or is inside such a folder.
    pub(crate) archived: bool,
    /// How much Rust code the folder has.
    pub(super) contents: Contents,
    /// The exercise that the folder seems to hold. A folder without a label of its own has the
    /// label of the folder above it.
    pub(crate) label: Option<Label>,
    /// The location on disk of the innermost project that the folder is or belongs to.
    pub(super) project: Option<PathBuf>,
    /// The depth in the upload of the outermost git repository that the folder is or belongs to.
    pub(super) repository_depth: Option<usize>,
    /// Whether the folder seems to be the course's own code, such as a published solution.
    pub(crate) is_set_aside: bool,
}

/// The exercise that a folder seems to hold, and the evidence for that.
#[derive(Debug, Clone)]
pub struct Label {
    /// The exercise.
    pub(super) id: ExerciseId,
    /// How well the folder's name, or other evidence, matches the exercise.
    pub(super) quality: Match,
    /// The depth in the upload of the folder that was matched to the exercise. The folders below
    /// that folder inherit the match.
    pub(super) depth: usize,
}

/// A key that sorts the folders that may hold one exercise, with the best folder first. The fields
/// are compared in order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank {
    has_no_code: bool,
    /// Whether the folder is named like a backup or a copy of the starter.
    is_spare_copy: bool,
    contents: Contents,
    is_archived: bool,
    /// Whether the folder is a subfolder of the upload, and no name inside the upload identifies
    /// the exercise.
    is_unnamed: bool,
    /// The depth in the upload of the folder whose name identifies the exercise: this folder or a
    /// folder above it. The upload itself counts as depth 1, like its direct subfolders.
    name_depth: usize,
    quality: Option<Match>,
    depth: usize,
}

impl Folder {
    /// Creates the top folder of the upload at `path`. `named` is the exercise that the upload's
    /// own name refers to, if any, and becomes the folder's label.
    ///
    /// The folder counts as empty until the search reads its contents.
    pub(super) fn root(path: PathBuf, named: Option<ExerciseId>) -> Self {
        let mut root = Self {
            path,
            name: String::new(),
            depth: 0,
            archived: false,
            contents: Contents::Empty,
            label: None,
            project: None,
            repository_depth: None,
            is_set_aside: false,
        };
        if let Some(id) = named {
            root.assign(id, Match::Prefix);
        }
        root
    }

    /// Creates the subfolder or archive called `name` inside this folder, which is at `path` on
    /// disk. The child inherits this folder's label, and counts as empty until the search reads its
    /// contents.
    pub(super) fn child(&self, path: PathBuf, name: &str) -> Self {
        let name = if self.depth == 0 {
            name.to_owned()
        } else {
            format!("{}/{name}", self.name)
        };
        Self {
            path,
            name,
            depth: self.depth + 1,
            archived: self.archived,
            contents: Contents::Empty,
            label: self.label.clone(),
            project: self.project.clone(),
            repository_depth: self.repository_depth,
            is_set_aside: false,
        }
    }

    /// Returns a path that ends with the folder's name and the names of the folders above it, for
    /// comparison with the `folder` setting of an exercise.
    ///
    /// That is the path on disk, except inside an archive, which is extracted under an arbitrary
    /// name.
    pub(super) fn named_path(&self) -> &Path {
        if self.archived {
            Path::new(&self.name)
        } else {
            &self.path
        }
    }

    /// Records that the folder seems to hold the exercise `id`, in place of any exercise inherited
    /// from a folder above. `quality` says how good the evidence is.
    pub(super) fn assign(&mut self, id: ExerciseId, quality: Match) {
        self.label = Some(Label {
            id,
            quality,
            depth: self.depth,
        });
    }

    /// Reads from the disk how much code the folder has, and whether it starts a project or a
    /// repository.
    pub(super) fn inspect(&mut self) {
        self.contents = identify::contents(&self.path);

        let is_outermost = self.project.is_none();
        if self.has_code() && (is_outermost || self.path.join(manifest::FILE).is_file()) {
            self.project = Some(self.path.clone());
        }
        if !self.is_in_repository() && self.path.join(".git").exists() {
            self.repository_depth = Some(self.depth);
        }
    }

    /// Returns whether the folder is the top of a project.
    pub(super) fn is_project(&self) -> bool {
        self.project.as_ref() == Some(&self.path)
    }

    /// Returns whether the folder is the top of a git repository.
    pub(super) fn is_repository(&self) -> bool {
        self.repository_depth == Some(self.depth)
    }

    /// Returns whether the folder is or belongs to a git repository.
    pub(super) fn is_in_repository(&self) -> bool {
        self.repository_depth.is_some()
    }

    /// Returns the folder's path within its repository, or else within the upload.
    pub(super) fn name_in_repository(&self) -> String {
        let names = self
            .name
            .split('/')
            .skip(self.repository_depth.unwrap_or(0));
        Vec::from_iter(names).join("/")
    }

    /// Returns whether the folder seems to hold the student's work on the exercise `id`.
    pub(super) fn holds_work(&self, id: &ExerciseId) -> bool {
        self.holds(id) && !self.is_set_aside
    }

    /// Returns whether the folder seems to hold the exercise `id`.
    pub(super) fn holds(&self, id: &ExerciseId) -> bool {
        self.label.as_ref().is_some_and(|label| label.id == *id)
    }

    pub(super) fn has_code(&self) -> bool {
        self.contents != Contents::Empty
    }

    /// Returns whether this folder itself was matched to an exercise, instead of inheriting the
    /// match from a folder above.
    pub(super) fn has_own_label(&self) -> bool {
        self.label
            .as_ref()
            .is_some_and(|label| label.depth == self.depth)
    }

    /// Returns whether this folder, or a folder above it inside the upload, was matched to an
    /// exercise. A match of the whole upload does not count.
    pub(super) fn is_labelled_by_subfolder(&self) -> bool {
        self.label.as_ref().is_some_and(|label| label.depth > 0)
    }

    /// Returns whether the folder may be graded as the exercise in its label, which is the exercise
    /// that the folder seems to hold.
    ///
    /// The less code a folder has, the clearer its label must be:
    ///
    /// - A crate may inherit its label from a folder above.
    /// - A folder with loose Rust files needs a label of its own.
    /// - A folder without code must be a subfolder whose name starts with the exercise's ID.
    pub(super) fn is_candidate(&self) -> bool {
        let Some(label) = self.label.as_ref().filter(|_| !self.is_set_aside) else {
            return false;
        };

        match self.contents {
            Contents::Crate => true,
            Contents::Partial => self.has_own_label(),
            Contents::Empty => {
                self.has_own_label() && self.depth > 0 && label.quality <= Match::Prefix
            }
        }
    }

    /// Returns the key that sorts this folder among the folders that may hold the same exercise.
    /// The smallest key is the best.
    pub(super) fn rank(&self) -> Rank {
        let quality = self.label.as_ref().map(|label| label.quality);
        let label_depth = self.label.as_ref().map_or(0, |label| label.depth);

        // Take the names down to the folder that got the label. A repeated name counts once,
        // because unzipping often turns `ex00` into `ex00/ex00`.
        let mut path_to_name: Vec<&str> = self.name.split('/').take(label_depth).collect();
        path_to_name.dedup();
        let lacks_name = path_to_name.is_empty() || quality == Some(Match::Inferred);

        Rank {
            has_no_code: !self.has_code(),
            is_spare_copy: is_spare_copy(&self.name),
            contents: self.contents,
            is_archived: self.archived,
            is_unnamed: self.depth > 0 && lacks_name,
            name_depth: path_to_name.len().max(1),
            quality,
            depth: self.depth,
        }
    }
}
