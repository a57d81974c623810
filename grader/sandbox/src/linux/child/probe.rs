//! Detects the available isolation layers by applying them to a disposable process.
//!
//! The kernel version is not enough: a container or a security module can deny a supported feature,
//! sometimes only at a later step. The probe therefore takes the same steps as a job.

use std::io;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::sys::prctl;
use nix::sys::socket::{AddressFamily, SockFlag, SockType, socket};
use nix::sys::wait::{WaitStatus, waitpid};
use nix::time::ClockId;

use super::namespaces::{self, Namespaces};
use super::{descriptors, enter, landlock, rlimits, seccomp, sys, view};
use crate::linux::group::Group;
use crate::linux::protocol::{DATA, Owner, Policy, Support};
use crate::{CPU_CLOCK, Network};

/// A CPU clock with longer steps cannot time a workload. Linux takes less than a microsecond.
const MAX_CLOCK_STEP: Duration = Duration::from_millis(1);

/// Tries every layer, with the policy's kind of namespaces, and prints a [`Support`] as JSON.
/// Returns the exit status.
pub(super) fn main(policy: &Policy) -> u8 {
    let group = policy.group.as_ref().map_or(Ok(()), Group::join);
    let policy = &Policy {
        // Later steps report a missing group as unavailable.
        group: policy.group.clone().filter(|_| group.is_ok()),
        ..policy.clone()
    };
    let Some(owner) = policy.pid_namespace() else {
        return inside(policy);
    };
    let separated = descriptors::close_from(3).and_then(|()| namespaces::separate_processes(owner));
    let probed = separated.and_then(|()| {
        let mut policy = policy.clone();
        policy.isolation.processes = true;
        let child = sys::fork(&[], || inside(&policy))?;
        match waitpid(child, None)? {
            WaitStatus::Exited(_, 0) => Ok(()),
            other => Err(io::Error::other(format!(
                "its first process ended with {other:?}"
            ))),
        }
    });
    match probed {
        Ok(()) => 0,
        Err(error) => print(&find(
            policy,
            rlimits::of(policy),
            Err(format!("cannot create a PID namespace: {error}")),
        )),
    }
}

/// Continues the probe as the first process of the new PID namespace, if there is one.
fn inside(policy: &Policy) -> u8 {
    let limits = rlimits::of(policy);
    let entered = try_namespaces(policy).map_err(|error| error.to_string());
    print(&find(policy, limits, entered))
}

fn try_namespaces(policy: &Policy) -> io::Result<Owner> {
    let owner = policy.isolation.namespaces;
    let owner = owner.ok_or_else(|| io::Error::other("none were requested"))?;
    if let (Owner::User, Some(uid)) = (owner, policy.uid) {
        enter::change_user(uid)?;
    }
    // Any file will do as the program.
    let allowed_paths = view::allowed_paths(policy, "/dev/null".as_ref());
    namespaces::enter(owner, &Namespaces::of(policy, &allowed_paths))?;
    Ok(owner)
}

fn print(support: &Support) -> u8 {
    match serde_json::to_writer(io::stdout(), support) {
        Ok(()) => 0,
        Err(_) => 70,
    }
}

/// Tries the layers that drop privileges permanently.
fn find(
    policy: &Policy,
    limits: Vec<rlimits::Rlimit>,
    namespaces: Result<Owner, String>,
) -> Support {
    let allowed_paths = view::allowed_paths(policy, "/dev/null".as_ref());
    let refusal = |limit: rlimits::Rlimit| {
        let error = limit.set().err()?;
        Some((
            limit.layer.to_owned(),
            format!("it cannot be lowered: {error}"),
        ))
    };
    let refused_limits: Vec<_> = limits.into_iter().filter_map(refusal).collect();
    let mut defects = Vec::new();
    if refused_limits.iter().all(|(layer, _)| layer != DATA) && !rlimits::is_data_limit_enforced() {
        defects.push((
            DATA.to_owned(),
            "it does not cover mapped memory".to_owned(),
        ));
    }
    if let Some(step) = cpu_clock_step().filter(|step| *step > MAX_CLOCK_STEP) {
        let reason = format!("it ticks only every {} ms", step.as_millis());
        defects.push((CPU_CLOCK.to_owned(), reason));
    }
    if let Err(error) = prctl::set_child_subreaper(true) {
        defects.push((
            "subreaper".to_owned(),
            format!("orphans cannot be adopted: {error}"),
        ));
    }
    let is_root = nix::unistd::geteuid().is_root();
    let user = policy
        .uid
        .filter(|_| is_root)
        .map_or(Ok(()), enter::change_user);
    let ready = user.and_then(|()| Ok(prctl::set_no_new_privs()?));
    let text = |error: io::Error| error.to_string();
    Support {
        namespaces,
        landlock: match &ready {
            Ok(()) => landlock::restrict(&allowed_paths, Network::None).map_err(text),
            Err(error) => Err(error.to_string()),
        },
        seccomp: ready
            .map_err(text)
            .and_then(|()| try_seccomp().map_err(text)),
        group: match &policy.group {
            Some(_) => Ok(()),
            None => Err("the group cannot be joined".to_owned()),
        },
        refused_limits,
        defects,
    }
}

/// Returns the shortest of a few steps of this thread's CPU clock. The declared resolution is no
/// guide: gVisor declares a nanosecond.
fn cpu_clock_step() -> Option<Duration> {
    let read = || {
        ClockId::CLOCK_THREAD_CPUTIME_ID
            .now()
            .ok()
            .map(Duration::from)
    };
    let (mut last, mut steps) = (read()?, Vec::new());
    let started = Instant::now();
    while steps.len() < 3 && started.elapsed() < Duration::from_secs(5) {
        let now = read()?;
        if now > last {
            steps.push(now - last);
        }
        last = now;
    }
    steps.into_iter().min()
}

fn try_seccomp() -> io::Result<()> {
    seccomp::restrict(seccomp::Rights::default())?;
    match socket(
        AddressFamily::Inet,
        SockType::Stream,
        SockFlag::empty(),
        None,
    ) {
        Err(Errno::EPERM) => Ok(()),
        _ => Err(io::Error::other("the installed filter has no effect")),
    }
}
