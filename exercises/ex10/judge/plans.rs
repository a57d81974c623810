//! Short forms of the steps of scenarios, and of the calls that run them.

use std::time::Duration;

use ex10_protocol::{EventKind, Fault, Injection, Plan, Report, Step, Target, steps::*};

use crate::judge::{CERTAIN, HALF};

/// The name of an invariant that always holds.
pub const HOLDS: &str = "holds";
/// The name of an invariant that never holds.
pub const FAILS: &str = "fails";

pub fn wait_minutes(minutes: u32) -> Plan {
    Plan::Wait(Duration::from_mins(minutes.into()))
}

pub fn check_invariant(name: &str) -> Plan {
    Plan::CheckInvariant(name.into())
}

/// Returns a lasting loss of half the messages of one node, to be injected with certainty.
pub fn loss(id: u32) -> Injection {
    Injection {
        id,
        fault: Fault::NetworkDrop(HALF),
        target: Target::FirstOfPair(0),
        duration: None,
        percent: CERTAIN,
    }
}

/// Returns the step that injects a [`loss`] in `percent` cases out of a hundred.
pub fn inject_by_chance(id: u32, percent: u8) -> Plan {
    Plan::InjectFault(Injection { percent, ..loss(id) })
}

/// Returns a step that injects a [`loss`] and removes it again.
pub fn brief_fault(id: u32) -> Plan {
    Plan::Loop(1, vec![Plan::InjectFault(loss(id)), Plan::RemoveFault(id)])
}

/// Returns a step that injects and removes a fault in each of its `rounds`.
pub fn long_loop(rounds: u32) -> Plan {
    Plan::Loop(rounds, vec![brief_fault(0)])
}

/// Runs a scenario with these steps.
pub fn run_plan(plan: &[Plan]) -> Step {
    run(plan.to_vec())
}

/// Registers an invariant that always holds.
pub fn holding(name: &str) -> Step {
    answering(name, &[true])
}

/// Registers an invariant that never holds.
pub fn failing(name: &str) -> Step {
    answering(name, &[false])
}

/// Registers an invariant that holds as `answers` say, check by check. The last answer repeats.
pub fn answering(name: &str, answers: &[bool]) -> Step {
    register_invariant(name.into(), answers.to_vec())
}

/// Returns an entry for each injection in `report`, with the fault's ID if the event names it.
pub fn injections(report: &Report) -> Vec<Option<u32>> {
    let matching = report
        .events
        .iter()
        .filter(|event| event.kind == EventKind::FaultInjected);
    matching.map(|event| event.fault).collect()
}
