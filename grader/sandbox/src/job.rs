//! The description of a process to run.

use std::ffi::OsString;
use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio_util::sync::CancellationToken;

use crate::config::{Limits, Network, Profile};

/// One process to run.
#[derive(Debug, Clone)]
pub struct Job {
    /// The program, an absolute path.
    pub program: PathBuf,
    /// Its arguments.
    pub args: Vec<OsString>,
    /// Its working directory, home and temporary directory: the one allowed that belongs to it. Must exist. A job may find
    /// there what earlier jobs of the same directory left; two jobs must not share a directory at the same time.
    pub dir: PathBuf,
    /// Its whole environment, but for `HOME` and `TMPDIR`, which are `dir` unless given here.
    pub env: Vec<(OsString, OsString)>,
    /// What it may use.
    pub limits: Limits,
    /// What kind of program it is.
    pub profile: Profile,
    /// What it may read besides itself and the system's libraries: files, and directories with all that is below. A compile job may
    /// also use the system's linker.
    pub reads: Vec<PathBuf>,
    /// What network it has, where the sandbox can give one.
    pub network: Network,
    /// What it reads from standard input.
    pub stdin: Vec<u8>,
    /// What it reads from descriptor 3; what it writes to descriptor 4 is in the outcome. Without it, both are closed.
    pub channel: Option<Vec<u8>>,
    /// Cancelling this token kills the job, and running it fails as interrupted.
    pub cancel: CancellationToken,
    /// Ends the job early if it stalls.
    pub watchdog: Option<Watchdog>,
}

impl Job {
    /// A job without arguments, environment or input.
    pub fn new(program: impl Into<PathBuf>, dir: impl Into<PathBuf>, limits: Limits, profile: Profile) -> Self {
        Self {
            program: program.into(),
            args: Vec::new(),
            dir: dir.into(),
            env: Vec::new(),
            limits,
            profile,
            reads: Vec::new(),
            network: Network::None,
            stdin: Vec::new(),
            channel: None,
            cancel: CancellationToken::new(),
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
