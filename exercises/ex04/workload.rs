//! The workload of the budget: one member of a large cluster handles messages and ticks.

use ex04::{GossipAction, GossipConfig, GossipMessage, GossipProtocol, Member, MemberId, MemberState, MemberUpdate};
use runner::Work;
use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Instant;

runner::workloads! { tick }

fn address(number: usize) -> SocketAddr {
    SocketAddr::from((Ipv4Addr::LOCALHOST, 1024 + number as u16))
}

/// Ticks and acknowledges the probes. Returns whether the tick did anything.
fn round(node: &mut GossipProtocol) -> bool {
    let actions = node.tick();
    for action in &actions {
        if let GossipAction::Send {
            to,
            message: GossipMessage::Ping { seq, .. },
        } = action
        {
            let from = MemberId(format!("member-{}", to.port() - 1024));
            node.handle_message(*to, GossipMessage::Ack { seq: *seq, from });
        }
    }
    !actions.is_empty()
}

/// A member that knows `size` others.
fn member_of(size: usize) -> GossipProtocol {
    let config = GossipConfig {
        max_piggyback: size,
        ..GossipConfig::default()
    };
    let mut node = GossipProtocol::new(MemberId("local".to_owned()), address(0), config);
    let member = |number: usize| Member {
        id: MemberId(format!("member-{number}")),
        address: address(number),
        state: MemberState::Alive,
        incarnation: 0,
        metadata: HashMap::new(),
        last_update: Instant::now(),
    };
    let members = (1..=size).map(member).collect();
    node.handle_message(address(1), GossipMessage::Sync { members });
    // Let the gossip about the arrivals end.
    for _ in 0..64 {
        round(&mut node);
    }
    node
}

/// Delivers ten known updates, and runs a round. Returns 1 if the tick did anything.
fn tick(size: usize) -> Work {
    let mut node = member_of(size);
    let mut next = 0;
    runner::work(move || {
        let updates = (0..10).map(|_| {
            next = next % size + 1;
            MemberUpdate {
                id: MemberId(format!("member-{next}")),
                state: MemberState::Alive,
                incarnation: 0,
                address: None,
                metadata: None,
            }
        });
        let updates = updates.collect();
        node.handle_message(address(1), GossipMessage::Gossip { updates });
        u64::from(round(&mut node))
    })
}
