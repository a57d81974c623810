//! Executes protocol steps on the submission.

use ex00::{CausalOrder, ClockError, TimestampedEvent, VectorClock};
use ex00_protocol::{Accepted, Clocks, Decoded, IfBuilt, LARGE_NODE, Order, Refusal, Slot, variable};
use runner::collections::VecMap;
use runner::sorting::sort;
use runner::trace;
use std::{fmt, mem};

/// The clocks and events of one script.
#[derive(Default)]
pub struct Driver {
    clocks: VecMap<Slot, VectorClock>,
    events: VecMap<Slot, TimestampedEvent<u32>>,
}

impl Driver {
    /// Returns the clock in `slot`, which is created with `new` on first use.
    #[expect(
        clippy::unwrap_or_default,
        reason = "`new` and `default` are two items of the contract"
    )]
    fn clock(&mut self, slot: Slot) -> &mut VectorClock {
        self.clocks.entry(slot).or_insert_with(VectorClock::new)
    }

    /// Returns the clocks in two slots, which may be the same slot. Creates a clock that does not
    /// exist yet.
    fn pair(&mut self, left: Slot, right: Slot) -> (&VectorClock, &VectorClock) {
        self.clock(left);
        self.clock(right);
        (&self.clocks[&left], &self.clocks[&right])
    }

    /// Traces an event at the clock in `slot`. If `from` is another slot, the event is a message
    /// from that slot.
    fn trace(&self, from: Slot, slot: Slot, label: fmt::Arguments<'_>) {
        if !trace::is_on() {
            return;
        }
        if from == slot {
            trace::local(variable(slot), label);
        } else {
            trace::message(variable(from), variable(slot), label);
        }
        self.trace_counters();
    }

    /// Traces the counters of every clock. This is a separate function, so that steps still compile
    /// if the submission lacks `known_nodes` or `get`.
    fn trace_counters(&self) {
        for (slot, clock) in &self.clocks {
            let mut nodes = clock.known_nodes();
            sort(&mut nodes);

            let mut counters = Vec::new();
            for node in &nodes {
                counters.push(format!("{node:?}: {}", clock.get(node)));
            }
            trace::state(variable(*slot), format_args!("{{{}}}", counters.join(", ")));
        }
    }
}

/// Converts the submission's order to the protocol's order.
fn order(order: CausalOrder) -> Order {
    match order {
        CausalOrder::Before => Order::Before,
        CausalOrder::After => Order::After,
        CausalOrder::Concurrent => Order::Concurrent,
        CausalOrder::Equal => Order::Equal,
        #[allow(unreachable_patterns, reason = "a submission may add variants")]
        _ => panic!("`compare` returned none of the four orders"),
    }
}

/// Builds a clock in which [`LARGE_NODE`] has `count` events, by editing the JSON of a smaller
/// clock. Returns `None` if that JSON does not have the counter in decimal, or is not read back.
fn with_counter(count: u64) -> Option<VectorClock> {
    /// A counter that needs two bytes, and whose digits are unlikely to occur elsewhere in the JSON.
    const PLACEHOLDER: u64 = 317;

    let node = LARGE_NODE.to_owned();
    let mut clock = VectorClock::new();
    for _ in 0..PLACEHOLDER {
        clock.tick(&node);
    }

    let json = serde_json::to_string(&clock).ok()?;
    let edit = |count: u64| json.replace(&PLACEHOLDER.to_string(), &count.to_string());

    // The edit is valid only if it does to the JSON what a tick does.
    clock.tick(&node);
    if serde_json::to_string(&clock).ok()? != edit(PLACEHOLDER + 1) {
        return None;
    }
    serde_json::from_str(&edit(count)).ok()
}

/// Returns the sum of the counters of the first `nodes` nodes of `n0`, `n1` and so on.
fn sum_of_counters(clock: &VectorClock, nodes: u16) -> u64 {
    let counters = (0..nodes).map(|node| clock.get(&format!("n{node}")));
    counters.fold(0, u64::saturating_add)
}

/// Returns the first `keep` bytes. `keep` wraps around at the length of `bytes`, so the result is
/// shorter than `bytes` unless `bytes` is empty.
fn strict_prefix(bytes: &[u8], keep: u8) -> &[u8] {
    let length = usize::from(keep) % bytes.len().max(1);
    &bytes[..length]
}

/// Returns the kind of an error of `from_bytes`. Each variant is matched in its own function, so
/// that a submission may lack the other variant.
fn refusal(error: ClockError) -> Refusal {
    if matches!(error, ClockError::DeserializationError(_)) {
        Refusal::Deserialization
    } else {
        wrong_refusal(&error)
    }
}

/// Returns the kind of an error that is not the expected `DeserializationError`.
fn wrong_refusal(error: &ClockError) -> Refusal {
    if matches!(error, ClockError::SerializationError(_)) {
        Refusal::Serialization
    } else {
        Refusal::Other
    }
}

impl Clocks for Driver {
    fn tick(&mut self, slot: Slot, node: String) {
        self.clock(slot).tick(&node);
        self.trace(slot, slot, format_args!("tick({node:?})"));
    }

    fn tick_all(&mut self, slot: Slot, nodes: u16, rounds: u32) {
        let clock = self.clock(slot);
        let names: Vec<String> = (0..nodes).map(|node| format!("n{node}")).collect();
        for _ in 0..rounds {
            for name in &names {
                clock.tick(name);
            }
        }
        self.trace(slot, slot, format_args!("tick {nodes} nodes {rounds} times"));
    }

    fn merge(&mut self, slot: Slot, other: Slot, node: String) {
        // Taking the receiver out lets both clocks be borrowed. It leaves an empty clock, which is
        // the message if `other` is the same slot.
        let mut receiver = mem::replace(self.clock(slot), VectorClock::new());
        receiver.merge(self.clock(other), &node);
        *self.clock(slot) = receiver;
        self.trace(other, slot, format_args!("merge(.., {node:?})"));
    }

    fn get(&mut self, slot: Slot, node: String) -> u64 {
        self.clock(slot).get(&node)
    }

    fn get_sum(&mut self, slot: Slot, nodes: u16) -> u64 {
        sum_of_counters(self.clock(slot), nodes)
    }

    fn compare(&mut self, slot: Slot, other: Slot) -> Order {
        let (left, right) = self.pair(slot, other);
        order(left.compare(right))
    }

    fn happened_before(&mut self, slot: Slot, other: Slot) -> bool {
        let (left, right) = self.pair(slot, other);
        left.happened_before(right)
    }

    fn is_concurrent_with(&mut self, slot: Slot, other: Slot) -> bool {
        let (left, right) = self.pair(slot, other);
        left.is_concurrent_with(right)
    }

    fn known_nodes(&mut self, slot: Slot) -> Vec<String> {
        let mut nodes = self.clock(slot).known_nodes();
        sort(&mut nodes);
        nodes
    }

    fn clone_to(&mut self, slot: Slot, copy: Slot) {
        let clone = self.clock(slot).clone();
        self.clocks.insert(copy, clone);
        self.trace(slot, copy, format_args!("clone()"));
    }

    fn default_to(&mut self, slot: Slot) {
        self.clocks.insert(slot, VectorClock::default());
        self.trace(slot, slot, format_args!("default()"));
    }

    fn equals(&mut self, slot: Slot, other: Slot) -> bool {
        let (left, right) = self.pair(slot, other);
        left == right
    }

    fn get_across_threads(&mut self, slot: Slot, node: String) -> u64 {
        /// Compiles only if `T` can be shared between threads.
        fn shared<T: Send + Sync>(value: &T) -> &T {
            value
        }
        shared(self.clock(slot)).get(&node)
    }

    fn transport(&mut self, slot: Slot, copy: Slot) -> Result<Decoded, Refusal> {
        let bytes = self.clock(slot).to_bytes();
        let clock = VectorClock::from_bytes(&bytes).map_err(refusal)?;
        self.clocks.insert(copy, clock);
        self.trace(slot, copy, format_args!("to_bytes, from_bytes"));
        Ok(Decoded)
    }

    fn transport_cut(&mut self, slot: Slot, keep: u8) -> Result<Accepted, Refusal> {
        let read = strict_prefix(&self.clock(slot).to_bytes(), keep).to_vec();
        let written = VectorClock::from_bytes(&read).map_err(refusal)?.to_bytes();
        Ok(Accepted { read, written })
    }

    fn from_bytes(&mut self, bytes: Vec<u8>) -> Result<Decoded, Refusal> {
        VectorClock::from_bytes(&bytes).map_err(refusal)?;
        Ok(Decoded)
    }

    fn stamp(&mut self, event_slot: Slot, slot: Slot, origin: String, payload: u32) {
        let event = TimestampedEvent::new(self.clock(slot), origin, payload);
        self.events.insert(event_slot, event);
        self.trace(slot, slot, format_args!("event e{event_slot}"));
    }

    fn caused(&mut self, event_slot: Slot, other: Slot) -> bool {
        match (self.events.get(&event_slot), self.events.get(&other)) {
            (Some(left), Some(right)) => left.caused(right),
            _ => false,
        }
    }

    fn get_stamped(&mut self, event_slot: Slot, node: String) -> IfBuilt<u64> {
        IfBuilt(self.events.get(&event_slot).map(|event| event.clock.get(&node)))
    }

    fn get_stamped_sum(&mut self, event_slot: Slot, nodes: u16) -> IfBuilt<u64> {
        let event = self.events.get(&event_slot);
        IfBuilt(event.map(|event| sum_of_counters(&event.clock, nodes)))
    }

    fn origin_of(&mut self, event_slot: Slot) -> IfBuilt<String> {
        IfBuilt(self.events.get(&event_slot).map(|event| event.origin.clone()))
    }

    fn payload_of(&mut self, event_slot: Slot) -> IfBuilt<u32> {
        IfBuilt(self.events.get(&event_slot).map(|event| event.payload))
    }

    fn event_through_json(&mut self, event_slot: Slot, copy: Slot) -> Result<Decoded, Refusal> {
        if let Some(event) = self.events.get(&event_slot) {
            let text = serde_json::to_string(event).map_err(|_| Refusal::Json)?;
            let event = serde_json::from_str(&text).map_err(|_| Refusal::Json)?;
            self.events.insert(copy, event);
        }
        Ok(Decoded)
    }

    fn decode_overwritten(&mut self, slot: Slot, at: usize, byte: u8) -> bool {
        let mut bytes = self.clock(slot).to_bytes();
        if let Some(overwritten) = bytes.get_mut(at) {
            *overwritten = byte;
        }

        VectorClock::from_bytes(&bytes).is_ok()
    }

    fn load_counter(&mut self, slot: Slot, count: u64) -> bool {
        let Some(clock) = with_counter(count) else {
            return false;
        };
        self.clocks.insert(slot, clock);
        true
    }
}
