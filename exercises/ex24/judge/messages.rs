//! Builds the PBFT messages that scripts send to a single replica.

use ex24_protocol::{Message, RequestId, Step, Vote, steps::*};

/// The primary of view 0.
pub const PRIMARY: u64 = 0;
/// The replica of a script that creates none.
pub const BACKUP: u64 = 1;

/// A group of `3f + 1` replicas.
#[derive(Debug, Clone, Copy)]
pub struct Group {
    /// The number `f` of faults that the group tolerates.
    pub faults: u8,
}

pub const FOUR: Group = Group { faults: 1 };
pub const SEVEN: Group = Group { faults: 2 };
pub const TEN: Group = Group { faults: 3 };

impl Group {
    /// Returns the largest group that has at most `total` replicas.
    pub fn of_size(total: u32) -> Self {
        let faults = (total.saturating_sub(1) / 3) as u8;
        Self { faults }
    }

    pub fn size(self) -> u64 {
        3 * u64::from(self.faults) + 1
    }

    pub fn quorum(self) -> usize {
        2 * usize::from(self.faults) + 1
    }

    pub fn primary(self, view: u64) -> u64 {
        view % self.size()
    }

    pub fn contains(self, replica: u64) -> bool {
        replica < self.size()
    }

    pub fn members(self) -> Vec<u64> {
        self.members_except(&[])
    }

    pub fn members_except(self, excluded: &[u64]) -> Vec<u64> {
        (0..self.size()).filter(|id| !excluded.contains(id)).collect()
    }

    /// Returns the step that creates replica `id` of this group.
    pub fn create(self, id: u64) -> Step {
        new_replica(id, self.size() as u32)
    }

    /// Returns the step that delivers `proposal` from the primary of its view.
    pub fn deliver(self, proposal: Proposal) -> Step {
        receive(self.primary(proposal.view), proposal.pre_prepare())
    }

    /// Returns the shortest proof that `proposal` was prepared: its `PrePrepare`, and a `Prepare`
    /// of `2f` backups. The proof uses no vote of `recipient`, which may never have cast one.
    pub fn proof(self, proposal: Proposal, recipient: u64) -> Vec<Message> {
        let backups = self.members_except(&[self.primary(proposal.view), recipient]);

        let mut proof = vec![proposal.pre_prepare()];
        for &backup in &backups[..self.quorum() - 1] {
            proof.push(Message::Prepare(proposal.vote(backup)));
        }
        proof
    }

    /// Returns a valid dossier for `recipient`, in which `signer` requests `view` and proves that
    /// it has `prepared` these proposals.
    pub fn dossier(self, view: u64, signer: u64, prepared: &[Proposal], recipient: u64) -> Vec<Message> {
        let claims = prepared.iter().map(Proposal::claim).collect();

        let mut dossier = vec![Message::ViewChange(view, signer, claims)];
        for &proposal in prepared {
            dossier.extend(self.proof(proposal, recipient));
        }
        dossier
    }
}

/// A request under a sequence number, in a view.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Proposal {
    pub view: u64,
    pub seq: u64,
    pub request_id: RequestId,
}

/// Request 1 as sequence number 1 of view 0.
pub const FIRST: Proposal = Proposal::numbered(1);

impl Proposal {
    /// Returns request `number` as sequence number `number` of view 0.
    pub const fn numbered(number: RequestId) -> Self {
        Self {
            view: 0,
            seq: number as u64,
            request_id: number,
        }
    }

    /// Returns the proposal that `vote` is for.
    pub fn of(vote: &Vote) -> Self {
        Self {
            view: vote.view,
            seq: vote.seq,
            request_id: vote.request_id,
        }
    }

    /// Returns the proposal of a `PrePrepare` that has the true digest of its request.
    pub fn in_message(message: &Message) -> Option<Self> {
        match *message {
            Message::PrePrepare(view, seq, request_id, digest) if digest == request_id => {
                Some(Self { view, seq, request_id })
            }
            _ => None,
        }
    }

    pub const fn in_view(self, view: u64) -> Self {
        Self { view, ..self }
    }

    pub const fn with_seq(self, seq: u64) -> Self {
        Self { seq, ..self }
    }

    pub const fn with_request(self, request_id: RequestId) -> Self {
        Self { request_id, ..self }
    }

    /// Returns the checkpoint with which a `ViewChange` claims this proposal.
    pub fn claim(&self) -> (u64, RequestId) {
        (self.seq, self.request_id)
    }

    pub fn vote(self, from: u64) -> Vote {
        Vote {
            view: self.view,
            seq: self.seq,
            request_id: self.request_id,
            from,
        }
    }

    pub fn pre_prepare(self) -> Message {
        self.pre_prepare_with_digest_of(self.request_id)
    }

    pub fn pre_prepare_with_digest_of(self, request_id: RequestId) -> Message {
        Message::PrePrepare(self.view, self.seq, self.request_id, request_id)
    }

    /// Returns the step that passes the `Prepare` of replica `from` to `receive`.
    pub fn prepare_from(self, from: u64) -> Step {
        receive(from, Message::Prepare(self.vote(from)))
    }

    /// Returns the step that passes the `Commit` of replica `from` to `receive`.
    pub fn commit_from(self, from: u64) -> Step {
        receive(from, Message::Commit(self.vote(from)))
    }

    /// Returns the step that passes this proposal to `on_pre_prepare`.
    pub fn on_pre_prepare(self) -> Step {
        pre_prepare(self.view, self.seq, self.request_id)
    }

    /// Returns steps that pass a vote of each of the `voters` to `on_prepare`.
    pub fn on_prepares(self, voters: &[u64]) -> Vec<Step> {
        voters.iter().map(|&voter| prepare(self.vote(voter))).collect()
    }

    /// Returns steps that pass a vote of each of the `voters` to `on_commit`.
    pub fn on_commits(self, voters: &[u64]) -> Vec<Step> {
        voters.iter().map(|&voter| commit(self.vote(voter))).collect()
    }
}

/// Returns the `PrePrepare` messages that number `requests` from 1 in `view`.
pub fn pre_prepares(view: u64, requests: &[RequestId]) -> Vec<Message> {
    let mut messages = Vec::new();
    for (seq, &request_id) in (1..).zip(requests) {
        messages.push(Proposal { view, seq, request_id }.pre_prepare());
    }
    messages
}
