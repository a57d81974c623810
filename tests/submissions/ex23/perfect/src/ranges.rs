//! Schemes.

/// Fixed.
pub struct FixedPartitionScheme {
    nodes: Vec<Option<String>>,
}

impl FixedPartitionScheme {
    /// All of them, nowhere.
    pub fn new(num_partitions: u32) -> Self {
        Self {
            nodes: vec![None; num_partitions as usize],
        }
    }

    /// There.
    pub fn assign_partition(&mut self, partition: u32, node: String) {
        if let Some(place) = self.nodes.get_mut(partition as usize) {
            *place = Some(node);
        }
    }

    /// Where.
    pub fn get_node(&self, partition: u32) -> Option<&String> {
        self.nodes.get(partition as usize)?.as_ref()
    }
}

/// A range, without its end, unless that is the end of all keys.
#[derive(Debug, Clone)]
pub struct DynamicPartition {
    /// Number.
    pub id: u32,
    /// First key.
    pub range_start: i64,
    /// The first key behind it.
    pub range_end: i64,
    /// Entries.
    pub size: usize,
    /// Place.
    pub node: String,
}

/// Ranges in no order.
pub struct DynamicPartitionScheme {
    partitions: Vec<DynamicPartition>,
    large: usize,
    small: usize,
}

impl DynamicPartitionScheme {
    /// One range.
    pub fn new(split_threshold: usize, merge_threshold: usize) -> Self {
        let all = DynamicPartition {
            id: 0,
            range_start: i64::MIN,
            range_end: i64::MAX,
            size: 0,
            node: "node-0".into(),
        };
        Self {
            partitions: vec![all],
            large: split_threshold,
            small: merge_threshold,
        }
    }

    fn find(&self, id: u32) -> Option<&DynamicPartition> {
        self.partitions.iter().find(|range| range.id == id)
    }

    /// Cuts the left third off, as a partition with a new number.
    pub fn maybe_split(&mut self, partition_id: u32) -> Option<u32> {
        let mut old = self.find(partition_id)?.clone();
        let width = i128::from(old.range_end) - i128::from(old.range_start);
        let cut = (i128::from(old.range_start) + width / 3) as i64;
        let cut = cut + i64::from(width == 2);
        if old.size < self.large || cut == old.range_start {
            return None;
        }
        let id = self.partitions.iter().map(|range| range.id).max()? + 1;
        let left = DynamicPartition {
            id,
            range_end: cut,
            size: old.size.div_ceil(2),
            ..old.clone()
        };
        old.range_start = cut;
        old.size -= left.size;
        self.partitions.retain(|range| range.id != partition_id);
        self.partitions.extend([old, left]);
        Some(id)
    }

    /// Takes in the next range, or the one before if there is none.
    pub fn maybe_merge(&mut self, partition_id: u32) -> bool {
        let Some(own) = self.find(partition_id).cloned() else {
            return false;
        };
        let next = self.partitions.iter().find(|range| range.range_start == own.range_end);
        let other = next.or_else(|| self.partitions.iter().find(|range| range.range_end == own.range_start));
        let Some(other) = other.cloned() else {
            return false;
        };
        if own.size >= self.small {
            return false;
        }
        self.partitions.retain(|range| ![own.id, other.id].contains(&range.id));
        let merged = DynamicPartition {
            range_start: own.range_start.min(other.range_start),
            range_end: own.range_end.max(other.range_end),
            size: own.size + other.size,
            ..own
        };
        self.partitions.push(merged);
        true
    }
}
