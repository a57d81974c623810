//! Scenarios and their builder.

use crate::fault::FaultSpec;
use crate::node::NodeId;
use std::collections::BTreeSet;
use std::time::Duration;

/// A named sequence of steps.
#[derive(Debug, Clone)]
pub struct ChaosScenario {
    /// The name used in events and in the report.
    pub name: String,
    /// The steps, in execution order.
    pub steps: Vec<ChaosStep>,
}

/// A step of a scenario.
#[derive(Debug, Clone)]
pub enum ChaosStep {
    /// Waits for this duration.
    Wait(Duration),
    /// Injects a fault.
    InjectFault(FaultSpec),
    /// Removes the fault with this ID.
    RemoveFault(String),
    /// Checks the invariant with this name.
    CheckInvariant(String),
    /// Records a named action in the event log.
    Action(String),
    /// Branches on the result of an invariant check.
    If {
        /// The name of the invariant to check.
        condition: String,
        /// The steps to run if the check passes.
        then: Vec<ChaosStep>,
        /// The steps to run if the check fails or the invariant is unknown.
        else_: Vec<ChaosStep>,
    },
    /// Repeats a sequence of steps.
    Loop {
        /// The number of iterations.
        count: u32,
        /// The loop body.
        steps: Vec<ChaosStep>,
    },
    /// Runs steps concurrently.
    Parallel(Vec<ChaosStep>),
}

impl ChaosStep {
    /// Adds every node named by this step or its nested steps to `nodes`.
    pub(crate) fn collect_nodes(&self, nodes: &mut BTreeSet<NodeId>) {
        match self {
            Self::InjectFault(fault) => nodes.extend(fault.target.named()),
            Self::If { then, else_, .. } => then.iter().chain(else_).for_each(|step| step.collect_nodes(nodes)),
            Self::Loop { steps, .. } | Self::Parallel(steps) => steps.iter().for_each(|step| step.collect_nodes(nodes)),
            Self::Wait(_) | Self::RemoveFault(_) | Self::CheckInvariant(_) | Self::Action(_) => {}
        }
    }
}

/// Builds a scenario step by step.
#[derive(Debug)]
pub struct ScenarioBuilder {
    name: String,
    steps: Vec<ChaosStep>,
}

impl ScenarioBuilder {
    /// Starts an empty scenario.
    pub fn new(name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            steps: Vec::new(),
        }
    }

    /// Adds a step that waits for `duration`.
    pub fn wait(self, duration: Duration) -> Self {
        self.then(ChaosStep::Wait(duration))
    }

    /// Adds a step that injects `fault`.
    pub fn inject(self, fault: FaultSpec) -> Self {
        self.then(ChaosStep::InjectFault(fault))
    }

    /// Adds a step that removes the fault `id`.
    pub fn remove_fault(self, id: impl Into<String>) -> Self {
        self.then(ChaosStep::RemoveFault(id.into()))
    }

    /// Adds a step that checks the invariant `name`.
    pub fn check_invariant(self, name: impl Into<String>) -> Self {
        self.then(ChaosStep::CheckInvariant(name.into()))
    }

    /// Adds a step that records `name` in the event log.
    pub fn action(self, name: impl Into<String>) -> Self {
        self.then(ChaosStep::Action(name.into()))
    }

    /// Adds a loop of `count` iterations. `steps` builds the loop body from an empty builder.
    pub fn repeat(self, count: u32, steps: impl FnOnce(Self) -> Self) -> Self {
        let inner = steps(Self::new(self.name.clone())).steps;
        self.then(ChaosStep::Loop { count, steps: inner })
    }

    /// Adds concurrent branches. The steps within each branch run in order.
    pub fn parallel(self, branches: Vec<Vec<ChaosStep>>) -> Self {
        let branch = |steps| ChaosStep::Loop { count: 1, steps };
        self.then(ChaosStep::Parallel(branches.into_iter().map(branch).collect()))
    }

    /// Returns the finished scenario.
    pub fn build(self) -> ChaosScenario {
        ChaosScenario {
            name: self.name,
            steps: self.steps,
        }
    }

    fn then(mut self, step: ChaosStep) -> Self {
        self.steps.push(step);
        self
    }
}
