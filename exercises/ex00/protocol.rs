//! The protocol of EX00: operations on clocks and events in numbered slots.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The number of a clock, or of an event.
pub type Slot = u8;

/// The slot of the first timestamp. The clocks of processes have lower slots.
pub const FIRST_TIMESTAMP: Slot = 100;

/// The node whose counter is set by the step `load_counter`.
pub const LARGE_NODE: &str = "A";

/// How two clocks relate: the four cases of the contract.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// The first happened before the second.
    Before,
    /// The second happened before the first.
    After,
    /// Neither happened before the other.
    Concurrent,
    /// All counters are equal.
    Equal,
}

/// The kind of an error, without its text, which the contract leaves open.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// `SerializationError`.
    Serialization,
    /// `DeserializationError`.
    Deserialization,
    /// An error that the contract does not name.
    Other,
    /// An error of `serde_json`.
    Json,
}

impl fmt::Debug for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Serialization => "SerializationError(..)",
            Self::Deserialization => "DeserializationError(..)",
            Self::Other => "..",
            Self::Json => "serde_json::Error { .. }",
        })
    }
}

/// A clock or an event that was decoded. Later steps read its contents.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decoded;

impl fmt::Debug for Decoded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}

/// Bytes that were accepted as a clock.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accepted {
    /// The argument of `from_bytes`.
    pub read: Vec<u8>,
    /// The result of `to_bytes` for the resulting clock.
    pub written: Vec<u8>,
}

impl fmt::Debug for Accepted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}

/// A value that was read from an event or a clock, or `None` if that object was never built.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IfBuilt<T>(pub Option<T>);

impl<T: fmt::Debug> fmt::Debug for IfBuilt<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Some(value) => write!(f, "{value:?}"),
            None => f.write_str("not built"),
        }
    }
}

/// Returns the variable that stands for the clock in `slot`.
#[must_use]
pub fn variable(slot: Slot) -> String {
    match slot.checked_sub(FIRST_TIMESTAMP) {
        Some(number) => format!("stamp{number}"),
        None => format!("clock{slot}"),
    }
}

/// Returns the pattern that declares the clock in `slot`. A timestamp never changes.
fn binding(slot: Slot) -> String {
    let mutability = if slot < FIRST_TIMESTAMP { "mut " } else { "" };
    format!("{mutability}{}", variable(slot))
}

runner::protocol! {
    /// Clocks and events by number. A clock that was not mentioned before is a new one. A step on
    /// an event that was never stamped does nothing and answers `false` or `None`.
    pub trait Clocks {
        /// A local event.
        fn tick(clock: Slot, node: String) => {
            format!("{}.tick(&{node:?}.into());", variable(*clock))
        };
        /// Many local events: each of the nodes `n0`, `n1`.. ticks once a round.
        fn tick_all(clock: Slot, nodes: u16, rounds: u32) => {
            format!("for i in 0..{rounds} * {nodes} {{ {}.tick(&format!(\"n{{}}\", i % {nodes})); }}", variable(*clock))
        };
        /// Receives the clock `other`, or an empty clock if `other` is `clock`.
        fn merge(clock: Slot, other: Slot, node: String) => {
            let message = if clock == other { "VectorClock::new()".to_owned() } else { variable(*other) };
            format!("{}.merge(&{message}, &{node:?}.into());", variable(*clock))
        };
        /// The counter of a node.
        fn get(clock: Slot, node: String) -> u64 => {
            format!("{}.get(&{node:?}.into())", variable(*clock))
        };
        /// The sum of the counters of the nodes `n0`, `n1`..
        fn get_sum(clock: Slot, nodes: u16) -> u64 => {
            format!("(0..{nodes}).map(|i| {}.get(&format!(\"n{{i}}\"))).sum::<u64>()", variable(*clock))
        };
        /// How two clocks relate.
        fn compare(clock: Slot, other: Slot) -> Order => {
            format!("{}.compare(&{})", variable(*clock), variable(*other))
        };
        /// Whether the first happened before the second.
        fn happened_before(clock: Slot, other: Slot) -> bool => {
            format!("{}.happened_before(&{})", variable(*clock), variable(*other))
        };
        /// Whether neither happened before the other.
        fn is_concurrent_with(clock: Slot, other: Slot) -> bool => {
            format!("{}.is_concurrent_with(&{})", variable(*clock), variable(*other))
        };
        /// The known nodes. Sorted: the contract fixes no order.
        fn known_nodes(clock: Slot) -> Vec<String> => {
            format!("{}.known_nodes() // sorted", variable(*clock))
        };

        /// A copy of a clock.
        fn clone_to(clock: Slot, copy: Slot) => {
            format!("let {} = {}.clone();", binding(*copy), variable(*clock))
        };
        /// A clock by `Default`.
        fn default_to(clock: Slot) => {
            format!("let {} = VectorClock::default();", binding(*clock))
        };
        /// Whether `==` holds.
        fn equals(clock: Slot, other: Slot) -> bool => {
            format!("{} == {}", variable(*clock), variable(*other))
        };
        /// The counter of a node, through a reference that another thread may hold.
        fn get_across_threads(clock: Slot, node: String) -> u64 => {
            format!("{}.get(&{node:?}.into()) // the clock must be Send + Sync", variable(*clock))
        };

        /// Copies a clock by encoding and decoding it.
        fn transport(clock: Slot, copy: Slot) -> Result<Decoded, Refusal> => {
            format!("let {} = VectorClock::from_bytes(&{}.to_bytes())?;", binding(*copy), variable(*clock))
        };
        /// Reads the bytes of a clock, cut short: a strict prefix, or nothing.
        fn transport_cut(clock: Slot, keep: u8) -> Result<Accepted, Refusal> => {
            format!("let bytes = {}.to_bytes(); VectorClock::from_bytes(&bytes[..{keep} % bytes.len()])", variable(*clock))
        };
        /// Decodes arbitrary bytes.
        fn from_bytes(bytes: Vec<u8>) -> Result<Decoded, Refusal> => {
            format!("VectorClock::from_bytes(b\"{}\")", bytes.escape_ascii())
        };

        /// A new event, by `new`.
        fn stamp(event: Slot, clock: Slot, origin: String, payload: u32) => {
            format!("let event{event} = TimestampedEvent::new(&mut {}, {origin:?}.into(), {payload});", variable(*clock))
        };
        /// Whether the first event happened before the second.
        fn caused(event: Slot, other: Slot) -> bool => "event{event}.caused(&event{other})";
        /// The counter of a node in the clock of an event.
        fn get_stamped(event: Slot, node: String) -> IfBuilt<u64> => "event{event}.clock.get(&{node:?}.into())";
        /// The sum of the counters of the nodes `n0`, `n1`.. in the clock of an event.
        fn get_stamped_sum(event: Slot, nodes: u16) -> IfBuilt<u64> =>
            "(0..{nodes}).map(|i| event{event}.clock.get(&format!(\"n{{i}}\"))).sum::<u64>()";
        /// The node of an event.
        fn origin_of(event: Slot) -> IfBuilt<String> => "event{event}.origin";
        /// The payload of an event.
        fn payload_of(event: Slot) -> IfBuilt<u32> => "event{event}.payload";
        /// A copy of an event, by way of JSON.
        fn event_through_json(event: Slot, copy: Slot) -> Result<Decoded, Refusal> =>
            "let event{copy} = serde_json::from_str(&serde_json::to_string(&event{event})?)?;";

        /// Overwrites the byte at index `at` of a clock's encoding, and decodes the result. Returns
        /// whether the result is accepted as a clock.
        fn decode_overwritten(clock: Slot, at: usize, byte: u8) -> bool => {
            format!("let mut bytes = {}.to_bytes(); if let Some(byte) = bytes.get_mut({at}) {{ *byte = {byte}; }}; VectorClock::from_bytes(&bytes).is_ok()", variable(*clock))
        };
        /// Builds a clock whose only counter is too large for `tick`, by editing the JSON of a smaller
        /// clock. Returns whether the submission's JSON allows that.
        fn load_counter(clock: Slot, count: u64) -> bool => {
            format!("let {}: VectorClock = serde_json::from_str(/* one counter of {count} */)?;", binding(*clock))
        };
    }
    setup = new_clocks;
}

/// Returns the declarations of the clocks that `script` uses without creating them.
fn new_clocks(script: &[Step]) -> Vec<String> {
    let mut declarations = Vec::new();
    for slot in 0..=Slot::MAX {
        declarations.push(format!("let {} = VectorClock::new();", binding(slot)));
    }

    let lines: Vec<&str> = declarations.iter().map(String::as_str).collect();
    runner::default_setup(script, &lines)
}
