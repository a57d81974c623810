//! Checks of one backup in the first two phases, through `on_pre_prepare` and `on_prepare`.
//!
//! The backup's own vote and the primary's count without a `Prepare` being delivered.

use ex24_protocol::{BackupResponse, RequestId, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

use crate::judge::messages::{BACKUP, FIRST, FOUR, Group, PRIMARY, Proposal, SEVEN, TEN, backup_with_prepares};
use crate::judge::model::{Rule, follow, obeys};
use crate::judge::progress;
use crate::judge::refusals::tolerating_invalid_messages;

/// R4: a backup answers a valid `PrePrepare` with a `Prepare` for the same view, sequence number
/// and digest.
pub fn valid_pre_prepare_is_answered_with_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let numbers = subsequence(vec![1, 2, 3, 4], 1..4);
    let scripts = (select(&[FOUR, SEVEN]), numbers).prop_map(|(group, numbers)| {
        let mut script = vec![backup(group.faults)];
        for number in numbers {
            script.push(Proposal::numbered(number).on_pre_prepare());
        }
        script
    });

    property.cases(32).forall(scripts, answers_new_proposals)
}

/// The property that the first valid `PrePrepare` of each sequence number gets its `Prepare`.
fn answers_new_proposals(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut used_numbers = Vec::new();
    for (at, step, response) in case.steps() {
        let Step::pre_prepare {
            view: 0,
            seq,
            request_id,
            digest,
        } = *step
        else {
            continue;
        };
        let Response::pre_prepare(answer) = response else {
            continue;
        };

        // Only shrinking produces an invalid or repeated proposal.
        let is_valid = seq > 0 && digest == request_id;
        if !is_valid || used_numbers.contains(&seq) {
            continue;
        }
        used_numbers.push(seq);

        let vote = Proposal {
            view: 0,
            seq,
            request_id,
        }
        .vote(BACKUP);
        let expected = Some(BackupResponse::Prepare(vote));
        ensure!(*answer == expected, Violation::wrong_value(at, expected, answer));
    }
    Ok(())
}

/// Generates proposals of view 0 for two sequence numbers and three requests.
fn proposals() -> impl Strategy<Value = Proposal> {
    (1..=2_u64, 1..=3_u8).prop_map(|(seq, request_id)| Proposal {
        view: 0,
        seq,
        request_id,
    })
}

/// R4: a backup prepares only one request per sequence number and view.
pub fn backup_prepares_one_request_per_sequence_number(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(proposals().prop_map(Proposal::on_pre_prepare), 2..8);

    let verdict = property.cases(64).forall(scripts, obeys(&[Rule::OneRequest]));
    property.require_progress(verdict, progress::backup_prepares())
}

/// R4: a `PrePrepare` whose digest does not match its request is not answered.
pub fn pre_prepare_with_a_wrong_digest_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let with_any_digest = (proposals(), 1..=2_u8)
        .prop_map(|(proposal, digest)| pre_prepare(proposal.view, proposal.seq, proposal.request_id, digest));

    let verdict = property
        .cases(64)
        .forall(vec(with_any_digest, 1..6), ignores_wrong_digests);
    property.require_progress(verdict, progress::backup_prepares())
}

fn ignores_wrong_digests(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::pre_prepare { request_id, digest, .. }, Response::pre_prepare(Some(answer))) = (step, response) {
            let expected = "None, because the digest is not that of the request";
            ensure!(
                digest == request_id,
                Violation::new(at, expected, format!("{answer:?}"))
            );
        }
    }
    Ok(())
}

/// R4, R5: messages of other views are not answered and do not count as votes.
pub fn messages_of_other_views_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    // View 4 has the same primary as view 0.
    const VIEWS: &[u64] = &[0, 1, 4];
    const RULES: &[Rule] = &[Rule::CurrentView, Rule::PrepareNeedsProposal, Rule::CommitNeedsQuorum];

    let proposal = select(VIEWS).prop_map(|view| FIRST.in_view(view).on_pre_prepare());
    let vote = (select(VIEWS), 2..=3_u64).prop_map(|(view, voter)| prepare(FIRST.in_view(view).vote(voter)));
    let scripts = (proposal, vec(vote, 1..6)).prop_map(|(proposal, votes)| [vec![proposal], votes].concat());

    let verdict = property.cases(128).forall(scripts, obeys(RULES));
    property.require_progress(verdict, progress::backup_prepares())
}

/// Generates a backup of a group of four or seven, which receives [`FIRST`] and then some `votes`.
fn prepare_phases<Votes>(votes: fn(Group) -> Votes) -> impl Strategy<Value = Vec<Step>>
where
    Votes: Strategy<Value = Step>,
{
    let group_and_votes = select(&[FOUR, SEVEN]).prop_flat_map(move |group| (Just(group), vec(votes(group), 1..12)));
    group_and_votes.prop_map(|(group, votes)| [backup_with_prepares(group, &[]), votes].concat())
}

/// R5: a `Commit` needs the votes of `2f + 1` distinct replicas.
pub fn duplicate_prepares_count_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prepare_phases(|group| {
        let one_too_few = 0..group.quorum() as u64 - 1;
        prop_oneof![one_too_few, Just(PRIMARY)].prop_map(|voter| prepare(FIRST.vote(voter)))
    });

    let verdict = property.cases(128).forall(scripts, obeys(&[Rule::CommitNeedsQuorum]));
    property.require_progress(verdict, progress::backup_commits())
}

/// R5: votes for another digest do not count.
pub fn prepares_for_another_digest_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    const REQUESTS: &[RequestId] = &[1, 2, 3];

    let scripts = prepare_phases(|group| {
        let voters = select(group.members_except(&[PRIMARY, BACKUP]));
        (select(REQUESTS), voters).prop_map(|(request_id, voter)| prepare(FIRST.with_request(request_id).vote(voter)))
    });

    let verdict = property.cases(128).forall(scripts, obeys(&[Rule::CommitNeedsQuorum]));
    property.require_progress(verdict, progress::backup_commits())
}

/// R5: votes from outside the group do not count.
pub fn prepares_from_non_members_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prepare_phases(|group| {
        let non_members = group.size()..group.size() + 9;
        non_members.prop_map(|voter| prepare(FIRST.vote(voter)))
    });

    let verdict = tolerating_invalid_messages(property, |property| {
        property.cases(64).forall(scripts, obeys(&[Rule::CommitNeedsQuorum]))
    });
    property.require_progress(verdict, progress::backup_commits())
}

/// R5: a request is not prepared without its `PrePrepare`.
pub fn nothing_is_prepared_without_a_pre_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let for_another_number = vec(Just(FIRST.with_seq(3).on_pre_prepare()), 0..=1);
    let vote = (1..=2_u64, select(FOUR.members())).prop_map(|(seq, voter)| prepare(FIRST.with_seq(seq).vote(voter)));
    let scripts = (for_another_number, vec(vote, 1..10)).prop_map(|(proposal, votes)| [proposal, votes].concat());

    let verdict = property.cases(64).forall(scripts, obeys(&[Rule::CommitNeedsProposal]));
    property.require_progress(verdict, progress::backup_commits())
}

/// R5: a backup sends its `Commit` as soon as `2f + 1` replicas have voted, counting itself and the
/// primary.
pub fn commit_is_sent_on_a_quorum_of_prepares(property: &mut PropertyRunner<Script>) -> Verdict {
    let group_and_voters = select(&[FOUR, SEVEN, TEN]).prop_flat_map(|group| {
        let others = group.members_except(&[PRIMARY, BACKUP]);
        let enough = group.quorum() - 2..=others.len();
        (Just(group), subsequence(others, enough).prop_shuffle())
    });
    let scripts = group_and_voters.prop_map(|(group, voters)| backup_with_prepares(group, &voters));

    property.cases(64).forall(scripts, commits_when_prepared)
}

/// The property that the vote that prepares a request gets the `Commit` for that request, and that
/// no vote gets another message.
fn commits_when_prepared(case: &Case<'_, Script>) -> Result<(), Violation> {
    follow(case, |model, step, response| {
        let (Step::prepare { vote }, Response::prepare(answer)) = (step, response) else {
            return Ok(());
        };
        let proposal = Proposal::of(vote);
        let commit = Some(BackupResponse::Commit(proposal.vote(BACKUP)));

        let is_due = model.is_prepared(proposal) && !model.has_sent_commit(proposal);
        if is_due || answer.is_some() {
            ensure!(*answer == commit, Violation::wrong_value(model.at, commit, answer));
        }
        Ok(())
    })
}

/// R5: a replica sends one `Commit` per sequence number and view.
pub fn a_commit_is_sent_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let voter = prop_oneof![4 => 2..=3_u64, 1 => PRIMARY..=BACKUP];
    let scripts = vec(voter, 3..12).prop_map(|voters| backup_with_prepares(FOUR, &voters));

    let verdict = property.cases(64).forall(scripts, repeats_no_commit);
    property.require_progress(verdict, progress::backup_commits())
}

fn repeats_no_commit(case: &Case<'_, Script>) -> Result<(), Violation> {
    follow(case, |model, _, response| {
        if let Response::prepare(Some(BackupResponse::Commit(vote))) = response {
            let proposal = Proposal::of(vote);
            let is_repeated = model.has_sent_prepare(proposal) && model.has_sent_commit(proposal);
            ensure!(!is_repeated, Violation::new(model.at, "None", "the same Commit again"));
        }
        Ok(())
    })
}

/// R12: after `request_view_change`, a replica sends no `Prepare` or `Commit` for the old view.
pub fn replica_stops_voting_after_requesting_a_view_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let voters = vec(select(FOUR.members_except(&[BACKUP])), 1..6);
    let scripts = (any::<bool>(), voters).prop_map(|(knows_the_proposal, voters)| {
        let mut script = vec![backup(FOUR.faults)];
        if knows_the_proposal {
            script.push(FIRST.on_pre_prepare());
        }
        script.extend([leave(), FIRST.on_pre_prepare()]);
        script.extend(FIRST.on_prepares(&voters));
        script
    });

    let verdict = property.cases(48).forall(scripts, is_silent_after_leaving);
    property.require_progress(verdict, progress::backup_prepares())
}

fn is_silent_after_leaving(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut has_left = false;
    for (at, step, response) in case.steps() {
        has_left |= matches!(step, Step::leave {});
        let votes = matches!(response, Response::pre_prepare(Some(_)) | Response::prepare(Some(_)));
        ensure!(!(has_left && votes), Violation::new(at, "None", "a vote in view 0"));
    }
    Ok(())
}
