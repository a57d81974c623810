//! Health probes against a loopback server.

use ex15_protocol::Answer::{self, Status};
use ex15_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};

use crate::judge::check_fixed;

/// The interval for a probe that is never answered, in milliseconds.
const SHORT_INTERVAL_MS: u32 = 60;

/// Runs each step as a script of its own, and compares its response with the reference.
fn compare_each(property: &mut PropertyRunner<Script>, steps: Vec<Step>) -> Verdict {
    let scripts: Vec<Vec<Step>> = steps.into_iter().map(|step| vec![step]).collect();
    check_fixed(property, &scripts, matches_reference)
}

/// R11: in `check`, a healthy node passes both probes, and an unreachable node passes neither.
pub fn probes_tell_a_live_node_from_a_dead_one(property: &mut PropertyRunner<Script>) -> Verdict {
    compare_each(property, vec![probe(Status(200), Status(200)), probe_closed_port()])
}

/// R11: `check` finds a node that is still joining alive, but not ready.
pub fn joining_node_is_alive_but_not_ready(property: &mut PropertyRunner<Script>) -> Verdict {
    compare_each(property, vec![probe_joining()])
}

/// R16: each probe requests its own path, and passes exactly when the status is from 200 to 299.
pub fn probe_passes_only_on_a_2xx_status(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for (live, ready) in [(200, 503), (500, 500), (204, 404), (200, 204)] {
        steps.push(probe(Status(live), Status(ready)));
    }

    compare_each(property, steps)
}

/// R16: each probe passes on the status 200, and fails on a closed connection or a response that is
/// not HTTP.
pub fn probe_fails_without_an_http_response(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut steps = Vec::new();
    for failure in [Answer::NotHttp, Answer::Closes] {
        steps.push(probe(failure, failure));
        steps.push(probe(Status(200), failure));
    }

    compare_each(property, steps)
}

/// R16: a probe without a response within `interval` fails.
pub fn probe_times_out_on_a_silent_server(property: &mut PropertyRunner<Script>) -> Verdict {
    compare_each(property, vec![probe_unanswered(SHORT_INTERVAL_MS)])
}
