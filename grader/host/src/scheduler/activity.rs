//! Detects whether the processes of a job are asleep, by sampling `/proc`.
//!
//! Thread states are used instead of CPU time: on a loaded host, a busy process may get no CPU time
//! for a while, but it stays runnable.

use std::collections::BTreeMap;
use std::fs;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use procfs::process::Process;

const SAMPLE_INTERVAL: Duration = Duration::from_millis(30);
/// The number of consecutive samples that must agree. A single sample can fall into the moment when
/// one thread hands over to another.
const SAMPLES: usize = 2;
/// The age at which the process table is discarded, since process IDs may have been reused.
const MAX_TABLE_AGE: Duration = Duration::from_secs(5);

/// The parent of every process on the host, shared by all jobs. The table is needed because not
/// every kernel lists the children of a process.
static PROCESSES: Mutex<ProcessTable> = Mutex::new(ProcessTable {
    parents: BTreeMap::new(),
    updated: None,
});

struct ProcessTable {
    /// The parent of each process, by process ID.
    parents: BTreeMap<i32, i32>,
    updated: Option<Instant>,
}

impl ProcessTable {
    /// Updates the table with the processes that exist now and their parents, unless another job
    /// has just done so.
    fn refresh(&mut self) {
        let age = match self.updated {
            Some(updated) => updated.elapsed(),
            None => Duration::MAX,
        };
        if age < SAMPLE_INTERVAL {
            return;
        }

        // Reading the parent of every process takes long, so recent answers are reused.
        if age >= MAX_TABLE_AGE {
            self.parents.clear();
        }
        let mut parents = BTreeMap::new();
        for pid in list_processes() {
            let known = self.parents.get(&pid).copied();
            if let Some(parent) = known.or_else(|| read_parent(pid)) {
                parents.insert(pid, parent);
            }
        }

        self.parents = parents;
        self.updated = Some(Instant::now());
    }

    /// Returns whether the process with the ID `root` and all its descendants are known to be
    /// asleep.
    fn is_tree_asleep(&self, root: i32) -> bool {
        if !self.parents.contains_key(&root) {
            return false;
        }

        for (&pid, &parent) in &self.parents {
            if parent == root && !self.is_tree_asleep(pid) {
                return false;
            }
        }
        is_asleep(root)
    }
}

fn list_processes() -> Vec<i32> {
    let Ok(entries) = fs::read_dir("/proc") else {
        return Vec::new();
    };
    entries
        .flatten()
        .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
        .collect()
}

fn read_parent(pid: i32) -> Option<i32> {
    let process = Process::new(pid).ok()?;
    Some(process.stat().ok()?.ppid)
}

/// Returns whether no thread of a process is runnable (`R`) or waits for a disk (`D`).
fn is_asleep(pid: i32) -> bool {
    let Ok(threads) = Process::new(pid).and_then(|process| process.tasks()) else {
        return false;
    };

    for thread in threads.flatten() {
        let is_idle = thread
            .stat()
            .is_ok_and(|stat| !matches!(stat.state, 'R' | 'D'));
        if !is_idle {
            return false;
        }
    }
    true
}

/// Waits until no thread is runnable in the process whose ID is in `root`, or in its descendants.
pub(super) async fn until_asleep(root: &AtomicU32) {
    until(root, true).await;
}

/// Waits until the process whose ID is in `root`, or one of its descendants, is busy again.
pub(super) async fn until_awake(root: &AtomicU32) {
    until(root, false).await;
}

/// Waits until the process whose ID is in `root` and its descendants are all asleep or, if `asleep`
/// is false, until one of them is awake. [`SAMPLES`] samples in a row must agree.
async fn until(root: &AtomicU32, asleep: bool) {
    let mut streak = 0;
    while streak < SAMPLES {
        tokio::time::sleep(SAMPLE_INTERVAL).await;

        let mut table = PROCESSES.lock().unwrap_or_else(PoisonError::into_inner);
        table.refresh();

        // A job starts several processes in turn, so the root is read for each sample.
        let pid = root.load(Ordering::Relaxed).cast_signed();
        if table.is_tree_asleep(pid) == asleep {
            streak += 1;
        } else {
            streak = 0;
        }
    }
}
