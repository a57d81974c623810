//! Checks of the number, order and independence of ring points.

use std::collections::BTreeMap;

use ex01_protocol::{NodeNumber, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::generators::{rings_of, small_rings};
use crate::judge::model::{Query, Ring, queries};
use crate::judge::progress::require_result;
use crate::judge::{
    AMBIGUOUS_NODES, FEW_CASES, MANY_POINTS, ONE_COPY, RING, TWO_COPIES, TWO_DIGIT_POINTS, ring, scenarios,
};

/// The slot for single-node rings.
const ALONE: Slot = 100;

/// R2: the ring has `virtual_nodes` times `weight` points for each current member.
pub fn points_are_virtual_nodes_times_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    const PAST_1024_POINTS: u16 = 1030;

    // Ambiguous labels make points of `n1` collide with points of `n10` and `n11`.
    let rings = rings_of(1..=40_u16, Just(ONE_COPY), vec![0, 1, 2, 10, 11]);
    let scripts = (rings, any::<bool>()).prop_map(|(ring, first_node_leaves)| {
        let mut script = ring.then([]);
        if first_node_leaves {
            script.push(remove_node(RING, ring.nodes[0]));
        }
        script.push(points(RING));
        script
    });

    let mut fixed = scenarios::all(TWO_COPIES, &[points(RING)]);
    for virtual_nodes in [TWO_DIGIT_POINTS, PAST_1024_POINTS] {
        let mut labels_collide = ring(RING, virtual_nodes, ONE_COPY, &AMBIGUOUS_NODES);
        labels_collide.extend([points(RING), remove_node(RING, AMBIGUOUS_NODES[0]), points(RING)]);
        fixed.push(labels_collide);
    }

    let verdict = property.cases(FEW_CASES).forall(scripts, point_count_matches);
    verdict.and_then(|| property.every(fixed, point_count_matches))
}

/// Requires that `ring_debug` lists as many points as the model has.
fn point_count_matches(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        let Response::points(positions) = query.response else {
            continue;
        };

        let expected = query.ring.point_count();
        let actual = positions.len();
        ensure!(
            actual == expected,
            Violation::new(query.at, format!("{expected} points"), format!("{actual} points"))
        );
    }
    Ok(())
}

/// R2: `ring_debug` lists positions in ascending order, each once.
pub fn points_are_sorted(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = small_rings(Just(ONE_COPY)).prop_map(|ring| ring.then([points(RING)]));
    let fixed = scenarios::small(ONE_COPY, &[points(RING)]);

    let verdict = property.cases(FEW_CASES).forall(scripts, positions_ascend);
    let verdict = verdict.and_then(|| property.every(fixed, positions_ascend));

    // A single point is always sorted.
    let mut many_points = ring(RING, MANY_POINTS, ONE_COPY, &[0, 1]);
    many_points.push(points(RING));
    require_result(
        property,
        verdict,
        &many_points,
        "`ring_debug` lists fewer than two points",
    )
}

/// Requires that each position in `ring_debug` is greater than the position before.
fn positions_ascend(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        let Response::points(positions) = query.response else {
            continue;
        };
        require_points(&query, positions)?;

        if let Some(pair) = positions.windows(2).find(|pair| pair[0] >= pair[1]) {
            let actual = format!("{} comes before {}", pair[0], pair[1]);
            return Err(Violation::new(query.at, "strictly ascending positions", actual));
        }
    }
    Ok(())
}

/// R2: a node's points do not depend on the other nodes.
pub fn points_of_a_node_do_not_depend_on_other_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = small_rings(Just(ONE_COPY)).prop_map(|ring| read_points_first(ring.then([points(RING)])));
    let fixed = scenarios::all(ONE_COPY, &[points(RING)])
        .into_iter()
        .map(read_points_first);

    let verdict = property.cases(FEW_CASES).forall(scripts, points_are_the_union_of_nodes);
    verdict.and_then(|| property.every(fixed, points_are_the_union_of_nodes))
}

/// Requires that a ring has exactly the points that its members have on single-node rings.
fn points_are_the_union_of_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut known = KnownPoints::default();
    for query in queries(case) {
        known.learn(&query)?;

        let Response::points(positions) = query.response else {
            continue;
        };
        let Some(circle) = known.circle(&query.ring) else {
            continue;
        };

        let expected: Vec<u64> = circle.into_keys().collect();
        let mut actual = positions.clone();
        actual.sort_unstable();

        if actual != expected {
            let expected = format!("{expected:?}, as on the single-node rings");
            return Err(Violation::new(query.at, expected, format!("{actual:?}")));
        }
    }
    Ok(())
}

/// Rejects a ring with members but no points, for which the other properties would hold trivially.
fn require_points(query: &Query<'_>, positions: &[u64]) -> Result<(), Violation> {
    if positions.is_empty() && !query.ring.members.is_empty() {
        let expected = format!("{} points", query.ring.point_count());
        return Err(Violation::new(query.at, expected, "no points"));
    }
    Ok(())
}

/// Prefixes `script`, which starts by building a ring, with steps that read the points of each
/// initial member on a single-node ring of the same configuration.
pub fn read_points_first(script: Vec<Step>) -> Vec<Step> {
    let Step::create {
        virtual_nodes,
        replication,
        ..
    } = script[0]
    else {
        unreachable!("the script first creates its ring")
    };

    let mut steps = Vec::new();
    for step in &script[1..] {
        let Step::add_node { number, .. } = *step else {
            break;
        };
        steps.extend(ring(ALONE, virtual_nodes, replication, &[number]));
        steps.push(points(ALONE));
    }

    steps.extend(script);
    steps
}

/// The node at each point of a ring, by position.
pub type Circle = BTreeMap<u64, NodeNumber>;

/// The positions that the submission reported for each single-node ring.
#[derive(Default)]
pub struct KnownPoints(BTreeMap<Ring, Vec<u64>>);

impl KnownPoints {
    /// Records the positions in `query`, if it lists the points of a single-node ring. Fails if a
    /// ring with members lists no points.
    pub fn learn(&mut self, query: &Query<'_>) -> Result<(), Violation> {
        let Response::points(positions) = query.response else {
            return Ok(());
        };
        require_points(query, positions)?;

        if query.ring.members.len() == 1 {
            self.0.insert(query.ring.clone(), positions.clone());
        }
        Ok(())
    }

    /// Assembles the circle of `ring` from the points of its members. Returns `None` if the points
    /// of a member are unknown, or if two points collide.
    pub fn circle(&self, ring: &Ring) -> Option<Circle> {
        let mut circle = Circle::new();
        for &member in &ring.members {
            let single_node_ring = Ring::new(ring.config).with(member);

            for &position in self.0.get(&single_node_ring)? {
                let collides = circle.insert(position, member).is_some();
                if collides {
                    return None;
                }
            }
        }
        Some(circle)
    }
}
