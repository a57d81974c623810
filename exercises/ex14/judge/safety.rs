//! Critical checks that judge only whether contacts and values are lost.

use ex14_protocol::{Id, Message, Response, Script, Step, node_id, spread, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::{BTreeMap, BTreeSet};

use crate::judge::lookups::introduce;
use crate::judge::tables::{LOCAL, contact, filled_table};
use crate::judge::{
    FARTHEST, K, LONG_VALUE, NODES, SIMILAR, any_id, branching, dead_at, distance, must_find, ranked, size,
};

/// More bytes than a block of SHA-256 holds.
const PAST_A_BLOCK: usize = 70;
pub const VALUE_RULE: &str = "R11: `get` finds a value that was put, as long as a node that stores it is alive.";
const FAILURE_RULE: &str = "R9: the next closest nodes take the place of those that do not answer.";

/// R4: `closest` includes the nearest of all contacts, in any order.
pub fn closest_includes_the_nearest_contacts(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = (prop_oneof![any_id(), contact()], 1..24_u16).prop_map(|(target, count)| table_closest(target, count));
    // With at most 20 contacts, no bucket overflows.
    let scripts =
        (vec(contact(), 1..20), vec(query, 1..4)).prop_map(|(contacts, queries)| filled_table(20, contacts, &queries));
    let near = node_id(SIMILAR + 14);
    let queries = [table_closest(near, 4), table_add(near, 1), table_closest(near, 4)];
    let similar = filled_table(20, (SIMILAR..SIMILAR + 10).map(node_id), &queries);

    // One contact in each bucket, and queries for more contacts than a bucket holds.
    let contacts = (0..256).map(|bits| branching(LOCAL, bits, 0));
    let large = filled_table(20, contacts, &[3, 30, 256].map(|count| table_closest(near, count)));
    property
        .cases(64)
        .forall(scripts, includes_the_nearest)
        .and_then(|| property.every(shrink::if_short([similar, large]), includes_the_nearest))
}

fn includes_the_nearest(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut contacts = Vec::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::table_add { id, .. }, _) if *id != LOCAL && !contacts.contains(id) => contacts.push(*id),
            (Step::table_closest { target, count }, Response::table_closest(found)) => {
                contacts.sort_by_cached_key(|id| distance(id, target));
                if let Some(id) = contacts.iter().take(usize::from(*count)).find(|id| !found.contains(id)) {
                    return Err(Violation::new(
                        at,
                        format!("a result that includes {id:?}"),
                        format!("{found:?}"),
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// The writes of one key.
#[derive(Default)]
struct Writes<'a> {
    values: Vec<&'a Vec<u8>>,
    is_acknowledged: bool,
}

/// Checks that `get` finds each acknowledged value, and that lookups find the closest live nodes.
fn nothing_is_lost(case: &Case<'_, Script>) -> Result<(), Violation> {
    let size = size(case).unwrap_or(0);
    let mut members: BTreeSet<u16> = (0..size).collect();
    let (mut keys, mut has_churned) = (BTreeMap::<Id, Writes<'_>>::new(), false);
    for (at, step, response) in case.steps() {
        let dead = dead_at(case, at);
        let is_live = |n: &u16| members.contains(n) && !dead.contains(n);
        match (step, response) {
            (Step::standalone { n }, _) => {
                members.insert(*n);
            }
            (Step::join { n, through }, Response::join(done)) => {
                if done.is_ok() && is_live(through) {
                    members.insert(*n);
                }
                has_churned = true;
            }
            (Step::revive { .. }, _) => has_churned = true,
            (Step::put { n, key, value }, Response::put(done)) => {
                let writes = keys.entry(*key).or_default();
                writes.values.push(value);
                writes.is_acknowledged |= done.is_ok() && is_live(n);
            }
            (Step::get { n, key }, Response::get(got)) => {
                let writes = keys.entry(*key).or_default();
                // Values have no versions, so any node of a network may have kept an earlier one.
                let first = if size > 0 {
                    0
                } else {
                    writes.values.len().saturating_sub(1)
                };
                let allowed = &writes.values[first..];
                let is_safe = match got {
                    Ok(Some(value)) => allowed.contains(&value),
                    Ok(None) | Err(_) => !writes.is_acknowledged,
                };
                if !is_safe && is_live(n) {
                    let expected = match allowed {
                        [] => "no value".to_owned(),
                        [value] => format!("the value {value:?}"),
                        values => format!("one of the values {values:?}"),
                    };
                    return Err(Violation::new(at, expected, format!("{got:?}")).rule(VALUE_RULE));
                }
            }
            (_, Response::count_lost_puts(lost @ 1..)) => {
                return Err(Violation::wrong_value(at, 0, lost).rule(VALUE_RULE));
            }
            (Step::find { n, target }, Response::find(found)) if is_live(n) && !has_churned => {
                if let Some(id) = must_find(size, *n, target, &dead)
                    .iter()
                    .find(|id| !found.nodes.contains(id))
                {
                    let expected = format!("a result that includes {id:?}");
                    return Err(Violation::new(at, expected, format!("{:?}", found.nodes)).rule(FAILURE_RULE));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R11, R9, R14: values are found, and lookups reach the closest live nodes, while some nodes die,
/// come back and join between the operations.
pub fn values_survive_failures_and_joins(property: &mut PropertyRunner<Script>) -> Verdict {
    const SIZE: u16 = 48;
    let action = (0..16_u8, 0..2_usize, 0..SIZE, any::<u8>());
    let scripts =
        ([any_id(), any_id()], [0..SIZE, 0..SIZE], vec(action, 10..20)).prop_map(|(keys, writers, actions)| {
            let mut script = vec![network(SIZE)];
            script.extend([0, 1].map(|k| put(writers[k], keys[k], vec![0])));
            for (kind, k, n, value) in actions {
                // Only three nodes near each key ever fail, and four ever join, so replicas remain.
                let (near, newcomer) = (ranked(0..SIZE, &keys[k])[usize::from(n % 3) * 2], SIZE + n % 4);
                script.extend(match kind {
                    0..=3 => vec![kill(near)],
                    4..=6 => vec![put(writers[k], keys[k], vec![value])],
                    7..=8 => vec![find(n, keys[k])],
                    9 => vec![revive(near)],
                    10 => vec![join(newcomer, n), get(newcomer, keys[k])],
                    _ => vec![get(n, keys[k])],
                });
            }
            script
        });

    // The writer is the only node that can keep the value: it joins later, or its contacts are dead.
    let key = spread(0);
    let joins_later = vec![network(1), put(0, key, vec![1]), join(0, 1), get(0, key)];
    let writer = ranked(0..SIZE, &key)[usize::from(SIZE) - 1];
    let mut survives = vec![network(SIZE)];
    survives.extend((0..SIZE).filter(|n| *n != writer).map(kill));
    survives.extend([put(writer, key, vec![1]), get(writer, key)]);

    let verdict = property
        .cases(8)
        .forall(scripts, nothing_is_lost)
        .and_then(|| property.every_unless_panic([joins_later, survives], nothing_is_lost))
        .and_then(|| check_put_skips_dead_nodes(property));
    let script = [network(4), put(0, spread(0), vec![1]), get(1, spread(0))];
    let progress = Progress::new(&script, "the value is not found", is_value);
    property.require_progress(verdict, progress)
}

/// Helper: lets a response name 20 dead nodes that are closer to the key than all 20 live ones. The
/// value must still reach the live ones.
fn check_put_skips_dead_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = spread(0);
    let nodes = ranked(0..NODES, &key);
    let (dead, live, writer) = (&nodes[..K], &nodes[K..2 * K], nodes[FARTHEST]);
    let mut script: Vec<_> = live
        .iter()
        .flat_map(|n| [introduce(writer, *n), introduce(*n, writer)])
        .collect();
    script.extend(dead.iter().map(|n| introduce(live[0], *n)));
    script.extend(dead.iter().copied().map(kill));
    script.push(put(writer, key, vec![1]));
    property.every(shrink::never([&script]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::put(Ok(stored)) = response
                && let Some(n) = live.iter().find(|n| !stored.contains(&node_id(**n)))
            {
                let expected = format!("a Store to n{n}, one of the 20 closest live nodes");
                return Err(Violation::new(at, expected, format!("Stores to {stored:?}")).rule(FAILURE_RULE));
            }
        }
        Ok(())
    })
}

fn is_value(response: &Response) -> bool {
    matches!(response, Response::get(Ok(Some(_))))
}

/// R11, R12: a node without a network keeps its values. A `Dht`, if there is one, returns the data
/// that it has stored, and gives different data different keys.
pub fn local_values_are_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = node_id(255);
    let values = [
        get(0, key),
        put(0, key, vec![1]),
        get(0, key),
        put(0, key, Vec::new()),
        get(0, key),
    ];
    // All these contacts are closer to the key than the node is.
    let contacts: Vec<_> = (1..=24).map(|n| handle(0, node_id(n), Message::Ping)).collect();
    let [alone, with_contacts] = [&[], &contacts[..]].map(|contacts| [&[standalone(0)], contacts, &values].concat());
    let verdict = property
        .every(shrink::never([&alone]), nothing_is_lost)
        .and_then(|| property.every(shrink::never([&with_contacts]), nothing_is_lost));
    let progress = Progress::new(&alone, "the value is not found", is_value);
    property
        .require_progress(verdict, progress)
        .and_then(|| property.burst(&[standalone(0), count_lost_puts(0, BURST.into())], nothing_is_lost))
        .and_then(|| check_dht(property))
}

/// Helper: stores similar data and then a burst with a `Dht`, which is not part of the core API.
fn check_dht(property: &mut PropertyRunner<Script>) -> Verdict {
    if !property.returns(&[dht(vec![1])]) {
        return Verdict::Passed;
    }

    // Each pair differs only after a common prefix. The driver panics if `store` refuses.
    let pairs = [0, PAST_A_BLOCK, LONG_VALUE].map(|length| {
        let prefix = vec![7; length];
        vec![dht(prefix.clone()), dht([prefix, vec![0]].concat())]
    });
    property
        .every_unless_panic(pairs, dht_keeps_its_data)
        .and_then(|| property.burst(&[count_lost_items(BURST.into())], dht_keeps_its_data))
}

fn dht_keeps_its_data(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut keys = BTreeSet::new();
    for (at, step, response) in case.steps() {
        let violation = match (step, response) {
            (Step::dht { data }, Response::dht((_, fetched))) if fetched.as_ref() != Ok(data) => {
                Violation::new(at, "`fetch` returns the data that was stored", format!("{fetched:?}"))
            }
            (_, Response::dht((key, _))) if !keys.insert(*key) => {
                Violation::new(at, "a new key, or the earlier data is lost", format!("{key:?}"))
            }
            (_, Response::count_lost_items(lost @ 1..)) => Violation::wrong_value(at, 0, lost),
            _ => continue,
        };
        return Err(violation.rule("R12: `fetch` returns what `store` has stored under its SHA-256."));
    }
    Ok(())
}
