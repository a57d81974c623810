//! A cluster of up to five nodes, of which at most one is isolated or stopped.
//!
//! The leader is found from the votes in the nodes' storages, so that a wrong or missing accessor
//! affects only the steps that report it.

use super::{TIMEOUT, answered, outcome, set_up};
use ex13::{MemStorage, RaftMetrics, RaftNode, RaftState, Request, Router};
use ex13_protocol::{Metrics, Reply, Role, UNREACHABLE, voters};
use openraft::storage::RaftLogStorage;
use openraft::{Config, SnapshotPolicy};
use runner::collections::{VecMap, VecSet};
use runner::sorting::{sort, sort_by_key};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The polling interval, in virtual time.
pub(super) const STEP: Duration = Duration::from_millis(10);
/// The time that followers get to learn of the last commit, which is several heartbeats.
const QUIET: Duration = Duration::from_secs(3);
/// How long a client waits before it repeats a refused request.
const RETRY: Duration = Duration::from_millis(100);

/// A cluster.
pub(super) struct Cluster {
    router: Router,
    config: Config,
    nodes: VecMap<u64, Arc<RaftNode>>,
    disks: VecMap<u64, MemStorage>,
    members: VecSet<u64>,
    away: Option<Away>,
    /// The handle of the node that is stopped.
    stopped: Option<Arc<RaftNode>>,
    /// False if the storages named no leader after the first election.
    stores_leader: bool,
}

/// The node that is isolated or stopped.
#[derive(Clone, Copy, PartialEq)]
enum Away {
    Isolated(u64),
    Stopped(u64),
}

impl Away {
    fn id(self) -> u64 {
        match self {
            Self::Isolated(id) | Self::Stopped(id) => id,
        }
    }
}

pub(super) fn set_request(key: &str, value: Vec<u8>) -> Request {
    Request::Set {
        key: key.to_owned(),
        value,
    }
}

/// Returns the metrics of a node.
pub(super) fn read_metrics(node: &RaftNode) -> Metrics {
    let RaftMetrics {
        id,
        state,
        current_term,
        current_leader,
        last_log_index,
        last_applied,
        membership,
        ..
    } = node.metrics();
    let mut voters = membership;
    sort(&mut voters);
    Metrics {
        id,
        role: match state {
            RaftState::Follower => Role::Follower,
            RaftState::Candidate => Role::Candidate,
            RaftState::Leader => Role::Leader,
        },
        term: current_term,
        leader: current_leader,
        last_log: last_log_index,
        last_applied,
        voters,
        is_leader: node.is_leader(),
        current_leader: node.current_leader(),
    }
}

/// Uses openraft's default timeouts. Snapshots purge the log and are sent in several chunks.
fn config(every: u8) -> Config {
    let snapshot_policy = match every {
        0 => SnapshotPolicy::Never,
        every => SnapshotPolicy::LogsSinceLast(every.into()),
    };
    Config {
        snapshot_policy,
        max_in_snapshot_log_to_keep: 0,
        snapshot_max_chunk_size: 128,
        ..Config::default()
    }
}

/// Returns the node that the stored vote names, if a majority has granted that vote.
pub(super) async fn stored_leader(disk: &MemStorage) -> Option<u64> {
    let vote = RaftLogStorage::read_vote(&mut disk.clone()).await.ok()??;
    vote.committed.then_some(vote.leader_id.node_id)
}

fn reported_leader(node: &RaftNode) -> Option<u64> {
    node.current_leader()
}

impl Cluster {
    pub(super) async fn start_cluster(size: u8, every: u8) -> Self {
        let mut cluster = Self {
            router: Router::new(),
            config: config(every),
            nodes: VecMap::new(),
            disks: VecMap::new(),
            members: (1..=u64::from(size.clamp(1, 5))).collect(),
            away: None,
            stopped: None,
            stores_leader: true,
        };
        for id in cluster.members.clone() {
            cluster.start(id).await;
        }
        let members = cluster.members.iter().copied().collect();
        set_up("initialize", cluster.nodes[&1].initialize(members)).await;
        cluster.stores_leader = cluster.settle().await.is_some();
        cluster
    }

    pub(super) fn router(&self) -> &Router {
        &self.router
    }

    pub(super) fn nodes(&self) -> &VecMap<u64, Arc<RaftNode>> {
        &self.nodes
    }

    /// Starts a node on its disk.
    async fn start(&mut self, id: u64) {
        let disk = self.disks.entry(id).or_default().clone();
        let node = set_up("start", RaftNode::start(id, self.config.clone(), &self.router, disk)).await;
        self.nodes.insert(id, Arc::new(node));
    }

    async fn shut(&mut self, id: u64) {
        if let Some(node) = self.nodes.remove(&id) {
            let _ = node.shutdown().await;
        }
    }

    /// The IDs of the members that are not away.
    fn present_ids(&self) -> Vec<u64> {
        let away = self.away.map(Away::id);
        self.members.iter().copied().filter(|id| Some(*id) != away).collect()
    }

    fn present(&self) -> Vec<Arc<RaftNode>> {
        let present = self.present_ids().into_iter();
        present.filter_map(|id| self.nodes.get(&id).cloned()).collect()
    }

    pub(super) async fn leader_known_to(&self, id: u64) -> Option<u64> {
        if self.stores_leader {
            stored_leader(self.disks.get(&id)?).await
        } else {
            reported_leader(self.nodes.get(&id)?)
        }
    }

    /// The present node that all present ones agree on.
    async fn leader(&self) -> Option<(u64, Arc<RaftNode>)> {
        let present = self.present_ids();
        let leader = self.leader_known_to(*present.first()?).await?;
        for id in &present {
            if self.leader_known_to(*id).await != Some(leader) {
                return None;
            }
        }
        let node = self.nodes.get(&leader).filter(|_| present.contains(&leader))?;
        Some((leader, Arc::clone(node)))
    }

    async fn is_replicated(&self) -> bool {
        let mut ends = VecSet::new();
        for id in self.present_ids() {
            let state = RaftLogStorage::get_log_state(&mut self.disks[&id].clone()).await;
            ends.insert(state.ok().and_then(|state| state.last_log_id));
        }
        ends.len() == 1
    }

    fn is_quiet(&self) -> bool {
        let present = self.present();
        let logs = present.iter().map(|node| node.metrics());
        let ends: VecSet<u64> = logs
            .flat_map(|metrics| [metrics.last_log_index, metrics.last_applied])
            .collect();
        ends.len() == 1
    }

    /// Waits until there is a leader, then for a while until all hold its log.
    async fn settle(&self) -> Option<(u64, Arc<RaftNode>)> {
        // Time advances only when all tasks are idle, so this ends the work of the previous step.
        sleep(STEP).await;
        let given_up = Instant::now() + TIMEOUT;
        while self.leader().await.is_none() && Instant::now() < given_up {
            sleep(STEP).await;
        }
        self.leader().await?;
        let given_up = Instant::now() + QUIET;
        while !self.is_replicated().await && Instant::now() < given_up {
            sleep(STEP).await;
        }
        self.leader().await
    }

    /// Settles, then waits for a while until the metrics show that all have applied the log.
    async fn settle_metrics(&self) {
        self.settle().await;
        let given_up = Instant::now() + QUIET;
        sleep(STEP).await;
        while !self.is_quiet() && Instant::now() < given_up {
            sleep(STEP).await;
        }
    }

    /// Sends a request to the leader, and repeats it while it is refused.
    async fn ask_leader(&self, request: impl AsyncFn(u64, &RaftNode) -> Reply) -> Reply {
        let given_up = Instant::now() + TIMEOUT;
        loop {
            let Some((id, leader)) = self.settle().await else {
                return Reply::NoSuchNode;
            };
            let reply = request(id, &leader).await;
            if reply.is_success() || Instant::now() >= given_up {
                return reply;
            }
            sleep(RETRY).await;
        }
    }

    /// A present node that does not lead, and the leader.
    async fn follower(&self) -> Option<(u64, Arc<RaftNode>)> {
        let (leader, node) = self.settle().await?;
        let present = self.present();
        let follower = present.iter().find(|other| !Arc::ptr_eq(other, &node))?;
        Some((leader, Arc::clone(follower)))
    }

    /// Returns node `n`, or the leader if `n` is 0, provided that a majority remains without it.
    async fn select_node(&mut self, n: u8) -> Option<u64> {
        self.bring_back().await;
        let (leader, _) = self.settle().await?;
        let id = if n == 0 { leader } else { n.into() };
        (self.members.contains(&id) && self.members.len() > 2).then_some(id)
    }

    async fn bring_back(&mut self) {
        self.stopped = None;
        match self.away.take() {
            Some(Away::Isolated(id)) => self.router.reconnect(id),
            Some(Away::Stopped(id)) => self.start(id).await,
            None => return,
        }
        self.settle().await;
    }

    fn isolated(&self) -> Option<Arc<RaftNode>> {
        match self.away {
            Some(Away::Isolated(id)) => self.nodes.get(&id).cloned(),
            _ => None,
        }
    }
}

/// Returns the script's cluster, starting one of three nodes if there is none.
async fn of(slot: &mut Option<Cluster>) -> &mut Cluster {
    if slot.is_none() {
        *slot = Some(Cluster::start_cluster(3, 0).await);
    }
    slot.as_mut().expect("it was just started")
}

pub(super) async fn reported_voters(slot: &mut Option<Cluster>) -> Vec<u64> {
    let leader = of(slot).await.settle().await;
    leader.map_or(Vec::new(), |(_, node)| read_metrics(&node).voters)
}

async fn write(cluster: &Cluster, request: Request) -> Reply {
    let attempt =
        async |id: u64, leader: &RaftNode| outcome(leader.client_write(request.clone()), Some(id), answered).await;
    cluster.ask_leader(attempt).await
}

pub(super) async fn set(slot: &mut Option<Cluster>, key: String, value: Vec<u8>) -> Reply {
    write(of(slot).await, set_request(&key, value)).await
}

pub(super) async fn delete(slot: &mut Option<Cluster>, key: String) -> Reply {
    write(of(slot).await, Request::Delete { key }).await
}

pub(super) async fn get(slot: &mut Option<Cluster>, key: &str) -> Reply {
    let attempt = async |id: u64, leader: &RaftNode| outcome(leader.client_read(key), Some(id), Reply::Value).await;
    of(slot).await.ask_leader(attempt).await
}

pub(super) async fn fill(slot: &mut Option<Cluster>, count: u8) -> u8 {
    let cluster = of(slot).await;
    let Some((id, leader)) = cluster.settle().await else {
        return 0;
    };
    for n in 0..count {
        let request = set_request(&format!("k{}", n % 10), vec![n]);
        let reply = outcome(leader.client_write(request.clone()), Some(id), answered).await;
        if !reply.is_acknowledged() && !write(cluster, request).await.is_acknowledged() {
            return n;
        }
    }
    count
}

pub(super) async fn isolate(slot: &mut Option<Cluster>, n: u8) -> bool {
    let cluster = of(slot).await;
    let Some(id) = cluster.select_node(n).await else {
        return false;
    };
    cluster.router.isolate(id);
    cluster.away = Some(Away::Isolated(id));
    cluster.settle().await.is_some()
}

pub(super) async fn stop(slot: &mut Option<Cluster>, n: u8) -> bool {
    let cluster = of(slot).await;
    let Some(id) = cluster.select_node(n).await else {
        return false;
    };
    cluster.stopped = cluster.nodes.get(&id).cloned();
    cluster.shut(id).await;
    cluster.away = Some(Away::Stopped(id));
    cluster.settle().await.is_some()
}

pub(super) async fn rejoin(slot: &mut Option<Cluster>) -> bool {
    let cluster = of(slot).await;
    cluster.bring_back().await;
    cluster.settle().await.is_some()
}

pub(super) async fn reboot(slot: &mut Option<Cluster>) -> bool {
    let cluster = of(slot).await;
    cluster.bring_back().await;
    sleep(STEP).await;
    for id in cluster.members.clone() {
        cluster.shut(id).await;
    }
    for id in cluster.members.clone() {
        cluster.start(id).await;
    }
    cluster.settle().await.is_some()
}

/// The leader's first RPCs find no node, so it pauses replication while it already serves reads.
pub(super) async fn get_after_restart(slot: &mut Option<Cluster>, key: &str) -> Reply {
    let cluster = of(slot).await;
    cluster.bring_back().await;
    let Some((leader, _)) = cluster.settle().await else {
        return Reply::NoSuchNode;
    };
    let mut ids = cluster.present_ids();
    sort_by_key(&mut ids, |id| *id != leader);
    for id in &ids {
        cluster.shut(*id).await;
    }
    for id in ids {
        sleep(STEP).await;
        cluster.start(id).await;
    }
    let reply = outcome(cluster.nodes[&leader].client_read(key), None, Reply::Value).await;
    // The pause may cause an election, which should be over before the next step.
    sleep(Duration::from_secs(1)).await;
    reply
}

pub(super) async fn get_stopped(slot: &mut Option<Cluster>, key: &str) -> Reply {
    match &of(slot).await.stopped {
        Some(node) => outcome(node.client_read(key), None, Reply::Value).await,
        None => Reply::NoSuchNode,
    }
}

pub(super) async fn get_isolated(slot: &mut Option<Cluster>, key: &str) -> Reply {
    match of(slot).await.isolated() {
        Some(node) => outcome(node.client_read(key), None, Reply::Value).await,
        None => Reply::NoSuchNode,
    }
}

pub(super) async fn write_isolated(slot: &mut Option<Cluster>, request: Request) -> Reply {
    match of(slot).await.isolated() {
        Some(node) => outcome(node.client_write(request), None, answered).await,
        None => Reply::NoSuchNode,
    }
}

pub(super) async fn set_at_follower(slot: &mut Option<Cluster>, key: String, value: Vec<u8>) -> Reply {
    match of(slot).await.follower().await {
        Some((leader, node)) => outcome(node.client_write(set_request(&key, value)), Some(leader), answered).await,
        None => Reply::NoSuchNode,
    }
}

pub(super) async fn get_at_follower(slot: &mut Option<Cluster>, key: &str) -> Reply {
    match of(slot).await.follower().await {
        Some((leader, node)) => outcome(node.client_read(key), Some(leader), Reply::Value).await,
        None => Reply::NoSuchNode,
    }
}

fn done(_: ()) -> Reply {
    Reply::Ok
}

pub(super) async fn change(slot: &mut Option<Cluster>, named: &[u8]) -> Reply {
    let cluster = of(slot).await;
    cluster.bring_back().await;
    let wanted = voters(named);
    for id in &wanted {
        if !cluster.nodes.contains_key(id) {
            cluster.start(*id).await;
        }
    }
    let reply = match cluster.settle().await {
        Some((id, leader)) => outcome(leader.change_membership(wanted.clone()), Some(id), done).await,
        None => Reply::NoSuchNode,
    };
    if reply == Reply::Ok {
        let gone: Vec<u64> = cluster
            .members
            .iter()
            .copied()
            .filter(|id| !wanted.contains(id))
            .collect();
        cluster.members = wanted.into_iter().collect();
        // Removed nodes could disrupt the cluster by asking for votes.
        for id in gone {
            cluster.shut(id).await;
        }
    }
    cluster.settle().await;
    reply
}

pub(super) async fn add_unreachable(slot: &mut Option<Cluster>) -> Reply {
    let cluster = of(slot).await;
    cluster.shut(UNREACHABLE).await;
    cluster.start(UNREACHABLE).await;
    cluster.router.isolate(UNREACHABLE);
    let members = cluster.members.iter().copied().chain([UNREACHABLE]).collect();
    match cluster.settle().await {
        Some((id, leader)) => outcome(leader.change_membership(members), Some(id), done).await,
        None => Reply::NoSuchNode,
    }
}

pub(super) async fn change_at_follower(slot: &mut Option<Cluster>) -> Reply {
    let cluster = of(slot).await;
    let members: Vec<u64> = cluster.members.iter().copied().collect();
    match cluster.follower().await {
        Some((leader, node)) => outcome(node.change_membership(members), Some(leader), done).await,
        None => Reply::NoSuchNode,
    }
}

pub(super) async fn change_to_nobody(slot: &mut Option<Cluster>) -> bool {
    match of(slot).await.settle().await {
        Some((id, leader)) => outcome(leader.change_membership(Vec::new()), Some(id), done).await == Reply::Ok,
        None => false,
    }
}

pub(super) async fn initialize_again(slot: &mut Option<Cluster>) -> Reply {
    let cluster = of(slot).await;
    let members: Vec<u64> = cluster.members.iter().copied().collect();
    match cluster.settle().await {
        Some((id, leader)) => outcome(leader.initialize(members), Some(id), done).await,
        None => Reply::NoSuchNode,
    }
}

async fn is_purged(mut disk: MemStorage) -> bool {
    let state = disk.get_log_state().await;
    state.is_ok_and(|state| state.last_purged_log_id.is_some())
}

pub(super) async fn purged(slot: &mut Option<Cluster>) -> Vec<bool> {
    let cluster = of(slot).await;
    cluster.bring_back().await;
    let given_up = Instant::now() + TIMEOUT;
    loop {
        let mut all = Vec::new();
        for id in cluster.members.iter() {
            all.push(is_purged(cluster.disks[id].clone()).await);
        }
        if all.iter().all(|purged| *purged) || Instant::now() > given_up {
            return all;
        }
        sleep(STEP).await;
    }
}

pub(super) async fn votes_kept(slot: &mut Option<Cluster>) -> Vec<bool> {
    let cluster = of(slot).await;
    cluster.settle_metrics().await;
    let mut kept = Vec::new();
    for node in cluster.present() {
        let RaftMetrics { id, current_term, .. } = node.metrics();
        let vote = match cluster.disks.get(&id) {
            Some(disk) => RaftLogStorage::read_vote(&mut disk.clone()).await,
            None => Ok(None),
        };
        let vote = vote.ok().flatten();
        kept.push(vote.is_some_and(|vote| vote.leader_id.term == current_term));
    }
    kept
}

pub(super) async fn node_metrics(slot: &mut Option<Cluster>) -> Vec<Metrics> {
    let cluster = of(slot).await;
    cluster.settle_metrics().await;
    cluster.present().iter().map(|node| read_metrics(node)).collect()
}

pub(super) async fn isolated_metrics(slot: &mut Option<Cluster>) -> Option<Metrics> {
    let node = of(slot).await.isolated()?;
    sleep(QUIET).await;
    Some(read_metrics(&node))
}

pub(super) async fn isolate_leader(slot: &mut Option<Cluster>) {
    let cluster = of(slot).await;
    cluster.bring_back().await;
    if let Some((id, _)) = cluster.settle().await {
        cluster.router.isolate(id);
        cluster.away = Some(Away::Isolated(id));
    }
}

pub(super) async fn delete_at_follower(slot: &mut Option<Cluster>, key: String) -> Reply {
    match of(slot).await.follower().await {
        Some((leader, node)) => outcome(node.client_write(Request::Delete { key }), Some(leader), answered).await,
        None => Reply::NoSuchNode,
    }
}

pub(super) async fn last_index_matches(slot: &mut Option<Cluster>) -> bool {
    let cluster = of(slot).await;
    cluster.settle().await;
    sleep(STEP).await;
    for (id, node) in &cluster.nodes {
        let state = RaftLogStorage::get_log_state(&mut cluster.disks[id].clone()).await;
        let last = state.expect("`get_log_state` fails").last_log_id;
        if node.metrics().last_log_index != last.map_or(0, |id| id.index) {
            return false;
        }
    }
    true
}
