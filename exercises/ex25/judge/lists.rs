//! Enumerates lists of any kind of item.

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
