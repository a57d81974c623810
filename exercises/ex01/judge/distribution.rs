//! Checks of key distribution and of `distribution_stats`.

use std::collections::{BTreeMap, BTreeSet};

use ex01_protocol::{Response, Script, Slot, Step, node, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::{
    FEW_CASES, ONE_COPY, RING, TWO_COPIES,
    model::{Ring, Rings},
    nodes,
    progress::{MANY_POINTS, forall_with_progress, require_result},
    ring, sample_keys, scenarios,
};

/// The expected and the actual outcome.
type Mismatch = (String, String);

/// Rings with one heavy node, three different weights, and four equal weights.
const LOADED: [&[u16]; 3] = [&[0, 2], &[0, 1, 2], &[0, 3, 6, 9]];

/// R8: a node's share of the keys is close to its share of the total weight.
pub fn loads_are_proportional_to_weights(property: &mut PropertyRunner<Script>) -> Verdict {
    let loaded = |(r, nodes): (Slot, &&[u16])| [ring(r, 512, ONE_COPY, nodes), vec![count_owners(r, 8000)]].concat();
    let script: Vec<Step> = (RING..).zip(&LOADED).flat_map(loaded).collect();
    property.cases(1).forall(Just(script), |case: &Case<'_, Script>| {
        let mut rings = Rings::default();
        for (at, step, response) in case.steps() {
            if let (Step::count_owners { r, keys }, Response::count_owners(counts)) = (step, response) {
                let ring = rings.get(*r);
                shares_are_fair(&ring, *keys, counts)
                    .map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
            }
            rings.apply(step);
        }
        Ok(())
    })
}

fn shares_are_fair(ring: &Ring, keys: u16, counts: &BTreeMap<String, u64>) -> Result<(), Mismatch> {
    let weights: u32 = ring.members.iter().map(|n| node(*n).weight).sum();
    let tolerance = tolerance(ring.point_count(), keys);
    for member in ring.members.iter().map(|n| node(*n)) {
        let held = counts.get(&member.id).copied().unwrap_or_default();
        let share = held as f64 / f64::from(keys);
        let due = f64::from(member.weight) / f64::from(weights);
        if (share - due).abs() > tolerance {
            let expected = format!("a share of {due:.3} ± {tolerance:.3} for {}", member.id);
            return Err((expected, format!("{share:.3} ({held} of {keys} keys)")));
        }
    }
    Ok(())
}

/// Returns the allowed difference between a node's share of the keys and of the weight, for any
/// labelling of virtual nodes.
///
/// Digests of distinct labels act as independent uniform positions. With `M` points, the total arc
/// length of a node with `m` of them follows Beta(m, M - m), which is sub-Gaussian with variance
/// proxy `1 / (4 (M + 1))` (Marchal and Arbel 2017). It deviates by `t` from `m / M` with a
/// probability below `2 exp(-2 (M + 1) t^2)`. The fraction of `K` keys on these arcs deviates by
/// `u` from their length with a probability below `2 exp(-2 K u^2)` (Hoeffding). The check has nine
/// shares, hence 18 such events. Allowing each `2 exp(-24.4)`, or 5e-11, keeps false alarms below
/// 1e-9.
fn tolerance(points: usize, keys: u16) -> f64 {
    let stray = |draws: f64| (24.4 / (2.0 * draws)).sqrt();
    stray(points as f64 + 1.0) + stray(f64::from(keys))
}

/// Generates a ring followed by `questions`. The ring has replicas, which must not be counted.
fn with_queries(questions: fn(u16) -> [Step; 2]) -> impl Strategy<Value = Vec<Step>> {
    (4..=20_u16, 1..=3_u8, nodes(), 1..=120_u16).prop_map(move |(virtual_nodes, replication, nodes, keys)| {
        let mut script = ring(RING, virtual_nodes, replication, &nodes);
        script.extend(questions(keys));
        script
    })
}

/// Applies `predicate` to each statistic, with the key counts that `lookup` gives on that ring.
fn check_against_lookups(
    case: &Case<'_, Script>,
    predicate: impl Fn(&Ring, u16, &BTreeMap<String, u64>, &Response) -> Result<(), Mismatch>,
) -> Result<(), Violation> {
    let mut rings = Rings::default();
    let mut held = BTreeMap::<(Ring, u16), &BTreeMap<String, u64>>::new();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::count_owners { r, keys }, Response::count_owners(counts)) => {
                held.insert((rings.get(*r), *keys), counts);
            }
            (
                Step::keys_per_node { r, keys }
                | Step::standard_deviation { r, keys }
                | Step::coefficient_of_variation { r, keys },
                response,
            ) => {
                let ring = rings.get(*r);
                if let Some(counts) = held.get(&(ring.clone(), *keys)) {
                    predicate(&ring, *keys, counts, response)
                        .map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
                }
            }
            _ => {}
        }
        rings.apply(step);
    }
    Ok(())
}

/// R9: `keys_per_node` counts each given key for the primary that `lookup` returns.
pub fn statistics_count_every_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = with_queries(|keys| [count_owners(RING, keys), keys_per_node(RING, keys)]);
    property
        .cases(FEW_CASES)
        .forall(script, counts_match)
        .and_then(|| property.every(fixed_scripts(keys_per_node), counts_match))
        .and_then(|| sample_keys::check(property, |keys| vec![count_sample(RING, keys)]))
}

fn counts_match(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_against_lookups(case, |ring, keys, held, response| match response {
        Response::keys_per_node(counts) if counts != held => {
            Err((format!("{held:?}, as `lookup` finds"), format!("{counts:?}")))
        }
        Response::keys_per_node(counts)
            if !ring.members.is_empty() && counts.values().sum::<u64>() != u64::from(keys) =>
        {
            Err((format!("counts that sum to {keys}"), format!("{counts:?}")))
        }
        _ => Ok(()),
    })
}

/// R9: `standard_deviation` is the population or sample standard deviation of the key counts.
pub fn standard_deviation_matches_the_key_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = with_queries(|keys| [count_owners(RING, keys), standard_deviation(RING, keys)]);
    forall_with_progress(property.cases(FEW_CASES), script, deviation_matches)
        .and_then(|| property.every(fixed_scripts(standard_deviation), deviation_matches))
}

fn deviation_matches(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_against_lookups(case, |ring, _, held, response| match response {
        Response::standard_deviation(deviation) => one_of(
            *deviation,
            allowed_statistics(ring, held).map(|(deviation, _)| deviation),
            held,
        ),
        _ => Ok(()),
    })
}

/// R9: `coefficient_of_variation` is the standard deviation of the key counts divided by their
/// mean.
pub fn coefficient_of_variation_matches_the_key_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = with_queries(|keys| [count_owners(RING, keys), coefficient_of_variation(RING, keys)]);
    forall_with_progress(property.cases(FEW_CASES), script, variation_matches)
        .and_then(|| property.every(fixed_scripts(coefficient_of_variation), variation_matches))
}

fn variation_matches(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_against_lookups(case, |ring, _, held, response| match response {
        Response::coefficient_of_variation(variation) => {
            let variations = allowed_statistics(ring, held).map(|(deviation, mean)| deviation / mean);
            one_of(*variation, variations, held)
        }
        _ => Ok(()),
    })
}

/// Returns each allowed pair of deviation and mean: population or sample, with or without idle
/// nodes. Returns none if there are no keys or fewer than two nodes.
fn allowed_statistics(ring: &Ring, held: &BTreeMap<String, u64>) -> impl Iterator<Item = (f64, f64)> {
    let sizes = BTreeSet::from([ring.members.len(), held.len()]);
    let counts: Vec<f64> = held.values().map(|&count| count as f64).collect();
    let comparable = ring.members.len() > 1 && !held.is_empty();
    sizes.into_iter().filter(move |_| comparable).flat_map(move |size| {
        let mean = counts.iter().sum::<f64>() / size as f64;
        let busy: f64 = counts.iter().map(|count| (count - mean).powi(2)).sum();
        let idle = (size - counts.len()) as f64 * mean.powi(2);
        // The sample deviation of one value is undefined, so 0 is expected.
        let divisors = BTreeSet::from([size, (size - 1).max(1)]);
        divisors
            .into_iter()
            .map(move |divisor| (((busy + idle) / divisor as f64).sqrt(), mean))
    })
}

/// Checks that `number` is one of `readings` up to rounding, unless there are none.
fn one_of(
    number: f64,
    allowed_statistics: impl Iterator<Item = f64>,
    held: &BTreeMap<String, u64>,
) -> Result<(), Mismatch> {
    let allowed_statistics: Vec<f64> = allowed_statistics.collect();
    let close = |reading: &f64| (number - reading).abs() <= 1e-6 * reading.max(1.0);
    if allowed_statistics.is_empty() || allowed_statistics.iter().any(close) {
        return Ok(());
    }
    Err((
        format!("one of {allowed_statistics:?}, for the counts {held:?}"),
        number.to_string(),
    ))
}

/// R9: the standard deviation and coefficient of variation are 0.0 without keys or with fewer than
/// two nodes.
pub fn deviation_is_zero_without_keys_or_a_second_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let degenerate = prop_oneof![
        (1..60_u16).prop_map(|keys| (Vec::new(), keys)),
        (nodes(), 1..60_u16).prop_map(|(nodes, keys)| (nodes[..1].to_vec(), keys)),
        nodes().prop_map(|nodes| (nodes, 0)),
    ];
    let script = (1..=8_u16, degenerate).prop_map(|(virtual_nodes, (nodes, keys))| {
        let mut script = ring(RING, virtual_nodes, ONE_COPY, &nodes);
        script.extend([standard_deviation(RING, keys), coefficient_of_variation(RING, keys)]);
        script
    });
    let verdict = property.cases(FEW_CASES).forall(script, |case: &Case<'_, Script>| {
        let mut rings = Rings::default();
        for (at, step, response) in case.steps() {
            if let (
                Step::standard_deviation { r, keys } | Step::coefficient_of_variation { r, keys },
                Response::standard_deviation(number) | Response::coefficient_of_variation(number),
            ) = (step, response)
            {
                let nothing = rings.get(*r).members.len() < 2 || *keys == 0;
                if nothing && !(-1e-9..=1e-9).contains(number) {
                    return Err(Violation::new(at, "0.0", number));
                }
            }
            rings.apply(step);
        }
        Ok(())
    });
    // An odd number of keys is never shared evenly.
    let questions = vec![standard_deviation(RING, 101), coefficient_of_variation(RING, 101)];
    let uneven = [ring(RING, MANY_POINTS, ONE_COPY, &[0, 3]), questions].concat();
    require_result(
        property,
        verdict,
        &uneven,
        "both statistics are 0.0, although two nodes cannot share 101 keys evenly",
    )
}

/// Returns scripts that compute `statistic` after membership changes, and on large inputs.
fn fixed_scripts(statistic: fn(Slot, u16) -> Step) -> Vec<Vec<Step>> {
    let queries = |keys| vec![count_owners(RING, keys), statistic(RING, keys)];
    let mut scripts = scenarios::small(TWO_COPIES, &[queries(1), queries(12)].concat());
    scripts.push([ring(RING, 8, ONE_COPY, &[0, 2]), queries(1100)].concat());
    scripts.push([ring(RING, 1, ONE_COPY, &Vec::from_iter(0..70)), queries(200)].concat());
    scripts
}
