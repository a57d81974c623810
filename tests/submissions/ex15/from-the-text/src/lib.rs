//! Cluster membership, failure detection, leader election and shard placement.

use dashmap::DashMap;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Mutex;
use std::time::{Duration, Instant};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::{net::TcpStream, sync::watch, time::timeout};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(pub u64);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NodeState {
    Joining,
    Healthy,
    Suspected,
    Unreachable,
    Leaving,
    Left,
}

#[derive(Debug, Clone)]
pub struct NodeInfo {
    pub id: NodeId,
    pub addr: String,
    pub state: NodeState,
    pub last_heartbeat: Instant,
    pub shards: Vec<ShardId>,
    pub metadata: std::collections::HashMap<String, String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ShardId(pub u32);

#[derive(Debug, Clone, Copy)]
pub enum LeaderElectionAlgorithm {
    Bully,
    Ring,
    RaftBased,
}

#[derive(Debug)]
pub struct ShardMove {
    pub shard: ShardId,
    pub from: NodeId,
    pub to: NodeId,
}

#[derive(Debug, Clone)]
pub struct HealthProbes {
    pub liveness: bool,
    pub readiness: bool,
    pub last_check: Instant,
}

#[derive(Debug, Clone)]
pub struct ClusterConfig {
    pub heartbeat_interval: Duration,
    pub phi_threshold: f64,
    pub election_algorithm: LeaderElectionAlgorithm,
    pub num_shards: u32,
}

impl Default for ClusterConfig {
    fn default() -> Self {
        Self {
            heartbeat_interval: Duration::from_secs(1),
            phi_threshold: 8.0,
            election_algorithm: LeaderElectionAlgorithm::Bully,
            num_shards: 64,
        }
    }
}

#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    #[error("Failed to join cluster: {0}")]
    JoinFailed(String),
    #[error("Node not found: {0:?}")]
    NodeNotFound(NodeId),
    #[error("No leader elected")]
    NoLeader,
    #[error("Network error: {0}")]
    Network(String),
}

/// Keeps a very regular history from making the detector jumpy.
const MIN_DEVIATION_SECS: f64 = 0.1;
const HISTORY: usize = 100;
const JOIN_TIMEOUT: Duration = Duration::from_secs(5);

pub struct PhiAccrualDetector {
    intervals: VecDeque<f64>,
    max_samples: usize,
    threshold: f64,
    last: Option<Instant>,
    /// The interval assumed until one has been measured.
    expected: Duration,
}

impl PhiAccrualDetector {
    pub fn new(threshold: f64, max_samples: usize) -> Self {
        Self {
            intervals: VecDeque::new(),
            max_samples,
            threshold,
            last: None,
            expected: Duration::from_secs(1),
        }
    }

    pub fn heartbeat(&mut self) {
        self.heartbeat_at(Instant::now());
    }

    pub fn heartbeat_at(&mut self, at: Instant) {
        if let Some(last) = self.last {
            if at < last {
                return;
            }
            self.intervals.push_back((at - last).as_secs_f64());
            if self.intervals.len() > self.max_samples {
                self.intervals.pop_front();
            }
        }
        self.last = Some(at);
    }

    fn mean_and_deviation(&self) -> (f64, f64) {
        if self.intervals.is_empty() {
            let mean = self.expected.as_secs_f64();
            return (mean, mean / 4.0);
        }
        let n = self.intervals.len() as f64;
        let mean = self.intervals.iter().sum::<f64>() / n;
        let squares: f64 = self.intervals.iter().map(|x| (x - mean).powi(2)).sum();
        (mean, (squares / n).sqrt())
    }

    /// `-log10` of the chance of such a silence, by a logistic fit of the normal tail.
    pub fn phi(&self, now: Instant, last_heartbeat: Instant) -> f64 {
        let (mean, deviation) = self.mean_and_deviation();
        let silence = now.saturating_duration_since(last_heartbeat).as_secs_f64();
        let y = (silence - mean) / deviation.max(MIN_DEVIATION_SECS);
        let z = y * (1.5976 + 0.070566 * y * y);
        (z.max(0.0) + (-z.abs()).exp().ln_1p()) / std::f64::consts::LN_10
    }

    pub fn is_suspected(&self, now: Instant, last_heartbeat: Instant) -> bool {
        self.phi(now, last_heartbeat) > self.threshold
    }
}

/// A Raft term. It includes its candidate, as no timer could resolve a split vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Term {
    pub number: u64,
    pub candidate: NodeId,
}

#[derive(Debug, Clone)]
pub enum ElectionMessage {
    Election { from: NodeId },
    Ok { from: NodeId },
    Coordinator { leader: NodeId },
    Token { candidates: Vec<NodeId> },
    Elected { leader: NodeId },
    RequestVote { term: Term },
    Vote { term: Term },
    Won { term: Term },
}

type Outbox = Vec<(NodeId, ElectionMessage)>;

pub struct LeaderElection {
    local_id: NodeId,
    algorithm: LeaderElectionAlgorithm,
    current_leader: Option<NodeId>,
    election_in_progress: bool,
    peers: BTreeSet<NodeId>,
    term: Term,
    votes: BTreeSet<NodeId>,
}

impl LeaderElection {
    pub fn new(local_id: NodeId, algorithm: LeaderElectionAlgorithm) -> Self {
        Self {
            local_id,
            algorithm,
            current_leader: None,
            election_in_progress: false,
            peers: BTreeSet::new(),
            term: Term {
                number: 0,
                candidate: local_id,
            },
            votes: BTreeSet::new(),
        }
    }

    pub fn set_peers(&mut self, peers: &[NodeId]) {
        self.peers = peers.iter().copied().collect();
        self.peers.remove(&self.local_id);
        self.current_leader = self.current_leader.filter(|&id| self.is_alive(id));
    }

    pub fn start_election(&mut self) -> Vec<(NodeId, ElectionMessage)> {
        let me = self.local_id;
        if self.peers.is_empty() {
            self.settle(me);
            return vec![(me, ElectionMessage::Coordinator { leader: me })];
        }
        self.current_leader = None;
        self.election_in_progress = true;
        match self.algorithm {
            LeaderElectionAlgorithm::Bully if self.peers.last() < Some(&me) => {
                self.settle(me);
                self.broadcast(ElectionMessage::Coordinator { leader: me })
            }
            LeaderElectionAlgorithm::Bully => self
                .peers
                .range(me..)
                .map(|&id| (id, ElectionMessage::Election { from: me }))
                .collect(),
            LeaderElectionAlgorithm::Ring => self.on_token(Vec::new()),
            LeaderElectionAlgorithm::RaftBased => {
                self.term = Term {
                    number: self.term.number + 1,
                    candidate: me,
                };
                self.votes = BTreeSet::from([me]);
                self.broadcast(ElectionMessage::RequestVote { term: self.term })
            }
        }
    }

    pub fn handle_message(
        &mut self,
        from: NodeId,
        msg: ElectionMessage,
    ) -> Option<Vec<(NodeId, ElectionMessage)>> {
        let me = self.local_id;
        let mut out = Vec::new();
        match msg {
            ElectionMessage::Election { from } if from < me => {
                out.push((from, ElectionMessage::Ok { from: me }));
                if !self.election_in_progress || self.peers.last() < Some(&me) {
                    out.extend(self.start_election());
                }
            }
            ElectionMessage::Election { .. } | ElectionMessage::Ok { .. } => {}
            ElectionMessage::Coordinator { leader } if leader < me => out = self.start_election(),
            ElectionMessage::Coordinator { leader } => self.settle(leader),
            ElectionMessage::Token { candidates } => out = self.on_token(candidates),
            ElectionMessage::Elected { leader } => out = self.on_elected(leader),
            ElectionMessage::RequestVote { term } => {
                self.observe(term);
                let term = self.term;
                out.push((
                    from,
                    if self.is_leader() {
                        ElectionMessage::Won { term }
                    } else {
                        ElectionMessage::Vote { term }
                    },
                ));
            }
            ElectionMessage::Vote { term } => out = self.on_vote(from, term),
            ElectionMessage::Won { term } => {
                self.observe(term);
                if term == self.term {
                    self.settle(term.candidate);
                }
            }
        }
        (!out.is_empty()).then_some(out)
    }

    pub fn leader(&self) -> Option<NodeId> {
        self.current_leader
    }

    pub fn is_leader(&self) -> bool {
        self.current_leader == Some(self.local_id)
    }

    fn is_alive(&self, id: NodeId) -> bool {
        id == self.local_id || self.peers.contains(&id)
    }

    fn settle(&mut self, leader: NodeId) {
        self.current_leader = Some(leader);
        self.election_in_progress = false;
    }

    fn broadcast(&self, msg: ElectionMessage) -> Outbox {
        self.peers.iter().map(|&id| (id, msg.clone())).collect()
    }

    fn pass_on(&self, msg: ElectionMessage) -> Outbox {
        let next = self
            .peers
            .range(self.local_id..)
            .next()
            .or(self.peers.first());
        vec![(*next.unwrap_or(&self.local_id), msg)]
    }

    fn on_token(&mut self, mut candidates: Vec<NodeId>) -> Outbox {
        self.election_in_progress = true;
        if candidates.contains(&self.local_id) {
            let winner = candidates.into_iter().fold(self.local_id, NodeId::max);
            return self.on_elected(winner);
        }
        candidates.push(self.local_id);
        self.pass_on(ElectionMessage::Token { candidates })
    }

    fn on_elected(&mut self, leader: NodeId) -> Outbox {
        if !self.election_in_progress && self.current_leader == Some(leader) {
            return Vec::new();
        }
        self.settle(leader);
        self.pass_on(ElectionMessage::Elected { leader })
    }

    fn observe(&mut self, term: Term) {
        if term > self.term {
            self.term = term;
            self.current_leader = None;
            self.election_in_progress = false;
        }
    }

    fn on_vote(&mut self, from: NodeId, term: Term) -> Outbox {
        if term > self.term {
            self.observe(term);
            // Nobody else will announce the outcome of an orphaned term.
            if !self.peers.contains(&term.candidate) {
                return self.start_election();
            }
        } else if term == self.term && self.election_in_progress && self.is_alive(from) {
            self.votes.insert(from);
            if self.votes.len() * 2 > self.peers.len() + 1 {
                self.settle(self.local_id);
                return self.broadcast(ElectionMessage::Won { term });
            }
        }
        Vec::new()
    }
}

pub struct ShardManager {
    num_shards: u32,
    assignments: DashMap<ShardId, NodeId>,
    coordinator: Option<NodeId>,
}

impl ShardManager {
    pub fn new(num_shards: u32) -> Self {
        Self {
            num_shards,
            assignments: DashMap::new(),
            coordinator: None,
        }
    }

    fn shards(&self) -> impl Iterator<Item = ShardId> {
        (0..self.num_shards).map(ShardId)
    }

    /// Deals the shards out. The result depends only on the set of nodes.
    pub fn assign(&self, nodes: &[NodeId]) {
        if nodes.is_empty() {
            self.assignments.clear();
        }
        let nodes: BTreeSet<_> = nodes.iter().copied().collect();
        for (shard, &node) in self.shards().zip(nodes.iter().cycle()) {
            self.assignments.insert(shard, node);
        }
    }

    /// Evens out the load with the fewest moves.
    pub fn rebalance(&self, nodes: &[NodeId]) -> Vec<ShardMove> {
        if nodes.is_empty() {
            self.assignments.clear();
        }
        let mut held: BTreeMap<_, _> = nodes.iter().map(|&id| (id, Vec::new())).collect();
        let mut spare = Vec::new();
        for shard in self.shards() {
            self.get_owner(shard)
                .and_then(|id| held.get_mut(&id))
                .unwrap_or(&mut spare)
                .push(shard);
        }
        let mut held = Vec::from_iter(held);
        held.sort_by_key(|(_, shards)| Reverse(shards.len()));
        let (total, count) = (self.num_shards as usize, held.len());
        let mut vacancies = Vec::new();
        for (rank, (node, shards)) in held.into_iter().enumerate() {
            let quota = total / count + usize::from(rank < total % count);
            vacancies.extend((shards.len()..quota).map(|_| node));
            spare.extend(shards.into_iter().skip(quota));
        }
        let mut moves = Vec::new();
        for (shard, to) in spare.into_iter().zip(vacancies) {
            if let Some(from) = self.assignments.insert(shard, to) {
                moves.push(ShardMove { shard, from, to });
            }
        }
        moves
    }

    pub fn get_owner(&self, shard: ShardId) -> Option<NodeId> {
        self.assignments.get(&shard).map(|owner| *owner)
    }

    pub fn set_coordinator(&mut self, coordinator: NodeId) {
        self.coordinator = Some(coordinator);
    }

    fn owned_by(&self, node: NodeId) -> Vec<ShardId> {
        self.shards()
            .filter(|&s| self.get_owner(s) == Some(node))
            .collect()
    }
}

pub struct HealthChecker {
    interval: Duration,
    liveness_endpoint: String,
    readiness_endpoint: String,
}

impl HealthChecker {
    pub fn new(interval: Duration) -> Self {
        Self {
            interval,
            liveness_endpoint: "/health/live".into(),
            readiness_endpoint: "/health/ready".into(),
        }
    }

    pub fn with_liveness(mut self, endpoint: &str) -> Self {
        self.liveness_endpoint = endpoint.into();
        self
    }

    pub fn with_readiness(mut self, endpoint: &str) -> Self {
        self.readiness_endpoint = endpoint.into();
        self
    }

    /// Probes over HTTP, allowing one interval for each answer.
    pub async fn check(&self, node: &NodeInfo) -> HealthProbes {
        let liveness = self.probe(&node.addr, &self.liveness_endpoint).await;
        let readiness = liveness && self.probe(&node.addr, &self.readiness_endpoint).await;
        HealthProbes {
            liveness,
            readiness,
            last_check: Instant::now(),
        }
    }

    async fn probe(&self, addr: &str, path: &str) -> bool {
        let status = async {
            let mut socket = TcpStream::connect(addr).await.ok()?;
            let request = format!("GET {path} HTTP/1.0\r\nHost: {addr}\r\n\r\n");
            socket.write_all(request.as_bytes()).await.ok()?;
            let mut line = String::new();
            BufReader::new(socket.take(1024))
                .read_line(&mut line)
                .await
                .ok()?;
            line.split_whitespace().nth(1)?.parse::<u16>().ok()
        };
        matches!(timeout(self.interval, status).await, Ok(Some(200..400)))
    }
}

struct Member {
    state: NodeState,
    last_heartbeat: Instant,
    detector: PhiAccrualDetector,
}

struct View {
    members: BTreeMap<NodeId, Member>,
    election: LeaderElection,
    shards: ShardManager,
}

pub struct ClusterManager {
    local_id: NodeId,
    config: ClusterConfig,
    view: Mutex<View>,
    membership: watch::Sender<Vec<NodeId>>,
    outbox: Outbox,
}

impl ClusterManager {
    pub fn new(local_id: NodeId, config: ClusterConfig) -> Self {
        let view = View {
            members: BTreeMap::new(),
            election: LeaderElection::new(local_id, config.election_algorithm),
            shards: ShardManager::new(config.num_shards),
        };
        let manager = Self {
            local_id,
            config,
            view: Mutex::new(view),
            membership: watch::Sender::new(Vec::new()),
            outbox: Vec::new(),
        };
        manager.on_heartbeat(local_id);
        manager
    }

    /// Checks that the seed answers. Members then become known through their heartbeats.
    pub async fn join(&self, seed: &str) -> Result<(), ClusterError> {
        timeout(JOIN_TIMEOUT, TcpStream::connect(seed))
            .await
            .unwrap_or_else(|e| Err(e.into()))
            .map_err(|e| ClusterError::JoinFailed(format!("{seed}: {e}")))?;
        self.set_local_state(NodeState::Healthy)
    }

    pub async fn leave(&self) -> Result<(), ClusterError> {
        self.set_local_state(NodeState::Left)
    }

    pub fn on_heartbeat(&self, from: NodeId) {
        self.on_heartbeat_at(from, Instant::now());
    }

    pub fn on_heartbeat_at(&self, from: NodeId, at: Instant) {
        let mut view = self.view.lock().unwrap();
        let member = view.members.entry(from).or_insert_with(|| Member {
            state: NodeState::Healthy,
            last_heartbeat: at,
            detector: PhiAccrualDetector {
                expected: self.config.heartbeat_interval,
                ..PhiAccrualDetector::new(self.config.phi_threshold, HISTORY)
            },
        });
        if at < member.last_heartbeat || member.state == NodeState::Left {
            return;
        }
        member.detector.heartbeat_at(at);
        member.last_heartbeat = at;
        member.state = NodeState::Healthy;
        self.publish(&mut view);
    }

    pub async fn check_members(&self) -> Vec<NodeId> {
        self.check_members_at(Instant::now())
    }

    /// Returns every member that is suspected at `now`.
    pub fn check_members_at(&self, now: Instant) -> Vec<NodeId> {
        let mut view = self.view.lock().unwrap();
        let mut suspects = Vec::new();
        for (&id, member) in &mut view.members {
            if id != self.local_id && member.detector.is_suspected(now, member.last_heartbeat) {
                member.state = NodeState::Suspected;
                suspects.push(id);
            }
        }
        self.publish(&mut view);
        suspects
    }

    pub fn members(&self) -> Vec<NodeInfo> {
        let view = self.view.lock().unwrap();
        view.members
            .iter()
            .filter(|(_, m)| m.state != NodeState::Left)
            .map(|(&id, m)| NodeInfo {
                id,
                addr: String::new(),
                state: m.state.clone(),
                last_heartbeat: m.last_heartbeat,
                shards: view.shards.owned_by(id),
                metadata: Default::default(),
            })
            .collect()
    }

    /// Follows the list of healthy members.
    pub fn subscribe(&self) -> watch::Receiver<Vec<NodeId>> {
        self.membership.subscribe()
    }

    /// Starts an election, whose messages wait in `take_messages`.
    pub async fn trigger_election(&mut self) {
        if self.membership.borrow().contains(&self.local_id) {
            self.outbox = self.view.get_mut().unwrap().election.start_election();
        }
    }

    pub fn on_election_message(&mut self, from: NodeId, msg: ElectionMessage) {
        let replies = self
            .view
            .get_mut()
            .unwrap()
            .election
            .handle_message(from, msg);
        self.outbox.extend(replies.unwrap_or_default());
    }

    pub fn take_messages(&mut self) -> Vec<(NodeId, ElectionMessage)> {
        std::mem::take(&mut self.outbox)
    }

    pub fn leader(&self) -> Option<NodeId> {
        let view = self.view.lock().unwrap();
        view.election
            .leader()
            .filter(|id| self.membership.borrow().contains(id))
    }

    pub fn my_shards(&self) -> Vec<ShardId> {
        self.view.lock().unwrap().shards.owned_by(self.local_id)
    }

    fn set_local_state(&self, state: NodeState) -> Result<(), ClusterError> {
        let mut view = self.view.lock().unwrap();
        view.members
            .get_mut(&self.local_id)
            .ok_or(ClusterError::NodeNotFound(self.local_id))?
            .state = state;
        self.publish(&mut view);
        Ok(())
    }

    fn publish(&self, view: &mut View) {
        let live: Vec<_> = view
            .members
            .iter()
            .filter(|(_, m)| m.state == NodeState::Healthy)
            .map(|(&id, _)| id)
            .collect();
        if *self.membership.borrow() != live {
            view.election.set_peers(&live);
            // Unlike `rebalance`, this gives the same owners to all nodes with the same view.
            view.shards.assign(&live);
            self.membership.send_replace(live);
        }
    }
}
