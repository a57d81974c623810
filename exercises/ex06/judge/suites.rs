//! The generated histories and the fixed scripts that look for lost and repeated messages.
//!
//! Each suite runs twice: a critical check looks for harm, and an ordinary check for stalls.

use ex06_protocol::{Script, Slot, Step, WAIT_MS, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::aftermath::TIME_GOES_ON;
use crate::judge::histories::{
    LOW_LIMIT, histories_with_batches, histories_with_brief_retention, histories_with_expiry, histories_with_limit,
    histories_with_many_members, histories_with_old_messages, histories_with_timely_acknowledgements,
    histories_with_timeouts, histories_with_two_groups,
};
use crate::judge::model::{Rule, obeys};
use crate::judge::moves::Part;
use crate::judge::scenarios::{configured, create_with_retention, published, repeated, subscribe};
use crate::judge::timing::{FIRST_TIMEOUT_MS, LONG_RETENTION_MS, outlast_long_deadline, timed};
use crate::judge::{
    ALICE, ALICE_IN_B, ALICE_IN_C, BOB, BRIEF_MS, CASES, FEW_CASES, GROUP, GROUP_B, GROUP_C, Property, SLEEPING_CASES,
    TIMED_CASES, TOPIC, TOPIC_B,
};

/// The number of histories for each pair of features, such as rejections and a limit.
const PAIR_CASES: u32 = 48;

/// The scripts on one subject.
pub struct Suite {
    fixed: Vec<Vec<Step>>,
    /// Generators of histories, each after the number of histories that a check takes from it.
    samples: Vec<(u32, Part)>,
}

impl Suite {
    /// Checks `is_safe` on each script and its aftermath. They run as corners, so that neither a
    /// panic nor a limit fails a critical check. The check's later scripts get an aftermath too.
    pub fn check_safety(self, property: &mut PropertyRunner<Script>, is_safe: Property<'_>) -> Verdict {
        property.epilogue(TIME_GOES_ON);

        let mut verdict = property.corners(|property| property.every(self.fixed, is_safe));
        for (cases, histories) in self.samples {
            verdict =
                verdict.and_then(|| property.corners(|property| property.cases(cases).forall(histories, is_safe)));
        }
        verdict
    }

    /// Requires that each script finishes in time, and that its drains deliver at once.
    pub fn check_progress(self, property: &mut PropertyRunner<Script>) -> Verdict {
        let delivers = obeys(&[Rule::Drain]);

        let mut verdict = property.every(self.fixed, &delivers);
        for (cases, histories) in self.samples {
            verdict = verdict.and_then(|| property.cases(cases).forall(histories, &delivers));
        }
        verdict
    }
}

/// Returns the suite in which members stay, and only read.
pub fn reading_suite() -> Suite {
    Suite {
        fixed: reading_mistakes(),
        samples: vec![(FEW_CASES, histories_with_batches())],
    }
}

/// Returns the suite in which messages expire.
pub fn retention_suite() -> Suite {
    Suite {
        fixed: retention_mistakes(),
        samples: vec![
            (SLEEPING_CASES, histories_with_brief_retention()),
            (PAIR_CASES, histories_with_old_messages()),
            (TIMED_CASES, histories_with_expiry()),
        ],
    }
}

/// Returns the suite in which members come and go.
pub fn membership_suite() -> Suite {
    let messages_of_a_former_member_still_count = configured(
        limit_unacked(LOW_LIMIT.into()),
        published(3, &[poll(ALICE, LOW_LIMIT.into()), rejoin(ALICE), drain(GROUP)]),
    );
    let mut fixed = handover_mistakes();
    fixed.push(messages_of_a_former_member_still_count);
    fixed.push(messages_of_a_reassigned_partition_are_lost());
    fixed.push(timed_out_messages_leave_with_their_holder());
    fixed.push(late_acknowledgement_skips_new_messages());

    Suite {
        fixed,
        samples: vec![
            (CASES, histories_with_many_members()),
            (PAIR_CASES, histories_with_limit()),
            (PAIR_CASES, histories_with_two_groups()),
        ],
    }
}

/// Returns the suite in which held messages time out.
pub fn timeout_suite() -> Suite {
    let outlast_timeout = |calls: [Step; 2]| {
        let mut script = published(3, &calls);
        script.extend([linger(FIRST_TIMEOUT_MS + WAIT_MS), drain(GROUP)]);
        configured(ack_timeout(FIRST_TIMEOUT_MS), script)
    };
    let rejection_stops_earlier_timeouts = outlast_timeout([poll(ALICE, 2), nack_nth(ALICE, 1)]);
    let second_poll_stops_earlier_timeouts = outlast_timeout([poll(ALICE, 1), poll(ALICE, 1)]);
    let full_consumer_never_times_out = configured(
        ack_timeout_and_limit(BRIEF_MS, LOW_LIMIT),
        published(3, &[poll(ALICE, LOW_LIMIT.into()), linger(WAIT_MS), drain(GROUP)]),
    );

    Suite {
        fixed: vec![
            full_consumer_never_times_out,
            rejection_stops_earlier_timeouts,
            second_poll_stops_earlier_timeouts,
        ],
        samples: vec![
            (2 * SLEEPING_CASES, histories_with_timeouts()),
            (TIMED_CASES, histories_with_timely_acknowledgements()),
        ],
    }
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

/// Returns a script in which a cleanup removes four messages and keeps two. Then `group` reads
/// these and a new message. The first group holds a removed message, the second is new, and the third
/// resumes at a removed offset.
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
        publish(TOPIC, None),
        drain(group),
    ];
    script.extend(timed(LONG_RETENTION_MS, &calls));
    script
}

/// Returns scripts in which Alice works on three messages, and Bob then takes over.
fn handover_mistakes() -> Vec<Vec<Step>> {
    let held_messages_are_lost = vec![poll(ALICE, 2)];
    let acknowledgement_drops_a_later_rejection = vec![poll(ALICE, 3), nack_nth(ALICE, 1), acknowledge_up_to(ALICE, 0)];
    let rejection_covers_earlier_messages = vec![poll(ALICE, 2), nack_nth(ALICE, 1)];

    let mut scripts = Vec::new();
    for calls in [
        held_messages_are_lost,
        acknowledgement_drops_a_later_rejection,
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

/// Returns a script in which Alice acknowledges a message that her `nack` may have given back.
fn late_acknowledgement_skips_new_messages() -> Vec<Step> {
    let mut script = published(3, &[poll(ALICE, 3), nack_nth(ALICE, 1), acknowledge(ALICE)]);
    script.extend([publish(TOPIC, None), drain(GROUP)]);
    script
}

/// Returns a script in which three messages time out, and Alice leaves after she has received only
/// the first again.
fn timed_out_messages_leave_with_their_holder() -> Vec<Step> {
    let mut script = published(3, &[poll(ALICE, 3), linger(WAIT_MS), poll(ALICE, 1)]);
    script.extend([subscribe(BOB, &[TOPIC]), leave(ALICE), drain(GROUP)]);
    configured(ack_timeout(BRIEF_MS), script)
}
