//! Converts between the types of the protocol and the types of the submission.

use ex22::{GossipMessage, GossipMode, MemberInfo, MemberState};
use ex22_protocol::{Message, Mode, Node, Record, SELF, State, Update};
use runner::sorting::sort;
use std::collections::HashMap;
use std::time::SystemTime;

pub(super) fn name(node: Node) -> String {
    format!("n{node}")
}

/// Returns the number in a name such as `n2`, or `Node::MAX` for any other name.
pub(super) fn node_number(name: &str) -> Node {
    name.trim_start_matches('n').parse().unwrap_or(Node::MAX)
}

pub(super) fn local_address(port: u16) -> String {
    format!("127.0.0.1:{port}")
}

pub(super) fn to_gossip_mode(mode: Mode) -> GossipMode {
    match mode {
        Mode::Push => GossipMode::Push,
        Mode::Pull => GossipMode::Pull,
        Mode::PushPull => GossipMode::PushPull,
    }
}

pub(super) fn to_state(state: &MemberState) -> State {
    match state {
        MemberState::Alive => State::Alive,
        MemberState::Suspect => State::Suspect,
        _ => State::Dead,
    }
}

fn to_member_state(state: State) -> MemberState {
    match state {
        State::Alive | State::WrongAddressOrMetadata => MemberState::Alive,
        State::Suspect => MemberState::Suspect,
        State::Dead => MemberState::Dead,
    }
}

/// Returns the address in an update about `node`. The address depends on the heartbeat, so that an
/// entry shows which update its address came from.
fn derived_address(node: Node, heartbeat: u64) -> String {
    let [high_byte, low_byte] = node.to_be_bytes();
    format!("10.{high_byte}.{low_byte}.{}:7000", heartbeat % 250)
}

/// Returns the metadata in an update with this heartbeat.
fn derived_metadata(heartbeat: u64) -> HashMap<String, String> {
    HashMap::from([("beat".to_owned(), heartbeat.to_string())])
}

/// Completes `update` with the derived address and metadata, and a recent `last_seen`.
pub(super) fn to_member_info(update: Update) -> MemberInfo {
    // The sender's clock may step back, so `last_seen` does not order updates.
    let skew_ms = update.heartbeat % 5 * 20;

    MemberInfo {
        id: name(update.node),
        address: derived_address(update.node, update.heartbeat),
        state: to_member_state(update.state),
        heartbeat: update.heartbeat,
        metadata: derived_metadata(update.heartbeat),
        last_seen: now_ms() - skew_ms,
    }
}

pub(super) fn to_member_infos(updates: Vec<Update>) -> Vec<MemberInfo> {
    updates.into_iter().map(to_member_info).collect()
}

/// The inverse of [`to_member_info`]. The state reports an address or metadata that does not belong
/// to the heartbeat.
fn to_update(info: &MemberInfo) -> Update {
    let node = node_number(&info.id);
    let has_right_address = info.address == derived_address(node, info.heartbeat);
    let has_right_metadata = info.metadata == derived_metadata(info.heartbeat);

    let state = if has_right_address && has_right_metadata {
        to_state(&info.state)
    } else {
        State::WrongAddressOrMetadata
    };
    Update {
        node,
        heartbeat: info.heartbeat,
        state,
    }
}

/// Converts and sorts the members other than `n0`.
pub(super) fn other_members(members: &[MemberInfo]) -> Vec<Update> {
    let mut updates: Vec<Update> = members.iter().map(to_update).collect();
    updates.retain(|update| update.node != SELF);
    sort(&mut updates);
    updates
}

/// Returns the entry of `n0` among `members`.
pub(super) fn own_entry(members: &[MemberInfo]) -> Option<&MemberInfo> {
    let own_id = name(SELF);
    members.iter().find(|member| member.id == own_id)
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
pub(super) fn to_message(message: &GossipMessage) -> Message {
    match message {
        GossipMessage::Push(members) => Message::Push(other_members(members)),
        GossipMessage::Pull => Message::Pull,
        GossipMessage::PushPull(members) => Message::PushPull(other_members(members)),
        GossipMessage::Ack => Message::Ack,
        _ => Message::Other,
    }
}

pub(super) fn push_of_updates(updates: Vec<Update>) -> GossipMessage {
    GossipMessage::Push(to_member_infos(updates))
}

/// Returns a `Push` of these `records`.
pub(super) fn push_of_records(records: Vec<Record>) -> GossipMessage {
    GossipMessage::Push(from_records(records))
}

/// Completes `records` with a recent `last_seen`.
pub(super) fn from_records(records: Vec<Record>) -> Vec<MemberInfo> {
    let mut members = Vec::new();
    for record in records {
        members.push(MemberInfo {
            id: record.id,
            address: record.address,
            state: to_member_state(record.state),
            heartbeat: record.heartbeat,
            metadata: record.metadata.into_iter().collect(),
            last_seen: now_ms(),
        });
    }
    members
}

/// Converts and sorts `members`.
pub(super) fn to_records(members: Vec<MemberInfo>) -> Vec<Record> {
    let mut records: Vec<Record> = members.into_iter().map(to_record).collect();
    sort(&mut records);
    records
}

/// Returns the members in `message` other than `own_id`, sorted.
pub(super) fn records_in(message: GossipMessage, own_id: &str) -> Vec<Record> {
    let (GossipMessage::Push(mut members) | GossipMessage::PushPull(mut members)) = message else {
        return Vec::new();
    };
    members.retain(|member| member.id != own_id);
    to_records(members)
}

/// Drops `last_seen`, and sorts the metadata.
fn to_record(info: MemberInfo) -> Record {
    let mut metadata = Vec::from_iter(info.metadata);
    sort(&mut metadata);

    Record {
        id: info.id,
        address: info.address,
        state: to_state(&info.state),
        heartbeat: info.heartbeat,
        metadata,
    }
}

fn now_ms() -> u64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64
}
