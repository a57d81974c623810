//! The public checks: what the statement says, in examples that a student can read and run.

use ex00::{CausalOrder, ClockError, NodeId, TimestampedEvent, VectorClock};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::error::Error;
use std::fmt::Debug;

/// The name of a node as the contract wants it.
fn node(name: &str) -> String {
    name.to_owned()
}

/// R1: every tick adds one to the counter of its node.
#[test]
fn test_basic_tick() {
    let mut clock = VectorClock::new();

    clock.tick(&node("node_a"));
    assert_eq!(clock.get(&node("node_a")), 1);
    clock.tick(&node("node_a"));
    assert_eq!(clock.get(&node("node_a")), 2);
}

/// R3: a clock that went on from another comes after it, never before.
#[test]
fn test_happened_before() {
    let mut earlier = VectorClock::new();
    earlier.tick(&node("A"));

    let mut later = earlier.clone();
    later.tick(&node("B"));

    assert!(earlier.happened_before(&later));
    assert!(!later.happened_before(&earlier));
}

/// R3: clocks that each know an event of their own are concurrent, seen from either side.
#[test]
fn test_concurrent_events() {
    let mut left = VectorClock::new();
    left.tick(&node("A"));

    let mut right = VectorClock::new();
    right.tick(&node("B"));

    assert!(left.is_concurrent_with(&right));
    assert!(right.is_concurrent_with(&left));
}

/// R2: `merge` takes the larger counters, then counts as an event of the receiver.
#[test]
fn test_merge() {
    let mut receiver = VectorClock::new();
    receiver.tick(&node("A"));
    receiver.tick(&node("A"));

    let mut message = VectorClock::new();
    message.tick(&node("B"));

    receiver.merge(&message, &node("A"));

    assert_eq!(receiver.get(&node("A")), 3, "two ticks and one merge");
    assert_eq!(receiver.get(&node("B")), 1);
}

/// R5: a clock that went through bytes is the clock that was sent.
#[test]
fn test_serialization_roundtrip() {
    let mut clock = VectorClock::new();
    clock.tick(&node("node1"));
    clock.tick(&node("node2"));

    let restored = VectorClock::from_bytes(&clock.to_bytes()).expect("these bytes are a clock");

    assert!(matches!(clock.compare(&restored), CausalOrder::Equal));
}

/// R8: happened-before holds along a chain of messages, and from its first to its last.
#[test]
fn test_causal_chain() {
    let mut at_a = VectorClock::new();
    at_a.tick(&node("A"));

    let mut at_b = VectorClock::new();
    at_b.merge(&at_a, &node("B"));

    let mut at_c = VectorClock::new();
    at_c.merge(&at_b, &node("C"));

    assert!(at_a.happened_before(&at_b));
    assert!(at_b.happened_before(&at_c));
    assert!(at_a.happened_before(&at_c), "happened-before is transitive");
}

/// R4: the known nodes are the nodes that ticked, once each, in any order.
#[test]
fn test_known_nodes() {
    let mut clock = VectorClock::new();
    assert!(clock.known_nodes().is_empty());

    clock.tick(&node("B"));
    clock.tick(&node("B"));
    clock.tick(&node("A"));

    let mut nodes: Vec<NodeId> = clock.known_nodes();
    nodes.sort();
    assert_eq!(nodes, ["A", "B"]);
}

/// R5: bytes that are no clock are an error, never a panic.
#[test]
fn test_bad_bytes_are_an_error() {
    assert!(VectorClock::from_bytes(b"not a clock").is_err());
}

/// R6: an event carries its origin, its payload and the clock of that moment.
#[test]
fn test_event_carries_the_clock() {
    let mut clock = VectorClock::new();
    clock.tick(&node("B"));
    let event = TimestampedEvent::new(&mut clock, node("A"), "paid");
    clock.tick(&node("B"));

    assert_eq!(event.clock.get(&node("B")), 1);
    assert_eq!((event.origin, event.payload), (node("A"), "paid"));
}

/// R6: `caused` follows the messages, and no event causes itself.
#[test]
fn test_caused() {
    let mut at_a = VectorClock::new();
    let mut at_b = VectorClock::new();
    at_a.tick(&node("A"));
    at_b.tick(&node("B"));
    let asked = TimestampedEvent::new(&mut at_a, node("A"), 1);
    let alone = TimestampedEvent::new(&mut at_b, node("B"), 2);
    at_b.merge(&asked.clock, &node("B"));
    let answered = TimestampedEvent::new(&mut at_b, node("B"), 3);

    assert!(asked.caused(&answered));
    assert!(alone.caused(&answered));
    assert!(!answered.caused(&asked));
    assert!(!asked.caused(&alone) && !alone.caused(&asked));
    assert!(!asked.caused(&asked));
}

/// R7: the types have the traits of the contract.
#[test]
fn test_required_traits() {
    fn value<T: Clone + Debug + Default + Eq + Serialize + DeserializeOwned>() {}
    fn event<T: Clone + Debug + Serialize + DeserializeOwned>() {}
    fn order<T: Copy + Debug + Eq>() {}
    fn failure<T: Error>() {}
    value::<VectorClock>();
    event::<TimestampedEvent<String>>();
    order::<CausalOrder>();
    failure::<ClockError>();

    let mut clock = VectorClock::default();
    clock.tick(&node("A"));
    let copy = clock.clone();
    assert!(copy == clock);
    clock.tick(&node("A"));
    assert!(copy != clock, "a clone does not follow its original");
}

/// R8: two replicas that write without hearing of each other are in conflict, until one hears of
/// the other.
#[test]
fn test_conflicting_writes() {
    let mut origin = VectorClock::new();
    origin.tick(&node("origin"));

    let mut left = origin.clone();
    left.tick(&node("left"));
    let mut right = origin.clone();
    right.tick(&node("right"));
    right.tick(&node("right"));
    assert_eq!(left.compare(&right), CausalOrder::Concurrent);

    let written = left.clone();
    left.merge(&right, &node("left"));
    assert_eq!(written.compare(&left), CausalOrder::Before);
    assert_eq!(right.compare(&left), CausalOrder::Before);
}
