//! Building blocks of PBFT, HotStuff and Tendermint.

use std::collections::{HashMap, HashSet};

#[derive(Debug, Clone)]
pub enum ByzantineFailure {
    Crash,
    Equivocation,
    InvalidData,
    Delay,
    Collusion,
}

#[derive(Debug, Clone, PartialEq)]
pub enum GeneralDecision {
    Attack,
    Retreat,
}

pub fn minimum_nodes_for_faults(max_faults: u32) -> u32 {
    3 * max_faults + 1
}

pub fn max_faults_for_nodes(total_nodes: u32) -> u32 {
    total_nodes.saturating_sub(1) / 3
}

#[derive(Debug, Clone)]
pub enum PbftMessage {
    Request {
        client_id: u64,
        operation: Vec<u8>,
        timestamp: u64,
    },
    PrePrepare {
        view: u64,
        seq: u64,
        digest: [u8; 32],
        request: Vec<u8>,
    },
    Prepare {
        view: u64,
        seq: u64,
        digest: [u8; 32],
        replica_id: u64,
    },
    Commit {
        view: u64,
        seq: u64,
        digest: [u8; 32],
        replica_id: u64,
    },
    Reply {
        view: u64,
        timestamp: u64,
        client_id: u64,
        replica_id: u64,
        result: Vec<u8>,
    },
    ViewChange {
        new_view: u64,
        replica_id: u64,
        checkpoints: Vec<Checkpoint>,
    },
    NewView {
        view: u64,
        view_changes: Vec<PbftMessage>,
        pre_prepares: Vec<PbftMessage>,
    },
}

#[derive(Debug, Clone)]
pub struct Checkpoint {
    pub seq: u64,
    pub digest: [u8; 32],
}

type Digest = [u8; 32];

/// The first vote of each replica.
#[derive(Default)]
struct Votes(HashMap<u64, Digest>);

impl Votes {
    fn record(&mut self, replica: u64, digest: Digest) {
        self.0.entry(replica).or_insert(digest);
    }

    fn count(&self, digest: Digest) -> usize {
        self.0.values().filter(|d| **d == digest).count()
    }
}

/// Agreement state of one (view, sequence number).
#[derive(Default)]
struct Slot {
    accepted: Option<Digest>,
    prepares: Votes,
    commits: Votes,
    prepared: bool,
}

/// The caller authenticates messages, broadcasts each returned one to all replicas
/// (the sender included), and runs committed requests in sequence order.
pub struct PbftReplica {
    id: u64,
    view: u64,
    total_nodes: u32,
    slots: HashMap<(u64, u64), Slot>,
    executed: HashSet<u64>,
}

impl PbftReplica {
    pub fn new(id: u64, total_nodes: u32) -> Self {
        Self {
            id,
            view: 0,
            total_nodes,
            slots: HashMap::new(),
            executed: HashSet::new(),
        }
    }

    /// 2f+1 when n = 3f+1; more otherwise, so that two certificates share an honest replica.
    fn certificate_size(&self) -> usize {
        ((self.total_nodes + max_faults_for_nodes(self.total_nodes)) / 2 + 1) as usize
    }

    fn admits(&self, view: u64, replica: u64) -> bool {
        view == self.view && replica < u64::from(self.total_nodes)
    }

    pub fn is_primary(&self) -> bool {
        self.id == self.view % self.total_nodes as u64
    }

    pub fn quorum_size(&self) -> u32 {
        2 * max_faults_for_nodes(self.total_nodes) + 1
    }

    pub fn on_pre_prepare(&mut self, msg: &PbftMessage) -> Option<PbftMessage> {
        let PbftMessage::PrePrepare {
            view, seq, digest, ..
        } = *msg
        else {
            return None;
        };
        if view != self.view {
            return None;
        }
        let slot = self.slots.entry((view, seq)).or_default();
        if *slot.accepted.get_or_insert(digest) != digest {
            return None;
        }
        // The proposal stands for the primary's vote, which leaves 2f prepares to collect.
        slot.prepares
            .record(view % u64::from(self.total_nodes), digest);
        slot.prepares.record(self.id, digest);
        Some(PbftMessage::Prepare {
            view,
            seq,
            digest,
            replica_id: self.id,
        })
    }

    pub fn on_prepare(&mut self, msg: &PbftMessage) -> Option<PbftMessage> {
        let PbftMessage::Prepare {
            view,
            seq,
            digest,
            replica_id,
        } = *msg
        else {
            return None;
        };
        if !self.admits(view, replica_id) {
            return None;
        }
        let needed = self.certificate_size();
        let slot = self.slots.entry((view, seq)).or_default();
        slot.prepares.record(replica_id, digest);
        if slot.prepared || slot.accepted != Some(digest) || slot.prepares.count(digest) < needed {
            return None;
        }
        slot.prepared = true;
        slot.commits.record(self.id, digest);
        Some(PbftMessage::Commit {
            view,
            seq,
            digest,
            replica_id: self.id,
        })
    }

    /// True once per sequence number, when its request becomes committed locally.
    pub fn on_commit(&mut self, msg: &PbftMessage) -> bool {
        let PbftMessage::Commit {
            view,
            seq,
            digest,
            replica_id,
        } = *msg
        else {
            return false;
        };
        if !self.admits(view, replica_id) {
            return false;
        }
        let needed = self.certificate_size();
        let slot = self.slots.entry((view, seq)).or_default();
        slot.commits.record(replica_id, digest);
        slot.prepared
            && slot.accepted == Some(digest)
            && slot.commits.count(digest) >= needed
            && self.executed.insert(seq)
    }

    pub fn message_complexity(&self) -> String {
        format!(
            "O(n^2) = O({}) messages per request",
            self.total_nodes.pow(2)
        )
    }
}

pub struct ViewChangeManager {
    current_view: u64,
    view_change_votes: HashMap<u64, HashSet<u64>>,
    quorum: u32,
}

impl ViewChangeManager {
    pub fn new(quorum: u32) -> Self {
        Self {
            current_view: 0,
            view_change_votes: HashMap::new(),
            quorum,
        }
    }

    pub fn request_view_change(&mut self, new_view: u64, replica_id: u64) {
        self.view_change_votes
            .entry(new_view)
            .or_default()
            .insert(replica_id);
    }

    pub fn is_view_change_complete(&self, new_view: u64) -> bool {
        self.view_change_votes
            .get(&new_view)
            .map(|votes| votes.len() >= self.quorum as usize)
            .unwrap_or(false)
    }

    pub fn complete_view_change(&mut self, new_view: u64) -> bool {
        if self.is_view_change_complete(new_view) && new_view > self.current_view {
            self.current_view = new_view;
            true
        } else {
            false
        }
    }
}

#[derive(Debug, Clone)]
pub enum BftApplication {
    Blockchain,
    DistributedDatabase,
    FinancialSystem,
    CriticalInfrastructure,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum HotStuffPhase {
    Prepare,
    PreCommit,
    Commit,
    Decide,
}

#[derive(Debug, Clone)]
pub struct HotStuffMessage {
    pub phase: HotStuffPhase,
    pub view: u64,
    pub node: [u8; 32],
    pub justify: Option<QuorumCertificate>,
}

#[derive(Debug, Clone)]
pub struct QuorumCertificate {
    pub phase: HotStuffPhase,
    pub view: u64,
    pub node: [u8; 32],
    pub signatures: Vec<(u64, Vec<u8>)>,
}

pub struct HotStuffReplica {
    id: u64,
    view: u64,
    locked_qc: Option<QuorumCertificate>,
    prepare_qc: Option<QuorumCertificate>,
    last_vote: Option<(u64, HotStuffPhase)>,
}

impl HotStuffReplica {
    pub fn new(id: u64) -> Self {
        Self {
            id,
            view: 0,
            locked_qc: None,
            prepare_qc: None,
            last_vote: None,
        }
    }

    pub fn message_complexity(&self) -> &'static str {
        "O(n) - linear complexity using threshold signatures"
    }

    pub fn id(&self) -> u64 {
        self.id
    }

    /// The safeNode rule. A proposal is taken to extend the block of its certificate.
    fn is_safe(&self, msg: &HotStuffMessage) -> bool {
        let Some(lock) = &self.locked_qc else {
            return true;
        };
        msg.node == lock.node
            || msg
                .justify
                .as_ref()
                .is_some_and(|qc| qc.node == lock.node || qc.view > lock.view)
    }

    /// Votes at most once per view and phase. The caller verifies the signatures.
    pub fn process(&mut self, msg: HotStuffMessage) -> Option<HotStuffMessage> {
        use HotStuffPhase::*;
        let step = Some((msg.view, msg.phase));
        if msg.view < self.view || step <= self.last_vote {
            return None;
        }
        let certified = |phase| {
            msg.justify
                .as_ref()
                .is_some_and(|qc| qc.phase == phase && qc.view == msg.view && qc.node == msg.node)
        };
        let phase = match msg.phase {
            Prepare if self.is_safe(&msg) => PreCommit,
            PreCommit if certified(Prepare) => {
                self.prepare_qc = msg.justify.clone();
                Commit
            }
            Commit if certified(PreCommit) => {
                self.locked_qc = msg.justify.clone();
                Decide
            }
            Decide if certified(Commit) => {
                self.view = msg.view.saturating_add(1);
                return None;
            }
            _ => return None,
        };
        self.view = msg.view;
        self.last_vote = step;
        Some(HotStuffMessage { phase, ..msg })
    }
}

#[derive(Debug, Clone)]
pub enum TendermintPhase {
    Propose,
    Prevote,
    Precommit,
    Commit,
}

pub struct TendermintReplica {
    id: u64,
    height: u64,
    round: u32,
    phase: TendermintPhase,
    locked_value: Option<Vec<u8>>,
    locked_round: Option<u32>,
    decisions: Vec<Vec<u8>>,
}

impl TendermintReplica {
    pub fn new(id: u64) -> Self {
        Self {
            id,
            height: 0,
            round: 0,
            phase: TendermintPhase::Propose,
            locked_value: None,
            locked_round: None,
            decisions: Vec::new(),
        }
    }

    pub fn id(&self) -> u64 {
        self.id
    }

    pub fn advance_round(&mut self) {
        self.round += 1;
        self.phase = TendermintPhase::Propose;
    }

    pub fn commit(&mut self, value: Vec<u8>) {
        self.decisions.push(value);
        // A lock holds for one height only.
        self.locked_value = None;
        self.locked_round = None;
        self.height += 1;
        self.round = 0;
        self.phase = TendermintPhase::Propose;
    }
}

pub mod rust_bft {
    pub struct Themis {
        pub replica_id: u64,
        pub validators: Vec<u64>,
    }

    impl Themis {
        pub fn new(replica_id: u64, validators: Vec<u64>) -> Self {
            Self {
                replica_id,
                validators,
            }
        }
    }

    pub struct Narwhal {
        pub worker_id: u64,
        pub primary_id: u64,
    }

    impl Narwhal {
        pub fn new(worker_id: u64, primary_id: u64) -> Self {
            Self {
                worker_id,
                primary_id,
            }
        }

        pub fn description() -> &'static str {
            "DAG-based mempool separating data availability from ordering"
        }
    }
}
