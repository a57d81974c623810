//! Verifies view change proofs and derives the requests to re-propose (PBFT paper, section 4.4).
//!
//! In this crate, a *dossier* is a `ViewChange` followed by the proof of each of its checkpoints: a
//! `PrePrepare` and enough matching `Prepare`s. A `NewView` carries the concatenated dossiers of a
//! quorum.

use std::collections::{BTreeMap, BTreeSet};

use crate::faults::Group;
use crate::{Checkpoint, PbftMessage, digest};

/// Proof that a quorum accepted a request for one view and sequence number.
#[derive(Debug, Clone)]
pub(crate) struct Certificate {
    pub view: u64,
    pub digest: [u8; 32],
    pub request: Vec<u8>,
    /// The backups that sent a `Prepare`. The primary's `PrePrepare` counts as its vote.
    pub backups: BTreeSet<u64>,
}

impl Certificate {
    /// Returns the `PrePrepare` and `Prepare` messages that make up the proof.
    pub fn messages(&self, seq: u64) -> Vec<PbftMessage> {
        let (view, digest) = (self.view, self.digest);
        let pre_prepare = PbftMessage::PrePrepare {
            view,
            seq,
            digest,
            request: self.request.clone(),
        };
        let prepare = |replica_id: &u64| PbftMessage::Prepare {
            view,
            seq,
            digest,
            replica_id: *replica_id,
        };
        [pre_prepare]
            .into_iter()
            .chain(self.backups.iter().map(prepare))
            .collect()
    }
}

/// Returns the pre-prepares that start `view`, or `None` if the view changes lack a quorum or
/// contain an unproven claim.
///
/// Each sequence number up to the highest claimed one gets the request prepared in the latest view,
/// or a no-op if there is none.
pub(crate) fn pre_prepares(group: Group, view: u64, dossiers: &[PbftMessage]) -> Option<Vec<PbftMessage>> {
    let mut replicas = BTreeSet::new();
    let mut latest = BTreeMap::<u64, (u64, &[u8])>::new();
    for message in dossiers {
        let PbftMessage::ViewChange {
            new_view,
            replica_id,
            checkpoints,
        } = message
        else {
            continue;
        };
        if *new_view == view && group.contains(*replica_id) {
            replicas.insert(*replica_id);
        }
        for claim in checkpoints {
            let proof = prove(group, claim, dossiers)?;
            let known = latest.entry(claim.seq).or_insert(proof);
            *known = proof.max(*known);
        }
    }
    let highest = latest.keys().next_back().copied().unwrap_or(0);
    let repeat = |seq| {
        let request = latest.get(&seq).map_or(Vec::new(), |(_, request)| request.to_vec());
        PbftMessage::PrePrepare {
            view,
            seq,
            digest: digest(&request),
            request,
        }
    };
    group
        .is_quorum(replicas.len())
        .then(|| (1..=highest).map(repeat).collect())
}

/// Returns whether `dossier` is one `ViewChange` by `from`, followed by proofs of all its claims.
pub(crate) fn is_sound(group: Group, from: u64, dossier: &[PbftMessage]) -> bool {
    let [
        PbftMessage::ViewChange {
            replica_id,
            checkpoints,
            ..
        },
        proofs @ ..,
    ] = dossier
    else {
        return false;
    };
    // A second `ViewChange` would go unverified here, and could invalidate the combined `NewView`.
    let is_alone = !proofs
        .iter()
        .any(|message| matches!(message, PbftMessage::ViewChange { .. }));
    let is_proven = |claim| prove(group, claim, proofs).is_some();
    *replica_id == from && is_alone && checkpoints.iter().all(is_proven)
}

/// Returns the latest view in which `messages` prove that `claim` was prepared, along with the
/// request.
fn prove<'a>(group: Group, claim: &Checkpoint, messages: &'a [PbftMessage]) -> Option<(u64, &'a [u8])> {
    let proofs = messages.iter().filter_map(|message| match message {
        PbftMessage::PrePrepare {
            view,
            seq,
            digest,
            request,
        } if (seq, digest) == (&claim.seq, &claim.digest) => Some((*view, request.as_slice())),
        _ => None,
    });
    let is_proven = |(view, request): &(u64, &[u8])| {
        let mut votes = BTreeSet::from([group.primary(*view)]);
        votes.extend(messages.iter().filter_map(|message| match message {
            PbftMessage::Prepare {
                view: of,
                seq,
                digest,
                replica_id,
            } if (of, seq, digest) == (view, &claim.seq, &claim.digest) => Some(*replica_id),
            _ => None,
        }));
        votes.retain(|replica| group.contains(*replica));
        claim.digest == digest(request) && group.is_quorum(votes.len())
    };
    proofs.filter(is_proven).max()
}
