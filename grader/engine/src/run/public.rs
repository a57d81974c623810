//! Runs public checks, one libtest process each.
//!
//! The result comes from the [`harness`] inside the process. It counts only if it has the token
//! that the process received at startup, and the exit status agrees with it. A [`case`] runs
//! the submission's own program instead, under the same limits.

use std::cell::Cell;
use std::ffi::OsString;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Instant;

use judge::disk::{DiskLimit, Meter};
use judge::monitor::{Monitor, POLL_INTERVAL};
use judge::{Cost, Hang, Hangs, Timeouts};
use sandbox::{Job, Profile, Watchdog};

use super::check_run::{CheckRun, Conditions};
use super::checks::{record, timeouts};
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::rustc::{TestProgram, test_files};
use moulinette_compile::suite::Tests;
use moulinette_compile::{harness, prebuilt, reference, units};
use moulinette_course::cases::Case;
use moulinette_course::suite::Test;
use moulinette_host::advice;
use moulinette_host::workdir::Workdir;
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::repetition::RepetitionCause;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

mod case;
mod comparison;
mod execution;
mod printed;
mod uncompiled;

use execution::DiskUse;
pub use execution::Execution;
pub use uncompiled::charge_uncompiled;

/// The watchdog enforces the time limits. The sandbox's wall clock is relaxed by this factor, and
/// serves only as a backstop.
const WALL_FACTOR: u32 = 12;

/// Replaces the message of a secret test, which could quote its source.
const WITHHELD: &str = "this test is secret, so its message is not shown";

/// Part of the message of a test that did not pass after it was refused a thread.
pub const THREAD_REFUSED: &str = "a thread could not be started";

/// Runs the public checks of one submission, in folders of its own.
pub(super) struct Testing<'a> {
    pub context: &'a Context,
    pub tests: &'a Tests,
    pub options: &'a RunOptions,
    /// The parent of the folders that tests run in.
    pub workdir: &'a Workdir,
    /// Whether a missing program of the reference may be built, which can wait for another job.
    pub may_build: bool,
    /// The hangs that are in doubt. They shorten the limits too, but not those of a repetition.
    pub suspected: Cell<Hangs>,
}

/// The result of looking for the test of a check.
enum Lookup<'a> {
    /// The test can be run.
    Runnable(&'a Test, Runnable<'a>),
    /// The verdict is known without running anything.
    Settled(Box<CheckRun>),
}

/// The program that a test runs.
#[derive(Clone, Copy)]
enum Runnable<'a> {
    /// The test was compiled into this program.
    Libtest(&'a TestProgram),
    /// The test is this case, and runs the submission's program at this path.
    Case(&'a Case, &'a Path),
}

impl Testing<'_> {
    /// Runs one public check and updates `hangs` if it times out.
    ///
    /// Once `hangs` has recorded a hang, the time limits are reduced according to the time that the
    /// reference solution needs for the same test. If that time is unknown, the full limits apply.
    ///
    /// # Errors
    ///
    /// Fails if the sandbox cannot run the process.
    pub fn run(&self, id: &CheckId, hangs: &mut Hangs) -> Result<CheckRun, RunError> {
        let (test, program) = match self.find(id) {
            Lookup::Runnable(test, program) => (test, program),
            Lookup::Settled(check_run) => return Ok(*check_run),
        };

        // After a hang, the limits depend on the time that the reference needs for this test.
        let full_limits = self.full_timeouts();
        let assumed = hangs.union(self.suspected.get());
        let mut reference_time = None;
        if assumed.any() {
            reference_time = self.reference_cost(test, full_limits)?;
        }
        let limits = match reference_time {
            Some(time) => assumed.timeouts(full_limits, time),
            None => full_limits,
        };

        let (execution, mut check_run) = self.run_once(test, program, limits)?;

        // A deadlock is found without waiting, so it is no reason to shorten later limits.
        let Some(hang @ (Hang::Busy | Hang::Idle)) = execution.hang else {
            return Ok(check_run);
        };
        // A timeout is no more certain than the hang that shortened its limits.
        if assumed != *hangs {
            check_run.doubt.get_or_insert(RepetitionCause::Unknown);
        }

        // The reference's time is needed to tell an endless loop from a test that is just slow.
        if reference_time.is_none() {
            reference_time = self.reference_cost(test, full_limits)?;
        }
        match (reference_time, check_run.doubt) {
            (Some(time), None) => hangs.record(hang, full_limits, time),
            (Some(time), Some(RepetitionCause::Unknown)) => {
                let mut suspected = self.suspected.get();
                suspected.record(hang, full_limits, time);
                self.suspected.set(suspected);
            }
            _ => {}
        }
        Ok(check_run)
    }

    /// Runs one public check with the full limits, and also returns what it printed.
    pub(crate) fn run_with_output(&self, id: &CheckId) -> Result<(CheckRun, String), RunError> {
        let (test, program) = match self.find(id) {
            Lookup::Runnable(test, program) => (test, program),
            Lookup::Settled(check_run) => return Ok((*check_run, String::new())),
        };

        let (execution, check_run) = self.run_once(test, program, self.full_timeouts())?;
        let output = match program {
            _ if test.is_secret => String::new(),
            Runnable::Libtest(_) => execution.printed(),
            Runnable::Case(..) => case::printed(&execution.outcome),
        };
        Ok((check_run, output))
    }

    fn run_once(
        &self,
        test: &Test,
        runnable: Runnable<'_>,
        limits: Timeouts,
    ) -> Result<(Execution, CheckRun), RunError> {
        let (execution, record) = match runnable {
            Runnable::Libtest(program) => {
                let execution = self.execute(test, program, limits)?;
                let record = self.record_test(test, program, &execution);
                (execution, record)
            }
            Runnable::Case(case, program) => {
                let execution = self.execute_case(case, program, limits)?;
                let record = self.record_case(test, case, &execution);
                (execution, record)
            }
        };

        let check_run = self.classify(test, record, &execution);
        Ok((execution, check_run))
    }

    /// Returns the copies of the package that a test can read: the one that it runs in, and the one
    /// that it was compiled in.
    pub(super) fn readable_copies(&self, id: &CheckId) -> Result<Vec<PathBuf>, RunError> {
        match self.find(id) {
            Lookup::Runnable(test, Runnable::Libtest(program)) => {
                Ok(vec![self.folder("run", test)?, program.root.clone()])
            }
            Lookup::Runnable(_, Runnable::Case(..)) | Lookup::Settled(_) => Ok(Vec::new()),
        }
    }

    fn full_timeouts(&self) -> Timeouts {
        timeouts(&self.context.package.exercise.limits.limits())
    }

    /// Returns the test of a check and its program, or the result if there is nothing to run.
    fn find(&self, id: &CheckId) -> Lookup<'_> {
        let suite = &self.context.package.suite;
        let test = suite.test(id).expect("every public check has a test");
        if let Some(case) = suite.cases.get(id) {
            return self.find_program(test, case);
        }
        // Only `spec/compiles` has no program, and the submission did compile.
        let Some(index) = test.program else {
            return self.settled(test, Verdict::Passed, "");
        };

        let program = match &self.tests.programs[&index] {
            Ok(program) => program,
            Err(error) => return self.settled(test, Verdict::NotCompiled, &error.to_string()),
        };
        match program.missing(&test.name) {
            Some(reason) => self.settled(test, Verdict::NotCompiled, &reason),
            None => Lookup::Runnable(test, Runnable::Libtest(program)),
        }
    }

    /// Returns the result of a test that is not run.
    fn settled(&self, test: &Test, verdict: Verdict, detail: &str) -> Lookup<'_> {
        let cleaned = units::clean(detail, &harness::alias(self.tests.admitted.sources()));
        let shown = if test.is_secret { WITHHELD } else { &cleaned };
        Lookup::Settled(Box::new(CheckRun::settled(record(
            test.id.clone(),
            verdict,
            shown,
        ))))
    }

    /// Returns the result of a finished cargo test, with a message that is fit for the student.
    fn record_test(
        &self,
        test: &Test,
        program: &TestProgram,
        execution: &Execution,
    ) -> CheckRecord {
        let mut record = execution.record(test.id.clone());
        record.detail = self.without_temporary_names(&record.detail, &program.root);

        // After a timeout or a crash, the amount of output would vary from run to run.
        if record.verdict == Verdict::Failed && !test.is_secret {
            let output = self.without_temporary_names(&execution.printed(), &program.root);
            record.printed = printed::excerpt(&output);
        }
        record
    }

    /// Completes the `record` of a finished process, and withholds the details of a secret test.
    ///
    /// The run is in doubt if the host may have caused its failure, so that it is repeated.
    fn classify(&self, test: &Test, mut record: CheckRecord, execution: &Execution) -> CheckRun {
        let limits = &self.context.package.exercise.limits;

        // Explain the exercise's limits, because the system's error does not mention them and the
        // same test passes under cargo.
        if record.verdict != Verdict::Passed && execution.was_refused_a_thread() {
            // The other threads wait for the missing one, which is no deadlock of the student's.
            if execution.hang.is_some() {
                record.detail = "the test did not finish".to_owned();
            }
            record.detail += &format!(
                "\n{THREAD_REFUSED}: this exercise allows {} threads at once, and {} MiB of memory including their stacks",
                limits.threads, limits.memory_mib
            );
        }

        let conditions = Conditions::of(&self.context.package.exercise, self.context.sandbox());
        let mut check_run = CheckRun::new(record, &execution.outcome, conditions);
        match execution.disk {
            DiskUse::Within => {}
            // The grader has counted these files itself.
            DiskUse::Exceeded(_) => check_run.doubt = None,
            DiskUse::HostFull if check_run.has_failed() => {
                check_run.doubt = Some(RepetitionCause::FullDisk);
            }
            DiskUse::HostFull => {}
        }
        // The test's own `#[timeout]` may have expired only because the host is busy. A thread
        // may have been refused by the host, and not for the exercise's limit.
        let has_lacked_thread = check_run.has_failed() && execution.was_refused_a_thread();
        if execution.is_overdue() || has_lacked_thread {
            check_run.doubt.get_or_insert(RepetitionCause::Unknown);
        }

        // A secret test's message could quote its source. It is replaced last, because
        // `CheckRun::new` needs the real message to decide whether the run is in doubt.
        if test.is_secret && check_run.record.verdict != Verdict::Passed {
            check_run.record.printed.clear();
            check_run.record.transcript = None;

            // Cargo cannot tell the instructor why the reference fails a case.
            let is_case_of_reference = test.id.kind() == CheckKind::Case
                && reference::is_reference(self.context, &self.tests.admitted);
            if !is_case_of_reference {
                check_run.record.detail = WITHHELD.to_owned();
            }
        }
        check_run
    }

    /// Removes the names of the harness and the working directories, which change with every
    /// submission or grading. `root` is the copy of the package that the program was compiled in.
    fn without_temporary_names(&self, message: &str, root: &Path) -> String {
        let alias = harness::alias(self.tests.admitted.sources());
        let mut cleaned = units::clean(message, &alias);
        for folder in [root, self.workdir.path(), self.tests.workdir.path()] {
            cleaned = cleaned.replace(&format!("{}/", folder.display()), "");
        }
        cleaned
    }

    /// Returns the cost of a test on the reference, if it can be run and passes.
    fn reference_cost(&self, test: &Test, limits: Timeouts) -> Result<Option<Cost>, RunError> {
        if self.options.is_reference {
            return Ok(None);
        }
        if let Some(case) = self.context.package.suite.cases.get(&test.id) {
            return self.reference_cost_of_case(case, limits);
        }
        // The cost would lack the work of child processes.
        if self.context.package.exercise.starts_programs() {
            return Ok(None);
        }
        let Some(index) = test.program else {
            return Ok(None);
        };
        let Some(program) = prebuilt::test_program(self.context, index, self.may_build)? else {
            return Ok(None);
        };

        let folder = self.folder("reference", test)?;
        let execution = self.start(self.job(test, &program, &folder), limits)?;
        Ok(execution.cost())
    }

    /// Runs a test of the submission's `program`.
    fn execute(
        &self,
        test: &Test,
        program: &TestProgram,
        limits: Timeouts,
    ) -> Result<Execution, RunError> {
        let crates = &self.tests.crates;
        let folder = self.folder("run", test)?;

        let placed = Test {
            name: program.path_of(&test.name).to_owned(),
            ..test.clone()
        };
        let mut job = self.job(&placed, &program.path, &folder);
        job.reads.push(program.root.clone());
        job.reads.extend(crates.programs.values().cloned());
        job.env.extend(crates.variables());
        if job.children
            && let Some(cargo) = crates.cargo()
        {
            let tools = cargo.parent().unwrap_or(&cargo).display();
            let search_path = format!("{tools}:/usr/local/bin:/usr/bin:/bin");
            job.env.push(("PATH".into(), search_path.into()));
            job.reads.push(cargo);
        }
        // Unlike `folder`, this copy is read-only, so the submission cannot rewrite a snapshot.
        job.env
            .push(("INSTA_WORKSPACE_ROOT".into(), program.root.clone().into()));
        job.env.extend_from_slice(&self.options.env);
        self.start(job, limits)
    }

    /// Returns a writable copy of the package, which is the working directory under cargo too.
    /// Secret tests have their own, so that they cannot leave anything for a public one.
    fn folder(&self, name: &str, test: &Test) -> Result<PathBuf, RunError> {
        let suffix = if test.is_secret { "-secret" } else { "" };
        let suite = &self.context.package.suite;
        let given = suite
            .files_for(test.is_secret)
            .filter(|(path, _)| !suite.is_secret_source(path));
        let files = || test_files(&self.tests.admitted, given);
        Ok(self
            .workdir
            .scratch_with(&format!("{name}{suffix}"), files)?)
    }

    /// Returns a job that runs only `test` of a libtest `program`, in `folder`.
    fn job(&self, test: &Test, program: &Path, folder: &Path) -> Job {
        let exercise = &self.context.package.exercise;
        let mut job = Job::new(program, folder, exercise.limits.limits(), Profile::Run);
        job.args = harness::arguments(&test.name).map(OsString::from).into();
        job.network = exercise.network;
        job.children = exercise.starts_programs();
        job.env = self.environment(test, folder);
        job
    }

    /// Returns the variables that cargo would set, and those for test crates and the harness. A
    /// later one replaces an earlier one of the same name.
    fn environment(&self, test: &Test, folder: &Path) -> Vec<(OsString, OsString)> {
        let suite = &self.context.package.suite;
        let mut env = Vec::new();

        let seed = self.options.seed.to_string();
        env.push(("PROPTEST_RNG_SEED".into(), seed.into()));
        // A failure that proptest saves would be replayed in later tests. The setting also stops it
        // from reading, so it is left out for a course that has saved cases of its own.
        let has_saved_cases = suite
            .files
            .keys()
            .any(|path| path.contains("proptest-regressions"));
        if !has_saved_cases {
            env.push(("PROPTEST_DISABLE_FAILURE_PERSISTENCE".into(), "1".into()));
        }

        env.extend(suite.cargo.variables(folder));
        for (name, value) in self.tests.admitted.manifest().environment(&suite.package) {
            env.push((name.into(), value.into()));
        }
        env.push(("CARGO_MANIFEST_DIR".into(), folder.into()));

        // insta only compares, whatever a submitted `insta.yaml` says, and does not start cargo.
        env.push(("INSTA_UPDATE".into(), "no".into()));
        env.push(("INSTA_FORCE_PASS".into(), "0".into()));
        env.push(("INSTA_WORKSPACE_ROOT".into(), folder.into()));

        env.push((harness::TEST_VARIABLE.into(), test.name.as_str().into()));
        env
    }

    /// Runs the job of a libtest program, and gives its harness a token to reply with.
    fn start(&self, mut job: Job, limits: Timeouts) -> Result<Execution, RunError> {
        // The keys of a `RandomState` are random, so the submission cannot guess the token.
        let token = RandomState::new().hash_one(&job.args);
        job.channel = Some(harness::request(token));
        self.supervise(job, limits, token)
    }

    /// Runs a job under a watchdog that applies `limits` and the disk limit, and detects deadlocks.
    /// `token` matters only if the job has a channel.
    fn supervise(&self, mut job: Job, limits: Timeouts, token: u64) -> Result<Execution, RunError> {
        let full = timeouts(&job.limits);
        let detected = Arc::new(OnceLock::new());
        let meter = Arc::new(Mutex::new(Meter::start(DiskLimit {
            folder: job.dir.clone(),
            bytes: job.limits.disk,
        })));
        job.watchdog = Some(watchdog(
            limits,
            full,
            Arc::clone(&detected),
            Arc::clone(&meter),
        ));
        job.limits.wall *= WALL_FACTOR;

        let outcome = self.context.sandbox().run(&job)?;
        let mut meter = meter.lock().unwrap_or_else(PoisonError::into_inner);
        let execution = match meter.check() {
            Ok(()) => {
                let mut execution = Execution::new(outcome, token, detected.get().copied());
                if advice::is_full(&job.dir) {
                    execution.disk = DiskUse::HostFull;
                }
                execution
            }
            Err(excess) => Execution::out_of_disk(outcome, excess),
        };

        // As under cargo, a test finds the files of earlier ones. But they must not pile up.
        if meter.has_left_much() {
            self.workdir.discard(&job.dir)?;
        }
        Ok(execution)
    }
}

/// Returns a watchdog that ends a process which deadlocks or exceeds `limits`, and stores the
/// reason in `detected`. `full` are the exercise's limits before any reduction. It also ends a
/// process that reaches the limit of `meter`, which remembers that.
fn watchdog(
    limits: Timeouts,
    full: Timeouts,
    detected: Arc<OnceLock<Hang>>,
    meter: Arc<Mutex<Meter>>,
) -> Watchdog {
    let spawned = Instant::now();
    // The process ID is known only at the first poll.
    let mut wait = None;
    Watchdog::new(POLL_INTERVAL, move |pid| {
        let wait = wait.get_or_insert_with(|| Monitor::new(pid, spawned).wait(limits, full));
        match wait.poll() {
            Some(hang) => detected.set(hang).is_ok(),
            None => meter
                .lock()
                .is_ok_and(|mut meter| meter.poll(&wait.pids()).is_err()),
        }
    })
}
