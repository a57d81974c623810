//! Hash partitioning: stability and balance, for any hash function.

use crate::judge::{Mismatch, WRAPS_U8};
use ex23_protocol::{Keys, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use std::collections::{BTreeMap, BTreeSet};

/// A prime number of partitions, more than 16 bits of a hash can reach.
const HUGE_COUNT: u32 = 200_003;

fn key() -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![
        vec(any::<u8>(), 0..12),
        Just(Vec::new()),
        Just(vec![7; 300]),
        any::<i64>().prop_map(|key| key.to_be_bytes().to_vec())
    ]
}

/// Returns keys so different that even a poor hash function separates some of them.
fn assorted() -> Vec<Vec<u8>> {
    let numbers = [1_i64, 500].map(|number| number.to_be_bytes().to_vec());
    let names = ["alice", "Bob", "user-42", "z"].map(|name| name.as_bytes().to_vec());
    numbers.into_iter().chain(names).collect()
}

/// Returns steps that hash the assorted keys into 1000 partitions, so that they cannot all collide
/// by chance.
fn by_hash() -> Vec<Step> {
    assorted().into_iter().map(|key| hash(1000, key)).collect()
}

/// Returns steps that place the assorted keys by consistent hashing.
fn on_a_ring() -> Vec<Step> {
    assorted().into_iter().map(|key| ring(200, 8, key)).collect()
}

/// Fails a vacuous pass: these keys must not all map to one partition.
pub fn require_spread(property: &mut PropertyRunner<Script>, verdict: Verdict, script: &[Step]) -> Verdict {
    if verdict != Verdict::Passed {
        return verdict;
    }
    property.every(shrink::never([script]), |case| {
        let places = case.steps().filter_map(|(_, _, seen)| match seen {
            Response::range_of(place) | Response::hash(place) | Response::ring(place) => Some(*place),
            _ => None,
        });
        let places: BTreeSet<u32> = places.collect();
        match places.first() {
            Some(only) if places.len() == 1 => Err(Violation::new(
                script.len() - 1,
                "keys in several partitions",
                format!("all keys in partition {only}"),
            )
            .rule("Keys are spread over the partitions.")),
            _ => Ok(()),
        }
    })
}

/// R4: every strategy treats a `num_partitions` of 0 as 1.
pub fn zero_partitions_are_treated_as_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (-3..=3_i64, key())
        .prop_map(|(number, key)| vec![range_of(vec![0], 0, number), hash(0, key.clone()), ring(0, 8, key)]);
    let verdict = property.cases(16).forall(script, matches_reference);
    let sides = [-1, 1].map(|number| range_of(vec![0], 2, number)).to_vec();
    require_spread(property, verdict, &[sides, by_hash(), on_a_ring()].concat())
}

/// R3: identically configured partitioners give a key the same partition, below `num_partitions`.
pub fn hash_partitioning_is_deterministic(property: &mut PropertyRunner<Script>) -> Verdict {
    let partitions = prop_oneof![4 => 1..20_u32, 1 => Just(WRAPS_U8), 1 => Just(HUGE_COUNT)];
    let script = (partitions, key()).prop_map(|(partitions, key)| vec![hash(partitions, key); 2]);
    let empty_key = [hash(2, Vec::new())];
    let verdict = property.tolerating_panics(&[empty_key], |property| {
        property.cases(64).forall(script, is_deterministic)
    });
    require_spread(property, verdict, &by_hash())
}

fn is_deterministic(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut known: Vec<(&Step, u32)> = Vec::new();
    for (at, step, seen) in case.steps() {
        let (Step::hash { partitions, .. }, Response::hash(found)) = (step, seen) else {
            continue;
        };
        if *found >= (*partitions).max(1) {
            return Err(Violation::new(at, format!("a partition below {partitions}"), found));
        }
        if let Some((_, before)) = known
            .iter()
            .find(|(earlier, before)| *earlier == step && before != found)
        {
            return Err(Violation::new(at, format!("{before}, as in the earlier call"), found));
        }
        known.push((step, *found));
    }
    Ok(())
}

/// Returns the tolerance on a share that `draws` independent draws determine.
///
/// By Hoeffding's inequality, a deviation of `t` has probability below `2 exp(-2 n t²)`. With
/// `2 n t² = 27`, fewer than one hash function in 10^9 fails any share checked here.
fn share_tolerance(draws: f64) -> f64 {
    (27.0 / (2.0 * draws.max(1.0))).sqrt()
}

/// Keys that collide if a hash truncates them, decodes them as text or ignores the order of bytes.
const PATTERNS: [Keys; 7] = [
    Keys::Spaced(1 << 48),
    Keys::Spaced((1 << 32) + 1),
    Keys::Spaced(-1),
    Keys::TwoBytes(b'a', b'A'),
    Keys::TwoBytes(0xfe, 0xff),
    Keys::TwoBytes(0x20, 0xa0),
    Keys::LongPrefix,
];

fn is_even(counts: &BTreeMap<u32, u16>, partitions: u32, keys: u16, tolerance: f64) -> Result<(), Mismatch> {
    // Many partitions are compared in two groups, because each has too few keys of its own.
    let width = if partitions > 16 { partitions.div_ceil(2) } else { 1 };
    if let Some((beyond, _)) = counts.range(partitions.max(1)..).next() {
        return Err((format!("partitions below {partitions}"), format!("partition {beyond}")));
    }
    for start in (0..partitions).step_by(width as usize) {
        let end = partitions.min(start + width);
        let count: f64 = counts.range(start..end).map(|(_, count)| f64::from(*count)).sum();
        let (due, slack) = (
            f64::from(keys) * f64::from(end - start) / f64::from(partitions),
            f64::from(keys) * tolerance,
        );
        if (count - due).abs() > slack {
            let group = if width == 1 {
                format!("partition {start}")
            } else {
                format!("partitions {start}..{end}")
            };
            return Err((
                format!("{due:.0} ± {slack:.0} of {keys} keys in {group}"),
                format!("{count} keys"),
            ));
        }
    }
    Ok(())
}

/// R3: each partition gets about the same number of keys, even if the keys follow a pattern.
pub fn hash_partitioning_spreads_keys_evenly(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(7, Keys::Spaced(7)), (5, Keys::Spaced(1)), (7, Keys::Names)];
    let scripts = scripts.map(|(partitions, keys)| vec![hashed(partitions, keys, 4000)]);
    let mut more = vec![
        hashed(5, Keys::LongUrls, 1000),
        hashed(4, Keys::Spaced(1), 1000),
        hashed(601, Keys::Names, 300),
        hashed(HUGE_COUNT, Keys::Names, 300),
    ];
    more.extend(PATTERNS.map(|keys| hashed(5, keys, 100)));
    property.every([scripts.as_slice(), &[more]].concat(), |case| {
        for (at, step, seen) in case.steps() {
            if let (Step::hashed { partitions, count, .. }, Response::hashed(counts)) = (step, seen) {
                is_even(counts, *partitions, *count, share_tolerance(f64::from(*count)))
                    .map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
            }
        }
        Ok(())
    })
}

/// R4: with consistent hashing, a key changes partition only to move to a new one.
pub fn consistent_hashing_moves_keys_only_to_new_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys = prop_oneof![Just(Keys::Names), (1..9_i64).prop_map(Keys::Spaced)];
    let script = (1..12_u32, 0..3_u32, 1..32_u16, keys).prop_map(|(partitions, more, virtual_nodes, keys)| {
        let asked =
            [partitions, partitions + more].map(|partitions| ring_partitions(partitions, virtual_nodes, keys, 60));
        asked.to_vec()
    });
    let fixed = [2, 16, 64, 256, 1_024].map(|count| {
        vec![
            ring_partitions(count, 2, Keys::Names, 30),
            ring_partitions(count + 1, 2, Keys::Names, 30),
        ]
    });
    let dense = vec![
        ring_partitions(3, 500, Keys::Names, 60),
        ring_partitions(9, 500, Keys::Names, 60),
    ];
    // The second ring has more than 10,000 points.
    let burst = [20, 40].map(|partitions| ring_partitions(partitions, 500, Keys::Names, 60));
    let verdict = property
        .cases(32)
        .forall(script, is_monotone)
        .and_then(|| property.every([&fixed[..], &[dense]].concat(), is_monotone))
        .and_then(|| property.burst(&burst, is_monotone));
    require_spread(property, verdict, &on_a_ring())
}

fn is_monotone(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Earlier results: virtual nodes, keys, number of partitions, and each key's partition.
    let mut known: Vec<(u16, Keys, u32, &Vec<u32>)> = Vec::new();
    for (at, step, seen) in case.steps() {
        let (
            Step::ring_partitions {
                partitions,
                virtual_nodes,
                keys,
                ..
            },
            Response::ring_partitions(places),
        ) = (step, seen)
        else {
            continue;
        };
        let (partitions, virtual_nodes) = ((*partitions).max(1), (*virtual_nodes).max(1));
        if let Some(beyond) = places.iter().find(|place| **place >= partitions) {
            return Err(Violation::new(at, format!("a partition below {partitions}"), beyond));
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
                return Err(Violation::new(
                    at,
                    format!("key {key} stays in partition {from}, or moves to a new one ({fewer} or above)"),
                    format!("it moves to partition {to}"),
                ));
            }
        }
        known.push((virtual_nodes, *keys, partitions, places));
    }
    Ok(())
}

/// R4: with many virtual nodes, each partition gets about the same number of keys.
pub fn consistent_hashing_spreads_keys_evenly(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [4, 5].map(|partitions| vec![ring_partitions(partitions, 500, Keys::Names, 2000)]);
    let mut more = vec![
        ring_partitions(4, 500, Keys::LongUrls, 300),
        ring_partitions(2, 256, Keys::Spaced(1), 300),
        ring_partitions(2, 256, Keys::Spaced(1024), 300),
        ring_partitions(600, 2, Keys::Names, 200),
    ];
    more.extend(PATTERNS.map(|keys| ring_partitions(4, 64, keys, 60)));
    property.every([scripts.as_slice(), &[more]].concat(), |case| {
        for (at, step, seen) in case.steps() {
            let Step::ring_partitions {
                partitions,
                virtual_nodes,
                count,
                ..
            } = step
            else {
                continue;
            };
            let Response::ring_partitions(places) = seen else {
                continue;
            };
            let mut counts = BTreeMap::new();
            for place in places {
                *counts.entry(*place).or_default() += 1;
            }
            // Arc lengths deviate no more than independent draws do (Marchal and Arbel, 2017), and
            // the variances due to points and keys add up.
            let (points, keys) = (f64::from(*partitions) * f64::from(*virtual_nodes), f64::from(*count));
            let tolerance = share_tolerance(points * keys / (points + keys));
            is_even(&counts, *partitions, *count, tolerance)
                .map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
        }
        Ok(())
    })
}
