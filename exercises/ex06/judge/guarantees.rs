//! Checks of the delivery guarantees: at most once, at least once and exactly once.

use ex06_protocol::{Response, Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::group_model::{each_message_once, nothing_lost, nothing_twice};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{compare, fill, one_topic, two_topics, unusual_contents, with};
use crate::judge::{CASES, Case, after, consumer, joining, poll_size, publishing_to};

fn polling() -> impl Strategy<Value = Step> {
    (consumer(), poll_size()).prop_map(|(c, max)| poll(0, c, max))
}

/// R7: as long as nothing fails, each guarantee delivers each message once.
pub fn all_semantics_deliver_once_without_failures(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = vec![Semantics::AtMostOnce, Semantics::AtLeastOnce, Semantics::ExactlyOnce];
    let steps = prop_oneof![3 => publishing_to(0..1_u8), 2 => polling()];
    let script = (select(all), vec(steps, 1..20)).prop_map(|(semantics, steps)| {
        let joins = (0..2).map(|c| join(0, c, vec![0], semantics));
        [create(0, 3)].into_iter().chain(joins).chain(steps).collect::<Vec<_>>()
    });
    let ending = [0, 1, 0, 1, 0, 1].map(|c| poll(0, c, 255));
    property
        .cases(CASES)
        .forall(with_suffix(script, &ending), each_message_once)
        .and_then(|| {
            // Equal contents do not make a duplicate, and neither does delivery to another group.
            let script = |semantics| {
                vec![
                    create(0, 1),
                    join(0, 0, vec![0], semantics),
                    join(1, 0, vec![0], semantics),
                    publish_contents(0, unusual_contents()),
                    publish_contents(0, unusual_contents()),
                    poll(0, 0, 3),
                    poll(1, 0, 3),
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
    let joins = || consumer().prop_map(|c| join(0, c, vec![0], Semantics::AtMostOnce));
    let steps = prop_oneof![
        6 => publishing_to(0..1_u8),
        2 => joins(),
        1 => consumer().prop_map(|c| leave(0, c)),
        1 => Just(wait()),
        6 => polling(),
    ];
    let beginning = vec![ack_timeout(1), create(0, 2), join(0, 0, vec![0], Semantics::AtMostOnce)];
    let verdict = property.cases(32).forall(after(beginning, steps, 30), nothing_twice);
    require_delivery(property, Semantics::AtMostOnce, verdict).and_then(|| {
        compare(
            property,
            &[vec![
                ack_timeout(1),
                create(0, 1),
                join(0, 0, vec![0], Semantics::AtMostOnce),
                fill(0, 3),
                poll(0, 0, 1),
                wait(),
                poll(0, 0, 1),
                rejoin(0, 0),
                poll(0, 0, 3),
            ]],
        )
    })
}

/// R8: when a consumer leaves, exactly its unacknowledged messages are redelivered.
pub fn unacknowledged_messages_are_redelivered_after_leave(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        5 => publishing_to(0..1_u8),
        1 => consumer().prop_map(|c| joining(0, c, &[0])),
        1 => consumer().prop_map(|c| leave(0, c)),
        4 => polling(),
        2 => consumer().prop_map(|c| acknowledge(0, c)),
    ];
    let beginning = vec![create(0, 2), joining(0, 0, &[0]), joining(0, 1, &[0])];
    // The leaving consumer may hold messages of a partition that has since been reassigned.
    let overtaken = (vec(publishing_to(0..1_u8), 1..12), poll_size()).prop_map(|(published, held)| {
        let beginning = vec![create(0, 2), joining(0, 1, &[0])];
        [
            beginning,
            published,
            vec![poll(0, 1, held), joining(0, 0, &[0]), leave(0, 1)],
        ]
        .concat()
    });
    let script = prop_oneof![3 => after(beginning, steps, 24), 1 => overtaken];
    let ending = [
        joining(0, 0, &[0]),
        leave(0, 1),
        leave(0, 2),
        poll(0, 0, 255),
        poll(0, 0, 255),
    ];
    property
        .cases(CASES)
        .forall(with_suffix(script, &ending), nothing_lost)
        .and_then(|| {
            let handover = |first, second| {
                vec![
                    create(0, 1),
                    joining(0, first, &[0]),
                    fill(0, 2),
                    poll(0, first, 2),
                    joining(0, second, &[0]),
                    leave(0, first),
                    poll(0, second, 3),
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
            let rounds = vec![[poll(0, 0, 1), wait()]; 7].concat();
            compare(property, &[with(ack_timeout(1), one_topic(1, &rounds))])
        })
}

/// R8: a message is redelivered `ack_timeout_ms` after its latest delivery, and no sooner.
pub fn each_delivery_has_its_own_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = two_topics(1, &[poll(0, 0, 2), wait(), poll(0, 0, 2)]);
    let scripts = [65_537, (1 << 32) + 1].map(|millis| with(ack_timeout(millis), script.clone()));
    compare(property, &scripts)
        .and_then(|| property.every(shrink::never([[poll_around_timeouts()]]), redelivers_once_per_timeout))
        .and_then(|| {
            let script = two_topics(1, &[poll(0, 0, 2), rejoin(0, 0), poll(0, 0, 2), wait(), poll(0, 0, 2)]);
            compare(property, &[with(ack_timeout(1), script)])
        })
        .and_then(|| {
            let polls = vec![[wait(), poll(0, 0, 1)]; 12].concat();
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
