//! HotStuff (Yin et al. 2019). Replicas send votes only to the leader, which opens each phase with
//! a quorum certificate for the previous one.
//!
//! This module implements the voting rule (algorithm 2) for a single decision. As in the paper, a
//! *node* is a proposal. Nodes are not chained here, so the *extends* relation is equality.

use std::collections::BTreeSet;

use crate::faults::Group;

/// The phases of a view.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HotStuffPhase {
    /// The leader proposes a node.
    Prepare,
    /// A quorum has voted for the proposal.
    PreCommit,
    /// A quorum has pre-committed, so replicas lock on the proposal.
    Commit,
    /// A quorum has locked on the proposal, so it is decided.
    Decide,
}

/// A leader's message or a replica's vote.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HotStuffMessage {
    /// The phase that the leader starts or, in a vote, the next phase.
    pub phase: HotStuffPhase,
    /// The view.
    pub view: u64,
    /// The hash of the proposal.
    pub node: [u8; 32],
    /// The certificate that justifies this message.
    pub justify: Option<QuorumCertificate>,
}

/// The votes of a quorum in one phase.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuorumCertificate {
    /// The phase.
    pub phase: HotStuffPhase,
    /// The view.
    pub view: u64,
    /// The hash of the proposal.
    pub node: [u8; 32],
    /// The `(replica ID, signature)` pairs. Signatures are assumed to be verified already.
    pub signatures: Vec<(u64, Vec<u8>)>,
}

/// The voting state of a HotStuff replica.
#[derive(Debug)]
pub struct HotStuffReplica {
    /// Identifies the replica in `Debug` output.
    _id: u64,
    group: Group,
    pub(crate) view: u64,
    /// The view and proposal of the latest prepare vote. Prevents conflicting votes in one view.
    voted: Option<(u64, [u8; 32])>,
    pub(crate) locked_qc: Option<QuorumCertificate>,
}

impl HotStuffReplica {
    /// A replica of a group of four.
    #[must_use]
    pub fn new(id: u64) -> Self {
        Self::in_group(id, Group { total: 4 })
    }

    /// A replica of the group `0..total_nodes`.
    #[must_use]
    pub fn with_nodes(id: u64, total_nodes: u32) -> Self {
        Self::in_group(id, Group { total: total_nodes })
    }

    fn in_group(id: u64, group: Group) -> Self {
        Self {
            _id: id,
            group,
            view: 0,
            voted: None,
            locked_qc: None,
        }
    }

    /// Describes the number of messages needed per decision.
    #[must_use]
    pub fn message_complexity(&self) -> &'static str {
        "O(n) - linear complexity: votes go to the leader, and one certificate stands for all of them"
    }

    /// Handles a leader's message and returns a vote for the next phase. Returns `None` if the
    /// message is stale, unjustified or a `Decide`.
    pub fn process(&mut self, msg: HotStuffMessage) -> Option<HotStuffMessage> {
        if msg.view < self.view {
            return None;
        }
        let next = match msg.phase {
            HotStuffPhase::Prepare => {
                if !self.is_safe(&msg) {
                    return None;
                }
                self.voted = Some((msg.view, msg.node));
                HotStuffPhase::PreCommit
            }
            HotStuffPhase::PreCommit => {
                self.certificate(&msg, HotStuffPhase::Prepare)?;
                HotStuffPhase::Commit
            }
            HotStuffPhase::Commit => {
                // Older views were rejected above, so the lock never moves to an earlier view.
                self.locked_qc = Some(self.certificate(&msg, HotStuffPhase::PreCommit)?);
                HotStuffPhase::Decide
            }
            HotStuffPhase::Decide => return None,
        };
        self.view = msg.view;
        Some(HotStuffMessage { phase: next, ..msg })
    }

    /// Returns whether this replica may vote for a proposal (`safeNode` in the paper).
    ///
    /// It must not have voted for a different one in this view. If it is locked, the proposal must
    /// match the lock or carry a prepare certificate from a later view than the lock.
    fn is_safe(&self, msg: &HotStuffMessage) -> bool {
        let is_later = |lock: &QuorumCertificate| {
            msg.justify.as_ref().is_some_and(|justify| {
                (justify.phase, justify.node) == (HotStuffPhase::Prepare, msg.node)
                    && justify.view > lock.view
                    && self.is_signed(justify)
            })
        };
        let is_first = self
            .voted
            .is_none_or(|(view, node)| view != msg.view || node == msg.node);
        let locked = self.locked_qc.as_ref();
        is_first && locked.is_none_or(|lock| lock.node == msg.node || is_later(lock))
    }

    /// Returns the message's certificate if a quorum signed it for `phase` and for the message's
    /// view and proposal.
    fn certificate(&self, msg: &HotStuffMessage, phase: HotStuffPhase) -> Option<QuorumCertificate> {
        let justify = msg.justify.as_ref()?;
        let is_right = (justify.phase, justify.view, justify.node) == (phase, msg.view, msg.node);
        (is_right && self.is_signed(justify)).then(|| justify.clone())
    }

    fn is_signed(&self, certificate: &QuorumCertificate) -> bool {
        let signers = certificate.signatures.iter().map(|(replica, _)| *replica);
        let signers: BTreeSet<u64> = signers.filter(|replica| self.group.contains(*replica)).collect();
        self.group.is_quorum(signers.len())
    }
}
