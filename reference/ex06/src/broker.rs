//! Topic management, publishing, retention and statistics. See `consuming` for consumer operations.

use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, Instant};

use crate::group::Group;
use crate::topic::Topic;
use crate::{BrokerConfig, BrokerError, ConsumerGroupId, Message, PublishResult, TopicConfig, TopicId};

/// A broker: topics and the groups that read them.
#[derive(Debug)]
pub struct MessageBroker {
    pub(crate) config: BrokerConfig,
    pub(crate) topics: BTreeMap<TopicId, Topic>,
    pub(crate) groups: BTreeMap<ConsumerGroupId, Group>,
}

/// A snapshot of broker statistics.
#[derive(Debug, Clone)]
pub struct BrokerStats {
    /// The number of retained messages.
    pub total_messages: u64,
    /// The number of topics.
    pub total_topics: usize,
    /// The number of partitions across all topics.
    pub total_partitions: usize,
    /// The number of consumer groups, including empty ones.
    pub total_consumer_groups: usize,
    /// The number of retained messages per topic.
    pub messages_per_topic: HashMap<TopicId, u64>,
}

impl MessageBroker {
    /// A broker without topics.
    pub fn new(config: BrokerConfig) -> Self {
        Self {
            config,
            topics: BTreeMap::new(),
            groups: BTreeMap::new(),
        }
    }

    /// Creates a topic.
    ///
    /// ```
    /// use ex06::{BrokerConfig, BrokerError, MessageBroker, TopicConfig};
    ///
    /// let mut broker = MessageBroker::new(BrokerConfig::default());
    /// let topic = TopicConfig { name: "orders".into(), partitions: 0, retention_ms: None, max_message_size: None };
    /// broker.create_topic(topic.clone())?;
    /// assert_eq!(broker.stats().total_partitions, 4);
    /// assert!(matches!(broker.create_topic(topic), Err(BrokerError::TopicAlreadyExists(_))));
    /// # Ok::<(), BrokerError>(())
    /// ```
    pub fn create_topic(&mut self, mut config: TopicConfig) -> Result<(), BrokerError> {
        if self.topics.contains_key(&config.name) {
            return Err(BrokerError::TopicAlreadyExists(config.name));
        }
        if config.partitions == 0 {
            config.partitions = self.config.default_partitions.max(1);
        }
        self.topics.insert(config.name.clone(), Topic::new(config));
        Ok(())
    }

    /// Deletes a topic with its messages, subscriptions and group offsets.
    pub fn delete_topic(&mut self, topic: &TopicId) -> Result<(), BrokerError> {
        if self.topics.remove(topic).is_none() {
            return Err(BrokerError::TopicNotFound(topic.clone()));
        }
        for group in self.groups.values_mut() {
            group.forget(topic);
        }
        Ok(())
    }

    /// The names of all topics, sorted.
    pub fn list_topics(&self) -> Vec<TopicId> {
        self.topics.keys().cloned().collect()
    }

    /// Returns a topic's configuration, with the actual partition count filled in.
    pub fn get_topic_config(&self, topic: &TopicId) -> Option<TopicConfig> {
        self.topics.get(topic).map(|topic| topic.config.clone())
    }

    /// Publishes a message. The partition is chosen by key hash, or round-robin if there is no key.
    pub fn publish(&mut self, topic: &TopicId, message: Message) -> Result<PublishResult, BrokerError> {
        let max_size = self.config.max_message_size;
        let found = self.find(topic)?;
        check_size(found, &message, max_size)?;
        Ok(store(found, message))
    }

    /// Publishes messages in order. Publishes none if any message is too large.
    pub fn publish_batch(
        &mut self,
        topic: &TopicId,
        messages: Vec<Message>,
    ) -> Result<Vec<PublishResult>, BrokerError> {
        let max_size = self.config.max_message_size;
        let found = self.find(topic)?;
        for message in &messages {
            check_size(found, message, max_size)?;
        }
        Ok(messages.into_iter().map(|message| store(found, message)).collect())
    }

    /// Removes messages older than their topic's retention period and returns the number removed.
    pub fn cleanup_expired(&mut self) -> usize {
        let now = Instant::now();
        let mut removed = 0;
        for topic in self.topics.values_mut() {
            let retention = topic.config.retention_ms.unwrap_or(self.config.retention_ms);
            let retention = Duration::from_millis(retention);
            removed += topic.logs_mut().map(|log| log.forget(retention, now)).sum::<usize>();
        }
        removed
    }

    /// Returns the current statistics.
    pub fn stats(&self) -> BrokerStats {
        let messages_per_topic: HashMap<_, _> = self
            .topics
            .iter()
            .map(|(name, topic)| (name.clone(), topic.len()))
            .collect();
        BrokerStats {
            total_messages: messages_per_topic.values().sum(),
            total_topics: self.topics.len(),
            total_partitions: self.topics.values().map(|topic| topic.logs().count()).sum(),
            total_consumer_groups: self.groups.len(),
            messages_per_topic,
        }
    }

    /// Returns the topic, or `TopicNotFound`.
    fn find(&mut self, topic: &TopicId) -> Result<&mut Topic, BrokerError> {
        let found = self.topics.get_mut(topic);
        found.ok_or_else(|| BrokerError::TopicNotFound(topic.clone()))
    }
}

/// Checks the payload size against the topic's limit, or against `max` if the topic has none.
fn check_size(topic: &Topic, message: &Message, max: usize) -> Result<(), BrokerError> {
    let max = topic.config.max_message_size.unwrap_or(max);
    let size = message.payload.len();
    if size > max {
        return Err(BrokerError::MessageTooLarge { size, max });
    }
    Ok(())
}

fn store(topic: &mut Topic, message: Message) -> PublishResult {
    let message_id = message.id.clone();
    let (partition, offset) = topic.append(message);
    PublishResult {
        topic: topic.config.name.clone(),
        partition,
        offset,
        message_id,
    }
}
