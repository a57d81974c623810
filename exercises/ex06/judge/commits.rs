//! Checks of committed offsets.

use ex06_protocol::{Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::prelude::*;

use crate::judge::generators::{after, polling};
use crate::judge::model::{Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{empty_topic, fill, one_topic, subscribe, two_topics};
use crate::judge::{ALICE, ALICE_IN_B, CASES, GROUP, GROUP_B, PAST_U8, TOPIC, TOPIC_B};

/// Generates scripts in which Alice reads one partition, commits, acknowledges, leaves and joins.
/// The step `query` comes often in between.
fn histories_with_query(query: Step) -> impl Strategy<Value = Vec<Step>> {
    let steps = prop_oneof![
        3 => (1..4_usize).prop_map(|count| fill(TOPIC, count)),
        3 => polling(),
        2 => (0..4_u8).prop_map(|nth| commit(ALICE, nth)),
        2 => Just(acknowledge(ALICE)),
        1 => Just(leave(ALICE)),
        1 => Just(subscribe(ALICE, &[TOPIC])),
        3 => Just(query),
    ];
    after(empty_topic(), steps, 24)
}

/// R9: `get_committed_offsets` returns the group's last commit or acknowledgement in each
/// partition.
pub fn get_committed_offsets_returns_the_last_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = shrink::never([mistakes_across_topics(), mistakes_in_one_topic()].concat());

    let verdict = property
        .cases(CASES)
        .forall(histories_with_query(committed(GROUP)), obeys(&[Rule::Commit]));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
        .and_then(|| property.every(fixed, obeys(&[Rule::Commit])))
}

/// Returns scripts that commit in two topics, and end with a query of the committed offsets.
fn mistakes_across_topics() -> Vec<Vec<Step>> {
    let rebalance_erases_commits = two_topics(3, &[consume(ALICE, 6), rebalance(GROUP), committed(GROUP)]);
    let deletion_erases_the_wrong_commits = two_topics(3, &[consume(ALICE, 6), delete(TOPIC), committed(GROUP)]);
    let empty_group_keeps_commits_of_a_deleted_topic = two_topics(
        3,
        &[
            consume(ALICE, 6),
            leave(ALICE),
            delete(TOPIC_B),
            create(TOPIC_B, 1),
            committed(GROUP),
        ],
    );

    let commit_replaces_other_commits = two_topics(
        5,
        &[
            poll(ALICE, 10),
            commit_offsets(ALICE, vec![(TOPIC, 1), (TOPIC_B, 1)]),
            commit_offsets(ALICE, vec![(TOPIC_B, 4)]),
            committed(GROUP),
        ],
    );

    vec![
        rebalance_erases_commits,
        deletion_erases_the_wrong_commits,
        empty_group_keeps_commits_of_a_deleted_topic,
        commit_replaces_other_commits,
    ]
}

/// Returns scripts that commit in one topic, and end with a query of the committed offsets.
fn mistakes_in_one_topic() -> Vec<Vec<Step>> {
    const KEY_COUNT: u8 = 24;

    let groups_share_commits = one_topic(
        3,
        &[
            subscribe(ALICE_IN_B, &[TOPIC]),
            consume(ALICE_IN_B, 3),
            committed(GROUP),
        ],
    );
    let unknown_group_has_commits = one_topic(3, &[consume(ALICE, 3), committed(GROUP_B)]);
    let offset_is_truncated = one_topic(PAST_U8.into(), &[consume(ALICE, PAST_U8.into()), committed(GROUP)]);

    let partitions_share_a_commit = vec![
        create(TOPIC, 3),
        subscribe(ALICE, &[TOPIC]),
        publish_batch(TOPIC, (0..KEY_COUNT).map(Some).collect()),
        consume(ALICE, KEY_COUNT.into()),
        committed(GROUP),
    ];

    vec![
        groups_share_commits,
        unknown_group_has_commits,
        offset_is_truncated,
        partitions_share_a_commit,
    ]
}

/// R9: a consumer that joins starts at the group's committed offset.
pub fn joining_consumer_starts_at_the_committed_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let hold_one_and_rejoin = [poll(ALICE, 1), leave(ALICE), subscribe(ALICE, &[TOPIC]), poll(ALICE, 1)];
    let starts_at_the_read_position = one_topic(3, &hold_one_and_rejoin);

    let mut acknowledgement_commits_the_wrong_offset = one_topic(3, &[poll(ALICE, 1), acknowledge(ALICE)]);
    acknowledgement_commits_the_wrong_offset.extend(hold_one_and_rejoin);

    let fixed = shrink::if_short([starts_at_the_read_position, acknowledgement_commits_the_wrong_offset]);
    let verdict = property
        .cases(CASES)
        .forall(histories_with_query(poll(ALICE, 1)), obeys(&[Rule::Resume]))
        .and_then(|| property.every(fixed, obeys(&[Rule::Resume])));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
