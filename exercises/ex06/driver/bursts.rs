//! Scenarios with more messages than a bounded collection is likely to hold.
//!
//! They ignore the errors of their setup, which show up as refused messages or empty polls.

use super::patience::insist;
use super::polling::call_poll;
use super::{Driver, Subscription, acks, groups, topics};
use ex06::ConsumedMessage;
use ex06_protocol::{Backlog, Client, GiveBack, Semantics, Slot, topic_name};
use std::collections::HashSet;

/// The only topic of a burst.
const TOPIC: Slot = 0;
/// The only consumer of a burst.
const READER: Client = Client { group: 0, consumer: 0 };
/// The key of all messages. It keeps them in one partition, even if the broker has made more.
const KEY: &[u8] = b"key";

/// An acknowledgement timeout that no burst outlasts.
const HOUR_MS: u64 = 3_600_000;
/// The `max_messages` of the polls that read a backlog.
const BACKLOG_POLL: usize = 500;

/// Creates the topic with one partition, and subscribes the reader to it.
fn subscribe_reader(driver: &mut Driver) {
    let _ = topics::create(driver, TOPIC, 1);
    let _ = groups::join(
        driver,
        READER,
        Subscription {
            topics: vec![TOPIC],
            semantics: Semantics::AtLeastOnce,
        },
    );
}

/// Publishes `count` messages with the same key. Returns the IDs of the accepted messages.
fn publish_many(driver: &mut Driver, count: u32) -> Vec<String> {
    let topic = topic_name(TOPIC);

    let mut accepted = Vec::new();
    for _ in 0..count {
        let message = driver.next_message(Some(KEY.to_vec()));
        let id = message.id.clone();
        if driver.broker.publish(&topic, message).is_ok() {
            accepted.push(id);
        }
    }
    accepted
}

/// Publishes `messages` messages to a new broker, and only then reads them.
pub(super) fn read_backlog(driver: &mut Driver, messages: u32) -> Backlog {
    driver.restart(|config| config.ack_timeout_ms = HOUR_MS);
    subscribe_reader(driver);

    let accepted = publish_many(driver, messages);
    Backlog {
        accepted: accepted.len(),
        delivered_in_order: count_deliveries_in_order(driver, &accepted),
    }
}

/// Polls and acknowledges, and counts the deliveries until one differs from `expected_ids` or a
/// poll returns none.
fn count_deliveries_in_order(driver: &mut Driver, expected_ids: &[String]) -> usize {
    let mut count = 0;
    while count < expected_ids.len() {
        let deliveries = insist(driver, BACKLOG_POLL, |driver, max| {
            call_poll(driver, READER, max).unwrap_or_default()
        });
        let Some(last) = deliveries.last() else {
            break;
        };
        acknowledge(driver, last);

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
/// many of them are not delivered again, or `messages` if the reader has received none.
pub(super) fn return_backlog(driver: &mut Driver, messages: u16, way: GiveBack) -> usize {
    let limit = usize::from(messages);

    // A patient reader outlasts the default timeout, so a message that waits for it is not lost.
    driver.restart(|config| config.max_unacked_messages = limit);
    subscribe_reader(driver);
    publish_many(driver, u32::from(messages));

    let held = insist(driver, limit, poll_up_to);
    if held.is_empty() {
        return limit;
    }

    let mut missing: HashSet<String> = held.iter().map(|delivery| delivery.message.id.clone()).collect();
    give_back(driver, held, way);
    receive_missing(driver, &mut missing);
    missing.len()
}

/// Polls and acknowledges while that brings back some of the `missing` IDs, and removes those.
fn receive_missing(driver: &mut Driver, missing: &mut HashSet<String>) {
    loop {
        let missing_before = missing.len();
        let deliveries = insist(driver, missing_before, poll_up_to);
        for delivery in &deliveries {
            missing.remove(&delivery.message.id);
        }

        let is_finished = missing.is_empty() || missing.len() == missing_before;
        if is_finished {
            return;
        }

        // A broker may wait for an acknowledgement before it delivers the rest again.
        if let Some(last) = deliveries.last() {
            acknowledge(driver, last);
        }
    }
}

/// Acknowledges the message `last`, and with it the earlier messages.
fn acknowledge(driver: &mut Driver, last: &ConsumedMessage) {
    let place = (last.topic.clone(), last.partition);
    let _ = acks::call_acknowledge(driver, READER, vec![(place, last.offset)]);
}

/// Gives back the `held` messages.
fn give_back(driver: &mut Driver, held: Vec<ConsumedMessage>, way: GiveBack) {
    if way == GiveBack::Leave {
        let _ = groups::rejoin(driver, READER);
        return;
    }

    for delivery in held.into_iter().rev() {
        // An earlier `nack` may have given back this message too, and then this call may fail.
        let place = (delivery.topic, delivery.partition);
        let _ = acks::call_nack(driver, READER, vec![(place, delivery.offset)]);
    }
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
