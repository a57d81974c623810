//! Events, reports and errors of a scenario run.

use crate::invariant::InvariantViolation;
use std::time::Duration;

/// An entry in the event log.
#[derive(Debug, Clone)]
pub struct ChaosEvent {
    /// The simulated time of the event.
    pub timestamp: Duration,
    /// The kind of event.
    pub event_type: ChaosEventType,
    /// The name of the scenario, of the action or of the invariant, or the id of the fault.
    pub details: String,
}

/// The kind of an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChaosEventType {
    /// A fault begins.
    FaultInjected,
    /// A fault ends.
    FaultRemoved,
    /// An invariant was checked.
    InvariantChecked,
    /// An invariant check failed.
    InvariantViolated,
    /// A scenario begins.
    ScenarioStarted,
    /// A scenario ended.
    ScenarioCompleted,
    /// A step was carried out.
    StepExecuted,
}

/// The result of running a scenario.
#[derive(Debug)]
pub struct ChaosReport {
    /// The scenario's name.
    pub scenario_name: String,
    /// The duration of the run, in simulated time.
    pub duration: Duration,
    /// The seed that reproduces the run.
    pub seed: u64,
    /// The events, in chronological order.
    pub events: Vec<ChaosEvent>,
    /// One entry per failed invariant check.
    pub invariant_violations: Vec<InvariantViolation>,
    /// Whether all invariant checks passed.
    pub success: bool,
}

/// An error that prevents a scenario from completing.
#[derive(Debug, thiserror::Error)]
pub enum ChaosError {
    /// A step is invalid.
    #[error("Scenario failed: {0}")]
    ScenarioFailed(String),
    /// An invariant did not hold.
    #[error("Invariant violated: {0}")]
    InvariantViolated(String),
    /// The scenario timed out.
    #[error("Timeout during scenario")]
    Timeout,
    /// An internal error in the runner.
    #[error("Internal error: {0}")]
    Internal(String),
}
