//! Keeps an unfinished handout in a hidden folder of its directory.
//!
//! A run that is stopped leaves at most that folder, which the next run removes. No other file in
//! the directory is ever removed.

use std::fs::{File, TryLockError};
use std::io;
use std::path::{self, Component, Path, PathBuf};

use fs_err as fs;

use moulinette_host::permissions;

/// The name of the hidden folder.
const FOLDER: &str = ".moulinette-unfinished";

/// The reason why a directory cannot receive a handout.
#[derive(Debug, thiserror::Error)]
pub enum StagingError {
    /// The directory has other files, or is a file.
    #[error(
        "`{0}` is not an empty directory; choose a new one, so that no other files are published"
    )]
    NotEmpty(PathBuf),
    /// Another process is writing a handout there.
    #[error("another run is writing a handout to `{0}`; wait for it, or choose another directory")]
    InUse(PathBuf),
    /// The directory cannot be read or written.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The hidden folder of one run. It is removed on drop.
#[derive(Debug)]
pub struct Staging {
    dir: PathBuf,
    _lock: File,
}

impl Staging {
    /// Fails unless `dir` does not exist, is empty, or has only an unfinished handout.
    pub fn require_free(dir: &Path) -> Result<(), StagingError> {
        let is_free = dir.read_dir().is_ok_and(|mut entries| {
            entries.all(|entry| entry.is_ok_and(|entry| entry.file_name() == FOLDER))
        });
        if dir.exists() && !is_free {
            return Err(StagingError::NotEmpty(dir.to_owned()));
        }
        Ok(())
    }

    /// Creates `dir` if need be, and starts a handout in it.
    ///
    /// # Errors
    ///
    /// Fails if `dir` is not [free](Self::require_free), is in use, or cannot be written.
    pub fn begin(dir: &Path) -> Result<Self, StagingError> {
        Self::require_free(dir)?;
        permissions::create_dir_all(dir)?;

        // Some network file systems cannot lock a directory, which is no reason to fail.
        let lock = fs::File::open(dir)?.into_file();
        if let Err(TryLockError::WouldBlock) = lock.try_lock() {
            return Err(StagingError::InUse(dir.to_owned()));
        }

        let folder = dir.join(FOLDER);
        if folder.exists() {
            fs::remove_dir_all(folder)?;
        }

        let staging = Self {
            dir: dir.to_owned(),
            _lock: lock,
        };
        permissions::create_dir_all(&staging.output())?;
        Ok(staging)
    }

    /// Returns the folder whose entries [`Self::publish`] moves into the directory.
    pub fn output(&self) -> PathBuf {
        self.dir.join(FOLDER).join("output")
    }

    /// Returns the path of a folder for files that are not published.
    pub fn scratch(&self) -> PathBuf {
        self.dir.join(FOLDER).join("scratch")
    }

    /// Returns where to write the file that is to end up at `path`. A file inside the directory is
    /// published with the handout.
    pub fn locate(&self, path: &Path) -> io::Result<PathBuf> {
        let absolute = path::absolute(path)?;
        if let Ok(inner) = absolute.strip_prefix(path::absolute(&self.dir)?)
            && !inner.components().any(|part| part == Component::ParentDir)
        {
            return Ok(self.output().join(inner));
        }
        Ok(path.to_owned())
    }

    /// Moves the finished files into the directory.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be moved, or if another file has taken its name meanwhile.
    pub fn publish(self) -> Result<(), StagingError> {
        let mut moves = Vec::new();
        for entry in fs::read_dir(self.output())? {
            let entry = entry?;
            let target = self.dir.join(entry.file_name());
            if target.exists() {
                return Err(StagingError::NotEmpty(self.dir.clone()));
            }
            moves.push((entry.path(), target));
        }

        for (source, target) in moves {
            fs::rename(source, target)?;
        }
        Ok(())
    }
}

impl Drop for Staging {
    fn drop(&mut self) {
        // The next run removes whatever is left.
        let _ = fs::remove_dir_all(self.dir.join(FOLDER));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(dir: &Path) -> Vec<String> {
        let entries = fs::read_dir(dir).unwrap().map(Result::unwrap);
        let mut names = Vec::from_iter(entries.map(|it| it.file_name().into_string().unwrap()));
        names.sort();
        names
    }

    fn leave_killed_run(dir: &Path) {
        permissions::write(&dir.join(FOLDER).join("output/half"), "").unwrap();
    }

    #[test]
    fn repeat_publishes_only_its_own_files() {
        let dir = tempfile::tempdir().unwrap();
        leave_killed_run(dir.path());

        let staging = Staging::begin(dir.path()).unwrap();
        permissions::write(&staging.output().join("bin/program"), "").unwrap();
        permissions::write(&staging.scratch().join("secret"), "").unwrap();
        assert_eq!(names(dir.path()), [FOLDER]);

        staging.publish().unwrap();
        assert_eq!(names(dir.path()), ["bin"]);
    }

    #[test]
    fn failed_run_leaves_an_empty_directory() {
        let dir = tempfile::tempdir().unwrap();
        let staging = Staging::begin(dir.path()).unwrap();
        fs::write(staging.output().join("half"), "").unwrap();

        let second = Staging::begin(dir.path());
        assert!(matches!(second, Err(StagingError::InUse(_))));
        assert_eq!(names(&staging.output()), ["half"]);

        drop(staging);
        assert!(names(dir.path()).is_empty());
    }

    #[test]
    fn files_of_the_user_are_never_removed_or_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let notes = dir.path().join("README.md");

        let staging = Staging::begin(dir.path()).unwrap();
        fs::write(staging.output().join("README.md"), "generated").unwrap();
        fs::write(&notes, "notes").unwrap();
        assert!(matches!(staging.publish(), Err(StagingError::NotEmpty(_))));

        leave_killed_run(dir.path());
        let repeat = Staging::begin(dir.path());
        assert!(matches!(repeat, Err(StagingError::NotEmpty(_))));
        assert_eq!(fs::read_to_string(notes).unwrap(), "notes");
    }

    #[test]
    fn only_files_inside_the_directory_are_staged() {
        let dir = tempfile::tempdir().unwrap();
        let staging = Staging::begin(dir.path()).unwrap();

        let inside = staging.locate(&dir.path().join("a.tar.gz")).unwrap();
        assert_eq!(inside, staging.output().join("a.tar.gz"));
        let outside = dir.path().join("../a.tar.gz");
        assert_eq!(staging.locate(&outside).unwrap(), outside);
    }
}
