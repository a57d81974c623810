//! Checks of unusual networks and failures. The critical checks run the same helpers.

use ex14_protocol::{FIRST_SIMILAR, Id, K, Message, REQUESTER, Response, Script, Step, node_id, steps::*};
use judge::generators::{Alphabet, sizes, texts};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};

use crate::judge::bootstrap::members_know_each_other;
use crate::judge::churn::nothing_is_lost;
use crate::judge::corners::{EXTREME_IDS, LONGEST_VALUE, MANY, long_bytes, many_ids};
use crate::judge::lookup_scripts::{receding_ring, ring};
use crate::judge::lookups::{check_each_lookup, finds_the_closest, misses_no_close_node};
use crate::judge::metric::fixed_key;
use crate::judge::network::{FARTHEST, Model, Read, SIZE, introduce, ranked, require_ids};
use crate::judge::puts::is_replicated;
use crate::judge::reads::{finds_the_stored_value, gets_the_last_value, gets_the_last_value_or_none};

type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// The most nodes on the path of a lookup, with the caller. R8 lets a lookup stop at 100 requests.
const LONGEST_PATH: u16 = 90;

/// The most keys that one node stores on another.
const KEYS: u16 = 65;

/// The sizes of networks in which a node has one other node, or about as many as store a value.
const THRESHOLD_SIZES: [u16; 4] = [2, K as u16, K as u16 + 1, K as u16 + 2];

/// The most failures in a row: of `bootstrap`, of requests to one node, and of the `Store`s of one `put`.
const FAILURES: usize = 17;

/// The last of the nodes whose IDs differ only in their last byte.
const LAST_SIMILAR: u16 = FIRST_SIMILAR + 255;

/// R7, R9: `find_node` finds the closest live nodes along long paths, past many failures, after a
/// node's return, and during another lookup.
pub fn lookups_handle_long_paths_and_repeated_failures(property: &mut PropertyRunner<Script>) -> Verdict {
    lookup_corners(property).and_then(|| failure_corners(property, finds_the_closest))
}

/// Helper: checks lookups in unusual networks without failures.
pub fn lookup_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = vec![vec![network(1), find(0, fixed_key())], receding_ring(17)];
    for size in THRESHOLD_SIZES {
        let lookups = EXTREME_IDS.map(|target| find(size - 1, target));
        scripts.push([&[network(size)], &lookups[..]].concat());
    }

    let rounds_are_limited = |length| {
        let (target, path) = approaching_path(0, length);
        ring(&path, target)
    };

    let [lowest, highest] = EXTREME_IDS;
    let lookups_share_their_state = [network(40), find_both(1, lowest, highest), find_both(1, lowest, lowest)];

    property
        .corners(|property| {
            property
                .every(shrink::never(scripts), misses_no_close_node)
                .and_then(|| property.every(shrink::never([lookups_share_their_state]), both_find_the_closest))
        })
        .and_then(|| property.sizes(LONGEST_PATH, rounds_are_limited, misses_no_close_node))
}

/// Returns a target, and `length` nodes that come ever closer to it. `closer` other nodes are closer
/// still.
fn approaching_path(closer: u16, length: u16) -> (Id, Vec<u16>) {
    let last = LAST_SIMILAR - 1 - closer;
    (node_id(LAST_SIMILAR), (last + 1 - length..=last).collect())
}

/// Checks that two lookups that run at once each return the closest nodes.
fn both_find_the_closest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut network = Model::default();
    for (at, step, response) in case.steps() {
        network.apply(step, response);
        if let (Step::find_both { node, first, second }, Response::find_both(found)) = (step, response) {
            require_ids(at, &network.must_find(*node, first), &found.0)?;
            require_ids(at, &network.must_find(*node, second), &found.1)?;
        }
    }
    Ok(())
}

/// Helper: checks lookups that meet many failures, or one node that fails again and again.
pub fn failure_corners(property: &mut PropertyRunner<Script>, check: Property) -> Verdict {
    let (mut failures_are_limited, target, path) = path_among_the_dead();
    failures_are_limited.push(find(path[0], target));

    let failed_node_is_banned = repeated_outages(|caller, _| find(caller, fixed_key()));

    property.corners(|property| property.every(shrink::never([failures_are_limited, failed_node_is_banned]), check))
}

/// Returns the steps that build a path on which each node also knows three dead nodes that are closer
/// to the target. Also returns the target and the path.
fn path_among_the_dead() -> (Vec<Step>, Id, Vec<u16>) {
    const HOPS: u16 = 11;
    const DEAD_PER_HOP: u16 = 3;

    let (target, path) = approaching_path(HOPS * DEAD_PER_HOP, HOPS + 1);
    let mut dead = (FIRST_SIMILAR..LAST_SIMILAR).rev();

    let mut script = Vec::new();
    for hop in path.windows(2) {
        script.push(introduce(hop[0], hop[1]));
        for node in dead.by_ref().take(DEAD_PER_HOP.into()) {
            script.extend([introduce(hop[0], node), kill(node)]);
        }
    }
    // This creates the last node of the path.
    script.push(introduce(path[path.len() - 1], path[0]));
    (script, target, path)
}

/// Returns a script in which the node closest to the fixed key dies and returns many times. `call`
/// makes a step from the number of a caller and of the outage. It runs during and after each outage,
/// and many times during the last one.
fn repeated_outages(call: impl Fn(u16, u8) -> Step) -> Vec<Step> {
    const NODES: u16 = 6;
    /// Code that gives up often does so after 3 or 5 failures.
    const RETURNS: u8 = 6;

    let nodes = ranked(0..NODES, &fixed_key());
    let mut script = vec![network(NODES)];
    for outage in 0..RETURNS {
        // A response may reset a count of failures, so short outages never reach its limit.
        let is_last = outage + 1 == RETURNS;
        let failures = if is_last { FAILURES } else { 1 };

        script.push(kill(nodes[0]));
        script.extend(vec![call(nodes[1], outage); failures]);
        script.extend([revive(nodes[0]), idle(), call(nodes[1], outage)]);
    }
    script
}

/// R7, R3, R4, R5: contacts keep their addresses in buckets, tables, responses, requests and results.
pub fn contacts_keep_their_addresses(property: &mut PropertyRunner<Script>) -> Verdict {
    let usual = [
        "/ip4/127.0.0.1/tcp/4001",
        "/ip6/::1/tcp/4001",
        "/dns/LocalHost/tcp/4001",
    ]
    .map(str::to_owned);
    let many = texts(Alphabet::Unicode, 257)
        .into_iter()
        .map(|host| format!("/dns/{host}/tcp/4001"));

    let addresses_are_changed = [usual.to_vec(), many.collect(), Vec::new()].map(|addresses| {
        let mut script = vec![set_addresses(addresses)];
        let contact = node_id(1);
        script.extend([bucket_add(contact), bucket_nodes(), wrong_addresses()]);
        script.extend([
            table_add(contact),
            table_all(),
            table_closest(contact, 1),
            wrong_addresses(),
        ]);
        for call in [
            network(3),
            join(3, 0),
            find(0, contact),
            put(3, contact, vec![1]),
            get(1, fixed_key()),
        ] {
            script.extend([call, wrong_addresses()]);
        }
        script
    });

    let keeps_the_addresses = |case: &Case<'_, Script>| {
        for (at, _, response) in case.steps() {
            if let Response::wrong_addresses(Some(addresses)) = response {
                return Err(Violation::new(
                    at,
                    "the addresses that the contact came with",
                    format!("{addresses:?}"),
                ));
            }
        }
        misses_no_close_node(case)
    };
    property.corners(|property| property.every(shrink::never(addresses_are_changed), keeps_the_addresses))
}

/// R10: `bootstrap` works in a large network, between similar IDs, and after earlier attempts.
pub fn bootstrap_handles_large_networks_and_repeated_attempts(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut attempts_run_out = vec![network(2), kill(0)];
    attempts_run_out.extend(vec![join(2, 0); FAILURES]);
    attempts_run_out.extend([revive(0), idle(), join(2, 0), join(2, 0), join(2, 1)]);

    let other_contacts_hide_the_failure = vec![network(4), kill(0), join(1, 0), kill(9), join(1, 9)];
    let similar_ids_are_confused = vec![join(FIRST_SIMILAR, FIRST_SIMILAR + 1)];
    let attempts = [
        attempts_run_out,
        other_contacts_hide_the_failure,
        similar_ids_are_confused,
    ];

    let mut path_is_not_followed = Vec::from_iter((1..=17).map(|node| join(node, node - 1)));
    path_is_not_followed.extend([0, 17].map(|node| handle(node, node_id(REQUESTER), Message::FindNode(fixed_key()))));

    property
        .corners(|property| {
            property
                .every(shrink::never(attempts), succeeds_through_live_nodes)
                .and_then(|| property.every(shrink::never([path_is_not_followed]), members_know_each_other))
                .and_then(|| check_neighbours(property))
        })
        .and_then(|| newcomer_corners(property))
}

/// Checks that `bootstrap` succeeds exactly if the given node is not dead.
fn succeeds_through_live_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut network = Model::default();
    for (at, step, response) in case.steps() {
        network.apply(step, response);
        if let (Step::join { through, .. }, Response::join(result)) = (step, response) {
            let is_live = !network.dead.contains(through);
            let expected = if is_live { "Ok(())" } else { "Err(..)" };
            ensure!(
                result.is_ok() == is_live,
                Violation::new(at, expected, format!("{result:?}"))
            );
        }
    }
    Ok(())
}

/// Helper: checks that a newcomer and its closest neighbours list each other, in a network whose far
/// buckets are full.
fn check_neighbours(property: &mut PropertyRunner<Script>) -> Verdict {
    /// So many neighbours have room for the newcomer, and fit into one of its responses.
    const NEIGHBOURS: usize = 16;

    let newcomer = node_id(SIZE);
    let neighbours = &ranked(0..SIZE, &newcomer)[..NEIGHBOURS];
    let neighbour_ids = Vec::from_iter(neighbours.iter().copied().map(node_id));
    let ask = |node| handle(node, node_id(REQUESTER), Message::FindNode(newcomer));

    let mut script = vec![network(SIZE), join(SIZE, 1), ask(SIZE)];
    script.extend(neighbours.iter().copied().map(ask));

    property.every(shrink::never([script]), |case| {
        for (at, step, response) in case.steps() {
            let (Step::handle { node, .. }, Response::handle(reply)) = (step, response) else {
                continue;
            };
            let Some(Message::NodesFound(listed)) = reply else {
                return Err(Violation::new(at, "Some(NodesFound { .. })", format!("{reply:?}")));
            };
            let expected = if *node == SIZE { &neighbour_ids[..] } else { &[newcomer] };
            require_ids(at, expected, listed)?;
        }
        Ok(())
    })
}

/// Helper: checks that lookups find a newcomer which was looked up before it joined, or which joins
/// again elsewhere.
pub fn newcomer_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    const NEWCOMER: u16 = 8;

    let target = node_id(NEWCOMER);
    let result_is_cached = vec![network(NEWCOMER), find(2, target), join(NEWCOMER, 1), find(2, target)];
    let second_bootstrap_is_skipped = vec![
        network(NEWCOMER),
        join(NEWCOMER, 20),
        join(NEWCOMER, 1),
        find(2, target),
    ];

    let finds_the_newcomer = |case: &Case<'_, Script>| {
        let has_joined = case.steps().any(|(_, step, _)| *step == join(NEWCOMER, 1));
        let last_step = case.steps().count() - 1;

        check_each_lookup(case, |lookup| {
            if has_joined && lookup.at == last_step {
                require_ids(lookup.at, &[target], &lookup.found.nodes)?;
            }
            Ok(())
        })
    };
    let scripts = [result_is_cached, second_bootstrap_is_skipped];
    property.corners(|property| property.every(shrink::never(scripts), finds_the_newcomer))
}

/// R11: `put` and `get` work with long and many values, in networks of any size, and after repeated
/// calls and failures.
pub fn values_handle_any_size_and_repeated_calls(property: &mut PropertyRunner<Script>) -> Verdict {
    let failure_makes_an_error = vec![network(4), kill(1), get(0, fixed_key())];
    let lone_node_gives_an_error = vec![network(1), get(0, fixed_key())];
    let misses = [failure_makes_an_error, lone_node_gives_an_error];

    let full_node_drops_values = |count| {
        let mut script = vec![network(1)];
        script.extend(many_ids(count).map(|key| put(0, key, vec![1])));
        script.extend(many_ids(count).map(|key| get(0, key)));
        script
    };

    put_corners(property)
        .and_then(|| get_corners(property))
        .and_then(|| property.corners(|property| property.every(shrink::never(misses), gets_the_last_value_or_none)))
        .and_then(|| property.sizes(MANY, full_node_drops_values, nothing_is_lost))
}

/// Helper: checks the recipients of `put` at the thresholds of size, and after earlier calls.
pub fn put_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = fixed_key();

    let mut scripts = Vec::new();
    for size in THRESHOLD_SIZES {
        let nodes = ranked(0..size, &key);
        let writers = [nodes[0], nodes[nodes.len() - 1]];
        scripts.push(vec![
            network(size),
            put(writers[0], key, vec![1]),
            put(writers[1], key, vec![2]),
        ]);
    }

    let known_value_is_not_sent = vec![
        network(4),
        put(0, key, vec![1]),
        put(0, key, vec![1]),
        put(1, key, vec![1]),
    ];
    let failed_node_is_banned = repeated_outages(|writer, outage| put(writer, key, vec![outage]));

    let nodes = ranked(0..SIZE, &key);
    let mut failed_stores_are_limited = vec![network(SIZE)];
    failed_stores_are_limited.extend(nodes[..FAILURES].iter().copied().map(kill_at_store));
    failed_stores_are_limited.push(put(nodes[FARTHEST], key, vec![1]));

    scripts.extend([
        known_value_is_not_sent,
        failed_node_is_banned,
        failed_stores_are_limited,
    ]);
    property.corners(|property| property.every(shrink::never(scripts), is_replicated))
}

/// Helper: checks that `get` finds long values, many values, values at the end of long paths, and
/// values on a node that has returned.
pub fn get_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let [lowest, highest] = EXTREME_IDS;

    let mut scripts = Vec::new();
    for length in sizes(LONGEST_VALUE) {
        scripts.push(vec![
            network(2),
            put(0, highest, long_bytes(length, 2)),
            get(1, highest),
        ]);
    }
    let mut keys_are_forgotten = vec![network(2)];
    keys_are_forgotten.extend(
        many_ids(KEYS)
            .chain([lowest])
            .map(|key| put(0, key, key.0[..2].to_vec())),
    );
    keys_are_forgotten.extend(many_ids(KEYS).chain([lowest]).map(|key| get(1, key)));

    let read_along = |mut script: Vec<Step>, key, path: &[u16]| {
        script.push(handle(
            path[path.len() - 1],
            node_id(path[0]),
            Message::Store(key, vec![7]),
        ));
        script.push(get(path[0], key));
        script
    };
    let (among_the_dead, key, path) = path_among_the_dead();
    let failures_are_limited = read_along(among_the_dead, key, &path);
    let rounds_are_limited = |length| {
        let (key, path) = approaching_path(0, length);
        let introductions = path.windows(2).map(|hop| introduce(hop[0], hop[1]));
        read_along(introductions.collect(), key, &path)
    };

    scripts.push(keys_are_forgotten);
    property
        .corners(|property| {
            property
                .every(shrink::never(scripts), gets_the_last_value)
                .and_then(|| property.every(shrink::never([failures_are_limited]), finds_the_stored_value))
                .and_then(|| check_returned_holder(property))
        })
        .and_then(|| property.sizes(LONGEST_PATH, rounds_are_limited, finds_the_stored_value))
}

/// Helper: checks that `get` finds a value whose only holder is back after many failed requests.
fn check_returned_holder(property: &mut PropertyRunner<Script>) -> Verdict {
    const READER: u16 = 0;
    const HOLDER: u16 = 1;
    const WRITER: u16 = 2;

    let key = fixed_key();
    let store = handle(HOLDER, node_id(WRITER), Message::Store(key, vec![7]));

    let mut failed_node_is_banned = vec![network(3), store, kill(HOLDER)];
    failed_node_is_banned.extend(vec![get(READER, key); FAILURES]);
    failed_node_is_banned.extend([revive(HOLDER), idle(), get(READER, key)]);

    property.every(shrink::never([failed_node_is_banned]), |case| {
        let expected: Read = Ok(Some(vec![7]));
        let mut network = Model::default();
        for (at, step, response) in case.steps() {
            network.apply(step, response);
            if let Response::get(actual) = response
                && network.is_live(HOLDER)
            {
                ensure!(*actual == expected, Violation::wrong_value(at, expected, actual));
            }
        }
        Ok(())
    })
}
