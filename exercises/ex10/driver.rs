//! Executes protocol steps on the submission.

mod failpoints;
mod faults;
mod network;
mod scenarios;

use ex10::{ChaosConfig, ChaosRunner, ClockSimulator, FailpointRegistry, NetworkSimulator, SimulationMode};
use ex10_protocol::{
    Action, Chaos, Condition, Delay, Event, EventKind, Kind, Lifetime, Node, Op, Outcome, Plan, Reading, Report, Sent,
    ViolationFields,
};
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use runner::trace;
use std::any::Any;
use std::cell::OnceCell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// The registry, network, clock and runner of one script.
pub struct Driver {
    runtime: Runtime,
    registry: Arc<FailpointRegistry>,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    /// Created on first use, so that other scripts work if the submission has no runner.
    runner: OnceCell<Box<dyn Any>>,
    calls: Arc<AtomicU64>,
}

impl Default for Driver {
    fn default() -> Self {
        // Sleeping takes no real time on a paused runtime.
        let runtime = Runtime::new(Flavor::Paused);
        let registry = Arc::new(FailpointRegistry::new());
        let network = Arc::new(network::network(1, 0, 0, 0));
        let clock = Arc::new(ClockSimulator::new(0.0));
        Self {
            runtime,
            registry,
            network,
            clock,
            runner: OnceCell::new(),
            calls: Arc::default(),
        }
    }
}

fn runner(
    seed: u64,
    (enable_tracing, check_invariants): (bool, bool),
    network: &Arc<NetworkSimulator>,
    clock: &Arc<ClockSimulator>,
    registry: &Arc<FailpointRegistry>,
) -> ChaosRunner {
    let config = ChaosConfig {
        seed: Some(seed),
        mode: SimulationMode::Simulated,
        enable_tracing,
        check_invariants,
    };
    ChaosRunner::new(config, Arc::clone(network), Arc::clone(clock), Arc::clone(registry))
}

impl Driver {
    fn runner(&self) -> &ChaosRunner {
        let make = || -> Box<dyn Any> { Box::new(runner(1, (true, true), &self.network, &self.clock, &self.registry)) };
        let runner = self.runner.get_or_init(make).downcast_ref();
        runner.expect("nothing else is put there")
    }

    /// The virtual time of the runtime.
    fn tokio_now(&self) -> tokio::time::Instant {
        self.runtime.block_on(async { tokio::time::Instant::now() })
    }
}

fn millis(time: Duration) -> u64 {
    time.as_millis() as u64
}

/// Makes the call and returns whether it gave an error.
async fn perform((registry, links, clock): (&FailpointRegistry, &NetworkSimulator, &ClockSimulator), op: Op) -> bool {
    match op {
        Op::Check => return registry.check("disk").await.is_err(),
        Op::Disable => registry.disable("disk").await,
        Op::Advance => clock.advance(Duration::from_millis(1)).await,
        Op::Separate(node) => {
            let partition = network::partition(vec![0], vec![node], Kind::Bidirectional, Lifetime::Forever);
            links.partition(partition).await;
        }
        Op::HealExpired => links.heal_expired().await,
        Op::Send(node) => {
            return links
                .send(&network::name(0), &network::name(node), 0_u16)
                .await
                .is_err();
        }
    }
    false
}

impl Chaos for Driver {
    fn register(&mut self, name: String, action: Action, condition: Option<Condition>, count: Option<u32>) {
        failpoints::register(self, name, action, condition, count);
    }

    fn set(&mut self, name: String, action: Action) {
        self.runtime
            .block_on(self.registry.set(&name, failpoints::action(&self.calls, action)));
    }

    fn set_others(&mut self, count: u16) {
        for number in 0..count {
            self.set(format!("other{number}"), Action::Return("e".to_owned()));
        }
    }

    fn disable(&mut self, name: String) {
        self.runtime.block_on(self.registry.disable(&name));
    }

    fn check(&mut self, name: String) -> Outcome {
        failpoints::outcome(self.runtime.block_on(self.registry.check(&name)))
    }

    fn maybe_fail(&mut self, name: String) -> Outcome {
        failpoints::outcome(self.runtime.block_on(self.registry.maybe_fail(&name)))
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

    fn check_together(&mut self, name: String, tasks: u8) -> (u32, u64) {
        failpoints::check_together(self, &name, tasks)
    }

    fn idle(&mut self, millis: u32) {
        self.runtime.advance_every_clock(Duration::from_millis(millis.into()));
    }

    fn pause(&mut self) {
        std::thread::sleep(Duration::from_millis(6));
    }

    fn heals_early(&mut self) -> bool {
        let start = Instant::now();
        self.partition(vec![0], vec![1], Kind::Bidirectional, Lifetime::Millis(900));
        self.heal_expired();
        self.blocked_links().is_empty() && start.elapsed() < Duration::from_millis(890)
    }

    fn leaks_early(&mut self) -> bool {
        let start = Instant::now();
        self.partition(vec![0], vec![1], Kind::Bidirectional, Lifetime::Millis(900));
        self.heal_expired();
        self.traffic(0, 1, 1) == [Sent::Arrived] && start.elapsed() < Duration::from_millis(890)
    }

    fn failures(&mut self, name: String, times: u16) -> u32 {
        failpoints::failures(self, &name, times)
    }

    fn hits(&mut self, name: String) -> u64 {
        self.runtime.block_on(self.registry.hit_count(&name))
    }

    fn reset(&mut self) {
        self.runtime.block_on(self.registry.reset_counts());
    }

    fn calls(&mut self) -> u64 {
        self.calls.load(Ordering::Relaxed)
    }

    fn network(&mut self, seed: u64, loss: u8, latency: u32, jitter: u32) {
        self.network = Arc::new(network::network(seed, loss, latency, jitter));
        self.runner = OnceCell::new();
    }

    fn partition(&mut self, a: Vec<Node>, b: Vec<Node>, kind: Kind, life: Lifetime) {
        // Partitions here can be one-way and overlap, which `trace::partition` cannot show.
        trace::note(format_args!("{kind:?} {a:?} | {b:?}, {life:?}"));
        self.runtime
            .block_on(self.network.partition(network::partition(a, b, kind, life)));
    }

    fn partition_others(&mut self, count: u16) {
        network::partition_others(self, count);
    }

    fn heal_all(&mut self) {
        trace::note("heal_all");
        self.runtime.block_on(self.network.heal_all());
    }

    fn heal_expired(&mut self) {
        self.runtime.block_on(self.network.heal_expired());
    }

    fn blocked_links(&mut self) -> Vec<(Node, Node)> {
        network::blocked_links(self)
    }

    fn delay(&mut self, from: Option<Node>, to: Option<Node>, delay: Delay, percent: u8) {
        network::delay(self, from, to, delay, percent);
    }

    fn lose(&mut self, from: Option<Node>, to: Option<Node>, dropped: u8, corrupted: u8) {
        network::lose(self, from, to, dropped, corrupted);
    }

    fn lose_from_others(&mut self, count: u16) {
        network::lose_from_others(self, count);
    }

    fn latencies(&mut self, from: Node, to: Node, times: u16) -> Vec<u64> {
        network::latencies(self, from, to, times)
    }

    fn traffic(&mut self, from: Node, to: Node, times: u16) -> Vec<Sent> {
        network::traffic(self, from, to, times)
    }

    fn advance(&mut self, nanos: u64) {
        self.runtime.block_on(self.clock.advance(Duration::from_nanos(nanos)));
    }

    fn sleep(&mut self, nanos: u64) -> Duration {
        let before = self.tokio_now();
        self.runtime.block_on(self.clock.sleep(Duration::from_nanos(nanos)));
        self.tokio_now() - before
    }

    fn now(&mut self) -> Duration {
        self.runtime.block_on(self.clock.now())
    }

    fn skew(&mut self, node: Node, millis: i64) {
        trace::local(format_args!("n{node}"), format_args!("skew {millis} ms"));
        self.runtime
            .block_on(self.clock.set_clock_skew(&network::name(node), millis));
    }

    fn now_of(&mut self, node: Node) -> Duration {
        let now = self.runtime.block_on(self.clock.now_for_node(&network::name(node)));
        trace::local(format_args!("n{node}"), format_args!("now {now:?}"));
        now
    }

    fn scaled(&mut self, percent: u32) -> Reading {
        let scale = f64::from(percent) / 100.0;
        let before = Instant::now();
        self.clock = Arc::new(ClockSimulator::new(scale));
        let after = Instant::now();
        std::thread::sleep(Duration::from_millis(8));
        let least = 20.0 + after.elapsed().as_secs_f64() * scale;
        self.advance(10_000_000_000);
        self.sleep(10_000_000_000);
        let of_node = self.runtime.block_on(self.clock.now_for_node(&network::name(0)));
        let readings = [of_node, self.now()].map(|time| time.as_secs_f64());
        let most = 20.0 + before.elapsed().as_secs_f64() * scale;
        if readings.iter().any(|now| now + 0.001 < least) {
            Reading::Behind
        } else if readings.iter().any(|now| now - 0.001 > most) {
            Reading::Ahead
        } else {
            Reading::OnTime
        }
    }

    fn configure(&mut self, tracing: bool, invariants: bool) {
        let runner: Box<dyn Any> = Box::new(runner(
            1,
            (tracing, invariants),
            &self.network,
            &self.clock,
            &self.registry,
        ));
        self.runner = OnceCell::from(runner);
    }

    fn run_built(&mut self, plan: Vec<Plan>) -> Option<Report> {
        scenarios::run_built(self, plan)
    }

    fn invariant(&mut self, name: String, answers: Vec<bool>) {
        scenarios::invariant(self, name, answers);
    }

    fn blocking_invariant(&mut self, name: String, holds: bool) {
        scenarios::blocking_invariant(self, name, holds);
    }

    fn check_all(&mut self) -> Option<ViolationFields> {
        let checked = self.runtime.block_on(self.runner().check_all_invariants());
        checked.err().map(scenarios::fields)
    }

    fn run(&mut self, name: String, plan: Vec<Plan>) -> Option<Report> {
        scenarios::run(self, name, plan)
    }

    fn try_remove(&mut self, id: String) {
        let plan = vec![Plan::RemoveFault(id)];
        let _ = catch_unwind(AssertUnwindSafe(|| scenarios::run(self, "removes".into(), plan)));
    }

    fn count_actions(&mut self, times: u32) -> Option<(usize, usize)> {
        let plan = vec![Plan::Loop(times, vec![Plan::Action("act1".into())])];
        let report = scenarios::run(self, "repeats".into(), plan)?;
        let count = |events: &[Event]| events.iter().filter(|event| event.0 == EventKind::StepExecuted).count();
        Some((count(&report.events), count(&scenarios::log(self))))
    }

    fn run_seeded(&mut self, seed: u64, plan: Vec<Plan>) -> Option<Report> {
        let runner: Box<dyn Any> = Box::new(runner(seed, (true, true), &self.network, &self.clock, &self.registry));
        self.runner = OnceCell::from(runner);
        scenarios::run(self, "seeded".to_owned(), plan)
    }

    fn time_run(&mut self, plan: Vec<Plan>) -> Option<u64> {
        let before = self.tokio_now();
        scenarios::run(self, "timed".to_owned(), plan)?;
        Some(millis(self.tokio_now().saturating_duration_since(before)))
    }

    fn log(&mut self) -> Vec<Event> {
        scenarios::log(self)
    }

    fn build(&mut self, plan: Vec<Plan>) -> Vec<String> {
        scenarios::build(plan)
    }

    fn race(&mut self, a: Op, b: Op, schedule: Schedule) -> Raced<bool> {
        let shared = (&*self.registry, &*self.network, &*self.clock);
        self.runtime
            .race(schedule, || perform(shared, a), || perform(shared, b))
    }
}
