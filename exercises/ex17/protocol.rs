//! The protocol of EX17: clocks and replicas in numbered slots.
//!
//! Each type has its own slots: `k` for clocks, `g` and `p` for counters, `s` for `GSet`, `o` for
//! `Orswot`, `v` for registers, `m` for maps, `l` for lists, and `a` and `d` for documents. An
//! unused slot holds a new value. Each slot has its own actors and the driver ignores writes to a
//! copy, so two writers never share an actor.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use serde::{Deserialize, Serialize};

/// The number of a replica, or of a clock.
pub type Slot = u8;

/// Slots whose actors are easily confused, in consecutive pairs.
pub const SIMILAR: Range<Slot> = 30..44;

/// The first of the actors of a large counter. No slot uses them.
pub const FIRST_EXTRA_ACTOR: u64 = 100_000;

/// Returns one of the actors that only slot `c` uses.
pub fn actor(c: Slot, name: u8) -> u64 {
    let pairs = [
        [0, 1 << 32],
        [301, 301 + (1 << 32)],
        [302, 302 + (1 << 16)],
        [303, 303 + (1 << 63)],
        [1 << 53, 1 + (1 << 53)],
        [u64::MAX - 1, u64::MAX],
        [400, 4000],
    ];
    match name {
        0 if SIMILAR.contains(&c) => pairs.as_flattened()[usize::from(c - SIMILAR.start)],
        0 => u64::from(c) + 1,
        _ => u64::MAX - 256 * u64::from(name) - u64::from(c),
    }
}

/// A value of a document, as plain data.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Datum {
    /// `Value::Null`.
    Null,
    /// `Value::Bool`.
    Bool(bool),
    /// `Value::Int`.
    Int(i64),
    /// `Value::Float`.
    Float(f64),
    /// `Value::String`.
    String(String),
    /// `Value::List`.
    List(Vec<Datum>),
    /// `Value::Map`.
    Map(BTreeMap<String, Datum>),
}

impl Datum {
    /// Renders the value as Rust code.
    fn rust(&self) -> String {
        match self {
            Self::Null => "Value::Null".to_owned(),
            Self::Bool(value) => format!("Value::Bool({value})"),
            Self::Int(value) => format!("Value::Int({value})"),
            Self::Float(value) => format!("Value::Float({value:?})"),
            Self::String(value) => format!("Value::String({value:?}.into())"),
            Self::List(values) => {
                let values: Vec<String> = values.iter().map(Self::rust).collect();
                format!("Value::List(vec![{}])", values.join(", "))
            }
            Self::Map(entries) => {
                let entry = |(key, value): (&String, &Self)| format!("({key:?}.into(), {})", value.rust());
                let entries: Vec<String> = entries.iter().map(entry).collect();
                format!("Value::Map([{}].into())", entries.join(", "))
            }
        }
    }
}

/// Renders a merge as Rust code.
fn merging(letter: char, c: Slot, other: Slot) -> String {
    let clone = if c == other { ".clone()" } else { "" };
    format!("{letter}{c}.merge(&{letter}{other}{clone});")
}

/// Sums the counts per actor and drops zeros. Counts are capped, because clocks are built by `inc`.
pub fn counts_of(counts: &[(u64, u64)]) -> BTreeMap<u64, u64> {
    let mut sums = BTreeMap::new();
    for (actor, count) in counts.iter().filter(|(_, count)| *count > 0) {
        let sum: &mut u64 = sums.entry(*actor).or_default();
        *sum = sum.saturating_add(*count).min(2000);
    }
    sums
}

/// Returns the value written with a clock. Deriving it ensures that a clock has only one value.
pub fn written(counts: &[(u64, u64)]) -> String {
    let counts = counts_of(counts);
    let counts: Vec<String> = counts
        .iter()
        .map(|(actor, count)| format!("{actor}: {count}"))
        .collect();
    counts.join(", ")
}

/// Declares the function that [`clock`] calls.
const CLOCK_FUNCTION: &str = "let clock = |counts: &[(ActorId, u64)]| { let mut clock = VectorClock::new(); \
    for &(actor, count) in counts { for _ in 0..count { clock.inc(actor); } } clock };";

/// Renders a clock as Rust code.
fn clock(counts: &[(u64, u64)]) -> String {
    format!("clock(&{:?})", Vec::from_iter(counts_of(counts)))
}

/// Renders an element or key. The driver's key type gives two of them the same hash.
fn element(text: &str) -> String {
    let note = if text == "X" { " /* same hash as \"x\" */" } else { "" };
    format!("{text:?}{note}")
}

/// Declares the variables that a script uses without creating them.
fn declare_variables(script: &[Step]) -> Vec<String> {
    let calls: Vec<String> = script.iter().map(Step::to_string).collect();
    let words = calls.iter().flat_map(|call| call.split(|c: char| !c.is_alphanumeric()));
    let declare = |word: &str| {
        let (letter, number) = word.split_at_checked(1)?;
        let c: Slot = number.parse().ok()?;
        let new = match letter {
            "k" => "VectorClock::new()",
            "g" => "GCounter::new()",
            "p" => "PNCounter::new()",
            "s" => "GSet::new()",
            "o" => "Orswot::new()",
            "v" => "MVReg::new()",
            "m" => "CrdtMap::new()",
            "l" => "CrdtList::new()",
            "a" if c.is_multiple_of(2) => "AutoCommit::new()",
            "a" => "AutoCommit::with_actor(\"somebody\")",
            "d" => "Automerge::new()",
            _ => return None,
        };
        Some(format!("let mut {word} = {new};"))
    };
    let mut lines: BTreeSet<String> = words.filter_map(declare).collect();
    lines.insert(CLOCK_FUNCTION.to_owned());
    runner::default_setup(&calls, &Vec::from_iter(lines.iter().map(String::as_str)))
}

runner::protocol! {
    /// Clocks and replicas by type and number.
    pub trait Library {
        /// Counts an event.
        fn clock_inc(k: Slot, actor: u64) => "k{k}.inc({actor});";
        /// Merges another clock.
        fn clock_merge(k: Slot, other: Slot) => { merging('k', *k, *other) };
        /// A copy of a clock.
        fn clock_copy(k: Slot, copy: Slot) => "let mut k{copy} = k{k}.clone();";
        /// The count of an actor.
        fn clock_get(k: Slot, actor: u64) -> u64 => "k{k}.get(&{actor})";
        /// Whether a clock is before another.
        fn clock_happens_before(k: Slot, other: Slot) -> bool => "k{k}.happens_before(&k{other})";
        /// Whether two clocks are equal.
        fn clock_equals(k: Slot, other: Slot) -> bool => "k{k} == k{other}";

        /// Counts one, as an actor of the slot.
        fn gcounter_inc(c: Slot, name: u8) => { format!("g{c}.inc({});", actor(*c, *name)) };
        /// Applies the operation `(actor, count)`.
        fn gcounter_apply(c: Slot, actor: u64, count: u64) => "g{c}.apply(({actor}, {count}));";
        /// Merges another state.
        fn gcounter_merge(c: Slot, other: Slot) => { merging('g', *c, *other) };
        /// A copy of a state.
        fn gcounter_copy(c: Slot, copy: Slot) => "let mut g{copy} = g{c}.clone();";
        /// The total.
        fn gcounter_read(c: Slot) -> u64 => "g{c}.read()";

        /// Counts one up, as an actor of the slot.
        fn pncounter_inc(c: Slot, name: u8) => { format!("p{c}.inc({});", actor(*c, *name)) };
        /// Counts one down.
        fn pncounter_dec(c: Slot, name: u8) => { format!("p{c}.dec({});", actor(*c, *name)) };
        /// Merges another state.
        fn pncounter_merge(c: Slot, other: Slot) => { merging('p', *c, *other) };
        /// A copy of a state.
        fn pncounter_copy(c: Slot, copy: Slot) => "let mut p{copy} = p{c}.clone();";
        /// The total.
        fn pncounter_read(c: Slot) -> i64 => "p{c}.read()";

        /// Adds.
        fn gset_add(c: Slot, value: String) => { format!("s{c}.add({});", element(value)) };
        /// Applies an addition as an operation.
        fn gset_apply(c: Slot, value: String) => { format!("s{c}.apply({});", element(value)) };
        /// Whether a value is there.
        fn gset_contains(c: Slot, value: String) -> bool => { format!("s{c}.contains(&{})", element(value)) };
        /// The values. Sorted: the contract fixes no order.
        fn gset_values(c: Slot) -> Vec<String> => "s{c}.iter()";
        /// How many values there are.
        fn gset_len(c: Slot) -> u64 => "s{c}.len()";
        /// Merges another state.
        fn gset_merge(c: Slot, other: Slot) => { merging('s', *c, *other) };
        /// A copy of a state.
        fn gset_copy(c: Slot, copy: Slot) => "let mut s{copy} = s{c}.clone();";

        /// Adds, as an actor of the slot.
        fn orswot_add(c: Slot, value: String, name: u8) => {
            format!("o{c}.add({}, {});", element(value), actor(*c, *name))
        };
        /// Removes.
        fn orswot_remove(c: Slot, value: String) => { format!("o{c}.remove(&{});", element(value)) };
        /// Removes, and ignores a panic if the value is absent.
        fn orswot_try_remove(c: Slot, value: String) => {
            format!("o{c}.remove(&{}); // may panic if absent", element(value))
        };
        /// Whether a value is there.
        fn orswot_contains(c: Slot, value: String) -> bool => { format!("o{c}.contains(&{})", element(value)) };
        /// The values. Sorted: the contract fixes no order.
        fn orswot_values(c: Slot) -> Vec<String> => "o{c}.iter()";
        /// Merges another state.
        fn orswot_merge(c: Slot, other: Slot) => { merging('o', *c, *other) };
        /// A copy of a state.
        fn orswot_copy(c: Slot, copy: Slot) => "let mut o{copy} = o{c}.clone();";

        /// Records the write with this clock.
        fn mvreg_set(c: Slot, counts: Vec<(u64, u64)>) => {
            format!("v{c}.set({:?}.to_string(), {});", written(counts), clock(counts))
        };
        /// The values. Sorted: the contract fixes no order.
        fn mvreg_read(c: Slot) -> Vec<String> => "v{c}.read()";
        /// Merges another state.
        fn mvreg_merge(c: Slot, other: Slot) => { merging('v', *c, *other) };
        /// A copy of a state.
        fn mvreg_copy(c: Slot, copy: Slot) => "let mut v{copy} = v{c}.clone();";

        /// Inserts a value of the driver's own type, a set of numbers that merges by union.
        fn map_insert(c: Slot, key: String, note: u32) => {
            format!("m{c}.insert({}, Notes::from([{note}]));", element(key))
        };
        /// Adds a number to a key's value through `get_mut`. Returns whether the key exists.
        fn map_note(c: Slot, key: String, note: u32) -> bool =>
            { format!("m{c}.get_mut(&{}).map(|notes| notes.insert({note})).is_some()", element(key)) };
        /// The numbers under a key.
        fn map_get(c: Slot, key: String) -> Option<Vec<u32>> => { format!("m{c}.get(&{})", element(key)) };
        /// The keys. Sorted: the contract fixes no order.
        fn map_keys(c: Slot) -> Vec<String> => "m{c}.keys()";
        /// Merges another state.
        fn map_merge(c: Slot, other: Slot) => { merging('m', *c, *other) };
        /// A copy of a state.
        fn map_copy(c: Slot, copy: Slot) => "let mut m{copy} = m{c}.clone();";

        /// Inserts, as an actor of the slot.
        fn list_insert(c: Slot, index: usize, value: u32, name: u8) => {
            format!("l{c}.insert({index}, {value}, {});", actor(*c, *name))
        };
        /// Deletes.
        fn list_delete(c: Slot, index: usize) => "l{c}.delete({index});";
        /// Inserts at the index, or at the length of the list if that is smaller.
        fn list_insert_within(c: Slot, index: usize, value: u32, name: u8) => {
            format!("l{c}.insert(l{c}.iter().count().min({index}), {value}, {});", actor(*c, *name))
        };
        /// Deletes, and ignores a panic if the index is beyond the end.
        fn list_try_delete(c: Slot, index: usize) => "l{c}.delete({index}); // may panic beyond the end";
        /// The values, in order.
        fn list_values(c: Slot) -> Vec<u32> => "l{c}.iter()";
        /// How many values there are.
        fn list_len(c: Slot) -> u64 => "l{c}.len()";
        /// Merges another state.
        fn list_merge(c: Slot, other: Slot) => { merging('l', *c, *other) };
        /// A copy of a state.
        fn list_copy(c: Slot, copy: Slot) => "let mut l{copy} = l{c}.clone();";

        /// The largest of some numbers, by operations on one state.
        fn max_apply(numbers: Vec<i64>) -> i64 =>
            "{numbers:?}.into_iter().fold(MaxRegister::initial(), |mut state, n| {{ MaxRegister::apply_op(&mut state, n); state }})";
        /// Applies one operation to a given state.
        fn max_apply_to(state: i64, op: i64) -> i64 => "{{ let mut state = {state}; MaxRegister::apply_op(&mut state, {op}); state }}";
        /// The largest of some numbers, by a merge of two states.
        fn max_merge(one: i64, other: i64) -> i64 => "MaxRegister::merge_states(&{one}, &{other})";

        /// Writes to an `AutoCommit`. Returns whether that succeeded.
        fn commit_put(c: Slot, key: String, value: i64) -> bool => "a{c}.put({key:?}, Value::Int({value})).is_ok()";
        /// Reads.
        fn commit_get(c: Slot, key: String) -> Option<i64> => "a{c}.get({key:?})";
        /// The keys. Sorted: the contract fixes no order.
        fn commit_keys(c: Slot) -> Vec<String> => "a{c}.keys()";
        /// Writes any value to an `AutoCommit`, and reads it.
        fn commit_hold(c: Slot, key: String, value: Datum) -> Option<Datum> => {
            format!("a{c}.put({key:?}, {}).ok().and_then(|()| a{c}.get({key:?}))", value.rust())
        };

        /// Writes.
        fn document_put(c: Slot, key: String, value: u32) => "d{c}.put({key:?}, Value::Int({value}));";
        /// Reads.
        fn document_get(c: Slot, key: String) -> Option<u32> => "d{c}.get({key:?})";
        /// Writes any value.
        fn document_hold(c: Slot, key: String, value: Datum) => { format!("d{c}.put({key:?}, {});", value.rust()) };
        /// Reads any value.
        fn document_held(c: Slot, key: String) -> Option<Datum> => "d{c}.get({key:?})";
        /// Two documents take turns to write, and the other one merges. Returns the number of
        /// rounds in which the write won.
        fn document_relay(rounds: u16) -> u16 =>
            "let mut d = [Automerge::new(), Automerge::new()]; (0..{rounds}).filter(|i| {{ d.swap(0, 1); let [a, b] = &mut d; a.put(\"x\", Value::Int(*i)); b.merge(a); matches!(b.get(\"x\"), Some(Value::Int(n)) if n == i) }}).count()";
        /// Merges another state.
        fn document_merge(c: Slot, other: Slot) => { merging('d', *c, *other) };
        /// A copy of a state.
        fn document_copy(c: Slot, copy: Slot) => "let mut d{copy} = d{c}.clone();";

        /// Increments each of the first `actors` actors `rounds` times.
        fn clock_inc_many(k: Slot, actors: u64, rounds: u32) => "for a in 0..{actors} {{ for _ in 0..{rounds} {{ k{k}.inc(a); }} }}";
        /// Adds 1, `count` times.
        fn gcounter_inc_many(c: Slot, count: u32) => { format!("for _ in 0..{count} {{ g{c}.inc({}); }}", actor(*c, 0)) };
        /// Subtracts 1, `count` times.
        fn pncounter_dec_many(c: Slot, count: u32) => { format!("for _ in 0..{count} {{ p{c}.dec({}); }}", actor(*c, 0)) };
        /// Adds 1 for each of `count` actors. Only one slot of a script may do this.
        fn gcounter_inc_actors(c: Slot, count: u32) => "for i in 0..{count} {{ g{c}.inc({FIRST_EXTRA_ACTOR} + i); }}";
        /// Subtracts 1 for each of `count` actors. Only one slot of a script may do this.
        fn pncounter_dec_actors(c: Slot, count: u32) => "for i in 0..{count} {{ p{c}.dec({FIRST_EXTRA_ACTOR} + i); }}";
        /// Adds `count` numbered elements.
        fn gset_add_many(c: Slot, count: u32) => "for i in 0..{count} {{ s{c}.add(i.to_string()); }}";
        /// Adds `count` numbered elements.
        fn orswot_add_many(c: Slot, count: u32) => {
            format!("for i in 0..{count} {{ o{c}.add(i.to_string(), {}); }}", actor(*c, 0))
        };
        /// Removes `count` numbered elements.
        fn orswot_remove_many(c: Slot, count: u32) => "for i in 0..{count} {{ o{c}.remove(&i.to_string()); }}";
        /// Adds `count` other elements, and removes each at once.
        fn orswot_add_and_remove_many(c: Slot, count: u32) => {
            let add = format!("o{c}.add(element.clone(), {});", actor(*c, 0));
            format!("for i in 0..{count} {{ let element = format!(\"x{{i}}\"); {add} o{c}.remove(&element); }}")
        };
        /// Counts the numbered elements of a `GSet`.
        fn gset_count(c: Slot, count: u32) -> usize => "(0..{count}).filter(|i| s{c}.contains(&i.to_string())).count()";
        /// Counts the numbered elements of an `Orswot`.
        fn orswot_count(c: Slot, count: u32) -> usize => "(0..{count}).filter(|i| o{c}.contains(&i.to_string())).count()";
        /// Counts the numbered keys that have a value.
        fn map_count(c: Slot, count: u32) -> usize => "(0..{count}).filter_map(|i| m{c}.get(&i.to_string())).count()";
        /// Inserts `count` numbered keys.
        fn map_insert_many(c: Slot, count: u32) =>
            "for i in 0..{count} {{ m{c}.insert(i.to_string(), Notes::from([{c}])); }}";
        /// Inserts `count` values at the same index.
        fn list_insert_many(c: Slot, index: usize, count: u32) => {
            format!("for i in 0..{count} {{ l{c}.insert({index}, i, {}); }}", actor(*c, 0))
        };
        /// Deletes the first `count` elements.
        fn list_delete_many(c: Slot, count: u32) => "for _ in 0..{count} {{ l{c}.delete(0); }}";
        /// Writes `count` times, cycling through `keys` numbered keys.
        fn commit_put_many(c: Slot, count: u32, keys: u32) -> bool =>
            "(0..{count}).all(|i| a{c}.put(&(i % {keys}).to_string(), Value::Int(i)).is_ok())";
        /// Writes `count` times, cycling through `keys` numbered keys.
        fn document_put_many(c: Slot, count: u32, keys: u32) =>
            "for i in 0..{count} {{ d{c}.put(&(i % {keys}).to_string(), Value::Int(i)); }}";
        /// Counts the numbered keys that have a value.
        fn document_count(c: Slot, count: u32) -> usize =>
            "(0..{count}).filter_map(|i| d{c}.get(&i.to_string())).count()";
        /// Creates the document of an unused slot through `Default`.
        fn document_default(c: Slot) => "let mut d{c} = Automerge::default();";
    }
    setup = declare_variables;
}
