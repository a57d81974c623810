//! Executes protocol steps on the submission.

mod slots;
mod values;

use ex17::automerge::{AutoCommit, Automerge, Value};
use ex17::{
    CrdtList, CrdtMap, CustomCrdt, GCounter, GSet, MVReg, MaxRegister, OpCrdt, Orswot, PNCounter, StateCrdt,
    VectorClock,
};
use ex17_protocol::{Library, Literal, MAIN_ACTOR, Place, Slot, WasPresent, actor, counts_of, crowd, written_value};
use runner::collections::VecSet;
use runner::sorting::sort;
use slots::Slots;
use std::hash::{Hash, Hasher};
use values::{count_and_sum, to_literal, to_value};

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

/// Makes `call` `times` times for each of `actors` actors of the slot `owner`.
fn for_crowd(owner: Slot, actors: u32, times: u32, mut call: impl FnMut(u64)) {
    for actor in crowd(owner, actors) {
        for _ in 0..times {
            call(actor);
        }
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
        let [mut first, mut second] = values.each_ref().map(|literal| {
            let mut document = Automerge::new();
            document.put("x", to_value(literal));
            document
        });

        let message = first.clone();
        first.merge(&second);
        second.merge(&message);
        let [one, other] = [first, second].map(|document| document.get("x").map(to_literal));
        one == other && one.is_some_and(|winner| values.contains(&winner))
    }

    fn document_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.documents.get_or_create(slot, Automerge::new).clone();
        self.documents.store_copy(copy, slot, state);
    }

    fn clock_equals(&mut self, slot: Slot, other: Slot) -> bool {
        let other = self.clocks.get_or_create(other, VectorClock::new).clone();
        *self.clocks.get_or_create(slot, VectorClock::new) == other
    }

    fn clock_inc_many(&mut self, slot: Slot, owner: Slot, actors: u32, times: u32) {
        let clock = self.clocks.get_or_create(slot, VectorClock::new);
        for_crowd(owner, actors, times, |actor| {
            clock.inc(actor);
        });
    }

    fn clock_sum(&mut self, slot: Slot, owner: Slot, actors: u32) -> u64 {
        let clock = self.clocks.get_or_create(slot, VectorClock::new);
        crowd(owner, actors)
            .map(|actor| clock.get(&actor))
            .fold(0, u64::wrapping_add)
    }

    fn gcounter_inc_many(&mut self, slot: Slot, actors: u32, times: u32) {
        if let Some(counter) = self.gcounters.writable(slot, GCounter::new) {
            for_crowd(slot, actors, times, |actor| {
                counter.inc(actor);
            });
        }
    }

    fn pncounter_inc_many(&mut self, slot: Slot, actors: u32, times: u32) {
        if let Some(counter) = self.pncounters.writable(slot, PNCounter::new) {
            for_crowd(slot, actors, times, |actor| {
                counter.inc(actor);
            });
        }
    }

    fn pncounter_dec_many(&mut self, slot: Slot, actors: u32, times: u32) {
        if let Some(counter) = self.pncounters.writable(slot, PNCounter::new) {
            for_crowd(slot, actors, times, |actor| {
                counter.dec(actor);
            });
        }
    }

    fn gset_add_many(&mut self, slot: Slot, start: u32, end: u32) {
        for number in start..end {
            self.gset_add(slot, number.to_string());
        }
    }

    fn gset_count(&mut self, slot: Slot, count: u32) -> usize {
        (0..count)
            .filter(|number| self.gset_contains(slot, number.to_string()))
            .count()
    }

    fn map_insert_many(&mut self, slot: Slot, count: u32, note: u32) {
        for number in 0..count {
            self.map_insert(slot, number.to_string(), note);
        }
    }

    fn map_count(&mut self, slot: Slot, count: u32) -> usize {
        (0..count)
            .filter_map(|number| self.map_get(slot, number.to_string()))
            .flatten()
            .count()
    }

    fn list_insert_many(&mut self, slot: Slot, count: u32, place: Place) {
        for number in 0..count {
            self.list_insert(slot, place.index(number as usize), number, MAIN_ACTOR);
        }
    }

    fn list_delete_many(&mut self, slot: Slot, start: usize, end: usize) {
        for index in (start..end).rev() {
            self.list_delete(slot, index);
        }
    }

    fn commit_with_actor(&mut self, slot: Slot, name: String) {
        self.auto_commits.replace(slot, AutoCommit::with_actor(&name));
    }

    fn commit_put_value(&mut self, slot: Slot, key: String, value: Literal) -> bool {
        let document = self.auto_commits.get_or_create(slot, auto_commit_constructor(slot));
        document.put(&key, to_value(&value)).is_ok()
    }

    fn commit_get_value(&mut self, slot: Slot, key: String) -> Option<Literal> {
        let document = self.auto_commits.get_or_create(slot, auto_commit_constructor(slot));
        document.get(&key).map(to_literal)
    }

    fn commit_put_many(&mut self, slot: Slot, count: u32, keys: u32) -> usize {
        (0..count)
            .filter(|number| self.commit_put(slot, (number % keys).to_string(), i64::from(*number)))
            .count()
    }

    fn commit_get_many(&mut self, slot: Slot, keys: u32) -> (usize, i64) {
        let document = &*self.auto_commits.get_or_create(slot, auto_commit_constructor(slot));
        count_and_sum((0..keys).filter_map(|key| document.get(&key.to_string())))
    }

    fn document_default(&mut self, slot: Slot) {
        self.documents.replace(slot, Automerge::default());
    }

    fn document_put_value(&mut self, slot: Slot, key: String, value: Literal) {
        if let Some(document) = self.documents.writable(slot, Automerge::new) {
            document.put(&key, to_value(&value));
        }
    }

    fn document_get_value(&mut self, slot: Slot, key: String) -> Option<Literal> {
        self.documents
            .get_or_create(slot, Automerge::new)
            .get(&key)
            .map(to_literal)
    }

    fn document_put_many(&mut self, slot: Slot, count: u32, keys: u32) {
        for number in 0..count {
            self.document_put(slot, (number % keys).to_string(), number);
        }
    }

    fn document_get_many(&mut self, slot: Slot, keys: u32) -> (usize, i64) {
        let document = &*self.documents.get_or_create(slot, Automerge::new);
        count_and_sum((0..keys).filter_map(|key| document.get(&key.to_string())))
    }

    fn orswot_merge_many(&mut self, slot: Slot, start: u32, end: u32) {
        let set = self.orswots.get_or_create(slot, Orswot::new);
        for actor in crowd(0, end).skip(start as usize) {
            let mut other = Orswot::new();
            other.add(Key("x".to_owned()), actor);
            set.merge(&other);
        }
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
