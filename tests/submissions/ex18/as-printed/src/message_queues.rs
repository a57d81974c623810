//! Message queues, as the course sketches them.

mod nats;
mod rabbit;
mod redis;

pub use nats::{NatsClient, NatsError, NatsSubscription, nats_connect};
pub use rabbit::{RabbitChannel, RabbitConnection, RabbitConsumer, RabbitError};
pub use redis::{ConsumerGroup, RedisError, RedisStreams, StreamEntry};

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tokio::sync::RwLock;

/// How messages are delivered.
#[derive(Clone, Debug)]
pub enum DeliveryPattern {
    /// To one consumer.
    PointToPoint,
    /// To all subscribers.
    PubSub,
}

/// A message.
#[derive(Clone, Debug)]
pub struct Message {
    /// Its id.
    pub id: String,
    /// Its topic.
    pub topic: String,
    /// Its partition.
    pub partition: u32,
    /// Its offset.
    pub offset: u64,
    /// Its key.
    pub key: Option<String>,
    /// Its payload.
    pub payload: Vec<u8>,
    /// Its time.
    pub timestamp: u64,
}

impl Message {
    /// A message of now.
    pub fn new(topic: &str, payload: Vec<u8>) -> Self {
        let now = clock();
        let id = format!("{now:x}");
        Message { id, topic: topic.to_string(), partition: 0, offset: 0, key: None, payload, timestamp: now }
    }

    /// With a key.
    pub fn with_key(mut self, key: &str) -> Self {
        self.key.replace(key.to_string());
        self
    }
}

/// The time in milliseconds.
pub(crate) fn clock() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as u64
}

/// The configuration of Kafka.
#[derive(Clone, Debug)]
pub struct KafkaConfig {
    /// Where the servers are.
    pub bootstrap_servers: String,
    /// The group.
    pub group_id: Option<String>,
    /// Where to begin.
    pub auto_offset_reset: String,
}

impl KafkaConfig {
    /// Without a group.
    pub fn new(servers: &str) -> Self {
        KafkaConfig {
            bootstrap_servers: servers.to_string(),
            group_id: None,
            auto_offset_reset: "earliest".to_string(),
        }
    }

    /// With a group.
    pub fn group_id(mut self, id: &str) -> Self {
        self.group_id.replace(id.to_string());
        self
    }
}

/// Messages by topic.
pub type Topics = Arc<RwLock<HashMap<String, VecDeque<Message>>>>;

/// Sends.
pub struct FutureProducer {
    topics: Topics,
}

impl FutureProducer {
    /// Nothing was sent.
    pub fn new(_config: KafkaConfig) -> Self {
        FutureProducer { topics: Topics::default() }
    }

    /// Sends to the only partition there is.
    pub async fn send(&self, topic: &str, key: Option<&str>, payload: &[u8]) -> Result<(i32, i64), KafkaError> {
        let mut message = Message::new(topic, payload.to_vec());
        message.key = key.map(|key| key.to_string());
        let mut all = self.topics.write().await;
        let log = all.entry(topic.to_string()).or_default();
        message.offset = log.len() as u64;
        let place = (0, log.len() as i64);
        log.push_back(message);
        Ok(place)
    }
}

/// Reads.
pub struct StreamConsumer {
    topics: Topics,
    names: Vec<String>,
    next: HashMap<String, u64>,
}

impl StreamConsumer {
    /// Reads nothing.
    pub fn new(_config: KafkaConfig, topics: Topics) -> Self {
        StreamConsumer { topics, names: Vec::new(), next: HashMap::new() }
    }

    /// Reads these.
    pub fn subscribe(&mut self, topics: &[&str]) {
        self.names = topics.iter().map(|name| name.to_string()).collect();
    }

    /// The first message of the first topic that has one.
    pub async fn poll(&mut self, _timeout: Duration) -> Option<Message> {
        let all = self.topics.read().await;
        for name in &self.names {
            let next = self.next.get(name).copied().unwrap_or_default();
            let message = all.get(name).and_then(|log| log.get(next as usize));
            if let Some(message) = message {
                self.next.insert(name.clone(), next + 1);
                return Some(message.clone());
            }
        }
        None
    }
}

/// What Kafka says.
#[derive(Debug)]
pub struct KafkaError(pub String);
