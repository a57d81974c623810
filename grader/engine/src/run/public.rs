//! Runs public checks, one libtest process each.
//!
//! The result comes from the [`harness`] inside the process. It counts only if it has the token
//! that the process received at startup, and the exit status agrees with it.

use std::ffi::OsString;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use judge::monitor::{Monitor, POLL_INTERVAL};
use judge::{Cost, Hang, Hangs, Timeouts};
use sandbox::{Job, Profile, Watchdog};

use super::checks::{record, timeouts};
use super::evidence::Attempt;
use super::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::rustc::{TestProgram, test_files};
use moulinette_compile::suite::Tests;
use moulinette_compile::{harness, prebuilt, units};
use moulinette_course::suite::Test;
use moulinette_host::workdir::Workdir;
use moulinette_model::ids::CheckId;
use moulinette_model::verdict::Verdict;

mod execution;
mod uncompiled;

pub use execution::Execution;
pub use uncompiled::charge_uncompiled;

/// The watchdog enforces the time limits. The sandbox's wall clock is relaxed by this factor, and
/// serves only as a backstop.
const WALL_FACTOR: u32 = 12;

/// Replaces the message of a secret test, which could quote its source.
const WITHHELD: &str = "this test is secret, so its message is not shown";

/// Runs the public checks of one submission, in folders of its own.
pub(super) struct Testing<'a> {
    pub context: &'a Context,
    pub tests: &'a Tests,
    pub options: &'a RunOptions,
    /// The parent of the folders that tests run in.
    pub workdir: &'a Workdir,
    /// Whether a missing program of the reference may be built, which can wait for another job.
    pub may_build: bool,
}

impl Testing<'_> {
    /// Runs one public check and updates `hangs` if it times out.
    ///
    /// After a timeout, the reference's program calibrates reduced time limits. Without one, the
    /// full limits apply.
    ///
    /// # Errors
    ///
    /// Fails if the sandbox cannot run the process.
    pub fn run(&self, id: &CheckId, hangs: &mut Hangs) -> Result<Attempt, RunError> {
        let (test, program) = match self.find(id) {
            Ok(found) => found,
            Err(settled) => return Ok(*settled),
        };
        let full = timeouts(&self.context.package.exercise.limits.limits());
        let cost = if hangs.any() {
            self.reference_cost(test, full)?
        } else {
            None
        };
        let run = self.execute(
            test,
            program,
            cost.map_or(full, |cost| hangs.timeouts(full, cost)),
        )?;
        let attempt = self.attempt(test, program, &run);
        if let Some(hang @ (Hang::Busy | Hang::Idle)) = run.hang
            && attempt.is_final
            && let Some(cost) = if cost.is_some() {
                cost
            } else {
                self.reference_cost(test, full)?
            }
        {
            hangs.record(hang, full, cost);
        }
        Ok(attempt)
    }

    /// Runs one public check with the full limits, and also returns what it printed.
    pub fn run_with_output(&self, id: &CheckId) -> Result<(Attempt, String), RunError> {
        let (test, program) = match self.find(id) {
            Ok(found) => found,
            Err(settled) => return Ok((*settled, String::new())),
        };
        let run = self.execute(
            test,
            program,
            timeouts(&self.context.package.exercise.limits.limits()),
        )?;
        let output = if test.is_secret {
            String::new()
        } else {
            run.printed()
        };
        Ok((self.attempt(test, program, &run), output))
    }

    /// Returns the test of a check and its program, or the result if there is nothing to run.
    fn find(&self, id: &CheckId) -> Result<(&Test, &TestProgram), Box<Attempt>> {
        let test = self
            .context
            .package
            .suite
            .test(id)
            .expect("every public check has a test");
        let settled = |verdict, detail: &str| {
            let detail = units::clean(detail, &harness::alias(self.tests.admitted.sources()));
            let detail = if test.is_secret { WITHHELD } else { &detail };
            Err(Box::new(Attempt::settled(record(
                id.clone(),
                verdict,
                detail,
            ))))
        };
        match test.program.map(|index| &self.tests.programs[&index]) {
            None => settled(Verdict::Passed, ""),
            Some(Err(message)) => settled(Verdict::NotCompiled, message),
            Some(Ok(program)) => match program.missing(&test.name) {
                Some(message) => settled(Verdict::NotCompiled, &message),
                None => Ok((test, program)),
            },
        }
    }

    fn attempt(&self, test: &Test, program: &TestProgram, run: &Execution) -> Attempt {
        let mut record = run.record(test.id.clone());
        // These names change with every submission or grading.
        let alias = harness::alias(self.tests.admitted.sources());
        record.detail = units::clean(&record.detail, &alias);
        for folder in [
            &program.root,
            self.workdir.path(),
            self.tests.workdir.path(),
        ] {
            record.detail = record.detail.replace(&format!("{}/", folder.display()), "");
        }
        let limits = &self.context.package.exercise.limits;
        // The system's error names no limit, and the same test passes under cargo.
        if record.detail.contains("failed to spawn thread") {
            record.detail += &format!(
                "\nthis exercise allows {} threads at once, and {} MiB of memory including their stacks",
                limits.threads, limits.memory_mib
            );
        }
        let limits = limits.limits();
        let mut attempt = Attempt::new(record, &run.outcome, &limits, self.context.sandbox());
        // The test's own wall clock may have run out because the host is busy.
        attempt.is_final &= !run.is_overdue();
        if test.is_secret && attempt.record.verdict != Verdict::Passed {
            attempt.record.detail = WITHHELD.to_owned();
        }
        attempt
    }

    /// Returns the cost of a test on the reference, if it can be run and passes.
    fn reference_cost(&self, test: &Test, limits: Timeouts) -> Result<Option<Cost>, RunError> {
        // The cost would lack the work of child processes.
        let Some(index) = test
            .program
            .filter(|_| !self.context.package.exercise.starts_programs())
        else {
            return Ok(None);
        };
        let Some(path) = prebuilt::test_program(self.context, index, self.may_build)? else {
            return Ok(None);
        };
        let folder = self.folder("reference", test)?;
        Ok(self.start(self.job(test, &path, &folder), limits)?.cost())
    }

    fn execute(
        &self,
        test: &Test,
        program: &TestProgram,
        limits: Timeouts,
    ) -> Result<Execution, RunError> {
        let folder = self.folder("run", test)?;
        let mut job = self.job(test, &program.path, &folder);
        job.reads.push(program.root.clone());
        job.reads
            .extend(self.tests.crates.programs.values().cloned());
        job.env.extend(self.tests.crates.variables());
        job.env.extend_from_slice(&self.options.env);
        self.start(job, limits)
    }

    /// Returns a writable copy of the package, which is the working directory under cargo too.
    /// Secret tests have their own, so that they cannot leave anything for a public one.
    fn folder(&self, name: &str, test: &Test) -> Result<PathBuf, RunError> {
        let name = format!("{name}{}", if test.is_secret { "-secret" } else { "" });
        let suite = &self.context.package.suite;
        let given = suite
            .files_for(test.is_secret)
            .filter(|(path, _)| !suite.is_secret_source(path));
        let files = || test_files(&self.tests.admitted, given);
        Ok(self.workdir.scratch_with(&name, files)?)
    }

    fn job(&self, test: &Test, program: &Path, folder: &Path) -> Job {
        let (exercise, name) = (&self.context.package.exercise, test.name.as_str());
        let mut job = Job::new(program, folder, exercise.limits.limits(), Profile::Run);
        let flags = [
            "--exact",
            name,
            "--include-ignored",
            "--nocapture",
            "--test-threads=1",
            "--color=never",
        ];
        job.args = flags.map(OsString::from).into();
        job.network = exercise.network;
        job.children = exercise.starts_programs();
        let variables = self
            .tests
            .admitted
            .manifest()
            .environment(&self.context.package.suite.package);
        job.env = variables
            .into_iter()
            .map(|(name, value)| (name.into(), value.into()))
            .collect();
        job.env.push(("CARGO_MANIFEST_DIR".into(), folder.into()));
        job.env.push((
            "PROPTEST_RNG_SEED".into(),
            self.options.seed.to_string().into(),
        ));
        // A failure that proptest saves would be replayed in later tests. The setting also stops it
        // from reading, so it is left out for a course that has saved cases of its own.
        let mut files = self.context.package.suite.files.keys();
        if !files.any(|path| path.contains("proptest-regressions")) {
            job.env
                .push(("PROPTEST_DISABLE_FAILURE_PERSISTENCE".into(), "1".into()));
        }
        job.env.push((harness::TEST_VARIABLE.into(), name.into()));
        job
    }

    /// Runs a job under a watchdog that applies `limits` and detects deadlocks.
    fn start(&self, mut job: Job, limits: Timeouts) -> Result<Execution, RunError> {
        let token = RandomState::new().hash_one(&job.args);
        job.channel = Some(harness::request(token));
        let (full, spawned, mut wait) = (timeouts(&job.limits), Instant::now(), None);
        job.limits.wall *= WALL_FACTOR;
        let detected = Arc::new(OnceLock::new());
        let report = Arc::clone(&detected);
        job.watchdog = Some(Watchdog::new(POLL_INTERVAL, move |pid| {
            let wait = wait.get_or_insert_with(|| Monitor::new(pid, spawned).wait(limits, full));
            wait.poll().is_some_and(|hang| report.set(hang).is_ok())
        }));
        let outcome = self.context.sandbox().run(&job)?;
        Ok(Execution::new(outcome, token, detected.get().copied()))
    }
}
