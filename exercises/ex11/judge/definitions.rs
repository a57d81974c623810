//! Checks of quorum arithmetic.

use ex11_protocol::{Quorums, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::prelude::*;

use crate::judge::Case;

/// Up to this number of nodes, all quorums are tried.
const SMALL_CLUSTER: u32 = 8;
/// Up to this number of nodes, `strong` is tried for every size.
const MEDIUM_CLUSTER: u32 = 64;

/// Returns a script for each small cluster, which asks of all its quorums whether they overlap.
fn all_small_quorums() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for n in 1..=SMALL_CLUSTER {
        let mut all_quorums = Vec::new();
        for w in 1..=n {
            all_quorums.extend((1..=n).map(|r| overlaps(n, w, r)));
        }
        scripts.push(all_quorums);
    }
    scripts
}

/// R1: `is_strongly_consistent` is true exactly when `w + r > n`.
pub fn is_strongly_consistent_when_w_plus_r_exceeds_n(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(all_small_quorums(), matches_reference)
}

/// R1: `strong` returns, and `is_strongly_consistent` accepts, only quorums with `w + r > n`.
pub fn disjoint_quorums_are_never_strongly_consistent(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut small_clusters = all_small_quorums();
    small_clusters.extend((1..=MEDIUM_CLUSTER).map(|n| vec![strong(n)]));

    // These quorums only touch, or miss each other by one node.
    let medium_clusters = (1..MEDIUM_CLUSTER, 1..MEDIUM_CLUSTER, 0..2_u32).prop_map(|(w, r, gap)| {
        let n = w + r + gap;
        vec![overlaps(n, w, r), strong(n)]
    });

    let verdict = property.every(small_clusters, calls_no_disjoint_quorums_strong);
    verdict.and_then(|| {
        property
            .cases(32)
            .forall(medium_clusters, calls_no_disjoint_quorums_strong)
    })
}

/// Requires that no call presents quorums as strong if a read can miss a write.
fn calls_no_disjoint_quorums_strong(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::overlaps { n, w, r }, Response::overlaps(true)) => {
                ensure!(w + r > *n, Violation::wrong_value(at, false, true));
            }
            (Step::strong { n }, Response::strong(quorums @ Quorums { w, r, .. })) => {
                ensure!(
                    w.saturating_add(*r) > *n,
                    Violation::new(at, "w + r > n", format!("{quorums:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// R1: `strong(n)` and `available(n)` give quorums of 1 to `n` nodes, with `w + r <= n` for
/// `available`.
pub fn presets_fit_the_cluster(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (3..=MEDIUM_CLUSTER).map(|n| vec![strong(n), available(n)]);
    property.every(scripts, gives_fitting_quorums)
}

fn gives_fitting_quorums(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::strong { n: size } | Step::available { n: size }) = *step else {
            continue;
        };
        let (Response::strong(quorums) | Response::available(quorums)) = *response else {
            continue;
        };
        let Quorums { n, w, r } = quorums;
        let violation = |expected| Violation::new(at, expected, format!("{quorums:?}"));

        let fits = n == size && (1..=n).contains(&w) && (1..=n).contains(&r);
        ensure!(fits, violation("the given n, with w and r between 1 and n"));

        if matches!(step, Step::available { n: 3.. }) {
            ensure!(w + r <= n, violation("w + r <= n"));
        }
    }
    Ok(())
}
