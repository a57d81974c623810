//! Texts and enumerations.

use ex20::{ByzantineBehavior, DistributedChallenge, FailureMode, Fallacies, NodeState, distribution_reasons};
use ex20_protocol::{Behavior, Failure, Node, name};

pub(super) fn fallacies() -> Vec<String> {
    let texts: [&'static str; 8] = [
        Fallacies::network_is_reliable(),
        Fallacies::latency_is_zero(),
        Fallacies::bandwidth_is_infinite(),
        Fallacies::network_is_secure(),
        Fallacies::topology_doesnt_change(),
        Fallacies::one_administrator(),
        Fallacies::transport_cost_is_zero(),
        Fallacies::network_is_homogeneous(),
    ];
    texts.map(str::to_owned).to_vec()
}

pub(super) fn reasons() -> Vec<String> {
    let texts: [&'static str; 5] = [
        distribution_reasons::SCALABILITY,
        distribution_reasons::AVAILABILITY,
        distribution_reasons::LATENCY,
        distribution_reasons::DATA_LOCALITY,
        distribution_reasons::RESOURCE_SHARING,
    ];
    texts.map(str::to_owned).to_vec()
}

/// Clones each challenge, and returns the index of the clone's variant.
pub(super) fn challenges() -> Vec<u8> {
    let all = [
        DistributedChallenge::NetworkPartition,
        DistributedChallenge::ClockSkew,
        DistributedChallenge::ProcessCrash,
        DistributedChallenge::MessageLoss,
        DistributedChallenge::MessageDelay,
        DistributedChallenge::MessageReorder,
        DistributedChallenge::MessageDuplication,
    ];
    all.iter().map(|challenge| variant_index(challenge.clone())).collect()
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn variant_index(challenge: DistributedChallenge) -> u8 {
    match challenge {
        DistributedChallenge::NetworkPartition => 0,
        DistributedChallenge::ClockSkew => 1,
        DistributedChallenge::ProcessCrash => 2,
        DistributedChallenge::MessageLoss => 3,
        DistributedChallenge::MessageDelay => 4,
        DistributedChallenge::MessageReorder => 5,
        DistributedChallenge::MessageDuplication => 6,
        _ => u8::MAX,
    }
}

pub(super) fn to_failure_mode(failure: Failure) -> FailureMode {
    match failure {
        Failure::Partial(nodes) => FailureMode::Partial(nodes.into_iter().map(name).collect()),
        Failure::Byzantine(node, behavior) => FailureMode::Byzantine {
            node_id: name(node),
            behavior: to_byzantine_behavior(behavior),
        },
        Failure::FailStop(node) => FailureMode::FailStop { node_id: name(node) },
        Failure::Other => FailureMode::Partial(Vec::new()),
    }
}

fn to_byzantine_behavior(behavior: Behavior) -> ByzantineBehavior {
    match behavior {
        Behavior::SendWrongData | Behavior::Other => ByzantineBehavior::SendWrongData,
        Behavior::SendConflictingMessages => ByzantineBehavior::SendConflictingMessages,
        Behavior::SelectivelyRespond => ByzantineBehavior::SelectivelyRespond,
        Behavior::Impersonate => ByzantineBehavior::Impersonate,
    }
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
pub(super) fn from_failure_mode(mode: FailureMode) -> Failure {
    match mode {
        FailureMode::Partial(ids) => Failure::Partial(ids.iter().map(|id| node_with_id(id)).collect()),
        FailureMode::Byzantine { node_id, behavior } => {
            Failure::Byzantine(node_with_id(&node_id), from_byzantine_behavior(behavior))
        }
        FailureMode::FailStop { node_id } => Failure::FailStop(node_with_id(&node_id)),
        _ => Failure::Other,
    }
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn from_byzantine_behavior(behavior: ByzantineBehavior) -> Behavior {
    match behavior {
        ByzantineBehavior::SendWrongData => Behavior::SendWrongData,
        ByzantineBehavior::SendConflictingMessages => Behavior::SendConflictingMessages,
        ByzantineBehavior::SelectivelyRespond => Behavior::SelectivelyRespond,
        ByzantineBehavior::Impersonate => Behavior::Impersonate,
        _ => Behavior::Other,
    }
}

/// Returns the index of the node with this ID, or `Node::MAX` if no node has the ID.
fn node_with_id(id: &str) -> Node {
    (0..Node::MAX).find(|node| name(*node) == id).unwrap_or(Node::MAX)
}

/// Compares each of the four states with a clone of each state.
pub(super) fn compare_states() -> Vec<bool> {
    let states = [
        NodeState::Healthy,
        NodeState::Degraded,
        NodeState::Failed,
        NodeState::Partitioned,
    ];
    let clones = states.clone();

    let mut comparisons = Vec::new();
    for state in &states {
        for clone in &clones {
            comparisons.push(state == clone);
        }
    }
    comparisons
}
