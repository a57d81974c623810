//! Fault injection and reproducible chaos scenarios.

use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::sync::RwLock;

#[derive(Debug, Clone)]
pub struct ChaosConfig {
    pub seed: Option<u64>,
    pub mode: SimulationMode,
    pub enable_tracing: bool,
    pub check_invariants: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SimulationMode {
    RealTime,
    Simulated,
}

#[derive(Debug, Clone)]
pub struct Failpoint {
    pub name: String,
    pub action: FailpointAction,
    pub condition: Option<FailpointCondition>,
    pub count: Option<u32>,
}

#[derive(Clone)]
pub enum FailpointAction {
    Off,
    Return(String),
    Panic(String),
    Sleep(Duration),
    Probability {
        percent: u8,
        action: Box<FailpointAction>,
    },
    CountedAction {
        remaining: u32,
        action: Box<FailpointAction>,
    },
    Sequence(Vec<FailpointAction>),
    Callback(Arc<dyn Fn() -> Result<(), String> + Send + Sync>),
}

impl fmt::Debug for FailpointAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Off => write!(f, "Off"),
            Self::Return(m) => write!(f, "Return({m:?})"),
            Self::Panic(m) => write!(f, "Panic({m:?})"),
            Self::Sleep(d) => write!(f, "Sleep({d:?})"),
            Self::Probability { percent, action } => write!(f, "{percent}% {action:?}"),
            Self::CountedAction { remaining, action } => write!(f, "{remaining}x {action:?}"),
            Self::Sequence(a) => write!(f, "Sequence({a:?})"),
            Self::Callback(_) => write!(f, "Callback"),
        }
    }
}

impl FailpointAction {
    /// Collects the leaf actions of one hit. Returns true once one of them is sure to fail.
    fn resolve(&mut self, rng: &mut StdRng, out: &mut Vec<Self>) -> bool {
        match self {
            Self::Off | Self::CountedAction { remaining: 0, .. } => false,
            Self::Probability { percent, action } => {
                rng.random_range(0..100u8) < *percent && action.resolve(rng, out)
            }
            Self::CountedAction { remaining, action } => {
                *remaining -= 1;
                action.resolve(rng, out)
            }
            Self::Sequence(actions) => actions.iter_mut().any(|a| a.resolve(rng, out)),
            leaf => {
                out.push(leaf.clone());
                matches!(leaf, Self::Return(_) | Self::Panic(_))
            }
        }
    }
}

#[derive(Debug, Clone)]
pub enum FailpointCondition {
    Always,
    OnThread(String),
    WithProbability(f64),
    AfterCount(u32),
    BeforeCount(u32),
    TimeWindow { start: Instant, end: Instant },
}

impl FailpointCondition {
    fn holds(&self, hit: u64, rng: &mut StdRng) -> bool {
        match self {
            Self::Always => true,
            Self::OnThread(name) => std::thread::current().name() == Some(name.as_str()),
            Self::WithProbability(p) => chance(rng, *p),
            Self::AfterCount(n) => hit > u64::from(*n),
            Self::BeforeCount(n) => hit <= u64::from(*n),
            Self::TimeWindow { start, end } => (*start..*end).contains(&Instant::now()),
        }
    }
}

pub struct FailpointRegistry {
    rng: RwLock<StdRng>,
    failpoints: Arc<RwLock<HashMap<String, Failpoint>>>,
    hit_counts: Arc<RwLock<HashMap<String, u64>>>,
}

impl FailpointRegistry {
    pub fn new() -> Self {
        Self {
            rng: RwLock::new(StdRng::seed_from_u64(0)),
            failpoints: Arc::default(),
            hit_counts: Arc::default(),
        }
    }

    pub async fn register(&self, failpoint: Failpoint) {
        self.failpoints
            .write()
            .await
            .insert(failpoint.name.clone(), failpoint);
    }

    pub async fn set(&self, name: &str, action: FailpointAction) {
        let mut points = self.failpoints.write().await;
        let point = points.entry(name.into()).or_insert_with(|| Failpoint {
            name: name.into(),
            action: FailpointAction::Off,
            condition: None,
            count: None,
        });
        point.action = action;
        // An exhausted failpoint is armed again.
        point.count = point.count.filter(|&n| n > 0);
    }

    pub async fn disable(&self, name: &str) {
        if let Some(point) = self.failpoints.write().await.get_mut(name) {
            point.action = FailpointAction::Off;
        }
    }

    pub async fn check(&self, name: &str) -> Result<(), FailpointError> {
        for effect in self.hit(name).await {
            match effect {
                FailpointAction::Return(m) => return Err(FailpointError::Triggered(m)),
                FailpointAction::Panic(m) => return Err(FailpointError::Panic(m)),
                FailpointAction::Sleep(d) => tokio::time::sleep(d).await,
                FailpointAction::Callback(f) => f().map_err(FailpointError::Triggered)?,
                _ => {}
            }
        }
        Ok(())
    }

    pub async fn maybe_fail(&self, name: &str) -> Result<(), FailpointError> {
        self.check(name).await
    }

    pub async fn hit_count(&self, name: &str) -> u64 {
        self.hit_counts.read().await.get(name).copied().unwrap_or(0)
    }

    pub async fn reset_counts(&self) {
        self.hit_counts.write().await.clear();
    }

    /// Counts a hit and decides its effects, which the caller runs with no lock held.
    async fn hit(&self, name: &str) -> Vec<FailpointAction> {
        let mut effects = Vec::new();
        let mut points = self.failpoints.write().await;
        let mut counts = self.hit_counts.write().await;
        let mut rng = self.rng.write().await;
        let hits = counts.entry(name.into()).or_default();
        *hits += 1;
        if let Some(point) = points.get_mut(name)
            && point.count != Some(0)
            && point
                .condition
                .as_ref()
                .is_none_or(|c| c.holds(*hits, &mut rng))
        {
            point.action.resolve(&mut rng, &mut effects);
            if !effects.is_empty() {
                point.count = point.count.map(|n| n - 1);
            }
        }
        effects
    }
}

#[derive(Debug, thiserror::Error)]
pub enum FailpointError {
    #[error("Failpoint triggered: {0}")]
    Triggered(String),
    #[error("Failpoint panic: {0}")]
    Panic(String),
}

impl Default for FailpointRegistry {
    fn default() -> Self {
        Self::new()
    }
}

/// Rules, each tagged with the scenario fault that owns it.
type Rules<T> = RwLock<Vec<(u64, T)>>;
/// Tag of the rules that were added by hand.
const MANUAL: u64 = 0;

pub struct NetworkSimulator {
    config: NetworkConfig,
    partitions: Rules<NetworkPartition>,
    latency_rules: Rules<LatencyRule>,
    drop_rules: Rules<DropRule>,
    /// Nodes cut off from everyone else; `None` stands for all nodes.
    isolated: Rules<(Option<NodeId>, PartitionType)>,
    known_nodes: RwLock<BTreeSet<NodeId>>,
    next_tag: AtomicU64,
    rng: RwLock<StdRng>,
}

#[derive(Debug, Clone)]
pub struct NetworkConfig {
    pub base_latency: Duration,
    pub jitter: Duration,
    pub base_drop_rate: f64,
    pub bandwidth: Option<u64>,
}

impl Default for NetworkConfig {
    fn default() -> Self {
        Self {
            base_latency: Duration::from_millis(1),
            jitter: Duration::from_micros(100),
            base_drop_rate: 0.0,
            bandwidth: None,
        }
    }
}

#[derive(Debug, Clone)]
pub struct NetworkPartition {
    pub group_a: HashSet<NodeId>,
    pub group_b: HashSet<NodeId>,
    pub partition_type: PartitionType,
    pub duration: Option<Duration>,
    pub created_at: Instant,
}

pub type NodeId = String;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartitionType {
    Bidirectional,
    AsymmetricAtoB,
    AsymmetricBtoA,
}

#[derive(Debug, Clone)]
pub struct LatencyRule {
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
    pub latency: LatencyConfig,
    pub probability: f64,
}

#[derive(Debug, Clone)]
pub enum LatencyConfig {
    Fixed(Duration),
    Uniform { min: Duration, max: Duration },
    Normal { mean: Duration, std_dev: Duration },
    Exponential { mean: Duration },
}

#[derive(Debug, Clone)]
pub struct DropRule {
    pub from: Option<NodeId>,
    pub to: Option<NodeId>,
    pub drop_rate: f64,
    pub corrupt_rate: f64,
}

fn chance(rng: &mut StdRng, probability: f64) -> bool {
    rng.random::<f64>() < probability
}

fn selects(filter: &Option<NodeId>, node: &NodeId) -> bool {
    filter.as_ref().is_none_or(|n| n == node)
}

impl PartitionType {
    fn blocks(self, a_to_b: bool, b_to_a: bool) -> bool {
        match self {
            Self::Bidirectional => a_to_b || b_to_a,
            Self::AsymmetricAtoB => a_to_b,
            Self::AsymmetricBtoA => b_to_a,
        }
    }
}

impl NetworkPartition {
    fn is_active(&self) -> bool {
        self.duration.is_none_or(|d| self.created_at.elapsed() < d)
    }

    fn blocks(&self, from: &NodeId, to: &NodeId) -> bool {
        let crosses = |a, b| self.group_a.contains(a) && self.group_b.contains(b);
        self.is_active()
            && self
                .partition_type
                .blocks(crosses(from, to), crosses(to, from))
    }
}

impl LatencyConfig {
    fn sample(&self, rng: &mut StdRng) -> Duration {
        match *self {
            Self::Fixed(d) => d,
            Self::Uniform { min, max } => rng.random_range(min..=max.max(min)),
            Self::Normal { mean, std_dev } => {
                // Box-Muller transform.
                let radius = (-2.0 * (1.0 - rng.random::<f64>()).ln()).sqrt();
                let z = radius * (std::f64::consts::TAU * rng.random::<f64>()).cos();
                Duration::from_secs_f64((mean.as_secs_f64() + z * std_dev.as_secs_f64()).max(0.0))
            }
            Self::Exponential { mean } => mean.mul_f64((1.0 - rng.random::<f64>()).ln().abs()),
        }
    }
}

impl NetworkSimulator {
    pub fn new(config: NetworkConfig, seed: Option<u64>) -> Self {
        let seed = seed.unwrap_or_else(rand::random);
        Self {
            config,
            partitions: Rules::default(),
            latency_rules: Rules::default(),
            drop_rules: Rules::default(),
            isolated: Rules::default(),
            known_nodes: RwLock::default(),
            next_tag: AtomicU64::new(MANUAL + 1),
            rng: RwLock::new(StdRng::seed_from_u64(seed)),
        }
    }

    pub async fn partition(&self, partition: NetworkPartition) {
        self.partitions.write().await.push((MANUAL, partition));
    }

    pub async fn heal_all(&self) {
        self.partitions.write().await.clear();
        self.isolated.write().await.clear();
    }

    pub async fn heal_expired(&self) {
        self.partitions.write().await.retain(|(_, p)| p.is_active());
    }

    pub async fn add_latency(&self, rule: LatencyRule) {
        self.latency_rules.write().await.push((MANUAL, rule));
    }

    pub async fn add_drop_rule(&self, rule: DropRule) {
        self.drop_rules.write().await.push((MANUAL, rule));
    }

    pub async fn send<M: Clone>(
        &self,
        from: &NodeId,
        to: &NodeId,
        message: M,
    ) -> Result<M, NetworkError> {
        if !self.can_communicate(from, to).await {
            return Err(NetworkError::Partitioned {
                from: from.clone(),
                to: to.clone(),
            });
        }
        {
            let rules = self.drop_rules.read().await;
            let mut rng = self.rng.write().await;
            if chance(&mut rng, self.config.base_drop_rate) {
                return Err(NetworkError::Dropped);
            }
            for (_, rule) in rules.iter() {
                if selects(&rule.from, from) && selects(&rule.to, to) {
                    if chance(&mut rng, rule.drop_rate) {
                        return Err(NetworkError::Dropped);
                    }
                    if chance(&mut rng, rule.corrupt_rate) {
                        return Err(NetworkError::Corrupted);
                    }
                }
            }
        }
        let mut delay = self.get_latency(from, to).await;
        match self.config.bandwidth {
            Some(0) => return Err(NetworkError::Timeout),
            Some(rate) => delay += Duration::from_secs_f64(size_of::<M>() as f64 / rate as f64),
            None => {}
        }
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
        Ok(message)
    }

    pub async fn can_communicate(&self, from: &NodeId, to: &NodeId) -> bool {
        self.known_nodes
            .write()
            .await
            .extend([from.clone(), to.clone()]);
        let split = self
            .partitions
            .read()
            .await
            .iter()
            .any(|(_, p)| p.blocks(from, to));
        let isolated = from != to
            && self
                .isolated
                .read()
                .await
                .iter()
                .any(|(_, (node, kind))| kind.blocks(selects(node, from), selects(node, to)));
        !split && !isolated
    }

    pub async fn get_latency(&self, from: &NodeId, to: &NodeId) -> Duration {
        let rules = self.latency_rules.read().await;
        let mut rng = self.rng.write().await;
        let mut latency = self.config.base_latency + self.config.jitter.mul_f64(rng.random());
        for (_, rule) in rules.iter() {
            if selects(&rule.from, from)
                && selects(&rule.to, to)
                && chance(&mut rng, rule.probability)
            {
                latency += rule.latency.sample(&mut rng);
            }
        }
        latency
    }

    async fn remove_tagged(&self, tag: u64) {
        self.partitions.write().await.retain(|r| r.0 != tag);
        self.latency_rules.write().await.retain(|r| r.0 != tag);
        self.drop_rules.write().await.retain(|r| r.0 != tag);
        self.isolated.write().await.retain(|r| r.0 != tag);
    }
}

#[derive(Debug, thiserror::Error)]
pub enum NetworkError {
    #[error("Network partition: {from} cannot reach {to}")]
    Partitioned { from: NodeId, to: NodeId },
    #[error("Packet dropped")]
    Dropped,
    #[error("Packet corrupted")]
    Corrupted,
    #[error("Timeout")]
    Timeout,
}

pub struct ClockSimulator {
    real_start: Instant,
    simulated_now: Arc<RwLock<Duration>>,
    skews: Arc<RwLock<HashMap<NodeId, i64>>>,
    fault_skews: Rules<(Option<NodeId>, i64)>,
    time_scale: f64,
}

impl ClockSimulator {
    pub fn new(time_scale: f64) -> Self {
        Self {
            real_start: Instant::now(),
            simulated_now: Arc::default(),
            skews: Arc::default(),
            fault_skews: Rules::default(),
            time_scale: time_scale.max(0.0),
        }
    }

    pub async fn now(&self) -> Duration {
        *self.simulated_now.read().await + self.real_start.elapsed().mul_f64(self.time_scale)
    }

    pub async fn now_for_node(&self, node: &NodeId) -> Duration {
        let mut skew = self.skews.read().await.get(node).copied().unwrap_or(0);
        for (_, (target, extra)) in self.fault_skews.read().await.iter() {
            if selects(target, node) {
                skew = skew.saturating_add(*extra);
            }
        }
        let offset = Duration::from_millis(skew.unsigned_abs());
        let now = self.now().await;
        if skew < 0 {
            now.saturating_sub(offset)
        } else {
            now.saturating_add(offset)
        }
    }

    pub async fn advance(&self, duration: Duration) {
        *self.simulated_now.write().await += duration;
    }

    pub async fn set_clock_skew(&self, node: &NodeId, skew_ms: i64) {
        self.skews.write().await.insert(node.clone(), skew_ms);
    }

    pub async fn sleep(&self, duration: Duration) {
        self.advance(duration).await;
        tokio::task::yield_now().await;
    }
}

#[derive(Debug, Clone)]
pub struct ChaosScenario {
    pub name: String,
    pub steps: Vec<ChaosStep>,
}

#[derive(Debug, Clone)]
pub enum ChaosStep {
    Wait(Duration),
    InjectFault(FaultSpec),
    RemoveFault(String),
    CheckInvariant(String),
    Action(String),
    If {
        condition: String,
        then: Vec<ChaosStep>,
        else_: Vec<ChaosStep>,
    },
    Loop {
        count: u32,
        steps: Vec<ChaosStep>,
    },
    Parallel(Vec<ChaosStep>),
}

#[derive(Debug, Clone)]
pub struct FaultSpec {
    pub id: String,
    pub fault_type: FaultType,
    pub target: FaultTarget,
    pub duration: Option<Duration>,
    pub probability: f64,
}

#[derive(Debug, Clone)]
pub enum FaultType {
    NetworkPartition(PartitionType),
    NetworkLatency(LatencyConfig),
    NetworkDrop(f64),
    ProcessCrash,
    ProcessPause,
    DiskFull,
    DiskSlow(Duration),
    MemoryPressure(u64),
    CpuThrottle(f64),
    ClockSkew(i64),
}

#[derive(Debug, Clone)]
pub enum FaultTarget {
    Node(NodeId),
    Nodes(Vec<NodeId>),
    Random { count: usize },
    All,
}

pub struct ChaosRunner {
    timeline: RwLock<Timeline>,
    config: ChaosConfig,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    failpoints: Arc<FailpointRegistry>,
    invariants: Arc<RwLock<BTreeMap<String, Arc<dyn Invariant>>>>,
    event_log: Arc<RwLock<Vec<ChaosEvent>>>,
}

impl ChaosRunner {
    pub fn new(
        config: ChaosConfig,
        network: Arc<NetworkSimulator>,
        clock: Arc<ClockSimulator>,
        failpoints: Arc<FailpointRegistry>,
    ) -> Self {
        Self {
            timeline: RwLock::default(),
            config,
            network,
            clock,
            failpoints,
            invariants: Arc::default(),
            event_log: Arc::default(),
        }
    }

    pub async fn register_invariant(&self, name: &str, invariant: impl Invariant + 'static) {
        self.invariants
            .write()
            .await
            .insert(name.into(), Arc::new(invariant));
    }

    pub async fn run(&self, scenario: ChaosScenario) -> Result<ChaosReport, ChaosError> {
        let mut timeline = self.timeline.write().await;
        let start = timeline.now;
        let seed = self.config.seed.unwrap_or_else(rand::random);
        let mut rng = StdRng::seed_from_u64(seed);
        *self.failpoints.rng.write().await = StdRng::seed_from_u64(rng.random());
        let mut run = Run {
            runner: self,
            rng,
            timeline: &mut timeline,
            events: Vec::new(),
            violations: Vec::new(),
        };
        run.log(ChaosEventType::ScenarioStarted, &scenario.name)
            .await;
        run.execute(scenario.steps).await?;
        run.log(ChaosEventType::ScenarioCompleted, &scenario.name)
            .await;
        Ok(ChaosReport {
            scenario_name: scenario.name,
            duration: run.timeline.now - start,
            seed,
            events: run.events,
            success: run.violations.is_empty(),
            invariant_violations: run.violations,
        })
    }

    pub async fn check_all_invariants(&self) -> Result<(), InvariantViolation> {
        let names: Vec<_> = self.invariants.read().await.keys().cloned().collect();
        for name in names {
            self.check_one(&name).await?;
        }
        Ok(())
    }

    pub async fn event_log(&self) -> Vec<ChaosEvent> {
        self.event_log.read().await.clone()
    }

    /// Checks may block, so they run off the async threads.
    async fn check_one(&self, name: &str) -> Result<(), InvariantViolation> {
        let violation = |message| InvariantViolation {
            invariant: name.into(),
            message,
            context: HashMap::new(),
        };
        let invariant = self
            .invariants
            .read()
            .await
            .get(name)
            .cloned()
            .ok_or_else(|| violation("not registered".to_string()))?;
        tokio::task::spawn_blocking(move || invariant.check())
            .await
            .map_err(|e| violation(e.to_string()))?
    }

    async fn record(
        &self,
        timestamp: Duration,
        event_type: ChaosEventType,
        details: &str,
    ) -> ChaosEvent {
        let event = ChaosEvent {
            timestamp,
            event_type,
            details: details.into(),
        };
        if self.config.enable_tracing {
            tracing::info!(?event);
        }
        self.event_log.write().await.push(event.clone());
        event
    }
}

pub trait Invariant: Send + Sync {
    fn check(&self) -> Result<(), InvariantViolation>;
    fn name(&self) -> &str;
}

#[derive(Debug)]
pub struct InvariantViolation {
    pub invariant: String,
    pub message: String,
    pub context: HashMap<String, String>,
}

#[derive(Debug, Clone)]
pub struct ChaosEvent {
    pub timestamp: Duration,
    pub event_type: ChaosEventType,
    pub details: String,
}

#[derive(Debug, Clone)]
pub enum ChaosEventType {
    FaultInjected,
    FaultRemoved,
    InvariantChecked,
    InvariantViolated,
    ScenarioStarted,
    ScenarioCompleted,
    StepExecuted,
}

#[derive(Debug)]
pub struct ChaosReport {
    pub scenario_name: String,
    pub duration: Duration,
    pub seed: u64,
    pub events: Vec<ChaosEvent>,
    pub invariant_violations: Vec<InvariantViolation>,
    pub success: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum ChaosError {
    #[error("Scenario failed: {0}")]
    ScenarioFailed(String),
    #[error("Invariant violated: {0}")]
    InvariantViolated(String),
    #[error("Timeout during scenario")]
    Timeout,
    #[error("Internal error: {0}")]
    Internal(String),
}

pub struct ScenarioBuilder {
    name: String,
    steps: Vec<ChaosStep>,
}

impl ScenarioBuilder {
    pub fn new(name: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            steps: Vec::new(),
        }
    }

    pub fn wait(self, duration: Duration) -> Self {
        self.step(ChaosStep::Wait(duration))
    }
    pub fn inject(self, fault: FaultSpec) -> Self {
        self.step(ChaosStep::InjectFault(fault))
    }
    pub fn remove_fault(self, id: impl Into<String>) -> Self {
        self.step(ChaosStep::RemoveFault(id.into()))
    }
    pub fn check_invariant(self, name: impl Into<String>) -> Self {
        self.step(ChaosStep::CheckInvariant(name.into()))
    }
    pub fn action(self, name: impl Into<String>) -> Self {
        self.step(ChaosStep::Action(name.into()))
    }
    pub fn repeat(self, count: u32, steps: impl FnOnce(Self) -> Self) -> Self {
        let steps = steps(Self::new(&self.name)).steps;
        self.step(ChaosStep::Loop { count, steps })
    }
    pub fn parallel(self, branches: Vec<Vec<ChaosStep>>) -> Self {
        // A single-pass loop keeps each branch sequential.
        let branches = branches
            .into_iter()
            .map(|steps| ChaosStep::Loop { count: 1, steps });
        self.step(ChaosStep::Parallel(branches.collect()))
    }
    pub fn build(self) -> ChaosScenario {
        ChaosScenario {
            name: self.name,
            steps: self.steps,
        }
    }

    fn step(mut self, step: ChaosStep) -> Self {
        self.steps.push(step);
        self
    }
}

/// Scenario time and the faults in force; both carry over from run to run.
#[derive(Default)]
struct Timeline {
    now: Duration,
    faults: Vec<ActiveFault>,
}

struct ActiveFault {
    id: String,
    tag: u64,
    ends_at: Option<Duration>,
    failpoints: Vec<String>,
}

/// A sequential strand of a scenario; its next step is on top of the stack.
struct Branch {
    stack: Vec<ChaosStep>,
    wake_at: Duration,
    parent: Option<usize>,
    children: usize,
    done: bool,
}

impl Branch {
    fn new(mut stack: Vec<ChaosStep>, wake_at: Duration, parent: Option<usize>) -> Self {
        stack.reverse();
        Self {
            stack,
            wake_at,
            parent,
            children: 0,
            done: false,
        }
    }
}

/// Discrete-event execution of one scenario.
struct Run<'a> {
    runner: &'a ChaosRunner,
    timeline: &'a mut Timeline,
    rng: StdRng,
    events: Vec<ChaosEvent>,
    violations: Vec<InvariantViolation>,
}

impl Run<'_> {
    async fn log(&mut self, kind: ChaosEventType, details: &str) {
        let event = self.runner.record(self.timeline.now, kind, details).await;
        self.events.push(event);
    }

    async fn execute(&mut self, steps: Vec<ChaosStep>) -> Result<(), ChaosError> {
        let mut branches = vec![Branch::new(steps, self.timeline.now, None)];
        loop {
            let next = (0..branches.len())
                .filter(|&i| !branches[i].done && branches[i].children == 0)
                .min_by_key(|&i| branches[i].wake_at);
            let Some(index) = next else {
                return Ok(());
            };
            let branch = &mut branches[index];
            self.advance_to(branch.wake_at).await;
            let now = self.timeline.now;
            let Some(step) = branch.stack.pop() else {
                branch.done = true;
                if let Some(parent) = branch.parent {
                    branches[parent].children -= 1;
                }
                continue;
            };
            match step {
                ChaosStep::Wait(d) => {
                    branch.wake_at = now + d;
                    self.log(ChaosEventType::StepExecuted, &format!("wait {d:?}"))
                        .await;
                }
                ChaosStep::InjectFault(fault) => self.inject(fault).await,
                ChaosStep::RemoveFault(id) => self.remove(&id).await,
                ChaosStep::CheckInvariant(name) => self.check(&name).await,
                ChaosStep::Action(name) => {
                    self.log(ChaosEventType::StepExecuted, &name).await;
                    let outcome = self.runner.failpoints.check(&name).await;
                    outcome.map_err(|e| ChaosError::ScenarioFailed(e.to_string()))?;
                }
                ChaosStep::If {
                    condition,
                    then,
                    else_,
                } => {
                    // A condition names an active fault or an invariant that holds.
                    let holds = condition == "true"
                        || self.timeline.faults.iter().any(|f| f.id == condition)
                        || self.runner.check_one(&condition).await.is_ok();
                    let chosen = if holds { then } else { else_ };
                    branch.stack.extend(chosen.into_iter().rev());
                }
                ChaosStep::Loop { count: 0, .. } => {}
                ChaosStep::Loop { count, steps } => {
                    branch.stack.push(ChaosStep::Loop {
                        count: count - 1,
                        steps: steps.clone(),
                    });
                    branch.stack.extend(steps.into_iter().rev());
                }
                ChaosStep::Parallel(steps) => {
                    branch.children = steps.len();
                    for step in steps {
                        branches.push(Branch::new(vec![step], now, Some(index)));
                    }
                }
            }
        }
    }

    async fn check(&mut self, name: &str) {
        if !self.runner.config.check_invariants {
            return;
        }
        self.log(ChaosEventType::InvariantChecked, name).await;
        if let Err(violation) = self.runner.check_one(name).await {
            self.log(ChaosEventType::InvariantViolated, name).await;
            self.violations.push(violation);
        }
    }

    /// Moves time forward, lifting timed faults on the way.
    async fn advance_to(&mut self, target: Duration) {
        loop {
            let due = self
                .timeline
                .faults
                .iter()
                .filter_map(|f| Some((f.ends_at?, f.id.clone())))
                .min()
                .filter(|(end, _)| *end <= target);
            let delay = due
                .as_ref()
                .map_or(target, |d| d.0)
                .saturating_sub(self.timeline.now);
            if !delay.is_zero() {
                match self.runner.config.mode {
                    SimulationMode::RealTime => tokio::time::sleep(delay).await,
                    SimulationMode::Simulated => self.runner.clock.sleep(delay).await,
                }
                self.timeline.now += delay;
            }
            let Some((_, id)) = due else { return };
            self.remove(&id).await;
        }
    }

    async fn targets(&mut self, target: FaultTarget) -> Vec<Option<NodeId>> {
        let mut known = self.runner.network.known_nodes.write().await;
        let nodes = match target {
            FaultTarget::All => return vec![None],
            FaultTarget::Node(node) => vec![node],
            FaultTarget::Nodes(nodes) => nodes,
            FaultTarget::Random { count } => {
                let mut nodes: Vec<_> = known.iter().cloned().collect();
                nodes.shuffle(&mut self.rng);
                nodes.truncate(count);
                nodes
            }
        };
        known.extend(nodes.iter().cloned());
        nodes.into_iter().map(Some).collect()
    }

    async fn inject(&mut self, fault: FaultSpec) {
        if !chance(&mut self.rng, fault.probability) {
            return;
        }
        self.remove(&fault.id).await;
        let targets = self.targets(fault.target).await;
        let network = &self.runner.network;
        let tag = network.next_tag.fetch_add(1, Ordering::Relaxed);
        let mut failpoints = Vec::new();
        if let FaultType::NetworkPartition(partition_type) = fault.fault_type
            && targets.len() > 1
        {
            // Several targets are split into two halves.
            let (a, b) = targets.split_at(targets.len() / 2);
            let partition = NetworkPartition {
                group_a: a.iter().flatten().cloned().collect(),
                group_b: b.iter().flatten().cloned().collect(),
                partition_type,
                duration: None,
                created_at: Instant::now(),
            };
            network.partitions.write().await.push((tag, partition));
        } else {
            for node in targets {
                failpoints.extend(self.apply(tag, node, &fault.fault_type).await);
            }
        }
        self.log(ChaosEventType::FaultInjected, &fault.id).await;
        let ends_at = fault.duration.map(|d| self.timeline.now.saturating_add(d));
        self.timeline.faults.push(ActiveFault {
            id: fault.id,
            tag,
            ends_at,
            failpoints,
        });
    }

    /// Resource faults become a failpoint `<node>::<resource>`, whose name is returned.
    async fn apply(&self, tag: u64, node: Option<NodeId>, fault: &FaultType) -> Option<String> {
        let network = &self.runner.network;
        let (resource, action) = match fault {
            FaultType::NetworkPartition(kind) => {
                network.isolated.write().await.push((tag, (node, *kind)));
                return None;
            }
            FaultType::ProcessCrash | FaultType::ProcessPause => {
                network
                    .isolated
                    .write()
                    .await
                    .push((tag, (node.clone(), PartitionType::Bidirectional)));
                ("process", FailpointAction::Return(format!("{fault:?}")))
            }
            FaultType::NetworkLatency(latency) => {
                let rule = LatencyRule {
                    from: node,
                    to: None,
                    latency: latency.clone(),
                    probability: 1.0,
                };
                network.latency_rules.write().await.push((tag, rule));
                return None;
            }
            FaultType::NetworkDrop(rate) => {
                let rule = DropRule {
                    from: node,
                    to: None,
                    drop_rate: *rate,
                    corrupt_rate: 0.0,
                };
                network.drop_rules.write().await.push((tag, rule));
                return None;
            }
            FaultType::ClockSkew(ms) => {
                self.runner
                    .clock
                    .fault_skews
                    .write()
                    .await
                    .push((tag, (node, *ms)));
                return None;
            }
            FaultType::DiskFull => ("disk_space", FailpointAction::Return("disk full".into())),
            FaultType::DiskSlow(d) => ("disk_io", FailpointAction::Sleep(*d)),
            FaultType::MemoryPressure(_) => {
                ("memory", FailpointAction::Return("out of memory".into()))
            }
            FaultType::CpuThrottle(share) => (
                "cpu",
                FailpointAction::Sleep(Duration::from_millis((share * 100.0) as u64)),
            ),
        };
        let name = format!("{}::{resource}", node.as_deref().unwrap_or("all"));
        self.runner.failpoints.set(&name, action).await;
        Some(name)
    }

    async fn remove(&mut self, id: &str) {
        let faults = &mut self.timeline.faults;
        let Some(index) = faults.iter().position(|f| f.id == id) else {
            return;
        };
        let fault = faults.remove(index);
        self.runner.network.remove_tagged(fault.tag).await;
        self.runner
            .clock
            .fault_skews
            .write()
            .await
            .retain(|r| r.0 != fault.tag);
        for name in &fault.failpoints {
            if !faults.iter().any(|f| f.failpoints.contains(name)) {
                self.runner.failpoints.disable(name).await;
            }
        }
        self.log(ChaosEventType::FaultRemoved, id).await;
    }
}
