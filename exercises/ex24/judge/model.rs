//! The model of one PBFT replica: the messages that the replica has received and sent.
//!
//! The model follows the submission's answers. It says which actions the received messages
//! justify, and never demands an action, so every refusal is accepted.

mod evidence;
mod rules;
mod view_change;

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{EMPTY, Message, NewView, RequestId, Response, Step};

use crate::judge::messages::{Group, Proposal};
use evidence::Evidence;
pub use rules::is_safe;
use view_change::Dossier;

/// The requests that a view carries over, by sequence number.
type Carried = BTreeMap<u64, RequestId>;

/// The messages that one replica has received and sent.
struct Model {
    /// The index of the step being checked.
    at: usize,
    id: u64,
    group: Group,
    /// The valid proposals and votes that the replica has seen, also within dossiers.
    evidence: Evidence,
    /// The dossiers that the replica has received from their signers, and its own.
    dossiers: Vec<Dossier>,
    /// The requests carried over by each valid `NewView` of each view.
    starts: BTreeMap<u64, Vec<Carried>>,
    /// The highest view that the replica has requested, begun or voted in.
    latest_view: u64,
    /// The proposals that the replica has made or voted for.
    supported: BTreeSet<Proposal>,
    sent_prepares: BTreeSet<Proposal>,
    sent_commits: BTreeSet<Proposal>,
}

impl Model {
    fn new(id: u64, group: Group) -> Self {
        Self {
            at: 0,
            id,
            group,
            evidence: Evidence::new(group),
            dossiers: Vec::new(),
            starts: BTreeMap::from([(0, vec![Carried::new()])]),
            latest_view: 0,
            supported: BTreeSet::new(),
            sent_prepares: BTreeSet::new(),
            sent_commits: BTreeSet::new(),
        }
    }

    /// Counts the prepare votes for `proposal`, including those of the primary and the replica.
    fn prepare_votes(&self, proposal: Proposal) -> usize {
        let mut voters = self.evidence.prepare_voters(proposal);
        voters.insert(self.id);
        voters.len()
    }

    /// Returns whether the replica has seen `proposal` and a quorum of prepare votes.
    fn is_prepared(&self, proposal: Proposal) -> bool {
        self.evidence.has_proposal(proposal) && self.prepare_votes(proposal) >= self.group.quorum()
    }

    /// Returns whether the replica has seen `proposal` and a quorum of commit votes.
    fn is_committed(&self, proposal: Proposal) -> bool {
        self.evidence.has_proposal(proposal) && self.evidence.commit_votes(proposal) >= self.group.quorum()
    }

    /// Returns the requests that are committed as number `seq`, in any view.
    fn committed_requests(&self, seq: u64) -> Vec<RequestId> {
        let proposals = self.evidence.proposals_for(seq);
        let committed = proposals.filter(|&proposal| self.is_committed(proposal));
        committed.map(|proposal| proposal.request_id).collect()
    }

    /// Returns the committed requests up to the first gap, in order and without empty requests.
    fn executable(&self) -> Vec<RequestId> {
        let mut requests = Vec::new();
        let mut seq = 1;
        while let Some(&request_id) = self.committed_requests(seq).first() {
            if request_id != EMPTY {
                requests.push(request_id);
            }
            seq += 1;
        }
        requests
    }

    /// Records the messages that `step` delivers.
    fn record_step(&mut self, step: &Step) {
        match step {
            Step::new_replica { id, total } => {
                let faults = total.saturating_sub(1) / 3;
                *self = Self::new(*id, Group { faults: faults as u8 });
            }
            Step::receive { from, message } if *from == self.signer(message) => self.learn(message),
            Step::on_view_change { from, dossier } => self.record_dossier(*from, dossier),
            Step::on_new_view {
                from,
                view,
                dossiers,
                pre_prepares,
            } if *from == self.group.primary(*view) => {
                self.record_new_view(*view, dossiers, pre_prepares);
            }
            _ => {}
        }
    }

    /// Returns the only replica that can have signed `message`.
    fn signer(&self, message: &Message) -> u64 {
        match message {
            Message::PrePrepare(view, ..) => self.group.primary(*view),
            Message::Prepare(vote) | Message::Commit(vote) => vote.from,
            Message::ViewChange(_, signer, _) => *signer,
        }
    }

    /// Adds a genuine message to the evidence. If the message prepares a request in a view that the
    /// replica has not left, the replica's own commit vote counts from now on.
    fn learn(&mut self, message: &Message) {
        let Some(proposal) = self.evidence.add(message) else {
            return;
        };

        if proposal.view >= self.latest_view && self.is_prepared(proposal) {
            self.evidence.add(&Message::Commit(proposal.vote(self.id)));
        }
    }

    /// Records the messages that the replica sends in `response`.
    fn record_response(&mut self, response: &Response) {
        for message in sent_messages(response) {
            self.record_sent(&message);
        }

        match response {
            Response::request_view_change(messages) => {
                if let Some(dossier) = Dossier::parse(self.group, messages) {
                    self.latest_view = self.latest_view.max(dossier.view);
                    self.dossiers.push(dossier);
                }
            }
            Response::on_view_change(Some(NewView(view, pre_prepares))) => {
                self.latest_view = self.latest_view.max(*view);
                self.record_start(*view, pre_prepares);
            }
            _ => {}
        }
    }

    fn record_sent(&mut self, message: &Message) {
        let Some(proposal) = self.supported_by(message) else {
            return;
        };
        self.supported.insert(proposal);

        match message {
            Message::Prepare(_) => {
                self.sent_prepares.insert(proposal);
                self.latest_view = self.latest_view.max(proposal.view);
                self.learn(&Message::Prepare(proposal.vote(self.id)));
            }
            Message::Commit(_) => {
                self.sent_commits.insert(proposal);
                self.latest_view = self.latest_view.max(proposal.view);
            }
            _ => self.learn(message),
        }
    }

    /// Returns the proposal that the replica supports by sending `message`. A `PrePrepare` supports
    /// nothing unless the replica is the primary, because the other replicas ignore it.
    fn supported_by(&self, message: &Message) -> Option<Proposal> {
        match message {
            Message::Prepare(vote) | Message::Commit(vote) => Some(Proposal::of(vote)),
            _ if self.signer(message) == self.id => Proposal::in_message(message),
            _ => None,
        }
    }
}

/// Returns the proposals and votes that a replica broadcasts in `response`.
fn sent_messages(response: &Response) -> Vec<Message> {
    match response {
        Response::submit(Some(pre_prepare)) => vec![pre_prepare.clone()],
        Response::receive(sent) | Response::on_new_view(sent) | Response::on_view_change(Some(NewView(_, sent))) => {
            sent.clone()
        }
        _ => Vec::new(),
    }
}
