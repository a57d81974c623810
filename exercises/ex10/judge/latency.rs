//! Checks of latencies. All times are in microseconds.

use std::ops::RangeInclusive;

use ex10_protocol::{Delay, Response, Script, Step, steps::*};
use judge::generators::RELATED_IDS;
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::calls::{delay_all, latency_of, lossy_network};
use crate::judge::comparison::compare;
use crate::judge::generators::{RULE_NODES, endpoint};
use crate::judge::statistics::{Tally, probability};
use crate::judge::{CERTAIN, HALF, MANY, SEED};

/// Enough draws to detect a rate that is off by 0.1.
const DRAWS: u16 = 2000;
/// A latency of over a minute, which is no whole number of milliseconds.
const LONG_DELAY_MICROS: u32 = 90_000_001;

/// Creates a network that loses nothing.
fn slow_network(base: u32, jitter: u32) -> Step {
    new_network(SEED, 0, base, jitter)
}

/// R5: the latency is the base latency plus that of every matching rule.
pub fn latency_rules_add_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = (endpoint(), endpoint(), 0..100_000_u32, select(&[0, CERTAIN]))
        .prop_map(|(from, to, micros, percent)| add_latency(from, to, Delay::Fixed(micros), percent));
    let draw = (0..RULE_NODES, 0..RULE_NODES).prop_map(|(from, to)| latency_of(from, to));
    let steps = vec(prop_oneof![1 => rule, 2 => draw], 1..10);
    let generated = (0..5000_u32, steps).prop_map(|(base, steps)| [vec![slow_network(base, 0)], steps].concat());

    let mut fixed = Vec::new();
    for (node, similar) in RELATED_IDS {
        let similar_name_matches_or_healing_removes_rules = vec![
            delay_all(Some(node), None, LONG_DELAY_MICROS),
            delay_all(None, Some(node), LONG_DELAY_MICROS),
            latency_of(similar, 0),
            latency_of(0, similar),
            heal_all(),
            heal_expired(),
            latencies(node, 0, 2),
        ];
        fixed.push(similar_name_matches_or_healing_removes_rules);
    }
    for count in [2, MANY] {
        let mut equal_rules_are_merged = vec![delay_all(None, None, LONG_DELAY_MICROS); count.into()];
        equal_rules_are_merged.push(latency_of(0, 1));
        fixed.push(equal_rules_are_merged);
    }

    let verdict = property.cases(64).forall(generated, matches_reference);
    verdict.and_then(|| compare(property, &fixed))
}

/// Runs `setup`, draws latencies of one link, and passes the index of that step and the latencies
/// to `check`.
fn check_draws(
    property: &mut PropertyRunner<Script>,
    setup: &[Step],
    draws: u16,
    check: impl Fn(usize, &[u64]) -> Result<(), Violation>,
) -> Verdict {
    let script = [setup, &[latencies(0, 1, draws)]].concat();
    property.every(shrink::never([script]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::latencies(latencies) = response {
                check(at, latencies)?;
            }
        }
        Ok(())
    })
}

/// Requires that all `latencies` lie within `bounds`. A latency may be one less than the lower
/// bound, because the driver truncates to microseconds.
fn check_bounds(at: usize, latencies: &[u64], bounds: RangeInclusive<u32>) -> Result<(), Violation> {
    let min = u64::from(*bounds.start());
    let max = u64::from(*bounds.end());

    for &latency in latencies {
        let is_within = min.saturating_sub(1) <= latency && latency <= max;
        ensure!(
            is_within,
            Violation::new(at, format!("latencies from {min} to {max} µs"), format!("{latency} µs"))
        );
    }
    Ok(())
}

/// R5: without rules, the latency varies within `jitter` of the base latency.
pub fn jitter_stays_in_bounds(property: &mut PropertyRunner<Script>) -> Verdict {
    const JITTER_DRAWS: u16 = 500;

    let below_the_base = [(1000, 100), (5000, 900), (3_000_000, 1_500_000)];
    let above_the_base = [(100, 5000), (0, 500)];

    let mut verdict = Verdict::Passed;
    for (base, jitter) in below_the_base.into_iter().chain(above_the_base) {
        let setup = [slow_network(base, jitter)];
        let check = |at, latencies: &[u64]| check_jitter(at, latencies, base, jitter);
        verdict = verdict.and_then(|| check_draws(property, &setup, JITTER_DRAWS, check));
    }
    verdict
}

/// Requires that `latencies` differ from `base` by at most `jitter`, and are not all equal.
fn check_jitter(at: usize, latencies: &[u64], base: u32, jitter: u32) -> Result<(), Violation> {
    check_bounds(at, latencies, base.saturating_sub(jitter)..=base + jitter)?;

    let first = latencies[0];
    let varies = latencies.iter().any(|latency| *latency != first);
    ensure!(
        varies,
        Violation::new(at, "varying latencies", format!("always {first} µs"))
    );
    Ok(())
}

/// R5: each rule adds a latency from its distribution, with its own probability.
pub fn latencies_follow_their_distribution(property: &mut PropertyRunner<Script>) -> Verdict {
    let rules = [
        (Delay::Uniform(20_000, 90_000), 40),
        (Delay::Uniform(100, 900), CERTAIN),
        (Delay::Uniform(500, 500), CERTAIN),
        (Delay::Uniform(1_000_000, 9_000_000), CERTAIN),
        (Delay::Normal(90_000, 10_000), CERTAIN),
        (Delay::Normal(2500, 400), CERTAIN),
        (Delay::Normal(1000, 5000), CERTAIN),
        (Delay::Normal(500, 0), CERTAIN),
        (Delay::Exponential(800), CERTAIN),
        (Delay::Exponential(2_500_000), CERTAIN),
    ];

    let mut verdict = Verdict::Passed;
    for (delay, percent) in rules {
        let setup = [lossy_network(SEED, 0), add_latency(None, None, delay, percent)];
        let check = |at, latencies: &[u64]| check_distribution(at, latencies, delay, percent);
        verdict = verdict.and_then(|| check_draws(property, &setup, DRAWS, check));
    }

    let rules_share_one_draw = [1000, 2000].map(|micros| add_latency(None, None, Delay::Fixed(micros), HALF));
    verdict.and_then(|| check_draws(property, &rules_share_one_draw, DRAWS, check_independence))
}

/// Requires that a quarter of the `latencies` include both a rule of 1000 µs and a rule of 2000 µs.
fn check_independence(at: usize, latencies: &[u64]) -> Result<(), Violation> {
    const ABOVE_EITHER_RULE: u64 = 2500;

    let with_both_rules = Tally::of(latencies, |latency| *latency > ABOVE_EITHER_RULE);
    with_both_rules.check(at, "latencies include both rules", 0.25)
}

/// Requires that `latencies` fit a rule that adds `delay` in `percent` cases, and otherwise zero.
fn check_distribution(at: usize, latencies: &[u64], delay: Delay, percent: u8) -> Result<(), Violation> {
    let applies = probability(percent);

    for Quantile { bound, share_below } in quantiles(delay) {
        let expected_share = applies * share_below + (1.0 - applies);
        // Rounding to microseconds is negligible for these distributions.
        let below = Tally::of(latencies, |latency| (*latency as f64) < bound);
        below.check(at, &format!("latencies are below {bound} µs"), expected_share)?;
    }

    if let Delay::Uniform(min, max) = delay {
        let mut delayed = latencies.to_vec();
        if percent < CERTAIN {
            delayed.retain(|latency| *latency > 0);
        }
        check_bounds(at, &delayed, min..=max)?;
    }
    Ok(())
}

/// A point of a cumulative distribution function.
struct Quantile {
    bound: f64,
    /// The probability that a latency is below `bound`.
    share_below: f64,
}

/// Returns some points of the cumulative distribution function of `delay`.
fn quantiles(delay: Delay) -> Vec<Quantile> {
    let point = |bound, share_below| Quantile { bound, share_below };
    match delay {
        Delay::Fixed(micros) | Delay::Normal(micros, 0) => {
            // The margins allow for rounding by one microsecond.
            let micros = f64::from(micros);
            vec![point(micros - 1.0, 0.0), point(micros + 2.0, 1.0)]
        }
        Delay::Uniform(min, max) if min == max => quantiles(Delay::Fixed(min)),
        Delay::Uniform(min, max) => {
            let width = f64::from(max - min);
            Vec::from([0.25, 0.5, 0.75].map(|share| point(f64::from(min) + share * width, share)))
        }
        // Truncation at zero may clamp or redraw, so only wrapping around is certainly wrong.
        Delay::Normal(mean, deviation) if mean < 4 * deviation => vec![point(f64::from(mean + 10 * deviation), 1.0)],
        Delay::Normal(mean, deviation) => {
            let from_mean = |deviations: f64| f64::from(mean) + deviations * f64::from(deviation);
            vec![
                point(from_mean(-1.0), 0.158_655),
                point(from_mean(0.0), 0.5),
                point(from_mean(1.0), 0.841_345),
                point(from_mean(2.0), 0.977_250),
            ]
        }
        Delay::Exponential(mean) => {
            let at_multiple_of_mean = |factor: f64| point(factor * f64::from(mean), 1.0 - (-factor).exp());
            Vec::from([0.25, 1.0, 2.0].map(at_multiple_of_mean))
        }
    }
}
