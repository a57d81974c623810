//! Probes of a server on the loopback.

use ex15_protocol::{Answer, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{prelude::*, sample::select};

fn is_well(answer: Answer) -> bool {
    matches!(answer, Answer::Status(200..=299))
}

/// Objects to the first probe that this says something about.
fn check(
    property: &mut PropertyRunner<Script>,
    cases: u32,
    scripts: impl Strategy<Value = Vec<Step>>,
    wrong: impl Fn(&Step, &Response) -> Option<&'static str>,
) -> Verdict {
    property.cases(cases).forall(scripts, |case| {
        let mut steps = case.steps();
        let found = steps.find_map(|(at, step, seen)| Some(Violation::at(at, wrong(step, seen)?)));
        found.map_or(Ok(()), Err)
    })
}

fn judged(step: &Step, seen: &Response) -> Option<&'static str> {
    let (Step::probe { live, ready }, Response::probe(health)) = (step, seen) else {
        return None;
    };
    // A script that was cut down may have a status that is none.
    if [live, ready]
        .iter()
        .any(|answer| matches!(answer, Answer::Status(..200)))
    {
        return None;
    }
    if health.liveness != is_well(*live) {
        return Some("liveness should be whether /live was answered with a status from 200 to 299");
    }
    (health.readiness != is_well(*ready))
        .then_some("readiness should be whether /ready was answered with a status from 200 to 299")
}

/// R14: each probe asks its own path, and a status of 2xx is a success.
pub fn a_status_of_success_is_needed(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = || select(vec![200, 200, 204, 299, 301, 302, 404, 500, 503]).prop_map(Answer::Status);
    check(
        property,
        16,
        (status(), status()).prop_map(|(live, ready)| vec![probe(live, ready)]),
        judged,
    )
}

/// R14: something that is not HTTP, a closed connection and a refused one are failures.
pub fn no_answer_is_a_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let answer = || select(vec![Answer::Nonsense, Answer::Closes, Answer::Status(200)]);
    let scripts = prop_oneof![
        3 => (answer(), answer()).prop_map(|(live, ready)| vec![probe(live, ready)]),
        1 => Just(vec![probe_nobody()]),
    ];
    check(property, 12, scripts, |step, seen| match seen {
        Response::probe_nobody(health) if health.liveness || health.readiness => {
            Some("connections are refused there: neither alive nor ready")
        }
        _ => judged(step, seen),
    })
}

/// R14: a probe that is not answered within the interval is a failure.
pub fn a_silent_server_is_given_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = any::<bool>().prop_map(|is_live_mute| vec![probe_mute(is_live_mute)]);
    let verdict = check(property, 2, scripts, |step, seen| match (step, seen) {
        (Step::probe_mute { is_live_mute: true }, Response::probe_mute(health)) if health.liveness => {
            Some("/live is never answered: not alive")
        }
        (Step::probe_mute { is_live_mute: false }, Response::probe_mute(health)) if health.readiness => {
            Some("/ready is never answered: not ready")
        }
        _ => None,
    });
    if verdict != Verdict::Passed {
        return verdict;
    }
    check(property, 1, Just(vec![is_asked()]), |_, seen| {
        (*seen == Response::is_asked(false)).then_some("the server is not even asked: who asks nobody does not give up")
    })
}

/// R14: `last_check` is when the probes ran.
pub fn checks_are_dated(property: &mut PropertyRunner<Script>) -> Verdict {
    check(property, 2, Just(vec![is_dated()]), |_, seen| {
        (*seen == Response::is_dated(false)).then_some("last_check lies before the check began, or after it ended")
    })
}
