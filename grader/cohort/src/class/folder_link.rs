//! Remembers the paths of `--course`, `--rubrics` and `--roster`, so that each option is needed only
//! once.
//!
//! The paths are not stored in `class.json`. A folder of classes has no such file, and restoring an
//! earlier state must not restore an outdated path.

use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::ClassError;
use crate::CohortError;
use crate::disk::storage::{self, Format, Remedy};

/// A link from a class, or from a folder of classes, to a folder or a file that an option has named.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FolderLink {
    /// The link to the folder of `--course`. Without this link, the built-in course applies.
    Course,
    /// The link to the folder of `--rubrics`. Without this link, the course's rubrics apply.
    Rubrics,
    /// The link to the file of `--roster`. The class has a copy of the roster, and needs the file
    /// only to notice an edit.
    Roster,
}

/// The paths that a class and the linked folder had in the last run that changed the class.
#[derive(Serialize, Deserialize)]
struct Paths {
    format: Format,
    /// The canonical path of the linked folder.
    #[serde(rename = "course")]
    folder: PathBuf,
    /// The canonical path of the class directory.
    class: PathBuf,
    /// The inode number of the class directory. A copy of the directory has another number.
    inode: u64,
}

impl FolderLink {
    /// Makes `dir` remember `folder`, or forget the remembered folder if `folder` is `None`.
    ///
    /// # Errors
    ///
    /// Fails if a path for the link to the rubrics is not UTF-8.
    pub fn write(self, dir: &Path, folder: Option<&Path>) -> io::Result<()> {
        let file = dir.join(self.file_name());
        let Some(folder) = folder else {
            return storage::remove(&file);
        };
        let paths = Paths {
            format: Format::V2,
            folder: fs_err::canonicalize(folder)?,
            class: fs_err::canonicalize(dir)?,
            inode: fs_err::metadata(dir)?.ino(),
        };

        // JSON cannot hold a path that is not UTF-8. A run without its course fails by itself, but
        // a run without its rubrics would give other marks.
        let Ok(json) = serde_json::to_vec(&paths) else {
            return match self {
                Self::Course | Self::Roster => storage::remove(&file),
                Self::Rubrics => Err(io::Error::other(format!(
                    "`{}` cannot remember `{}`, because one of these paths is not UTF-8",
                    paths.class.display(),
                    paths.folder.display()
                ))),
            };
        };
        if storage::read(&file)?.as_ref() == Some(&json) {
            return Ok(());
        }
        storage::write(&file, &json)
    }

    /// Returns the canonical path of the folder that `dir` remembers, if `dir` has this link.
    ///
    /// The folder may have been moved or copied along with `dir`, so the folder is first sought at
    /// the same path relative to `dir`, and then at its old absolute path.
    ///
    /// # Errors
    ///
    /// Fails if the course or the rubrics are in neither place, or if the link is damaged.
    pub fn find(self, dir: &Path) -> Result<Option<PathBuf>, CohortError> {
        let Some(Paths { folder, class, .. }) = self.read(dir)? else {
            return Ok(None);
        };

        let moved_along = dir.join(relative_path(&class, &folder));
        for candidate in [&moved_along, &folder] {
            let is_present = match self {
                Self::Course => candidate.join("exercises").is_dir(),
                Self::Rubrics => candidate.is_dir(),
                Self::Roster => candidate.is_file(),
            };
            if is_present {
                return Ok(Some(fs_err::canonicalize(candidate)?));
            }
        }

        let dir = dir.to_owned();
        let error = match self {
            Self::Course => ClassError::CourseMoved { dir, folder },
            Self::Rubrics => ClassError::RubricsMoved { dir, folder },
            Self::Roster => return Ok(None),
        };
        Err(error.into())
    }

    /// Returns the path that `dir` remembers, even if nothing is there any more.
    pub fn read_target(self, dir: &Path) -> Result<Option<PathBuf>, CohortError> {
        Ok(self.read(dir)?.map(|paths| paths.folder))
    }

    /// Returns whether `dir` has this link, and was copied or moved since the link was written.
    pub fn is_from_elsewhere(self, dir: &Path) -> Result<bool, CohortError> {
        let Some(paths) = self.read(dir)? else {
            return Ok(false);
        };

        let is_same_inode = dir.metadata().is_ok_and(|it| it.ino() == paths.inode);
        let is_same_path = dir.canonicalize().is_ok_and(|path| path == paths.class);
        Ok(!is_same_inode || !is_same_path)
    }

    fn read(self, dir: &Path) -> Result<Option<Paths>, CohortError> {
        let file = dir.join(self.file_name());
        if !file.is_file() {
            return Ok(None);
        }

        let remedy = match self {
            Self::Course => Remedy::GiveCourse,
            Self::Rubrics => Remedy::GiveRubrics,
            Self::Roster => Remedy::GiveRoster,
        };
        Ok(storage::read_json(&file, remedy)?)
    }

    fn file_name(self) -> &'static str {
        match self {
            Self::Course => ".course.json",
            Self::Rubrics => ".rubrics.json",
            Self::Roster => ".roster.json",
        }
    }
}

/// Returns the relative path that leads from the folder `from` to `to`. Both arguments must be
/// canonical paths.
fn relative_path(from: &Path, to: &Path) -> PathBuf {
    let mut path = PathBuf::new();
    for ancestor in from.ancestors() {
        if let Ok(rest) = to.strip_prefix(ancestor) {
            return path.join(rest);
        }
        path.push("..");
    }
    to.to_owned()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn course_is_found_after_the_class_moves_with_or_without_it() {
        let scratch = tempfile::tempdir().unwrap();
        let root = scratch.path().canonicalize().unwrap();
        for folder in [
            "a/course/exercises",
            "a/class",
            "b/course/exercises",
            "b/class",
            "c/class",
        ] {
            fs::create_dir_all(root.join(folder)).unwrap();
        }
        let link = FolderLink::Course;
        link.write(&root.join("a/class"), Some(&root.join("a/course")))
            .unwrap();
        let stored = fs::read(root.join("a/class/.course.json")).unwrap();

        for (class, course) in [("a", "a"), ("b", "b"), ("c", "a")] {
            let dir = root.join(class).join("class");
            fs::write(dir.join(".course.json"), &stored).unwrap();

            assert_eq!(
                link.find(&dir).unwrap(),
                Some(root.join(course).join("course"))
            );
            assert_eq!(link.is_from_elsewhere(&dir).unwrap(), class != "a");
        }

        fs::remove_dir_all(root.join("a/course")).unwrap();
        let error = link.find(&root.join("a/class")).unwrap_err();
        assert!(error.to_string().contains("`--course`"));
    }
}
