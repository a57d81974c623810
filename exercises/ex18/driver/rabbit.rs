//! The connection to RabbitMQ, its queues and their consumers.

use super::{Driver, LONG, PATIENCE, text};
use ex18::{Message, RabbitChannel, RabbitConnection, RabbitConsumer};
use ex18_protocol::{Slot, name};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// A connection, its channels, of which the last is used, and consumers. No channel is dropped before its consumers.
#[derive(Default)]
pub struct Rabbit {
    connection: Option<RabbitConnection>,
    channels: Vec<RabbitChannel>,
    consumers: BTreeMap<Slot, RabbitConsumer>,
    held: BTreeMap<Slot, Held>,
}

/// What a consumer got and did not acknowledge, and what it acknowledged last.
#[derive(Default)]
struct Held {
    messages: Vec<Message>,
    acknowledged: Option<Message>,
}

/// Connects, the first time.
fn connect(world: &mut Driver) {
    if world.rabbit.connection.is_none() {
        let connection = RabbitConnection::connect("amqp://localhost:5672");
        world.rabbit.connection = world.runtime.block_on(connection).ok();
        another_channel(world);
    }
}

pub(super) fn another_channel(world: &mut Driver) {
    if let Some(connection) = &world.rabbit.connection {
        let channel = world.runtime.block_on(async { connection.create_channel() });
        world.rabbit.channels.push(channel);
    }
}

pub(super) fn declare(world: &mut Driver, q: Slot) -> bool {
    connect(world);
    let Some(channel) = world.rabbit.channels.last() else {
        return false;
    };
    world.runtime.block_on(channel.queue_declare(&name('q', q))).is_ok()
}

fn publish(world: &mut Driver, exchange: &str, q: Slot, payload: &[u8]) -> bool {
    connect(world);
    let Some(channel) = world.rabbit.channels.last() else {
        return false;
    };
    let queue = name('q', q);
    let published = channel.basic_publish(exchange, &queue, payload);
    world.runtime.block_on(published).is_ok()
}

pub(super) fn put(world: &mut Driver, q: Slot) -> bool {
    let message = world.next_message();
    publish(world, "", q, message.as_bytes())
}

pub(super) fn put_nowhere(world: &mut Driver, q: Slot) -> bool {
    let message = world.next_message();
    publish(world, "nowhere", q, message.as_bytes())
}

pub(super) fn compete(world: &mut Driver, w: Slot, q: Slot) -> bool {
    retire(world, w);
    connect(world);
    let Some(channel) = world.rabbit.channels.last() else {
        return false;
    };
    let (queue, tag) = (name('q', q), name('w', w));
    let Ok(consumer) = world.runtime.block_on(channel.basic_consume(&queue, &tag)) else {
        return false;
    };
    world.rabbit.consumers.insert(w, consumer);
    true
}

/// What a consumer gets soon.
fn next(world: &mut Driver, w: Slot) -> Option<Message> {
    let consumer = world.rabbit.consumers.get(&w)?;
    let next = async { timeout(PATIENCE, consumer.next()).await };
    world.runtime.block_on(next).ok()?
}

/// Notes that a consumer holds a message, and says what that says.
fn hold(world: &mut Driver, w: Slot, message: Message) -> String {
    let says = text(&message.payload);
    world.rabbit.held.entry(w).or_default().messages.push(message);
    says
}

pub(super) fn take(world: &mut Driver, w: Slot) -> Option<String> {
    let message = next(world, w)?;
    Some(hold(world, w, message))
}

pub(super) fn take_all(world: &mut Driver, w: Slot) -> Vec<String> {
    let mut messages = Vec::new();
    while messages.len() < usize::from(u16::MAX) {
        let Some(message) = take(world, w) else {
            break;
        };
        messages.push(message);
    }
    messages
}

pub(super) fn take_letter(world: &mut Driver, w: Slot, q: Slot, payload: Vec<u8>) -> Option<(String, Vec<u8>)> {
    publish(world, "", q, &payload);
    let message = next(world, w)?;
    let letter = (message.topic.clone(), message.payload.clone());
    hold(world, w, message);
    Some(letter)
}

/// What a consumer gets within a long time. One that says that there is nothing is asked again.
async fn patiently(consumer: &RabbitConsumer) -> Option<Message> {
    let started = Instant::now();
    while started.elapsed() < LONG {
        if let Ok(Some(message)) = timeout(LONG, consumer.next()).await {
            return Some(message);
        }
        sleep(PATIENCE).await;
    }
    None
}

pub(super) fn take_meanwhile(world: &mut Driver, w: Slot, q: Slot, after: u8) -> Option<String> {
    let says = world.next_message();
    let channel = world.rabbit.channels.last()?;
    let consumer = world.rabbit.consumers.get(&w)?;
    let queue = name('q', q);
    let message = world.runtime.block_on(async {
        let published = async {
            sleep(Duration::from_millis(u64::from(after))).await;
            let _ = channel.basic_publish("", &queue, says.as_bytes()).await;
        };
        let (message, ()) = tokio::join!(patiently(consumer), published);
        message
    });
    Some(hold(world, w, message?))
}

pub(super) fn take_together(world: &mut Driver, w: Slot, other: Slot, q: Slot) -> Vec<String> {
    let says = [world.next_message(), world.next_message()];
    let queue = name('q', q);
    let (Some(channel), Some(one), Some(two)) = (
        world.rabbit.channels.last(),
        world.rabbit.consumers.get(&w),
        world.rabbit.consumers.get(&other),
    ) else {
        return Vec::new();
    };
    if w == other {
        return Vec::new();
    }
    let (one, two) = world.runtime.block_on(async {
        let published = async {
            for message in &says {
                sleep(PATIENCE).await;
                let _ = channel.basic_publish("", &queue, message.as_bytes()).await;
            }
        };
        let (one, two, ()) = tokio::join!(patiently(one), patiently(two), published);
        (one, two)
    });
    let got = [(w, one), (other, two)];
    let got = got.into_iter().filter_map(|(w, message)| Some((w, message?)));
    let mut messages: Vec<String> = got.map(|(w, message)| hold(world, w, message)).collect();
    messages.sort();
    messages
}

/// Has a consumer acknowledge a message.
fn acknowledge(world: &Driver, w: Slot, message: &Message) -> Option<bool> {
    let consumer = world.rabbit.consumers.get(&w)?;
    Some(world.runtime.block_on(consumer.basic_ack(message)).is_ok())
}

pub(super) fn ack(world: &mut Driver, w: Slot, number: u8) -> Option<bool> {
    let held = world.rabbit.held.get_mut(&w)?;
    let number = usize::from(number).checked_rem(held.messages.len())?;
    let message = held.messages.remove(number);
    let accepted = acknowledge(world, w, &message);
    world.rabbit.held.entry(w).or_default().acknowledged = Some(message);
    accepted
}

pub(super) fn ack_for(world: &mut Driver, w: Slot, other: Slot) -> Option<bool> {
    if w == other {
        return None;
    }
    let message = world.rabbit.held.get(&other)?.messages.first()?.clone();
    acknowledge(world, w, &message)
}

pub(super) fn ack_again(world: &mut Driver, w: Slot) -> Option<bool> {
    let message = world.rabbit.held.get(&w)?.acknowledged.clone()?;
    acknowledge(world, w, &message)
}

pub(super) fn retire(world: &mut Driver, w: Slot) {
    world.rabbit.held.remove(&w);
    if let Some(consumer) = world.rabbit.consumers.remove(&w) {
        world.runtime.block_on(async { drop(consumer) });
    }
}
