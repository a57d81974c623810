//! Scenarios with more messages than a bounded collection is likely to hold.
//!
//! They ignore the errors of their setup, which show up as refused messages or empty polls.

use super::polling::call_poll;
use super::{Driver, Subscription, acks, groups, topics};
use ex06::ConsumedMessage;
use ex06_protocol::{Backlog, Client, GiveBack, Returned, Semantics, Slot, topic_name};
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

    let mut ids = publish_many(driver, messages);
    let mut backlog = Backlog {
        accepted: ids.len(),
        delivered_in_order: 0,
        has_gap: false,
    };
    let is_silent = read_in_order(driver, &ids, &mut backlog);

    // If the last messages are lost, a new message shows the gap.
    if is_silent {
        ids.extend(publish_many(driver, 1));
        read_in_order(driver, &ids, &mut backlog);
    }
    backlog
}

/// Polls and acknowledges, and counts the deliveries in `backlog`. Stops at a delivery that differs
/// from `expected_ids`, at a refused acknowledgement, or at an empty poll. Returns true in the last
/// case.
fn read_in_order(driver: &mut Driver, expected_ids: &[String], backlog: &mut Backlog) -> bool {
    while backlog.delivered_in_order < expected_ids.len() {
        let deliveries = call_poll(driver, READER, BACKLOG_POLL).unwrap_or_default();
        for delivery in &deliveries {
            if expected_ids.get(backlog.delivered_in_order) != Some(&delivery.message.id) {
                backlog.has_gap = true;
                return false;
            }
            backlog.delivered_in_order += 1;
        }

        if !acknowledge(driver, &deliveries) {
            return deliveries.is_empty();
        }
    }
    false
}

/// Lets the reader of a new broker hold `messages` messages, give them all back, and read on.
pub(super) fn return_backlog(driver: &mut Driver, messages: u16, way: GiveBack) -> Returned {
    let limit = usize::from(messages);
    driver.restart(|config| config.max_unacked_messages = limit);
    subscribe_reader(driver);
    publish_many(driver, u32::from(messages));

    let held = poll_up_to(driver, limit);
    if held.is_empty() {
        return Returned {
            missing: limit,
            has_gap: false,
        };
    }

    let ids = held.iter().map(|delivery| delivery.message.id.clone()).collect();
    give_back(driver, held, way);

    // If the last messages are lost, a new message shows the gap.
    publish_many(driver, 1);
    receive_again(driver, &ids)
}

/// Polls and acknowledges while that brings back some of the `ids`.
fn receive_again(driver: &mut Driver, ids: &HashSet<String>) -> Returned {
    let mut missing = ids.clone();
    let mut has_gap = false;
    loop {
        let missing_before = missing.len();
        let deliveries = poll_up_to(driver, missing_before);
        for delivery in &deliveries {
            let is_new = !ids.contains(&delivery.message.id);
            has_gap |= is_new && !missing.is_empty();
            missing.remove(&delivery.message.id);
        }

        if missing.is_empty() || missing.len() == missing_before {
            return Returned {
                missing: missing.len(),
                has_gap,
            };
        }

        // A broker may wait for an acknowledgement before it delivers the rest again.
        acknowledge(driver, &deliveries);
    }
}

/// Acknowledges the last of the `deliveries`, and with it the earlier messages. Returns false if
/// there is none, or if the call fails.
fn acknowledge(driver: &mut Driver, deliveries: &[ConsumedMessage]) -> bool {
    let Some(last) = deliveries.last() else {
        return false;
    };

    let place = (last.topic.clone(), last.partition);
    acks::call_acknowledge(driver, READER, vec![(place, last.offset)]).is_ok()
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

/// Polls without acknowledging, until `limit` messages have come or a poll returns no new one. More
/// polls could turn the repeated messages into dead letters.
fn poll_up_to(driver: &mut Driver, limit: usize) -> Vec<ConsumedMessage> {
    let mut received = Vec::new();
    let mut ids = HashSet::new();
    while received.len() < limit {
        let mut deliveries = call_poll(driver, READER, limit - received.len()).unwrap_or_default();
        deliveries.retain(|delivery| ids.insert(delivery.message.id.clone()));
        if deliveries.is_empty() {
            break;
        }
        received.extend(deliveries);
    }
    received
}
