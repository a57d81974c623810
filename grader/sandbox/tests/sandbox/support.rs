//! Shared test helpers.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use sandbox::{
    Job, LayerName, LayerState, Limits, Outcome, ProcessSandbox, Profile, Sandbox, SandboxMode,
};

pub const CHILD: &str = env!("CARGO_BIN_EXE_sandbox-test-child");

/// Returns a sandbox with only supervision, limits and users, in which shell scripts can fork.
pub fn sandbox() -> ProcessSandbox {
    use LayerName::{Cgroup, Landlock, Namespaces, Seccomp};
    without(&[Namespaces, Landlock, Seccomp, Cgroup])
}

/// Every layer that this host has.
pub fn full() -> ProcessSandbox {
    ProcessSandbox::new(CHILD.into(), SandboxMode::Auto).unwrap()
}

/// Returns a sandbox with `layers` disabled.
pub fn without(layers: &[LayerName]) -> ProcessSandbox {
    let without = layers.iter().copied().collect();
    ProcessSandbox::without(CHILD.into(), SandboxMode::Auto, &without).unwrap()
}

pub fn has(sandbox: &ProcessSandbox, layer: &str) -> bool {
    let mut layers = sandbox.layers().iter();
    layers.any(|other| other.name == layer && other.state == LayerState::Active)
}

/// Returns whether a test that needs `layer` must be skipped.
#[track_caller]
pub fn lacks_layer(sandbox: &ProcessSandbox, layer: &str) -> bool {
    sandbox::testing::lacks(layer, has(sandbox, layer))
}

pub fn has_users() -> bool {
    has(&sandbox(), "user")
}

pub fn limits() -> Limits {
    Limits {
        cpu: Duration::from_secs(2),
        wall: Duration::from_secs(10),
        memory: 256 << 20,
        stacks: 0,
        output: 64 << 10,
        disk: 1 << 20,
        tasks: 16,
    }
}

/// A scratch directory that a job's user can reach.
pub fn scratch() -> tempfile::TempDir {
    let dir = tempfile::Builder::new()
        .prefix("sandbox-test-")
        .tempdir_in("/tmp")
        .unwrap();
    set_mode(dir.path(), 0o755);
    dir
}

/// Sets permissions, so that tests do not depend on the umask.
pub fn set_mode(path: &Path, mode: u32) {
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).unwrap();
}

pub fn shell(dir: &Path, script: &str) -> Job {
    let mut job = Job::new("/bin/sh", dir, limits(), Profile::Run);
    job.args = vec!["-c".into(), script.into()];
    job.env = vec![("PATH".into(), "/usr/bin:/bin".into())];
    job
}

pub fn run(script: &str) -> Outcome {
    let dir = scratch();
    sandbox().run(&shell(dir.path(), script)).unwrap()
}

/// Runs a program without arguments.
pub fn run_at(dir: &Path, program: PathBuf) -> Outcome {
    sandbox()
        .run(&Job::new(program, dir, limits(), Profile::Run))
        .unwrap()
}

/// Polls `condition`, and returns whether it became true within `time`.
pub fn within(time: Duration, condition: impl Fn() -> bool) -> bool {
    let deadline = Instant::now() + time;
    while !condition() {
        if Instant::now() > deadline {
            return false;
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    true
}

pub fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Returns an argument for `sleep` that identifies this test's processes. `test` is a number that
/// no other test uses. The sleep outlasts the test even on a loaded host.
pub fn unique_duration(test: u32) -> String {
    format!("{}.{:08}", 600 + test, std::process::id())
}

/// Counts the processes that run `sleep` with this argument.
pub fn sleepers(duration: &str) -> usize {
    let command = format!("sleep\0{duration}\0");
    process_ids()
        .filter(|pid| {
            fs::read(format!("/proc/{pid}/cmdline")).is_ok_and(|line| line == command.as_bytes())
        })
        .count()
}

fn process_ids() -> impl Iterator<Item = i32> {
    let entries = fs::read_dir("/proc").unwrap();
    entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok())
}

/// Returns the processes whose command line contains `text`, including sandbox children.
pub fn processes_with(text: &str) -> Vec<(i32, String)> {
    let own = i32::try_from(std::process::id()).unwrap();

    let mut matching = Vec::new();
    for pid in process_ids().filter(|pid| *pid != own) {
        let Ok(bytes) = fs::read(format!("/proc/{pid}/cmdline")) else {
            continue;
        };
        let line = String::from_utf8_lossy(&bytes).replace('\0', " ");
        if line.contains(text) {
            matching.push((pid, line));
        }
    }
    matching
}

/// Compiles a small program that a job's user can execute.
pub fn program(dir: &Path, source: &str) -> PathBuf {
    let file = dir.join("program.rs");
    let binary = dir.join("program");
    fs::write(&file, source).unwrap();
    let status =
        std::process::Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()))
            .arg("--edition=2024")
            .arg("-o")
            .arg(&binary)
            .arg(&file)
            .status();
    assert!(status.unwrap().success());
    set_mode(&binary, 0o755);
    binary
}
