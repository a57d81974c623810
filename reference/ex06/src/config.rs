//! Broker, topic and consumer settings.

use crate::TopicId;

/// Broker settings. Topics can override the partition count, retention and message size.
#[derive(Debug, Clone)]
pub struct BrokerConfig {
    /// The partition count for topics created with `partitions: 0`.
    pub default_partitions: u32,
    /// How long messages are kept, in milliseconds.
    pub retention_ms: u64,
    /// The largest payload, in bytes.
    pub max_message_size: usize,
    /// How long a consumer has to acknowledge a message, in milliseconds.
    pub ack_timeout_ms: u64,
    /// How many messages a consumer may hold without having acknowledged them.
    pub max_unacked_messages: usize,
}

/// The delivery guarantee for a consumer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliverySemantics {
    /// Messages may be lost but are never redelivered. The offset is committed on delivery.
    AtMostOnce,
    /// Messages may be redelivered but are never lost. The offset is committed on acknowledgement.
    AtLeastOnce,
    /// The broker treats this as `AtLeastOnce`. The consumer must deduplicate by message ID.
    ExactlyOnce,
}

/// Topic settings.
#[derive(Debug, Clone)]
pub struct TopicConfig {
    /// The topic name.
    pub name: TopicId,
    /// How many partitions it has; 0 for the broker's default.
    pub partitions: u32,
    /// The retention period in milliseconds, or `None` for the broker's default.
    pub retention_ms: Option<u64>,
    /// The maximum payload size in bytes, or `None` for the broker's default.
    pub max_message_size: Option<usize>,
}

impl Default for BrokerConfig {
    /// Uses 4 partitions, 1 day of retention, a 1 MiB payload limit, a 30 s acknowledgement timeout
    /// and at most 1000 unacknowledged messages.
    fn default() -> Self {
        Self {
            default_partitions: 4,
            retention_ms: 24 * 60 * 60 * 1000,
            max_message_size: 1 << 20,
            ack_timeout_ms: 30_000,
            max_unacked_messages: 1000,
        }
    }
}
