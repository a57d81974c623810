//! Stable sorting that compiles quickly, for drivers.
//!
//! `slice::sort` generates its whole algorithm for each item type and closure. These functions give
//! the same results, but sort indices with one copy of it, which is compiled in advance.
//!
//! ```
//! let mut words = vec!["ccc", "b", "a"];
//! runner::sorting::sort_by_key(&mut words, |word| word.len());
//! assert_eq!(words, ["b", "a", "ccc"]);
//! ```

use std::cmp::Ordering;

/// Sorts `items` in ascending order.
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, T::cmp);
}

/// Sorts `items` by their keys. Items with equal keys keep their order.
pub fn sort_by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    sort_by(items, |a, b| key(a).cmp(&key(b)));
}

/// Sorts `items` by `compare`. Equal items keep their order.
///
/// # Panics
///
/// May panic if `compare` is not a total order.
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let order = sorted_indices(items.len(), &|a, b| compare(&items[a], &items[b]));
    permute(order, &mut |a, b| items.swap(a, b));
}

fn sorted_indices(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut order: Vec<usize> = (0..count).collect();
    order.sort_by(|a, b| compare(*a, *b));
    order
}

/// Rearranges items so that each position `index` gets the item that was at `order[index]`. `swap`
/// exchanges the items at two positions.
fn permute(mut order: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..order.len() {
        let mut index = start;
        loop {
            // A position that has its item points to itself.
            let source = std::mem::replace(&mut order[index], index);
            if source == start || source == index {
                break;
            }
            swap(index, source);
            index = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_short_list_is_sorted_like_a_slice() {
        for length in 0..=6 {
            for digits in 0..6_u32.pow(length) {
                let mut items: Vec<_> = (0..length)
                    .map(|at| (digits / 6_u32.pow(at) % 6, at))
                    .collect();
                let mut expected = items.clone();
                expected.sort_by_key(|item| item.0);
                sort_by_key(&mut items, |item| item.0);
                assert_eq!(items, expected);
            }
        }
    }
}
