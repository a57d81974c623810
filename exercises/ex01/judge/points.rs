//! The points of a ring: how many, in which order, and whose.

use std::collections::BTreeMap;

use ex01_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::{
    FEWER, RING,
    model::{Circle, Ring, Rings},
    nodes, ring, some_of, virtual_nodes,
};

/// Where rings of a single node are made, one slot a node.
const ALONE: Slot = 100;

/// R2: a node has `virtual_nodes` times its weight of points, and takes them along when it leaves.
pub fn points_are_virtual_nodes_times_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    // A point of `n1` with a careless label is one of `n11`.
    let nodes = some_of(vec![0, 1, 2, 10, 11]);
    let script = (1..=40_u16, nodes, any::<bool>()).prop_map(|(virtual_nodes, nodes, leaves)| {
        let mut script = ring(RING, virtual_nodes, 1, &nodes);
        if leaves {
            script.push(remove_node(RING, nodes[0]));
        }
        script.push(points(RING));
        script
    });
    property.cases(FEWER).forall(script, |case: &Case<'_, Script>| {
        let mut rings = Rings::default();
        for (at, step, seen) in case.steps() {
            if let (Step::points { r }, Response::points(positions)) = (step, seen) {
                let (expected, got) = (rings.get(*r).point_count(), positions.len());
                if got != expected {
                    let text = format!("virtual_nodes times the weights is {expected}, not {got} positions");
                    return Err(Violation::at(at, text));
                }
            }
            rings.apply(step);
        }
        Ok(())
    })
}

/// R2: `ring_debug` lists positions in ascending order, each once.
pub fn points_are_sorted(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), nodes())
        .prop_map(|(virtual_nodes, nodes)| [ring(RING, virtual_nodes, 1, &nodes), vec![points(RING)]].concat());
    property.forall(script, |case: &Case<'_, Script>| {
        let mut rings = Rings::default();
        for (at, step, seen) in case.steps() {
            if let (Step::points { r }, Response::points(positions)) = (step, seen) {
                has_points(&rings.get(*r), at, positions)?;
                if let Some(pair) = positions.windows(2).find(|pair| pair[0] >= pair[1]) {
                    let text = format!("{} comes before {}", pair[0], pair[1]);
                    return Err(Violation::at(at, text));
                }
            }
            rings.apply(step);
        }
        Ok(())
    })
}

/// R2: a ring has the points that its nodes have when each is alone.
pub fn points_depend_on_their_node_alone(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (virtual_nodes(), nodes()).prop_map(|(virtual_nodes, nodes)| {
        let together = [ring(RING, virtual_nodes, 1, &nodes), vec![points(RING)]].concat();
        [introductions(virtual_nodes, 1, &nodes), together].concat()
    });
    property.forall(script, |case: &Case<'_, Script>| {
        let mut rings = Rings::default();
        let mut known = KnownPoints::default();
        for (at, step, seen) in case.steps() {
            known.learn(&rings, at, step, seen)?;
            if let (Step::points { r }, Response::points(positions)) = (step, seen)
                && let Some(circle) = Circle::of(&rings.get(*r), &known.0)
            {
                let mut positions = positions.clone();
                positions.sort_unstable();
                if positions != circle.positions() {
                    let text = "these are not the points that the nodes have when each is alone";
                    return Err(Violation::at(at, text));
                }
            }
            rings.apply(step);
        }
        Ok(())
    })
}

/// Asks for the points of each of these nodes, alone on a ring: then the circle of any ring of them with this configuration is known.
pub fn introductions(virtual_nodes: u16, replication: u8, nodes: &[u8]) -> Vec<Step> {
    let introduction = |(r, n): (Slot, &u8)| [ring(r, virtual_nodes, replication, &[*n]), vec![points(r)]].concat();
    (ALONE..).zip(nodes).flat_map(introduction).collect()
}

/// Objects to nodes without points: whatever is said of points would hold for them.
fn has_points(ring: &Ring, at: usize, positions: &[u64]) -> Result<(), Violation> {
    if positions.is_empty() && !ring.members.is_empty() {
        return Err(Violation::at(at, "the ring has nodes, so it has points"));
    }
    Ok(())
}

/// What the submission said of the points of single nodes, by virtual nodes, replication factor and number of the node: points
/// may depend on the whole configuration.
#[derive(Default)]
pub struct KnownPoints(pub BTreeMap<(usize, usize, u8), Vec<u64>>);

impl KnownPoints {
    /// Notes the answer if it is about a ring of one node.
    pub fn learn(&mut self, rings: &Rings, at: usize, step: &Step, seen: &Response) -> Result<(), Violation> {
        if let (Step::points { r }, Response::points(positions)) = (step, seen) {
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
