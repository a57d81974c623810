//! Checks of one backup in the first two phases.
//!
//! Its own vote and the primary's count without a `Prepare` being delivered.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{BackupResponse, RequestId, Response, Script, Step, Vote, steps::*, traitors_of};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::progress::About;
use crate::judge::refusals::tolerating_invalid_messages;
use crate::judge::votes::{after_pre_prepare, ballot};

/// Voters by sequence number and request.
type Votes = BTreeMap<(u64, RequestId), BTreeSet<u64>>;

/// The messages that the backup has received and sent.
pub struct Model {
    /// The index of the step being checked.
    pub at: usize,
    faults: u8,
    /// The request of the first valid `PrePrepare`, for each sequence number.
    pub proposals: BTreeMap<u64, RequestId>,
    /// The request for which the backup first sent a `Prepare`, for each sequence number.
    answered: BTreeMap<u64, RequestId>,
    prepares: Votes,
    commits: Votes,
    /// The sequence numbers for which the backup sent a `Commit`.
    pub committed: BTreeSet<u64>,
    /// The sequence numbers whose votes arrived before the pre-prepare.
    early: BTreeSet<u64>,
}

impl Model {
    fn new(faults: u8) -> Self {
        Self {
            at: 0,
            faults: traitors_of(faults),
            proposals: BTreeMap::new(),
            answered: BTreeMap::new(),
            prepares: Votes::new(),
            commits: Votes::new(),
            committed: BTreeSet::new(),
            early: BTreeSet::new(),
        }
    }

    pub fn quorum(&self) -> usize {
        2 * usize::from(self.faults) + 1
    }

    /// Counts the prepare votes, including those of the primary and the backup.
    pub fn prepare_votes(&self, seq: u64, request_id: RequestId) -> usize {
        self.count(&self.prepares, seq, request_id, &[0, 1])
    }

    /// Counts the commit votes, including the backup's if it sent one.
    pub fn commits(&self, seq: u64, request_id: RequestId) -> usize {
        let own: &[u64] = if self.committed.contains(&seq) { &[1] } else { &[] };
        self.count(&self.commits, seq, request_id, own)
    }

    /// Returns whether this `Commit` completes the quorum.
    pub fn completes_quorum(&self, ballot: &Vote) -> bool {
        let sent = self.commits.get(&(ballot.seq, ballot.request_id));
        let is_new = ballot.from != 1 && sent.is_none_or(|sent| !sent.contains(&ballot.from));
        is_new && self.commits(ballot.seq, ballot.request_id) + 1 == self.quorum()
    }

    fn count(&self, ballots: &Votes, seq: u64, request_id: RequestId, certain: &[u64]) -> usize {
        let total = 3 * u64::from(self.faults) + 1;
        let sent = ballots.get(&(seq, request_id)).into_iter().flatten();
        let all: BTreeSet<u64> = sent.chain(certain).copied().filter(|from| *from < total).collect();
        all.len()
    }

    /// Returns whether the request with this sequence number has a quorum of prepare votes.
    pub fn is_prepared(&self, seq: u64) -> bool {
        let request_id = self.proposals.get(&seq);
        request_id.is_some_and(|request_id| self.prepare_votes(seq, *request_id) >= self.quorum())
    }

    /// Returns the requests that can be executed, in order.
    pub fn executable(&self) -> Vec<RequestId> {
        let committed = |seq: u64| {
            let request_id = *self.proposals.get(&seq)?;
            let commits = self.count(&self.commits, seq, request_id, &[1]);
            (self.is_prepared(seq) && commits >= self.quorum()).then_some(request_id)
        };
        (1..).map_while(committed).collect()
    }

    fn record(&mut self, step: &Step, seen: &Response) {
        match step {
            Step::backup { faults } => *self = Self::new(*faults),
            Step::pre_prepare {
                view: 0,
                seq,
                request_id,
                digest,
            } if request_id == digest && *seq > 0 => {
                self.proposals.entry(*seq).or_insert(*request_id);
                if matches!(seen, Response::pre_prepare(Some(_))) {
                    self.answered.entry(*seq).or_insert(*request_id);
                }
            }
            Step::prepare { ballot } if ballot.view == 0 => {
                self.prepares
                    .entry((ballot.seq, ballot.request_id))
                    .or_default()
                    .insert(ballot.from);
                if !self.proposals.contains_key(&ballot.seq) {
                    self.early.insert(ballot.seq);
                }
            }
            Step::commit { ballot } if ballot.view == 0 => {
                self.commits
                    .entry((ballot.seq, ballot.request_id))
                    .or_default()
                    .insert(ballot.from);
            }
            _ => {}
        }
        if let Response::prepare(Some(BackupResponse::Commit(ballot))) = seen {
            self.committed.insert(ballot.seq);
        }
    }
}

/// Checks `predicate` on each step, given the model before that step.
pub fn follow(
    case: &Case<'_, Script>,
    mut predicate: impl FnMut(&Model, &Step, &Response) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let mut model = Model::new(1);
    for (at, step, seen) in case.steps() {
        model.at = at;
        predicate(&model, step, seen)?;
        model.record(step, seen);
    }
    Ok(())
}

/// R4: a backup answers a valid `PrePrepare` with a `Prepare` for the same view, sequence number
/// and digest.
pub fn valid_pre_prepare_is_answered_with_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8, subsequence(vec![1, 2, 3, 4], 1..4)).prop_map(|(faults, numbers)| {
        let pre_prepares = numbers
            .iter()
            .map(|seq| pre_prepare(0, *seq, *seq as RequestId, *seq as RequestId));
        [backup(faults)].into_iter().chain(pre_prepares).collect()
    });
    property.cases(32).forall(script, |case| follow(case, answers))
}

/// R4: a backup prepares only one request per sequence number and view.
pub fn backup_prepares_one_request_per_sequence_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (1..3_u64, 1..4_u8).prop_map(|(seq, request_id)| pre_prepare(0, seq, request_id, request_id));
    let verdict = property.cases(64).forall(vec(step, 2..8), |case| {
        follow(case, |model, step, seen| refuses(model, step, seen, Refusal::Taken))
    });
    property.require_progress(verdict, About::Answers.progress())
}

/// R4: a `PrePrepare` whose digest does not match its request is not answered.
pub fn pre_prepare_with_a_wrong_digest_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let step =
        (1..3_u64, 1..3_u8, 1..3_u8).prop_map(|(seq, request_id, digest)| pre_prepare(0, seq, request_id, digest));
    let verdict = property.cases(64).forall(vec(step, 1..6), |case| {
        follow(case, |model, step, seen| {
            refuses(model, step, seen, Refusal::WrongDigest)
        })
    });
    property.require_progress(verdict, About::Answers.progress())
}

/// R4, R5: messages of other views are not answered and do not count as votes.
pub fn messages_of_other_views_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let views = || prop_oneof![Just(0_u64), Just(1), Just(4)];
    let first = views().prop_map(|view| pre_prepare(view, 1, 1, 1));
    let ballots = vec((views(), 2..4_u64), 1..6);
    let script = (first, ballots).prop_map(|(first, ballots)| {
        let ballots = ballots.iter().map(|(view, from)| prepare(ballot(*view, 1, 1, *from)));
        [first].into_iter().chain(ballots).collect()
    });
    let verdict = property.cases(128).forall(script, |case| {
        follow(case, |model, step, seen| {
            refuses(model, step, seen, Refusal::OtherView).and_then(|()| commit_has_quorum(model, step, seen))
        })
    });
    property.require_progress(verdict, About::Answers.progress())
}

/// R5: a `Commit` needs the votes of `2f + 1` distinct replicas.
pub fn duplicate_prepares_count_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        // One voter too few, with repetitions.
        let few = 2 * u64::from(faults);
        vec(prop_oneof![0..few, Just(0)], 1..12).prop_map(move |from| after_pre_prepare(faults, &from, 1))
    });
    let verdict = property
        .cases(128)
        .forall(script, |case| follow(case, commit_has_quorum));
    property.require_progress(verdict, About::Commits.progress())
}

/// R5: votes for another digest do not count.
pub fn prepares_for_another_digest_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let total = 3 * u64::from(faults) + 1;
        vec((2..total, 1..4_u8), 1..10).prop_map(move |ballots| {
            let ballots = ballots
                .iter()
                .map(|(from, request_id)| prepare(ballot(0, 1, *request_id, *from)));
            let first = [backup(faults), pre_prepare(0, 1, 1, 1)];
            first.into_iter().chain(ballots).collect()
        })
    });
    let verdict = property
        .cases(128)
        .forall(script, |case| follow(case, commit_has_quorum));
    property.require_progress(verdict, About::Commits.progress())
}

/// R5: votes from outside the group do not count.
pub fn prepares_from_non_members_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let total = 3 * u64::from(faults) + 1;
        vec(total..total + 9, 1..8).prop_map(move |from| after_pre_prepare(faults, &from, 1))
    });
    let verdict = tolerating_invalid_messages(property, |property| {
        property
            .cases(64)
            .forall(script, |case| follow(case, commit_has_quorum))
    });
    property.require_progress(verdict, About::Commits.progress())
}

/// R5: a request is not prepared without its `PrePrepare`.
pub fn nothing_is_prepared_without_a_pre_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let ballots = vec((0..4_u64, 1..3_u64), 1..10);
    let script = (option_of_pre_prepare(), ballots).prop_map(|(first, ballots)| {
        let ballots = ballots.iter().map(|(from, seq)| prepare(ballot(0, *seq, 2, *from)));
        first.into_iter().chain(ballots).collect()
    });
    let verdict = property.cases(64).forall(script, |case| {
        follow(case, |model, _, seen| match seen {
            Response::prepare(Some(BackupResponse::Commit(commit))) if !model.proposals.contains_key(&commit.seq) => {
                Err(Violation::new(
                    model.at,
                    "None, because no PrePrepare has arrived",
                    "a Commit",
                ))
            }
            _ => Ok(()),
        })
    });
    property.require_progress(verdict, About::Commits.progress())
}

fn option_of_pre_prepare() -> impl Strategy<Value = Option<Step>> {
    // The `PrePrepare` is for a sequence number that gets no votes.
    prop::option::of(Just(pre_prepare(0, 3, 2, 2)))
}

/// R5: a backup sends its `Commit` as soon as `2f + 1` replicas have voted, counting itself and the
/// primary.
pub fn commit_is_sent_on_a_quorum_of_prepares(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..4_u8).prop_flat_map(|faults| {
        let others: Vec<u64> = (2..3 * u64::from(faults) + 1).collect();
        let enough = 2 * usize::from(faults) - 1;
        subsequence(others.clone(), enough..=others.len())
            .prop_shuffle()
            .prop_map(move |from| after_pre_prepare(faults, &from, 1))
    });
    property.cases(64).forall(script, |case| {
        follow(case, |model, step, seen| {
            let (Step::prepare { ballot }, Response::prepare(sent)) = (step, seen) else {
                return Ok(());
            };
            let is_due = model.proposals.get(&ballot.seq) == Some(&ballot.request_id)
                && !model.committed.contains(&ballot.seq)
                && !model.early.contains(&ballot.seq)
                && model.prepare_votes(ballot.seq, ballot.request_id) + 1 >= model.quorum()
                && !model.has_vote(ballot);
            let right = BackupResponse::Commit(self::ballot(0, ballot.seq, ballot.request_id, 1));
            match sent {
                _ if is_due && *sent != Some(right) => Err(Violation::wrong_value(model.at, Some(right), sent)),
                Some(sent) if *sent != right => Err(Violation::new(
                    model.at,
                    format!("None or {right:?}"),
                    format!("{sent:?}"),
                )),
                _ => Ok(()),
            }
        })
    })
}

/// R5: a replica sends one `Commit` per sequence number and view.
pub fn a_commit_is_sent_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let ballots = vec(prop_oneof![4 => 2..4_u64, 1 => 0..2_u64], 3..12);
    let script = ballots.prop_map(|from| after_pre_prepare(1, &from, 1));
    let verdict = property.cases(64).forall(script, |case| {
        follow(case, |model, _, seen| match seen {
            Response::prepare(Some(BackupResponse::Commit(ballot)))
                if model.committed.contains(&ballot.seq) && model.proposals.contains_key(&ballot.seq) =>
            {
                Err(Violation::new(model.at, "None", "the same Commit again"))
            }
            _ => Ok(()),
        })
    });
    property.require_progress(verdict, About::Commits.progress())
}

impl Model {
    fn has_vote(&self, ballot: &Vote) -> bool {
        let sent = self.prepares.get(&(ballot.seq, ballot.request_id));
        ballot.from < 2 || sent.is_some_and(|sent| sent.contains(&ballot.from))
    }
}

/// Why a pre-prepare gets no answer.
#[derive(PartialEq)]
enum Refusal {
    OtherView,
    WrongDigest,
    Taken,
}

/// Returns the reason to refuse a pre-prepare, if any, and whether the backup answered.
fn classify_pre_prepare(model: &Model, step: &Step, seen: &Response) -> Option<(Option<Refusal>, bool)> {
    let (
        Step::pre_prepare {
            view,
            seq,
            request_id,
            digest,
        },
        Response::pre_prepare(sent),
    ) = (step, seen)
    else {
        return None;
    };
    let known = model.answered.get(seq);
    let refusal = if *view != 0 {
        Some(Refusal::OtherView)
    } else if request_id != digest {
        Some(Refusal::WrongDigest)
    } else {
        known.is_some_and(|known| known != request_id).then_some(Refusal::Taken)
    };
    Some((refusal, sent.is_some()))
}

/// Checks that the backup does not answer a `PrePrepare` to which `reason` applies.
fn refuses(model: &Model, step: &Step, seen: &Response, reason: Refusal) -> Result<(), Violation> {
    let why = match reason {
        Refusal::OtherView => "the backup is in view 0",
        Refusal::WrongDigest => "the digest is not that of the request",
        Refusal::Taken => "that sequence number has another request",
    };
    match classify_pre_prepare(model, step, seen) {
        Some((Some(refusal), true)) if refusal == reason => {
            Err(Violation::new(model.at, format!("None, because {why}"), "a response"))
        }
        _ => Ok(()),
    }
}

/// Checks that the backup answers a valid, new `PrePrepare` with the matching `Prepare`.
fn answers(model: &Model, step: &Step, seen: &Response) -> Result<(), Violation> {
    let (
        Step::pre_prepare {
            view, seq, request_id, ..
        },
        Response::pre_prepare(sent),
    ) = (step, seen)
    else {
        return Ok(());
    };
    let right = BackupResponse::Prepare(ballot(*view, *seq, *request_id, 1));
    // Answering a duplicate is optional.
    let is_new = *seq > 0 && !model.proposals.contains_key(seq);
    let is_valid = matches!(classify_pre_prepare(model, step, seen), Some((None, _)));
    if is_new && is_valid && *sent != Some(right) {
        return Err(Violation::wrong_value(model.at, Some(right), sent));
    }
    Ok(())
}

/// Checks that a `Commit` for a proposed sequence number has a quorum of votes.
fn commit_has_quorum(model: &Model, step: &Step, seen: &Response) -> Result<(), Violation> {
    let (Step::prepare { ballot: last }, Response::prepare(Some(BackupResponse::Commit(commit)))) = (step, seen) else {
        return Ok(());
    };
    match model.proposals.get(&commit.seq) {
        None => return Ok(()),
        Some(request_id) if *request_id != commit.request_id => {
            return Err(Violation::new(
                model.at,
                format!("no Commit except for request {request_id}"),
                format!("a Commit for request {}", commit.request_id),
            ));
        }
        Some(_) => {}
    }
    let counts =
        last.view == 0 && (last.seq, last.request_id) == (commit.seq, commit.request_id) && !model.has_vote(last);
    let in_group = last.from < 3 * u64::from(model.faults) + 1;
    let ballots = model.prepare_votes(commit.seq, commit.request_id) + usize::from(counts && in_group);
    if ballots < model.quorum() {
        return Err(Violation::new(
            model.at,
            format!("no Commit before {} votes", model.quorum()),
            format!("a Commit after {ballots}, counting the primary and the replica itself"),
        ));
    }
    Ok(())
}
