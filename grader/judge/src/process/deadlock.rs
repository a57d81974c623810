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

use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use nix::libc;
use nix::time::{ClockId, clock_gettime};
use nix::unistd::{setfsgid, setfsuid};

/// Time for loopback packets that need no acknowledgement (datagrams, resets) to be delivered.
const NETWORK_GRACE: Duration = Duration::from_millis(500);

/// The descriptor on which a runner receives requests. No other pipe has a writer outside the job.
const REQUESTS: u64 = 3;

/// The `/proc` directory and context switch count of each thread.
type Snapshot = Vec<(PathBuf, u64)>;

/// Compares successive snapshots of a process and its children.
#[derive(Debug, Default)]
pub(super) struct Detector {
    previous: Option<(Snapshot, Instant)>,
}

impl Detector {
    /// Returns whether no thread has run since the last call, and none can run within `horizon`.
    /// `age` is an upper bound on how long any thread has been asleep.
    pub(super) fn is_deadlocked(&mut self, pids: &[u32], horizon: Duration, age: Duration) -> bool {
        let processes: Vec<PathBuf> = pids
            .iter()
            .map(|pid| format!("/proc/{pid}").into())
            .collect();
        let snapshot = || Self::snapshot(&processes, horizon, age);
        let is_quiet = |since: Instant| {
            let mut living = processes.iter().filter(|process| !has_exited(process));
            living.all(|process| Self::expects_io(process, since.elapsed()) == Some(false))
        };
        with_access(&processes[0], || {
            let previous = self.previous.take();
            let Some((threads, polls)) = snapshot() else {
                return false;
            };
            let unchanged = previous
                .filter(|(before, _)| *before == threads)
                .map(|(_, since)| since);
            // An event may arrive while the descriptors are inspected, hence the last snapshot.
            let deadlocked = unchanged.is_some_and(|since| !polls || is_quiet(since))
                && snapshot().is_some_and(|(after, _)| after == threads);
            self.previous = Some((threads, unchanged.unwrap_or_else(Instant::now)));
            deadlocked
        })
    }

    /// Returns the threads and whether any waits for I/O, or `None` unless all are blocked.
    fn snapshot(
        processes: &[PathBuf],
        horizon: Duration,
        age: Duration,
    ) -> Option<(Snapshot, bool)> {
        let (mut threads, mut polls) = (Vec::new(), false);
        let has_children = processes.len() > 1;
        for process in processes {
            for task in fs::read_dir(process.join("task")).ok()? {
                let task = task.ok()?.path();
                if has_children && has_exited(&task) {
                    // A wait for it would return, so its exit must change the snapshot.
                    threads.push((task, u64::MAX));
                    continue;
                }
                let call = BlockingCall::read(&task, age, has_children)?;
                let status = fs::read_to_string(task.join("status")).ok()?;
                let field = |name| {
                    status
                        .lines()
                        .find_map(|line| line.strip_prefix(name))
                        .map(str::trim)
                };
                if call.remaining <= horizon || !field("State:")?.starts_with('S') {
                    return None;
                }
                polls |= call.polls;
                threads.push((task, field("voluntary_ctxt_switches:")?.parse().ok()?));
            }
        }
        (!threads.is_empty()).then_some((threads, polls))
    }

    /// Returns whether the kernel may still deliver an event to a process idle for `quiet`.
    fn expects_io(process: &Path, quiet: Duration) -> Option<bool> {
        let mut sockets = Vec::new();
        for descriptor in fs::read_dir(process.join("fd")).ok()? {
            let target = fs::read_link(descriptor.ok()?.path()).ok()?;
            match target.to_str()?.split_once(':') {
                Some(("socket", inode)) => sockets.push(inode.trim_matches(['[', ']']).to_owned()),
                Some(("anon_inode", kind)) if !matches!(kind, "[eventpoll]" | "[eventfd]") => {
                    return Some(true);
                }
                _ => {}
            }
        }
        let table = |name| fs::read_to_string(process.join("net").join(name)).ok();
        // Unix sockets deliver synchronously. Every tokio runtime has a pair for signals.
        let unix = table("unix")?;
        if sockets
            .iter()
            .all(|socket| column(&unix, 6).any(|inode| inode == socket))
        {
            return Some(false);
        }
        // Unacknowledged TCP data (`tx_queue`) is sent or resent by a kernel timer.
        let is_sending =
            |table: String| column(&table, 4).any(|queues| !queues.starts_with("00000000:"));
        Some(
            quiet < NETWORK_GRACE
                || is_sending(table("tcp")?)
                || table("tcp6").is_some_and(is_sending),
        )
    }
}

/// Returns whether a thread, or the main thread of a process, is a zombie.
fn has_exited(task: &Path) -> bool {
    fs::read_to_string(task.join("status"))
        .is_ok_and(|status| status.lines().any(|line| line.starts_with("State:\tZ")))
}

fn column(table: &str, index: usize) -> impl Iterator<Item = &str> {
    table
        .lines()
        .skip(1)
        .filter_map(move |line| line.split_whitespace().nth(index))
}

/// Runs `inspect` with permission to read the process's system calls.
///
/// Root in a container lacks `CAP_SYS_PTRACE`, and must use the process's own file system IDs.
/// Changing them clears a thread's parent-death signal, so a temporary thread does it.
fn with_access(directory: &Path, inspect: impl FnOnce() -> bool + Send) -> bool {
    if !fs::read(directory.join("syscall"))
        .is_err_and(|error| error.kind() == ErrorKind::PermissionDenied)
    {
        return inspect();
    }
    let Ok(owner) = fs::metadata(directory) else {
        return false;
    };
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, || {
            setfsgid(owner.gid().into());
            setfsuid(owner.uid().into());
            inspect()
        });
        thread.is_ok_and(|thread| thread.join().unwrap_or(false))
    })
}

/// The system call in which a thread sleeps.
struct BlockingCall {
    /// A lower bound on the time until the call times out.
    remaining: Duration,
    /// Whether I/O can end the call.
    polls: bool,
}

impl BlockingCall {
    /// Parses `/proc/PID/task/TID/syscall` (see `proc_pid_syscall(5)`). Returns `None` for a
    /// running thread or an unknown call.
    fn read(task: &Path, age: Duration, has_children: bool) -> Option<Self> {
        let text = fs::read_to_string(task.join("syscall")).ok()?;
        let mut words = text.split_whitespace();
        let number: libc::c_long = words.next()?.parse().ok()?;
        let mut next = || u64::from_str_radix(words.next()?.strip_prefix("0x")?, 16).ok();
        let arguments = [next()?, next()?, next()?, next()?];
        let flags = arguments[1] as i32;
        let relative = |address| Some(read_timespec(task, address)?.saturating_sub(age));
        let absolute = |address, clock| {
            Some(
                read_timespec(task, address)?
                    .saturating_sub(clock_gettime(ClockId::from_raw(clock)).ok()?.into()),
            )
        };
        // A negative number of milliseconds means no timeout.
        let millis = |argument: u64| {
            let timeout =
                u64::try_from(argument as i32).map_or(Duration::MAX, Duration::from_millis);
            timeout.saturating_sub(age)
        };
        let is_inner_pipe = |descriptor| {
            let target = fs::read_link(task.join(format!("fd/{descriptor}")));
            descriptor != REQUESTS
                && target.is_ok_and(|target| target.to_string_lossy().starts_with("pipe:"))
        };
        let polling = |remaining| {
            Some(Self {
                remaining,
                polls: true,
            })
        };
        let remaining = match number {
            libc::SYS_epoll_pwait => return polling(millis(arguments[3])),
            #[cfg(target_arch = "x86_64")]
            libc::SYS_epoll_wait => return polling(millis(arguments[3])),
            #[cfg(target_arch = "x86_64")]
            libc::SYS_poll if has_children => return polling(millis(arguments[2])),
            libc::SYS_ppoll if has_children => return polling(relative(arguments[2])?),
            libc::SYS_wait4 | libc::SYS_waitid if has_children => Duration::MAX,
            libc::SYS_read if has_children && is_inner_pipe(arguments[0]) => Duration::MAX,
            libc::SYS_futex => match (
                flags & libc::FUTEX_CMD_MASK,
                flags & libc::FUTEX_CLOCK_REALTIME,
            ) {
                (libc::FUTEX_WAIT, _) => relative(arguments[3])?,
                (libc::FUTEX_WAIT_BITSET, 0) => absolute(arguments[3], libc::CLOCK_MONOTONIC)?,
                (libc::FUTEX_WAIT_BITSET, _) => absolute(arguments[3], libc::CLOCK_REALTIME)?,
                _ => return None,
            },
            libc::SYS_clock_nanosleep if flags == 0 => relative(arguments[2])?,
            libc::SYS_clock_nanosleep => absolute(arguments[2], arguments[0] as i32)?,
            _ => return None,
        };
        Some(Self {
            remaining,
            polls: false,
        })
    }
}

/// Reads the whole seconds of a `timespec` in the thread's memory. A null pointer means no timeout.
fn read_timespec(task: &Path, address: u64) -> Option<Duration> {
    if address == 0 {
        return Some(Duration::MAX);
    }
    let mut seconds = [0; size_of::<usize>()];
    File::open(task.join("mem"))
        .ok()?
        .read_exact_at(&mut seconds, address)
        .ok()?;
    Some(Duration::from_secs(usize::from_ne_bytes(seconds) as u64))
}
