//! The protocol of EX10: operations on failpoints, a network, a clock and a scenario runner.
//!
//! Probabilities are in percent. The clock has scale 0, so simulated time is exact.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

/// The number of a node: node 2 is called `n2`.
pub type Node = u8;

/// The number of nodes, from node 0 on, whose links `blocked_links` tests.
pub const NODES: Node = 5;

/// Mirrors `FailpointAction`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Nothing.
    Off,
    /// `Return`.
    Return(String),
    /// `Panic`.
    Panic(String),
    /// `Sleep`, in milliseconds.
    Sleep(u32),
    /// `Probability`.
    Probability(u8, Box<Action>),
    /// `CountedAction`.
    CountedAction(u32, Box<Action>),
    /// `Sequence`.
    Sequence(Vec<Action>),
    /// `Callback`: counts its calls, and fails this many times before succeeding.
    Callback(u8),
}

/// Mirrors `FailpointCondition`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Condition {
    /// `Always`.
    Always,
    /// `OnThread`.
    OnThread(String),
    /// `WithProbability`, in percent.
    Probability(u8),
    /// `AfterCount`.
    AfterCount(u32),
    /// `BeforeCount`.
    BeforeCount(u32),
    /// `TimeWindow`.
    Window(Window),
}

/// A time window.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Window {
    /// It is over.
    Past,
    /// It is now.
    Present,
    /// It has not begun.
    Future,
    /// It starts 3 ms after registration.
    StartsIn3Ms,
    /// It ends 3 ms after registration.
    EndsIn3Ms,
}

/// The result of hitting a failpoint.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// `Ok`.
    Passed,
    /// `Triggered`.
    Triggered(String),
    /// `Panic`.
    Panicked(String),
}

/// The kind of a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// `Bidirectional`.
    Bidirectional,
    /// `AsymmetricAtoB`.
    AsymmetricAtoB,
    /// `AsymmetricBtoA`.
    AsymmetricBtoA,
}

/// How long a partition lasts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lifetime {
    /// `None`.
    Forever,
    /// One hour.
    OneHour,
    /// It was created 50 ms ago, for 40 ms.
    Expired,
    /// This many milliseconds from now.
    Millis(u64),
}

/// A distribution of latencies, in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Delay {
    /// `Fixed`.
    Fixed(u32),
    /// `Uniform`, with its minimum and maximum.
    Uniform(u32, u32),
    /// `Normal`, with its mean and standard deviation.
    Normal(u32, u32),
    /// `Exponential`.
    Exponential(u32),
}

/// The result of sending a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Sent {
    /// It arrived as it was sent.
    Arrived,
    /// It arrived with other contents.
    Changed,
    /// `Partitioned`, with these two nodes.
    Partitioned,
    /// `Dropped`.
    Dropped,
    /// `Corrupted`.
    Corrupted,
    /// Another error.
    Other,
}

/// A fault.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// `NetworkPartition` of these nodes.
    NetworkPartition(Kind, Vec<Node>),
    /// `NetworkLatency`, fixed, in microseconds.
    NetworkLatency(u32, Vec<Node>),
    /// `NetworkDrop`, in percent.
    NetworkDrop(u8, Vec<Node>),
    /// `ClockSkew` in milliseconds.
    ClockSkew(i64, Vec<Node>),
    /// `ProcessCrash`.
    ProcessCrash,
    /// `ProcessPause`.
    ProcessPause,
    /// `DiskFull`.
    DiskFull,
    /// `DiskSlow` in milliseconds.
    DiskSlow(u32),
    /// `MemoryPressure`.
    MemoryPressure,
}

/// Mirrors `FaultSpec`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Injection {
    /// The fault's ID.
    pub id: String,
    /// The fault's type and target.
    pub fault: Fault,
    /// The fault's duration, if it has one.
    pub duration_ms: Option<u32>,
    /// The probability of the injection.
    pub percent: u8,
}

/// A step of a scenario.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Plan {
    /// `Wait`, in milliseconds.
    Wait(u32),
    /// `Wait`, in nanoseconds.
    WaitNanos(u64),
    /// `InjectFault`.
    InjectFault(Injection),
    /// `RemoveFault`.
    RemoveFault(String),
    /// `CheckInvariant`.
    CheckInvariant(String),
    /// `Action`.
    Action(String),
    /// `If`, with its condition, `then` and `else_`.
    If(String, Vec<Plan>, Vec<Plan>),
    /// `Loop`.
    Loop(u32, Vec<Plan>),
    /// `Parallel`, with the steps of each branch.
    Parallel(Vec<Vec<Plan>>),
}

/// The kind of an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventKind {
    /// `FaultInjected`.
    FaultInjected,
    /// `FaultRemoved`.
    FaultRemoved,
    /// `InvariantChecked`.
    InvariantChecked,
    /// `InvariantViolated`.
    InvariantViolated,
    /// `ScenarioStarted`.
    ScenarioStarted,
    /// `ScenarioCompleted`.
    ScenarioCompleted,
    /// `StepExecuted` of an action. Those of other steps are unspecified and omitted.
    StepExecuted,
}

/// Mirrors `ChaosEvent`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The event's type.
    pub kind: EventKind,
    /// The name or ID that the event is about.
    pub details: String,
    /// The simulated time of the event.
    pub at: Duration,
}

/// Mirrors `InvariantViolation`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ViolationFields {
    /// The name that the invariant reports.
    pub invariant: String,
    /// The invariant's message.
    pub message: String,
    /// The invariant's further details.
    pub context: BTreeMap<String, String>,
}

/// The result of several tasks that hit a failpoint at the same time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConcurrentHits {
    /// The number of tasks that got an error.
    pub errors: u32,
    /// The virtual time until the last task finished, in whole seconds.
    pub seconds: u64,
}

/// The numbers of executed actions that a runner has recorded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionCounts {
    /// The number in the run's report.
    pub in_report: usize,
    /// The number in `event_log`.
    pub in_log: usize,
}

/// A clock reading compared with the expected range.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reading {
    /// Below the range.
    Behind,
    /// Within the range.
    OnTime,
    /// Above the range.
    Ahead,
}

/// The report of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The name of the scenario.
    pub name: String,
    /// The events.
    pub events: Vec<Event>,
    /// The violations.
    pub violations: Vec<ViolationFields>,
    /// Whether the run was a success.
    pub success: bool,
    /// The seed.
    pub seed: u64,
    /// The simulated time elapsed.
    pub duration: Duration,
}

/// A call that runs on a thread of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// Hits the failpoint `disk`.
    Check,
    /// Disables the failpoint `disk`.
    Disable,
    /// Advances the clock by 1 ms.
    Advance,
    /// Separates node 0 from this node for good.
    Separate(Node),
    /// Removes expired partitions.
    HealExpired,
    /// Sends a message from node 0 to this node.
    Send(Node),
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Check => f.write_str("registry.check(\"disk\")"),
            Self::Disable => f.write_str("registry.disable(\"disk\")"),
            Self::Advance => f.write_str("clock.advance(Duration::from_millis(1))"),
            Self::Separate(node) => write!(f, "network.partition(/* n0 from n{node}, Bidirectional */)"),
            Self::HealExpired => f.write_str("network.heal_expired()"),
            Self::Send(node) => write!(f, "network.send(&n0, &n{node}, message)"),
        }
    }
}

runner::protocol! {
    /// A registry of failpoints, a network, a clock and a runner over them.
    pub trait Chaos {
        /// Adds a failpoint.
        fn register(name: String, action: Action, condition: Option<Condition>, count: Option<u32>) => "registry.register(Failpoint {{ name: {name:?}.into(), action: /* {action:?} */, condition: /* {condition:?} */, count: {count:?} }}).await;";
        /// Changes a failpoint's action.
        fn set(name: String, action: Action) => "registry.set({name:?}, /* {action:?} */).await;";
        /// Sets failpoints that no other step names.
        fn set_others(count: u16) => "/* for {count} other names */ registry.set(name, /* Return */).await;";
        /// Disables a failpoint.
        fn disable(name: String) => "registry.disable({name:?}).await;";
        /// Hits a failpoint with `check`.
        fn check(name: String) -> Outcome => "registry.check({name:?}).await";
        /// Hits a failpoint with `maybe_fail`.
        fn maybe_fail(name: String) -> Outcome => "registry.maybe_fail({name:?}).await";
        /// Hits a failpoint. Returns the virtual milliseconds taken, or `None` if more than `most`.
        fn time_check(name: String, most: u32) -> Option<u64> => "timeout(Duration::from_millis({most}), registry.check({name:?})).await /* elapsed ms */";
        /// Sets and hits other failpoints while `sleeper` sleeps. Returns `None` if that blocks.
        fn check_beside(sleeper: String, name: String) -> Option<Outcome> => "/* while a task awaits */ registry.check({sleeper:?}) /* run */ registry.set(\"unused\", Off).await; registry.check({name:?}).await";
        /// Hits a failpoint on a new thread with this name.
        fn check_on(thread: Option<String>, name: String) -> Outcome => "/* on a thread named {thread:?} */ registry.check({name:?}).await";
        /// Hits a failpoint from concurrent tasks.
        fn check_together(name: String, tasks: u8) -> ConcurrentHits => "/* {tasks} tasks at once */ registry.check({name:?}).await";
        /// Lets real time pass.
        fn pause() => "std::thread::sleep(Duration::from_millis(6));";
        /// Lets real time and tokio's time pass, while the simulated clock stands still.
        fn idle(millis: u32) => "std::thread::sleep(Duration::from_millis({millis})); tokio::time::sleep(Duration::from_millis({millis})).await; // the simulated clock stands still";
        /// Hits a failpoint repeatedly and counts the errors.
        fn count_errors(name: String, times: u16) -> u32 => "/* errors in {times} calls of */ registry.maybe_fail({name:?}).await";
        /// Returns the hit count.
        fn hit_count(name: String) -> u64 => "registry.hit_count({name:?}).await";
        /// Sets all hits to zero.
        fn reset_counts() => "registry.reset_counts().await;";
        /// Returns how often all callbacks together were called.
        fn callback_calls() -> u64 => "/* calls of all callbacks so far */ calls.load(Ordering::Relaxed)";

        /// Replaces the network and the runner. `latency` and `jitter` are in microseconds.
        fn new_network(seed: u64, loss: u8, latency: u32, jitter: u32) => "let network = NetworkSimulator::new(NetworkConfig {{ base_drop_rate: {loss} as f64 / 100.0, base_latency: Duration::from_micros({latency}), jitter: Duration::from_micros({jitter}), bandwidth: None }}, Some({seed}));";
        /// Adds a partition.
        fn partition(a: Vec<Node>, b: Vec<Node>, kind: Kind, life: Lifetime) => "network.partition(/* group_a: {a:?}, group_b: {b:?}, {kind:?}, duration: {life:?} */).await;";
        /// Adds partitions between nodes that no other step names.
        fn partition_others(count: u16) => "/* for {count} pairs of other nodes */ network.partition(/* Bidirectional */).await;";
        /// Removes all partitions.
        fn heal_all() => "network.heal_all().await;";
        /// Removes expired partitions.
        fn heal_expired() => "network.heal_expired().await;";
        /// Returns the blocked links `(from, to)` among nodes 0 to 4.
        fn blocked_links() -> Vec<(Node, Node)> => "/* all (from, to) with */ !network.can_communicate(&from, &to).await";
        /// Returns whether a new partition of 900 ms stops blocking before its end.
        fn heals_early() -> bool => "network.partition(/* n0 from n1, Bidirectional, for 900 ms */).await; network.heal_expired().await; network.can_communicate(&n0, &n1).await";
        /// Sends a message across the latest partition, whose lifetime is in milliseconds. Returns
        /// `None` if the host was so slow that the partition may have ended.
        fn send_before_expiry(from: Node, to: Node) -> Option<Sent> => "/* before the partition ends */ network.send(&\"n{from}\".into(), &\"n{to}\".into(), message).await";
        /// Adds a latency rule.
        fn add_latency(from: Option<Node>, to: Option<Node>, delay: Delay, percent: u8) => "network.add_latency(LatencyRule {{ from: /* {from:?} */, to: /* {to:?} */, latency: /* {delay:?} µs */, probability: {percent} as f64 / 100.0 }}).await;";
        /// Adds a loss rule.
        fn add_drop_rule(from: Option<Node>, to: Option<Node>, dropped: u8, corrupted: u8) => "network.add_drop_rule(DropRule {{ from: /* {from:?} */, to: /* {to:?} */, drop_rate: {dropped} as f64 / 100.0, corrupt_rate: {corrupted} as f64 / 100.0 }}).await;";
        /// Adds loss rules for senders that no other step names.
        fn drop_from_others(count: u16) => "/* for {count} other senders */ network.add_drop_rule(/* drop_rate: 1.0 */).await;";
        /// Draws latencies, in microseconds.
        fn latencies(from: Node, to: Node, times: u16) -> Vec<u64> => "/* {times} times */ network.get_latency(&\"n{from}\".into(), &\"n{to}\".into()).await";
        /// Sends messages.
        fn send(from: Node, to: Node, times: u16) -> Vec<Sent> => "/* {times} times */ network.send(&\"n{from}\".into(), &\"n{to}\".into(), message).await";

        /// Advances the clock.
        fn advance(nanos: u64) => "clock.advance(Duration::from_nanos({nanos})).await;";
        /// Sleeps on the clock. Returns the time for which the task was suspended.
        fn sleep(nanos: u64) -> Duration => "clock.sleep(Duration::from_nanos({nanos})).await /* time really waited */";
        /// Reads the clock.
        fn now() -> Duration => "clock.now().await";
        /// Sets a node's skew.
        fn set_skew(node: Node, millis: i64) => "clock.set_clock_skew(&\"n{node}\".into(), {millis}).await;";
        /// Reads a node's clock.
        fn now_for_node(node: Node) -> Duration => "clock.now_for_node(&\"n{node}\".into()).await";
        /// Compares a new clock that runs at `percent` of real time with readings of the real
        /// clock.
        fn read_scaled_clock(percent: u32) -> Reading => "ClockSimulator::new({percent}.0 / 100.0) /* after 8 real ms, advance(10 s) and sleep(10 s): now() and now_for_node() */";

        /// Replaces the runner.
        fn configure(tracing: bool, invariants: bool) => "let runner = ChaosRunner::new(ChaosConfig {{ enable_tracing: {tracing}, check_invariants: {invariants}, .. }}, ..);";
        /// Builds a scenario with `ScenarioBuilder` and runs it.
        fn run_built(plan: Vec<Plan>) -> Option<Report> => "runner.run(ScenarioBuilder::new(\"built\") /* {plan:?} */ .build()).await?";

        /// Registers an invariant that gives `answers` in order and then repeats the last. A
        /// violation's message is the index of the call.
        fn register_invariant(name: String, answers: Vec<bool>) => "runner.register_invariant({name:?}, /* holds on successive calls: {answers:?} */).await;";
        /// Adds an invariant that blocks on a lock of tokio.
        fn blocking_invariant(name: String, holds: bool) => "runner.register_invariant({name:?}, /* value.blocking_read(), {holds} */).await;";
        /// Checks all invariants.
        fn check_all() -> Option<ViolationFields> => "runner.check_all_invariants().await";
        /// Runs a scenario.
        fn run(name: String, plan: Vec<Plan>) -> Option<Report> => "runner.run(ChaosScenario {{ name: {name:?}.into(), steps: /* {plan:?} */ }}).await?";
        /// Runs a scenario that removes a fault. Ignores its result, and a panic.
        fn try_remove(id: String) => "let _ = runner.run(/* RemoveFault({id:?}) */).await; // may panic";
        /// Runs an action many times. Returns how many of them the report and `event_log` list.
        fn count_actions(times: u32) -> Option<ActionCounts> => "runner.run(/* Loop({times}, [Action]) */).await? /* actions in report.events and runner.event_log() */";
        /// Runs a scenario on a new runner with this seed.
        fn run_seeded(seed: u64, plan: Vec<Plan>) -> Option<Report> => "/* a new runner with seed {seed} */ runner.run(/* {plan:?} */).await?";
        /// Returns how long a scenario makes its caller wait, in milliseconds.
        fn time_run(plan: Vec<Plan>) -> Option<u64> => "runner.run(/* {plan:?} */).await?; // waited, in ms";
        /// Returns the events of all runs so far.
        fn event_log() -> Vec<Event> => "runner.event_log().await";
        /// Builds a scenario and returns an indented outline of its steps.
        fn build(plan: Vec<Plan>) -> Vec<String> => "ScenarioBuilder::new(\"built\") /* {plan:?} */ .build().steps";
        /// Runs two calls on two threads. Returns whether each gave an error.
        fn race(a: Op, b: Op, schedule: Schedule) -> Raced<bool> => "race(|| {a}, || {b}) /* is_err() of each */";
    }
    setup = |script| runner::default_setup(script, &[
        "let registry = FailpointRegistry::new();",
        "let network = NetworkSimulator::new(/* no loss, latency or jitter */, Some(1));",
        "let clock = ClockSimulator::new(0.0);",
        "let runner = ChaosRunner::new(/* seed 1, Simulated, tracing and invariants on */, network, clock, registry);",
    ]);
}
