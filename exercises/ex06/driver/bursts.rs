//! Scenarios with more messages, keys or groups than a bounded collection is likely to hold.

use super::groups::{get, join, rejoin};
use super::{Driver, acks, topics};
use ex06::{ConsumedMessage, DeliverySemantics};
use ex06_protocol::{Semantics, consumer, group, topic};
use std::collections::{HashMap, HashSet};

/// An acknowledgement timeout that no burst outlasts.
const HOUR_MS: u64 = 3_600_000;

pub(super) fn read_backlog(driver: &mut Driver, messages: u32) -> (u32, u32) {
    driver.restart(|_| {});
    // A failure here shows up as refused messages or empty polls.
    let _ = topics::create(driver, 0, 1, None, None);
    let _ = join(driver, (0, 0), &[0], Semantics::AtMostOnce);

    let name = topic(0);
    let mut accepted = Vec::new();
    for _ in 0..messages {
        let message = driver.message(None);
        let id = message.id.clone();
        if driver.broker.publish(&name, message).is_ok() {
            accepted.push(id);
        }
    }

    let (g, c) = (group(0), consumer(0));
    let mut delivered = 0;
    'polls: while delivered < accepted.len() {
        let batch = get(driver, (&g, &c), 1000).unwrap_or_default();
        if batch.is_empty() {
            break;
        }
        for consumed in batch {
            if accepted.get(delivered) != Some(&consumed.message.id) {
                break 'polls;
            }
            delivered += 1;
        }
    }
    (accepted.len() as u32, delivered as u32)
}

pub(super) fn return_backlog(driver: &mut Driver, messages: u16, by_nack: bool) -> usize {
    let limit = usize::from(messages);
    driver.restart(|config| {
        config.max_unacked_messages = limit;
        config.ack_timeout_ms = HOUR_MS;
    });
    let _ = topics::create(driver, 0, 1, None, None);
    let _ = join(driver, (0, 0), &[0], Semantics::AtLeastOnce);
    for _ in 0..messages {
        let message = driver.message(None);
        let _ = driver.broker.publish(&topic(0), message);
    }

    let held = poll_up_to(driver, limit);
    let mut missing = HashSet::new();
    for consumed in held.into_iter().rev() {
        let place = (consumed.topic, consumed.partition);
        if !by_nack || acks::nack_at(driver, (0, 0), place, consumed.offset).is_ok() {
            missing.insert(consumed.message.id);
        }
    }
    if !by_nack {
        let _ = rejoin(driver, (0, 0), |_| Ok(()));
    }

    for consumed in poll_up_to(driver, limit) {
        missing.remove(&consumed.message.id);
    }
    missing.len()
}

/// Polls without acknowledging, until `limit` messages have come or a poll returns none.
fn poll_up_to(driver: &mut Driver, limit: usize) -> Vec<ConsumedMessage> {
    let (g, c) = (group(0), consumer(0));
    let mut received = Vec::new();
    while received.len() < limit {
        let batch = get(driver, (&g, &c), limit - received.len()).unwrap_or_default();
        if batch.is_empty() {
            break;
        }
        received.extend(batch);
    }
    received
}

pub(super) fn publish_keys_twice(driver: &mut Driver, keys: u16) -> usize {
    driver.restart(|_| {});
    let _ = topics::create(driver, 0, 7, None, None);
    let mut publish = |key: u16| {
        let message = driver.message(Some(format!("user-{key}").into_bytes()));
        let receipt = driver.broker.publish(&topic(0), message).ok()?;
        Some(receipt.partition)
    };

    let partitions: Vec<Option<u32>> = (0..keys).map(&mut publish).collect();
    let mut moved = 0;
    for key in (0..keys).rev() {
        if let (Some(first), Some(second)) = (partitions[usize::from(key)], publish(key)) {
            moved += usize::from(first != second);
        }
    }
    moved
}

pub(super) fn resume_groups(driver: &mut Driver, groups: u16) -> usize {
    driver.restart(|config| config.ack_timeout_ms = HOUR_MS);
    let _ = topics::create(driver, 0, 1, None, None);
    let message = driver.message(None);
    let _ = driver.broker.publish(&topic(0), message);

    let mut names: Vec<String> = (0..groups).map(|number| format!("group-{number}")).collect();
    names.retain(|name| consume_and_leave(driver, name).is_some());
    names.retain(|name| consume_and_leave(driver, name).is_some());
    names.len()
}

/// Joins the group, acknowledges one message and leaves. Returns `None` if there is no message or a
/// call fails.
fn consume_and_leave(driver: &mut Driver, name: &String) -> Option<()> {
    let c = consumer(0);
    let semantics = DeliverySemantics::AtLeastOnce;
    let joined = driver
        .broker
        .join_group(name.clone(), c.clone(), vec![topic(0)], semantics);
    joined.ok()?;

    let consumed = get(driver, (name, &c), 1).ok()?.pop()?;
    let offsets = HashMap::from([((consumed.topic, consumed.partition), consumed.offset)]);
    driver.broker.acknowledge(name, &c, offsets).ok()?;
    driver.broker.leave_group(name, &c).ok()
}
