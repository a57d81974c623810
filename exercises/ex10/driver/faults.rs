//! Conversions between plans and the steps of a scenario.

use super::{millis, network, probability};
use ex10::{ChaosStep, FaultSpec, FaultTarget, FaultType};
use ex10_protocol::{Delay, Fault, Injection, Node, Plan};
use std::time::Duration;

/// The size of a `MemoryPressure`, which has no effect of its own.
const PRESSURE_BYTES: u32 = 1 << 20;

fn fault_type(fault: &Fault) -> FaultType {
    match *fault {
        Fault::NetworkPartition(kind, _) => FaultType::NetworkPartition(network::partition_type(kind)),
        Fault::NetworkLatency(micros, _) => FaultType::NetworkLatency(network::latency(Delay::Fixed(micros))),
        Fault::NetworkDrop(percent, _) => FaultType::NetworkDrop(probability(percent)),
        Fault::ClockSkew(skew_ms, _) => FaultType::ClockSkew(skew_ms),
        Fault::ProcessCrash => FaultType::ProcessCrash,
        Fault::ProcessPause => FaultType::ProcessPause,
        Fault::DiskFull => FaultType::DiskFull,
        Fault::DiskSlow(time) => FaultType::DiskSlow(millis(time)),
        Fault::MemoryPressure => FaultType::MemoryPressure(PRESSURE_BYTES as _),
    }
}

/// Returns the nodes that `fault` names as a target. A fault that names no node targets node 0.
fn target(fault: &Fault) -> FaultTarget {
    let list = |nodes: &[Node]| FaultTarget::Nodes(nodes.iter().copied().map(network::name).collect());
    match fault {
        Fault::NetworkPartition(_, nodes) => list(nodes),
        Fault::NetworkLatency(_, nodes) | Fault::NetworkDrop(_, nodes) | Fault::ClockSkew(_, nodes) => {
            match nodes[..] {
                [node] => FaultTarget::Node(network::name(node)),
                _ => list(nodes),
            }
        }
        _ => FaultTarget::Node(network::name(0)),
    }
}

pub(super) fn spec(injection: Injection) -> FaultSpec {
    FaultSpec {
        id: injection.id,
        fault_type: fault_type(&injection.fault),
        target: target(&injection.fault),
        duration: injection.duration_ms.map(millis),
        probability: probability(injection.percent),
    }
}

pub(super) fn steps(plan: Vec<Plan>) -> Vec<ChaosStep> {
    plan.into_iter().map(step).collect()
}

/// Converts one step of a plan, with the steps nested in it, to the submission's type.
fn step(plan: Plan) -> ChaosStep {
    match plan {
        Plan::Wait(time) => ChaosStep::Wait(millis(time)),
        Plan::WaitNanos(nanos) => ChaosStep::Wait(Duration::from_nanos(nanos)),
        Plan::InjectFault(injection) => ChaosStep::InjectFault(spec(injection)),
        Plan::RemoveFault(id) => ChaosStep::RemoveFault(id),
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
