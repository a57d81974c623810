//! The part of the model that judges dossiers and the start of a view (PBFT paper, section 4.4).

use std::collections::BTreeSet;

use ex24_protocol::{EMPTY, Message, RequestId};

use super::{Carried, Evidence, Model};
use crate::judge::messages::{Group, Proposal};

/// A replica's request for a view.
pub struct Dossier {
    pub view: u64,
    signer: u64,
    claims: Vec<Claim>,
}

/// A checkpoint of a `ViewChange`.
struct Claim {
    seq: u64,
    request_id: RequestId,
    /// The highest view for which the attached messages prove the claim.
    proven_view: Option<u64>,
}

impl Dossier {
    /// Reads a `ViewChange` that is followed by its proofs.
    pub fn parse(group: Group, messages: &[Message]) -> Option<Self> {
        Self::new(messages.first()?, &Evidence::of(group, messages))
    }

    /// Returns the dossier that `header` begins, if `header` is a `ViewChange`.
    fn new(header: &Message, proofs: &Evidence) -> Option<Self> {
        let Message::ViewChange(view, signer, checkpoints) = header else {
            return None;
        };

        let mut claims = Vec::new();
        for &(seq, request_id) in checkpoints {
            let proven_view = proofs.proven_view(seq, request_id);
            claims.push(Claim {
                seq,
                request_id,
                proven_view,
            });
        }
        Some(Self {
            view: *view,
            signer: *signer,
            claims,
        })
    }

    /// Returns the highest view for which the dossier proves any request as number `seq`.
    fn proven_view(&self, seq: u64) -> Option<u64> {
        let claims = self.claims.iter().filter(|claim| claim.seq == seq);
        claims.filter_map(|claim| claim.proven_view).max()
    }
}

/// Returns the requests of the well-formed `pre_prepares` of `view`.
fn carried_requests(view: u64, pre_prepares: &[Message]) -> Carried {
    let proposals = pre_prepares.iter().filter_map(Proposal::in_message);
    let of_this_view = proposals.filter(|proposal| proposal.view == view);
    of_this_view.map(|proposal| proposal.claim()).collect()
}

/// Returns the number of distinct replicas that signed `dossiers`.
fn count_signers<'a>(dossiers: impl Iterator<Item = &'a Dossier>) -> usize {
    let signers: BTreeSet<u64> = dossiers.map(|dossier| dossier.signer).collect();
    signers.len()
}

impl Model {
    /// Records a dossier that replica `from` has sent. A genuine proof is evidence even if its
    /// dossier does not count.
    pub(super) fn record_dossier(&mut self, from: u64, messages: &[Message]) {
        for message in messages {
            self.learn(message);
        }

        let dossier = Dossier::parse(self.group, messages);
        self.dossiers.extend(dossier.filter(|dossier| dossier.signer == from));
    }

    /// Records a `NewView` from the primary of `view`. Only a valid one lets the replica vote.
    pub(super) fn record_new_view(&mut self, view: u64, view_changes: &[Message], pre_prepares: &[Message]) {
        let proofs = Evidence::of(self.group, view_changes);
        let mut dossiers = Vec::new();
        for message in view_changes {
            self.learn(message);
            dossiers.extend(Dossier::new(message, &proofs));
        }

        if self.flaw_of_start(view, &dossiers, pre_prepares).is_none() {
            self.record_start(view, pre_prepares);
        }
    }

    /// Records that `view` may begin with these `pre_prepares`.
    pub(super) fn record_start(&mut self, view: u64, pre_prepares: &[Message]) {
        for message in pre_prepares {
            self.learn(message);
        }

        let carried = carried_requests(view, pre_prepares);
        self.starts.entry(view).or_default().push(carried);
    }

    /// Returns the reason why `dossiers` do not justify starting `view` with `pre_prepares`, if
    /// there is one. The primary may use any quorum of the dossiers, and any proof that it knows.
    pub(super) fn flaw_of_start(&self, view: u64, dossiers: &[Dossier], pre_prepares: &[Message]) -> Option<String> {
        let valid: Vec<&Dossier> = dossiers.iter().filter(|dossier| self.counts(dossier, view)).collect();
        let signers = count_signers(valid.iter().copied());
        if signers < self.group.quorum() {
            return Some(format!("only {signers} replicas have a valid dossier for view {view}"));
        }

        let carried = carried_requests(view, pre_prepares);
        let mut numbers: BTreeSet<u64> = carried.keys().copied().collect();
        for dossier in &valid {
            numbers.extend(dossier.claims.iter().map(|claim| claim.seq));
        }

        for seq in numbers {
            let request_id = carried.get(&seq).copied().unwrap_or(EMPTY);
            let proven_view = self.evidence.proven_view(seq, request_id);
            if request_id != EMPTY && proven_view.is_none() {
                return Some(format!("nothing proves request{request_id} as number {seq}"));
            }

            let without_later_proof = valid.iter().filter(|dossier| dossier.proven_view(seq) <= proven_view);
            if count_signers(without_later_proof.copied()) < self.group.quorum() {
                return Some(format!(
                    "number {seq} must keep the request that was prepared in the highest view"
                ));
            }
        }
        None
    }

    /// Returns whether `dossier` counts towards the quorum of `view`. A replica need not verify its
    /// own dossier.
    fn counts(&self, dossier: &Dossier, view: u64) -> bool {
        let is_proven = |claim: &Claim| self.evidence.proven_view(claim.seq, claim.request_id).is_some();
        let is_credible = dossier.signer == self.id || dossier.claims.iter().all(is_proven);

        dossier.view == view && self.group.contains(dossier.signer) && is_credible
    }

    /// Returns a proposal for which the replica has sent a `Commit`, but which its dossier neither
    /// proves nor replaces by a proposal of a later view. The dossier may omit the replica's votes.
    pub(super) fn omitted_proposal(&self, messages: &[Message]) -> Option<Proposal> {
        let mut proofs = Evidence::of(self.group, messages);
        for proposal in &self.sent_prepares {
            proofs.add(&Message::Prepare(proposal.vote(self.id)));
        }
        let dossier = Dossier::new(messages.first()?, &proofs)?;

        let is_omitted = |proposal: &Proposal| dossier.proven_view(proposal.seq) < Some(proposal.view);
        self.sent_commits.iter().copied().find(is_omitted)
    }
}
