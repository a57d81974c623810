//! The voting rules of HotStuff and Tendermint.

/// The phases of a HotStuff view.
#[derive(Debug, Clone)]
pub enum HotStuffPhase {
    /// The leader proposes a node.
    Prepare,
    /// A quorum has voted for the node.
    PreCommit,
    /// A quorum knows of that vote, and replicas lock.
    Commit,
    /// A quorum is locked, so the node is decided.
    Decide,
}

/// The votes of a quorum in one phase.
#[derive(Debug, Clone)]
pub struct QuorumCertificate {
    /// The phase of the certified votes.
    pub phase: HotStuffPhase,
    /// The number of the view, which determines the leading replica.
    pub view: u64,
    /// The hash of the proposed block of requests.
    pub node: [u8; 32],
    /// The signers with their signatures, which are already verified.
    pub signatures: Vec<(u64, Vec<u8>)>,
}

/// A leader's message or a replica's vote.
#[derive(Debug, Clone)]
pub struct HotStuffMessage {
    /// The phase that the message opens, or that the vote asks to open.
    pub phase: HotStuffPhase,
    /// The number of the view, which determines the leading replica.
    pub view: u64,
    /// The hash of the proposed block of requests.
    pub node: [u8; 32],
    /// The certificate that justifies the message.
    pub justify: Option<QuorumCertificate>,
}

/// A HotStuff replica.
pub struct HotStuffReplica {}

impl HotStuffReplica {
    /// Creates a replica that has not voted.
    #[must_use]
    pub fn new(id: u64) -> Self {
        let _ = id;
        todo!()
    }

    /// Describes the cost of a decision in messages.
    #[must_use]
    pub fn message_complexity(&self) -> &'static str {
        todo!()
    }

    /// Handles a message from the leader and returns this replica's vote.
    pub fn process(&mut self, msg: HotStuffMessage) -> Option<HotStuffMessage> {
        let _ = msg;
        todo!()
    }
}

/// The phases of a Tendermint round.
#[derive(Debug, Clone)]
pub enum TendermintPhase {
    /// The replica is waiting for a proposal.
    Propose,
    /// The replica has prevoted.
    Prevote,
    /// The replica has precommitted.
    Precommit,
    /// The value is being committed.
    Commit,
}

/// A Tendermint replica.
pub struct TendermintReplica {}

impl TendermintReplica {
    /// Creates a replica at height 0, round 0.
    #[must_use]
    pub fn new(id: u64) -> Self {
        let _ = id;
        todo!()
    }

    /// Returns the height: the number of decided values (R11).
    #[must_use]
    pub fn height(&self) -> u64 {
        todo!()
    }

    /// Returns the round within the current height, from 0 (R11).
    #[must_use]
    pub fn round(&self) -> u32 {
        todo!()
    }

    /// Moves to the next round.
    pub fn advance_round(&mut self) {
        todo!()
    }

    /// Records a decided value and moves to the next height.
    pub fn commit(&mut self, value: Vec<u8>) {
        let _ = value;
        todo!()
    }
}

// Extensions. The statement says whether they count.
impl HotStuffReplica {
    /// Creates a replica of the group `0..total_nodes`.
    #[must_use]
    pub fn with_nodes(id: u64, total_nodes: u32) -> Self {
        let _ = (id, total_nodes);
        todo!()
    }
}

impl TendermintReplica {
    /// Returns the phase of the round.
    #[must_use]
    pub fn phase(&self) -> TendermintPhase {
        todo!()
    }

    /// Takes the round's proposal and the earlier round in which it had a quorum. Returns the
    /// prevote.
    pub fn prevote(&mut self, value: &[u8], valid_round: Option<u32>) -> Option<Vec<u8>> {
        let _ = (value, valid_round);
        todo!()
    }

    /// Records that a value has a quorum of prevotes in this round.
    pub fn on_polka(&mut self, value: Vec<u8>) {
        let _ = value;
        todo!()
    }
}
