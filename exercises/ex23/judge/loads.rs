//! Hot spots, and partitions whose number is fixed.

use ex23_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

fn accesses() -> impl Strategy<Value = Vec<Step>> {
    vec(
        (0..5_u8, 1..30_u16).prop_map(|(partition, times)| access(partition, times)),
        1..8,
    )
}

/// Compares with the definition: more than the ratio times the mean.
fn exceed_the_mean(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut detector = None;
    let mut counts = BTreeMap::<u32, u64>::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::watch { halves: ratio }, _) => {
                detector = Some((u64::from(*ratio), 0));
                counts.clear();
            }
            (
                Step::watch_all {
                    halves: ratio,
                    partitions: all,
                },
                _,
            ) => {
                detector = Some((u64::from(*ratio), u64::from(*all)));
                counts.clear();
            }
            (Step::access { partition, times }, _) if *times > 0 => {
                *counts.entry(u32::from(*partition)).or_default() += u64::from(*times);
            }
            (Step::hot {}, Response::hot(found)) => {
                // Without a detector nothing is counted.
                let Some((halves, partitions)) = detector else { continue };
                let is_stranger = |partition: &u32| u64::from(*partition) >= partitions;
                if partitions > 0 && counts.keys().any(is_stranger) {
                    // Partitions that should not be there: left open.
                    continue;
                }
                let known = partitions.max(counts.len() as u64);
                let total: u64 = counts.values().sum();
                for (partition, count) in &counts {
                    // count > ratio * total / known, in whole numbers.
                    let (own, limit) = (2 * count * known, halves * total);
                    // At the limit rounding may decide, unless the mean is a whole number.
                    let is_open = own == limit && !total.is_multiple_of(known);
                    if found.contains(partition) != (own > limit) && !is_open {
                        let is = if own > limit { "hot" } else { "not hot" };
                        let ratio = halves as f64 / 2.0;
                        let text = format!(
                            "partition {partition} is {is}: it has {count} of {total} accesses, there are {known} partitions, the ratio is {ratio}"
                        );
                        return Err(Violation::at(at, text));
                    }
                }
                if found.iter().any(|hot| !counts.contains_key(hot)) || found.windows(2).any(|two| two[0] == two[1]) {
                    return Err(Violation::at(
                        at,
                        "a partition is named that nobody used, or one is named twice",
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R5: a partition is hot if it was used more than the ratio times the mean, and not at the limit.
pub fn hot_partitions_exceed_the_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (2..7_u8, accesses()).prop_map(|(halves, accesses)| [vec![watch(halves)], accesses, vec![hot()]].concat());
    property.cases(96).forall(script, exceed_the_mean)
}

/// R5, R13: a detector that knows all partitions counts those that nobody uses.
pub fn idle_partitions_lower_the_mean(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (2..7_u8, 5..12_u8, accesses()).prop_map(|(halves, partitions, accesses)| {
        [vec![watch_all(halves, partitions)], accesses, vec![hot()]].concat()
    });
    property.cases(64).forall(script, exceed_the_mean)
}

/// R6: a fixed scheme knows the node of each of its partitions, and has no others.
pub fn fixed_partitions_have_a_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (0..8_u8, 0..3_u8).prop_map(|(partition, n)| assign(partition, n)),
        3 => (0..8_u8).prop_map(assigned),
    ];
    let script = (1..8_u8, vec(step, 2..16)).prop_map(|(partitions, steps)| [vec![fixed(partitions)], steps].concat());
    property.cases(64).forall(script, matches_reference)
}
