//! Checks of a backup with large groups, long histories, and messages that repeat or overtake each
//! other. The critical checks run the same scripts.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{ALTERED, BackupResponse, EMPTY, RequestId, Response, Script, Served, Step, Vote, steps::*};
use judge::generators::{boundary_values, overtakings, repetitions};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use runner::Protocol;

use crate::judge::backup::{first_proposal, unanimous_run};
use crate::judge::backup_model::{Rule, obeys};
use crate::judge::messages::{BACKUP, FOUR, Group, PRIMARY, Proposal, SEVEN};

type Property<'a> = &'a dyn Fn(&Case<'_, Script>) -> Result<(), Violation>;

/// The most faults of a group. The quorum then exceeds 256.
const MOST_FAULTS: u16 = 128;

/// The most requests that await execution at once. A replica may refuse more than a hundred.
const MOST_PENDING: u16 = 65;

/// The most faults or requests that are quick even if each call searches a log of messages.
const QUICK: u16 = 33;

/// A history that exceeds 1,024 requests.
const LONGEST: u16 = 1025;

/// The honest replicas of a group of four, in the order of their votes.
const HONEST: [u64; 3] = [BACKUP, PRIMARY, 3];

/// The traitor of a group of four.
const TRAITOR: u64 = 2;

/// R6, R5, R4: a backup is right in large groups and after many requests, and when messages repeat
/// or overtake each other.
pub fn backup_handles_large_groups_and_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let is_safe = |case: &Case<'_, Script>| {
        [Rule::Prepare, Rule::Commit, Rule::Execute]
            .into_iter()
            .try_for_each(|rule| obeys(rule)(case))
    };
    let is_right = |case: &Case<'_, Script>| {
        is_safe(case)?;
        commits_each_request(case)?;
        executes_each_request(case)
    };

    // A small integer or a bit set confuses these IDs with those of members.
    let strangers = boundary_values(FOUR.size()..=u64::MAX);
    let stranger_counts = [
        vec![first.on_pre_prepare()],
        first.on_prepares(&strangers),
        first.on_prepares(&FOUR.members()),
        first.on_commits(&strangers),
        first.on_commits(&HONEST),
    ];

    let mut hostile = early_votes(first);
    hostile.push(numbers_are_confused(first));

    check_execution_corners(property, first, is_right).and_then(|| {
        property.corners(|property| {
            property
                .every(shrink::never([stranger_counts.concat()]), is_right)
                .and_then(|| property.every(hostile, is_safe))
        })
    })
}

/// Checks `predicate` on unusual runs in which each request gets the votes of a quorum.
pub fn check_honest_corners(
    property: &mut PropertyRunner<Script>,
    first: Proposal,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    check_honest_corners_after(property, &[], first, predicate)
}

/// Like [`check_honest_corners`], for a `predicate` that demands executions.
///
/// A stored script may be replayed on a backup with another first sequence number, which rightly
/// executes nothing. So each script starts with a *control*, one plain request in a backup of its
/// own, and is judged only if that request is executed.
pub fn check_execution_corners(
    property: &mut PropertyRunner<Script>,
    first: Proposal,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let control = serve_many(first.seq, 1);
    let start = [control.clone(), FOUR.create(BACKUP)];
    let holds_after_control = |case: &Case<'_, Script>| match case.steps().next() {
        Some((_, _, Response::serve_many(served))) if served.executed == 0 => Ok(()),
        _ => predicate(case),
    };

    // Without the first part, a backup that executes nothing would pass unjudged.
    property
        .corners(|property| property.every(shrink::never([[control]]), executes_each_request))
        .and_then(|| check_honest_corners_after(property, &start, first, holds_after_control))
}

/// Like [`check_honest_corners`], with the steps `start` before each run.
fn check_honest_corners_after(
    property: &mut PropertyRunner<Script>,
    start: &[Step],
    first: Proposal,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let after_start = |run: Vec<Step>| [start, &run].concat();

    // Every honest vote is needed, so the scripts are not shrunk.
    let scripts = shrink::never(honest_runs(first).into_iter().map(after_start));
    let with_faults = |faults: u16| after_start(large_group(Group { faults: faults as u8 }, first));
    let with_pending = |count| after_start(many_pending(first, count));
    let with_history = |count| after_start(long_history(first, count));

    property
        .corners(|property| property.every(scripts, &predicate))
        .and_then(|| property.burst(QUICK, MOST_FAULTS, with_faults, &predicate))
        .and_then(|| property.burst(QUICK, MOST_PENDING, with_pending, &predicate))
        .and_then(|| property.burst(QUICK, LONGEST, with_history, &predicate))
}

/// Like [`check_honest_corners`], and with messages for distant views and numbers.
pub fn check_hostile_corners(
    property: &mut PropertyRunner<Script>,
    first: Proposal,
    predicate: Property<'_>,
) -> Verdict {
    let mut scripts = early_votes(first);
    scripts.push(numbers_are_confused(first));

    check_honest_corners(property, first, predicate)
        .and_then(|| property.corners(|property| property.every(scripts, predicate)))
}

/// Returns the proposal that comes `index` numbers after `first`. Requests repeat after 200.
fn nth(first: Proposal, index: u16) -> Proposal {
    let request_id = (index % 200) as RequestId + 1;
    first.with_seq(first.seq + u64::from(index)).with_request(request_id)
}

/// Returns the three phases of `proposal` in a group of four with a silent traitor.
fn phases(proposal: Proposal) -> [Vec<Step>; 3] {
    [
        vec![proposal.on_pre_prepare()],
        proposal.on_prepares(&HONEST),
        proposal.on_commits(&HONEST),
    ]
}

fn run(proposal: Proposal) -> Vec<Step> {
    phases(proposal).concat()
}

/// Returns a script that takes all `proposals` through each phase in turn.
fn side_by_side(proposals: &[Proposal]) -> Vec<Step> {
    let in_phase = |phase: usize| proposals.iter().flat_map(move |it| phases(*it)[phase].clone());
    (0..3).flat_map(in_phase).collect()
}

/// Returns steps that repeat a `Commit` of each of `count` requests in order, for a backup that waits
/// for earlier numbers. One more request then shows whether the backup has got past them.
fn catch_up(first: Proposal, count: u16) -> Vec<Step> {
    let commits = (0..count).map(|index| commit(nth(first, index).vote(PRIMARY)));
    commits.chain(run(nth(first, count))).collect()
}

fn honest_runs(first: Proposal) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();

    let proposals = [0, 1, 2].map(|index| nth(first, index));
    for order in overtakings(&proposals) {
        let whole_runs = order.iter().copied().flat_map(run).collect();
        scripts.extend([whole_runs, side_by_side(&order)].map(|script| [script, catch_up(first, 3)].concat()));
    }

    scripts.extend(
        repetitions(&run(first), |_| true)
            .into_iter()
            .map(|it| [it, run(nth(first, 1))].concat()),
    );
    let [proposal, prepares, commits] = phases(first);
    let (early, late) = commits.split_at(2);
    let repeated_proposal_clears_votes = [&proposal, &prepares, early, &proposal, late].concat();
    scripts.push(repeated_proposal_clears_votes);

    for request_id in [first.request_id, EMPTY] {
        let equal_request_is_skipped = [0, 1].map(|index| run(nth(first, index).with_request(request_id)));
        scripts.push(equal_request_is_skipped.concat());
    }

    scripts.push(lies_block_a_request(first));
    scripts
}

/// Returns a script with `count` pending requests, all of which overtake the first.
fn many_pending(first: Proposal, count: u16) -> Vec<Step> {
    let mut pending = Vec::from_iter((0..count).map(|index| nth(first, index)));
    pending.rotate_left(1);
    [side_by_side(&pending), catch_up(first, count)].concat()
}

/// Returns a script in which a traitor votes first, for another request, view or number.
fn lies_block_a_request(first: Proposal) -> Vec<Step> {
    let mut script = Vec::new();
    for (index, distance) in (0..).zip([1, FOUR.size(), 1 << 8, 1 << 16, 1 << 32]) {
        let proposal = nth(first, index);
        let rival = proposal.with_request(ALTERED);

        for lie in [rival, rival.in_view(distance), rival.with_seq(rival.seq + distance)] {
            script.extend([prepare(lie.vote(TRAITOR)), commit(lie.vote(TRAITOR))]);
        }
        script.push(proposal.with_request(100).in_view(distance).on_pre_prepare());
        script.extend(run(proposal));
    }
    script
}

/// Returns a script for the last replica of `group`. The traitors have the lowest IDs of all backups,
/// and one vote of each phase comes twice.
fn large_group(group: Group, first: Proposal) -> Vec<Step> {
    let id = group.size() - 1;
    let others = group.members_except(&[PRIMARY, id]);
    let (traitors, loyal) = others.split_at(group.faults.into());
    let honest = [&[id, PRIMARY, id - 1], loyal].concat();
    let rival = first.with_request(ALTERED);

    [
        vec![group.create(id), first.on_pre_prepare()],
        rival.on_prepares(&traitors[..1]),
        first.on_prepares(&honest),
        rival.on_commits(&traitors[..1]),
        first.on_commits(&honest),
    ]
    .concat()
}

/// Returns a script in which the first number returns after `count` requests, with a rival request
/// and with the same request.
fn long_history(first: Proposal, count: u16) -> Vec<Step> {
    let last = nth(first, count);

    let mut script = run(first);
    script.push(serve_many(first.seq + 1, count - 1));
    script.extend(run(last));
    script.extend(
        [first.with_request(EMPTY), first, last.with_request(EMPTY), last]
            .map(unanimous_run)
            .concat(),
    );
    script.extend(run(nth(first, count + 1)));
    script
}

/// Returns scripts in which one honest vote overtakes the `PrePrepare` or the `Prepare` votes. A
/// backup may drop such a vote, so only safety is judged.
fn early_votes(first: Proposal) -> Vec<Vec<Step>> {
    let (early, others) = (&[4], &[BACKUP, PRIMARY, 5, 6]);
    let proposal = vec![first.on_pre_prepare()];
    let [prepares, late_prepares] = [&early[..], others].map(|voters| first.on_prepares(voters));
    let [commits, late_commits] = [&early[..], others].map(|voters| first.on_commits(voters));

    let orders = [
        [&prepares, &proposal, &late_prepares, &commits, &late_commits],
        [&proposal, &commits, &prepares, &late_prepares, &late_commits],
        [&commits, &proposal, &prepares, &late_prepares, &late_commits],
    ];
    let script = |order: [&Vec<Step>; 5]| [vec![SEVEN.create(BACKUP)], order.map(Vec::clone).concat()].concat();
    orders.into_iter().map(script).collect()
}

/// Returns a script with votes whose view or number equals that of `first` in a smaller type. Each
/// view and number gets too few votes.
fn numbers_are_confused(first: Proposal) -> Vec<Step> {
    let mut script = vec![SEVEN.create(BACKUP), first.on_pre_prepare()];
    for phase in [Proposal::on_prepares, Proposal::on_commits] {
        script.extend(phase(first, &[BACKUP, PRIMARY, 2, 3]));
        for distance in [SEVEN.size(), 1 << 4, 1 << 5, 1 << 6, 1 << 8, 1 << 10, 1 << 16, 1 << 32] {
            script.extend(phase(first.in_view(distance), &[4]));
            script.extend(phase(first.with_seq(first.seq + distance), &[4]));
        }
        script.extend(phase(first, &[4]));
    }
    script
}

/// Returns the first proposal of view 0 for each sequence number of a script, in order. The list ends
/// at a gap that a dropped call has left, because the backup may wait for the missing number.
fn proposals(case: &Case<'_, Script>) -> Vec<Proposal> {
    let mut proposals = BTreeMap::new();
    let mut served = 0..0;
    for (_, step, _) in case.steps() {
        match *step {
            Step::pre_prepare {
                view: 0,
                seq,
                request_id,
            } => {
                proposals.entry(seq).or_insert(Proposal {
                    view: 0,
                    seq,
                    request_id,
                });
            }
            Step::serve_many { seq, count } => served = seq..seq + u64::from(count),
            Step::new_replica { .. } => served = 0..0,
            _ => {}
        }
    }

    let lowest = proposals.keys().next().copied().unwrap_or_default();
    let numbers = (lowest..).filter(|seq| !served.contains(seq));
    numbers.map_while(|seq| proposals.get(&seq).copied()).collect()
}

/// Checks that a backup has done a task for each number of the step `serve_many`.
fn serves_all(case: &Case<'_, Script>, task: &str, done: fn(Served) -> u16) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (&Step::serve_many { count, .. }, &Response::serve_many(served)) = (step, response) {
            let expected = format!("Served {{ {task}: {count}, .. }}");
            ensure!(
                done(served) == count,
                Violation::new(at, expected, format!("{served:?}"))
            );
        }
    }
    Ok(())
}

/// The property that the backup sends its `Prepare` and its `Commit` for each sequence number.
pub fn commits_each_request(case: &Case<'_, Script>) -> Result<(), Violation> {
    serves_all(case, "prepared", |served| served.prepared)?;
    serves_all(case, "committed", |served| served.committed)?;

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

    for proposal in proposals(case) {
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

/// The property that `on_commit` is `true` for each number whose quorum of commits is complete only
/// after those of all earlier numbers. A backup may wait with any other number, and execute that
/// number along with an earlier one.
pub fn executes_each_request(case: &Case<'_, Script>) -> Result<(), Violation> {
    serves_all(case, "executed", |served| served.executed)?;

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
    for proposal in proposals(case) {
        // A dropped call may have left a gap, for which the backup may wait.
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
