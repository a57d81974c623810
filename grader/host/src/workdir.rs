//! Temporary directories in which submissions are built and run.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use judge_shared::disk::remove_tree;
use nix::fcntl::OFlag;
use nix::unistd::geteuid;

use super::owned::{self, WORKDIR_LOCK, WORKDIR_PREFIX};
use super::permissions;

/// A directory that is removed on drop, whatever jobs left in it.
///
/// The directory is private, because students may share a host. When the grader is root, its jobs
/// run as other users, who may then traverse the directory but not list it.
#[derive(Debug)]
pub struct Workdir {
    path: PathBuf,
    /// The locked file that shows that the directory is in use. A directory without a lock was left
    /// by a grader that was killed.
    _lock: File,
}

/// A working directory could not be created.
#[derive(Debug, thiserror::Error)]
#[error("cannot prepare a working directory below `{0}`: {1}; free some space or set TMPDIR")]
pub struct WorkdirError(PathBuf, #[source] io::Error);

impl From<WorkdirError> for io::Error {
    fn from(error: WorkdirError) -> Self {
        error.1
    }
}

impl Workdir {
    /// Creates a working directory in `parent`. Also removes the working directories that killed
    /// graders of this user have left there.
    pub fn create(parent: &Path) -> Result<Self, WorkdirError> {
        Self::create_in(parent).map_err(|error| WorkdirError(parent.to_owned(), error))
    }

    fn create_in(parent: &Path) -> io::Result<Self> {
        let parent = parent.canonicalize()?;
        remove_stale(&parent);

        let directory = tempfile::Builder::new()
            .prefix(WORKDIR_PREFIX)
            .permissions(fs::Permissions::from_mode(0o700))
            .tempdir_in(parent)?;

        // Lock before renaming, or another grader could take the directory for abandoned.
        let unnamed = directory.path().join(".locking");
        let lock = File::create(&unnamed)?;
        lock.lock()?;
        fs::rename(&unnamed, directory.path().join(WORKDIR_LOCK))?;

        if sandbox::is_root() {
            fs::set_permissions(directory.path(), fs::Permissions::from_mode(0o711))?;
        }
        Ok(Self {
            path: directory.keep(),
            _lock: lock,
        })
    }

    /// Returns the absolute path.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the error for a file of this directory that cannot be prepared.
    pub fn error(&self, cause: io::Error) -> WorkdirError {
        WorkdirError(self.path.clone(), cause)
    }

    /// Creates a subdirectory for a job.
    pub fn scratch(&self, name: &str) -> Result<PathBuf, WorkdirError> {
        let path = self.path.join(name);
        permissions::create_dir_all(&path).map_err(|error| self.error(error))?;
        Ok(path)
    }

    /// Returns the subdirectory `name`. If it does not exist yet, creates it with the `files`,
    /// which are pairs of a path and its contents. Jobs may change these files.
    pub fn scratch_with<'a, F>(
        &self,
        name: &str,
        files: impl FnOnce() -> F,
    ) -> Result<PathBuf, WorkdirError>
    where
        F: IntoIterator<Item = (&'a str, &'a [u8])>,
    {
        if self.path.join(name).exists() {
            return Ok(self.path.join(name));
        }

        let root = self.scratch(name)?;
        for (path, bytes) in files() {
            permissions::write(&root.join(path), bytes).map_err(|error| self.error(error))?;
        }
        Ok(root)
    }
}

impl Drop for Workdir {
    fn drop(&mut self) {
        // A leftover directory must not fail a grading.
        let _ = remove_tree(&self.path);
    }
}

/// Copies `program`, which a job has built, to the path `kept`, where no job can modify it.
///
/// The job may have put a symlink or a FIFO in the program's place, so only a regular file is
/// accepted.
pub fn take_over(program: &Path, kept: &Path) -> io::Result<()> {
    let mut from = File::options()
        .read(true)
        .custom_flags((OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK).bits())
        .open(program)?;
    if !from.metadata()?.is_file() {
        let kind = io::ErrorKind::InvalidInput;
        return Err(io::Error::new(kind, "it is not a regular file"));
    }

    if let Some(folder) = kept.parent() {
        permissions::create_dir_all(folder)?;
    }
    let mut to = File::create(kept)?;
    io::copy(&mut from, &mut to)?;
    to.set_permissions(fs::Permissions::from_mode(0o755))
}

/// Makes the paths in `text` relative that lead into a working directory of `parent`. Such a path
/// starts again below the folder of its job, so `/tmp/moulinette-a1B2c3/run/log` becomes `log`.
pub fn make_relative(text: &str, parent: &Path) -> String {
    if !text.contains(WORKDIR_PREFIX) {
        return text.to_owned();
    }
    let parent = parent.canonicalize().unwrap_or_else(|_| parent.to_owned());
    let start = parent.join(WORKDIR_PREFIX).display().to_string();

    let mut pieces = text.split(&start);
    let mut relative = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let below_directory = piece.trim_start_matches(|c: char| c.is_ascii_alphanumeric());
        let below_job = match below_directory.strip_prefix('/') {
            Some(job) => job.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '-'),
            None => below_directory,
        };

        match below_job.strip_prefix('/') {
            Some(rest) => relative += rest,
            None => relative += &format!(".{below_job}"),
        }
    }
    relative
}

/// Removes abandoned working directories, ignoring errors.
fn remove_stale(parent: &Path) {
    for directory in owned::Kind::Workdir.list(parent) {
        let metadata = directory.symlink_metadata();
        let is_of_this_user = metadata.is_ok_and(|it| it.uid() == geteuid().as_raw());
        if is_of_this_user && is_abandoned(&directory) {
            let _ = remove_tree(&directory);
        }
    }
}

/// Returns whether no grader uses the working directory `directory` any more.
fn is_abandoned(directory: &Path) -> bool {
    File::open(directory.join(WORKDIR_LOCK)).is_ok_and(|lock| lock.try_lock().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_into_a_working_directory_become_relative() {
        for (text, expected) in [
            (
                "at /none/moulinette-a1B2c3/crate/src/lib.rs:3",
                "at src/lib.rs:3",
            ),
            ("\"/none/moulinette-a1B2c3/run\" is full", "\".\" is full"),
            ("cut off: /none/moulinette-a1[...]", "cut off: .[...]"),
            ("/home/moulinette-course/src", "/home/moulinette-course/src"),
        ] {
            assert_eq!(make_relative(text, Path::new("/none")), expected);
        }
    }

    #[test]
    fn a_program_is_taken_over_as_it_is_and_links_are_not_followed() {
        let directory = tempfile::tempdir().unwrap();
        let program = directory.path().join("program");
        let link = directory.path().join("link");
        let kept = directory.path().join("kept/program");
        fs::write(&program, "text").unwrap();
        std::os::unix::fs::symlink(&program, &link).unwrap();
        take_over(&program, &kept).unwrap();
        assert_eq!(fs::read_to_string(&kept).unwrap(), "text");
        assert_eq!(
            fs::metadata(&kept).unwrap().permissions().mode() & 0o777,
            0o755
        );
        assert!(take_over(&link, &kept).is_err() && take_over(directory.path(), &kept).is_err());
    }

    #[test]
    fn a_working_directory_is_only_as_open_as_jobs_need() {
        let parent = tempfile::tempdir().unwrap();
        let workdir = Workdir::create(parent.path()).unwrap();
        let scratch = workdir.scratch("out").unwrap();
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        let expected = if sandbox::is_root() { 0o711 } else { 0o700 };
        assert_eq!((mode(workdir.path()), mode(&scratch)), (expected, 0o755));
        drop(workdir);
        assert_eq!(fs::read_dir(parent.path()).unwrap().count(), 0);
    }

    #[test]
    fn only_abandoned_directories_are_removed() {
        let parent = tempfile::tempdir().unwrap();
        let live = Workdir::create(parent.path()).unwrap();
        let stale = parent.path().join("moulinette-stale");
        fs::create_dir_all(stale.join("deep")).unwrap();
        fs::write(stale.join(WORKDIR_LOCK), "").unwrap();

        let users_folder = parent.path().join("moulinette-course");
        fs::create_dir(&users_folder).unwrap();
        fs::write(users_folder.join(".lock"), "").unwrap();
        File::open(&users_folder)
            .unwrap()
            .set_modified(std::time::SystemTime::UNIX_EPOCH)
            .unwrap();

        let next = Workdir::create(parent.path()).unwrap();

        assert!(!stale.exists());
        assert!(users_folder.exists() && live.path().exists() && next.path().exists());
    }
}
