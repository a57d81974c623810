//! Executes protocol steps on the API of the exercise.

mod cluster;
mod manager;
mod messages;
mod probes;
mod server;

use std::time::{Duration, Instant};

use cluster::Cluster;
use ex15::{LeaderElection, NodeId, PhiAccrualDetector, ShardId, ShardManager};
use ex15_protocol::{
    Algorithm, Answer, Clusters, Condition, Crash, Health, Message, Move, Node, Outcome, Outgoing, Phi, Slot, State,
};
use manager::Manager;
use messages::{new_node, to_node_ids, to_outgoing};
use runner::collections::VecMap;
use runner::sorting::sort_by_key;
use runner::trace;

// The settings of the objects that a script uses without creating them.
const DEFAULT_THRESHOLD: f64 = 8.0;
const DEFAULT_SAMPLES: usize = 10;
const DEFAULT_NODE: u64 = 3;
const DEFAULT_PEERS: [u64; 4] = [1, 2, 4, 5];
const DEFAULT_CLUSTER: [u64; 5] = [1, 2, 3, 4, 5];
const DEFAULT_SHARDS: u16 = 16;
const DEFAULT_MANAGER: u64 = 5;
const DEFAULT_MANAGER_SHARDS: u32 = 64;
const DEFAULT_INTERVAL: Duration = Duration::from_secs(1);

/// A detector, and the time of its last heartbeat.
struct Monitor {
    detector: PhiAccrualDetector,
    last_heartbeat: Instant,
    has_heartbeat: bool,
}

/// A `ShardManager`, and the number of its shards.
struct Shards {
    manager: ShardManager,
    count: u32,
}

/// The objects of one script.
#[derive(Default)]
pub struct Driver {
    monitors: VecMap<Slot, Monitor>,
    node: Option<LeaderElection>,
    node_id: Option<u64>,
    cluster: Option<Cluster>,
    shards: Option<Shards>,
    manager: Option<Manager>,
}

fn new_monitor(threshold: f64, samples: usize) -> Monitor {
    Monitor {
        detector: PhiAccrualDetector::new(threshold, samples),
        last_heartbeat: Instant::now(),
        has_heartbeat: false,
    }
}

fn new_shards(count: u16) -> Shards {
    Shards {
        manager: ShardManager::new(count.into()),
        count: count.into(),
    }
}

fn millis(millis: u32) -> Duration {
    Duration::from_millis(u64::from(millis))
}

fn to_phi(phi: f64) -> Phi {
    Phi((!phi.is_nan()).then_some(phi))
}

impl Driver {
    fn monitor(&mut self, slot: Slot) -> &mut Monitor {
        self.monitors
            .entry(slot)
            .or_insert_with(|| new_monitor(DEFAULT_THRESHOLD, DEFAULT_SAMPLES))
    }

    fn current_node(&mut self) -> &mut LeaderElection {
        self.node
            .get_or_insert_with(|| new_node(DEFAULT_NODE, Algorithm::Bully, &DEFAULT_PEERS))
    }

    fn current_cluster(&mut self) -> &mut Cluster {
        self.cluster
            .get_or_insert_with(|| Cluster::new(Algorithm::Bully, &DEFAULT_CLUSTER))
    }

    fn current_shards(&mut self) -> &mut Shards {
        self.shards.get_or_insert_with(|| new_shards(DEFAULT_SHARDS))
    }

    fn current_manager(&mut self) -> &mut Manager {
        self.manager.get_or_insert_with(|| {
            Manager::new(
                DEFAULT_MANAGER,
                DEFAULT_INTERVAL,
                DEFAULT_THRESHOLD,
                DEFAULT_MANAGER_SHARDS,
            )
        })
    }

    /// Returns the name of the single node in diagrams.
    fn node_name(&self) -> String {
        format!("n{}", self.node_id.unwrap_or(DEFAULT_NODE))
    }

    /// Records the messages that the single node has `sent`, and its leader, for the diagram.
    fn trace_sent(&mut self, sent: &[Outgoing]) {
        if !trace::is_on() {
            return;
        }

        for Outgoing { to, message } in sent {
            trace::message(self.node_name(), format_args!("n{to}"), format_args!("{message:?}"));
        }
        self.trace_leader();
    }

    fn trace_leader(&mut self) {
        let state = messages::describe_leader(self.current_node());
        trace::state(self.node_name(), state);
    }
}

impl Clusters for Driver {
    fn detector(&mut self, slot: Slot, tenths: u16, samples: u16) {
        let threshold = f64::from(tenths) / 10.0;
        let monitor = new_monitor(threshold, samples.max(1).into());
        self.monitors.insert(slot, monitor);
    }

    fn beats(&mut self, slot: Slot, intervals_ms: Vec<u32>) {
        let monitor = self.monitor(slot);

        // The first interval needs a heartbeat at its beginning.
        if !monitor.has_heartbeat {
            monitor.has_heartbeat = true;
            monitor.detector.heartbeat_at(monitor.last_heartbeat);
        }

        for interval_ms in intervals_ms {
            monitor.last_heartbeat += millis(interval_ms);
            monitor.detector.heartbeat_at(monitor.last_heartbeat);
        }
    }

    fn phi(&mut self, slot: Slot, silence_ms: u32) -> Phi {
        let monitor = self.monitor(slot);
        let now = monitor.last_heartbeat + millis(silence_ms);
        to_phi(monitor.detector.phi(now, monitor.last_heartbeat))
    }

    fn suspects(&mut self, slot: Slot, silence_ms: u32) -> bool {
        let monitor = self.monitor(slot);
        let now = monitor.last_heartbeat + millis(silence_ms);
        monitor.detector.is_suspected(now, monitor.last_heartbeat)
    }

    fn node(&mut self, id: u64, algorithm: Algorithm, peers: Vec<u64>) {
        self.node_id = Some(id);
        self.node = Some(new_node(id, algorithm, &peers));
    }

    fn set_peers(&mut self, peers: Vec<u64>) {
        self.current_node().set_peers(&to_node_ids(&peers));
    }

    fn start(&mut self) -> Vec<Outgoing> {
        trace::local(self.node_name(), "start_election");

        let sent = to_outgoing(self.current_node().start_election());
        self.trace_sent(&sent);
        sent
    }

    fn receive(&mut self, from: u64, message: Message) -> Vec<Outgoing> {
        trace::message(format_args!("n{from}"), self.node_name(), format_args!("{message:?}"));

        let message = messages::to_message(&message);
        let replies = self.current_node().handle_message(NodeId(from), message);

        let sent = to_outgoing(replies.unwrap_or_default());
        self.trace_sent(&sent);
        sent
    }

    fn timeout(&mut self) -> Vec<Outgoing> {
        trace::local(self.node_name(), "on_timeout");

        let sent = to_outgoing(self.current_node().on_timeout());
        self.trace_sent(&sent);
        sent
    }

    fn leader(&mut self) -> Option<Node> {
        let leader: Option<NodeId> = self.current_node().leader();
        leader.map(|leader| Node(leader.0))
    }

    fn cluster(&mut self, algorithm: Algorithm, ids: Vec<u64>) {
        self.cluster = Some(Cluster::new(algorithm, &ids));
    }

    fn crash(&mut self, id: u64, kind: Crash) {
        self.current_cluster().crash(id, kind);
    }

    fn revive(&mut self, id: u64) {
        self.current_cluster().revive(id);
    }

    fn elect(&mut self, starters: Vec<u64>, order: u16) -> Outcome {
        self.current_cluster().elect(&starters, order)
    }

    fn time_out_all(&mut self, order: u16) -> Outcome {
        self.current_cluster().time_out_all(order)
    }

    fn claimants(&mut self) -> Vec<Node> {
        self.current_cluster().claimants()
    }

    fn shards(&mut self, count: u16) {
        self.shards = Some(new_shards(count));
    }

    fn assign(&mut self, nodes: Vec<u64>) {
        self.current_shards().manager.assign(&to_node_ids(&nodes));
    }

    fn rebalance(&mut self, nodes: Vec<u64>) -> Vec<Move> {
        let mut moves = Vec::new();
        for moved in self.current_shards().manager.rebalance(&to_node_ids(&nodes)) {
            moves.push(Move {
                shard: moved.shard.0,
                from: moved.from.0,
                to: moved.to.0,
            });
        }

        sort_by_key(&mut moves, |moved| moved.shard);
        moves
    }

    fn owners(&mut self) -> Vec<Option<Node>> {
        let Shards { manager, count } = self.current_shards();

        let mut owners = Vec::new();
        for shard in 0..*count {
            let owner = manager.get_owner(ShardId(shard));
            owners.push(owner.map(|owner| Node(owner.0)));
        }
        owners
    }

    fn manager(&mut self, id: u64, interval_ms: u32, num_shards: u32) {
        self.manager = Some(Manager::new(id, millis(interval_ms), DEFAULT_THRESHOLD, num_shards));
    }

    fn detection_delay(&mut self, tenths: u16) -> Option<u32> {
        let threshold = f64::from(tenths) / 10.0;
        Manager::new(DEFAULT_MANAGER, DEFAULT_INTERVAL, threshold, DEFAULT_MANAGER_SHARDS).detection_delay()
    }

    fn pass(&mut self, time_ms: u32) {
        self.current_manager().now += millis(time_ms);
    }

    fn beat_regularly(&mut self, nodes: Vec<u64>, times: u8) {
        let manager = self.current_manager();
        for _ in 0..times {
            manager.now += manager.interval;
            for &node in &nodes {
                manager.beat(node);
            }
        }
    }

    fn check(&mut self) -> Vec<(Node, State)> {
        self.current_manager().check()
    }

    fn published(&mut self) -> Vec<Node> {
        self.current_manager().published().into_iter().map(Node).collect()
    }

    fn subscribe(&mut self) {
        self.current_manager().subscribe();
    }

    fn notified(&mut self) -> Vec<(bool, Vec<Node>)> {
        self.current_manager().notified()
    }

    fn join(&mut self) -> bool {
        self.current_manager().join()
    }

    fn leave(&mut self) -> bool {
        self.current_manager().leave()
    }

    fn members(&mut self) -> Vec<(Node, State)> {
        self.current_manager().members()
    }

    fn my_shards(&mut self) -> Vec<u32> {
        self.current_manager().my_shards()
    }

    fn trigger_election(&mut self) -> Option<Node> {
        self.current_manager().elect().map(Node)
    }

    fn probe(&mut self, live: Answer, ready: Answer) -> Health {
        probes::probe(live, ready)
    }

    fn probe_unanswered(&mut self, interval_ms: u32) -> Health {
        probes::probe_unanswered(millis(interval_ms))
    }

    fn probe_series(&mut self, live: String, ready: String, conditions: Vec<Condition>) -> Vec<Health> {
        probes::probe_series(&live, &ready, &conditions)
    }

    fn probe_joining(&mut self) -> Health {
        probes::probe_joining()
    }

    fn probe_closed_port(&mut self) -> Health {
        probes::probe_closed_port()
    }
}
