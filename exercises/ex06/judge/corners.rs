//! The ordinary checks of unusual sizes, settings, names and repeated faults. They also look for stalls
//! in the suites, whose harm the critical checks judge.

use ex06_protocol::{Client, Script, Semantics, Slot, Step, steps::*};
use judge::generators::{Alphabet, boundary_values, repetitions};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};

use crate::judge::bursts::{check_publishing_burst, check_returned_backlogs};
use crate::judge::contents::{accepts_and_delivers_the_contents, check_similar_headers, check_unusual_contents};
use crate::judge::demand::Demand;
use crate::judge::model::{IN_ORDER, Rule, SEEKING, obeys};
use crate::judge::names::{
    check_commits_with_names, check_ids_with_exactly_once, check_names, check_topics_with_names,
};
use crate::judge::progress::require_delivery;
use crate::judge::publishing::check_long_keys;
use crate::judge::rebalancing::{has_no_idle_member, is_balanced, member};
use crate::judge::retention::{count_misses_messages, counts_all};
use crate::judge::scenarios::{
    configured, create_with_retention, create_with_size_limit, empty_topic, fill, published, repeated, subscribe,
    two_topics,
};
use crate::judge::shared_corners::{
    MOST_MEMBERS, MOST_PARTITIONS, PAST_U16, check_corners, long_durations_ms, membership_corners, publish_keys,
    reading_corners, retention_corners, timeout_corners,
};
use crate::judge::sizes::creates_topic;
use crate::judge::statistics::matches_reference_except_receipts;
use crate::judge::suites::{membership_suite, reading_suite, retention_suite, timeout_suite};
use crate::judge::timing::{FIRST_RETENTION_MS, FIRST_TIMEOUT_MS, check_in_time, outlast, timed};
use crate::judge::{
    ALICE, ALICE_IN_B, BOB, BRIEF_MS, Case, DEFAULT_ACK_TIMEOUT_MS, DEFAULT_MAX_UNACKED, DEFAULT_RETENTION_MS, GROUP,
    MANY, PARTITION, SEVERAL, TOPIC, TOPIC_B,
};

/// The default of `max_message_size`, in bytes.
const DEFAULT_MAX_SIZE: usize = 1 << 20;
/// A setting that becomes 1 in 32 bits.
const PAST_U32: usize = (1 << 32) + 1;

/// The invariants, in scripts whose messages the broker must accept, deliver and not duplicate.
const STORED_SAFELY: &[Rule] = &[
    Rule::Storage,
    Rule::Delivery,
    Rule::Drain,
    Rule::NoDuplicate,
    Rule::Key,
    Rule::OffsetOrder,
];

/// R4, R2: publishing and reading work with any contents, batch size and `max_messages`, and with
/// many messages and partitions.
pub fn reading_handles_unusual_contents_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_right = obeys(&[
        Rule::Storage,
        Rule::Acceptance,
        Rule::Receipt,
        Rule::Numbering,
        Rule::Key,
        Rule::Delivery,
        Rule::Drain,
        Rule::NoDuplicate,
        Rule::BatchSize,
        Rule::Progress,
    ]);
    let offsets_restart = |count| vec![create(TOPIC, 1), fill(TOPIC, count), publish(TOPIC, None)];

    // A broker may refuse these calls.
    let nothing_is_asked = published(2, &[fill(TOPIC, 0), poll(ALICE, 0), drain(GROUP)]);

    reading_corners(property, Demand::Progress, &is_right)
        .and_then(|| {
            check_corners(
                property,
                &[nothing_is_asked],
                &obeys(&[Rule::BatchSize, Rule::Delivery, Rule::Drain]),
            )
        })
        .and_then(|| property.sizes(MANY, offsets_restart, &is_right))
        .and_then(|| check_publishing_burst(property, Demand::Progress))
        .and_then(|| check_long_keys(property))
        .and_then(|| check_unusual_contents(property, Alphabet::Any, accepts_and_delivers_the_contents))
        .and_then(|| check_similar_headers(property))
        .and_then(|| reading_suite().check_progress(property))
}

/// R5, R6: groups work with any names, with many members, groups, topics and partitions, and after
/// repeated joins and departures.
pub fn groups_handle_unusual_names_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    // `owners` acknowledges nothing.
    let roomy = |script| configured(limit_unacked(PAST_U16), script);
    let last_members_stay_idle = |count: Slot| {
        let mut script = vec![create(TOPIC, 2 * count)];
        script.extend((0..count).map(|consumer| subscribe(member(consumer), &[TOPIC])));
        script.push(owners(GROUP, TOPIC));
        roomy(script)
    };
    let last_partitions_stay_unused = |partitions| {
        roomy(vec![
            create(TOPIC, partitions),
            subscribe(ALICE, &[TOPIC]),
            subscribe(BOB, &[TOPIC]),
            owners(GROUP, TOPIC),
        ])
    };
    let is_shared_by_all = |case: &Case<'_>| is_balanced(case).and_then(|()| has_no_idle_member(case));

    membership_corners(property, Demand::Progress, &obeys(STORED_SAFELY))
        .and_then(|| check_corners(property, &repeated_calls(), &obeys(STORED_SAFELY)))
        .and_then(|| check_names(property))
        .and_then(|| property.sizes(MOST_MEMBERS, last_members_stay_idle, is_shared_by_all))
        .and_then(|| property.sizes(MOST_PARTITIONS, last_partitions_stay_unused, is_shared_by_all))
        .and_then(|| membership_suite().check_progress(property))
}

/// Returns scripts in which a member names a topic twice, joins twice or leaves twice.
fn repeated_calls() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for (staying, leaving) in [(ALICE, BOB), (BOB, ALICE)] {
        let mut script = vec![
            create(TOPIC, 4),
            subscribe(staying, &[TOPIC, TOPIC]),
            subscribe(leaving, &[TOPIC]),
        ];
        script.extend(publish_keys(12));
        script.extend([
            consume(staying, 2),
            poll(leaving, 2),
            join_again(leaving),
            join_again(staying),
        ]);
        script.extend([rebalance(GROUP), poll(leaving, 1), leave(leaving), drain(GROUP)]);

        let may_repeat = |step: &Step| matches!(step, Step::join_again { .. } | Step::leave { .. });
        for mut variant in repetitions(&script, may_repeat) {
            variant.extend(publish_keys(12));
            variant.push(drain(GROUP));
            scripts.push(variant);
        }
    }
    scripts
}

/// R8, R7: the delivery guarantees hold with any timeout and message ID, with many held messages,
/// and after repeated timeouts and rejections.
pub fn redelivery_handles_unusual_timeouts_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let redelivers = obeys(&[
        Rule::Storage,
        Rule::Delivery,
        Rule::Drain,
        Rule::NoDuplicate,
        Rule::Rejection,
    ]);
    let long_redelivery_is_shuffled = |timeout_ms| {
        let poll_all = timed(timeout_ms, &[poll(ALICE, SEVERAL)]);
        let calls = [&poll_all[..], &[outlast(timeout_ms)], &poll_all].concat();
        configured(ack_timeout(timeout_ms), published(SEVERAL, &calls))
    };

    let rejections_run_out = |count| {
        let round = [publish(TOPIC, None), poll(ALICE, 1), nack(ALICE), consume(ALICE, 1)];
        [empty_topic(), repeated(&round, count), vec![drain(GROUP)]].concat()
    };

    let verdict = timeout_corners(property, Demand::Progress, &redelivers)
        .and_then(|| check_corners(property, &long_timeouts(), &redelivers))
        .and_then(|| {
            property.corners(|property| {
                check_in_time(
                    property,
                    FIRST_TIMEOUT_MS,
                    &long_redelivery_is_shuffled,
                    &obeys(IN_ORDER),
                )
            })
        })
        .and_then(|| property.sizes(usize::from(MOST_MEMBERS), rejections_run_out, &redelivers))
        .and_then(|| check_returned_backlogs(property))
        .and_then(|| check_ids_with_exactly_once(property))
        .and_then(|| check_corners(property, &long_streams(), &redelivers))
        .and_then(|| timeout_suite().check_progress(property));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// Returns scripts in which a group with `AtMostOnce` or `ExactlyOnce` gets many messages.
fn long_streams() -> [Vec<Step>; 2] {
    [Semantics::AtMostOnce, Semantics::ExactlyOnce].map(|semantics| {
        let mut script = vec![create(TOPIC, 4), join(ALICE, vec![TOPIC], semantics)];
        script.extend(publish_keys(SEVERAL));
        script.extend([
            consume(ALICE, SEVERAL),
            rejoin(ALICE),
            publish(TOPIC, None),
            drain(GROUP),
        ]);
        script
    })
}

/// Returns scripts in which a message must stay with its holder, because the timeout is long.
fn long_timeouts() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for timeout_ms in long_durations_ms(DEFAULT_ACK_TIMEOUT_MS) {
        let long_timeout_is_cut = published(1, &[poll(ALICE, 1), wait(), drain(GROUP)]);
        scripts.push(configured(ack_timeout(timeout_ms), long_timeout_is_cut));
    }
    scripts
}

/// R11, R9: seeks and commits work with large offsets and partition numbers, and with any topic
/// name.
pub fn offsets_handle_large_values_and_unusual_names(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut number_is_cut = published(3, &[]);
    for value in boundary_values(1..=u32::MAX) {
        number_is_cut.extend([
            seek_beyond(ALICE, TOPIC, PARTITION, value - 1),
            seek_to_end(ALICE, TOPIC, value),
        ]);
    }
    number_is_cut.push(poll(ALICE, 1));

    let far_seek_misses = |count| {
        let calls = [
            seek_back(ALICE, TOPIC, PARTITION, 0),
            consume(ALICE, 1),
            seek_to_beginning(ALICE, TOPIC, PARTITION),
            poll(ALICE, 1),
            seek_to_end(ALICE, TOPIC, PARTITION),
            publish(TOPIC, None),
            poll(ALICE, 1),
        ];
        published(count, &calls)
    };
    let large_commit_is_cut = |count| {
        let calls = [
            consume(ALICE, count),
            poll(ALICE, 2),
            commit(ALICE, 1),
            leave(ALICE),
            cleanup_at_once(),
            subscribe(ALICE, &[TOPIC]),
            committed(GROUP),
            drain(GROUP),
        ];
        published(count + 3, &calls)
    };

    let verdict = check_corners(property, &[number_is_cut], &obeys(SEEKING))
        .and_then(|| property.sizes(MANY, far_seek_misses, obeys(SEEKING)))
        .and_then(|| {
            property.sizes(
                SEVERAL,
                large_commit_is_cut,
                obeys(&[Rule::Commit, Rule::Delivery, Rule::Drain]),
            )
        })
        .and_then(|| check_commits_with_names(property));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R10: `max_unacked_messages` holds at any value, over all topics that exist.
pub fn flow_control_handles_any_limit(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_limited = obeys(&[Rule::Limit, Rule::Storage, Rule::Acceptance]);
    let reach_limit = |limit: usize| {
        published(
            limit + 2,
            &[
                poll(ALICE, limit - 1),
                poll(ALICE, 1),
                poll(ALICE, 2),
                acknowledge(ALICE),
                poll(ALICE, 1),
            ],
        )
    };

    let limit_applies_per_topic = two_topics(3, &[poll(ALICE, 3), poll(ALICE, 3)]);
    let deleted_messages_still_count = two_topics(
        0,
        &[
            publish(TOPIC_B, None),
            poll(ALICE, 1),
            delete(TOPIC_B),
            publish(TOPIC, None),
            poll(ALICE, 1),
        ],
    );
    let mut scripts = vec![
        configured(limit_unacked(4), limit_applies_per_topic),
        configured(limit_unacked(1), deleted_messages_still_count),
        reach_limit(DEFAULT_MAX_UNACKED),
    ];
    for limit in [PAST_U16, PAST_U32] {
        let limit_is_misread = published(2, &[poll(ALICE, 1), poll(ALICE, 1)]);
        scripts.push(configured(limit_unacked(limit), limit_is_misread));
    }

    let large_limit_is_cut = |limit| configured(limit_unacked(limit), reach_limit(limit));
    check_corners(property, &scripts, &is_limited).and_then(|| property.sizes(MANY, large_limit_is_cut, &is_limited))
}

/// R12: `cleanup_expired` works with any retention, and with many expired messages.
pub fn cleanup_handles_any_retention_and_size(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_right = obeys(&[
        Rule::Storage,
        Rule::Drain,
        Rule::Retention,
        Rule::Numbering,
        Rule::Position,
        Rule::Progress,
    ]);
    let expire = |retention_ms, count| {
        let mut script = vec![create_with_retention(TOPIC, retention_ms), subscribe(ALICE, &[TOPIC])];
        script.extend(vec![publish(TOPIC, None); count]);
        script.extend([cleanup(), poll(ALICE, 1), publish(TOPIC, None)]);
        script
    };
    let zero_disables_the_retention = [
        expire(0, 1),
        configured(retention(0), published(1, &[cleanup(), poll(ALICE, 1)])),
    ];
    let large_count_is_cut = |retention_ms| count_misses_messages(retention_ms, SEVERAL);

    let verdict = retention_corners(property, &is_right)
        .and_then(|| check_corners(property, &zero_disables_the_retention, &is_right))
        .and_then(|| property.sizes(MANY, |count| expire(BRIEF_MS, count), &is_right))
        .and_then(|| {
            property.corners(|property| check_in_time(property, FIRST_RETENTION_MS, &large_count_is_cut, &counts_all))
        })
        .and_then(|| retention_suite().check_progress(property));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R3, R1, R13: size limits, settings and statistics are right with any value and topic name, with
/// many topics, and after refused calls.
pub fn topics_handle_unusual_limits_names_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = unusual_size_limits();
    scripts.push(stats_count_the_wrong_calls());

    for value in boundary_values(1..=PAST_U32) {
        let setting_is_cut = vec![
            create_with(TOPIC, 1, Some(value as u64), Some(value)),
            topic_settings(TOPIC),
        ];
        scripts.push(setting_is_cut);
    }

    let end_of_batch_is_unchecked = |count| {
        let mut sizes = vec![1; count - 1];
        sizes.push(2);
        vec![create_with_size_limit(TOPIC, 1), publish_batch_sized(TOPIC, sizes)]
    };

    // Without its topic, a large message has two reasons to fail.
    let is_refused = assuming::<Script>(creates_topic, matches_reference);

    property
        .corners(|property| property.every(shrink::never(scripts), matches_reference_except_receipts))
        .and_then(|| property.sizes(MANY, end_of_batch_is_unchecked, is_refused))
        .and_then(|| property.sizes(MOST_PARTITIONS, large_counts_are_cut, matches_reference))
        .and_then(|| check_topics_with_names(property))
}

/// Returns scripts that publish payloads at and above unusual limits.
fn unusual_size_limits() -> Vec<Vec<Step>> {
    let at_and_above = |limit| {
        [
            publish_sized(TOPIC, limit),
            publish_sized(TOPIC, limit + 1),
            publish_batch_sized(TOPIC, vec![0, limit]),
            publish_batch_sized(TOPIC, vec![0, limit + 1]),
        ]
    };
    let of_topic = |limit| [&[create_with_size_limit(TOPIC, limit)][..], &at_and_above(limit)].concat();
    let of_broker = |limit| [&[create(TOPIC, 1)][..], &at_and_above(limit)].concat();

    let smaller_limit_wins = configured(limit_size(10), of_topic(20));
    let huge_limit_is_cut = vec![
        limit_size(PAST_U32),
        create(TOPIC, 1),
        publish_sized(TOPIC, DEFAULT_MAX_SIZE + 1),
    ];

    let mut scripts = vec![smaller_limit_wins, huge_limit_is_cut, of_broker(DEFAULT_MAX_SIZE)];
    for limit in boundary_values(1..=PAST_U16) {
        scripts.extend([of_topic(limit), configured(limit_size(limit), of_broker(limit))]);
    }
    scripts
}

/// Returns a script that reads the statistics after a batch, refused calls, deliveries and a
/// deletion.
fn stats_count_the_wrong_calls() -> Vec<Step> {
    vec![
        create_with_size_limit(TOPIC, 10),
        create(TOPIC_B, 3),
        create(TOPIC_B, 2),
        subscribe(ALICE, &[TOPIC]),
        fill(TOPIC, 3),
        publish_sized(TOPIC, 11),
        publish_batch_sized(TOPIC, vec![11]),
        consume(ALICE, 1),
        poll(ALICE_IN_B, 1),
        total_messages(),
        messages_per_topic(),
        total_groups(),
        total_partitions(),
        delete(TOPIC_B),
        total_topics(),
        total_partitions(),
        topic_settings(TOPIC_B),
    ]
}

/// Returns a script that counts `count` topics, partitions, groups and messages.
fn large_counts_are_cut(count: Slot) -> Vec<Step> {
    let mut script = vec![create(TOPIC, 1)];
    script.extend((0..count).map(|group| subscribe(Client { group, ..ALICE }, &[TOPIC])));
    script.extend(vec![publish_sized(TOPIC, 1); count.into()]);
    script.extend([total_groups(), total_messages(), messages_per_topic()]);

    // A new topic may rebalance every group, so the topics get a broker of their own.
    script.push(limit_size(DEFAULT_MAX_SIZE));

    // This topic has settings of its own, because `get_topic_config` may show the broker's for `None`.
    let topic_with_settings = create_with(TOPIC, count, Some(DEFAULT_RETENTION_MS), Some(DEFAULT_MAX_SIZE));
    script.push(topic_with_settings);
    script.extend((TOPIC_B..count).map(|topic| create(topic, 1)));
    script.extend([total_topics(), total_partitions(), list_topics(), topic_settings(TOPIC)]);
    script
}
