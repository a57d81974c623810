//! The protocol of EX20: a network, a failure detector, a retry handler and a system of nodes.
//!
//! Times are virtual milliseconds, except for the ages of heartbeats, which use the real clock.

use std::fmt;

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

/// The index of a node; see [`name`].
pub type Node = u16;

/// The content of a message that is sent on its own.
pub const CONTENT: u32 = 7;

/// The timeout of a detector that a script uses without creating it, in milliseconds.
pub const DEFAULT_TIMEOUT_MS: u64 = 1000;

/// Returns the ID of a node, such as `n2`.
pub fn name(node: Node) -> String {
    format!("n{node}")
}

/// The outcome of sending a message.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Delivery {
    /// It arrived, with this content.
    Arrived(u32),
    /// `PacketLost`.
    PacketLost,
    /// `Partitioned`.
    Partitioned,
    /// `Timeout`.
    Timeout,
    /// `ConnectionRefused`.
    ConnectionRefused,
    /// An error that the statement does not list.
    Other(ErrorVariant),
}

/// Numbers of messages by outcome.
#[derive(Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Tally {
    /// Arrived unchanged.
    pub arrived: u32,
    /// Disjoint pairs of consecutive messages that both arrived.
    pub arrived_pairs: u32,
    /// Arrived with different content.
    pub changed: u32,
    /// `PacketLost`.
    pub lost: u32,
    /// `Partitioned`.
    pub partitioned: u32,
    /// Anything else.
    pub other: u32,
}

/// The outcome of a call, and the time that the call took.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timed<T> {
    /// The outcome.
    pub outcome: T,
    /// The time, in milliseconds.
    pub took_ms: u64,
}

/// The planned behaviour of one call of an operation that is retried.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// The duration of the call.
    pub takes_ms: u32,
    /// The result of the call.
    pub answer: Result<u32, u32>,
}

impl Attempt {
    /// Returns the attempt for the call `index`, counted from 0. The last of `attempts` repeats,
    /// and without attempts each call returns `Ok(0)` at once.
    pub fn of_call(attempts: &[Self], index: usize) -> Self {
        let immediate_success = Self {
            takes_ms: 0,
            answer: Ok(0),
        };
        let planned = attempts.get(index).or(attempts.last());
        planned.copied().unwrap_or(immediate_success)
    }
}

/// The times of one call of an operation, counted from the start of `with_retry`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallTimes {
    /// The start of the call.
    pub start_ms: u64,
    /// The end of the call, or `None` if the call is still running or was dropped.
    pub end_ms: Option<u64>,
}

/// The observed behaviour of one `with_retry`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetryLog {
    /// The calls of the operation.
    pub calls: Vec<CallTimes>,
    /// The result, or `None` if `with_retry` did not return in time.
    pub answer: Option<Result<u32, u32>>,
    /// The time at which `with_retry` returned or was abandoned.
    pub returned_ms: u64,
}

/// `ByzantineBehavior`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Behavior {
    /// `SendWrongData`.
    SendWrongData,
    /// `SendConflictingMessages`.
    SendConflictingMessages,
    /// `SelectivelyRespond`.
    SelectivelyRespond,
    /// `Impersonate`.
    Impersonate,
}

/// `FailureMode`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Failure {
    /// `Partial`.
    Partial(Vec<Node>),
    /// `Byzantine`.
    Byzantine(Node, Behavior),
    /// `FailStop`.
    FailStop(Node),
}

impl fmt::Debug for Failure {
    /// Writes the failure as a variant of `FailureMode`, with the IDs of its nodes.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Partial(nodes) => {
                let ids: Vec<String> = nodes.iter().copied().map(name).collect();
                write!(f, "Partial({ids:?})")
            }
            Self::Byzantine(node, behavior) => {
                write!(f, "Byzantine {{ node_id: {:?}, behavior: {behavior:?} }}", name(*node))
            }
            Self::FailStop(node) => write!(f, "FailStop {{ node_id: {:?} }}", name(*node)),
        }
    }
}

/// `NodeState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum State {
    /// `Healthy`.
    Healthy,
    /// `Degraded`.
    Degraded,
    /// `Failed`.
    Failed,
    /// `Partitioned`.
    Partitioned,
    /// A variant that the statement does not list.
    Other,
}

impl fmt::Debug for Delivery {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Arrived(content) => write!(f, "Ok({content})"),
            Self::PacketLost => write!(f, "Err(PacketLost)"),
            Self::Partitioned => write!(f, "Err(Partitioned)"),
            Self::Timeout => write!(f, "Err(Timeout)"),
            Self::ConnectionRefused => write!(f, "Err(ConnectionRefused)"),
            Self::Other(error) => write!(f, "Err({error:?})"),
        }
    }
}

impl fmt::Debug for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} × Ok", self.arrived)?;

        let others = [
            (self.changed, "Ok(/* another message */)"),
            (self.lost, "Err(PacketLost)"),
            (self.partitioned, "Err(Partitioned)"),
            (self.other, "Err(/* another error */)"),
        ];
        for (count, outcome) in others {
            if count > 0 {
                write!(f, ", {count} × {outcome}")?;
            }
        }

        if self.arrived_pairs > 0 {
            write!(f, " /* {} pairs of consecutive Ok */", self.arrived_pairs)?;
        }
        Ok(())
    }
}

impl<T: fmt::Debug> fmt::Debug for Timed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} after {} ms", self.outcome, self.took_ms)
    }
}

impl fmt::Debug for Attempt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.takes_ms {
            0 => write!(f, "{:?}", self.answer),
            millis => write!(f, "{:?} ({millis} ms)", self.answer),
        }
    }
}

impl fmt::Debug for CallTimes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.end_ms {
            Some(end_ms) if end_ms == self.start_ms => write!(f, "{end_ms}"),
            Some(end_ms) => write!(f, "{}..{end_ms}", self.start_ms),
            None => write!(f, "{}..", self.start_ms),
        }
    }
}

impl fmt::Debug for RetryLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { calls, returned_ms, .. } = self;
        match self.answer {
            Some(answer) => write!(f, "{answer:?} /* at {returned_ms} ms; calls at {calls:?} ms */"),
            None => write!(f, "/* no result after {returned_ms} ms; calls at {calls:?} ms */"),
        }
    }
}

/// The expressions whose values the step `fallacies` returns, in order.
pub const FALLACIES: &[&str] = &[
    "network_is_reliable()",
    "latency_is_zero()",
    "bandwidth_is_infinite()",
    "network_is_secure()",
    "topology_doesnt_change()",
    "one_administrator()",
    "transport_cost_is_zero()",
    "network_is_homogeneous()",
];

/// The constants whose values the step `reasons` returns, in order.
pub const REASONS: &[&str] = &[
    "SCALABILITY",
    "AVAILABILITY",
    "LATENCY",
    "DATA_LOCALITY",
    "RESOURCE_SHARING",
];

/// Renders the creation of a system whose nodes are in these `states`.
fn render_system(states: &[State]) -> String {
    let mut nodes = Vec::new();
    for (node, state) in (0..).zip(states) {
        nodes.push(format!("{:?}: {state:?}", name(node)));
    }
    format!(
        "let mut system = DistributedSystem {{ nodes: [{}], network }};",
        nodes.join(", ")
    )
}

/// Renders the statements that set the fields of the script's handler.
fn render_handler(count: u32, base_ms: u64) -> String {
    // As in the driver, a count of 0 becomes 1.
    let count = count.max(1);
    format!("handler.retry_count = {count}; handler.backoff_base_ms = {base_ms};")
}

/// Renders a message between two nodes of the system.
fn render_message(from: Node, to: Node, content: u32) -> String {
    format!("system.send({:?}, {:?}, {content}).await", name(from), name(to))
}

/// Renders the arguments and the call of `is_node_alive`, for a silence in hours.
fn render_query(node: Node, silence: u8) -> String {
    format!(
        "is_node_alive({:?}, Instant::now() - {silence} * HOUR).await",
        name(node)
    )
}

runner::protocol! {
    /// The steps of a script.
    pub trait Fundamentals {
        /// Returns the texts of the eight fallacies.
        fn fallacies() -> Vec<String> => "[Fallacies::network_is_reliable(), Fallacies::latency_is_zero(), ..]";
        /// Returns the texts of the five reasons.
        fn reasons() -> Vec<String> => "[distribution_reasons::SCALABILITY, distribution_reasons::AVAILABILITY, ..]";

        /// Sets the network's public fields.
        fn network(loss: f64, partition: f64, min_ms: u64, max_ms: u64) => {
            // As in the driver, the upper bound is at least the lower bound.
            let max_ms = u64::max(*min_ms, *max_ms);
            let rates = format!("network.packet_loss_rate = {loss:?}; network.partition_probability = {partition:?};");
            format!("{rates} network.min_latency_ms = {min_ms}; network.max_latency_ms = {max_ms};")
        };
        /// Sends `times` messages, one after another.
        fn traffic(times: u16) -> Tally => "for i in 0..{times} {{ network.send_message(i).await }}";
        /// Sends `times` messages and returns the latencies of the messages that arrive.
        fn latencies(times: u16) -> Vec<u64> => "for i in 0..{times} {{ network.send_message(i).await }} /* ms taken by each Ok */";
        /// Like `latencies`, for concurrent messages. A changed message counts as lost.
        fn latencies_together(times: u16) -> Vec<u64> => "join_all((0..{times}).map(|i| network.send_message(i))).await /* ms taken by each Ok */";
        /// Sends an empty, a small and a large message. Returns the number that arrive unchanged.
        fn send_three_sizes() -> u32 => "[network.send_message(()), network.send_message(1_u8), network.send_message([1_u8; 9000])] /* number of Ok */";
        /// Sends a message that borrows its text, and that cannot go to another thread.
        fn send_borrowed(text: String) -> Option<String> => "network.send_message(Rc::new({text:?})).await.ok()";
        /// Sends a message of a type that can neither be copied nor compared.
        fn send_opaque(text: String) -> Option<String> => "network.send_message({text:?} /* in a type without traits */).await.ok()";
        /// Sends four messages concurrently.
        fn four_together() -> Timed<Vec<Delivery>> => "tokio::join!(network.send_message(0), network.send_message(1), network.send_message(2), network.send_message(3))";
        /// Sends a message with a deadline.
        fn send_within(limit_ms: u64) -> Timed<Delivery> => { format!("network.send_with_timeout({CONTENT}, Duration::from_millis({limit_ms})).await") };
        /// Like `traffic`, with a deadline that is never reached.
        fn traffic_with_timeout(times: u16) -> Tally => "for i in 0..{times} {{ network.send_with_timeout(i, Duration::MAX).await }}";

        /// Asks a new detector about a node that has been silent. Times are in hours.
        fn ask_new(timeout: u8, node: Node, silence: u8) -> bool => { format!("FailureDetector::new({timeout} * HOUR_MS).{}", render_query(*node, *silence)) };
        /// Returns the timeout and the interval of a new detector in milliseconds, and its threshold.
        fn ask_new_fields(timeout_ms: u64) -> (u64, u64, u32) => "let d = FailureDetector::new({timeout_ms}); (d.timeout.as_millis(), d.heartbeat_interval.as_millis(), d.suspicion_threshold)";
        /// Creates the script's detector.
        fn new_detector(timeout_ms: u64) => "let mut detector = FailureDetector::new({timeout_ms});";
        /// Sets the timeout and the interval of the script's detector.
        fn set_detector(timeout_us: u64, interval_us: u64) => "detector.timeout = Duration::from_micros({timeout_us}); detector.heartbeat_interval = Duration::from_micros({interval_us});";
        /// Asks the script's detector about a node. A negative silence is a heartbeat in the future.
        /// Returns `None` if the host was too slow to tell.
        fn ask(node: String, silence_us: i64) -> Option<bool> => {
            let sign = if *silence_us < 0 { '+' } else { '-' };
            format!("Some(detector.is_node_alive({node:?}, Instant::now() {sign} Duration::from_micros({})).await)", silence_us.unsigned_abs())
        };

        /// Retries an operation that follows `attempts` and then repeats the last attempt.
        fn retry(count: u32, base_ms: u64, attempts: Vec<Attempt>) -> RetryLog => { format!("{} let f = /* returns {attempts:?} in turn, then repeats the last */; handler.with_retry(f).await", render_handler(*count, *base_ms)) };
        /// Like `retry`, twice at once on the same handler.
        fn retry_together(count: u32, base_ms: u64, attempts: Vec<Attempt>) -> Vec<RetryLog> => { format!("{} let [f, g] = /* returns {attempts:?} in turn, then repeats the last */; tokio::join!(handler.with_retry(f), handler.with_retry(g))", render_handler(*count, *base_ms)) };

        /// Creates a system with nodes in these states and the current network settings.
        fn system(states: Vec<State>) => { render_system(states) };
        /// Injects a failure.
        fn inject(failure: Failure) => "system.inject(&FailureMode::{failure:?});";
        /// Sends `times` messages from `n0` to `n1`.
        fn system_traffic(times: u16) -> Tally => "for i in 0..{times} {{ system.send(\"n0\", \"n1\", i).await }}";
        /// Returns the states of the nodes.
        fn nodes() -> Vec<State> => "system.nodes.iter().map(|node| node.state)";
        /// Sends a message between two nodes.
        fn message(from: Node, to: Node, content: u32) -> Delivery => { render_message(*from, *to, *content) };
        /// Sends a message between two nodes, and measures the time.
        fn timed_message(from: Node, to: Node) -> Timed<Delivery> => { render_message(*from, *to, CONTENT) };
    }
    setup = |script| runner::default_setup(script, DEFAULTS);
}

/// The objects that a script may use without creating them.
const DEFAULTS: &[&str] = &[
    "let mut network = NetworkSimulator::reliable();",
    "let mut detector = FailureDetector::new(1000);",
    "let mut handler = PartialFailureHandler::new();",
    "let mut system = DistributedSystem { nodes: vec![], network: NetworkSimulator::reliable() };",
];
