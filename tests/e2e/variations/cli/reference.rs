//! A reference that does not pass its own public tests gives no marks.

use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::SeqCst;

use moulinette_course::catalog::Catalog;
use moulinette_host::scheduler::block_on;
use sandbox::{Job, Launcher, Layer, ProcessSandbox, Profile, Sandbox, SandboxError};
use tempfile::TempDir;

use crate::support::{copy, in_process, run, scratch};

const FAILING: &str = "spec/test_order_is_kept";

/// Writes a new course, a correct submission in `class/example`, and then edits a course file.
fn course_with(file: &str, from: &str, to: &str) -> TempDir {
    let place = scratch();
    let root = place.path();
    run(root, "new course course --exercise unique").expect(0);
    copy(&root.join("course/reference"), &root.join("class/example"));
    let path = root.join("course").join(file);
    let text = fs::read_to_string(&path).expect("the course has the file");
    assert!(text.contains(from), "{text}");
    fs::write(path, text.replace(from, to)).expect("the file is writable");
    place
}

#[test]
fn a_failing_reference_stops_every_command_but_verify() {
    let place = course_with(
        "reference/unique/src/lib.rs",
        ".copied()",
        ".copied().filter(|value| *value != 2)",
    );
    let root = place.path();
    let run = |arguments: &str| run(root, &format!("{arguments} --course course"));
    // This also fills the result cache, which must not bypass the check.
    let report = run("verify").expect(1).stdout;
    assert!(
        report.contains("the reference must pass everything"),
        "{report}"
    );
    copy(&root.join("course/reference"), &root.join("same"));
    for command in [
        "grade class/example",
        "grade same",
        "watch class/example",
        "cohort class --output marks",
        "handout handout",
        "kit build",
    ] {
        let outcome = run(command).expect(3);
        assert!(
            outcome.stderr.contains(FAILING),
            "{command}: {}",
            outcome.stderr
        );
        assert!(
            !outcome.stdout.contains("/ 100"),
            "{command}: {}",
            outcome.stdout
        );
    }
    assert!(!root.join("handout/bin").exists());

    let path = root.join("course/rubrics/unique.toml");
    let rubric = fs::read_to_string(&path).unwrap();
    fs::write(&path, format!("{rubric}[void]\n'{FAILING}' = 'Wrong'\n")).unwrap();
    run("grade class/example").expect(0);
    fs::write(&path, rubric).unwrap();
    run("grade class/example").expect(3);
}

#[test]
fn a_test_that_does_not_compile_with_the_reference_is_named() {
    let place = course_with(
        "exercises/unique/spec.rs",
        "unique(&[3, 1, 2])",
        "unique::sorted(&[3, 1, 2])",
    );
    for command in ["grade class/example", "kit build"] {
        let errors = run(place.path(), &format!("{command} --course course"))
            .expect(3)
            .stderr;
        assert!(
            errors.contains(FAILING) && !errors.contains("test_repeats"),
            "{errors}"
        );
    }
}

#[test]
fn a_passing_reference_is_checked_once() {
    let place = course_with("reference/unique/src/lib.rs", "seen", "known");
    run(place.path(), "kit build --course course").expect(0);
    let runs = |arguments| {
        let log = run(place.path(), &format!("{arguments} --course course -v")).expect(0);
        log.stderr
            .lines()
            .filter(|line| line.contains("test_order_is_kept"))
            .count()
    };
    assert_eq!(runs("kit build"), 0);
    assert_eq!(runs("grade class/example --no-cache --seed 9"), 1);
}

#[test]
fn a_reference_that_the_host_cannot_run_is_only_compiled() {
    let network = "crates = []\nnetwork = 'loopback'";
    let place = course_with("exercises/unique/exercise.toml", "crates = []", network);
    let build = run(
        place.path(),
        "kit build --course course --sandbox-without namespaces",
    )
    .expect(0);
    assert!(
        build.stderr.contains("compiled but not tested"),
        "{}",
        build.stderr
    );
}

/// Replaces the next runners, and control programs, by a program that fails.
struct FailingRunners(ProcessSandbox, AtomicU32);

impl Sandbox for FailingRunners {
    fn run(&self, job: &Job) -> Result<sandbox::Outcome, SandboxError> {
        let mut job = job.clone();
        let is_runner = job.profile == Profile::Run;
        if is_runner
            && self
                .1
                .fetch_update(SeqCst, SeqCst, |left| left.checked_sub(1))
                .is_ok()
        {
            job.program = "/usr/bin/false".into();
        }
        self.0.run(&job)
    }

    fn launcher(&self, job: &Job) -> Result<Launcher, SandboxError> {
        self.0.launcher(job)
    }

    fn layers(&self) -> &[Layer] {
        self.0.layers()
    }

    fn has_loopback(&self) -> bool {
        self.0.has_loopback()
    }
}

#[test]
#[ignore = "slow"]
fn a_host_fault_is_neither_blamed_on_the_reference_nor_remembered() {
    let sandbox = Arc::new(FailingRunners(
        in_process::sandbox(),
        AtomicU32::new(u32::MAX),
    ));
    let grader = in_process::grader(sandbox.clone());
    let catalog = Catalog::read(&grader.env.course, &["ex00".parse().unwrap()]).unwrap();
    let mut package = catalog.packages.into_values().next().unwrap();
    // No earlier check has this key.
    package.key = format!("{:016x}", RandomState::new().hash_one(0));
    let error = block_on(grader.check_reference(&package))
        .unwrap_err()
        .to_string();
    assert!(error.contains("also fails on this host"), "{error}");
    sandbox.1.store(1, SeqCst);
    block_on(grader.check_reference(&package)).unwrap();
    assert_eq!(sandbox.1.load(SeqCst), 0, "the check ran again");
}
