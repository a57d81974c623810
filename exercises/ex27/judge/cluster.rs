//! Random schedules of a cluster, and the observed state of its nodes after each step.

use std::collections::BTreeMap;

use ex27_protocol::{NodeIndex, NodeSet, NodeState, Response, Role, Script, Step, steps::*};
use judge::{Case, Violation};
use proptest::{collection::vec, prelude::*};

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
    nodes.iter().fold(NOBODY, |set, node| set | 1 << node)
}

/// The last observed state of each node. Absent nodes are in their initial state.
pub type Nodes = BTreeMap<NodeIndex, NodeState>;

/// A cluster step and its effect.
pub struct Transition<'a> {
    /// The index of the step.
    pub at: usize,
    pub step: &'a Step,
    /// All nodes before the step.
    pub was: &'a Nodes,
    /// All nodes after the step.
    pub now: &'a Nodes,
    /// The new states of the nodes that took part in the step.
    pub views: &'a [NodeState],
}

impl Transition<'_> {
    /// Returns the old and the new state of each node that took part in the step.
    pub fn changes(&self) -> impl Iterator<Item = (NodeState, &NodeState)> {
        self.views.iter().map(|view| {
            (
                self.was.get(&view.node).cloned().unwrap_or_else(|| new(view.node)),
                view,
            )
        })
    }
}

fn new(node: NodeIndex) -> NodeState {
    NodeState {
        node,
        role: Role::Follower,
        term: 0,
        commit: 0,
        entries: Vec::new(),
        state: Vec::new(),
    }
}

/// Checks `predicate` after each cluster step.
pub fn follow(
    case: &Case<'_, Script>,
    mut predicate: impl FnMut(&Transition<'_>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let mut now = Nodes::new();
    for (at, step, seen) in case
        .steps()
        .skip_while(|(_, step, _)| !matches!(step, Step::cluster { .. }))
    {
        let (Response::campaign(touched_states)
        | Response::propose(touched_states)
        | Response::send_heartbeat(touched_states)
        | Response::take_snapshot(touched_states)
        | Response::again(touched_states)
        | Response::stabilize(touched_states)) = seen
        else {
            continue;
        };
        let was = now.clone();
        now.extend(touched_states.0.iter().map(|view| (view.node, view.clone())));
        let transition = Transition {
            at,
            step,
            was: &was,
            now: &now,
            views: &touched_states.0,
        };
        predicate(&transition)?;
    }
    Ok(())
}

/// Returns the name of a node in reports.
pub fn name(node: NodeIndex) -> String {
    format!("n{}", node.saturating_add(1))
}

/// Generates a schedule: a series of candidacies, each followed by commands, heartbeats, snapshots
/// and delayed requests.
pub fn schedule(nodes: impl Strategy<Value = u8>) -> impl Strategy<Value = Vec<Step>> {
    nodes.prop_flat_map(|nodes| {
        let candidacies = vec(candidacy(nodes), 2..8);
        candidacies.prop_map(move |candidacies| [vec![cluster(nodes)], candidacies.concat()].concat())
    })
}

/// Generates a candidacy and the events that follow it.
fn candidacy(nodes: u8) -> impl Strategy<Value = Vec<Step>> {
    (0..nodes, reach(nodes)).prop_flat_map(move |(leader, reach)| {
        vec(event(nodes, leader), 0..6).prop_map(move |events| [vec![campaign(leader, reach)], events].concat())
    })
}

/// Generates the nodes that a message reaches: all, some or none.
fn reach(nodes: u8) -> impl Strategy<Value = NodeSet> {
    let all: NodeSet = (1 << nodes) - 1;
    prop_oneof![1 => Just(all), 3 => 0..=all, 1 => Just(0)]
}

/// Generates an event, usually an action of `leader`.
fn event(nodes: u8, leader: NodeIndex) -> impl Strategy<Value = Step> {
    prop_oneof![
        8 => reach(nodes).prop_map(move |reach| propose(leader, reach)),
        2 => reach(nodes).prop_map(move |reach| send_heartbeat(leader, reach)),
        2 => (0..nodes).prop_map(take_snapshot),
        4 => (0..nodes, 0..nodes, 0..4_u8).prop_map(|(from, to, back)| again(from, to, back)),
        2 => (0..nodes, reach(nodes)).prop_map(|(node, reach)| propose(node, reach)),
        1 => (0..nodes, reach(nodes)).prop_map(|(node, reach)| campaign(node, reach)),
    ]
}
