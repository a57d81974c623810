//! Scenario execution.

use crate::clock::ClockSimulator;
use crate::event::{ChaosError, ChaosEvent, ChaosEventType, ChaosReport};
use crate::failpoint::{FailpointAction, FailpointRegistry};
use crate::fault::{FaultSpec, FaultType};
use crate::invariant::{self, Invariant, InvariantViolation};
use crate::latency::{LatencyRule, chance};
use crate::network::{DropRule, NetworkPartition, NetworkSimulator};
use crate::node::NodeId;
use crate::scenario::{ChaosScenario, ChaosStep};
use crate::sync::{Boxed, join, lock};
use rand::{SeedableRng, rngs::StdRng};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// Settings of a [`ChaosRunner`].
#[derive(Debug, Clone)]
pub struct ChaosConfig {
    /// The seed for the runner's random choices, or `None` for a new seed on each run.
    pub seed: Option<u64>,
    /// Whether waits use real or simulated time.
    pub mode: SimulationMode,
    /// Whether events are also kept in the log of the runner.
    pub enable_tracing: bool,
    /// Whether to run `CheckInvariant` steps.
    pub check_invariants: bool,
}

/// Whether waits use real or simulated time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SimulationMode {
    /// Waits sleep in real time.
    RealTime,
    /// Waits advance the simulated clock and return immediately.
    Simulated,
}

/// A fault that is currently injected.
struct Active {
    fault: FaultType,
    nodes: Vec<NodeId>,
    ends: Option<Duration>,
}

/// Runs scenarios against a network, a clock and a failpoint registry.
pub struct ChaosRunner {
    config: ChaosConfig,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    failpoints: Arc<FailpointRegistry>,
    invariants: Mutex<BTreeMap<String, Arc<dyn Invariant>>>,
    active: Mutex<BTreeMap<String, Active>>,
    event_log: Mutex<Vec<ChaosEvent>>,
}

/// One run of a scenario.
struct Run<'a> {
    runner: &'a ChaosRunner,
    nodes: BTreeSet<NodeId>,
    rng: Mutex<StdRng>,
    events: Mutex<Vec<ChaosEvent>>,
    violations: Mutex<Vec<InvariantViolation>>,
}

impl ChaosRunner {
    /// Creates a runner with no invariants.
    pub fn new(
        config: ChaosConfig,
        network: Arc<NetworkSimulator>,
        clock: Arc<ClockSimulator>,
        failpoints: Arc<FailpointRegistry>,
    ) -> Self {
        Self {
            config,
            network,
            clock,
            failpoints,
            invariants: Mutex::default(),
            active: Mutex::default(),
            event_log: Mutex::default(),
        }
    }

    /// Adds an invariant, or replaces the one of that name.
    pub async fn register_invariant(&self, name: &str, invariant: impl Invariant + 'static) {
        lock(&self.invariants).insert(name.to_owned(), Arc::new(invariant));
    }

    /// Runs a scenario and returns a report that lists any invariant violations.
    ///
    /// # Errors
    ///
    /// Currently never fails. Removing an unknown fault or checking an unknown invariant does
    /// nothing.
    pub async fn run(&self, scenario: ChaosScenario) -> Result<ChaosReport, ChaosError> {
        let seed = self.config.seed.unwrap_or_else(rand::random);
        let mut nodes = BTreeSet::new();
        scenario.steps.iter().for_each(|step| step.collect_nodes(&mut nodes));
        let run = Run {
            runner: self,
            nodes,
            rng: Mutex::new(StdRng::seed_from_u64(seed)),
            events: Mutex::default(),
            violations: Mutex::default(),
        };
        let started = self.clock.reading();
        run.log_event(ChaosEventType::ScenarioStarted, &scenario.name);
        run.steps(&scenario.steps, started).await;
        run.log_event(ChaosEventType::ScenarioCompleted, &scenario.name);
        let violations = std::mem::take(&mut *lock(&run.violations));
        let events = std::mem::take(&mut *lock(&run.events));
        Ok(ChaosReport {
            scenario_name: scenario.name,
            duration: self.clock.reading().saturating_sub(started),
            seed,
            events,
            success: violations.is_empty(),
            invariant_violations: violations,
        })
    }

    /// Checks all invariants in name order.
    ///
    /// # Errors
    ///
    /// Returns the first violation.
    pub async fn check_all_invariants(&self) -> Result<(), InvariantViolation> {
        let all: Vec<_> = lock(&self.invariants).values().cloned().collect();
        for one in all {
            invariant::check(one).await?;
        }
        Ok(())
    }

    /// Returns the events of all runs. The log is empty unless `enable_tracing` is set.
    pub async fn event_log(&self) -> Vec<ChaosEvent> {
        lock(&self.event_log).clone()
    }

    /// Makes a fault take effect.
    fn inject(&self, fault: &FaultSpec, nodes: Vec<NodeId>) {
        let id = || Some(fault.id.clone());
        match &fault.fault_type {
            FaultType::NetworkPartition(kind) => {
                let first = nodes.first().cloned();
                self.network.cut(
                    NetworkPartition {
                        group_a: first.into_iter().collect(),
                        group_b: nodes.iter().skip(1).cloned().collect(),
                        partition_type: *kind,
                        // The runner expires the partition itself, using simulated time.
                        duration: None,
                        created_at: Instant::now(),
                    },
                    id(),
                );
            }
            FaultType::NetworkLatency(latency) => {
                for node in &nodes {
                    let rule = LatencyRule {
                        from: Some(node.clone()),
                        to: None,
                        latency: latency.clone(),
                        probability: 1.0,
                    };
                    self.network.delay(rule, id());
                }
            }
            FaultType::NetworkDrop(rate) => {
                for node in &nodes {
                    let rule = DropRule {
                        from: Some(node.clone()),
                        to: None,
                        drop_rate: *rate,
                        corrupt_rate: 0.0,
                    };
                    self.network.lose(rule, id());
                }
            }
            FaultType::ClockSkew(_) => {}
            local => self.failpoints.arm(&fault.id, local_failure(local)),
        }
    }

    /// Removes an active fault. Returns `false` if no active fault has this ID.
    async fn remove(&self, id: &str) -> bool {
        let Some(active) = lock(&self.active).remove(id) else {
            return false;
        };
        self.network.undo(id);
        match active.fault {
            FaultType::NetworkPartition(_) | FaultType::NetworkLatency(_) | FaultType::NetworkDrop(_) => {}
            FaultType::ClockSkew(_) => {
                for node in &active.nodes {
                    self.clock.set_clock_skew(node, 0).await;
                }
            }
            _ => self.failpoints.disable(id).await,
        }
        true
    }

    /// Returns the end time and ID of the next fault to expire, if it expires at or before `by`.
    fn next_end(&self, by: Duration) -> Option<(Duration, String)> {
        let active = lock(&self.active);
        let ending = active
            .iter()
            .filter_map(|(id, active)| Some((active.ends?, id.clone())));
        ending.min().filter(|(end, _)| *end <= by)
    }
}

/// Returns the failpoint action that simulates a process, disk, memory or CPU fault.
fn local_failure(fault: &FaultType) -> FailpointAction {
    match fault {
        FaultType::DiskSlow(time) => FailpointAction::Sleep(*time),
        FaultType::CpuThrottle(share) => {
            FailpointAction::Sleep(Duration::from_millis(10).mul_f64(share.clamp(0.0, 1.0)))
        }
        fault => FailpointAction::Return(format!("{fault:?}")),
    }
}

impl Run<'_> {
    fn log_event(&self, event_type: ChaosEventType, details: &str) {
        let event = ChaosEvent {
            timestamp: self.runner.clock.reading(),
            event_type,
            details: details.to_owned(),
        };
        if self.runner.config.enable_tracing {
            lock(&self.runner.event_log).push(event.clone());
        }
        lock(&self.events).push(event);
    }

    /// Runs steps in order, starting at simulated time `from`, and returns their end time. The time
    /// is passed explicitly because each parallel branch tracks its own.
    fn steps<'a>(&'a self, steps: &'a [ChaosStep], from: Duration) -> Boxed<'a, Duration> {
        Box::pin(async move {
            let mut now = from;
            for step in steps {
                now = self.step(step, now).await;
            }
            now
        })
    }

    async fn step(&self, step: &ChaosStep, from: Duration) -> Duration {
        self.end_faults(self.runner.clock.reading()).await;
        let mut now = from;
        match step {
            ChaosStep::Wait(time) => {
                now = from.saturating_add(*time);
                self.wait_until(now).await;
                self.log_event(ChaosEventType::StepExecuted, "");
            }
            ChaosStep::InjectFault(fault) => {
                self.inject(fault).await;
                // The fault's duration counts on the clock, which real time has moved past `from`.
                if fault.duration.is_some() {
                    now = from.max(self.runner.clock.reading());
                }
                self.log_event(ChaosEventType::StepExecuted, "");
            }
            ChaosStep::RemoveFault(id) => {
                self.remove(id).await;
                self.log_event(ChaosEventType::StepExecuted, "");
            }
            ChaosStep::CheckInvariant(name) => {
                self.check(name).await;
                self.log_event(ChaosEventType::StepExecuted, "");
            }
            ChaosStep::Action(name) => self.log_event(ChaosEventType::StepExecuted, name),
            ChaosStep::If { condition, then, else_ } => {
                let way = if self.holds(condition).await { then } else { else_ };
                now = self.steps(way, now).await;
            }
            ChaosStep::Loop { count, steps } => {
                for _ in 0..*count {
                    now = self.steps(steps, now).await;
                }
            }
            ChaosStep::Parallel(branches) => now = self.run_parallel(branches, now).await,
        }
        now
    }

    /// Runs branches concurrently and returns the latest end time.
    async fn run_parallel(&self, branches: &[ChaosStep], from: Duration) -> Duration {
        let last = Mutex::new(from);
        let branch = |step| -> Boxed<'_, ()> {
            let last = &last;
            Box::pin(async move {
                let end = self.steps(std::slice::from_ref(step), from).await;
                let mut last = lock(last);
                *last = end.max(*last);
            })
        };
        join(branches.iter().map(branch).collect()).await;
        *lock(&last)
    }

    /// Advances time to `moment`, removing faults as they expire.
    async fn wait_until(&self, moment: Duration) {
        while let Some((end, _)) = self.runner.next_end(moment) {
            self.advance_to(end).await;
            self.end_faults(end.max(self.runner.clock.reading())).await;
        }
        self.advance_to(moment).await;
    }

    async fn advance_to(&self, moment: Duration) {
        let time = moment.saturating_sub(self.runner.clock.reading());
        if self.runner.config.mode == SimulationMode::RealTime {
            let before = self.runner.clock.reading();
            tokio::time::sleep(time).await;
            let passed = self.runner.clock.reading().saturating_sub(before);
            self.runner.clock.forward(time.saturating_sub(passed));
        } else {
            self.runner.clock.forward(time);
        }
    }

    async fn end_faults(&self, now: Duration) {
        while let Some((_, id)) = self.runner.next_end(now) {
            self.remove(&id).await;
        }
    }

    async fn inject(&self, fault: &FaultSpec) {
        let nodes = {
            let mut rng = lock(&self.rng);
            if !chance(fault.probability, &mut rng) {
                return;
            }
            fault.target.resolve(&self.nodes, &mut rng)
        };
        // Replace any active fault with the same ID.
        self.remove(&fault.id).await;
        self.runner.inject(fault, nodes.clone());
        if let FaultType::ClockSkew(skew) = fault.fault_type {
            for node in &nodes {
                self.runner.clock.set_clock_skew(node, skew).await;
            }
        }
        let now = self.runner.clock.reading();
        let active = Active {
            fault: fault.fault_type.clone(),
            nodes,
            ends: fault.duration.map(|duration| now.saturating_add(duration)),
        };
        lock(&self.runner.active).insert(fault.id.clone(), active);
        self.log_event(ChaosEventType::FaultInjected, &fault.id);
    }

    async fn remove(&self, id: &str) {
        if self.runner.remove(id).await {
            self.log_event(ChaosEventType::FaultRemoved, id);
        }
    }

    async fn check(&self, name: &str) {
        let found = lock(&self.runner.invariants).get(name).cloned();
        let (true, Some(found)) = (self.runner.config.check_invariants, found) else {
            return;
        };
        let checked = invariant::check(found).await;
        self.log_event(ChaosEventType::InvariantChecked, name);
        if let Err(violation) = checked {
            self.log_event(ChaosEventType::InvariantViolated, name);
            lock(&self.violations).push(violation);
        }
    }

    async fn holds(&self, condition: &str) -> bool {
        let found = lock(&self.runner.invariants).get(condition).cloned();
        match found {
            Some(found) => invariant::check(found).await.is_ok(),
            None => false,
        }
    }
}
