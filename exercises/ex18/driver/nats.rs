//! The NATS client and its subscriptions.

use super::job::{Job, WAIT};
use super::{Driver, LONG_TIMEOUT, TIMEOUT, text};
use ex18::{Message, NatsClient, NatsSubscription, nats_connect};
use ex18_protocol::{Drained, Outcome, Received, Slot, name};
use runner::collections::VecMap;
use runner::trace;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::error::Elapsed;
use tokio::time::{Instant, sleep, timeout};

/// A client and its subscriptions.
#[derive(Default)]
pub struct Nats {
    client: Option<Arc<NatsClient>>,
    subscriptions: VecMap<Slot, NatsSubscription>,
}

/// Returns the client, which connects on first use.
pub(super) fn client(driver: &mut Driver) -> Option<Arc<NatsClient>> {
    if driver.nats.client.is_none() {
        let client = driver
            .runtime
            .block_on(nats_connect(&format!("nats://{}:4222", driver.host)));
        driver.nats.client = client.ok().map(Arc::new);
    }
    driver.nats.client.clone()
}

/// Puts a new subscription into `slot`, and returns whether the client accepted the call.
pub(super) fn listen(driver: &mut Driver, slot: Slot, subject: Slot) -> bool {
    stop_listening(driver, slot);

    let Some(client) = client(driver) else {
        return false;
    };
    let subject = name('s', subject);
    let Ok(subscription) = driver.runtime.block_on(client.subscribe(&subject)) else {
        return false;
    };

    trace::message(format_args!("l{slot}"), &subject, "subscribe");
    driver.nats.subscriptions.insert(slot, subscription);
    true
}

/// Drops the subscription in `slot`, inside the runtime.
pub(super) fn stop_listening(driver: &mut Driver, slot: Slot) {
    if let Some(subscription) = driver.nats.subscriptions.remove(&slot) {
        driver.runtime.block_on(async { drop(subscription) });
    }
}

/// Publishes the next `count` messages, and returns whether all were accepted.
pub(super) fn publish(driver: &mut Driver, subject: Slot, count: u16) -> bool {
    let mut are_all_accepted = true;
    for _ in 0..count {
        let payload = driver.next_message();
        are_all_accepted &= publish_payload(driver, subject, payload.into_bytes());
    }
    are_all_accepted
}

/// Publishes `payload`, and returns whether it was accepted.
pub(super) fn publish_payload(driver: &mut Driver, subject: Slot, payload: Vec<u8>) -> bool {
    let Some(client) = client(driver) else {
        return false;
    };
    let subject = name('s', subject);

    trace::message("client", &subject, format_args!("publish {}", text(&payload)));
    driver.runtime.block_on(client.publish(&subject, &payload)).is_ok()
}

/// Calls `next` with a short timeout. Returns `None` if `slot` has no subscription.
fn next(driver: &mut Driver, slot: Slot) -> Option<Result<Option<Message>, Elapsed>> {
    let subscription = driver.nats.subscriptions.get_mut(&slot)?;
    let result = driver
        .runtime
        .block_on(async { timeout(TIMEOUT, subscription.next()).await });

    if let Ok(Some(message)) = &result {
        let payload = text(&message.payload);
        trace::message(&message.topic, format_args!("l{slot}"), format_args!("next: {payload}"));
    } else {
        trace::local(format_args!("l{slot}"), "no message");
    }
    Some(result)
}

/// Converts the result of a `next` that had a timeout.
fn to_received(result: Result<Option<Message>, Elapsed>) -> Received {
    match result {
        Ok(Some(message)) => Received::Message(text(&message.payload)),
        Ok(None) => Received::Closed,
        Err(_) => Received::StillWaiting,
    }
}

pub(super) fn receive(driver: &mut Driver, slot: Slot) -> Option<Received> {
    next(driver, slot).map(to_received)
}

/// Calls `next` until it returns no message.
pub(super) fn receive_all(driver: &mut Driver, slot: Slot) -> Option<Drained> {
    /// Ends the loop if a subscription repeats a message for ever.
    const MAX_MESSAGES: usize = 65_535;

    let mut payloads = Vec::new();
    loop {
        match receive(driver, slot)? {
            Received::Message(payload) if payloads.len() < MAX_MESSAGES => payloads.push(payload),
            last => return Some(Drained { payloads, last }),
        }
    }
}

/// Returns the payload of the next message, if a message is waiting.
pub(super) fn receive_payload(driver: &mut Driver, slot: Slot) -> Option<Vec<u8>> {
    let Some(Ok(Some(message))) = next(driver, slot) else {
        return None;
    };
    Some(message.payload)
}

/// Calls `next`, which an event should end after `delay`, and gives up a second later.
async fn wait_for_event(subscription: &mut NatsSubscription, delay: Duration) -> Received {
    let started = Instant::now();
    let limit = delay + LONG_TIMEOUT;
    let result = timeout(limit, subscription.next()).await;

    // `timeout` polls once more when it expires, which would hide a missing wake-up.
    if started.elapsed() >= limit {
        return Received::StillWaiting;
    }
    to_received(result)
}

/// Calls `next`, and publishes the next message on `subject` after `delay_ms`.
pub(super) fn receive_meanwhile(driver: &mut Driver, slot: Slot, subject: Slot, delay_ms: u16) -> Option<Received> {
    let payload = driver.next_message();
    let client = client(driver)?;
    let subscription = driver.nats.subscriptions.get_mut(&slot)?;
    let delay = Duration::from_millis(delay_ms.into());

    let wait = wait_for_event(subscription, delay);
    let delayed_publish = async {
        sleep(delay).await;
        let _ = client.publish(&name('s', subject), payload.as_bytes()).await;
    };
    let (received, ()) = driver
        .runtime
        .block_on(async { tokio::join!(biased; wait, delayed_publish) });
    Some(received)
}

/// Returns a job that publishes the next message on subject 0.
pub(super) fn publish_job(driver: &mut Driver) -> Option<Job> {
    let payload = driver.next_message();
    let client = client(driver)?;
    let publish = async move || Outcome::IsOk(client.publish("s0", payload.as_bytes()).await.is_ok());
    Some(Job::plain(publish))
}

/// Returns a job that subscribes to subject 0, and stores the subscription in `slot`.
pub(super) fn listen_job(driver: &mut Driver, slot: Slot) -> Option<Job> {
    let client = client(driver)?;
    let listen = async move || client.subscribe("s0").await.ok();
    Some(Job::new(listen, move |driver, subscription| {
        let Some(subscription) = subscription else {
            return Outcome::IsOk(false);
        };
        driver.nats.subscriptions.insert(slot, subscription);
        Outcome::IsOk(true)
    }))
}

/// Returns a job that calls `next`. The job owns the subscription, and returns it to `slot`
/// afterwards.
pub(super) fn receive_job(driver: &mut Driver, slot: Slot) -> Option<Job> {
    let mut subscription = driver.nats.subscriptions.remove(&slot)?;
    let receive = async move || {
        let message = timeout(WAIT, subscription.next()).await.ok().flatten();
        (message, subscription)
    };
    Some(Job::new(receive, move |driver, (message, subscription)| {
        driver.nats.subscriptions.insert(slot, subscription);
        Outcome::Payload(message.map(|message| text(&message.payload)))
    }))
}

/// Returns a job that drops the subscription in `slot`.
pub(super) fn stop_job(driver: &mut Driver, slot: Slot) -> Option<Job> {
    let subscription = driver.nats.subscriptions.remove(&slot)?;
    Some(Job::new(async move || drop(subscription), |_, ()| Outcome::Done))
}
