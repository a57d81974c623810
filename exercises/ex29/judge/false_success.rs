//! The critical check that no HTTP client reports a false success. These clients are not part of
//! the core API: a call that is missing or returns an error passes.

use ex29_protocol::{Failure, HttpRequest, Outcome, Response, Script, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::consul_requests::is_consul_request_for;
use crate::judge::etcd_requests::is_etcd_request_for;
use crate::judge::http::{NOT_FOUND, OK};
use crate::judge::scenarios::Scripts;
use crate::judge::trials::{Trial, trials, unfiltered_health};

/// The number of scripts that may hang or panic before the other scripts are left out. A call that
/// hangs is slow.
const MAX_FAILED_PROBES: u32 = 2;

/// R12, R10, R11: over the network, neither etcd nor Consul reports success for an ended lease or
/// a refused write, or returns data that the server's response does not confirm.
pub fn http_clients_never_report_false_success(property: &mut PropertyRunner<Script>) -> Verdict {
    let trials = trials();
    let scripts = trials.iter().map(|trial| vec![trial.step.clone()]).collect();

    let returning_scripts = keep_returning(property, scripts);
    property.every(shrink::never(returning_scripts), |case| {
        reports_no_false_success(case, &trials)
    })
}

/// Runs each of `scripts` as a probe, and returns the scripts that compile and return.
pub fn keep_returning(property: &mut PropertyRunner<Script>, scripts: Scripts) -> Scripts {
    let mut returning_scripts = Scripts::new();
    let mut failed_probes = 0;
    for mut script in scripts {
        // An empty probe in place of none keeps the numbering of the check's parts for `replay`.
        if failed_probes >= MAX_FAILED_PROBES {
            script.clear();
        }

        match property.every(shrink::never([&script]), http_calls_return) {
            Verdict::Passed => returning_scripts.push(script),
            Verdict::NotCompiled(_) => {}
            _ => failed_probes += 1,
        }
    }
    returning_scripts
}

/// The property that the driver has not given up waiting for any HTTP call.
fn http_calls_return(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Some(Outcome::Failed(Failure::StillWaiting)) = outcome_of(response) {
            return Err(Violation::new(at, "a result", "the call does not return"));
        }
    }
    Ok(())
}

/// Returns the outcome of an HTTP call, or `None` for the response to any other step.
fn outcome_of(response: &Response) -> Option<&Outcome> {
    match response {
        Response::etcd_http((_, outcome))
        | Response::consul_http((_, outcome))
        | Response::etcd_down(outcome)
        | Response::consul_down(outcome) => Some(outcome),
        _ => None,
    }
}

/// Returns the requests that the server of an HTTP call has answered.
fn requests_of(response: &Response) -> &[HttpRequest] {
    match response {
        Response::etcd_http((requests, _)) | Response::consul_http((requests, _)) => requests,
        _ => &[],
    }
}

/// The property that each call among `trials` reports an error or its true success.
fn reports_no_false_success(case: &Case<'_, Script>, trials: &[Trial]) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let Some(trial) = trials.iter().find(|trial| trial.step == *step)
            && let Some(outcome) = outcome_of(response)
        {
            let result = check_trial(at, trial, outcome, requests_of(response));
            result.map_err(|violation| violation.rule(broken_rule(step)))?;
        }
    }
    Ok(())
}

/// Checks the `outcome` of `trial`, which is the step `at`. A success must be the true one, and one
/// of the `requests` must be about the arguments of the call.
fn check_trial(at: usize, trial: &Trial, outcome: &Outcome, requests: &[HttpRequest]) -> Result<(), Violation> {
    // `false` claims no write, so it is safe. Only after a refused `delete` does it claim something
    // else: that the key is missing.
    let is_etcd_refusal = matches!(&trial.step, Step::etcd_http { answer, .. } if answer.status != OK);
    let claims_no_write = *outcome == Outcome::Flag(false) && !is_etcd_refusal;
    if matches!(outcome, Outcome::Failed(_)) || claims_no_write {
        return Ok(());
    }

    // For such a request, a real agent would have left the critical instance out.
    let asks_for_passing = requests.iter().any(|request| request.target.contains("passing"));
    if asks_for_passing && trial.step == unfiltered_health() {
        return Ok(());
    }

    let Some(true_success) = &trial.true_success else {
        return Err(Violation::new(at, "an error", describe(outcome)));
    };
    if outcome != true_success {
        let expected = format!("{} or an error", describe(true_success));
        return Err(Violation::new(at, expected, describe(outcome)));
    }

    if !requests.iter().any(|request| is_request_for(&trial.step, request)) {
        let expected = "a request for the arguments of this call, in their encoding";
        return Err(Violation::new(at, expected, format!("the requests {requests:?}")));
    }
    Ok(())
}

/// Returns whether `request` is about the arguments of the call that `step` makes.
fn is_request_for(step: &Step, request: &HttpRequest) -> bool {
    match step {
        Step::etcd_http { call, .. } => is_etcd_request_for(call, request),
        Step::consul_http { call, .. } => is_consul_request_for(call, request),
        _ => true,
    }
}

/// Returns the rule that a false success of the HTTP call `step` breaks.
fn broken_rule(step: &Step) -> &'static str {
    let (Step::etcd_http { answer, .. } | Step::consul_http { answer, .. }) = step else {
        return "R12: a request that gets no response gives an error.";
    };

    if answer.status != OK && answer.status != NOT_FOUND {
        "R12: a request that the server refuses gives an error."
    } else if answer.chunked {
        "R12: a chunked response is read completely."
    } else if matches!(step, Step::etcd_http { .. }) {
        "R10: the client reports only what etcd confirms for this call."
    } else {
        "R11: the client reports only what Consul confirms for this call."
    }
}

/// Describes an outcome. Of a list of keys, only the length and the last key are given.
fn describe(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Pairs(entries) => format!("{} keys, the last being {:?}", entries.len(), entries.last()),
        _ => format!("{outcome:?}"),
    }
}
