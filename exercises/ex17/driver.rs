//! Executes protocol steps on the submission.

mod slots;

use ex17::automerge::{AutoCommit, Automerge, Value};
use ex17::{
    CrdtList, CrdtMap, CustomCrdt, GCounter, GSet, MVReg, MaxRegister, OpCrdt, Orswot, PNCounter, StateCrdt,
    VectorClock,
};
use ex17_protocol::{Library, Literal, MAIN_ACTOR, Slot, WasPresent, actor, counts_of, written_value};
use runner::collections::VecSet;
use runner::sorting::sort;
use slots::Slots;
use std::hash::{Hash, Hasher};

/// The clocks and replicas of one script.
#[derive(Default)]
pub struct Driver {
    clocks: Slots<VectorClock>,
    gcounters: Slots<GCounter>,
    pncounters: Slots<PNCounter>,
    gsets: Slots<GSet<Key>>,
    orswots: Slots<Orswot<Key>>,
    registers: Slots<MVReg<String>>,
    maps: Slots<CrdtMap<Key, Notes>>,
    lists: Slots<CrdtList<u32>>,
    auto_commits: Slots<AutoCommit>,
    documents: Slots<Automerge>,
}

/// An element or key. `"x"` and `"X"` differ but have the same hash, as `Hash` allows.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Key(String);

impl Hash for Key {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let text = if self.0 == "X" { "x" } else { &self.0 };
        text.hash(state);
    }
}

/// The value type of maps: a grow-only set that depends on no other type of the submission.
#[derive(Clone)]
struct Notes(VecSet<u32>);

impl StateCrdt for Notes {
    fn merge(&mut self, other: &Self) {
        self.0.extend(other.0.iter().copied());
    }
}

/// Returns the function that creates the `AutoCommit` of `slot`. Odd slots have a named actor.
fn auto_commit_constructor(slot: Slot) -> fn() -> AutoCommit {
    if slot.is_multiple_of(2) {
        AutoCommit::new
    } else {
        || AutoCommit::with_actor("somebody")
    }
}

fn sorted<T: Ord>(values: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut values: Vec<T> = values.into_iter().collect();
    sort(&mut values);
    values
}

impl Library for Driver {
    fn clock_inc(&mut self, slot: Slot, actor: u64) {
        self.clocks.get_or_create(slot, VectorClock::new).inc(actor);
    }

    fn clock_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.clocks.get_or_create(other, VectorClock::new).clone();
        self.clocks.get_or_create(slot, VectorClock::new).merge(&other);
    }

    fn clock_copy(&mut self, slot: Slot, copy: Slot) {
        let clock = self.clocks.get_or_create(slot, VectorClock::new).clone();
        self.clocks.store_copy(copy, slot, clock);
    }

    fn clock_get(&mut self, slot: Slot, actor: u64) -> u64 {
        self.clocks.get_or_create(slot, VectorClock::new).get(&actor)
    }

    fn clock_happens_before(&mut self, slot: Slot, other: Slot) -> bool {
        let other = self.clocks.get_or_create(other, VectorClock::new).clone();
        self.clocks.get_or_create(slot, VectorClock::new).happens_before(&other)
    }

    fn gcounter_inc(&mut self, slot: Slot, actor_index: u8) {
        if let Some(counter) = self.gcounters.writable(slot, GCounter::new) {
            counter.inc(actor(slot, actor_index));
        }
    }

    fn gcounter_apply(&mut self, slot: Slot, actor: u64, count: u64) {
        self.gcounters.get_or_create(slot, GCounter::new).apply((actor, count));
    }

    fn gcounter_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.gcounters.get_or_create(other, GCounter::new).clone();
        self.gcounters.get_or_create(slot, GCounter::new).merge(&other);
    }

    fn gcounter_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.gcounters.get_or_create(slot, GCounter::new).clone();
        self.gcounters.store_copy(copy, slot, state);
    }

    fn gcounter_read(&mut self, slot: Slot) -> u64 {
        self.gcounters.get_or_create(slot, GCounter::new).read()
    }

    fn pncounter_inc(&mut self, slot: Slot, actor_index: u8) {
        if let Some(counter) = self.pncounters.writable(slot, PNCounter::new) {
            counter.inc(actor(slot, actor_index));
        }
    }

    fn pncounter_dec(&mut self, slot: Slot, actor_index: u8) {
        if let Some(counter) = self.pncounters.writable(slot, PNCounter::new) {
            counter.dec(actor(slot, actor_index));
        }
    }

    fn pncounter_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.pncounters.get_or_create(other, PNCounter::new).clone();
        self.pncounters.get_or_create(slot, PNCounter::new).merge(&other);
    }

    fn pncounter_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.pncounters.get_or_create(slot, PNCounter::new).clone();
        self.pncounters.store_copy(copy, slot, state);
    }

    fn pncounter_read(&mut self, slot: Slot) -> i64 {
        self.pncounters.get_or_create(slot, PNCounter::new).read()
    }

    fn gset_add(&mut self, slot: Slot, value: String) {
        if let Some(set) = self.gsets.writable(slot, GSet::new) {
            set.add(Key(value));
        }
    }

    fn gset_apply(&mut self, slot: Slot, value: String) {
        self.gsets.get_or_create(slot, GSet::new).apply(Key(value));
    }

    fn gset_contains(&mut self, slot: Slot, value: String) -> bool {
        self.gsets.get_or_create(slot, GSet::new).contains(&Key(value))
    }

    fn gset_values(&mut self, slot: Slot) -> Vec<String> {
        sorted(
            self.gsets
                .get_or_create(slot, GSet::new)
                .iter()
                .map(|key| key.0.clone()),
        )
    }

    fn gset_len(&mut self, slot: Slot) -> u64 {
        let len: usize = self.gsets.get_or_create(slot, GSet::new).len();
        len as u64
    }

    fn gset_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.gsets.get_or_create(other, GSet::new).clone();
        self.gsets.get_or_create(slot, GSet::new).merge(&other);
    }

    fn gset_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.gsets.get_or_create(slot, GSet::new).clone();
        self.gsets.store_copy(copy, slot, state);
    }

    fn orswot_add(&mut self, slot: Slot, value: String, actor_index: u8) {
        if let Some(set) = self.orswots.writable(slot, Orswot::new) {
            set.add(Key(value), actor(slot, actor_index));
        }
    }

    fn orswot_remove(&mut self, slot: Slot, value: String) -> WasPresent {
        let was_present = self.orswot_contains(slot, value.clone());
        if let Some(set) = self.orswots.writable(slot, Orswot::new) {
            set.remove(&Key(value));
        }
        WasPresent(was_present)
    }

    fn orswot_contains(&mut self, slot: Slot, value: String) -> bool {
        self.orswots.get_or_create(slot, Orswot::new).contains(&Key(value))
    }

    fn orswot_values(&mut self, slot: Slot) -> Vec<String> {
        sorted(
            self.orswots
                .get_or_create(slot, Orswot::new)
                .iter()
                .map(|key| key.0.clone()),
        )
    }

    fn orswot_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.orswots.get_or_create(other, Orswot::new).clone();
        self.orswots.get_or_create(slot, Orswot::new).merge(&other);
    }

    fn orswot_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.orswots.get_or_create(slot, Orswot::new).clone();
        self.orswots.store_copy(copy, slot, state);
    }

    fn mvreg_set(&mut self, slot: Slot, counts: Vec<(u64, u64)>) {
        let mut clock = VectorClock::new();
        for (actor, count) in counts_of(&counts) {
            for _ in 0..count {
                clock.inc(actor);
            }
        }
        self.registers
            .get_or_create(slot, MVReg::new)
            .set(written_value(&counts), clock);
    }

    fn mvreg_read(&mut self, slot: Slot) -> Vec<String> {
        sorted(
            self.registers
                .get_or_create(slot, MVReg::new)
                .read()
                .into_iter()
                .cloned(),
        )
    }

    fn mvreg_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.registers.get_or_create(other, MVReg::new).clone();
        self.registers.get_or_create(slot, MVReg::new).merge(&other);
    }

    fn mvreg_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.registers.get_or_create(slot, MVReg::new).clone();
        self.registers.store_copy(copy, slot, state);
    }

    fn map_insert(&mut self, slot: Slot, key: String, note: u32) {
        let notes = Notes(VecSet::from_iter([note]));
        self.maps.get_or_create(slot, CrdtMap::new).insert(Key(key), notes);
    }

    fn map_note(&mut self, slot: Slot, key: String, note: u32) -> bool {
        let map = self.maps.get_or_create(slot, CrdtMap::new);
        let Some(notes): Option<&mut Notes> = map.get_mut(&Key(key)) else {
            return false;
        };
        notes.0.insert(note);
        true
    }

    fn map_get(&mut self, slot: Slot, key: String) -> Option<Vec<u32>> {
        let notes: Option<&Notes> = self.maps.get_or_create(slot, CrdtMap::new).get(&Key(key));
        notes.map(|notes| notes.0.iter().copied().collect())
    }

    fn map_keys(&mut self, slot: Slot) -> Vec<String> {
        sorted(
            self.maps
                .get_or_create(slot, CrdtMap::new)
                .keys()
                .map(|key| key.0.clone()),
        )
    }

    fn map_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.maps.get_or_create(other, CrdtMap::new).clone();
        self.maps.get_or_create(slot, CrdtMap::new).merge(&other);
    }

    fn map_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.maps.get_or_create(slot, CrdtMap::new).clone();
        self.maps.store_copy(copy, slot, state);
    }

    fn list_insert(&mut self, slot: Slot, index: usize, value: u32, actor_index: u8) {
        if let Some(list) = self.lists.writable(slot, CrdtList::new) {
            list.insert(index, value, actor(slot, actor_index));
        }
    }

    fn list_delete(&mut self, slot: Slot, index: usize) {
        if let Some(list) = self.lists.writable(slot, CrdtList::new) {
            list.delete(index);
        }
    }

    fn list_values(&mut self, slot: Slot) -> Vec<u32> {
        self.lists.get_or_create(slot, CrdtList::new).iter().copied().collect()
    }

    fn list_len(&mut self, slot: Slot) -> u64 {
        let len: usize = self.lists.get_or_create(slot, CrdtList::new).len();
        len as u64
    }

    fn list_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.lists.get_or_create(other, CrdtList::new).clone();
        self.lists.get_or_create(slot, CrdtList::new).merge(&other);
    }

    fn list_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.lists.get_or_create(slot, CrdtList::new).clone();
        self.lists.store_copy(copy, slot, state);
    }

    fn max_apply(&mut self, numbers: Vec<i64>) -> i64 {
        let mut state: i64 = <MaxRegister as CustomCrdt>::initial();
        for number in numbers {
            <MaxRegister as CustomCrdt>::apply_op(&mut state, number);
        }
        state
    }

    fn max_merge(&mut self, one: i64, other: i64) -> i64 {
        <MaxRegister as CustomCrdt>::merge_states(&one, &other)
    }

    fn commit_put(&mut self, slot: Slot, key: String, value: i64) -> bool {
        self.auto_commits
            .get_or_create(slot, auto_commit_constructor(slot))
            .put(&key, Value::Int(value))
            .is_ok()
    }

    fn commit_get(&mut self, slot: Slot, key: String) -> Option<i64> {
        match self
            .auto_commits
            .get_or_create(slot, auto_commit_constructor(slot))
            .get(&key)
        {
            Some(Value::Int(value)) => Some(*value),
            _ => None,
        }
    }

    fn commit_keys(&mut self, slot: Slot) -> Vec<String> {
        sorted(
            self.auto_commits
                .get_or_create(slot, auto_commit_constructor(slot))
                .keys()
                .cloned(),
        )
    }

    fn document_put(&mut self, slot: Slot, key: String, value: u32) {
        if let Some(document) = self.documents.writable(slot, Automerge::new) {
            document.put(&key, Value::Int(i64::from(value)));
        }
    }

    fn document_get(&mut self, slot: Slot, key: String) -> Option<u32> {
        match self.documents.get_or_create(slot, Automerge::new).get(&key) {
            Some(Value::Int(value)) => u32::try_from(*value).ok(),
            _ => None,
        }
    }

    fn document_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.documents.get_or_create(other, Automerge::new).clone();
        self.documents.get_or_create(slot, Automerge::new).merge(&other);
    }

    fn document_merge_values(&mut self, values: [Literal; 2]) -> bool {
        let [mut first, mut second] = values.map(|literal| {
            let value = match literal {
                Literal::Null => Value::Null,
                Literal::Float(text) => Value::Float(text.parse().unwrap_or_default()),
                Literal::List(number) => Value::List(vec![Value::Int(number)]),
            };

            let mut document = Automerge::new();
            document.put("x", value);
            document
        });

        let message = first.clone();
        first.merge(&second);
        second.merge(&message);
        match (first.get("x"), second.get("x")) {
            (Some(Value::Float(one)), Some(Value::Float(other))) => one.to_bits() == other.to_bits(),
            (Some(Value::List(one)), Some(Value::List(other))) => {
                matches!((&one[..], &other[..]), ([Value::Int(one)], [Value::Int(other)]) if one == other)
            }
            (Some(Value::Null), Some(Value::Null)) => true,
            _ => false,
        }
    }

    fn document_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.documents.get_or_create(slot, Automerge::new).clone();
        self.documents.store_copy(copy, slot, state);
    }

    fn orswot_add_many(&mut self, slot: Slot, count: u32) {
        for number in 0..count {
            self.orswot_add(slot, number.to_string(), MAIN_ACTOR);
        }
    }

    fn orswot_remove_many(&mut self, slot: Slot, count: u32) {
        for number in 0..count {
            self.orswot_remove(slot, number.to_string());
        }
    }

    fn orswot_count(&mut self, slot: Slot, count: u32) -> usize {
        (0..count)
            .filter(|number| self.orswot_contains(slot, number.to_string()))
            .count()
    }
}
