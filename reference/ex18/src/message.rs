//! The message type shared by Kafka, NATS and RabbitMQ.

use std::hash::{BuildHasher, Hasher, RandomState};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

/// How messages are distributed among consumers.
#[derive(Clone, Debug)]
pub enum DeliveryPattern {
    /// One consumer receives each message: RabbitMQ, and a Kafka group.
    PointToPoint,
    /// All subscribers receive each message: NATS, and several Kafka groups.
    PubSub,
}

/// A message with its routing metadata.
#[derive(Clone, Debug)]
pub struct Message {
    /// A unique message ID.
    pub id: String,
    /// The topic, the subject or the routing key.
    pub topic: String,
    /// The partition of a Kafka topic.
    pub partition: u32,
    /// The position in the partition, starting at 0.
    pub offset: u64,
    /// The key that selects the Kafka partition.
    pub key: Option<String>,
    /// The message body.
    pub payload: Vec<u8>,
    /// The creation time, in milliseconds since the Unix epoch.
    pub timestamp: u64,
}

impl Message {
    /// Creates a message with a fresh ID, no key, and partition and offset 0.
    pub fn new(topic: &str, payload: Vec<u8>) -> Self {
        Self {
            id: unique_id(),
            topic: topic.to_owned(),
            partition: 0,
            offset: 0,
            key: None,
            payload,
            timestamp: now_millis(),
        }
    }

    /// Sets the partitioning key.
    pub fn with_key(mut self, key: &str) -> Self {
        self.key = Some(key.to_owned());
        self
    }
}

/// Returns the milliseconds since the Unix epoch, or 0 if the clock is set before it.
pub(crate) fn now_millis() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}

/// Builds an ID from a random per-process prefix and a counter. Timestamps would collide for
/// messages created in the same millisecond.
fn unique_id() -> String {
    static PROCESS: LazyLock<u64> = LazyLock::new(|| RandomState::new().build_hasher().finish());
    static COUNT: AtomicU64 = AtomicU64::new(0);
    format!("{:016x}-{}", *PROCESS, COUNT.fetch_add(1, Ordering::Relaxed))
}
