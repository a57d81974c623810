//! Steps that change or read the member table of the single `GossipProtocol`.

use super::conversions::{
    local_address, name, node_number, other_members, own_entry, push_of_updates, to_gossip_mode, to_member_infos,
    to_message, to_record, to_state,
};
use super::{Driver, single_node, wait};
use ex22::{GossipMessage, GossipMode, GossipProtocol};
use ex22_protocol::{Defaults, MemberCall, Message, Mode, Node, Own, Record, SELF, Update};
use runner::aio::Runtime;
use runner::schedule::{Raced, Schedule};
use runner::sorting::sort;
use std::time::Duration;

/// Creates a temporary node with this mode, and returns its settings.
pub(super) fn new_node(driver: &Driver, mode: Mode) -> Defaults {
    wait(&driver.runtime, async {
        let node = GossipProtocol::new(name(SELF), to_gossip_mode(mode));
        let stored_mode = match &node.mode {
            GossipMode::Push => Mode::Push,
            GossipMode::Pull => Mode::Pull,
            GossipMode::PushPull => Mode::PushPull,
        };
        Defaults {
            interval_ms: node.gossip_interval.as_millis() as u64,
            fanout: node.fanout as u32,
            mode: stored_mode,
            members: node.members().await.len() as u32,
        }
    })
}

/// Creates `n0` inside the runtime, so that `new` reads the runtime's clock.
pub(super) fn create_node(runtime: &Runtime, mode: Mode, fanout: u16) -> GossipProtocol {
    wait(runtime, async {
        let mut node = GossipProtocol::new(name(SELF), to_gossip_mode(mode));
        node.fanout = usize::from(fanout);
        node
    })
}

pub(super) fn announce(driver: &mut Driver, port: u16) {
    let (runtime, node) = single_node(driver);
    wait(runtime, node.announce(local_address(port)));
}

/// Delivers `message` to the single node, and returns the reply.
fn deliver(driver: &mut Driver, message: GossipMessage) -> Message {
    let (runtime, node) = single_node(driver);
    let reply = wait(runtime, node.handle_data(message));
    to_message(&reply)
}

pub(super) fn push(driver: &mut Driver, updates: Vec<Update>) -> Message {
    deliver(driver, push_of_updates(updates))
}

pub(super) fn pull(driver: &mut Driver) -> Message {
    deliver(driver, GossipMessage::Pull)
}

pub(super) fn push_pull(driver: &mut Driver, updates: Vec<Update>) -> Message {
    deliver(driver, GossipMessage::PushPull(to_member_infos(updates)))
}

/// Returns the members other than `n0`, sorted.
pub(super) fn members(driver: &mut Driver) -> Vec<Update> {
    let (runtime, node) = single_node(driver);
    other_members(&wait(runtime, node.members()))
}

/// Returns the single node's entry for itself, if it has one.
pub(super) fn own(driver: &mut Driver) -> Option<Own> {
    let (runtime, node) = single_node(driver);
    let members = wait(runtime, node.members());
    let own = own_entry(&members)?;

    let port_text = own.address.strip_prefix("127.0.0.1:");
    let port = port_text.and_then(|text| text.parse().ok());
    Some(Own {
        state: to_state(&own.state),
        heartbeat: own.heartbeat,
        port: port.unwrap_or(u16::MAX),
    })
}

/// Returns each member other than `n0` with its `last_seen`, sorted by member.
pub(super) fn last_seen(driver: &mut Driver) -> Vec<(Node, u64)> {
    let (runtime, node) = single_node(driver);

    let mut times = Vec::new();
    for member in wait(runtime, node.members()) {
        let number = node_number(&member.id);
        if number != SELF {
            times.push((number, member.last_seen));
        }
    }
    sort(&mut times);
    times
}

/// Returns the full records of the members other than `n0`, sorted.
pub(super) fn records(driver: &mut Driver) -> Vec<Record> {
    let (runtime, node) = single_node(driver);
    let members = wait(runtime, node.members());

    let mut records: Vec<Record> = members.into_iter().map(to_record).collect();
    records.retain(|record| record.id != name(SELF));
    sort(&mut records);
    records
}

pub(super) fn detect(driver: &mut Driver, timeout_ms: u64) {
    let (runtime, node) = single_node(driver);
    wait(runtime, node.detect_failures(Duration::from_millis(timeout_ms)));
}

/// Makes two calls on the single node from two threads, which `schedule` interleaves.
pub(super) fn race(driver: &mut Driver, first: MemberCall, second: MemberCall, schedule: Schedule) -> Raced<()> {
    let (runtime, node) = single_node(driver);
    let node = &*node;
    runtime.race(schedule, || perform(node, first), || perform(node, second))
}

/// Makes one call of a race, and ignores its result.
async fn perform(node: &GossipProtocol, call: MemberCall) {
    match call {
        MemberCall::Push(updates) => {
            node.handle_data(push_of_updates(updates)).await;
        }
        MemberCall::PushPull(updates) => {
            node.handle_data(GossipMessage::PushPull(to_member_infos(updates)))
                .await;
        }
        MemberCall::Pull => {
            node.handle_data(GossipMessage::Pull).await;
        }
        MemberCall::Round => {
            node.gossip_round().await;
        }
        MemberCall::AddressedRound => gossip_to_peers(node).await,
        MemberCall::Announce(port) => node.announce(local_address(port)).await,
        MemberCall::Detect(timeout_ms) => detect_failures(node, timeout_ms).await,
    }
}

/// Separate from `perform`, so that the other calls compile without this extension.
async fn gossip_to_peers(node: &GossipProtocol) {
    node.gossip_to_peers().await;
}

/// Separate from `perform`, so that the other calls compile without this extension.
async fn detect_failures(node: &GossipProtocol, timeout_ms: u64) {
    node.detect_failures(Duration::from_millis(timeout_ms)).await;
}
