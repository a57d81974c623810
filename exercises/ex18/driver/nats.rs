//! The NATS client and its subscriptions.

use super::{Driver, LONG, TIMEOUT, text};
use ex18::{Message, NatsClient, NatsSubscription, nats_connect};
use ex18_protocol::{Heard, Slot, name};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// A client, its subscriptions, and whether it was dropped.
#[derive(Default)]
pub struct Nats {
    client: Option<NatsClient>,
    subscriptions: BTreeMap<Slot, NatsSubscription>,
    gone: bool,
}

/// Connects, the first time.
fn connect(driver: &mut Driver) {
    if driver.nats.client.is_none() && !driver.nats.gone {
        let client = driver.runtime.block_on(nats_connect("nats://localhost:4222"));
        driver.nats.client = client.ok();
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
        publish_letter(driver, s, message.into_bytes()) && accepted
    })
}

pub(super) fn publish_letter(driver: &mut Driver, s: Slot, payload: Vec<u8>) -> bool {
    connect(driver);
    let Some(client) = &driver.nats.client else {
        return false;
    };
    let subject = name('s', s);
    driver.runtime.block_on(client.publish(&subject, &payload)).is_ok()
}

/// The next message, the end, or nothing in time.
fn next(driver: &mut Driver, l: Slot) -> Option<Result<Option<Message>, ()>> {
    let subscription = driver.nats.subscriptions.get_mut(&l)?;
    let next = async { timeout(TIMEOUT, subscription.next()).await };
    Some(driver.runtime.block_on(next).map_err(drop))
}

fn heard(next: Result<Option<Message>, ()>) -> Heard {
    match next {
        Ok(Some(message)) => Heard::Message(text(&message.payload)),
        Ok(None) => Heard::End,
        Err(()) => Heard::Silence,
    }
}

pub(super) fn hear(driver: &mut Driver, l: Slot) -> Option<Heard> {
    next(driver, l).map(heard)
}

pub(super) fn hear_all(driver: &mut Driver, l: Slot) -> Option<(Vec<String>, Heard)> {
    let mut messages = Vec::new();
    loop {
        match hear(driver, l)? {
            Heard::Message(message) if messages.len() < usize::from(u16::MAX) => messages.push(message),
            ending => return Some((messages, ending)),
        }
    }
}

pub(super) fn hear_letter(driver: &mut Driver, l: Slot) -> Option<(String, Vec<u8>)> {
    let message = next(driver, l)?.ok()??;
    Some((message.topic, message.payload))
}

pub(super) fn hear_meanwhile(driver: &mut Driver, l: Slot, s: Slot, after: u8) -> Option<Heard> {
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
        let (next, ()) = tokio::join!(timeout(LONG, subscription.next()), published);
        Some(heard(next.map_err(drop)))
    })
}

pub(super) fn hang_up(driver: &mut Driver) {
    connect(driver);
    driver.nats.gone = true;
    if let Some(client) = driver.nats.client.take() {
        driver.runtime.block_on(async { drop(client) });
    }
}
