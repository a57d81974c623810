//! The protocol of EX03: replicas of the five types in numbered slots.
//!
//! Each type has its own slots. An unused slot holds a new replica, named after the slot. A copy is
//! a message: the driver ignores writes to a copy, so two writers never share a replica ID.
//!
//! *Numbered* values are the strings `"0"`, `"1"` and so on.

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    pub mod ids;
    pub mod lines;
}

use std::fmt;

pub use protocol::ids::{SIMILAR, Slot, counter_id, replica_id};
use protocol::lines::{self, element};
use serde::{Deserialize, Serialize};

/// A `Timestamp`, in the order of R1.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Stamp {
    /// The time.
    pub time: u64,
    /// The replica ID.
    pub replica: String,
}

impl fmt::Debug for Stamp {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { time, replica } = self;
        write!(formatter, "Timestamp {{ time: {time}, replica: {replica:?} }}")
    }
}

/// The way in which two registers share the writes of the step `register_rounds`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Turns {
    /// One register makes all writes.
    SameWriter,
    /// The registers swap roles before each write.
    Alternating,
}

runner::protocol! {
    /// Replicas by type and number.
    pub trait Registry {
        /// Adds 1 under the slot's ID with the number `id`. See [`counter_id`].
        fn gcounter_increment(slot: Slot, id: u8) =>
            { format!("gcounter{slot}.increment({});", lines::id(*slot, *id)) };
        /// Adds `amount`.
        fn gcounter_increment_by(slot: Slot, id: u8, amount: u64) => {
            format!("gcounter{slot}.increment_by({}, {amount});", lines::id(*slot, *id))
        };
        /// Adds 1 under `id`, which no other slot may use.
        fn gcounter_increment_as(slot: Slot, id: String) => "gcounter{slot}.increment(&{id:?}.into());";
        /// Adds 1 under each of `count` replica IDs.
        fn gcounter_increment_many(slot: Slot, count: u32) =>
            "for i in 0..{count} {{ gcounter{slot}.increment(&format!(\"{slot}-{{i}}\")); }}";
        /// Merges another state.
        fn gcounter_merge(slot: Slot, other: Slot) => { lines::merge("gcounter", *slot, *other) };
        /// Copies a state.
        fn gcounter_copy(slot: Slot, copy: Slot) => "let mut gcounter{copy} = gcounter{slot}.clone();";
        /// Returns the total.
        fn gcounter_value(slot: Slot) -> u64 => "gcounter{slot}.value()";
        /// Returns the count of one of the IDs of the slot `owner`.
        fn gcounter_replica_value(slot: Slot, owner: Slot, id: u8) -> u64 => {
            format!("gcounter{slot}.replica_value({})", lines::id(*owner, *id))
        };

        /// Adds 1.
        fn pncounter_increment(slot: Slot, id: u8) =>
            { format!("pncounter{slot}.increment({});", lines::id(*slot, *id)) };
        /// Subtracts 1.
        fn pncounter_decrement(slot: Slot, id: u8) =>
            { format!("pncounter{slot}.decrement({});", lines::id(*slot, *id)) };
        /// Adds `amount`.
        fn pncounter_increment_by(slot: Slot, id: u8, amount: u64) => {
            format!("pncounter{slot}.increment_by({}, {amount});", lines::id(*slot, *id))
        };
        /// Subtracts `amount`.
        fn pncounter_decrement_by(slot: Slot, id: u8, amount: u64) => {
            format!("pncounter{slot}.decrement_by({}, {amount});", lines::id(*slot, *id))
        };
        /// Merges another state.
        fn pncounter_merge(slot: Slot, other: Slot) => { lines::merge("pncounter", *slot, *other) };
        /// Copies a state.
        fn pncounter_copy(slot: Slot, copy: Slot) => "let mut pncounter{copy} = pncounter{slot}.clone();";
        /// Returns the total.
        fn pncounter_value(slot: Slot) -> i64 => "pncounter{slot}.value()";

        /// Sleeps for `ms` milliseconds.
        fn pause(ms: u8) => "sleep(Duration::from_millis({ms})); // each replica is created at its first use";

        /// Writes a value.
        fn register_set(slot: Slot, value: u32) => "register{slot}.set({value});";
        /// Returns the value.
        fn register_get(slot: Slot) -> Option<u32> => "register{slot}.get()";
        /// Returns the timestamp of the winning write.
        fn register_timestamp(slot: Slot) -> Stamp => "register{slot}.timestamp()";
        /// Merges another state.
        fn register_merge(slot: Slot, other: Slot) => { lines::merge("register", *slot, *other) };
        /// Copies a state.
        fn register_copy(slot: Slot, copy: Slot) => "let mut register{copy} = register{slot}.clone();";
        /// In each round, one of two new registers writes, and the other merges that write. Returns
        /// whether every write has won. Separate steps would be too slow to share one microsecond.
        fn register_rounds(rounds: u16, turns: Turns) -> bool => { lines::register_rounds(*rounds, *turns) };

        /// Inserts a value.
        fn set_insert(slot: Slot, value: String) => { format!("set{slot}.insert({});", element(value)) };
        /// Removes a value. Returns whether the value was present.
        fn set_remove(slot: Slot, value: String) -> bool => { format!("set{slot}.remove(&{})", element(value)) };
        /// Returns whether a value is present.
        fn set_contains(slot: Slot, value: String) -> bool => { format!("set{slot}.contains(&{})", element(value)) };
        /// Returns the values, sorted.
        fn set_values(slot: Slot) -> Vec<String> => "set{slot}.values() /* sorted */";
        /// Returns the number of values.
        fn set_len(slot: Slot) -> u64 => "set{slot}.len()";
        /// Returns whether there is no value.
        fn set_is_empty(slot: Slot) -> bool => "set{slot}.is_empty()";
        /// Merges another state.
        fn set_merge(slot: Slot, other: Slot) => { lines::merge("set", *slot, *other) };
        /// Copies a state.
        fn set_copy(slot: Slot, copy: Slot) => "let mut set{copy} = set{slot}.clone();";

        /// Merges `count` new replicas, each of which has inserted and removed a value.
        fn set_merge_many(slot: Slot, count: u32) => {
            let peer = "let mut peer = ORSet::new(format!(\"peer{i}\")); peer.insert(\"t\"); peer.remove(&\"t\");";
            format!("for i in 0..{count} {{ {peer} set{slot}.merge(&peer); }}")
        };
        /// Inserts `count` numbered values.
        fn set_insert_many(slot: Slot, count: u32) => "for i in 0..{count} {{ set{slot}.insert(i.to_string()); }}";
        /// Removes `count` numbered values.
        fn set_remove_many(slot: Slot, count: u32) => "for i in 0..{count} {{ set{slot}.remove(&i.to_string()); }}";
        /// Counts how many of `count` numbered values are present.
        fn set_count(slot: Slot, count: u32) -> usize =>
            "(0..{count}).filter(|i| set{slot}.contains(&i.to_string())).count()";
        /// Returns whether all numbered values below `count` that are multiples of `stride` are
        /// present.
        fn set_contains_many(slot: Slot, count: u32, stride: usize) -> bool =>
            "(0..{count}).step_by({stride}).all(|i| set{slot}.contains(&i.to_string()))";
        /// Inserts and removes `count` values that are not numbered values, one at a time.
        fn set_churn(slot: Slot, count: u32) => {
            let calls = format!("set{slot}.insert(value.clone()); set{slot}.remove(&value);");
            format!("for i in 0..{count} {{ let value = format!(\"t{{i}}\"); {calls} }}")
        };

        /// Writes under a key.
        fn map_insert(slot: Slot, key: String, value: u32) =>
            { format!("map{slot}.insert({}, {value});", element(key)) };
        /// Removes a key.
        fn map_remove(slot: Slot, key: String) => { format!("map{slot}.remove(&{});", element(key)) };
        /// Returns the value of a key.
        fn map_get(slot: Slot, key: String) -> Option<u32> => { format!("map{slot}.get(&{})", element(key)) };
        /// Returns whether a key has a value.
        fn map_contains_key(slot: Slot, key: String) -> bool =>
            { format!("map{slot}.contains_key(&{})", element(key)) };
        /// Returns the keys that have a value, sorted.
        fn map_keys(slot: Slot) -> Vec<String> => "map{slot}.keys() /* sorted */";
        /// Merges another state.
        fn map_merge(slot: Slot, other: Slot) => { lines::merge("map", *slot, *other) };
        /// Copies a state.
        fn map_copy(slot: Slot, copy: Slot) => "let mut map{copy} = map{slot}.clone();";
        /// Writes under `count` numbered keys.
        fn map_insert_many(slot: Slot, count: u32) => "for i in 0..{count} {{ map{slot}.insert(i.to_string(), i); }}";
        /// Removes `count` numbered keys.
        fn map_remove_many(slot: Slot, count: u32) => "for i in 0..{count} {{ map{slot}.remove(&i.to_string()); }}";
        /// Counts how many of `count` numbered keys have a value.
        fn map_count(slot: Slot, count: u32) -> usize =>
            "(0..{count}).filter_map(|i| map{slot}.get(&i.to_string())).count()";
    }
    setup = declare_variables;
}

/// Declares the variables that a script uses without creating them.
fn declare_variables(script: &[Step]) -> Vec<String> {
    let calls: Vec<String> = script.iter().map(Step::to_string).collect();
    let declarations = lines::declarations(&calls);

    let declarations: Vec<&str> = declarations.iter().map(String::as_str).collect();
    runner::default_setup(&calls, &declarations)
}
