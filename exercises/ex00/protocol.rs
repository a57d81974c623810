//! The protocol of EX00: operations on clocks and events in numbered slots.

use serde::{Deserialize, Serialize};

/// The number of a clock, or of an event.
pub type Slot = u8;

/// The node whose counter is set by the step `transport_large`.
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
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// `SerializationError`.
    Serialization,
    /// `DeserializationError`.
    Deserialization,
    /// An error that the contract does not name.
    Other,
}

runner::protocol! {
    /// Clocks and events by number. A clock that was not mentioned before is a new one. A step on
    /// an event that was never stamped does nothing and answers `false` or `None`.
    pub trait Clocks {
        /// A local event.
        fn tick(clock: Slot, node: String) => "c{clock}.tick(&{node:?}.into());";
        /// Many local events: each of the nodes `n0`, `n1`.. ticks once a round.
        fn tick_all(clock: Slot, nodes: u16, rounds: u32) =>
            "for i in 0..{rounds} * {nodes} {{ c{clock}.tick(&format!(\"n{{}}\", i % {nodes})); }}";
        /// Receives the clock `other`, or an empty clock if `other` is `clock`.
        fn merge(clock: Slot, other: Slot, node: String) => {
            let message = if clock == other { "VectorClock::new()".to_owned() } else { format!("c{other}") };
            format!("c{clock}.merge(&{message}, &{node:?}.into());")
        };
        /// The counter of a node.
        fn get(clock: Slot, node: String) -> u64 => "c{clock}.get(&{node:?}.into())";
        /// How two clocks relate.
        fn compare(clock: Slot, other: Slot) -> Order => "c{clock}.compare(&c{other})";
        /// Whether the first happened before the second.
        fn happened_before(clock: Slot, other: Slot) -> bool => "c{clock}.happened_before(&c{other})";
        /// Whether neither happened before the other.
        fn is_concurrent_with(clock: Slot, other: Slot) -> bool => "c{clock}.is_concurrent_with(&c{other})";
        /// The known nodes. Sorted: the contract fixes no order.
        fn known_nodes(clock: Slot) -> Vec<String> => "c{clock}.known_nodes()";

        /// A copy of a clock.
        fn clone_to(clock: Slot, copy: Slot) => "let mut c{copy} = c{clock}.clone();";
        /// A clock by `Default`.
        fn default_to(clock: Slot) => "let mut c{clock} = VectorClock::default();";
        /// Whether `==` holds.
        fn equals(clock: Slot, other: Slot) -> bool => "c{clock} == c{other}";
        /// The counter of a node, through a reference that another thread may hold.
        fn get_across_threads(clock: Slot, node: String) -> u64 =>
            "thread::scope(|s| s.spawn(|| c{clock}.get(&{node:?}.into())).join())";

        /// Copies a clock by encoding and decoding it.
        fn transport(clock: Slot, copy: Slot) -> Result<(), Refusal> =>
            "let mut c{copy} = VectorClock::from_bytes(&c{clock}.to_bytes())?;";
        /// Reads the bytes of a clock, cut short: a strict prefix, or nothing.
        fn transport_cut(clock: Slot, keep: u8) -> Result<(), Refusal> =>
            "let bytes = c{clock}.to_bytes(); VectorClock::from_bytes(&bytes[..{keep} % bytes.len()])";
        /// Decodes arbitrary bytes.
        fn from_bytes(bytes: Vec<u8>) -> Result<(), Refusal> => "VectorClock::from_bytes(&{bytes:?})";

        /// A new event, by `new`.
        fn stamp(event: Slot, clock: Slot, origin: String, payload: u32) =>
            "let e{event} = TimestampedEvent::new(&mut c{clock}, {origin:?}.into(), {payload});";
        /// Whether the first event happened before the second.
        fn caused(event: Slot, other: Slot) -> bool => "e{event}.caused(&e{other})";
        /// The counter of a node in the clock of an event.
        fn get_stamped(event: Slot, node: String) -> Option<u64> => "e{event}.clock.get(&{node:?}.into())";
        /// The node of an event.
        fn origin_of(event: Slot) -> Option<String> => "e{event}.origin";
        /// The payload of an event.
        fn payload_of(event: Slot) -> Option<u32> => "e{event}.payload";
        /// A copy of an event, by way of JSON.
        fn event_through_json(event: Slot, copy: Slot) -> Result<(), Refusal> =>
            "let e{copy}: TimestampedEvent<u32> = serde_json::from_str(&serde_json::to_string(&e{event})?)?;";

        /// Overwrites the byte at index `at` of a clock's encoding, and decodes the result. Returns
        /// whether the result is accepted as a clock.
        fn decode_overwritten(clock: Slot, at: usize, byte: u8) -> bool =>
            "let mut bytes = c{clock}.to_bytes(); if let Some(byte) = bytes.get_mut({at}) {{ *byte = {byte}; }}; VectorClock::from_bytes(&bytes).is_ok()";
        /// Sends a counter that is too large for `tick` through bytes. Returns how the clock
        /// compares with itself and with its copy, or `None` if either cannot be built.
        fn transport_large(count: u64) -> Option<[Order; 2]> =>
            "[&c, &VectorClock::from_bytes(&c.to_bytes())?].map(|other| c.compare(other)) // where c, read with serde, has the counter {count}";

    }
    setup = new_clocks;
}

/// Returns the declarations of the clocks that `script` uses without creating them.
fn new_clocks(script: &[Step]) -> Vec<String> {
    let mut declarations = Vec::new();
    for slot in 0..=Slot::MAX {
        declarations.push(format!("let mut c{slot} = VectorClock::new();"));
    }

    let lines: Vec<&str> = declarations.iter().map(String::as_str).collect();
    runner::default_setup(script, &lines)
}
