//! Executes protocol steps on the API of the exercise.

mod cluster;
mod manager;
mod messages;
mod server;

use cluster::Cluster;
use ex15::{LeaderElection, NodeId, PhiAccrualDetector, ShardId, ShardManager};
use ex15_protocol::{
    Algorithm, Answer, Clusters, Health, Message, Move, Notification, Op, Outcome, Outgoing, Slot, State,
};
use manager::{Member, THRESHOLD};
use messages::{ids, outgoing};
use runner::collections::VecMap;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort_by_key;
use runner::trace;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant};

/// A detector, and when it heard its last heartbeat.
struct Watcher {
    detector: PhiAccrualDetector,
    last: Instant,
    is_fresh: bool,
}

/// The objects of one script.
#[derive(Default)]
pub struct Driver {
    watchers: VecMap<Slot, Watcher>,
    nodes: VecMap<Slot, LeaderElection>,
    names: VecMap<Slot, u64>,
    cluster: Option<Cluster>,
    shards: VecMap<Slot, (ShardManager, u16)>,
    member: Option<Member>,
}

fn watcher(threshold: f64, samples: usize) -> Watcher {
    Watcher {
        detector: PhiAccrualDetector::new(threshold, samples),
        last: Instant::now(),
        is_fresh: true,
    }
}

fn millis(millis: u32) -> Duration {
    Duration::from_millis(u64::from(millis))
}

fn number(phi: f64) -> Option<f64> {
    (!phi.is_nan()).then_some(phi)
}

impl Driver {
    fn watcher(&mut self, d: Slot) -> &mut Watcher {
        self.watchers.entry(d).or_insert_with(|| watcher(8.0, 10))
    }

    fn elector(&mut self, e: Slot) -> &mut LeaderElection {
        self.nodes
            .entry(e)
            .or_insert_with(|| messages::elector(3, Algorithm::Bully, &[1, 2, 4, 5]))
    }

    fn name(&self, e: Slot) -> u64 {
        self.names.get(&e).copied().unwrap_or(3)
    }

    /// Traces the messages that node `e` returned, and passes them on.
    fn trace_sent(&mut self, e: Slot, sent: Vec<Outgoing>) -> Vec<Outgoing> {
        if trace::is_on() {
            for Outgoing { to, message } in &sent {
                trace::message(
                    format_args!("n{}", self.name(e)),
                    format_args!("n{to}"),
                    format_args!("{message:?}"),
                );
            }
            self.trace_leader(e);
        }
        sent
    }

    fn trace_leader(&mut self, e: Slot) {
        let text = self
            .elector(e)
            .leader()
            .map_or("no leader".to_owned(), |leader| format!("leader n{}", leader.0));
        trace::state(format_args!("n{}", self.name(e)), text);
    }

    fn running_cluster(&mut self) -> &mut Cluster {
        self.cluster
            .get_or_insert_with(|| Cluster::new(Algorithm::Bully, vec![1, 2, 3, 4, 5]))
    }

    fn spread_of(&mut self, s: Slot) -> &mut (ShardManager, u16) {
        self.shards.entry(s).or_insert_with(|| (ShardManager::new(16), 16))
    }

    fn member(&mut self) -> &mut Member {
        self.member
            .get_or_insert_with(|| Member::new(5, 16, Algorithm::Bully, THRESHOLD))
    }
}

impl Clusters for Driver {
    fn detector(&mut self, d: Slot, tenths: u16, samples: u16) {
        let made = watcher(f64::from(tenths) / 10.0, usize::from(samples.max(1)));
        self.watchers.insert(d, made);
    }

    fn beats(&mut self, d: Slot, each: Vec<u32>) {
        let watcher = self.watcher(d);
        if watcher.is_fresh {
            watcher.is_fresh = false;
            watcher.detector.heartbeat_at(watcher.last);
        }
        for interval in each {
            watcher.last += millis(interval);
            watcher.detector.heartbeat_at(watcher.last);
        }
    }

    fn phi(&mut self, d: Slot, silence: u32) -> Option<f64> {
        let watcher = self.watcher(d);
        number(watcher.detector.phi(watcher.last + millis(silence), watcher.last))
    }

    fn phi_before(&mut self, d: Slot, early: u32) -> Option<f64> {
        let watcher = self.watcher(d);
        number(watcher.detector.phi(watcher.last, watcher.last + millis(early)))
    }

    fn suspects(&mut self, d: Slot, silence: u32) -> bool {
        let watcher = self.watcher(d);
        watcher
            .detector
            .is_suspected(watcher.last + millis(silence), watcher.last)
    }

    fn node(&mut self, e: Slot, id: u64, algorithm: Algorithm, peers: Vec<u64>) {
        self.names.insert(e, id);
        self.nodes.insert(e, messages::elector(id, algorithm, &peers));
    }

    fn set_peers(&mut self, e: Slot, peers: Vec<u64>) {
        self.elector(e).set_peers(&ids(&peers));
    }

    fn start(&mut self, e: Slot) -> Vec<Outgoing> {
        trace::local(format_args!("n{}", self.name(e)), "start");
        let sent = outgoing(self.elector(e).start_election());
        self.trace_sent(e, sent)
    }

    fn receive(&mut self, e: Slot, from: u64, message: Message) -> Vec<Outgoing> {
        trace::message(
            format_args!("n{from}"),
            format_args!("n{}", self.name(e)),
            format_args!("{message:?}"),
        );
        let sent = self
            .elector(e)
            .handle_message(NodeId(from), messages::to_message(&message));
        self.trace_sent(e, outgoing(sent.unwrap_or_default()))
    }

    fn timeout(&mut self, e: Slot) -> Vec<Outgoing> {
        trace::local(format_args!("n{}", self.name(e)), "timeout");
        let sent = outgoing(self.elector(e).on_timeout());
        self.trace_sent(e, sent)
    }

    fn leader(&mut self, e: Slot) -> Option<u64> {
        let leader: Option<NodeId> = self.elector(e).leader();
        leader.map(|leader| leader.0)
    }

    fn is_leader(&mut self, e: Slot) -> bool {
        self.elector(e).is_leader()
    }

    fn cluster(&mut self, algorithm: Algorithm, ids: Vec<u64>) {
        self.cluster = Some(Cluster::new(algorithm, ids));
    }

    fn crash(&mut self, id: u64, is_noticed: bool) {
        self.running_cluster().crash(id, is_noticed);
    }

    fn revive(&mut self, id: u64) {
        self.running_cluster().revive(id);
    }

    fn elect(&mut self, starters: Vec<u64>, order: u16) -> Outcome {
        self.running_cluster().elect(&starters, order)
    }

    fn elect_with_crash(&mut self, starters: Vec<u64>, order: u16, victim: u64, messages: u8) -> Outcome {
        self.running_cluster()
            .elect_with_crash(&starters, order, victim, messages)
    }

    fn expire(&mut self, order: u16) -> Outcome {
        self.running_cluster().expire(order)
    }

    fn shards(&mut self, s: Slot, count: u16) {
        self.shards.insert(s, (ShardManager::new(u32::from(count)), count));
    }

    fn assign(&mut self, s: Slot, nodes: Vec<u64>) {
        self.spread_of(s).0.assign(&ids(&nodes));
    }

    fn rebalance(&mut self, s: Slot, nodes: Vec<u64>) -> Vec<Move> {
        let moves = self.spread_of(s).0.rebalance(&ids(&nodes)).into_iter();
        let mut moves: Vec<Move> = moves
            .map(|moved| Move {
                shard: moved.shard.0,
                from: moved.from.0,
                to: moved.to.0,
            })
            .collect();
        sort_by_key(&mut moves, |moved| moved.shard);
        moves
    }

    fn owners(&mut self, s: Slot) -> Vec<Option<u64>> {
        let (shards, count) = self.spread_of(s);
        let all = (0..=u32::from(*count)).map(ShardId);
        all.map(|shard| shards.get_owner(shard).map(|owner| owner.0)).collect()
    }

    fn existing_owners(&mut self, s: Slot) -> Vec<Option<u64>> {
        let (shards, count) = self.spread_of(s);
        let all = (0..u32::from(*count)).map(ShardId);
        all.map(|shard| shards.get_owner(shard).map(|owner| owner.0)).collect()
    }

    fn owners_without_nodes(&mut self, s: Slot) -> Vec<u64> {
        if catch_unwind(AssertUnwindSafe(|| self.assign(s, Vec::new()))).is_err() {
            return Vec::new();
        }
        self.existing_owners(s).into_iter().flatten().collect()
    }

    fn manager(&mut self, id: u64, shards: u16, algorithm: Algorithm) {
        self.member = Some(Member::new(id, shards, algorithm, THRESHOLD));
    }

    fn detection_delay(&mut self, tenths: u16) -> Option<u32> {
        Member::new(5, 16, Algorithm::Bully, f64::from(tenths) / 10.0).detection_delay()
    }

    fn pass(&mut self, time: u32) {
        self.member().now += millis(time);
    }

    fn join(&mut self) -> bool {
        self.member().join()
    }

    fn leave(&mut self) -> bool {
        self.member().leave()
    }

    fn beat(&mut self, from: u64) {
        self.member().beat(from);
    }

    fn beat_regularly(&mut self, nodes: Vec<u64>, times: u8) {
        for _ in 0..times {
            self.member().now += Duration::from_secs(1);
            for node in &nodes {
                self.member().beat(*node);
            }
        }
    }

    fn race(&mut self, a: Op, b: Op, schedule: Schedule) -> Raced<()> {
        self.member().race(a, b, schedule)
    }

    fn check(&mut self) -> Vec<u64> {
        self.member().check()
    }

    fn check_now(&mut self) -> Vec<u64> {
        self.member().check_now()
    }

    fn members(&mut self) -> Vec<(u64, State)> {
        self.member().members()
    }

    fn heard(&mut self, id: u64) -> Option<u32> {
        self.member().heard(id)
    }

    fn spread(&mut self) -> Vec<(u64, Vec<u32>)> {
        self.member().spread()
    }

    fn my_shards(&mut self) -> Vec<u32> {
        self.member().my_shards()
    }

    fn subscribe(&mut self, w: Slot) {
        self.member().subscribe(w);
    }

    fn look(&mut self, w: Slot) -> Notification {
        self.member().look(w)
    }

    fn trigger(&mut self) {
        self.member().trigger();
    }

    fn manager_leader(&mut self) -> Option<u64> {
        self.member().manager_leader()
    }

    fn probe(&mut self, live: Answer, ready: Answer) -> Health {
        server::probe(live, ready)
    }

    fn probe_mute(&mut self, is_live_mute: bool) -> Health {
        server::probe_mute(is_live_mute)
    }

    fn other_probe_passes(&mut self, is_live_mute: bool) -> bool {
        server::other_probe_passes(is_live_mute)
    }

    fn probe_again(&mut self, path: String, statuses: Vec<u16>) -> Vec<Health> {
        server::probe_again(&path, &statuses)
    }

    fn probe_in_turn(&mut self, answers: Vec<Answer>) -> Vec<Health> {
        server::probe_in_turn(&answers)
    }

    fn probe_nobody(&mut self) -> Health {
        server::probe_nobody()
    }

    fn is_dated(&mut self) -> bool {
        server::is_dated()
    }
}
