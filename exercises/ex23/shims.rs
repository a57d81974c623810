//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl DynamicPartitionScheme {
    pub fn partitions(&self) -> Vec<crate::DynamicPartition> {
        let mut partitions = self.partitions.clone();
        partitions.sort_by_key(|partition| partition.range_start);
        partitions
    }

    pub fn set_size(&mut self, partition_id: u32, size: usize) {
        if let Some(partition) = self
            .partitions
            .iter_mut()
            .find(|partition| partition.id == partition_id)
        {
            partition.size = size;
        }
    }
}
