//! Runs a submission's program on a case.
//!
//! The process gets the arguments, the input and the files of the case, but never the expected
//! result. The grader [compares](super::output) the output after the process has ended.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use sandbox::{Job, Outcome, Profile, Resource, Termination};

use super::accept::Acceptor;
use super::comparison::{self, PANIC_STATUS};
use super::output::{Destination, Difference, Outputs, show_start};
use super::{Execution, Lookup, RUN_FOLDER, Runnable, Testing, printed, written_files};
use crate::run::RunError;
use crate::run::check_run::CheckRun;
use moulinette_compile::child_limits;
use moulinette_compile::rustc::test_files;
use moulinette_course::MAX_FILE_BYTES;
use moulinette_course::cases::{Answer, Case, Entry};
use moulinette_course::suite::Test;
use moulinette_host::permissions;
use moulinette_host::workdir::Workdir;
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::{CheckRecord, Transcript};
use moulinette_model::verdict::Verdict;

/// A right output may be this many times as long as the expected output, for example because its
/// numbers have more digits.
const LENGTH_FACTOR: u64 = 4;

// The reasons why the reference has given a case no answer.
const ANSWER_IS_NOT_TEXT: &str = "the reference's output is not UTF-8, so it cannot be recorded; \
    give the case a `.stdout` file";
const ANSWER_VARIES: &str = "the reference's output varies between runs; correct the reference, \
    or choose a comparison that allows for that, such as `compare = \"unordered\"`";
const STATUS_VARIES: &str = "the reference's exit status varies between runs; correct the \
    reference, or give the case a `status`";

/// Makes `job` stop if it prints too much on a stream that `case` compares. Any other stream is only
/// cut off, so that debugging output never fails a case.
fn limit_output(job: &mut Job, case: &Case) {
    let spare = job.limits.output;
    let limit_for = |expected: &[u8]| spare + LENGTH_FACTOR * expected.len() as u64;
    let answer_limit = case.needs_output().then_some(MAX_FILE_BYTES);

    job.max_stdout = case.output().map(limit_for).or(answer_limit);
    job.max_stderr = case.error_output().map(limit_for);
    job.limits.output = job.max_stdout.max(job.max_stderr).unwrap_or(spare);
}

impl Testing<'_> {
    /// Looks up the submission's program that `case` runs. If that program is missing or does not
    /// compile, the case is settled with the verdict `NotCompiled`.
    pub(super) fn find_program<'a>(&'a self, test: &'a Test, case: &'a Case) -> Lookup<'a> {
        match self.tests.crates.compiled_program(&case.program) {
            Some(program) => Lookup::Runnable(test, Runnable::Case(case, program)),
            None => Lookup::Settled(Box::new(self.fail_for_program(test, &case.program))),
        }
    }

    /// Runs the executable `program` on `case`. Returns the finished
    /// process, and the result of the check `test`.
    pub(super) fn run_case(
        &self,
        test: &Test,
        case: &Case,
        program: &Path,
    ) -> Result<(Execution, CheckRecord), RunError> {
        // The function is compiled even if this run gives it nothing to judge. A repetition of the
        // run must not compile, because it could wait for a job that is paused.
        let acceptor = match &case.accept {
            Some(function) => Some(Acceptor::prepare(self.context, function)?),
            None => None,
        };

        let workdir = self.workdir;
        let execution = self.execute_case(&test.id, case, program, workdir)?;
        let outcome = &execution.outcome;

        let mut record = execution.record(test.id.clone(), "the program");
        let mut transcript = Transcript {
            arguments: case.quoted_args(),
            input: printed::start(case.input()),
            ..Transcript::default()
        };

        // Only a program that has exited is compared. After a timeout or a crash, the amount of
        // output would vary from run to run, so only the start of a long output is shown.
        if let Termination::Exited(status) = outcome.termination {
            let stderr = self.standard_error(outcome);
            let difference =
                self.find_difference(case, acceptor.as_ref(), outcome, &stderr, workdir)?;
            let failure = comparison::find_failure(
                case,
                status,
                difference,
                &stderr,
                self.own_files,
                self.tests.admitted.sources(),
            );

            let Some(failure) = failure.or_else(|| self.explain_missing_answer(case, outcome))
            else {
                record.verdict = Verdict::Passed;
                record.detail.clear();
                return Ok((execution, record));
            };

            record.verdict = Verdict::Failed;
            record.detail = failure.detail;
            record.reason = failure.reason.map(Box::new);
            record.printed = printed::excerpt(&stderr);
            transcript.expected = failure.expected;
            transcript.actual = failure.actual;
        } else if case.needs_output() && record.resource == Some(Resource::Output) {
            let mebibytes = MAX_FILE_BYTES >> 20;
            record.detail =
                format!("the output is too large: an answer has at most {mebibytes} MiB");
        } else if printed::is_long(&outcome.stdout) {
            transcript.actual = show_start(&outcome.stdout);
        } else if printed::is_long(&outcome.stderr) {
            record.printed = printed::start(self.standard_error(outcome).as_bytes());
        }

        record.transcript = Some(Box::new(transcript));
        Ok((execution, record))
    }

    /// Runs the executable `program` on the arguments and input of `case`,
    /// in a folder of `workdir` that no other check sees. Returns the finished process,
    /// whose output is not compared yet.
    fn execute_case(
        &self,
        id: &CheckId,
        case: &Case,
        program: &Path,
        workdir: &Workdir,
    ) -> Result<Execution, RunError> {
        let exercise = &self.context.package.exercise;
        let suite = &self.context.package.suite;
        let folder = self.prepare_folder(case, workdir)?;

        let mut job = Job::new(program, &folder, exercise.limits.limits(), Profile::Run);
        job.name = Some(case.program.clone().into());
        job.args = case.args.iter().map(OsString::from).collect();
        job.stdin = case.input().to_vec();
        job.main_stack = Some(job.limits.memory);
        job.network = exercise.network;
        job.allows_children = exercise.starts_programs();
        limit_output(&mut job, case);

        // The program gets the exercise's variables from `[cargo]`, and the seeds that fix the
        // order of its hash maps and its random numbers.
        job.env.extend(suite.cargo.variables(&folder));
        job.env.push(("CARGO_MANIFEST_DIR".into(), folder.into()));
        job.env
            .push((child_limits::SEED_VARIABLE.into(), self.seed_of(id)));
        job.env.push(self.random_variable_of(id));
        job.env.extend_from_slice(&self.options.env);

        // The program of a case has no harness that could send a token back.
        let unused_token = 0;
        self.supervise(id, job, unused_token)
    }

    /// Creates the working directory of `case`, with a copy of the Cargo package without secret
    /// files, and with the files of the case.
    fn prepare_folder(&self, case: &Case, workdir: &Workdir) -> Result<PathBuf, RunError> {
        let suite = &self.context.package.suite;
        let files = || test_files(&self.tests.admitted, suite.public_files());
        let folder = workdir.scratch_with(RUN_FOLDER, files)?;

        for (entry, contents) in case.given_entries() {
            let created = match entry {
                Entry::File(path) => permissions::write(&folder.join(path), contents),
                Entry::Folder(path) => permissions::create_dir_all(&folder.join(path)),
            };
            created.map_err(|error| workdir.error(error))?;
        }
        Ok(folder)
    }

    /// Returns the first difference from what `case` expects: in standard output, in `stderr`, or
    /// else in the files that the program has left in `workdir`.
    fn find_difference(
        &self,
        case: &Case,
        acceptor: Option<&Acceptor<'_>>,
        outcome: &Outcome,
        stderr: &str,
        workdir: &Workdir,
    ) -> Result<Option<Difference>, RunError> {
        let in_stdout = match (case.output(), acceptor) {
            (None, _) => None,
            (Some(expected), None) => Outputs {
                destination: Destination::Stdout,
                expected,
                actual: &outcome.stdout,
                comparison: case.output_comparison(),
            }
            .find_difference(),
            (Some(expected), Some(acceptor)) => {
                acceptor.find_difference(case, &outcome.stdout, expected)?
            }
        };
        if in_stdout.is_some() {
            return Ok(in_stdout);
        }

        if let Some(expected) = case.error_output() {
            // Cleaning replaces the bytes that are not UTF-8.
            let is_text = str::from_utf8(&outcome.stderr).is_ok();
            let outputs = Outputs {
                destination: Destination::Stderr,
                expected,
                actual: if is_text {
                    stderr.as_bytes()
                } else {
                    &outcome.stderr
                },
                comparison: case.comparison,
            };
            if let Some(difference) = outputs.find_difference() {
                return Ok(Some(difference));
            }
        }

        let folder = workdir.path().join(RUN_FOLDER);
        let in_files = written_files::find_difference(case, &folder);
        Ok(in_files.map_err(|error| workdir.error(error))?)
    }

    /// Returns the failure of a case that lacks an expected result, although the program's
    /// `outcome` has no fault. Only the reference meets such a case, since no mark is given then.
    fn explain_missing_answer(&self, case: &Case, outcome: &Outcome) -> Option<Difference> {
        let is_observed = self.context.package.suite.is_observed;
        let detail = if case.needs_output() && str::from_utf8(&outcome.stdout).is_err() {
            ANSWER_IS_NOT_TEXT
        } else if case.is_complete() || is_observed {
            return None;
        } else if case.needs_output() {
            ANSWER_VARIES
        } else {
            STATUS_VARIES
        };

        Some(Difference {
            detail: detail.to_owned(),
            ..Difference::default()
        })
    }

    /// Returns the standard error of a finished program, without the thread IDs and temporary paths
    /// that change with every run.
    fn standard_error(&self, outcome: &Outcome) -> String {
        let text = printed::without_thread_ids(&String::from_utf8_lossy(&outcome.stderr));
        self.without_temporary_names(&text)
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

        let (execution, check_run) = self.run_once(test, runnable)?;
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

    // If the author gave an expected result, only the status is recorded.
    let mut stdout = None;
    if case.needs_output() {
        stdout = Some(String::from_utf8(outcome.stdout).ok()?);
    }
    let status = u8::try_from(status).ok()?;
    Some(Answer { status, stdout })
}

/// Returns everything that a program printed: its standard output, followed by its standard error.
pub(super) fn printed(outcome: &Outcome) -> String {
    let both = [outcome.stdout.as_slice(), &outcome.stderr].concat();
    String::from_utf8_lossy(&both).into_owned()
}
