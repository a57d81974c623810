//! Health probes against a loopback server.

use ex15_protocol::Answer::{self, Status};
use ex15_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};

use crate::judge::fixed;

/// Runs each step as a script of its own.
fn each_step(property: &mut PropertyRunner<Script>, steps: Vec<Step>) -> Verdict {
    fixed::run(
        property,
        steps.into_iter().map(|step| vec![step]).collect(),
        &matches_reference,
    )
}

/// Checks a single step that must return true.
fn is_true(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next() {
        Some((at, _, Response::is_dated(false) | Response::other_probe_passes(false))) => {
            Err(Violation::wrong_value(at, true, false))
        }
        _ => Ok(()),
    }
}

/// R14: each probe requests its own path, and passes exactly when the status is from 200 to 299.
pub fn probe_passes_only_on_a_2xx_status(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::from(
        [(200, 503), (500, 200), (204, 300), (301, 299), (404, 456), (429, 304)]
            .map(|(live, ready)| probe(Status(live), Status(ready))),
    );
    steps.extend([
        probe(Answer::RedirectToReady, Status(200)),
        probe(Answer::Split200, Answer::Error503Mentioning200),
        probe(Answer::Binary200, Status(201)),
        probe_again("/Api/v1/health?full=1&at=/".to_owned(), vec![200, 503, 200]),
    ]);
    each_step(property, steps)
}

/// R14: a probe fails if the connection is refused or closed, or the response is not HTTP.
pub fn probe_fails_without_an_http_response(property: &mut PropertyRunner<Script>) -> Verdict {
    let failures = [Answer::NotHttp, Answer::Closes, Answer::Rtsp200]
        .into_iter()
        .flat_map(|answer| [probe(answer, Status(200)), probe(Status(200), answer)]);
    each_step(property, failures.chain([probe_nobody()]).collect())
}

/// R14: a probe reports the server's present answer, whatever it answered before.
pub fn probe_does_not_reuse_an_earlier_result(property: &mut PropertyRunner<Script>) -> Verdict {
    let answers = [Answer::Closes, Status(503), Answer::NotHttp].map(|failure| [Status(200), failure]);
    each_step(
        property,
        vec![probe_in_turn([answers.concat(), vec![Status(200)]].concat())],
    )
}

/// R14: a probe without a response within `interval` fails, and does not affect the other probe.
pub fn probe_times_out_on_a_silent_server(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec![vec![probe_mute(true)], vec![probe_mute(false)]];
    let verdict = property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::probe_mute { is_live_mute }, Response::probe_mute(health)) = (step, seen) {
                let (field, passed) = if *is_live_mute {
                    ("liveness", health.liveness)
                } else {
                    ("readiness", health.readiness)
                };
                if passed {
                    return Err(Violation::new(at, format!("{field}: false"), format!("{field}: true")));
                }
            }
        }
        Ok(())
    });
    let scripts = vec![vec![other_probe_passes(true)], vec![other_probe_passes(false)]];
    verdict.and_then(|| fixed::run(property, scripts, &is_true))
}

/// R14: `last_check` is taken during `check`.
pub fn health_check_sets_last_check(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::never([[is_dated()]]), is_true)
}
