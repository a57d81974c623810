//! Short forms of the steps of scenarios, and of the calls that run them.

use ex10_protocol::{Event, EventKind, Fault, Injection, Plan, Step, steps::*};

use crate::judge::CERTAIN;

/// The name of an invariant that always holds.
pub const HOLDS: &str = "holds";
/// The name of an invariant that never holds.
pub const FAILS: &str = "fails";

/// The faults that make the failpoint with their ID return an error.
pub const LOCAL_FAULTS: [Fault; 4] = [
    Fault::ProcessCrash,
    Fault::ProcessPause,
    Fault::DiskFull,
    Fault::MemoryPressure,
];

/// Returns the action `act<number>`.
pub fn action(number: u32) -> Plan {
    Plan::Action(format!("act{number}"))
}

pub fn check_invariant(name: &str) -> Plan {
    Plan::CheckInvariant(name.into())
}

/// Returns the step that injects `fault` with certainty.
pub fn inject(id: &str, fault: &Fault, duration_ms: Option<u32>) -> Plan {
    Plan::InjectFault(Injection {
        id: id.into(),
        fault: fault.clone(),
        duration_ms,
        percent: CERTAIN,
    })
}

/// Returns the step that injects a lasting `fault` in `percent` cases out of a hundred.
pub fn inject_by_chance(id: &str, fault: &Fault, percent: u8) -> Plan {
    Plan::InjectFault(Injection {
        id: id.into(),
        fault: fault.clone(),
        duration_ms: None,
        percent,
    })
}

/// Returns the step that injects a `ProcessCrash` with certainty.
pub fn crash(id: &str, duration_ms: Option<u32>) -> Plan {
    inject(id, &Fault::ProcessCrash, duration_ms)
}

pub fn remove(id: &str) -> Plan {
    Plan::RemoveFault(id.into())
}

/// Runs a scenario with these steps.
pub fn run_plan(plan: &[Plan]) -> Step {
    run("scenario".into(), plan.to_vec())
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

/// Replaces the runner by a runner without `enable_tracing`.
pub fn turn_tracing_off() -> Step {
    configure(false, true)
}

/// Replaces the runner by a runner without `check_invariants`.
pub fn turn_checks_off() -> Step {
    configure(true, false)
}

/// Returns the details of the events of one `kind`, in order.
pub fn details_of(events: &[Event], kind: EventKind) -> Vec<&str> {
    let matching = events.iter().filter(|event| event.kind == kind);
    matching.map(|event| event.details.as_str()).collect()
}
