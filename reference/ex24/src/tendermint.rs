//! Tendermint (Buchman, Kwon, Milosevic 2018) decides one value per height, in one or more rounds.
//!
//! This module implements the prevote and locking rules of algorithm 1, which keep rounds from
//! deciding different values. The caller must detect a *polka*: `2f + 1` prevotes for one value.

/// The phase of a round.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TendermintPhase {
    /// A proposal is awaited.
    Propose,
    /// The replica has prevoted.
    Prevote,
    /// It has precommitted.
    Precommit,
    /// The value is being committed. Never observed here, because commits are instantaneous.
    Commit,
}

/// The voting state of a Tendermint replica.
#[derive(Debug)]
pub struct TendermintReplica {
    /// Identifies the replica in `Debug` output.
    _id: u64,
    pub(crate) height: u64,
    pub(crate) round: u32,
    phase: TendermintPhase,
    pub(crate) locked_value: Option<Vec<u8>>,
    pub(crate) locked_round: Option<u32>,
}

impl TendermintReplica {
    /// A replica at height 0, round 0.
    #[must_use]
    pub fn new(id: u64) -> Self {
        Self {
            _id: id,
            height: 0,
            round: 0,
            phase: TendermintPhase::Propose,
            locked_value: None,
            locked_round: None,
        }
    }

    /// Returns the height, which is the number of values committed so far.
    #[must_use]
    pub fn height(&self) -> u64 {
        self.height
    }

    /// Returns the round within the current height.
    #[must_use]
    pub fn round(&self) -> u32 {
        self.round
    }

    /// Returns the phase of the current round.
    #[must_use]
    pub fn phase(&self) -> TendermintPhase {
        self.phase
    }

    /// Returns the prevote for a proposal: its value, or `None` (nil) if the lock forbids it.
    /// `valid_round` is an earlier round in which the proposer saw `2f + 1` prevotes for the value.
    pub fn prevote(&mut self, value: &[u8], valid_round: Option<u32>) -> Option<Vec<u8>> {
        self.phase = TendermintPhase::Prevote;
        let lock = self.locked_value.as_deref().zip(self.locked_round);
        let is_free =
            lock.is_none_or(|(locked, since)| locked == value || valid_round.is_some_and(|round| round >= since));
        is_free.then(|| value.to_vec())
    }

    /// Locks and precommits a value that received `2f + 1` prevotes in this round.
    pub fn on_polka(&mut self, value: Vec<u8>) {
        self.phase = TendermintPhase::Precommit;
        self.locked_value = Some(value);
        self.locked_round = Some(self.round);
    }

    /// Starts the next round after one without a decision, keeping the lock.
    pub fn advance_round(&mut self) {
        self.round += 1;
        self.phase = TendermintPhase::Propose;
    }

    /// Decides a value that received `2f + 1` precommits, clears the lock and starts the next
    /// height.
    pub fn commit(&mut self, _value: Vec<u8>) {
        self.height += 1;
        self.round = 0;
        self.phase = TendermintPhase::Propose;
        self.locked_value = None;
        self.locked_round = None;
    }
}
