//! What runs in `moulinette __sandbox <policy> <program> <arguments>`: the steps between a trusted process and an untrusted one.
//!
//! ```text
//! grader ── supervise ── enter, then the program in the same process        (Sandbox::run)
//! judge  ─────────────── enter, then the program in the same process        (Sandbox::launcher)
//! ```
//!
//! *Enter* gives up everything that the program must not have, then becomes the program. *Supervise* starts *enter*, watches the
//! clocks, and ends whatever the program left behind; it lives exactly as long as the job. It is a process of its own, with one
//! thread, for four reasons: orphans of the job become its children, so it can find and reap every one of them; its children's
//! resource usage is exactly the job's; the death of the grader reaches it as the end of a stream, so even a grader that is
//! killed leaves nothing behind; and the program is tied to its liveness_pipe by the parent-death signal, which fires when the *thread*
//! that started a process ends, so a thread that cannot end early must be the one that does it.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::process::ExitCode;

use super::protocol::{ARGUMENT, Policy, Stage};

mod descriptors;
mod enter;
mod init;
mod kill;
mod landlock;
mod namespaces;
mod probe;
mod seccomp;
mod supervise;
mod tree;
mod view;

/// Acts as the sandbox child if this process was started as one, and returns its exit status.
///
/// Call this first in `main`, before any thread is started or any file is opened.
pub fn run_if_child() -> Option<ExitCode> {
    let mut arguments = std::env::args_os().skip(1);
    (arguments.next()? == ARGUMENT).then(|| main(arguments))
}

/// Runs a step of the child; `arguments` are those after `__sandbox`. Returns only if there is nothing to become.
fn main(mut arguments: impl Iterator<Item = OsString>) -> ExitCode {
    let Some(Ok(policy)) = arguments
        .next()
        .map(|text| serde_json::from_slice::<Policy>(text.as_bytes()))
    else {
        eprintln!("moulinette: `{ARGUMENT}` is used by moulinette itself; see `moulinette --help`");
        return ExitCode::from(2);
    };
    let command: Vec<OsString> = arguments.collect();
    match policy.stage {
        Stage::Supervise => supervise::main(policy, &command),
        Stage::Supervised(_) | Stage::Launched => enter::main(&policy, &command),
        Stage::Probe => probe::main(&policy),
        Stage::ProbeInside => probe::inside(&policy),
        Stage::Init => init::main(),
        Stage::Cleanup => {
            if let Some(group) = &policy.group {
                group.kill();
            }
            match policy.uid.map(kill::kill_by_uid) {
                None | Some(Ok(())) => ExitCode::SUCCESS,
                Some(Err(_)) => ExitCode::from(70),
            }
        }
    }
}
