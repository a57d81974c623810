//! A failure that the host may have caused is retried. It is the submission's only if it repeats
//! while a control passes. `bench faults` tests the same with real kills and shortages.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Request;
use moulinette_engine::run::result_cache::ResultCache;
use moulinette_host::scheduler::block_on;
use moulinette_model::points::Points;
use sandbox::{
    Job, Launcher, Layer, Outcome, ProcessSandbox, Profile, Sandbox, SandboxError, Termination,
};
use tempfile::TempDir;

use crate::support::{fresh_submission, grade, in_process, names, scratch};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fault {
    CompilerFails,
    CompilerIsKilled,
    LinkerIsMissing,
    LibraryIsTruncated,
    ProgramIsTruncated,
    SupervisorIsLost,
    RunnerIsKilled,
    LaunchedRunnerDoesNotStart,
    JudgeIsKilled,
}

/// Injects a fault into the first jobs that it applies to.
struct FaultySandbox {
    real: ProcessSandbox,
    fault: Fault,
    /// The number of jobs that still fail.
    left: AtomicUsize,
    /// If set, only compilers of sources with this text fail.
    only: Option<&'static str>,
}

impl FaultySandbox {
    fn strikes(&self) -> bool {
        let decrement = |left: usize| left.checked_sub(1);
        self.left
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, decrement)
            .is_ok()
    }
}

impl Sandbox for FaultySandbox {
    fn run(&self, job: &Job) -> Result<Outcome, SandboxError> {
        let mut job = job.clone();
        let source = job
            .args
            .last()
            .and_then(|path| fs::read_to_string(path).ok())
            .unwrap_or_default();
        let links = job
            .args
            .iter()
            .any(|argument| argument == "--crate-type=bin");
        match (self.fault, job.profile) {
            _ if self.only.is_some_and(|text| !source.contains(text)) => {}
            (Fault::CompilerFails, Profile::Compile) if self.strikes() => {
                job.program = "/usr/bin/false".into()
            }
            (Fault::LinkerIsMissing, Profile::Compile) if links && self.strikes() => {
                job.args.push("-Clinker=absent".into())
            }
            (Fault::SupervisorIsLost, Profile::Run) if self.strikes() => {
                let status = "signal SIGKILL".to_owned();
                return Err(SandboxError::Lost {
                    program: job.program,
                    status,
                });
            }
            (Fault::CompilerIsKilled, Profile::Compile)
            | (Fault::RunnerIsKilled, Profile::Run)
            | (Fault::JudgeIsKilled, Profile::Trusted)
                if self.strikes() =>
            {
                return Ok(Outcome::silent(Termination::Signalled(9)));
            }
            _ => {}
        }
        let outcome = self.real.run(&job)?;
        let output = match self.fault {
            Fault::LibraryIsTruncated if !links => "libex26.rlib",
            Fault::ProgramIsTruncated => "runner",
            _ => return Ok(outcome),
        };
        if let Ok(file) = fs::File::options().write(true).open(job.dir.join(output))
            && self.strikes()
        {
            file.set_len(9000).expect("the file can be shortened");
        }
        Ok(outcome)
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        let mut job = job.clone();
        if self.fault == Fault::LaunchedRunnerDoesNotStart && self.strikes() {
            job.program = "/usr/bin/false".into();
        }
        self.real.launcher(&job)
    }

    fn layers(&self) -> &[Layer] {
        self.real.layers()
    }

    fn has_loopback(&self) -> bool {
        self.real.has_loopback()
    }
}

/// Grades while `fault` strikes up to `count` times. Returns the mark or the error, and whether
/// results were cached.
fn grade_with(
    submission: &TempDir,
    fault: Fault,
    count: usize,
    only: Option<&'static str>,
) -> (Result<Option<Points>, String>, bool) {
    let real = in_process::sandbox();
    let left = AtomicUsize::new(count);
    let results = scratch();
    let sandbox = Arc::new(FaultySandbox {
        real,
        fault,
        left,
        only,
    });
    let mut grader = in_process::grader(sandbox.clone());
    grader.cache = Some(ResultCache::new(results.path(), false));
    let id = "ex26".parse().expect("a valid ID");
    let catalog = Arc::new(Catalog::read(&grader.env.course, &[id]).expect("the course is valid"));
    let request = Request {
        path: submission.path().into(),
        ..Request::default()
    };
    let mark = block_on(grader.grade(&catalog, &request)).map(|card| card.mark);
    assert!(
        sandbox.left.load(Ordering::Relaxed) < count,
        "{fault:?} never struck"
    );
    (
        mark.map_err(|error| error.to_string()),
        !names(results.path()).is_empty(),
    )
}

const FAULTS: [Fault; 9] = [
    Fault::CompilerFails,
    Fault::CompilerIsKilled,
    Fault::LinkerIsMissing,
    Fault::LibraryIsTruncated,
    Fault::ProgramIsTruncated,
    Fault::SupervisorIsLost,
    Fault::RunnerIsKilled,
    Fault::LaunchedRunnerDoesNotStart,
    Fault::JudgeIsKilled,
];

#[test]
#[ignore = "grades many times"]
fn a_single_fault_does_not_change_the_mark() {
    let submission = fresh_submission("");
    for fault in FAULTS {
        let (mark, _) = grade_with(&submission, fault, 1, None);
        assert_eq!(mark, Ok(Some(Points::FULL)), "{fault:?}");
    }
}

#[test]
#[ignore = "grades many times"]
fn a_lasting_fault_gives_no_mark_and_is_not_cached() {
    let submission = fresh_submission("");
    for fault in FAULTS {
        let (mark, is_cached) = grade_with(&submission, fault, usize::MAX, None);
        assert!(mark.is_err() && !is_cached, "{fault:?}: {mark:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_compiler_that_dies_only_for_the_submission_gives_a_mark() {
    let submission = fresh_submission("// example sentinel");
    let (mark, is_cached) = grade_with(
        &submission,
        Fault::CompilerIsKilled,
        usize::MAX,
        Some("// example sentinel"),
    );
    assert_eq!((mark, is_cached), (Ok(Some(Points::ZERO)), true));
}

#[test]
#[ignore = "repeats many checks"]
fn a_submission_that_imitates_a_host_fault_gets_its_mark() {
    let submission = fresh_submission("");
    let sources = submission.path().join("ex26/src");
    let fault = "let refusal = std::io::Error::from_raw_os_error(11); assert!(std::hint::black_box(false), \"{refusal}\");";
    for name in names(&sources) {
        let mut text = fs::read_to_string(sources.join(&name)).unwrap();
        if let Some(start) = text.find("pub fn tick(") {
            text.insert_str(start + text[start..].find('{').unwrap() + 1, fault);
            fs::write(sources.join(name), text).unwrap();
        }
    }
    let outcome = grade(&submission, "-e ex26 -f json -v").run().expect(0);
    assert!(outcome.stderr.contains("retrying a failure"));
    assert!(outcome.json()["mark"].as_f64().unwrap() <= 60.0);
}
