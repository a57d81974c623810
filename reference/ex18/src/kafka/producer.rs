//! The Kafka producer.

use super::config::KafkaConfig;
use super::log::Topics;
use crate::{KafkaError, Message};

/// Appends messages to topics and reports the partition and offset of each.
#[derive(Debug)]
pub struct FutureProducer {
    config: KafkaConfig,
    /// The handle that consumers read through.
    pub topics: Topics,
}

impl FutureProducer {
    /// Creates a producer with its own empty simulated broker.
    pub fn new(config: KafkaConfig) -> Self {
        let topics = Topics::default();
        Self { config, topics }
    }

    /// Creates a topic. Fails if it already exists or `partitions` is 0.
    pub async fn create_topic(&self, topic: &str, partitions: u32) -> Result<(), KafkaError> {
        let servers = &self.config.bootstrap_servers;
        if partitions == 0 {
            return Err(KafkaError(format!("{servers}: topic `{topic}` needs a partition")));
        }
        if !self.topics.lock().create(topic, partitions) {
            return Err(KafkaError(format!("{servers}: topic `{topic}` exists")));
        }
        Ok(())
    }

    /// Appends a message and returns its partition and its offset. A topic that does not exist is
    /// created with one partition.
    pub async fn send(&self, topic: &str, key: Option<&str>, payload: &[u8]) -> Result<(i32, i64), KafkaError> {
        let message = Message {
            key: key.map(str::to_owned),
            ..Message::new(topic, payload.to_vec())
        };
        let (partition, offset) = self.topics.lock().append(message);
        self.topics.changed.notify_waiters();
        Ok((partition as i32, offset as i64))
    }
}
