//! Runs a `HealthChecker` against loopback servers.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use ex15::{HealthChecker, HealthProbes, NodeId, NodeInfo, NodeState};
use ex15_protocol::{Answer, Health, Probe};
use tokio::net::TcpSocket;

use super::server::Server;

/// The interval for a server that responds. The interval is so long that load causes no timeout.
const PATIENT_INTERVAL: Duration = Duration::from_secs(20);

const LIVE_PATH: &str = "/live";
const READY_PATH: &str = "/ready";
const SUCCESS: Answer = Answer::Status(200);

fn start_server(live: Option<Answer>, ready: Option<Answer>) -> Server {
    let server = Server::start();
    server.set_answer(LIVE_PATH, live);
    server.set_answer(READY_PATH, ready);
    server
}

fn new_checker(interval: Duration) -> HealthChecker {
    HealthChecker::new(interval)
        .with_liveness(LIVE_PATH)
        .with_readiness(READY_PATH)
}

/// Calls `check` on a node at `address`.
fn check_node(checker: &HealthChecker, address: SocketAddr) -> HealthProbes {
    let node = NodeInfo {
        id: NodeId(1),
        addr: address.to_string(),
        state: NodeState::Healthy,
        last_heartbeat: Instant::now(),
        shards: Vec::new(),
        metadata: HashMap::new(),
    };
    runner::aio::block_on(checker.check(&node))
}

fn check_health(checker: &HealthChecker, address: SocketAddr) -> Health {
    let probes = check_node(checker, address);
    Health {
        liveness: probes.liveness,
        readiness: probes.readiness,
    }
}

/// Checks a server that gives these answers to the two probes.
pub(super) fn probe(live: Answer, ready: Answer) -> Health {
    let server = start_server(Some(live), Some(ready));
    check_health(&new_checker(PATIENT_INTERVAL), server.address)
}

/// Checks a server that never answers one probe, and lets the other probe pass.
pub(super) fn probe_unanswered(unanswered: Probe, interval: Duration) -> Health {
    let server = match unanswered {
        Probe::Liveness => start_server(None, Some(SUCCESS)),
        Probe::Readiness => start_server(Some(SUCCESS), None),
    };
    check_health(&new_checker(interval), server.address)
}

/// Uses one checker, with both probes on `path`, on a new server for each of the `statuses`.
pub(super) fn probe_again(path: &str, statuses: &[u16]) -> Vec<Health> {
    let checker = HealthChecker::new(PATIENT_INTERVAL)
        .with_readiness(path)
        .with_liveness(path);

    let mut results = Vec::new();
    for &status in statuses {
        let server = Server::start();
        server.set_answer(path, Some(Answer::Status(status)));
        results.push(check_health(&checker, server.address));
    }
    results
}

/// Checks one server once for each of its `answers`, and again after the server has stopped.
pub(super) fn probe_in_turn(answers: &[Answer]) -> Vec<Health> {
    let checker = new_checker(PATIENT_INTERVAL);
    let server = Server::start();
    let address = server.address;

    let mut results = Vec::new();
    for &answer in answers {
        server.set_answer(LIVE_PATH, Some(answer));
        server.set_answer(READY_PATH, Some(answer));
        results.push(check_health(&checker, address));
    }
    drop(server);

    // A bound socket that does not listen keeps other servers off the port.
    let socket = TcpSocket::new_v4().expect("the host has a free socket");
    let _ = socket.set_reuseaddr(true);
    let _ = socket.bind(address);

    results.push(check_health(&checker, address));
    results
}

/// Checks a port that is bound, but refuses connections because nothing listens.
pub(super) fn probe_closed_port() -> Health {
    let any_port = SocketAddr::from(([127, 0, 0, 1], 0));
    let socket = TcpSocket::new_v4().expect("the host has a free socket");
    socket.bind(any_port).expect("a loopback has free ports");

    let address = socket.local_addr().expect("the socket is bound");
    check_health(&new_checker(PATIENT_INTERVAL), address)
}

/// Returns whether `last_check` lies between the beginning and the end of a check.
pub(super) fn is_last_check_current() -> bool {
    let server = start_server(Some(SUCCESS), Some(SUCCESS));

    let before = Instant::now();
    let probes = check_node(&new_checker(PATIENT_INTERVAL), server.address);
    let after = Instant::now();

    before <= probes.last_check && probes.last_check <= after
}
