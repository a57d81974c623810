//! Executes protocol steps on the submission.

mod slots;
mod values;

use ex17::automerge::{AutoCommit, Automerge, Value};
use ex17::{
    CrdtList, CrdtMap, CustomCrdt, GCounter, GSet, MVReg, MaxRegister, OpCrdt, Orswot, PNCounter, StateCrdt,
    VectorClock,
};
use ex17_protocol::{Datum, FIRST_EXTRA_ACTOR, Library, Slot, actor, counts_of, written};
use runner::collections::VecSet;
use runner::sorting::sort;
use slots::Slots;
use std::hash::{Hash, Hasher};
use std::mem;
use std::panic::{AssertUnwindSafe, catch_unwind};
use values::{datum_of, value_of};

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
    commits: Slots<AutoCommit>,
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

/// Returns the constructor for a slot. Odd slots have a named actor.
fn commit(c: Slot) -> fn() -> AutoCommit {
    if c.is_multiple_of(2) {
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
    fn clock_inc(&mut self, k: Slot, actor: u64) {
        self.clocks.get(k, VectorClock::new).inc(actor);
    }

    fn clock_merge(&mut self, k: Slot, other: Slot) {
        let other = self.clocks.get(other, VectorClock::new).clone();
        self.clocks.get(k, VectorClock::new).merge(&other);
    }

    fn clock_copy(&mut self, k: Slot, copy: Slot) {
        let clock = self.clocks.get(k, VectorClock::new).clone();
        self.clocks.fill(copy, k, clock);
    }

    fn clock_get(&mut self, k: Slot, actor: u64) -> u64 {
        self.clocks.get(k, VectorClock::new).get(&actor)
    }

    fn clock_happens_before(&mut self, k: Slot, other: Slot) -> bool {
        let other = self.clocks.get(other, VectorClock::new).clone();
        self.clocks.get(k, VectorClock::new).happens_before(&other)
    }

    fn clock_equals(&mut self, k: Slot, other: Slot) -> bool {
        let other = self.clocks.get(other, VectorClock::new).clone();
        *self.clocks.get(k, VectorClock::new) == other
    }

    fn gcounter_inc(&mut self, c: Slot, name: u8) {
        if let Some(counter) = self.gcounters.writer(c, GCounter::new) {
            counter.inc(actor(c, name));
        }
    }

    fn gcounter_apply(&mut self, c: Slot, actor: u64, count: u64) {
        self.gcounters.get(c, GCounter::new).apply((actor, count));
    }

    fn gcounter_merge(&mut self, c: Slot, other: Slot) {
        let other = self.gcounters.get(other, GCounter::new).clone();
        self.gcounters.get(c, GCounter::new).merge(&other);
    }

    fn gcounter_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.gcounters.get(c, GCounter::new).clone();
        self.gcounters.fill(copy, c, state);
    }

    fn gcounter_read(&mut self, c: Slot) -> u64 {
        self.gcounters.get(c, GCounter::new).read()
    }

    fn pncounter_inc(&mut self, c: Slot, name: u8) {
        if let Some(counter) = self.pncounters.writer(c, PNCounter::new) {
            counter.inc(actor(c, name));
        }
    }

    fn pncounter_dec(&mut self, c: Slot, name: u8) {
        if let Some(counter) = self.pncounters.writer(c, PNCounter::new) {
            counter.dec(actor(c, name));
        }
    }

    fn pncounter_merge(&mut self, c: Slot, other: Slot) {
        let other = self.pncounters.get(other, PNCounter::new).clone();
        self.pncounters.get(c, PNCounter::new).merge(&other);
    }

    fn pncounter_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.pncounters.get(c, PNCounter::new).clone();
        self.pncounters.fill(copy, c, state);
    }

    fn pncounter_read(&mut self, c: Slot) -> i64 {
        self.pncounters.get(c, PNCounter::new).read()
    }

    fn gset_add(&mut self, c: Slot, value: String) {
        if let Some(set) = self.gsets.writer(c, GSet::new) {
            set.add(Key(value));
        }
    }

    fn gset_apply(&mut self, c: Slot, value: String) {
        self.gsets.get(c, GSet::new).apply(Key(value));
    }

    fn gset_contains(&mut self, c: Slot, value: String) -> bool {
        self.gsets.get(c, GSet::new).contains(&Key(value))
    }

    fn gset_values(&mut self, c: Slot) -> Vec<String> {
        sorted(self.gsets.get(c, GSet::new).iter().map(|key| key.0.clone()))
    }

    fn gset_len(&mut self, c: Slot) -> u64 {
        let len: usize = self.gsets.get(c, GSet::new).len();
        len as u64
    }

    fn gset_merge(&mut self, c: Slot, other: Slot) {
        let other = self.gsets.get(other, GSet::new).clone();
        self.gsets.get(c, GSet::new).merge(&other);
    }

    fn gset_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.gsets.get(c, GSet::new).clone();
        self.gsets.fill(copy, c, state);
    }

    fn orswot_add(&mut self, c: Slot, value: String, name: u8) {
        if let Some(set) = self.orswots.writer(c, Orswot::new) {
            set.add(Key(value), actor(c, name));
        }
    }

    fn orswot_remove(&mut self, c: Slot, value: String) {
        if let Some(set) = self.orswots.writer(c, Orswot::new) {
            set.remove(&Key(value));
        }
    }

    fn orswot_try_remove(&mut self, c: Slot, value: String) {
        let Some(set) = self.orswots.writer(c, Orswot::new) else {
            return;
        };

        let key = Key(value);
        if set.contains(&key) {
            set.remove(&key);
        } else {
            let _ = catch_unwind(AssertUnwindSafe(|| set.remove(&key)));
        }
    }

    fn orswot_contains(&mut self, c: Slot, value: String) -> bool {
        self.orswots.get(c, Orswot::new).contains(&Key(value))
    }

    fn orswot_values(&mut self, c: Slot) -> Vec<String> {
        sorted(self.orswots.get(c, Orswot::new).iter().map(|key| key.0.clone()))
    }

    fn orswot_merge(&mut self, c: Slot, other: Slot) {
        let other = self.orswots.get(other, Orswot::new).clone();
        self.orswots.get(c, Orswot::new).merge(&other);
    }

    fn orswot_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.orswots.get(c, Orswot::new).clone();
        self.orswots.fill(copy, c, state);
    }

    fn mvreg_set(&mut self, c: Slot, counts: Vec<(u64, u64)>) {
        let mut clock = VectorClock::new();
        for (actor, count) in counts_of(&counts) {
            (0..count).for_each(|_| clock.inc(actor));
        }
        self.registers.get(c, MVReg::new).set(written(&counts), clock);
    }

    fn mvreg_read(&mut self, c: Slot) -> Vec<String> {
        sorted(self.registers.get(c, MVReg::new).read().into_iter().cloned())
    }

    fn mvreg_merge(&mut self, c: Slot, other: Slot) {
        let other = self.registers.get(other, MVReg::new).clone();
        self.registers.get(c, MVReg::new).merge(&other);
    }

    fn mvreg_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.registers.get(c, MVReg::new).clone();
        self.registers.fill(copy, c, state);
    }

    fn map_insert(&mut self, c: Slot, key: String, note: u32) {
        self.maps
            .get(c, CrdtMap::new)
            .insert(Key(key), Notes(VecSet::from_iter([note])));
    }

    fn map_note(&mut self, c: Slot, key: String, note: u32) -> bool {
        let notes: Option<&mut Notes> = self.maps.get(c, CrdtMap::new).get_mut(&Key(key));
        notes.map(|notes| notes.0.insert(note)).is_some()
    }

    fn map_get(&mut self, c: Slot, key: String) -> Option<Vec<u32>> {
        let notes: Option<&Notes> = self.maps.get(c, CrdtMap::new).get(&Key(key));
        notes.map(|notes| notes.0.iter().copied().collect())
    }

    fn map_keys(&mut self, c: Slot) -> Vec<String> {
        sorted(self.maps.get(c, CrdtMap::new).keys().map(|key| key.0.clone()))
    }

    fn map_merge(&mut self, c: Slot, other: Slot) {
        let other = self.maps.get(other, CrdtMap::new).clone();
        self.maps.get(c, CrdtMap::new).merge(&other);
    }

    fn map_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.maps.get(c, CrdtMap::new).clone();
        self.maps.fill(copy, c, state);
    }

    fn list_insert(&mut self, c: Slot, index: usize, value: u32, name: u8) {
        if let Some(list) = self.lists.writer(c, CrdtList::new) {
            list.insert(index, value, actor(c, name));
        }
    }

    fn list_delete(&mut self, c: Slot, index: usize) {
        if let Some(list) = self.lists.writer(c, CrdtList::new) {
            list.delete(index);
        }
    }

    fn list_insert_within(&mut self, c: Slot, index: usize, value: u32, name: u8) {
        if let Some(list) = self.lists.writer(c, CrdtList::new) {
            let length = list.iter().count();
            list.insert(index.min(length), value, actor(c, name));
        }
    }

    fn list_try_delete(&mut self, c: Slot, index: usize) {
        let Some(list) = self.lists.writer(c, CrdtList::new) else {
            return;
        };

        if index < list.iter().count() {
            list.delete(index);
        } else {
            let _ = catch_unwind(AssertUnwindSafe(|| list.delete(index)));
        }
    }

    fn list_values(&mut self, c: Slot) -> Vec<u32> {
        self.lists.get(c, CrdtList::new).iter().copied().collect()
    }

    fn list_len(&mut self, c: Slot) -> u64 {
        let len: usize = self.lists.get(c, CrdtList::new).len();
        len as u64
    }

    fn list_merge(&mut self, c: Slot, other: Slot) {
        let other = self.lists.get(other, CrdtList::new).clone();
        self.lists.get(c, CrdtList::new).merge(&other);
    }

    fn list_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.lists.get(c, CrdtList::new).clone();
        self.lists.fill(copy, c, state);
    }

    fn max_apply(&mut self, numbers: Vec<i64>) -> i64 {
        let mut state: i64 = <MaxRegister as CustomCrdt>::initial();
        for number in numbers {
            <MaxRegister as CustomCrdt>::apply_op(&mut state, number);
        }
        state
    }

    fn max_apply_to(&mut self, mut state: i64, op: i64) -> i64 {
        <MaxRegister as CustomCrdt>::apply_op(&mut state, op);
        state
    }

    fn max_merge(&mut self, one: i64, other: i64) -> i64 {
        <MaxRegister as CustomCrdt>::merge_states(&one, &other)
    }

    fn commit_put(&mut self, c: Slot, key: String, value: i64) -> bool {
        self.commits.get(c, commit(c)).put(&key, Value::Int(value)).is_ok()
    }

    fn commit_get(&mut self, c: Slot, key: String) -> Option<i64> {
        match self.commits.get(c, commit(c)).get(&key) {
            Some(Value::Int(value)) => Some(*value),
            _ => None,
        }
    }

    fn commit_keys(&mut self, c: Slot) -> Vec<String> {
        sorted(self.commits.get(c, commit(c)).keys().cloned())
    }

    fn commit_hold(&mut self, c: Slot, key: String, value: Datum) -> Option<Datum> {
        let document = self.commits.get(c, commit(c));
        document.put(&key, value_of(value)).ok()?;
        document.get(&key).map(datum_of)
    }

    fn document_put(&mut self, c: Slot, key: String, value: u32) {
        if let Some(document) = self.documents.writer(c, Automerge::new) {
            document.put(&key, Value::Int(i64::from(value)));
        }
    }

    fn document_get(&mut self, c: Slot, key: String) -> Option<u32> {
        match self.documents.get(c, Automerge::new).get(&key) {
            Some(Value::Int(value)) => u32::try_from(*value).ok(),
            _ => None,
        }
    }

    fn document_hold(&mut self, c: Slot, key: String, value: Datum) {
        if let Some(document) = self.documents.writer(c, Automerge::new) {
            document.put(&key, value_of(value));
        }
    }

    fn document_held(&mut self, c: Slot, key: String) -> Option<Datum> {
        self.documents.get(c, Automerge::new).get(&key).map(datum_of)
    }

    fn document_relay(&mut self, rounds: u16) -> u16 {
        let (mut a, mut b) = (Automerge::new(), Automerge::new());
        let mut seen = 0;
        for round in 0..rounds {
            mem::swap(&mut a, &mut b);
            a.put("x", Value::Int(i64::from(round)));
            b.merge(&a);
            seen += u16::from(matches!(b.get("x"), Some(Value::Int(value)) if *value == i64::from(round)));
        }
        seen
    }

    fn document_merge(&mut self, c: Slot, other: Slot) {
        let other = self.documents.get(other, Automerge::new).clone();
        self.documents.get(c, Automerge::new).merge(&other);
    }

    fn document_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.documents.get(c, Automerge::new).clone();
        self.documents.fill(copy, c, state);
    }

    fn clock_inc_many(&mut self, k: Slot, actors: u64, rounds: u32) {
        let clock = self.clocks.get(k, VectorClock::new);
        for actor in 0..actors {
            (0..rounds).for_each(|_| clock.inc(actor));
        }
    }

    fn gcounter_inc_many(&mut self, c: Slot, count: u32) {
        if let Some(counter) = self.gcounters.writer(c, GCounter::new) {
            let actor = actor(c, 0);
            (0..count).for_each(|_| counter.inc(actor));
        }
    }

    fn pncounter_dec_many(&mut self, c: Slot, count: u32) {
        if let Some(counter) = self.pncounters.writer(c, PNCounter::new) {
            let actor = actor(c, 0);
            (0..count).for_each(|_| counter.dec(actor));
        }
    }

    fn gcounter_inc_actors(&mut self, c: Slot, count: u32) {
        if let Some(counter) = self.gcounters.writer(c, GCounter::new) {
            (0..count).for_each(|i| counter.inc(FIRST_EXTRA_ACTOR + u64::from(i)));
        }
    }

    fn pncounter_dec_actors(&mut self, c: Slot, count: u32) {
        if let Some(counter) = self.pncounters.writer(c, PNCounter::new) {
            (0..count).for_each(|i| counter.dec(FIRST_EXTRA_ACTOR + u64::from(i)));
        }
    }

    fn gset_add_many(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|i| self.gset_add(c, i.to_string()));
    }

    fn orswot_add_many(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|i| self.orswot_add(c, i.to_string(), 0));
    }

    fn orswot_remove_many(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|i| self.orswot_remove(c, i.to_string()));
    }

    fn orswot_add_and_remove_many(&mut self, c: Slot, count: u32) {
        for i in 0..count {
            self.orswot_add(c, format!("x{i}"), 0);
            self.orswot_remove(c, format!("x{i}"));
        }
    }

    fn gset_count(&mut self, c: Slot, count: u32) -> usize {
        (0..count).filter(|i| self.gset_contains(c, i.to_string())).count()
    }

    fn orswot_count(&mut self, c: Slot, count: u32) -> usize {
        (0..count).filter(|i| self.orswot_contains(c, i.to_string())).count()
    }

    fn map_count(&mut self, c: Slot, count: u32) -> usize {
        (0..count).filter_map(|i| self.map_get(c, i.to_string())).count()
    }

    fn map_insert_many(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|i| self.map_insert(c, i.to_string(), c.into()));
    }

    fn list_insert_many(&mut self, c: Slot, index: usize, count: u32) {
        (0..count).for_each(|i| self.list_insert(c, index, i, 0));
    }

    fn list_delete_many(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|_| self.list_delete(c, 0));
    }

    fn commit_put_many(&mut self, c: Slot, count: u32, keys: u32) -> bool {
        (0..count).all(|i| self.commit_put(c, (i % keys.max(1)).to_string(), i.into()))
    }

    fn document_put_many(&mut self, c: Slot, count: u32, keys: u32) {
        (0..count).for_each(|i| self.document_put(c, (i % keys.max(1)).to_string(), i));
    }

    fn document_count(&mut self, c: Slot, count: u32) -> usize {
        (0..count).filter_map(|i| self.document_get(c, i.to_string())).count()
    }

    fn document_default(&mut self, c: Slot) {
        self.documents.get(c, Automerge::default);
    }
}
