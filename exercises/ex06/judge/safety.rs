//! The critical check of order and loss in a partition, and the function with which critical checks
//! run their histories.

use ex06_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::strategy::Strategy;

use crate::judge::bursts::check_publishing_bursts;
use crate::judge::corners::{QUICK_PARTITIONS, reading_corners, retention_corners};
use crate::judge::histories::{
    LOW_LIMIT, TIME_GOES_ON, histories_with_batches, histories_with_brief_retention, histories_with_expiry,
    histories_with_old_messages,
};
use crate::judge::moves::Part;
use crate::judge::progress::require_eventual_delivery;
use crate::judge::requirements::delivery_is_safe;
use crate::judge::scenarios::{configured, create_with_retention, published, repeated, subscribe};
use crate::judge::timing::{LONG_RETENTION_MS, outlast_long_deadline, patient, timed};
use crate::judge::{
    ALICE, ALICE_IN_B, ALICE_IN_C, BRIEF_MS, Case, FEW_CASES, GROUP, GROUP_B, GROUP_C, SLEEPING_CASES, TIMED_CASES,
    TOPIC, TOPIC_B,
};

/// The number of histories for each pair of features, such as rejections and a limit.
pub const PAIR_CASES: u32 = 48;

/// A generator of histories, and the number of histories that a check takes from it.
pub struct Sample {
    pub cases: u32,
    pub histories: Part,
}

/// Checks `is_safe` on the histories of each sample, after which time goes on.
pub fn check_histories(
    property: &mut PropertyRunner<Script>,
    samples: Vec<Sample>,
    is_safe: fn(&Case<'_>) -> Result<(), Violation>,
) -> Verdict {
    property.epilogue(TIME_GOES_ON);

    let mut verdict = Verdict::Passed;
    for sample in samples {
        let histories = sample.histories.prop_map(patient);
        verdict = verdict.and_then(|| property.cases(sample.cases).forall(histories, is_safe));
    }
    verdict
}

/// R4, R2, R12: each group receives the messages of a partition once and in order.
pub fn partitions_are_delivered_in_order_without_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let samples = vec![
        Sample {
            cases: FEW_CASES,
            histories: histories_with_batches(),
        },
        Sample {
            cases: SLEEPING_CASES,
            histories: histories_with_brief_retention(),
        },
        Sample {
            cases: PAIR_CASES,
            histories: histories_with_old_messages(),
        },
        Sample {
            cases: TIMED_CASES,
            histories: histories_with_expiry(),
        },
    ];
    let fixed = [reading_mistakes(), retention_mistakes()].concat();

    let verdict = reading_corners(property, patient, QUICK_PARTITIONS, &delivery_is_safe)
        .and_then(|| retention_corners(property, patient, &delivery_is_safe))
        .and_then(|| check_histories(property, samples, delivery_is_safe))
        .and_then(|| property.every(fixed.into_iter().map(patient), delivery_is_safe))
        .and_then(|| check_publishing_bursts(property));

    require_eventual_delivery(property, verdict)
}

/// Returns scripts for mistakes that need many keys, or a low limit.
fn reading_mistakes() -> Vec<Vec<Step>> {
    const KEY_COUNT: u8 = 32;

    let second_creation_empties_the_topic = published(2, &[create(TOPIC, 1), drain(GROUP)]);
    let acknowledgement_frees_no_room = published(7, &[drain(GROUP)]);
    let poll_over_the_limit_skips_messages =
        published(4, &[poll(ALICE, 3), poll(ALICE, 1), acknowledge(ALICE), drain(GROUP)]);

    let publish_each_key = Vec::from_iter((0..KEY_COUNT).map(|key| publish(TOPIC, Some(key))));
    let new_topic_or_member_moves_keys = [
        vec![create(TOPIC, 5)],
        publish_each_key.clone(),
        vec![create(TOPIC_B, 2), subscribe(ALICE, &[TOPIC])],
        publish_each_key,
        vec![drain(GROUP)],
    ];

    vec![
        second_creation_empties_the_topic,
        configured(limit_unacked(LOW_LIMIT.into()), acknowledgement_frees_no_room),
        configured(limit_unacked(LOW_LIMIT.into()), poll_over_the_limit_skips_messages),
        new_topic_or_member_moves_keys.concat(),
    ]
}

/// Returns scripts for mistakes in `cleanup_expired`.
fn retention_mistakes() -> Vec<Vec<Step>> {
    let mut emptied_partition_reuses_offsets = vec![create_with_retention(TOPIC, BRIEF_MS)];
    emptied_partition_reuses_offsets.extend(repeated(&[publish(TOPIC, None), cleanup()], 3));

    let cleanup_removes_consumed_messages = published(
        0,
        &[
            subscribe(ALICE_IN_B, &[TOPIC]),
            publish(TOPIC, None),
            drain(GROUP),
            cleanup(),
            drain(GROUP_B),
        ],
    );

    vec![
        emptied_partition_reuses_offsets,
        cleanup_removes_consumed_messages,
        cleanup_hides_retained_messages(GROUP),
        cleanup_hides_retained_messages(GROUP_B),
        cleanup_hides_retained_messages(GROUP_C),
    ]
}

/// Returns a script in which a cleanup removes four messages and keeps two. Then `group` reads the
/// partition. The first group holds a removed message, the second is new, and the third resumes at a
/// removed offset.
fn cleanup_hides_retained_messages(group: Slot) -> Vec<Step> {
    let before_expiry = [
        poll(ALICE, 1),
        subscribe(ALICE_IN_C, &[TOPIC]),
        poll(ALICE_IN_C, 1),
        leave(ALICE_IN_C),
    ];

    let mut script = vec![retention(LONG_RETENTION_MS)];
    script.extend(published(4, &before_expiry));
    script.extend([outlast_long_deadline(), outlast_long_deadline()]);

    let calls = [
        publish(TOPIC, None),
        publish(TOPIC, None),
        cleanup_at_once(),
        subscribe(ALICE_IN_B, &[TOPIC]),
        subscribe(ALICE_IN_C, &[TOPIC]),
        drain(group),
    ];
    script.extend(timed(LONG_RETENTION_MS, &calls));
    script
}
