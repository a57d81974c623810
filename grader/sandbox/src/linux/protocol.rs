//! Messages and constants that the grader shares with the sandbox child.

use std::ffi::OsString;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::group::Group;
use crate::{Limits, Network, Profile};

/// The first command-line argument of a sandbox child, the helper process that confines or
/// supervises a job.
pub(crate) const ARGUMENT: &str = "__sandbox";

/// The file descriptor from which a sandboxed program reads its channel, the pipes that carry its
/// messages. The number follows those of the standard streams.
pub(super) const CHANNEL_IN: i32 = 3;
/// The file descriptor to which a sandboxed program writes the messages of its channel.
pub(super) const CHANNEL_OUT: i32 = 4;
/// The file descriptor of the supervisor's control socket. In the stage *enter*, which confines the
/// job and starts its program, the same number is the pipe for errors.
///
/// The supervisor writes the program's process ID (four bytes, big-endian), and later a JSON
/// [`Report`]. The grader shuts its side down to stop the job.
pub(super) const CONTROL: i32 = 5;
/// The file descriptor of the lock file that reserves a job's user ID and control group. The
/// supervisor holds the lock until it exits.
pub(super) const LOCK: i32 = 6;
/// The number of sandbox slots, which limits the concurrent jobs on one host. A slot reserves a
/// user ID and a control group for one job.
pub(super) const SLOT_COUNT: u32 = 256;
/// The name under which `RLIMIT_DATA` is listed among the isolation layers.
pub(super) const DATA: &str = "rlimit-data";
/// The name under which `RLIMIT_AS` is listed among the isolation layers.
pub(super) const ADDRESS_SPACE: &str = "rlimit-as";

/// The time for which the sandbox waits for a stopped process to be continued. After that time the
/// job is ended, so that it can be run again.
pub(super) const STOP_TIMEOUT: Duration = Duration::from_secs(10);

/// The instructions for a sandbox child, the helper process that confines or supervises a job: its
/// role, and the job's sandbox settings. This is unrelated to the course's policy on submissions.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Policy {
    /// The child's role.
    pub(crate) stage: Stage,
    /// See [`Job::name`](crate::Job::name).
    pub(crate) name: Option<OsString>,
    /// The program's working directory.
    pub(crate) dir: OsString,
    /// The program's environment.
    pub(crate) env: Vec<(OsString, OsString)>,
    /// The resource limits.
    pub(crate) limits: Limits,
    /// See [`Job::main_stack`](crate::Job::main_stack).
    pub(crate) main_stack: Option<u64>,
    /// The kind of program.
    pub(crate) profile: Profile,
    /// Readable files and directory trees, besides the system libraries.
    pub(crate) reads: Vec<OsString>,
    /// The network access.
    pub(crate) network: Network,
    /// Whether a submission's program may start other programs.
    pub(crate) children: bool,
    /// Whether resource limits and no-new-privs are applied.
    pub(crate) confined: bool,
    /// The resource limits that the host does not let a process lower, so that the job skips them.
    /// Each has the name under which it is listed among the sandbox's layers, such as `rlimit-as`.
    pub(crate) refused_limits: Vec<String>,
    /// The optional layers to apply.
    pub(crate) isolation: Isolation,
    /// The control group to join.
    pub(crate) group: Option<Group>,
    /// The program's user ID, if it differs from the caller's.
    pub(crate) uid: Option<u32>,
    /// Where the program's descriptors 3 and 4 come from.
    pub(crate) channel: Channel,
}

/// The layers of confinement that a host may lack.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct Isolation {
    /// The way in which the job's namespaces are created, or `None` if namespaces are not used.
    pub(crate) namespaces: Option<Owner>,
    /// Whether the supervisor has created a PID namespace.
    pub(crate) processes: bool,
    /// Whether jobs that start programs get the host's `/proc`, because a new one cannot be mounted.
    pub(crate) shared_proc: bool,
    /// Whether Landlock is used.
    pub(crate) landlock: bool,
    /// Whether seccomp is used.
    pub(crate) seccomp: bool,
}

/// The role of a sandbox child.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Stage {
    /// Supervise the program.
    Supervise,
    /// Execute the program for the supervisor with this process ID. Errors go to [`CONTROL`].
    Supervised(i32),
    /// Execute the program for a judge. Errors go to standard error.
    Launched,
    /// End every process that runs as the job's user or in the job's control group.
    Cleanup,
    /// Detect the available layers.
    Probe,
    /// Act as the init process of a PID namespace.
    Init,
}

/// Where a program's descriptors 3 and 4 come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Channel {
    /// Descriptors 3 and 4 are closed.
    None,
    /// Descriptors 3 and 4 are inherited from the grader.
    Inherited,
    /// The sandbox child's standard input and output are moved to descriptors 3 and 4.
    Stdio,
}

/// The supervisor's report on a finished job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Report {
    /// How the program ended.
    pub(crate) end: End,
    /// The CPU time of all processes of the job, in nanoseconds.
    pub(crate) cpu: u64,
    /// The wall-clock time, in nanoseconds.
    pub(crate) wall: u64,
    /// The largest resident size of a process of the job, in bytes.
    pub(crate) max_rss: u64,
    /// See [`Outcome::paused`](crate::Outcome::paused).
    pub(crate) paused: bool,
    /// See [`Outcome::host_out_of_memory`](crate::Outcome::host_out_of_memory).
    pub(crate) host_out_of_memory: bool,
}

impl Report {
    /// Creates a report without measurements.
    pub(crate) fn unmeasured(end: End) -> Self {
        Self {
            end,
            cpu: 0,
            wall: 0,
            max_rss: 0,
            paused: false,
            host_out_of_memory: false,
        }
    }
}

/// How a supervised program ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum End {
    /// The program exited with this status.
    Exited(i32),
    /// The program was killed by this signal, which the supervisor did not send.
    Signalled(i32),
    /// The program exceeded the CPU time limit.
    Cpu,
    /// The program exceeded the wall-clock limit.
    Wall,
    /// The program exceeded the task limit, or its processes could not be killed in time.
    Processes,
    /// The program's processes together exceeded the memory limit.
    Memory,
    /// One of the program's processes stayed stopped for [`STOP_TIMEOUT`].
    Suspended,
    /// The grader asked the supervisor to stop the program.
    Stopped,
    /// The program could not be started, for the given reason.
    Failed(String),
}

impl Policy {
    /// Returns whether the job has a user ID or a control group of its own. The supervisor is then
    /// given the lock file of the slot that reserves them.
    pub(crate) fn has_slot(&self) -> bool {
        self.uid.is_some() || self.group.is_some()
    }

    /// Returns whether the job is meant to start other programs.
    pub(crate) fn starts_programs(&self) -> bool {
        self.profile == Profile::Compile || self.children
    }

    /// Returns the way in which the job's PID namespace is created, or `None` if the job needs none
    /// or cannot have one.
    ///
    /// A job that cannot fork needs no PID namespace. A job with a user ID of its own cannot have
    /// one inside a user namespace, because the supervisor's user namespace would not map that ID.
    /// The separate user then isolates the job's processes instead.
    pub(crate) fn pid_namespace(&self) -> Option<Owner> {
        let owner = self.isolation.namespaces?;
        let may_fork = self.starts_programs() || !self.isolation.seccomp;
        let is_possible = owner == Owner::Root || self.uid.is_none();
        if may_fork && is_possible {
            Some(owner)
        } else {
            None
        }
    }

    /// Serializes the policy as a command-line argument.
    pub(crate) fn to_argument(&self) -> OsString {
        serde_json::to_string(self)
            .expect("a policy is plain data")
            .into()
    }
}

/// The user namespace that owns a job's other namespaces.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Owner {
    /// The host's user namespace. Root creates the other namespaces and then switches to the job's
    /// user.
    Root,
    /// A new, unprivileged user namespace. Executing the program drops the capabilities in that
    /// namespace.
    User,
}

/// The isolation layers that this host supports, as a probe process has found by trying them. Each
/// error says why a layer is unavailable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Support {
    /// Whether namespaces can be created as root or within an unprivileged user namespace, or the
    /// reason why neither works.
    pub(crate) namespaces: Result<Owner, String>,
    /// The Landlock ABI version.
    pub(crate) landlock: Result<i32, String>,
    /// Whether seccomp filters work.
    pub(crate) seccomp: Result<(), String>,
    /// Whether the control group can be joined.
    pub(crate) group: Result<(), String>,
    /// The resource limits that cannot be lowered: the layer's name, and the reason.
    pub(crate) refused_limits: Vec<(String, String)>,
    /// Other features that work badly on this host, such as a coarse CPU clock: the layer's name,
    /// and the reason.
    pub(crate) defects: Vec<(String, String)>,
}

impl Support {
    /// Marks every layer as unavailable for the same reason.
    pub(crate) fn none(reason: &str) -> Self {
        Self {
            namespaces: Err(reason.to_owned()),
            landlock: Err(reason.to_owned()),
            seccomp: Err(reason.to_owned()),
            group: Err(reason.to_owned()),
            refused_limits: Vec::new(),
            defects: Vec::new(),
        }
    }
}
