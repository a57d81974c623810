//! The public checks: what the statement says, in examples that a student can read and run.

use ex17::automerge::{AutoCommit, Automerge, Value};
use ex17::{
    ActorId, CrdtList, CrdtMap, CustomCrdt, GCounter, GSet, MVReg, MaxRegister, OpCrdt, Orswot, PNCounter, StateCrdt,
    VectorClock,
};
use std::collections::{HashMap, HashSet};
use std::fmt::Debug;
use std::mem::discriminant;

/// A clock in which each of these actors has had one event more.
fn after(clock: &VectorClock, actors: &[ActorId]) -> VectorClock {
    let mut later = clock.clone();
    actors.iter().for_each(|actor| later.inc(*actor));
    later
}

/// R1: a clock counts for each actor, and merging keeps the larger counts.
#[test]
fn test_vector_clock() {
    let mut vc1 = VectorClock::new();
    let mut vc2 = VectorClock::new();

    vc1.inc(1);
    vc1.inc(1);
    vc2.inc(2);

    assert_eq!(vc1.get(&1), 2);
    assert_eq!(vc2.get(&2), 1);

    vc1.merge(&vc2);
    assert_eq!(vc1.get(&2), 1);
}

/// R2: `happens_before` orders the events of one actor, but not independent events of two actors.
#[test]
fn test_happens_before() {
    let first = after(&VectorClock::new(), &[1]);
    let second = after(&first, &[1]);
    let other = after(&VectorClock::new(), &[2]);
    assert_eq!(first.get(&2), 0, "an absent actor counts as 0");
    assert!(first.happens_before(&second));
    assert!(!second.happens_before(&first));
    assert!(!first.happens_before(&first));
    assert!(!first.happens_before(&other) && !other.happens_before(&first));
    assert_ne!(first, second);
}

/// R3: a counter reads the sum of its own and the merged increments.
#[test]
fn test_gcounter_basic() {
    let mut c1 = GCounter::new();
    let mut c2 = GCounter::new();

    c1.inc(1);
    c1.inc(1);
    c2.inc(2);

    assert_eq!(c1.read(), 2);
    assert_eq!(c2.read(), 1);

    c1.merge(&c2);
    assert_eq!(c1.read(), 3);
}

/// R3, R17: `GCounter::merge` does not count a known increment again.
#[test]
fn test_gcounter_idempotent() {
    let mut c1 = GCounter::new();
    let mut c2 = GCounter::new();

    c1.inc(1);
    c2.inc(1);

    c1.merge(&c2);
    c1.merge(&c2);

    assert_eq!(c1.read(), 1);
}

/// R4: a counter reads its increments minus its decrements.
#[test]
fn test_pncounter() {
    let mut c = PNCounter::new();
    c.inc(1);
    c.inc(1);
    c.dec(2);

    assert_eq!(c.read(), 1);
}

/// R4: increments and decrements of different replicas all count, once.
#[test]
fn test_pncounter_merge() {
    let mut one = PNCounter::new();
    let mut two = PNCounter::new();
    one.inc(1);
    one.dec(1);
    one.dec(1);
    two.inc(2);
    two.inc(2);
    one.merge(&two);
    two.merge(&one);
    two.merge(&one);
    assert_eq!((one.read(), two.read()), (1, 1));
}

/// R5: merging sets is union.
#[test]
fn test_gset_merge() {
    let mut s1 = GSet::new();
    let mut s2 = GSet::new();

    s1.add("a");
    s1.add("b");
    s2.add("b");
    s2.add("c");

    s1.merge(&s2);

    assert!(s1.contains(&"a"));
    assert!(s1.contains(&"b"));
    assert!(s1.contains(&"c"));
    assert_eq!(s1.len(), 3);
}

/// R6: an added element is present until it is removed.
#[test]
fn test_orswot_add_remove() {
    let mut s = Orswot::new();

    s.add("item1", 1);
    s.add("item2", 1);
    assert!(s.contains(&"item1"));

    s.remove(&"item1");
    assert!(!s.contains(&"item1"));
    assert!(s.contains(&"item2"));
}

/// R7: a merge adds the other replica's elements.
#[test]
fn test_orswot_concurrent_merge() {
    let mut s1 = Orswot::new();
    let mut s2 = Orswot::new();

    s1.add("x", 1);
    s2.add("y", 2);

    s1.merge(&s2);

    assert!(s1.contains(&"x"));
    assert!(s1.contains(&"y"));
}

/// R7: of a concurrent addition and removal the addition wins.
#[test]
fn test_orswot_add_wins() {
    let mut one = Orswot::new();
    one.add("x", 1);
    let mut two = Orswot::new();
    two.merge(&one);
    one.remove(&"x");
    two.add("x", 2);
    one.merge(&two);
    two.merge(&one);
    assert!(one.contains(&"x") && two.contains(&"x"));
}

/// R9: a register has a value after two concurrent writes.
#[test]
fn test_mvreg_concurrent_writes() {
    let mut r = MVReg::new();

    let mut c1 = VectorClock::new();
    c1.inc(1);
    r.set("value1", c1.clone());

    let mut c2 = VectorClock::new();
    c2.inc(2);
    r.set("value2", c2);

    assert!(!r.read().is_empty());
}

/// R10: `MVReg::merge` keeps concurrent writes, and only the later of two ordered writes.
#[test]
fn test_mvreg_merge() {
    let first = after(&VectorClock::new(), &[1]);
    let mut one = MVReg::new();
    one.set("old", first.clone());
    let mut two = MVReg::new();
    two.set("new", after(&first, &[1]));
    one.merge(&two);
    assert_eq!(one.read(), [&"new"]);

    let mut three = MVReg::new();
    three.set("else", after(&VectorClock::new(), &[3]));
    one.merge(&three);
    assert_eq!(one.read().len(), 2);
}

/// R11: the values of a key merge.
#[test]
fn test_crdt_map() {
    let mut m1: CrdtMap<String, GCounter> = CrdtMap::new();
    let mut m2: CrdtMap<String, GCounter> = CrdtMap::new();

    let mut c1 = GCounter::new();
    c1.inc(1);
    m1.insert("counter1".into(), c1);

    let mut c2 = GCounter::new();
    c2.inc(2);
    m2.insert("counter1".into(), c2);

    m1.merge(&m2);

    assert_eq!(m1.get(&"counter1".into()).unwrap().read(), 2);
}

/// R11: maps hold any replicated type, maps included, and their values are written in place.
#[test]
fn test_nested_map() {
    /// A set that merges by union.
    #[derive(Clone)]
    struct Players(HashSet<&'static str>);

    impl StateCrdt for Players {
        fn merge(&mut self, other: &Self) {
            self.0.extend(&other.0);
        }
    }

    let mut teams: CrdtMap<&str, CrdtMap<&str, Players>> = CrdtMap::default();
    teams.insert("red", CrdtMap::new());
    let mut other = CrdtMap::default();
    other.merge(&teams);
    for (map, player) in [(&mut teams, "ada"), (&mut other, "bob")] {
        let red = map.get_mut(&"red").expect("it was inserted");
        red.insert("players", Players(HashSet::from([player])));
    }
    teams.merge(&other);
    let players = teams.get(&"red").and_then(|red| red.get(&"players"));
    assert_eq!(players.map(|players| players.0.len()), Some(2));
    assert!(teams.get_mut(&"blue").is_none());
}

/// R12: `len` counts the values that `insert` has added and `delete` has not removed.
#[test]
fn test_crdt_list() {
    let mut list = CrdtList::new();

    list.insert(0, "a", 1);
    list.insert(1, "b", 1);
    list.insert(2, "c", 1);

    assert_eq!(list.len(), 3);

    list.delete(1);
    assert_eq!(list.len(), 2);
}

/// R13: `OpCrdt` can be implemented for another type.
#[test]
fn test_op_crdt() {
    /// A counter that does not detect repeated operations.
    struct Tally(u32);

    impl OpCrdt for Tally {
        type Op = u32;
        fn apply(&mut self, op: u32) {
            self.0 += op;
        }
    }

    fn deliver<C: OpCrdt>(replica: &mut C, ops: impl IntoIterator<Item = C::Op>) {
        ops.into_iter().for_each(|op| replica.apply(op));
    }

    let mut tally = Tally(0);
    deliver(&mut tally, [1, 2, 3]);
    assert_eq!(tally.0, 6);
}

/// R14: `apply_op` and `merge_states` keep the largest number.
#[test]
fn test_custom_crdt() {
    let mut state = MaxRegister::initial();
    MaxRegister::apply_op(&mut state, 10);
    MaxRegister::apply_op(&mut state, 5);

    assert_eq!(state, 10);

    let other = 15i64;
    let merged = MaxRegister::merge_states(&state, &other);
    assert_eq!(merged, 15);
}

/// R15: `get` returns the value given to `put`, or `None` for a missing key.
#[test]
fn test_automerge_autocommit() {
    let mut doc = AutoCommit::new();
    doc.put("name", Value::String("Alice".into())).unwrap();
    doc.put("age", Value::Int(30)).unwrap();

    assert!(matches!(doc.get("name"), Some(Value::String(s)) if s == "Alice"));
    assert!(matches!(doc.get("age"), Some(Value::Int(30))));
    assert!(doc.get("missing").is_none());
}

/// R15: a value of any kind replaces the previous value of its key.
#[test]
fn test_autocommit_holds_every_kind_of_value() {
    let values = [
        Value::Int(1),
        Value::Float(1.0),
        Value::Null,
        Value::Bool(true),
        Value::List(vec![Value::Null]),
        Value::Map(HashMap::new()),
    ];

    let mut document = AutoCommit::with_actor("paris");
    for value in values {
        let kind = discriminant(&value);
        document.put("x", value).expect("a document takes any value");
        assert_eq!(document.get("x").map(discriminant), Some(kind));
    }
}

/// R16: a merged document has what was put into either.
#[test]
fn test_automerge_merge() {
    let mut doc1 = Automerge::new();
    let mut doc2 = Automerge::new();

    doc1.put("key1", Value::String("from_doc1".into()));
    doc2.put("key2", Value::String("from_doc2".into()));

    doc1.merge(&doc2);

    assert!(doc1.get("key1").is_some());
    assert!(doc1.get("key2").is_some());
}

/// R18: the types have the traits of the contract, for all values that it allows.
#[test]
fn test_required_traits() {
    fn plain<T: Clone + Debug + Default>() {}
    fn state<T: StateCrdt + Debug + Default>() {}
    fn cloned<T: Clone + Debug>() {}
    fn compared<T: PartialEq>() {}

    /// An element or key with only the required traits and `Debug`.
    #[derive(Debug, Clone, PartialEq, Eq, Hash)]
    struct Key;
    /// A value with only the required traits and `Debug`.
    #[derive(Debug, Clone)]
    struct Content;

    plain::<VectorClock>();
    compared::<VectorClock>();
    state::<GCounter>();
    state::<PNCounter>();
    state::<GSet<u32>>();
    cloned::<GSet<Key>>();
    state::<Orswot<Key>>();
    state::<MVReg<Content>>();
    state::<CrdtMap<Key, GCounter>>();
    plain::<CrdtList<Content>>();
    plain::<AutoCommit>();
    plain::<Automerge>();
    cloned::<Value>();
}

/// R18: a clone is a message: it does not change with its original.
#[test]
fn test_clone_is_a_message() {
    let mut counter = GCounter::default();
    counter.inc(1);
    let message = counter.clone();
    counter.inc(1);
    assert_eq!((message.read(), counter.read()), (1, 2));
}
