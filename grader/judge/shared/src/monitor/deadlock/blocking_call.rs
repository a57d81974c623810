//! Identifies the system call in which a thread sleeps, and when it times out.

use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::Duration;

use nix::libc;
use nix::time::{ClockId, clock_gettime};

/// The file descriptor of the pipe on which a runner receives the judge's requests. No other pipe
/// has a writer outside the runner and its children.
const REQUESTS: u64 = 3;

/// The system call in which a thread sleeps.
pub(super) struct BlockingCall {
    /// A lower bound on the time until the call times out.
    pub remaining: Duration,
    /// Whether I/O can end the call.
    pub waits_for_io: bool,
}

/// The timeout argument of a system call.
enum Timeout {
    Never,
    /// A number of milliseconds. A negative number means no timeout.
    Millis(u64),
    /// The address of a `timespec` that counts from the start of the call.
    Relative(u64),
    /// The address of a `timespec` that is a time on a clock.
    Absolute(u64, libc::clockid_t),
}

impl BlockingCall {
    /// Reads the system call in which a thread sleeps. `task` is the thread's `/proc` directory.
    /// Returns `None` for a running thread, and for a call that is not known to be part of a
    /// deadlock.
    ///
    /// `age` is an upper bound on how long the thread has been asleep. `has_children` says whether
    /// the monitored process has child processes. Only then can a wait for a child or for a pipe be
    /// part of a deadlock.
    pub(super) fn read(task: &Path, age: Duration, has_children: bool) -> Option<Self> {
        let (number, arguments) = read_syscall(task)?;

        if let Some(timeout) = timeout_of_io_wait(number, arguments, has_children) {
            return Some(Self {
                remaining: timeout.remaining(task, age)?,
                waits_for_io: true,
            });
        }

        // An inner pipe is a pipe that only the monitored process and its children can write to.
        let timeout = match number {
            libc::SYS_wait4 | libc::SYS_waitid if has_children => Timeout::Never,
            libc::SYS_read if has_children && is_inner_pipe(task, arguments[0]) => Timeout::Never,
            libc::SYS_futex => futex_timeout(arguments)?,
            libc::SYS_clock_nanosleep => sleep_timeout(arguments),
            _ => return None,
        };
        Some(Self {
            remaining: timeout.remaining(task, age)?,
            waits_for_io: false,
        })
    }
}

impl Timeout {
    /// Returns a lower bound on the time left for a call of `task` that began at most `age` ago.
    fn remaining(self, task: &Path, age: Duration) -> Option<Duration> {
        match self {
            Self::Never => Some(Duration::MAX),
            Self::Millis(argument) => {
                let total =
                    u64::try_from(argument as i32).map_or(Duration::MAX, Duration::from_millis);
                Some(total.saturating_sub(age))
            }
            Self::Relative(address) => Some(read_timespec(task, address)?.saturating_sub(age)),
            Self::Absolute(address, clock) => {
                let deadline = read_timespec(task, address)?;
                let now = clock_gettime(ClockId::from_raw(clock)).ok()?;
                Some(deadline.saturating_sub(now.into()))
            }
        }
    }
}

/// Returns whether a thread is in the system call of `thread::sleep`, or `None` if the thread is
/// running. `task` is the thread's `/proc` directory.
pub(super) fn is_sleep(task: &Path) -> Option<bool> {
    let (number, _) = read_syscall(task)?;
    Some(matches!(
        number,
        libc::SYS_clock_nanosleep | libc::SYS_nanosleep
    ))
}

/// Returns the number and the first four arguments of a thread's system call, or `None` if the
/// thread is running. See `proc_pid_syscall(5)`.
fn read_syscall(task: &Path) -> Option<(libc::c_long, [u64; 4])> {
    let text = fs::read_to_string(task.join("syscall")).ok()?;
    let mut words = text.split_whitespace();
    let number = words.next()?.parse().ok()?;

    let mut arguments = [0; 4];
    for argument in &mut arguments {
        let digits = words.next()?.strip_prefix("0x")?;
        *argument = u64::from_str_radix(digits, 16).ok()?;
    }
    Some((number, arguments))
}

/// Returns the timeout of a call that waits for descriptors, or `None` for any other call.
fn timeout_of_io_wait(
    number: libc::c_long,
    arguments: [u64; 4],
    has_children: bool,
) -> Option<Timeout> {
    match number {
        libc::SYS_epoll_pwait => Some(Timeout::Millis(arguments[3])),
        #[cfg(target_arch = "x86_64")]
        libc::SYS_epoll_wait => Some(Timeout::Millis(arguments[3])),
        #[cfg(target_arch = "x86_64")]
        libc::SYS_poll if has_children => Some(Timeout::Millis(arguments[2])),
        libc::SYS_ppoll if has_children => Some(Timeout::Relative(arguments[2])),
        _ => None,
    }
}

/// Returns the timeout of a call of `futex(2)`, or `None` if the call is not a plain wait.
fn futex_timeout(arguments: [u64; 4]) -> Option<Timeout> {
    let [_word, operation, _expected, address] = arguments;
    let operation = operation as i32;
    let clock = if operation & libc::FUTEX_CLOCK_REALTIME == 0 {
        libc::CLOCK_MONOTONIC
    } else {
        libc::CLOCK_REALTIME
    };

    match operation & libc::FUTEX_CMD_MASK {
        libc::FUTEX_WAIT => Some(Timeout::Relative(address)),
        libc::FUTEX_WAIT_BITSET => Some(Timeout::Absolute(address, clock)),
        _ => None,
    }
}

/// Returns the timeout of a call of `clock_nanosleep(2)`.
fn sleep_timeout(arguments: [u64; 4]) -> Timeout {
    let [clock, flags, address, _remainder] = arguments;
    if flags as i32 == 0 {
        Timeout::Relative(address)
    } else {
        Timeout::Absolute(address, clock as i32)
    }
}

/// Returns whether `descriptor` is a pipe that only the monitored process and its children can
/// write to. `task` is the `/proc` directory of the thread that owns the descriptor.
fn is_inner_pipe(task: &Path, descriptor: u64) -> bool {
    let Ok(target) = fs::read_link(task.join(format!("fd/{descriptor}"))) else {
        return false;
    };
    descriptor != REQUESTS && target.to_string_lossy().starts_with("pipe:")
}

/// Reads the whole seconds of a `timespec` in the thread's memory. A null pointer means no timeout.
fn read_timespec(task: &Path, address: u64) -> Option<Duration> {
    if address == 0 {
        return Some(Duration::MAX);
    }

    let memory = File::open(task.join("mem")).ok()?;
    let mut seconds = [0; size_of::<usize>()];
    memory.read_exact_at(&mut seconds, address).ok()?;
    Some(Duration::from_secs(usize::from_ne_bytes(seconds) as u64))
}
