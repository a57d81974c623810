//! Runs public checks, each in a libtest process of its own.
//!
//! The result comes from the [`harness`] inside the process. The result counts only if it has the
//! token that the process received at startup, and if the exit status agrees with it. A [`case`]
//! runs the submission's own program instead, under the same limits.
//!
//! The result of a secret test has all details, for the staff. Output for students must come from a
//! redacted scorecard, or from [`CheckRecord::to_secret`].

use std::ffi::OsString;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

use judge_shared::disk::{DiskLimit, Meter};
use judge_shared::monitor::{Monitor, POLL_INTERVAL};
use judge_shared::{Hang, PeakTime, Timeouts};
use sandbox::{Job, Profile, Watchdog};

use super::check_run::{CheckRun, Conditions};
use super::checks::{full_timeouts, record, timeouts_of};
use super::reasons::OwnFiles;
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::rustc::{TestProgram, test_files};
use moulinette_compile::suite::Tests;
use moulinette_compile::{harness, units};
use moulinette_course::cases::Case;
use moulinette_course::suite::Test;
use moulinette_host::advice;
use moulinette_host::workdir::{self, Workdir};
use moulinette_model::ids::CheckId;
use moulinette_model::repetition::RepetitionCause;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;

mod accept;
mod cargo;
mod case;
mod comparison;
mod execution;
mod output;
mod printed;
mod test_reason;
mod unavailable;
mod uncompiled;
mod written_files;

use execution::DiskUse;
pub use execution::Execution;
pub(super) use output::is_same_output;
pub use uncompiled::charge_uncompiled;

/// The factor by which the sandbox's wall-clock limit exceeds the exercise's. The watchdog enforces
/// the exercise's limits, so the sandbox's limit is only a backstop.
const WALL_FACTOR: u32 = 12;

/// The name of the working directory of a test or a case.
const RUN_FOLDER: &str = "run";

/// The text in the message of a failed test which says that the test was refused a thread.
const THREAD_REFUSED: &str = "a thread could not be started";

/// Runs one public check of a submission.
pub(super) struct Testing<'a> {
    pub(super) context: &'a Context,
    pub(super) tests: &'a Tests,
    pub(super) own_files: &'a OwnFiles,
    pub(super) options: &'a RunOptions,
    /// The parent of the folder that the check runs in. No other check uses it.
    pub(super) workdir: &'a Workdir,
}

/// The result of looking for the test of a check.
enum Lookup<'a> {
    /// The test can be run with this program.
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
    /// Runs the public check `id` once, and returns its result.
    ///
    /// # Errors
    ///
    /// Fails if the sandbox cannot run the process.
    pub(super) fn run(&self, id: &CheckId) -> Result<CheckRun, RunError> {
        // Some verdicts are known without a run, such as that of a test that does not compile.
        let (test, program) = match self.find(id) {
            Lookup::Runnable(test, program) => (test, program),
            Lookup::Settled(check_run) => return Ok(*check_run),
        };

        let (_, check_run) = self.run_once(test, program)?;
        self.options.first_hang.note(&check_run);
        Ok(check_run)
    }

    /// Runs the public check `id`. Returns the result, and the text that
    /// the check printed.
    pub(crate) fn run_with_output(&self, id: &CheckId) -> Result<(CheckRun, String), RunError> {
        let (test, program) = match self.find(id) {
            Lookup::Runnable(test, program) => (test, program),
            Lookup::Settled(check_run) => return Ok((*check_run, String::new())),
        };

        let (execution, check_run) = self.run_once(test, program)?;
        let output = match program {
            Runnable::Libtest(_) => execution.printed(),
            Runnable::Case(..) => case::printed(&execution.outcome),
        };
        Ok((check_run, output))
    }

    /// Runs a test or a case once. Returns the finished process and the
    /// result of the check.
    fn run_once(
        &self,
        test: &Test,
        runnable: Runnable<'_>,
    ) -> Result<(Execution, CheckRun), RunError> {
        let (execution, record) = match runnable {
            Runnable::Libtest(program) => {
                let execution = self.execute(test, program)?;
                if let Some(check_run) = self.blame_unavailable_program(test, &execution)? {
                    return Ok((execution, check_run));
                }

                let mut record = self.record_test(test, program, &execution);
                self.explain_refused_cargo(test, &mut record)?;
                (execution, record)
            }
            Runnable::Case(case, program) => self.run_case(test, case, program)?,
        };

        let check_run = self.classify(record, &execution);
        Ok((execution, check_run))
    }

    /// Returns the two copies of the Cargo package that the test `id` can read: the folder that the
    /// test runs in, and the folder that the test was compiled in. Returns no folders for a case,
    /// or for a test that cannot run.
    pub(super) fn readable_copies(&self, id: &CheckId) -> Result<Vec<PathBuf>, RunError> {
        match self.find(id) {
            Lookup::Runnable(test, Runnable::Libtest(program)) => {
                Ok(vec![self.folder(test)?, program.root.clone()])
            }
            Lookup::Runnable(_, Runnable::Case(..)) | Lookup::Settled(_) => Ok(Vec::new()),
        }
    }

    /// Looks up the test of the public check `id`, and the program that runs the test. Returns the
    /// check's result instead if there is nothing to run, for example because the test did not
    /// compile.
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
            Err(error) => {
                let mut lookup = self.settled(test, Verdict::NotCompiled, &error.to_string());
                if let Lookup::Settled(run) = &mut lookup {
                    run.record.reason = self.explain_error_in_work(error).map(Box::new);
                }
                return lookup;
            }
        };
        match program.missing(&test.name) {
            Some(reason) => self.settled(test, Verdict::NotCompiled, &reason),
            None => Lookup::Runnable(test, Runnable::Libtest(program)),
        }
    }

    /// Gives `test` this `verdict` without running it. `detail` is the explanation.
    fn settled(&self, test: &Test, verdict: Verdict, detail: &str) -> Lookup<'_> {
        let cleaned =
            units::hide_grader_edits(detail, &harness::alias(self.tests.admitted.sources()));
        Lookup::Settled(Box::new(CheckRun::settled(record(
            test.id.clone(),
            verdict,
            &cleaned,
        ))))
    }

    /// Returns the result of a finished cargo test, with a message that is fit for the student.
    fn record_test(
        &self,
        test: &Test,
        program: &TestProgram,
        execution: &Execution,
    ) -> CheckRecord {
        let mut record = execution.record(test.id.clone(), "the test");
        record.detail = self.without_temporary_names(&record.detail);

        // After a timeout or a crash, the amount of output would vary from run to run.
        if record.verdict == Verdict::Failed {
            let output = self.without_temporary_names(&execution.printed());
            record.printed = printed::excerpt(&output);
            record.reason = self.explain_test(execution, &program.root).map(Box::new);
        } else if record.verdict == Verdict::TimedOut && execution.outcome.truncated {
            let output = self.without_temporary_names(&execution.printed());
            record.printed = printed::start(output.as_bytes());
        }
        record
    }

    /// Turns the `record` of a finished test or case into the result of one run: decides whether
    /// the host may have caused the verdict, so that the check must be repeated. `execution`
    /// describes the finished process.
    ///
    /// Also explains a thread that could not be started.
    fn classify(&self, mut record: CheckRecord, execution: &Execution) -> CheckRun {
        if record.verdict != Verdict::Passed && execution.was_refused_a_thread() {
            record.was_refused_a_thread = true;
            self.explain_refused_thread(&mut record, execution);
        }

        record.peak = execution.peak;

        let conditions = Conditions::of(&self.context.package.exercise, self.context.sandbox());
        let mut check_run =
            CheckRun::new(record, execution.crash(), &execution.outcome, conditions);
        match execution.disk {
            // The grader has measured the test's files itself, so the host is not the cause.
            DiskUse::Exceeded(_) => check_run.doubt = None,
            DiskUse::HostFull if check_run.has_failed() => {
                check_run.doubt = Some(RepetitionCause::FullDisk);
            }
            DiskUse::HostFull | DiskUse::Within => {}
        }

        // Two more results are in doubt. The test's own `#[timeout]` may have expired only because
        // the host is busy. And a thread that failed to start may have been refused by the host,
        // and not by the exercise's limit.
        let has_lacked_thread = check_run.has_failed() && execution.was_refused_a_thread();
        if execution.has_own_timeout_expired() || has_lacked_thread {
            check_run.doubt.get_or_insert(RepetitionCause::Unknown);
        }
        check_run
    }

    /// Adds the exercise's limits to the message of a test that could not start a thread. The
    /// system's error does not mention the limits, and the same test passes under cargo.
    fn explain_refused_thread(&self, record: &mut CheckRecord, execution: &Execution) {
        // The other threads wait for the missing thread, which is no deadlock of the student's.
        if execution.hang.is_some() {
            record.detail = "the test did not finish".to_owned();
        }

        // The place of the panic is not where the mistake is, so reports show only the `detail`.
        record.reason = None;

        let limits = &self.context.package.exercise.limits;
        record.detail += &format!(
            "\n{THREAD_REFUSED}: this exercise allows {} threads at once, and {} MiB of memory including their stacks",
            limits.threads, limits.memory_mib
        );
    }

    /// Removes from `message` the names of the harness and the working directories, which change
    /// with every submission or grading.
    fn without_temporary_names(&self, message: &str) -> String {
        let alias = harness::alias(self.tests.admitted.sources());
        workdir::make_relative(
            &units::hide_grader_edits(message, &alias),
            &self.context.env.scratch,
        )
    }

    /// Runs one `test` of the submission's compiled test `program` in the sandbox.
    /// Returns the finished process.
    fn execute(&self, test: &Test, program: &TestProgram) -> Result<Execution, RunError> {
        let crates = &self.tests.crates;
        let folder = self.folder(test)?;

        // A unit test may be in another module than in the reference.
        let placed = Test {
            name: program.path_of(&test.name).to_owned(),
            ..test.clone()
        };

        // Let the test read the folder that it was compiled in, and start the submission's
        // executables.
        let mut job = self.job(&placed, &program.path, &folder);
        job.reads.push(program.root.clone());
        job.reads.extend(crates.programs.values().cloned());
        job.env.extend(crates.variables());
        if job.allows_children {
            self.offer_cargo(&mut job, program);
        }
        // The crate insta compares values with snapshot files below this folder. Unlike `folder`,
        // this copy is read-only, so the submission cannot rewrite a snapshot.
        job.env
            .push(("INSTA_WORKSPACE_ROOT".into(), program.root.clone().into()));
        job.env.extend_from_slice(&self.options.env);
        self.start(&test.id, job)
    }

    /// Returns the folder that `test` runs in: a writable copy of the Cargo package, as under
    /// cargo.
    fn folder(&self, test: &Test) -> Result<PathBuf, RunError> {
        let suite = &self.context.package.suite;
        let given = suite
            .files_for(test.is_secret)
            .filter(|(path, _)| !suite.is_secret_source(path));
        let files = || test_files(&self.tests.admitted, given);

        let is_new = !self.workdir.path().join(RUN_FOLDER).exists();
        let folder = self.workdir.scratch_with(RUN_FOLDER, files)?;

        // Cargo puts the programs below the package, or below the workspace around the package.
        if is_new && self.context.package.exercise.starts_programs() {
            for place in [&folder, self.workdir.path()] {
                let linked = self.tests.crates.link_programs(place);
                linked.map_err(|error| self.workdir.error(error))?;
            }
        }
        Ok(folder)
    }

    /// Returns a job that runs only `test` of a libtest `program`, in `folder`.
    fn job(&self, test: &Test, program: &Path, folder: &Path) -> Job {
        let exercise = &self.context.package.exercise;
        let mut job = Job::new(program, folder, exercise.limits.limits(), Profile::Run);
        job.args = harness::arguments(&test.name).map(OsString::from).into();
        job.network = exercise.network;
        job.allows_children = exercise.starts_programs();
        job.env = self.environment(test, folder);
        job
    }

    /// Returns the seed that the process of `check` gets, as the value of a variable.
    fn seed_of(&self, check: &CheckId) -> OsString {
        let exercise = &self.context.package.exercise.id;
        let seed = super::seeds::for_check(self.options.seed, exercise, check);
        seed.to_string().into()
    }

    /// Returns the variable that fixes the draws of `rand` in the process of `check`.
    fn random_variable_of(&self, check: &CheckId) -> (OsString, OsString) {
        let exercise = &self.context.package.exercise.id;
        super::seeds::random_variable(self.options.seed, &format!("{exercise} {check}"))
    }

    /// Returns the environment variables of `test`, which runs in `folder`: the variables that
    /// cargo would set, and the settings of the harness and of the testing crates proptest and
    /// insta. A later variable replaces an earlier variable of the same name.
    fn environment(&self, test: &Test, folder: &Path) -> Vec<(OsString, OsString)> {
        let suite = &self.context.package.suite;
        let mut env = Vec::new();

        env.push(self.random_variable_of(&test.id));
        env.push(("PROPTEST_RNG_SEED".into(), self.seed_of(&test.id)));
        // proptest would save a failing input and replay it in later tests. Turning that off also
        // stops proptest from reading saved inputs, so it stays on if the course provides some.
        let has_saved_cases = suite
            .files
            .keys()
            .any(|path| path.contains("proptest-regressions"));
        if !has_saved_cases {
            env.push(("PROPTEST_DISABLE_FAILURE_PERSISTENCE".into(), "1".into()));
        }

        // Add the variables from the exercise's table `[cargo]`, and the variables that cargo
        // derives from the submission's manifest.
        env.extend(suite.cargo.variables(folder));
        for (name, value) in self.tests.admitted.manifest().environment(&suite.package) {
            env.push((name.into(), value.into()));
        }
        env.push(("CARGO_MANIFEST_DIR".into(), folder.into()));

        // Make insta only compare snapshots, whatever a submitted `insta.yaml` says, and keep it
        // from starting cargo.
        env.push(("INSTA_UPDATE".into(), "no".into()));
        env.push(("INSTA_FORCE_PASS".into(), "0".into()));
        env.push(("INSTA_WORKSPACE_ROOT".into(), folder.into()));

        env.push((harness::TEST_VARIABLE.into(), test.name.as_str().into()));
        env
    }

    /// Runs the `job` of a libtest program. The harness in the program
    /// gets a random token, which it must send back with the test's result.
    fn start(&self, id: &CheckId, mut job: Job) -> Result<Execution, RunError> {
        // The keys of a `RandomState` are random, so the submission cannot guess the token.
        let token = RandomState::new().hash_one(&job.args);
        job.channel = Some(harness::request(token));
        self.supervise(id, job, token)
    }

    /// Runs the `job` of a test or a case under a watchdog that applies the time limits and the
    /// disk limit, and detects deadlocks. Returns the finished process.
    ///
    /// `token` is the number that the harness must send back with a test's result, to prove that
    /// the result is authentic. It is unused for a case, whose job has no channel to a harness.
    fn supervise(&self, id: &CheckId, mut job: Job, token: u64) -> Result<Execution, RunError> {
        // The watchdog updates these two values, which are read once the job has ended.
        let observed = Arc::new(Mutex::new(Observed::default()));
        let meter = Arc::new(Mutex::new(Meter::start(DiskLimit {
            folder: job.dir.clone(),
            bytes: job.limits.disk,
        })));

        let timeouts = timeouts_of(id, self.context, self.options);
        job.watchdog = Some(watchdog(
            timeouts,
            full_timeouts(&job.limits),
            Arc::clone(&observed),
            Arc::clone(&meter),
        ));

        // The watchdog enforces the time limits, so the sandbox's own wall-clock limit is only a
        // backstop.
        job.limits.wall *= WALL_FACTOR;

        let outcome = self.context.sandbox().run(&job)?;
        if let Some(trace) = &self.options.trace {
            trace.collect(&job.dir);
        }

        // Measure the files once more, since the test may have written some after the last poll.
        let mut meter = meter.lock().unwrap_or_else(PoisonError::into_inner);
        let execution = match meter.check() {
            Ok(()) => {
                let observed = observed.lock().unwrap_or_else(PoisonError::into_inner);
                let mut execution = Execution::new(outcome, token, observed.hang);
                execution.timeouts = Some(timeouts);
                execution.has_sleeping_thread = observed.has_sleeping_thread;
                execution.peak = observed.used;
                execution.record_author_of_panic(self.tests.admitted.sources());
                if advice::is_full(&job.dir) {
                    execution.disk = DiskUse::HostFull;
                }
                execution
            }
            Err(excess) => Execution::out_of_disk(outcome, excess),
        };
        Ok(execution)
    }
}

/// The state of a process at the last poll of its watchdog.
#[derive(Default)]
struct Observed {
    hang: Option<Hang>,
    has_sleeping_thread: bool,
    used: PeakTime,
}

/// Returns a watchdog that ends a process if it deadlocks, exceeds its `timeouts`, or reaches the
/// disk limit of `meter`. A timer that expires within the `full` limits rules out a deadlock.
///
/// A deadlock or a timeout is stored in `observed`, and `meter` remembers a full disk.
fn watchdog(
    timeouts: Timeouts,
    full: Timeouts,
    observed: Arc<Mutex<Observed>>,
    meter: Arc<Mutex<Meter>>,
) -> Watchdog {
    let spawned = Instant::now();
    // The process ID is known only at the first poll.
    let mut wait = None;
    Watchdog::new(POLL_INTERVAL, move |pid| {
        let wait = wait.get_or_insert_with(|| Monitor::new(pid, spawned).wait(timeouts, full));

        let mut observed = observed.lock().unwrap_or_else(PoisonError::into_inner);
        if observed.hang.is_none() {
            observed.hang = wait.poll();
            observed.has_sleeping_thread = wait.has_sleeping_thread();
            observed.used.raise_to(wait.used());
        }

        let mut meter = meter.lock().unwrap_or_else(PoisonError::into_inner);
        observed.hang.is_some() || meter.poll(&wait.pids()).is_err()
    })
}
