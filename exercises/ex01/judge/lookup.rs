//! Checks of lookups, for any placement of the points.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{numbered_key, position, small_rings};
use crate::judge::model::queries;
use crate::judge::progress::require_spread;
use crate::judge::{EQUAL_NODES, FEW_CASES, MANY_POINTS, ONE_COPY, RING, ring};

/// R3: `lookup(key)` returns the same nodes and position as `lookup_hash(hash_key(key))`.
pub fn lookup_agrees_with_lookup_hash(property: &mut PropertyRunner<Script>) -> Verdict {
    let lookups = vec(numbered_key().prop_map(|key| both_lookups(RING, key)), 4..16);
    let scripts = (small_rings(1..=3_u32), lookups).prop_map(|(ring, lookups)| ring.then(lookups));

    let verdict = property.cases(FEW_CASES).forall(scripts, both_lookups_agree);
    require_spread(property, verdict)
}

/// Requires that `lookup` and `lookup_hash` give the same result.
pub fn both_lookups_agree(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::both_lookups(results) = response else {
            continue;
        };

        // A position that is not a number is left to the check of positions.
        let [by_key, by_hash] = results.each_ref().map(|result| {
            result
                .as_ref()
                .map(|found| (&found.holders, found.ring_position.to_bits()))
        });
        ensure!(
            by_key == by_hash,
            Violation::new(at, "two equal results", format!("{results:?}"))
        );
    }
    Ok(())
}

/// R3: `ring_position` is between 0.0 and 1.0, and differs for hashes half a turn apart.
pub fn ring_position_is_between_zero_and_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(position(), 1..6).prop_map(|hashes| {
        let mut script = ring(RING, MANY_POINTS, ONE_COPY, &EQUAL_NODES);
        for hash in hashes {
            script.push(ring_position(RING, hash));
            script.push(ring_position(RING, opposite(hash)));
        }
        script
    });
    property.cases(FEW_CASES).forall(scripts, ring_positions_are_fractions)
}

/// Requires that each `ring_position` is from 0.0 to 1.0. On a ring with [`MANY_POINTS`], also
/// requires different values for opposite hashes.
pub fn ring_positions_are_fractions(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut fraction_of_hash = BTreeMap::new();
    for query in queries(case) {
        let (&Step::ring_position { hash, .. }, &Response::ring_position(fraction)) = (query.step, query.response)
        else {
            continue;
        };

        let is_in_range = match fraction {
            Some(fraction) => (0.0..=1.0).contains(&fraction),
            None => query.ring.members.is_empty(),
        };
        ensure!(
            is_in_range,
            Violation::new(query.at, "a number from 0.0 to 1.0", format!("{fraction:?}"))
        );

        let has_many_points = query.ring.point_count() >= usize::from(MANY_POINTS);
        let equals_opposite = fraction_of_hash.get(&opposite(hash)) == Some(&fraction);
        if has_many_points && equals_opposite {
            let expected = format!("another position than for hash {}", opposite(hash));
            return Err(Violation::new(query.at, expected, format!("{fraction:?} for both")));
        }

        fraction_of_hash.insert(hash, fraction);
    }
    Ok(())
}

/// Returns the position half a turn away from `hash`.
fn opposite(hash: u64) -> u64 {
    const HALF_TURN: u64 = 1 << 63;

    hash.wrapping_add(HALF_TURN)
}
