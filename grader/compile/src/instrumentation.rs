//! The compiler flags that let the runner control thread schedules, and their test.
//!
//! The flags are LLVM's, which Rust does not promise to keep. See `docs/checks.md`.

use std::io;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use fs_err as fs;
use nix::libc::SIGKILL;

use moulinette_host::cache;
use moulinette_host::toolchain::Toolchain;

/// The compiler flags that turn each atomic operation into a call of the runner, and change nothing
/// else.
pub const COMPILER_FLAGS: [&str; 4] = [
    "-Cpasses=tsan",
    "-Cllvm-args=-tsan-instrument-func-entry-exit=0",
    "-Cllvm-args=-tsan-instrument-memintrinsics=0",
    "-Cllvm-args=-tsan-instrument-memory-accesses=0",
];

/// The flag that links the callbacks in the runner's library, and redirects blocking system calls
/// to those callbacks.
pub const LINKER_FLAG: &str = "-Clink-arg=-Wl,--undefined=MOULINETTE_HOOKS,--wrap=syscall,--wrap=sched_yield,\
    --wrap=nanosleep,--wrap=clock_nanosleep,--wrap=pthread_join,--wrap=epoll_wait";

/// A failure of the host that leaves open whether the toolchain supports the compiler flags for
/// controlling thread schedules.
#[derive(Debug, thiserror::Error)]
pub enum ToolchainTestError {
    /// A file could not be written, or a program could not be started.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// A command of the toolchain's test failed with this output, and the host may be to blame.
    #[error("cannot test the toolchain: {}", describe(.0))]
    Disturbed(Output),
}

/// Returns whether `toolchain` supports the compiler flags that let the runner control thread
/// schedules. To find out, builds and runs a program with a known race, which the runner's thread
/// scheduler must find.
///
/// `runtime` is the folder of the kit's workspace with the runner's sources. A success is
/// remembered in a stamp file there.
///
/// # Errors
/// Fails if the host may be the cause, so that a temporary fault does not disable race checks.
pub(super) fn is_supported(
    toolchain: &Toolchain,
    runtime: &Path,
) -> Result<bool, ToolchainTestError> {
    let stamp = runtime.join("known-race.passed");
    if stamp.is_file() {
        return Ok(true);
    }

    let out = runtime.join("known-race");
    fs::create_dir_all(&out)?;
    for step in known_race_steps(toolchain, runtime, &out) {
        let output = run_in(&out, step)?;
        if output.status.success() {
            continue;
        }
        if may_be_host_fault(&output, toolchain, &out)? {
            return Err(ToolchainTestError::Disturbed(output));
        }
        tracing::warn!("race checks will be undecided: {}", describe(&output));
        return Ok(false);
    }

    fs::remove_dir_all(&out)?;
    cache::write_atomically(&stamp, b"")?;
    Ok(true)
}

/// Returns the three commands that test the toolchain: compile the callbacks that instrumented code
/// calls, compile a program with a known race, and run that program. The sources are in the
/// workspace `runtime`. All commands must be started in the folder `out`.
fn known_race_steps(toolchain: &Toolchain, runtime: &Path, out: &Path) -> [Command; 3] {
    let sources = runtime.join("grader/runner/instrumentation");

    let mut callbacks = rustc(toolchain, &sources.join("callbacks.rs"));
    callbacks.args(["--crate-type=lib", "--emit=obj", "-O", "-Cpanic=abort"]);
    // As in the runner's build script, which gives the reason.
    if toolchain.host().starts_with("aarch64") {
        callbacks.arg("-Ctarget-feature=-outline-atomics");
    }

    let mut program = rustc(toolchain, &sources.join("known_race.rs"));
    program.args(COMPILER_FLAGS);
    program.args([LINKER_FLAG, "-Clink-arg=callbacks.o"]);

    [callbacks, program, Command::new(out.join("known_race"))]
}

/// Returns whether the host may have caused the failure of a command with the output `failed`: the
/// command was killed or met a system error, or the host cannot compile even an ordinary program in
/// the folder `out`.
fn may_be_host_fault(failed: &Output, toolchain: &Toolchain, out: &Path) -> io::Result<bool> {
    let ordinary = "fn main() { std::thread::spawn(|| {}).join().unwrap() }";
    fs::write(out.join("control.rs"), ordinary)?;
    let control = run_in(out, rustc(toolchain, Path::new("control.rs")))?;

    let is_killed = failed.status.signal() == Some(SIGKILL);
    let has_system_error = runner::os_error::is_mentioned(&describe(failed));
    Ok(is_killed || has_system_error || !control.status.success())
}

fn rustc(toolchain: &Toolchain, source: &Path) -> Command {
    let mut command = Command::new(toolchain.trusted_rustc());
    command.arg(source);
    command.args(["--edition=2024", "--cap-lints=allow"]);
    command
}

fn run_in(directory: &Path, mut command: Command) -> io::Result<Output> {
    command.current_dir(directory).stdin(Stdio::null()).output()
}

fn describe(output: &Output) -> String {
    let stderr = String::from_utf8_lossy(&output.stderr);
    format!("{}\n{}", output.status, stderr.trim())
}
