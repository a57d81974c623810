//! Compares the collections with those of the standard library.

use std::collections::{BTreeMap, BTreeSet};

use super::{VecMap, VecSet, to_btree_map};
use crate::wire::fold;

/// Returns a pseudo-random operation below 8, a key below 16 and a unique value for each step.
fn steps() -> impl Iterator<Item = (u64, u64, u64)> {
    (0..5000).map(|step| {
        let bits = fold(fold(1, step), step);
        (bits >> 61, (bits >> 40) % 16, step)
    })
}

#[test]
fn a_map_behaves_like_a_btree_map() {
    let (mut map, mut model) = (VecMap::new(), BTreeMap::new());
    for (operation, key, value) in steps() {
        match operation {
            0..=2 => assert_eq!(map.insert(key, value), model.insert(key, value)),
            3 | 4 => assert_eq!(map.remove(&key), model.remove(&key)),
            5 => assert_eq!(
                map.entry(key).or_insert(value),
                model.entry(key).or_insert(value)
            ),
            6 => assert_eq!(map.get_mut(&key), model.get_mut(&key)),
            _ => {
                map.retain(|other, _| other / 2 != key / 2);
                model.retain(|other, _| other / 2 != key / 2);
            }
        }
        assert_eq!(map.get(&key), model.get(&key));
        assert_eq!(map.contains_key(&key), model.contains_key(&key));
        assert_eq!(Vec::from_iter(&map), Vec::from_iter(&model));
    }
}

#[test]
fn a_set_behaves_like_a_btree_set() {
    let (mut set, mut model) = (VecSet::new(), BTreeSet::new());
    for (operation, item, _) in steps() {
        match operation {
            0..=3 => assert_eq!(set.insert(item), model.insert(item)),
            4..=6 => assert_eq!(set.remove(&item), model.remove(&item)),
            _ => assert_eq!(set.contains(&item), model.contains(&item)),
        }
        assert_eq!(Vec::from_iter(&set), Vec::from_iter(&model));
    }
}

#[test]
fn collecting_keeps_the_last_value_of_a_key() {
    let pairs = || steps().map(|(_, key, value)| (key, value));
    assert_eq!(
        to_btree_map(VecMap::from_iter(pairs())),
        BTreeMap::from_iter(pairs())
    );
    assert_eq!(to_btree_map(pairs()), BTreeMap::from_iter(pairs()));
}
