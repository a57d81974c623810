//! A `ClusterManager` with a scripted clock.

use ex15::{ClusterConfig, ClusterManager, LeaderElectionAlgorithm, NodeId, NodeState};
use ex15_protocol::{Node, State};
use runner::aio::{Flavor, Runtime};
use runner::sorting::{sort, sort_by_key};
use std::time::{Duration, Instant};

/// The manager of a script.
pub struct Manager {
    runtime: Runtime,
    manager: ClusterManager,
    /// The manager's `heartbeat_interval`.
    pub interval: Duration,
    /// The script's current time.
    pub now: Instant,
}

impl Manager {
    /// Creates a manager that expects a heartbeat after each `interval`.
    pub(super) fn new(id: u64, interval: Duration, phi_threshold: f64) -> Self {
        let config = ClusterConfig {
            heartbeat_interval: interval,
            phi_threshold,
            election_algorithm: LeaderElectionAlgorithm::Bully,
            num_shards: 64,
        };
        let runtime = Runtime::new(Flavor::Paused);
        let manager = runtime.block_on(async { ClusterManager::new(NodeId(id), config) });
        Self {
            runtime,
            manager,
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
