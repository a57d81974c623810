//! Executes protocol steps on the submission.

mod optional;

use ex00::{CausalOrder, ClockError, TimestampedEvent, VectorClock};
use ex00_protocol::{Clocks, Order, Refusal, Slot};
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
    #[expect(
        clippy::unwrap_or_default,
        reason = "`new` and `default` are two items of the contract"
    )]
    fn clock(&mut self, slot: Slot) -> &mut VectorClock {
        self.clocks.entry(slot).or_insert_with(VectorClock::new)
    }

    /// Two clocks at once, also when they are the same one.
    fn pair(&mut self, left: Slot, right: Slot) -> (&VectorClock, &VectorClock) {
        self.clock(left);
        self.clock(right);
        (&self.clocks[&left], &self.clocks[&right])
    }

    /// Traces an event at the clock `c`, which is a message if it comes `from` another clock.
    fn trace(&self, from: Slot, c: Slot, label: fmt::Arguments<'_>) {
        if !trace::is_on() {
            return;
        }
        if from == c {
            trace::local(format_args!("c{c}"), label);
        } else {
            trace::message(format_args!("c{from}"), format_args!("c{c}"), label);
        }
        self.trace_counters();
    }

    /// A separate function, so that steps still compile if the submission lacks these methods.
    fn trace_counters(&self) {
        for (c, clock) in &self.clocks {
            let mut nodes = clock.known_nodes();
            sort(&mut nodes);
            let counters: Vec<_> = nodes.iter().map(|node| format!("{node}:{}", clock.get(node))).collect();
            trace::state(format_args!("c{c}"), format_args!("[{}]", counters.join(" ")));
        }
    }
}

fn order(order: CausalOrder) -> Order {
    match order {
        CausalOrder::Before => Order::Before,
        CausalOrder::After => Order::After,
        CausalOrder::Concurrent => Order::Concurrent,
        CausalOrder::Equal => Order::Equal,
    }
}

/// Builds a clock in which node `A` has `count` events, by editing the JSON of a smaller one.
fn with_counter(count: u64) -> Option<VectorClock> {
    let (mut clock, node) = (VectorClock::new(), "A".to_owned());
    for _ in 0..137 {
        clock.tick(&node);
    }
    let json = serde_json::to_string(&clock).ok()?;
    serde_json::from_str(&json.replace("137", &count.to_string())).ok()
}

/// Each variant is matched in its own function, so that a submission may lack the other one.
fn refusal(error: ClockError) -> Refusal {
    if matches!(error, ClockError::DeserializationError(_)) {
        Refusal::Deserialization
    } else {
        wrong_refusal(&error)
    }
}

fn wrong_refusal(error: &ClockError) -> Refusal {
    if matches!(error, ClockError::SerializationError(_)) {
        Refusal::Serialization
    } else {
        Refusal::Other
    }
}

impl Clocks for Driver {
    fn tick(&mut self, c: Slot, node: String) {
        self.clock(c).tick(&node);
        self.trace(c, c, format_args!("tick {node}"));
    }

    fn tick_all(&mut self, c: Slot, nodes: u16, rounds: u32) {
        let clock = self.clock(c);
        let names: Vec<String> = (0..nodes).map(|node| format!("n{node}")).collect();
        for _ in 0..rounds {
            for name in &names {
                clock.tick(name);
            }
        }
        self.trace(c, c, format_args!("tick {nodes} nodes {rounds} times"));
    }

    fn merge(&mut self, c: Slot, other: Slot, node: String) {
        let mut receiver = mem::replace(self.clock(c), VectorClock::new());
        receiver.merge(self.clock(other), &node);
        *self.clock(c) = receiver;
        self.trace(other, c, format_args!("merge as {node}"));
    }

    fn get(&mut self, c: Slot, node: String) -> u64 {
        self.clock(c).get(&node)
    }

    fn compare(&mut self, c: Slot, other: Slot) -> Order {
        let (left, right) = self.pair(c, other);
        order(left.compare(right))
    }

    fn happened_before(&mut self, c: Slot, other: Slot) -> bool {
        let (left, right) = self.pair(c, other);
        left.happened_before(right)
    }

    fn is_concurrent_with(&mut self, c: Slot, other: Slot) -> bool {
        let (left, right) = self.pair(c, other);
        left.is_concurrent_with(right)
    }

    fn known_nodes(&mut self, c: Slot) -> Vec<String> {
        let mut nodes = self.clock(c).known_nodes();
        sort(&mut nodes);
        nodes
    }

    fn clone_to(&mut self, c: Slot, copy: Slot) {
        let clone = self.clock(c).clone();
        self.clocks.insert(copy, clone);
        self.trace(c, copy, format_args!("clone"));
    }

    fn default_to(&mut self, c: Slot) {
        self.clocks.insert(c, VectorClock::default());
        self.trace(c, c, format_args!("default"));
    }

    fn equals(&mut self, c: Slot, other: Slot) -> bool {
        let (left, right) = self.pair(c, other);
        left == right
    }

    fn get_across_threads(&mut self, c: Slot, node: String) -> u64 {
        fn shared<T: Send + Sync>(value: &T) -> &T {
            value
        }
        shared(self.clock(c)).get(&node)
    }

    fn transport(&mut self, c: Slot, copy: Slot) -> Result<(), Refusal> {
        let bytes = self.clock(c).to_bytes();
        let clock = VectorClock::from_bytes(&bytes).map_err(refusal)?;
        self.clocks.insert(copy, clock);
        self.trace(c, copy, format_args!("bytes"));
        Ok(())
    }

    fn transport_cut(&mut self, c: Slot, keep: u8) -> Result<(), Refusal> {
        let bytes = self.clock(c).to_bytes();
        let keep = usize::from(keep) % bytes.len().max(1);
        VectorClock::from_bytes(&bytes[..keep]).map(drop).map_err(refusal)
    }

    fn from_bytes(&mut self, bytes: Vec<u8>) -> Result<Vec<u8>, Refusal> {
        let clock = VectorClock::from_bytes(&bytes).map_err(refusal)?;
        Ok(clock.to_bytes())
    }

    fn stamp(&mut self, e: Slot, c: Slot, origin: String, payload: u32) {
        let event = TimestampedEvent::new(self.clock(c), origin, payload);
        self.events.insert(e, event);
        self.trace(c, c, format_args!("event e{e}"));
    }

    fn assemble(&mut self, e: Slot, c: Slot, origin: String, payload: u32) {
        let clock = self.clock(c).clone();
        self.events.insert(e, TimestampedEvent { clock, origin, payload });
    }

    fn caused(&mut self, e: Slot, other: Slot) -> bool {
        match (self.events.get(&e), self.events.get(&other)) {
            (Some(left), Some(right)) => left.caused(right),
            _ => false,
        }
    }

    fn get_stamped(&mut self, e: Slot, node: String) -> Option<u64> {
        self.events.get(&e).map(|event| event.clock.get(&node))
    }

    fn origin_of(&mut self, e: Slot) -> Option<String> {
        self.events.get(&e).map(|event| event.origin.clone())
    }

    fn payload_of(&mut self, e: Slot) -> Option<u32> {
        self.events.get(&e).map(|event| event.payload)
    }

    fn event_through_json(&mut self, e: Slot, copy: Slot) -> Result<(), Refusal> {
        if let Some(event) = self.events.get(&e) {
            let text = serde_json::to_string(event).map_err(|_| Refusal::Serialization)?;
            let event = serde_json::from_str(&text).map_err(|_| Refusal::Deserialization)?;
            self.events.insert(copy, event);
        }
        Ok(())
    }

    fn transport_corrupted(&mut self, c: Slot, at: usize, width: usize) -> Result<Vec<u8>, Refusal> {
        let mut bytes = self.clock(c).to_bytes();
        bytes.iter_mut().skip(at).take(width).for_each(|byte| *byte = 0xff);
        self.from_bytes(bytes)
    }

    fn transport_counter(&mut self, count: u64) -> Result<u64, Refusal> {
        let node = "A".to_owned();
        match with_counter(count) {
            Some(large) if large.get(&node) == count => {
                let copy = VectorClock::from_bytes(&large.to_bytes()).map_err(refusal)?;
                Ok(copy.get(&node).abs_diff(count))
            }
            _ => Ok(0),
        }
    }

    fn decode_prefix(&mut self, c: Slot, keep: u8) -> Option<Order> {
        let clock = self.clock(c);
        let bytes = clock.to_bytes();
        let keep = usize::from(keep) % bytes.len().max(1);
        Some(order(VectorClock::from_bytes(&bytes[..keep]).ok()?.compare(clock)))
    }

    fn clock_of(&mut self, e: Slot, copy: Slot) {
        if let Some(event) = self.events.get(&e) {
            self.clocks.insert(copy, event.clock.clone());
        }
    }

    fn transport_large(&mut self, count: u64) -> Option<[Order; 2]> {
        let clock = with_counter(count)?;
        let copy = VectorClock::from_bytes(&clock.to_bytes()).ok()?;
        Some([&clock, &copy].map(|other| order(clock.compare(other))))
    }

    fn load_large(&mut self, c: Slot, count: u64) -> bool {
        let Some(clock) = with_counter(count) else {
            return false;
        };
        self.clocks.insert(c, clock);
        true
    }

    fn try_happened_before(&mut self, c: Slot, other: Slot) -> Option<bool> {
        let (left, right) = self.pair(c, other);
        optional::happened_before(left, right)
    }

    fn try_is_concurrent_with(&mut self, c: Slot, other: Slot) -> Option<bool> {
        let (left, right) = self.pair(c, other);
        optional::is_concurrent_with(left, right)
    }

    fn try_caused(&mut self, e: Slot, other: Slot) -> Option<bool> {
        optional::caused(self.events.get(&e)?, self.events.get(&other)?)
    }
}
