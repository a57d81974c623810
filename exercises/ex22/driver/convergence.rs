//! Steps in which two new nodes, `a` and `b`, compare their member tables.

use super::conversions::{local_address, push_of_records, push_of_updates, to_member_info};
use super::wait;
use ex22::{GossipMessage, GossipMode, GossipProtocol, MemberInfo};
use ex22_protocol::{Comparison, Difference, Node, Record, State, Update};
use runner::aio::Runtime;
use runner::trace;

fn new_pair() -> [GossipProtocol; 2] {
    ["a", "b"].map(|id| GossipProtocol::new(id.to_owned(), GossipMode::PushPull))
}

async fn compare_both_ways(node_a: &GossipProtocol, node_b: &GossipProtocol) -> Comparison {
    Comparison {
        a_with_b: node_a.check_convergence(node_b).await,
        b_with_a: node_b.check_convergence(node_a).await,
    }
}

fn alive_member(node: Node) -> MemberInfo {
    to_member_info(Update {
        node,
        heartbeat: 5,
        state: State::Alive,
    })
}

/// Returns a `Push` of the members from n1 to `last`, with `difference` applied to the last member.
fn push_with_difference(last: Node, difference: Difference) -> GossipMessage {
    let mut members: Vec<MemberInfo> = (1..=last).map(alive_member).collect();
    let changed = members.last_mut().expect("n1 is always a member");

    match difference {
        Difference::Nothing => {}
        Difference::LastSeen => changed.last_seen -= 100,
        Difference::Heartbeat => changed.heartbeat += 1,
        Difference::Missing => {
            members.pop();
        }
        Difference::More => members.push(alive_member(last + 1)),
        Difference::Another => *changed = alive_member(last + 1),
    }
    GossipMessage::Push(members)
}

/// Compares two nodes that know n1 and `more` other members, and that differ only in `difference`.
pub(super) fn agree(runtime: &Runtime, more: u16, difference: Difference) -> Comparison {
    let last = 1 + more;
    wait(runtime, async {
        let [node_a, node_b] = new_pair();
        node_a
            .handle_data(push_with_difference(last, Difference::Nothing))
            .await;

        node_b.handle_data(push_with_difference(last, difference)).await;

        compare_both_ways(&node_a, &node_b).await
    })
}

/// Returns whether two announced nodes that have received these updates have converged after a
/// `PushPull` and its reply.
pub(super) fn meet(runtime: &Runtime, known_to_a: &[Update], known_to_b: &[Update]) -> bool {
    wait(runtime, async {
        let [node_a, node_b] = new_pair();
        node_a.announce(local_address(1)).await;
        node_b.announce(local_address(2)).await;

        node_a.handle_data(push_of_updates(known_to_a.to_vec())).await;
        node_b.handle_data(push_of_updates(known_to_b.to_vec())).await;

        trace::message("a", "b", "PushPull");
        let reply = node_b
            .handle_data(GossipMessage::PushPull(node_a.members().await))
            .await;
        trace::message("b", "a", "reply");
        node_a.handle_data(reply).await;

        node_a.check_convergence(&node_b).await
    })
}

/// Compares two nodes that have received these records.
pub(super) async fn compare(known_to_a: Vec<Record>, known_to_b: Vec<Record>) -> Comparison {
    let [node_a, node_b] = new_pair();
    node_a.handle_data(push_of_records(known_to_a)).await;
    node_b.handle_data(push_of_records(known_to_b)).await;
    compare_both_ways(&node_a, &node_b).await
}

/// Compares an announced node with itself.
pub(super) async fn agree_with_itself() -> bool {
    let [node, _] = new_pair();
    node.announce(local_address(1)).await;
    node.check_convergence(&node).await
}

/// Compares two nodes that differ only in the first node's own heartbeat.
pub(super) async fn agree_after_round() -> Comparison {
    let [node_a, node_b] = new_pair();
    node_a.announce(local_address(1)).await;
    node_b.announce(local_address(2)).await;
    node_b.handle_data(GossipMessage::Push(node_a.members().await)).await;
    node_a.handle_data(GossipMessage::Push(node_b.members().await)).await;

    node_a.gossip_round().await;
    compare_both_ways(&node_a, &node_b).await
}
