//! Checks of the number, order and independence of ring points.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;

use crate::judge::{
    FEW_CASES, ONE_COPY, RING, TWO_COPIES,
    model::{Circle, Ring, Rings},
    nodes,
    progress::{MANY_POINTS, require_result},
    ring, scenarios, some_of, virtual_nodes,
};

/// R2: the ring has `virtual_nodes` times `weight` points for each current member.
pub fn points_are_virtual_nodes_times_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    // Ambiguous labels make points of `n1` collide with those of `n11`.
    let nodes = some_of(vec![0, 1, 2, 10, 11]);
    let script = (1..=40_u16, nodes, any::<bool>()).prop_map(|(virtual_nodes, nodes, leaves)| {
        let mut script = ring(RING, virtual_nodes, ONE_COPY, &nodes);
        if leaves {
            script.push(remove_node(RING, nodes[0]));
        }
        script.push(points(RING));
        script
    });
    property
        .cases(FEW_CASES)
        .forall(script, point_count_matches)
        .and_then(|| {
            let mut scripts = scenarios::all(TWO_COPIES, &[points(RING)]);
            scripts.extend([12, 1030].map(|count| {
                [
                    ring(RING, count, ONE_COPY, &[1, 11]),
                    vec![points(RING), remove_node(RING, 1), points(RING)],
                ]
                .concat()
            }));
            property.every(scripts, point_count_matches)
        })
}

fn point_count_matches(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    for (at, step, response) in case.steps() {
        if let (Step::points { r }, Response::points(positions)) = (step, response) {
            let (expected, got) = (rings.get(*r).point_count(), positions.len());
            ensure!(
                got == expected,
                Violation::new(at, format!("{expected} points"), format!("{got} points"))
            );
        }
        rings.apply(step);
    }
    Ok(())
}

/// R2: `ring_debug` lists positions in ascending order, each once.
pub fn points_are_sorted(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), nodes())
        .prop_map(|(virtual_nodes, nodes)| [ring(RING, virtual_nodes, ONE_COPY, &nodes), vec![points(RING)]].concat());
    let verdict = property
        .cases(FEW_CASES)
        .forall(script, is_sorted)
        .and_then(|| property.every(scenarios::small(ONE_COPY, &[points(RING)]), is_sorted));

    // A single point is always sorted.
    let listed = [ring(RING, MANY_POINTS, ONE_COPY, &[0, 1]), vec![points(RING)]].concat();
    require_result(property, verdict, &listed, "`ring_debug` lists fewer than two points")
}

fn is_sorted(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    for (at, step, response) in case.steps() {
        if let (Step::points { r }, Response::points(positions)) = (step, response) {
            has_points(&rings.get(*r), at, positions)?;
            if let Some(pair) = positions.windows(2).find(|pair| pair[0] >= pair[1]) {
                let text = format!("{} comes before {}", pair[0], pair[1]);
                return Err(Violation::new(at, "strictly ascending positions", text));
            }
        }
        rings.apply(step);
    }
    Ok(())
}

/// R2: a node's points do not depend on the other nodes.
pub fn points_of_a_node_do_not_depend_on_other_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), nodes()).prop_map(|(virtual_nodes, nodes)| {
        let together = [ring(RING, virtual_nodes, ONE_COPY, &nodes), vec![points(RING)]].concat();
        [scenarios::read_points(virtual_nodes, ONE_COPY, &nodes), together].concat()
    });
    property
        .cases(FEW_CASES)
        .forall(script, is_union_of_nodes)
        .and_then(|| property.every(scenarios::with_points(ONE_COPY, &[points(RING)]), is_union_of_nodes))
}

fn is_union_of_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut rings = Rings::default();
    let mut known = KnownPoints::default();
    for (at, step, response) in case.steps() {
        known.learn(&rings, at, step, response)?;
        if let (Step::points { r }, Response::points(positions)) = (step, response)
            && let Some(circle) = Circle::of(&rings.get(*r), &known.0)
        {
            let mut positions = positions.clone();
            positions.sort_unstable();
            if positions != circle.positions() {
                let expected = format!("{:?}, as on the single-node rings", circle.positions());
                return Err(Violation::new(at, expected, format!("{positions:?}")));
            }
        }
        rings.apply(step);
    }
    Ok(())
}

/// Rejects members without points, for which the other properties would hold trivially.
fn has_points(ring: &Ring, at: usize, positions: &[u64]) -> Result<(), Violation> {
    if positions.is_empty() && !ring.members.is_empty() {
        return Err(Violation::new(
            at,
            format!("{} points", ring.point_count()),
            "no points",
        ));
    }
    Ok(())
}

/// The reported points of each node, by virtual nodes, replication factor and node number.
#[derive(Default)]
pub struct KnownPoints(pub BTreeMap<(usize, usize, u16), Vec<u64>>);

impl KnownPoints {
    /// Records the points in a response about a single-node ring.
    pub fn learn(&mut self, rings: &Rings, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        if let (Step::points { r }, Response::points(positions)) = (step, response) {
            let ring = rings.get(*r);
            has_points(&ring, at, positions)?;
            if ring.members.len() == 1 {
                let only = ring.members.iter().map(|n| (ring.virtual_nodes, ring.replication, *n));
                self.0.extend(only.map(|key| (key, positions.clone())));
            }
        }
        Ok(())
    }
}
