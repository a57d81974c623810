//! Executes protocol steps on the submission.

mod clock;
mod failpoints;
mod faults;
mod invariants;
mod network;
mod rare_outcomes;
mod scenarios;
mod symptoms;

use ex10::{
    ChaosConfig, ChaosRunner, ChaosScenario, ClockSimulator, FailpointRegistry, NetworkSimulator, SimulationMode,
};
use ex10_protocol::{
    Action, AffectedPair, BlockedLink, Chance, Chaos, Condition, Delay, Event, Kind, Lifetime, Node, Op, Outcome, Plan,
    Reading, Report, Sent, Symptom,
};
use runner::aio::{Flavor, Runtime};
use runner::collections::VecMap;
use runner::errors::ErrorVariant;
use runner::schedule::{Raced, Schedule};
use runner::{real_time, trace};
use std::any::Any;
use std::cell::OnceCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// The seed of the network and of the runner, unless a step sets another seed.
const DEFAULT_SEED: u64 = 1;

const HOUR: Duration = Duration::from_secs(3600);

/// The time by which a submission may end a partition early, because it rounds instants.
const EXPIRY_SLACK: Duration = Duration::from_millis(10);

/// The registry, network, clock and runner of one script. Each part is created on first use, so
/// that an unfinished part does not affect the scripts of other parts.
pub struct Driver {
    runtime: Runtime,
    registry: OnceCell<Arc<FailpointRegistry>>,
    network: OnceCell<Arc<NetworkSimulator>>,
    clock: OnceCell<Box<dyn Any>>,
    /// The time from which `hours_passed` counts.
    first_reading: Option<Duration>,
    runner: OnceCell<Box<dyn Any>>,
    /// The number of calls of all callbacks.
    calls: Arc<AtomicU64>,
    /// The end of the latest partition, if its lifetime was given in milliseconds.
    partition_end: Option<Instant>,
    /// The names that the script has given to nodes.
    node_names: VecMap<Node, String>,
}

impl Default for Driver {
    fn default() -> Self {
        // Sleeping takes no real time on a paused runtime.
        let runtime = Runtime::new(Flavor::Paused);
        Self {
            runtime,
            registry: OnceCell::new(),
            network: OnceCell::new(),
            clock: OnceCell::new(),
            first_reading: None,
            runner: OnceCell::new(),
            calls: Arc::default(),
            partition_end: None,
            node_names: VecMap::default(),
        }
    }
}

/// Returns the configuration of a runner in simulated time, which traces and checks invariants.
fn runner_config(seed: u64) -> ChaosConfig {
    ChaosConfig {
        seed: Some(seed),
        mode: SimulationMode::Simulated,
        enable_tracing: true,
        check_invariants: true,
    }
}

impl Driver {
    /// Creates a `ChaosRunner` over the current network, clock and registry, and hides its type.
    fn create_runner(&self, config: ChaosConfig) -> Box<dyn Any> {
        let network = Arc::clone(self.network());
        let clock = Arc::clone(self.clock());
        let registry = Arc::clone(self.registry());
        Box::new(ChaosRunner::new(config, network, clock, registry))
    }

    /// Returns whether the end of the latest partition is known, and is still to come, counting
    /// the time `waited` on tokio's clock. Reports a stall if the end has passed in real time.
    fn is_before_expiry(&self, waited: Duration) -> bool {
        let Some(end) = self.partition_end else {
            return false;
        };

        let time_left = end.saturating_duration_since(Instant::now() + EXPIRY_SLACK);
        if time_left.is_zero() {
            real_time::report_stall();
        }
        waited < time_left
    }

    /// Returns the name that the script has given to `node`, or else its usual name.
    fn name(&self, node: Node) -> String {
        let given = self.node_names.get(&node).cloned();
        given.unwrap_or_else(|| network::name(node))
    }

    fn registry(&self) -> &Arc<FailpointRegistry> {
        self.registry.get_or_init(|| Arc::new(FailpointRegistry::new()))
    }

    fn network(&self) -> &Arc<NetworkSimulator> {
        self.network
            .get_or_init(|| Arc::new(network::create(DEFAULT_SEED, 0, 0, 0)))
    }

    /// Returns the script's clock, which is created on first use.
    fn clock(&self) -> &Arc<ClockSimulator> {
        let clock = self.clock.get_or_init(|| Box::new(Arc::new(ClockSimulator::new(1.0))));
        clock.downcast_ref().expect("the cell holds only clocks")
    }

    /// Returns the script's runner, which is created with the default settings on first use.
    fn runner(&self) -> &ChaosRunner {
        let create = || self.create_runner(runner_config(DEFAULT_SEED));
        let runner = self.runner.get_or_init(create);
        runner.downcast_ref().expect("the cell holds only runners")
    }

    fn virtual_now(&self) -> tokio::time::Instant {
        self.runtime.block_on(async { tokio::time::Instant::now() })
    }

    /// Returns the real time plus the runtime's virtual time that `call` takes.
    fn time_taken(&self, call: impl FnOnce()) -> Duration {
        let real_start = Instant::now();
        let virtual_start = self.virtual_now();
        call();
        self.virtual_now() - virtual_start + real_start.elapsed()
    }
}

fn whole_millis(time: Duration) -> u64 {
    time.as_millis() as u64
}

fn millis(count: u32) -> Duration {
    Duration::from_millis(count.into())
}

/// Converts a percentage to a probability from 0 to 1.
fn probability(percent: u8) -> f64 {
    f64::from(percent) / 100.0
}

async fn disable_point(registry: &FailpointRegistry) {
    registry.disable("disk").await;
}

async fn heal_expired(network: &NetworkSimulator) {
    network.heal_expired().await;
}

/// Makes one call of a race on the registry, and returns whether the call gave an error.
async fn call_registry(registry: &FailpointRegistry, op: Op) -> bool {
    if op == Op::Disable {
        disable_point(registry).await;
        return false;
    }
    registry.maybe_fail("disk").await.is_err()
}

/// Makes one call of a race on the network, and returns whether the call gave an error.
async fn call_network(network: &NetworkSimulator, op: Op) -> bool {
    match op {
        Op::Check | Op::Disable => {}
        Op::Separate(node) => {
            let partition = network::partition(
                vec![network::name(0)],
                vec![network::name(node)],
                Kind::Bidirectional,
                Lifetime::Forever,
            );
            network.partition(partition).await;
        }
        Op::HealExpired => heal_expired(network).await,
        Op::Send(node) => {
            let from = network::name(0);
            let to = network::name(node);
            return network.send(&from, &to, 0_u16).await.is_err();
        }
    }
    false
}

impl Chaos for Driver {
    fn register(&mut self, name: String, action: Action, condition: Option<Condition>, count: Option<u32>) {
        failpoints::register(self, name, action, condition, count);
    }

    fn set(&mut self, name: String, action: Action) {
        let action = failpoints::convert_action(&self.calls, action);
        self.runtime.block_on(self.registry().set(&name, action));
    }

    fn disable(&mut self, name: String) {
        self.runtime.block_on(self.registry().disable(&name));
    }

    fn check(&mut self, name: String) -> Outcome {
        failpoints::outcome(self.runtime.block_on(self.registry().check(&name)))
    }

    fn hit_panic(&mut self) -> bool {
        failpoints::hit_panic(self)
    }

    fn maybe_fail(&mut self, name: String) -> Outcome {
        failpoints::outcome(self.runtime.block_on(self.registry().maybe_fail(&name)))
    }

    fn time_check(&mut self, name: String, most: u32) -> Option<u64> {
        failpoints::time_check(self, &name, most)
    }

    fn check_beside(&mut self, sleeper: String, name: String) -> Option<Outcome> {
        failpoints::check_beside(self, sleeper, &name)
    }

    fn check_on(&mut self, thread: Option<String>, name: String) -> Outcome {
        failpoints::check_on(self, thread, name)
    }

    fn check_together(&mut self, name: String, tasks: u8) -> u32 {
        failpoints::check_together(self, &name, tasks)
    }

    fn idle(&mut self, millis: u32) {
        self.runtime.advance_every_clock(Duration::from_millis(millis.into()));
    }

    fn send_before_expiry(&mut self, from: Node, to: Node) -> Option<Sent> {
        let start = self.virtual_now();
        let result = self.send(from, to, 1).pop();
        let waited = self.virtual_now() - start;
        if self.is_before_expiry(waited) { result } else { None }
    }

    fn count_errors(&mut self, name: String, times: u16) -> u32 {
        failpoints::count_errors(self, &name, times)
    }

    fn condition_has_both_outcomes(&mut self, rate: f64) -> bool {
        rare_outcomes::of_condition(self, rate)
    }

    fn hit_count(&mut self, name: String) -> u64 {
        self.runtime.block_on(self.registry().hit_count(&name))
    }

    fn reset_counts(&mut self) {
        self.runtime.block_on(self.registry().reset_counts());
    }

    fn callback_calls(&mut self) -> u64 {
        self.calls.load(Ordering::Relaxed)
    }

    fn new_network(&mut self, seed: u64, loss: u8, latency: u32, jitter: u32) {
        self.network = OnceCell::from(Arc::new(network::create(seed, loss, latency, jitter)));
        self.clock = OnceCell::new();
        self.runner = OnceCell::new();
    }

    fn name_node(&mut self, node: Node, name: String) {
        self.node_names.insert(node, name);
    }

    fn use_another_network(&mut self, seed: u64) {
        const LOSS_PERCENT: u8 = 50;

        let other = network::create(seed, LOSS_PERCENT, 0, 0);
        let _ = self.runtime.block_on(other.send(&self.name(0), &self.name(1), 0_u16));
    }

    fn network_has_both_outcomes(&mut self, chance: Chance, rate: f64) -> bool {
        rare_outcomes::of_network(self, chance, rate)
    }

    fn can_communicate(&mut self, from: Node, to: Node) -> bool {
        self.runtime
            .block_on(self.network().can_communicate(&self.name(from), &self.name(to)))
    }

    fn partition(&mut self, a: Vec<Node>, b: Vec<Node>, kind: Kind, life: Lifetime) {
        // Partitions here can be one-way and overlap, which `trace::partition` cannot show.
        let names = |group: &[Node]| Vec::from_iter(group.iter().copied().map(network::name)).join(", ");
        trace::note(format_args!(
            "{kind:?} [{}] | [{}], duration: {life:?}",
            names(&a),
            names(&b)
        ));

        self.partition_end = match life {
            Lifetime::Millis(millis) => Instant::now().checked_add(Duration::from_millis(millis)),
            _ => None,
        };

        let [a, b] = [a, b].map(|group| group.into_iter().map(|node| self.name(node)).collect());
        let partition = network::partition(a, b, kind, life);
        self.runtime.block_on(self.network().partition(partition));
    }

    fn heal_all(&mut self) {
        trace::note("heal_all");
        self.runtime.block_on(self.network().heal_all());
    }

    fn heal_expired(&mut self) {
        trace::note("heal_expired");
        self.runtime.block_on(self.network().heal_expired());
    }

    fn blocked_links(&mut self) -> Vec<BlockedLink> {
        network::blocked_links(self)
    }

    fn add_latency(&mut self, from: Option<Node>, to: Option<Node>, delay: Delay, percent: u8) {
        network::add_latency(self, from, to, delay, percent);
    }

    fn add_drop_rule(&mut self, from: Option<Node>, to: Option<Node>, dropped: u8, corrupted: u8) {
        network::add_drop_rule(self, from, to, dropped, corrupted);
    }

    fn latencies(&mut self, from: Node, to: Node, times: u16) -> Vec<u64> {
        network::latencies(self, from, to, times)
    }

    fn send(&mut self, from: Node, to: Node, times: u16) -> Vec<Sent> {
        network::send(self, from, to, times)
    }

    fn advance(&mut self, time: u32) -> Reading {
        clock::measure(self, millis(time), || {
            self.runtime.block_on(self.clock().advance(millis(time)))
        })
    }

    fn advance_repeatedly(&mut self, time: Duration, times: u32) -> Reading {
        clock::measure(self, time * times, || {
            for _ in 0..times {
                self.runtime.block_on(self.clock().advance(time));
            }
        })
    }

    fn sleep(&mut self, time: u32) -> bool {
        clock::sleep(self, millis(time))
    }

    fn hours_passed(&mut self) -> u64 {
        let now = self.runtime.block_on(self.clock().now());
        let first = *self.first_reading.get_or_insert(now);
        (now.saturating_sub(first) + HOUR / 2).as_secs() / HOUR.as_secs()
    }

    fn race_advances(&mut self, schedule: Schedule) -> Raced<()> {
        let clock = self.clock();
        self.runtime
            .race(schedule, || clock.advance(HOUR), || clock.advance(HOUR))
    }

    fn compare_skew(&mut self, node: Node, millis: i64) -> Reading {
        clock::compare_skew(self, node, millis)
    }

    fn set_skew(&mut self, node: Node, millis: i64) {
        trace::local(format_args!("n{node}"), format_args!("set_clock_skew({millis})"));
        self.runtime
            .block_on(self.clock().set_clock_skew(&self.name(node), millis));
    }

    fn run_built(&mut self, plan: Vec<Plan>) -> Result<Report, ErrorVariant> {
        scenarios::run_built(self, plan)
    }

    fn register_invariant(&mut self, name: String, answers: Vec<bool>) {
        invariants::register_scripted(self, name, answers);
    }

    fn check_all(&mut self) -> bool {
        self.runtime.block_on(self.runner().check_all_invariants()).is_ok()
    }

    fn turn_tracing_off(&mut self) {
        let config = ChaosConfig {
            enable_tracing: false,
            ..runner_config(DEFAULT_SEED)
        };
        self.runner = OnceCell::from(self.create_runner(config));
    }

    fn wait_simulated(&mut self, time: u32) -> Reading {
        clock::measure(self, millis(time), || scenarios::wait(self, millis(time)))
    }

    fn wait_repeatedly(&mut self, time: Duration, times: u32) -> Reading {
        clock::measure(self, time * times, || {
            let _ = scenarios::run(self, vec![Plan::Loop(times, vec![Plan::Wait(time)])]);
        })
    }

    fn wait_in_real_time(&mut self, time: u32) -> bool {
        let config = ChaosConfig {
            mode: SimulationMode::RealTime,
            ..runner_config(DEFAULT_SEED)
        };
        self.runner = OnceCell::from(self.create_runner(config));

        let waited = self.time_taken(|| scenarios::wait(self, millis(time)));
        waited >= millis(time) / 2
    }

    fn run_watched(&mut self, symptom: Symptom, plan: Vec<Plan>) -> Result<Vec<Vec<AffectedPair>>, ErrorVariant> {
        symptoms::run_watched(self, symptom, plan)
    }

    fn run(&mut self, plan: Vec<Plan>) -> Result<Report, ErrorVariant> {
        scenarios::run(self, plan)
    }

    fn run_named(&mut self, name: String) -> Result<String, ErrorVariant> {
        let steps = Vec::new();
        let report = scenarios::run_scenario(self, ChaosScenario { name, steps })?;
        Ok(report.name)
    }

    fn run_until_injected(&mut self, rate: f64) -> bool {
        rare_outcomes::of_injection(self, rate)
    }

    fn run_seeded(&mut self, seed: u64, plan: Vec<Plan>) -> Result<Report, ErrorVariant> {
        self.runner = OnceCell::from(self.create_runner(runner_config(seed)));
        scenarios::run(self, plan)
    }

    fn event_log(&mut self) -> Vec<Event> {
        scenarios::event_log(self)
    }

    fn build(&mut self, plan: Vec<Plan>) -> Vec<String> {
        scenarios::build(plan)
    }

    fn race(&mut self, a: Op, b: Op, schedule: Schedule) -> Raced<bool> {
        if matches!(a, Op::Check | Op::Disable) {
            let registry = self.registry();
            self.runtime
                .race(schedule, || call_registry(registry, a), || call_registry(registry, b))
        } else {
            let network = self.network();
            self.runtime
                .race(schedule, || call_network(network, a), || call_network(network, b))
        }
    }
}
