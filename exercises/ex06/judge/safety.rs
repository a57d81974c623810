//! The critical checks.

use ex06_protocol::{Contents, DEAD_LETTERS, Response, Script, Semantics, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::bursts::{check_consuming_bursts, check_publishing_bursts};
use crate::judge::histories::{
    SEMANTICS, caller_filter, consuming, histories, histories_with_dead_letters, histories_with_limit,
    histories_with_old_messages, joining_group, optional_moves, published, single,
};
use crate::judge::progress::require_delivery;
use crate::judge::safety_model::records_of;
use crate::judge::safety_rules::{delivery_is_safe, membership_is_safe, rejections_are_safe, timeouts_are_safe};
use crate::judge::scenarios::{unusual_contents, with};
use crate::judge::{
    ALICE, BOB, CASES, Case, GROUP, GROUP_B, GROUP_C, PAST_A_BATCH, TOPIC, TOPIC_B, TOPIC_C, consumer, joining,
    publishing_to,
};

/// The number of random scripts for each pair of features, such as rejections and dead letters.
const PAIR_CASES: u32 = 48;

/// A retention that becomes 1 ms in 32 bits.
const WRAPPING_RETENTION_MS: u64 = (1 << 32) + 1;

/// The number of rejections that makes a dead letter.
const MAX_REJECTIONS: usize = 5;

/// R4, R1, R2, R13: each group receives the messages of a partition once and in order, whatever
/// happens to other topics, groups and partitions. Keys keep their partition, and offsets are not
/// reused.
pub fn partitions_are_delivered_in_order_without_loss(property: &mut PropertyRunner<Script>) -> Verdict {
    let filter = caller_filter(property);
    let mut moves = consuming(3);
    moves.extend(optional_moves(property));
    let recreate = (0..2_u8, 1..3_u16).prop_map(|(t, partitions)| vec![delete(t), create(t, partitions)]);
    moves.push((1, recreate.boxed()));
    let mut aging = consuming(2);
    aging.extend([single(6, publishing_to(2..3_u8)), single(3, Just(cleanup()))]);
    let short = || create_with(TOPIC_C, 1, Some(1), None);
    let keys = || (0..32).map(|key| publish(TOPIC, Some(key))).collect::<Vec<_>>();
    let mut examples = vec![
        [
            published(PAST_A_BATCH),
            vec![
                poll(GROUP, ALICE, 600),
                drain(GROUP),
                joining(GROUP_B, ALICE, &[TOPIC]),
                drain(GROUP_B),
            ],
        ]
        .concat(),
        [vec![limit_unacked(2)], published(7), vec![drain(GROUP)]].concat(),
        // A poll that would exceed the limit skips no message.
        [
            vec![limit_unacked(2)],
            published(4),
            vec![
                poll(GROUP, ALICE, 3),
                poll(GROUP, ALICE, 1),
                acknowledge(GROUP, ALICE),
                drain(GROUP),
            ],
        ]
        .concat(),
        [
            vec![create(TOPIC, 5)],
            keys(),
            vec![create(TOPIC_B, 2), joining(GROUP, ALICE, &[TOPIC])],
            keys(),
            vec![drain(GROUP)],
        ]
        .concat(),
        [vec![short()], vec![vec![publish(TOPIC_C, None), cleanup()]; 3].concat()].concat(),
        // A cleanup keeps consumed messages for later groups, and follows the topic's retention.
        [
            published(2),
            vec![
                drain(GROUP),
                cleanup(),
                joining(GROUP_B, ALICE, &[TOPIC]),
                drain(GROUP_B),
            ],
        ]
        .concat(),
        vec![
            short_retention(),
            create_with(TOPIC, 1, Some(WRAPPING_RETENTION_MS), None),
            publish(TOPIC, None),
            cleanup(),
            joining(GROUP, ALICE, &[TOPIC]),
            drain(GROUP),
        ],
        // The messages of a deleted topic do not keep their holder from reading another.
        vec![
            limit_unacked(2),
            create(TOPIC, 1),
            create(TOPIC_B, 1),
            joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
            publish(TOPIC, None),
            publish(TOPIC, None),
            poll(GROUP, ALICE, 2),
            delete(TOPIC),
            publish(TOPIC_B, None),
            drain(GROUP),
        ],
    ];
    for t in [0, 1] {
        // One group is empty during the deletion, and the other is not.
        let both = |g| vec![leave(g, ALICE), joining(g, ALICE, &[TOPIC, TOPIC_B]), drain(g)];
        let read = [
            published(2),
            vec![create(TOPIC_B, 1), publish(TOPIC_B, None)],
            both(0),
            both(1),
            vec![leave(GROUP, ALICE)],
        ];
        let again = vec![delete(t), create(t, 1), publish(t, None)];
        examples.push([read.concat(), again, both(0), both(1)].concat());
    }
    let verdict = property
        .cases(CASES)
        .forall(histories(Vec::new(), 3, moves).prop_map(filter), delivery_is_safe)
        .and_then(|| {
            property
                .cases(12)
                .forall(histories(vec![short()], 2, aging).prop_map(filter), delivery_is_safe)
        })
        .and_then(|| property.every(examples.into_iter().map(filter), delivery_is_safe))
        .and_then(|| {
            property.every(
                shrink::never([[poll_after_cleanup(4, 2)]]),
                retained_messages_are_delivered,
            )
        })
        .and_then(|| {
            let scripts = histories_with_old_messages().prop_map(filter);
            property.cases(PAIR_CASES).forall(scripts, delivery_is_safe)
        })
        .and_then(|| check_oversized_message(property))
        .and_then(|| check_publishing_bursts(property));
    SEMANTICS.into_iter().fold(verdict, |verdict, semantics| {
        require_delivery(property, semantics, verdict)
    })
}

/// Helper: requires that refusing a message as too large loses none of those around it.
fn check_oversized_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let max_size = 16;
    let script = vec![
        create_with(TOPIC, 1, None, Some(max_size)),
        joining(GROUP, ALICE, &[TOPIC]),
        publish(TOPIC, None),
        publish_sized(TOPIC, max_size + 1),
        publish(TOPIC, None),
        drain(GROUP),
        publish(TOPIC, None),
        leave(GROUP, ALICE),
        joining(GROUP, BOB, &[TOPIC]),
        drain(GROUP),
    ];
    property.every_unless_panic([script], delivery_is_safe)
}

fn retained_messages_are_delivered(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::poll_after_cleanup(Some(polls)) = response
            && let Some(ids) = polls.iter().find(|ids| !ids.ends_with(&["m5", "m6"].map(String::from)))
        {
            let violation = Violation::new(at, "m5 and m6, which have not expired", format!("{ids:?}"));
            return Err(violation.rule("R13: the messages that a cleanup retains are still delivered."));
        }
    }
    Ok(())
}

/// R6, R5, R8, R9: as members come and go, a group receives again exactly the messages that it has
/// not acknowledged, even after a cleanup while it had no member.
pub fn membership_changes_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let filter = caller_filter(property);
    let mut moves = consuming(1);
    let late = (
        consumer(),
        select(vec![acknowledge_first as fn(_, _, _) -> _, commit_first]),
    );
    moves.extend([
        single(2, (consumer(), 0..3_u8).prop_map(|(c, nth)| commit(GROUP, c, nth))),
        single(2, consumer().prop_map(|c| joining(GROUP, c, &[TOPIC]))),
        (
            1,
            late.prop_map(|(c, call)| vec![leave(GROUP, c), call(0, c, 0)]).boxed(),
        ),
    ]);
    let resumed = |middle: &[Step]| {
        [
            &published(3),
            middle,
            &[joining(GROUP, BOB, &[TOPIC]), leave(GROUP, ALICE), drain(GROUP)],
        ]
        .concat()
    };
    let at_the_limit = |middle: &[Step]| {
        let script = [&published(3)[..], &[poll(GROUP, ALICE, 2)], middle, &[drain(GROUP)]].concat();
        with(limit_unacked(2), script)
    };
    let examples = vec![
        resumed(&[poll(GROUP, ALICE, 2)]),
        resumed(&[poll(GROUP, ALICE, 3), acknowledge_up_to(GROUP, ALICE, 1)]),
        resumed(&[poll(GROUP, ALICE, 3), commit(GROUP, ALICE, 2)]),
        resumed(&[
            poll(GROUP, ALICE, 2),
            acknowledge(GROUP, ALICE),
            leave(GROUP, ALICE),
            cleanup(),
        ]),
        resumed(&vec![[poll(GROUP, ALICE, 1), nack(GROUP, ALICE)]; 12].concat()),
        resumed(&[
            poll(GROUP, ALICE, 3),
            nack_nth(GROUP, ALICE, 1),
            acknowledge_up_to(GROUP, ALICE, 0),
        ]),
        // Messages that were given back no longer count towards the limit.
        at_the_limit(&[nack_nth(GROUP, ALICE, 1), nack_nth(GROUP, ALICE, 0)]),
        at_the_limit(&[leave(GROUP, ALICE), joining(GROUP, ALICE, &[TOPIC])]),
        [
            published(2),
            vec![
                leave(GROUP, ALICE),
                joining(GROUP, BOB, &[TOPIC]),
                poll(GROUP, BOB, 2),
                joining(GROUP, ALICE, &[TOPIC]),
                leave(GROUP, BOB),
                drain(GROUP),
            ],
        ]
        .concat(),
    ];
    let verdict = property
        .every(examples.into_iter().map(filter), membership_is_safe)
        .and_then(|| {
            property
                .cases(CASES)
                .forall(histories(Vec::new(), 1, moves).prop_map(filter), membership_is_safe)
        });
    let verdict = verdict
        .and_then(|| {
            let scripts = histories_with_limit().prop_map(filter);
            property.cases(PAIR_CASES).forall(scripts, membership_is_safe)
        })
        .and_then(|| check_consuming_bursts(property));

    let script = [
        published(1),
        vec![poll(GROUP, ALICE, 1), acknowledge(GROUP, ALICE), leave(GROUP, ALICE)],
    ]
    .concat();
    let verdict = require_delivery(property, Semantics::AtLeastOnce, verdict);
    let progress = Progress::new(&script, "the acknowledgement is refused", |response| {
        *response == Response::acknowledge(Ok(()))
    });
    let verdict = property.require_progress(verdict, progress);
    let progress = Progress::new(&script, "the member cannot leave", |response| {
        *response == Response::leave(Ok(()))
    });
    property.require_progress(verdict, progress)
}

/// R8: an acknowledgement also covers the earlier messages that were rejected, whether or not they
/// have been delivered again.
pub fn acknowledgement_covers_earlier_rejected_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for held in [2, 3] {
        for rejected in 0..held - 1 {
            for redelivery in [vec![], vec![poll(GROUP, ALICE, 1)]] {
                let mut script = published(usize::from(held));
                script.extend([poll(GROUP, ALICE, usize::from(held)), nack_nth(GROUP, ALICE, rejected)]);
                script.extend(redelivery);
                script.push(acknowledge(GROUP, ALICE));

                let same_member = [poll(GROUP, ALICE, 3), poll(GROUP, ALICE, 3), poll(GROUP, ALICE, 3)];
                let new_member = [leave(GROUP, ALICE), joining(GROUP, BOB, &[TOPIC]), drain(GROUP)];
                scripts.push([&script[..], &same_member].concat());
                scripts.push([&script[..], &new_member].concat());
            }
        }
    }
    let verdict = property.every(shrink::never(scripts), acknowledges_all_or_nothing);
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// A `nack` may take back all of a consumer's messages, and their acknowledgement may then be
/// ignored. So earlier messages may come back, but only together with the acknowledged one.
fn acknowledges_all_or_nothing(case: &Case<'_>) -> Result<(), Violation> {
    let (mut before, mut after) = (Vec::new(), Vec::new());
    let mut is_acknowledged = false;
    let mut first_repeat = None;
    for (at, _, response) in case.steps() {
        let records = match response {
            Response::poll(Ok(records)) => records.clone(),
            Response::drain(drained) => records_of(drained).cloned().collect(),
            Response::acknowledge(result) => {
                is_acknowledged = result.is_ok();
                continue;
            }
            _ => continue,
        };
        if !is_acknowledged {
            before.extend(records);
            continue;
        }
        let repeat = records.iter().find(|record| before.contains(record));
        first_repeat = first_repeat.or(repeat.map(|record| (at, record.clone())));
        after.extend(records);
    }

    match (first_repeat, before.iter().max()) {
        (Some((at, repeat)), Some(last)) if !after.contains(last) => {
            let expected = format!("no message up to offset {}, which was acknowledged", last.offset);
            Err(Violation::new(at, expected, format!("{repeat:?}")))
        }
        _ => Ok(()),
    }
}

/// R8, R7: after a timeout, `AtLeastOnce` delivers the unacknowledged messages again and no other,
/// and `AtMostOnce` delivers none again.
pub fn timeouts_lose_and_repeat_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let filter = caller_filter(property);
    let mut moves = consuming(2);
    moves.push(single(3, Just(wait())));
    let rounds = vec![[poll(GROUP, ALICE, 1), wait()]; 7].concat();
    let neglected = [vec![ack_timeout(1)], published(1), rounds, vec![drain(GROUP)]].concat();
    // A consumer at its limit still gets the messages that have timed out.
    let full = [
        vec![tight_limits()],
        published(3),
        vec![poll(GROUP, ALICE, 2), wait(), drain(GROUP)],
    ]
    .concat();
    let verdict = property
        .every(shrink::by_steps([neglected, full]), timeouts_are_safe)
        .and_then(|| {
            property.cases(24).forall(
                histories(vec![ack_timeout(1)], 2, moves).prop_map(filter),
                timeouts_are_safe,
            )
        })
        .and_then(|| {
            let scripts = [[time_out(3, 1)], [acknowledge_redelivery()]];
            property.every(shrink::never(scripts), redelivers_only_unacknowledged)
        });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

fn redelivers_only_unacknowledged(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::time_out(Some(offsets)) = response
            && (offsets.is_empty() || offsets.contains(&0))
        {
            let violation = Violation::new(at, "unacknowledged messages only", format!("offsets {offsets:?}"));
            return Err(violation.rule("R8: a timeout brings back the unacknowledged messages, and no other."));
        }
        if let Response::acknowledge_redelivery(Some(offsets)) = response
            && !offsets.is_empty()
        {
            let violation = Violation::new(at, "no message", format!("offsets {offsets:?}"));
            return Err(violation.rule("R8: a redelivered message that is acknowledged in time does not come back."));
        }
    }
    Ok(())
}

/// R4: every delivery of a message has the key, payload and headers that were published.
pub fn deliveries_keep_the_contents_of_a_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let large = Contents {
        key: Some(vec![1; PAST_A_BATCH]),
        payload: vec![2; usize::from(u16::MAX) + 2],
        headers: (0..PAST_A_BATCH)
            .map(|number| (number.to_string(), String::new()))
            .collect(),
    };
    let plain = Contents {
        key: Some(b"key".to_vec()),
        payload: b"payload".to_vec(),
        headers: [("name".to_owned(), "value".to_owned())].into(),
    };
    let scripts = [plain, unusual_contents(), large].map(|contents| {
        // Equal contents do not make the second message a duplicate.
        let mut script = [published(0), vec![publish_contents(TOPIC, contents); 2]].concat();
        script.extend([
            poll_contents(GROUP, ALICE, 1),
            leave(GROUP, ALICE),
            joining(GROUP, BOB, &[TOPIC]),
            poll_contents(GROUP, BOB, 1),
            joining_group(GROUP_C, ALICE, &[TOPIC]),
            poll_contents(GROUP_C, ALICE, 1),
            poll_contents(GROUP_C, ALICE, 1),
        ]);
        script
    });

    let verdict = property
        .every(shrink::never(scripts), delivers_published_contents)
        .and_then(|| check_equal_messages(property));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

fn delivers_published_contents(case: &Case<'_>) -> Result<(), Violation> {
    let mut sent = None;
    for (at, step, response) in case.steps() {
        match (step, response) {
            // Refusing a message does no harm.
            (_, Response::publish_contents(false)) => break,
            (Step::publish_contents { letter, .. }, _) => sent = Some(letter),
            (_, Response::poll_contents(actual)) if actual.first() != sent => {
                return Err(Violation::new(at, "the published contents", format!("{actual:?}")));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Helper: requires that `ExactlyOnce` delivers two messages with equal contents to one poll or to
/// the next.
fn check_equal_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = [
        create(TOPIC, 1),
        join(GROUP, ALICE, vec![TOPIC], Semantics::ExactlyOnce),
        publish_contents(TOPIC, unusual_contents()),
        publish_contents(TOPIC, unusual_contents()),
        drain(GROUP),
    ];
    property.every(shrink::never([&script]), |case| {
        for (at, _, response) in case.steps() {
            if *response == Response::publish_contents(false) {
                break;
            }
            if let Response::drain(drained) = response {
                let expected = "m1 and m2, which have different IDs";
                ensure!(
                    records_of(drained).count() >= 2,
                    Violation::new(at, expected, format!("{drained:?}"))
                );
            }
        }
        Ok(())
    })
}

/// R11: a message that is rejected many times is still delivered or is a dead letter, with its
/// contents. Other groups still receive it, and no other message is lost with it.
pub fn rejected_messages_are_never_dropped(property: &mut PropertyRunner<Script>) -> Verdict {
    let rejected = [
        create_dead_letters(TOPIC),
        joining(GROUP_B, ALICE, &[TOPIC]),
        refuse(GROUP, ALICE, 8),
    ];
    let script = [
        &published(1)[..],
        &rejected,
        &[poll(GROUP, ALICE, 1), dead_letters(TOPIC), drain(GROUP_B)],
    ]
    .concat();
    let verdict = property.every(shrink::never([&script]), |case| {
        let mut is_kept = false;
        for (at, _, response) in case.steps() {
            match response {
                Response::poll(Ok(records)) => is_kept = !records.is_empty(),
                Response::dead_letters(ids) if !is_kept && ids.is_empty() => {
                    return Err(Violation::new(at, "m1, which is no longer delivered", "no dead letter"));
                }
                Response::drain(drained) if drained.polls.is_empty() => {
                    return Err(Violation::new(
                        at,
                        "m1, which this group has not rejected",
                        "no message",
                    ));
                }
                _ => {}
            }
        }
        Ok(())
    });
    require_delivery(property, Semantics::AtLeastOnce, verdict)
        .and_then(|| check_earlier_message(property))
        .and_then(|| check_rejected_contents(property))
        .and_then(|| check_dead_letter_histories(property))
}

/// Helper: requires that no message is lost among dead letters, even if their topic refuses them.
fn check_dead_letter_histories(property: &mut PropertyRunner<Script>) -> Verdict {
    let filter = caller_filter(property);
    let below_any_payload = Some(1);
    let scripts = prop_oneof![
        2 => histories_with_dead_letters(None),
        1 => histories_with_dead_letters(below_any_payload),
    ];

    let ending = [dead_letters(TOPIC)];
    property
        .cases(PAIR_CASES)
        .forall(with_suffix(scripts.prop_map(filter), &ending), rejections_are_safe)
}

/// Helper: rejects `m2` five times while `m1` is unacknowledged. Neither may be lost.
fn check_earlier_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = published(2);
    script.push(create_dead_letters(TOPIC));
    script.extend(vec![[poll(GROUP, ALICE, 2), nack_offsets(GROUP, ALICE, vec![(TOPIC, 1)])]; MAX_REJECTIONS].concat());
    script.extend([
        leave(GROUP, ALICE),
        joining(GROUP, BOB, &[TOPIC]),
        drain(GROUP),
        dead_letters(TOPIC),
    ]);

    property.every(shrink::never([&script]), |case| {
        let mut kept = Vec::new();
        for (at, _, response) in case.steps() {
            match response {
                Response::drain(drained) => kept.extend(records_of(drained).map(|record| record.message.as_str())),
                Response::dead_letters(ids) => {
                    kept.extend(ids.iter().map(String::as_str));
                    for id in ["m1", "m2"] {
                        let expected = format!("{id} is delivered again or is a dead letter");
                        ensure!(
                            kept.contains(&id),
                            Violation::new(at, expected, format!("{id} is lost"))
                        );
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Helper: requires that a redelivery and a dead letter keep their contents. They may gain headers.
fn check_rejected_contents(property: &mut PropertyRunner<Script>) -> Verdict {
    let sent = unusual_contents();
    let script = |rejections| {
        vec![
            create(TOPIC, 1),
            create(DEAD_LETTERS, 1),
            joining(GROUP, ALICE, &[TOPIC]),
            joining(GROUP_B, ALICE, &[DEAD_LETTERS]),
            publish_contents(TOPIC, sent.clone()),
            refuse(GROUP, ALICE, rejections),
            poll_contents(GROUP, ALICE, 1),
            poll_contents(GROUP_B, ALICE, 1),
        ]
    };
    let is_intact = |found: &Contents| {
        let has_headers = sent
            .headers
            .iter()
            .all(|(name, value)| found.headers.get(name) == Some(value));
        found.key == sent.key && found.payload == sent.payload && has_headers
    };

    property.every(shrink::never([1, 8].map(script)), |case| {
        for (at, _, response) in case.steps() {
            if let Response::poll_contents(actual) = response {
                ensure!(
                    actual.iter().all(is_intact),
                    Violation::new(at, "the published contents", format!("{actual:?}"))
                );
            }
        }
        Ok(())
    })
}
