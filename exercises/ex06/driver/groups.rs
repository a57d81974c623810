//! Group membership, and the discovery of the partitions that each member owns.

use super::{Driver, Subscription, group_refusal, polling, trace_request};
use ex06::DeliverySemantics;
use ex06_protocol::{Client, Refusal, Semantics, Share, Slot, topic_name};
use runner::collections::VecSet;

/// The most keys that are tried to reach every partition of a topic.
const MAX_KEYS: u32 = 512;
/// The number of different paddings of these keys.
const KEY_LENGTHS: usize = 13;
/// The most polls with which one member reads all its messages.
const MAX_POLLS: usize = 8;

fn delivery_semantics(semantics: Semantics) -> DeliverySemantics {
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

    let names = subscription.topics.iter().copied().map(topic_name).collect();
    let semantics = delivery_semantics(subscription.semantics);
    let result = driver
        .broker
        .join_group(client.group_id(), client.consumer_id(), names, semantics);
    result.map_err(group_refusal)?;

    driver.members.insert(client, subscription);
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
    for _ in 0..MAX_POLLS {
        let records = polling::poll(driver, client, polling::LARGE_POLL).unwrap_or_default();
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
/// until [`MAX_KEYS`] keys were tried.
fn publish_to_every_partition(driver: &mut Driver, topic: Slot) {
    let partitions = driver.topics.get(&topic).copied().unwrap_or(0);
    let mut unreached: VecSet<u32> = (0..partitions).collect();

    for number in 0..MAX_KEYS {
        if unreached.is_empty() {
            break;
        }

        // The keys differ in their first byte and their length, so that a weak hash hides no owner.
        let padding = "-".repeat(number as usize % KEY_LENGTHS);
        let message = driver.next_message(Some(format!("{number}{padding}").into_bytes()));
        if let Ok(receipt) = driver.broker.publish(&topic_name(topic), message) {
            unreached.remove(&receipt.partition);
        }
    }
}
