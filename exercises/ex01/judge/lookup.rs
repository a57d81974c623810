//! Checks of lookups, for any placement of the points.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Step, steps::*};
use judge::generators::related_names;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::determinism::same_members_give_same_primaries;
use crate::judge::generators::{any_key, position, small_rings};
use crate::judge::model::queries;
use crate::judge::progress::require_spread;
use crate::judge::{EQUAL_NODES, FEW_CASES, MANY_POINTS, ONE_COPY, RING, ring};

/// R3: `lookup(key)` returns the same primary as `lookup_hash(hash_key(key))`.
pub fn lookup_agrees_with_lookup_hash(property: &mut PropertyRunner<Script>) -> Verdict {
    let keys = prop_oneof![7 => vec(any_key(), 1..6), 1 => Just(related_names("key"))];
    let scripts = (small_rings(Just(ONE_COPY)), keys).prop_map(|(ring, keys)| {
        let mut lookups = Vec::new();
        for key in keys {
            lookups.push(owner(RING, key.clone()));
            lookups.push(owner_of_hashed_key(RING, key));
        }
        ring.then(lookups)
    });

    let verdict = property.forall(scripts, same_members_give_same_primaries);
    require_spread(property, verdict)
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
fn ring_positions_are_fractions(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut fraction_of_hash = BTreeMap::new();
    for query in queries(case) {
        let (&Step::ring_position { hash, .. }, &Response::ring_position(fraction)) = (query.step, query.response)
        else {
            continue;
        };

        let is_in_range = fraction.is_none_or(|fraction| (0.0..=1.0).contains(&fraction));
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
