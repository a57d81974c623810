//! Remembers where the course of a class is, so that `--course` is needed only once.
//!
//! The course's path is not stored in `class.json`. The path changes no mark, and restoring an
//! earlier state must not restore an outdated path.

use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::ClassError;
use crate::CohortError;
use crate::disk::storage::{self, Format, Remedy};

const FILE: &str = ".course.json";

/// The paths that a class and its course had in the last run that changed the class.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CourseLink {
    format: Format,
    /// The canonical path of the course.
    course: PathBuf,
    /// The canonical path of the class directory.
    class: PathBuf,
    /// The inode number of the class directory. A copy of the directory has another number.
    inode: u64,
}

impl CourseLink {
    /// Reads where the course of the class in `dir` is. Returns `None` if the class has not
    /// recorded a path, as with the built-in course.
    pub fn read(dir: &Path) -> Result<Option<Self>, CohortError> {
        let path = dir.join(FILE);
        if !path.is_file() {
            return Ok(None);
        }
        Ok(storage::read_json(&path, Remedy::GiveCourse)?)
    }

    /// Makes the class in `dir` remember the folder `course`.
    pub fn write(dir: &Path, course: &Path) -> io::Result<()> {
        let link = Self {
            format: Format::V2,
            course: fs_err::canonicalize(course)?,
            class: fs_err::canonicalize(dir)?,
            inode: fs_err::metadata(dir)?.ino(),
        };

        // JSON cannot hold a path that is not UTF-8. Such a course has to be given each time.
        let Ok(json) = serde_json::to_vec(&link) else {
            return storage::remove(&dir.join(FILE));
        };
        if storage::read(&dir.join(FILE))?.as_ref() == Some(&json) {
            return Ok(());
        }
        storage::write(&dir.join(FILE), &json)
    }

    /// Returns the folder of the course, for the class that is now in `dir`.
    ///
    /// The course may have been moved or copied along with the class, so it is first sought at the
    /// same path relative to the class, and then at its old absolute path.
    pub fn find_course(&self, dir: &Path) -> Result<PathBuf, CohortError> {
        let moved_along = dir.join(relative_path(&self.class, &self.course));
        for candidate in [&moved_along, &self.course] {
            if candidate.join("exercises").is_dir() {
                return Ok(fs_err::canonicalize(candidate)?);
            }
        }
        Err(ClassError::CourseMoved {
            dir: dir.to_owned(),
            course: self.course.clone(),
        }
        .into())
    }

    /// Returns whether `dir` is the class directory in which the course's path was recorded, and
    /// not a copy of that directory.
    pub fn was_written_in(&self, dir: &Path) -> bool {
        let is_same_inode = dir.metadata().is_ok_and(|it| it.ino() == self.inode);
        is_same_inode && dir.canonicalize().is_ok_and(|path| path == self.class)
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
        CourseLink::write(&root.join("a/class"), &root.join("a/course")).unwrap();
        let link = CourseLink::read(&root.join("a/class")).unwrap().unwrap();

        for (class, course) in [("a", "a"), ("b", "b"), ("c", "a")] {
            let dir = root.join(class).join("class");
            assert_eq!(
                link.find_course(&dir).unwrap(),
                root.join(course).join("course")
            );
            assert_eq!(link.was_written_in(&dir), class == "a");
        }

        fs::remove_dir_all(root.join("a/course")).unwrap();
        let error = link.find_course(&root.join("a/class")).unwrap_err();
        assert!(error.to_string().contains("`--course`"));
    }
}
