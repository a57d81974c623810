//! Texts and enumerations.

use ex20::{ByzantineBehavior, FailureMode, Fallacies, distribution_reasons};
use ex20_protocol::{Behavior, Failure, name};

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

pub(super) fn to_failure_mode(failure: Failure) -> FailureMode {
    match failure {
        Failure::Partial(nodes) => FailureMode::Partial(nodes.into_iter().map(name).collect()),
        Failure::Byzantine(node, behavior) => FailureMode::Byzantine {
            node_id: name(node),
            behavior: to_byzantine_behavior(behavior),
        },
        Failure::FailStop(node) => FailureMode::FailStop { node_id: name(node) },
    }
}

fn to_byzantine_behavior(behavior: Behavior) -> ByzantineBehavior {
    match behavior {
        Behavior::SendWrongData => ByzantineBehavior::SendWrongData,
        Behavior::SendConflictingMessages => ByzantineBehavior::SendConflictingMessages,
        Behavior::SelectivelyRespond => ByzantineBehavior::SelectivelyRespond,
        Behavior::Impersonate => ByzantineBehavior::Impersonate,
    }
}
