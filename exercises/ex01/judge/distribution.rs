//! Checks of `distribution_stats`, against the primaries that `lookup` returns.

use std::collections::{BTreeMap, BTreeSet};

use ex01_protocol::{NodeNumber, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::generators::{rings_of, small_rings};
use crate::judge::model::{Query, queries};
use crate::judge::progress::{require_an_owner, require_result};
use crate::judge::sample_keys::check_samples;
use crate::judge::{
    EQUAL_NODES, FEW_CASES, MANY_POINTS, NODES, ONE_COPY, RING, ROUNDING_ERROR, TWO_COPIES, ring, scenarios,
};

/// The number of keys per node ID, without the nodes that have no keys.
type Counts = BTreeMap<String, u64>;

/// Makes the step that reads one statistic, from the slot and the number of keys.
type Statistic = fn(Slot, u16) -> Step;

/// R9: `keys_per_node` counts each given key for the primary that `lookup` returns.
pub fn statistics_count_every_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_statistic(property, keys_per_node);
    verdict.and_then(|| check_samples(property, |keys| vec![count_sample(RING, keys)]))
}

/// R9: `standard_deviation` is the population or sample standard deviation of the key counts.
pub fn standard_deviation_matches_the_key_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_statistic(property, standard_deviation);
    require_an_owner(property, verdict)
}

/// R9: `coefficient_of_variation` is the standard deviation of the key counts divided by their
/// mean.
pub fn coefficient_of_variation_matches_the_key_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_statistic(property, coefficient_of_variation);
    require_an_owner(property, verdict)
}

/// Helper: compares `statistic` with lookups on random rings, after membership changes, and on
/// large inputs. Some rings have replicas, which must not be counted.
fn check_statistic(property: &mut PropertyRunner<Script>, statistic: Statistic) -> Verdict {
    const FEW_KEYS: u16 = 12;
    const SOME_KEYS: u16 = 200;
    const PAST_1024_KEYS: u16 = 1100;
    const PAST_64_NODES: NodeNumber = 70;

    let compare = move |keys| vec![count_owners(RING, keys), statistic(RING, keys)];

    let rings = rings_of(4..=20_u16, 1..=3_u8, NODES.collect());
    let scripts = (rings, 1..=120_u16).prop_map(move |(ring, keys)| ring.then(compare(keys)));

    let sample_is_truncated = [ring(RING, 8, ONE_COPY, &[0, 2]), compare(PAST_1024_KEYS)].concat();
    let many_nodes = Vec::from_iter(0..PAST_64_NODES);
    let node_table_is_bounded = [ring(RING, 1, ONE_COPY, &many_nodes), compare(SOME_KEYS)].concat();

    let mut fixed = scenarios::small(TWO_COPIES, &[compare(1), compare(FEW_KEYS)].concat());
    fixed.extend([sample_is_truncated, node_table_is_bounded]);

    let verdict = property.cases(FEW_CASES).forall(scripts, statistics_match_lookups);
    verdict.and_then(|| property.every(fixed, statistics_match_lookups))
}

/// Compares each statistic with the counts that `lookup` gave earlier for the same ring and keys.
fn statistics_match_lookups(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut lookup_counts = BTreeMap::new();
    for query in queries(case) {
        match (query.step, query.response) {
            (Step::count_owners { keys, .. }, Response::count_owners(counts)) => {
                lookup_counts.insert((query.ring, *keys), counts);
            }
            (
                Step::keys_per_node { keys, .. }
                | Step::standard_deviation { keys, .. }
                | Step::coefficient_of_variation { keys, .. },
                _,
            ) => {
                if let Some(counts) = lookup_counts.get(&(query.ring.clone(), *keys)) {
                    compare_with_counts(&query, *keys, counts)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Compares the statistic that `query` read with the `counts` from looking up that many `keys`.
fn compare_with_counts(query: &Query<'_>, keys: u16, counts: &Counts) -> Result<(), Violation> {
    let spreads = allowed_spreads(query.ring.members.len(), counts);

    match query.response {
        Response::keys_per_node(actual) => {
            ensure!(
                actual == counts,
                Violation::new(
                    query.at,
                    format!("{counts:?}, as `lookup` finds"),
                    format!("{actual:?}")
                )
            );

            let counts_every_key = actual.values().sum::<u64>() == u64::from(keys);
            ensure!(
                counts_every_key || query.ring.members.is_empty(),
                Violation::new(query.at, format!("counts that sum to {keys}"), format!("{actual:?}"))
            );
            Ok(())
        }
        Response::standard_deviation(actual) => {
            let allowed: Vec<f64> = spreads.iter().map(|spread| spread.deviation).collect();
            require_one_of(query.at, *actual, &allowed, counts)
        }
        Response::coefficient_of_variation(actual) => {
            let allowed: Vec<f64> = spreads.iter().map(|spread| spread.deviation / spread.mean).collect();
            require_one_of(query.at, *actual, &allowed, counts)
        }
        _ => Ok(()),
    }
}

/// The mean and the standard deviation of key counts.
struct Spread {
    mean: f64,
    deviation: f64,
}

/// Returns the spread of `counts` under each allowed definition: population or sample, with or
/// without the members that have no keys. Returns none without keys or with fewer than two members.
fn allowed_spreads(member_count: usize, counts: &Counts) -> Vec<Spread> {
    if member_count < 2 || counts.is_empty() {
        return Vec::new();
    }

    let mut spreads = Vec::new();
    for size in BTreeSet::from([member_count.max(counts.len()), counts.len()]) {
        let mut values: Vec<f64> = counts.values().map(|&count| count as f64).collect();
        values.resize(size, 0.0);

        let mean = values.iter().sum::<f64>() / size as f64;
        let squares: f64 = values.iter().map(|value| (value - mean).powi(2)).sum();

        // The sample deviation of one value is undefined, so 0 is expected.
        let sample_divisor = (size - 1).max(1);
        for divisor in BTreeSet::from([size, sample_divisor]) {
            let deviation = (squares / divisor as f64).sqrt();
            spreads.push(Spread { mean, deviation });
        }
    }
    spreads
}

/// Fails at step `at` unless `actual` is an `allowed` number, up to rounding. An empty list allows
/// every number. The message shows the `counts`.
fn require_one_of(at: usize, actual: f64, allowed: &[f64], counts: &Counts) -> Result<(), Violation> {
    const RELATIVE_ERROR: f64 = 1e-6;

    let is_close = |number: &f64| (actual - number).abs() <= RELATIVE_ERROR * number.max(1.0);
    ensure!(
        allowed.is_empty() || allowed.iter().any(is_close),
        Violation::new(at, format!("one of {allowed:?}, for the counts {counts:?}"), actual)
    );
    Ok(())
}

/// R9: the standard deviation and coefficient of variation are 0.0 without keys or with fewer than
/// two nodes.
pub fn deviation_is_zero_without_keys_or_a_second_node(property: &mut PropertyRunner<Script>) -> Verdict {
    /// Two nodes never share this number of keys evenly.
    const ODD_KEYS: u16 = 101;

    let read_both = |keys| [standard_deviation(RING, keys), coefficient_of_variation(RING, keys)];

    let without_second_node =
        (small_rings(Just(ONE_COPY)), 0..=1_usize, 1..60_u16).prop_map(move |(mut ring, size, keys)| {
            ring.nodes.truncate(size);
            ring.then(read_both(keys))
        });
    let without_keys = small_rings(Just(ONE_COPY)).prop_map(move |ring| ring.then(read_both(0)));
    let scripts = prop_oneof![2 => without_second_node, 1 => without_keys];
    let verdict = property.cases(FEW_CASES).forall(scripts, nothing_to_compare_gives_zero);

    let mut uneven = ring(RING, MANY_POINTS, ONE_COPY, &EQUAL_NODES);
    uneven.extend(read_both(ODD_KEYS));
    let message = "both statistics are 0.0, although two nodes cannot share 101 keys evenly";
    require_result(property, verdict, &uneven, message)
}

/// Requires that both statistics are 0.0 without keys or with fewer than two members.
fn nothing_to_compare_gives_zero(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        let (Step::standard_deviation { keys, .. } | Step::coefficient_of_variation { keys, .. }) = *query.step else {
            continue;
        };
        let (Response::standard_deviation(actual) | Response::coefficient_of_variation(actual)) = *query.response
        else {
            continue;
        };

        let has_something_to_compare = query.ring.members.len() >= 2 && keys > 0;
        let is_zero = actual.abs() <= ROUNDING_ERROR;
        ensure!(
            has_something_to_compare || is_zero,
            Violation::new(query.at, "0.0", actual)
        );
    }
    Ok(())
}
