//! A set of genuine PBFT messages, and the proposals that the messages prove.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{Message, RequestId};

use crate::judge::messages::{Group, Proposal};

/// The replicas that have voted for each proposal.
type Voters = BTreeMap<Proposal, BTreeSet<u64>>;

/// Proposals with a true digest, and votes of group members.
pub struct Evidence {
    group: Group,
    proposals: BTreeSet<Proposal>,
    prepares: Voters,
    commits: Voters,
}

impl Evidence {
    pub fn new(group: Group) -> Self {
        Self {
            group,
            proposals: BTreeSet::new(),
            prepares: Voters::new(),
            commits: Voters::new(),
        }
    }

    /// Returns the evidence that `messages` contain.
    pub fn of(group: Group, messages: &[Message]) -> Self {
        let mut evidence = Self::new(group);
        for message in messages {
            evidence.add(message);
        }
        evidence
    }

    /// Adds a valid proposal or vote, and returns the proposal. Ignores any other message.
    pub fn add(&mut self, message: &Message) -> Option<Proposal> {
        let (voters, vote) = match message {
            Message::Prepare(vote) => (&mut self.prepares, vote),
            Message::Commit(vote) => (&mut self.commits, vote),
            _ => {
                let proposal = Proposal::in_message(message)?;
                self.proposals.insert(proposal);
                return Some(proposal);
            }
        };
        if !self.group.contains(vote.from) {
            return None;
        }

        let proposal = Proposal::of(vote);
        voters.entry(proposal).or_default().insert(vote.from);
        Some(proposal)
    }

    pub fn has_proposal(&self, proposal: Proposal) -> bool {
        self.proposals.contains(&proposal)
    }

    /// Returns the proposals for sequence number `seq`, from the lowest view to the highest.
    pub fn proposals_for(&self, seq: u64) -> impl Iterator<Item = Proposal> {
        self.proposals
            .iter()
            .copied()
            .filter(move |proposal| proposal.seq == seq)
    }

    /// Returns the replicas that sent a `Prepare` for `proposal`, and the primary of its view.
    pub fn prepare_voters(&self, proposal: Proposal) -> BTreeSet<u64> {
        let mut voters = self.prepares.get(&proposal).cloned().unwrap_or_default();
        voters.insert(self.group.primary(proposal.view));
        voters
    }

    pub fn commit_votes(&self, proposal: Proposal) -> usize {
        self.commits.get(&proposal).map_or(0, BTreeSet::len)
    }

    /// Returns the highest view in which a quorum has voted for `request_id` as number `seq`.
    pub fn proven_view(&self, seq: u64, request_id: RequestId) -> Option<u64> {
        let mut highest = None;
        for proposal in self.proposals_for(seq) {
            let has_quorum = self.prepare_voters(proposal).len() >= self.group.quorum();
            if proposal.request_id == request_id && has_quorum {
                highest = Some(proposal.view);
            }
        }
        highest
    }
}
