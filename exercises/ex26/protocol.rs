//! The protocol of EX26: generated clock readings, and histories of processes that exchange
//! messages.
//!
//! Every list of events is a valid history; [`happenings`] resolves its receptions.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// A time in nanoseconds since the Unix epoch, negative before it.
pub type Moment = i128;

/// The processes of a history.
pub const PROCESSES: u32 = 4;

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

/// Matches each reception with a sent message, and drops those that have none.
pub fn happenings(events: &[Event]) -> Vec<Happening> {
    let mut all: Vec<Happening> = Vec::new();
    for event in events {
        let (Event::Local(process) | Event::Send(process) | Event::Receive(process, _)) = *event;
        let process = u32::from(process) % PROCESSES;
        let sent_at = match event {
            Event::Receive(_, which) => {
                let sends = all
                    .iter()
                    .enumerate()
                    .filter(|(_, happening)| matches!(happening.event, Event::Send(_)) && happening.process != process);
                let sends: Vec<usize> = sends.map(|(at, _)| at).collect();
                if sends.is_empty() {
                    continue;
                }
                Some(sends[usize::from(*which) % sends.len()])
            }
            _ => None,
        };
        all.push(Happening {
            process,
            event: *event,
            sent_at,
        });
    }
    all
}

/// Renders a history as Rust code. Events and their messages are numbered from 0.
fn program(events: &[Event]) -> String {
    let happenings = happenings(events);
    let lines = happenings.iter().enumerate().map(|(at, happening)| {
        let process = happening.process;
        match (happening.event, happening.sent_at) {
            (Event::Send(_), _) => format!("let m{at} = p{process}.send();"),
            (_, Some(sent_at)) => format!("p{process}.receive(&m{sent_at});"),
            _ => format!("p{process}.tick();"),
        }
    });
    lines.collect::<Vec<_>>().join(" ")
}

/// How two events are related.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Relation {
    /// The first before the second.
    Before,
    /// The second before the first.
    After,
    /// Neither.
    Concurrent,
    /// The same.
    Equal,
}

/// A Lamport timestamp: time and node.
pub type Stamp = (u64, u32);

/// The entries of a vector clock: node and count.
pub type Entries = Vec<(u32, u64)>;

/// The effect of `sync` on a client with an offset. Real clock readings are reduced to flags.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Resync {
    /// The offset was not 0 before the call.
    pub had_offset: bool,
    /// The offset changed, and is within a second of 0, plus the duration of the call.
    pub adopts_server_time: bool,
    /// The call returned the magnitude of the new offset, to within a millisecond.
    pub returns_offset: bool,
}

/// Renders a call of `method` after setting each of the drift rates.
fn drift_call(rates: &[f64], method: &str, nanos: u64) -> String {
    let setup: Vec<_> = rates
        .iter()
        .map(|ppm| format!("clock.set_drift_rate({ppm:?}); "))
        .collect();
    format!("{}clock.{method}(Duration::from_nanos({nanos}))", setup.concat())
}

runner::protocol! {
    /// Clocks of all kinds.
    pub trait Times {
        /// The signed skew, in ns.
        fn skew(local: Moment, remote: Moment) -> i128 =>
            "PhysicalClock::signed_skew({local}, {remote}) // ns since the epoch";
        /// The magnitude of the drift in ns, after setting each rate in ppm.
        fn drift(rates: Vec<f64>, nanos: u64) -> i128 => { drift_call(rates, "estimate_drift", *nanos) + ".as_nanos()" };
        /// Like `drift`, with a sign.
        fn signed_drift(rates: Vec<f64>, nanos: u64) -> i128 => { drift_call(rates, "signed_drift", *nanos) };

        /// The offset of an exchange, in ns.
        fn offset(sample: Sample) -> i128 => "NTP{sample:?}.offset()";
        /// The delay of an exchange, in ns.
        fn delay(sample: Sample) -> i128 => "NTP{sample:?}.delay().as_nanos()";
        /// Applies samples to a new client. Returns its offset and its correction of `local`, in
        /// ns.
        fn apply(samples: Vec<Sample>, local: Moment) -> (i128, i128) =>
            "for s in {samples:?} {{ client.apply(&s) }} (client.offset(), client.synchronized_at(t) - t) // t = {local}";
        /// Like `apply`, but returns only the correction, which it also reads after each sample.
        fn correction(samples: Vec<Sample>, local: Moment) -> i128 =>
            "for s in {samples:?} {{ client.apply(&s); client.synchronized_at(t); }} client.synchronized_at(t) - t // t = {local}";
        /// Applies samples to a new client. Returns how far `synchronized_time` is ahead of the
        /// system clock, rounded to seconds, or `None` if the host is too busy to tell.
        fn current_correction(samples: Vec<Sample>) -> Option<i128> =>
            "for s in {samples:?} {{ client.apply(&s) }} client.synchronized_time() - SystemTime::now() // in seconds";
        /// After each sample, whether `synchronized_time` agrees with `synchronized_at`.
        fn synchronized_time(samples: Vec<Sample>) -> Vec<bool> =>
            "client.synchronized_time() == client.synchronized_at(now) // after applying each of {samples:?}";
        /// Whether each of several calls of `sync` succeeds.
        fn sync(servers: u16, calls: u8) -> Vec<bool> =>
            "client.sync().await.is_ok() // {calls} times, with {servers} servers";
        /// Applies each sample and then calls `sync`, on one client.
        fn resync(samples: Vec<Sample>) -> Vec<Resync> =>
            "for s in {samples:?} {{ client.apply(&s); client.sync().await; }}";

        /// The time of each event of a history, by Lamport's clocks.
        fn lamport(events: Vec<Event>) -> Vec<Stamp> => { format!("/* Lamport clocks */ {}", program(events)) };
        /// Stamps in their order.
        fn sorted(stamps: Vec<Stamp>) -> Vec<Stamp> => "/* {stamps:?} */ stamps.sort()";

        /// The vector clock after each event of a history.
        fn vectors(events: Vec<Event>) -> Vec<Vec<u64>> => { format!("/* vector clocks */ {}", program(events)) };
        /// How each two events of a history are related, either one first.
        fn relations(events: Vec<Event>) -> Vec<(u32, u32, Relation)> => { format!("/* vector clocks, compared after each event */ {}", program(events)) };

        /// Compares two timestamps with `cmp` and `==`.
        fn compare_stamps(a: Stamp, b: Stamp) -> (i8, bool) =>
            "(a.cmp(&b) as i8, a == b) // (time, node_id): a = {a:?}, b = {b:?}";
        /// Compares two timestamps with `cmp`. Returns `None` if that is not implemented.
        fn order_stamps(a: Stamp, b: Stamp) -> Option<i8> =>
            "Some(a.cmp(&b) as i8) // (time, node_id): a = {a:?}, b = {b:?}";
        /// Reads the Lamport clock of `node`, which is created on first use.
        fn lamport_time(node: u32) -> u64 => "lamport{node}.time()";
        /// Records a local event.
        fn lamport_tick(node: u32) -> u64 => "lamport{node}.tick()";
        /// Sends a message.
        fn lamport_send(node: u32) -> Stamp => "lamport{node}.send()";
        /// Receives a timestamp.
        fn lamport_receive(node: u32, time: u64, from: u32) =>
            "lamport{node}.receive(&LamportTimestamp {{ time: {time}, node_id: {from} }});";
        /// Reads an entry of the vector clock of `node`, which is created on first use.
        fn vector_get(node: u32, of: u32) -> u64 => "vector{node}.get({of})";
        /// Sends a message, and returns its non-zero entries.
        fn vector_send(node: u32) -> BTreeMap<u32, u64> => "vector{node}.send()";
        /// Receives a vector.
        fn vector_receive(node: u32, entries: Entries) => "vector{node}.receive(&HashMap::from({entries:?}));";
        /// Compares two vector clocks. Returns `None` unless both have been used.
        fn vector_compare(node: u32, other: u32) -> Option<Relation> => "Some(vector{node}.compare(&vector{other}))";
    }
    setup = created_clocks;
}

/// Returns the declarations of the logical clocks that single calls in `script` use.
fn created_clocks(script: &[Step]) -> Vec<String> {
    let declaration = |step: &Step| match step {
        Step::lamport_time { node }
        | Step::lamport_tick { node }
        | Step::lamport_send { node }
        | Step::lamport_receive { node, .. } => Some(format!("let mut lamport{node} = LamportClock::new({node});")),
        Step::vector_get { node, .. } | Step::vector_send { node } | Step::vector_receive { node, .. } => {
            Some(format!("let mut vector{node} = VectorClock::new({node});"))
        }
        Step::lamport { .. } | Step::vectors { .. } | Step::relations { .. } => {
            Some("// p0 to p3 are new clocks with the node IDs 0 to 3".to_owned())
        }
        _ => None,
    };
    BTreeSet::from_iter(script.iter().filter_map(declaration))
        .into_iter()
        .collect()
}
