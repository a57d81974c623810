//! Checks of `put`, `get` and `Dht`.

use ex14_protocol::{ErrorKind, Id, Message, Response, Script, Step, node_id, spread, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::prelude::*;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

use crate::judge::{
    FARTHEST, K, LONG_VALUE, NODES, SIMILAR, any_id, dead_at,
    lookups::{finds_the_closest, introduce},
    must_find, ranked,
    safety::VALUE_RULE,
    size,
};

/// R11, R14: `put` stores the value on the 20 nodes closest to the key.
pub fn put_stores_the_value_on_the_closest_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..NODES, any_id()).prop_map(|(n, key)| vec![network(NODES), put(n, key, vec![1, 2, 3])]);
    let key = spread(0);
    let nodes = ranked(0..NODES, &key);
    let write = |rank: usize| put(nodes[rank], key, vec![1]);
    let examples = [
        vec![network(2), put(0, key, vec![1])],
        vec![
            network(NODES),
            kill(nodes[1]),
            write(FARTHEST),
            revive(nodes[1]),
            write(FARTHEST),
        ],
        [network(NODES)]
            .into_iter()
            .chain([0, K - 1, K].map(|rank| put(nodes[rank], key, vec![rank as u8])))
            .collect(),
        vec![network(NODES), kill_at_store(nodes[1]), write(FARTHEST)],
    ];
    property
        .cases(8)
        .forall(script, stores_on_the_closest)
        .and_then(|| property.every(shrink::if_short(examples), stores_on_the_closest))
}

fn stores_on_the_closest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some(size) = size(case) else { return Ok(()) };
    let may_fail = case
        .steps()
        .any(|(_, step, _)| matches!(step, Step::kill { .. } | Step::kill_at_store { .. }));
    let mut holders = BTreeMap::<_, Vec<Id>>::new();
    for (at, step, response) in case.steps() {
        let (Step::put { n, key, value }, Response::put(result)) = (step, response) else {
            continue;
        };
        let stored = match result {
            Ok(stored) => stored,
            Err(_) if may_fail => continue,
            Err(_) => return Err(Violation::new(at, "Ok(())", format!("{result:?}"))),
        };
        let holders = holders.entry((key, value)).or_default();
        holders.extend(stored);
        if let Some(id) = must_find(size, *n, key, &dead_at(case, at))
            .iter()
            .find(|id| !holders.contains(id))
        {
            return Err(Violation::new(
                at,
                format!("a Store to {id:?}, one of the 20 closest nodes"),
                format!("Stores to {stored:?}"),
            ));
        }
    }
    Ok(())
}

/// R11, R14: `put` keeps the value locally if the node is among the 20 closest, and sends at most
/// 20 copies.
pub fn put_stores_locally_if_the_node_is_among_the_closest(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = spread(0);
    let nodes = ranked(0..32, &key);
    [0, 1, K / 2, K - 1].into_iter().fold(Verdict::Passed, |verdict, rank| {
        let n = nodes[rank];
        let mut script = vec![network(32), put(nodes[31], key, vec![6]), put(n, key, vec![7])];
        script.extend((0..32).filter(|other| *other != n).map(kill));
        script.push(get(n, key));
        verdict.and_then(|| property.every(shrink::never([&script]), keeps_a_copy))
    })
}

fn keeps_a_copy(case: &Case<'_, Script>) -> Result<(), Violation> {
    let expected = Ok(Some(vec![7]));
    for (at, _, response) in case.steps() {
        match response {
            Response::put(Ok(stored)) if stored.len() > K => {
                return Err(Violation::new(at, "Stores to at most 20 nodes", stored.len()));
            }
            Response::get(actual) if *actual != expected => return Err(Violation::wrong_value(at, expected, actual)),
            _ => {}
        }
    }
    Ok(())
}

/// Checks that `get` on a live node returns the last value put. A missing value may give an error.
fn gets_the_last_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_reads(case, true)
}

/// Like [`gets_the_last_value`], but a missing value must give `None`.
fn gets_the_last_value_or_none(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_reads(case, false)
}

fn check_reads(case: &Case<'_, Script>, may_fail_if_missing: bool) -> Result<(), Violation> {
    let Some(size) = size(case) else { return Ok(()) };
    let (mut kept, mut dead) = (BTreeMap::new(), BTreeSet::new());
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::kill { n }, _) => {
                dead.insert(*n);
            }
            (Step::put { n, key, value }, Response::put(done)) if *n < size && !dead.contains(n) => {
                ensure!(done.is_ok(), Violation::new(at, "Ok(())", format!("{done:?}")));
                kept.insert(*key, value);
            }
            (Step::get { n, key }, Response::get(got)) if *n < size && !dead.contains(n) && dead.len() < K => {
                let expected = kept.get(key).map(|value| (*value).clone());
                if *got != Ok(expected.clone()) && !(may_fail_if_missing && expected.is_none() && got.is_err()) {
                    return Err(Violation::wrong_value(at, Ok::<_, ErrorKind>(expected), got).rule(VALUE_RULE));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R11, R14: a value is found from any node of the network, not only from those that keep it.
pub fn a_value_is_found_from_any_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..NODES, any_id(), prop::collection::vec(0..NODES, 2..8)).prop_map(|(n, key, readers)| {
        let reads = readers.into_iter().map(|reader| get(reader, key));
        [network(NODES), put(n, key, vec![1, 2, 3])]
            .into_iter()
            .chain(reads)
            .collect::<Vec<Step>>()
    });
    let key = spread(0);
    let nodes = ranked(0..NODES, &key);
    let (near, writer, far) = (nodes[0], nodes[FARTHEST - 1], nodes[FARTHEST]);
    let examples = [
        vec![
            network(NODES),
            get(far, key),
            put(writer, key, Vec::new()),
            get(far, key),
            get(near, key),
            get(writer, key),
        ],
        // No read comes between the writes, because a lookup may cache what it finds.
        vec![
            network(NODES),
            put(near, key, vec![1]),
            put(writer, key, vec![2, 2]),
            put(writer, key, vec![0]),
            get(far, key),
            get(near, key),
            get(writer, key),
        ],
        // The second writer is itself one of the closest nodes, and holds the first value.
        vec![
            network(NODES),
            put(writer, key, vec![1]),
            put(near, key, vec![2]),
            get(near, key),
            get(far, key),
        ],
        vec![network(NODES), put(writer, key, vec![7; LONG_VALUE]), get(far, key)],
        vec![network(1), put(0, key, vec![1]), get(0, key)],
        vec![network(4), put(0, node_id(0), vec![1]), get(1, node_id(0))],
    ];
    property
        .cases(8)
        .forall(script, gets_the_last_value)
        .and_then(|| property.every(shrink::if_short(examples), gets_the_last_value))
        .and_then(|| {
            // Each node knows only the next, and only the last has the value.
            let mut script: Vec<_> = nodes[..6].windows(2).map(|pair| introduce(pair[1], pair[0])).collect();
            script.extend([
                handle(near, node_id(nodes[1]), Message::Store(key, vec![7])),
                get(nodes[5], key),
            ]);
            property.every(shrink::never([&script]), keeps_a_copy)
        })
}

/// R11, R9: a value is still found when all but one of the 20 nodes that keep it are gone.
pub fn get_finds_a_value_with_one_replica_left(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..NODES, 0..NODES, any_id(), 0..K).prop_map(|(writer, reader, key, spared)| {
        let holders = ranked(0..NODES, &key).into_iter().map(node_id).take(K).enumerate();
        let lost = holders.filter(|(rank, id)| *rank != spared && *id != node_id(writer) && *id != node_id(reader));
        let lost: BTreeSet<Id> = lost.map(|(_, id)| id).collect();
        let kills = (0..NODES).filter(|n| lost.contains(&node_id(*n))).map(kill);
        let start = [network(NODES), put(writer, key, vec![7])];
        let reads = [get(reader, key)];
        start.into_iter().chain(kills).chain(reads).collect::<Vec<Step>>()
    });
    let key = spread(0);
    let nodes = ranked(0..NODES, &key);
    let examples = [0, 1, K - 2, K - 1].map(|spared| {
        let kills = (0..K).filter(|rank| *rank != spared).map(|rank| kill(nodes[rank]));
        [network(NODES), put(nodes[FARTHEST], key, vec![7])]
            .into_iter()
            .chain(kills)
            .chain([get(nodes[25], key)])
            .collect()
    });
    property
        .cases(12)
        .forall(script, gets_the_last_value)
        .and_then(|| property.every(shrink::if_short(examples), gets_the_last_value))
}

/// R10, R11: in a network built by `bootstrap`, every node finds a value that was put.
pub fn get_finds_values_in_a_bootstrapped_network(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (
        prop::collection::vec(any::<u16>(), 24),
        any_id(),
        any::<u16>(),
        prop::collection::vec(any::<u16>(), 6),
    )
        .prop_map(|(seeds, key, writer, readers)| {
            let members = seeds.len() as u16 + 1;
            let joins = seeds
                .into_iter()
                .zip(1..)
                .map(|(seed, n): (u16, u16)| join(n, seed % n));
            let value = vec![4, 2];
            let reads = readers.into_iter().map(|reader| get(reader % members, key));
            joins
                .chain([put(writer % members, key, value)])
                .chain(reads)
                .collect::<Vec<Step>>()
        });
    property.cases(3).forall(script, |case: &Case<'_, Script>| {
        let (mut members, mut kept) = (BTreeSet::from([0]), BTreeMap::new());
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::join { n, through }, _) if !members.contains(through) || !members.insert(*n) => return Ok(()),
                (Step::put { n, key, value }, _) if members.contains(n) => {
                    kept.insert(*key, value);
                }
                (Step::get { n, key }, Response::get(got)) if members.contains(n) => {
                    if let Some(value) = kept.get(key)
                        && *got != Ok(Some((*value).clone()))
                    {
                        return Err(Violation::wrong_value(at, Ok::<_, ErrorKind>(Some(value)), got));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R11, R14: `get` returns `None` for a key that was never put.
pub fn get_returns_none_for_an_unknown_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (0..NODES, any_id(), any_id()).prop_map(|(n, key, other)| {
        vec![
            network(NODES),
            put(n, key, vec![9]),
            get(NODES - 1 - n, other),
            get(n, other),
        ]
    });
    let examples = [vec![
        network(8),
        put(0, node_id(SIMILAR), vec![1]),
        get(1, node_id(SIMILAR + 1)),
        kill(2),
        get(1, node_id(SIMILAR + 1)),
    ]];
    property
        .cases(4)
        .forall(script, gets_the_last_value_or_none)
        .and_then(|| property.every(shrink::if_short(examples), gets_the_last_value_or_none))
}

/// R12: a `Dht` stores data under its SHA-256, gives `NotFound` for other keys, and starts without
/// peers.
pub fn data_are_stored_under_their_hash(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |items: Vec<Vec<u8>>| {
        let fetches: Vec<_> = items
            .iter()
            .map(|data| dht_fetch(Id(Sha256::digest(data).into())))
            .collect();
        [
            fetches.clone(),
            items.into_iter().map(dht).collect(),
            fetches,
            vec![dht_fetch(spread(0)), dht_peers()],
        ]
        .concat()
    };
    let examples = [
        vec![vec![1], Vec::new(), vec![1], vec![255; 32], vec![0, 1, 0]],
        (0..260_u16).map(|n| n.to_be_bytes().to_vec()).collect(),
        vec![vec![7; LONG_VALUE]],
    ];
    property.every(shrink::if_short(examples.map(script)), matches_reference)
}

/// R11: a node built by `new` stores values locally, and its `find_node` returns its contacts.
pub fn a_node_without_a_network_works_locally(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = node_id(255);
    let start = |contacts| {
        [standalone(0)]
            .into_iter()
            .chain((1..=contacts).map(|n| handle(0, node_id(n), Message::Ping)))
    };
    let lookup: Vec<_> = start(20).chain([find(0, key)]).collect();
    // All these contacts are closer to the key than the node is.
    let values: Vec<_> = start(24)
        .chain([
            get(0, key),
            put(0, key, vec![1]),
            get(0, key),
            put(0, key, Vec::new()),
            get(0, key),
        ])
        .collect();
    property
        .every(shrink::never([&lookup]), finds_the_closest)
        .and_then(|| property.every(shrink::never([&values]), matches_reference))
}
