//! Applies limits and isolation to the current process, then executes the program.

use std::convert::Infallible;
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

use super::error::{ChildError, Result, in_step};
use super::namespaces::Namespaces;
use super::rlimits::Rlimit;
use super::seccomp::Rights;
use super::view::AllowedPath;
use super::{descriptors, landlock, namespaces, rlimits, seccomp, view};
use crate::linux::protocol::{CHANNEL_IN, CHANNEL_OUT, CONTROL, Channel, Owner, Policy, Stage};

/// The exit status when the program could not be executed.
const FAILED: u8 = 125;

/// Confines this process as the sandbox settings `policy` say, then executes `command`. Returns
/// only on failure, with an exit status.
pub(super) fn main(policy: &Policy, command: &[OsString]) -> u8 {
    let mut error_pipe = None;
    let Err(error) = exec_program(policy, command, &mut error_pipe);

    let message = error.to_string();
    // If the message cannot be written, the exit status still shows the failure.
    let _ = match error_pipe {
        Some(pipe) => File::from(pipe).write_all(message.as_bytes()),
        None => writeln!(io::stderr(), "moulinette: {message}"),
    };
    FAILED
}

/// Confines this process as `policy`, the sandbox settings of one job, says. Then executes
/// `command`, the job's program and arguments. The order of the steps matters:
///
/// - File descriptors are arranged before anything is opened.
/// - Resource limits are set before the change of user. Namespaces that root creates also come
///   before it, and a new user namespace comes after it.
/// - The limit on processes and threads is set after the user namespace, so that it counts only the
///   job.
/// - The parent-death signal is set after the change of user, which clears it.
/// - Landlock needs the final mounts.
/// - Seccomp is last, because it denies calls that the other steps need.
///
/// Returns only on failure. `error_pipe` is an output: if a supervisor started this process, the
/// pipe to that supervisor is stored there, so that the caller can write the error to the pipe.
fn exec_program(
    policy: &Policy,
    command: &[OsString],
    error_pipe: &mut Option<OwnedFd>,
) -> Result<Infallible> {
    let original_parent = parent_id();

    // Close every file descriptor that the program must not inherit.
    arrange_descriptors(policy, error_pipe)?;
    // A process that was forked from the supervisor inherits the flag "not dumpable". With that
    // flag, root owns the process's files in `/proc`. Clear the flag, because this process must own
    // these files.
    prctl::set_dumpable(true)?;
    new_session()?;
    umask(Mode::from_bits_truncate(0o022));

    // An earlier job may have removed the permissions of the working directory.
    restore_owner_permissions(&policy.dir);

    // List the paths that the job may access, for the layers that restrict files.
    let (given_program, args) = command.split_first().ok_or(ChildError::NoProgram)?;
    let program = view::resolve_parent_symlinks(Path::new(given_program));
    let restricts_files = policy.isolation.namespaces.is_some() || policy.isolation.landlock;
    let allowed_paths = if restricts_files {
        view::allowed_paths(policy, &program)
    } else {
        Vec::new()
    };

    if let Some(group) = &policy.group {
        group.join().map_err(in_step("join the control group"))?;
    }
    // A job is confined unless the sandbox is turned off.
    if policy.confined {
        prefer_for_oom_killer();
    }

    let (task_limit, other_limits): (Vec<_>, Vec<_>) = rlimits::of(policy)
        .into_iter()
        .partition(Rlimit::is_on_tasks);
    rlimits::apply(&other_limits).map_err(in_step("limit resources"))?;
    enter_namespaces_and_change_user(policy, &program, &allowed_paths)?;
    rlimits::apply(&task_limit).map_err(in_step("limit resources"))?;

    env::set_current_dir(&policy.dir)
        .map_err(in_step(&format!("enter `{}`", policy.dir.display())))?;
    if policy.confined {
        prctl::set_no_new_privs().map_err(in_step("set no-new-privs"))?;
    }

    prctl::set_pdeathsig(Signal::SIGKILL).map_err(in_step("set the parent-death signal"))?;
    // The signal never comes if the parent died before it was set.
    if !is_parent_alive(policy, original_parent, error_pipe.as_ref())? {
        return Err(ChildError::ParentExited);
    }
    SigSet::empty()
        .thread_set_mask()
        .map_err(in_step("unblock signals"))?;

    let mut command = program_command(policy, &program, args);
    if policy.isolation.landlock {
        landlock::restrict(&allowed_paths, policy.network)
            .map_err(in_step("apply Landlock rules"))?;
    }
    if policy.isolation.seccomp {
        seccomp::restrict(Rights::of(policy)).map_err(in_step("filter system calls"))?;
    }

    let error = command.exec();
    Err(in_step(&format!("start `{}`", program.display()))(error))
}

/// Closes all file descriptors except the standard streams and the job's channel (descriptors 3 and
/// 4). Under a supervisor, also stores the pipe for setup errors in `error_pipe`; executing the
/// program closes that pipe.
fn arrange_descriptors(policy: &Policy, error_pipe: &mut Option<OwnedFd>) -> Result<()> {
    let is_supervised = policy.stage != Stage::Launched;
    if is_supervised {
        descriptors::close_from(CONTROL + 1)?;
        *error_pipe = Some(descriptors::take(CONTROL)?);
    }

    match policy.channel {
        Channel::Inherited => {}
        Channel::None if is_supervised => {
            // Close the supervisor's descriptors, or those that leaked from the grader's parent.
            drop(descriptors::take(CHANNEL_IN));
            drop(descriptors::take(CHANNEL_OUT));
        }
        Channel::None => descriptors::close_from(CHANNEL_IN)?,
        Channel::Stdio => move_stdio_to_channel()?,
    }
    Ok(())
}

/// Moves standard input and output to descriptors 3 and 4, the job's channel, and puts `/dev/null`
/// in their place.
fn move_stdio_to_channel() -> Result<()> {
    descriptors::close_from(CHANNEL_IN)?;

    // A duplicate gets the lowest free number, so these are 3 and 4.
    let input = fcntl(io::stdin(), FcntlArg::F_DUPFD(CHANNEL_IN))?;
    let output = fcntl(io::stdout(), FcntlArg::F_DUPFD(CHANNEL_OUT))?;
    debug_assert_eq!(
        (input, output),
        (CHANNEL_IN, CHANNEL_OUT),
        "everything from 3 on was closed"
    );

    let null = descriptors::null().map_err(in_step("open /dev/null"))?;
    dup2_stdin(&null)?;
    dup2_stdout(&null)?;
    Ok(())
}

/// Gives the owner full access to the job's directory, from which an earlier job may have locked
/// itself out. Errors are ignored: if this fails, entering the directory will too.
fn restore_owner_permissions(directory: &OsStr) {
    const OWNER_ALL: u32 = 0o700;

    let Ok(metadata) = fs::metadata(directory) else {
        return;
    };
    if metadata.mode() & OWNER_ALL != OWNER_ALL {
        let permissions = fs::Permissions::from_mode(metadata.mode() | OWNER_ALL);
        let _ = fs::set_permissions(directory, permissions);
    }
}

/// Enters the job's namespaces and switches to the job's user. Each step is skipped if `policy`,
/// the job's sandbox settings, does not ask for it. `allowed_paths` are the paths to mount in the
/// job's new root directory, and `program` is the job's executable.
///
/// The order depends on how the namespaces are created. With `Owner::Root`, creating them takes
/// root's privileges, so it comes before the change of user. With `Owner::User`, the namespaces are
/// created without privileges in a new user namespace, after the change of user.
fn enter_namespaces_and_change_user(
    policy: &Policy,
    program: &Path,
    allowed_paths: &[AllowedPath],
) -> Result<()> {
    let namespace_creator = policy.isolation.namespaces;
    let mut config = Namespaces::of(policy, allowed_paths);

    if policy.uid.is_some() && namespace_creator == Some(Owner::User) {
        // The mounts are made after the change of user, and that user may be unable to traverse the
        // parents of the directory tree that holds the program. Enter the tree now, so that it can
        // be mounted as `.` later.
        config.working_directory = tree_of(program, allowed_paths);
        if let Some(tree) = config.working_directory {
            env::set_current_dir(tree)?;
        }
    }

    if namespace_creator == Some(Owner::Root) {
        namespaces::enter(Owner::Root, &config).map_err(in_step("enter namespaces"))?;
    }
    if let Some(uid) = policy.uid {
        change_user(uid).map_err(in_step("change user"))?;
    }
    if namespace_creator == Some(Owner::User) {
        namespaces::enter(Owner::User, &config).map_err(in_step("enter namespaces"))?;
    }
    Ok(())
}

/// Returns the first allowed directory that contains the program and is not a symlink.
fn tree_of<'a>(program: &Path, allowed_paths: &'a [AllowedPath]) -> Option<&'a Path> {
    allowed_paths
        .iter()
        .map(|allowed| allowed.path.as_path())
        .find(|tree| program.starts_with(tree) && !tree.is_symlink() && tree.is_dir())
}

/// Starts a new session and process group, so that one signal reaches the whole job.
fn new_session() -> Result<()> {
    match setsid() {
        Ok(_) => Ok(()),
        // `setsid` fails if the caller already made this process a group leader.
        Err(_) if getpgrp() == getpid() => Ok(()),
        Err(error) => Err(in_step("start a session")(error)),
    }
}

/// Asks the kernel to kill this job rather than the grader if the machine runs out of memory. A
/// failure is ignored, because the setting changes no verdict.
fn prefer_for_oom_killer() {
    let _ = fs::write("/proc/self/oom_score_adj", "1000");
}

/// Switches permanently to a job's user and group.
pub(super) fn change_user(uid: u32) -> io::Result<()> {
    let user = Uid::from_raw(uid);
    let group = Gid::from_raw(uid);

    setgroups(&[])?;
    setresgid(group, group, group)?;
    setresuid(user, user, user)?;
    Ok(())
}

/// Returns whether the supervisor or judge that started this process still runs. `original_parent`
/// is the parent's ID when this process began, which is 0 if the parent is in another PID
/// namespace.
fn is_parent_alive(
    policy: &Policy,
    original_parent: u32,
    error_pipe: Option<&OwnedFd>,
) -> io::Result<bool> {
    match (policy.stage, error_pipe) {
        // The supervisor has no ID in a PID namespace, but it is this pipe's only reader.
        (Stage::Supervised(_), Some(pipe)) if original_parent == 0 => has_reader(pipe),
        (Stage::Supervised(supervisor), _) => Ok(u32::try_from(supervisor) == Ok(parent_id())),
        _ => Ok(parent_id() == original_parent),
    }
}

fn has_reader(pipe: &OwnedFd) -> io::Result<bool> {
    // A pipe without readers reports an error, even if no events are requested.
    let mut watched = [PollFd::new(pipe.as_fd(), PollFlags::empty())];
    poll(&mut watched, PollTimeout::ZERO)?;
    Ok(watched[0].any() == Some(false))
}

/// Builds the command that runs the job's program with the job's environment. Executing the command
/// also resets the signals that the Rust runtime ignores.
fn program_command(policy: &Policy, program: &Path, args: &[OsString]) -> Command {
    let mut command = Command::new(program);
    if let Some(name) = &policy.name {
        command.arg0(name);
    }
    command.args(args).env_clear();
    command.env("HOME", &policy.dir).env("TMPDIR", &policy.dir);
    if policy.children {
        command.env("PATH", "/usr/local/bin:/usr/bin:/bin");
    }
    command.envs(policy.env.iter().map(|(name, value)| (name, value)));
    command
}
