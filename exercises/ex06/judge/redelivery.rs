//! The critical checks of redelivery: after departures and timeouts.

use ex06_protocol::{Script, Step, WAIT_MS, steps::*};
use judge::{BURST, PropertyRunner, Verdict};

use crate::judge::bursts::check_departure_burst;
use crate::judge::corners::{QUICK_PARTITIONS, membership_corners, timeout_corners};
use crate::judge::histories::{
    LOW_LIMIT, histories_with_limit, histories_with_many_members, histories_with_timely_acknowledgements,
    histories_with_timeouts, histories_with_two_groups,
};
use crate::judge::lateness::check_unless_late;
use crate::judge::names::check_distinct_names;
use crate::judge::progress::{require_acknowledge_and_leave, require_eventual_delivery};
use crate::judge::requirements::{membership_is_safe, timeouts_are_safe};
use crate::judge::safety::{PAIR_CASES, Sample, check_histories};
use crate::judge::scenarios::{configured, published, subscribe, two_topics};
use crate::judge::timing::{FIRST_TIMEOUT_MS, check_in_time, patient, timed};
use crate::judge::{ALICE, ALL, BOB, BRIEF_MS, CASES, GROUP, SLEEPING_CASES, TIMED_CASES, TOPIC};

/// R8, R5, R6: as members come and go, a group receives again exactly the messages that it has not
/// acknowledged.
pub fn membership_changes_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let samples = vec![
        Sample {
            cases: CASES,
            histories: histories_with_many_members(),
        },
        Sample {
            cases: PAIR_CASES,
            histories: histories_with_limit(),
        },
        Sample {
            cases: PAIR_CASES,
            histories: histories_with_two_groups(),
        },
    ];
    let messages_of_a_former_member_still_count = configured(
        limit_unacked(LOW_LIMIT.into()),
        published(3, &[poll(ALICE, LOW_LIMIT.into()), rejoin(ALICE), drain(GROUP)]),
    );
    let mut fixed = handover_mistakes();
    fixed.push(messages_of_a_former_member_still_count);
    fixed.push(messages_of_a_reassigned_partition_are_lost());
    fixed.push(timed_out_messages_leave_with_their_holder());
    fixed.push(late_acknowledgement_skips_new_messages());

    let verdict = property
        .every(fixed.into_iter().map(patient), membership_is_safe)
        .and_then(|| check_histories(property, samples, membership_is_safe))
        .and_then(|| membership_corners(property, QUICK_PARTITIONS, &membership_is_safe))
        .and_then(|| check_distinct_names(property))
        .and_then(|| check_departure_burst(property, patient, BURST));

    let verdict = require_eventual_delivery(property, verdict);
    require_acknowledge_and_leave(property, verdict)
}

/// Returns scripts in which Alice works on three messages, and Bob then takes over.
fn handover_mistakes() -> Vec<Vec<Step>> {
    let held_messages_are_lost = vec![poll(ALICE, 2)];
    let acknowledgement_drops_a_later_rejection = vec![poll(ALICE, 3), nack_nth(ALICE, 1), acknowledge_up_to(ALICE, 0)];
    let acknowledgement_covers_later_messages = vec![poll(ALICE, 3), acknowledge_up_to(ALICE, 0)];
    let rejection_covers_earlier_messages = vec![poll(ALICE, 2), nack_nth(ALICE, 1)];

    let mut scripts = Vec::new();
    for calls in [
        held_messages_are_lost,
        acknowledgement_drops_a_later_rejection,
        acknowledgement_covers_later_messages,
        rejection_covers_earlier_messages,
    ] {
        let mut script = published(3, &calls);
        script.extend([subscribe(BOB, &[TOPIC]), leave(ALICE), drain(GROUP)]);
        scripts.push(script);
    }
    scripts
}

/// Returns a script in which Bob holds messages when Alice joins, who may take his partition. Then
/// Bob leaves.
fn messages_of_a_reassigned_partition_are_lost() -> Vec<Step> {
    let mut script = published(2, &[leave(ALICE), subscribe(BOB, &[TOPIC]), poll(BOB, 2)]);
    script.extend([subscribe(ALICE, &[TOPIC]), leave(BOB), drain(GROUP)]);
    script
}

/// Returns a script in which Alice acknowledges a message that her `nack` may have given back. Bob
/// takes over, because the broker may ignore that call and still wait for her.
fn late_acknowledgement_skips_new_messages() -> Vec<Step> {
    let mut script = published(3, &[poll(ALICE, 3), nack_nth(ALICE, 1), acknowledge(ALICE)]);
    script.extend([publish(TOPIC, None), drain(GROUP)]);
    script.extend([subscribe(BOB, &[TOPIC]), leave(ALICE), drain(GROUP)]);
    script
}

/// Returns a script in which three messages time out, and Alice leaves after she has received only
/// the first again.
fn timed_out_messages_leave_with_their_holder() -> Vec<Step> {
    let mut script = published(3, &[poll(ALICE, 3), linger(WAIT_MS), poll(ALICE, 1)]);
    script.extend([subscribe(BOB, &[TOPIC]), leave(ALICE), drain(GROUP)]);
    configured(ack_timeout(BRIEF_MS), script)
}

/// R8, R7: after a timeout, exactly the unacknowledged messages of `AtLeastOnce` come again.
pub fn timeouts_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_unless_late(property, check_timeouts);
    require_eventual_delivery(property, verdict)
}

/// Helper: checks the timeouts of a broker whose calls read the clock.
fn check_timeouts(property: &mut PropertyRunner<Script>) -> Verdict {
    let samples = vec![
        Sample {
            cases: 2 * SLEEPING_CASES,
            histories: histories_with_timeouts(),
        },
        Sample {
            cases: TIMED_CASES,
            histories: histories_with_timely_acknowledgements(),
        },
    ];

    let full_consumer_never_times_out = configured(
        ack_timeout_and_limit(BRIEF_MS, LOW_LIMIT),
        published(3, &[poll(ALICE, LOW_LIMIT.into()), linger(WAIT_MS), drain(GROUP)]),
    );
    let rejection_stops_earlier_timeouts = configured(
        ack_timeout(FIRST_TIMEOUT_MS),
        published(
            3,
            &[
                poll(ALICE, 2),
                nack_nth(ALICE, 1),
                linger(FIRST_TIMEOUT_MS + WAIT_MS),
                drain(GROUP),
            ],
        ),
    );
    let second_poll_stops_earlier_timeouts = configured(
        ack_timeout(FIRST_TIMEOUT_MS),
        published(
            3,
            &[
                poll(ALICE, 1),
                poll(ALICE, 1),
                linger(FIRST_TIMEOUT_MS + WAIT_MS),
                drain(GROUP),
            ],
        ),
    );
    let fixed = [
        full_consumer_never_times_out,
        rejection_stops_earlier_timeouts,
        second_poll_stops_earlier_timeouts,
    ];

    let timed_scripts: [fn(u64) -> Vec<Step>; 3] = [
        acknowledged_message_times_out,
        acknowledged_redelivery_times_out,
        second_acknowledged_partition_times_out,
    ];

    let mut verdict = property
        .every(fixed, timeouts_are_safe)
        .and_then(|| timeout_corners(property, &timeouts_are_safe))
        .and_then(|| check_histories(property, samples, timeouts_are_safe));
    for make_script in timed_scripts {
        verdict = verdict.and_then(|| check_in_time(property, FIRST_TIMEOUT_MS, &make_script, &timeouts_are_safe));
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

/// Returns a script that acknowledges two of three messages in time, and reads on after the
/// timeout.
fn acknowledged_message_times_out(timeout_ms: u64) -> Vec<Step> {
    let mut script = configured(ack_timeout(timeout_ms), published(3, &[]));
    script.extend(timed(timeout_ms, &[poll(ALICE, 3), acknowledge_up_to(ALICE, 1)]));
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
