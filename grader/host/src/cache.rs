//! The cache directory, and atomic writes and locks for the files in it.

use std::env;
use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};
pub use sandbox::closed_to_others;
use tempfile::NamedTempFile;

use super::{permissions, scheduler, waiting};
use moulinette_model::locale::tr;

/// The default cache directory when the grader runs as root. Jobs then run as other users, who
/// cannot enter root's home.
const SYSTEM: &str = "/var/cache/moulinette";

/// The reason why the cache directory cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum CacheError {
    /// No location is configured.
    #[error(
        "no cache directory: neither XDG_CACHE_HOME nor HOME is an absolute path; give one with --cache-dir"
    )]
    Nowhere,
    /// The directory cannot be created.
    #[error(
        "cannot create the cache `{path}`: {source}; choose another directory with --cache-dir"
    )]
    Create {
        /// The cache directory.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The directory is not writable by this user.
    #[error(
        "cannot write to the cache `{path}`: {source}; give one of your own with --cache-dir or MOULINETTE_CACHE"
    )]
    Closed {
        /// The cache directory.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// Sandboxed jobs could not read the directory.
    #[error(
        "the cache `{path}` cannot be reached by the users that submissions run as: `{blocked}` is closed to others; choose another directory with --cache-dir"
    )]
    Unreachable {
        /// The cache directory.
        path: PathBuf,
        /// The ancestor that other users cannot enter.
        blocked: PathBuf,
    },
}

/// Returns the cache directory, which need not exist: `given`, or this user's default.
pub fn locate(given: Option<&Path>) -> Option<PathBuf> {
    let variable = |name| env::var_os(name).map(PathBuf::from);
    choose(
        given,
        sandbox::is_root(),
        variable("XDG_CACHE_HOME"),
        variable("HOME"),
    )
}

/// Returns the folder in the cache `root` that keeps the extra crates of the built-in course.
pub fn built_in_course(root: &Path) -> PathBuf {
    root.join("built-in-course")
}

/// Creates and returns the cache directory that [`locate`] chooses. `given` is the directory that
/// the user has named, if any.
pub fn root(given: Option<&Path>) -> Result<PathBuf, CacheError> {
    let is_root = sandbox::is_root();
    let chosen = locate(given).ok_or(CacheError::Nowhere)?;
    let path = create(&chosen, is_root).map_err(|source| CacheError::Create {
        path: chosen,
        source,
    })?;

    match access(&path, AccessFlags::W_OK) {
        // A cache on a read-only mount can still be read.
        Ok(()) | Err(Errno::EROFS) => {}
        Err(error) => {
            let source = error.into();
            return Err(CacheError::Closed { path, source });
        }
    }

    // When the grader is root, jobs run as other users, who must be able to enter every folder on
    // the way to the cache.
    if is_root && let Some(blocked) = closed_to_others(&path) {
        return Err(CacheError::Unreachable { path, blocked });
    }
    Ok(path)
}

/// Creates the cache directory `path`, and returns its canonical path. `is_root` says whether the
/// grader runs as root.
fn create(path: &Path, is_root: bool) -> io::Result<PathBuf> {
    for ancestor in path.ancestors() {
        if ancestor.exists() && !ancestor.is_dir() {
            let reason = format!("`{}` is not a directory", ancestor.display());
            return Err(io::Error::new(io::ErrorKind::NotADirectory, reason));
        }
    }

    // Root's jobs run as other users, so only root's cache is open to others.
    if is_root {
        permissions::create_dir_all(path)?;
    } else {
        fs::DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(path)?;
    }
    path.canonicalize()
}

/// Returns the cache directory: `given` if the user has named one, or else the system-wide
/// directory if the grader runs as root, or else a folder below `xdg` (`XDG_CACHE_HOME`) or `home`
/// (`HOME`).
///
/// Relative paths in the variables are ignored, as the XDG base directory specification requires.
fn choose(
    given: Option<&Path>,
    is_root: bool,
    xdg: Option<PathBuf>,
    home: Option<PathBuf>,
) -> Option<PathBuf> {
    // An empty variable counts as unset.
    if let Some(given) = given
        && !given.as_os_str().is_empty()
    {
        return Some(given.to_owned());
    }

    if is_root {
        return Some(SYSTEM.into());
    }
    match (xdg, home) {
        (Some(xdg), _) if xdg.is_absolute() => Some(xdg.join("moulinette")),
        (_, Some(home)) if home.is_absolute() => Some(home.join(".cache/moulinette")),
        _ => None,
    }
}

/// Replaces a file atomically. Only this user can read the new file.
pub fn write_atomically(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let Some(directory) = path.parent() else {
        return Err(io::ErrorKind::IsADirectory.into());
    };

    let mut file = NamedTempFile::new_in(directory)?;
    file.write_all(bytes)?;
    file.persist(path)?;
    Ok(())
}

/// Atomically writes `text` with a checksum, for [`read_checked`].
pub fn write_checked(path: &Path, text: &str) -> io::Result<()> {
    let checksum = blake3::hash(text.as_bytes());
    write_atomically(path, format!("{checksum}\n{text}").as_bytes())
}

/// Returns the text that [`write_checked`] wrote, or `None` if the file is missing or damaged.
pub fn read_checked(path: &Path) -> Option<String> {
    let contents = fs::read_to_string(path).ok()?;
    let (checksum, text) = contents.split_once('\n')?;
    if checksum != blake3::hash(text.as_bytes()).to_hex().as_str() {
        return None;
    }
    Some(text.to_owned())
}

/// Returns the BLAKE3 digest of a file, in hexadecimal.
pub fn digest(path: &Path) -> io::Result<String> {
    let mut hasher = blake3::Hasher::new();
    hasher.update_reader(File::open(path)?)?;
    Ok(hasher.finalize().to_hex().to_string())
}

/// Locks a file, creating it if needed. The lock is held until the returned file is closed.
///
/// Waits for other holders, and fails if the current job is cancelled meanwhile. A long wait is
/// announced to the user, and announced again whenever its description changes, because the lock
/// has a new holder or the holder was suspended.
pub fn lock(path: &Path) -> io::Result<File> {
    wait_for_lock(path, File::try_lock)
}

/// Like [`lock`], but other callers of this function can hold the lock at the same time.
pub fn lock_shared(path: &Path) -> io::Result<File> {
    wait_for_lock(path, File::try_lock_shared)
}

fn wait_for_lock(path: &Path, try_lock: fn(&File) -> Result<(), TryLockError>) -> io::Result<File> {
    // NFS grants a shared lock only on a file that is open for reading.
    let file = File::options()
        .read(true)
        .create(true)
        .truncate(false)
        .write(true)
        .open(path)?;

    let mut last_check = Instant::now();
    let mut announced = None;
    loop {
        if last_check.elapsed() >= waiting::ANNOUNCE_AFTER {
            last_check = Instant::now();

            // There is no description if the holder is another thread of this process.
            if let Some(message) = describe_wait(path)
                && announced.as_ref() != Some(&message)
            {
                waiting::announce(&message);
                announced = Some(message);
            }
        }

        match try_lock(&file) {
            Ok(()) => return Ok(file),
            Err(TryLockError::WouldBlock) if !scheduler::is_cancelled() => {
                std::thread::sleep(Duration::from_millis(20))
            }
            Err(error) => return Err(error.into()),
        }
    }
}

/// Returns a message that says which process holds the lock on `path`. Returns `None` if the holder
/// is another thread of this process.
fn describe_wait(path: &Path) -> Option<String> {
    let holder = waiting::holder(path);
    let path = path.display();
    match holder {
        Some(holder) if holder.pid.cast_unsigned() == std::process::id() => None,
        Some(holder) if holder.is_suspended => {
            Some(tr!("waiting-lock-suspended", path = path, pid = holder.pid))
        }
        Some(holder) => Some(tr!("waiting-lock-process", path = path, pid = holder.pid)),
        None => Some(tr!("waiting-lock", path = path)),
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn an_explicit_directory_overrides_the_defaults() {
        let xdg = Some(PathBuf::from("/xdg"));
        let home = Some(PathBuf::from("/home/ada"));

        assert_eq!(
            choose(Some(Path::new("here")), true, xdg.clone(), home.clone()),
            Some("here".into())
        );
        assert_eq!(
            choose(None, true, xdg.clone(), home.clone()),
            Some(SYSTEM.into())
        );
        assert_eq!(
            choose(None, false, xdg, home.clone()),
            Some("/xdg/moulinette".into())
        );
        assert_eq!(
            choose(None, false, Some("relative".into()), home),
            Some("/home/ada/.cache/moulinette".into())
        );
        assert_eq!(choose(None, false, None, Some("".into())), None);
    }

    #[test]
    fn a_written_file_replaces_the_old_one_and_leaves_nothing_beside_it() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("entry");
        write_atomically(&path, b"old").unwrap();
        write_atomically(&path, b"new").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"new");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    }

    #[test]
    fn a_lock_is_exclusive_until_dropped() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("lock");
        let held = lock(&path).unwrap();
        assert!(File::open(&path).unwrap().try_lock().is_err());
        drop(held);
        assert!(File::open(&path).unwrap().try_lock().is_ok());
    }

    #[test]
    fn the_innermost_inaccessible_directory_is_named() {
        let directory = tempfile::tempdir().unwrap();
        let inner = directory.path().join("inner");
        fs::create_dir(&inner).unwrap();
        fs::set_permissions(directory.path(), fs::Permissions::from_mode(0o700)).unwrap();
        assert_eq!(closed_to_others(&inner), Some(directory.path().to_owned()));
        fs::set_permissions(directory.path(), fs::Permissions::from_mode(0o711)).unwrap();
        assert_eq!(closed_to_others(&inner), None);
        assert_eq!(closed_to_others(Path::new("/usr/bin")), None);
    }
}
