//! A fault of the host never becomes a mark, and never stays in the result cache.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use moulinette::course::catalog::Catalog;
use moulinette::grade::{GradeError, Request};
use moulinette::host::cache::{read_checked, write_checked};
use moulinette::host::scheduler::block_on;
use moulinette::run::RunError;
use moulinette::run::result_cache::ResultCache;
use sandbox::{Job, Launcher, Layer, ProcessSandbox, Profile, Sandbox, SandboxError};
use tempfile::TempDir;

use crate::in_process;
use crate::support::{Outcome, PROGRAM, cache, copy, finish, moulinette, names, repository, scratch};

/// Returns a command that starts the program from a shell, after running `setup` there.
pub fn after_shell(setup: &str, cache: &Path) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", &format!("{setup} && exec \"$0\" \"$@\""), PROGRAM]);
    command
        .env("MOULINETTE_CACHE", cache)
        .env_remove("RUSTC")
        .current_dir("/");
    command
}

/// Returns a submission that is not cached yet: the reference of ex26 followed by `extra`.
pub fn fresh_submission(extra: &str) -> TempDir {
    moulinette(["kit", "build", "ex26"]).expect(0);
    let directory = scratch();
    copy(
        &repository().join("reference/ex26/src"),
        &directory.path().join("ex26/src"),
    );
    let entry = directory.path().join("ex26/src/lib.rs");
    let text = fs::read_to_string(&entry).expect("the reference has an entry file");
    fs::write(&entry, format!("{text}{extra}\n// {}\n", entry.display())).expect("the copy is writable");
    directory
}

/// Grades ex26 of `submission` after the shell command `setup`, with JSON output.
pub fn grade(setup: &str, submission: &TempDir, options: &[&str]) -> Outcome {
    let mut command = after_shell(setup, cache());
    command
        .args(["grade", "-e", "ex26", "-f", "json"])
        .arg(submission.path())
        .args(options);
    finish(command)
}

#[test]
fn a_strict_umask_does_not_change_the_mark() {
    assert_eq!(
        grade("umask 077", &fresh_submission(""), &[]).expect(0).json()["mark"],
        100.0
    );
}

#[test]
fn a_file_size_limit_of_the_host_gives_status_70_and_is_not_cached() {
    let submission = fresh_submission("");
    assert_eq!(grade("ulimit -f 200", &submission, &[]).expect(70).stdout, "");
    assert_eq!(grade("true", &submission, &[]).expect(0).json()["mark"], 100.0);
}

#[test]
fn the_control_runs_only_for_errors_that_the_host_could_cause() {
    for (extra, controlled) in [("const WRONG: u8 = ();", false), ("extern crate absent;", true)] {
        let card = grade("true", &fresh_submission(extra), &[]).expect(0).json();
        assert_eq!(card["mark"], 0.0);
        assert_eq!(
            card["timing"]["stages_ms"].get("control").is_some(),
            controlled,
            "{extra}"
        );
    }
}

#[test]
fn no_cache_replaces_the_stored_result() {
    let marker = format!("example error {}", std::process::id());
    let submission = fresh_submission(&format!("compile_error!({marker:?});"));
    let is_stale = |options| {
        grade("true", &submission, options)
            .expect(0)
            .stdout
            .contains("stale result")
    };
    assert!(!is_stale(&[]));
    for entry in walkdir::WalkDir::new(cache().join("results")).into_iter().flatten() {
        if let Some(text) = read_checked(entry.path()).filter(|text| text.contains(&marker)) {
            write_checked(entry.path(), &text.replace(&marker, "stale result")).unwrap();
        }
    }
    assert_eq!(
        [is_stale(&[]), is_stale(&["--no-cache"]), is_stale(&[])],
        [true, false, false]
    );
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fault {
    CompilerFails,
    LinkerIsMissing,
    RunnerDoesNotStart,
    LaunchedRunnerDoesNotStart,
}

struct FaultySandbox(ProcessSandbox, Fault);

impl Sandbox for FaultySandbox {
    fn run(&self, job: &Job) -> Result<sandbox::Outcome, SandboxError> {
        let mut job = job.clone();
        match (self.1, job.profile) {
            (Fault::CompilerFails, Profile::Compile) | (Fault::RunnerDoesNotStart, Profile::Run) => {
                job.program = "/usr/bin/false".into()
            }
            (Fault::LinkerIsMissing, Profile::Compile) => job.args.push("-Clinker=absent".into()),
            _ => {}
        }
        self.0.run(&job)
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        let mut job = job.clone();
        if self.1 == Fault::LaunchedRunnerDoesNotStart {
            job.program = "/usr/bin/false".into();
        }
        self.0.launcher(&job)
    }

    fn layers(&self) -> &[Layer] {
        self.0.layers()
    }

    fn has_loopback(&self) -> bool {
        self.0.has_loopback()
    }
}

#[test]
fn a_broken_compiler_linker_or_loader_gives_no_mark_and_is_not_cached() {
    let (submission, results) = (fresh_submission(""), scratch());
    let request = Request {
        path: submission.path().into(),
        ..Request::default()
    };
    for fault in [
        Fault::CompilerFails,
        Fault::LinkerIsMissing,
        Fault::RunnerDoesNotStart,
        Fault::LaunchedRunnerDoesNotStart,
    ] {
        let mut grader = in_process::grader(Arc::new(FaultySandbox(in_process::sandbox(), fault)));
        grader.cache = Some(ResultCache::new(results.path(), false));
        let catalog = Arc::new(Catalog::read(&grader.env.course, &["ex26".parse().unwrap()]).unwrap());
        let result = block_on(grader.grade(&catalog, &request)).map(|card| card.mark);
        // A judge detects by itself that its runner did not start.
        match (&result, fault == Fault::LaunchedRunnerDoesNotStart) {
            (Err(GradeError::Run(RunError::Control { .. })), false)
            | (Err(GradeError::Run(RunError::Judge(_))), true) => {}
            _ => panic!("{fault:?}: {result:?}"),
        }
        assert!(names(results.path()).is_empty(), "{fault:?}");
    }
}
