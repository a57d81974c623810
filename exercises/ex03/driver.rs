//! Executes protocol steps on the submission.

use ex03::{CRDT, GCounter, LWWMap, LWWRegister, ORSet, PNCounter, Timestamp};
use ex03_protocol::{Order, Registry, Slot, counting, replica};
use runner::collections::{VecMap, VecSet};
use runner::sorting::sort;
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::mem;
use std::ops::Range;
use std::thread::sleep;
use std::time::Duration;

/// The replicas of one script.
#[derive(Default)]
pub struct Driver {
    gcounters: Slots<GCounter>,
    pncounters: Slots<PNCounter>,
    registers: Slots<LWWRegister<u32>>,
    sets: Slots<ORSet<Key>>,
    maps: Slots<LWWMap<Key, u32>>,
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

/// The replicas of one type.
struct Slots<T> {
    made: VecMap<Slot, T>,
    /// The slots that hold copies, which never write.
    copies: VecSet<Slot>,
}

impl<T> Default for Slots<T> {
    fn default() -> Self {
        Self {
            made: VecMap::new(),
            copies: VecSet::new(),
        }
    }
}

impl<T> Slots<T> {
    fn get(&mut self, slot: Slot, new: fn(String) -> T) -> &mut T {
        self.made.entry(slot).or_insert_with(|| new(replica(slot)))
    }

    /// The replica, if it may write.
    fn writer(&mut self, slot: Slot, new: fn(String) -> T) -> Option<&mut T> {
        if self.copies.contains(&slot) {
            return None;
        }
        Some(self.get(slot, new))
    }

    fn fill(&mut self, slot: Slot, from: Slot, copy: T) {
        if slot != from {
            self.made.insert(slot, copy);
            self.copies.insert(slot);
        }
    }
}

fn new_gcounter(_: String) -> GCounter {
    GCounter::new()
}

fn new_pncounter(_: String) -> PNCounter {
    PNCounter::new()
}

/// Returns the merge of the numbered replicas, each of which has inserted `"0"`. It merges halves,
/// because one replica at a time would take quadratic time.
fn merge_writers(writers: Range<u32>) -> ORSet<Key> {
    if writers.len() <= 1 {
        let mut set = ORSet::new(format!("writer-{}", writers.start));
        set.insert(Key(0.to_string()));
        return set;
    }

    let middle = writers.start.midpoint(writers.end);
    let mut set = merge_writers(writers.start..middle);
    set.merge(&merge_writers(middle..writers.end));
    set
}

impl Registry for Driver {
    fn stamp_replica(&mut self, replica: String) -> String {
        Timestamp::new(replica).replica
    }

    fn stamp_increment(&mut self, time: u64, replica: String) -> (u64, String) {
        let mut stamp = Timestamp { time, replica };
        stamp.increment();
        (stamp.time, stamp.replica)
    }

    fn stamp_compare(&mut self, time: u64, replica: String, other_time: u64, other_replica: String) -> Order {
        let stamp = Timestamp { time, replica };
        let other = Timestamp {
            time: other_time,
            replica: other_replica,
        };
        match stamp.cmp(&other) {
            Ordering::Less => Order::Less,
            Ordering::Equal => Order::Equal,
            Ordering::Greater => Order::Greater,
        }
    }

    fn gcounter_increment(&mut self, c: Slot, name: u8) {
        if let Some(counter) = self.gcounters.writer(c, new_gcounter) {
            counter.increment(&counting(c, name));
        }
    }

    fn gcounter_increment_by(&mut self, c: Slot, name: u8, n: u64) {
        if let Some(counter) = self.gcounters.writer(c, new_gcounter) {
            counter.increment_by(&counting(c, name), n);
        }
    }

    fn gcounter_merge(&mut self, c: Slot, other: Slot) {
        let other = self.gcounters.get(other, new_gcounter).clone();
        self.gcounters.get(c, new_gcounter).merge(&other);
    }

    fn gcounter_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.gcounters.get(c, new_gcounter).clone();
        self.gcounters.fill(copy, c, state);
    }

    fn gcounter_value(&mut self, c: Slot) -> u64 {
        self.gcounters.get(c, new_gcounter).value()
    }

    fn gcounter_replica_value(&mut self, c: Slot, of: Slot, name: u8) -> u64 {
        self.gcounters.get(c, new_gcounter).replica_value(&counting(of, name))
    }

    fn pncounter_increment(&mut self, c: Slot, name: u8) {
        if let Some(counter) = self.pncounters.writer(c, new_pncounter) {
            counter.increment(&counting(c, name));
        }
    }

    fn pncounter_decrement(&mut self, c: Slot, name: u8) {
        if let Some(counter) = self.pncounters.writer(c, new_pncounter) {
            counter.decrement(&counting(c, name));
        }
    }

    fn pncounter_increment_by(&mut self, c: Slot, name: u8, n: u64) {
        if let Some(counter) = self.pncounters.writer(c, new_pncounter) {
            counter.increment_by(&counting(c, name), n);
        }
    }

    fn pncounter_decrement_by(&mut self, c: Slot, name: u8, n: u64) {
        if let Some(counter) = self.pncounters.writer(c, new_pncounter) {
            counter.decrement_by(&counting(c, name), n);
        }
    }

    fn pncounter_merge(&mut self, c: Slot, other: Slot) {
        let other = self.pncounters.get(other, new_pncounter).clone();
        self.pncounters.get(c, new_pncounter).merge(&other);
    }

    fn pncounter_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.pncounters.get(c, new_pncounter).clone();
        self.pncounters.fill(copy, c, state);
    }

    fn pncounter_value(&mut self, c: Slot) -> i64 {
        self.pncounters.get(c, new_pncounter).value()
    }

    fn pause(&mut self) {
        sleep(Duration::from_millis(2));
    }

    fn register_set(&mut self, c: Slot, value: u32) {
        if let Some(register) = self.registers.writer(c, LWWRegister::new) {
            register.set(value);
        }
    }

    fn register_get(&mut self, c: Slot) -> Option<u32> {
        self.registers.get(c, LWWRegister::new).get().copied()
    }

    fn register_timestamp(&mut self, c: Slot) -> (u64, String) {
        let stamp: &Timestamp = self.registers.get(c, LWWRegister::new).timestamp();
        (stamp.time, stamp.replica.clone())
    }

    fn register_merge(&mut self, c: Slot, other: Slot) {
        let other = self.registers.get(other, LWWRegister::new).clone();
        self.registers.get(c, LWWRegister::new).merge(&other);
    }

    fn register_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.registers.get(c, LWWRegister::new).clone();
        self.registers.fill(copy, c, state);
    }

    fn register_follow(&mut self, rounds: u16) -> u16 {
        let (mut a, mut b) = (LWWRegister::new(replica(1)), LWWRegister::new(replica(0)));
        let mut seen = 0;
        for round in 0..rounds {
            a.set(round);
            b.merge(&a);
            seen += u16::from(b.get() == Some(&round));
        }
        seen
    }

    fn register_relay(&mut self, rounds: u16) -> u16 {
        let (mut a, mut b) = (LWWRegister::new(replica(1)), LWWRegister::new(replica(0)));
        let mut seen = 0;
        for round in 0..rounds {
            mem::swap(&mut a, &mut b);
            a.set(round);
            b.merge(&a);
            seen += u16::from(b.get() == Some(&round));
        }
        seen
    }

    fn set_insert(&mut self, c: Slot, value: String) {
        if let Some(set) = self.sets.writer(c, ORSet::new) {
            set.insert(Key(value));
        }
    }

    fn set_remove(&mut self, c: Slot, value: String) -> bool {
        match self.sets.writer(c, ORSet::new) {
            Some(set) => set.remove(&Key(value)),
            None => false,
        }
    }

    fn set_remove_present(&mut self, c: Slot, value: String) {
        if self.set_contains(c, value.clone()) {
            self.set_remove(c, value);
        }
    }

    fn set_contains(&mut self, c: Slot, value: String) -> bool {
        self.sets.get(c, ORSet::new).contains(&Key(value))
    }

    fn set_values(&mut self, c: Slot) -> Vec<String> {
        let mut values: Vec<String> = self
            .sets
            .get(c, ORSet::new)
            .values()
            .into_iter()
            .map(|key| key.0)
            .collect();
        sort(&mut values);
        values
    }

    fn set_len(&mut self, c: Slot) -> u64 {
        let len: usize = self.sets.get(c, ORSet::new).len();
        len as u64
    }

    fn set_is_empty(&mut self, c: Slot) -> bool {
        self.sets.get(c, ORSet::new).is_empty()
    }

    fn set_merge(&mut self, c: Slot, other: Slot) {
        let other = self.sets.get(other, ORSet::new).clone();
        self.sets.get(c, ORSet::new).merge(&other);
    }

    fn set_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.sets.get(c, ORSet::new).clone();
        self.sets.fill(copy, c, state);
    }

    fn map_insert(&mut self, c: Slot, key: String, value: u32) {
        if let Some(map) = self.maps.writer(c, LWWMap::new) {
            map.insert(Key(key), value);
        }
    }

    fn map_remove(&mut self, c: Slot, key: String) {
        if let Some(map) = self.maps.writer(c, LWWMap::new) {
            map.remove(&Key(key));
        }
    }

    fn map_remove_present(&mut self, c: Slot, key: String) {
        if self.map_get(c, key.clone()).is_some() {
            self.map_remove(c, key);
        }
    }

    fn map_get(&mut self, c: Slot, key: String) -> Option<u32> {
        self.maps.get(c, LWWMap::new).get(&Key(key)).copied()
    }

    fn map_contains_key(&mut self, c: Slot, key: String) -> bool {
        self.maps.get(c, LWWMap::new).contains_key(&Key(key))
    }

    fn map_keys(&mut self, c: Slot) -> Vec<String> {
        let mut keys: Vec<String> = self
            .maps
            .get(c, LWWMap::new)
            .keys()
            .into_iter()
            .map(|key| key.0.clone())
            .collect();
        sort(&mut keys);
        keys
    }

    fn map_merge(&mut self, c: Slot, other: Slot) {
        let other = self.maps.get(other, LWWMap::new).clone();
        self.maps.get(c, LWWMap::new).merge(&other);
    }

    fn map_copy(&mut self, c: Slot, copy: Slot) {
        let state = self.maps.get(c, LWWMap::new).clone();
        self.maps.fill(copy, c, state);
    }

    fn stamp_operators(&mut self, left: (u64, String), right: (u64, String)) -> (bool, bool) {
        let [left, right] = [left, right].map(|(time, replica)| Timestamp { time, replica });
        (left < right, left == right)
    }

    fn gcounter_increment_many(&mut self, c: Slot, count: u32) {
        if let Some(counter) = self.gcounters.writer(c, new_gcounter) {
            (0..count).for_each(|i| counter.increment(&format!("{c}-{i}")));
        }
    }

    fn pncounter_decrement_many(&mut self, c: Slot, count: u32) {
        if let Some(counter) = self.pncounters.writer(c, new_pncounter) {
            (0..count).for_each(|i| counter.decrement(&format!("{c}-{i}")));
        }
    }

    fn pncounter_repeat(&mut self, c: Slot, count: u32) {
        if let Some(counter) = self.pncounters.writer(c, new_pncounter) {
            let id = replica(c);
            (0..count).for_each(|_| counter.increment(&id));
        }
    }

    fn register_set_many(&mut self, c: Slot, count: u32) {
        if let Some(register) = self.registers.writer(c, LWWRegister::new) {
            (0..count).for_each(|i| register.set(i));
        }
    }

    fn set_insert_many(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|i| self.set_insert(c, i.to_string()));
    }

    fn set_remove_many(&mut self, c: Slot, count: u32) {
        for i in 0..count {
            self.set_remove(c, i.to_string());
        }
    }

    fn set_count(&mut self, c: Slot, count: u32) -> usize {
        (0..count).filter(|i| self.set_contains(c, i.to_string())).count()
    }

    fn set_contains_many(&mut self, c: Slot, count: u32, stride: usize) -> bool {
        let mut values = (0..count).step_by(stride.max(1));
        values.all(|i| self.set_contains(c, i.to_string()))
    }

    fn set_repeat(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|_| self.set_insert(c, 0.to_string()));
    }

    fn set_merge_writers(&mut self, c: Slot, count: u32) {
        let writers = merge_writers(0..count);
        self.sets.get(c, ORSet::new).merge(&writers);
    }

    fn set_merge_many(&mut self, c: Slot, other: Slot, count: u32) {
        (0..count).for_each(|_| self.set_merge(c, other));
    }

    fn map_merge_many(&mut self, c: Slot, other: Slot, count: u32) {
        (0..count).for_each(|_| self.map_merge(c, other));
    }

    fn map_insert_many(&mut self, c: Slot, count: u32, keys: u32) {
        (0..count).for_each(|i| self.map_insert(c, (i % keys.max(1)).to_string(), i));
    }

    fn map_remove_many(&mut self, c: Slot, count: u32) {
        (0..count).for_each(|i| self.map_remove(c, i.to_string()));
    }

    fn map_count(&mut self, c: Slot, count: u32) -> usize {
        (0..count).filter_map(|i| self.map_get(c, i.to_string())).count()
    }

    fn set_churn(&mut self, c: Slot, count: u32) {
        if let Some(set) = self.sets.writer(c, ORSet::new) {
            for i in 0..count {
                let value = Key(format!("t{i}"));
                set.insert(value.clone());
                set.remove(&value);
            }
        }
    }

    fn map_churn(&mut self, c: Slot, count: u32) {
        if let Some(map) = self.maps.writer(c, LWWMap::new) {
            for i in 0..count {
                let key = Key(format!("t{i}"));
                map.insert(key.clone(), i);
                map.remove(&key);
            }
        }
    }
}
