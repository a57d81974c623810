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
/// Consecutive samples that must agree. A single one can miss a hand-over between two threads.
const SAMPLES: usize = 2;
/// An older process table is discarded, since process IDs may have been reused.
const MAX_TABLE_AGE: Duration = Duration::from_secs(5);

/// Shared by all jobs. Not every kernel lists the children of a process.
static PROCESSES: Mutex<ProcessTable> = Mutex::new(ProcessTable {
    parents: BTreeMap::new(),
    updated: None,
});

struct ProcessTable {
    parents: BTreeMap<i32, i32>,
    updated: Option<Instant>,
}

impl ProcessTable {
    fn refresh(&mut self) {
        let age = self
            .updated
            .map_or(Duration::MAX, |updated| updated.elapsed());
        if age < SAMPLE_INTERVAL {
            return;
        }
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
        let parent = |pid| match self.parents.get(&pid) {
            Some(parent) if age < MAX_TABLE_AGE => Some(*parent),
            _ => Some(Process::new(pid).ok()?.stat().ok()?.ppid),
        };
        self.parents = pids.filter_map(|pid| Some((pid, parent(pid)?))).collect();
        self.updated = Some(Instant::now());
    }

    /// Returns whether `root` and all its descendants are known to be asleep.
    fn is_tree_asleep(&self, root: i32) -> bool {
        let mut children = self.parents.iter().filter(|(_, parent)| **parent == root);
        self.parents.contains_key(&root)
            && children.all(|(pid, _)| self.is_tree_asleep(*pid))
            && is_asleep(root)
    }
}

fn is_asleep(pid: i32) -> bool {
    Process::new(pid)
        .and_then(|process| process.tasks())
        .is_ok_and(|threads| {
            threads.flatten().all(|thread| {
                thread
                    .stat()
                    .is_ok_and(|stat| !matches!(stat.state, 'R' | 'D'))
            })
        })
}

/// Waits until no thread in the process tree of `root` is runnable.
pub(super) async fn until_asleep(root: &AtomicU32) {
    until(root, true).await;
}

/// Waits until the process tree of `root` is busy again.
pub(super) async fn until_awake(root: &AtomicU32) {
    until(root, false).await;
}

async fn until(root: &AtomicU32, asleep: bool) {
    let mut streak = 0;
    while streak < SAMPLES {
        tokio::time::sleep(SAMPLE_INTERVAL).await;
        let mut table = PROCESSES.lock().unwrap_or_else(PoisonError::into_inner);
        table.refresh();
        let matches = table.is_tree_asleep(root.load(Ordering::Relaxed).cast_signed()) == asleep;
        streak = if matches { streak + 1 } else { 0 };
    }
}
