//! The critical checks of order, membership and timeouts.
//!
//! Each begins with a few *plain scripts*, which follow the statement's example and the public tests.
//! Only these demand progress, and they call `allow_pauses` to wait for it. All other scripts fail
//! only on evidence of harm.

use ex06_protocol::{Script, Step, WAIT_MS, steps::*};
use judge::{PropertyRunner, Verdict, shrink};

use crate::judge::bursts::{check_departure_burst, check_publishing_burst};
use crate::judge::demand::Demand;
use crate::judge::generators::KEYS;
use crate::judge::groups::share_one_topic;
use crate::judge::lateness::{THREAD_DELAY_MS, probe_lateness};
use crate::judge::progress::{require_acknowledge_and_leave, require_eventual_delivery};
use crate::judge::requirements::{delivery_is_safe, membership_is_safe, timeouts_are_safe};
use crate::judge::scenarios::{configured, published, subscribe, two_topics};
use crate::judge::shared_corners::{membership_corners, reading_corners, retention_corners, timeout_corners};
use crate::judge::suites::{membership_suite, reading_suite, retention_suite, timeout_suite};
use crate::judge::timing::{FIRST_TIMEOUT_MS, check_in_time, timed};
use crate::judge::{ALICE, ALL, BOB, GROUP, TOPIC};

/// Returns `script`, and a drain that must deliver the remaining messages within a minute each.
fn then_wait_for_the_rest(mut script: Vec<Step>) -> Vec<Step> {
    script.extend([allow_pauses(), drain(GROUP)]);
    script
}

/// Returns the steps in which `member_count` members share two partitions, which get a few keys.
fn two_partitions(member_count: usize) -> Vec<Step> {
    let mut script = share_one_topic(2, member_count);
    script.extend((0..KEYS).map(|key| publish(TOPIC, Some(key))));
    script
}

/// R4, R2, R12: each group receives the messages of a partition once and in order.
pub fn partitions_are_delivered_in_order_without_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let reading_goes_on = published(3, &[poll(ALICE, 2), acknowledge(ALICE), publish(TOPIC, None)]);
    let plain = [reading_goes_on, two_partitions(1)].map(then_wait_for_the_rest);

    let verdict = property
        .every(shrink::never(plain), delivery_is_safe)
        .and_then(|| reading_suite().check_safety(property, &delivery_is_safe))
        .and_then(|| retention_suite().check_safety(property, &delivery_is_safe))
        .and_then(|| reading_corners(property, Demand::Safety, &delivery_is_safe))
        .and_then(|| retention_corners(property, &delivery_is_safe))
        .and_then(|| check_publishing_burst(property, Demand::Safety));
    require_eventual_delivery(property, verdict)
}

/// R8, R5, R6: as members come and go, a group receives again exactly the messages that it has not
/// acknowledged.
pub fn membership_changes_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let hold_one = published(2, &[poll(ALICE, 2), acknowledge_up_to(ALICE, 0)]);
    let successor_joins_first = [hold_one.clone(), vec![subscribe(BOB, &[TOPIC]), leave(ALICE)]].concat();
    let holder_leaves_first = [hold_one, vec![leave(ALICE), subscribe(BOB, &[TOPIC])]].concat();
    let one_of_two_leaves = [two_partitions(2), vec![poll(BOB, 1), leave(BOB)]].concat();
    let plain = [
        two_partitions(2),
        successor_joins_first,
        holder_leaves_first,
        one_of_two_leaves,
    ];

    let verdict = property
        .every(shrink::never(plain.map(then_wait_for_the_rest)), membership_is_safe)
        .and_then(|| membership_suite().check_safety(property, &membership_is_safe))
        .and_then(|| membership_corners(property, Demand::Safety, &membership_is_safe))
        .and_then(|| check_departure_burst(property, Demand::Safety));

    let verdict = require_eventual_delivery(property, verdict);
    require_acknowledge_and_leave(property, verdict)
}

/// R8, R7: after a timeout, exactly the unacknowledged messages of `AtLeastOnce` come again.
pub fn timeouts_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let (probed, is_late) = probe_lateness(property);
    let delay_ms = if is_late { THREAD_DELAY_MS } else { WAIT_MS };

    // Alice ends up holding a message, whatever the size of her batches.
    let plain = |timeout_ms| {
        let mut calls = timed(timeout_ms, &[poll(ALICE, 3), acknowledge_up_to(ALICE, 1)]);
        calls.extend([poll(ALICE, 1), linger(timeout_ms + delay_ms)]);
        then_wait_for_the_rest(configured(ack_timeout(timeout_ms), published(4, &calls)))
    };

    let mut verdict = probed.and_then(|| check_in_time(property, FIRST_TIMEOUT_MS, &plain, &timeouts_are_safe));
    if !is_late {
        verdict = verdict.and_then(|| check_timeouts(property));
    }
    require_eventual_delivery(property, verdict)
}

/// Helper: checks a broker that notices a timeout at once.
fn check_timeouts(property: &mut PropertyRunner<Script>) -> Verdict {
    // The consumer is at its limit, which is above the size of a drain's polls.
    let fills_the_limit = published(4, &[poll(ALICE, 4), linger(FIRST_TIMEOUT_MS + WAIT_MS)]);
    let plain = configured(ack_timeout_and_limit(FIRST_TIMEOUT_MS, 4), fills_the_limit);

    let mut verdict = property
        .every(shrink::never([then_wait_for_the_rest(plain)]), timeouts_are_safe)
        .and_then(|| timeout_suite().check_safety(property, &timeouts_are_safe))
        .and_then(|| timeout_corners(property, Demand::Safety, &timeouts_are_safe));

    for script in [
        acknowledged_redelivery_times_out,
        second_acknowledged_partition_times_out,
    ] {
        verdict = verdict.and_then(|| {
            property.corners(|property| check_in_time(property, FIRST_TIMEOUT_MS, &script, &timeouts_are_safe))
        });
    }
    verdict
}

/// Returns a script that acknowledges messages of two partitions in one call and in time, and reads
/// on after the timeout.
fn second_acknowledged_partition_times_out(timeout_ms: u64) -> Vec<Step> {
    let calls = [poll(ALICE, ALL), poll(ALICE, ALL), acknowledge(ALICE)];

    let mut script = configured(ack_timeout(timeout_ms), two_topics(1, &timed(timeout_ms, &calls)));
    script.extend([linger(timeout_ms + WAIT_MS), drain(GROUP)]);
    script
}

/// Returns a script in which a message times out, is rejected, and is then acknowledged in time.
/// The group reads on after another timeout.
fn acknowledged_redelivery_times_out(timeout_ms: u64) -> Vec<Step> {
    let mut script = configured(
        ack_timeout(timeout_ms),
        published(1, &[poll(ALICE, 1), linger(timeout_ms + WAIT_MS)]),
    );
    script.extend(timed(
        timeout_ms,
        &[poll(ALICE, 1), nack(ALICE), poll(ALICE, 1), acknowledge(ALICE)],
    ));
    script.extend([linger(timeout_ms + WAIT_MS), drain(GROUP)]);
    script
}
