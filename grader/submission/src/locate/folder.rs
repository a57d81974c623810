//! A folder of an upload, and how good a candidate it is for an exercise.

use std::path::{Path, PathBuf};

use super::identify::{Contents, Match, is_spare_copy};
use moulinette_model::ids::ExerciseId;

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

/// The order of the candidates for one exercise. The smallest is the best, and earlier fields
/// decide first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank {
    has_no_code: bool,
    is_spare_copy: bool,
    contents: Contents,
    is_archived: bool,
    /// Whether it is a subfolder, and no name inside the upload identifies it.
    is_unnamed: bool,
    /// The depth of the folder that has the exercise's name, from 1.
    name_depth: usize,
    quality: Option<Match>,
    depth: usize,
}

impl Folder {
    /// Returns the upload itself, before it is visited. `named` is the exercise that it is named
    /// after.
    pub(super) fn root(path: PathBuf, named: Option<ExerciseId>) -> Self {
        let mut root = Self {
            path,
            name: String::new(),
            depth: 0,
            archived: false,
            contents: Contents::Empty,
            label: None,
        };
        if let Some(id) = named {
            root.assign(id, Match::Prefix);
        }
        root
    }

    /// Returns the entry `name` of this folder, before it is visited. It inherits the label.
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
        }
    }

    /// Returns the path that ends with the names of the folder and of those above it. An archive is
    /// extracted to a folder with an arbitrary name, so its path on disk does not.
    pub(super) fn named_path(&self) -> &Path {
        if self.archived {
            Path::new(&self.name)
        } else {
            &self.path
        }
    }

    /// Gives the folder a label of its own.
    pub(super) fn assign(&mut self, id: ExerciseId, quality: Match) {
        self.label = Some(Label {
            id,
            quality,
            depth: self.depth,
        });
    }

    /// Returns whether the folder is associated with this exercise.
    pub(super) fn holds(&self, id: &ExerciseId) -> bool {
        self.label.as_ref().is_some_and(|label| label.id == *id)
    }

    pub(super) fn has_code(&self) -> bool {
        self.contents != Contents::Empty
    }

    /// Returns whether the folder has a label that it did not inherit from one above it.
    pub(super) fn has_own_label(&self) -> bool {
        self.label
            .as_ref()
            .is_some_and(|label| label.depth == self.depth)
    }

    /// Returns whether the label comes from a subfolder of the upload, and not from the upload
    /// itself.
    pub(super) fn is_labelled_by_subfolder(&self) -> bool {
        self.label.as_ref().is_some_and(|label| label.depth > 0)
    }

    /// Returns whether the folder counts as an exercise. The less code it has, the more clearly it
    /// must be named.
    pub(super) fn is_candidate(&self) -> bool {
        let Some(label) = &self.label else {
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

    /// Returns the folder's place among the candidates for its exercise.
    pub(super) fn rank(&self) -> Rank {
        let quality = self.label.as_ref().map(|label| label.quality);
        let label_depth = self.label.as_ref().map_or(0, |label| label.depth);

        // `ex00/ex00` is an artefact of unzipping, and ranks like `ex00`.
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
