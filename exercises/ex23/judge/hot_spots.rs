//! Hot spot detection, and the scheme with a fixed number of partitions.

use ex23_protocol::{Response, Script, Step, node, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

use crate::judge::{WRAPS_U8, WRAPS_U16, burst_sample};

/// More partitions than a table of 1000 or 1024 holds.
const PAST_A_BATCH: u32 = 1_025;

/// Generates ratios in sixteenths, which `f64` represents exactly.
fn ratios() -> impl Strategy<Value = u32> {
    prop_oneof![(0..7_u32).prop_map(|halves| 8 * halves), 1..48_u32]
}

fn accesses() -> impl Strategy<Value = Vec<Step>> {
    vec(
        prop_oneof![3 => (0..5_u32, 1..30_u32).prop_map(|(partition, times)| access(partition, times)), 1 => Just(hot())],
        0..12,
    )
}

/// The property that a partition is hot exactly if its accesses exceed the ratio times the mean.
fn exceed_the_mean(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut detector = None;
    let mut counts = BTreeMap::<u32, u64>::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::detector { sixteenths: ratio }, _) => {
                detector = Some((u64::from(*ratio), 0));
                counts.clear();
            }
            (
                Step::detector_with_partitions {
                    sixteenths: ratio,
                    partitions: all,
                },
                _,
            ) => {
                detector = Some((u64::from(*ratio), u64::from(*all)));
                counts.clear();
            }
            (Step::access { partition, times }, _) if *times > 0 => {
                *counts.entry(*partition).or_default() += u64::from(*times);
            }
            (Step::hot {}, Response::hot(found)) => {
                // Without a detector nothing is counted.
                let Some((sixteenths, partitions)) = detector else {
                    continue;
                };
                let is_undeclared = |partition: &u32| u64::from(*partition) >= partitions;
                if partitions > 0 && counts.keys().any(is_undeclared) {
                    // Accesses beyond the declared partitions are unspecified.
                    continue;
                }
                let known = partitions.max(counts.len() as u64);
                let total: u64 = counts.values().sum();
                for (partition, count) in &counts {
                    // count > ratio * total / known, in whole numbers.
                    let (own, limit) = (16 * count * known, sixteenths * total);
                    // At the limit rounding may decide, unless the mean is a whole number.
                    let is_unspecified = own == limit && !total.is_multiple_of(known);
                    if found.contains(partition) != (own > limit) && !is_unspecified {
                        let [expected, actual] = if own > limit {
                            ["hot", "not listed"]
                        } else {
                            ["not hot", "listed"]
                        };
                        let (ratio, mean) = (sixteenths as f64 / 16.0, total as f64 / known as f64);
                        return Err(Violation::new(
                            at,
                            format!(
                                "partition {partition} is {expected}: {count} accesses, ratio {ratio}, mean {mean:.2}"
                            ),
                            format!("it is {actual} in {found:?}"),
                        ));
                    }
                }
                if found.iter().any(|hot| !counts.contains_key(hot)) || found.windows(2).any(|two| two[0] == two[1]) {
                    return Err(Violation::new(
                        at,
                        "only accessed partitions, each once",
                        format!("{found:?}"),
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R5: a partition is hot exactly if its accesses exceed the ratio times the mean.
pub fn hot_partitions_exceed_the_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = vec![
        vec![detector(8), hot(), access(3, 1), hot(), hot()],
        vec![
            detector(24),
            access(0, 3),
            access(1, 1),
            hot(),
            access(0, 1),
            hot(),
            access(1, 20),
            hot(),
        ],
        vec![detector(16), access(0, 2), access(256, 2), access(65_536, 3), hot()],
        vec![
            detector(17),
            access(0, 1_700),
            access(1, 1_500),
            hot(),
            access(0, 1),
            hot(),
        ],
        vec![detector(16), access(0, WRAPS_U16), access(1, 65_535), hot()],
        [detector(16)]
            .into_iter()
            .chain((0..PAST_A_BATCH).map(|partition| access(partition, 1 + partition % 2)))
            .chain([hot()])
            .collect(),
    ];
    let script = (ratios(), accesses())
        .prop_map(|(sixteenths, accesses)| [vec![detector(sixteenths)], accesses, vec![hot()]].concat());
    property
        .cases(96)
        .forall(script, exceed_the_mean)
        .and_then(|| property.every(fixed, exceed_the_mean))
}

/// R5, R13: with `with_partitions`, the mean includes partitions without accesses.
pub fn hot_spot_mean_includes_idle_partitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [2, WRAPS_U8, PAST_A_BATCH].map(|count| {
        vec![
            detector_with_partitions(16 * count - 8, count),
            hot(),
            access(count - 1, 1),
            hot(),
            access(0, 1),
            hot(),
        ]
    });
    let script = (ratios(), 5..12_u32, accesses()).prop_map(|(sixteenths, partitions, accesses)| {
        [
            vec![detector_with_partitions(sixteenths, partitions)],
            accesses,
            vec![hot()],
        ]
        .concat()
    });
    property
        .cases(64)
        .forall(script, exceed_the_mean)
        .and_then(|| property.every(fixed, exceed_the_mean))
}

/// R6: `get_node` returns the node last assigned to a partition below `num_partitions`, and
/// otherwise `None`.
pub fn get_node_returns_the_assigned_node_or_none(property: &mut PropertyRunner<Script>) -> Verdict {
    let sizes = [0, 1, WRAPS_U8, WRAPS_U16].map(|count| {
        let ids = [0, 256, 65_536, count, u32::MAX];
        [
            vec![fixed(count)],
            ids.map(|id| assign(id, 10)).into(),
            vec![assign(0, 1)],
            ids.map(assigned).into(),
        ]
        .concat()
    });
    let step = prop_oneof![
        2 => (0..8_u32, 0..3_u32).prop_map(|(partition, n)| assign(partition, n)),
        3 => (0..8_u32).prop_map(assigned),
    ];
    let script = (1..8_u32, vec(step, 2..16)).prop_map(|(partitions, steps)| [vec![fixed(partitions)], steps].concat());
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| property.every(sizes, matches_reference))
}

/// R6: a partition below `num_partitions` is on the node that it was last assigned to.
pub fn existing_partitions_keep_their_last_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = prop_oneof![1..8_u32, Just(WRAPS_U8), Just(WRAPS_U16)].prop_flat_map(|count| {
        let partition = move || prop_oneof![3 => 0..count.min(4), 1 => Just(count - 1)];
        let step = prop_oneof![
            (partition(), 0..3_u32).prop_map(|(partition, n)| assign(partition, n)),
            partition().prop_map(assigned)
        ];
        vec(step, 2..16).prop_map(move |steps| [vec![fixed(count)], steps].concat())
    });
    // An assignment to a partition that does not exist must not move one that does.
    let count = 2;
    let beyond = [count, count + 1, 256, 65_536, u32::MAX].map(|unknown| {
        vec![
            fixed(count),
            assign(0, 0),
            assign(1, 1),
            assign(unknown, 2),
            assigned(0),
            assigned(1),
        ]
    });
    let mut burst = vec![fixed(BURST.into())];
    burst.extend((0..BURST.into()).map(|partition| assign(partition, partition)));
    burst.extend(burst_sample().map(assigned));

    let unassigned = [fixed(count), assigned(0)];
    property
        .tolerating_panics(&[unassigned], |property| {
            property.cases(64).forall(script, follows_assignments)
        })
        .and_then(|| property.every_unless_panic(beyond, follows_assignments))
        .and_then(|| property.burst(&burst, follows_assignments))
}

/// The property that each existing partition is on the node that it was last assigned to.
fn follows_assignments(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut count, mut nodes) = (0, BTreeMap::new());
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::fixed { partitions }, _) => (count, nodes) = (*partitions, BTreeMap::new()),
            (Step::assign { partition, n }, _) => {
                nodes.insert(*partition, node(*n));
            }
            (Step::assigned { partition }, Response::assigned(found))
                if *partition < count && found.as_ref() != nodes.get(partition) =>
            {
                return Err(Violation::wrong_value(at, nodes.get(partition), found));
            }
            _ => {}
        }
    }
    Ok(())
}
