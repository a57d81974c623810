//! Health probes against a loopback server.

use ex15_protocol::Answer::{self, Status};
use ex15_protocol::{Health, Probe, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};

use crate::judge::check_fixed;

/// The interval for a probe that is never answered, in milliseconds.
const SHORT_INTERVAL_MS: u32 = 60;
/// The intervals that a probe gets in turn to pass, in milliseconds. The longer intervals allow for
/// a loaded machine.
const GROWING_INTERVALS_MS: [u32; 3] = [SHORT_INTERVAL_MS, 300, 2400];

/// Runs each step as a script of its own, and compares its response with the reference.
fn compare_each(property: &mut PropertyRunner<Script>, steps: Vec<Step>) -> Verdict {
    let scripts: Vec<Vec<Step>> = steps.into_iter().map(|step| vec![step]).collect();
    check_fixed(property, &scripts, matches_reference)
}

/// R14: each probe requests its own path, and passes exactly when the status is from 200 to 299.
pub fn probe_passes_only_on_a_2xx_status(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for (live, ready) in [(200, 503), (500, 200), (204, 300), (301, 299), (404, 456), (429, 304)] {
        steps.push(probe(Status(live), Status(ready)));
    }

    let follows_redirects = probe(Answer::RedirectToReady, Status(200));
    let searches_one_read_for_200 = probe(Answer::Split200, Answer::Error503Mentioning200);
    let needs_a_text_body = probe(Answer::Binary200, Status(201));
    let alters_the_path = probe_again("/Api/v1/health?full=1&at=/".to_owned(), vec![200, 503, 200]);
    steps.extend([
        follows_redirects,
        searches_one_read_for_200,
        needs_a_text_body,
        alters_the_path,
    ]);

    compare_each(property, steps)
}

/// R14: a probe fails if the connection is refused or closed, or the response is not HTTP.
pub fn probe_fails_without_an_http_response(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for failure in [Answer::NotHttp, Answer::Closes, Answer::Rtsp200] {
        steps.push(probe(failure, Status(200)));
        steps.push(probe(Status(200), failure));
    }
    steps.push(probe_closed_port());

    compare_each(property, steps)
}

/// R14: a probe reports the server's present answer, whatever it answered before.
pub fn probe_does_not_reuse_an_earlier_result(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut answers = vec![Status(200)];
    for failure in [Answer::Closes, Status(503), Answer::NotHttp] {
        answers.extend([failure, Status(200)]);
    }
    compare_each(property, vec![probe_in_turn(answers)])
}

/// Requires that the result of `probe` in `health` is `expected`.
fn require_result(at: usize, health: &Health, probe: Probe, expected: bool) -> Result<(), Violation> {
    let (field, actual) = match probe {
        Probe::Liveness => ("liveness", health.liveness),
        Probe::Readiness => ("readiness", health.readiness),
    };

    let violation = Violation::new(at, format!("{field}: {expected}"), format!("{field}: {actual}"));
    ensure!(actual == expected, violation);
    Ok(())
}

/// The property that a probe fails if the server never answers.
fn unanswered_probe_fails(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::probe_unanswered { unanswered, .. }, Response::probe_unanswered(health)) = (step, response) {
            require_result(at, health, *unanswered, false)?;
        }
    }
    Ok(())
}

/// The property that a probe passes although the server never answers the other probe.
fn answered_probe_passes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::probe_unanswered { unanswered, .. }, Response::probe_unanswered(health)) = (step, response) {
            let answered = match unanswered {
                Probe::Liveness => Probe::Readiness,
                Probe::Readiness => Probe::Liveness,
            };
            require_result(at, health, answered, true)?;
        }
    }
    Ok(())
}

/// R14: a probe without a response within `interval` fails, and does not affect the other probe.
pub fn probe_times_out_on_a_silent_server(property: &mut PropertyRunner<Script>) -> Verdict {
    let probes = [Probe::Liveness, Probe::Readiness];

    let scripts = probes.map(|unanswered| vec![probe_unanswered(unanswered, SHORT_INTERVAL_MS)]);
    let mut verdict = check_fixed(property, &scripts, unanswered_probe_fails);

    for unanswered in probes {
        let attempts = GROWING_INTERVALS_MS.map(|interval_ms| vec![probe_unanswered(unanswered, interval_ms)]);
        verdict = verdict.and_then(|| property.retry(attempts, answered_probe_passes));
    }
    verdict
}

/// R14: `last_check` is taken during `check`.
pub fn health_check_sets_last_check(property: &mut PropertyRunner<Script>) -> Verdict {
    compare_each(property, vec![is_last_check_current()])
}
