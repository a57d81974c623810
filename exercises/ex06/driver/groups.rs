//! Group membership and polling.

use super::{Driver, Who, acks, group_refusal, lane, trace_request};
use ex06::{BrokerError, ConsumedMessage, DeliverySemantics, TopicConfig};
use ex06_protocol::{Contents, Drained, Record, Refusal, Semantics, Slot, consumer, group, topic};
use runner::collections::{VecMap, VecSet, to_btree_map};
use runner::sorting::sort_by;
use runner::trace;
use std::time::Duration;

fn semantics_of(semantics: Semantics) -> DeliverySemantics {
    match semantics {
        Semantics::AtMostOnce => DeliverySemantics::AtMostOnce,
        Semantics::AtLeastOnce => DeliverySemantics::AtLeastOnce,
        Semantics::ExactlyOnce => DeliverySemantics::ExactlyOnce,
    }
}

pub(super) fn join(driver: &mut Driver, who: Who, topics: &[Slot], semantics: Semantics) -> Result<(), Refusal> {
    let topics: Vec<Slot> = topics.iter().copied().filter(|t| driver.created.contains(t)).collect();
    if topics.is_empty() || driver.members.contains_key(&who) {
        return Ok(());
    }
    let names = topics.iter().map(|t| topic(*t)).collect();
    let (g, c) = (group(who.0), consumer(who.1));
    let joined = driver.broker.join_group(g, c, names, semantics_of(semantics));
    joined.map_err(group_refusal)?;
    driver.members.insert(who, (topics, semantics));
    trace_request(who, format_args!("join"));
    Ok(())
}

pub(super) fn leave(driver: &mut Driver, who: Who) -> Result<(), Refusal> {
    let (g, c) = (group(who.0), consumer(who.1));
    trace_request(who, format_args!("leave"));
    let left = driver.broker.leave_group(&g, &c);
    driver.members.remove(&who);
    driver.held.remove(&who);
    left.map_err(group_refusal)
}

/// Leaves the group, runs `meanwhile`, and rejoins with the same subscription.
pub(super) fn rejoin(
    driver: &mut Driver,
    who: Who,
    meanwhile: impl FnOnce(&mut Driver) -> Result<(), Refusal>,
) -> Result<(), Refusal> {
    let Some((topics, semantics)) = driver.members.get(&who).cloned() else {
        return Ok(());
    };
    leave(driver, who)?;
    meanwhile(driver)?;
    join(driver, who, &topics, semantics)
}

/// Polls once, without waiting.
pub(super) fn get(driver: &mut Driver, (g, c): (&str, &str), max: usize) -> Result<Vec<ConsumedMessage>, BrokerError> {
    driver.broker.poll(&g.to_owned(), &c.to_owned(), max, Duration::ZERO)
}

pub(super) fn poll(driver: &mut Driver, who: Who, max: usize) -> Result<Vec<Record>, Refusal> {
    let (g, c) = (group(who.0), consumer(who.1));
    let messages = match get(driver, (&g, &c), max) {
        Ok(messages) => messages,
        Err(BrokerError::TooManyUnacked) => Vec::new(),
        Err(error) => return Err(group_refusal(error)),
    };
    let held = driver.held.entry(who).or_default();
    let mut records = Vec::new();
    for message in messages {
        let place = (message.topic.clone(), message.partition);
        held.entry(place).or_default().insert(message.offset);
        records.push(Record {
            topic: message.topic,
            partition: message.partition,
            offset: message.offset,
            message: message.message.id,
        });
    }
    // The stable sort keeps the delivery order within each partition.
    sort_by(&mut records, |one, other| {
        (&one.topic, one.partition).cmp(&(&other.topic, other.partition))
    });
    if trace::is_on() {
        let ids: Vec<&str> = records.iter().map(|record| record.message.as_str()).collect();
        trace::message("broker", lane(who), format_args!("deliver [{}]", ids.join(", ")));
    }
    Ok(records)
}

/// The empty rounds that end a drain. A poll may look at only one partition.
const IDLE_ROUNDS: usize = 6;

pub(super) fn drain(driver: &mut Driver, g: Slot) -> Drained {
    let members: Vec<Who> = driver.members.keys().copied().filter(|who| who.0 == g).collect();
    let (mut polls, mut idle) = (Vec::new(), 0);
    while idle < IDLE_ROUNDS && polls.len() <= 2 * driver.messages as usize {
        idle += 1;
        for who in &members {
            let records = poll(driver, *who, 2).unwrap_or_default();
            if !records.is_empty() {
                idle = 0;
                polls.push((who.1, records, acks::acknowledge(driver, *who).is_ok()));
            }
        }
    }
    let is_complete = idle == IDLE_ROUNDS;
    Drained { polls, is_complete }
}

pub(super) fn poll_contents(driver: &mut Driver, who: Who, max: usize) -> Vec<Contents> {
    let (g, c) = (group(who.0), consumer(who.1));
    let messages = get(driver, (&g, &c), max).unwrap_or_default();
    let letter = |message: ConsumedMessage| Contents {
        key: message.message.key,
        payload: message.message.payload,
        headers: to_btree_map(message.message.headers),
    };
    messages.into_iter().map(letter).collect()
}

pub(super) fn dead_letters(driver: &mut Driver, t: Slot) -> Vec<String> {
    let (g, c) = (format!("dlq-readers-{t}"), "dlq-reader".to_owned());
    // Join on first use.
    if driver.letters.get(&t) == Some(&false) {
        let letters = vec![format!("{}.dlq", topic(t))];
        let joined = driver
            .broker
            .join_group(g.clone(), c.clone(), letters, DeliverySemantics::AtMostOnce);
        driver.letters.insert(t, joined.is_ok());
    }

    // A poll may return fewer messages than there are.
    let mut ids = Vec::new();
    for _ in 0..=driver.messages {
        let messages = get(driver, (&g, &c), 255).unwrap_or_default();
        if messages.is_empty() {
            break;
        }
        ids.extend(messages.into_iter().map(|message| message.message.id));
    }
    ids
}

/// Limits on the keys published and the polls made to discover partition owners.
const KEYS: u32 = 512;
const SWEEPS: usize = 8;

/// Lets each member consume everything. Returns the partitions of `topic` that each one read.
fn sweep(driver: &mut Driver, members: &[Who], topic: &str) -> Vec<(String, Vec<u32>)> {
    let mut read = VecMap::<Slot, VecSet<u32>>::new();
    for who in members {
        let partitions = read.entry(who.1).or_default();
        for _ in 0..SWEEPS {
            let records = poll(driver, *who, 255).unwrap_or_default();
            let _ = acks::acknowledge(driver, *who);
            if records.is_empty() {
                break;
            }
            let of_topic = records.iter().filter(|record| record.topic == topic);
            partitions.extend(of_topic.map(|record| record.partition));
        }
    }
    read.into_iter()
        .map(|(c, partitions)| (consumer(c), partitions.into_iter().collect()))
        .collect()
}

/// How many partitions a topic has.
fn partitions(driver: &Driver, name: &String) -> u32 {
    let config: Option<TopicConfig> = driver.broker.get_topic_config(name);
    config.map_or(0, |config| config.partitions)
}

pub(super) fn owners(driver: &mut Driver, g: Slot, t: Slot) -> Vec<(String, Vec<u32>)> {
    let name = topic(t);
    let members: Vec<Who> = driver
        .members
        .keys()
        .copied()
        .filter(|who| who.0 == g && driver.members[who].0.contains(&t))
        .collect();
    sweep(driver, &members, &name);
    let mut missing: VecSet<u32> = (0..partitions(driver, &name)).collect();
    for number in 0..KEYS {
        if missing.is_empty() {
            break;
        }
        let message = driver.message(Some(format!("user-{number}").into_bytes()));
        if let Ok(result) = driver.broker.publish(&name, message) {
            missing.remove(&result.partition);
        }
    }
    sweep(driver, &members, &name)
}

pub(super) fn refuse(driver: &mut Driver, who: Who, times: u8) -> Vec<String> {
    let mut came = Vec::new();
    for _ in 0..times {
        let records = poll(driver, who, 1).unwrap_or_default();
        came.extend(records.into_iter().map(|record| record.message));
        if acks::nack(driver, who).is_err() {
            break;
        }
    }
    came
}
