//! Checks of `distribution_stats`, against the primaries that `lookup` returns.

use std::collections::{BTreeMap, BTreeSet};

use ex01_protocol::{Keys, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::generators::rings_of;
use crate::judge::model::{Query, queries};
use crate::judge::progress::require_spread;
use crate::judge::{ABSENT_NODE, FEW_CASES, NODES, ONE_COPY, RING};

/// The number of keys per node ID, without the nodes that have no keys.
type Counts = BTreeMap<String, u64>;

/// Makes the step that reads one statistic, from the slot and the sample.
type Statistic = fn(Slot, Keys) -> Step;

/// R9: `keys_per_node` counts each given key for the primary that `lookup` returns.
pub fn statistics_count_every_key(property: &mut PropertyRunner<Script>) -> Verdict {
    check_statistic(property, keys_per_node)
}

/// R9: `standard_deviation` is the population or sample standard deviation of the key counts.
pub fn standard_deviation_matches_the_key_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_statistic(property, standard_deviation);
    require_spread(property, verdict)
}

/// R9: `coefficient_of_variation` is the standard deviation of the key counts divided by their
/// mean.
pub fn coefficient_of_variation_matches_the_key_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_statistic(property, coefficient_of_variation);
    require_spread(property, verdict)
}

/// Helper: compares `statistic` with lookups, before and after a node joins. The rings have no
/// replicas, because the course text does not say whether replicas count.
fn check_statistic(property: &mut PropertyRunner<Script>, statistic: Statistic) -> Verdict {
    let rings = rings_of(4..=20_u16, Just(ONE_COPY), NODES.collect());
    let scripts = (rings, (1..=120_u16).prop_map(Keys::First)).prop_map(move |(ring, keys)| {
        let comparison = [count_owners(RING, keys), statistic(RING, keys)];

        let mut script = ring.then(comparison.clone());
        script.push(add_node(RING, ABSENT_NODE));
        script.extend(comparison);
        script
    });
    property.cases(FEW_CASES).forall(scripts, statistics_match_lookups)
}

/// Compares each statistic with the counts that `lookup` gave earlier for the same ring and keys. The
/// counts are those of the primaries, or those of all holders if the script has read them.
pub fn statistics_match_lookups(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut primary_counts = BTreeMap::new();
    let mut holder_counts = BTreeMap::new();

    for query in queries(case) {
        match (query.step, query.response) {
            (Step::count_owners { keys, .. }, Response::count_owners(counts)) => {
                primary_counts.insert((query.ring, *keys), counts);
            }
            (Step::count_holders { keys, .. }, Response::count_holders(counts)) => {
                holder_counts.insert((query.ring, *keys), counts);
            }
            (
                Step::keys_per_node { keys, .. }
                | Step::standard_deviation { keys, .. }
                | Step::coefficient_of_variation { keys, .. },
                _,
            ) => {
                let sample = (query.ring.clone(), *keys);
                let key_count = keys.list().len();
                let Some(of_primaries) = primary_counts.get(&sample) else {
                    continue;
                };

                let may_count_replicas = match holder_counts.get(&sample) {
                    Some(counts) => compare_with_counts(&query, key_count * query.ring.holder_count(), counts).is_ok(),
                    // Shrinking has removed the step that tells.
                    None => query.ring.holder_count() > 1,
                };
                if !may_count_replicas {
                    compare_with_counts(&query, key_count, of_primaries)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// Compares the statistic that `query` read with the `counts` of lookups, which must sum to `keys`.
fn compare_with_counts(query: &Query<'_>, keys: usize, counts: &Counts) -> Result<(), Violation> {
    // The statement leaves the statistics of an empty ring open.
    if query.ring.members.is_empty() {
        return Ok(());
    }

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

            let counts_every_key = actual.values().sum::<u64>() == keys as u64;
            ensure!(
                counts_every_key,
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
/// without the members that have no keys.
fn allowed_spreads(member_count: usize, counts: &Counts) -> Vec<Spread> {
    let mut spreads = Vec::new();
    for size in BTreeSet::from([member_count.max(counts.len()), counts.len()]) {
        let mut values: Vec<f64> = counts.values().map(|&count| count as f64).collect();
        values.resize(size, 0.0);

        let mean = values.iter().sum::<f64>() / size as f64;
        let squares: f64 = values.iter().map(|value| (value - mean).powi(2)).sum();

        // The sample deviation of one count is not a number.
        let sample_divisor = size.saturating_sub(1);
        for divisor in BTreeSet::from([size, sample_divisor]) {
            let deviation = (squares / divisor as f64).sqrt();
            spreads.push(Spread { mean, deviation });
        }
    }
    spreads
}

/// Fails at step `at` unless `actual` is an `allowed` number, up to rounding. The message shows
/// the `counts`.
fn require_one_of(at: usize, actual: f64, allowed: &[f64], counts: &Counts) -> Result<(), Violation> {
    const RELATIVE_ERROR: f64 = 1e-6;

    let is_close = |number: &f64| {
        let are_both_undefined = actual.is_nan() && number.is_nan();
        are_both_undefined || (actual - number).abs() <= RELATIVE_ERROR * number.max(1.0)
    };
    ensure!(
        allowed.iter().any(is_close),
        Violation::new(at, format!("one of {allowed:?}, for the counts {counts:?}"), actual)
    );
    Ok(())
}
