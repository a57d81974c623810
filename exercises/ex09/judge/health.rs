//! Checks of the statuses that active health checks give to services.

use std::collections::BTreeMap;

use ex09_protocol::Probe::{self, Http, HttpHead, Tcp, Ttl};
use ex09_protocol::Status::{self, Critical, Passing, Warning};
use ex09_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::services::filters_by_status;
use crate::judge::{L0, L1, L2, L3};

/// The HTTP status with which each running server answers.
type Servers = BTreeMap<Slot, u16>;

/// Returns the statuses that a service with these `checks` may have.
fn allowed_statuses(servers: &Servers, checks: &[Probe]) -> Vec<Status> {
    let mut has_wrong_answer = false;
    for check in checks {
        match check {
            Ttl => {}
            Tcp(server) | Http(server, _) | HttpHead(server, _) if !servers.contains_key(server) => {
                return vec![Critical];
            }
            Tcp(_) => {}
            Http(server, expected) | HttpHead(server, expected) => has_wrong_answer |= servers[server] != *expected,
        }
    }

    if has_wrong_answer {
        vec![Warning, Critical]
    } else {
        vec![Passing]
    }
}

/// The property that each awaited status is reached, and that the status filter agrees. Scripts
/// await only the statuses that the statement requires, and are never shrunk.
fn reaches_each_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::becomes { slot, wanted }, Response::becomes(false)) = (step, response) {
            let expected = format!("service-{slot} becomes one of {wanted:?}");
            return Err(Violation::new(at, expected, "it keeps another status, or is not found"));
        }
    }
    filters_by_status(case)
}

/// R14: a service is `Passing` if and only if all its checks pass, and `Critical` if one cannot
/// connect.
pub fn health_checks_determine_the_service_status(property: &mut PropertyRunner<Script>) -> Verdict {
    const OK: Slot = 0;
    const NO_CONTENT: Slot = 1;
    const STOPPED: Slot = 2;
    const UNAVAILABLE: Slot = 3;
    let servers = Servers::from([(OK, 200), (NO_CONTENT, 204), (UNAVAILABLE, 503)]);

    let late_check_is_skipped = [vec![Tcp(OK); 16], vec![Tcp(STOPPED)]].concat();
    let late_services_are_skipped = vec![vec![Tcp(STOPPED)]; 5];
    let mut services = vec![
        vec![Tcp(OK), Http(OK, 200)],
        vec![Http(NO_CONTENT, 204)],
        vec![Http(NO_CONTENT, 200)],
        vec![Tcp(OK), Tcp(STOPPED)],
        vec![Http(STOPPED, 200), Tcp(NO_CONTENT)],
        vec![Http(UNAVAILABLE, 503)],
        vec![Http(OK, 204)],
        vec![HttpHead(OK, 200)],
        vec![Tcp(UNAVAILABLE), Http(UNAVAILABLE, 200)],
        vec![Http(UNAVAILABLE, 200), Tcp(STOPPED)],
        vec![Ttl, Tcp(STOPPED)],
        vec![Tcp(STOPPED), Ttl],
        late_check_is_skipped,
    ];
    services.extend(late_services_are_skipped);

    property.every(
        shrink::never([probe_services(&servers, &services)]),
        reaches_each_status,
    )
}

/// Returns a script that starts the `servers`, registers a service for each list of checks, awaits
/// the status of each service, and then filters by status.
fn probe_services(servers: &Servers, services: &[Vec<Probe>]) -> Vec<Step> {
    let mut steps = vec![probe_each_second()];
    for (server, status) in servers {
        steps.push(open(*server, *status));
    }

    for (slot, checks) in (0..).zip(services) {
        steps.push(register_checked(slot, checks.clone()));
    }
    for (slot, checks) in (0..).zip(services) {
        steps.push(becomes(slot, allowed_statuses(servers, checks)));
    }

    for status in [Passing, Warning, Critical] {
        steps.push(discover_status("service".into(), "checked".into(), Vec::new(), status));
    }
    steps
}

/// R14: a service's status follows its checks when a server stops, starts or is replaced.
pub fn health_checks_detect_later_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    const STOPS: Slot = 0;
    const STARTS: Slot = 1;
    const DEGRADES: Slot = 2;
    const NEVER_STARTS: Slot = 3;

    let before = vec![
        probe_each_second(),
        open(STOPS, 200),
        open(DEGRADES, 200),
        register_checked(L0, vec![Tcp(STOPS)]),
        register_checked(L1, vec![Http(STARTS, 200)]),
        register_checked(L2, vec![Http(DEGRADES, 200)]),
        register_checked(L3, vec![Tcp(DEGRADES)]),
        becomes(L0, vec![Passing]),
        becomes(L1, vec![Critical]),
        becomes(L2, vec![Passing]),
        becomes(L3, vec![Passing]),
    ];
    let changes = vec![
        open(DEGRADES, 500),
        register_checked(L3, vec![Tcp(NEVER_STARTS)]),
        stop(STOPS),
        open(STARTS, 200),
    ];
    let after = vec![
        becomes(L0, vec![Critical]),
        becomes(L1, vec![Passing]),
        becomes(L2, vec![Warning, Critical]),
        becomes(L3, vec![Critical]),
    ];
    property.every(shrink::never([[before, changes, after].concat()]), reaches_each_status)
}
