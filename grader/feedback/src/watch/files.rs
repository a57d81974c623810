//! Waits for changes to the files of a submission.
//!
//! Folders are watched instead of files, because many editors save by replacing the file. An event
//! is only a reason to read the sources again; their contents decide whether anything is graded.

use std::ffi::OsStr;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use inotify::{EventMask, Inotify, WatchMask};
use tokio::io::unix::AsyncFd;
use tokio::time::sleep;
use walkdir::{DirEntry, WalkDir};

use moulinette_model::clutter;

/// The time to wait after a file event, so that an editor can finish its save.
const DEBOUNCE: Duration = Duration::from_millis(5);
const POLL_INTERVAL: Duration = Duration::from_millis(400);

/// A watched folder.
pub(super) struct Files {
    root: PathBuf,
    /// The source of file events, or `None` when polling.
    inotify: Option<AsyncFd<Inotify>>,
}

impl Files {
    #[expect(
        deprecated,
        reason = "`AsyncFd::new` is sound here, because `Inotify` owns its descriptor"
    )]
    pub(super) fn watch(root: &Path, poll: bool) -> io::Result<Self> {
        let inotify = if poll {
            None
        } else {
            Some(AsyncFd::new(Inotify::init()?)?)
        };
        let files = Self {
            root: root.to_owned(),
            inotify,
        };
        files.add_folders()?;
        Ok(files)
    }

    /// Waits until a file may have changed since the last call.
    pub(super) async fn changed(&mut self) -> io::Result<()> {
        let Some(inotify) = &mut self.inotify else {
            sleep(POLL_INTERVAL).await;
            return Ok(());
        };

        let mut seen = EventMask::empty();
        while seen.is_empty() {
            let mut ready = inotify.readable_mut().await?;
            sleep(DEBOUNCE).await;
            // `try_io` fails once no event is left.
            while let Ok(kinds) = ready.try_io(|inotify| read_events(inotify.get_mut())) {
                seen |= kinds?;
            }
        }

        // inotify is not recursive, so a new or replaced folder needs a watch of its own.
        let folder_events =
            EventMask::ISDIR | EventMask::Q_OVERFLOW | EventMask::MOVE_SELF | EventMask::IGNORED;
        if seen.intersects(folder_events) {
            self.add_folders()?;
        }
        Ok(())
    }

    /// Watches every folder below the root, except folders that have vanished or are unreadable.
    fn add_folders(&self) -> io::Result<()> {
        let Some(inotify) = &self.inotify else {
            return Ok(());
        };
        let mask = WatchMask::CLOSE_WRITE
            | WatchMask::CREATE
            | WatchMask::DELETE
            | WatchMask::MOVE
            | WatchMask::MOVE_SELF;

        for folder in walk(&self.root).filter(|entry| entry.file_type().is_dir()) {
            if let Err(error) = inotify.get_ref().watches().add(folder.path(), mask)
                && !matches!(
                    error.kind(),
                    io::ErrorKind::NotFound | io::ErrorKind::PermissionDenied
                )
            {
                return Err(error);
            }
        }
        Ok(())
    }
}

/// Reads one buffer of events, and returns their kinds. Events of ignored files are skipped.
fn read_events(inotify: &mut Inotify) -> io::Result<EventMask> {
    let mut buffer = [0; 4096];
    let mut kinds = EventMask::empty();
    for event in inotify.read_events(&mut buffer)? {
        if !event.name.is_some_and(is_ignored) {
            kinds |= event.mask;
        }
    }
    Ok(kinds)
}

fn walk(root: &Path) -> impl Iterator<Item = DirEntry> {
    let entries = WalkDir::new(root).into_iter();
    entries
        .filter_entry(move |entry| !clutter::is_clutter(root, entry.path()))
        .flatten()
}

/// Returns whether `name` is that of a hidden file or a backup. An event has no path, which is
/// needed to tell build output from a module.
fn is_ignored(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    name.starts_with('.') || clutter::is_backup(&name)
}
