//! Checks of a backup with large groups, long histories, and messages that repeat or overtake each
//! other. The critical checks run the public helpers, whose runs have at most `f` traitors.

use ex24_protocol::{ALTERED, EMPTY, RequestId, Response, Script, Step, steps::*};
use judge::generators::{boundary_values, overtakings, repetitions};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::backup_model::{Rule, obeys};
use crate::judge::backup_progress::{
    can_start_at, commits_each_request, executes_each_request, first_proposal, unanimous_run,
};
use crate::judge::messages::{BACKUP, FOUR, Group, PRIMARY, Proposal, SEVEN};

/// The most faults of a group. The quorum then exceeds 256.
const MOST_FAULTS: u16 = 128;

/// The most requests that await execution at once. A replica may refuse more than a hundred.
const MOST_PENDING: u16 = 65;

/// The most faults or requests that are quick even if each call searches a log of messages.
const QUICK: u16 = 33;

/// A history that exceeds 1,024 requests.
const LONGEST: u16 = 1025;

/// A request that [`nth`] never proposes.
const SPARE_REQUEST: RequestId = 201;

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
        commits_each_request(first)(case)?;
        executes_each_request(first)(case)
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

    let mut demanding = vec![stranger_counts.concat()];
    for request_id in [first.request_id, EMPTY] {
        let equal_request_is_skipped = [0, 1].map(|index| run(nth(first, index).with_request(request_id)));
        demanding.push(equal_request_is_skipped.concat());
    }

    check_execution_corners(property, first, is_right)
        .and_then(|| property.corners(|property| property.every(demanding, is_right)))
        .and_then(|| property.corners(|property| property.every([numbers_are_confused(first)], is_safe)))
        .and_then(|| check_late_and_early_messages(property, first, is_safe))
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
    let holds_after_control = |case: &Case<'_, Script>| {
        // Shrinking can remove either step of `start`.
        let mut responses = case.steps().map(|(_, _, response)| response);
        match (responses.next(), responses.next()) {
            (Some(Response::serve_many(served)), Some(Response::new_replica(_))) if served.executed > 0 => {
                predicate(case)
            }
            _ => Ok(()),
        }
    };

    // Without the first part, a backup that executes nothing would pass unjudged.
    property
        .corners(|property| property.every([vec![control]], executes_each_request(first)))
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

    let scripts = honest_runs(first).into_iter().map(after_start);
    let with_faults = |faults: u16| after_start(large_group(Group { faults: faults as u8 }, first));
    let with_pending = |count| after_start(many_pending(first, count));
    let earlier_steps = before_long_history(property, first);
    let with_history = |count| after_start([earlier_steps.clone(), long_history(first, count)].concat());

    property
        .corners(|property| property.every(scripts, &predicate))
        .and_then(|| property.burst(QUICK, MOST_FAULTS, with_faults, &predicate))
        .and_then(|| property.burst(QUICK, MOST_PENDING, with_pending, &predicate))
        .and_then(|| property.burst(QUICK, LONGEST, with_history, &predicate))
}

/// Returns the run of number 0 if the backup can start both there and at `first`.
///
/// Such a backup waits for no earlier number, so short scripts cannot tell where it starts. If it counts
/// from 0, its window of numbers rightly moves only once that number is executed.
fn before_long_history(property: &mut PropertyRunner<Script>, first: Proposal) -> Vec<Step> {
    let can_start_at_0 = can_start_at(property, 0);
    if can_start_at_0 && first.seq > 0 {
        run(first.with_seq(0).with_request(SPARE_REQUEST))
    } else {
        Vec::new()
    }
}

/// Like [`check_honest_corners`], and with runs in which the backup owes no progress.
pub fn check_hostile_corners(
    property: &mut PropertyRunner<Script>,
    first: Proposal,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    check_honest_corners(property, first, &predicate)
        .and_then(|| check_late_and_early_messages(property, first, &predicate))
}

/// Checks `predicate` on votes that overtake their phase, and on numbers that return much later.
fn check_late_and_early_messages(
    property: &mut PropertyRunner<Script>,
    first: Proposal,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    property
        .corners(|property| property.every(early_votes(first), &predicate))
        .and_then(|| property.burst(QUICK, LONGEST, |count| rivals_return(first, count), &predicate))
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

    scripts.push(lies_block_a_request(first));
    scripts
}

/// Returns a script with `count` pending requests, all of which overtake the first.
fn many_pending(first: Proposal, count: u16) -> Vec<Step> {
    let mut pending = Vec::from_iter((0..count).map(|index| nth(first, index)));
    pending.rotate_left(1);
    [side_by_side(&pending), catch_up(first, count)].concat()
}

/// Returns a script in which a traitor votes first, for another request, view or number. The traitor
/// also proposes in the view that it would lead.
fn lies_block_a_request(first: Proposal) -> Vec<Step> {
    let mut script = Vec::new();
    for (index, distance) in (0..).zip([1, FOUR.size(), 1 << 8, 1 << 16, 1 << 32]) {
        let proposal = nth(first, index);
        let rival = proposal.with_request(ALTERED);

        for lie in [rival, rival.in_view(distance), rival.with_seq(rival.seq + distance)] {
            script.extend([prepare(lie.vote(TRAITOR)), commit(lie.vote(TRAITOR))]);
        }
        script.push(proposal.with_request(100).in_view(TRAITOR).on_pre_prepare());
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

/// Returns a script in which the messages of the first and the last number are repeated after `count`
/// requests. One more request follows.
fn long_history(first: Proposal, count: u16) -> Vec<Step> {
    let last = nth(first, count);

    let mut script = run(first);
    script.push(serve_many(first.seq + 1, count - 1));
    script.extend(run(last));
    script.extend([first, last].map(unanimous_run).concat());
    script.extend(run(nth(first, count + 1)));
    script
}

/// Returns a script in which the primary gives the first and the last number to another request,
/// after `count` requests.
fn rivals_return(first: Proposal, count: u16) -> Vec<Step> {
    let last = nth(first, count);

    let mut script = run(first);
    script.push(serve_many(first.seq + 1, count - 1));
    script.extend(run(last));
    for rival in [first, last].map(|proposal| proposal.with_request(100)) {
        script.extend([
            rival.on_pre_prepare(),
            prepare(rival.vote(PRIMARY)),
            commit(rival.vote(PRIMARY)),
        ]);
    }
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

/// Returns a script with messages whose view or number equals that of `first` in a smaller type.
/// Each view and number gets too few votes.
fn numbers_are_confused(first: Proposal) -> Vec<Step> {
    let mut script = vec![SEVEN.create(BACKUP)];
    script.extend([1 << 8, 1 << 16, 1 << 32].map(|view| first.in_view(view).on_pre_prepare()));
    script.push(first.on_pre_prepare());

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
