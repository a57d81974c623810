//! Detects, through `/proc`, that a process cannot make progress.
//!
//! A process is deadlocked if all its threads sleep in system calls that only another of its
//! threads can end: a futex wait (locks, channels, joins) or an epoll wait (an idle tokio runtime).
//! Timers that expire after the time limit cannot help it. If it has children, the same must hold
//! for all of them, and waiting for a child or for a pipe between them counts too.
//!
//! Threads are read one at a time, so one snapshot proves nothing. Two snapshots with the same
//! context switch counts show that no thread ran in between. A thread that waits for a CPU is
//! runnable, not sleeping, so load cannot cause a false report. If anything is unknown or
//! unreadable, no deadlock is reported and the timeouts apply.

use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use nix::unistd::{setfsgid, setfsuid};

mod blocking_call;
mod pending_io;

use blocking_call::BlockingCall;

/// Stands in for the context switch count of a thread that has exited.
const EXITED: u64 = u64::MAX;

/// The threads of some processes, all of which are blocked.
#[derive(Debug)]
struct Snapshot {
    /// The `/proc` directory and context switch count of each thread.
    threads: Vec<(PathBuf, u64)>,
    /// Whether I/O can wake any of the threads.
    waits_for_io: bool,
}

impl Snapshot {
    /// Takes a snapshot of the threads of `processes`, which are the `/proc` directories of a
    /// process and its children. The snapshot records how often each thread has been switched out,
    /// so two equal snapshots show that no thread ran in between.
    ///
    /// Returns `None`, meaning no deadlock, unless every thread sleeps in a known system call that
    /// will not time out within the duration `horizon`.
    ///
    /// `age` is an upper bound on how long any of the threads has been asleep.
    fn take(processes: &[PathBuf], horizon: Duration, age: Duration) -> Option<Self> {
        let has_children = processes.len() > 1;
        let mut threads = Vec::new();
        let mut waits_for_io = false;

        for process in processes {
            for entry in fs::read_dir(process.join("task")).ok()? {
                let task = entry.ok()?.path();
                if has_children && has_exited(&task) {
                    // An exit wakes a parent that waits for it. Recording `EXITED` as the count
                    // makes this snapshot differ from any snapshot taken before the exit.
                    threads.push((task, EXITED));
                    continue;
                }

                let call = BlockingCall::read(&task, age, has_children)?;
                let status = fs::read_to_string(task.join("status")).ok()?;
                let is_asleep = status_field(&status, "State:")?.starts_with('S');
                if call.remaining <= horizon || !is_asleep {
                    return None;
                }

                let switches = status_field(&status, "voluntary_ctxt_switches:")?
                    .parse()
                    .ok()?;
                threads.push((task, switches));
                waits_for_io |= call.waits_for_io;
            }
        }

        if threads.is_empty() {
            return None;
        }
        Some(Self {
            threads,
            waits_for_io,
        })
    }
}

/// Compares successive snapshots of a process and its children.
#[derive(Debug, Default)]
pub(super) struct Detector {
    /// The last snapshot, and the time since which it has not changed.
    previous: Option<(Snapshot, Instant)>,
}

impl Detector {
    /// Returns whether the processes `pids` are deadlocked: no thread has run since the last call,
    /// and no thread can run within the duration `horizon`. `age` is an upper bound on how long any
    /// thread has been asleep.
    pub(super) fn is_deadlocked(&mut self, pids: &[u32], horizon: Duration, age: Duration) -> bool {
        let processes: Vec<PathBuf> = pids
            .iter()
            .map(|pid| format!("/proc/{pid}").into())
            .collect();
        with_access(&processes[0], || self.inspect(&processes, horizon, age))
    }

    /// Takes a snapshot of the threads of `processes`, and returns whether the processes are
    /// deadlocked. That requires the previous snapshot to be equal, and no pending I/O that could
    /// wake a thread.
    ///
    /// `processes` are `/proc` directories. A timer that expires within `horizon` rules out a
    /// deadlock. `age` is an upper bound on how long any thread has been asleep.
    fn inspect(&mut self, processes: &[PathBuf], horizon: Duration, age: Duration) -> bool {
        let previous = self.previous.take();
        let Some(current) = Snapshot::take(processes, horizon, age) else {
            return false;
        };

        // Equal context switch counts show that no thread has run since the previous snapshot.
        let asleep_since = match previous {
            Some((before, since)) if before.threads == current.threads => since,
            _ => {
                self.previous = Some((current, Instant::now()));
                return false;
            }
        };

        let may_be_woken = current.waits_for_io && may_receive_io(processes, asleep_since);
        // An I/O event may arrive while the file descriptors are inspected, so a last snapshot must
        // confirm that no thread has run.
        let is_deadlocked = !may_be_woken
            && Snapshot::take(processes, horizon, age)
                .is_some_and(|last| last.threads == current.threads);

        self.previous = Some((current, asleep_since));
        is_deadlocked
    }
}

/// Returns whether any thread of the processes `pids` is in `thread::sleep`. Returns `None` if a
/// thread is running, since that thread may be between two sleeps.
pub(super) fn has_sleeping_thread(pids: &[u32]) -> Option<bool> {
    let mut answer = None;
    with_access(Path::new(&format!("/proc/{}", pids.first()?)), || {
        answer = find_sleep(pids);
        answer.is_some()
    });
    answer
}

fn find_sleep(pids: &[u32]) -> Option<bool> {
    let mut is_found = false;
    for pid in pids {
        for entry in fs::read_dir(format!("/proc/{pid}/task")).ok()? {
            let task = entry.ok()?.path();
            is_found |= !has_exited(&task) && blocking_call::is_sleep(&task)?;
        }
    }
    Some(is_found)
}

/// Returns whether the kernel may still deliver an event to any of `processes`.
fn may_receive_io(processes: &[PathBuf], asleep_since: Instant) -> bool {
    for process in processes {
        if has_exited(process) {
            continue;
        }
        // If the process cannot be inspected, an event cannot be ruled out.
        if pending_io::is_expected(process, asleep_since.elapsed()).unwrap_or(true) {
            return true;
        }
    }
    false
}

/// Returns the value of the line that starts with `name` in a `status` file.
fn status_field<'a>(status: &'a str, name: &str) -> Option<&'a str> {
    let value = status.lines().find_map(|line| line.strip_prefix(name))?;
    Some(value.trim())
}

/// Returns whether a thread, or the main thread of a process, is a zombie.
fn has_exited(task: &Path) -> bool {
    let Ok(status) = fs::read_to_string(task.join("status")) else {
        return false;
    };
    status.lines().any(|line| line.starts_with("State:\tZ"))
}

/// Runs `inspect` with permission to read the system calls of the process whose `/proc` directory
/// is `process`. Returns the result of `inspect`, or `false` if `inspect` cannot be run.
///
/// Root in a container lacks `CAP_SYS_PTRACE`, and must use the process's own file system IDs.
/// Changing them clears a thread's parent-death signal, so a temporary thread does it.
fn with_access(process: &Path, inspect: impl FnOnce() -> bool + Send) -> bool {
    let probe = fs::read(process.join("syscall"));
    let is_denied = probe.is_err_and(|error| error.kind() == ErrorKind::PermissionDenied);
    if !is_denied {
        return inspect();
    }

    let Ok(owner) = fs::metadata(process) else {
        return false;
    };
    std::thread::scope(|scope| {
        let spawned = std::thread::Builder::new().spawn_scoped(scope, || {
            setfsgid(owner.gid().into());
            setfsuid(owner.uid().into());
            inspect()
        });
        match spawned {
            Ok(thread) => thread.join().unwrap_or(false),
            Err(_) => false,
        }
    })
}
