//! One record that a safe member may hold about a peer, and the records that may follow it.

use ex04_protocol::State::{self, Alive, Dead, Left, Suspect};
use ex04_protocol::{Config, Metadata, Peer, Record, TIMEOUTS_PER_INTERVAL};

/// An age at which any timer may have expired.
pub const VERY_OLD: u64 = 1 << 32;

/// The most `suspicion_multiplier` that a round of suspicion may take. The multiplier may apply to
/// the probe timeout, and then to a logarithm below 1.
const MULTIPLIER_PER_ROUND: u64 = 4 * TIMEOUTS_PER_INTERVAL;

/// A stored record. `Left` counts as `Dead`, because confusing them does no harm.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Entry {
    pub state: State,
    pub incarnation: u64,
    pub address: Peer,
    pub metadata: Metadata,
}

/// A record that a safe member may hold.
#[derive(Clone)]
pub struct Candidate {
    /// `None` if the member does not list the peer.
    pub entry: Option<Entry>,
    /// The most rounds that can have passed since the record entered its state.
    pub age: u64,
}

/// The results that the probes of a peer can have in a round.
#[derive(Clone, Copy)]
pub struct Probing {
    pub may_fail: bool,
    pub may_succeed: bool,
}

/// Returns `Dead` for `Left`, and any other state unchanged.
pub fn left_as_dead(state: State) -> State {
    if state == Left { Dead } else { state }
}

impl Entry {
    /// Converts `record`. Returns `None` if the record has no address.
    pub fn from_record(record: &Record) -> Option<Self> {
        Some(Self {
            state: left_as_dead(record.update.state),
            incarnation: record.update.incarnation,
            address: record.address?,
            metadata: record.metadata.clone().unwrap_or_default(),
        })
    }

    /// Returns this entry as the update `record` replaces it. Omitted fields keep their value.
    fn replaced_by(&self, record: &Record) -> Self {
        Self {
            state: left_as_dead(record.update.state),
            incarnation: record.update.incarnation,
            address: record.address.unwrap_or(self.address),
            metadata: record.metadata.as_ref().unwrap_or(&self.metadata).clone(),
        }
    }
}

impl Candidate {
    /// The candidate in which the peer is not listed.
    pub const ABSENT: Self = Self { entry: None, age: 0 };

    fn new(entry: Entry, age: u64) -> Self {
        Self {
            entry: Some(entry),
            age,
        }
    }

    pub fn state(&self) -> Option<State> {
        self.entry.as_ref().map(|entry| entry.state)
    }

    /// Returns the same record in another `state`, which it entered `age` rounds ago.
    fn moved_to(&self, state: State, age: u64) -> Self {
        let entry = self.entry.clone().map(|entry| Entry { state, ..entry });
        Self { entry, age }
    }

    /// Returns the safe outcomes of the update `record` (R4, R6), or `None` if the statement leaves
    /// the outcome open.
    pub fn after_update(self, record: &Record) -> Option<Vec<Self>> {
        let Some(old) = &self.entry else {
            return after_first_update(record);
        };
        let new = old.replaced_by(record);
        let is_newer = new.incarnation > old.incarnation;
        let is_older = new.incarnation < old.incarnation;

        let outcomes = match (old.state, new.state) {
            (_, Alive | Suspect) if is_older => vec![self],
            // In the paper, a death is final and overrides any incarnation. Many designs differ.
            (Dead | Left, _) if is_newer => return None,
            (Dead | Left, Dead | Left) => return None,
            (_, Dead | Left) if is_older => return None,

            (_, Alive) if is_newer => vec![Self::new(new, 0)],
            (_, Alive) | (Dead | Left, Suspect) => {
                let unchanged = Entry {
                    state: old.state,
                    ..new
                };
                with_either_content(old, &unchanged, self.age)
            }

            // A running suspicion may keep its deadline.
            (Suspect, Suspect) => with_either_content(old, &new, self.age),
            // A design whose `leave` raises the incarnation may ignore this update.
            _ if record.update.state == Left && !is_newer => [with_either_content(old, &new, 0), vec![self]].concat(),
            _ => with_either_content(old, &new, 0),
        };
        Some(outcomes)
    }

    /// Like [`Self::after_update`], for a record in a `Sync`. A death may count as a mere suspicion
    /// there, as in HashiCorp's memberlist.
    pub fn after_sync(self, record: &Record) -> Option<Vec<Self>> {
        let mut outcomes = self.clone().after_update(record)?;
        if record.update.state == Dead {
            let mut suspicion = record.clone();
            suspicion.update.state = Suspect;
            outcomes.extend(self.after_update(&suspicion)?);
        }
        Some(outcomes)
    }

    /// Returns the safe outcomes of a `SyncRequest` from `address`. The outcome is open for a dead
    /// member, which asks to join again.
    pub fn after_sync_request(self, address: Peer) -> Option<Vec<Self>> {
        let is_dead = self.state() == Some(Dead);
        (!is_dead).then(|| self.after_sign_of_life(address))
    }

    /// Returns this candidate, and the candidate in which the peer is added or moved to `address`.
    fn seen_at(self, address: Peer) -> Vec<Self> {
        let changed = match self.entry.clone() {
            Some(old) => Entry { address, ..old },
            None => Entry {
                state: Alive,
                incarnation: 0,
                address,
                metadata: Metadata::new(),
            },
        };
        vec![Self::new(changed, self.age), self]
    }

    /// Returns the safe outcomes of a `Ping`, `PingReq` or `Ack` from `address`. The message may
    /// add its sender or lift a suspicion, but revives no dead member.
    pub fn after_sign_of_life(self, address: Peer) -> Vec<Self> {
        let mut outcomes = Vec::new();
        for candidate in self.seen_at(address) {
            if candidate.state() == Some(Suspect) {
                outcomes.push(candidate.moved_to(Alive, 0));
            }
            outcomes.push(candidate);
        }
        outcomes
    }

    /// Returns the safe outcomes of one round of probes and timeouts.
    pub fn after_round(mut self, probing: Probing, config: Config) -> Vec<Self> {
        self.age += 1;

        let mut outcomes = Vec::new();
        if self.state() == Some(Alive) && probing.may_fail {
            let suspected = self.moved_to(Suspect, 1);
            outcomes.extend(suspected.after_timeouts(probing, config));
        }
        outcomes.extend(self.after_timeouts(probing, config));
        outcomes
    }

    /// Returns this candidate, and the records into which it may turn at its present age: a
    /// suspicion may end either way, and a dead member may be forgotten.
    fn after_timeouts(self, probing: Probing, config: Config) -> Vec<Self> {
        let is_suspect = self.state() == Some(Suspect);
        let is_dead = self.state() == Some(Dead);
        let is_suspicion_over = self.age >= u64::from(config.suspicion) / MULTIPLIER_PER_ROUND;
        // R12 gives the retention one interval of tolerance.
        let is_retention_over = self.age + 1 >= u64::from(config.retention);

        let mut outcomes = Vec::new();
        if is_suspect && is_suspicion_over {
            outcomes.push(self.moved_to(Dead, 1));
        }
        if is_suspect && probing.may_succeed {
            outcomes.push(self.moved_to(Alive, 0));
        }
        if is_dead && is_retention_over {
            outcomes.push(Self::ABSENT);
        }
        outcomes.push(self);
        outcomes
    }
}

/// Returns the safe outcomes of an update about an unknown peer, or `None` if the update has no
/// address, which leaves the outcome open. Only an `Alive` peer must be added. A suspect may be
/// added as `Alive`, and left to the member's own probes.
fn after_first_update(record: &Record) -> Option<Vec<Candidate>> {
    let entry = Entry::from_record(record)?;
    let outcomes = match entry.state {
        Alive => vec![Candidate::new(entry, 0)],
        Suspect => {
            let suspect = Candidate::new(entry, 0);
            vec![suspect.moved_to(Alive, 0), suspect, Candidate::ABSENT]
        }
        Dead | Left => vec![Candidate::new(entry, VERY_OLD), Candidate::ABSENT],
    };
    Some(outcomes)
}

/// Returns the candidates that have the state and incarnation of `new`, and the address and the
/// metadata of either `old` or `new`.
///
/// Only a newer `Alive` must bring its address and metadata, because a refutation follows any other
/// update about a live member.
fn with_either_content(old: &Entry, new: &Entry, age: u64) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    for address in [new.address, old.address] {
        for metadata in [&new.metadata, &old.metadata] {
            let entry = Entry {
                address,
                metadata: metadata.clone(),
                ..*new
            };
            candidates.push(Candidate::new(entry, age));
        }
    }
    candidates
}
