//! Detects the available isolation layers by applying them to a disposable process.
//!
//! The kernel version is not enough: a container or a security module can deny a supported feature,
//! sometimes only at a later step. The probe therefore takes the same steps as a job.

use std::io;
use std::path::Path;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::sys::prctl;
use nix::sys::socket::{AddressFamily, SockFlag, SockType, socket};
use nix::sys::wait::{WaitStatus, waitpid};
use nix::time::ClockId;
use nix::unistd::geteuid;

use super::error::{ChildError, INTERNAL_ERROR, Result, in_step};
use super::namespaces::{self, Namespaces};
use super::rlimits::Rlimit;
use super::{descriptors, enter, landlock, rlimits, seccomp, sys, view};
use crate::linux::protocol::{CHANNEL_IN, DATA, Owner, Policy, Support};
use crate::{CPU_CLOCK, Network};

/// The longest tick that a CPU clock may have and still time a workload. On Linux, a tick takes
/// less than a microsecond.
const MAX_CLOCK_STEP: Duration = Duration::from_millis(1);
/// The program that the probe of isolation layers names. The probe executes nothing, so any file
/// will do.
const PROGRAM: &str = "/dev/null";

/// The `main` of the probe process. Tries to apply every isolation layer to this process, with the
/// kind of namespaces that `policy` names, and prints the results as a [`Support`] in JSON. Returns
/// the exit status.
pub(super) fn main(policy: &Policy) -> u8 {
    let mut policy = policy.clone();
    let cannot_join = policy
        .group
        .as_ref()
        .is_some_and(|group| group.join().is_err());
    if cannot_join {
        // Later steps report a missing group as unavailable.
        policy.group = None;
    }

    let Some(owner) = policy.pid_namespace() else {
        return probe_here(&policy);
    };
    match probe_in_pid_namespace(&policy, owner).map_err(in_step("cannot create a PID namespace")) {
        Ok(()) => 0,
        // The other layers may work without namespaces.
        Err(error) => print(&try_other_layers(&policy, rlimits::of(&policy), Err(error))),
    }
}

/// Tests the host's layers of isolation in a child process, which is the first process of a new PID
/// namespace. If this function succeeds, the child has printed the results.
fn probe_in_pid_namespace(policy: &Policy, owner: Owner) -> Result<()> {
    descriptors::close_from(CHANNEL_IN)?;
    namespaces::separate_processes(owner)?;

    let mut inner_policy = policy.clone();
    inner_policy.isolation.processes = true;
    let child = sys::fork(&[], || probe_here(&inner_policy))?;
    match waitpid(child, None)? {
        WaitStatus::Exited(_, 0) => Ok(()),
        other => Err(ChildError::FirstProcessFailed(other)),
    }
}

/// Applies the layers of isolation to this process, to learn which of them the host supports, and
/// prints the results. Returns the exit status.
fn probe_here(policy: &Policy) -> u8 {
    // This reads the host's `/proc`, which the namespaces hide.
    let limits = rlimits::of(policy);
    let namespaces = try_namespaces(policy);
    print(&try_other_layers(policy, limits, namespaces))
}

fn try_namespaces(policy: &Policy) -> Result<Owner> {
    let owner = policy
        .isolation
        .namespaces
        .ok_or(ChildError::NoNamespacesRequested)?;
    if let (Owner::User, Some(uid)) = (owner, policy.uid) {
        enter::change_user(uid)?;
    }

    let allowed_paths = view::allowed_paths(policy, Path::new(PROGRAM));
    namespaces::enter(owner, &Namespaces::of(policy, &allowed_paths))?;
    Ok(owner)
}

fn print(support: &Support) -> u8 {
    match serde_json::to_writer(io::stdout(), support) {
        Ok(()) => 0,
        Err(_) => INTERNAL_ERROR,
    }
}

/// Finds out whether this host supports resource limits, Landlock and seccomp, by applying them for
/// good to this disposable process. `policy` holds the sandbox settings of a sample job, and
/// `limits` the resource limits to try.
///
/// Returns the results for all isolation layers. The control group and the namespaces were tried
/// earlier. `namespaces` is the result of creating them: an error, or the kind of user namespace
/// (the host's or a new one) that owns them.
fn try_other_layers(policy: &Policy, limits: Vec<Rlimit>, namespaces: Result<Owner>) -> Support {
    let allowed_paths = view::allowed_paths(policy, Path::new(PROGRAM));
    let refused_limits = try_limits(limits);
    // Defects are basic features that work badly on this host, such as a coarse CPU clock.
    let defects = find_defects(&refused_limits);

    let landlock;
    let seccomp;

    // Landlock and seccomp require no-new-privileges.
    match drop_privileges(policy) {
        Ok(()) => {
            landlock = stringify_error(landlock::restrict(&allowed_paths, Network::None));
            seccomp = stringify_error(try_seccomp());
        }
        Err(error) => {
            landlock = Err(error.to_string());
            seccomp = Err(error.to_string());
        }
    }

    // `main` has removed the control group from the policy if it could not be joined.
    let group = match policy.group {
        Some(_) => Ok(()),
        None => Err("the group cannot be joined".to_owned()),
    };
    Support {
        namespaces: stringify_error(namespaces),
        landlock,
        seccomp,
        group,
        refused_limits,
        defects,
    }
}

/// Converts a result to the form in which it is sent to the grader.
fn stringify_error<T>(result: Result<T>) -> Result<T, String> {
    result.map_err(|error| error.to_string())
}

/// Sets each of `limits` on this process. Returns, for each limit that the host refuses, the name
/// of its isolation layer and the reason.
fn try_limits(limits: Vec<Rlimit>) -> Vec<(String, String)> {
    let mut refused = Vec::new();
    for limit in limits {
        if let Err(error) = limit.set() {
            let reason = format!("it cannot be lowered: {error}");
            refused.push((limit.layer.to_owned(), reason));
        }
    }
    refused
}

/// Finds the basic features that work badly on this host: the data limit, the CPU clock and the
/// adoption of orphans. Returns, for each, the name of its layer and the reason. `refused_limits`
/// lists, in the same form, the resource limits that the host refused to set.
fn find_defects(refused_limits: &[(String, String)]) -> Vec<(String, String)> {
    let mut defects = Vec::new();

    let is_data_limit_refused = refused_limits.iter().any(|(layer, _)| layer == DATA);
    if !is_data_limit_refused && !rlimits::is_data_limit_enforced() {
        let reason = "it does not cover mapped memory".to_owned();
        defects.push((DATA.to_owned(), reason));
    }

    match cpu_clock_step() {
        Some(tick) if tick > MAX_CLOCK_STEP => {
            let reason = format!("it ticks only every {} ms", tick.as_millis());
            defects.push((CPU_CLOCK.to_owned(), reason));
        }
        _ => {}
    }

    if let Err(error) = prctl::set_child_subreaper(true) {
        let reason = format!("orphans cannot be adopted: {error}");
        defects.push(("subreaper".to_owned(), reason));
    }

    defects
}

/// Switches to the job's user if this process is still root, and sets no-new-privileges, which
/// Landlock and seccomp require.
fn drop_privileges(policy: &Policy) -> io::Result<()> {
    let is_root = geteuid().is_root();
    match policy.uid {
        Some(uid) if is_root => enter::change_user(uid)?,
        _ => {}
    }
    prctl::set_no_new_privs()?;
    Ok(())
}

/// Returns the shortest of a few observed ticks of this thread's CPU clock. The clock's declared
/// resolution is unreliable: gVisor declares a nanosecond.
fn cpu_clock_step() -> Option<Duration> {
    const STEPS: usize = 3;
    const TIMEOUT: Duration = Duration::from_secs(5);

    let mut last = thread_cpu_time()?;
    let mut steps = Vec::new();
    let started = Instant::now();
    while steps.len() < STEPS && started.elapsed() < TIMEOUT {
        let now = thread_cpu_time()?;
        if now > last {
            steps.push(now - last);
        }
        last = now;
    }
    steps.into_iter().min()
}

fn thread_cpu_time() -> Option<Duration> {
    let time = ClockId::CLOCK_THREAD_CPUTIME_ID.now().ok()?;
    Some(time.into())
}

/// Installs the strictest filter, and checks that it denies a network socket.
fn try_seccomp() -> Result<()> {
    seccomp::restrict(seccomp::Rights::default())?;

    match socket(
        AddressFamily::Inet,
        SockType::Stream,
        SockFlag::empty(),
        None,
    ) {
        Err(Errno::EPERM) => Ok(()),
        _ => Err(ChildError::IneffectiveFilter),
    }
}
