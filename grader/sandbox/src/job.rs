//! The description of a process to run.

use std::ffi::OsString;
use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::AtomicU32;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio_util::sync::CancellationToken;

use crate::config::{Limits, Network, Profile};

/// One process to run.
#[derive(Debug, Clone)]
pub struct Job {
    /// The program, an absolute path.
    pub program: PathBuf,
    /// The name that the program gets before its arguments. The default is the program's path.
    pub name: Option<OsString>,
    /// The program's arguments.
    pub args: Vec<OsString>,
    /// The job's working, home and temporary directory, which is the only directory that the job
    /// may write to. The directory must exist. Jobs may reuse a directory, but must not share one
    /// at the same time.
    pub dir: PathBuf,
    /// All environment variables of the program. `HOME` and `TMPDIR` default to `dir`. If
    /// `allows_children` is set, `PATH` defaults to the directories of the system's programs.
    pub env: Vec<(OsString, OsString)>,
    /// The resource limits.
    pub limits: Limits,
    /// The size to which the main thread's stack may grow, in bytes. The default is 8 MiB. This
    /// stack does not count towards [`Limits::memory`], and must not be larger than that limit.
    pub main_stack: Option<u64>,
    /// The job is killed if it writes more bytes than this to standard output. Without this limit,
    /// the output of a [`Profile::Run`] job is only cut off. Must not exceed [`Limits::output`].
    pub max_stdout: Option<u64>,
    /// The same limit for standard error.
    pub max_stderr: Option<u64>,
    /// The kind of program.
    pub profile: Profile,
    /// The files and directory trees that the job may read, in addition to the program and the
    /// system libraries. A compile job may also use the system linker.
    ///
    /// If the job has namespaces, the tree that holds the program stays readable even if the job's
    /// user cannot enter the directories above it.
    pub reads: Vec<PathBuf>,
    /// The network access.
    pub network: Network,
    /// Whether a [`Profile::Run`] job may start, wait for and signal other programs, namely the
    /// programs in `reads` and the system's programs. Those programs share the job's limits.
    pub allows_children: bool,
    /// The contents of standard input.
    pub stdin: Vec<u8>,
    /// The input on descriptor 3. Output on descriptor 4 is returned in the outcome. With `None`,
    /// both descriptors are closed.
    pub channel: Option<Vec<u8>>,
    /// The token that cancels the job. Cancelling kills the job's processes, and `Sandbox::run`
    /// then fails as interrupted.
    pub cancel: CancellationToken,
    /// Receives the process ID of the supervisor, which is the ancestor of all the job's processes.
    pub supervisor_pid: Arc<AtomicU32>,
    /// Ends the job early if it stalls.
    pub watchdog: Option<Watchdog>,
}

impl Job {
    /// Creates a job without arguments, environment or input.
    pub fn new(
        program: impl Into<PathBuf>,
        dir: impl Into<PathBuf>,
        limits: Limits,
        profile: Profile,
    ) -> Self {
        Self {
            program: program.into(),
            name: None,
            args: Vec::new(),
            dir: dir.into(),
            env: Vec::new(),
            limits,
            main_stack: None,
            max_stdout: None,
            max_stderr: None,
            profile,
            reads: Vec::new(),
            network: Network::None,
            allows_children: false,
            stdin: Vec::new(),
            channel: None,
            cancel: CancellationToken::new(),
            supervisor_pid: Arc::default(),
            watchdog: None,
        }
    }
}

/// A periodic test of whether a running job has stalled. Clones share the callback.
#[derive(Clone)]
pub struct Watchdog {
    pub(crate) period: Duration,
    callback: Arc<Mutex<dyn FnMut(u32) -> bool + Send>>,
}

impl Watchdog {
    /// Calls `is_stalled` with the program's process ID once per `period`, on the thread that runs
    /// the job. If it returns true, the job is killed and ends as stalled.
    pub fn new(period: Duration, is_stalled: impl FnMut(u32) -> bool + Send + 'static) -> Self {
        Self {
            period,
            callback: Arc::new(Mutex::new(is_stalled)),
        }
    }

    pub(crate) fn is_stalled(&self, pid: u32) -> bool {
        self.callback.lock().is_ok_and(|mut callback| callback(pid))
    }
}

impl fmt::Debug for Watchdog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Watchdog")
            .field("period", &self.period)
            .finish_non_exhaustive()
    }
}
