//! Votes.

use std::collections::HashSet;

/// Phases of HotStuff.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum HotStuffPhase {
    /// Proposed.
    Prepare,
    /// Prepared.
    PreCommit,
    /// Locked.
    Commit,
    /// Done.
    Decide,
}

/// Votes of many.
#[derive(Debug, Clone)]
pub struct QuorumCertificate {
    /// For which phase.
    pub phase: HotStuffPhase,
    /// In which view.
    pub view: u64,
    /// For what.
    pub node: [u8; 32],
    /// By whom.
    pub signatures: Vec<(u64, Vec<u8>)>,
}

/// A message or a vote.
#[derive(Debug, Clone)]
pub struct HotStuffMessage {
    /// Phase.
    pub phase: HotStuffPhase,
    /// View.
    pub view: u64,
    /// Node.
    pub node: [u8; 32],
    /// Reason.
    pub justify: Option<QuorumCertificate>,
}

/// A voter.
#[derive(Debug)]
pub struct HotStuffReplica {
    nodes: u64,
    view: u64,
    proposals: Vec<(u64, [u8; 32])>,
    /// The certificates of the phases, in their order.
    certificates: [Option<QuorumCertificate>; 3],
}

impl HotStuffReplica {
    /// One of four.
    pub fn new(id: u64) -> Self {
        Self::with_nodes(id, 4)
    }

    /// One of many.
    pub fn with_nodes(_: u64, total_nodes: u32) -> Self {
        Self {
            nodes: u64::from(total_nodes),
            view: 0,
            proposals: Vec::new(),
            certificates: [None, None, None],
        }
    }

    /// Cost.
    pub fn message_complexity(&self) -> &'static str {
        "O(n)"
    }

    /// From the third.
    fn locked_qc(&self) -> Option<&QuorumCertificate> {
        self.certificates[1].as_ref()
    }

    fn is_valid(&self, certificate: &QuorumCertificate) -> bool {
        let signers: HashSet<u64> = certificate.signatures.iter().map(|(id, _)| *id).collect();
        let signers = signers.into_iter().filter(|id| *id < self.nodes).count() as u64;
        3 * signers > 2 * (self.nodes - 1)
    }

    /// A vote.
    pub fn process(&mut self, msg: HotStuffMessage) -> Option<HotStuffMessage> {
        use HotStuffPhase::{Commit, Decide, PreCommit, Prepare};
        if msg.view < self.view {
            return None;
        }
        let justify = msg.justify.clone().filter(|certificate| self.is_valid(certificate));
        let (voted, next) = match msg.phase {
            Prepare => {
                let known = self.proposals.iter().any(|(view, _)| *view == msg.view);
                let is_free = match (self.locked_qc(), &justify) {
                    (None, _) => true,
                    (Some(lock), _) if lock.node == msg.node => true,
                    (Some(lock), Some(new)) => new.phase == Prepare && new.node == msg.node && new.view > lock.view,
                    (Some(_), None) => false,
                };
                if known || !is_free {
                    return None;
                }
                self.proposals.push((msg.view, msg.node));
                self.view = msg.view;
                return Some(HotStuffMessage {
                    phase: PreCommit,
                    justify: None,
                    ..msg
                });
            }
            PreCommit => (Prepare, Some(Commit)),
            Commit => (PreCommit, Some(Decide)),
            Decide => (Commit, None),
        };
        let justify = justify.filter(|new| (new.phase, new.view, new.node) == (voted, msg.view, msg.node))?;
        self.certificates[voted as usize] = Some(justify);
        self.view = msg.view;
        next.map(|phase| HotStuffMessage {
            phase,
            justify: None,
            ..msg
        })
    }
}

/// Phases of Tendermint.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TendermintPhase {
    /// Waiting.
    Propose,
    /// First vote.
    Prevote,
    /// Second vote.
    Precommit,
    /// Done.
    Commit,
}

/// A validator.
#[derive(Debug)]
pub struct TendermintReplica {
    decisions: Vec<Vec<u8>>,
    round: u32,
    phase: TendermintPhase,
    lock: Option<(Vec<u8>, u32)>,
}

impl TendermintReplica {
    /// At the beginning.
    pub fn new(_: u64) -> Self {
        Self {
            decisions: Vec::new(),
            round: 0,
            phase: TendermintPhase::Propose,
            lock: None,
        }
    }

    /// Height.
    pub fn height(&self) -> u64 {
        self.decisions.len() as u64
    }

    /// Round.
    pub fn round(&self) -> u32 {
        self.round
    }

    /// Phase.
    pub fn phase(&self) -> TendermintPhase {
        self.phase.clone()
    }

    /// First vote.
    pub fn prevote(&mut self, value: &[u8], valid_round: Option<u32>) -> Option<Vec<u8>> {
        self.phase = TendermintPhase::Prevote;
        if let Some((locked, since)) = &self.lock
            && locked != value
            && valid_round.is_none_or(|round| round < *since)
        {
            return None;
        }
        Some(value.to_vec())
    }

    /// Many voted for it.
    pub fn on_polka(&mut self, value: Vec<u8>) {
        self.phase = TendermintPhase::Precommit;
        self.lock = Some((value, self.round));
    }

    /// Once more.
    pub fn advance_round(&mut self) {
        self.phase = TendermintPhase::Propose;
        self.round += 1;
    }

    /// Decided.
    pub fn commit(&mut self, value: Vec<u8>) {
        self.decisions.push(value);
        *self = Self {
            decisions: std::mem::take(&mut self.decisions),
            ..Self::new(0)
        };
    }
}
