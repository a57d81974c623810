//! The results of `get` in a network (R11).

use ex14_protocol::{Id, K, Message, Response, Script, Step, node_id, steps::*};
use judge::generators::sizes;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::VALUE_RULE;
use crate::judge::inputs::{EXTREME_IDS, LONG_VALUE, long_bytes, many_ids};
use crate::judge::lookup_scripts::FAILURES;
use crate::judge::metric::{any_id, fixed_key};
use crate::judge::network::{FARTHEST, Model, Read, SIZE, any_key, introduce, ranked};

/// The rank of a reader that keeps no copy.
const READER_RANK: usize = 25;

/// Checks that each `get` returns the value of the script's last `Store`. The script must use one
/// key, and must not be shrunk.
pub fn finds_the_stored_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut expected: Read = Ok(None);
    for (at, step, response) in case.steps() {
        if let Step::handle { message, .. } = step
            && let Message::Store(_, value) = message
        {
            // A node that refuses an empty value loses none.
            if value.is_empty() && matches!(response, Response::handle(None)) {
                return Ok(());
            }
            expected = Ok(Some(value.clone()));
        }
        if let Response::get(actual) = response {
            ensure!(*actual == expected, Violation::wrong_value(at, expected, actual));
        }
    }
    Ok(())
}

/// Returns the steps that build a network, and send a `Store` to the 20 nodes closest to `key`.
/// These steps let a check judge `get` while `put` is unwritten.
fn network_with_replicas(key: Id, value: &[u8]) -> Vec<Step> {
    let nodes = ranked(0..SIZE, &key);
    let writer = node_id(nodes[FARTHEST]);

    let mut steps = vec![network(SIZE)];
    for &holder in &nodes[..K] {
        steps.push(handle(holder, writer, Message::Store(key, value.to_vec())));
    }
    steps
}

/// The results that `get` may give for a key that was never put.
#[derive(Clone, Copy, PartialEq)]
enum IfMissing {
    OnlyNone,
    NoneOrError,
}

/// Checks that `put` on a live node succeeds, and that `get` on a live node returns the last value
/// put while fewer than 20 nodes are dead.
fn check_reads(case: &Case<'_, Script>, if_missing: IfMissing) -> Result<(), Violation> {
    let mut network = Model::default();
    for (at, step, response) in case.steps() {
        network.apply(step, response);

        match (step, response) {
            // Shrinking has left the writer outside the network, so the value may be anywhere.
            (Step::put { node, .. }, _) if !network.is_live(*node) => return Ok(()),
            (_, Response::put(result)) => {
                ensure!(
                    result.is_ok(),
                    Violation::new(at, "Ok(())", format!("{result:?}")).rule("R11: without failures, `put` succeeds.")
                );
            }
            (Step::get { node, key }, Response::get(actual)) if network.is_live(*node) && network.dead.len() < K => {
                let last_value = network.values(key).last();
                let is_allowed_error = actual.is_err() && last_value.is_none() && if_missing == IfMissing::NoneOrError;

                let expected: Read = Ok(last_value.cloned());
                if *actual != expected && !is_allowed_error {
                    // The number of recipients tells a fault of `put` from a fault of `get`.
                    let count = network.count_live_recipients(key);
                    let expected = format!("{expected:?} /* live recipients of Store: {count} */");
                    return Err(Violation::new(at, expected, format!("{actual:?}")).rule(VALUE_RULE));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn gets_the_last_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_reads(case, IfMissing::NoneOrError)
}

pub fn gets_the_last_value_or_none(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_reads(case, IfMissing::OnlyNone)
}

/// R11: `get` finds a value from any node, by following `closer_nodes`.
pub fn a_value_is_found_from_any_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_put = [closer_nodes_are_not_followed(), empty_value_is_missing()];

    property
        .cases(8)
        .forall(write_then_reads(), gets_the_last_value)
        .and_then(|| property.every(mistakes_in_reads(), gets_the_last_value))
        .and_then(|| property.every(shrink::never(without_put), finds_the_stored_value))
        .and_then(|| get_corners(property))
}

/// Helper: checks that `get` finds long values, many values, and values on a node that has returned.
pub fn get_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    /// The most keys that one node stores on another.
    const KEYS: u16 = 65;

    let [lowest, _] = EXTREME_IDS;
    let keys = many_ids(KEYS).chain([lowest]);

    let mut keys_are_forgotten = vec![network(2)];
    keys_are_forgotten.extend(keys.clone().map(|key| put(0, key, key.0[..2].to_vec())));
    keys_are_forgotten.extend(keys.map(|key| get(1, key)));

    let mut scripts = Vec::from_iter(sizes(LONG_VALUE).into_iter().map(long_value_is_cut));
    scripts.push(keys_are_forgotten);

    property.corners(|property| {
        property
            .every(scripts, gets_the_last_value)
            .and_then(|| check_returned_holder(property))
    })
}

/// Returns a script in which one node puts a value of this `length`, and another node gets it.
pub fn long_value_is_cut(length: usize) -> Vec<Step> {
    let [_, highest] = EXTREME_IDS;
    vec![network(2), put(0, highest, long_bytes(length, 2)), get(1, highest)]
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
    // Both other nodes may have forgotten the holder while it was dead.
    failed_node_is_banned.extend([revive(HOLDER), introduce(WRITER, HOLDER), idle(), get(READER, key)]);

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

/// Generates a network in which one node writes a key. Then several nodes read the key, and one
/// reads a similar key that nobody has written.
fn write_then_reads() -> impl Strategy<Value = Vec<Step>> {
    let value = vec(any::<u8>(), 1..4);
    let readers = vec(0..SIZE, 2..8);

    (0..SIZE, any_key(SIZE), value, readers).prop_map(|(writer, key, value, readers)| {
        let mut script = vec![network(SIZE), put(writer, key, value)];
        for &reader in &readers {
            script.push(get(reader, key));
        }

        let Id(mut similar_key) = key;
        similar_key[31] ^= 1;
        script.push(get(readers[0], Id(similar_key)));
        script
    })
}

/// Returns the fixed scripts of reads in a network without failures.
fn mistakes_in_reads() -> [Vec<Step>; 2] {
    let key = fixed_key();
    let nodes = ranked(0..SIZE, &key);
    let near = nodes[0];
    let writer = nodes[FARTHEST - 1];
    let far = nodes[FARTHEST];

    let miss_is_cached = vec![
        network(SIZE),
        get(far, key),
        put(writer, key, vec![1]),
        get(far, key),
        get(near, key),
        get(writer, key),
    ];
    let own_id_as_key_is_special = vec![network(4), put(0, node_id(0), vec![1]), get(1, node_id(0))];

    [miss_is_cached, own_id_as_key_is_special]
}

/// Returns a script in which far and near nodes read an empty value that came in a `Store`.
fn empty_value_is_missing() -> Vec<Step> {
    let key = fixed_key();
    let nodes = ranked(0..SIZE, &key);

    let mut script = network_with_replicas(key, &[]);
    script.extend([FARTHEST, READER_RANK, 0].map(|rank| get(nodes[rank], key)));
    script
}

/// Returns a script with a chain of nodes, each of which knows only the next closer node. Only the
/// closest node has the value, and the farthest node reads it.
fn closer_nodes_are_not_followed() -> Vec<Step> {
    const LENGTH: usize = 6;

    let key = fixed_key();
    let chain = ranked(0..SIZE, &key);

    let mut script = Vec::new();
    for rank in 1..LENGTH {
        script.push(introduce(chain[rank], chain[rank - 1]));
    }
    script.push(handle(chain[0], node_id(chain[1]), Message::Store(key, vec![7])));
    script.push(get(chain[LENGTH - 1], key));
    script
}

/// R11, R9: `get` finds a value even if only one of its 20 replicas is alive.
pub fn get_finds_a_value_with_one_replica_left(property: &mut PropertyRunner<Script>) -> Verdict {
    const SPARED_RANKS: [usize; 4] = [0, 1, K - 2, K - 1];

    let choices = (any_id(), 0..SIZE, 0..SIZE, 0..K);
    let scripts =
        choices.prop_map(|(key, writer, reader, spared_rank)| read_after_failures(key, writer, reader, spared_rank));

    let key = fixed_key();
    let nodes = ranked(0..SIZE, &key);
    let first_or_last_replica_is_missed =
        SPARED_RANKS.map(|spared_rank| read_after_failures(key, nodes[FARTHEST], nodes[READER_RANK], spared_rank));
    let without_put = SPARED_RANKS.map(read_the_last_replica);

    property
        .cases(12)
        .forall(scripts, gets_the_last_value)
        .and_then(|| property.every(first_or_last_replica_is_missed, gets_the_last_value))
        .and_then(|| property.every(shrink::never(without_put), finds_the_stored_value))
}

/// Returns a script in which the 20 closest nodes receive a `Store`, and all but the node at
/// `spared_rank` die. Then a node without a copy reads the value, and so does the survivor.
fn read_the_last_replica(spared_rank: usize) -> Vec<Step> {
    let key = fixed_key();
    let nodes = ranked(0..SIZE, &key);
    let spared = nodes[spared_rank];

    let mut script = network_with_replicas(key, &[7]);
    for &holder in &nodes[..K] {
        if holder != spared {
            script.push(kill(holder));
        }
    }
    script.extend([get(nodes[READER_RANK], key), get(spared, key)]);
    script
}

/// Returns a script in which `writer` puts a value, the 20 closest nodes die, and `reader` gets the
/// value. The writer, the reader and the node at `spared_rank` do not die.
fn read_after_failures(key: Id, writer: u16, reader: u16, spared_rank: usize) -> Vec<Step> {
    let nodes = ranked(0..SIZE, &key);

    // The writer need not keep a copy, so another node must survive.
    let spared = if nodes[spared_rank] == writer {
        nodes[(spared_rank + 1) % K]
    } else {
        nodes[spared_rank]
    };
    let survivors = [writer, reader, spared];

    let mut script = vec![network(SIZE), put(writer, key, vec![7])];
    for &holder in &nodes[..K] {
        if !survivors.contains(&holder) {
            script.push(kill(holder));
        }
    }
    script.push(get(reader, key));
    script
}

/// R11: `get` returns `None` for a key that was never put.
pub fn get_returns_none_for_an_unknown_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..SIZE, any_id(), any_id()).prop_map(|(writer, key, unknown_key)| {
        let other_reader = SIZE - 1 - writer;
        vec![
            network(SIZE),
            put(writer, key, vec![9]),
            get(other_reader, unknown_key),
            get(writer, unknown_key),
        ]
    });

    property.cases(4).forall(scripts, gets_the_last_value_or_none)
}
