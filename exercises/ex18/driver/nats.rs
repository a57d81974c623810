//! The NATS client and its subscriptions.

use super::{Driver, LONG, PATIENCE, text};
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
fn connect(world: &mut Driver) {
    if world.nats.client.is_none() && !world.nats.gone {
        let client = world.runtime.block_on(nats_connect("nats://localhost:4222"));
        world.nats.client = client.ok();
    }
}

pub(super) fn listen(world: &mut Driver, l: Slot, s: Slot) -> bool {
    stop_listening(world, l);
    connect(world);
    let Some(client) = &world.nats.client else {
        return false;
    };
    let Ok(subscription) = world.runtime.block_on(client.subscribe(&name('s', s))) else {
        return false;
    };
    world.nats.subscriptions.insert(l, subscription);
    true
}

pub(super) fn stop_listening(world: &mut Driver, l: Slot) {
    if let Some(subscription) = world.nats.subscriptions.remove(&l) {
        world.runtime.block_on(async { drop(subscription) });
    }
}

pub(super) fn publish(world: &mut Driver, s: Slot, messages: u16) -> bool {
    (0..messages).fold(true, |accepted, _| {
        let message = world.next_message();
        publish_letter(world, s, message.into_bytes()) && accepted
    })
}

pub(super) fn publish_letter(world: &mut Driver, s: Slot, payload: Vec<u8>) -> bool {
    connect(world);
    let Some(client) = &world.nats.client else {
        return false;
    };
    let subject = name('s', s);
    world.runtime.block_on(client.publish(&subject, &payload)).is_ok()
}

/// The next message, the end, or nothing in time.
fn next(world: &mut Driver, l: Slot) -> Option<Result<Option<Message>, ()>> {
    let subscription = world.nats.subscriptions.get_mut(&l)?;
    let next = async { timeout(PATIENCE, subscription.next()).await };
    Some(world.runtime.block_on(next).map_err(drop))
}

fn heard(next: Result<Option<Message>, ()>) -> Heard {
    match next {
        Ok(Some(message)) => Heard::Message(text(&message.payload)),
        Ok(None) => Heard::End,
        Err(()) => Heard::Silence,
    }
}

pub(super) fn hear(world: &mut Driver, l: Slot) -> Option<Heard> {
    next(world, l).map(heard)
}

pub(super) fn hear_all(world: &mut Driver, l: Slot) -> Option<(Vec<String>, Heard)> {
    let mut messages = Vec::new();
    loop {
        match hear(world, l)? {
            Heard::Message(message) if messages.len() < usize::from(u16::MAX) => messages.push(message),
            ending => return Some((messages, ending)),
        }
    }
}

pub(super) fn hear_letter(world: &mut Driver, l: Slot) -> Option<(String, Vec<u8>)> {
    let message = next(world, l)?.ok()??;
    Some((message.topic, message.payload))
}

pub(super) fn hear_meanwhile(world: &mut Driver, l: Slot, s: Slot, after: u8) -> Option<Heard> {
    let message = world.next_message();
    connect(world);
    let client = world.nats.client.as_ref()?;
    let subscription = world.nats.subscriptions.get_mut(&l)?;
    let subject = name('s', s);
    world.runtime.block_on(async {
        let published = async {
            sleep(Duration::from_millis(u64::from(after))).await;
            let _ = client.publish(&subject, message.as_bytes()).await;
        };
        let (next, ()) = tokio::join!(timeout(LONG, subscription.next()), published);
        Some(heard(next.map_err(drop)))
    })
}

pub(super) fn hang_up(world: &mut Driver) {
    connect(world);
    world.nats.gone = true;
    if let Some(client) = world.nats.client.take() {
        world.runtime.block_on(async { drop(client) });
    }
}
