//! Enumerates and groups lists of any kind of item.

use std::collections::BTreeMap;

/// Returns all lists of exactly `length` of the `items`, which may repeat.
pub fn lists_of_length<T: Copy>(items: &[T], length: usize) -> Vec<Vec<T>> {
    if length == 0 {
        return vec![Vec::new()];
    }

    let mut lists = Vec::new();
    for prefix in lists_of_length(items, length - 1) {
        for &last in items {
            lists.push([prefix.as_slice(), &[last]].concat());
        }
    }
    lists
}

/// Returns all lists of one to `max_length` of the `items`, shortest first.
pub fn lists_up_to<T: Copy>(items: &[T], max_length: usize) -> Vec<Vec<T>> {
    (1..=max_length)
        .flat_map(|length| lists_of_length(items, length))
        .collect()
}

/// Returns lists in which `usual` fills a common size of buffer or bit mask, and `last` follows.
pub fn long_lists<T: Copy>(usual: T, last: T) -> Vec<Vec<T>> {
    const COMMON_SIZES: [usize; 4] = [4, 16, 64, 256];

    let mut lists = Vec::new();
    for size in COMMON_SIZES {
        let mut list = vec![usual; size];
        list.push(last);
        lists.push(list);
    }
    lists
}

/// Returns the values that `pairs` have for each key, in their original order.
pub fn group_by_key<K: Ord + Clone, V: Copy>(pairs: &[(K, V)]) -> BTreeMap<K, Vec<V>> {
    let mut groups = BTreeMap::<K, Vec<V>>::new();
    for (key, value) in pairs {
        groups.entry(key.clone()).or_default().push(*value);
    }
    groups
}
