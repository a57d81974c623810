//! EX06: a message queue.
//!
//! Replace each `todo!()` and choose the internal structure of [`MessageBroker`]. Keep the names
//! and types of this interface; the requirements are in the statement. You may split the code into
//! modules, provided that you re-export everything here.

use std::collections::HashMap;
use std::time::{Duration, Instant};

/// A topic's name.
pub type TopicId = String;

/// A partition's number in its topic, from 0.
pub type PartitionId = u32;

/// A consumer group's name.
pub type ConsumerGroupId = String;

/// A consumer's name in its group.
pub type ConsumerId = String;

/// A message's number in its partition, from 0.
pub type Offset = u64;

/// A message's ID, chosen by the publisher.
pub type MessageId = String;

/// The broker's configuration.
#[derive(Debug, Clone)]
pub struct BrokerConfig {
    /// The number of partitions of a topic that requests 0.
    pub default_partitions: u32,
    /// The retention time of messages, in milliseconds.
    pub retention_ms: u64,
    /// The maximum size of a message, in bytes.
    pub max_message_size: usize,
    /// The acknowledgement timeout, in milliseconds.
    pub ack_timeout_ms: u64,
    /// The maximum number of unacknowledged messages per consumer.
    pub max_unacked_messages: usize,
}

impl Default for BrokerConfig {
    fn default() -> Self {
        Self {
            default_partitions: 4,
            retention_ms: 86_400_000,
            max_message_size: 1_048_576,
            ack_timeout_ms: 30_000,
            max_unacked_messages: 1000,
        }
    }
}

/// A delivery guarantee (R7).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliverySemantics {
    /// A message may be lost, but never duplicated.
    AtMostOnce,
    /// A message may be duplicated, but never lost.
    AtLeastOnce,
    /// Like `AtLeastOnce`, with a consumer that recognises duplicates.
    ExactlyOnce,
}

/// A message as published.
#[derive(Debug, Clone)]
pub struct Message {
    /// The message's ID.
    pub id: MessageId,
    /// The key that determines the partition (R2).
    pub key: Option<Vec<u8>>,
    /// The message's content.
    pub payload: Vec<u8>,
    /// The message's headers.
    pub headers: HashMap<String, String>,
    /// The time at which the message was created.
    pub timestamp: Instant,
}

/// A message as delivered.
#[derive(Debug, Clone)]
pub struct ConsumedMessage {
    /// The message.
    pub message: Message,
    /// The message's topic.
    pub topic: TopicId,
    /// The message's partition.
    pub partition: PartitionId,
    /// The message's position in the partition.
    pub offset: Offset,
}

/// A topic's configuration.
#[derive(Debug, Clone)]
pub struct TopicConfig {
    /// The name.
    pub name: TopicId,
    /// The number of partitions; 0 means the broker's default.
    pub partitions: u32,
    /// The retention time, if it overrides the broker's (R12).
    pub retention_ms: Option<u64>,
    /// The maximum message size, if it overrides the broker's (R3).
    pub max_message_size: Option<usize>,
}

/// The location of a published message.
#[derive(Debug, Clone)]
pub struct PublishResult {
    /// The message's topic.
    pub topic: TopicId,
    /// The message's partition.
    pub partition: PartitionId,
    /// The message's position in the partition.
    pub offset: Offset,
    /// The message's ID.
    pub message_id: MessageId,
}

/// Statistics on the broker's contents (R13).
#[derive(Debug, Clone)]
pub struct BrokerStats {
    /// The number of retained messages.
    pub total_messages: u64,
    /// The number of topics.
    pub total_topics: usize,
    /// The number of partitions over all topics.
    pub total_partitions: usize,
    /// The number of groups.
    pub total_consumer_groups: usize,
    /// The number of retained messages in each topic.
    pub messages_per_topic: HashMap<TopicId, u64>,
}

/// The reason for which the broker refuses an operation.
#[derive(Debug, thiserror::Error)]
pub enum BrokerError {
    /// No topic has this name.
    #[error("Topic not found: {0}")]
    TopicNotFound(TopicId),
    /// A topic already has this name.
    #[error("Topic already exists: {0}")]
    TopicAlreadyExists(TopicId),
    /// The topic has no such partition.
    #[error("Partition not found: {0}:{1}")]
    PartitionNotFound(TopicId, PartitionId),
    /// No consumer has joined a group of this name.
    #[error("Consumer group not found: {0}")]
    GroupNotFound(ConsumerGroupId),
    /// The consumer is not a member of the group.
    #[error("Consumer not registered: {0}")]
    ConsumerNotRegistered(ConsumerId),
    /// The payload is too large.
    #[error("Message too large: {size} > {max}")]
    MessageTooLarge {
        /// The payload's size.
        size: usize,
        /// The limit.
        max: usize,
    },
    /// The partition has no such offset.
    #[error("Invalid offset: {requested}, valid range: [{min}, {max}]")]
    InvalidOffset {
        /// The requested offset.
        requested: Offset,
        /// The first retained offset.
        min: Offset,
        /// The end of the partition.
        max: Offset,
    },
    /// The consumer must acknowledge messages first (R10).
    #[error("Too many unacked messages")]
    TooManyUnacked,
}

/// The message broker.
#[derive(Debug)]
pub struct MessageBroker {
    // Your choice.
}

impl MessageBroker {
    /// Creates a broker without topics.
    pub fn new(_config: BrokerConfig) -> Self {
        todo!()
    }

    /// Creates a topic (R1).
    pub fn create_topic(&mut self, _config: TopicConfig) -> Result<(), BrokerError> {
        todo!()
    }

    /// Deletes a topic and its messages (R1).
    pub fn delete_topic(&mut self, _topic: &TopicId) -> Result<(), BrokerError> {
        todo!()
    }

    /// Returns the names of all topics.
    pub fn list_topics(&self) -> Vec<TopicId> {
        todo!()
    }

    /// Returns a topic's configuration, if the topic exists.
    pub fn get_topic_config(&self, _topic: &TopicId) -> Option<TopicConfig> {
        todo!()
    }

    /// Publishes a message to the partition that its key determines (R2, R3).
    pub fn publish(&mut self, _topic: &TopicId, _message: Message) -> Result<PublishResult, BrokerError> {
        todo!()
    }

    /// Publishes messages in order (R2, R3).
    pub fn publish_batch(
        &mut self,
        _topic: &TopicId,
        _messages: Vec<Message>,
    ) -> Result<Vec<PublishResult>, BrokerError> {
        todo!()
    }

    /// Creates or joins a group (R5, R6).
    pub fn join_group(
        &mut self,
        _group_id: ConsumerGroupId,
        _consumer_id: ConsumerId,
        _topics: Vec<TopicId>,
        _semantics: DeliverySemantics,
    ) -> Result<(), BrokerError> {
        todo!()
    }

    /// Leaves a group (R6, R8).
    pub fn leave_group(&mut self, _group_id: &ConsumerGroupId, _consumer_id: &ConsumerId) -> Result<(), BrokerError> {
        todo!()
    }

    /// Reassigns a group's partitions (R6).
    pub fn rebalance_group(&mut self, _group_id: &ConsumerGroupId) -> Result<(), BrokerError> {
        todo!()
    }

    /// Delivers messages to a consumer (R4, R10).
    pub fn poll(
        &mut self,
        _group_id: &ConsumerGroupId,
        _consumer_id: &ConsumerId,
        _max_messages: usize,
        _timeout: Duration,
    ) -> Result<Vec<ConsumedMessage>, BrokerError> {
        todo!()
    }

    /// Acknowledges messages, and all those before them (R8).
    pub fn acknowledge(
        &mut self,
        _group_id: &ConsumerGroupId,
        _consumer_id: &ConsumerId,
        _offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError> {
        todo!()
    }

    /// Rejects messages (R8).
    pub fn nack(
        &mut self,
        _group_id: &ConsumerGroupId,
        _consumer_id: &ConsumerId,
        _offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError> {
        todo!()
    }

    /// Commits offsets (R9).
    pub fn commit_offsets(
        &mut self,
        _group_id: &ConsumerGroupId,
        _consumer_id: &ConsumerId,
        _offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError> {
        todo!()
    }

    /// Returns a group's committed offsets (R9).
    pub fn get_committed_offsets(&self, _group_id: &ConsumerGroupId) -> HashMap<(TopicId, PartitionId), Offset> {
        todo!()
    }

    /// Resumes reading at an offset (R11).
    pub fn seek(
        &mut self,
        _group_id: &ConsumerGroupId,
        _consumer_id: &ConsumerId,
        _topic: &TopicId,
        _partition: PartitionId,
        _offset: Offset,
    ) -> Result<(), BrokerError> {
        todo!()
    }

    /// Resumes reading at the first retained message (R11).
    pub fn seek_to_beginning(
        &mut self,
        _group_id: &ConsumerGroupId,
        _consumer_id: &ConsumerId,
        _topic: &TopicId,
        _partition: PartitionId,
    ) -> Result<(), BrokerError> {
        todo!()
    }

    /// Resumes reading at the next message to be published (R11).
    pub fn seek_to_end(
        &mut self,
        _group_id: &ConsumerGroupId,
        _consumer_id: &ConsumerId,
        _topic: &TopicId,
        _partition: PartitionId,
    ) -> Result<(), BrokerError> {
        todo!()
    }

    /// Deletes the expired messages and returns their number (R12).
    pub fn cleanup_expired(&mut self) -> usize {
        todo!()
    }

    /// Returns statistics on the broker's contents (R13).
    pub fn stats(&self) -> BrokerStats {
        todo!()
    }
}
