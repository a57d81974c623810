//! The values that a single node or a `Dht` keeps.

use ex14_protocol::{FIRST_SIMILAR, Id, K, Message, Response, Script, Step, Stored, node_id, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

use crate::judge::lookups::finds_the_closest;
use crate::judge::messages::{CONTACTS, all_responses, pings_from, receive};
use crate::judge::metric::{any_id, fixed_key};
use crate::judge::network::is_found_value;
use crate::judge::{LONG_VALUE, VALUE_RULE};

/// A node whose ID is farther from n0 than from any other node.
const OPPOSITE_NODE: u16 = 255;
/// A number of contacts that leaves n0 outside the 20 nodes closest to [`OPPOSITE_NODE`].
const CROWD: u16 = 24;

/// Generates one of a few keys: the ID of n0, a far key, a key that differs from that key only in
/// its first byte, and two keys that differ only in their last byte.
fn few_keys() -> impl Strategy<Value = Id> {
    let far_key = node_id(OPPOSITE_NODE);
    let mut twin_key = far_key;
    twin_key.0[0] ^= 1;

    select(vec![
        node_id(0),
        far_key,
        twin_key,
        node_id(FIRST_SIMILAR),
        node_id(FIRST_SIMILAR + 1),
    ])
}

fn short_value() -> impl Strategy<Value = Vec<u8>> {
    vec(any::<u8>(), 0..4)
}

/// Generates a message for n0: mostly `Store` or `FindValue`, and sometimes another kind.
fn any_message() -> impl Strategy<Value = Step> {
    let message = prop_oneof![
        5 => (few_keys(), short_value()).prop_map(|(key, value)| Message::Store(key, value)),
        5 => few_keys().prop_map(Message::FindValue),
        1 => prop_oneof![few_keys(), any_id()].prop_map(Message::FindNode),
        1 => select(all_responses(&[node_id(7)])),
    ];
    let moved_sender = (1..4_u16, 0..3_u8).prop_map(|(sender, address_set)| ping_from(0, node_id(sender), address_set));
    prop_oneof![12 => (1..4_u16, message).prop_map(|(sender, message)| receive(sender, message)), 1 => moved_sender]
}

/// Generates the steps that give n0 no contacts, or a [`CROWD`] of them.
fn no_or_many_contacts() -> impl Strategy<Value = Vec<Step>> {
    prop_oneof![2 => Just(Vec::new()), 1 => Just(pings_from(1..=CROWD))]
}

/// Checks that n0 returns the last value stored under each key, and no value under another key.
/// `Store` and a successful `put` write; `FindValue` and `get` read.
fn keeps_the_last_values(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut kept: BTreeMap<&Id, &Vec<u8>> = BTreeMap::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (
                Step::handle {
                    node: 0,
                    message: Message::Store(key, value),
                    ..
                },
                _,
            )
            | (Step::put { node: 0, key, value }, Response::put(Ok(_))) => {
                kept.insert(key, value);
            }
            // After a refused `put`, the node may hold the old or the new value.
            (_, Response::put(Err(_))) => return Ok(()),
            (
                Step::handle {
                    node: 0,
                    message: Message::FindValue(key),
                    ..
                },
                Response::handle(reply),
            ) => {
                let returned = match reply {
                    Some(Message::ValueFound(value)) => Some(value),
                    _ => None,
                };
                let expected = kept.get(key).copied();
                ensure!(
                    returned == expected,
                    Violation::new(at, describe(expected), format!("{reply:?}"))
                );
            }
            (Step::get { node: 0, key }, Response::get(result)) => {
                let returned = result.as_ref().unwrap_or(&None).as_ref();
                let expected = kept.get(key).copied();
                ensure!(
                    returned == expected,
                    Violation::new(at, describe(expected), format!("{result:?}")).rule(VALUE_RULE)
                );
            }
            _ => {}
        }
    }
    Ok(())
}

fn describe(value: Option<&Vec<u8>>) -> String {
    match value {
        Some(value) => format!("the value {value:?}"),
        None => "no value".to_owned(),
    }
}

/// Checks that a burst of writes has lost none of the acknowledged values.
fn loses_no_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let violation = match response {
            Response::count_lost_values(lost @ 1..) => Violation::wrong_value(at, 0, lost),
            Response::count_lost_puts(lost @ 1..) => Violation::wrong_value(at, 0, lost).rule(VALUE_RULE),
            Response::count_lost_items(lost @ 1..) => Violation::wrong_value(at, 0, lost).rule(DHT_RULE),
            _ => continue,
        };
        return Err(violation);
    }
    Ok(())
}

/// R5: `FindValue` is answered with the value stored last under that key.
pub fn find_value_returns_the_stored_value(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More values than a store of 1,024, 65,536 or 100,000 keeps.
    const LARGE_BURST: u32 = 110_000;

    let scripts =
        (no_or_many_contacts(), vec(any_message(), 8..32)).prop_map(|(pings, messages)| [pings, messages].concat());

    let store_and_read = |key, value| {
        vec![
            receive(1, Message::Store(key, value)),
            receive(2, Message::FindValue(key)),
        ]
    };
    let far_value_is_refused = [pings_from(1..CONTACTS), store_and_read(node_id(OPPOSITE_NODE), vec![1])].concat();
    let long_value_is_truncated = store_and_read(fixed_key(), vec![7; LONG_VALUE]);

    property
        .cases(64)
        .forall(scripts, keeps_the_last_values)
        .and_then(|| {
            property.every(
                shrink::if_short([far_value_is_refused, long_value_is_truncated]),
                keeps_the_last_values,
            )
        })
        .and_then(|| property.burst(&[count_lost_values(0, LARGE_BURST)], loses_no_value))
}

/// Returns a script in which a node without a network, with this many contacts, writes a far key
/// twice. The node reads the key before and after each write.
fn offline_writes(contact_count: u16) -> Vec<Step> {
    let key = node_id(OPPOSITE_NODE);

    let mut script = vec![standalone(0)];
    script.extend(pings_from(1..=contact_count));
    script.extend([
        get(0, key),
        put(0, key, vec![1]),
        get(0, key),
        put(0, key, Vec::new()),
        get(0, key),
    ]);
    script
}

/// Generates a history of a node without a network, in which `put` and `get` mix with messages.
fn offline_histories() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        (few_keys(), short_value()).prop_map(|(key, value)| put(0, key, value)),
        few_keys().prop_map(|key| get(0, key)),
        any_message(),
    ];
    (no_or_many_contacts(), vec(step, 8..32)).prop_map(|(pings, steps)| [vec![standalone(0)], pings, steps].concat())
}

/// Like [`keeps_the_last_values`], but passes if shrinking has removed the creation of the node.
fn offline_node_keeps_its_values(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next() {
        Some((_, Step::standalone { node: 0 }, _)) => keeps_the_last_values(case),
        _ => Ok(()),
    }
}

/// R11, R12: a node without a network keeps its values. A `Dht`, if there is one, returns the data
/// that it has stored, and gives different data different keys.
pub fn local_values_are_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    // These scripts come first, so that a missing method is reported whatever the seed.
    let lone_node_loses_the_value = offline_writes(0);
    let closer_contacts_replace_the_node = offline_writes(CROWD);
    let progress = Progress::new(&lone_node_loses_the_value, "the value is not found", is_found_value);
    let fixed = [lone_node_loses_the_value, closer_contacts_replace_the_node];

    let verdict = property
        .every(shrink::never(fixed), keeps_the_last_values)
        .and_then(|| {
            property
                .cases(24)
                .forall(offline_histories(), offline_node_keeps_its_values)
        });
    property
        .require_progress(verdict, progress)
        .and_then(|| property.burst(&[standalone(0), count_lost_puts(0, BURST.into())], loses_no_value))
        .and_then(|| check_dht(property))
}

/// R11: a node built by `new` stores values locally, and its `find_node` returns its contacts.
pub fn a_node_without_a_network_works_locally(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut lookup = vec![standalone(0)];
    lookup.extend(pings_from(1..=K as u16));
    lookup.push(find(0, node_id(OPPOSITE_NODE)));

    property
        .every(shrink::never([lookup]), finds_the_closest)
        .and_then(|| property.every(shrink::never([offline_writes(CROWD)]), matches_reference))
}

const DHT_RULE: &str = "R12: `fetch` returns what `store` has stored under its SHA-256.";

/// Helper: stores similar data and then a burst with a `Dht`, which is not part of the core API.
fn check_dht(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More bytes than a block of SHA-256 holds.
    const PAST_A_BLOCK: usize = 70;

    if !property.returns(&[dht(vec![1])]) {
        return Verdict::Passed;
    }

    // The driver panics if `store` refuses, which loses no data.
    let only_a_prefix_counts = [0, PAST_A_BLOCK, LONG_VALUE].map(|length| {
        let prefix = vec![7; length];
        let longer = [prefix.as_slice(), &[0]].concat();
        vec![dht(prefix), dht(longer)]
    });
    property
        .every_unless_panic(only_a_prefix_counts, dht_keeps_its_data)
        .and_then(|| property.burst(&[count_lost_items(BURST.into())], loses_no_value))
}

/// Checks that each stored item comes back and gets a new key. The items must be different.
fn dht_keeps_its_data(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut used_keys = BTreeSet::new();
    for (at, step, response) in case.steps() {
        let (Step::dht { data }, Response::dht(Stored { key, fetched })) = (step, response) else {
            continue;
        };

        ensure!(
            fetched.as_ref() == Ok(data),
            Violation::new(at, "`fetch` returns the data that was stored", format!("{fetched:?}")).rule(DHT_RULE)
        );

        let is_new_key = used_keys.insert(key);
        ensure!(
            is_new_key,
            Violation::new(at, "a new key, or the earlier data is lost", format!("{key:?}")).rule(DHT_RULE)
        );
    }
    Ok(())
}

/// R12: a `Dht` stores data under its SHA-256, gives `NotFound` for other keys, and starts without
/// peers.
pub fn data_are_stored_under_their_hash(property: &mut PropertyRunner<Script>) -> Verdict {
    let unusual_data_is_special = vec![vec![1], Vec::new(), vec![1], vec![255; 32], vec![0, 1, 0]];
    let items_are_limited = (0..260_u16).map(|number| number.to_be_bytes().to_vec()).collect();
    let long_data_is_truncated = vec![vec![7; LONG_VALUE]];

    let scripts = [unusual_data_is_special, items_are_limited, long_data_is_truncated].map(store_and_fetch);
    property.every(shrink::if_short(scripts), matches_reference)
}

/// Returns a script that fetches all `items` by their hashes before and after it stores them. Then
/// it fetches an unknown key, and counts the peers.
fn store_and_fetch(items: Vec<Vec<u8>>) -> Vec<Step> {
    let fetch_by_hash = |data: &Vec<u8>| dht_fetch(Id(Sha256::digest(data).into()));
    let fetches: Vec<Step> = items.iter().map(fetch_by_hash).collect();

    let mut script = fetches.clone();
    script.extend(items.into_iter().map(dht));
    script.extend(fetches);
    script.extend([dht_fetch(fixed_key()), dht_peers()]);
    script
}
