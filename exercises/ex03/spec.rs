//! The public checks: what the statement says, in examples that a student can read and run.

use ex03::{CRDT, GCounter, LWWMap, LWWRegister, ORSet, PNCounter, ReplicaId, Tagged, Timestamp};
use std::fmt::Debug;
use std::hash::Hash;

/// Returns a replica ID.
fn replica(name: &str) -> ReplicaId {
    name.to_owned()
}

/// Merges two replicas in both directions.
fn exchange<C: CRDT>(left: &mut C, right: &mut C) {
    let message = left.clone();
    left.merge(right);
    right.merge(&message);
}

/// R1: timestamps are ordered by time, then by replica, and `increment` moves the time on.
#[test]
fn test_timestamp_order() {
    assert_eq!(Timestamp::new(replica("B")).replica, "B");

    let mut stamp = Timestamp::new(replica("A"));
    assert_eq!(stamp.replica, "A");
    let before = stamp.clone();
    stamp.increment();
    assert!(before.time < stamp.time);
    assert_eq!(stamp.replica, "A");

    let at = |time, name| Timestamp {
        time,
        replica: replica(name),
    };
    assert!(at(1, "B") < at(2, "A"), "the time decides first");
    assert!(at(1, "A") < at(1, "B"), "then the replica");
}

/// R2: a counter adds up what its replicas have counted, and knows the share of each.
#[test]
fn test_gcounter_increment() {
    let mut counter = GCounter::new();
    counter.increment(&"A".to_string());
    counter.increment(&"A".to_string());
    counter.increment(&"B".to_string());

    assert_eq!(counter.value(), 3);
    assert_eq!(counter.replica_value(&"A".to_string()), 2);
}

/// R3: merging either way gives the same total.
#[test]
fn test_gcounter_merge_convergence() {
    let mut counter_a = GCounter::new();
    let mut counter_b = GCounter::new();

    counter_a.increment(&"A".to_string());
    counter_a.increment(&"A".to_string());

    counter_b.increment(&"B".to_string());
    counter_b.increment(&"B".to_string());
    counter_b.increment(&"B".to_string());

    let mut merged_ab = counter_a.clone();
    merged_ab.merge(&counter_b);

    let mut merged_ba = counter_b.clone();
    merged_ba.merge(&counter_a);

    assert_eq!(merged_ab.value(), 5);
    assert_eq!(merged_ba.value(), 5);
}

/// R4: a counter may go below zero.
#[test]
fn test_pncounter_negative() {
    let mut counter = PNCounter::new();
    counter.increment(&"A".to_string());
    counter.decrement(&"A".to_string());
    counter.decrement(&"A".to_string());

    assert_eq!(counter.value(), -1);
}

/// R4: increments and decrements on different replicas all count.
#[test]
fn test_pncounter_concurrent_operations() {
    let mut counter_a = PNCounter::new();
    let mut counter_b = PNCounter::new();

    counter_a.increment(&"A".to_string());
    counter_a.increment(&"A".to_string());

    counter_b.decrement(&"B".to_string());

    counter_a.merge(&counter_b);
    counter_b.merge(&counter_a);

    assert_eq!(counter_a.value(), 1);
    assert_eq!(counter_b.value(), 1);
}

/// R6: of two writes that are well apart, the later one wins.
#[test]
fn test_lww_register_last_write_wins() {
    let mut reg_a = LWWRegister::<String>::new("A".to_string());
    let mut reg_b = LWWRegister::<String>::new("B".to_string());

    reg_a.set("first".to_string());
    std::thread::sleep(std::time::Duration::from_millis(10));
    reg_b.set("second".to_string());

    reg_a.merge(&reg_b);

    assert_eq!(reg_a.get(), Some(&"second".to_string()));
}

/// R6: a write overrides the merged writes.
#[test]
fn test_lww_register_set_after_merge() {
    let mut left = LWWRegister::new(replica("A"));
    let mut right = LWWRegister::new(replica("B"));
    assert_eq!(left.get(), None);

    right.set(1);
    right.set(2);
    left.merge(&right);
    assert_eq!(left.get(), Some(&2));

    left.set(3);
    right.merge(&left);
    assert_eq!(right.get(), Some(&3));
}

/// R6: both replicas pick the same concurrent write, and an unwritten register never wins.
#[test]
fn test_lww_register_agrees() {
    let mut left = LWWRegister::new(replica("A"));
    let mut right = LWWRegister::new(replica("B"));
    left.set(1);
    exchange(&mut left, &mut right);
    assert_eq!((left.get(), right.get()), (Some(&1), Some(&1)));

    left.set(2);
    right.set(3);
    exchange(&mut left, &mut right);
    assert!(left.get().is_some());
    assert_eq!(left.get(), right.get());
}

/// R7: a set has what was inserted and not removed.
#[test]
fn test_orset_add_remove() {
    let mut set = ORSet::new("A".to_string());
    set.insert("apple");
    set.insert("banana");

    assert!(set.contains(&"apple"));
    assert!(set.contains(&"banana"));

    set.remove(&"apple");

    assert!(!set.contains(&"apple"));
    assert!(set.contains(&"banana"));
}

/// R8: of a concurrent insertion and removal the insertion wins.
#[test]
fn test_orset_add_wins_concurrent() {
    let mut set_a = ORSet::new("A".to_string());
    let mut set_b = ORSet::new("B".to_string());

    set_a.insert("x");

    set_b.merge(&set_a);
    set_b.remove(&"x");

    set_a.insert("x");

    set_a.merge(&set_b);
    set_b.merge(&set_a);

    assert!(set_a.contains(&"x"));
    assert!(set_b.contains(&"x"));
}

/// R8: a removal reaches the others, and what was removed can be inserted again.
#[test]
fn test_orset_remove_then_insert() {
    let (mut left, mut right) = (ORSet::new(replica("A")), ORSet::new(replica("B")));
    left.insert("x");
    let old = left.clone();
    right.merge(&left);
    right.remove(&"x");
    left.merge(&right);
    assert!(!left.contains(&"x"), "the removal had seen the only insertion");

    left.merge(&old);
    assert!(!left.contains(&"x"), "an old state brings nothing back");

    left.insert("x");
    right.merge(&left);
    assert!(right.contains(&"x"));
}

/// R9: a map reads the last write of each key; a removed key is gone until it is written again.
#[test]
fn test_lww_map_local() {
    let mut map = LWWMap::new(replica("A"));
    map.insert("x", 1);
    map.insert("y", 2);
    map.insert("x", 3);
    assert_eq!((map.get(&"x"), map.get(&"y")), (Some(&3), Some(&2)));

    map.remove(&"x");
    assert_eq!(map.get(&"x"), None);
    assert!(!map.contains_key(&"x") && map.contains_key(&"y"));
    assert_eq!(map.keys(), [&"y"]);

    map.insert("x", 4);
    assert_eq!(map.get(&"x"), Some(&4));
}

/// R10: a removal is a write: it wins over the insertion it has seen, and loses against a later
/// one.
#[test]
fn test_lww_map_merge() {
    let (mut left, mut right) = (LWWMap::new(replica("A")), LWWMap::new(replica("B")));
    left.insert("x", 1);
    let old = left.clone();
    right.merge(&left);
    right.remove(&"x");
    left.merge(&right);
    left.merge(&old);
    assert_eq!(left.get(&"x"), None);

    left.insert("x", 2);
    right.merge(&left);
    assert_eq!(right.get(&"x"), Some(&2));
}

/// R11: merging a state with itself changes nothing.
#[test]
fn test_crdt_idempotence() {
    let mut counter = GCounter::new();
    counter.increment(&"A".to_string());

    let before = counter.value();
    counter.merge(&counter.clone());
    let after = counter.value();

    assert_eq!(before, after);
}

/// R11: the order in which states arrive does not matter.
#[test]
fn test_crdt_commutativity() {
    let mut a = ORSet::new("A".to_string());
    let mut b = ORSet::new("B".to_string());
    let mut c = ORSet::new("C".to_string());

    a.insert(1);
    b.insert(2);
    c.insert(3);

    let mut result1 = a.clone();
    result1.merge(&b);
    result1.merge(&c);

    let mut result2 = a.clone();
    result2.merge(&c);
    result2.merge(&b);

    assert_eq!(result1.values(), result2.values());
}

/// R12: the types have the traits of the contract, for all values that it allows.
#[test]
fn test_required_traits() {
    fn counter<T: CRDT + Debug + Default>() {}
    fn crdt<T: CRDT + Debug>() {}
    fn stamp<T: Clone + Debug + Ord + Hash>() {}
    fn tagged<T: Clone + Debug + Eq + Hash>() {}

    /// An element or key with only the required traits and `Debug`.
    #[derive(Debug, Clone, PartialEq, Eq, Hash)]
    struct Key;
    /// A value with only the required traits and `Debug`.
    #[derive(Debug, Clone)]
    struct Value;

    counter::<GCounter>();
    counter::<PNCounter>();
    crdt::<LWWRegister<Value>>();
    crdt::<ORSet<Key>>();
    crdt::<LWWMap<Key, Value>>();
    stamp::<Timestamp>();
    tagged::<Tagged<Key>>();

    let tag = Timestamp::new(replica("A"));
    let element = Tagged { value: Key, tag };
    assert_eq!(element.value, Key);
    assert_eq!(element.tag.replica, "A");
}

/// R12: a clone is a message: it does not change with its original.
#[test]
fn test_clone_is_a_message() {
    let mut counter = GCounter::default();
    counter.increment(&replica("A"));
    let message = counter.clone();
    counter.increment(&replica("A"));
    assert_eq!((message.value(), counter.value()), (1, 2));
    assert_eq!(PNCounter::default().value(), 0);
}
