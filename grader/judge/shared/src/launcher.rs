//! The command that starts runners, and the folder that they write to.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use serde::{Deserialize, Serialize};

use crate::disk::{self, DiskLimit, Meter};

/// The command that starts a runner, with the runner's disk limit. All clones of a launcher use the
/// same folder.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Launcher {
    /// The command line. The runner's channel is its standard input and output.
    pub argv: Vec<String>,
    disk: Option<DiskLimit>,
    /// The number of runners that use the folder to which the disk limit applies.
    #[serde(skip)]
    runners: Arc<AtomicUsize>,
}

impl Launcher {
    /// Creates a launcher for the command line `argv`. If there is a `disk` limit, its folder is
    /// emptied whenever the last runner has ended.
    pub fn new(argv: Vec<String>, disk: Option<DiskLimit>) -> Self {
        Self {
            argv,
            disk,
            runners: Arc::default(),
        }
    }

    /// Makes the runners execute the steps of a `checks.rs` beside a hand-written judge.
    pub fn select_checks_rs(&mut self) {
        self.argv.push(runner::CHECKS_RS.to_owned());
    }

    /// Counts a runner that is about to start among the runners that use the folder of the disk
    /// limit. That folder is emptied when the last of them has ended. Returns `None` if there is no
    /// disk limit.
    pub fn track_disk_use(&self) -> Option<FolderUse> {
        let limit = self.disk.clone()?;
        self.runners.fetch_add(1, Ordering::Relaxed);
        Some(FolderUse {
            meter: Meter::start(limit.clone()),
            limit,
            runners: Arc::clone(&self.runners),
        })
    }
}

/// One runner's use of the folder that runners write to, with the meter of its files. Drop this
/// value after the runner has ended: the folder is emptied when no runner uses it any more.
pub struct FolderUse {
    /// Measures the files in the folder.
    pub meter: Meter,
    limit: DiskLimit,
    runners: Arc<AtomicUsize>,
}

impl Drop for FolderUse {
    fn drop(&mut self) {
        let was_last = self.runners.fetch_sub(1, Ordering::Relaxed) == 1;
        if was_last {
            // The grader removes the whole folder in the end.
            let _ = disk::remove_contents(&self.limit.folder);
        }
    }
}
