//! The files that are built into a program.
//!
//! Every build contains the runtimes, which are the sources of the crates `judge` and `runner`, and
//! the versions of third-party crates. The built-in course is included only with the cargo feature
//! `course`. The course is a separate blob of bytes, so that a handout can erase the course from a
//! copy of the program without compiling anything.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use walkdir::WalkDir;

use super::layout::COURSE_PARTS;
use moulinette_model::clutter;

/// The two sets of files that are embedded in the moulinette executable.
#[derive(Debug, Clone, Copy)]
pub struct Embedded {
    /// The judge and the runner, with the workspace's manifest and lockfile.
    pub runtimes: Blob,
    /// The built-in course. Empty if the program was built without one.
    pub course: Blob,
}

/// Files packed by the program's build script.
///
/// A blob is a sequence of fields, alternately a path and a file's content, each preceded by its
/// length as a little-endian `u32`. An empty path ends it.
#[derive(Debug, Clone, Copy, Default)]
pub struct Blob(&'static [u8]);

/// A failure to copy the program without its course.
#[derive(Debug, thiserror::Error)]
pub enum EraseError {
    /// The program's own file could not be read.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The file does not hold the course as it is in memory, as in a compressed executable.
    #[error("cannot find the course in this program; use an unmodified build")]
    NotFound,
}

impl Embedded {
    /// Returns whether the program contains the built-in course, and therefore its solutions.
    pub fn has_course(self) -> bool {
        self.course.files().next().is_some()
    }

    /// Returns whether the program is a copy from which a handout erased the course.
    pub fn is_erased(self) -> bool {
        !self.course.0.is_empty() && !self.has_course()
    }

    /// Returns a file that the course in `root` has changed, added or removed, compared with the
    /// built-in course. The path is relative to `root`. A course may leave out the runtimes.
    ///
    /// The folder may be a student's, so nothing is parsed, and only files of the right size are read.
    pub fn first_difference(self, root: &Path) -> Option<PathBuf> {
        let mut unseen = BTreeMap::new();
        for (path, bytes) in self.runtimes.files().chain(self.course.files()) {
            unseen.insert(Path::new(path), bytes);
        }

        for part in COURSE_PARTS {
            // The build script skips the same files.
            let start = root.join(part);
            let walk = WalkDir::new(&start).follow_links(true);
            let entries = walk.sort_by_file_name().into_iter();
            let entries = entries.filter_entry(|entry| !clutter::is_clutter(&start, entry.path()));

            for file in entries.flatten().filter(|it| it.file_type().is_file()) {
                let path = file.path();
                let relative = path.strip_prefix(root).unwrap_or(path);
                let built_in = unseen.remove(relative);
                if !built_in.is_some_and(|bytes| has_contents(path, bytes)) {
                    return Some(relative.to_owned());
                }
            }
        }

        let mut paths = self.course.files().map(|(path, _)| PathBuf::from(path));
        paths.find(|path| unseen.contains_key(path.as_path()))
    }

    /// Returns the executable of this process with the course, if any, overwritten by zeros.
    pub fn erased_program(self) -> Result<Vec<u8>, EraseError> {
        let mut program = fs_err::read("/proc/self/exe")?;
        if !self.has_course() {
            return Ok(program);
        }

        let course = self.course.0;
        let start = program
            .windows(course.len())
            .position(|window| window == course)
            .ok_or(EraseError::NotFound)?;
        program[start..start + course.len()].fill(0);
        Ok(program)
    }
}

impl Blob {
    /// Wraps the bytes that the build script wrote.
    pub fn new(bytes: &'static [u8]) -> Self {
        Self(bytes)
    }

    /// Returns the path and content of each file.
    pub(crate) fn files(self) -> impl Iterator<Item = (&'static str, &'static [u8])> {
        let mut rest = self.0;
        std::iter::from_fn(move || {
            let path = str::from_utf8(take_field(&mut rest)?).ok()?;
            // An erased blob is all zeros, so its first path is empty.
            if path.is_empty() {
                return None;
            }

            let content = take_field(&mut rest)?;
            Some((path, content))
        })
    }
}

fn has_contents(path: &Path, expected: &[u8]) -> bool {
    let has_size = fs::metadata(path).is_ok_and(|file| file.len() == expected.len() as u64);
    has_size && fs::read(path).is_ok_and(|bytes| bytes == expected)
}

/// Removes the first length-prefixed field from the bytes `rest`, and returns the field without its
/// prefix.
fn take_field(rest: &mut &'static [u8]) -> Option<&'static [u8]> {
    let prefix = rest.split_off(..size_of::<u32>())?;
    let length = u32::from_le_bytes(prefix.try_into().ok()?);
    rest.split_off(..length as usize)
}
