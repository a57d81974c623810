//! A `ClusterManager` with a scripted clock.

use ex15::{ClusterConfig, ClusterManager, LeaderElectionAlgorithm, NodeId, NodeState};
use ex15_protocol::{Node, State};
use runner::aio::{Flavor, Runtime};
use runner::sorting::{sort, sort_by_key};
use std::net::TcpListener;
use std::sync::LazyLock;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The time after which a `join` counts as refused.
const JOIN_TIMEOUT: Duration = Duration::from_secs(4);

/// The address of a seed that closes each connection. All scripts share it, and its thread.
static SEED: LazyLock<String> = LazyLock::new(|| {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a loopback has free ports");
    let address = listener.local_addr().expect("the listener is bound");
    std::thread::spawn(move || listener.incoming().for_each(drop));
    address.to_string()
});

/// The manager of a script.
pub struct Manager {
    runtime: Runtime,
    manager: ClusterManager,
    subscribers: Vec<watch::Receiver<Vec<NodeId>>>,
    /// The runtime of `join` and `leave`. Its clock is real, because they may use sockets.
    socket_runtime: Option<Runtime>,
    /// The manager's `heartbeat_interval`.
    pub interval: Duration,
    /// The script's current time.
    pub now: Instant,
}

impl Manager {
    /// Creates a manager that expects a heartbeat after each `interval`.
    pub(super) fn new(id: u64, interval: Duration, phi_threshold: f64, num_shards: u32) -> Self {
        let config = ClusterConfig {
            heartbeat_interval: interval,
            phi_threshold,
            election_algorithm: LeaderElectionAlgorithm::Bully,
            num_shards,
        };
        let runtime = Runtime::new(Flavor::Paused);
        let manager = runtime.block_on(async { ClusterManager::new(NodeId(id), config) });
        Self {
            runtime,
            manager,
            subscribers: Vec::new(),
            socket_runtime: None,
            interval,
            now: Instant::now(),
        }
    }

    /// Delivers irregular heartbeats of one node, and returns the milliseconds of silence after
    /// which a check first suspects the node. Returns `None` if no check does within 20 s.
    pub(super) fn detection_delay(mut self) -> Option<u32> {
        const SENDER: u64 = 1;
        const INTERVALS_MS: [u64; 2] = [500, 1500];
        const REPETITIONS: usize = 100;
        const CHECK_PERIOD_MS: u32 = 50;
        const MAX_CHECKS: u32 = 400;

        for interval_ms in INTERVALS_MS.repeat(REPETITIONS) {
            self.now += Duration::from_millis(interval_ms);
            self.beat(SENDER);
        }

        for checks in 1..=MAX_CHECKS {
            self.now += Duration::from_millis(CHECK_PERIOD_MS.into());
            if !self.check().contains(&(Node(SENDER), State::Trusted)) {
                return Some(checks * CHECK_PERIOD_MS);
            }
        }
        None
    }

    pub(super) fn beat(&mut self, from: u64) {
        self.runtime
            .block_on(async { self.manager.on_heartbeat_at(NodeId(from), self.now) });
    }

    /// Checks the members, and returns the ID and the state of each member, sorted by ID.
    pub(super) fn check(&mut self) -> Vec<(Node, State)> {
        self.runtime.block_on(async { self.manager.check_members_at(self.now) });
        self.members()
    }

    /// Returns the ID and the state of each member, sorted by ID.
    pub(super) fn members(&self) -> Vec<(Node, State)> {
        let mut members = Vec::new();
        for member in self.manager.members() {
            members.push((Node(member.id.0), to_state(&member.state)));
        }

        sort_by_key(&mut members, |(id, _)| id.0);
        members
    }

    /// Holds an election, and returns the leader.
    pub(super) fn elect(&mut self) -> Option<u64> {
        self.runtime.block_on(self.manager.trigger_election());
        self.manager.leader().map(|leader| leader.0)
    }

    /// Returns whether `join` has succeeded in time.
    pub(super) fn join(&mut self) -> bool {
        let runtime = self
            .socket_runtime
            .get_or_insert_with(|| Runtime::new(Flavor::CurrentThread));
        let result = runtime.block_on(async { tokio::time::timeout(JOIN_TIMEOUT, self.manager.join(&SEED)).await });
        runtime.block_on(runner::aio::yield_now());
        matches!(result, Ok(Ok(())))
    }

    /// Returns whether `leave` has succeeded.
    pub(super) fn leave(&mut self) -> bool {
        let runtime = self
            .socket_runtime
            .get_or_insert_with(|| Runtime::new(Flavor::CurrentThread));
        let result = runtime.block_on(self.manager.leave());
        runtime.block_on(runner::aio::yield_now());
        result.is_ok()
    }

    pub(super) fn my_shards(&self) -> Vec<u32> {
        let mut shards: Vec<u32> = self.manager.my_shards().iter().map(|shard| shard.0).collect();
        sort(&mut shards);
        shards
    }

    pub(super) fn subscribe(&mut self) {
        self.subscribers = self
            .runtime
            .block_on(async { vec![self.manager.subscribe(), self.manager.subscribe()] });
    }

    /// Lets background tasks run. Returns whether each subscriber was notified, and what it sees.
    pub(super) fn notified(&mut self) -> Vec<(bool, Vec<Node>)> {
        self.runtime.advance(Duration::from_millis(1));

        let mut views = Vec::new();
        for subscriber in &mut self.subscribers {
            let was_notified = matches!(subscriber.has_changed(), Ok(true));
            let mut ids: Vec<Node> = subscriber.borrow_and_update().iter().map(|node| Node(node.0)).collect();
            sort(&mut ids);
            views.push((was_notified, ids));
        }
        views
    }

    /// Lets background tasks run, and returns the IDs that a new subscriber then sees.
    pub(super) fn published(&mut self) -> Vec<u64> {
        self.runtime.advance(Duration::from_millis(1));

        let mut ids: Vec<u64> = self.manager.subscribe().borrow().iter().map(|node| node.0).collect();
        sort(&mut ids);
        ids
    }
}

fn to_state(state: &NodeState) -> State {
    match state {
        NodeState::Joining => State::Joining,
        NodeState::Healthy => State::Healthy,
        NodeState::Suspected => State::OnlySuspected,
        NodeState::Unreachable => State::Unreachable,
        _ => State::Gone,
    }
}
