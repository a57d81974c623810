//! Partitions that split and merge. Steps name a partition by one of its keys, since every solution
//! numbers partitions in its own way.

use ex23::DynamicPartitionScheme;
use ex23_protocol::{OVERSIZED, RangePartition, Ranges, Thresholds};
use runner::sorting::sort_by_key;

/// Creates a scheme with these `thresholds`.
pub(super) fn new_scheme(thresholds: Thresholds) -> DynamicPartitionScheme {
    let Thresholds { split, merge } = thresholds.normalised();
    DynamicPartitionScheme::new(split as usize, merge as usize)
}

/// Returns all partitions, in the order of their ranges. A report shows only those around `key`.
pub(super) fn snapshot(scheme: &DynamicPartitionScheme, key: i64) -> Ranges {
    let mut all = Vec::new();
    for partition in &scheme.partitions {
        all.push(RangePartition {
            id: partition.id,
            start: partition.range_start,
            end: partition.range_end,
            size: partition.size as u64,
            node: partition.node.clone(),
        });
    }

    sort_by_key(&mut all, |range| (range.start, range.end, range.id));
    Ranges { all, key }
}

/// Returns the ID of the last partition that starts at or before `key`, or else `u32::MAX`.
fn id_of(scheme: &DynamicPartitionScheme, key: i64) -> u32 {
    let found = scheme
        .partitions
        .iter()
        .filter(|range| range.range_start <= key)
        .max_by_key(|range| (range.range_start, range.range_end, range.id));
    found.map_or(u32::MAX, |range| range.id)
}

/// Writes the size of partition `id` into its field, as the test of the course text does.
fn set_size(scheme: &mut DynamicPartitionScheme, id: u32, size: usize) {
    if let Some(partition) = scheme.partitions.iter_mut().find(|partition| partition.id == id) {
        partition.size = size;
    }
}

/// Sets the size of the partition of `key`.
pub(super) fn resize(scheme: &mut DynamicPartitionScheme, key: i64, size: u64) -> Ranges {
    let id = id_of(scheme, key);
    set_size(scheme, id, size as usize);
    snapshot(scheme, key)
}

/// Sets the node of the partition of `key`.
pub(super) fn relocate(scheme: &mut DynamicPartitionScheme, key: i64, node: String) -> Ranges {
    let id = id_of(scheme, key);
    if let Some(partition) = scheme.partitions.iter_mut().find(|partition| partition.id == id) {
        partition.node = node;
    }
    snapshot(scheme, key)
}

/// Calls `maybe_split` on the partition of `key`.
pub(super) fn split(scheme: &mut DynamicPartitionScheme, key: i64) -> (Option<u32>, Ranges) {
    let id = id_of(scheme, key);
    let new_id = DynamicPartitionScheme::maybe_split(scheme, id);
    (new_id, snapshot(scheme, key))
}

/// Calls `maybe_merge` on the partition of `key`.
pub(super) fn merge(scheme: &mut DynamicPartitionScheme, key: i64) -> (bool, Ranges) {
    let id = id_of(scheme, key);
    let has_merged = DynamicPartitionScheme::maybe_merge(scheme, id);
    (has_merged, snapshot(scheme, key))
}

/// Makes the partition of `key` oversized and splits it, a number of `times` or until it refuses.
pub(super) fn split_repeatedly(scheme: &mut DynamicPartitionScheme, key: i64, times: u8) -> Ranges {
    for _ in 0..times {
        let id = id_of(scheme, key);
        set_size(scheme, id, OVERSIZED as usize);
        if DynamicPartitionScheme::maybe_split(scheme, id).is_none() {
            break;
        }
    }
    snapshot(scheme, key)
}

/// Splits the last partition and merges it again, a number of `times`. Stops at a refusal, or once a
/// new ID is not unique, so that the result shows that ID.
pub(super) fn split_and_merge(scheme: &mut DynamicPartitionScheme, times: u32) -> Ranges {
    for _ in 0..times {
        let last = id_of(scheme, i64::MAX);
        set_size(scheme, last, OVERSIZED as usize);
        let Some(new_id) = DynamicPartitionScheme::maybe_split(scheme, last) else {
            break;
        };

        let with_new_id = scheme.partitions.iter().filter(|partition| partition.id == new_id);
        if with_new_id.count() > 1 {
            break;
        }

        for partition in &mut scheme.partitions {
            partition.size = 0;
        }
        let last = id_of(scheme, i64::MAX);
        if !DynamicPartitionScheme::maybe_merge(scheme, last) {
            break;
        }
    }
    snapshot(scheme, i64::MAX)
}
