//! The public checks: examples of the requirements that you can read and run.

use ex04::{
    GossipAction, GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberSelector, MemberState,
    MemberUpdate,
};
use std::collections::{HashMap, HashSet};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Instant;

fn make_addr(port: u16) -> SocketAddr {
    SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), port)
}

fn make_member(id: &str, port: u16) -> (MemberId, SocketAddr) {
    (MemberId(id.to_owned()), make_addr(port))
}

/// A `Sync` of members that are alive.
fn sync(members: &[(MemberId, SocketAddr)]) -> GossipMessage {
    let member = |(id, address): &(MemberId, SocketAddr)| Member {
        id: id.clone(),
        address: *address,
        state: MemberState::Alive,
        incarnation: 0,
        metadata: HashMap::new(),
        last_update: Instant::now(),
    };
    GossipMessage::Sync {
        members: members.iter().map(member).collect(),
    }
}

/// A gossip about one member.
fn gossip(id: &MemberId, state: MemberState, incarnation: u64) -> GossipMessage {
    GossipMessage::Gossip {
        updates: vec![MemberUpdate {
            id: id.clone(),
            state,
            incarnation,
            address: None,
            metadata: None,
        }],
    }
}

fn state_of(node: &GossipProtocol, id: &MemberId) -> Option<MemberState> {
    let members = node.all_members();
    members
        .iter()
        .find(|member| member.id == *id)
        .map(|member| member.state)
}

/// Returns the gossiped updates about a member.
fn told<'a>(actions: &'a [GossipAction], id: &MemberId) -> Vec<&'a MemberUpdate> {
    let gossips = actions.iter().filter_map(|action| match action {
        GossipAction::Send {
            message: GossipMessage::Gossip { updates },
            ..
        } => Some(updates),
        _ => None,
    });
    gossips.flatten().filter(|update| update.id == *id).collect()
}

/// R1: `bootstrap` sends a `SyncRequest` to each seed.
#[test]
fn test_bootstrap_connects_to_seeds() {
    let (id, addr) = make_member("node1", 8001);
    let mut node = GossipProtocol::new(id, addr, GossipConfig::default());
    let actions = node.bootstrap(vec![make_addr(8002), make_addr(8003)]);
    let asked = actions.iter().filter_map(|action| match action {
        GossipAction::Send {
            to,
            message: GossipMessage::SyncRequest { .. },
        } => Some(*to),
        _ => None,
    });
    let asked: Vec<SocketAddr> = asked.collect();
    assert_eq!(asked.len(), 2, "expected a SyncRequest per seed, got {asked:?}");
}

/// R1: a `SyncRequest` is answered with a `Sync`.
#[test]
fn test_sync_request_is_answered() {
    let ((id1, addr1), (id2, addr2)) = (make_member("node1", 8001), make_member("node2", 8002));
    let mut node = GossipProtocol::new(id1, addr1, GossipConfig::default());
    let actions = node.handle_message(addr2, GossipMessage::SyncRequest { from: id2 });
    let answer = actions.iter().find_map(|action| match action {
        GossipAction::Send {
            to,
            message: GossipMessage::Sync { members },
        } if *to == addr2 => Some(members),
        _ => None,
    });
    assert!(answer.is_some(), "expected a Sync to the address that asked");
}

/// R7: `tick` sends a `Ping` to a known member.
#[test]
fn test_probe_cycle() {
    let ((id1, addr1), (id2, addr2)) = (make_member("node1", 8001), make_member("node2", 8002));
    let mut node1 = GossipProtocol::new(id1, addr1, GossipConfig::default());
    node1.handle_message(addr2, sync(&[(id2, addr2)]));
    let actions = node1.tick();
    let has_ping = actions.iter().any(|action| {
        matches!(
            action,
            GossipAction::Send {
                message: GossipMessage::Ping { .. },
                ..
            }
        )
    });
    assert!(has_ping);
}

/// R8: with no relay to ask, `handle_timer` makes the target of an unanswered probe a suspect.
#[test]
fn test_suspicion_on_timeout() {
    let config = GossipConfig {
        probe_timeout: 10,
        suspicion_multiplier: 2,
        ..Default::default()
    };
    let ((id1, addr1), (id2, addr2)) = (make_member("node1", 8001), make_member("node2", 8002));
    let mut node1 = GossipProtocol::new(id1, addr1, config);
    node1.handle_message(addr2, sync(&[(id2.clone(), addr2)]));
    node1.tick();
    node1.handle_timer("probe_timeout_node2");
    assert_eq!(state_of(&node1, &id2), Some(MemberState::Suspect));
}

/// R7: an acknowledged probe causes no suspicion.
#[test]
fn test_ack_in_time() {
    let ((id1, addr1), (id2, addr2)) = (make_member("node1", 8001), make_member("node2", 8002));
    let mut node1 = GossipProtocol::new(id1, addr1, GossipConfig::default());
    node1.handle_message(addr2, sync(&[(id2.clone(), addr2)]));
    let actions = node1.tick();
    let seq = actions.iter().find_map(|action| match action {
        GossipAction::Send {
            message: GossipMessage::Ping { seq, .. },
            ..
        } => Some(*seq),
        _ => None,
    });
    let seq = seq.expect("a Ping");
    let from = id2.clone();
    node1.handle_message(addr2, GossipMessage::Ack { seq, from });
    node1.handle_timer("probe_timeout_node2");
    assert_eq!(state_of(&node1, &id2), Some(MemberState::Alive));
}

/// R4: at equal incarnations the worse state wins, and a higher incarnation lifts a suspicion.
#[test]
fn test_precedence() {
    let ((id1, addr1), (id2, addr2)) = (make_member("node1", 8001), make_member("node2", 8002));
    let mut node = GossipProtocol::new(id1, addr1, GossipConfig::default());
    node.handle_message(addr2, sync(&[(id2.clone(), addr2)]));
    for (state, incarnation, then) in [
        (MemberState::Suspect, 0, MemberState::Suspect),
        (MemberState::Alive, 0, MemberState::Suspect),
        (MemberState::Alive, 1, MemberState::Alive),
        (MemberState::Dead, 1, MemberState::Dead),
        (MemberState::Alive, 1, MemberState::Dead),
    ] {
        node.handle_message(make_addr(8003), gossip(&id2, state, incarnation));
        assert_eq!(state_of(&node, &id2), Some(then), "after {state:?} {incarnation}");
    }
}

/// R5: a member refutes a suspicion with a higher incarnation.
#[test]
fn test_refute_suspicion_with_incarnation() {
    let ((_, addr1), (id2, addr2)) = (make_member("node1", 8001), make_member("node2", 8002));
    let mut node2 = GossipProtocol::new(id2.clone(), addr2, GossipConfig::default());
    let actions = node2.handle_message(addr1, gossip(&id2, MemberState::Suspect, 0));
    let refuted = told(&actions, &id2);
    assert!(
        refuted
            .iter()
            .any(|update| update.state == MemberState::Alive && update.incarnation > 0)
    );
}

/// R6: the messages of `update_metadata` bring the member and its metadata to their receiver.
#[test]
fn test_metadata_propagation() {
    let ((id1, addr1), (id2, addr2)) = (make_member("node1", 8001), make_member("node2", 8002));
    let mut node1 = GossipProtocol::new(id1.clone(), addr1, GossipConfig::default());
    let mut node2 = GossipProtocol::new(id2, addr2, GossipConfig::default());
    assert!(node2.get_metadata(&id1).is_none(), "node1 is still unknown");

    for action in node1.update_metadata("role".to_owned(), "leader".to_owned()) {
        if let GossipAction::Send { message, .. } = action {
            node2.handle_message(addr1, message);
        }
    }
    let metadata = node2.get_metadata(&id1).expect("node1 is known");
    assert_eq!(metadata.get("role").map(String::as_str), Some("leader"));
}

/// R13: `leave` gossips the departure immediately.
#[test]
fn test_graceful_leave() {
    let (id1, addr1) = make_member("node1", 8001);
    let mut node1 = GossipProtocol::new(id1.clone(), addr1, GossipConfig::default());
    let actions = node1.leave();
    assert!(
        told(&actions, &id1)
            .iter()
            .any(|update| update.state == MemberState::Left)
    );
}

/// R2: the trait `MemberSelector` is declared.
#[test]
fn test_member_selector_is_declared() {
    struct Nobody;
    impl MemberSelector for Nobody {
        fn select_random(&self, _: &HashSet<MemberId>, _: usize) -> Vec<MemberId> {
            Vec::new()
        }
    }
    assert!(Nobody.select_random(&HashSet::new(), 1).is_empty());
}
