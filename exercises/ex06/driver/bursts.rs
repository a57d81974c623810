//! Scenarios with more messages, keys or groups than a bounded collection is likely to hold.
//!
//! They ignore the errors of their setup, which show up as refused messages or empty polls.

use super::polling::call_poll;
use super::{Driver, Subscription, acks, groups, topics};
use ex06::{ConsumedMessage, DeliverySemantics};
use ex06_protocol::{Backlog, Client, GiveBack, Semantics, Slot, topic_name};
use std::collections::{HashMap, HashSet};
use std::time::Duration;

/// The only topic of a burst.
const TOPIC: Slot = 0;
/// The only consumer of a burst that has one group.
const READER: Client = Client { group: 0, consumer: 0 };

/// An acknowledgement timeout that no burst outlasts.
const HOUR_MS: u64 = 3_600_000;
/// The `max_messages` of the polls that read a backlog.
const BACKLOG_POLL: usize = 1000;
/// The number of partitions among which keys are spread.
const KEYED_PARTITIONS: u16 = 7;

/// Creates the topic with one partition, and subscribes the reader to it.
fn subscribe_reader(driver: &mut Driver, semantics: Semantics) {
    let _ = topics::create(driver, TOPIC, 1);
    let _ = groups::join(
        driver,
        READER,
        Subscription {
            topics: vec![TOPIC],
            semantics,
        },
    );
}

/// Publishes `count` messages without keys. Returns the IDs of the accepted messages.
fn publish_many(driver: &mut Driver, count: u32) -> Vec<String> {
    let topic = topic_name(TOPIC);

    let mut accepted = Vec::new();
    for _ in 0..count {
        let message = driver.next_message(None);
        let id = message.id.clone();
        if driver.broker.publish(&topic, message).is_ok() {
            accepted.push(id);
        }
    }
    accepted
}

/// Publishes `messages` messages to a new broker, and only then reads them.
pub(super) fn read_backlog(driver: &mut Driver, messages: u32) -> Backlog {
    *driver = Driver::default();
    subscribe_reader(driver, Semantics::AtMostOnce);

    let accepted = publish_many(driver, messages);
    Backlog {
        accepted: accepted.len(),
        delivered_in_order: count_deliveries_in_order(driver, &accepted),
    }
}

/// Polls, and counts the deliveries until one differs from `expected_ids` or a poll returns none.
fn count_deliveries_in_order(driver: &mut Driver, expected_ids: &[String]) -> usize {
    let mut count = 0;
    while count < expected_ids.len() {
        let deliveries = call_poll(driver, READER, BACKLOG_POLL).unwrap_or_default();
        if deliveries.is_empty() {
            break;
        }

        for delivery in deliveries {
            if expected_ids.get(count) != Some(&delivery.message.id) {
                return count;
            }
            count += 1;
        }
    }
    count
}

/// Lets the reader of a new broker hold `messages` messages, and give them all back. Returns how
/// many of them are not delivered again.
pub(super) fn return_backlog(driver: &mut Driver, messages: u16, way: GiveBack) -> usize {
    let limit = usize::from(messages);
    driver.restart(|config| {
        config.max_unacked_messages = limit;
        config.ack_timeout_ms = HOUR_MS;
    });
    subscribe_reader(driver, Semantics::AtLeastOnce);
    publish_many(driver, u32::from(messages));

    let held = poll_up_to(driver, limit);
    let mut missing = give_back(driver, held, way);
    for delivery in poll_up_to(driver, limit) {
        missing.remove(&delivery.message.id);
    }
    missing.len()
}

/// Gives back the `held` messages. Returns the IDs of the messages that must be delivered again:
/// all but those whose `nack` fails.
fn give_back(driver: &mut Driver, held: Vec<ConsumedMessage>, way: GiveBack) -> HashSet<String> {
    if way == GiveBack::Leave {
        let _ = groups::rejoin(driver, READER);
        return held.into_iter().map(|delivery| delivery.message.id).collect();
    }

    let mut rejected = HashSet::new();
    for delivery in held.into_iter().rev() {
        let place = (delivery.topic, delivery.partition);
        if acks::call_nack(driver, READER, vec![(place, delivery.offset)]).is_ok() {
            rejected.insert(delivery.message.id);
        }
    }
    rejected
}

/// Polls without acknowledging, until `limit` messages have come or a poll returns none.
fn poll_up_to(driver: &mut Driver, limit: usize) -> Vec<ConsumedMessage> {
    let mut received = Vec::new();
    while received.len() < limit {
        let deliveries = call_poll(driver, READER, limit - received.len()).unwrap_or_default();
        if deliveries.is_empty() {
            break;
        }
        received.extend(deliveries);
    }
    received
}

/// Publishes `keys` different keys to a new broker, and then the same keys in reverse order.
/// Returns how many keys changed partition.
pub(super) fn publish_keys_twice(driver: &mut Driver, keys: u16) -> usize {
    *driver = Driver::default();
    let _ = topics::create(driver, TOPIC, KEYED_PARTITIONS);

    let mut first_partitions = Vec::new();
    for key in 0..keys {
        first_partitions.push(publish_key(driver, key));
    }

    let mut moved = 0;
    for key in (0..keys).rev() {
        let first = first_partitions[usize::from(key)];
        let second = publish_key(driver, key);
        if first.is_some() && second.is_some() && first != second {
            moved += 1;
        }
    }
    moved
}

/// Publishes a message with the key of this number. Returns its partition, unless it is refused.
fn publish_key(driver: &mut Driver, key: u16) -> Option<u32> {
    let message = driver.next_message(Some(format!("user-{key}").into_bytes()));
    let receipt = driver.broker.publish(&topic_name(TOPIC), message).ok()?;
    Some(receipt.partition)
}

/// Lets `groups` groups of a new broker consume its only message and leave. Returns how many of
/// them receive the message again when they come back.
pub(super) fn resume_groups(driver: &mut Driver, groups: u16) -> usize {
    driver.restart(|config| config.ack_timeout_ms = HOUR_MS);
    let _ = topics::create(driver, TOPIC, 1);
    publish_many(driver, 1);

    let mut served_groups = Vec::new();
    for number in 0..groups {
        let group = format!("group-{number}");
        if consume_and_leave(driver, &group).is_some() {
            served_groups.push(group);
        }
    }

    let mut served_twice = 0;
    for group in &served_groups {
        if consume_and_leave(driver, group).is_some() {
            served_twice += 1;
        }
    }
    served_twice
}

/// Joins `group`, acknowledges one message and leaves. Returns `None` if there is no message or a
/// call fails.
fn consume_and_leave(driver: &mut Driver, group: &String) -> Option<()> {
    let broker = &mut driver.broker;
    let consumer = READER.consumer_id();
    let topics = vec![topic_name(TOPIC)];
    let semantics = DeliverySemantics::AtLeastOnce;
    broker
        .join_group(group.clone(), consumer.clone(), topics, semantics)
        .ok()?;

    let mut deliveries: Vec<ConsumedMessage> = broker.poll(group, &consumer, 1, Duration::ZERO).ok()?;
    let delivery = deliveries.pop()?;

    let place = (delivery.topic, delivery.partition);
    let offsets = HashMap::from([(place, delivery.offset)]);
    broker.acknowledge(group, &consumer, offsets).ok()?;
    broker.leave_group(group, &consumer).ok()
}
