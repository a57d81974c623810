//! Elections on a ring: whole clusters, and a single node compared with the reference.

use ex15_protocol::{Algorithm, Message, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{prelude::*, sample::Index};

use crate::judge::clusters::{Faults, check_elections, elects_the_highest};
use crate::judge::specified::matches_if_specified;
use crate::judge::{EXTREME_IDS, PAST_U8, check_fixed, distinct_ids};

/// Returns elections on a ring with extreme IDs, and on a large ring.
pub fn extreme_rings() -> [Vec<Step>; 2] {
    let election_among = |ids| vec![cluster(Algorithm::Ring, ids), elect(vec![0], 0)];

    let ids_are_narrowed = election_among(EXTREME_IDS.to_vec());
    let hops_are_bounded = election_among((0..=PAST_U8.into()).collect());
    [ids_are_narrowed, hops_are_bounded]
}

/// R5: a ring elects its highest node and stops sending, however many tokens circulate.
pub fn ring_elects_the_highest_node(property: &mut PropertyRunner<Script>) -> Verdict {
    check_elections(property, Algorithm::Ring, Faults::None)
        .and_then(|| check_fixed(property, &extreme_rings(), elects_the_highest))
}

/// R5: a ring elects its highest live node after crashes and restarts.
pub fn ring_elects_a_new_leader_after_a_crash(property: &mut PropertyRunner<Script>) -> Verdict {
    check_elections(property, Algorithm::Ring, Faults::Announced)
}

/// Generates a node at any place on a ring, which starts an election or receives a new token from
/// its predecessor.
fn first_hops() -> impl Strategy<Value = Vec<Step>> {
    (distinct_ids(1..30, 3..7), any::<Index>(), any::<bool>()).prop_map(|(mut peers, place, is_starter)| {
        let place = place.index(peers.len());
        let predecessor = peers[(place + peers.len() - 1) % peers.len()];
        let id = peers.remove(place);

        // The node must sort its peers itself.
        peers.reverse();

        let input = if is_starter {
            start()
        } else {
            receive(predecessor, Message::Token(vec![predecessor]))
        };
        vec![node(id, Algorithm::Ring, peers), input, is_leader()]
    })
}

/// R5: a node appends itself to a token and passes it to its successor; alone, it is leader.
pub fn ring_node_appends_itself_and_forwards_the_token(property: &mut PropertyRunner<Script>) -> Verdict {
    const PREDECESSOR: u64 = 2;
    /// An ID above more nodes than a `u8` can count.
    const HIGH_ID: u64 = 300;

    let token = |candidates| receive(PREDECESSOR, Message::Token(candidates));

    let lone_node_does_not_lead = vec![node(0, Algorithm::Ring, Vec::new()), start(), leader()];
    let tokens_are_sorted_or_dropped = vec![
        node(3, Algorithm::Ring, vec![9, PREDECESSOR, 5]),
        token(vec![9, PREDECESSOR]),
        token(vec![PREDECESSOR]),
        start(),
        token(vec![PREDECESSOR]),
    ];
    let long_token_is_truncated = vec![
        node(3, Algorithm::Ring, (4..HIGH_ID).chain([PREDECESSOR]).collect()),
        token((5..HIGH_ID).chain([PREDECESSOR]).collect()),
    ];
    let fixed = [
        lone_node_does_not_lead,
        tokens_are_sorted_or_dropped,
        long_token_is_truncated,
    ];

    property
        .cases(64)
        .forall(first_hops(), matches_if_specified)
        .and_then(|| check_fixed(property, &fixed, matches_reference))
}
