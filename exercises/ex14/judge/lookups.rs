//! Checks of `find_node` and `bootstrap`.

use ex14_protocol::{ErrorKind, Found, Id, Message, Response, Script, Step, node_id, spread, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeSet;
use std::ops::Range;

use crate::judge::{FARTHEST, K, NODES, SIMILAR, any_id, dead_at, distance, must_find, ranked, size};

/// The number of a node that is not in the network until it joins.
const NEWCOMER: u16 = 254;

/// The nodes of a ring, whose IDs differ only in their last byte.
const RING: Range<u16> = SIMILAR..SIMILAR + 40;
/// A similar ID that is not in the ring.
const RING_TARGET: u16 = SIMILAR + 44;
/// The most requests that R8 allows a lookup.
const MOST_REQUESTS: usize = 60;

/// Generates a network of `size` nodes and a few lookups in it.
fn random_lookups(size: u16) -> impl Strategy<Value = Vec<Step>> {
    let finds = vec((0..size, any_id()), 2..6);
    finds.prop_map(move |finds| {
        let finds = finds.into_iter().map(|(n, target)| find(n, target));
        [network(size)].into_iter().chain(finds).collect()
    })
}

/// Returns the results of all lookups, with the step index, the calling node and the target.
fn lookups<'a>(case: &Case<'a, Script>) -> Vec<(usize, u16, &'a Id, &'a Found)> {
    case.steps()
        .filter_map(|(at, step, response)| match (step, response) {
            (Step::find { n, target }, Response::find(found)) => Some((at, *n, target, found)),
            _ => None,
        })
        .collect()
}

/// Returns lookups of the caller's own ID and of other nodes' IDs, one of them repeated.
fn lookups_of_members(size: u16) -> Vec<Step> {
    [network(size)]
        .into_iter()
        .chain([0, 1, 1, size - 1].map(|n| find(0, node_id(n))))
        .collect()
}

/// Returns the same lookup before, during and after the failure of some close nodes.
fn lookups_with_failures() -> Vec<Step> {
    let nodes = ranked(0..NODES, &spread(0));
    let lookup = [find(nodes[FARTHEST], spread(0))];
    let failing = [0, 1, 2, K / 2, K - 1].map(|rank| nodes[rank]);
    [
        &[network(NODES)][..],
        &lookup,
        &failing.map(kill),
        &lookup,
        &failing.map(revive),
        &lookup,
    ]
    .concat()
}

/// Returns lookups in which some of the closest nodes are dead.
fn lookups_among_the_dead() -> [Vec<Step>; 5] {
    let target = spread(0);
    let nodes = ranked(0..NODES, &target);
    let caller = nodes[FARTHEST];
    let meet = |n, others: &[u16]| {
        Vec::from_iter(
            others
                .iter()
                .flat_map(|other| [introduce(n, *other), introduce(*other, n)]),
        )
    };
    let end = vec![kill(nodes[0]), kill(nodes[1]), kill(nodes[2]), find(caller, target)];
    let with_dead = |known| [meet(caller, &nodes[..known]), end.clone()].concat();
    // Dead nodes push live ones out of the 20 closest, which must then be taken back.
    let replaced = [meet(caller, &nodes[3..23]), meet(nodes[3], &nodes[..3]), end.clone()].concat();
    [
        with_dead(3),
        with_dead(6),
        with_dead(20),
        replaced,
        lookups_with_failures(),
    ]
}

/// Makes `contact` known to `n`.
pub fn introduce(n: u16, contact: u16) -> Step {
    handle(n, node_id(contact), Message::Ping)
}

/// Returns a lookup by the first of `nodes`, in a ring where each knows only the next.
fn ring(nodes: &[u16], target: Id) -> Vec<Step> {
    let links = nodes
        .iter()
        .zip(nodes.iter().cycle().skip(1))
        .map(|(n, next)| introduce(*n, *next));
    links.chain([find(nodes[0], target)]).collect()
}

/// Fails if a lookup did not return one of `expected`.
fn require_nodes(at: usize, expected: &[Id], found: &Found) -> Result<(), Violation> {
    match expected.iter().find(|id| !found.nodes.contains(id)) {
        Some(id) => Err(Violation::new(
            at,
            format!("a result that includes {id:?}"),
            format!("{:?}", found.nodes),
        )),
        None => Ok(()),
    }
}

/// Checks that lookups return the closest live nodes and no dead one.
pub fn finds_the_closest(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, _, found) in lookups(case) {
        let dead = dead_at(case, at);
        if let Some(n) = dead.iter().find(|n| found.nodes.contains(&node_id(**n))) {
            return Err(Violation::new(
                at,
                format!("a result without the dead node n{n}"),
                format!("{:?}", found.nodes),
            ));
        }
    }
    misses_no_close_node(case)
}

/// Checks that lookups return the closest live nodes. In a hand-built network, the reference
/// determines which nodes can be reached.
fn misses_no_close_node(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, n, target, found) in lookups(case) {
        let dead = dead_at(case, at);
        match size(case) {
            Some(size) if n < size => require_nodes(at, &must_find(size, n, target, &dead), found)?,
            Some(_) => {}
            None => {
                if let Response::find(expected) = &case.expected()[at] {
                    require_nodes(at, &expected.nodes, found)?;
                }
            }
        }
    }
    Ok(())
}

/// R7: `find_node` returns the 20 live nodes of the network that are closest to the target.
pub fn find_node_returns_the_closest_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let target = node_id(RING_TARGET);
    let mut nodes = ranked(RING, &target);
    // In the first ring no response gets closer. In the second, each gets one node closer.
    let receding = ring(&nodes[..8], target);
    nodes.reverse();
    let examples = [
        lookups_of_members(2),
        lookups_of_members(NODES),
        receding,
        ring(&nodes[32..], target),
    ];
    property
        .cases(8)
        .forall(
            prop_oneof![random_lookups(NODES), random_lookups(128), random_lookups(15)],
            finds_the_closest,
        )
        .and_then(|| property.every(shrink::if_short(examples), finds_the_closest))
        .and_then(|| property.every(shrink::if_short(lookups_among_the_dead()), misses_no_close_node))
}

/// R7: `find_node` returns the 20 closest other nodes that have answered, or all if there are
/// fewer, sorted by increasing distance.
pub fn find_node_returns_responding_nodes_by_distance(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [
        lookups_of_members(4),
        lookups_of_members(21),
        lookups_of_members(NODES),
        ring(&[0, 3, 1, 4, 2].map(|n| SIMILAR + n), node_id(SIMILAR)),
    ];
    property
        .every(shrink::if_short(examples), |case| {
            for (at, n, target, found) in lookups(case) {
                let fail = |expected: String| Err(Violation::new(at, expected, format!("{:?}", found.nodes)));
                if found.nodes.contains(&node_id(n)) {
                    return fail(format!("a result without the local node n{n}"));
                }
                let mut sorted = found.nodes.clone();
                sorted.sort_by_cached_key(|id| distance(id, target));
                sorted.dedup();
                if sorted != found.nodes {
                    return fail(format!("the order {sorted:?}"));
                }
                if let Some(count) = size(case).map(|size| K.min(usize::from(size) - 1))
                    && sorted.len() != count
                {
                    return fail(format!("{count} nodes"));
                }
                if let Some(id) = sorted.iter().find(|id| !found.asked.contains(id)) {
                    return Err(Violation::new(
                        at,
                        format!("a request to {id:?} before it is returned"),
                        format!("requests to {:?}", found.asked),
                    ));
                }
            }
            Ok(())
        })
        .and_then(|| {
            // A limit on the number of rounds fails only on such a long path, so it is not critical.
            let mut nodes = ranked(RING, &node_id(RING_TARGET));
            nodes.reverse();
            property.every(shrink::never([ring(&nodes, node_id(RING_TARGET))]), finds_the_closest)
        })
}

/// R8: a lookup queries between 20 and 60 nodes of a network of 128 or 256.
pub fn lookup_queries_a_bounded_number_of_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let is_short = |case: &Case<'_, Script>| {
        for (at, n, _, found) in lookups(case) {
            if size(case).is_some_and(|size| n < size) && !(K..=MOST_REQUESTS).contains(&found.asked.len()) {
                return Err(Violation::new(at, "20 to 60 requests", found.asked.len()));
            }
        }
        Ok(())
    };
    property
        .cases(2)
        .forall(random_lookups(128), is_short)
        .and_then(|| property.forall(random_lookups(256), is_short))
}

/// R8: a lookup queries each node at most once, and never the local node.
pub fn lookup_queries_each_node_at_most_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [lookups_of_members(21), lookups_with_failures()];
    property
        .cases(5)
        .forall(random_lookups(NODES), queries_once)
        .and_then(|| property.every(shrink::if_short(examples), queries_once))
}

fn queries_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, n, _, found) in lookups(case) {
        let mut asked = BTreeSet::from([node_id(n)]);
        if let Some(id) = found.asked.iter().find(|id| !asked.insert(**id)) {
            let allowed = if *id == node_id(n) { "no" } else { "one" };
            return Err(Violation::new(
                at,
                format!("{allowed} request to {id:?}"),
                format!("requests to {:?}", found.asked),
            ));
        }
    }
    Ok(())
}

/// R8: a lookup has two or three requests in flight at a time, never more.
pub fn lookup_keeps_two_or_three_requests_in_flight(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [lookups_of_members(10), lookups_with_failures()];
    property
        .cases(5)
        .forall(random_lookups(NODES), limits_requests)
        .and_then(|| property.every(shrink::if_short(examples), limits_requests))
}

fn limits_requests(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, _, found) in lookups(case) {
        if size(case).is_some() && !(2..=3).contains(&found.max_in_flight) {
            return Err(Violation::new(
                at,
                "a peak of 2 or 3 requests in flight",
                found.max_in_flight,
            ));
        }
    }
    Ok(())
}

/// R9: `find_node` leaves out nodes that do not answer and returns the next closest instead.
pub fn find_node_skips_unresponsive_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(0..NODES, 1..9), vec((0..NODES, any_id()), 2..6)).prop_map(|(dead, finds)| {
        let finds: Vec<_> = finds.into_iter().filter(|(n, _)| !dead.contains(n)).collect();
        let kills = dead.into_iter().map(kill);
        let finds = finds.into_iter().map(|(n, target)| find(n, target));
        [network(NODES)]
            .into_iter()
            .chain(kills)
            .chain(finds)
            .collect::<Vec<Step>>()
    });
    let examples = lookups_among_the_dead();
    property
        .cases(8)
        .forall(script, finds_the_closest)
        .and_then(|| property.every(shrink::if_short(examples), finds_the_closest))
}

/// R10: after `bootstrap`, a node knows its neighbours and they know it.
pub fn bootstrap_makes_neighbours_mutual_contacts(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(any::<u16>(), 2..16), any_id()).prop_map(|(seeds, target)| {
        let members = seeds.len() as u16;
        let joins = seeds
            .into_iter()
            .zip(1..)
            .map(|(seed, n): (u16, u16)| join(n, seed % n));
        let asks = (0..=members).map(|n| handle(n, node_id(200), Message::FindNode(target)));
        let finds = (0..=members).map(|n| find(n, target));
        joins.chain(asks).chain(finds).collect::<Vec<Step>>()
    });
    let mutual_addresses = |a, b| vec![addresses_of(a, node_id(b)), addresses_of(b, node_id(a))];
    let mut large = vec![network(128), join(NEWCOMER, 1)];
    large.extend(
        ranked(0..128, &node_id(NEWCOMER))[..16]
            .iter()
            .flat_map(|n| mutual_addresses(NEWCOMER, *n)),
    );
    let examples = [
        large,
        // The bootstrap node is already a contact.
        [vec![introduce(1, 2), join(3, 2), join(1, 2)], mutual_addresses(1, 3)].concat(),
        // A dead neighbour does not end the exploration.
        [
            vec![network(8), kill(0), join(8, 1)],
            mutual_addresses(8, 4),
            mutual_addresses(8, 2),
        ]
        .concat(),
        // A second bootstrap, into another network.
        [
            vec![join(1, 0), join(3, 2), join(1, 2)],
            mutual_addresses(1, 3),
            mutual_addresses(1, 0),
        ]
        .concat(),
    ];
    property
        .cases(8)
        .forall(script, members_know_each_other)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

fn members_know_each_other(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut members = BTreeSet::from([0]);
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::join { n, through }, Response::join(done)) => {
                if !members.contains(through) || !members.insert(*n) || members.len() >= K {
                    return Ok(());
                }
                if done.is_err() {
                    return Err(Violation::wrong_value(at, Ok::<(), ErrorKind>(()), done));
                }
            }
            (Step::handle { n, .. }, Response::handle(Some(Message::NodesFound(known)))) if members.contains(n) => {
                let mut others = members.iter().filter(|other| *other != n);
                if let Some(other) = others.find(|other| !known.contains(&node_id(**other))) {
                    return Err(Violation::new(
                        at,
                        format!("a list that includes n{other}"),
                        format!("{known:?}"),
                    ));
                }
            }
            (Step::find { n, .. }, Response::find(found)) if members.contains(n) => {
                let others = members.iter().filter(|other| *other != n).map(|other| node_id(*other));
                require_nodes(at, &Vec::from_iter(others), found)?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// R10: `bootstrap` through a node that does not answer is `BootstrapFailed`.
pub fn bootstrap_through_an_unresponsive_node_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = [
        vec![
            kill(0),
            join(1, 0),
            join(1, 0),
            revive(0),
            join(1, 0),
            addresses_of(0, node_id(1)),
        ],
        vec![network(3), kill(0), join(1, 0), kill(5), join(1, 5), join(1, 2)],
    ];
    property.every(shrink::if_short(examples), matches_reference)
}
