//! The protocol of EX26: generated clock readings, and histories of processes that exchange
//! messages.
//!
//! Every list of events is a valid history; [`happenings`] resolves its receptions.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

/// A time in nanoseconds since the Unix epoch, negative before it.
pub type Moment = i128;

/// A second, in nanoseconds.
pub const SECOND: i128 = 1_000_000_000;

/// The server of a client that no step has created.
pub const SERVER: &str = "server";

/// The number of processes in a history.
pub const PROCESSES: u32 = 4;

/// A time or a signed duration in nanoseconds, which is printed with a unit: `7 ns`, `-1_000.25 s`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Nanos(pub i128);

impl fmt::Debug for Nanos {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MILLISECOND: u128 = 1_000_000;

        let sign = if self.0 < 0 { "-" } else { "" };
        let magnitude = self.0.unsigned_abs();
        if magnitude != 0 && magnitude < MILLISECOND {
            return write!(formatter, "{sign}{} ns", group_digits(magnitude));
        }

        let seconds = group_digits(magnitude / SECOND.unsigned_abs());
        let fraction = format!(".{:09}", magnitude % SECOND.unsigned_abs());
        let fraction = fraction.trim_end_matches('0').trim_end_matches('.');
        write!(formatter, "{sign}{seconds}{fraction} s")
    }
}

/// Writes `number` with an underscore between groups of three digits.
fn group_digits(number: u128) -> String {
    if number < 1000 {
        return number.to_string();
    }
    format!("{}_{:03}", group_digits(number / 1000), number % 1000)
}

/// The result of a call that reads the system clock.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reading {
    /// A duration, or a time counted from the start of the call.
    pub value: Nanos,
    /// The time that the call took.
    pub took: Nanos,
}

/// The value differs from run to run, and a report must not.
impl fmt::Debug for Reading {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("..")
    }
}

/// An `NTPError`, whose variants the statement leaves open.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SyncError;

impl fmt::Debug for SyncError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("..")
    }
}

/// An exchange with a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample {
    /// The request leaves, by the client's clock.
    pub t1: Moment,
    /// The request arrives, by the server's clock.
    pub t2: Moment,
    /// The answer leaves, by the server's clock.
    pub t3: Moment,
    /// The answer arrives, by the client's clock.
    pub t4: Moment,
}

impl fmt::Display for Sample {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [t1, t2, t3, t4] = [self.t1, self.t2, self.t3, self.t4].map(Nanos);
        write!(
            formatter,
            "NTPSample {{ t1: {t1:?}, t2: {t2:?}, t3: {t3:?}, t4: {t4:?} }}"
        )
    }
}

/// An action of the given process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// A local event.
    Local(u8),
    /// Sends a message.
    Send(u8),
    /// Receives a message, chosen modulo the number that other processes have sent. Skipped if
    /// there is none.
    Receive(u8, u8),
}

/// An event whose message, if any, has been resolved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Happening {
    /// The process.
    pub process: u32,
    /// The action.
    pub event: Event,
    /// For a reception, the index of the sending event.
    pub sent_at: Option<usize>,
}

impl Happening {
    /// Renders the call that the event makes, such as `p1.receive(&m0)`.
    pub fn call(&self) -> String {
        let process = self.process;
        match (self.event, self.sent_at) {
            (Event::Send(_), _) => format!("p{process}.send()"),
            (_, Some(sent_at)) => format!("p{process}.receive(&m{sent_at})"),
            _ => format!("p{process}.tick()"),
        }
    }
}

/// Matches each reception with a sent message, and drops those that have none.
pub fn happenings(events: &[Event]) -> Vec<Happening> {
    let mut history = Vec::new();
    for &event in events {
        let (Event::Local(process) | Event::Send(process) | Event::Receive(process, _)) = event;
        let process = u32::from(process) % PROCESSES;

        let mut sent_at = None;
        if let Event::Receive(_, choice) = event {
            let sends = sends_of_others(&history, process);
            if sends.is_empty() {
                continue;
            }
            sent_at = Some(sends[usize::from(choice) % sends.len()]);
        }
        history.push(Happening {
            process,
            event,
            sent_at,
        });
    }
    history
}

/// Returns the indices of the events in which a process other than `process` sends a message.
fn sends_of_others(history: &[Happening], process: u32) -> Vec<usize> {
    let mut sends = Vec::new();
    for (at, happening) in history.iter().enumerate() {
        if matches!(happening.event, Event::Send(_)) && happening.process != process {
            sends.push(at);
        }
    }
    sends
}

/// Renders a history as Rust statements. The events are labelled `e0`, `e1` and so on, and a
/// message has the number of the event that sends it.
fn render_history(events: &[Event]) -> String {
    let mut statements = Vec::new();
    for (at, happening) in happenings(events).iter().enumerate() {
        let call = happening.call();
        let statement = match happening.event {
            Event::Send(_) => format!("let m{at} = {call};"),
            _ => format!("{call};"),
        };
        statements.push(format!("/* e{at} */ {statement}"));
    }
    statements.join(" ")
}

/// How two events are related.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Relation {
    /// The first before the second.
    HappenedBefore,
    /// The second before the first.
    HappenedAfter,
    /// Neither.
    Concurrent,
    /// The same.
    Equal,
}

/// A Lamport timestamp.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Stamp {
    /// The logical time.
    pub time: u64,
    /// The node of the event.
    pub node_id: u32,
}

impl fmt::Debug for Stamp {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { time, node_id } = self;
        write!(formatter, "LamportTimestamp {{ time: {time}, node_id: {node_id} }}")
    }
}

/// The result of ordering two timestamps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// The first timestamp is smaller.
    Less,
    /// The timestamps are equal.
    Equal,
    /// The first timestamp is greater.
    Greater,
}

impl From<std::cmp::Ordering> for Order {
    fn from(ordering: std::cmp::Ordering) -> Self {
        match ordering {
            std::cmp::Ordering::Less => Self::Less,
            std::cmp::Ordering::Equal => Self::Equal,
            std::cmp::Ordering::Greater => Self::Greater,
        }
    }
}

/// The entries of a vector clock: node and count.
pub type Entries = Vec<(u32, u64)>;

runner::protocol! {
    /// Clocks of all kinds. A clock or a client that no step has created is created on first use.
    pub trait Times {
        /// Lets time pass on the system clock.
        fn wait(ms: u32) => "std::thread::sleep(Duration::from_millis({ms}));";

        /// Creates a physical clock.
        fn new_clock(clock: u8) => "let mut clock{clock} = PhysicalClock::new();";
        /// Returns how far the wall time is ahead of the system time.
        fn wall_time(clock: u8) -> Reading => "clock{clock}.wall_time() - SystemTime::now()";
        /// Returns the skew of a time that is `ahead` of the system time.
        fn calculate_skew(clock: u8, ahead: Nanos) -> Reading => {
            let sign = if ahead.0 < 0 { '-' } else { '+' };
            format!("clock{clock}.calculate_skew(SystemTime::now() {sign} {:?})", Nanos(ahead.0.abs()))
        };
        /// Sets the drift rate.
        fn set_drift_rate(clock: u8, ppm: f64) => "clock{clock}.set_drift_rate({ppm:?});";
        /// Returns the magnitude of the drift.
        fn estimate_drift(clock: u8, elapsed: Nanos) -> Nanos => "clock{clock}.estimate_drift({elapsed:?})";

        /// Creates an NTP client.
        fn new_client(client: u8, servers: Vec<String>) => "let mut client{client} = NTPClient::new(vec!{servers:?});";
        /// Synchronizes a client, and returns the magnitude of the offset.
        fn sync(client: u8) -> Result<Reading, SyncError> => "client{client}.sync().await";
        /// Returns how far the synchronized time is ahead of the system time.
        fn time_of(client: u8) -> Reading => "client{client}.synchronized_time() - SystemTime::now()";

        /// Returns the offset of an exchange.
        fn offset(sample: Sample) -> Nanos => "{sample}.offset()";
        /// Returns the delay of an exchange.
        fn delay(sample: Sample) -> Nanos => "{sample}.delay()";

        /// Applies an exchange to the client.
        fn apply(sample: Sample) => "client.apply(&{sample});";
        /// Returns the client's corrected time for the time `local`.
        fn synchronized_at(local: Moment) -> Nanos => { format!("client.synchronized_at({:?})", Nanos(*local)) };
        /// Returns whether `synchronized_time` agrees with `synchronized_at`.
        fn synchronized_time() -> bool => "client.synchronized_time() == client.synchronized_at(SystemTime::now())";

        /// Returns the Lamport timestamp of each event of a history.
        fn lamport(events: Vec<Event>) -> Vec<Stamp> =>
            { format!("{} [e0, ..] // the timestamp of each event", render_history(events)) };
        /// Returns the vector clock after each event of a history.
        fn vectors(events: Vec<Event>) -> Vec<Vec<u64>> =>
            { format!("{} [e0, ..] // `clock_entry` of nodes 0 to 3 after each event", render_history(events)) };
        /// Compares the vector clocks of all events of a history. The relation of the events `a`
        /// and `b` is at `[a][b]`.
        fn relations(events: Vec<Event>) -> Vec<Vec<Relation>> =>
            { format!("{} a.compare(&b) // for the clocks after any two events", render_history(events)) };

        /// Sorts timestamps.
        fn sorted(stamps: Vec<Stamp>) -> Vec<Stamp> => "let mut stamps = {stamps:?}; stamps.sort(); stamps";
        /// Compares two timestamps with `==`.
        fn stamps_are_equal(first: Stamp, second: Stamp) -> bool => "{first:?} == {second:?}";
        /// Compares two timestamps with `<`.
        fn stamp_is_less(first: Stamp, second: Stamp) -> bool => "{first:?} < {second:?}";
        /// Compares two timestamps with `cmp`.
        fn compare_stamps(first: Stamp, second: Stamp) -> Order => "{first:?}.cmp(&{second:?})";

        /// Reads the Lamport clock of `node`.
        fn lamport_time(node: u32) -> u64 => "lamport{node}.time()";
        /// Records a local event.
        fn lamport_tick(node: u32) -> u64 => "lamport{node}.tick()";
        /// Sends a message.
        fn lamport_send(node: u32) -> Stamp => "lamport{node}.send()";
        /// Receives a timestamp.
        fn lamport_receive(node: u32, time: u64, from: u32) =>
            "lamport{node}.receive(&LamportTimestamp {{ time: {time}, node_id: {from} }});";

        /// Records a local event.
        fn vector_tick(node: u32) => "vector{node}.tick();";
        /// Sends a message, and returns its non-zero entries.
        fn vector_send(node: u32) -> BTreeMap<u32, u64> => "vector{node}.send()";
        /// Receives a vector.
        fn vector_receive(node: u32, entries: Entries) => "vector{node}.receive(&HashMap::from({entries:?}));";
        /// Compares two vector clocks. Returns `None` unless both have been used.
        fn vector_compare(node: u32, other: u32) -> Option<Relation> => "Some(vector{node}.compare(&vector{other}))";
        /// Compares two new clocks of one node, which have received a vector each.
        fn compare_twins(node: u32, first: Entries, second: Entries) -> Relation =>
            "let [mut a, mut b] = [{node}; 2].map(VectorClock::new); \
             a.receive(&HashMap::from({first:?})); b.receive(&HashMap::from({second:?})); a.compare(&b)";
    }
    setup = declarations;
}

/// Returns the lines that introduce the clocks and the notation of `script`, without repetitions.
fn declarations(script: &[Step]) -> Vec<String> {
    fn default_client(client: u8) -> String {
        steps::new_client(client, vec![SERVER.to_owned()]).to_string()
    }

    /// Returns the lines that a reader of `step` needs before the first call.
    fn declarations_of(step: &Step) -> Vec<String> {
        const NOTATION: &str = "// Times are counted from the Unix epoch.";
        const CLIENT: &str = "let mut client = NTPClient::new(vec![\"server\".to_owned()]);";

        match step {
            Step::wall_time { clock }
            | Step::calculate_skew { clock, .. }
            | Step::set_drift_rate { clock, .. }
            | Step::estimate_drift { clock, .. } => vec![steps::new_clock(*clock).to_string()],
            Step::sync { client } | Step::time_of { client } => vec![default_client(*client)],
            Step::offset { .. } | Step::delay { .. } => vec![NOTATION.to_owned()],
            Step::apply { .. } | Step::synchronized_at { .. } => vec![NOTATION.to_owned(), CLIENT.to_owned()],
            Step::synchronized_time { .. } => vec![CLIENT.to_owned()],
            Step::lamport_time { node }
            | Step::lamport_tick { node }
            | Step::lamport_send { node }
            | Step::lamport_receive { node, .. } => vec![format!("let mut lamport{node} = LamportClock::new({node});")],
            Step::vector_tick { node } | Step::vector_send { node } | Step::vector_receive { node, .. } => {
                vec![format!("let mut vector{node} = VectorClock::new({node});")]
            }
            Step::lamport { .. } => {
                vec!["// p0 to p3 are `LamportClock::new(0)` to `new(3)`; e0 is the first event.".to_owned()]
            }
            Step::vectors { .. } | Step::relations { .. } => {
                vec!["// p0 to p3 are `VectorClock::new(0)` to `new(3)`; e0 is the first event.".to_owned()]
            }
            _ => Vec::new(),
        }
    }

    let mut lines: BTreeSet<String> = script.iter().flat_map(declarations_of).collect();
    for step in script {
        match step {
            Step::new_clock { .. } => lines.remove(&step.to_string()),
            Step::new_client { client, .. } => lines.remove(&default_client(*client)),
            _ => continue,
        };
    }
    lines.into_iter().collect()
}
