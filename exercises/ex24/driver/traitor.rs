//! The messages that a traitor can make up. A traitor may quote the broadcasts of honest replicas,
//! but cannot forge their signatures.

use std::rc::Rc;

use ex24::PbftMessage;
use ex24_protocol::{Message, Name, TraitorMessage, Vote};

use super::broadcast::Broadcast;
use super::requests::Digests;

/// One traitor, and its knowledge.
pub(super) struct Traitor<'a> {
    pub(super) id: u64,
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
            TraitorMessage::ViewChange(view) => {
                let header = self.digests.encode(&Message::ViewChange(view, self.id, Vec::new()));
                return vec![Broadcast::Dossier(vec![header])];
            }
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
}
