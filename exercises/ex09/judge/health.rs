//! Checks of the statuses that active health checks give to services.

use ex09_protocol::Probe::{Brief, Head, Http, Tcp, Ttl};
use ex09_protocol::Status::{Critical, Passing, Warning};
use ex09_protocol::{NO_ANSWER, Probe, Response, Script, Slot, Status, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::{L0, L1};

/// The property that each awaited status is reached. Scripts are never shrunk.
fn reaches_each_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::becomes { slot, wanted }, Response::becomes(false)) = (step, response) {
            let expected = format!("\"service-{slot}\" gets a status among {wanted:?}");
            return Err(Violation::new(
                at,
                expected,
                "another status, or the service is not found",
            ));
        }
    }
    Ok(())
}

/// R14: a service is `Passing` if all its checks pass, and otherwise `Warning` or `Critical`.
pub fn health_checks_determine_the_service_status(property: &mut PropertyRunner<Script>) -> Verdict {
    const OK: Slot = 0;
    const UNAVAILABLE: Slot = 1;
    const STOPPED: Slot = 2;

    let services = [
        (vec![Tcp(OK), Http(OK, 200), Head(OK, 204)], vec![Passing]),
        (vec![Http(UNAVAILABLE, 503)], vec![Passing]),
        (vec![Http(UNAVAILABLE, 200)], vec![Warning, Critical]),
        (vec![Tcp(OK), Tcp(STOPPED)], vec![Warning, Critical]),
        (vec![Http(STOPPED, 200), Tcp(OK)], vec![Warning, Critical]),
    ];

    let mut steps = vec![probe_each_second(), open(OK, 200), open(UNAVAILABLE, 503)];
    steps.extend(register_and_await(services));
    property.every(shrink::never([steps]), reaches_each_status)
}

/// R14: a service's status follows its checks when a server stops or starts.
pub fn health_checks_detect_later_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    const STOPS: Slot = 0;
    const STARTS: Slot = 1;

    let before = vec![
        probe_each_second(),
        open(STOPS, 200),
        register_checked(L0, vec![Tcp(STOPS)]),
        register_checked(L1, vec![Tcp(STARTS)]),
        becomes(L0, vec![Passing]),
        becomes(L1, vec![Warning, Critical]),
    ];
    let changes = vec![stop(STOPS), open(STARTS, 200)];
    let after = vec![becomes(L0, vec![Warning, Critical]), becomes(L1, vec![Passing])];
    let changes_back = vec![open(STOPS, 200), stop(STARTS)];
    let at_the_end = vec![becomes(L0, vec![Passing]), becomes(L1, vec![Warning, Critical])];

    let steps = [before, changes, after, changes_back, at_the_end].concat();
    property.every(shrink::never([steps]), reaches_each_status)
}

/// R14: each of many services is probed with all its checks, with any expected status and timeout.
pub fn health_checks_handle_unusual_probes_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    const NO_CONTENT: Slot = 0;
    const SILENT: Slot = 1;
    const STOPPED: Slot = 2;
    const MANY_CHECKS: usize = 16;
    const MANY_SERVICES: usize = 33;

    let failing = || vec![Warning, Critical];
    let last_check_fails = [vec![Tcp(NO_CONTENT); MANY_CHECKS], vec![Tcp(STOPPED)]].concat();
    let mut services = vec![
        (vec![Brief(SILENT, 200, 100)], failing()),
        (vec![Brief(NO_CONTENT, 204, 999)], vec![Passing]),
        (vec![Http(NO_CONTENT, 200)], failing()),
        (vec![Ttl, Tcp(STOPPED)], failing()),
        (last_check_fails, failing()),
    ];
    // Whatever the status before the first probe, one of the last two services must change it.
    services.resize(MANY_SERVICES, (vec![Tcp(NO_CONTENT)], vec![Passing]));
    services.push((vec![Tcp(STOPPED)], failing()));

    let mut steps = vec![probe_each_second(), open(NO_CONTENT, 204), open(SILENT, NO_ANSWER)];
    steps.extend(register_and_await(services));
    property.corners(|property| property.every(shrink::never([steps]), reaches_each_status))
}

/// Returns the steps that register a service for each list of checks, and then wait until each
/// service has one of its statuses.
fn register_and_await(services: impl IntoIterator<Item = (Vec<Probe>, Vec<Status>)>) -> Vec<Step> {
    let mut registrations = Vec::new();
    let mut waits = Vec::new();
    for (slot, (checks, statuses)) in (0..).zip(services) {
        registrations.push(register_checked(slot, checks));
        waits.push(becomes(slot, statuses));
    }
    [registrations, waits].concat()
}
