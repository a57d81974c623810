//! The corners that a critical check and an ordinary check both run, each with its own property.

use std::time::Duration;

use ex06_protocol::{Client, Script, Slot, Step, WAIT_MS, steps::*};
use judge::generators::{Outage, boundary_durations, boundary_values, outages};
use judge::{PropertyRunner, Verdict};

use crate::judge::demand::Demand;
use crate::judge::rebalancing::member;
use crate::judge::scenarios::{
    configured, create_with_retention, empty_topic, published, repeated, subscribe, two_topics,
};
use crate::judge::{
    ALICE, ALL, BOB, BRIEF_MS, DEFAULT_RETENTION_MS, GROUP, GROUP_B, Property, SEVERAL, TOPIC, TOPIC_B,
};

/// The most members, groups or topics in a script with rebalances, each of which may visit them all.
pub const MOST_MEMBERS: Slot = 65;
/// The most partitions of a topic whose messages are read.
pub const MOST_PARTITIONS: u16 = 257;
/// The most partitions of a topic whose messages time out together.
const MOST_LATE_PARTITIONS: u8 = 33;
/// The most times that a fault comes back.
const MOST_FAULTS: usize = 17;
/// A count that becomes 1 in 16 bits.
pub const PAST_U16: usize = (1 << 16) + 1;

/// Helper: checks `holds` on each of the `scripts`, which are corners.
pub fn check_corners(property: &mut PropertyRunner<Script>, scripts: &[Vec<Step>], holds: Property<'_>) -> Verdict {
    property.corners(|property| property.every(scripts.to_vec(), holds))
}

/// Returns `count` keys, which come round again after 256.
fn keys(count: usize) -> Vec<Option<u8>> {
    (0..=u8::MAX).cycle().take(count).map(Some).collect()
}

/// Returns the steps that publish `count` messages with keys to the first topic.
pub fn publish_keys(count: usize) -> Vec<Step> {
    keys(count).into_iter().map(|key| publish(TOPIC, key)).collect()
}

/// Returns durations from `shortest_ms` up to a year, in milliseconds.
pub fn long_durations_ms(shortest_ms: u64) -> Vec<u64> {
    let durations = boundary_durations(Duration::from_millis(shortest_ms)..=Duration::from_hours(24 * 366));
    let to_millis = |duration: Duration| u64::try_from(duration.as_millis()).expect("a year fits in 64 bits");
    durations.into_iter().map(to_millis).collect()
}

/// Helper: checks `holds` on unusual values of `max_messages`, and on many messages and partitions.
pub fn reading_corners(property: &mut PropertyRunner<Script>, demand: Demand, holds: Property<'_>) -> Verdict {
    let mut max_messages_is_misread = published(2, &[]);
    for max in boundary_values(1..=PAST_U16) {
        max_messages_is_misread.extend([publish(TOPIC, None), consume(ALICE, max)]);
    }
    max_messages_is_misread.push(drain(GROUP));

    let long_poll_skips_messages = |count| published(count + 2, &[poll(ALICE, count), drain(GROUP)]);

    let batch_or_partition_is_cut = |partitions: u16| {
        let count = usize::from(partitions);
        let mut script = vec![
            create(TOPIC, partitions),
            subscribe(ALICE, &[TOPIC]),
            publish_batch(TOPIC, keys(count)),
        ];
        script.extend(publish_keys(count));
        script.extend([consume(ALICE, 2 * count), drain(GROUP)]);
        script
    };

    // More keys than a cache of partitions holds come between the two uses of each key.
    let key_moves = [vec![create(TOPIC, 7)], publish_keys(2 * SEVERAL)].concat();

    check_corners(property, &[max_messages_is_misread, key_moves], holds)
        .and_then(|| demand.check_sizes(property, SEVERAL, long_poll_skips_messages, holds))
        .and_then(|| demand.check_sizes(property, MOST_PARTITIONS, batch_or_partition_is_cut, holds))
}

/// Helper: checks `holds` on repeated departures, and on many members, groups and topics.
pub fn membership_corners(property: &mut PropertyRunner<Script>, demand: Demand, holds: Property<'_>) -> Verdict {
    check_corners(property, &repeated_departures(), holds)
        .and_then(|| demand.check_sizes(property, MOST_MEMBERS, many_members_lose_messages, holds))
        .and_then(|| demand.check_sizes(property, MOST_MEMBERS, many_groups_and_topics_lose_messages, holds))
}

/// Returns scripts in which the two members of a group are away again and again, also together.
fn repeated_departures() -> Vec<Vec<Step>> {
    let absences = [ALICE, BOB].map(|client| Outage {
        begin: vec![leave(client)],
        end: vec![subscribe(client, &[TOPIC])],
    });

    // Each round ends with held messages, but acknowledges the older ones. A message that comes a
    // third time may become a dead letter, and then proves nothing.
    let work = |_| {
        vec![
            consume(ALICE, ALL),
            consume(BOB, ALL),
            publish(TOPIC, Some(0)),
            publish(TOPIC, Some(1)),
            poll(ALICE, 1),
            poll(BOB, 1),
        ]
    };

    let opening = [create(TOPIC, 2), subscribe(ALICE, &[TOPIC]), subscribe(BOB, &[TOPIC])];
    let ending = [publish(TOPIC, None), drain(GROUP)];
    let scripts = outages(&absences, MOST_FAULTS, work).into_iter();
    scripts
        .map(|faults| [&opening[..], &faults, &ending].concat())
        .collect()
}

/// Returns a script in which `count` members hold messages, and all but the last then leave.
fn many_members_lose_messages(count: Slot) -> Vec<Step> {
    let members = Vec::from_iter((0..count).map(member));

    let mut script = vec![create(TOPIC, count)];
    script.extend(members.iter().map(|client| subscribe(*client, &[TOPIC])));
    script.extend(publish_keys(2 * members.len()));
    script.extend(members.iter().map(|client| poll(*client, 1)));
    script.extend(members[..members.len() - 1].iter().map(|client| leave(*client)));
    script.push(drain(GROUP));
    script
}

/// Returns a script in which one group reads `count` topics, and `count` groups read one topic.
fn many_groups_and_topics_lose_messages(count: Slot) -> Vec<Step> {
    let topics = Vec::from_iter(0..count);

    let mut script = Vec::from_iter(topics.iter().map(|topic| create(*topic, 1)));
    script.push(subscribe(ALICE, &topics));
    script.extend((GROUP_B..count).map(|group| subscribe(Client { group, ..ALICE }, &[TOPIC])));
    script.extend(topics.iter().map(|topic| publish(*topic, None)));
    script.extend([consume(ALICE, ALL), rejoin(ALICE)]);
    script.extend((0..count).map(drain));
    script
}

/// Helper: checks `holds` on repeated timeouts, and on many messages and partitions that time out
/// together.
pub fn timeout_corners(property: &mut PropertyRunner<Script>, demand: Demand, holds: Property<'_>) -> Verdict {
    let round = [publish(TOPIC, None), poll(ALICE, 1), linger(WAIT_MS), drain(GROUP)];
    let timeouts_run_out = [empty_topic(), repeated(&round, MOST_FAULTS)].concat();
    let mut scripts = vec![configured(ack_timeout(BRIEF_MS), timeouts_run_out)];

    let long_redelivery_is_cut = |count| {
        configured(
            ack_timeout(BRIEF_MS),
            published(count, &[poll(ALICE, count), linger(WAIT_MS), drain(GROUP)]),
        )
    };

    // Each partition has a message that has timed out, and a new message behind it.
    let hold_all = [poll(ALICE, ALL), poll(ALICE, ALL)];
    // A drain polls too few messages at once to reach a second partition.
    let poll_late = [linger(WAIT_MS), poll(ALICE, ALL), drain(GROUP)];

    let mut only_one_topic_times_out = two_topics(1, &hold_all);
    only_one_topic_times_out.extend([publish(TOPIC, None), publish(TOPIC_B, None)]);
    only_one_topic_times_out.extend_from_slice(&poll_late);
    scripts.push(configured(ack_timeout(BRIEF_MS), only_one_topic_times_out));

    let only_some_partitions_time_out = |partitions: u8| {
        let messages = Vec::from_iter((0..partitions).map(|key| publish(TOPIC, Some(key))));
        let start = [create(TOPIC, partitions.into()), subscribe(ALICE, &[TOPIC])];
        let script = [&start[..], &messages, &hold_all, &messages, &poll_late].concat();
        configured(ack_timeout(BRIEF_MS), script)
    };

    check_corners(property, &scripts, holds)
        .and_then(|| demand.check_sizes(property, SEVERAL, long_redelivery_is_cut, holds))
        .and_then(|| demand.check_sizes(property, MOST_LATE_PARTITIONS, only_some_partitions_time_out, holds))
}

/// Helper: checks `holds` on long retentions of the broker and of a topic.
pub fn retention_corners(property: &mut PropertyRunner<Script>, holds: Property<'_>) -> Verdict {
    let long_retention_is_cut = |retention_ms| {
        vec![
            retention(retention_ms),
            create(TOPIC, 1),
            create_with_retention(TOPIC_B, retention_ms),
            subscribe(ALICE, &[TOPIC, TOPIC_B]),
            publish(TOPIC, None),
            publish(TOPIC_B, None),
            cleanup(),
            consume(ALICE, 1),
            drain(GROUP),
        ]
    };

    let retentions_ms = long_durations_ms(DEFAULT_RETENTION_MS).into_iter();
    let scripts = Vec::from_iter(retentions_ms.map(long_retention_is_cut));
    check_corners(property, &scripts, holds)
}
