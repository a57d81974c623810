//! Steps that change or read the member table of the single `GossipProtocol`.

use super::conversions::{
    local_address, name, other_members, own_entry, push_of_updates, to_gossip_mode, to_member_infos, to_message,
    to_records, to_state,
};
use super::{Driver, single_node, wait};
use ex22::{GossipMessage, GossipProtocol};
use ex22_protocol::{MemberCall, Message, Mode, Own, Record, SELF, State, Update};
use runner::aio::Runtime;
use runner::schedule::{Raced, Schedule};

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
pub(super) fn deliver(driver: &mut Driver, message: GossipMessage) -> Message {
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
    let mut reply = deliver(driver, GossipMessage::PushPull(to_member_infos(updates.clone())));
    if let Message::Push(members) = &mut reply {
        members.retain(|member| !updates.contains(member));
    }
    reply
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

/// Returns the address and the state of each entry that has the single node's ID.
pub(super) fn own_addresses(driver: &mut Driver) -> Vec<(String, State)> {
    let (runtime, node) = single_node(driver);
    let members = wait(runtime, node.members());
    let own_entries = members.iter().filter(|member| member.id == node.node_id);
    own_entries
        .map(|own| (own.address.clone(), to_state(&own.state)))
        .collect()
}

/// Returns the full records of the members other than the single node, sorted.
pub(super) fn records(driver: &mut Driver) -> Vec<Record> {
    let (runtime, node) = single_node(driver);
    let mut members = wait(runtime, node.members());
    members.retain(|member| member.id != node.node_id);
    to_records(members)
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
        MemberCall::Round => run_round(node).await,
        MemberCall::Announce(port) => node.announce(local_address(port)).await,
    }
}

/// Calls `gossip_round` in a function of its own, so that the other races compile without that method.
async fn run_round(node: &GossipProtocol) {
    node.gossip_round().await;
}
