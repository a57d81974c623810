//! The judge program, and the same checks under `cargo test`.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;
use std::panic;
use std::process::ExitCode;
use std::time::Instant;

use runner::{Driver, Protocol};

use crate::counterexample::{Counterexample, sanitize};
use crate::in_process::InProcess;
use crate::process::remote::Remote;
use crate::property::{PropertyRunner, UNCONTROLLED, Verdict};
use crate::replay::StoredScript;
use crate::subject::Subject;
use crate::timeouts::Hangs;
use crate::wire::{self, Event, Request};

/// One hidden check, as [`main!`](crate::main!) finds it.
pub struct Check<L: Protocol> {
    /// The name of its function.
    pub name: &'static str,
    /// The check.
    pub run: fn(&mut PropertyRunner<'_, L>) -> Verdict,
}

/// The `main` of a judge program: reads a request, answers in events.
pub fn main<L: Protocol>(checks: &[Check<L>], reference: Driver<L>) -> ExitCode {
    // Panics in checks are caught and reported as errors.
    panic::set_hook(Box::new(runner::os_error::report_panic));
    match answer(checks, reference) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            // The grader includes this in its error message.
            let _ = writeln!(io::stderr(), "{error}");
            ExitCode::FAILURE
        }
    }
}

fn answer<L: Protocol>(checks: &[Check<L>], reference: Driver<L>) -> io::Result<()> {
    let mut events = Events::take_standard_output()?;
    match request()? {
        Request::Check {
            launcher,
            checks: names,
            seed,
            shrinks,
            timeouts,
            hangs,
        } => {
            let mut remote =
                Remote::new(launcher, timeouts, hangs, Some(InProcess::new(reference)));
            for name in &names {
                judge(
                    checks,
                    &mut InProcess::new(reference),
                    name,
                    Task::Search { seed, shrinks },
                    &mut remote,
                    &mut events,
                )?;
            }
        }
        Request::Replay {
            launcher,
            reference: confined,
            cases,
            timeouts,
            detailed,
        } => {
            let mut confined =
                confined.map(|launcher| Remote::new(launcher, timeouts, Hangs::default(), None));
            let calibration = confined.is_none().then(|| InProcess::new(reference));
            let mut remote = Remote::new(launcher, timeouts, Hangs::default(), calibration);
            let mut in_process = InProcess::new(reference);
            if detailed {
                remote.capture_output();
            }
            for (name, script) in cases {
                judge(
                    checks,
                    confined
                        .as_mut()
                        .map_or::<&mut dyn Subject<L>, _>(&mut in_process, |confined| confined),
                    &name,
                    Task::Replay { script, detailed },
                    &mut remote,
                    &mut events,
                )?;
                if let Some(error) = confined.as_mut().and_then(Remote::fault) {
                    return Err(error);
                }
            }
        }
        Request::Measure {
            candidate,
            baseline,
            budgets,
            timeouts,
            hangs,
        } => crate::timing::measure(
            &candidate,
            &baseline,
            &budgets,
            timeouts,
            hangs,
            &mut |event| events.emit(event),
        )?,
    }
    events.emit(&Event::Done)
}

/// Reads the request. Not generic, so that it is compiled once for all judges.
fn request() -> io::Result<Request> {
    serde_json::from_reader(io::stdin().lock()).map_err(io::Error::other)
}

/// The source of a check's scripts.
enum Task {
    Search {
        seed: u64,
        shrinks: bool,
    },
    Replay {
        script: StoredScript,
        detailed: bool,
    },
}

fn judge<L: Protocol>(
    checks: &[Check<L>],
    reference: &mut dyn Subject<L>,
    name: &str,
    task: Task,
    remote: &mut Remote<L>,
    events: &mut Events,
) -> io::Result<()> {
    let check = checks.iter().find(|check| check.name == name);
    let check = check.ok_or_else(|| io::Error::other(format!("there is no check `{name}`")))?;
    let (started, cpu, starts) = (Instant::now(), remote.cpu(), remote.starts());
    let seed = if let Task::Search { seed, .. } = task {
        seed
    } else {
        0
    };
    let mut runner = PropertyRunner::new(&mut *remote, reference, seed, name);
    match task {
        Task::Search { shrinks, .. } => runner.shrinks(shrinks),
        Task::Replay { script, detailed } => runner.start_replay(script, detailed),
    }
    let verdict = runner.run_check(check.run);
    let ((verdict, calls), runs) = (runner.finish_replay(verdict), runner.runs());
    if let Some(error) = remote.fault() {
        return Err(error);
    }
    let wall_ms = started.elapsed().as_secs_f64() * 1e3;
    let cpu_ms = (remote.cpu() - cpu).as_secs_f64() * 1e3;
    let restarts = (remote.starts() - starts).saturating_sub(u32::from(starts == 0));
    let (verdict, detail, counterexample) = flatten(name, verdict)?;
    if !calls.is_empty() {
        events.emit(&Event::Calls(calls))?;
    }
    events.emit(&Event::Check {
        name: name.to_owned(),
        verdict,
        detail,
        counterexample,
        runs,
        restarts,
        cpu_ms,
        wall_ms,
    })
}

/// Splits the verdict of the check `name` into the fields of its event. Fails for a faulty check.
fn flatten(
    name: &str,
    verdict: Verdict,
) -> io::Result<(wire::Status, String, Option<Counterexample>)> {
    let told = |verdict, counterexample: Counterexample| {
        (
            verdict,
            counterexample.violation.clone(),
            Some(counterexample),
        )
    };
    Ok(match verdict {
        Verdict::Passed => (wire::Status::Passed, String::new(), None),
        Verdict::Failed(counterexample) => told(wire::Status::Failed, counterexample),
        Verdict::Crashed(counterexample) => told(wire::Status::Crashed, counterexample),
        Verdict::TimedOut(counterexample) => told(wire::Status::TimedOut, counterexample),
        Verdict::OutOfMemory(counterexample) => told(wire::Status::OutOfMemory, counterexample),
        Verdict::NotCompiled(message) => (wire::Status::NotCompiled, sanitize(&message), None),
        Verdict::Inconclusive(message) => (wire::Status::Inconclusive, sanitize(&message), None),
        Verdict::Error(message) => {
            return Err(io::Error::other(format!(
                "bug in the check `{name}`: {}; report it to the author of the course",
                sanitize(&message)
            )));
        }
    })
}

/// The event stream to the grader.
struct Events(File);

impl Events {
    /// Reserves standard output for events. The reference runs in this process and may print, so
    /// its output is redirected to `/dev/null`.
    fn take_standard_output() -> io::Result<Self> {
        let events = io::stdout().as_fd().try_clone_to_owned()?;
        nix::unistd::dup2_stdout(File::options().write(true).open("/dev/null")?)?;
        Ok(Self(File::from(events)))
    }

    fn emit(&mut self, event: &Event) -> io::Result<()> {
        let mut line = serde_json::to_vec(event).map_err(io::Error::other)?;
        line.push(b'\n');
        self.0.write_all(&line)
    }
}

/// Runs the checks on the reference, for `cargo test`. That build is not instrumented, so races
/// run only in their sequential orders.
///
/// # Panics
///
/// Panics with the counterexample if a check fails.
pub fn test<L: Protocol>(checks: &[Check<L>], reference: Driver<L>) {
    for check in checks {
        let (mut subject, mut reference) = (
            InProcess::<L>::new(reference),
            InProcess::<L>::new(reference),
        );
        let verdict =
            PropertyRunner::new(&mut subject, &mut reference, 0, check.name).run_check(check.run);
        let (verdict, detail, counterexample) =
            flatten(check.name, verdict).unwrap_or_else(|error| panic!("{error}"));
        assert!(
            verdict == wire::Status::Passed || detail == UNCONTROLLED,
            "{} {verdict:?}: {detail}\n{}",
            check.name,
            counterexample
                .map(|counterexample| counterexample.to_string())
                .unwrap_or_default()
        );
    }
}
