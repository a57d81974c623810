//! A `ClusterManager` with a scripted clock and a listening seed.

use super::messages::to_algorithm;
use ex15::{ClusterConfig, ClusterManager, NodeId, NodeState, ShardId};
use ex15_protocol::{Algorithm, Notification, Op, Slot, State};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::{sort, sort_by_key};
use std::any::Any;
use std::net::TcpListener;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The time by which a script's clock starts behind the real clock.
const CLOCK_LAG: Duration = Duration::from_secs(300);

/// The manager of a script.
pub struct Manager {
    runtime: Runtime,
    manager: ClusterManager,
    /// The time at which the script's clock began.
    began: Instant,
    /// The script's current time.
    pub now: Instant,
    /// The seed's socket, bound on first use.
    seed: Option<TcpListener>,
    /// The receivers, type-erased in case the submission lacks `subscribe`.
    receivers: VecMap<Slot, Box<dyn Any>>,
}

fn sorted_ids(nodes: &[NodeId]) -> Vec<u64> {
    let mut ids: Vec<u64> = nodes.iter().map(|node| node.0).collect();
    sort(&mut ids);
    ids
}

fn sorted_shards(shards: &[ShardId]) -> Vec<u32> {
    let mut numbers: Vec<u32> = shards.iter().map(|shard| shard.0).collect();
    sort(&mut numbers);
    numbers
}

impl Manager {
    /// Creates a manager that has not joined.
    pub fn new(id: u64, shards: u16, algorithm: Algorithm, phi_threshold: f64) -> Self {
        let config = ClusterConfig {
            heartbeat_interval: Duration::from_secs(1),
            phi_threshold,
            election_algorithm: to_algorithm(algorithm),
            num_shards: u32::from(shards),
        };
        let runtime = Runtime::new(Flavor::CurrentThread);
        let manager = runtime.block_on(async { ClusterManager::new(NodeId(id), config) });

        let real_time = Instant::now();
        let began = real_time.checked_sub(CLOCK_LAG).unwrap_or(real_time);
        Self {
            runtime,
            manager,
            began,
            now: began,
            seed: None,
            receivers: VecMap::new(),
        }
    }

    /// Delivers irregular heartbeats of one node, and returns the milliseconds of silence after
    /// which a check first suspects the node. Returns `None` if no check does within 20 s.
    pub fn detection_delay(mut self) -> Option<u32> {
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
            if !self.check().is_empty() {
                return Some(checks * CHECK_PERIOD_MS);
            }
        }
        None
    }

    /// Joins through the seed that this driver listens on.
    pub fn join(&mut self) -> bool {
        let seed = self
            .seed
            .get_or_insert_with(|| TcpListener::bind("127.0.0.1:0").expect("a loopback has free ports"));
        let address = seed.local_addr().expect("the seed is bound").to_string();

        self.runtime.block_on(self.manager.join(&address)).is_ok()
    }

    pub fn leave(&mut self) -> bool {
        self.runtime.block_on(self.manager.leave()).is_ok()
    }

    pub fn beat(&mut self, from: u64) {
        self.manager.on_heartbeat_at(NodeId(from), self.now);
    }

    /// Makes two calls on two threads, which take turns as `schedule` says.
    pub fn race(&mut self, first: Op, second: Op, schedule: Schedule) -> Raced<()> {
        let manager = &self.manager;
        let now = self.now;
        self.runtime.race(
            schedule,
            || perform(manager, now, first),
            || perform(manager, now, second),
        )
    }

    pub fn check(&mut self) -> Vec<u64> {
        sorted_ids(&self.manager.check_members_at(self.now))
    }

    pub fn check_now(&mut self) -> Vec<u64> {
        sorted_ids(&self.runtime.block_on(self.manager.check_members()))
    }

    /// Returns the ID and the state of each member, sorted by ID.
    pub fn members(&mut self) -> Vec<(u64, State)> {
        let mut members = Vec::new();
        for member in self.manager.members() {
            members.push((member.id.0, to_state(&member.state)));
        }

        sort_by_key(&mut members, |(id, _)| *id);
        members
    }

    /// Returns the time of a member's last heartbeat, in milliseconds on the script's clock.
    pub fn last_heartbeat(&mut self, id: u64) -> Option<u32> {
        let members = self.manager.members();
        let member = members.iter().find(|member| member.id == NodeId(id))?;

        let since_beginning = member.last_heartbeat.saturating_duration_since(self.began);
        u32::try_from(since_beginning.as_millis()).ok()
    }

    /// Returns the ID and the shards of each member, sorted by ID.
    pub fn member_shards(&mut self) -> Vec<(u64, Vec<u32>)> {
        let mut members = Vec::new();
        for member in self.manager.members() {
            members.push((member.id.0, sorted_shards(&member.shards)));
        }

        sort(&mut members);
        members
    }

    pub fn my_shards(&mut self) -> Vec<u32> {
        sorted_shards(&self.manager.my_shards())
    }

    /// Puts a new receiver into `slot`, with its current value marked as read.
    pub fn subscribe(&mut self, slot: Slot) {
        let mut receiver: watch::Receiver<Vec<NodeId>> = self.manager.subscribe();
        receiver.borrow_and_update();
        self.receivers.insert(slot, Box::new(receiver));
    }

    /// Reads the receiver in `slot`. Subscribes first if the slot is empty.
    pub fn read_receiver(&mut self, slot: Slot) -> Notification {
        if !self.receivers.contains_key(&slot) {
            self.subscribe(slot);
        }

        let erased = self.receivers.get_mut(&slot).expect("the slot is filled");
        let receiver: &mut watch::Receiver<Vec<NodeId>> = erased.downcast_mut().expect("a slot holds a receiver");

        Notification {
            has_changed: receiver.has_changed().unwrap_or(false),
            members: sorted_ids(&receiver.borrow_and_update()),
        }
    }

    pub fn trigger_election(&mut self) {
        self.runtime.block_on(self.manager.trigger_election());
    }

    pub fn manager_leader(&mut self) -> Option<u64> {
        let leader: Option<NodeId> = self.manager.leader();
        leader.map(|leader| leader.0)
    }
}

/// Makes one of the two calls of a race, at the time `now`.
async fn perform(manager: &ClusterManager, now: Instant, op: Op) {
    match op {
        Op::Beat(from) => manager.on_heartbeat_at(NodeId(from), now),
        Op::Check => {
            manager.check_members_at(now);
        }
        Op::Leave => {
            let _ = manager.leave().await;
        }
    }
}

fn to_state(state: &NodeState) -> State {
    match state {
        NodeState::Joining => State::Joining,
        NodeState::Healthy => State::Healthy,
        NodeState::Suspected => State::Suspected,
        NodeState::Unreachable => State::Unreachable,
        NodeState::Leaving => State::Leaving,
        NodeState::Left => State::Left,
    }
}
