//! Checks of Kafka's consumer groups and of `auto_offset_reset`.

use ex18_protocol::Reset::{Earliest, Latest};
use ex18_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink, with_suffix};
use proptest::sample::select;
use proptest::{collection::vec, prelude::*};

use crate::judge::model::reads_every_offset;
use crate::judge::scripts::*;

/// A topic besides [`TOPIC`] and [`OTHER`].
const THIRD_TOPIC: Slot = 2;

/// Checks [`reads_every_offset`] on `histories`, after each of which all consumers are drained, and
/// then on the `fixed` scripts.
fn check_offsets(
    property: &mut PropertyRunner<Script>,
    histories: impl Strategy<Value = Vec<Step>>,
    fixed: &[Vec<Step>],
) -> Verdict {
    property
        .forall(with_suffix(histories, &drain_all()), reads_every_offset)
        .and_then(|| property.every(shrink::never(fixed), reads_every_offset))
}

/// Generates a send to [`TOPIC`], or a poll by one of three consumers.
fn send_or_poll() -> impl Strategy<Value = Step> {
    prop_oneof![sending(1), one_of_three().prop_map(poll)]
}

/// Creates a consumer of [`TOPIC`] with `auto_offset_reset` set to `latest`.
fn join_at_latest(consumer: Slot, group: Option<Slot>) -> Step {
    join(consumer, group, Latest, vec![TOPIC])
}

/// R5: each group reads everything at its own pace, and so does a consumer without a group.
pub fn kafka_groups_read_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![
        send(TOPIC, None),
        member(0),
        join(1, Some(OTHER), Earliest, vec![TOPIC]),
        lone_consumer(2, &[TOPIC]),
    ];
    let histories = after(beginning, send_or_poll(), 24);

    check_offsets(property.cases(72), histories, &[])
}

/// R18: with `latest`, a new reader skips exactly the messages that exist at the time of
/// `subscribe`.
pub fn offset_reset_latest_skips_existing_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let groups = [None, Some(GROUP)];
    let parts = (vec(sending(1), 1..6), select(groups.to_vec()), vec(sending(1), 0..6));
    let histories = parts.prop_map(|(earlier_sends, group, later_sends)| {
        [earlier_sends, vec![join_at_latest(0, group)], later_sends].concat()
    });

    let fixed = [
        groups.map(start_is_chosen_once_for_all_topics),
        groups.map(new_topic_is_skipped),
    ]
    .concat();
    check_offsets(property.cases(64), histories, &fixed)
}

/// Returns a script that adds a topic to a `latest` subscription. Each topic must start where it
/// ended when it was first subscribed.
fn start_is_chosen_once_for_all_topics(group: Option<Slot>) -> Vec<Step> {
    vec![
        send(TOPIC, None),
        send(OTHER, None),
        send(OTHER, None),
        send(THIRD_TOPIC, None),
        join(0, group, Latest, vec![TOPIC, OTHER]),
        send(TOPIC, None),
        poll(0),
        send(TOPIC, None),
        send(THIRD_TOPIC, None),
        subscribe(0, vec![TOPIC, THIRD_TOPIC]),
        poll(0),
        poll(0),
        send(THIRD_TOPIC, None),
        drain(0),
    ]
}

/// Returns a script whose topic appears after the first poll, and so has no messages to skip.
fn new_topic_is_skipped(group: Option<Slot>) -> Vec<Step> {
    vec![
        join(0, group, Latest, vec![]),
        subscribe(0, vec![TOPIC]),
        poll(0),
        send(TOPIC, None),
        send(TOPIC, None),
        drain(0),
    ]
}

/// R18: a group that has a position goes on from there, whatever `auto_offset_reset` says.
pub fn kafka_group_resumes_from_its_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let sizes = (1..6_usize, 1..6_usize, 0..4_usize, any::<bool>());
    let histories = sizes.prop_map(|(sends, polls, later_sends, first_member_leaves)| {
        let mut script = vec![member(0)];
        script.extend(vec![send(TOPIC, None); sends]);
        script.extend(vec![poll(0); polls.min(sends)]);
        if first_member_leaves {
            script.push(leave(0));
        }

        script.extend(vec![send(TOPIC, None); later_sends]);
        script.push(join_at_latest(1, Some(GROUP)));
        script
    });

    let latest_member_moves_the_position = vec![
        member(0),
        send(TOPIC, None),
        poll(0),
        leave(0),
        send(TOPIC, None),
        join_at_latest(1, Some(GROUP)),
        leave(1),
        member(2),
        poll(2),
    ];

    check_offsets(property.cases(64), histories, &[latest_member_moves_the_position])
}

/// R18, R16: with `latest`, a consumer starts at the end of each partition.
pub fn offset_reset_latest_applies_to_each_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    const LATER_KEYS: u8 = 12;

    let histories = (0..9_u8, select(vec![None, Some(GROUP)])).prop_map(|(earlier_keys, group)| {
        let mut script = vec![create(TOPIC, 4)];
        script.extend(send_keys(TOPIC, earlier_keys));
        script.push(join_at_latest(0, group));
        script.extend(send_keys(TOPIC, LATER_KEYS));
        script
    });

    property
        .cases(12)
        .forall(with_suffix(histories, &drain_all()), reads_every_offset)
}
