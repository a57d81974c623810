//! The counter: a model of what each copy knows, and the laws.

use ex28_protocol::{NODES, Response, Script, Slot, Step, steps::*};
use judge::replicas::{self, Replicas};
use judge::{PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};
use std::collections::BTreeMap;

/// What a counter knows.
type Counts = [u64; NODES as usize];

/// Steps on three counters. Two of them may count for one node: the larger count is what is known then.
fn steps() -> impl Strategy<Value = Vec<Step>> {
    let slot = || 0..3_u8;
    let step = prop_oneof![
        5 => (slot(), 0..2_u64).prop_map(|(c, node)| count(c, node)),
        3 => (slot(), slot()).prop_map(|(c, other)| merge(c, other)),
        1 => slot().prop_map(value),
        1 => slot().prop_map(counts),
        1 => (slot(), slot()).prop_map(|(c, other)| equal(c, other)),
    ];
    vec(step, 4..20)
}

/// Compares each answer that `wanted` is about with the model.
fn model(property: &mut PropertyRunner<Script>, wanted: fn(&Step) -> bool) -> Verdict {
    let queries: Vec<Step> = (0..3)
        .flat_map(|c| [value(c), counts(c), equal(c, (c + 1) % 3)])
        .collect();
    property.cases(96).forall_then(steps(), &queries, |case| {
        let mut known: BTreeMap<Slot, Counts> = BTreeMap::new();
        for (at, step, seen) in case.steps() {
            let of = |c: &Slot| known.get(c).copied().unwrap_or_default();
            let right = match step {
                Step::count { c, node } => {
                    known.entry(*c).or_default()[(*node % NODES) as usize] += 1;
                    continue;
                }
                Step::merge { c, other } => {
                    let theirs = of(other);
                    let own = known.entry(*c).or_default();
                    own.iter_mut()
                        .zip(theirs)
                        .for_each(|(own, their)| *own = (*own).max(their));
                    continue;
                }
                Step::value { c } => Response::value(of(c).iter().sum()),
                Step::counts { c } => Response::counts(of(c).to_vec()),
                Step::equal { c, other } => Response::equal(of(c) == of(other)),
                _ => continue,
            };
            if wanted(step) && *seen != right {
                return Err(Violation::at(
                    at,
                    format!("the answer must be {right:?}, it is {seen:?}"),
                ));
            }
        }
        Ok(())
    })
}

/// R2: a counter counts the increments of each node, and its value is their sum.
pub fn counters_count_by_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let alone = (0..3_u8, 0..NODES).prop_map(|(c, node)| count(c, node));
    let script = vec(alone, 1..12).prop_map(|steps| {
        let queries: Vec<Step> = (0..3).flat_map(|c| [value(c), counts(c)]).collect();
        [steps, queries].concat()
    });
    property.cases(48).forall(script, judge::matches_reference)
}

/// R2: two counters are equal exactly if they count the same for every node.
pub fn counters_that_count_the_same_are_equal(property: &mut PropertyRunner<Script>) -> Verdict {
    model(property, |step| matches!(step, Step::equal { .. }))
}

/// R3: merging keeps the larger count of each node; nothing is counted twice or lost.
pub fn merging_keeps_the_larger_counts(property: &mut PropertyRunner<Script>) -> Verdict {
    model(property, |step| {
        matches!(step, Step::value { .. } | Step::counts { .. })
    })
}

/// R3: merging is commutative, associative and idempotent, and an old state changes nothing.
pub fn merging_obeys_the_laws(property: &mut PropertyRunner<Script>) -> Verdict {
    let replicas = Replicas {
        copy,
        merge,
        look: |c| vec![counts(c)],
    };
    let growth = vec((0..3_u8, 0..NODES).prop_map(|(c, node)| count(c, node)), 1..12);
    let verdict = replicas::laws(property.cases(16), &replicas, growth);
    let counts_something =
        |seen: &Response| matches!(seen, Response::counts(counts) if counts.iter().any(|count| *count > 0));
    let text = "a node counted, and no count shows it: counters that stay at 0 have nothing to merge yet";
    property.require_progress(verdict, &[count(0, 1), counts(0)], text, counts_something)
}
