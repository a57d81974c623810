//! The judge program, and the same checks under `cargo test`.

use std::io::{self, Write};
use std::panic;
use std::process::ExitCode;
use std::time::Instant;

use runner::{Driver, Protocol};

use crate::calls;
use crate::in_process::InProcess;
use crate::launcher::Launcher;
use crate::process::remote::Remote;
use crate::property::{PropertyRunner, Verdict};
use crate::replay::StoredScript;
use crate::sanitize::sanitize;
use crate::subject::Subject;
use crate::test_case::SELECT_CHECKS_RS;
use crate::timeouts::Timeouts;
use crate::timing::{Bench, InternalError, Settings};
use crate::wire::{Budget, Event, Needs, Request, Status, Study, Survey};

mod check_result;
mod error;
mod parts;
mod pending;
mod streams;

use check_result::CheckResult;
use error::JudgeError;
use parts::Source;
use pending::Pending;
use streams::{Events, read_request};

/// One hidden check, as [`main!`](crate::main!) finds it.
pub struct Check<L: Protocol> {
    /// The name of the check's function.
    pub name: &'static str,
    /// The check.
    pub run: fn(&mut PropertyRunner<'_, L>) -> Verdict,
}

/// The `main` of a judge program. Reads the grader's request from standard input, and prints the
/// results as events, one line of JSON each. `reference` creates a driver that calls the reference.
pub fn main<L: Protocol>(checks: &[Check<L>], reference: Driver<L>) -> ExitCode {
    run(&|request, events| {
        let mut judge = Judge::new(checks, reference, Source::Judge, events);
        answer_request(&mut judge, request)
    })
}

/// Like [`main`], for an exercise that has a `checks.rs` beside its judge. `generated` and
/// `generated_reference` are the checks and the driver that come from that file.
#[doc(hidden)]
pub fn main_with_checks_rs<L: Protocol, G: Protocol>(
    checks: &[Check<L>],
    reference: Driver<L>,
    generated: &[Check<G>],
    generated_reference: Driver<G>,
) -> ExitCode {
    let source_of = |name: &str| {
        if generated.iter().any(|check| check.name == name) {
            Source::ChecksRs
        } else {
            Source::Judge
        }
    };

    run(&|request, events| {
        for (source, part) in parts::split(request, &source_of) {
            if source == Source::ChecksRs {
                let mut judge = Judge::new(generated, generated_reference, source, events);
                answer_request(&mut judge, part)?;
            } else {
                let mut judge = Judge::new(checks, reference, source, events);
                answer_request(&mut judge, part)?;
            }
        }
        Ok(())
    })
}

/// A function that carries out a request, and prints its results as events.
type Answer<'a> = &'a dyn Fn(Request, &mut Events) -> Result<(), JudgeError>;

/// Runs the judge program, and returns its exit status.
fn run(answer: Answer<'_>) -> ExitCode {
    // Panics in checks are caught and reported as errors.
    panic::set_hook(Box::new(|info| {
        runner::os_error::report_panic(info);
        calls::record_panic(info);
    }));

    match serve(answer) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            // The grader includes this in its error message.
            let _ = writeln!(io::stderr(), "{error}");
            ExitCode::FAILURE
        }
    }
}

/// Reads the grader's request from standard input, and answers it. The last event is
/// [`Event::Done`] only if nothing went wrong. If a check has a bug, the last event has the check's
/// name, so that the grader's error can name the file.
fn serve(answer: Answer<'_>) -> Result<(), JudgeError> {
    let mut events = Events::take_standard_output()?;

    let result = answer(read_request()?, &mut events);
    match &result {
        Ok(()) => events.emit(&Event::Done)?,
        Err(JudgeError::FaultyCheck { name, message }) => events.emit(&Event::Faulty {
            name: name.clone(),
            reason: message.clone(),
        })?,
        Err(_) => {}
    }
    result
}

/// Carries out `request`, and prints the results as events.
///
/// The request is to run checks, to replay stored counterexamples, to study the reference, to
/// survey the steps of checks, or to measure performance budgets.
fn answer_request<L: Protocol>(
    judge: &mut Judge<'_, L>,
    request: Request,
) -> Result<(), JudgeError> {
    let reference = judge.reference;
    match request {
        Request::Check {
            launcher,
            checks: names,
            needs,
            seed,
            shrinks,
            timeouts,
        } => {
            judge.needs = needs;

            // While a hang is shrunk, the timeouts are shortened according to the time that a
            // second copy of the reference takes.
            let timed_reference = Some(InProcess::new(reference));
            let mut submission = Remote::new(launcher, timeouts, timed_reference);

            for name in &names {
                let task = Task::Search { seed, shrinks };
                let mut reference = InProcess::new(reference);
                let status = judge.run_check(name, task, &mut submission, &mut reference)?;
                if status == Status::TimedOut {
                    break;
                }
            }
            judge.emit_results(&mut submission)?;
        }
        Request::Replay {
            launcher,
            reference: reference_launcher,
            cases,
            needs,
            timeouts,
            detailed,
        } => {
            judge.needs = needs;
            judge.replay(launcher, reference_launcher, cases, timeouts, detailed)?;
        }
        Request::Study { checks: names } => {
            for name in names {
                judge.study(name)?;
            }
        }
        Request::Survey { checks: names } => {
            for name in names {
                judge.survey(name)?;
            }
        }
        Request::Measure {
            candidate,
            baseline,
            budgets,
            timeouts,
        } => {
            let bench = Bench::new(&candidate, &baseline, timeouts, Settings::default());
            measure_budgets(bench, &budgets, judge.events)?;
        }
    }
    Ok(())
}

/// Measures the budgets in order and emits an event for each.
fn measure_budgets(
    mut bench: Bench,
    budgets: &[Budget],
    events: &mut Events,
) -> Result<(), JudgeError> {
    for budget in budgets {
        let event = bench.grade(budget).map_err(|error| match error {
            // A workload that panics on the reference is faulty. The host may have caused any other
            // status.
            InternalError::BaselineFailed(Status::Failed, detail) => JudgeError::FaultyCheck {
                name: budget.id.clone(),
                message: format!("on the reference, it {detail}"),
            },
            other => other.into(),
        })?;
        events.emit(&event)?;
    }
    Ok(())
}

/// The source of a check's scripts.
enum Task {
    /// Generate scripts from a seed.
    Search { seed: u64, shrinks: bool },
    /// Run one stored script.
    Replay {
        script: StoredScript,
        detailed: bool,
    },
}

/// Runs the checks of one exercise and reports their results.
struct Judge<'a, L: Protocol> {
    checks: &'a [Check<L>],
    reference: Driver<L>,
    source: Source,
    events: &'a mut Events,
    needs: Needs,
    pending: Pending<L>,
}

impl<'a, L: Protocol> Judge<'a, L> {
    fn new(
        checks: &'a [Check<L>],
        reference: Driver<L>,
        source: Source,
        events: &'a mut Events,
    ) -> Self {
        Self {
            checks,
            reference,
            source,
            events,
            needs: Needs::new(),
            pending: Pending::default(),
        }
    }

    fn find(&self, name: &str) -> Result<&'a Check<L>, JudgeError> {
        let check = self.checks.iter().find(|check| check.name == name);
        check.ok_or_else(|| JudgeError::UnknownCheck(name.to_owned()))
    }

    /// Runs the check `name` on the reference alone, and sends the result to the grader.
    fn study(&mut self, name: String) -> Result<(), JudgeError> {
        let check = self.find(&name)?;
        let mut subject = InProcess::new(self.reference);
        let mut reference = InProcess::new(self.reference);
        let mut runner = PropertyRunner::new(&mut subject, &mut reference, 0, &name);

        let (verdict, findings) = runner.study(check.run);
        let mistake = match verdict {
            Verdict::Error(message) => Some(sanitize(&message)),
            _ => None,
        };
        self.events.emit(&Event::Study(Study {
            name,
            mistake,
            answers: findings.answers,
            is_cut_short: findings.is_cut_short,
        }))
    }

    /// Finds the steps that the check `name` takes on the reference, and sends them to the grader.
    fn survey(&mut self, name: String) -> Result<(), JudgeError> {
        let check = self.find(&name)?;
        let mut subject = InProcess::new(self.reference);
        let mut reference = InProcess::new(self.reference);
        let mut runner = PropertyRunner::new(&mut subject, &mut reference, 0, &name);

        let (verdict, steps) = runner.survey(check.run);

        // This fails if the check has a bug.
        CheckResult::new(&name, verdict)?;
        self.events.emit(&Event::Survey(Survey { name, steps }))
    }

    /// Replays stored counterexamples, and sends the results to the grader. Each element of `cases`
    /// is the name of a check and the script to run under that check.
    ///
    /// `launcher` is the command that starts the submission in the sandbox. If `detailed` is set,
    /// every call is reported with its output.
    ///
    /// With a `reference_launcher`, the scripts are not trusted. That command then starts the
    /// reference in a sandbox of its own, and the scripts never run in the judge's process.
    fn replay(
        &mut self,
        launcher: Launcher,
        reference_launcher: Option<Launcher>,
        cases: Vec<(String, StoredScript)>,
        timeouts: Timeouts,
        detailed: bool,
    ) -> Result<(), JudgeError> {
        let mut confined_reference =
            reference_launcher.map(|launcher| Remote::new(launcher, timeouts, None));

        // After a hang, the time limits are reduced to a multiple of the time that the reference
        // needs. The reference is timed in the judge's process, which must not run untrusted
        // scripts.
        let timed_reference = match confined_reference {
            Some(_) => None,
            None => Some(InProcess::new(self.reference)),
        };
        let mut submission = Remote::new(launcher, timeouts, timed_reference);
        if detailed {
            submission.capture_output();
        }

        for (name, script) in cases {
            let task = Task::Replay { script, detailed };
            if let Some(reference) = &mut confined_reference {
                self.run_check(&name, task, &mut submission, reference)?;

                if let Some(error) = reference.take_host_fault() {
                    return Err(error.into());
                }
            } else {
                let mut reference = InProcess::new(self.reference);
                self.run_check(&name, task, &mut submission, &mut reference)?;
            }
        }
        self.emit_results(&mut submission)
    }

    /// Sends the results of all checks to the grader. A counterexample may come with a Rust test
    /// that reproduces it. Such counterexamples are first run again, and a test is dropped unless
    /// its failure recurs reliably.
    fn emit_results(&mut self, submission: &mut Remote<L>) -> Result<(), JudgeError> {
        // The scripts belong to several checks, so the timeouts of the last check must not apply.
        submission.lift_check_timeouts();

        let events = self.pending.confirm(submission);
        if let Some(error) = submission.take_host_fault() {
            return Err(error.into());
        }

        for event in &events {
            self.events.emit(event)?;
        }
        Ok(())
    }

    /// Runs the hidden check `name` on `submission`, and queues its result in `self.pending`, from
    /// where it is later sent to the grader. `task` says whether to search for a failing script or
    /// to replay a stored script. A detailed replay also queues the list of its calls, before the
    /// result. Returns the check's verdict.
    ///
    /// # Errors
    ///
    /// Fails without a result if the check is unknown or faulty, or the host cannot start a runner.
    fn run_check(
        &mut self,
        name: &str,
        task: Task,
        submission: &mut Remote<L>,
        reference: &mut dyn Subject<L>,
    ) -> Result<Status, JudgeError> {
        let check = self.find(name)?;
        let needs = self.needs.get(name).cloned().unwrap_or_default();

        submission.reset(name, needs.timeouts);
        let started = Instant::now();

        let mut runner = task.into_runner(name, &mut *submission, reference);
        let raw_verdict = runner.run_with_needs(check.run, needs);
        let (verdict, calls) = runner.finish_replay(raw_verdict);
        let runs = runner.runs();

        // The script of a generated test runs again after the last check, to make sure that the
        // failure recurs.
        let result = CheckResult::new(name, verdict);
        let test = result.as_ref().ok().and_then(CheckResult::test);
        let confirmation = test.and_then(|test| runner.take_confirmation(test));

        // Report a fault of the host before any error in `result`, because the fault may have
        // caused that error.
        if let Some(error) = submission.take_host_fault() {
            return Err(error.into());
        }

        let wall_ms = started.elapsed().as_secs_f64() * 1e3;
        let cpu_ms = submission.cpu().as_secs_f64() * 1e3;
        // Count the restarts of the submission's process. Its very first start is not a restart.
        let restarts = submission.starts().saturating_sub(1);

        // These are the crashes and hangs that did not recur when their script was repeated.
        let unreproduced = submission.take_unreproduced();

        let mut result = result?;
        if self.source == Source::ChecksRs {
            result.prepend_to_test(SELECT_CHECKS_RS);
        }

        if !calls.is_empty() {
            self.pending.push(Event::Calls(calls), None);
        }
        let event = Event::Check {
            name: name.to_owned(),
            verdict: result.status,
            detail: result.detail,
            counterexample: result.counterexample,
            runs,
            restarts,
            crash: result.crash,
            unreproduced,
            peak: submission.peak(),
            cpu_ms,
            wall_ms,
        };
        self.pending.push(event, confirmation);
        Ok(result.status)
    }
}

impl Task {
    /// Creates the property runner that carries out this task for the check `name`.
    fn into_runner<'a, L: Protocol>(
        self,
        name: &str,
        submission: &'a mut dyn Subject<L>,
        reference: &'a mut dyn Subject<L>,
    ) -> PropertyRunner<'a, L> {
        match self {
            Self::Search { seed, shrinks } => {
                let mut runner = PropertyRunner::new(submission, reference, seed, name);
                runner.shrinks(shrinks);
                runner
            }
            Self::Replay { script, detailed } => {
                let mut runner = PropertyRunner::new(submission, reference, 0, name);
                runner.start_replay(script, detailed);
                runner
            }
        }
    }
}

/// Runs the hidden checks on the reference, for `cargo test`. `reference` creates a driver that
/// calls the reference.
///
/// A test build cannot preempt threads, so a check of two racing operations only runs them one
/// after the other. Such a check is then inconclusive, which is accepted here.
///
/// # Panics
///
/// Panics with the counterexample if a check fails.
pub fn test<L: Protocol>(checks: &[Check<L>], reference: Driver<L>) {
    for check in checks {
        // The reference is both the implementation under test and the source of expected values.
        let mut subject = InProcess::<L>::new(reference);
        let mut oracle = InProcess::<L>::new(reference);
        let mut runner = PropertyRunner::new(&mut subject, &mut oracle, 0, check.name);
        let verdict = runner.run_check(check.run);

        let result =
            CheckResult::new(check.name, verdict).unwrap_or_else(|error| panic!("{error}"));
        let is_skipped_race = result.status == Status::Inconclusive && runner.has_skipped_race();
        if result.status == Status::Passed || is_skipped_race {
            continue;
        }

        let counterexample = result
            .counterexample
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default();
        panic!(
            "{} {:?}: {}\n{counterexample}",
            check.name, result.status, result.detail
        );
    }
}
