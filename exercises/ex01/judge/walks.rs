//! Compares primaries and replicas with a walk over the points that the submission reports.

use ex01_protocol::{NodeNumber, Response, Script, Step, node_id, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{position, small_rings};
use crate::judge::model::{Query, Ring, queries};
use crate::judge::points::{Circle, KnownPoints, read_points_first};
use crate::judge::progress::require_distinct_points;
use crate::judge::{FEW_CASES, MORE_CASES, RING, THREE_COPIES, scenarios};

/// R3: the primary of `lookup_hash` is the node of the next point, always in the same direction.
pub fn a_key_belongs_to_the_next_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let lookups = vec(any::<u64>().prop_map(|hash| owner_of_hash(RING, hash)), 1..12);
    let scripts = (small_rings(1..=3_u32), lookups).prop_map(|(ring, mut lookups)| {
        lookups.push(owners_near_points(RING));
        read_points_first(ring.then(lookups))
    });
    let verdict = property.cases(FEW_CASES).forall(scripts, walks_in_one_direction);
    require_distinct_points(property, verdict)
}

/// R13: `lookup_hash` returns the first distinct nodes of one walk: the primary, then the replicas.
pub fn replicas_are_the_next_distinct_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let lookup = |hash| holders_of_hash(RING, hash);
    let lookups = vec(position().prop_map(lookup), 1..12);
    let scripts = (small_rings(2..=4_u32), lookups).prop_map(|(ring, lookups)| read_points_first(ring.then(lookups)));

    let fixed_lookups = scenarios::around_the_ring(lookup);
    let fixed = [
        scenarios::prefixed_ids(THREE_COPIES, &fixed_lookups),
        scenarios::unusual_ids(THREE_COPIES, &fixed_lookups),
        scenarios::uneven_weights(scenarios::MANY_POINTS_OF_A_NODE, THREE_COPIES, &fixed_lookups),
        scenarios::many_nodes(scenarios::FEW_NODES, THREE_COPIES, &fixed_lookups),
    ];
    let fixed = fixed.map(read_points_first);

    let verdict = property.cases(MORE_CASES).forall(scripts, walks_in_one_direction);
    verdict.and_then(|| property.every(fixed, walks_in_one_direction))
}

/// A walking direction. The statement allows both.
#[derive(Debug, Clone, Copy)]
enum Direction {
    Ascending,
    Descending,
}

/// The submission's answer to the lookup of one position.
struct Answer<'c> {
    position: u64,
    /// The number of holders that the step asks for.
    copies: usize,
    /// The IDs of the primary and of the sorted replicas.
    holders: &'c [String],
}

/// Requires that one walking direction explains all lookups.
pub fn walks_in_one_direction(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut known = KnownPoints::default();
    let mut latest: Option<(Ring, Circle)> = None;
    let mut directions = vec![Direction::Ascending, Direction::Descending];

    for query in queries(case) {
        known.learn(&query)?;
        let answers = answers(&query);
        if answers.is_empty() {
            continue;
        }

        // Assembling a circle is slow, and most lookups are on the ring of the lookup before.
        if latest.as_ref().is_none_or(|(ring, _)| *ring != query.ring) {
            latest = known.circle(&query.ring).map(|circle| (query.ring.clone(), circle));
        }
        let Some((_, circle)) = &latest else {
            continue;
        };

        for answer in answers {
            // The statement leaves open which node owns the exact position of a point.
            if !circle.contains_key(&answer.position) {
                directions = directions_that_explain(query.at, &answer, circle, &directions)?;
            }
        }
    }
    Ok(())
}

/// Returns the answers of `query`, or none if the step looks up no position.
fn answers<'c>(query: &Query<'c>) -> Vec<Answer<'c>> {
    let primary_only = |position: u64, owner: &'c Option<String>| Answer {
        position,
        copies: 1,
        holders: owner.as_slice(),
    };

    match (query.step, query.response) {
        (Step::owner_of_hash { hash, .. }, Response::owner_of_hash(owner)) => vec![primary_only(*hash, owner)],
        (_, Response::owners_near_points(owners)) => {
            owners.iter().map(|(hash, owner)| primary_only(*hash, owner)).collect()
        }
        (Step::holders_of_hash { hash, .. }, Response::holders_of_hash(holders)) => vec![Answer {
            position: *hash,
            copies: query.ring.holder_count(),
            holders: holders.as_deref().unwrap_or_default(),
        }],
        _ => Vec::new(),
    }
}

/// Returns the `candidates` in which a walk on `circle` gives `answer`. If there are none, returns
/// a violation at step `at`.
fn directions_that_explain(
    at: usize,
    answer: &Answer<'_>,
    circle: &Circle,
    candidates: &[Direction],
) -> Result<Vec<Direction>, Violation> {
    let mut directions = Vec::new();
    let mut other_results = Vec::new();
    for &direction in candidates {
        let holders = walk(circle, answer.position, direction, answer.copies);
        if holders == answer.holders {
            directions.push(direction);
        } else {
            other_results.push((direction, holders));
        }
    }

    if directions.is_empty() {
        let expected = match &other_results[..] {
            [(_, ascending), (_, descending)] => format!("{ascending:?} (ascending) or {descending:?} (descending)"),
            [(Direction::Ascending, holders)] => format!("{holders:?} (ascending)"),
            [(Direction::Descending, holders)] => format!("{holders:?} (descending)"),
            _ => unreachable!("there are one or two candidates"),
        };
        return Err(Violation::new(at, expected, describe(answer, circle)));
    }
    Ok(directions)
}

/// Describes a wrong `answer`, and the place of its position among the points of `circle`.
fn describe(answer: &Answer<'_>, circle: &Circle) -> String {
    let position = answer.position;
    let found = match answer.holders {
        [] => "None".to_owned(),
        holders => format!("{holders:?}"),
    };

    let below = circle.range(..position).next_back();
    let above = circle.range(position..).next();
    match (below, above) {
        (Some((below, _)), Some((above, _))) => {
            format!("{found} at {position}, between the points {below} and {above}")
        }
        (Some(_), None) => format!("{found} at {position}, after the last point"),
        (None, Some(_)) => format!("{found} at {position}, before the first point"),
        (None, None) => found,
    }
}

/// Walks from `position` until it has met `copies` distinct nodes. Returns their IDs: the primary,
/// then the sorted replicas.
fn walk(circle: &Circle, position: u64, direction: Direction, copies: usize) -> Vec<String> {
    let one_turn = circle.range(position..).chain(circle.range(..position));
    let nodes: Box<dyn Iterator<Item = (&u64, &NodeNumber)>> = match direction {
        Direction::Ascending => Box::new(one_turn),
        Direction::Descending => Box::new(one_turn.rev()),
    };

    let mut holders = Vec::new();
    for id in nodes.map(|(_, &number)| node_id(number)) {
        if holders.len() == copies {
            break;
        }
        if !holders.contains(&id) {
            holders.push(id);
        }
    }

    if let Some((_primary, replicas)) = holders.split_first_mut() {
        replicas.sort();
    }
    holders
}
