//! Applies limits and isolation to the current process, then executes the program.

use std::env;
use std::ffi::{OsStr, OsString};
use std::fs::{self, File};
use std::io::{self, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::os::unix::process::{CommandExt, parent_id};
use std::path::Path;
use std::process::Command;

use nix::fcntl::{FcntlArg, fcntl};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::prctl;
use nix::sys::signal::{SigSet, Signal};
use nix::sys::stat::{Mode, umask};
use nix::unistd::{
    Gid, Uid, dup2_stdin, dup2_stdout, getpgrp, getpid, setgroups, setresgid, setresuid, setsid,
};

use super::namespaces::Namespaces;
use super::rlimits::Rlimit;
use super::seccomp::Rights;
use super::{descriptors, landlock, namespaces, rlimits, seccomp, view};
use crate::error::step;
use crate::linux::protocol::{CONTROL, Channel, Owner, Policy, Stage};

/// The exit status when the program could not be executed.
const FAILED: u8 = 125;

/// Executes the program. Returns only on failure, with an exit status.
pub(super) fn main(policy: &Policy, command: &[OsString]) -> u8 {
    let mut error_pipe = None;
    let error = match exec_program(policy, command, &mut error_pipe) {
        Ok(never) => match never {},
        Err(error) => error.to_string(),
    };
    let written = match error_pipe {
        Some(pipe) => File::from(pipe).write_all(error.as_bytes()),
        None => writeln!(io::stderr(), "moulinette: {error}"),
    };
    // If the message cannot be written, the exit status still shows the failure.
    let _ = written;
    FAILED
}

/// Isolates this process and executes the program. The order of the steps matters:
///
/// - Descriptors are arranged before anything is opened.
/// - Limits and root-owned namespaces come before the change of user, user namespaces after it.
///   The task limit follows the user namespace, so that it counts only the job.
/// - The parent-death signal is set after the change of user, which clears it.
/// - Landlock needs the final mounts.
/// - Seccomp is last, because it denies calls that the other steps need.
fn exec_program(
    policy: &Policy,
    command: &[OsString],
    error_pipe: &mut Option<OwnedFd>,
) -> io::Result<std::convert::Infallible> {
    let parent = parent_id();
    arrange_descriptors(policy, error_pipe)?;
    // Unlike the supervisor that it may be a copy of, this process must own its files in `/proc`.
    prctl::set_dumpable(true)?;
    new_session()?;
    umask(Mode::from_bits_truncate(0o022));
    // An earlier job may have locked itself out. If this fails, entering the directory will too.
    if let Some(metadata) = fs::metadata(&policy.dir)
        .ok()
        .filter(|it| it.mode() & 0o700 != 0o700)
    {
        let _ = fs::set_permissions(
            &policy.dir,
            fs::Permissions::from_mode(metadata.mode() | 0o700),
        );
    }
    let (program, args) = command
        .split_first()
        .ok_or_else(|| io::Error::other("no program given"))?;
    let program = view::resolved(Path::new(program)).into_os_string();
    let allowed_paths = if policy.isolation.namespaces.is_some() || policy.isolation.landlock {
        view::allowed_paths(policy, &program)
    } else {
        Vec::new()
    };
    if let Some(group) = &policy.group {
        group.join().map_err(step("join the control group"))?;
    }
    if policy.confined {
        prefer_for_oom_killer();
    }
    let (task_limit, other_limits): (Vec<_>, Vec<_>) = rlimits::of(policy)
        .into_iter()
        .partition(Rlimit::is_on_tasks);
    rlimits::apply(&other_limits).map_err(step("limit resources"))?;
    let mut config = Namespaces::of(policy, &allowed_paths);
    if policy.uid.is_some() && policy.isolation.namespaces == Some(Owner::User) {
        // The job's user makes the mounts, and may be unable to reach the tree of the program.
        let mut trees = allowed_paths.iter().map(|allowed| allowed.path.as_path());
        config.entered = trees.find(|tree| {
            Path::new(&program).starts_with(tree) && !tree.is_symlink() && tree.is_dir()
        });
        config.entered.map_or(Ok(()), env::set_current_dir)?;
    }
    let enter_namespaces = |owner| {
        if policy.isolation.namespaces == Some(owner) {
            namespaces::enter(owner, &config).map_err(step("enter namespaces"))
        } else {
            Ok(())
        }
    };
    enter_namespaces(Owner::Root)?;
    if let Some(uid) = policy.uid {
        change_user(uid).map_err(step("change user"))?;
    }
    enter_namespaces(Owner::User)?;
    rlimits::apply(&task_limit).map_err(step("limit resources"))?;
    env::set_current_dir(&policy.dir)
        .map_err(step(&format!("enter `{}`", policy.dir.display())))?;
    if policy.confined {
        prctl::set_no_new_privs().map_err(step("set no-new-privs"))?;
    }
    prctl::set_pdeathsig(Signal::SIGKILL).map_err(step("set the parent-death signal"))?;
    check_parent(policy, parent, error_pipe.as_ref())?;
    SigSet::empty()
        .thread_set_mask()
        .map_err(step("unblock signals"))?;
    let mut command = program_command(policy, &program, args);
    if policy.isolation.landlock {
        landlock::restrict(&allowed_paths, policy.network).map_err(step("apply Landlock rules"))?;
    }
    if policy.isolation.seccomp {
        seccomp::restrict(Rights::of(policy)).map_err(step("filter system calls"))?;
    }
    let error = command.exec();
    Err(step(&format!("start `{}`", program.display()))(error))
}

fn arrange_descriptors(policy: &Policy, error_pipe: &mut Option<OwnedFd>) -> io::Result<()> {
    if policy.stage != Stage::Launched {
        descriptors::close_from(CONTROL + 1)?;
        *error_pipe = Some(descriptors::take(CONTROL)?);
    }
    match policy.channel {
        Channel::Inherited => Ok(()),
        Channel::None if policy.stage == Stage::Launched => descriptors::close_from(3),
        Channel::None => {
            // Close the supervisor's descriptors, or those that leaked from the grader's parent.
            drop(descriptors::take(3));
            drop(descriptors::take(4));
            Ok(())
        }
        Channel::Stdio => {
            descriptors::close_from(3)?;
            // A duplicate gets the lowest free number, so these are 3 and 4.
            let moved = (
                fcntl(io::stdin(), FcntlArg::F_DUPFD(3))?,
                fcntl(io::stdout(), FcntlArg::F_DUPFD(4))?,
            );
            debug_assert_eq!(moved, (3, 4), "everything from 3 on was closed");
            let null = descriptors::null().map_err(step("open /dev/null"))?;
            dup2_stdin(&null)?;
            dup2_stdout(&null)?;
            Ok(())
        }
    }
}

/// Starts a new session and process group, so that one signal reaches the whole job.
fn new_session() -> io::Result<()> {
    match setsid() {
        Ok(_) => Ok(()),
        // `setsid` fails if the caller already made this process a group leader.
        Err(_) if getpgrp() == getpid() => Ok(()),
        Err(error) => Err(step("start a session")(error)),
    }
}

/// If the machine runs out of memory, the kernel should end a job rather than the grader. Best
/// effort: it changes no verdict.
fn prefer_for_oom_killer() {
    let _ = fs::write("/proc/self/oom_score_adj", "1000");
}

/// Switches permanently to a job's user and group.
pub(super) fn change_user(uid: u32) -> io::Result<()> {
    let (user, group) = (Uid::from_raw(uid), Gid::from_raw(uid));
    setgroups(&[])?;
    setresgid(group, group, group)?;
    setresuid(user, user, user)?;
    Ok(())
}

/// Fails if the parent died before the parent-death signal was set.
fn check_parent(policy: &Policy, parent: u32, error_pipe: Option<&OwnedFd>) -> io::Result<()> {
    let is_there = match (policy.stage, error_pipe) {
        // The supervisor has no ID in a PID namespace, but it is this pipe's only reader.
        (Stage::Supervised(_), Some(pipe)) if parent == 0 => {
            let mut pipe = [PollFd::new(pipe.as_fd(), PollFlags::empty())];
            poll(&mut pipe, PollTimeout::ZERO)?;
            !pipe[0].any().unwrap_or(true)
        }
        (Stage::Supervised(pid), _) => u32::try_from(pid) == Ok(parent_id()),
        _ => parent_id() == parent,
    };
    if is_there {
        Ok(())
    } else {
        Err(io::Error::other("the parent process has exited"))
    }
}

/// Builds the command. Executing it also resets the signals that the Rust runtime ignores.
fn program_command(policy: &Policy, program: &OsStr, args: &[OsString]) -> Command {
    let mut command = Command::new(program);
    command.args(args).env_clear();
    command.env("HOME", &policy.dir).env("TMPDIR", &policy.dir);
    if policy.children {
        command.env("PATH", "/usr/local/bin:/usr/bin:/bin");
    }
    command.envs(policy.env.iter().map(|(name, value)| (name, value)));
    command
}
