//! The model of a system of nodes, and the parts from which its scripts are built.

use crate::judge::network_model::Network;
use ex20_protocol::{Behavior, CONTENT, Delivery, Failure, Node, State, Step, steps::*};
use proptest::{collection::vec, prelude::*, sample::select};

pub const STATES: [State; 4] = [State::Healthy, State::Degraded, State::Failed, State::Partitioned];
/// All states, with `Healthy` twice, so that generators pick it more often.
pub const MOSTLY_HEALTHY: [State; 5] = [
    State::Healthy,
    State::Healthy,
    State::Degraded,
    State::Failed,
    State::Partitioned,
];
const BEHAVIORS: [Behavior; 4] = [
    Behavior::SendWrongData,
    Behavior::SendConflictingMessages,
    Behavior::SelectivelyRespond,
    Behavior::Impersonate,
];

/// The number of nodes between which generated messages are sent.
pub const NODES: Node = 5;
/// The number of nodes that generated failures name. A system of [`NODES`] nodes lacks the last.
pub const NAMED_NODES: Node = NODES + 1;
/// The size of a system in which `n1` is a prefix of other names.
pub const SIMILAR_NAMES: Node = 12;
/// A node that the systems of that size lack.
pub const UNKNOWN: Node = 99;

/// Returns the step that creates a system of healthy nodes.
pub fn healthy(size: Node) -> Step {
    system(vec![State::Healthy; usize::from(size)])
}

/// Returns the step that sends a message with the usual content.
pub fn send(from: Node, to: Node) -> Step {
    message(from, to, CONTENT)
}

/// Returns the two failures that stop `node` alone.
pub fn stops_of(node: Node) -> [Failure; 2] {
    [Failure::FailStop(node), Failure::Partial(vec![node])]
}

pub fn any_failure() -> impl Strategy<Value = Failure> {
    prop_oneof![
        vec(0..NAMED_NODES, 0..4).prop_map(Failure::Partial),
        (0..NAMED_NODES, select(&BEHAVIORS)).prop_map(|(node, behavior)| Failure::Byzantine(node, behavior)),
        (0..NAMED_NODES).prop_map(Failure::FailStop),
    ]
}

/// Generates the creation of a system of `size` nodes, each in one of these `states`.
pub fn system_of(size: Node, states: &'static [State]) -> impl Strategy<Value = Step> {
    vec(select(states), usize::from(size)).prop_map(system)
}

/// Generates a sender and a different recipient.
pub fn distinct_nodes() -> impl Strategy<Value = (Node, Node)> {
    (0..NODES, 1..NODES).prop_map(|(from, offset)| (from, (from + offset) % NODES))
}

/// The system and its network after some steps.
#[derive(Default)]
pub struct Model {
    /// The settings that the next system will get.
    next_network: Network,
    /// The settings of the system's network.
    pub network: Network,
    pub nodes: Vec<State>,
}

impl Model {
    /// Makes the change that `step` makes to a correct system.
    pub fn apply(&mut self, step: &Step) {
        match step {
            Step::network { .. } => self.next_network.apply(step),
            Step::inject { failure } => self.inject(failure),
            Step::system { states } => {
                self.nodes = states.clone();
                self.network = self.next_network;
            }
            _ => {}
        }
    }

    fn inject(&mut self, failure: &Failure) {
        match failure {
            Failure::FailStop(node) => self.set_state(*node, State::Failed),
            Failure::Partial(nodes) => {
                for &node in nodes {
                    self.set_state(node, State::Failed);
                }
            }
            Failure::Byzantine(node, _) => {
                if self.state(*node) == State::Healthy {
                    self.set_state(*node, State::Degraded);
                }
            }
        }
    }

    /// Sets the state of `node`, if the node exists.
    fn set_state(&mut self, node: Node, state: State) {
        if let Some(current) = self.nodes.get_mut(usize::from(node)) {
            *current = state;
        }
    }

    /// Returns a node's state. An unknown node behaves like a failed node.
    pub fn state(&self, node: Node) -> State {
        self.nodes.get(usize::from(node)).copied().unwrap_or(State::Failed)
    }

    /// Returns the errors that the states of two nodes allow for a message between them. If there
    /// are none, the network decides.
    pub fn refusals(&self, from: Node, to: Node) -> Vec<Delivery> {
        let states = [self.state(from), self.state(to)];

        let mut refusals = Vec::new();
        if states.contains(&State::Failed) {
            refusals.push(Delivery::ConnectionRefused);
        }
        if states.contains(&State::Partitioned) {
            refusals.push(Delivery::Partitioned);
        }
        refusals
    }
}
