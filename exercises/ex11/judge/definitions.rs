//! Checks of quorum arithmetic and CAP terminology.

use ex11_protocol::{Kind, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::{Case, KINDS, LEVELS};

/// Up to this number of nodes, all quorums are tried.
const SMALL_CLUSTER: u32 = 8;
/// Up to this number of nodes, `strong` is tried.
const LARGE_CLUSTER: u32 = 64;

/// R1: `is_strongly_consistent` is true exactly when `w + r > n`.
pub fn is_strongly_consistent_when_w_plus_r_exceeds_n(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = |n| (0..=n).flat_map(|w| (0..=n).map(move |r| overlaps(n, w, r))).collect();
    property.every((0..=SMALL_CLUSTER).map(script), matches_reference)
}

/// R1: `is_strongly_consistent` is never true for quorums that can miss each other, and `strong`
/// never returns such quorums.
pub fn disjoint_quorums_are_never_strongly_consistent(property: &mut PropertyRunner<Script>) -> Verdict {
    let disjoint = |n| {
        (1..n)
            .flat_map(|w| (1..=n - w).map(move |r| overlaps(n, w, r)))
            .collect()
    };
    let scripts = (2..=SMALL_CLUSTER)
        .map(disjoint)
        .chain((1..=LARGE_CLUSTER).map(|n| vec![strong(n)]));
    property.every(scripts, |case| {
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (Step::overlaps { n, w, r }, Response::overlaps(true)) if w + r <= *n => {
                    return Err(Violation::wrong_value(at, false, true));
                }
                (Step::strong { n }, Response::strong((_, w, r))) if w.saturating_add(*w.min(r)) <= *n => {
                    return Err(Violation::new(at, "w + r > n and 2w > n", format!("w = {w}, r = {r}")));
                }
                _ => {}
            }
        }
        Ok(())
    })
}

/// R1: the quorum rules also hold for large clusters, even if `w + r` overflows `u32`.
pub fn quorum_arithmetic_does_not_overflow(property: &mut PropertyRunner<Script>) -> Verdict {
    let sizes = || boundary_values(1..=u32::MAX.into()).into_iter().map(|n| n as u32);
    let script = |n| {
        vec![
            overlaps(n, n, 1),
            overlaps(n, n - 1, 1),
            overlaps(n, 1, n),
            overlaps(n, n, n),
            overlaps(n, 1, 1),
            available(n),
        ]
    };
    property
        .every(sizes().map(script), matches_reference)
        .and_then(|| property.every(sizes().map(|n| vec![strong(n)]), strong_enough))
}

/// R1: `strong(n)` gives overlapping quorums in which writes need a majority.
pub fn strong_returns_overlapping_quorums(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every((1..=LARGE_CLUSTER).map(|n| vec![strong(n)]), strong_enough)
}

fn strong_enough(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::strong { n }, Response::strong((size, w, r))) = (step, seen) else {
            continue;
        };
        let [n, size, w, r] = [n, size, w, r].map(|value| u64::from(*value));
        if size != n || w > n || !(1..=n).contains(&r) || w + r <= n || 2 * w <= n {
            let expected = format!("n = {n}, w + r > n and 2w > n, with w and r between 1 and n");
            return Err(Violation::new(at, expected, format!("n = {size}, w = {w}, r = {r}")));
        }
    }
    Ok(())
}

/// R1: `available(n)` gives `w = r = 1`.
pub fn available_returns_quorums_of_one(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(32)
        .forall((1..200_u32).prop_map(|n| vec![available(n)]), matches_reference)
}

/// R2: a classification has the two properties of its name.
pub fn cap_classification_has_its_two_properties(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(KINDS.map(|kind| vec![properties(kind)]).to_vec(), matches_reference)
}

/// R2: the PACELC class follows from the CAP classification and from whether the quorums overlap.
pub fn pacelc_follows_from_cap_class_and_quorums(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut systems = Vec::new();
    for kind in [Kind::CP, Kind::AP] {
        for n in 1..=5 {
            systems.push(simulate_plain(kind, n));
            systems.extend((1..=n).flat_map(|w| (1..=n).map(move |r| simulate(kind, n, w, r))));
        }
    }
    let scripts = systems
        .into_iter()
        .map(|system| vec![system, pacelc(), partition(vec![1]), pacelc()]);
    property.every(scripts, matches_reference)
}

/// R5: levels are ordered from the weakest to the strongest.
pub fn consistency_levels_are_ordered_by_strength(property: &mut PropertyRunner<Script>) -> Verdict {
    let pairs = LEVELS.iter().flat_map(|a| LEVELS.map(|b| vec![is_weaker(*a, b)]));
    property.every(pairs, matches_reference)
}
