//! The progress that a backup owes to an honest primary, and the first sequence number of a backup.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{BackupResponse, Response, Script, Served, Step, Vote};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use runner::Protocol;

use crate::judge::messages::{BACKUP, FIRST, FOUR, Group, Proposal};

/// Returns a proposal with the submission's first sequence number, which may be 0 or 1.
pub fn first_proposal(property: &mut PropertyRunner<Script>) -> Proposal {
    let [executes_0, executes_1] = [0, 1].map(|seq| can_start_at(property, seq));

    if executes_0 && !executes_1 {
        FIRST.with_seq(0)
    } else {
        FIRST
    }
}

/// Returns whether a new backup executes a request under the number `seq`.
pub fn can_start_at(property: &mut PropertyRunner<Script>, seq: u64) -> bool {
    let script = unanimous_run(FIRST.with_seq(seq));
    let verdict = property.every(shrink::never([script]), executes_each_proposal);
    matches!(verdict, Verdict::Passed)
}

/// Returns the first two phases of `proposal` with the votes of all four replicas.
pub fn until_prepared(proposal: Proposal) -> Vec<Step> {
    [vec![proposal.on_pre_prepare()], proposal.on_prepares(&FOUR.members())].concat()
}

/// Returns the three phases of `proposal` with the votes of all four replicas.
pub fn unanimous_run(proposal: Proposal) -> Vec<Step> {
    [until_prepared(proposal), proposal.on_commits(&FOUR.members())].concat()
}

/// The property that `on_commit` returns `true` as often as there are proposals. The violation
/// names the first call at which the two counts part.
pub fn executes_each_proposal(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps: Vec<&Step> = case.steps().map(|(_, step, _)| step).collect();
    let mut proposals = 0;
    let mut executions = 0;
    let mut violations = Vec::new();

    for (at, step, response) in case.steps() {
        proposals += usize::from(matches!(step, Step::pre_prepare { .. }));
        executions += usize::from(*response == Response::commit(true));

        let is_last_vote = matches!(steps.get(at + 1), None | Some(Step::pre_prepare { .. }));
        if executions > proposals {
            violations.push(Violation::new(at, "false, as this number is already executed", true));
        } else if is_last_vote && executions < proposals {
            violations.push(Violation::new(
                at,
                "true, as 2f + 1 members have sent this Commit",
                false,
            ));
        }
    }

    match violations.into_iter().next() {
        Some(violation) if executions != proposals => Err(violation),
        _ => Ok(()),
    }
}

/// The votes for an accepted proposal that have arrived in the order of their phases.
struct Run {
    proposal: Proposal,
    prepares: BTreeSet<u64>,
    commits: BTreeSet<u64>,
}

/// The requests for which a backup has got every message that any design may wait for.
///
/// Shrinking and dropped calls remove messages. The backup may then wait for the missing message,
/// and owes nothing for that number or for later numbers.
struct Due {
    /// The proposals in the order of their numbers, without those of `serve_many`.
    proposals: Vec<Proposal>,
    /// The first number that lacks a message.
    gap: u64,
}

impl Due {
    fn in_script(case: &Case<'_, Script>, first: Proposal) -> Self {
        let mut group = FOUR;
        let mut runs = BTreeMap::<u64, Run>::new();
        let mut served = 0..0;

        for (_, step, _) in case.steps() {
            match *step {
                Step::new_replica { total, .. } => {
                    group = Group::of_size(total);
                    served = 0..0;
                }
                Step::serve_many { seq, count } => served = seq..seq + u64::from(count),
                Step::pre_prepare {
                    view: view @ 0,
                    seq,
                    request_id,
                } => {
                    runs.entry(seq).or_insert(Run {
                        proposal: Proposal { view, seq, request_id },
                        prepares: BTreeSet::new(),
                        commits: BTreeSet::new(),
                    });
                }
                Step::prepare { vote } | Step::commit { vote } if group.contains(vote.from) => {
                    let Some(run) = runs
                        .get_mut(&vote.seq)
                        .filter(|run| run.proposal == Proposal::of(&vote))
                    else {
                        continue;
                    };
                    if matches!(step, Step::prepare { .. }) {
                        run.prepares.insert(vote.from);
                    } else if run.prepares.len() >= group.quorum() {
                        run.commits.insert(vote.from);
                    }
                }
                _ => {}
            }
        }

        let mut proposals = Vec::new();
        let mut seq = first.seq;
        loop {
            match runs.get(&seq) {
                _ if served.contains(&seq) => {}
                Some(run) if run.commits.len() >= group.quorum() => proposals.push(run.proposal),
                _ => return Self { proposals, gap: seq },
            }
            seq += 1;
        }
    }
}

/// Checks that a backup has done a task for each number of the step `serve_many`.
fn serves_all(case: &Case<'_, Script>, due: &Due, task: &str, done: fn(Served) -> u16) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (&Step::serve_many { seq, count }, &Response::serve_many(served)) = (step, response)
            && seq <= due.gap
        {
            let expected = format!("Served {{ {task}: {count}, .. }}");
            ensure!(
                done(served) == count,
                Violation::new(at, expected, format!("{served:?}"))
            );
        }
    }
    Ok(())
}

/// Returns the property that the backup sends its `Prepare` and its `Commit` for each sequence number
/// from that of `first` on.
pub fn commits_each_request(first: Proposal) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_votes(case, &Due::in_script(case, first))
}

fn check_votes(case: &Case<'_, Script>, due: &Due) -> Result<(), Violation> {
    serves_all(case, due, "prepared", |served| served.prepared)?;
    serves_all(case, due, "committed", |served| served.committed)?;

    let mut id = BACKUP;
    let mut prepared = BTreeSet::<Vote>::new();
    let mut committed = BTreeSet::<Vote>::new();
    // For each proposal, the steps that may answer with the two votes.
    let mut first_proposals = BTreeMap::new();
    let mut last_prepares = BTreeMap::new();

    for (at, step, response) in case.steps() {
        match *step {
            Step::new_replica { id: own, .. } => id = own,
            Step::pre_prepare { view, seq, request_id } => {
                first_proposals
                    .entry(Proposal { view, seq, request_id })
                    .or_insert((at, response));
            }
            Step::prepare { vote } => {
                last_prepares.insert(Proposal::of(&vote), (at, response));
            }
            _ => {}
        }

        if let Response::pre_prepare(Some(answer)) | Response::prepare(Some(answer)) = *response {
            match answer {
                BackupResponse::Prepare(vote) => prepared.insert(vote),
                BackupResponse::Commit(vote) => committed.insert(vote),
                BackupResponse::Other => false,
            };
        }
    }

    for &proposal in &due.proposals {
        let vote = proposal.vote(id);
        let (missing, chance) = if !prepared.contains(&vote) {
            (BackupResponse::Prepare(vote), first_proposals.get(&proposal))
        } else if !committed.contains(&vote) {
            (BackupResponse::Commit(vote), last_prepares.get(&proposal))
        } else {
            continue;
        };

        let &(at, response) = chance.unwrap_or(&first_proposals[&proposal]);
        return Err(Violation::new(at, format!("Some({missing:?})"), Script::show(response)));
    }
    Ok(())
}

/// Returns the property that `on_commit` is `true` for each number whose quorum of commits is
/// complete only after those of all earlier numbers. A backup may wait with any other number, and
/// execute that number along with an earlier one.
pub fn executes_each_request(first: Proposal) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_executions(case, &Due::in_script(case, first))
}

fn check_executions(case: &Case<'_, Script>, due: &Due) -> Result<(), Violation> {
    serves_all(case, due, "executed", |served| served.executed)?;

    let mut group = FOUR;
    let mut voters = BTreeMap::<Proposal, BTreeSet<u64>>::new();
    // For each proposal, the step that completes its quorum.
    let mut completions = BTreeMap::new();
    let mut executed = BTreeSet::new();

    for (at, step, response) in case.steps() {
        match *step {
            Step::new_replica { total, .. } => group = Group::of_size(total),
            Step::commit { vote } if group.contains(vote.from) => {
                let proposal = Proposal::of(&vote);
                let voters = voters.entry(proposal).or_default();
                if voters.insert(vote.from) && voters.len() == group.quorum() {
                    completions.insert(proposal, at);
                }
                if *response == Response::commit(true) {
                    executed.insert(proposal);
                }
            }
            _ => {}
        }
    }

    let mut latest = 0;
    for &proposal in &due.proposals {
        let Some(&at) = completions.get(&proposal) else { break };
        if at >= latest && !executed.contains(&proposal) {
            return Err(Violation::new(
                at,
                "true, as 2f + 1 members have sent this Commit",
                false,
            ));
        }
        latest = latest.max(at);
    }
    Ok(())
}
