//! Partitioning, in another way than the reference: jump hashing instead of a ring, half-open ranges in no order, plans that
//! move one partition at a time, flat indexes.

mod gathering;
mod indexes;
mod partitioner;
mod ranges;
mod rebalancer;

pub use gathering::ScatterGather;
pub use indexes::{GlobalSecondaryIndex, LocalSecondaryIndex, SecondaryIndexType};
pub use partitioner::{
    HorizontalPartition, PartitionKey, PartitionRouter, PartitionStrategy, Partitioner, VerticalPartition,
};
pub use ranges::{DynamicPartition, DynamicPartitionScheme, FixedPartitionScheme};
pub use rebalancer::{HotSpotDetector, PartitionRebalancer, RebalanceStrategy};
