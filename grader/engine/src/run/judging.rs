//! Runs judge programs. Judges are trusted, so their failures are errors and never verdicts.

use std::path::Path;

use judge_shared::disk::DiskLimit;
use judge_shared::wire::{self, Event, Request};
use nix::libc::{SIGHUP, SIGINT, SIGKILL, SIGTERM};

use super::check_run::CheckRun;
use super::checks::record;
use super::error::JudgeError;
use moulinette_host::isolation;
use moulinette_model::ids::CheckId;
use moulinette_model::limits::Limits;
use moulinette_model::repetition::RepetitionCause;
use moulinette_model::run_results::{Counterexample, CounterexampleStep, StoredScript};
use moulinette_model::verdict::{Resource, Verdict};
use sandbox::{Job, Launcher, Outcome, Profile, Sandbox, Termination};

/// The output limit of a judge, far above normal use.
const MAX_OUTPUT_BYTES: u64 = 64 << 20;

/// An error shows about this many characters from the end of a judge's standard error.
const MAX_STDERR_CHARS: usize = 2000;

/// Converts `launcher`, the command that starts a runner in the sandbox, to the form in which a
/// judge receives it. The judge applies the disk limit of `limits` to the runner's working
/// directory, `folder`.
pub(super) fn for_judge(
    launcher: &Launcher,
    folder: &Path,
    limits: &Limits,
) -> Result<judge_shared::Launcher, JudgeError> {
    if folder.to_str().is_none() {
        return Err(JudgeError::NotUtf8(folder.into()));
    }
    let disk = DiskLimit {
        folder: folder.to_owned(),
        bytes: limits.disk,
    };

    let mut argv = Vec::new();
    for argument in launcher.argv() {
        let Some(text) = argument.to_str() else {
            return Err(JudgeError::NotUtf8(argument.into()));
        };
        argv.push(text.to_owned());
    }
    Ok(judge_shared::Launcher::new(argv, Some(disk)))
}

/// The output of a judge.
pub(super) struct Judged {
    /// The events that the judge printed before [`Event::Done`].
    pub(super) events: Vec<Event>,
    /// The outcome of the judge's job, which includes the submission's processes.
    pub(super) outcome: Outcome,
}

/// Decides whether the submission is to blame for the `error` of a judge. If the submission could
/// have killed or stopped the judge, returns the verdict `Crashed` for each of the checks `ids`.
/// Otherwise returns `error`.
///
/// A submission can do that only if the sandbox lets it send signals. Signals are harder to confine
/// if the submission `may_start_programs`.
pub(super) fn blame_submission(
    error: JudgeError,
    sandbox: &dyn Sandbox,
    may_start_programs: bool,
    ids: impl Iterator<Item = CheckId>,
) -> Result<Vec<CheckRun>, JudgeError> {
    let JudgeError::Interrupted { termination, .. } = error else {
        return Err(error);
    };

    // The seccomp filter is enough to keep a submission from suspending the judge. Whether it can
    // kill the judge depends on further layers of the sandbox.
    let is_judge_protected = match termination {
        Termination::Suspended => isolation::has(sandbox, "seccomp"),
        _ => isolation::confines_signals(sandbox, may_start_programs),
    };
    if is_judge_protected {
        return Err(error);
    }

    let detail = format!("the process that ran this check {termination}");
    // The signal may still have come from the host, so the checks are repeated.
    let crash = |id| CheckRun {
        record: record(id, Verdict::Crashed, &detail),
        doubt: Some(RepetitionCause::Unknown),
    };
    Ok(ids.map(crash).collect())
}

/// Runs the program `judge` in `directory`, and sends it one `request` as JSON. Returns the outcome
/// of its job, and the events, such as the results of checks, that it printed before its final
/// `Done`.
///
/// `script_limits` are the limits that the judge applies to the submission for one script.
pub(super) fn run(
    sandbox: &dyn Sandbox,
    judge: &Path,
    directory: &Path,
    request: &Request,
    script_limits: &Limits,
) -> Result<Judged, JudgeError> {
    // The CPU time of the submission's processes counts towards the judge's own limit, so that
    // limit must leave each check room for several scripts that time out.
    let check_count = match request {
        Request::Study { .. } | Request::Survey { .. } => 1,
        Request::Check { checks, .. } => checks.len(),
        Request::Replay { cases, .. } => cases.len(),
        Request::Measure { budgets, .. } => budgets.len(),
    };
    let cpu_per_check = Limits::trusted().cpu.max(script_limits.cpu * 15);
    let cpu = cpu_per_check * check_count.max(1) as u32;
    let limits = Limits {
        cpu,
        wall: cpu * 4,
        output: MAX_OUTPUT_BYTES,
        ..Limits::trusted()
    };

    let mut job = Job::new(judge, directory, limits, Profile::Trusted);
    job.stdin = serde_json::to_vec(request).expect("a request is plain data");
    let outcome = sandbox.run(&job)?;

    // A judge that was stopped or killed from outside gets an error of its own, because the
    // submission or the host may be to blame.
    let termination = outcome.termination;
    let is_interrupted = matches!(
        termination,
        Termination::Suspended | Termination::Signalled(SIGKILL | SIGTERM | SIGINT | SIGHUP)
    );
    if is_interrupted {
        let program = judge.to_owned();
        return Err(JudgeError::Interrupted {
            program,
            termination,
        });
    }
    if !termination.success() {
        // If a check has a bug, the judge prints `Faulty` as its last event and fails.
        let mut events = parse_events(&outcome.stdout).unwrap_or_default();
        if let Some(Event::Faulty { name, reason }) = events.pop() {
            return Err(JudgeError::Faulty { name, reason });
        }
        return Err(failure(judge, &outcome, termination.to_string()));
    }

    let mut events = match parse_events(&outcome.stdout) {
        Ok(events) => events,
        Err(error) => {
            let how = format!("printed invalid output ({error})");
            return Err(failure(judge, &outcome, how));
        }
    };
    match events.pop() {
        Some(Event::Done) => Ok(Judged { events, outcome }),
        _ => Err(JudgeError::Incomplete(judge.to_owned())),
    }
}

/// Parses one JSON event from each line that is not empty.
fn parse_events(stdout: &[u8]) -> serde_json::Result<Vec<Event>> {
    stdout
        .split(|byte| *byte == b'\n')
        .filter(|line| !line.is_empty())
        .map(serde_json::from_slice)
        .collect()
}

/// Returns the error for a judge that ended as `how` describes, with the end of its standard error.
fn failure(judge: &Path, outcome: &Outcome, how: String) -> JudgeError {
    let stderr = String::from_utf8_lossy(&outcome.stderr);
    let first_shown = stderr.char_indices().rev().nth(MAX_STDERR_CHARS);
    let start = first_shown.map_or(0, |(offset, _)| offset);

    JudgeError::Failed {
        program: judge.to_owned(),
        termination: how,
        stderr: stderr[start..].trim().to_owned(),
    }
}

/// Converts the status that a judge reports for a check to the scorecard's verdict. Also returns
/// the resource that ran out, if the verdict is `Exhausted`.
pub(super) fn verdict(verdict: wire::Status) -> (Verdict, Option<Resource>) {
    match verdict {
        wire::Status::Passed => (Verdict::Passed, None),
        wire::Status::Failed => (Verdict::Failed, None),
        wire::Status::TimedOut => (Verdict::TimedOut, None),
        wire::Status::Crashed => (Verdict::Crashed, None),
        wire::Status::OutOfMemory => (Verdict::Exhausted, Some(Resource::Memory)),
        wire::Status::OutOfDisk => (Verdict::Exhausted, Some(Resource::Disk)),
        wire::Status::NotCompiled => (Verdict::NotCompiled, None),
        wire::Status::Unwritten => (Verdict::Unwritten, None),
        wire::Status::Inconclusive => (Verdict::Inconclusive, None),
    }
}

/// Converts a judge's counterexample to the scorecard's type.
pub(super) fn counterexample(judged: judge_shared::Counterexample) -> Counterexample {
    let steps = judged.lines.into_iter().map(|line| CounterexampleStep {
        call: line.call,
        actual: line.actual,
        expected: line.expected,
    });
    let script = judged.script.map(|script| StoredScript {
        property: script.part,
        steps: script.steps,
    });

    Counterexample {
        steps: steps.collect(),
        violation: judged.violation,
        found_after: judged.found_after,
        diagram: judged.diagram.map(|boxed| *boxed),
        script,
        test: judged.test,
    }
}
