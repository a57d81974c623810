//! Checks of Kafka's consumer groups and of `auto_offset_reset`.

use ex18_protocol::{
    Reset::{Earliest, Latest},
    Script, Step,
    steps::*,
};
use judge::{PropertyRunner, Verdict, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::kafka::{drain_all, sending};
use crate::judge::offsets::reads_every_offset;
use crate::judge::{ALL, after, for_related};

fn consumer() -> impl Strategy<Value = u8> {
    0..3_u8
}

/// Creates a member of group 0 that reads topic 0.
fn member(c: u8) -> Step {
    join(c, Some(0), Earliest, vec![0])
}

/// R7: each message of a topic goes to one member of a group, and none is missing in the end.
pub fn kafka_group_members_share_the_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => sending(1), 3 => consumer().prop_map(poll)];
    let beginning: Vec<Step> = (0..3).map(member).collect();
    let ending = drain_all();
    property
        .cases(96)
        .forall(with_suffix(after(beginning, steps, 24), &ending), reads_every_offset)
        .and_then(|| {
            // Members may subscribe to different topics.
            let script = [
                member(0),
                join(1, Some(0), Earliest, vec![0, 1]),
                join(2, Some(0), Earliest, vec![2]),
                send(0, None),
                send(1, None),
                send(2, None),
                poll_all(0, ALL),
                poll_all(1, ALL),
                poll_all(2, ALL),
            ];
            property.every(shrink::never([&script]), reads_every_offset)
        })
}

/// R7, R4: a group receives each message of each partition once, in offset order.
pub fn kafka_group_reads_each_partition_once_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => sending(1), 3 => consumer().prop_map(poll)];
    let beginning = [create(0, 4)].into_iter().chain((0..3).map(member)).collect();
    let ending = drain_all();
    property
        .cases(96)
        .forall(with_suffix(after(beginning, steps, 24), &ending), reads_every_offset)
        .and_then(|| {
            // A `latest` member skips nothing in partitions that its group has not reached yet.
            let sends = (0..12).map(|key| send(0, Some(key))).collect();
            let script = [
                vec![create(0, 4), member(0)],
                sends,
                vec![poll(0), join(1, Some(0), Latest, vec![0])],
            ]
            .concat();
            property
                .cases(1)
                .forall(with_suffix(Just(script), &drain_all()), reads_every_offset)
        })
}

/// R7: each group reads everything at its own pace, and so does a consumer without a group.
pub fn kafka_groups_read_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => sending(1), 3 => consumer().prop_map(poll)];
    let beginning = vec![
        join(0, Some(0), Earliest, vec![0]),
        join(1, Some(1), Earliest, vec![0]),
        join(2, None, Earliest, vec![0]),
    ];
    let ending = drain_all();
    property
        .cases(72)
        .forall(with_suffix(after(beginning, steps, 24), &ending), reads_every_offset)
        .and_then(|| {
            let script = [
                vec![send(0, None)],
                for_related(&[|g| join(g, Some(g), Earliest, vec![0]), poll]),
            ]
            .concat();
            property.every(shrink::never([&script]), reads_every_offset)
        })
}

/// R7: no message is lost or repeated when members join and leave a group.
pub fn kafka_group_loses_nothing_when_members_change(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => sending(1),
        1 => consumer().prop_map(member),
        1 => consumer().prop_map(leave),
        4 => consumer().prop_map(poll),
    ];
    let beginning = vec![member(0), member(1)];
    let ending = [vec![member(0)], drain_all()].concat();
    property
        .cases(96)
        .forall(with_suffix(after(beginning, steps, 30), &ending), reads_every_offset)
        .and_then(|| {
            let script = [
                member(0),
                member(1),
                send(0, None),
                leave(0),
                poll(1),
                leave(1),
                send(0, None),
                member(2),
                poll_all(2, ALL),
            ];
            property.every(shrink::never([&script]), reads_every_offset)
        })
}

/// R8: with `latest`, a new group or a consumer without a group skips only the existing messages.
pub fn offset_reset_latest_skips_existing_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let group = || prop_oneof![Just(None), Just(Some(0_u8))];
    let script = (vec(sending(1), 1..6), group(), vec(sending(1), 0..6)).prop_map(|(before, group, afterwards)| {
        let joined = vec![join(0, group, Latest, vec![0])];
        [before, joined, afterwards].concat()
    });
    let ending = [poll_all(0, ALL)];
    property
        .cases(64)
        .forall(with_suffix(script, &ending), reads_every_offset)
        .and_then(|| {
            // The starting position is chosen for each topic, when it is first subscribed.
            let script = |group| {
                vec![
                    send(0, None),
                    send(1, None),
                    send(1, None),
                    send(2, None),
                    join(0, group, Latest, vec![0, 1]),
                    send(0, None),
                    poll(0),
                    send(0, None),
                    send(2, None),
                    subscribe(0, vec![0, 2]),
                    poll(0),
                    poll(0),
                    send(2, None),
                    poll_all(0, ALL),
                ]
            };
            property
                .every(shrink::never([script(None)]), reads_every_offset)
                .and_then(|| property.every(shrink::never([script(Some(0))]), reads_every_offset))
        })
        .and_then(|| {
            // A topic that appears after the first poll has no messages to skip.
            let script = |group| {
                [
                    join(0, group, Latest, vec![]),
                    subscribe(0, vec![0]),
                    poll(0),
                    send(0, None),
                    send(0, None),
                    poll_all(0, ALL),
                ]
            };
            property
                .every(shrink::never([script(None)]), reads_every_offset)
                .and_then(|| property.every(shrink::never([script(Some(0))]), reads_every_offset))
        })
}

/// R8: a group that has a position goes on from there, whatever `auto_offset_reset` says.
pub fn kafka_group_resumes_from_its_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_usize, 1..6_usize, 0..4_usize, any::<bool>()).prop_map(|(sent, polled, more, leaves)| {
        let first = vec![member(0)].into_iter().chain(vec![send(0, None); sent]);
        let read = vec![poll(0); polled.min(sent)]
            .into_iter()
            .chain(leaves.then(|| leave(0)));
        let second = vec![send(0, None); more]
            .into_iter()
            .chain([join(1, Some(0), Latest, vec![0])]);
        first.chain(read).chain(second).collect::<Vec<Step>>()
    });
    let ending = drain_all();
    property
        .cases(64)
        .forall(with_suffix(script, &ending), reads_every_offset)
        .and_then(|| {
            let script = [
                member(0),
                send(0, None),
                poll(0),
                leave(0),
                send(0, None),
                join(1, Some(0), Latest, vec![0]),
                leave(1),
                member(2),
                poll(2),
            ];
            property.every(shrink::never([&script]), reads_every_offset)
        })
}

/// R8, R4: with `latest`, a consumer starts at the end of each partition.
pub fn offset_reset_latest_applies_to_each_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let sends = |count| Vec::from_iter((0..count).map(|key| send(0, Some(key))));
    let scripts = (0..9_u8, proptest::option::of(Just(0))).prop_map(|(count, group)| {
        [
            vec![create(0, 4)],
            sends(count),
            vec![join(0, group, Latest, vec![0])],
            sends(12),
        ]
        .concat()
    });
    property
        .cases(12)
        .forall(with_suffix(scripts, &drain_all()), reads_every_offset)
}
