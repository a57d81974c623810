//! Runs a `HealthChecker` against loopback servers.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use ex15::{HealthChecker, NodeId, NodeInfo, NodeState};
use ex15_protocol::{Answer, Condition, Health};
use tokio::net::TcpSocket;

use super::server::Server;

/// The interval for a server that responds. The interval is so long that load causes no timeout.
const PATIENT_INTERVAL: Duration = Duration::from_secs(20);

const LIVE_PATH: &str = "/live";
const READY_PATH: &str = "/ready";
const SUCCESS: Answer = Answer::Status(200);

fn start_server(live: Option<Answer>, ready: Option<Answer>) -> Server {
    Server::start(HashMap::from([
        (LIVE_PATH.to_owned(), live),
        (READY_PATH.to_owned(), ready),
    ]))
}

fn new_checker(interval: Duration) -> HealthChecker {
    HealthChecker::new(interval)
        .with_liveness(LIVE_PATH)
        .with_readiness(READY_PATH)
}

/// Calls `check` on a node at `address`, whose last heartbeat fits its `state`.
fn check_health(checker: &HealthChecker, address: SocketAddr, state: NodeState) -> Health {
    let silence = if state == NodeState::Unreachable {
        Duration::from_secs(3600)
    } else {
        Duration::ZERO
    };
    let node = NodeInfo {
        id: NodeId(1),
        addr: address.to_string(),
        state,
        last_heartbeat: Instant::now() - silence,
        shards: Vec::new(),
        metadata: HashMap::new(),
    };

    let probes = runner::aio::block_on(checker.check(&node));
    Health {
        liveness: probes.liveness,
        readiness: probes.readiness,
    }
}

/// Checks a server that gives these answers to the two probes.
pub(super) fn probe(live: Answer, ready: Answer) -> Health {
    let server = start_server(Some(live), Some(ready));
    check_health(&new_checker(PATIENT_INTERVAL), server.address, NodeState::Healthy)
}

/// Checks a server that never answers.
pub(super) fn probe_unanswered(interval: Duration) -> Health {
    let server = start_server(None, None);
    check_health(&new_checker(interval), server.address, NodeState::Healthy)
}

/// Checks a node that is alive but not ready, both by its state and by its answers.
pub(super) fn probe_joining() -> Health {
    let server = start_server(Some(SUCCESS), Some(Answer::Status(503)));
    check_health(&new_checker(PATIENT_INTERVAL), server.address, NodeState::Joining)
}

/// Checks a node in each of the `conditions`, with one checker that has these endpoints.
pub(super) fn probe_series(live: &str, ready: &str, conditions: &[Condition]) -> Vec<Health> {
    let checker = HealthChecker::new(PATIENT_INTERVAL)
        .with_readiness(ready)
        .with_liveness(live);
    let check_server = |readiness, state| {
        let answers = [(live.to_owned(), Some(SUCCESS)), (ready.to_owned(), Some(readiness))];
        let server = Server::start(HashMap::from(answers));
        check_health(&checker, server.address, state)
    };

    let check = |condition: &Condition| match condition {
        Condition::Healthy => check_server(SUCCESS, NodeState::Healthy),
        Condition::Joining => check_server(Answer::Status(503), NodeState::Joining),
        Condition::Unreachable => check_closed_port(&checker),
    };
    conditions.iter().map(check).collect()
}

pub(super) fn probe_closed_port() -> Health {
    check_closed_port(&new_checker(PATIENT_INTERVAL))
}

/// Checks a port that is bound, but refuses connections because nothing listens.
fn check_closed_port(checker: &HealthChecker) -> Health {
    let any_port = SocketAddr::from(([127, 0, 0, 1], 0));
    let socket = TcpSocket::new_v4().expect("the host has a free socket");
    socket.bind(any_port).expect("a loopback has free ports");

    let address = socket.local_addr().expect("the socket is bound");
    check_health(checker, address, NodeState::Unreachable)
}
