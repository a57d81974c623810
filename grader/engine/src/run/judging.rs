//! Runs judge programs. Judges are trusted, so their failures are errors and never verdicts.

use std::path::{Path, PathBuf};

use judge::wire::{self, Event, Request};
use nix::libc::{SIGHUP, SIGINT, SIGKILL, SIGTERM};

use super::checks::record;
use super::evidence::Attempt;
use moulinette_host::isolation;
use moulinette_model::ids::CheckId;
use moulinette_model::limits::Limits;
use moulinette_model::run_results::{Counterexample, CounterexampleStep, StoredScript};
use moulinette_model::verdict::{Resource, Verdict};
use sandbox::{Job, Launcher, Outcome, Profile, Sandbox, SandboxError, Termination};

/// The output limit of a judge, far above normal use.
const MAX_OUTPUT_BYTES: u64 = 64 << 20;

/// The reason why a judge produced no results.
#[derive(Debug, thiserror::Error)]
pub enum JudgeError {
    /// The judge could not be started.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// The judge failed or printed invalid output.
    #[error("the judge `{program}` {termination}: {stderr}")]
    Failed {
        /// The judge's path.
        program: PathBuf,
        /// A description of the failure.
        termination: String,
        /// The tail of its standard error.
        stderr: String,
    },
    /// Another process killed or stopped the judge or its runner.
    #[error(
        "the judge `{program}` {termination}, so no mark is given; check that the host has enough memory, and try again"
    )]
    Interrupted {
        /// The judge's path.
        program: PathBuf,
        /// How its job ended.
        termination: Termination,
    },
    /// The judge omitted a result.
    #[error("the judge `{0}` did not answer every check; run `moulinette kit clean` and try again")]
    Incomplete(PathBuf),
    /// A path cannot be encoded in the JSON request.
    #[error("the path `{0}` is not UTF-8; use another cache or temporary directory")]
    NotUtf8(PathBuf),
}

/// Returns a launcher's command line as UTF-8.
pub(super) fn argv(launcher: &Launcher) -> Result<Vec<String>, JudgeError> {
    let text = |part: &std::ffi::OsString| {
        part.to_str()
            .map(str::to_owned)
            .ok_or_else(|| JudgeError::NotUtf8(part.into()))
    };
    launcher.argv().iter().map(text).collect()
}

/// The output of a judge.
pub(super) struct Judged {
    /// The events before [`Event::Done`].
    pub events: Vec<Event>,
    /// The judge's job, which includes the submission's processes.
    pub outcome: Outcome,
}

/// Returns crashes of the checks `ids` if the submission itself could have ended its judge with
/// `error`, and otherwise returns `error`. This takes a sandbox that lets it send signals.
pub(super) fn blame_submission(
    error: JudgeError,
    sandbox: &dyn Sandbox,
    children: bool,
    ids: impl Iterator<Item = CheckId>,
) -> Result<Vec<Attempt>, JudgeError> {
    let JudgeError::Interrupted { termination, .. } = error else {
        return Err(error);
    };
    let is_protected = match termination {
        Termination::Suspended => isolation::has(sandbox, "seccomp"),
        _ => isolation::confines_signals(sandbox, children),
    };
    if is_protected {
        return Err(error);
    }
    let crash = |id| Attempt {
        record: record(
            id,
            Verdict::Crashed,
            &format!("the process that ran this check {termination}"),
        ),
        is_final: false,
    };
    Ok(ids.map(crash).collect())
}

/// Runs a judge on one request. `script` are the limits that it applies to the submission.
pub(super) fn run(
    sandbox: &dyn Sandbox,
    judge: &Path,
    directory: &Path,
    request: &Request,
    script: &Limits,
) -> Result<Judged, JudgeError> {
    // The time of its runners counts too, so it must outlast several of their timeouts.
    let cpu = Limits::trusted().cpu.max(script.cpu * 15);
    let limits = Limits {
        cpu,
        wall: cpu * 4,
        output: MAX_OUTPUT_BYTES,
        ..Limits::trusted()
    };
    let mut job = Job::new(judge, directory, limits, Profile::Trusted);
    job.stdin = serde_json::to_vec(request).expect("a request is plain data");
    let outcome = sandbox.run(&job)?;
    let failed = |termination: String| {
        let stderr = String::from_utf8_lossy(&outcome.stderr);
        let start = stderr
            .char_indices()
            .rev()
            .nth(2000)
            .map_or(0, |(at, _)| at);
        JudgeError::Failed {
            program: judge.to_owned(),
            termination,
            stderr: stderr[start..].trim().to_owned(),
        }
    };
    if let termination @ (Termination::Suspended
    | Termination::Signalled(SIGKILL | SIGTERM | SIGINT | SIGHUP)) = outcome.termination
    {
        return Err(JudgeError::Interrupted {
            program: judge.to_owned(),
            termination,
        });
    }
    if !outcome.termination.success() {
        return Err(failed(outcome.termination.to_string()));
    }
    let mut events = Vec::new();
    for line in outcome
        .stdout
        .split(|byte| *byte == b'\n')
        .filter(|line| !line.is_empty())
    {
        events.push(
            serde_json::from_slice(line)
                .map_err(|error| failed(format!("printed invalid output ({error})")))?,
        );
    }
    match events.pop() {
        Some(Event::Done) => Ok(Judged { events, outcome }),
        _ => Err(JudgeError::Incomplete(judge.to_owned())),
    }
}

/// Converts a judge's status to a scorecard verdict.
pub(super) fn verdict(verdict: wire::Status) -> (Verdict, Option<Resource>) {
    match verdict {
        wire::Status::Passed => (Verdict::Passed, None),
        wire::Status::Failed => (Verdict::Failed, None),
        wire::Status::TimedOut => (Verdict::TimedOut, None),
        wire::Status::Crashed => (Verdict::Crashed, None),
        wire::Status::OutOfMemory => (Verdict::Exhausted, Some(Resource::Memory)),
        wire::Status::NotCompiled => (Verdict::NotCompiled, None),
        wire::Status::Inconclusive => (Verdict::Inconclusive, None),
    }
}

/// Converts a judge's counterexample to the scorecard's type.
pub(super) fn counterexample(found: judge::Counterexample) -> Counterexample {
    let line = |line: judge::Line| CounterexampleStep {
        call: line.call,
        actual: line.actual,
        expected: line.expected,
    };
    Counterexample {
        steps: found.lines.into_iter().map(line).collect(),
        violation: found.violation,
        found_after: found.found_after,
        diagram: found.diagram.map(|diagram| *diagram),
        script: found
            .script
            .map(|judge::StoredScript { part, steps }| StoredScript {
                property: part,
                steps,
            }),
        test: found.test,
    }
}
