//! The protocol of EX10: operations on failpoints, a network, a clock and a scenario runner.
//!
//! Probabilities are in percent. The clock has scale 1, and may start at any time.

use std::fmt;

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
    Triggered,
    /// Another error.
    OtherError,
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

/// Mirrors `FaultType`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// `NetworkPartition`.
    NetworkPartition(Kind),
    /// `NetworkLatency` of an hour.
    NetworkLatency,
    /// `NetworkDrop`, in percent.
    NetworkDrop(u8),
    /// `ClockSkew`, in hours.
    ClockSkew(u8),
    /// `ProcessCrash`.
    ProcessCrash,
    /// `ProcessPause`.
    ProcessPause,
    /// `DiskFull`.
    DiskFull,
    /// `MemoryPressure`.
    MemoryPressure,
}

/// The number of a pair of nodes: pair `p` has the nodes `2p + 1` and `2p + 2`.
pub type Pair = u8;

/// The number of pairs that `run_watched` observes.
pub const PAIRS: Pair = 3;

/// The invariant through which `run_watched` observes the pairs. It always holds.
pub const WATCH: &str = "watch";

/// Mirrors `FaultTarget`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    /// `Node`, with the first node of a pair.
    FirstOfPair(Pair),
    /// `Nodes`, with both nodes of a pair.
    BothOfPair(Pair),
    /// `Random`, with a count of 1.
    Random,
}

/// An effect of a fault on a pair.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Symptom {
    /// `send` fails on some link among the pair's nodes and node 0.
    LostMessages,
    /// `get_latency` is long on some such link.
    LongLatency,
    /// The clock of the pair's first node is ahead.
    SkewedClock,
    /// The failpoint `fault<pair>` gives an error.
    FailpointError,
}

/// Mirrors `FaultSpec`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Injection {
    /// The number in the fault's ID: fault 2 is called `fault2`.
    pub id: u32,
    /// The fault's type.
    pub fault: Fault,
    /// The fault's target.
    pub target: Target,
    /// The fault's duration, if it has one.
    pub minutes: Option<u32>,
    /// The probability of the injection.
    pub percent: u8,
}

/// A step of a scenario.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Plan {
    /// `Wait`, in minutes.
    Wait(u32),
    /// `InjectFault`.
    InjectFault(Injection),
    /// `RemoveFault`.
    RemoveFault(u32),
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
    /// `StepExecuted`, or a kind that the submission has added.
    Other,
}

/// Mirrors `ChaosEvent`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The event's type.
    pub kind: EventKind,
    /// The first fault that the details name, if they name any.
    pub fault: Option<u32>,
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
    /// The names of the violated invariants.
    pub violations: Vec<String>,
    /// Whether the run was a success.
    pub success: bool,
    /// The seed.
    pub seed: u64,
}

/// A call that runs on a thread of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// Hits the failpoint `disk`.
    Check,
    /// Disables the failpoint `disk`.
    Disable,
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
            Self::Check => f.write_str("registry.maybe_fail(\"disk\")"),
            Self::Disable => f.write_str("registry.disable(\"disk\")"),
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
        /// Disables a failpoint.
        fn disable(name: String) => "registry.disable({name:?}).await;";
        /// Hits a failpoint with `check`.
        fn check(name: String) -> Outcome => "registry.check({name:?}).await";
        /// Registers and hits a `Panic` action. Returns whether it panics or gives the error `Panic`.
        fn hit_panic() -> bool => "registry.register(/* Panic */).await; registry.maybe_fail(name).await /* a panic, or Err(Panic)? */";
        /// Hits a failpoint with `maybe_fail`.
        fn maybe_fail(name: String) -> Outcome => "registry.maybe_fail({name:?}).await";
        /// Hits a failpoint. Returns the virtual milliseconds taken, or `None` if more than `most`.
        fn time_check(name: String, most: u32) -> Option<u64> => "timeout(Duration::from_millis({most}), registry.maybe_fail({name:?})).await /* elapsed ms */";
        /// Hits another failpoint while `sleeper` sleeps. Returns `None` if that blocks.
        fn check_beside(sleeper: String, name: String) -> Option<Outcome> => "/* while a task awaits */ registry.maybe_fail({sleeper:?}) /* run */ registry.maybe_fail({name:?}).await";
        /// Hits a failpoint on a new thread with this name.
        fn check_on(thread: Option<String>, name: String) -> Outcome => "/* on a thread named {thread:?} */ registry.maybe_fail({name:?}).await";
        /// Hits a failpoint from concurrent tasks.
        fn check_together(name: String, tasks: u8) -> u32 => "/* errors of {tasks} tasks at once */ registry.maybe_fail({name:?}).await";
        /// Lets real time and tokio's time pass.
        fn idle(millis: u32) => "std::thread::sleep(Duration::from_millis({millis})); tokio::time::sleep(Duration::from_millis({millis})).await;";
        /// Hits a failpoint repeatedly and counts the errors.
        fn count_errors(name: String, times: u16) -> u32 => "/* errors in {times} calls of */ registry.maybe_fail({name:?}).await";
        /// Returns the hit count.
        fn hit_count(name: String) -> u64 => "registry.hit_count({name:?}).await";
        /// Sets all hits to zero.
        fn reset_counts() => "registry.reset_counts().await;";
        /// Returns how often all callbacks together were called.
        fn callback_calls() -> u64 => "/* calls of all callbacks so far */ calls.load(Ordering::Relaxed)";

        /// Replaces the network, the clock and the runner. `latency` and `jitter` are in microseconds.
        fn new_network(seed: u64, loss: u8, latency: u32, jitter: u32) => "let network = NetworkSimulator::new(NetworkConfig {{ base_drop_rate: {loss} as f64 / 100.0, base_latency: Duration::from_micros({latency}), jitter: Duration::from_micros({jitter}), bandwidth: None }}, Some({seed}));";
        /// Adds a partition.
        fn partition(a: Vec<Node>, b: Vec<Node>, kind: Kind, life: Lifetime) => "network.partition(/* group_a: {a:?}, group_b: {b:?}, {kind:?}, duration: {life:?} */).await;";
        /// Removes all partitions.
        fn heal_all() => "network.heal_all().await;";
        /// Removes expired partitions.
        fn heal_expired() => "network.heal_expired().await;";
        /// Returns the blocked links `(from, to)` among nodes 0 to 4.
        fn blocked_links() -> Vec<(Node, Node)> => "/* all (from, to) with */ !network.can_communicate(&from, &to).await";
        /// Sends a message across the latest partition, whose lifetime is in milliseconds. Returns
        /// `None` if the host was so slow that the partition may have ended.
        fn send_before_expiry(from: Node, to: Node) -> Option<Sent> => "/* before the partition ends */ network.send(&\"n{from}\".into(), &\"n{to}\".into(), message).await";
        /// Adds a latency rule.
        fn add_latency(from: Option<Node>, to: Option<Node>, delay: Delay, percent: u8) => "network.add_latency(LatencyRule {{ from: /* {from:?} */, to: /* {to:?} */, latency: /* {delay:?} µs */, probability: {percent} as f64 / 100.0 }}).await;";
        /// Adds a loss rule.
        fn add_drop_rule(from: Option<Node>, to: Option<Node>, dropped: u8, corrupted: u8) => "network.add_drop_rule(DropRule {{ from: /* {from:?} */, to: /* {to:?} */, drop_rate: {dropped} as f64 / 100.0, corrupt_rate: {corrupted} as f64 / 100.0 }}).await;";
        /// Draws latencies, in microseconds.
        fn latencies(from: Node, to: Node, times: u16) -> Vec<u64> => "/* {times} times */ network.get_latency(&\"n{from}\".into(), &\"n{to}\".into()).await";
        /// Sends messages.
        fn send(from: Node, to: Node, times: u16) -> Vec<Sent> => "/* {times} times */ network.send(&\"n{from}\".into(), &\"n{to}\".into(), message).await";

        /// Advances the clock, and compares the change of `now` with `millis`.
        fn advance(millis: u32) -> Reading => "clock.advance(Duration::from_millis({millis})).await; clock.now().await";
        /// Sleeps on the clock. Returns whether that much simulated or real time has passed.
        fn sleep(millis: u32) -> bool => "clock.sleep(Duration::from_millis({millis})).await /* has that time passed? */";
        /// Returns the whole hours on the clock since the first such step.
        fn hours_passed() -> u64 => "clock.now().await /* hours since the first reading */";
        /// Advances the clock by an hour on each of two threads.
        fn race_advances(schedule: Schedule) -> Raced<()> => "race(|| clock.advance(HOUR), || clock.advance(HOUR))";
        /// Sets a node's skew.
        fn set_skew(node: Node, millis: i64) => "clock.set_clock_skew(&\"n{node}\".into(), {millis}).await;";
        /// Compares a node's clock with `now` plus `millis`.
        fn compare_skew(node: Node, millis: i64) -> Reading => "clock.now_for_node(&\"n{node}\".into()).await /* compared with now() + {millis} ms */";

        /// Replaces the runner by a runner without `enable_tracing`.
        fn turn_tracing_off() => "let runner = ChaosRunner::new(ChaosConfig {{ enable_tracing: false, .. }}, ..);";
        /// Runs a simulated wait, and compares the change of `now` with `millis`.
        fn wait_simulated(millis: u32) -> Reading => "runner.run(/* Wait({millis} ms) */).await; clock.now().await";
        /// Runs a wait in `RealTime` mode. Returns whether the run took that long.
        fn wait_in_real_time(millis: u32) -> bool => "/* in RealTime mode */ runner.run(/* Wait({millis} ms) */).await /* has it waited? */";
        /// Runs a scenario. Returns the pairs that have `symptom` at each check of [`WATCH`].
        fn run_watched(symptom: Symptom, plan: Vec<Plan>) -> Option<Vec<Vec<Pair>>> => "runner.run(/* {plan:?}, in minutes */).await? /* the pairs of nodes with {symptom:?} at each check */";
        /// Builds a scenario with `ScenarioBuilder` and runs it.
        fn run_built(plan: Vec<Plan>) -> Option<Report> => "runner.run(ScenarioBuilder::new(\"scenario\") /* {plan:?} */ .build()).await?";

        /// Registers an invariant that gives `answers` in order and then repeats the last.
        fn register_invariant(name: String, answers: Vec<bool>) => "runner.register_invariant({name:?}, /* holds on successive calls: {answers:?} */).await;";
        /// Checks all invariants.
        fn check_all() -> bool => "runner.check_all_invariants().await.is_ok()";
        /// Runs a scenario.
        fn run(plan: Vec<Plan>) -> Option<Report> => "runner.run(ChaosScenario {{ name: \"scenario\".into(), steps: /* {plan:?} */ }}).await?";
        /// Runs a scenario on a new runner with this seed.
        fn run_seeded(seed: u64, plan: Vec<Plan>) -> Option<Report> => "/* a new runner with seed {seed} */ runner.run(/* {plan:?} */).await?";
        /// Returns the runner's log.
        fn event_log() -> Vec<Event> => "runner.event_log().await";
        /// Builds a scenario and returns an outline of its steps.
        fn build(plan: Vec<Plan>) -> Vec<String> => "ScenarioBuilder::new(\"scenario\") /* {plan:?} */ .build().steps";
        /// Runs two calls on two threads. Returns whether each gave an error.
        fn race(a: Op, b: Op, schedule: Schedule) -> Raced<bool> => "race(|| {a}, || {b}) /* is_err() of each */";
    }
    setup = |script| runner::default_setup(script, &[
        "let registry = FailpointRegistry::new();",
        "let network = NetworkSimulator::new(/* no loss, latency or jitter */, Some(1));",
        "let clock = ClockSimulator::new(1.0);",
        "let runner = ChaosRunner::new(/* seed 1, Simulated, tracing and invariants on */, network, clock, registry);",
    ]);
}
