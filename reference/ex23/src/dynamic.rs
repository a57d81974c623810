//! Partitions that split when they are large and merge when they are small.

/// A range of keys.
#[derive(Debug, Clone)]
pub struct DynamicPartition {
    /// The unique partition ID.
    pub id: u32,
    /// The first key of the range.
    pub range_start: i64,
    /// The last key of the range. It is inclusive so that `i64::MAX` can be covered.
    pub range_end: i64,
    /// The amount of data in the partition.
    pub size: usize,
    /// The node that hosts the partition.
    pub node: String,
}

/// Divides the `i64` key space into ranges that can split and merge.
pub struct DynamicPartitionScheme {
    /// Sorted by range, with no gaps or overlaps.
    pub partitions: Vec<DynamicPartition>,
    split_threshold: usize,
    merge_threshold: usize,
    /// The next unused ID. Using `partitions.len()` would produce duplicates after a merge.
    next_id: u32,
}

impl DynamicPartitionScheme {
    /// Creates partition 0 on `node-0`, covering all keys. Partitions can split at a size of
    /// `split_threshold` or more, and merge below `merge_threshold`.
    #[must_use]
    pub fn new(split_threshold: usize, merge_threshold: usize) -> Self {
        let all = DynamicPartition {
            id: 0,
            range_start: i64::MIN,
            range_end: i64::MAX,
            size: 0,
            node: "node-0".to_owned(),
        };
        Self {
            partitions: vec![all],
            split_threshold,
            merge_threshold,
            next_id: 1,
        }
    }

    fn position(&self, partition_id: u32) -> Option<usize> {
        self.partitions
            .iter()
            .position(|partition| partition.id == partition_id)
    }

    /// Splits a partition in half if it is large enough and covers more than one key. Returns the
    /// ID of the new upper half, which stays on the same node.
    pub fn maybe_split(&mut self, partition_id: u32) -> Option<u32> {
        let at = self.position(partition_id)?;
        let left = &mut self.partitions[at];
        let width = left.range_end.abs_diff(left.range_start);
        if left.size < self.split_threshold || width == 0 {
            return None;
        }
        let mut right = left.clone();
        right.id = self.next_id;
        // Add half the width, because `(start + end) / 2` can overflow.
        left.range_end = left.range_start.wrapping_add_unsigned(width / 2);
        right.range_start = left.range_end + 1;
        left.size /= 2;
        // Subtract instead of halving, so that an odd size does not lose an entry.
        right.size -= left.size;
        self.partitions.insert(at + 1, right);
        self.next_id += 1;
        Some(self.next_id - 1)
    }

    /// Merges an undersized partition into its smaller neighbour, unless the result would reach the
    /// split threshold. Returns whether it merged.
    pub fn maybe_merge(&mut self, partition_id: u32) -> bool {
        let Some(at) = self.position(partition_id) else {
            return false;
        };
        let size = self.partitions[at].size;
        if size >= self.merge_threshold {
            return false;
        }
        let neighbours = [at.checked_sub(1), Some(at + 1)].into_iter().flatten();
        let neighbour = neighbours
            .filter(|next| {
                self.partitions
                    .get(*next)
                    .is_some_and(|next| next.size + size < self.split_threshold)
            })
            .min_by_key(|next| self.partitions[*next].size);
        let Some(neighbour) = neighbour else {
            return false;
        };
        let small = self.partitions[at].clone();
        // The neighbour keeps its ID and node, so only the undersized partition's data moves.
        let merged = &mut self.partitions[neighbour];
        merged.range_start = merged.range_start.min(small.range_start);
        merged.range_end = merged.range_end.max(small.range_end);
        merged.size += small.size;
        self.partitions.remove(at);
        true
    }
}
