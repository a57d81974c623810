//! Checks of `NetworkSimulator`.

use crate::judge::{CERTAIN, MANY_NODES, SEED, SEEDS, check_each, check_rate, compare, node, same_view};
use ex10_protocol::{Delay, Fault, Kind, Lifetime, Node, Response, Script, Sent, Step, steps::*};
use judge::generators::RELATED_IDS;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::Protocol;

/// Enough draws to detect a rate that is off by 0.1.
const DRAWS: u16 = 2000;
/// A latency of over a minute, which is no whole number of milliseconds.
const LONG_DELAY_MICROS: u32 = 90_000_001;

fn kind() -> impl Strategy<Value = Kind> {
    select(vec![Kind::Bidirectional, Kind::AsymmetricAtoB, Kind::AsymmetricBtoA])
}

/// Generates a partition, latency or loss fault.
pub fn network_fault() -> impl Strategy<Value = Fault> {
    let nodes = Just((0..5_u8).collect::<Vec<_>>())
        .prop_shuffle()
        .prop_flat_map(|nodes| (2..5_usize).prop_map(move |count| nodes[..count].to_vec()));
    prop_oneof![
        2 => (kind(), nodes).prop_map(|(kind, nodes)| Fault::NetworkPartition(kind, nodes)),
        1 => (1..50_000_u32, node()).prop_map(|(time, node)| Fault::NetworkLatency(time, vec![node])),
        1 => node().prop_map(|node| Fault::NetworkDrop(100, vec![node])),
    ]
}

/// Generates a partition between two groups of nodes.
pub fn any_partition(life: impl Strategy<Value = Lifetime>) -> impl Strategy<Value = Step> {
    // The groups are disjoint, and often leave some nodes out.
    let groups = vec(0..3_u8, 5).prop_map(|sides| {
        let group = |side| {
            (0..5)
                .filter(|node| sides[usize::from(*node)] == side)
                .collect::<Vec<Node>>()
        };
        (group(0), group(1))
    });
    (groups, kind(), life).prop_map(|((a, b), kind, life)| partition(a, b, kind, life))
}

/// R4: until healed, partitions block exactly the directions of their type between their groups.
pub fn partition_blocks_exactly_its_links(property: &mut PropertyRunner<Script>) -> Verdict {
    let life = select(vec![Lifetime::Forever, Lifetime::OneHour]);
    let steps = prop_oneof![
        3 => any_partition(life),
        3 => Just(blocked_links()),
        1 => Just(heal_all()),
        1 => Just(heal_expired()),
    ];
    property
        .cases(64)
        .forall(vec(steps, 1..10), matches_reference)
        .and_then(|| {
            let kinds = [Kind::Bidirectional, Kind::AsymmetricAtoB, Kind::AsymmetricBtoA];
            let mut scripts = Vec::new();
            for first in kinds {
                for second in kinds {
                    for (a, b) in [(0, 1), (1, 0)] {
                        scripts.push(vec![
                            partition(vec![0], vec![1], first, Lifetime::Forever),
                            partition(vec![a], vec![b], second, Lifetime::Forever),
                            blocked_links(),
                        ]);
                    }
                }
            }
            scripts.push(
                (1..MANY_NODES)
                    .map(|node| separate(0, node, Lifetime::Forever))
                    .chain([
                        separate(1, 2, Lifetime::Forever),
                        blocked_links(),
                        heal_all(),
                        blocked_links(),
                    ])
                    .collect(),
            );
            property.every(scripts, matches_reference)
        })
}

/// R4: a partition blocks until its duration elapses, and `heal_expired` removes no active one.
pub fn partition_blocks_until_it_expires(property: &mut PropertyRunner<Script>) -> Verdict {
    let life = select(vec![Lifetime::Forever, Lifetime::OneHour, Lifetime::Expired]);
    let steps = prop_oneof![3 => any_partition(life), 3 => Just(blocked_links()), 1 => Just(heal_expired())];
    property
        .cases(64)
        .forall(vec(steps, 1..10), matches_reference)
        .and_then(|| {
            compare(
                property,
                &[
                    vec![heals_early()],
                    vec![
                        separate(0, 1, Lifetime::Millis(0)),
                        separate(0, 2, Lifetime::Millis(3)),
                        separate(0, 3, Lifetime::Millis(1 << 32)),
                        pause(),
                        traffic(0, 2, 1),
                        blocked_links(),
                    ],
                    vec![
                        separate(0, 1, Lifetime::Expired),
                        separate(0, 1, Lifetime::OneHour),
                        separate(0, 1, Lifetime::Expired),
                        blocked_links(),
                        heal_expired(),
                        blocked_links(),
                    ],
                ],
            )
        })
}

/// R4, R6: `send` fails across a partition, and delivers other messages unchanged.
pub fn send_fails_across_a_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let life = select(vec![Lifetime::Forever, Lifetime::OneHour]);
    let steps = prop_oneof![
        2 => any_partition(life),
        1 => Just(heal_all()),
        4 => (0..5_u8, 1..5_u8).prop_map(|(from, off)| traffic(from, (from + off) % 5, 3)),
    ];
    property
        .cases(64)
        .forall(vec(steps, 1..12), same_arrivals)
        .and_then(|| {
            let mut scripts = Vec::from(RELATED_IDS.map(|(a, b)| {
                vec![
                    separate(a, 0, Lifetime::Forever),
                    traffic(a, 0, 1),
                    traffic(b, 0, 1),
                    traffic(0, b, 1),
                    traffic(a, a, 1),
                ]
            }));
            scripts.push(vec![
                partition(
                    (0..MANY_NODES).collect(),
                    vec![MANY_NODES],
                    Kind::Bidirectional,
                    Lifetime::Forever,
                ),
                traffic(MANY_NODES - 1, MANY_NODES, 1),
            ]);
            check_each(property, &scripts, same_arrivals)
        })
}

fn endpoint() -> impl Strategy<Value = Option<Node>> {
    option::of(0..3_u8)
}

/// R5: the latency is the base latency plus that of every matching rule.
pub fn latency_rules_add_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = (endpoint(), endpoint(), 0..100_000_u32, select(vec![0, 100_u8]));
    let steps = prop_oneof![
        1 => rule.prop_map(|(from, to, time, percent)| delay(from, to, Delay::Fixed(time), percent)),
        2 => (0..3_u8, 0..3_u8).prop_map(|(from, to)| latencies(from, to, 1)),
    ];
    let script = (0..5000_u32, vec(steps, 1..10)).prop_map(|(base, steps)| {
        let mut script = vec![network(1, 0, base, 0)];
        script.extend(steps);
        script
    });
    property.cases(64).forall(script, matches_reference).and_then(|| {
        let rule = |from, to| delay(from, to, Delay::Fixed(LONG_DELAY_MICROS), CERTAIN);
        let mut scripts = Vec::from(RELATED_IDS.map(|(a, b)| {
            vec![
                rule(Some(a), None),
                rule(None, Some(a)),
                latencies(b, 0, 1),
                latencies(0, b, 1),
                heal_all(),
                heal_expired(),
                latencies(a, 0, 2),
            ]
        }));
        scripts.extend([2, 65].map(|count| [vec![rule(None, None); count], vec![latencies(0, 1, 1)]].concat()));
        compare(property, &scripts)
    })
}

/// R5: without rules, the latency varies within `jitter` of the base latency.
pub fn jitter_stays_in_bounds(property: &mut PropertyRunner<Script>) -> Verdict {
    // The last two have more jitter than base latency.
    let settings = [(1000, 100), (5000, 900), (3_000_000, 1_500_000), (100, 5000), (0, 500)];
    let scripts = settings.map(|(base, jitter)| vec![network(SEED, 0, base, jitter), latencies(0, 1, 500)]);
    property.every(scripts, |case: &Case<'_, Script>| {
        let (mut low, mut high, mut varies) = (0, 0, false);
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::network { latency, jitter, .. }, _) => {
                    // The driver truncates to microseconds.
                    (low, high, varies) = (
                        u64::from(latency.saturating_sub(*jitter)).saturating_sub(1),
                        u64::from(*latency) + u64::from(*jitter),
                        *jitter >= 100,
                    );
                }
                (Step::latencies { times, .. }, Response::latencies(all)) => {
                    if let Some(outlier) = all.iter().find(|one| !(low..=high).contains(one)) {
                        return Err(Violation::new(
                            at,
                            format!("latencies from {low} to {high} µs"),
                            format!("{outlier} µs"),
                        ));
                    }
                    if varies && *times >= 100 && all.iter().all(|one| *one == all[0]) {
                        return Err(Violation::new(at, "varying latencies", format!("always {} µs", all[0])));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// Returns points `(latency, cumulative probability)` of a distribution.
fn quantiles(delay: Delay) -> Vec<(f64, f64)> {
    match delay {
        Delay::Fixed(time) | Delay::Normal(time, 0) => vec![(f64::from(time) - 1.0, 0.0), (f64::from(time) + 2.0, 1.0)],
        Delay::Uniform(min, max) if min == max => quantiles(Delay::Fixed(min)),
        // Truncation may clamp or redraw, so only wrapping around is certainly wrong.
        Delay::Normal(mean, deviation) if mean < 4 * deviation => vec![(f64::from(mean + 10 * deviation), 1.0)],
        Delay::Uniform(min, max) => [0.25, 0.5, 0.75]
            .map(|share| (f64::from(min) + share * f64::from(max - min), share))
            .to_vec(),
        Delay::Normal(mean, deviation) => [(-1.0, 0.158_655), (0.0, 0.5), (1.0, 0.841_345), (2.0, 0.977_250)]
            .map(|(off, share)| (f64::from(mean) + off * f64::from(deviation), share))
            .to_vec(),
        Delay::Exponential(mean) => [0.25, 1.0, 2.0]
            .map(|times: f64| (times * f64::from(mean), 1.0 - (-times).exp()))
            .to_vec(),
    }
}

/// R5: each rule adds a latency from its distribution, with its own probability.
pub fn latencies_follow_their_distribution(property: &mut PropertyRunner<Script>) -> Verdict {
    let rules = [
        (Delay::Uniform(20_000, 90_000), 40),
        (Delay::Uniform(100, 900), 100),
        (Delay::Uniform(500, 500), 100),
        (Delay::Uniform(1_000_000, 9_000_000), 100),
        (Delay::Normal(90_000, 10_000), 100),
        (Delay::Normal(2500, 400), 100),
        (Delay::Normal(1000, 5000), 100),
        (Delay::Normal(500, 0), 100),
        (Delay::Exponential(800), 100),
        (Delay::Exponential(2_500_000), 100),
    ];
    let scripts = rules.map(|(rule, percent)| {
        vec![
            network(SEED, 0, 0, 0),
            delay(None, None, rule, percent),
            latencies(0, 1, DRAWS),
        ]
    });
    check_each(property, &scripts, |case: &Case<'_, Script>| {
        let mut rules = Vec::new();
        let mut plain = false;
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::network { latency, jitter, .. }, _) => {
                    rules.clear();
                    plain = *latency == 0 && *jitter == 0;
                }
                (Step::delay { delay, percent, .. }, _) => rules.push((*delay, *percent)),
                (Step::latencies { .. }, Response::latencies(all)) => {
                    let [(delay, percent)] = rules[..] else { continue };
                    if !plain || all.is_empty() {
                        continue;
                    }
                    let applied = f64::from(percent) / 100.0;
                    for (bound, share) in quantiles(delay) {
                        // The latency is zero when the rule does not apply.
                        let expected = applied * share + (1.0 - applied);
                        // Rounding to microseconds is negligible for these distributions.
                        let count = all.iter().filter(|one| (**one as f64) < bound).count();
                        check_rate(
                            at,
                            &format!("latencies are below {bound} µs"),
                            count,
                            all.len(),
                            expected,
                        )?;
                    }
                    if let Delay::Uniform(min, max) = delay {
                        let low = |one: u64| one + 1 < u64::from(min) && (percent == 100 || one > 0);
                        if let Some(outlier) = all.iter().find(|one| **one > u64::from(max) || low(**one)) {
                            return Err(Violation::new(
                                at,
                                format!("latencies from {min} to {max} µs"),
                                format!("{outlier} µs"),
                            ));
                        }
                    }
                }
                _ => {}
            }
        }
        Ok(())
    })
    .and_then(|| {
        let rule = |micros| delay(None, None, Delay::Fixed(micros), 50);
        property.every(
            shrink::never([[rule(1000), rule(2000), latencies(0, 1, DRAWS)]]),
            |case| {
                case.steps().try_for_each(|(at, _, response)| {
                    let Response::latencies(all) = response else {
                        return Ok(());
                    };
                    let both = all.iter().filter(|micros| **micros > 2500).count();
                    check_rate(at, "latencies include both rules", both, all.len(), 0.25)
                })
            },
        )
    })
}

/// R6: the base loss, and then each rule's loss and corruption, are independent draws.
pub fn losses_follow_their_rates(property: &mut PropertyRunner<Script>) -> Verdict {
    let cases: [(u8, &[(u8, u8)]); 10] = [
        (0, &[(0, 0)]),
        (1, &[]),
        (30, &[]),
        (100, &[(0, 100)]),
        (0, &[(100, 100)]),
        (0, &[(50, 50)]),
        (50, &[(50, 0)]),
        (50, &[(0, 60)]),
        (0, &[(50, 0), (50, 0)]),
        (0, &[(0, 50), (0, 50)]),
    ];
    cases.into_iter().fold(Verdict::Passed, |verdict, (base, rules)| {
        let mut script = vec![network(SEED, base, 0, 0)];
        script.extend(
            rules
                .iter()
                .map(|(dropped, corrupted)| lose(None, None, *dropped, *corrupted)),
        );
        // No case corrupts in one rule and drops in another, so the order of rules is irrelevant.
        let spared = |percent: u8| 1.0 - f64::from(percent) / 100.0;
        let kept = spared(base) * rules.iter().map(|rule| spared(rule.0)).product::<f64>();
        let intact: f64 = rules.iter().map(|rule| spared(rule.1)).product();
        verdict.and_then(|| check_losses(property, script, kept, intact))
    })
}

/// Sends from node 0 after `script`. A message must escape loss with probability `kept`, and then
/// corruption with probability `intact`.
pub fn check_losses(property: &mut PropertyRunner<Script>, mut script: Vec<Step>, kept: f64, intact: f64) -> Verdict {
    script.push(traffic(0, 1, 3000));
    let rates = [
        (Sent::Arrived, kept * intact),
        (Sent::Dropped, 1.0 - kept),
        (Sent::Corrupted, kept * (1.0 - intact)),
        (Sent::Changed, 0.0),
        (Sent::Partitioned, 0.0),
        (Sent::Other, 0.0),
    ];
    property.every(shrink::never([&script]), |case| {
        for (at, _, response) in case.steps() {
            let Response::traffic(all) = response else { continue };
            for (outcome, rate) in rates {
                let count = all.iter().filter(|sent| **sent == outcome).count();
                check_rate(at, &format!("results are {outcome:?}"), count, all.len(), rate)?;
            }
        }
        Ok(())
    })
}

/// R6: a loss rule applies exactly to the matching messages that no partition blocks.
pub fn loss_rule_applies_only_to_matching_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let certain = select(vec![(100, 0), (0, 100), (0, 0_u8)]);
    let steps = prop_oneof![
        1 => (endpoint(), endpoint(), certain)
            .prop_map(|(from, to, (dropped, corrupted))| lose(from, to, dropped, corrupted)),
        3 => (0..3_u8, 0..3_u8).prop_map(|(from, to)| traffic(from, to, 2)),
    ];
    // A message that two rules lose in different ways may give either error.
    property
        .cases(64)
        .forall(vec(steps, 1..10), same_arrivals)
        .and_then(|| {
            let mut scripts = Vec::from(RELATED_IDS.map(|(a, b)| {
                vec![
                    lose(Some(a), None, CERTAIN, 0),
                    lose(None, Some(a), 0, CERTAIN),
                    traffic(b, 0, 1),
                    traffic(0, b, 1),
                    heal_all(),
                    heal_expired(),
                    traffic(a, 0, 1),
                    traffic(0, a, 1),
                ]
            }));
            scripts.push(vec![
                network(SEED, CERTAIN, 0, 0),
                lose(None, None, CERTAIN, 0),
                separate(0, 1, Lifetime::Forever),
                traffic(0, 1, 1),
                traffic(1, 0, 1),
            ]);
            compare(property, &scripts)
        })
}

/// R7: two networks with the same seed and calls give the same losses and latencies.
pub fn same_seed_gives_same_losses_and_latencies(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = SEEDS.map(|seed| [draws(seed), draws(seed)].concat());
    let verdict = check_each(property, &scripts, |case| {
        let half = case.steps().count() / 2;
        for ((earlier, _, first), (at, _, second)) in case.steps().zip(case.steps().skip(half)) {
            if first != second {
                return Err(Violation::new(
                    at,
                    format!("the same results as step {}", earlier + 1),
                    "different results",
                ));
            }
        }
        Ok(())
    });
    let progress = Progress::new(
        &draws(1),
        "no message is ever lost",
        |response| matches!(response, Response::traffic(all) if all.iter().any(|sent| *sent != Sent::Arrived)),
    );
    property.require_progress(verdict, progress)
}

/// R7: networks with different seeds give different sequences of losses.
pub fn different_seeds_give_different_results(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = SEEDS.map(|seed| [network(seed, 50, 0, 0), traffic(0, 1, 64)]).concat();
    property.every(shrink::never([&script]), |case| {
        for (at, _, response) in case.steps().skip(1).step_by(2) {
            if let Some((earlier, ..)) = case.steps().take(at).find(|(_, _, other)| *other == response) {
                return Err(Violation::new(
                    at,
                    format!("other losses than with seed {}", SEEDS[earlier / 2]),
                    "the same losses",
                ));
            }
        }
        Ok(())
    })
}

/// Creates a network and uses each of its sources of randomness.
fn draws(seed: u64) -> Vec<Step> {
    let loss_percent = 30;
    let base_micros = 5000;
    let jitter_micros = 4000;
    let mut script = vec![
        network(seed, loss_percent, base_micros, jitter_micros),
        lose(None, None, 20, 20),
        lose(Some(0), None, 10, 30),
    ];
    script.extend(
        [
            Delay::Uniform(0, 100_000),
            Delay::Normal(9000, 1000),
            Delay::Exponential(5000),
        ]
        .map(|rule| delay(None, None, rule, 50)),
    );
    script.extend([traffic(0, 1, 100), latencies(0, 1, 40)]);
    script
}

/// Blocks both directions between two nodes.
pub fn separate(a: Node, b: Node, life: Lifetime) -> Step {
    partition(vec![a], vec![b], Kind::Bidirectional, life)
}

/// Compares with the reference, ignoring the error of a message that does not arrive.
fn same_arrivals(case: &Case<'_, Script>) -> Result<(), Violation> {
    same_view(case, |response| match response {
        Response::traffic(all) => format!(
            "{} of {} messages arrive",
            all.iter().filter(|sent| **sent == Sent::Arrived).count(),
            all.len()
        ),
        _ => Script::show(response),
    })
}
