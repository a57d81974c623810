//! Random schedules of a cluster, and the observed state of its nodes after each step.

use std::collections::BTreeMap;

use ex27_protocol::{NodeIndex, NodeSet, NodeState, Response, Step, steps::*};
use judge::Violation;
use proptest::{collection::vec, prelude::*};

use crate::judge::Case;

/// The nodes, as reports name them.
pub const N1: NodeIndex = 0;
pub const N2: NodeIndex = 1;
pub const N3: NodeIndex = 2;
pub const N4: NodeIndex = 3;
pub const N5: NodeIndex = 4;

/// The reach of a message that is lost.
pub const NOBODY: NodeSet = 0;

/// Returns the reach of a message that arrives at these nodes.
pub fn reaching(nodes: &[NodeIndex]) -> NodeSet {
    let mut set = NOBODY;
    for node in nodes {
        set |= 1 << node;
    }
    set
}

/// Returns the set of all nodes in a cluster of this size.
pub fn everyone(size: u8) -> NodeSet {
    (1 << size) - 1
}

/// The last observed state of each node. Absent nodes are in their initial state.
pub type Nodes = BTreeMap<NodeIndex, NodeState>;

/// A cluster step and its effect.
pub struct Transition<'a> {
    /// The index of the step.
    pub at: usize,
    pub step: &'a Step,
    /// All nodes before the step.
    pub before: &'a Nodes,
    /// All nodes after the step.
    pub after: &'a Nodes,
    /// The new states of the nodes that took part in the step.
    pub involved: &'a [NodeState],
}

/// Calls `check` for each step of the cluster, and returns the first violation.
pub fn for_each_transition(
    case: &Case<'_>,
    mut check: impl FnMut(&Transition<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let mut has_cluster = false;
    let mut nodes = Nodes::new();

    for (at, step, response) in case.steps() {
        has_cluster |= matches!(step, Step::new_cluster { .. });

        if has_cluster && let Some(involved) = involved_nodes(response) {
            let before = nodes.clone();
            for state in involved {
                nodes.insert(state.node, state.clone());
            }
            check(&Transition {
                at,
                step,
                before: &before,
                after: &nodes,
                involved,
            })?;
        }
    }
    Ok(())
}

/// Returns the states of the nodes that took part in a step, if that step is an event in a cluster.
pub fn involved_nodes(response: &Response) -> Option<&[NodeState]> {
    match response {
        Response::campaign(states)
        | Response::propose(states)
        | Response::send_heartbeat(states)
        | Response::take_snapshot(states)
        | Response::redeliver(states)
        | Response::stabilize(states) => Some(&states.0),
        _ => None,
    }
}

/// Generates a schedule for a cluster of this size: a series of candidacies, each followed by
/// commands, heartbeats, snapshots and delayed requests.
pub fn schedules(size: u8) -> impl Strategy<Value = Vec<Step>> {
    vec(candidacy(size), 2..8).prop_map(move |candidacies| {
        let mut script = vec![new_cluster(size)];
        script.extend(candidacies.concat());
        script
    })
}

/// Generates a candidacy and the events that follow the candidacy.
fn candidacy(size: u8) -> impl Strategy<Value = Vec<Step>> {
    let parts = (0..size).prop_flat_map(move |candidate| {
        let events = vec(event(size, candidate), 0..6);
        (Just(candidate), reach(size), events)
    });
    parts.prop_map(|(candidate, reach, events)| [vec![campaign(candidate, reach)], events].concat())
}

/// Generates a schedule of three nodes whose logs diverge: leaders change often, and each leader's
/// commands reach at most one other node.
pub fn diverging_schedules() -> impl Strategy<Value = Vec<Step>> {
    const SIZE: u8 = 3;

    let leadership = (0..SIZE, 1..SIZE, any::<bool>()).prop_map(|(leader, distance, is_isolated)| {
        let voter = reaching(&[(leader + distance) % SIZE]);
        let command_reach = if is_isolated { NOBODY } else { voter };

        // The first candidacy may only teach the candidate the current term.
        [
            campaign(leader, voter),
            campaign(leader, voter),
            propose(leader, command_reach),
        ]
    });

    vec(leadership, 6..12).prop_map(|leaderships| {
        let mut script = vec![new_cluster(SIZE)];
        script.extend(leaderships.concat());
        script
    })
}

/// Generates the nodes that a message reaches: all, some or none.
fn reach(size: u8) -> impl Strategy<Value = NodeSet> {
    let all = everyone(size);
    prop_oneof![1 => Just(all), 3 => NOBODY..=all, 1 => Just(NOBODY)]
}

/// Generates an event, usually an action of `leader`.
fn event(size: u8, leader: NodeIndex) -> impl Strategy<Value = Step> {
    let node = || 0..size;
    prop_oneof![
        8 => reach(size).prop_map(move |reach| propose(leader, reach)),
        2 => reach(size).prop_map(move |reach| send_heartbeat(leader, reach)),
        2 => node().prop_map(take_snapshot),
        4 => (node(), node(), 0..4_u8).prop_map(|(from, to, age)| redeliver(from, to, age)),
        2 => (node(), reach(size)).prop_map(|(node, reach)| propose(node, reach)),
        1 => (node(), reach(size)).prop_map(|(node, reach)| campaign(node, reach)),
    ]
}
