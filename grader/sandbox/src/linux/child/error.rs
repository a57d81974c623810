//! Errors of the sandbox child. The grader receives only their messages.

use std::io;
use std::path::StripPrefixError;

use nix::errno::Errno;
use nix::sys::wait::WaitStatus;

/// The exit status of a sandbox child that could not do its work, `EX_SOFTWARE` in `sysexits.h`.
pub(super) const INTERNAL_ERROR: u8 = 70;

pub(super) type Result<T, E = ChildError> = std::result::Result<T, E>;

/// The sandbox child could not apply a layer, or start or supervise the program.
#[derive(Debug, thiserror::Error)]
pub(super) enum ChildError {
    /// Another error, with the name of the step that failed.
    #[error("{name}: {source}")]
    Step {
        name: String,
        source: Box<ChildError>,
    },
    #[error(transparent)]
    Io(#[from] io::Error),

    #[error("no program given")]
    NoProgram,
    #[error("the parent process has exited")]
    ParentExited,
    #[error("it was suspended by a signal and not continued")]
    Suspended,
    /// The message that the process which confines the job wrote to its error pipe.
    #[error("{0}")]
    Reported(String),
    #[error("{0} is not a sandbox user ID")]
    NotJobUser(u32),

    #[error("none were requested")]
    NoNamespacesRequested,
    #[error("its first process ended with {0:?}")]
    FirstProcessFailed(WaitStatus),
    #[error(transparent)]
    RelativePath(#[from] StripPrefixError),
    #[error("the kernel's answer is too short")]
    ShortNetlinkAnswer,

    #[error(transparent)]
    Landlock(#[from] landlock::RulesetError),
    #[error("landlock is not enabled at boot")]
    LandlockDisabled,
    #[error("the kernel has no landlock (it came with Linux 5.13)")]
    LandlockMissing,

    #[error("there is no list of system calls for {0}")]
    UnknownArchitecture(&'static str),
    #[error(transparent)]
    BuildFilter(#[from] seccompiler::BackendError),
    #[error(transparent)]
    ApplyFilter(#[from] seccompiler::Error),
    #[error("the installed filter has no effect")]
    IneffectiveFilter,
}

impl From<Errno> for ChildError {
    fn from(errno: Errno) -> Self {
        Self::Io(errno.into())
    }
}

/// Returns a function that prefixes an error with the name of the failed step.
pub(super) fn in_step<E: Into<ChildError>>(name: &str) -> impl FnOnce(E) -> ChildError {
    move |error| ChildError::Step {
        name: name.to_owned(),
        source: Box::new(error.into()),
    }
}
