//! Checks of the delivery guarantees: at most once, at least once and exactly once.

use ex06_protocol::{Response, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::group_model::{each_message_once, nothing_lost, nothing_twice};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic, two_topics, unusual_contents, with};
use crate::judge::{
    ALICE, ALL, BOB, CAROL, CASES, Case, GROUP, GROUP_B, TOPIC, after, consumer, joining, poll_size, publishing_to,
};

/// Timeouts that become 1 ms in 16 bits and in 32 bits.
const WRAPPING_TIMEOUTS_MS: [u64; 2] = [65_537, (1 << 32) + 1];

fn polling() -> impl Strategy<Value = Step> {
    (consumer(), poll_size()).prop_map(|(c, max)| poll(GROUP, c, max))
}

/// R7: as long as nothing fails, each guarantee delivers each message once.
pub fn all_semantics_deliver_once_without_failures(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = vec![Semantics::AtMostOnce, Semantics::AtLeastOnce, Semantics::ExactlyOnce];
    let steps = prop_oneof![3 => publishing_to(0..1_u8), 2 => polling()];
    let script = (select(all), vec(steps, 1..20)).prop_map(|(semantics, steps)| {
        let joins = (0..2).map(|c| join(GROUP, c, vec![TOPIC], semantics));
        [create(TOPIC, 3)]
            .into_iter()
            .chain(joins)
            .chain(steps)
            .collect::<Vec<_>>()
    });
    let ending = [0, 1, 0, 1, 0, 1].map(|c| poll(GROUP, c, ALL));
    property
        .cases(CASES)
        .forall(with_suffix(script, &ending), each_message_once)
        .and_then(|| {
            // Equal contents do not make a duplicate, and neither does delivery to another group.
            let script = |semantics| {
                vec![
                    create(TOPIC, 1),
                    join(GROUP, ALICE, vec![TOPIC], semantics),
                    join(GROUP_B, ALICE, vec![TOPIC], semantics),
                    publish_contents(TOPIC, unusual_contents()),
                    publish_contents(TOPIC, unusual_contents()),
                    poll(GROUP, ALICE, 3),
                    poll(GROUP_B, ALICE, 3),
                ]
            };
            compare(
                property,
                &[Semantics::AtMostOnce, Semantics::AtLeastOnce, Semantics::ExactlyOnce].map(script),
            )
        })
}

/// R7: `AtMostOnce` never delivers a message twice, even after timeouts or membership changes.
pub fn at_most_once_never_repeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let joins = || consumer().prop_map(|c| join(GROUP, c, vec![TOPIC], Semantics::AtMostOnce));
    let steps = prop_oneof![
        6 => publishing_to(0..1_u8),
        2 => joins(),
        1 => consumer().prop_map(|c| leave(GROUP, c)),
        1 => Just(wait()),
        6 => polling(),
    ];
    let beginning = vec![
        ack_timeout(1),
        create(TOPIC, 2),
        join(GROUP, ALICE, vec![TOPIC], Semantics::AtMostOnce),
    ];
    let verdict = property.cases(32).forall(after(beginning, steps, 30), nothing_twice);
    require_delivery(property, Semantics::AtMostOnce, verdict).and_then(|| {
        compare(
            property,
            &[vec![
                ack_timeout(1),
                create(TOPIC, 1),
                join(GROUP, ALICE, vec![TOPIC], Semantics::AtMostOnce),
                fill(TOPIC, 3),
                poll(GROUP, ALICE, 1),
                wait(),
                poll(GROUP, ALICE, 1),
                rejoin(GROUP, ALICE),
                poll(GROUP, ALICE, 3),
            ]],
        )
    })
}

/// R8: when a consumer leaves, exactly its unacknowledged messages are redelivered.
pub fn unacknowledged_messages_are_redelivered_after_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        5 => publishing_to(0..1_u8),
        1 => consumer().prop_map(|c| joining(GROUP, c, &[TOPIC])),
        1 => consumer().prop_map(|c| leave(GROUP, c)),
        4 => polling(),
        2 => consumer().prop_map(|c| acknowledge(GROUP, c)),
    ];
    let beginning = vec![
        create(TOPIC, 2),
        joining(GROUP, ALICE, &[TOPIC]),
        joining(GROUP, BOB, &[TOPIC]),
    ];
    // The leaving consumer may hold messages of a partition that has since been reassigned.
    let overtaken = (vec(publishing_to(0..1_u8), 1..12), poll_size()).prop_map(|(published, held)| {
        let beginning = vec![create(TOPIC, 2), joining(GROUP, BOB, &[TOPIC])];
        [
            beginning,
            published,
            vec![
                poll(GROUP, BOB, held),
                joining(GROUP, ALICE, &[TOPIC]),
                leave(GROUP, BOB),
            ],
        ]
        .concat()
    });
    let script = prop_oneof![3 => after(beginning, steps, 24), 1 => overtaken];
    let ending = [
        joining(GROUP, ALICE, &[TOPIC]),
        leave(GROUP, BOB),
        leave(GROUP, CAROL),
        poll(GROUP, ALICE, ALL),
        poll(GROUP, ALICE, ALL),
    ];
    property
        .cases(CASES)
        .forall(with_suffix(script, &ending), nothing_lost)
        .and_then(|| {
            let handover = |first, second| {
                vec![
                    create(TOPIC, 1),
                    joining(GROUP, first, &[TOPIC]),
                    fill(TOPIC, 2),
                    poll(GROUP, first, 2),
                    joining(GROUP, second, &[TOPIC]),
                    leave(GROUP, first),
                    poll(GROUP, second, 3),
                ]
            };
            compare(property, &[handover(0, 1), handover(1, 0)])
        })
}

/// R8: with `AtLeastOnce`, exactly the unacknowledged messages are redelivered after the timeout.
pub fn unacknowledged_messages_are_redelivered_after_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        [(1, 0), (3, 1), (2, 2), (130, 1)].map(|(messages, acknowledged)| vec![time_out(messages, acknowledged)]);
    property
        .every(scripts, |case| {
            for (at, step, seen) in case.steps() {
                let (Step::time_out { messages, acknowledged }, Response::time_out(Some(again))) = (step, seen) else {
                    continue;
                };
                // The driver wraps the index around.
                let first = acknowledged
                    .checked_sub(1)
                    .and_then(|last| last.checked_rem(*messages))
                    .map_or(0, |last| last + 1);
                if !again.iter().copied().eq(u64::from(first)..u64::from(*messages)) {
                    return Err(Violation::new(
                        at,
                        format!("offsets {first}..{messages}, in order"),
                        format!("{again:?}"),
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| {
            let rounds = vec![[poll(GROUP, ALICE, 1), wait()]; 7].concat();
            compare(property, &[with(ack_timeout(1), one_topic(1, &rounds))])
        })
}

/// R8: a message is redelivered `ack_timeout_ms` after its latest delivery, and no sooner.
pub fn each_delivery_has_its_own_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = two_topics(1, &[poll(GROUP, ALICE, 2), wait(), poll(GROUP, ALICE, 2)]);
    let scripts = WRAPPING_TIMEOUTS_MS.map(|millis| with(ack_timeout(millis), script.clone()));
    compare(property, &scripts)
        .and_then(|| property.every(shrink::never([[poll_around_timeouts()]]), redelivers_once_per_timeout))
        .and_then(|| {
            let script = two_topics(
                1,
                &[
                    poll(GROUP, ALICE, 2),
                    rejoin(GROUP, ALICE),
                    poll(GROUP, ALICE, 2),
                    wait(),
                    poll(GROUP, ALICE, 2),
                ],
            );
            compare(property, &[with(ack_timeout(1), script)])
        })
        .and_then(|| {
            let polls = vec![[wait(), poll(GROUP, ALICE, 1)]; 12].concat();
            property.every(
                shrink::never([with(ack_timeout(20), one_topic(12, &polls))]),
                redelivers_first_message,
            )
        })
}

fn redelivers_once_per_timeout(case: &Case<'_>) -> Result<(), Violation> {
    let expected: Vec<[Vec<u64>; 2]> = (1..=3).map(|count| [(0..count).collect(), Vec::new()]).collect();
    for (at, _, response) in case.steps() {
        if let Response::poll_around_timeouts(Some(actual)) = response
            && *actual != expected
        {
            return Err(Violation::new(
                at,
                format!("offsets {expected:?}"),
                format!("offsets {actual:?}"),
            ));
        }
    }
    Ok(())
}

/// Requires a second delivery of offset 0: newer deliveries must not postpone its timeout.
fn redelivers_first_message(case: &Case<'_>) -> Result<(), Violation> {
    let (mut last, mut deliveries) = (0, 0);
    for (at, _, response) in case.steps() {
        if let Response::poll(Ok(records)) = response {
            deliveries += records.iter().filter(|record| record.offset == 0).count();
        }
        last = at;
    }
    if deliveries < 2 {
        return Err(Violation::new(
            last,
            "m1 has been redelivered, because its timeout has passed",
            "no redelivery",
        ));
    }
    Ok(())
}
