//! Jobs with the compile profile. Shell scripts stand in for a compiler that misbehaves.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use sandbox::{Clock, Job, LayerName, Limits, Outcome, Profile, Resource, Sandbox, Termination};

use crate::support::{full, has, lacks_layer, run_at, scratch, set_mode, shell, text, without};

fn compile(out: &Path, source: &str) -> Outcome {
    let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let printed = Command::new(rustc)
        .args(["--print", "sysroot"])
        .output()
        .unwrap();
    let sysroot = PathBuf::from(text(&printed.stdout).trim())
        .canonicalize()
        .unwrap();
    // Without namespaces, the grader mirrors a private toolchain; this crate does not.
    let mut sandbox = full();
    if !has(&sandbox, "namespaces") {
        sandbox = without(&[LayerName::User]);
    }

    let mut job = Job::new(
        sysroot.join("bin/rustc"),
        out,
        Limits::compile(),
        Profile::Compile,
    );
    job.args = ["--edition=2024", "-o", "program", "-"]
        .map(Into::into)
        .to_vec();
    job.stdin = source.into();
    job.reads = vec![sysroot];
    job.env = vec![("PATH".into(), "/usr/local/bin:/usr/bin:/bin".into())];
    sandbox.run(&job).unwrap()
}

#[test]
fn a_program_is_compiled_linked_and_run_by_two_jobs() {
    let out = scratch();
    let home = scratch();
    let source = r#"fn main() { println!("{}", std::thread::spawn(|| 6 * 7).join().unwrap()); }"#;

    let compiled = compile(out.path(), source);
    assert_eq!(
        compiled.termination,
        Termination::Exited(0),
        "{}",
        text(&compiled.stderr)
    );
    assert!(compiled.cpu.as_millis() > 10);

    let outcome = run_at(home.path(), out.path().join("program"));
    assert_eq!(
        (outcome.termination, text(&outcome.stdout)),
        (Termination::Exited(0), "42\n".into())
    );
}

#[test]
fn a_compile_error_is_an_exit_status() {
    let error = compile(scratch().path(), "fn main() { missing() }");
    assert_eq!(error.termination, Termination::Exited(1));
    assert!(text(&error.stderr).contains("E0425"));
}

#[test]
fn a_compiler_that_dies_hangs_or_prints_too_much_is_reported() {
    for (script, seconds, expected) in [
        ("kill -TERM $$", 10, Termination::Signalled(15)),
        ("sleep 60", 1, Termination::TimedOut(Clock::Wall)),
        ("yes >&2", 10, Termination::Exhausted(Resource::Output)),
    ] {
        let dir = scratch();
        let mut job = shell(dir.path(), script);
        job.profile = Profile::Compile;
        job.limits.wall = Duration::from_secs(seconds);

        assert_eq!(full().run(&job).unwrap().termination, expected, "{script}");
    }
}

#[test]
fn a_compiler_cannot_include_an_unlisted_file() {
    let sandbox = without(&[LayerName::User]);
    if !has(&sandbox, "landlock") && lacks_layer(&sandbox, "namespaces") {
        return;
    }

    let out = scratch();
    let other = scratch();
    let hidden = other.path().join("hidden");
    fs::write(&hidden, "secret").unwrap();
    set_mode(&hidden, 0o644);

    let outcome = compile(
        out.path(),
        &format!("fn main() {{ include_str!({hidden:?}); }}"),
    );
    assert_eq!(outcome.termination, Termination::Exited(1));

    let stderr = text(&outcome.stderr);
    assert!(
        stderr.contains("Permission denied") || stderr.contains("No such file"),
        "{stderr}"
    );
}
