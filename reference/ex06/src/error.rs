//! Broker errors.

use crate::{ConsumerGroupId, ConsumerId, Offset, PartitionId, TopicId};

/// An error from a broker operation.
#[derive(Debug, thiserror::Error)]
pub enum BrokerError {
    /// No topic has this name.
    #[error("Topic not found: {0}")]
    TopicNotFound(TopicId),
    /// A topic has this name already.
    #[error("Topic already exists: {0}")]
    TopicAlreadyExists(TopicId),
    /// The partition number is out of range for the topic.
    #[error("Partition not found: {0}:{1}")]
    PartitionNotFound(TopicId, PartitionId),
    /// The consumer group does not exist.
    #[error("Consumer group not found: {0}")]
    GroupNotFound(ConsumerGroupId),
    /// The consumer is not a member of the group.
    #[error("Consumer not registered: {0}")]
    ConsumerNotRegistered(ConsumerId),
    /// The payload is larger than the topic allows.
    #[error("Message too large: {size} > {max}")]
    MessageTooLarge {
        /// The payload size, in bytes.
        size: usize,
        /// The maximum size, in bytes.
        max: usize,
    },
    /// The offset is out of range for the partition.
    #[error("Invalid offset: {requested}, valid range: [{min}, {max}]")]
    InvalidOffset {
        /// The offset asked for.
        requested: Offset,
        /// The offset of the oldest retained message.
        min: Offset,
        /// One past the offset of the newest message.
        max: Offset,
    },
    /// The consumer has reached its limit of unacknowledged messages.
    #[error("Too many unacked messages")]
    TooManyUnacked,
}
