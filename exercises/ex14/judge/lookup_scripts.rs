//! The scripts of the checks of `find_node`.

use ex14_protocol::{FIRST_SIMILAR, Id, K, Step, node_id, steps::*};
use proptest::{collection::vec, prelude::*};

use crate::judge::metric::fixed_key;
use crate::judge::network::{FARTHEST, SIZE, any_key, introduce, introduce_mutually, ranked};

/// The number of the first requests of a lookup.
const ALPHA: usize = 3;

/// The number of nodes that rings are made of. Their IDs differ only in the last byte.
const RING_NODES: u16 = 40;

/// The sizes of networks in which a node has one other node, or about as many as store a value.
pub const THRESHOLD_SIZES: [u16; 4] = [2, K as u16, K as u16 + 1, K as u16 + 2];

/// The most failures in a row: of `bootstrap`, of requests to one node, and of the `Store`s of one `put`.
pub const FAILURES: usize = 17;

/// Generates a network of `size` nodes and a few lookups in it.
pub fn random_lookups(size: u16) -> impl Strategy<Value = Vec<Step>> {
    let lookup = (0..size, any_key(size)).prop_map(|(caller, target)| find(caller, target));
    vec(lookup, 2..6).prop_map(move |lookups| [vec![network(size)], lookups].concat())
}

/// Returns lookups of the caller's own ID and of other nodes' IDs, one of them repeated.
pub fn lookup_stops_at_the_target(size: u16) -> Vec<Step> {
    let mut script = vec![network(size)];
    script.extend([0, 1, 1, size - 1].map(|target| find(0, node_id(target))));
    script
}

/// Returns a lookup in a network of `size` nodes, of which those closest to the target are dead.
pub fn first_requests_fail(size: u16) -> Vec<Step> {
    let nodes = ranked(0..size, &fixed_key());

    let mut script = vec![network(size)];
    script.extend(nodes[..ALPHA].iter().copied().map(kill));
    script.push(find(nodes[nodes.len() - 1], fixed_key()));
    script
}

/// Returns lookups in hand-built networks, in which some of the closest nodes are dead. Only the
/// first script suits a critical check. In the others, the live nodes know little but the caller,
/// which no network does after `bootstrap`.
pub fn lookups_among_the_dead() -> [Vec<Step>; 5] {
    let nodes = ranked(0..SIZE, &fixed_key());
    let caller = nodes[FARTHEST];
    let (dead, live) = nodes.split_at(ALPHA);
    let kill_and_find = |mut script: Vec<Step>| {
        script.extend(dead.iter().copied().map(kill));
        script.push(find(caller, fixed_key()));
        script
    };

    let only_dead_contacts_are_special = introduce_mutually(caller, dead);
    let failed_first_round_ends_the_lookup = introduce_mutually(caller, &nodes[..2 * ALPHA]);
    let short_result_is_special = introduce_mutually(caller, &nodes[..K - 1]);
    // The caller learns of 21 nodes, but only after a request has failed. A list that is cut to 20
    // candidates thus has room for all live nodes.
    let failed_candidates_keep_their_place = [
        introduce_mutually(caller, &nodes[..=ALPHA]),
        introduce_mutually(live[0], &live[1..=K - ALPHA]),
    ]
    .concat();
    // A response names the dead nodes, which push live ones out of the 20 closest.
    let displaced_candidates_are_forgotten = [
        introduce_mutually(caller, &live[..K]),
        introduce_mutually(live[0], dead),
    ]
    .concat();

    [
        kill_and_find(failed_candidates_keep_their_place),
        kill_and_find(only_dead_contacts_are_special),
        kill_and_find(failed_first_round_ends_the_lookup),
        kill_and_find(short_result_is_special),
        kill_and_find(displaced_candidates_are_forgotten),
    ]
}

/// Returns a lookup by the first of `nodes`, in a ring where each node knows only the next.
pub fn ring(nodes: &[u16], target: Id) -> Vec<Step> {
    let mut script = Vec::new();
    for (index, &node) in nodes.iter().enumerate() {
        let next = nodes[(index + 1) % nodes.len()];
        script.push(introduce(node, next));
    }
    script.push(find(nodes[0], target));
    script
}

/// Returns a target whose ID resembles the IDs of the ring nodes, and the `count` ring nodes that
/// are closest to the target, closest first.
fn target_and_ring_nodes(count: u16) -> (Id, Vec<u16>) {
    let target = node_id(FIRST_SIMILAR + RING_NODES + 4);
    let mut nodes = ranked(FIRST_SIMILAR..FIRST_SIMILAR + RING_NODES, &target);
    nodes.truncate(count.into());
    (target, nodes)
}

/// Returns a lookup in a ring of `length` nodes, in which no response gets closer to the target.
pub fn receding_ring(length: u16) -> Vec<Step> {
    let (target, nodes) = target_and_ring_nodes(length);
    ring(&nodes, target)
}

/// Returns a lookup in a ring of `length` nodes, in which each response gets one node closer.
pub fn approaching_ring(length: u16) -> Vec<Step> {
    let (target, mut nodes) = target_and_ring_nodes(length);
    nodes.reverse();
    ring(&nodes, target)
}

/// Returns a script in which the node closest to the fixed key dies and returns many times. `call`
/// makes a step from the number of a caller, and from a number that differs in each call. It runs
/// during and after each outage, and many times during the last one. Every node may have forgotten the
/// dead node, so on its return that node sends a request to a node other than the caller.
///
/// The script must not be shrunk, because a node may avoid a contact until the step `idle`.
pub fn repeated_outages(call: impl Fn(u16, u8) -> Step) -> Vec<Step> {
    const NODES: u16 = 6;
    /// Code that gives up often does so after 3 or 5 failures.
    const RETURNS: u8 = 6;

    let nodes = ranked(0..NODES, &fixed_key());
    let push_call = |script: &mut Vec<Step>| script.push(call(nodes[1], script.len() as u8));

    let mut script = vec![network(NODES)];
    for outage in 0..RETURNS {
        // A response may reset a count of failures, so short outages never reach its limit.
        let is_last = outage + 1 == RETURNS;
        let failures = if is_last { FAILURES } else { 1 };

        script.push(kill(nodes[0]));
        for _ in 0..failures {
            push_call(&mut script);
        }

        script.extend([revive(nodes[0]), introduce(nodes[2], nodes[0]), idle()]);
        push_call(&mut script);
    }
    script
}
