//! The connection to RabbitMQ, its queues and their consumers.

use super::job::{Job, WAIT};
use super::{Driver, LONG, TIMEOUT, text};
use ex18::{Message, RabbitChannel, RabbitConnection, RabbitConsumer};
use ex18_protocol::{Outcome, Slot, name};
use runner::collections::VecMap;
use runner::sorting::sort;
use runner::trace;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// A connection, its channels, of which the last is used, and consumers. No channel is dropped
/// before its consumers.
#[derive(Default)]
pub struct Rabbit {
    connection: Option<RabbitConnection>,
    channels: Vec<Arc<RabbitChannel>>,
    consumers: VecMap<Slot, Arc<RabbitConsumer>>,
    held: VecMap<Slot, Held>,
    /// The last message that a dropped consumer held.
    returned: Option<Message>,
}

/// A consumer's unacknowledged messages and its last acknowledged one.
#[derive(Default)]
struct Held {
    messages: Vec<Message>,
    acknowledged: Option<Message>,
}

/// Connects on first use.
fn connect(driver: &mut Driver) {
    if driver.rabbit.connection.is_none() {
        let connection = RabbitConnection::connect("amqp://localhost:5672");
        driver.rabbit.connection = driver.runtime.block_on(connection).ok();
        another_channel(driver);
    }
}

pub(super) fn another_channel(driver: &mut Driver) {
    if let Some(connection) = &driver.rabbit.connection {
        let channel = driver.runtime.block_on(async { connection.create_channel() });
        driver.rabbit.channels.push(Arc::new(channel));
    }
}

pub(super) fn declare(driver: &mut Driver, q: Slot) -> bool {
    connect(driver);
    let Some(channel) = driver.rabbit.channels.last() else {
        return false;
    };
    driver.runtime.block_on(channel.queue_declare(&name('q', q))).is_ok()
}

fn publish(driver: &mut Driver, exchange: &str, q: Slot, payload: &[u8]) -> bool {
    connect(driver);
    let Some(channel) = driver.rabbit.channels.last() else {
        return false;
    };
    let queue = name('q', q);
    trace::message("publisher", &queue, format_args!("Publish {}", text(payload)));
    let published = channel.basic_publish(exchange, &queue, payload);
    driver.runtime.block_on(published).is_ok()
}

pub(super) fn put(driver: &mut Driver, q: Slot) -> bool {
    let message = driver.next_message();
    publish(driver, "", q, message.as_bytes())
}

pub(super) fn put_on_exchange(driver: &mut Driver, q: Slot, exchange: String) -> bool {
    let message = driver.next_message();
    publish(driver, &exchange, q, message.as_bytes())
}

pub(super) fn consume(driver: &mut Driver, w: Slot, q: Slot) -> bool {
    drop_consumer(driver, w);
    connect(driver);
    let Some(channel) = driver.rabbit.channels.last() else {
        return false;
    };
    let (queue, tag) = (name('q', q), name('w', w % 10));
    let Ok(consumer) = driver.runtime.block_on(channel.basic_consume(&queue, &tag)) else {
        return false;
    };
    driver.rabbit.consumers.insert(w, Arc::new(consumer));
    true
}

/// Calls `next` with a short timeout.
fn next(driver: &mut Driver, w: Slot) -> Option<Message> {
    let consumer = driver.rabbit.consumers.get(&w)?;
    let next = async { timeout(TIMEOUT, consumer.next()).await };
    driver.runtime.block_on(next).ok()?
}

/// Records that a consumer holds a message and returns the payload.
fn hold(driver: &mut Driver, w: Slot, message: Message) -> String {
    let payload = text(&message.payload);
    trace::message(&message.topic, format_args!("w{w}"), format_args!("Deliver {payload}"));
    driver.rabbit.held.entry(w).or_default().messages.push(message);
    payload
}

pub(super) fn take(driver: &mut Driver, w: Slot) -> Option<String> {
    let message = next(driver, w)?;
    Some(hold(driver, w, message))
}

pub(super) fn take_all(driver: &mut Driver, w: Slot) -> Vec<String> {
    let mut messages = Vec::new();
    while messages.len() < usize::from(u16::MAX) {
        let Some(message) = take(driver, w) else {
            break;
        };
        messages.push(message);
    }
    messages
}

pub(super) fn take_payload(
    driver: &mut Driver,
    w: Slot,
    q: Slot,
    payload: Vec<u8>,
) -> (bool, Option<(String, Vec<u8>)>) {
    let is_accepted = publish(driver, "", q, &payload);
    let Some(message) = next(driver, w) else {
        return (is_accepted, None);
    };
    let letter = (message.topic.clone(), message.payload.clone());
    hold(driver, w, message);
    (is_accepted, Some(letter))
}

/// Retries `next` until it returns a message or the time is up.
async fn retry_next(consumer: &RabbitConsumer) -> Option<Message> {
    let started = Instant::now();
    while started.elapsed() < LONG {
        if let Ok(Some(message)) = timeout(LONG, consumer.next()).await {
            return Some(message);
        }
        sleep(TIMEOUT).await;
    }
    None
}

pub(super) fn take_meanwhile(driver: &mut Driver, w: Slot, q: Slot, after: u16) -> Option<String> {
    let payload = driver.next_message();
    let channel = driver.rabbit.channels.last()?;
    let consumer = driver.rabbit.consumers.get(&w)?;
    let queue = name('q', q);
    let message = driver.runtime.block_on(async {
        let published = async {
            sleep(Duration::from_millis(u64::from(after))).await;
            let _ = channel.basic_publish("", &queue, payload.as_bytes()).await;
        };
        let (message, ()) = tokio::join!(retry_next(consumer), published);
        message
    });
    Some(hold(driver, w, message?))
}

pub(super) fn take_together(driver: &mut Driver, w: Slot, other: Slot, q: Slot) -> Vec<String> {
    let payload = [driver.next_message(), driver.next_message()];
    let queue = name('q', q);
    let (Some(channel), Some(one), Some(two)) = (
        driver.rabbit.channels.last(),
        driver.rabbit.consumers.get(&w),
        driver.rabbit.consumers.get(&other),
    ) else {
        return Vec::new();
    };
    if w == other {
        return Vec::new();
    }
    let (one, two) = driver.runtime.block_on(async {
        let published = async {
            for message in &payload {
                sleep(TIMEOUT).await;
                let _ = channel.basic_publish("", &queue, message.as_bytes()).await;
            }
        };
        let (one, two, ()) = tokio::join!(retry_next(one), retry_next(two), published);
        (one, two)
    });
    let got = [(w, one), (other, two)];
    let got = got.into_iter().filter_map(|(w, message)| Some((w, message?)));
    let mut messages: Vec<String> = got.map(|(w, message)| hold(driver, w, message)).collect();
    sort(&mut messages);
    messages
}

/// Has a consumer acknowledge a message.
fn acknowledge(driver: &Driver, w: Slot, message: &Message) -> Option<bool> {
    let consumer = driver.rabbit.consumers.get(&w)?;
    trace::message(
        format_args!("w{w}"),
        &message.topic,
        format_args!("Ack {}", text(&message.payload)),
    );
    Some(driver.runtime.block_on(consumer.basic_ack(message)).is_ok())
}

pub(super) fn ack(driver: &mut Driver, w: Slot, number: u8) -> Option<bool> {
    let held = driver.rabbit.held.get_mut(&w)?;
    let number = usize::from(number).checked_rem(held.messages.len())?;
    let message = held.messages.remove(number);
    let accepted = acknowledge(driver, w, &message);
    driver.rabbit.held.entry(w).or_default().acknowledged = Some(message);
    accepted
}

pub(super) fn ack_for(driver: &mut Driver, w: Slot, other: Slot) -> Option<bool> {
    if w == other {
        return None;
    }
    let message = driver.rabbit.held.get(&other)?.messages.first()?.clone();
    acknowledge(driver, w, &message)
}

pub(super) fn ack_again(driver: &mut Driver, w: Slot) -> Option<bool> {
    let message = driver.rabbit.held.get(&w)?.acknowledged.clone()?;
    acknowledge(driver, w, &message)
}

pub(super) fn ack_returned(driver: &mut Driver, w: Slot) -> Option<bool> {
    let message = driver.rabbit.returned.clone()?;
    let mut held = driver.rabbit.held.get(&w).into_iter().flat_map(|held| &held.messages);
    if held.any(|held| held.payload == message.payload) {
        return None;
    }
    acknowledge(driver, w, &message)
}

pub(super) fn drop_consumer(driver: &mut Driver, w: Slot) {
    if let Some(message) = driver.rabbit.held.remove(&w).and_then(|mut held| held.messages.pop()) {
        driver.rabbit.returned = Some(message);
    }
    if let Some(consumer) = driver.rabbit.consumers.remove(&w) {
        trace::local(format_args!("w{w}"), "dropped");
        driver.runtime.block_on(async { drop(consumer) });
    }
}

pub(super) fn put_elsewhere(driver: &mut Driver, q: Slot) -> bool {
    driver.runtime.block_on(async {
        let Ok(other) = RabbitConnection::connect("amqp://localhost:5672").await else {
            return false;
        };
        let (channel, queue) = (other.create_channel(), name('q', q));
        channel.queue_declare(&queue).await.is_ok() && channel.basic_publish("", &queue, b"other").await.is_ok()
    })
}

fn channel(driver: &mut Driver) -> Option<Arc<RabbitChannel>> {
    connect(driver);
    driver.rabbit.channels.last().cloned()
}

pub(super) fn declare_job(driver: &mut Driver) -> Option<Job> {
    let channel = channel(driver)?;
    Some(Job::plain(async move || {
        Outcome::IsOk(channel.queue_declare("q0").await.is_ok())
    }))
}

pub(super) fn put_job(driver: &mut Driver) -> Option<Job> {
    let (message, channel) = (driver.next_message(), channel(driver)?);
    Some(Job::plain(async move || {
        Outcome::IsOk(channel.basic_publish("", "q0", message.as_bytes()).await.is_ok())
    }))
}

pub(super) fn take_job(driver: &mut Driver, w: Slot) -> Option<Job> {
    let consumer = Arc::clone(driver.rabbit.consumers.get(&w)?);
    let take = async move || timeout(WAIT, consumer.next()).await.ok().flatten();
    Some(Job::new(take, move |driver, message| {
        Outcome::Payload(message.map(|message| hold(driver, w, message)))
    }))
}

pub(super) fn ack_job(driver: &mut Driver, w: Slot) -> Option<Job> {
    let consumer = Arc::clone(driver.rabbit.consumers.get(&w)?);
    let held = driver
        .rabbit
        .held
        .get_mut(&w)
        .filter(|held| !held.messages.is_empty())?;
    let message = held.messages.remove(0);
    Some(Job::plain(async move || {
        Outcome::IsOk(consumer.basic_ack(&message).await.is_ok())
    }))
}

pub(super) fn drop_job(driver: &mut Driver, w: Slot) -> Option<Job> {
    driver.rabbit.held.remove(&w);
    let consumer = driver.rabbit.consumers.remove(&w)?;
    Some(Job::new(async move || drop(consumer), |_, ()| Outcome::Done))
}

/// Publishes the numbers below `messages` to `q0` until one is refused. Returns how many were accepted.
async fn publish_numbers(channel: &RabbitChannel, messages: u32) -> u32 {
    for number in 0..messages {
        let payload = number.to_string();
        if channel.basic_publish("", "q0", payload.as_bytes()).await.is_err() {
            return number;
        }
    }
    messages
}

/// Returns the number of the first message of a burst that does not arrive. A refusal ends the burst.
pub(super) fn burst(driver: &mut Driver, messages: u32) -> Option<u32> {
    let channel = channel(driver)?;
    driver.runtime.block_on(async {
        channel.queue_declare("q0").await.ok()?;
        let consumer = channel.basic_consume("q0", "w0").await.ok()?;
        let sent = publish_numbers(&channel, messages).await;

        for number in 0..sent {
            match timeout(TIMEOUT, consumer.next()).await {
                Ok(Some(message)) if message.payload == number.to_string().as_bytes() => {
                    let _ = consumer.basic_ack(&message).await;
                }
                _ => return Some(number),
            }
        }
        None
    })
}

/// Returns the number of the first message that, after its first holder is dropped, is not delivered
/// exactly once. They may come back in any order.
pub(super) fn requeue_burst(driver: &mut Driver, messages: u32) -> Option<u32> {
    let channel = channel(driver)?;
    driver.runtime.block_on(async {
        channel.queue_declare("q0").await.ok()?;
        let sent = publish_numbers(&channel, messages).await;

        let mut deliveries = vec![0_u32; sent as usize];
        for (tag, is_acknowledging) in [("w0", false), ("w1", true), ("w2", true)] {
            let consumer = channel.basic_consume("q0", tag).await.ok()?;
            for _ in 0..sent {
                let Ok(Some(message)) = timeout(TIMEOUT, consumer.next()).await else {
                    break;
                };
                if is_acknowledging {
                    consumer.basic_ack(&message).await.ok()?;
                    let number: usize = text(&message.payload).parse().ok()?;
                    *deliveries.get_mut(number)? += 1;
                }
            }
        }
        (0..sent).find(|number| deliveries[*number as usize] != 1)
    })
}
