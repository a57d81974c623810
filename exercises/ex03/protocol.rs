//! The protocol of EX03: replicas of the five types in numbered slots.
//!
//! Each type has its own slots: `g` and `p` for counters, `r` for registers, `s` for sets and `m`
//! for maps. An unused slot holds a new replica, named after the slot. A copy is a message: the
//! driver ignores writes to it, so two writers never share a replica ID.

use std::collections::BTreeSet;
use std::ops::Range;

use serde::{Deserialize, Serialize};

/// The number of a replica.
pub type Slot = u8;

/// Slots whose replica IDs are easily confused, in consecutive pairs.
pub const SIMILAR: Range<Slot> = 30..48;

/// The slot whose replica ID is empty. It starts the last pair of [`SIMILAR`].
pub const EMPTY_ID: Slot = SIMILAR.end - 2;

/// How two timestamps compare.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// The first is smaller.
    Less,
    /// They are equal.
    Equal,
    /// The first is larger.
    Greater,
}

/// Returns the replica ID of a slot. The first 26 are letters.
pub fn replica(c: Slot) -> String {
    let similar = [
        "db", "DB", "n1", "n10", "n2", "n02", "a", "a ", "é", "è", "host:1", "host:2", "Aa", "BB",
    ];
    match c {
        0..26 => char::from(b'A' + c).to_string(),
        EMPTY_ID => String::new(),
        _ if c == EMPTY_ID + 1 => "0".to_owned(),
        _ if SIMILAR.contains(&c) => similar
            .get(usize::from(c - SIMILAR.start))
            .map_or_else(|| format!("{c:x>70}"), |id| (*id).to_owned()),
        _ => format!("Z{c}"),
    }
}

/// Returns one of the replica IDs that only slot `c` uses for counting.
pub fn counting(c: Slot, name: u8) -> String {
    match name {
        0 => replica(c),
        _ => format!("{}{name}", replica(c)),
    }
}

/// Renders a merge as Rust code.
fn merging(letter: char, c: Slot, other: Slot) -> String {
    let clone = if c == other { ".clone()" } else { "" };
    format!("{letter}{c}.merge(&{letter}{other}{clone});")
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
        let id = format!("{:?}.into()", replica(c));
        let new = match letter {
            "g" => "GCounter::new()".to_owned(),
            "p" => "PNCounter::new()".to_owned(),
            "r" => format!("LWWRegister::new({id})"),
            "s" => format!("ORSet::new({id})"),
            "m" => format!("LWWMap::new({id})"),
            _ => return None,
        };
        Some(format!("let mut {word} = {new};"))
    };
    let lines: BTreeSet<String> = words.filter_map(declare).collect();
    runner::default_setup(&calls, &Vec::from_iter(lines.iter().map(String::as_str)))
}

runner::protocol! {
    /// Replicas by type and number.
    pub trait Registry {
        /// The replica of a new timestamp.
        fn stamp_replica(replica: String) -> String => "Timestamp::new({replica:?}.into()).replica";
        /// A timestamp after `increment`.
        fn stamp_increment(time: u64, replica: String) -> (u64, String) =>
            "let mut t = Timestamp {{ time: {time}, replica: {replica:?}.into() }}; t.increment(); (t.time, t.replica)";
        /// How two timestamps compare.
        fn stamp_compare(time: u64, replica: String, other_time: u64, other_replica: String) -> Order =>
            "Timestamp {{ time: {time}, replica: {replica:?}.into() }}.cmp(&Timestamp {{ time: {other_time}, replica: {other_replica:?}.into() }})";

        /// Adds 1 under one of the slot's IDs.
        fn gcounter_increment(c: Slot, name: u8) => { format!("g{c}.increment(&{:?}.into());", counting(*c, *name)) };
        /// Adds `n`.
        fn gcounter_increment_by(c: Slot, name: u8, n: u64) => {
            format!("g{c}.increment_by(&{:?}.into(), {n});", counting(*c, *name))
        };
        /// Merges another state.
        fn gcounter_merge(c: Slot, other: Slot) => { merging('g', *c, *other) };
        /// A copy of a state.
        fn gcounter_copy(c: Slot, copy: Slot) => "let mut g{copy} = g{c}.clone();";
        /// The total.
        fn gcounter_value(c: Slot) -> u64 => "g{c}.value()";
        /// The count of one of the IDs of slot `of`.
        fn gcounter_replica_value(c: Slot, of: Slot, name: u8) -> u64 => {
            format!("g{c}.replica_value(&{:?}.into())", counting(*of, *name))
        };

        /// Adds 1.
        fn pncounter_increment(c: Slot, name: u8) => { format!("p{c}.increment(&{:?}.into());", counting(*c, *name)) };
        /// Subtracts 1.
        fn pncounter_decrement(c: Slot, name: u8) => { format!("p{c}.decrement(&{:?}.into());", counting(*c, *name)) };
        /// Adds `n`.
        fn pncounter_increment_by(c: Slot, name: u8, n: u64) => {
            format!("p{c}.increment_by(&{:?}.into(), {n});", counting(*c, *name))
        };
        /// Subtracts `n`.
        fn pncounter_decrement_by(c: Slot, name: u8, n: u64) => {
            format!("p{c}.decrement_by(&{:?}.into(), {n});", counting(*c, *name))
        };
        /// Merges another state.
        fn pncounter_merge(c: Slot, other: Slot) => { merging('p', *c, *other) };
        /// A copy of a state.
        fn pncounter_copy(c: Slot, copy: Slot) => "let mut p{copy} = p{c}.clone();";
        /// The total.
        fn pncounter_value(c: Slot) -> i64 => "p{c}.value()";

        /// Sleeps for two milliseconds.
        fn pause() => "sleep(Duration::from_millis(2));";
        /// Writes.
        fn register_set(c: Slot, value: u32) => "r{c}.set({value});";
        /// Reads.
        fn register_get(c: Slot) -> Option<u32> => "r{c}.get()";
        /// The time and replica ID of the winning write.
        fn register_timestamp(c: Slot) -> (u64, String) => "r{c}.timestamp()";
        /// Merges another state.
        fn register_merge(c: Slot, other: Slot) => { merging('r', *c, *other) };
        /// A copy of a state.
        fn register_copy(c: Slot, copy: Slot) => "let mut r{copy} = r{c}.clone();";
        /// One register writes and another merges it, `rounds` times. Returns the number of rounds
        /// in which the write won.
        fn register_follow(rounds: u16) -> u16 =>
            "let mut r = [LWWRegister::new(\"B\".into()), LWWRegister::new(\"A\".into())]; (0..{rounds}).filter(|i| {{ let [a, b] = &mut r; a.set(*i); b.merge(a); b.get() == Some(i) }}).count()";
        /// Like `register_follow`, but the registers swap roles in each round.
        fn register_relay(rounds: u16) -> u16 =>
            "let mut r = [LWWRegister::new(\"B\".into()), LWWRegister::new(\"A\".into())]; (0..{rounds}).filter(|i| {{ r.swap(0, 1); let [a, b] = &mut r; a.set(*i); b.merge(a); b.get() == Some(i) }}).count()";

        /// Inserts.
        fn set_insert(c: Slot, value: String) => {
            format!("s{c}.insert({});", element(value))
        };
        /// Removes; whether there was something to remove.
        fn set_remove(c: Slot, value: String) -> bool => { format!("s{c}.remove(&{})", element(value)) };
        /// Removes a value if it is present.
        fn set_remove_present(c: Slot, value: String) => {
            format!("if s{c}.contains(&{0}) {{ s{c}.remove(&{0}); }}", element(value))
        };
        /// Whether a value is there.
        fn set_contains(c: Slot, value: String) -> bool => { format!("s{c}.contains(&{})", element(value)) };
        /// The values. Sorted: the contract fixes no order.
        fn set_values(c: Slot) -> Vec<String> => "s{c}.values()";
        /// How many values there are.
        fn set_len(c: Slot) -> u64 => "s{c}.len()";
        /// Whether there is no value.
        fn set_is_empty(c: Slot) -> bool => "s{c}.is_empty()";
        /// Merges another state.
        fn set_merge(c: Slot, other: Slot) => { merging('s', *c, *other) };
        /// A copy of a state.
        fn set_copy(c: Slot, copy: Slot) => "let mut s{copy} = s{c}.clone();";

        /// Writes under a key.
        fn map_insert(c: Slot, key: String, value: u32) => {
            format!("m{c}.insert({}, {value});", element(key))
        };
        /// Removes a key.
        fn map_remove(c: Slot, key: String) => { format!("m{c}.remove(&{});", element(key)) };
        /// Removes a key if it has a value.
        fn map_remove_present(c: Slot, key: String) => {
            format!("if m{c}.get(&{0}).is_some() {{ m{c}.remove(&{0}); }}", element(key))
        };
        /// Reads a key.
        fn map_get(c: Slot, key: String) -> Option<u32> => { format!("m{c}.get(&{})", element(key)) };
        /// Whether a key has a value.
        fn map_contains_key(c: Slot, key: String) -> bool => { format!("m{c}.contains_key(&{})", element(key)) };
        /// The keys that have a value. Sorted: the contract fixes no order.
        fn map_keys(c: Slot) -> Vec<String> => "m{c}.keys()";
        /// Merges another state.
        fn map_merge(c: Slot, other: Slot) => { merging('m', *c, *other) };
        /// A copy of a state.
        fn map_copy(c: Slot, copy: Slot) => "let mut m{copy} = m{c}.clone();";

        /// Compares two timestamps with `<` and `==`.
        fn stamp_operators(left: (u64, String), right: (u64, String)) -> (bool, bool) =>
            "(a < b, a == b) // for the timestamps a = {left:?} and b = {right:?}";
        /// Adds 1 under each of `count` replica IDs.
        fn gcounter_increment_many(c: Slot, count: u32) =>
            "for i in 0..{count} {{ g{c}.increment(&format!(\"{c}-{{i}}\")); }}";
        /// Subtracts 1 under each of `count` replica IDs.
        fn pncounter_decrement_many(c: Slot, count: u32) =>
            "for i in 0..{count} {{ p{c}.decrement(&format!(\"{c}-{{i}}\")); }}";
        /// Adds 1, `count` times.
        fn pncounter_repeat(c: Slot, count: u32) => {
            format!("for _ in 0..{count} {{ p{c}.increment(&{:?}.into()); }}", replica(*c))
        };
        /// Writes `count` times.
        fn register_set_many(c: Slot, count: u32) => "for i in 0..{count} {{ r{c}.set(i); }}";
        /// Inserts `count` numbered values.
        fn set_insert_many(c: Slot, count: u32) => "for i in 0..{count} {{ s{c}.insert(i.to_string()); }}";
        /// Removes `count` numbered values.
        fn set_remove_many(c: Slot, count: u32) => "for i in 0..{count} {{ s{c}.remove(&i.to_string()); }}";
        /// Counts the numbered values that are present.
        fn set_count(c: Slot, count: u32) -> usize => "(0..{count}).filter(|i| s{c}.contains(&i.to_string())).count()";
        /// Whether the numbered values below `count` that are multiples of `stride` are present.
        fn set_contains_many(c: Slot, count: u32, stride: usize) -> bool =>
            "(0..{count}).step_by({stride}).all(|i| s{c}.contains(&i.to_string()))";
        /// Inserts the first numbered value `count` times.
        fn set_repeat(c: Slot, count: u32) => "for _ in 0..{count} {{ s{c}.insert(0.to_string()); }}";
        /// Merges `count` new replicas, each of which has inserted the first numbered value.
        fn set_merge_writers(c: Slot, count: u32) =>
            "s{c}.merge(&writers); // the merge of {count} new replicas, each of which has inserted \"0\"";
        /// Merges another state `count` times.
        fn set_merge_many(c: Slot, other: Slot, count: u32) => "for _ in 0..{count} {{ s{c}.merge(&s{other}); }}";
        /// Merges another state `count` times.
        fn map_merge_many(c: Slot, other: Slot, count: u32) => "for _ in 0..{count} {{ m{c}.merge(&m{other}); }}";
        /// Writes `count` times, cycling through `keys` numbered keys.
        fn map_insert_many(c: Slot, count: u32, keys: u32) =>
            "for i in 0..{count} {{ m{c}.insert((i % {keys}).to_string(), i); }}";
        /// Removes `count` numbered keys.
        fn map_remove_many(c: Slot, count: u32) => "for i in 0..{count} {{ m{c}.remove(&i.to_string()); }}";
        /// Counts the numbered keys that have a value.
        fn map_count(c: Slot, count: u32) -> usize => "(0..{count}).filter_map(|i| m{c}.get(&i.to_string())).count()";
        /// Inserts and removes `count` other values, one at a time.
        fn set_churn(c: Slot, count: u32) =>
            "for i in 0..{count} {{ let value = format!(\"t{{i}}\"); s{c}.insert(value.clone()); s{c}.remove(&value); }}";
        /// Inserts and removes `count` other keys, one at a time.
        fn map_churn(c: Slot, count: u32) =>
            "for i in 0..{count} {{ let key = format!(\"t{{i}}\"); m{c}.insert(key.clone(), i); m{c}.remove(&key); }}";
    }
    setup = declare_variables;
}
