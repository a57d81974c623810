//! The compiler flags that let the runner control thread schedules, and their test.
//!
//! The flags are LLVM's, which Rust does not promise to keep. See `docs/races.md`.

use std::io;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use fs_err as fs;

use moulinette_host::cache;
use moulinette_host::toolchain::Toolchain;

/// Turns each atomic operation into a call, and changes nothing else.
pub const COMPILER_FLAGS: [&str; 4] = [
    "-Cpasses=tsan",
    "-Cllvm-args=-tsan-instrument-func-entry-exit=0",
    "-Cllvm-args=-tsan-instrument-memintrinsics=0",
    "-Cllvm-args=-tsan-instrument-memory-accesses=0",
];

/// Links the callbacks in the runner's library, and redirects blocking calls to them.
pub const LINKER_FLAG: &str = "-Clink-arg=-Wl,--undefined=MOULINETTE_HOOKS,--wrap=syscall,--wrap=sched_yield,\
    --wrap=nanosleep,--wrap=clock_nanosleep,--wrap=pthread_join,--wrap=epoll_wait";

/// Returns whether the scheduler in the workspace `runtime` finds a known race with `toolchain`.
///
/// # Errors
/// Fails if the host may be the cause, so that a passing fault does not disable race checks.
pub(super) fn is_supported(toolchain: &Toolchain, runtime: &Path) -> io::Result<bool> {
    let (out, passed) = (
        runtime.join("known-race"),
        runtime.join("known-race.passed"),
    );
    if passed.is_file() {
        return Ok(true);
    }
    fs::create_dir_all(&out)?;
    let sources = runtime.join("grader/runner/instrumentation");
    let rustc = |source: &Path| {
        let mut command = Command::new(toolchain.trusted_rustc());
        command
            .arg(source)
            .args(["--edition=2024", "--cap-lints=allow"]);
        command
    };
    let mut callbacks = rustc(&sources.join("callbacks.rs"));
    callbacks.args(["--crate-type=lib", "--emit=obj", "-O", "-Cpanic=abort"]);
    // As in the runner's build script, which gives the reason.
    callbacks.args(
        toolchain
            .host()
            .starts_with("aarch64")
            .then_some("-Ctarget-feature=-outline-atomics"),
    );
    let mut program = rustc(&sources.join("known_race.rs"));
    program
        .args(COMPILER_FLAGS)
        .args([LINKER_FLAG, "-Clink-arg=callbacks.o"]);
    let run = |mut command: Command| command.current_dir(&out).stdin(Stdio::null()).output();
    for command in [callbacks, program, Command::new(out.join("known_race"))] {
        let output = run(command)?;
        if output.status.success() {
            continue;
        }
        fs::write(
            out.join("control.rs"),
            "fn main() { std::thread::spawn(|| {}).join().unwrap() }",
        )?;
        let control = run(rustc(Path::new("control.rs")))?;
        let is_killed = std::os::unix::process::ExitStatusExt::signal(&output.status)
            == Some(nix::libc::SIGKILL);
        if is_killed
            || !control.status.success()
            || runner::os_error::is_mentioned(&describe(&output))
        {
            return Err(io::Error::other(format!(
                "cannot test the toolchain: {}",
                describe(&output)
            )));
        }
        tracing::warn!("race checks will be undecided: {}", describe(&output));
        return Ok(false);
    }
    fs::remove_dir_all(&out)?;
    cache::write_atomically(&passed, b"")?;
    Ok(true)
}

fn describe(output: &Output) -> String {
    format!(
        "{}\n{}",
        output.status,
        String::from_utf8_lossy(&output.stderr).trim()
    )
}
