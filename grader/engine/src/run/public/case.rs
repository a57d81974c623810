//! Runs a submission's program on a case.
//!
//! The process gets the arguments, the input and the files of the case, but never the expected
//! result. The grader [compares](super::comparison) the output after the process has ended.

use std::ffi::OsString;
use std::path::Path;

use judge::{Cost, Timeouts};
use sandbox::{Job, Outcome, Profile, Resource, Termination};

use super::comparison::{self, PANIC_STATUS};
use super::{Execution, Lookup, Runnable, Testing, printed};
use crate::run::RunError;
use crate::run::check_run::CheckRun;
use moulinette_compile::rustc::test_files;
use moulinette_compile::{child_limits, prebuilt};
use moulinette_course::cases::{Answer, Case};
use moulinette_course::suite::Test;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::{CheckRecord, Transcript};
use moulinette_model::verdict::Verdict;

impl Testing<'_> {
    /// Looks up the submission's program that `case` runs. If the submission lacks that program,
    /// the case is settled with the verdict `NotCompiled`.
    pub(super) fn find_program<'a>(&'a self, test: &'a Test, case: &'a Case) -> Lookup<'a> {
        match self.tests.crates.programs.get(&case.program) {
            Some(program) => Lookup::Runnable(test, Runnable::Case(case, program)),
            None => {
                let detail = format!("the submission has no program `{}`", case.program);
                self.settled(test, Verdict::NotCompiled, &detail)
            }
        }
    }

    /// Runs the executable `program` on the arguments and input of `case`, with these time
    /// `limits`, in a folder that no other check sees. Returns the finished process, whose output
    /// is not compared yet.
    pub(super) fn execute_case(
        &self,
        id: &CheckId,
        case: &Case,
        program: &Path,
        limits: Timeouts,
    ) -> Result<Execution, RunError> {
        let exercise = &self.context.package.exercise;
        let suite = &self.context.package.suite;
        // The folder holds a copy of the Cargo package without secret files, and the files of the
        // case.
        let mut files = test_files(&self.tests.admitted, suite.files_for(false));
        files.extend(case.working_files());
        let workdir = self.context.workdir()?;
        let folder = workdir.scratch_with("run", || files)?;

        let mut job = Job::new(program, &folder, exercise.limits.limits(), Profile::Run);
        job.args = case.args.iter().map(OsString::from).collect();
        job.stdin = case.input().to_vec();
        job.network = exercise.network;
        job.children = exercise.starts_programs();
        // The expected output does not count towards the output limit.
        job.limits.output += case.output().map_or(0, |output| output.len() as u64);

        // The program gets the exercise's variables from `[cargo]`, and the seed that fixes the
        // order of its hash maps.
        job.env.extend(suite.cargo.variables(&folder));
        job.env.push(("CARGO_MANIFEST_DIR".into(), folder.into()));
        job.env
            .push((child_limits::SEED_VARIABLE.into(), self.seed_of(id)));
        job.env.extend_from_slice(&self.options.env);

        // The last argument of `supervise` is a token that the harness sends back to prove a test's
        // result. The program of a case has no harness, so any value will do.
        let mut execution = self.supervise(job, limits, 0)?;

        // Output that was cut off cannot be compared.
        let outcome = &mut execution.outcome;
        if outcome.truncated && matches!(outcome.termination, Termination::Exited(_)) {
            outcome.termination = Termination::Exhausted(Resource::Output);
        }
        Ok(execution)
    }

    /// Compares the output and the status of the finished program, `execution`, with what `case`
    /// expects, and returns the result of the check `test`. The result has all details, even if the
    /// case is secret.
    pub(super) fn record_case(
        &self,
        test: &Test,
        case: &Case,
        execution: &Execution,
    ) -> CheckRecord {
        let mut record = execution.record(test.id.clone(), "the program");
        let mut transcript = Transcript {
            arguments: case.quoted_args(),
            input: printed::start(case.input()),
            ..Transcript::default()
        };

        // Only a program that has exited is compared. After a timeout or a crash, the amount of
        // output would vary from run to run.
        if let Termination::Exited(status) = execution.outcome.termination {
            let stdout = &execution.outcome.stdout;
            let stderr = self.standard_error(&execution.outcome);
            let Some(failure) =
                comparison::find_failure(case, status, stdout, &stderr, self.own_files)
            else {
                record.verdict = Verdict::Passed;
                record.detail.clear();
                return record;
            };

            record.verdict = Verdict::Failed;
            record.detail = failure.detail;
            record.reason = failure.reason.map(Box::new);
            record.printed = printed::excerpt(&stderr);
            transcript.expected = failure.expected;
            transcript.actual = failure.actual;
        }

        record.transcript = Some(Box::new(transcript));
        record
    }

    /// Returns the standard error of a finished program, without the thread IDs and temporary paths
    /// that change with every run.
    fn standard_error(&self, outcome: &Outcome) -> String {
        let text = printed::without_thread_ids(&String::from_utf8_lossy(&outcome.stderr));
        self.without_temporary_names(&text)
    }

    /// Runs the reference's program on `case`, and returns the CPU time and the wall-clock time
    /// that it takes. Returns `None` if that program is not available, or does not exit by itself.
    pub(super) fn reference_cost_of_case(
        &self,
        id: &CheckId,
        case: &Case,
        limits: Timeouts,
    ) -> Result<Option<Cost>, RunError> {
        let Some(program) = prebuilt::program(self.context, &case.program, self.may_build)? else {
            return Ok(None);
        };

        let outcome = self.execute_case(id, case, &program, limits)?.outcome;
        let has_exited = matches!(outcome.termination, Termination::Exited(_));
        Ok(has_exited.then_some(Cost {
            cpu: outcome.cpu,
            wall: outcome.wall,
        }))
    }

    /// Runs the case `id`, which lacks an expected result, on the reference. Returns the result of
    /// the run, and the program's status and output if they can serve as the expected result.
    pub(in crate::run) fn answer(
        &self,
        id: &CheckId,
    ) -> Result<(CheckRun, Option<Answer>), RunError> {
        let (test, runnable) = match self.find(id) {
            Lookup::Runnable(test, runnable) => (test, runnable),
            Lookup::Settled(check_run) => return Ok((*check_run, None)),
        };

        let (execution, check_run) = self.run_once(test, runnable, self.full_timeouts())?;
        let case = &self.context.package.suite.cases[id];
        Ok((check_run, to_answer(case, execution.outcome)))
    }
}

/// Returns the status and the output of a program as the expected result of `case`. Returns `None`
/// if the program did not exit, panicked unexpectedly, or printed output that is not UTF-8.
fn to_answer(case: &Case, outcome: Outcome) -> Option<Answer> {
    let Termination::Exited(status) = outcome.termination else {
        return None;
    };
    // A panic is a bug of the reference, unless the case expects that status.
    if status == PANIC_STATUS && case.status.is_none() {
        return None;
    }

    // If the case has its own expected output, only the status is recorded.
    let stdout = match case.output() {
        Some(_) => None,
        None => Some(String::from_utf8(outcome.stdout).ok()?),
    };
    let status = u8::try_from(status).ok()?;
    Some(Answer { status, stdout })
}

/// Returns everything that a program printed: its standard output, followed by its standard error.
pub(super) fn printed(outcome: &Outcome) -> String {
    let both = [outcome.stdout.as_slice(), &outcome.stderr].concat();
    String::from_utf8_lossy(&both).into_owned()
}
