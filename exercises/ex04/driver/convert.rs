//! Converts between the types of the protocol and the types of the exercise.

use ex04::{GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberState, MemberUpdate};
use ex04_protocol::{
    Config, Metadata, Peer, Record, Request, State, TIMEOUTS_PER_INTERVAL, Update, address, name, peer_at, peer_named,
};
use runner::sorting::sort;
use std::cell::RefCell;
use std::collections::HashMap;
use std::time::Instant;

thread_local! {
    /// The IDs that the current script has given to the first peers.
    static IDS: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Gives the first peers these `ids`, and the other peers their usual names.
pub(super) fn set_ids(ids: Vec<String>) {
    IDS.set(ids);
}

pub(super) fn id(peer: Peer) -> MemberId {
    let given = IDS.with_borrow(|ids| ids.get(usize::from(peer)).cloned());
    MemberId(given.unwrap_or_else(|| name(peer)))
}

/// The inverse of [`id`]. Returns `Peer::MAX` for an unknown ID.
pub(super) fn peer_of(id: &MemberId) -> Peer {
    let position = IDS.with_borrow(|ids| ids.iter().position(|given| *given == id.0));
    position.map_or_else(|| peer_named(&id.0), |index| index as Peer)
}

#[allow(clippy::needless_update, reason = "a submission may have more settings")]
pub(super) fn to_config(config: Config) -> GossipConfig {
    GossipConfig {
        probe_interval: config.interval,
        probe_timeout: config.interval / TIMEOUTS_PER_INTERVAL,
        indirect_probes: config.indirect.into(),
        suspicion_multiplier: config.suspicion,
        fanout: config.fanout.into(),
        max_piggyback: config.piggyback.into(),
        dead_retention: u64::from(config.retention) * config.interval,
        ..GossipConfig::default()
    }
}

pub(super) fn from_state(state: MemberState) -> State {
    match state {
        MemberState::Alive => State::Alive,
        MemberState::Suspect => State::Suspect,
        MemberState::Dead => State::Dead,
        _ => State::Left,
    }
}

fn to_state(state: State) -> MemberState {
    match state {
        State::Alive => MemberState::Alive,
        State::Suspect => MemberState::Suspect,
        State::Dead => MemberState::Dead,
        State::Left => MemberState::Left,
    }
}

/// Builds a member with the peer's usual address and empty metadata.
pub(super) fn to_member(update: Update) -> Member {
    Member {
        id: id(update.peer),
        address: address(update.peer),
        state: to_state(update.state),
        incarnation: update.incarnation,
        metadata: HashMap::new(),
        last_update: Instant::now(),
    }
}

/// Builds a `Sync` in which `peers` are `Alive`, at incarnation 0.
pub(super) fn sync_of_alive(peers: impl IntoIterator<Item = Peer>) -> GossipMessage {
    let updates = peers.into_iter().map(|peer| Update {
        peer,
        state: State::Alive,
        incarnation: 0,
    });
    let members = updates.map(to_member).collect();
    GossipMessage::Sync { members }
}

/// Builds an update with the peer's usual address, which omits the metadata.
pub(super) fn to_update(update: Update) -> MemberUpdate {
    MemberUpdate {
        id: id(update.peer),
        state: to_state(update.state),
        incarnation: update.incarnation,
        address: Some(address(update.peer)),
        metadata: None,
    }
}

pub(super) fn to_message(request: Request) -> GossipMessage {
    match request {
        Request::Ping { from, seq } => GossipMessage::Ping { seq, from: id(from) },
        Request::PingReq(request) => GossipMessage::PingReq {
            seq: request.seq,
            from: id(request.from),
            target: id(request.target),
        },
    }
}

/// Returns the update that carries all the fields of `member`.
pub(super) fn member_as_update(member: Member) -> MemberUpdate {
    MemberUpdate {
        id: member.id,
        state: member.state,
        incarnation: member.incarnation,
        address: Some(member.address),
        metadata: Some(member.metadata),
    }
}

pub(super) fn to_record(update: &MemberUpdate) -> Record {
    Record {
        update: summarize(update),
        address: update.address.map(peer_at),
        metadata: update.metadata.as_ref().map(sorted_metadata),
    }
}

pub(super) fn sorted_metadata(metadata: &HashMap<String, String>) -> Metadata {
    let mut pairs = Vec::from_iter(metadata.clone());
    sort(&mut pairs);
    pairs
}

/// Returns `update` without its address and metadata.
pub(super) fn summarize(update: &MemberUpdate) -> Update {
    Update {
        peer: peer_of(&update.id),
        state: from_state(update.state),
        incarnation: update.incarnation,
    }
}

/// Returns the members that `node` lists, sorted, apart from the node's own entry `itself`.
pub(super) fn known_peers(node: &GossipProtocol, itself: Peer) -> Vec<Update> {
    let mut peers = Vec::new();
    for member in node.all_members() {
        peers.push(Update {
            peer: peer_of(&member.id),
            state: from_state(member.state),
            incarnation: member.incarnation,
        });
    }

    peers.retain(|member| member.peer != itself);
    sort(&mut peers);
    peers
}
