//! Asks a judge for the scripts of a check, with the reference's answers.

use judge::ReplayedCall;
use judge::wire::{Event, Request, SAMPLE_MARKER};
use sandbox::{Job, Limits, Profile, Termination};

use super::{JudgeError, RunError, judging};
use moulinette_compile::context::Context;

/// The calls of one script, each with its result.
pub type Script = Vec<ReplayedCall>;

/// The reason why a check cannot be run on the reference.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Unsampled {
    #[error("the reference {termination}, at `{script}`; narrow the inputs")]
    Unfinished {
        termination: Termination,
        script: String,
    },
    #[error("{0}")]
    Faulty(String),
}

/// Returns the scripts of the check `name`.
///
/// The reference runs in the judge, which normally has generous limits. Here all scripts together
/// get the time of one, because nobody has yet seen that the reference returns on these inputs.
pub(crate) fn sample(
    context: &Context,
    name: &str,
    seed: u64,
) -> Result<Result<Vec<Script>, Unsampled>, RunError> {
    let of_script = context.package.exercise.limits.limits();
    let limits = Limits {
        cpu: of_script.cpu,
        wall: of_script.cpu * 60,
        ..Limits::trusted()
    };
    let request = Request::Sample {
        check: name.to_owned(),
        seed,
    };

    let workdir = context.workdir()?;
    let judge = context.kit.judge();
    let scratch = workdir.scratch("judge")?;
    let mut job = Job::new(judge, &scratch, limits, Profile::Trusted);
    job.stdin = serde_json::to_vec(&request).expect("a request is plain data");
    let outcome = context.sandbox().run(&job)?;

    if !outcome.termination.success() {
        let stderr = String::from_utf8_lossy(&outcome.stderr);
        return Ok(Err(explain(outcome.termination, &stderr)));
    }

    let events = judging::parse_events(&outcome.stdout)
        .map_err(|_| JudgeError::Incomplete(judge.to_owned()))?;
    let mut scripts = Vec::new();
    for event in events {
        if let Event::Calls(calls) = event {
            scripts.push(calls);
        }
    }
    Ok(Ok(scripts))
}

/// Explains the failure of a judge. It exits with the status 1 after printing an error.
fn explain(termination: Termination, stderr: &str) -> Unsampled {
    let mut lines = stderr.lines().rev();
    if termination == Termination::Exited(1) {
        let message = lines.next().unwrap_or_default();
        let message = message.trim_end_matches("; report it to the author of the course");
        return Unsampled::Faulty(message.to_owned());
    }

    match lines.find_map(|line| line.strip_prefix(SAMPLE_MARKER)) {
        Some(script) => Unsampled::Unfinished {
            termination,
            script: script.to_owned(),
        },
        None => Unsampled::Faulty(format!("the judge {termination} before its first input")),
    }
}
