//! Polling, once or in a loop.

use super::poll_timeout::poll_timeout;
use super::{Driver, LARGE_POLL, Position, acks, clock, group_refusal, node_name};
use ex06::{BrokerError, ConsumedMessage, DeliverySemantics};
use ex06_protocol::{Batch, Client, Contents, Drained, LINGER_MS, Record, Refusal, Slot, dead_letter_name};
use runner::collections::to_btree_map;
use runner::sorting::sort_by_key;
use runner::{real_time, trace};
use std::time::Duration;

/// The `max_messages` of the polls in a drain.
const DRAINING_POLL: usize = 2;
/// The fewest empty rounds that end a drain.
const IDLE_ROUNDS: usize = 6;
/// The waits of [`LINGER_MS`] in a patient drain. They make up twice the default timeout.
const WAITS: u32 = 6;
/// The most calls for one poll, of which all but one may stall.
const ATTEMPTS: usize = 3;

/// The result of the submission's `poll`.
type Polled = Result<Vec<ConsumedMessage>, BrokerError>;

/// Calls `poll` up to `attempts` times. An empty poll is repeated if its timeout has passed in real
/// time, because the host may have stalled before the broker looked for messages.
fn attempt_poll(driver: &mut Driver, group: &String, consumer: &String, max: usize, attempts: usize) -> Polled {
    let timeout = poll_timeout(driver);
    for _ in 0..attempts {
        let (result, elapsed) = clock::skipping_sleeps(|| driver.broker.poll(group, consumer, max, timeout));
        let deliveries: Vec<ConsumedMessage> = result?;

        let may_have_stalled = !timeout.is_zero() && elapsed >= timeout;
        if !deliveries.is_empty() || !may_have_stalled {
            return Ok(deliveries);
        }
    }
    Ok(Vec::new())
}

/// Calls `poll`, and again if a stall may have left it empty.
pub(super) fn poll_broker(driver: &mut Driver, group: &String, consumer: &String, max: usize) -> Polled {
    attempt_poll(driver, group, consumer, max, ATTEMPTS)
}

/// Calls `poll` without changing the record of held messages.
pub(super) fn call_poll(driver: &mut Driver, client: Client, max: usize) -> Polled {
    poll_broker(driver, &client.group_id(), &client.consumer_id(), max)
}

/// Returns the ID and the location of a delivered message.
pub(super) fn to_record(delivery: ConsumedMessage) -> Record {
    Record {
        topic: delivery.topic,
        partition: delivery.partition,
        offset: delivery.offset,
        id: delivery.message.id,
    }
}

/// Polls, and records that `client` holds the messages. Returns them sorted by partition.
pub(super) fn poll(driver: &mut Driver, client: Client, max: usize) -> Result<Vec<Record>, Refusal> {
    let result = call_poll(driver, client, max);
    record_poll(driver, client, result)
}

/// Records that `client` holds the messages of a poll. Returns them sorted by partition.
fn record_poll(driver: &mut Driver, client: Client, result: Polled) -> Result<Vec<Record>, Refusal> {
    let is_refused = result.is_err();
    let deliveries = match result {
        Ok(deliveries) => deliveries,
        // A consumer at its limit may get this error or no message.
        Err(BrokerError::TooManyUnacked) => Vec::new(),
        Err(error) => return Err(group_refusal(error)),
    };

    let held = driver.held.entry(client).or_default();
    let mut records = Vec::new();
    for delivery in deliveries {
        let record = to_record(delivery);
        held.insert(Position {
            place: record.place(),
            offset: record.offset,
        });
        records.push(record);
    }

    // The stable sort keeps the order of delivery within each partition.
    sort_by_key(&mut records, Record::place);

    if trace::is_on() && is_refused {
        trace::message("broker", node_name(client), format_args!("poll: Err(TooManyUnacked)"));
    } else if trace::is_on() {
        let ids: Vec<&str> = records.iter().map(|record| record.id.as_str()).collect();
        trace::message("broker", node_name(client), format_args!("poll: [{}]", ids.join(", ")));
    }
    Ok(records)
}

/// Polls, and returns the contents of the messages. An error gives an empty list.
pub(super) fn poll_contents(driver: &mut Driver, client: Client, max: usize) -> Vec<Contents> {
    let deliveries: Vec<ConsumedMessage> = call_poll(driver, client, max).unwrap_or_default();

    let mut contents = Vec::new();
    for delivery in deliveries {
        contents.push(Contents {
            key: delivery.message.key,
            payload: delivery.message.payload,
            headers: to_btree_map(delivery.message.headers),
        });
    }
    contents
}

/// Polls one message and rejects it, `times` times or until `nack` fails. Returns the IDs received.
pub(super) fn poll_and_nack(driver: &mut Driver, client: Client, times: u8) -> Vec<String> {
    let mut ids = Vec::new();
    for _ in 0..times {
        let records = poll(driver, client, 1).unwrap_or_default();
        ids.extend(records.into_iter().map(|record| record.id));

        if acks::nack_only_message(driver, client).is_err() {
            break;
        }
    }
    ids
}

/// Returns the most partitions that one of the `members` owns if all share them evenly. A poll may
/// look at only one partition, so a member may need that many polls to find a message.
fn partitions_per_member(driver: &Driver, members: &[Client]) -> usize {
    let mut most = 0;
    for subscription in members.iter().filter_map(|client| driver.members.get(client)) {
        let partitions: u32 = subscription
            .topics
            .iter()
            .filter_map(|topic| driver.topics.get(topic))
            .sum();
        most = most.max(partitions as usize);
    }
    most.div_ceil(members.len().max(1))
}

/// Lets each of the `members` poll, and acknowledge if it has received something.
fn poll_round(driver: &mut Driver, members: &[Client]) -> Vec<Batch> {
    let mut batches = Vec::new();
    for client in members {
        // The next round makes up for a stall.
        let result = attempt_poll(driver, &client.group_id(), &client.consumer_id(), DRAINING_POLL, 1);
        let records = record_poll(driver, *client, result).unwrap_or_default();
        if records.is_empty() {
            continue;
        }

        let is_acknowledged = acks::acknowledge_batch(driver, *client, &records);
        batches.push(Batch {
            consumer: client.consumer,
            records,
            is_acknowledged,
        });
    }
    batches
}

/// Returns the batches of the first round that delivers something, out of at most `rounds`. If the
/// script allows pauses, tries as many rounds again after each wait.
fn next_batches(driver: &mut Driver, members: &[Client], rounds: usize) -> Vec<Batch> {
    let waits = if driver.is_patient { WAITS } else { 0 };

    for waited in 0..=waits {
        if waited > 0 {
            clock::advance(Duration::from_millis(LINGER_MS));
        }

        for _ in 0..rounds {
            let batches = poll_round(driver, members);
            if batches.is_empty() {
                continue;
            }

            // The test that a report offers cannot advance the clocks. A script that has slept gets none.
            if waited > 0 {
                real_time::sleep(Duration::ZERO);
            }
            return batches;
        }
    }
    Vec::new()
}

/// Lets the members of `group` poll and acknowledge in turn, until several rounds in a row
/// deliver nothing. Gives up if the broker delivers far more messages than there are.
pub(super) fn drain(driver: &mut Driver, group: Slot) -> Drained {
    let mut members: Vec<Client> = driver.members.keys().copied().collect();
    members.retain(|client| client.group == group);
    let max_batches = 2 * driver.message_count;
    let final_rounds = partitions_per_member(driver, &members).max(IDLE_ROUNDS);

    let mut batches = Vec::new();
    let mut is_complete = false;
    while !is_complete && batches.len() <= max_batches {
        let next = next_batches(driver, &members, final_rounds);
        is_complete = next.is_empty();
        batches.extend(next);
    }
    Drained { batches, is_complete }
}

/// Returns the IDs of the dead letters of `topic` that no earlier call has returned. They are read
/// by a group that scripts cannot name, which joins at the first call.
pub(super) fn read_dead_letters(driver: &mut Driver, topic: Slot) -> Vec<String> {
    let group = format!("dlq-readers-{topic}");
    let consumer = "dlq-reader".to_owned();

    if driver.unread_dead_letters.contains(&topic) {
        let topics = vec![dead_letter_name(topic)];
        let semantics = DeliverySemantics::AtMostOnce;
        let result = driver
            .broker
            .join_group(group.clone(), consumer.clone(), topics, semantics);
        if result.is_ok() {
            driver.unread_dead_letters.remove(&topic);
        }
    }

    // A poll may return fewer messages than there are.
    let mut ids = Vec::new();
    for _ in 0..=driver.message_count {
        let result = poll_broker(driver, &group, &consumer, LARGE_POLL);
        let deliveries: Vec<ConsumedMessage> = result.unwrap_or_default();
        if deliveries.is_empty() {
            break;
        }
        ids.extend(deliveries.into_iter().map(|delivery| delivery.message.id));
    }
    ids
}
