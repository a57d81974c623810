//! Fixed scripts for the three phases in view 0.

use ex24_protocol::{ALTERED, EMPTY, LONG, Message, RequestId, Step, steps::*};

use super::{SUBJECT, finish, on_subject, proposed, until_prepared};
use crate::judge::PAST_U32;
use crate::judge::messages::{FIRST, FOUR, Group, PRIMARY, Proposal, SEVEN};

/// How far ahead of the executed requests a replica must accept a sequence number.
const WINDOW: RequestId = 100;

/// A group with more replicas than a `u64` has bits.
const SEVENTY: Group = Group { faults: 23 };

/// Returns the scripts for view 0.
pub fn scripts() -> Vec<Vec<Step>> {
    let mut numbering_stops_early = vec![FOUR.create(PRIMARY)];
    numbering_stops_early.extend((1..WINDOW).map(submit));

    let early_votes_are_dropped = on_subject(&[&[submit(5)], &finish(FIRST), &[proposed(FIRST), executed()]]);
    let early_commits_are_dropped = on_subject(&[
        &[proposed(FIRST)],
        &[0, 1, 3].map(|voter| FIRST.commit_from(voter)),
        &[executed(), FIRST.prepare_from(3), executed()],
    ]);
    let commit_or_own_vote_counts_twice = on_subject(&[&[
        proposed(FIRST),
        FIRST.prepare_from(SUBJECT),
        FIRST.commit_from(0),
        FIRST.prepare_from(1),
        FIRST.commit_from(SUBJECT),
        executed(),
    ]]);

    let mut scripts = vec![
        primary_counts_its_echo(),
        numbering_stops_early,
        early_votes_are_dropped,
        early_commits_are_dropped,
        rival_replaces_the_proposal(),
        commit_or_own_vote_counts_twice,
    ];
    scripts.extend(forged_proposal_is_stored());
    scripts.extend(invalid_vote_counts());
    scripts.extend([SEVEN, SEVENTY].map(repeated_vote_counts));
    scripts
}

/// Returns a script in which the primary's own messages come back to the primary.
fn primary_counts_its_echo() -> Vec<Step> {
    vec![
        FOUR.create(PRIMARY),
        submit(1),
        submit(LONG),
        proposed(FIRST),
        FIRST.prepare_from(1),
        FIRST.prepare_from(2),
        FIRST.commit_from(PRIMARY),
        FIRST.commit_from(1),
        executed(),
        FIRST.commit_from(2),
        executed(),
        submit(EMPTY),
        submit(3),
    ]
}

/// Returns a script with conflicting proposals before and after execution.
fn rival_replaces_the_proposal() -> Vec<Step> {
    let empty = FIRST.with_request(EMPTY);
    let long = Proposal::numbered(2).with_request(LONG);

    on_subject(&[
        &[proposed(long), proposed(long.with_request(LONG + 1))],
        &[proposed(empty), proposed(FIRST)],
        &finish(long),
        &finish(empty),
        &[
            proposed(long.with_request(3)),
            long.prepare_from(1),
            long.commit_from(1),
            executed(),
        ],
    ])
}

/// Returns scripts in which an invalid `PrePrepare` comes before the valid one.
fn forged_proposal_is_stored() -> Vec<Vec<Step>> {
    let rival = FIRST.with_request(2);
    let forgeries = [
        receive(1, rival.pre_prepare()),
        receive(FOUR.size(), rival.pre_prepare()),
        receive(PRIMARY, FIRST.pre_prepare_with_digest_of(ALTERED)),
        receive(PRIMARY, FIRST.with_request(EMPTY).pre_prepare_with_digest_of(1)),
        receive(PRIMARY, FIRST.with_request(LONG).pre_prepare_with_digest_of(LONG + 1)),
        receive(PRIMARY, rival.in_view(PAST_U32).pre_prepare()),
    ];

    let mut scripts = Vec::new();
    for forgery in forgeries {
        scripts.push(on_subject(&[&[forgery, proposed(FIRST)], &finish(FIRST)]));
    }
    scripts
}

/// Returns scripts in which an invalid `Prepare` and `Commit` come before or after the proposal.
fn invalid_vote_counts() -> Vec<Vec<Step>> {
    let mut senders_and_votes = vec![
        (1, FIRST.with_request(ALTERED).vote(1)),
        (1, FIRST.with_seq(2).vote(1)),
        (1, FIRST.with_seq(PAST_U32 + 1).vote(1)),
        (1, FIRST.in_view(4).vote(1)),
        (1, FIRST.vote(3)),
        (PRIMARY, FIRST.vote(3)),
        (PRIMARY, FIRST.vote(PRIMARY)),
    ];
    // The last two IDs become replica 1 in 8 and 32 bits.
    for non_member in [FOUR.size(), 257, PAST_U32 + 1] {
        senders_and_votes.push((non_member, FIRST.vote(non_member)));
    }

    let mut scripts = Vec::new();
    for (sender, vote) in senders_and_votes {
        let invalid = [
            receive(sender, Message::Prepare(vote)),
            receive(sender, Message::Commit(vote)),
        ];
        scripts.push(on_subject(&[&[proposed(FIRST)], &invalid, &finish(FIRST)]));
        scripts.push(on_subject(&[&invalid, &[proposed(FIRST)], &finish(FIRST)]));
    }
    scripts
}

/// Returns a script in which the `2f` highest replicas of `group` cast each vote twice.
fn repeated_vote_counts(group: Group) -> Vec<Step> {
    let mut voters = group.members();
    voters.reverse();
    voters.truncate(group.quorum() - 1);

    let mut script = vec![group.create(SUBJECT), proposed(FIRST)];
    for &voter in &voters {
        script.extend([FIRST.prepare_from(voter), FIRST.prepare_from(voter)]);
    }
    for &voter in &voters {
        script.extend([FIRST.commit_from(voter), FIRST.commit_from(voter), executed()]);
    }
    script
}

/// Returns a script whose last proposal is a whole window ahead of the executed requests.
pub fn window_does_not_slide() -> Vec<Step> {
    const EXECUTED: RequestId = 30;

    let mut script = vec![FOUR.create(SUBJECT)];
    for proposal in (1..=EXECUTED).map(Proposal::numbered) {
        script.extend(until_prepared(proposal));
        script.extend([proposal.commit_from(0), proposal.commit_from(3)]);
    }
    script.extend([executed(), proposed(Proposal::numbered(EXECUTED + WINDOW))]);
    script
}

/// Returns a script in which a backup prepares a whole window, and then has to prove all of it.
pub fn dossier_omits_part_of_the_window() -> Vec<Step> {
    let mut script = vec![FOUR.create(SUBJECT)];
    for proposal in (1..=WINDOW).map(Proposal::numbered) {
        script.extend(until_prepared(proposal));
    }
    script.push(request_view_change());
    script
}
