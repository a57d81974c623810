//! The connection to RabbitMQ, its queues and their consumers.

use super::job::{Job, WAIT};
use super::{Driver, LONG_TIMEOUT, TIMEOUT, text};
use ex18::{Message, RabbitChannel, RabbitConnection, RabbitConsumer};
use ex18_protocol::{Delivery, Outcome, Slot, consumer_tag, name};
use runner::collections::VecMap;
use runner::trace;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

const URI: &str = "amqp://localhost:5672";

/// A connection with its channels and consumers.
#[derive(Default)]
pub struct Rabbit {
    connection: Option<RabbitConnection>,
    /// Steps use the last channel. The earlier channels stay alive for their consumers.
    channels: Vec<Arc<RabbitChannel>>,
    consumers: VecMap<Slot, Arc<RabbitConsumer>>,
    held: VecMap<Slot, Held>,
    /// The last message that a dropped consumer held.
    returned: Option<Message>,
}

/// A consumer's unacknowledged messages and its last acknowledged message.
#[derive(Default)]
struct Held {
    messages: Vec<Message>,
    acknowledged: Option<Message>,
}

/// Returns the current channel. The first use connects.
pub(super) fn channel(driver: &mut Driver) -> Option<Arc<RabbitChannel>> {
    if driver.rabbit.connection.is_none() {
        driver.rabbit.connection = driver.runtime.block_on(RabbitConnection::connect(URI)).ok();
        another_channel(driver);
    }
    driver.rabbit.channels.last().cloned()
}

/// Creates the channel that later steps use, if there is a connection.
pub(super) fn another_channel(driver: &mut Driver) {
    if let Some(connection) = &driver.rabbit.connection {
        let channel = driver.runtime.block_on(async { connection.create_channel() });
        driver.rabbit.channels.push(Arc::new(channel));
    }
}

/// Declares a queue, and returns whether the channel accepted the call.
pub(super) fn declare(driver: &mut Driver, queue: Slot) -> bool {
    let Some(channel) = channel(driver) else {
        return false;
    };
    driver
        .runtime
        .block_on(channel.queue_declare(&name('q', queue)))
        .is_ok()
}

/// Publishes `payload` with the name of `queue` as routing key, and returns whether it was
/// accepted.
pub(super) fn publish(driver: &mut Driver, exchange: &str, queue: Slot, payload: &[u8]) -> bool {
    let Some(channel) = channel(driver) else {
        return false;
    };
    let queue = name('q', queue);

    trace::message("publisher", &queue, format_args!("Publish {}", text(payload)));
    let publication = channel.basic_publish(exchange, &queue, payload);
    driver.runtime.block_on(publication).is_ok()
}

/// Publishes the next message on the default exchange.
pub(super) fn put(driver: &mut Driver, queue: Slot) -> bool {
    put_on_exchange(driver, queue, String::new())
}

/// Publishes the next message on `exchange`.
pub(super) fn put_on_exchange(driver: &mut Driver, queue: Slot, exchange: String) -> bool {
    let payload = driver.next_message();
    publish(driver, &exchange, queue, payload.as_bytes())
}

/// Declares `queue` on a second connection to the same address, and publishes a message there.
pub(super) fn put_elsewhere(driver: &mut Driver, queue: Slot) -> bool {
    let queue = name('q', queue);
    driver.runtime.block_on(async {
        let Ok(connection) = RabbitConnection::connect(URI).await else {
            return false;
        };
        let channel = connection.create_channel();

        let is_declared = channel.queue_declare(&queue).await.is_ok();
        is_declared && channel.basic_publish("", &queue, b"other").await.is_ok()
    })
}

/// Replaces `worker` with a new consumer of `queue`, and returns whether the call was accepted.
pub(super) fn consume(driver: &mut Driver, worker: Slot, queue: Slot) -> bool {
    drop_consumer(driver, worker);

    let Some(channel) = channel(driver) else {
        return false;
    };
    let queue = name('q', queue);
    let tag = consumer_tag(worker);
    let Ok(consumer) = driver.runtime.block_on(channel.basic_consume(&queue, &tag)) else {
        return false;
    };

    driver.rabbit.consumers.insert(worker, Arc::new(consumer));
    true
}

/// Calls `next` with a short timeout.
fn next(driver: &mut Driver, worker: Slot) -> Option<Message> {
    let consumer = driver.rabbit.consumers.get(&worker)?;
    let next = async { timeout(TIMEOUT, consumer.next()).await };
    driver.runtime.block_on(next).ok()?
}

/// Records that `worker` holds `message`, and returns the payload.
fn hold(driver: &mut Driver, worker: Slot, message: Message) -> String {
    let payload = text(&message.payload);
    trace::message(
        &message.topic,
        format_args!("w{worker}"),
        format_args!("Deliver {payload}"),
    );

    driver.rabbit.held.entry(worker).or_default().messages.push(message);
    payload
}

/// Receives a message, which `worker` then holds, and returns the payload.
pub(super) fn take(driver: &mut Driver, worker: Slot) -> Option<String> {
    let message = next(driver, worker)?;
    Some(hold(driver, worker, message))
}

/// Receives messages until none is available, and returns their payloads.
pub(super) fn take_all(driver: &mut Driver, worker: Slot) -> Vec<String> {
    /// Ends the loop if a consumer repeats a message for ever.
    const MAX_MESSAGES: usize = 65_535;

    let mut payloads = Vec::new();
    while payloads.len() < MAX_MESSAGES {
        let Some(payload) = take(driver, worker) else {
            break;
        };
        payloads.push(payload);
    }
    payloads
}

/// Receives a message, which `worker` then holds, and returns its routing key and payload.
pub(super) fn take_payload(driver: &mut Driver, worker: Slot) -> Option<Delivery> {
    let message = next(driver, worker)?;
    let delivery = Delivery {
        topic: message.topic.clone(),
        payload: message.payload.clone(),
    };

    hold(driver, worker, message);
    Some(delivery)
}

/// Retries `next` until it returns a message or a second has passed.
async fn retry_next(consumer: &RabbitConsumer) -> Option<Message> {
    let started = Instant::now();
    while started.elapsed() < LONG_TIMEOUT {
        if let Ok(Some(message)) = timeout(LONG_TIMEOUT, consumer.next()).await {
            return Some(message);
        }
        sleep(TIMEOUT).await;
    }
    None
}

/// Waits for a message while the next message is published to `queue`, after `delay_ms`.
pub(super) fn take_meanwhile(driver: &mut Driver, worker: Slot, queue: Slot, delay_ms: u16) -> Option<String> {
    let payload = driver.next_message();
    let channel = driver.rabbit.channels.last()?;
    let consumer = driver.rabbit.consumers.get(&worker)?;

    let delayed_publish = async {
        sleep(Duration::from_millis(delay_ms.into())).await;
        let _ = channel.basic_publish("", &name('q', queue), payload.as_bytes()).await;
    };
    let (message, ()) = driver
        .runtime
        .block_on(async { tokio::join!(retry_next(consumer), delayed_publish) });
    Some(hold(driver, worker, message?))
}

/// Starts `next`, and then publishes the next message to `queue`. If `next` is still waiting, polls
/// its future `polls` more times, and cancels it. Returns the payload if `next` returned a message.
pub(super) fn take_cancelled(driver: &mut Driver, worker: Slot, queue: Slot, polls: u8) -> Option<String> {
    let payload = driver.next_message();
    let channel = driver.rabbit.channels.last()?;
    let consumer = driver.rabbit.consumers.get(&worker)?;

    let message = driver.runtime.block_on(async {
        let mut next = pin!(consumer.next());
        let early_result = timeout(TIMEOUT, &mut next).await;
        let _ = channel.basic_publish("", &name('q', queue), payload.as_bytes()).await;
        if let Ok(message) = early_result {
            return message;
        }

        for _ in 0..polls {
            let poll_once = poll_fn(|context| Poll::Ready(next.as_mut().poll(context)));
            if let Poll::Ready(message) = poll_once.await {
                return message;
            }
        }
        None
    });

    // A submission may return the message of a cancelled call in a background task.
    driver.runtime.advance(TIMEOUT);
    Some(hold(driver, worker, message?))
}

/// Has `worker` acknowledge `message`. Returns whether the call succeeded, or `None` if the worker
/// does not exist.
fn acknowledge(driver: &Driver, worker: Slot, message: &Message) -> Option<bool> {
    let consumer = driver.rabbit.consumers.get(&worker)?;
    let payload = text(&message.payload);

    trace::message(format_args!("w{worker}"), &message.topic, format_args!("Ack {payload}"));
    Some(driver.runtime.block_on(consumer.basic_ack(message)).is_ok())
}

/// Acknowledges a message that `worker` holds. `number` wraps around the held messages. Returns
/// `None` if the worker holds nothing.
pub(super) fn ack(driver: &mut Driver, worker: Slot, number: u8) -> Option<bool> {
    let held = driver.rabbit.held.get_mut(&worker)?;
    let index = usize::from(number).checked_rem(held.messages.len())?;
    let message = held.messages.remove(index);

    let is_accepted = acknowledge(driver, worker, &message);
    driver.rabbit.held.entry(worker).or_default().acknowledged = Some(message);
    is_accepted
}

/// Has `worker` acknowledge the first message of another consumer, `holder`.
pub(super) fn ack_for(driver: &mut Driver, worker: Slot, holder: Slot) -> Option<bool> {
    if worker == holder {
        return None;
    }
    let message = driver.rabbit.held.get(&holder)?.messages.first()?;
    acknowledge(driver, worker, message)
}

/// Repeats the last acknowledgement of `worker`.
pub(super) fn ack_again(driver: &mut Driver, worker: Slot) -> Option<bool> {
    let message = driver.rabbit.held.get(&worker)?.acknowledged.as_ref()?;
    acknowledge(driver, worker, message)
}

/// Acknowledges the last message that a dropped consumer held, unless `worker` holds it now.
pub(super) fn ack_returned(driver: &mut Driver, worker: Slot) -> Option<bool> {
    let returned = driver.rabbit.returned.as_ref()?;
    if let Some(held) = driver.rabbit.held.get(&worker) {
        let holds_it_now = held.messages.iter().any(|message| message.payload == returned.payload);
        if holds_it_now {
            return None;
        }
    }
    acknowledge(driver, worker, returned)
}

/// Drops a consumer inside the runtime, and remembers its last message for [`ack_returned`].
pub(super) fn drop_consumer(driver: &mut Driver, worker: Slot) {
    let mut held = driver.rabbit.held.remove(&worker).unwrap_or_default();
    if let Some(message) = held.messages.pop() {
        driver.rabbit.returned = Some(message);
    }

    if let Some(consumer) = driver.rabbit.consumers.remove(&worker) {
        trace::local(format_args!("w{worker}"), "dropped");
        driver.runtime.block_on(async { drop(consumer) });
    }
}

/// Returns a job that declares queue 0.
pub(super) fn declare_job(driver: &mut Driver) -> Option<Job> {
    let channel = channel(driver)?;
    let declare = async move || Outcome::IsOk(channel.queue_declare("q0").await.is_ok());
    Some(Job::plain(declare))
}

/// Returns a job that publishes the next message to queue 0.
pub(super) fn put_job(driver: &mut Driver) -> Option<Job> {
    let payload = driver.next_message();
    let channel = channel(driver)?;
    let put = async move || Outcome::IsOk(channel.basic_publish("", "q0", payload.as_bytes()).await.is_ok());
    Some(Job::plain(put))
}

/// Returns a job in which `worker` waits for a message, which it then holds.
pub(super) fn take_job(driver: &mut Driver, worker: Slot) -> Option<Job> {
    let consumer = Arc::clone(driver.rabbit.consumers.get(&worker)?);
    let take = async move || timeout(WAIT, consumer.next()).await.ok().flatten();
    Some(Job::new(take, move |driver, message| {
        let payload = message.map(|message| hold(driver, worker, message));
        Outcome::Payload(payload)
    }))
}

/// Returns a job that acknowledges the first message that `worker` holds.
pub(super) fn ack_job(driver: &mut Driver, worker: Slot) -> Option<Job> {
    let consumer = Arc::clone(driver.rabbit.consumers.get(&worker)?);
    let held = driver.rabbit.held.get_mut(&worker)?;
    if held.messages.is_empty() {
        return None;
    }

    let message = held.messages.remove(0);
    let ack = async move || Outcome::IsOk(consumer.basic_ack(&message).await.is_ok());
    Some(Job::plain(ack))
}

/// Returns a job that drops the consumer `worker`.
pub(super) fn drop_job(driver: &mut Driver, worker: Slot) -> Option<Job> {
    driver.rabbit.held.remove(&worker);
    let consumer = driver.rabbit.consumers.remove(&worker)?;
    Some(Job::new(async move || drop(consumer), |_, ()| Outcome::Done))
}
