//! Messages and constants that the grader shares with the sandbox child.

use serde::{Deserialize, Serialize};
use std::ffi::OsString;

use super::group::Group;
use crate::{Limits, Network, Profile};

/// The first argument that turns the program into a child.
pub const ARGUMENT: &str = "__sandbox";

/// Where a supervisor finds its end of the control socket, and *enter* the pipe for its error_pipe.
pub(super) const CONTROL: i32 = 5;
/// Where a supervisor finds the lock of the slot that it sweeps; it holds it as long as it lives.
pub(super) const LOCK: i32 = 6;
/// The first user id for jobs; job slot `n` runs as this plus `n`.
pub(super) const FIRST_UID: u32 = 61_000;
/// How many there are, so how many jobs at once on one machine.
pub(super) const UID_COUNT: u32 = 256;

/// What a child is told by whoever starts it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Policy {
    /// Which step this is.
    pub stage: Stage,
    /// The program's working directory.
    pub dir: OsString,
    /// The program's environment.
    pub env: Vec<(OsString, OsString)>,
    /// What the program may use.
    pub limits: Limits,
    /// What kind of program it is.
    pub profile: Profile,
    /// What it may read beside the system's libraries: files, and directories with all that is below.
    pub reads: Vec<OsString>,
    /// What network it has.
    pub network: Network,
    /// Whether resource limits and no-new-privs are applied.
    pub confined: bool,
    /// What else stands around it.
    pub isolation: Isolation,
    /// The control group that it belongs to.
    pub group: Option<Group>,
    /// The user that the program runs as, if another than the caller.
    pub uid: Option<u32>,
    /// Where the program's descriptors 3 and 4 come from.
    pub channel: Channel,
}

/// The layers of confinement that a host may lack.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct Isolation {
    /// Namespaces, and whose.
    pub namespaces: Option<Owner>,
    /// Whether the supervisor has separated its children's process ids.
    pub processes: bool,
    /// Access rules.
    pub landlock: bool,
    /// The filter of system calls.
    pub seccomp: bool,
}

/// A step of the child.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Stage {
    /// Watch over the program.
    Supervise,
    /// Become the program; the caller is the supervisor with this process id, and reads error_pipe from descriptor 5.
    Supervised(i32),
    /// Become the program; the caller is a judge, and reads error_pipe from standard error.
    Launched,
    /// End every process of the policy's user and control group.
    Cleanup,
    /// Find out which isolation can be built here.
    Probe,
    /// The part of it that the first process of a namespace finds out.
    ProbeInside,
    /// Be the first process of a namespace of process ids.
    Init,
}

/// Where a program's descriptors 3 and 4 come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Channel {
    /// It has none.
    None,
    /// They are already there.
    Inherited,
    /// They are what the child was given as standard input and output.
    Stdio,
}

/// What a supervisor reports when its job is over.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Report {
    /// How the program ended.
    pub end: End,
    /// The cpu time of all processes of the job, nanoseconds.
    pub cpu: u64,
    /// From start to end, nanoseconds.
    pub wall: u64,
    /// The largest resident size of a process of the job, bytes.
    pub max_rss: u64,
}

impl Report {
    /// For an end that no supervisor saw.
    pub fn unmeasured(end: End) -> Self {
        Self {
            end,
            cpu: 0,
            wall: 0,
            max_rss: 0,
        }
    }
}

/// How a supervised program ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum End {
    /// By itself.
    Exited(i32),
    /// By a signal that the supervisor did not send.
    Signalled(i32),
    /// The supervisor ended it: cpu time.
    Cpu,
    /// The supervisor ended it: wall time.
    Wall,
    /// The supervisor ended it: too many processes, or processes that could not be ended in time.
    Processes,
    /// The kernel ended a process of it: memory of all together.
    Memory,
    /// The caller asked for the end.
    Stopped,
    /// It never began.
    Failed(String),
}

impl Policy {
    /// Whether the supervisor is given the lock of a slot.
    pub fn has_slot(&self) -> bool {
        self.uid.is_some() || self.group.is_some()
    }

    /// As an argument.
    pub fn to_argument(&self) -> OsString {
        serde_json::to_string(self).expect("a policy is plain data").into()
    }
}

/// Whose the namespaces are.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Owner {
    /// The machine's: root made them, and then becomes somebody else.
    Root,
    /// A user namespace's: anybody made them, and lost all rights in them by executing the program.
    User,
}

/// What works here; otherwise why not.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Support {
    /// Namespaces, and whose they are.
    pub namespaces: Result<Owner, String>,
    /// Access rules, and their version.
    pub landlock: Result<i32, String>,
    /// The filter of system calls.
    pub seccomp: Result<(), String>,
    /// Membership of a control group, if there is one.
    pub group: Result<(), String>,
}

impl Support {
    /// Nothing works, for one reason.
    pub fn none(reason: &str) -> Self {
        let reason = || reason.to_owned();
        Self {
            namespaces: Err(reason()),
            landlock: Err(reason()),
            seccomp: Err(reason()),
            group: Err(reason()),
        }
    }
}
