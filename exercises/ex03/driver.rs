//! Executes protocol steps on the submission.

mod slots;

use std::hash::{Hash, Hasher};
use std::mem;
use std::thread::sleep;
use std::time::Duration;

use ex03::{CRDT, GCounter, LWWMap, LWWRegister, ORSet, PNCounter, Timestamp};
use ex03_protocol::{Registry, Slot, Stamp, Turns, counter_id};
use runner::sorting::sort;
use slots::Slots;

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

fn new_gcounter(_: String) -> GCounter {
    GCounter::new()
}

fn new_pncounter(_: String) -> PNCounter {
    PNCounter::new()
}

fn to_stamp(timestamp: &Timestamp) -> Stamp {
    Stamp {
        time: timestamp.time,
        replica: timestamp.replica.clone(),
    }
}

impl Registry for Driver {
    fn gcounter_increment(&mut self, slot: Slot, id: u8) {
        if let Some(counter) = self.gcounters.writer(slot, new_gcounter) {
            counter.increment(&counter_id(slot, id));
        }
    }

    fn gcounter_increment_by(&mut self, slot: Slot, id: u8, amount: u64) {
        if let Some(counter) = self.gcounters.writer(slot, new_gcounter) {
            counter.increment_by(&counter_id(slot, id), amount);
        }
    }

    fn gcounter_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.gcounters.get(other, new_gcounter).clone();
        self.gcounters.get(slot, new_gcounter).merge(&other);
    }

    fn gcounter_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.gcounters.get(slot, new_gcounter).clone();
        self.gcounters.store_copy(copy, slot, state);
    }

    fn gcounter_value(&mut self, slot: Slot) -> u64 {
        self.gcounters.get(slot, new_gcounter).value()
    }

    fn gcounter_replica_value(&mut self, slot: Slot, owner: Slot, id: u8) -> u64 {
        self.gcounters
            .get(slot, new_gcounter)
            .replica_value(&counter_id(owner, id))
    }

    fn pncounter_increment(&mut self, slot: Slot, id: u8) {
        if let Some(counter) = self.pncounters.writer(slot, new_pncounter) {
            counter.increment(&counter_id(slot, id));
        }
    }

    fn pncounter_decrement(&mut self, slot: Slot, id: u8) {
        if let Some(counter) = self.pncounters.writer(slot, new_pncounter) {
            counter.decrement(&counter_id(slot, id));
        }
    }

    fn pncounter_increment_by(&mut self, slot: Slot, id: u8, amount: u64) {
        if let Some(counter) = self.pncounters.writer(slot, new_pncounter) {
            counter.increment_by(&counter_id(slot, id), amount);
        }
    }

    fn pncounter_decrement_by(&mut self, slot: Slot, id: u8, amount: u64) {
        if let Some(counter) = self.pncounters.writer(slot, new_pncounter) {
            counter.decrement_by(&counter_id(slot, id), amount);
        }
    }

    fn pncounter_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.pncounters.get(other, new_pncounter).clone();
        self.pncounters.get(slot, new_pncounter).merge(&other);
    }

    fn pncounter_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.pncounters.get(slot, new_pncounter).clone();
        self.pncounters.store_copy(copy, slot, state);
    }

    fn pncounter_value(&mut self, slot: Slot) -> i64 {
        self.pncounters.get(slot, new_pncounter).value()
    }

    fn pause(&mut self, ms: u8) {
        sleep(Duration::from_millis(u64::from(ms)));
    }

    fn register_set(&mut self, slot: Slot, value: u32) {
        if let Some(register) = self.registers.writer(slot, LWWRegister::new) {
            register.set(value);
        }
    }

    fn register_get(&mut self, slot: Slot) -> Option<u32> {
        self.registers.get(slot, LWWRegister::new).get().copied()
    }

    fn register_timestamp(&mut self, slot: Slot) -> Stamp {
        to_stamp(self.registers.get(slot, LWWRegister::new).timestamp())
    }

    fn register_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.registers.get(other, LWWRegister::new).clone();
        self.registers.get(slot, LWWRegister::new).merge(&other);
    }

    fn register_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.registers.get(slot, LWWRegister::new).clone();
        self.registers.store_copy(copy, slot, state);
    }

    fn register_rounds(&mut self, rounds: u16, turns: Turns) -> bool {
        // The writer starts with the larger ID. After a swap, the writer loses a tie.
        let mut writer = LWWRegister::new("B".to_owned());
        let mut reader = LWWRegister::new("A".to_owned());

        for round in 0..rounds {
            if turns == Turns::Alternating {
                mem::swap(&mut writer, &mut reader);
            }

            writer.set(round);
            reader.merge(&writer);
            if reader.get() != Some(&round) {
                return false;
            }
        }
        true
    }

    fn set_insert(&mut self, slot: Slot, value: String) {
        if let Some(set) = self.sets.writer(slot, ORSet::new) {
            set.insert(Key(value));
        }
    }

    fn set_remove(&mut self, slot: Slot, value: String) -> bool {
        match self.sets.writer(slot, ORSet::new) {
            Some(set) => set.remove(&Key(value)),
            None => false,
        }
    }

    fn set_contains(&mut self, slot: Slot, value: String) -> bool {
        self.sets.get(slot, ORSet::new).contains(&Key(value))
    }

    fn set_values(&mut self, slot: Slot) -> Vec<String> {
        let set = self.sets.get(slot, ORSet::new);
        let mut values: Vec<String> = set.values().into_iter().map(|key| key.0).collect();
        sort(&mut values);
        values
    }

    fn set_len(&mut self, slot: Slot) -> u64 {
        let len: usize = self.sets.get(slot, ORSet::new).len();
        len as u64
    }

    fn set_is_empty(&mut self, slot: Slot) -> bool {
        self.sets.get(slot, ORSet::new).is_empty()
    }

    fn set_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.sets.get(other, ORSet::new).clone();
        self.sets.get(slot, ORSet::new).merge(&other);
    }

    fn set_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.sets.get(slot, ORSet::new).clone();
        self.sets.store_copy(copy, slot, state);
    }

    fn map_insert(&mut self, slot: Slot, key: String, value: u32) {
        if let Some(map) = self.maps.writer(slot, LWWMap::new) {
            map.insert(Key(key), value);
        }
    }

    fn map_remove(&mut self, slot: Slot, key: String) {
        if let Some(map) = self.maps.writer(slot, LWWMap::new) {
            map.remove(&Key(key));
        }
    }

    fn map_get(&mut self, slot: Slot, key: String) -> Option<u32> {
        self.maps.get(slot, LWWMap::new).get(&Key(key)).copied()
    }

    fn map_contains_key(&mut self, slot: Slot, key: String) -> bool {
        self.maps.get(slot, LWWMap::new).contains_key(&Key(key))
    }

    fn map_keys(&mut self, slot: Slot) -> Vec<String> {
        let map = self.maps.get(slot, LWWMap::new);
        let mut keys: Vec<String> = map.keys().into_iter().map(|key| key.0.clone()).collect();
        sort(&mut keys);
        keys
    }

    fn map_merge(&mut self, slot: Slot, other: Slot) {
        let other = self.maps.get(other, LWWMap::new).clone();
        self.maps.get(slot, LWWMap::new).merge(&other);
    }

    fn map_copy(&mut self, slot: Slot, copy: Slot) {
        let state = self.maps.get(slot, LWWMap::new).clone();
        self.maps.store_copy(copy, slot, state);
    }

    fn gcounter_increment_as(&mut self, slot: Slot, id: String) {
        if let Some(counter) = self.gcounters.writer(slot, new_gcounter) {
            counter.increment(&id);
        }
    }

    fn gcounter_increment_many(&mut self, slot: Slot, count: u32) {
        if let Some(counter) = self.gcounters.writer(slot, new_gcounter) {
            for number in 0..count {
                counter.increment(&format!("{slot}-{number}"));
            }
        }
    }

    fn map_insert_many(&mut self, slot: Slot, count: u32) {
        for number in 0..count {
            self.map_insert(slot, number.to_string(), number);
        }
    }

    fn map_remove_many(&mut self, slot: Slot, count: u32) {
        for number in 0..count {
            self.map_remove(slot, number.to_string());
        }
    }

    fn map_count(&mut self, slot: Slot, count: u32) -> usize {
        let value_of = |number: u32| self.map_get(slot, number.to_string());
        (0..count).filter_map(value_of).count()
    }

    fn set_merge_many(&mut self, slot: Slot, count: u32) {
        let value = Key("t".to_owned());
        for number in 0..count {
            let mut peer = ORSet::new(format!("peer{number}"));
            peer.insert(value.clone());
            peer.remove(&value);
            self.sets.get(slot, ORSet::new).merge(&peer);
        }
    }

    fn set_insert_many(&mut self, slot: Slot, count: u32) {
        for number in 0..count {
            self.set_insert(slot, number.to_string());
        }
    }

    fn set_remove_many(&mut self, slot: Slot, count: u32) {
        for number in 0..count {
            self.set_remove(slot, number.to_string());
        }
    }

    fn set_count(&mut self, slot: Slot, count: u32) -> usize {
        let is_present = |number: &u32| self.set_contains(slot, number.to_string());
        (0..count).filter(is_present).count()
    }

    fn set_contains_many(&mut self, slot: Slot, count: u32, stride: usize) -> bool {
        let mut values = (0..count).step_by(stride.max(1));
        values.all(|number| self.set_contains(slot, number.to_string()))
    }

    fn set_churn(&mut self, slot: Slot, count: u32) {
        if let Some(set) = self.sets.writer(slot, ORSet::new) {
            for number in 0..count {
                let value = Key(format!("t{number}"));
                set.insert(value.clone());
                set.remove(&value);
            }
        }
    }
}
