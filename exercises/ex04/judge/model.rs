//! A model of the records that a member may safely hold about its peers.
//!
//! For each peer, the model keeps the *candidates*: every record that some safe design could have.
//! Messages and time add candidates, and each read narrows them to the record that the submission
//! has. So a late suspicion passes, and an early suspicion does not.

mod candidate;
mod reads;

use std::collections::BTreeMap;

use candidate::{Candidate, Probing};
use ex04_protocol::State::{Dead, Left};
use ex04_protocol::{Answers, Config, Metadata, Peer, Record, Request, Response, SELF, Script, Step, Update};
use judge::{Case, Violation};

/// The rounds for which an unanswered probe may still cause a suspicion, if ticks measure time.
const PROBE_ROUNDS: u8 = 4;

/// Checks that each record that the script reads is justified by the updates, the probes and the
/// time so far.
pub fn holds_only_safe_records(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (_, Response::members(members)) => model.check_member_list(at, members)?,
            (Step::stored { peer }, Response::stored(record)) => model.check_record(at, *peer, record.as_ref())?,
            _ => model.apply(step),
        }
    }
    Ok(())
}

/// The kind of message that carries an update.
#[derive(Clone, Copy, PartialEq)]
enum Message {
    Gossip,
    Sync,
}

#[derive(Default)]
struct Model {
    config: Config,
    peers: BTreeMap<Peer, PeerModel>,
    /// Whether any time has passed. Until then, only a message can change a record.
    has_aged: bool,
}

/// The model's knowledge about one peer.
struct PeerModel {
    /// `None` if the statement leaves the record open, until the record is read again.
    candidates: Option<Vec<Candidate>>,
    answers: Answers,
    /// The further rounds during which an unanswered probe may make the peer a suspect.
    suspectable_rounds: u8,
    /// Whether an update has said that the peer is `Left`. A member may hide such a record, which
    /// must still defeat old gossip.
    may_be_hidden: bool,
    /// Whether an update has said that the peer is `Dead` or `Left`. Such a record may show an older
    /// incarnation, because a final death needs none. It must still defeat old gossip.
    may_lag: bool,
}

impl Model {
    /// Returns the model of `peer`. A peer that no step has named yet has no record, and answers.
    fn peer(&mut self, peer: Peer) -> &mut PeerModel {
        self.peers.entry(peer).or_insert_with(|| PeerModel {
            candidates: Some(vec![Candidate::ABSENT]),
            answers: Answers::Always,
            suspectable_rounds: 0,
            may_be_hidden: false,
            may_lag: false,
        })
    }

    /// Updates the candidates for a step that is not a read.
    fn apply(&mut self, step: &Step) {
        match step {
            Step::configure { config } => {
                *self = Self {
                    config: *config,
                    ..Self::default()
                }
            }
            Step::behave { peer, answers } => self.peer(*peer).answers = *answers,

            Step::sync { updates } => self.receive_updates(updates, Message::Sync),
            Step::gossip { updates, .. } => self.receive_updates(updates, Message::Gossip),
            Step::sync_record { record } => self.receive_record(record, Message::Sync),
            Step::gossip_record { record } => self.receive_record(record, Message::Gossip),

            Step::sync_request { from } => self.peer(*from).advance(|old| old.after_sync_request(*from)),
            Step::receive {
                request: Request::Ping { from, .. },
                ..
            } => self.hear_from(*from),
            Step::ping_reqs { requests } => {
                for request in requests {
                    self.hear_from(request.from);
                    self.hear_from(request.target);
                }
            }

            Step::pass { rounds } => {
                for _ in 0..*rounds {
                    self.pass_round();
                }
            }
            Step::tick {} | Step::wait { .. } => self.age_records(),
            _ => {}
        }
    }

    /// Applies updates that each carry the peer's usual address, and in a `Sync` empty metadata.
    fn receive_updates(&mut self, updates: &[Update], message: Message) {
        for &update in updates {
            let record = Record {
                update,
                address: Some(update.peer),
                metadata: (message == Message::Sync).then(Metadata::new),
            };
            self.receive_record(&record, message);
        }
    }

    /// Applies one update, unless the update is about the local member.
    fn receive_record(&mut self, record: &Record, message: Message) {
        let peer = record.update.peer;
        if peer == SELF {
            return;
        }

        let model = self.peer(peer);
        model.may_be_hidden |= record.update.state == Left;
        model.may_lag |= matches!(record.update.state, Dead | Left);
        model.advance(|old| match message {
            Message::Gossip => old.after_update(record),
            Message::Sync => old.after_sync(record),
        });

        // The driver's peers answer only at their usual address.
        let has_moved = record.address.is_some_and(|address| address != peer);
        if has_moved {
            model.suspectable_rounds = PROBE_ROUNDS;
        }
    }

    /// Applies a `Ping`, `PingReq` or `Ack` that `peer` has sent.
    fn hear_from(&mut self, peer: Peer) {
        self.peer(peer).advance(|old| Some(old.after_sign_of_life(peer)));
    }

    /// Applies a whole round, after which old unanswered probes are a round closer to their end.
    fn pass_round(&mut self) {
        for (&peer, model) in &mut self.peers {
            if model.is_reachable(peer) {
                model.suspectable_rounds = model.suspectable_rounds.saturating_sub(1);
            }
        }
        self.age_records();
    }

    /// Adds the candidates that probes and timeouts may cause within one round. A part of a round
    /// counts as a whole round here, which can only allow more.
    fn age_records(&mut self) {
        self.has_aged = true;

        for (&peer, model) in &mut self.peers {
            if !model.is_reachable(peer) {
                model.suspectable_rounds = PROBE_ROUNDS;
            }

            // At another address, another peer may answer the probe.
            let probing = Probing {
                may_fail: model.suspectable_rounds > 0,
                may_succeed: model.answers != Answers::Never || !model.is_at_address(peer),
            };
            model.advance(|old| Some(old.after_round(probing, self.config)));
        }
    }
}

impl PeerModel {
    /// Replaces each candidate by its `successors`. If a candidate has `None` for successors, the
    /// record becomes open.
    fn advance(&mut self, successors: impl Fn(Candidate) -> Option<Vec<Candidate>>) {
        let Some(old_candidates) = self.candidates.take() else {
            return;
        };

        let mut candidates = Vec::new();
        for old in old_candidates {
            let Some(next) = successors(old) else {
                return;
            };
            candidates.extend(next);
        }

        // Among equal records, the oldest allows every timeout that the others allow.
        candidates.sort_by(|left, right| left.entry.cmp(&right.entry).then(right.age.cmp(&left.age)));
        candidates.dedup_by(|later, first| later.entry == first.entry);
        self.candidates = Some(candidates);
    }

    /// Returns whether the record is not open, and no candidate has an address other than `address`.
    fn is_at_address(&self, address: Peer) -> bool {
        let Some(candidates) = &self.candidates else {
            return false;
        };

        let mut entries = candidates.iter().filter_map(|candidate| candidate.entry.as_ref());
        entries.all(|entry| entry.address == address)
    }

    /// Returns whether a probe of this peer, whose number is `peer`, certainly gets a direct `Ack`.
    fn is_reachable(&self, peer: Peer) -> bool {
        self.is_at_address(peer) && self.answers == Answers::Always
    }
}
