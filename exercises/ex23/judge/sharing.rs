//! Hashing: nobody says where a key goes, only that it stays there, and that all partitions get their part.

use ex23_protocol::{Keys, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::{BTreeMap, BTreeSet};

fn key() -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![
        vec(any::<u8>(), 0..12),
        any::<i64>().prop_map(|key| key.to_be_bytes().to_vec())
    ]
}

/// Keys that differ in all respects, so that a poor hash tells some of them apart, too.
fn assorted() -> Vec<Vec<u8>> {
    let numbers = [1_i64, 500].map(|number| number.to_be_bytes().to_vec());
    let names = ["alice", "Bob", "user-42", "z"].map(|name| name.as_bytes().to_vec());
    numbers.into_iter().chain(names).collect()
}

/// Assorted keys by hash; there are so many partitions that no good hash puts all into the same one.
fn by_hash() -> Vec<Step> {
    assorted().into_iter().map(|key| hash(1000, key)).collect()
}

/// Assorted keys on a ring.
fn on_a_ring() -> Vec<Step> {
    assorted().into_iter().map(|key| ring(200, 8, key)).collect()
}

/// Fails a vacuous pass: these keys must not all map to one partition.
fn unless_all_in_one(property: &mut PropertyRunner<Script>, verdict: Verdict, script: &[Step]) -> Verdict {
    if verdict != Verdict::Passed {
        return verdict;
    }
    property.fixed_case(script, |case| {
        let places = case.steps().filter_map(|(_, _, seen)| match seen {
            Response::range_of(place) | Response::hash(place) | Response::ring(place) => Some(*place),
            _ => None,
        });
        let places: BTreeSet<u32> = places.collect();
        match places.first() {
            Some(only) if places.len() == 1 => {
                let text = format!("all keys are in partition {only}, and the others have none: nothing is shared out");
                Err(Violation::at(script.len() - 1, text))
            }
            _ => Ok(()),
        }
    })
}

/// R2, R3, R4: with 0 for `num_partitions` there is one partition, for each strategy; with more, not all keys are in the same one.
pub fn no_partitions_count_as_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (-3..=3_i64, key())
        .prop_map(|(number, key)| vec![range_of(vec![0], 0, number), hash(0, key.clone()), ring(0, 8, key)]);
    let verdict = property.cases(16).forall(script, matches_reference);
    let sides = [-1, 1].map(|number| range_of(vec![0], 2, number)).to_vec();
    unless_all_in_one(property, verdict, &[sides, by_hash(), on_a_ring()].concat())
}

/// R3: two partitioners agree about every key, and no number reaches that of the partitions.
pub fn a_key_keeps_its_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..20_u32, key()).prop_map(|(partitions, key)| vec![hash(partitions, key); 2]);
    let verdict = property.cases(64).forall(script, |case| {
        let mut known: Vec<(&Step, u32)> = Vec::new();
        for (at, step, seen) in case.steps() {
            let (Step::hash { partitions, .. }, Response::hash(found)) = (step, seen) else {
                continue;
            };
            if *found >= (*partitions).max(1) {
                return Err(Violation::at(at, format!("there is no partition {found}")));
            }
            if let Some((_, before)) = known
                .iter()
                .find(|(matches_reference, before)| *matches_reference == step && before != found)
            {
                return Err(Violation::at(at, format!("the same key was in partition {before}")));
            }
            known.push((step, *found));
        }
        Ok(())
    });
    unless_all_in_one(property, verdict, &by_hash())
}

/// How far a share may be from what is due, if that many independent draws decide it.
///
/// By Hoeffding's inequality it strays by `t` with a probability below `2 exp(-2 n t²)`: with 27 for `2 n t²`, one of the three dozen shares here is
/// outside for fewer than one hash function in 10^9.
fn stray(draws: f64) -> f64 {
    (27.0 / (2.0 * draws.max(1.0))).sqrt()
}

fn is_even(counts: &BTreeMap<u32, u16>, partitions: u32, keys: u16, tolerance: f64) -> Result<(), String> {
    let due = 1.0 / f64::from(partitions.max(1));
    for partition in 0..partitions {
        let count = counts.get(&partition).copied().unwrap_or_default();
        if (f64::from(count) / f64::from(keys.max(1)) - due).abs() > tolerance {
            return Err(format!(
                "partition {partition} of {partitions} has {count} of {keys} keys, where {due:.2} of them are due, give or take {tolerance:.2}"
            ));
        }
    }
    Ok(())
}

/// R3: each partition gets about as many keys as the others, also if the keys have a pattern.
pub fn hashing_spreads_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(7, Keys::Spaced(7)), (5, Keys::Spaced(1)), (7, Keys::Names)];
    let scripts = scripts.map(|(partitions, keys)| vec![hashed(partitions, keys, 4000)]);
    let urls = vec![hashed(5, Keys::LongUrls, 1000)];
    property.every([scripts.as_slice(), &[urls]].concat(), |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::hashed { partitions, count, .. }, Response::hashed(counts)) = (step, seen) {
                is_even(counts, *partitions, *count, stray(f64::from(*count)))
                    .map_err(|text| Violation::at(at, text))?;
            }
        }
        Ok(())
    })
}

/// R4: with more partitions a key stays where it is or goes to a new one; with as many it stays.
pub fn growth_moves_keys_to_the_new_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys = prop_oneof![Just(Keys::Names), (1..9_u8).prop_map(Keys::Spaced)];
    let script = (1..12_u32, 0..3_u32, 1..32_u16, keys).prop_map(|(partitions, more, virtual_nodes, keys)| {
        let asked = [partitions, partitions + more].map(|partitions| ringed(partitions, virtual_nodes, keys, 60));
        asked.to_vec()
    });
    let verdict = property.cases(48).forall(script, stays_or_moves_on);
    unless_all_in_one(property, verdict, &on_a_ring())
}

fn stays_or_moves_on(case: &Case<'_, Script>) -> Result<(), Violation> {
    // By virtual nodes and keys: the number of partitions and where the keys were.
    let mut known: Vec<(u16, Keys, u32, &Vec<u32>)> = Vec::new();
    for (at, step, seen) in case.steps() {
        let (
            Step::ringed {
                partitions,
                virtual_nodes,
                keys,
                ..
            },
            Response::ringed(places),
        ) = (step, seen)
        else {
            continue;
        };
        let (partitions, virtual_nodes) = ((*partitions).max(1), (*virtual_nodes).max(1));
        if let Some(beyond) = places.iter().find(|place| **place >= partitions) {
            return Err(Violation::at(at, format!("there is no partition {beyond}")));
        }
        let smaller = known
            .iter()
            .filter(|known| (known.0, known.1) == (virtual_nodes, *keys) && known.2 <= partitions);
        for (_, _, fewer, before) in smaller {
            let moved = before
                .iter()
                .zip(places)
                .position(|(before, now)| before != now && now < fewer);
            if let Some(key) = moved {
                let (from, to) = (before[key], places[key]);
                let text = format!(
                    "with {fewer} partitions key {key} is in {from}, with {partitions} in {to}, which is not new"
                );
                return Err(Violation::at(at, text));
            }
        }
        known.push((virtual_nodes, *keys, partitions, places));
    }
    Ok(())
}

/// R4: with many places on the ring, each partition gets about as many keys as the others, a new one too.
pub fn places_on_the_ring_are_even(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [4, 5].map(|partitions| vec![ringed(partitions, 500, Keys::Names, 2000)]);
    let urls = vec![ringed(4, 500, Keys::LongUrls, 300)];
    property.every([scripts.as_slice(), &[urls]].concat(), |case| {
        for (at, step, seen) in case.steps() {
            let Step::ringed {
                partitions,
                virtual_nodes,
                count,
                ..
            } = step
            else {
                continue;
            };
            let Response::ringed(places) = seen else { continue };
            let mut counts = BTreeMap::new();
            for place in places {
                *counts.entry(*place).or_default() += 1;
            }
            // Arcs between independent places stray no more than as many draws do (Marchal and Arbel 2017, on the beta distribution). Keys add
            // their part, and of what is independent the variances add up. So few places and keys do that there is time to look at each place
            // for each key; but not to make the ring anew, as the statement says.
            let (points, keys) = (f64::from(*partitions) * f64::from(*virtual_nodes), f64::from(*count));
            let tolerance = stray(points * keys / (points + keys));
            is_even(&counts, *partitions, *count, tolerance).map_err(|text| Violation::at(at, text))?;
        }
        Ok(())
    })
}
