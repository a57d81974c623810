//! The messages that a traitor can make up. A traitor may quote the broadcasts of honest replicas,
//! but cannot forge their signatures.

use std::rc::Rc;

use ex24::PbftMessage;
use ex24_protocol::{ForgedView, Message, Name, RequestId, TraitorMessage, Vote};

use super::broadcast::Broadcast;
use super::requests::Digests;

/// IDs outside the group. With a traitor, they are a quorum of the largest group.
const NON_MEMBERS: [u64; 6] = [200, 201, 202, 203, 204, 205];

/// One traitor, and its knowledge.
pub(super) struct Traitor<'a> {
    pub(super) id: u64,
    pub(super) quorum: usize,
    /// Whether the primary of view 0 is a traitor too, and so signs any `PrePrepare`.
    pub(super) controls_view_0: bool,
    pub(super) digests: &'a mut Digests,
    /// All broadcasts of honest replicas so far.
    pub(super) overheard: &'a [Rc<Broadcast>],
}

impl Traitor<'_> {
    /// Returns the messages that `lie` stands for.
    pub(super) fn tell(&mut self, lie: &TraitorMessage) -> Vec<Broadcast> {
        let message = match *lie {
            TraitorMessage::PrePrepare {
                view,
                seq,
                request_id,
                digest,
            } => Message::PrePrepare(view, seq, request_id, digest),
            TraitorMessage::Prepare(name, view, seq, request_id) => Message::Prepare(Vote {
                view,
                seq,
                request_id,
                from: self.id_for(name),
            }),
            TraitorMessage::Commit(name, view, seq, request_id) => Message::Commit(Vote {
                view,
                seq,
                request_id,
                from: self.id_for(name),
            }),
            TraitorMessage::Agree => return self.vote_for_all_proposals(),
            TraitorMessage::ViewChange(name, view, claim) => return vec![self.dossier(name, view, claim)],
        };
        vec![Broadcast::Message(self.digests.encode(&message))]
    }

    /// Returns the `replica_id` of a message under this `name`.
    fn id_for(&self, name: Name) -> u64 {
        match name {
            Name::Own => self.id,
            Name::Of(replica) => u64::from(replica),
        }
    }

    /// Returns a `Prepare` and a `Commit` for every proposal of an honest primary.
    fn vote_for_all_proposals(&self) -> Vec<Broadcast> {
        let replica_id = self.id;

        let mut votes = Vec::new();
        for broadcast in self.overheard {
            if let Broadcast::Message(PbftMessage::PrePrepare { view, seq, digest, .. }) = **broadcast {
                votes.push(Broadcast::Message(PbftMessage::Prepare {
                    view,
                    seq,
                    digest,
                    replica_id,
                }));
                votes.push(Broadcast::Message(PbftMessage::Commit {
                    view,
                    seq,
                    digest,
                    replica_id,
                }));
            }
        }
        votes
    }

    /// Returns a dossier for `view`, which may `claim` a request as number 1 without a valid proof.
    fn dossier(&mut self, name: Name, view: u64, claim: Option<RequestId>) -> Broadcast {
        let mut checkpoints = Vec::new();
        let mut proof = Vec::new();
        if let Some(request_id) = claim {
            checkpoints.push((1, request_id));
            proof = self.false_proof(request_id);
        }

        let header = Message::ViewChange(view, self.id_for(name), checkpoints);
        let mut dossier = vec![self.digests.encode(&header)];
        dossier.extend(proof);
        Broadcast::Dossier(dossier)
    }

    /// Returns an invalid proof that `request_id` was prepared as number 1 of view 0: repeated
    /// votes of the traitor, votes from outside the group, and honest votes for other requests.
    fn false_proof(&mut self, request_id: RequestId) -> Vec<PbftMessage> {
        let mut proof = Vec::new();
        if self.controls_view_0 {
            proof.push(self.first_pre_prepare(0, request_id));
        }

        let mut voters = vec![self.id; self.quorum];
        voters.extend(NON_MEMBERS);
        for from in voters {
            proof.push(self.digests.prepare(Vote {
                view: 0,
                seq: 1,
                request_id,
                from,
            }));
        }

        let claimed_digest = self.digests.digest(request_id);
        for broadcast in self.overheard {
            if let Broadcast::Message(vote @ PbftMessage::Prepare { digest, .. }) = &**broadcast
                && *digest != claimed_digest
            {
                proof.push(vote.clone());
            }
        }
        proof
    }

    /// Returns a `NewView` for `view` with this `forgery`.
    pub(super) fn new_view(&mut self, view: u64, forgery: ForgedView) -> PbftMessage {
        let empty_dossier = |replica_id| PbftMessage::ViewChange {
            new_view: view,
            replica_id,
            checkpoints: Vec::new(),
        };

        let view_changes = match forgery {
            ForgedView::Forgets | ForgedView::Replaces(_) => self.honest_dossiers(view),
            ForgedView::Reuses => self.honest_dossiers(1),
            ForgedView::Alone => vec![empty_dossier(self.id)],
            ForgedView::Repeats => vec![empty_dossier(self.id); self.quorum],
            ForgedView::Invents => [self.id].into_iter().chain(NON_MEMBERS).map(empty_dossier).collect(),
        };
        let pre_prepares = match forgery {
            ForgedView::Replaces(request_id) => vec![self.first_pre_prepare(view, request_id)],
            ForgedView::Reuses => vec![self.first_pre_prepare(view, 1)],
            _ => Vec::new(),
        };

        PbftMessage::NewView {
            view,
            view_changes,
            pre_prepares,
        }
    }

    /// Returns the concatenated dossiers of honest replicas for `view`.
    fn honest_dossiers(&self, view: u64) -> Vec<PbftMessage> {
        let mut messages = Vec::new();
        for broadcast in self.overheard {
            let Broadcast::Dossier(dossier) = &**broadcast else {
                continue;
            };
            let Some(PbftMessage::ViewChange { new_view, .. }) = dossier.first() else {
                continue;
            };

            if *new_view == view {
                messages.extend_from_slice(dossier);
            }
        }
        messages
    }

    /// Returns the `PrePrepare` that makes `request_id` number 1 of `view`.
    fn first_pre_prepare(&mut self, view: u64, request_id: RequestId) -> PbftMessage {
        self.digests
            .encode(&Message::PrePrepare(view, 1, request_id, request_id))
    }
}
