//! The points of a ring, as `ring_debug` lists them.

use std::collections::BTreeMap;

use ex01_protocol::{NodeNumber, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::generators::rings_of;
use crate::judge::model::{Query, Ring, queries};
use crate::judge::{FEW_CASES, NODES, ONE_COPY, RING, TWO_COPIES, ring, scenarios};

/// The slot for single-node rings.
const ALONE: Slot = 100;

/// R2: the ring has `virtual_nodes` times `weight` points for each current member.
pub fn points_are_virtual_nodes_times_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    let rings = rings_of(1..=40_u16, Just(ONE_COPY), NODES.collect());
    let scripts = (rings, any::<bool>()).prop_map(|(ring, first_node_leaves)| {
        let mut script = ring.then([]);
        if first_node_leaves {
            script.push(remove_node(RING, ring.nodes[0]));
        }
        script.push(points(RING));
        script
    });

    let fixed = [scenarios::prefixed_ids(TWO_COPIES, &[points(RING)])];

    let verdict = property.cases(FEW_CASES).forall(scripts, point_count_matches);
    verdict.and_then(|| property.every(fixed, point_count_matches))
}

/// Requires that `ring_debug` lists as many points as the model has.
pub fn point_count_matches(case: &Case<'_, Script>) -> Result<(), Violation> {
    for query in queries(case) {
        let Response::points(positions) = query.response else {
            continue;
        };

        let expected = query.ring.point_count();
        let actual = positions.len();
        ensure!(
            actual == expected,
            Violation::new(query.at, format!("len() == {expected}"), format!("len() == {actual}"))
        );
    }
    Ok(())
}

/// Rejects a ring with members but no points, for which the other properties would hold trivially.
fn require_points(query: &Query<'_>, positions: &[u64]) -> Result<(), Violation> {
    if positions.is_empty() && !query.ring.members.is_empty() {
        let expected = format!("len() == {}", query.ring.point_count());
        return Err(Violation::new(query.at, expected, "[]").rule("`ring_debug` lists the points of every member."));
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
