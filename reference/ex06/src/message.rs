//! Message types and identifiers.

use std::collections::HashMap;
use std::time::Instant;

/// The name of a topic.
pub type TopicId = String;
/// The number of a partition in its topic, from 0.
pub type PartitionId = u32;
/// The name of a group of consumers.
pub type ConsumerGroupId = String;
/// The name of a consumer in its group.
pub type ConsumerId = String;
/// The number of a message in its partition, from 0.
pub type Offset = u64;
/// A message ID, chosen by the producer.
pub type MessageId = String;

/// A message created by a producer.
#[derive(Debug, Clone)]
pub struct Message {
    /// The message ID.
    pub id: MessageId,
    /// The partitioning key. Messages with the same key stay in order.
    pub key: Option<Vec<u8>>,
    /// The message body.
    pub payload: Vec<u8>,
    /// Application-defined metadata.
    pub headers: HashMap<String, String>,
    /// The creation time, from which retention is measured.
    pub timestamp: Instant,
}

/// A delivered message and its location.
#[derive(Debug, Clone)]
pub struct ConsumedMessage {
    /// The message.
    pub message: Message,
    /// Its topic.
    pub topic: TopicId,
    /// Its partition.
    pub partition: PartitionId,
    /// The message's offset in the partition.
    pub offset: Offset,
}

/// Where a message was stored.
#[derive(Debug, Clone)]
pub struct PublishResult {
    /// Its topic.
    pub topic: TopicId,
    /// Its partition.
    pub partition: PartitionId,
    /// The message's offset in the partition.
    pub offset: Offset,
    /// The ID of the published message.
    pub message_id: MessageId,
}
