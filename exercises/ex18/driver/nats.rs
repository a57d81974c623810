//! The NATS client and its subscriptions.

use super::job::{Job, WAIT};
use super::{Driver, TIMEOUT, text};
use ex18::{Message, NatsClient, NatsSubscription, nats_connect};
use ex18_protocol::{Outcome, Received, Slot, name};
use runner::collections::VecMap;
use runner::trace;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// A client, its subscriptions, and whether it was dropped.
#[derive(Default)]
pub struct Nats {
    client: Option<Arc<NatsClient>>,
    subscriptions: VecMap<Slot, NatsSubscription>,
    gone: bool,
}

/// Connects on first use.
fn connect(driver: &mut Driver) {
    if driver.nats.client.is_none() && !driver.nats.gone {
        let client = driver.runtime.block_on(nats_connect("nats://localhost:4222"));
        driver.nats.client = client.ok().map(Arc::new);
    }
}

pub(super) fn listen(driver: &mut Driver, l: Slot, s: Slot) -> bool {
    stop_listening(driver, l);
    connect(driver);
    let Some(client) = &driver.nats.client else {
        return false;
    };
    let Ok(subscription) = driver.runtime.block_on(client.subscribe(&name('s', s))) else {
        return false;
    };
    trace::message(format_args!("l{l}"), name('s', s), "Subscribe");
    driver.nats.subscriptions.insert(l, subscription);
    true
}

pub(super) fn stop_listening(driver: &mut Driver, l: Slot) {
    if let Some(subscription) = driver.nats.subscriptions.remove(&l) {
        driver.runtime.block_on(async { drop(subscription) });
    }
}

pub(super) fn publish(driver: &mut Driver, s: Slot, messages: u16) -> bool {
    (0..messages).fold(true, |accepted, _| {
        let message = driver.next_message();
        publish_payload(driver, s, message.into_bytes()) && accepted
    })
}

pub(super) fn publish_payload(driver: &mut Driver, s: Slot, payload: Vec<u8>) -> bool {
    connect(driver);
    let Some(client) = &driver.nats.client else {
        return false;
    };
    let subject = name('s', s);
    trace::message("client", &subject, format_args!("Publish {}", text(&payload)));
    driver.runtime.block_on(client.publish(&subject, &payload)).is_ok()
}

/// Calls `next` with a timeout.
fn next(driver: &mut Driver, l: Slot) -> Option<Result<Option<Message>, ()>> {
    let subscription = driver.nats.subscriptions.get_mut(&l)?;
    let next = async { timeout(TIMEOUT, subscription.next()).await };
    let next = driver.runtime.block_on(next).map_err(drop);
    match &next {
        Ok(Some(message)) => trace::message(
            &message.topic,
            format_args!("l{l}"),
            format_args!("Deliver {}", text(&message.payload)),
        ),
        _ => trace::local(format_args!("l{l}"), "no message"),
    }
    Some(next)
}

fn received(next: Result<Option<Message>, ()>) -> Received {
    match next {
        Ok(Some(message)) => Received::Message(text(&message.payload)),
        Ok(None) => Received::Closed,
        Err(()) => Received::StillWaiting,
    }
}

pub(super) fn receive(driver: &mut Driver, l: Slot) -> Option<Received> {
    next(driver, l).map(received)
}

pub(super) fn receive_all(driver: &mut Driver, l: Slot) -> Option<(Vec<String>, Received)> {
    let mut messages = Vec::new();
    loop {
        match receive(driver, l)? {
            Received::Message(message) if messages.len() < usize::from(u16::MAX) => messages.push(message),
            ending => return Some((messages, ending)),
        }
    }
}

pub(super) fn receive_payload(driver: &mut Driver, l: Slot) -> Option<(String, Vec<u8>)> {
    let message = next(driver, l)?.ok()??;
    Some((message.topic, message.payload))
}

pub(super) fn receive_meanwhile(driver: &mut Driver, l: Slot, s: Slot, after: u16) -> Option<Received> {
    let message = driver.next_message();
    connect(driver);
    let client = driver.nats.client.as_ref()?;
    let subscription = driver.nats.subscriptions.get_mut(&l)?;
    let subject = name('s', s);
    driver.runtime.block_on(async {
        let published = async {
            sleep(Duration::from_millis(u64::from(after))).await;
            let _ = client.publish(&subject, message.as_bytes()).await;
        };
        Some(tokio::join!(biased; wait(subscription, after), published).0)
    })
}

pub(super) fn disconnect(driver: &mut Driver) {
    connect(driver);
    driver.nats.gone = true;
    if let Some(client) = driver.nats.client.take() {
        driver.runtime.block_on(async { drop(client) });
    }
}

/// Waits for an event that is due after `after` milliseconds.
async fn wait(subscription: &mut NatsSubscription, after: u16) -> Received {
    let (started, limit) = (Instant::now(), Duration::from_millis(after.into()) + super::LONG);
    let next = timeout(limit, subscription.next()).await;
    // `timeout` polls once more when it expires, which would hide a missing wake-up.
    if started.elapsed() >= limit {
        Received::StillWaiting
    } else {
        received(next.map_err(drop))
    }
}

pub(super) fn disconnect_meanwhile(driver: &mut Driver, l: Slot) -> Option<Received> {
    let subscription = driver.nats.subscriptions.get_mut(&l)?;
    let client = driver.nats.client.take();
    driver.nats.gone = true;
    let dropping = async {
        sleep(TIMEOUT).await;
        drop(client);
    };
    Some(
        driver
            .runtime
            .block_on(async { tokio::join!(biased; wait(subscription, 10), dropping).0 }),
    )
}

fn client(driver: &mut Driver) -> Option<Arc<NatsClient>> {
    connect(driver);
    driver.nats.client.clone()
}

pub(super) fn publish_job(driver: &mut Driver) -> Option<Job> {
    let (message, client) = (driver.next_message(), client(driver)?);
    Some(Job::plain(async move || {
        Outcome::IsOk(client.publish("s0", message.as_bytes()).await.is_ok())
    }))
}

pub(super) fn listen_job(driver: &mut Driver, l: Slot) -> Option<Job> {
    let client = client(driver)?;
    let listen = async move || client.subscribe("s0").await.ok();
    Some(Job::new(listen, move |driver, subscription| {
        let stored = subscription.map(|subscription| driver.nats.subscriptions.insert(l, subscription));
        Outcome::IsOk(stored.is_some())
    }))
}

pub(super) fn receive_job(driver: &mut Driver, l: Slot) -> Option<Job> {
    let mut subscription = driver.nats.subscriptions.remove(&l)?;
    let receive = async move || {
        let message = timeout(WAIT, subscription.next()).await.ok().flatten();
        (message, subscription)
    };
    Some(Job::new(receive, move |driver, (message, subscription)| {
        driver.nats.subscriptions.insert(l, subscription);
        Outcome::Payload(message.map(|message| text(&message.payload)))
    }))
}

pub(super) fn stop_job(driver: &mut Driver, l: Slot) -> Option<Job> {
    let subscription = driver.nats.subscriptions.remove(&l)?;
    Some(Job::new(async move || drop(subscription), |_, ()| Outcome::Done))
}

/// Returns the number of the first message of a burst that does not arrive. A refusal ends the burst.
pub(super) fn burst(driver: &mut Driver, messages: u32) -> Option<u32> {
    let client = client(driver)?;
    driver.runtime.block_on(async {
        let mut subscription = client.subscribe("s0").await.ok()?;
        let mut sent = 0;
        while sent < messages && client.publish("s0", sent.to_string().as_bytes()).await.is_ok() {
            sent += 1;
        }

        for number in 0..sent {
            match timeout(TIMEOUT, subscription.next()).await {
                Ok(Some(message)) if message.payload == number.to_string().as_bytes() => {}
                _ => return Some(number),
            }
        }
        None
    })
}
