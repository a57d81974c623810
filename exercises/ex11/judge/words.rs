//! Quorums, and the words of the theorem.

use ex11_protocol::{Kind, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{prelude::*, sample::select};

use crate::judge::{Case, KINDS, LEVELS};

/// R1: quorums meet exactly when `w + r > n`, though the sum exceeds `u32`.
pub fn quorums_meet_exactly_above_n(property: &mut PropertyRunner<Script>) -> Verdict {
    let small = (0..9_u32, 0..9_u32, 0..9_u32).boxed();
    let large = (Just(u32::MAX), u32::MAX - 3..=u32::MAX, 0..4_u32).boxed();
    let script = prop_oneof![4 => small, 1 => large].prop_map(|(n, w, r)| vec![meets(n, w, r)]);
    property.forall(script, matches_reference)
}

/// R1: strong quorums meet each other, and writes need a majority.
pub fn strong_quorums_meet(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall((1..200_u32).prop_map(|n| vec![strong(n)]), strong_enough)
}

fn strong_enough(case: &Case<'_>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::strong { n }, Response::strong((told, w, r))) = (step, seen) else {
            continue;
        };
        // What is out of bounds is not added up.
        if told != n || w > n || !(1..=*n).contains(r) || w + r <= *n || 2 * w <= *n {
            let text = format!("w + r > n, 2w > n, w <= n and 1 <= r <= n were expected for {n} nodes");
            return Err(Violation::at(at, text));
        }
    }
    Ok(())
}

/// R1: one replica is enough for availability.
pub fn available_quorums_are_single(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(32)
        .forall((1..200_u32).prop_map(|n| vec![available(n)]), matches_reference)
}

/// R2: a classification has the two properties of its name.
pub fn properties_are_those_of_the_name(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(KINDS.map(|kind| vec![properties(kind)]).to_vec(), matches_reference)
}

/// R2: a system's choice under a partition follows from its name, and its choice without one from its quorums.
pub fn pacelc_follows_from_name_and_quorums(property: &mut PropertyRunner<Script>) -> Verdict {
    let kind = || select(vec![Kind::CP, Kind::AP]);
    let quorums = (1..=6_u8).prop_flat_map(|n| (Just(n), 1..=n, 1..=n));
    let chosen = (kind(), quorums).prop_map(|(kind, (n, w, r))| simulate(kind, n, w, r));
    let plain = (kind(), 3..=6_u8).prop_map(|(kind, n)| simulate_plain(kind, n));
    let script = prop_oneof![3 => chosen, 1 => plain].prop_map(|first| vec![first, pacelc()]);
    property.cases(96).forall(script, matches_reference)
}

/// R5: levels are ordered from the weakest to the strongest.
pub fn levels_are_ordered_by_strength(property: &mut PropertyRunner<Script>) -> Verdict {
    let pairs = LEVELS.iter().flat_map(|a| LEVELS.map(|b| vec![is_weaker(*a, b)]));
    property.every(pairs.collect(), matches_reference)
}
