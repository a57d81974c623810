//! Generates the histories of one PBFT replica, the *subject*.
//!
//! A history plays the rest of the group. In each view, some messages of the three phases are lost,
//! late, repeated or forged. The model decides which answers the messages justify.

mod view_change;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use ex24_protocol::{ALTERED, Message, RequestId, Step, steps::*};
use proptest::prelude::*;
use proptest::test_runner::TestRng;

use crate::judge::messages::{FOUR, Group, Proposal, SEVEN};

/// A request that no quorum votes for.
const RIVAL: RequestId = 99;

/// Generates a history with this number of attempts to change the view.
pub fn histories(view_changes: RangeInclusive<usize>) -> impl Strategy<Value = Vec<Step>> {
    view_changes.prop_perturb(|view_changes, random| {
        let mut history = History::new(Dice(random));

        history.run_view();
        for _ in 0..view_changes {
            history.change_view();
            history.run_view();
        }

        // The last dossier shows which requests the subject still knows.
        if view_changes > 0 {
            history.script.push(request_view_change());
        }
        history.script
    })
}

/// The random choices of a history.
struct Dice(TestRng);

impl Dice {
    fn below(&mut self, limit: usize) -> usize {
        self.0.next_u32() as usize % limit
    }

    /// Returns `true` in `percent` of a hundred calls.
    fn chance(&mut self, percent: usize) -> bool {
        self.below(100) < percent
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    fn shuffle<T>(&mut self, items: &mut [T]) {
        for index in 1..items.len() {
            items.swap(index, self.below(index + 1));
        }
    }
}

/// A script being written, and the state of the group that the script plays.
struct History {
    dice: Dice,
    script: Vec<Step>,
    group: Group,
    subject: u64,
    /// The last view that has begun.
    view: u64,
    /// The last view that the subject has requested or reached.
    requested_view: u64,
    /// The requests of the current view, from sequence number 1 on.
    requests: Vec<RequestId>,
    last_request_id: RequestId,
    /// The proposals that some replica may have prepared.
    prepared: Vec<Proposal>,
    /// The proposal that some replica may have executed, for each sequence number.
    committed: BTreeMap<u64, Proposal>,
    /// Messages that are still under way.
    delayed: Vec<Step>,
}

impl History {
    fn new(mut dice: Dice) -> Self {
        let group = dice.pick(&[FOUR, FOUR, SEVEN]);
        let subject = dice.pick(&[0, 1, 2, 3]);

        Self {
            dice,
            script: vec![group.create(subject)],
            group,
            subject,
            view: 0,
            requested_view: 0,
            requests: Vec::new(),
            last_request_id: 0,
            prepared: Vec::new(),
            committed: BTreeMap::new(),
            delayed: Vec::new(),
        }
    }

    fn leads(&self, view: u64) -> bool {
        self.group.primary(view) == self.subject
    }

    /// Returns a request that the history has not used yet.
    fn new_request(&mut self) -> RequestId {
        self.last_request_id += 1;
        self.last_request_id
    }

    /// Returns the step with which the subject learns of `proposal`. As the primary, the subject
    /// chooses the number itself.
    fn announce(&self, proposal: Proposal) -> Step {
        if self.leads(proposal.view) {
            submit(proposal.request_id)
        } else {
            self.group.deliver(proposal)
        }
    }

    /// Writes the three phases of the current view for the first one or two sequence numbers.
    fn run_view(&mut self) {
        let mut steps = Vec::new();
        for index in 0..self.dice.pick(&[1, 2, 2]) {
            let is_new = index == self.requests.len();
            if is_new {
                let request_id = self.new_request();
                self.requests.push(request_id);
            }

            let proposal = Proposal {
                view: self.view,
                seq: index as u64 + 1,
                request_id: self.requests[index],
            };
            if is_new {
                steps.push(self.announce(proposal));
            }
            steps.extend(self.votes(proposal));

            for _ in 0..self.dice.below(5) {
                let position = self.dice.below(steps.len() + 1);
                steps.insert(position, self.disturbance(proposal));
            }
        }

        if self.dice.chance(40) {
            self.dice.shuffle(&mut steps);
        }
        for step in steps {
            self.deliver_or_delay(step);
        }
        self.deliver_some_delayed();
    }

    /// Returns the prepare votes of most replicas for `proposal`, and often their commit votes too.
    fn votes(&mut self, proposal: Proposal) -> Vec<Step> {
        let mut steps = Vec::new();

        self.prepared.push(proposal);
        for voter in self.some_voters() {
            steps.push(proposal.prepare_from(voter));
        }

        if self.dice.chance(60) {
            self.committed.insert(proposal.seq, proposal);
            for voter in self.some_voters() {
                steps.push(proposal.commit_from(voter));
            }
        }
        steps
    }

    /// Returns most of the replicas, in any order. The primary and the subject may be among them.
    fn some_voters(&mut self) -> Vec<u64> {
        let mut voters = self.group.members();
        voters.retain(|_| self.dice.chance(80));
        self.dice.shuffle(&mut voters);
        voters
    }

    /// Returns a step that must not help `proposal` along: a rival proposal, a forged message, a
    /// vote for something else, or an earlier message again.
    fn disturbance(&mut self, proposal: Proposal) -> Step {
        let rival = proposal.with_request(RIVAL);
        let primary = self.group.primary(proposal.view);
        let traitor = self.dice.pick(&self.group.members_except(&[primary, self.subject]));
        let non_member = self.group.size();
        let vote_kind = self.dice.pick(&[Message::Prepare, Message::Commit]);

        let mut choices = vec![
            self.announce(rival),
            receive(traitor, rival.pre_prepare()),
            receive(traitor, vote_kind(rival.vote(traitor))),
            receive(traitor, vote_kind(proposal.with_request(ALTERED).vote(traitor))),
            receive(traitor, vote_kind(proposal.in_view(proposal.view + 1).vote(traitor))),
            receive(traitor, vote_kind(proposal.with_seq(proposal.seq + 1).vote(traitor))),
            receive(non_member, vote_kind(proposal.vote(non_member))),
            receive(non_member, vote_kind(proposal.vote(traitor))),
            self.earlier_message(),
            self.earlier_message(),
        ];
        if primary != self.subject {
            choices.push(receive(primary, vote_kind(proposal.vote(traitor))));
            choices.push(receive(primary, rival.pre_prepare_with_digest_of(proposal.request_id)));
        }
        self.dice.pick(&choices)
    }

    /// Returns a delivery that the script already has, or a query if the script has none.
    fn earlier_message(&mut self) -> Step {
        let mut deliveries = self.script.clone();
        deliveries.retain(is_delivery);

        if deliveries.is_empty() {
            executed()
        } else {
            self.dice.pick(&deliveries)
        }
    }

    /// Writes `step`, or keeps its message for later. A few messages are delivered twice.
    fn deliver_or_delay(&mut self, step: Step) {
        if is_delivery(&step) && self.dice.chance(15) {
            self.delayed.push(step);
            return;
        }

        if is_delivery(&step) && self.dice.chance(10) {
            self.script.push(step.clone());
        }

        let is_commit = matches!(
            step,
            Step::receive {
                message: Message::Commit(_),
                ..
            }
        );
        self.script.push(step);
        if is_commit {
            self.script.push(executed());
        }
    }

    /// Delivers about half of the delayed messages, and asks what has been executed.
    fn deliver_some_delayed(&mut self) {
        for step in std::mem::take(&mut self.delayed) {
            if self.dice.chance(50) {
                self.script.push(step);
            } else {
                self.delayed.push(step);
            }
        }
        self.script.push(executed());
    }
}

fn is_delivery(step: &Step) -> bool {
    matches!(
        step,
        Step::receive { .. } | Step::on_view_change { .. } | Step::on_new_view { .. }
    )
}
