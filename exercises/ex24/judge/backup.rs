//! Checks of one backup through `on_pre_prepare`, `on_prepare` and `on_commit`.

use ex24_protocol::{ALTERED, BackupResponse, Response, Script, Step, Vote, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::sample::select;
use proptest::{collection::vec, prelude::*};
use runner::Protocol;

use crate::judge::backup_model::{Rule, obeys_among_members};
use crate::judge::backup_progress::{
    commits_each_request, executes_each_proposal, executes_each_request, first_proposal, unanimous_run, until_prepared,
};
use crate::judge::corners::{check_execution_corners, check_honest_corners, check_hostile_corners};
use crate::judge::messages::{BACKUP, FOUR, Group, PRIMARY, Proposal, SEVEN, TEN};

/// R4: `on_pre_prepare` returns the backup's own `Prepare` for the same view, number and digest.
pub fn valid_pre_prepare_is_answered_with_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let verdict = property.require_progress(Verdict::Passed, prepares(first));
    verdict.and_then(|| {
        check_honest_runs(property, first, |case| {
            votes_for_each_proposal(case, BackupResponse::Prepare)
        })
    })
}

/// R5: `on_prepare` returns the backup's own `Commit` once `2f + 1` replicas have voted for the
/// request.
pub fn commit_is_sent_on_a_quorum_of_prepares(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let verdict = property.require_progress(Verdict::Passed, commits(first));
    verdict
        .and_then(|| {
            check_honest_runs(property, first, |case| {
                votes_for_each_proposal(case, BackupResponse::Commit)
            })
        })
        .and_then(|| check_honest_corners(property, first, commits_each_request(first)))
}

/// R6: `on_commit` returns `true` once for each request that `2f + 1` replicas prepare and commit.
pub fn on_commit_returns_true_once_at_the_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let verdict = property.require_progress(Verdict::Passed, executes(first));
    verdict
        .and_then(|| check_honest_runs(property, first, executes_each_proposal))
        .and_then(|| check_execution_corners(property, first, executes_each_request(first)))
}

/// R4: `on_pre_prepare` accepts only proposals of the backup's view, and one request per number.
pub fn backup_prepares_one_request_per_sequence_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let verdict = check_hostile_runs(property, first, Rule::Prepare);
    property.require_progress(verdict, prepares(first))
}

/// R5: `on_prepare` commits only with votes of `2f + 1` distinct members for the accepted view,
/// number and digest.
pub fn commit_needs_a_quorum_of_matching_prepares(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let verdict = check_hostile_runs(property, first, Rule::Commit);
    property.require_progress(verdict, commits(first))
}

/// R6: `on_commit` is `true` once per number, and only with matching commits of `2f + 1` distinct
/// members.
pub fn execution_needs_a_quorum_of_commits(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let verdict = check_hostile_runs(property, first, Rule::Execute);
    property.require_progress(verdict, executes(first))
}

/// R5: `on_prepare` returns `None` for the first vote in a group of ten.
pub fn single_prepare_is_not_a_quorum(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let script = [TEN.create(BACKUP), first.on_pre_prepare(), prepare(first.vote(2))];

    let verdict = property.every(shrink::never([script]), ignores_all_votes);
    property.require_progress(verdict, commits(first))
}

/// R6, R5: the votes of replicas outside the group complete no quorum.
pub fn votes_from_outside_the_group_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);

    let mut scripts = Vec::new();
    for group in [FOUR, SEVEN] {
        let strangers = Vec::from_iter(group.size()..2 * group.size());
        let start = [group.create(BACKUP), first.on_pre_prepare()];
        let all_prepares = first.on_prepares(&group.members());

        // These members include the primary and the backup, whose votes a design may count at once.
        let one_too_few = &group.members()[..group.quorum() - 1];
        for members in [&[], one_too_few] {
            let voters = [members, &strangers].concat();
            scripts.push([&start[..], &first.on_prepares(&voters)].concat());
            scripts.push([&start[..], &all_prepares, &first.on_commits(&voters)].concat());
        }
    }

    let verdict = property.every(shrink::never(scripts), strangers_complete_no_quorum);
    property.require_progress(verdict, executes(first))
}

/// R5: `on_prepare` returns `None` for a request without a `PrePrepare`, whoever votes.
pub fn nothing_is_prepared_without_a_pre_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let mut script = vec![SEVEN.create(BACKUP)];
    script.extend(first.on_prepares(&SEVEN.members_except(&[BACKUP])));

    let verdict = property.every([script], ignores_all_votes);
    property.require_progress(verdict, commits(first))
}

/// R6: `on_commit` returns `false` for a request without a `PrePrepare`.
pub fn nothing_is_executed_without_a_pre_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let first = first_proposal(property);
    let votes = first.on_commits(&FOUR.members_except(&[BACKUP]));

    let verdict = property.every([votes], ignores_all_votes);
    property.require_progress(verdict, executes(first))
}

fn prepares(proposal: Proposal) -> Progress<'static, Script> {
    let is_answer =
        |response: &Response| matches!(response, Response::pre_prepare(Some(BackupResponse::Prepare { .. })));
    Progress::new(
        &[proposal.on_pre_prepare()],
        "None (if you verify digests, use SHA-256 or export your own `digest`)",
        is_answer,
    )
}

fn commits(proposal: Proposal) -> Progress<'static, Script> {
    let is_answer = |response: &Response| matches!(response, Response::prepare(Some(BackupResponse::Commit { .. })));
    Progress::new(
        &until_prepared(proposal),
        "all replicas vote, and no Commit is sent",
        is_answer,
    )
}

fn executes(proposal: Proposal) -> Progress<'static, Script> {
    let is_true = |response: &Response| *response == Response::commit(true);
    Progress::new(
        &unanimous_run(proposal),
        "all replicas vote, and nothing is executed",
        is_true,
    )
}

/// Generates a group, and the ID of one of its backups.
fn backups() -> impl Strategy<Value = (Group, u64)> {
    select(&[FOUR, FOUR, SEVEN, TEN]).prop_flat_map(|group| (Just(group), 1..group.size()))
}

/// Checks `predicate` on runs with an honest primary. They are not shrunk, since every honest vote
/// is needed.
fn check_honest_runs(
    property: &mut PropertyRunner<Script>,
    first: Proposal,
    predicate: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let runs = backups().prop_flat_map(move |(group, id)| honest_runs(group, id, first));

    let mut scripts = property.sample(runs, 64);
    scripts.sort_by_key(Vec::len);
    property.every(shrink::never(scripts), predicate)
}

/// Generates successive requests for which exactly `2f + 1` replicas vote, among them the primary
/// and the backup `id` itself. The other replicas are silent, or vote for another digest.
fn honest_runs(group: Group, id: u64, first: Proposal) -> impl Strategy<Value = Vec<Step>> {
    let others = Just(group.members_except(&[PRIMARY, id])).prop_shuffle();

    (others, vec(any::<bool>(), 1..=3), any::<bool>()).prop_map(move |(others, lies, is_pipelined)| {
        let (traitors, loyal) = others.split_at(group.faults.into());
        let honest = [&[id, PRIMARY], loyal].concat();

        let mut script = vec![group.create(id)];
        for (index, has_lies) in (0_u8..).zip(lies) {
            let proposal = first.with_seq(first.seq + u64::from(index)).with_request(index + 1);
            let rival = proposal.with_request(ALTERED);
            let liars = if has_lies { traitors } else { &[] };

            script.push(proposal.on_pre_prepare());
            script.extend(rival.on_prepares(liars));
            script.extend(proposal.on_prepares(&honest));
            script.extend(rival.on_commits(liars));
            script.extend(proposal.on_commits(&honest));
        }

        // A primary need not wait for one request before it proposes the next request.
        if is_pipelined {
            script.sort_by_key(|step| matches!(step, Step::prepare { .. } | Step::commit { .. }));
        }
        script
    })
}

/// Enforces `rule` on runs with lost, repeated, reordered and false messages.
///
/// Only members vote. The three handlers cannot verify a sender, so a test of membership alone
/// protects no invariant.
fn check_hostile_runs(property: &mut PropertyRunner<Script>, first: Proposal, rule: Rule) -> Verdict {
    let scripts = backups().prop_flat_map(move |(group, id)| {
        let round = prop_oneof![3 => Just(first), 2 => near(first)]
            .prop_flat_map(move |proposal| hostile_rounds(group, id, proposal));
        vec(round, 1..=3).prop_map(move |rounds| [vec![group.create(id)], rounds.concat()].concat())
    });

    // The first number returns after a later number, with a rival request or with the same request.
    let next = first.with_seq(first.seq + 1).with_request(first.request_id + 1);
    let rival = vec![first.with_request(next.request_id).on_pre_prepare()];
    let older_number_is_forgotten =
        [rival, unanimous_run(first)].map(|late| [unanimous_run(first), unanimous_run(next), late].concat());

    // In a random run, more than `f` members may lie, which a backup may answer with a panic.
    property
        .corners(|property| property.cases(224).forall(scripts, obeys_among_members(rule)))
        .and_then(|| property.every(older_number_is_forgotten, obeys_among_members(rule)))
        .and_then(|| check_hostile_corners(property, first, obeys_among_members(rule)))
}

/// Generates proposals that differ from `proposal` in the request, the number or the view.
fn near(proposal: Proposal) -> impl Strategy<Value = Proposal> {
    let rival = proposal.with_request(proposal.request_id + 1);
    let next_seq = proposal.seq + 1;
    select(vec![
        rival,
        rival,
        rival.with_seq(next_seq),
        proposal.with_seq(next_seq),
        proposal.in_view(1),
        proposal.in_view(4),
    ])
}

/// Generates the three phases of `proposal`, with votes of random members. Some votes are for
/// something else, and some rounds are shuffled. Nobody can sign for the backup `id`, so no vote
/// has its name.
fn hostile_rounds(group: Group, id: u64, proposal: Proposal) -> impl Strategy<Value = Vec<Step>> {
    let votes = move || {
        let subject = prop_oneof![12 => Just(proposal), 4 => near(proposal), 1 => Just(proposal.with_request(ALTERED))];
        let voter = select(group.members_except(&[id]));
        let vote = (subject, voter).prop_map(|(subject, voter)| subject.vote(voter));
        vec(vote, 0..=2 * group.size() as usize)
    };
    let in_order = move || {
        (votes(), votes()).prop_map(move |(prepares, commits)| {
            let mut steps = vec![proposal.on_pre_prepare()];
            steps.extend(prepares.into_iter().map(prepare));
            steps.extend(commits.into_iter().map(commit));
            steps
        })
    };
    prop_oneof![2 => in_order(), 1 => in_order().prop_shuffle()]
}

/// The property that the backup sends a vote of this `kind` for each proposal.
fn votes_for_each_proposal(case: &Case<'_, Script>, kind: fn(Vote) -> BackupResponse) -> Result<(), Violation> {
    let mut own_id = BACKUP;
    let mut due = Vec::new();

    for (_, step, response) in case.steps() {
        match *step {
            Step::new_replica { id, .. } => own_id = id,
            Step::pre_prepare { view, seq, request_id } => {
                due.push(kind(Proposal { view, seq, request_id }.vote(own_id)))
            }
            _ => {}
        }

        if let Response::pre_prepare(Some(answer)) | Response::prepare(Some(answer)) = response {
            due.retain(|vote| vote != answer);
        }
    }

    let Some(&missing) = due.first() else {
        return Ok(());
    };

    let last_chance = case.steps().rfind(|(_, step, _)| asks_for(step, missing));
    let (at, _, response) = last_chance.expect("a vote is due only after its PrePrepare");
    Err(Violation::new(at, format!("Some({missing:?})"), Script::show(response)))
}

/// Returns whether `step` delivers one of the messages that lead to `answer`.
fn asks_for(step: &Step, answer: BackupResponse) -> bool {
    match (step, answer) {
        (Step::pre_prepare { seq, .. }, BackupResponse::Prepare(own) | BackupResponse::Commit(own)) => *seq == own.seq,
        (Step::prepare { vote }, BackupResponse::Commit(own)) => vote.seq == own.seq,
        _ => false,
    }
}

/// The property that no vote gets a `Commit` or executes a request.
fn ignores_all_votes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        match response {
            Response::prepare(Some(answer)) => return Err(Violation::new(at, "None", format!("Some({answer:?})"))),
            Response::commit(true) => return Err(Violation::wrong_value(at, false, true)),
            _ => {}
        }
    }
    Ok(())
}

/// The property that the first `Commit` and the first execution do not answer the vote of a replica
/// outside the group. Other checks judge the answers to members.
fn strangers_complete_no_quorum(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut group_size = FOUR.size();
    let mut has_committed = false;

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::new_replica { total, .. }, _) => group_size = u64::from(*total),
            (Step::prepare { vote }, Response::prepare(Some(answer))) if !has_committed => {
                let violation = Violation::new(at, "None", format!("Some({answer:?})"));
                ensure!(vote.from < group_size, violation);
                has_committed = true;
            }
            (Step::commit { vote }, Response::commit(true)) => {
                ensure!(vote.from < group_size, Violation::wrong_value(at, false, true));
                return Ok(());
            }
            _ => {}
        }
    }
    Ok(())
}
