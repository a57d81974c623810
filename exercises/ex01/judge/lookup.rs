//! Checks of lookups, for any placement of the points.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Step, node, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::{
    FEW_CASES, NODES, ONE_COPY, OTHER_RING, RING, THREE_COPIES, TWO_COPIES,
    edge_calls::EdgeCalls,
    membership_changes,
    model::{Circle, Direction, Ring, Rings},
    nodes,
    points::KnownPoints,
    position,
    progress::{MANY_POINTS, forall_with_progress},
    ring,
    sample_keys::unusual_keys,
    scenarios, some_key, virtual_nodes,
};

/// R3: `lookup` returns a primary that is a current member, and none on an empty ring.
pub fn lookup_returns_a_member_or_none_if_empty(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = membership_changes(RING..RING + 1, |r| owner(r, "key".to_owned()));
    let edge_calls = EdgeCalls::probe(property);
    let script = script.prop_map(move |script| edge_calls.filter(script));
    property
        .cases(FEW_CASES)
        .forall(script, owner_is_a_member)
        .and_then(|| {
            let queries = ["key", ""].map(|key| owner(RING, key.into()));
            property.every(
                edge_calls.filter_all(scenarios::small(TWO_COPIES, &queries)),
                owner_is_a_member,
            )
        })
}

fn owner_is_a_member(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    for (at, step, response) in case.steps() {
        if let (Step::owner { r, .. }, Response::owner(owner)) = (step, response) {
            let ring = rings.get(*r);
            match owner {
                None if !ring.members.is_empty() => {
                    return Err(Violation::new(at, "a member of the ring", "None"));
                }
                Some(id) if ring.member(id).is_none() => {
                    let expected = if ring.members.is_empty() {
                        "None"
                    } else {
                        "a member of the ring"
                    };
                    return Err(Violation::new(at, expected, format!("{id:?}, which is not a member")));
                }
                _ => {}
            }
        }
        rings.apply(step);
    }
    Ok(())
}

/// R3: the primary of a position is the node of the next point, always in the same direction.
pub fn a_key_belongs_to_the_next_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let questions = vec(position().prop_map(|hash| owner_of_hash(RING, hash)), 1..12);
    let script = (virtual_nodes(), nodes(), questions).prop_map(|(virtual_nodes, nodes, questions)| {
        let setup = scenarios::read_points(virtual_nodes, ONE_COPY, &nodes);
        [setup, ring(RING, virtual_nodes, ONE_COPY, &nodes), questions].concat()
    });
    property.cases(FEW_CASES).forall(script, one_direction).and_then(|| {
        let mut queries = scenarios::around(|hash| owner_of_hash(RING, hash));
        queries.push(owners_near_points(RING));
        property.every(scenarios::with_points(TWO_COPIES, &queries), one_direction)
    })
}

/// Checks that one walking direction explains all lookups.
pub fn one_direction(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    let mut known = KnownPoints::default();
    let mut ways = vec![Direction::Ascending, Direction::Descending];
    for (at, step, response) in case.steps() {
        known.learn(&rings, at, step, response)?;
        rings.apply(step);
        let (r, copies, answers) = match (step, response) {
            (Step::owner_of_hash { r, hash }, Response::owner_of_hash(owner)) => {
                (r, 1, vec![(*hash, owner.as_slice())])
            }
            (Step::owners_near_points { r }, Response::owners_near_points(owners)) => (
                r,
                1,
                owners.iter().map(|(hash, owner)| (*hash, owner.as_slice())).collect(),
            ),
            (Step::holders_of_hash { r, hash }, Response::holders_of_hash(holders)) => (
                r,
                rings.get(*r).replication,
                vec![(*hash, holders.as_deref().unwrap_or_default())],
            ),
            _ => continue,
        };
        let Some(circle) = Circle::of(&rings.get(*r), &known.0) else {
            continue;
        };
        for (hash, answer) in answers.into_iter().filter(|(hash, _)| !circle.has_point_at(*hash)) {
            let met = |way: &Direction| expected_holders(&circle, copies, hash, *way);
            if ways.iter().all(|way| met(way) != answer) {
                let allowed: Vec<_> = ways.iter().map(|way| format!("{:?} ({way:?})", met(way))).collect();
                let expected = format!("{} at position {hash}", allowed.join(" or "));
                return Err(Violation::new(at, expected, format!("{answer:?}")));
            }
            ways.retain(|way| met(way) == answer);
        }
    }
    Ok(())
}

/// Returns the IDs that a walk finds: the primary, then the sorted replicas.
fn expected_holders(circle: &Circle, copies: usize, hash: u64, way: Direction) -> Vec<String> {
    let met = circle.walk(hash, way, copies);
    let mut holders: Vec<String> = met.into_iter().map(|n| node(n).id).collect();
    if let Some((_, replicas)) = holders.split_first_mut() {
        replicas.sort();
    }
    holders
}

/// R3: `lookup(key)` returns the same result as `lookup_hash(hash_key(key))`.
pub fn lookup_agrees_with_lookup_hash(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = vec(some_key(), 1..6);
    let script = (virtual_nodes(), nodes(), key).prop_map(|(virtual_nodes, nodes, keys)| {
        let both = |key: String| [owner(RING, key.clone()), owner_of_hashed_key(RING, key)];
        let questions: Vec<Step> = keys.into_iter().flat_map(both).collect();
        [ring(RING, virtual_nodes, ONE_COPY, &nodes), questions].concat()
    });
    forall_with_progress(property, script, same_ring_same_owner).and_then(|| {
        let keys = unusual_keys().into_iter().chain(["k".repeat(1100)]);
        let queries: Vec<_> = keys.map(|key| lookup_both(RING, key)).collect();
        property.every(scenarios::small(THREE_COPIES, &queries), |case| {
            for (at, _, response) in case.steps() {
                if let Response::lookup_both([by_key, by_hash]) = response
                    && format!("{by_key:?}") != format!("{by_hash:?}")
                {
                    return Err(Violation::new(
                        at,
                        format!("{by_hash:?} from both"),
                        format!("{by_key:?} from `lookup`"),
                    ));
                }
            }
            Ok(())
        })
    })
}

/// R4: rings with the same members give the same answers, whichever nodes joined or left before.
pub fn lookup_does_not_depend_on_join_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = membership_changes(RING..OTHER_RING + 1, |r| owners(r, 16));
    let edge_calls = EdgeCalls::probe(property);
    let script = script.prop_map(move |script| edge_calls.filter(script));
    forall_with_progress(property.cases(FEW_CASES), script, same_ring_same_owner).and_then(|| {
        let built = |r, nodes: &[u16]| [ring(r, 2, ONE_COPY, nodes), vec![owners(r, 32)]].concat();
        let mut scripts = vec![[built(RING, &[0, 1, 2, 3]), built(OTHER_RING, &[3, 2, 1, 0])].concat()];
        // With ambiguous labels, points of `n1` and `n11` collide, and the later node takes them.
        let colliding = |r, nodes: &[u16]| [ring(r, 12, ONE_COPY, nodes), vec![owners(r, 96)]].concat();
        scripts.push([colliding(RING, &[1, 11]), colliding(OTHER_RING, &[11, 1])].concat());
        scripts.extend(scenarios::all(TWO_COPIES, &[owners(RING, 24)]));
        property
            .every(edge_calls.filter_all(scripts), same_ring_same_owner)
            .and_then(|| property.burst(&many_lookups(), same_ring_same_owner))
    })
}

/// Returns a script that fills any cache with lookups, and then compares the ring with a new one,
/// before and after a node leaves.
fn many_lookups() -> Vec<Step> {
    let sample = |r| {
        (0..BURST)
            .rev()
            .step_by(200)
            .map(move |i| owner(r, ex01_protocol::key(i)))
    };

    let mut script = ring(RING, 4, ONE_COPY, &[0, 1, 2, 3]);
    script.push(owners(RING, BURST));
    script.extend(ring(OTHER_RING, 4, ONE_COPY, &[0, 1, 2, 3]));
    script.extend(sample(OTHER_RING));

    script.push(remove_node(RING, 0));
    script.extend(sample(RING));
    script.extend(ring(OTHER_RING, 4, ONE_COPY, &[1, 2, 3]));
    script.extend(sample(OTHER_RING));
    script
}

/// Checks that a key has the same primary on all rings with the same members.
pub fn same_ring_same_owner(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    let mut first = BTreeMap::<(Ring, String), Option<String>>::new();
    for (at, step, response) in case.steps() {
        for (ring, key, owner) in owners_of(&rings, step, response) {
            let about = format!("{key:?}");
            let before = first.entry((ring, key)).or_insert_with(|| owner.clone());
            if *before != owner {
                let expected = format!("{before:?} for {about}, as earlier with the same members");
                return Err(Violation::new(at, expected, format!("{owner:?}")));
            }
        }
        rings.apply(step);
    }
    Ok(())
}

/// Extracts the ring, key and primary of each lookup in a step.
fn owners_of(rings: &Rings, step: &Step, response: &Response) -> Vec<(Ring, String, Option<String>)> {
    let about = |r: &u8, key: String, owner: &Option<String>| (rings.get(*r).of_primaries(), key, owner.clone());
    match (step, response) {
        (Step::owner { r, key }, Response::owner(owner))
        | (Step::owner_of_hashed_key { r, key }, Response::owner_of_hashed_key(owner)) => {
            vec![about(r, key.clone(), owner)]
        }
        (Step::owners { r, .. }, Response::owners(owners)) => (0..)
            .zip(owners)
            .map(|(i, owner)| about(r, ex01_protocol::key(i), owner))
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns the position half a turn away.
fn opposite(hash: u64) -> u64 {
    hash ^ 1 << 63
}

/// R3: `ring_position` is between 0.0 and 1.0, and differs for hashes half a turn apart.
pub fn ring_position_is_between_zero_and_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (NODES, vec(position(), 1..6)).prop_map(|(n, positions)| {
        let both = positions.into_iter().flat_map(|hash| [hash, opposite(hash)]);
        let questions = both.map(|hash| ring_position(RING, hash)).collect();
        [ring(RING, MANY_POINTS, ONE_COPY, &[n]), questions].concat()
    });
    property.cases(FEW_CASES).forall(script, |case: &Case<'_, Script>| {
        let mut rings = Rings::default();
        let mut fractions = BTreeMap::new();
        for (at, step, response) in case.steps() {
            if let (Step::ring_position { r, hash }, Response::ring_position(fraction)) = (step, response) {
                if fraction.is_some_and(|fraction| !(0.0..=1.0).contains(&fraction)) {
                    return Err(Violation::new(at, "a number from 0.0 to 1.0", format!("{fraction:?}")));
                }
                let has_many_points = rings.get(*r).point_count() >= usize::from(MANY_POINTS);
                if has_many_points && fractions.get(&opposite(*hash)) == Some(fraction) {
                    let expected = format!("another position than for hash {}", opposite(*hash));
                    return Err(Violation::new(at, expected, format!("{fraction:?} for both")));
                }
                fractions.insert(*hash, *fraction);
            }
            rings.apply(step);
        }
        Ok(())
    })
}
