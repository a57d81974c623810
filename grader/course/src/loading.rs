//! Builds a [`Course`] from a directory, or from the files that are embedded in the program.
//!
//! Loading adds the files that a course may leave out.

use std::borrow::Cow;
use std::path::Path;

use crate::Tree;
use crate::config::lint_tools;
use crate::files::embedded::{Blob, Embedded};
use crate::files::layout::COURSE_PARTS;
use crate::files::path_crates;
use crate::files::{Course, CourseError, Origin, read_tree};
use crate::manifest::{self, Manifest};

mod defaults;
pub mod skeleton;
mod version;

/// The folders that a directory must have to be a course.
const REQUIRED_PARTS: [&str; 3] = ["exercises", "reference", "rubrics"];

impl Course {
    /// Returns whether `root` has the folders of a course. The course need not be valid.
    pub fn is_in(root: &Path) -> bool {
        REQUIRED_PARTS.iter().all(|part| root.join(part).is_dir())
    }

    /// Returns whether a file in the absolute `folder` would be read as a part of some course.
    pub fn owns_folder(folder: &Path) -> bool {
        let mut roots = folder.ancestors().filter(|root| Self::is_in(root));
        roots.any(|root| {
            COURSE_PARTS
                .iter()
                .any(|part| folder.starts_with(root.join(part)))
        })
    }

    /// Returns the course that a program was built with. It may have no exercises.
    pub fn embedded(embedded: Embedded) -> Self {
        let mut files = Tree::new();
        for (path, bytes) in embedded.runtimes.files().chain(embedded.course.files()) {
            files.insert(path.to_owned(), Cow::Borrowed(bytes));
        }

        Self::with_defaults(files, Origin::Embedded)
    }

    /// Reads a course from the directory `root`, and supplies the optional files that the course
    /// leaves out. `runtimes` has the sources of the crates `judge` and `runner`, which are added
    /// unless the directory has its own copies. Such copies must have the version of `runtimes`.
    pub fn read(root: &Path, runtimes: Blob) -> Result<Self, CourseError> {
        let mut files = Tree::new();

        for part in COURSE_PARTS {
            let path = root.join(part);
            if path.exists() {
                files.append(&mut read_tree(root, &path)?);
            } else if REQUIRED_PARTS.contains(part) {
                return Err(CourseError::NotACourse(root.to_owned(), part));
            }
        }

        // Also read the settings of clippy and rustfmt, and the crates that manifests depend on by
        // path.
        for name in lint_tools::ROOT_FILES {
            let path = root.join(name);
            if path.is_file() {
                files.append(&mut read_tree(root, &path)?);
            }
        }
        read_path_crates(root, &mut files)?;

        if root.join("grader/runner").exists() {
            require_same_version(root, &files, runtimes)?;
        } else {
            defaults::add_runtimes(&mut files, runtimes);
        }

        Ok(Self::with_defaults(
            files,
            Origin::Directory(root.to_owned()),
        ))
    }

    /// Returns the course of the author's `files`, with the generated and the optional files added.
    fn with_defaults(mut files: Tree, origin: Origin) -> Self {
        crate::checks::acceptor::add_files(&mut files);
        defaults::add_exercise_files(&mut files);
        Self::new(files, origin)
    }
}

/// Fails if the course in `root`, which has these `files`, brings the runtimes of another version
/// than `runtimes`. The program generates code for the runtimes, and reads their messages.
fn require_same_version(root: &Path, files: &Tree, runtimes: Blob) -> Result<(), CourseError> {
    let version = |bytes: &[u8]| {
        let package = Manifest::parse_or_empty(bytes).copy_table(&["workspace", "package"])?;
        Some(package.get("version")?.as_str()?.to_owned())
    };

    let built_in = runtimes.files().find(|(path, _)| *path == manifest::FILE);
    let ours = built_in.and_then(|(_, bytes)| version(bytes));
    // The catalog reports a manifest that is invalid.
    let theirs = files.get(manifest::FILE).and_then(|bytes| version(bytes));

    match (theirs, ours) {
        (Some(theirs), Some(ours)) if theirs != ours => Err(CourseError::OtherRuntime {
            root: root.to_owned(),
            theirs,
            ours,
        }),
        _ => Ok(()),
    }
}

/// Reads into `files` the crates that the manifests in `files` depend on by path, directly or
/// indirectly. `root` is the course's directory. Fails if such a crate is missing or lies outside
/// the course.
fn read_path_crates(root: &Path, files: &mut Tree) -> Result<(), CourseError> {
    // The manifest of a crate that was just read may lead to further ones.
    loop {
        let folders = path_crates::find(files);
        let Some(unread) = folders
            .into_iter()
            .find(|folder| !has_manifest(files, folder))
        else {
            return Ok(());
        };

        let is_inside_course = !unread.is_empty() && !unread.starts_with(['/', '.']);
        let path = root.join(&unread);
        if is_inside_course && path.is_dir() {
            files.append(&mut read_tree(root, &path)?);
        }

        if !has_manifest(files, &unread) {
            return Err(CourseError::PathCrate(root.to_owned(), unread));
        }
    }
}

fn has_manifest(files: &Tree, folder: &str) -> bool {
    files.contains_key(&format!("{folder}/Cargo.toml"))
}
