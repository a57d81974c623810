//! Detects the available isolation layers by applying them to a disposable process.
//!
//! The kernel version is not enough: a container or a security module can deny a supported feature,
//! sometimes only at a later step. The probe therefore takes the same steps as a job.

use std::io;
use std::process::ExitCode;

use nix::errno::Errno;
use nix::sys::prctl;
use nix::sys::socket::{AddressFamily, SockFlag, SockType, socket};
use nix::sys::wait::{WaitStatus, waitpid};

use super::namespaces::{self, Namespaces};
use super::{descriptors, enter, landlock, seccomp, view};
use crate::linux::group::Group;
use crate::linux::protocol::{Owner, Policy, Stage, Support};
use crate::linux::spawn::spawn_child;
use crate::{Network, Profile};

/// Tries every layer and prints the resulting [`Support`] as JSON.
pub(super) fn main(policy: &Policy) -> ExitCode {
    let group = policy.group.as_ref().map_or(Ok(()), Group::join);
    let policy = &Policy {
        // Later steps report a missing group as unavailable.
        group: policy.group.clone().filter(|_| group.is_ok()),
        ..policy.clone()
    };
    let owner = if policy.uid.is_some() { Owner::Root } else { Owner::User };
    let separated = descriptors::close_from(3).and_then(|()| namespaces::separate_processes(owner));
    let inside = separated.and_then(|()| {
        let policy = Policy {
            stage: Stage::ProbeInside,
            ..policy.clone()
        };
        let child = spawn_child(&policy, &[], &[])?;
        match waitpid(child, None)? {
            WaitStatus::Exited(_, 0) => Ok(()),
            other => Err(io::Error::other(format!("its first process ended with {other:?}"))),
        }
    });
    match inside {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => print(&find(policy, Err(format!("cannot create a PID namespace: {error}")))),
    }
}

/// Continues the probe as the first process of the new PID namespace.
pub(super) fn inside(policy: &Policy) -> ExitCode {
    let owner = if policy.uid.is_some() { Owner::Root } else { Owner::User };
    // Any file will do as the program.
    let config = Namespaces {
        allowed_paths: &view::allowed_paths(policy, "/dev/null".as_ref()),
        network: Some(Network::Loopback),
        processes: true,
    };
    let entered = namespaces::enter(owner, &config).map(|()| owner);
    print(&find(policy, entered.map_err(|error| error.to_string())))
}

fn print(support: &Support) -> ExitCode {
    match serde_json::to_writer(io::stdout(), support) {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::from(70),
    }
}

/// Tries the layers that drop privileges permanently.
fn find(policy: &Policy, namespaces: Result<Owner, String>) -> Support {
    let allowed_paths = view::allowed_paths(policy, "/dev/null".as_ref());
    let user = policy.uid.map_or(Ok(()), enter::change_user);
    let ready = user.and_then(|()| Ok(prctl::set_no_new_privs()?));
    let text = |error: io::Error| error.to_string();
    Support {
        namespaces,
        landlock: match &ready {
            Ok(()) => landlock::restrict(&allowed_paths, Network::None).map_err(text),
            Err(error) => Err(error.to_string()),
        },
        seccomp: ready.map_err(text).and_then(|()| try_seccomp().map_err(text)),
        group: match &policy.group {
            Some(_) => Ok(()),
            None => Err("`cgroup.procs` cannot be written".to_owned()),
        },
    }
}

fn try_seccomp() -> io::Result<()> {
    seccomp::restrict(Profile::Run, Network::None)?;
    match socket(AddressFamily::Inet, SockType::Stream, SockFlag::empty(), None) {
        Err(Errno::EPERM) => Ok(()),
        _ => Err(io::Error::other("the installed filter has no effect")),
    }
}
