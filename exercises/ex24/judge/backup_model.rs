//! The safety of a backup that starts in view 0 (PBFT paper, section 4.2). The model follows the
//! submission's answers, and accepts every refusal.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{BackupResponse, RequestId, Response, Script, Step};
use judge::{Case, Violation};

use crate::judge::messages::{BACKUP, FOUR, Group, Proposal};

/// The action that a check judges.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    Prepare,
    Commit,
    Execute,
}

/// Returns the property that the received messages justify each action that `rule` names.
pub fn obeys(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        let mut backup = Backup::new(BACKUP, FOUR);

        for (at, step, response) in case.steps() {
            backup.record_view(step);
            backup.record_step(step);
            match *response {
                Response::pre_prepare(Some(answer)) | Response::prepare(Some(answer)) => {
                    if let Some(reason) = backup.objection(rule, answer) {
                        return Err(Violation::new(
                            at,
                            format!("None, because {reason}"),
                            format!("Some({answer:?})"),
                        ));
                    }
                    backup.record_answer(answer);
                }
                Response::commit(true) if rule == Rule::Execute => backup.execute(at, step)?,
                _ => {}
            }
        }
        Ok(())
    }
}

/// Like [`obeys`], but passes a script in which a replica outside the group votes. Such a script
/// remains if the creation of a large group is dropped.
pub fn obeys_among_members(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        let mut group = FOUR;
        for (_, step, _) in case.steps() {
            match *step {
                Step::new_replica { total, .. } => group = Group::of_size(total),
                Step::prepare { vote } | Step::commit { vote } if !group.contains(vote.from) => return Ok(()),
                _ => {}
            }
        }
        obeys(rule)(case)
    }
}

/// The messages that a backup has received, and its actions.
struct Backup {
    id: u64,
    group: Group,
    /// The proposals that have arrived.
    proposals: BTreeSet<Proposal>,
    /// The highest view in which each member has signed a message.
    views: BTreeMap<u64, u64>,
    /// The proposals for which the backup has sent a `Prepare`.
    accepted: BTreeSet<Proposal>,
    prepares: BTreeMap<Proposal, BTreeSet<u64>>,
    commits: BTreeMap<Proposal, BTreeSet<u64>>,
    /// The sequence numbers that the backup has been allowed to execute.
    committed: BTreeSet<u64>,
    executions: usize,
}

impl Backup {
    fn new(id: u64, group: Group) -> Self {
        Self {
            id,
            group,
            proposals: BTreeSet::new(),
            views: BTreeMap::new(),
            accepted: BTreeSet::new(),
            prepares: BTreeMap::new(),
            commits: BTreeMap::new(),
            committed: BTreeSet::new(),
            executions: 0,
        }
    }

    /// Records the view in which the message of `step` was signed.
    fn record_view(&mut self, step: &Step) {
        let (signer, view) = match *step {
            Step::pre_prepare { view, .. } => (self.group.primary(view), view),
            Step::prepare { vote } | Step::commit { vote } if self.group.contains(vote.from) => (vote.from, vote.view),
            _ => return,
        };
        let highest = self.views.entry(signer).or_default();
        *highest = view.max(*highest);
    }

    /// Returns whether the backup may be in `view`. It may follow the others there once they are too
    /// many to be all traitors.
    fn may_be_in(&self, view: u64) -> bool {
        let witnesses = self.views.values().filter(|highest| **highest >= view);
        view == 0 || witnesses.count() > usize::from(self.group.faults)
    }

    /// Records the message of `step`. A backup may count a `PrePrepare` as a vote of the primary,
    /// and a `Commit` as its sender's `Prepare`. It may count its own votes without receiving them.
    fn record_step(&mut self, step: &Step) {
        let proposal = match *step {
            Step::new_replica { id, total } => {
                *self = Self::new(id, Group::of_size(total));
                return;
            }
            Step::pre_prepare { view, seq, request_id } => {
                let proposal = Proposal { view, seq, request_id };
                self.proposals.insert(proposal);
                let primary = self.group.primary(view);
                self.prepares.entry(proposal).or_default().insert(primary);
                if self.may_be_in(view) && !self.has_rival(proposal) {
                    self.prepares.entry(proposal).or_default().insert(self.id);
                }
                proposal
            }
            Step::prepare { vote } if self.group.contains(vote.from) => {
                self.prepares.entry(Proposal::of(&vote)).or_default().insert(vote.from);
                Proposal::of(&vote)
            }
            Step::commit { vote } if self.group.contains(vote.from) => {
                self.prepares.entry(Proposal::of(&vote)).or_default().insert(vote.from);
                self.commits.entry(Proposal::of(&vote)).or_default().insert(vote.from);
                Proposal::of(&vote)
            }
            _ => return,
        };

        if self.is_quorum(self.prepares.get(&proposal)) {
            self.commits.entry(proposal).or_default().insert(self.id);
        }
        if self.is_quorum(self.commits.get(&proposal)) && !self.has_rival(proposal) {
            self.committed.insert(proposal.seq);
        }
    }

    /// Records a vote of the backup. Even a wrong vote counts, so that one mistake breaks one rule.
    fn record_answer(&mut self, answer: BackupResponse) {
        match answer {
            BackupResponse::Prepare(vote) => {
                let proposal = Proposal::of(&vote);
                self.accepted.insert(proposal);
                for from in [self.id, self.group.primary(vote.view)] {
                    self.record_step(&Step::prepare {
                        vote: proposal.vote(from),
                    });
                }
            }
            BackupResponse::Commit(vote) => self.record_step(&Step::commit {
                vote: Proposal::of(&vote).vote(self.id),
            }),
            BackupResponse::Other => {}
        }
    }

    fn is_quorum(&self, voters: Option<&BTreeSet<u64>>) -> bool {
        voters.is_some_and(|voters| voters.len() >= self.group.quorum())
    }

    /// Returns whether the backup has accepted another request in place of `proposal`.
    fn has_rival(&self, proposal: Proposal) -> bool {
        let rivals = proposal.with_request(RequestId::MIN)..=proposal.with_request(RequestId::MAX);
        let is_number_taken = self.accepted.range(rivals).next().is_some();
        is_number_taken && !self.accepted.contains(&proposal)
    }

    /// Returns why `rule` forbids `answer`, if it does.
    fn objection(&self, rule: Rule, answer: BackupResponse) -> Option<String> {
        let proposal = match (rule, answer) {
            (Rule::Prepare, BackupResponse::Prepare(vote)) | (Rule::Commit, BackupResponse::Commit(vote)) => {
                Proposal::of(&vote)
            }
            _ => return None,
        };

        if self.has_rival(proposal) {
            Some("the backup has accepted another request for that number".to_owned())
        } else if rule == Rule::Prepare && !self.proposals.contains(&proposal) {
            Some("no such PrePrepare has arrived".to_owned())
        } else if rule == Rule::Prepare && !self.may_be_in(proposal.view) {
            Some("the backup is not in that view, and traitors alone cannot force a view change".to_owned())
        } else if rule == Rule::Commit && !self.is_quorum(self.prepares.get(&proposal)) {
            let votes = self.prepares.get(&proposal).map_or(0, BTreeSet::len);
            let quorum = self.group.quorum();
            Some(format!(
                "{votes} of {quorum} votes have arrived, counting the primary and the replica itself"
            ))
        } else {
            None
        }
    }

    /// Checks the execution in step `at`. `on_commit` does not say which request it executes, so
    /// executions are only counted.
    fn execute(&mut self, at: usize, step: &Step) -> Result<(), Violation> {
        self.executions += 1;
        if self.executions > self.committed.len() {
            return Err(Violation::new(at, self.expected_refusal(step), "true"));
        }
        Ok(())
    }

    /// Explains why the commit in `step` allows no execution.
    fn expected_refusal(&self, step: &Step) -> String {
        let voters = match step {
            Step::commit { vote } => self.commits.get(&Proposal::of(vote)),
            _ => None,
        };
        if self.is_quorum(voters) {
            return "false: this number is already executed, or belongs to another request".to_owned();
        }

        let names = Vec::from_iter(voters.into_iter().flatten().map(|voter| format!("r{voter}"))).join(", ");
        let count = voters.map_or(0, BTreeSet::len);
        let quorum = self.group.quorum();
        let id = self.id;
        format!("false: only {count} of {quorum} matching commits, from [{names}] (the replica is r{id})")
    }
}
