//! Ordered collections that compile quickly, for the state of drivers.
//!
//! A driver is compiled for every submission, and `BTreeMap` generates over a hundred functions for
//! each pair of key and value types. [`VecMap`] and [`VecSet`] generate a few. Their methods behave
//! like those of `BTreeMap` and `BTreeSet`, except that inserting and removing take linear time.
//!
//! ```
//! use runner::collections::VecMap;
//!
//! let mut counts = VecMap::new();
//! counts.insert("b", 1);
//! *counts.entry("a").or_default() += 2;
//! assert_eq!(Vec::from_iter(counts), [("a", 2), ("b", 1)]);
//! ```

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::collections::BTreeMap;

mod map;
mod set;
#[cfg(test)]
mod tests;

pub use map::{Entry, Pairs, VecMap};
pub use set::VecSet;

/// Collects `pairs` into a `BTreeMap`, for the response of a step. Unlike `collect`, this function
/// instantiates no sorting algorithm, so it compiles faster.
pub fn to_btree_map<K: Ord, V>(pairs: impl IntoIterator<Item = (K, V)>) -> BTreeMap<K, V> {
    let mut map = BTreeMap::new();
    for (key, value) in pairs {
        map.insert(key, value);
    }
    map
}

/// Searches the sorted `keys` for `key`, with the same result as `slice::binary_search`. That
/// method is larger and slower when it is not optimised.
fn search<K: Borrow<Q>, Q: Ord + ?Sized>(keys: &[K], key: &Q) -> Result<usize, usize> {
    let (mut low, mut high) = (0, keys.len());
    while low < high {
        let middle = low + (high - low) / 2;
        match keys[middle].borrow().cmp(key) {
            Ordering::Less => low = middle + 1,
            Ordering::Equal => return Ok(middle),
            Ordering::Greater => high = middle,
        }
    }
    Err(low)
}
