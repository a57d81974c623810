//! The sandbox child: the helper process that is started with the arguments `__sandbox POLICY
//! PROGRAM ARGS...`. `POLICY` holds the child's instructions as JSON.
//!
//! ```text
//! grader ── supervise ── enter, then the program in the same process        (Sandbox::run)
//! judge  ─────────────── enter, then the program in the same process        (Sandbox::launcher)
//! ```
//!
//! *Enter* drops privileges and then executes the program. *Supervise* forks for *enter*, enforces
//! the time limits and kills any remaining processes. The supervisor is a separate, single-threaded
//! process for four reasons:
//!
//! - It adopts the job's orphans, so it can find and reap all of them.
//! - The resource usage of its children is exactly that of the job.
//! - It sees the grader's death as end of file, and cleans up even after a SIGKILL.
//! - The parent-death signal fires when the spawning *thread* ends, so that thread must live as
//!   long as the job.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::process::ExitCode;

use self::error::INTERNAL_ERROR;
use super::protocol::{ARGUMENT, Policy, Stage};

mod descriptors;
mod enter;
mod error;
mod init;
mod kill;
mod landlock;
mod namespaces;
mod oom;
mod probe;
mod rlimits;
mod seccomp;
mod sigchld;
mod supervise;
mod sys;
mod tree;
mod usage;
mod view;
mod wall_clock;

/// Acts as the sandbox child, the helper process that confines or supervises a job, if this process
/// was started as such a child. Returns the child's exit status, or `None` for any other process.
///
/// Call this first in `main`, before any thread is started or any file is opened.
pub fn run_if_child() -> Option<ExitCode> {
    let mut arguments = std::env::args_os().skip(1);
    if arguments.next()? != ARGUMENT {
        return None;
    }
    Some(main(arguments))
}

/// Runs the sandbox child. `arguments` are the arguments after `__sandbox`: the child's
/// instructions as JSON (a `Policy`), which name its role, followed by the job's command line.
fn main(mut arguments: impl Iterator<Item = OsString>) -> ExitCode {
    let Some(policy) = arguments.next().and_then(parse_policy) else {
        eprintln!("moulinette: `{ARGUMENT}` is used by moulinette itself; see `moulinette --help`");
        return ExitCode::from(2);
    };
    let command: Vec<OsString> = arguments.collect();

    match policy.stage {
        Stage::Supervise => supervise::main(policy, &command),
        Stage::Supervised(_) | Stage::Launched => enter::main(&policy, &command).into(),
        Stage::Probe => probe::main(&policy).into(),
        Stage::Init => init::main(),
        Stage::Cleanup => clean_up(&policy),
    }
}

fn parse_policy(argument: OsString) -> Option<Policy> {
    serde_json::from_slice(argument.as_bytes()).ok()
}

/// Kills every process of the control group and of the user that `policy` names.
fn clean_up(policy: &Policy) -> ExitCode {
    if let Some(group) = &policy.group {
        group.kill();
    }

    let Some(uid) = policy.uid else {
        return ExitCode::SUCCESS;
    };
    match kill::kill_by_uid(uid) {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::from(INTERNAL_ERROR),
    }
}
