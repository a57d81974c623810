//! Checks of quorum arithmetic and CAP terminology.

use ex11_protocol::{Kind, Quorums, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::prelude::*;

use crate::judge::calls::isolate;
use crate::judge::{Case, KINDS, LARGE_CLUSTER, LEVELS};

/// Up to this number of nodes, all quorums are tried.
const SMALL_CLUSTER: u32 = 8;
/// Up to this number of nodes, `strong` is tried for every size.
const MEDIUM_CLUSTER: u32 = 64;

/// Returns a script for each small and medium cluster, which asks for its strong quorums.
fn strong_for_each_size() -> Vec<Vec<Step>> {
    (1..=MEDIUM_CLUSTER).map(|n| vec![strong(n)]).collect()
}

/// R1: `is_strongly_consistent` is true exactly when `w + r > n`.
pub fn is_strongly_consistent_when_w_plus_r_exceeds_n(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for n in 0..=SMALL_CLUSTER {
        let mut all_quorums = Vec::new();
        for w in 0..=n {
            all_quorums.extend((0..=n).map(|r| overlaps(n, w, r)));
        }
        scripts.push(all_quorums);
    }
    property.every(scripts, matches_reference)
}

/// R1: `is_strongly_consistent` is never true for quorums that can miss each other, and `strong`
/// never returns such quorums.
pub fn disjoint_quorums_are_never_strongly_consistent(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut small_clusters = Vec::new();
    for n in 2..=SMALL_CLUSTER {
        let mut disjoint_quorums = Vec::new();
        for w in 1..n {
            disjoint_quorums.extend((1..=n - w).map(|r| overlaps(n, w, r)));
        }
        small_clusters.push(disjoint_quorums);
    }
    small_clusters.extend(strong_for_each_size());

    // These quorums only touch, or miss each other by one node.
    let large_clusters = (1..LARGE_CLUSTER, 1..LARGE_CLUSTER, 0..2_u32).prop_map(|(w, r, gap)| {
        let n = w + r + gap;
        vec![overlaps(n, w, r), strong(n)]
    });

    let verdict = property.every(small_clusters, calls_no_disjoint_quorums_strong);
    verdict.and_then(|| {
        property
            .cases(32)
            .forall(large_clusters, calls_no_disjoint_quorums_strong)
    })
}

/// Requires that no call presents quorums as strong if a read or a write can miss a write.
fn calls_no_disjoint_quorums_strong(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::overlaps { n, w, r }, Response::overlaps(true)) => {
                ensure!(w + r > *n, Violation::wrong_value(at, false, true));
            }
            (Step::strong { n }, Response::strong(Quorums { w, r, .. })) => {
                let reads_meet_writes = w.saturating_add(*r) > *n;
                let writes_meet_writes = w.saturating_mul(2) > *n;
                ensure!(
                    reads_meet_writes && writes_meet_writes,
                    Violation::new(at, "w + r > n and 2w > n", format!("w = {w}, r = {r}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R1: the quorum rules also hold for large clusters, even if `w + r` overflows `u32`.
pub fn quorum_arithmetic_does_not_overflow(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut with_one_answer = Vec::new();
    let mut with_strong_quorums = Vec::new();

    for size in boundary_values(1..=u32::MAX.into()) {
        let n = size as u32;
        with_one_answer.push(vec![
            overlaps(n, n, 1),
            overlaps(n, n - 1, 1),
            overlaps(n, 1, n),
            overlaps(n, n, n),
            overlaps(n, 1, 1),
            available(n),
        ]);
        with_strong_quorums.push(vec![strong(n)]);
    }

    let verdict = property.every(with_one_answer, matches_reference);
    verdict.and_then(|| property.every(with_strong_quorums, gives_strong_quorums))
}

/// R1: `strong(n)` gives overlapping quorums in which writes need a majority.
pub fn strong_returns_overlapping_quorums(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(strong_for_each_size(), gives_strong_quorums)
}

/// Requires that each call of `strong` returns valid strong quorums for its number of nodes.
fn gives_strong_quorums(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::strong { n: size }, Response::strong(quorums)) = (step, response) else {
            continue;
        };
        let n = u64::from(quorums.n);
        let w = u64::from(quorums.w);
        let r = u64::from(quorums.r);

        let fits_the_cluster = quorums.n == *size && w <= n && (1..=n).contains(&r);
        let is_strong = w + r > n && 2 * w > n;

        let expected = format!("n = {size}, w + r > n and 2w > n, with w and r between 1 and n");
        ensure!(
            fits_the_cluster && is_strong,
            Violation::new(at, expected, format!("n = {n}, w = {w}, r = {r}"))
        );
    }
    Ok(())
}

/// R1: `available(n)` gives `w = r = 1`.
pub fn available_returns_quorums_of_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (1..200_u32).prop_map(|n| vec![available(n)]);
    property.cases(32).forall(scripts, matches_reference)
}

/// R2: a classification has the two properties of its name.
pub fn cap_classification_has_its_two_properties(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(KINDS.map(|kind| vec![properties(kind)]), matches_reference)
}

/// R2: the PACELC class follows from the CAP classification and from whether the quorums overlap.
pub fn pacelc_follows_from_cap_class_and_quorums(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut systems = Vec::new();
    for kind in [Kind::CP, Kind::AP] {
        for n in 1..=5 {
            systems.push(simulate_plain(kind, n));
            for w in 1..=n {
                systems.extend((1..=n).map(|r| simulate(kind, n, w, r)));
            }
        }
    }

    let ask_before_and_during_a_partition = |system| vec![system, pacelc(), isolate(1), pacelc()];
    property.every(
        systems.into_iter().map(ask_before_and_during_a_partition),
        matches_reference,
    )
}

/// R5: levels are ordered from the weakest to the strongest.
pub fn consistency_levels_are_ordered_by_strength(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for level in LEVELS {
        scripts.extend(LEVELS.map(|other| vec![is_weaker(level, other)]));
    }
    property.every(scripts, matches_reference)
}
