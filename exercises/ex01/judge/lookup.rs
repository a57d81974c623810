//! Checks of lookups, for any placement of the points.

use std::collections::BTreeMap;

use ex01_protocol::{BothLookups, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::determinism::same_members_give_same_primaries;
use crate::judge::edge_calls::EdgeCalls;
use crate::judge::generators::{any_key, position, small_rings};
use crate::judge::histories::histories;
use crate::judge::model::queries;
use crate::judge::progress::require_an_owner;
use crate::judge::sample_keys::unusual_keys;
use crate::judge::{FEW_CASES, MANY_POINTS, NODES, ONE_COPY, RING, THREE_COPIES, TWO_COPIES, ring, scenarios};

/// R3: `lookup` returns a primary that is a current member, and none on an empty ring.
pub fn lookup_returns_a_member_or_none_if_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    const KEYS: u16 = 8;

    let edge_calls = EdgeCalls::probe(property);
    let lookups = |slot| vec![owner(slot, "key".into()), owners(slot, KEYS)];
    let scripts = histories().prop_map(move |history| edge_calls.filter(history.script(lookups)));

    let fixed_lookups = [owner(RING, "key".into()), owner(RING, String::new())];
    let fixed = edge_calls.filter_all(scenarios::small(TWO_COPIES, &fixed_lookups));

    let verdict = property.cases(FEW_CASES).forall(scripts, primaries_are_members);
    verdict.and_then(|| property.every(fixed, primaries_are_members))
}

/// Requires that each primary is a member, and that only an empty ring has no primary.
fn primaries_are_members(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        let is_empty = query.ring.members.is_empty();
        let expected = if is_empty { "None" } else { "a member of the ring" };

        for (key, primary) in query.primaries() {
            let actual = match primary {
                None if !is_empty => "None".to_owned(),
                Some(id) if !query.ring.has_member(&id) => format!("{id:?}, which is not a member"),
                _ => continue,
            };
            return Err(Violation::new(query.at, format!("{expected} for {key:?}"), actual));
        }
    }
    Ok(())
}

/// R3: `lookup(key)` returns the same result as `lookup_hash(hash_key(key))`.
pub fn lookup_agrees_with_lookup_hash(property: &mut PropertyRunner<Script>) -> Verdict {
    const LONG_KEY_BYTES: usize = 1100;

    let scripts = (small_rings(Just(ONE_COPY)), vec(any_key(), 1..6)).prop_map(|(ring, keys)| {
        let mut lookups = Vec::new();
        for key in keys {
            lookups.push(owner(RING, key.clone()));
            lookups.push(owner_of_hashed_key(RING, key));
        }
        ring.then(lookups)
    });

    let mut keys = unusual_keys();
    keys.push("k".repeat(LONG_KEY_BYTES));
    let fixed_lookups: Vec<Step> = keys.into_iter().map(|key| lookup_both(RING, key)).collect();
    let fixed = scenarios::small(THREE_COPIES, &fixed_lookups);

    let verdict = property.forall(scripts, same_members_give_same_primaries);
    let verdict = verdict.and_then(|| property.every(fixed, both_lookups_agree));
    require_an_owner(property, verdict)
}

/// Requires that `lookup` and `lookup_hash` give the same holders and the same `ring_position`.
fn both_lookups_agree(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::lookup_both(BothLookups { by_key, by_hash }) = response else {
            continue;
        };

        // As text, NaN equals NaN. Another check reports that mistake.
        let by_key = format!("{by_key:?}");
        let by_hash = format!("{by_hash:?}");
        ensure!(
            by_key == by_hash,
            Violation::new(at, format!("{by_hash} from both"), format!("{by_key} from `lookup`"))
        );
    }
    Ok(())
}

/// R3: `ring_position` is between 0.0 and 1.0, and differs for hashes half a turn apart.
pub fn ring_position_is_between_zero_and_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (NODES, vec(position(), 1..6)).prop_map(|(member, hashes)| {
        let mut script = ring(RING, MANY_POINTS, ONE_COPY, &[member]);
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
