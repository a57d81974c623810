//! Checks of `handle_message`.

use ex14_protocol::{Id, Message, Response, Script, Step, node_id, spread, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeSet;

use crate::judge::{K, LONG_VALUE, SIMILAR, any_id, distance};

/// The number of the requesting node.
const REQUESTER: u16 = 200;
/// Nodes below this number are more than [`K`], but overflow no bucket of node 0.
const CONTACTS: u16 = 37;
/// More values than a store of 1,024, 65,536 or 100,000 keeps.
const BURST: u32 = 110_000;

fn receive(from: u16, message: Message) -> Step {
    handle(0, node_id(from), message)
}

/// R5: `Ping` is answered with `Pong`, `Store` with `StoreAck`.
pub fn ping_and_store_are_acknowledged(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (any_id(), vec(any::<u8>(), 0..9))
        .prop_map(|(key, value)| vec![receive(1, Message::Ping), receive(2, Message::Store(key, value))]);
    let examples = [[vec![], vec![1], vec![1], vec![2]]
        .map(|value| [receive(1, Message::Store(spread(0), value)), receive(1, Message::Ping)])
        .concat()];
    property
        .cases(32)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R5: `handle_message` returns `None` for a response.
pub fn handle_message_returns_none_for_a_response(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = prop_oneof![
        Just(Message::Pong),
        Just(Message::StoreAck),
        Just(Message::NodesFound(vec![node_id(7)])),
        Just(Message::ValueFound(vec![1])),
        Just(Message::ValueNotFound(vec![node_id(7)])),
    ];
    property.cases(32).forall(
        vec(message, 1..6).prop_map(|responses| responses.into_iter().map(|response| receive(1, response)).collect()),
        matches_reference,
    )
}

/// Generates pings, too few to overflow a bucket, followed by a request.
fn pings_then_request(question: fn(Id) -> Message) -> impl Strategy<Value = Vec<Step>> {
    let contacts = vec(1..CONTACTS, 0..60);
    (contacts, any_id()).prop_map(move |(contacts, target)| {
        let pings = contacts.into_iter().map(|n| receive(n, Message::Ping));
        pings.chain([receive(REQUESTER, question(target))]).collect()
    })
}

/// Checks that responses list the 20 closest contacts. The requester may be left out.
fn lists_the_closest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut known = BTreeSet::new();
    for (at, step, seen) in case.steps() {
        let (Step::handle { n, from, message }, Response::handle(seen)) = (step, seen) else {
            continue;
        };
        let own = node_id(*n);
        known.insert((*n, *from));
        let (target, listed) = match (message, seen) {
            (Message::FindNode(target), Some(Message::NodesFound(listed))) => (target, listed),
            (Message::FindValue(target), Some(Message::ValueNotFound(listed))) => (target, listed),
            (Message::FindNode(_), _) => return Err(Violation::new(at, "Some(NodesFound(..))", format!("{seen:?}"))),
            (Message::FindValue(_), _) => {
                return Err(Violation::new(at, "Some(ValueNotFound(..))", format!("{seen:?}")));
            }
            _ => continue,
        };
        let mut contacts: Vec<Id> = known
            .iter()
            .filter(|(of, id)| of == n && *id != own)
            .map(|(_, id)| *id)
            .collect();
        contacts.sort_by_cached_key(|id| distance(id, target));
        let mut actual = listed.clone();
        actual.sort_by_cached_key(|id| distance(id, target));
        let closest = &contacts[..contacts.len().min(K)];
        let others = |ids: &[Id]| Vec::from_iter(ids.iter().copied().filter(|id| id != from).take(K));
        if actual != closest && actual != others(closest) && actual != others(&contacts) {
            return Err(Violation::new(
                at,
                format!("{closest:?} in any order; the requester may be left out"),
                format!("{actual:?}"),
            ));
        }
    }
    Ok(())
}

/// R5, R6: every sender becomes a contact, and `FindNode` returns the 20 closest contacts.
pub fn find_node_request_returns_the_closest_contacts(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = spread(0);
    let messages = [
        Message::Pong,
        Message::StoreAck,
        Message::NodesFound(Vec::new()),
        Message::ValueFound(vec![1]),
        Message::ValueNotFound(Vec::new()),
        Message::FindNode(key),
        Message::FindValue(key),
        Message::Store(key, vec![1]),
        Message::FindValue(key),
    ];
    let senders = (1..)
        .zip(messages)
        .flat_map(|(n, message)| [receive(n, message), addresses_of(0, node_id(n))])
        .collect();
    let moves = [1, 255, 2]
        .map(|version| [ping_from(0, node_id(1), version), addresses_of(0, node_id(1))])
        .concat();
    let examples = with_many_contacts(Message::FindNode);
    property
        .cases(48)
        .forall(pings_then_request(Message::FindNode), lists_the_closest)
        .and_then(|| property.every(shrink::if_short(examples), lists_the_closest))
        .and_then(|| property.every(shrink::if_short([senders, moves]), knows_the_same_addresses))
}

/// R5, R6: `FindValue` for an unknown key returns the 20 closest contacts.
pub fn find_value_of_an_unknown_key_returns_contacts(property: &mut PropertyRunner<Script>) -> Verdict {
    let examples = with_many_contacts(Message::FindValue);
    property
        .cases(48)
        .forall(pings_then_request(Message::FindValue), lists_the_closest)
        .and_then(|| property.every(shrink::if_short(examples), lists_the_closest))
}

/// R5: `FindValue` is answered with the value stored last under that key.
pub fn find_value_returns_the_stored_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let storing = vec((0..3_u64, vec(any::<u8>(), 0..5)), 1..8);
    let script = storing.prop_map(|storing| {
        let key = spread;
        let stores = storing
            .clone()
            .into_iter()
            .map(|(number, value)| receive(1, Message::Store(key(number), value)));
        let asks = storing
            .into_iter()
            .map(|(number, _)| receive(2, Message::FindValue(key(number))));
        stores.chain(asks).collect::<Vec<Step>>()
    });
    let store = |from, key, value| receive(from, Message::Store(key, value));
    let read = |key| receive(2, Message::FindValue(key));
    let (a, b) = (node_id(SIMILAR), node_id(SIMILAR + 1));
    let examples = [
        vec![
            store(1, a, vec![1, 2]),
            store(1, b, vec![3]),
            read(a),
            read(a),
            store(2, a, vec![0]),
            read(a),
            store(1, a, Vec::new()),
            read(a),
            read(b),
        ],
        (1..CONTACTS)
            .map(|n| receive(n, Message::Ping))
            .chain([store(1, node_id(255), vec![1]), read(node_id(255))])
            .collect(),
        vec![store(1, a, vec![7; LONG_VALUE]), read(a)],
    ];
    property
        .cases(64)
        .forall(script, returns_the_last_value)
        .and_then(|| property.every(shrink::if_short(examples), returns_the_last_value))
        .and_then(|| property.burst(&[count_lost_values(0, BURST)], returns_the_last_value))
}

fn returns_the_last_value(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut kept = std::collections::BTreeMap::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (
                Step::handle {
                    n,
                    message: Message::Store(key, value),
                    ..
                },
                _,
            ) => {
                kept.insert((*n, *key), value);
            }
            (
                Step::handle {
                    n,
                    message: Message::FindValue(key),
                    ..
                },
                Response::handle(answer),
            ) => {
                let expected = kept.get(&(*n, *key)).map(|value| Message::ValueFound((*value).clone()));
                if expected.is_some() && *answer != expected {
                    return Err(Violation::wrong_value(at, expected, answer));
                }
            }
            (_, Response::count_lost_values(lost @ 1..)) => return Err(Violation::wrong_value(at, 0, lost)),
            _ => {}
        }
    }
    Ok(())
}

/// Returns scripts with more than 20 contacts, in which the target is the ID of the local node, a
/// contact or the requester.
fn with_many_contacts(request: fn(Id) -> Message) -> [Vec<Step>; 3] {
    [0, 7, REQUESTER].map(|target| {
        (0..CONTACTS)
            .map(|n| receive(n, Message::Ping))
            .chain([REQUESTER, 3].map(|from| receive(from, request(node_id(target)))))
            .collect()
    })
}

/// Compares only the results of `addresses_of` with the reference.
fn knows_the_same_addresses(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        if let (Response::addresses_of(actual), Response::addresses_of(expected)) = (actual, expected)
            && actual != expected
        {
            return Err(Violation::wrong_value(at, expected, actual));
        }
    }
    Ok(())
}
