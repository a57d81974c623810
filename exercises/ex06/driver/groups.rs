//! Group membership, and the discovery of the partitions that each member owns.

use super::{Driver, Subscription, group_refusal, polling, trace_request};
use ex06::DeliverySemantics;
use ex06_protocol::{Client, Refusal, Semantics, Share, Slot, topic_name};
use runner::collections::VecSet;

/// The most keys that are tried for each partition of a topic.
const KEYS_PER_PARTITION: u32 = 64;
/// The number of different paddings of these keys.
const KEY_LENGTHS: u32 = 13;

pub(super) fn delivery_semantics(semantics: Semantics) -> DeliverySemantics {
    match semantics {
        Semantics::AtMostOnce => DeliverySemantics::AtMostOnce,
        Semantics::AtLeastOnce => DeliverySemantics::AtLeastOnce,
        Semantics::ExactlyOnce => DeliverySemantics::ExactlyOnce,
    }
}

/// Joins the group with those topics of `subscription` that exist. Does nothing if none exists or
/// if `client` is a member already, because the statement leaves these cases open.
pub(super) fn join(driver: &mut Driver, client: Client, mut subscription: Subscription) -> Result<(), Refusal> {
    subscription.topics.retain(|topic| driver.topics.contains_key(topic));
    if subscription.topics.is_empty() || driver.members.contains_key(&client) {
        return Ok(());
    }

    call_join(driver, client, &subscription)?;
    driver.members.insert(client, subscription);
    Ok(())
}

/// Repeats the call with which `client` has joined. Does nothing for a non-member.
pub(super) fn join_again(driver: &mut Driver, client: Client) {
    if let Some(subscription) = driver.members.get(&client).cloned() {
        // The consumer remains a member, whether the broker accepts the call or not.
        let _ = call_join(driver, client, &subscription);
    }
}

/// Calls `join_group`, without changing the record of members.
fn call_join(driver: &mut Driver, client: Client, subscription: &Subscription) -> Result<(), Refusal> {
    let names = subscription.topics.iter().copied().map(topic_name).collect();
    let semantics = delivery_semantics(subscription.semantics);
    let result = driver
        .broker
        .join_group(client.group_id(), client.consumer_id(), names, semantics);
    result.map_err(group_refusal)?;

    trace_request(client, format_args!("join_group"));
    Ok(())
}

/// Leaves the group. Even if the call fails, the driver forgets the member and its messages.
pub(super) fn leave(driver: &mut Driver, client: Client) -> Result<(), Refusal> {
    driver.members.remove(&client);
    driver.held.remove(&client);

    trace_request(client, format_args!("leave_group"));
    let result = driver.broker.leave_group(&client.group_id(), &client.consumer_id());
    result.map_err(group_refusal)
}

/// Leaves the group, and joins it again with the same subscription. Does nothing for a non-member.
pub(super) fn rejoin(driver: &mut Driver, client: Client) -> Result<(), Refusal> {
    let Some(subscription) = driver.members.get(&client).cloned() else {
        return Ok(());
    };

    leave(driver, client)?;
    join(driver, client, subscription)
}

/// Returns the partitions of `topic` that each subscriber in `group` owns. The API does not show
/// owners, so this publishes to every partition and observes who receives the messages.
pub(super) fn discover_shares(driver: &mut Driver, group: Slot, topic: Slot) -> Vec<Share> {
    let mut subscribers = Vec::new();
    for (client, subscription) in driver.members.iter() {
        if client.group == group && subscription.topics.contains(&topic) {
            subscribers.push(*client);
        }
    }

    // Older messages may still come from partitions that a member no longer owns.
    let name = topic_name(topic);
    for client in &subscribers {
        poll_everything(driver, *client, &name);
    }

    publish_to_every_partition(driver, topic);

    let mut shares = Vec::new();
    for client in subscribers {
        shares.push(Share {
            consumer: client.consumer_id(),
            partitions: poll_everything(driver, client, &name),
        });
    }
    shares
}

/// Lets `client` poll until nothing comes. Returns the partitions of `topic` from
/// which it has received messages, sorted.
fn poll_everything(driver: &mut Driver, client: Client, topic: &str) -> Vec<u32> {
    let mut partitions = VecSet::new();
    for _ in 0..driver.message_count {
        let records = polling::poll(driver, client, super::LARGE_POLL).unwrap_or_default();
        if records.is_empty() {
            break;
        }

        for record in records {
            if record.topic == topic {
                partitions.insert(record.partition);
            }
        }
    }
    partitions.into_iter().collect()
}

/// Publishes messages with different keys until each partition of `topic` has received one, or
/// until [`KEYS_PER_PARTITION`] keys were tried for each.
fn publish_to_every_partition(driver: &mut Driver, topic: Slot) {
    let partitions = driver.topics.get(&topic).copied().unwrap_or(0);
    let mut unreached: VecSet<u32> = (0..partitions).collect();

    for number in 0..partitions * KEYS_PER_PARTITION {
        if unreached.is_empty() {
            break;
        }

        let message = driver.next_message(Some(varied_key(number)));
        if let Ok(receipt) = driver.broker.publish(&topic_name(topic), message) {
            unreached.remove(&receipt.partition);
        }
    }
}

/// Returns the key with this number. The keys differ in their length and in every byte, so that a
/// weak hash hides no owner.
fn varied_key(number: u32) -> Vec<u8> {
    let mut key = Vec::new();
    let mut state = number;
    for _ in 0..=number % KEY_LENGTHS {
        // A linear congruential generator, whose high byte is the most random.
        state = state.wrapping_mul(747_796_405).wrapping_add(2_891_336_453);
        key.push(state.to_be_bytes()[0]);
    }
    key
}
