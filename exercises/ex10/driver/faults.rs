//! Conversions between plans and the steps of a scenario.

use super::{HOUR, network, probability};
use ex10::{ChaosStep, FaultSpec, FaultTarget, FaultType, LatencyConfig};
use ex10_protocol::{Fault, Injection, Pair, Plan, Target};

/// The size of a `MemoryPressure`, which has no effect of its own.
const PRESSURE_BYTES: u32 = 1 << 20;

fn fault_type(fault: &Fault) -> FaultType {
    match *fault {
        Fault::NetworkPartition(kind) => FaultType::NetworkPartition(network::partition_type(kind)),
        Fault::NetworkLatency => FaultType::NetworkLatency(LatencyConfig::Fixed(HOUR)),
        Fault::NetworkDrop(percent) => FaultType::NetworkDrop(probability(percent)),
        Fault::ClockSkew(hours) => FaultType::ClockSkew(i64::from(hours) * HOUR.as_millis() as i64),
        Fault::ProcessCrash => FaultType::ProcessCrash,
        Fault::ProcessPause => FaultType::ProcessPause,
        Fault::DiskFull => FaultType::DiskFull,
        Fault::MemoryPressure => FaultType::MemoryPressure(PRESSURE_BYTES as _),
    }
}

pub(super) fn name(id: u32) -> String {
    format!("fault{id}")
}

pub(super) fn nodes_of(pair: Pair) -> [String; 2] {
    [2 * pair + 1, 2 * pair + 2].map(network::name)
}

fn target(target: Target) -> FaultTarget {
    match target {
        Target::FirstOfPair(pair) => FaultTarget::Node(nodes_of(pair)[0].clone()),
        Target::BothOfPair(pair) => FaultTarget::Nodes(nodes_of(pair).to_vec()),
        Target::OthersAndFirstPair(others) => {
            let mut nodes: Vec<String> = (0..others).map(|number| format!("other{number}")).collect();
            nodes.extend(nodes_of(0).into_iter().rev());
            FaultTarget::Nodes(nodes)
        }
        Target::Random => FaultTarget::Random { count: 1 },
    }
}

pub(super) fn spec(injection: Injection) -> FaultSpec {
    FaultSpec {
        id: name(injection.id),
        fault_type: fault_type(&injection.fault),
        target: target(injection.target),
        duration: injection.duration,
        probability: probability(injection.percent),
    }
}

pub(super) fn steps(plan: Vec<Plan>) -> Vec<ChaosStep> {
    plan.into_iter().map(step).collect()
}

/// Converts one step of a plan, with the steps nested in it, to the submission's type.
fn step(plan: Plan) -> ChaosStep {
    match plan {
        Plan::Wait(time) => ChaosStep::Wait(time),
        Plan::InjectFault(injection) => ChaosStep::InjectFault(spec(injection)),
        Plan::RemoveFault(id) => ChaosStep::RemoveFault(name(id)),
        Plan::CheckInvariant(name) => ChaosStep::CheckInvariant(name),
        Plan::Action(name) => ChaosStep::Action(name),
        Plan::If(condition, then, else_) => ChaosStep::If {
            condition,
            then: steps(then),
            else_: steps(else_),
        },
        Plan::Loop(count, inner) => ChaosStep::Loop {
            count,
            steps: steps(inner),
        },
        Plan::Parallel(branches) => {
            // A loop with one iteration groups the steps of a branch.
            let branch = |branch| ChaosStep::Loop {
                count: 1,
                steps: steps(branch),
            };
            ChaosStep::Parallel(branches.into_iter().map(branch).collect())
        }
    }
}
