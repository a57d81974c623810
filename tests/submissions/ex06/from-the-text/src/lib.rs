//! An in-memory partitioned log with consumer groups.
//!
//! Acknowledged and committed offsets name the last processed message, cumulatively.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, Instant};
use thiserror::Error;

pub type TopicId = String;
pub type PartitionId = u32;
pub type ConsumerGroupId = String;
pub type ConsumerId = String;
pub type Offset = u64;
pub type MessageId = String;

#[derive(Debug, Clone)]
pub struct BrokerConfig {
    pub default_partitions: u32,
    pub retention_ms: u64,
    pub max_message_size: usize,
    pub ack_timeout_ms: u64,
    pub max_unacked_messages: usize,
}

impl Default for BrokerConfig {
    fn default() -> Self {
        Self {
            default_partitions: 4,
            retention_ms: 86400000,
            max_message_size: 1048576,
            ack_timeout_ms: 30000,
            max_unacked_messages: 1000,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeliverySemantics {
    AtMostOnce,
    AtLeastOnce,
    ExactlyOnce,
}

#[derive(Debug, Clone)]
pub struct Message {
    pub id: MessageId,
    pub key: Option<Vec<u8>>,
    pub payload: Vec<u8>,
    pub headers: HashMap<String, String>,
    pub timestamp: Instant,
}

#[derive(Debug, Clone)]
pub struct ConsumedMessage {
    pub message: Message,
    pub topic: TopicId,
    pub partition: PartitionId,
    pub offset: Offset,
}

#[derive(Debug, Clone)]
pub struct TopicConfig {
    pub name: TopicId,
    pub partitions: u32,
    pub retention_ms: Option<u64>,
    pub max_message_size: Option<usize>,
}

#[derive(Debug, Clone)]
pub struct PublishResult {
    pub topic: TopicId,
    pub partition: PartitionId,
    pub offset: Offset,
    pub message_id: MessageId,
}

#[derive(Debug, Error)]
pub enum BrokerError {
    #[error("Topic not found: {0}")]
    TopicNotFound(TopicId),
    #[error("Topic already exists: {0}")]
    TopicAlreadyExists(TopicId),
    #[error("Partition not found: {0}:{1}")]
    PartitionNotFound(TopicId, PartitionId),
    #[error("Consumer group not found: {0}")]
    GroupNotFound(ConsumerGroupId),
    #[error("Consumer not registered: {0}")]
    ConsumerNotRegistered(ConsumerId),
    #[error("Message too large: {size} > {max}")]
    MessageTooLarge { size: usize, max: usize },
    #[error("Invalid offset: {requested}, valid range: [{min}, {max}]")]
    InvalidOffset {
        requested: Offset,
        min: Offset,
        max: Offset,
    },
    #[error("Too many unacked messages")]
    TooManyUnacked,
}

#[derive(Debug, Clone)]
pub struct BrokerStats {
    pub total_messages: u64,
    pub total_topics: usize,
    pub total_partitions: usize,
    pub total_consumer_groups: usize,
    pub messages_per_topic: HashMap<TopicId, u64>,
}

type PartitionKey = (TopicId, PartitionId);

#[derive(Default)]
struct Log {
    start: Offset,
    messages: VecDeque<Message>,
}

impl Log {
    fn end(&self) -> Offset {
        self.start + self.messages.len() as Offset
    }
}

struct Topic {
    config: TopicConfig,
    logs: Vec<Log>,
    unkeyed: usize,
}

struct Consumer {
    topics: Vec<TopicId>,
    semantics: DeliverySemantics,
    polls: usize,
}

/// A group's progress through one partition.
#[derive(Default)]
struct Cursor {
    owner: Option<ConsumerId>,
    next: Offset,
    committed: Option<Offset>,
    in_flight: BTreeMap<Offset, Instant>,
}

impl Cursor {
    /// Makes the unacknowledged messages from `from` on deliverable again.
    fn requeue(&mut self, from: Offset) {
        if let Some((first, _)) = self.in_flight.split_off(&from).pop_first() {
            self.next = first;
        }
    }

    fn commit(&mut self, offset: Offset) {
        self.in_flight.retain(|&o, _| o > offset);
        self.next = self.next.max(offset + 1);
        self.committed = self.committed.max(Some(offset));
    }
}

#[derive(Default)]
struct Group {
    consumers: BTreeMap<ConsumerId, Consumer>,
    cursors: BTreeMap<PartitionKey, Cursor>,
    /// Where each message id was first delivered, for exactly-once consumers.
    seen: HashMap<(TopicId, MessageId), (PartitionId, Offset)>,
}

impl Group {
    fn owned(&mut self, consumer: &ConsumerId, key: &PartitionKey) -> Option<&mut Cursor> {
        self.cursors
            .get_mut(key)
            .filter(|c| c.owner.as_ref() == Some(consumer))
    }

    fn rebalance(&mut self, topics: &BTreeMap<TopicId, Topic>) {
        let mut turn = 0;
        for (name, topic) in topics {
            let subscribers: Vec<_> = self
                .consumers
                .iter()
                .filter(|(_, c)| c.topics.contains(name))
                .map(|(id, _)| id)
                .collect();
            for partition in 0..topic.config.partitions {
                let owner = (!subscribers.is_empty()).then(|| {
                    turn += 1;
                    subscribers[(turn - 1) % subscribers.len()].clone()
                });
                let cursor = self.cursors.entry((name.clone(), partition)).or_default();
                if cursor.owner != owner {
                    cursor.requeue(0);
                    cursor.owner = owner;
                }
            }
        }
    }
}

fn group_of<'a>(
    groups: &'a mut HashMap<ConsumerGroupId, Group>,
    group_id: &ConsumerGroupId,
    consumer_id: &ConsumerId,
) -> Result<&'a mut Group, BrokerError> {
    let group = groups
        .get_mut(group_id)
        .ok_or_else(|| BrokerError::GroupNotFound(group_id.clone()))?;
    if !group.consumers.contains_key(consumer_id) {
        return Err(BrokerError::ConsumerNotRegistered(consumer_id.clone()));
    }
    Ok(group)
}

pub struct MessageBroker {
    config: BrokerConfig,
    topics: BTreeMap<TopicId, Topic>,
    groups: HashMap<ConsumerGroupId, Group>,
}

impl MessageBroker {
    pub fn new(config: BrokerConfig) -> Self {
        Self {
            config,
            topics: BTreeMap::new(),
            groups: HashMap::new(),
        }
    }

    /// Zero partitions stands for the broker's default.
    pub fn create_topic(&mut self, mut config: TopicConfig) -> Result<(), BrokerError> {
        if self.topics.contains_key(&config.name) {
            return Err(BrokerError::TopicAlreadyExists(config.name));
        }
        if config.partitions == 0 {
            config.partitions = self.config.default_partitions.max(1);
        }
        let logs = (0..config.partitions).map(|_| Log::default()).collect();
        self.topics.insert(
            config.name.clone(),
            Topic {
                config,
                logs,
                unkeyed: 0,
            },
        );
        Ok(())
    }

    pub fn delete_topic(&mut self, topic: &TopicId) -> Result<(), BrokerError> {
        self.topic(topic)?;
        self.topics.remove(topic);
        for group in self.groups.values_mut() {
            group.cursors.retain(|(t, _), _| t != topic);
            group.seen.retain(|(t, _), _| t != topic);
            for consumer in group.consumers.values_mut() {
                consumer.topics.retain(|t| t != topic);
            }
        }
        Ok(())
    }

    pub fn list_topics(&self) -> Vec<TopicId> {
        self.topics.keys().cloned().collect()
    }

    pub fn get_topic_config(&self, topic: &TopicId) -> Option<TopicConfig> {
        self.topics.get(topic).map(|t| t.config.clone())
    }

    pub fn publish(
        &mut self,
        topic: &TopicId,
        message: Message,
    ) -> Result<PublishResult, BrokerError> {
        Ok(self.publish_batch(topic, vec![message])?.remove(0))
    }

    /// Appends all the messages or none.
    pub fn publish_batch(
        &mut self,
        topic: &TopicId,
        messages: Vec<Message>,
    ) -> Result<Vec<PublishResult>, BrokerError> {
        let state = self
            .topics
            .get_mut(topic)
            .ok_or_else(|| BrokerError::TopicNotFound(topic.clone()))?;
        let max = state
            .config
            .max_message_size
            .unwrap_or(self.config.max_message_size);
        if let Some(size) = messages.iter().map(|m| m.payload.len()).find(|&s| s > max) {
            return Err(BrokerError::MessageTooLarge { size, max });
        }
        let mut results = Vec::new();
        for message in messages {
            let slot = match &message.key {
                Some(key) => {
                    let mut hasher = DefaultHasher::new();
                    key.hash(&mut hasher);
                    hasher.finish() as usize
                }
                None => {
                    state.unkeyed += 1;
                    state.unkeyed - 1
                }
            };
            let index = slot % state.logs.len();
            let log = &mut state.logs[index];
            results.push(PublishResult {
                topic: topic.clone(),
                partition: index as PartitionId,
                offset: log.end(),
                message_id: message.id.clone(),
            });
            log.messages.push_back(message);
        }
        Ok(results)
    }

    pub fn join_group(
        &mut self,
        group_id: ConsumerGroupId,
        consumer_id: ConsumerId,
        topics: Vec<TopicId>,
        semantics: DeliverySemantics,
    ) -> Result<(), BrokerError> {
        for topic in &topics {
            self.topic(topic)?;
        }
        let group = self.groups.entry(group_id).or_default();
        group.consumers.insert(
            consumer_id,
            Consumer {
                topics,
                semantics,
                polls: 0,
            },
        );
        group.rebalance(&self.topics);
        Ok(())
    }

    pub fn leave_group(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
    ) -> Result<(), BrokerError> {
        let group = group_of(&mut self.groups, group_id, consumer_id)?;
        group.consumers.remove(consumer_id);
        self.rebalance_group(group_id)
    }

    /// Never waits: nobody can publish while the broker is borrowed.
    pub fn poll(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        max_messages: usize,
        _timeout: Duration,
    ) -> Result<Vec<ConsumedMessage>, BrokerError> {
        let group = group_of(&mut self.groups, group_id, consumer_id)?;
        let consumer = group.consumers.get_mut(consumer_id).expect("checked above");
        let ack_timeout = Duration::from_millis(self.config.ack_timeout_ms);
        let mut owned: Vec<_> = group
            .cursors
            .iter_mut()
            .filter(|(_, c)| c.owner.as_ref() == Some(consumer_id))
            .collect();
        // Rotate so that a busy partition cannot starve the others.
        let first = consumer.polls % owned.len().max(1);
        owned.rotate_left(first);
        consumer.polls += 1;
        let mut unacked = 0;
        for (_, cursor) in &mut owned {
            let oldest = cursor.in_flight.values().next();
            if oldest.is_some_and(|sent| sent.elapsed() >= ack_timeout) {
                cursor.requeue(0);
            }
            unacked += cursor.in_flight.len();
        }
        let needs_ack = consumer.semantics != DeliverySemantics::AtMostOnce;
        let mut limit = max_messages;
        if needs_ack {
            if unacked >= self.config.max_unacked_messages {
                return Err(BrokerError::TooManyUnacked);
            }
            limit = limit.min(self.config.max_unacked_messages - unacked);
        }
        let mut batch = Vec::new();
        for ((topic, partition), cursor) in owned {
            let log = &self.topics[topic].logs[*partition as usize];
            cursor.next = cursor.next.max(log.start);
            while cursor.next < log.end() && batch.len() < limit {
                let offset = cursor.next;
                cursor.next += 1;
                let message = log.messages[(offset - log.start) as usize].clone();
                if consumer.semantics == DeliverySemantics::ExactlyOnce {
                    let place = (*partition, offset);
                    let entry = group.seen.entry((topic.clone(), message.id.clone()));
                    if *entry.or_insert(place) != place {
                        continue;
                    }
                }
                if needs_ack {
                    cursor.in_flight.insert(offset, Instant::now());
                } else {
                    cursor.commit(offset);
                }
                batch.push(ConsumedMessage {
                    message,
                    topic: topic.clone(),
                    partition: *partition,
                    offset,
                });
            }
        }
        Ok(batch)
    }

    pub fn acknowledge(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError> {
        self.commit_offsets(group_id, consumer_id, offsets)
    }

    /// Requeues the named message and, to keep the order, those after it.
    pub fn nack(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError> {
        self.settle(group_id, consumer_id, offsets, Cursor::requeue)
    }

    pub fn commit_offsets(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
    ) -> Result<(), BrokerError> {
        self.settle(group_id, consumer_id, offsets, Cursor::commit)
    }

    pub fn get_committed_offsets(
        &self,
        group_id: &ConsumerGroupId,
    ) -> HashMap<(TopicId, PartitionId), Offset> {
        self.groups
            .get(group_id)
            .into_iter()
            .flat_map(|g| &g.cursors)
            .filter_map(|(key, c)| Some((key.clone(), c.committed?)))
            .collect()
    }

    pub fn seek(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
        offset: Offset,
    ) -> Result<(), BrokerError> {
        let log = self.log(topic, partition)?;
        let (min, max) = (log.start, log.end());
        let group = group_of(&mut self.groups, group_id, consumer_id)?;
        if !(min..=max).contains(&offset) {
            return Err(BrokerError::InvalidOffset {
                requested: offset,
                min,
                max,
            });
        }
        let cursor = group
            .owned(consumer_id, &(topic.clone(), partition))
            .ok_or_else(|| BrokerError::PartitionNotFound(topic.clone(), partition))?;
        cursor.in_flight.clear();
        cursor.next = offset;
        Ok(())
    }

    pub fn seek_to_beginning(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError> {
        let start = self.log(topic, partition)?.start;
        self.seek(group_id, consumer_id, topic, partition, start)
    }

    pub fn seek_to_end(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        topic: &TopicId,
        partition: PartitionId,
    ) -> Result<(), BrokerError> {
        let end = self.log(topic, partition)?.end();
        self.seek(group_id, consumer_id, topic, partition, end)
    }

    pub fn cleanup_expired(&mut self) -> usize {
        let mut removed = 0;
        for topic in self.topics.values_mut() {
            let retention = Duration::from_millis(
                topic
                    .config
                    .retention_ms
                    .unwrap_or(self.config.retention_ms),
            );
            for log in &mut topic.logs {
                while log
                    .messages
                    .front()
                    .is_some_and(|m| m.timestamp.elapsed() >= retention)
                {
                    log.messages.pop_front();
                    log.start += 1;
                    removed += 1;
                }
            }
        }
        let start = |t: &TopicId, p: PartitionId| self.topics[t].logs[p as usize].start;
        for group in self.groups.values_mut() {
            group.seen.retain(|(t, _), (p, o)| *o >= start(t, *p));
            for ((t, p), cursor) in &mut group.cursors {
                cursor.in_flight.retain(|&o, _| o >= start(t, *p));
            }
        }
        removed
    }

    pub fn rebalance_group(&mut self, group_id: &ConsumerGroupId) -> Result<(), BrokerError> {
        self.groups
            .get_mut(group_id)
            .ok_or_else(|| BrokerError::GroupNotFound(group_id.clone()))?
            .rebalance(&self.topics);
        Ok(())
    }

    pub fn stats(&self) -> BrokerStats {
        let messages_per_topic: HashMap<_, u64> = self
            .topics
            .iter()
            .map(|(name, t)| {
                (
                    name.clone(),
                    t.logs.iter().map(|l| l.messages.len() as u64).sum(),
                )
            })
            .collect();
        BrokerStats {
            total_messages: messages_per_topic.values().sum(),
            total_topics: self.topics.len(),
            total_partitions: self.topics.values().map(|t| t.logs.len()).sum(),
            total_consumer_groups: self.groups.len(),
            messages_per_topic,
        }
    }

    fn topic(&self, topic: &TopicId) -> Result<&Topic, BrokerError> {
        self.topics
            .get(topic)
            .ok_or_else(|| BrokerError::TopicNotFound(topic.clone()))
    }

    fn log(&self, topic: &TopicId, partition: PartitionId) -> Result<&Log, BrokerError> {
        self.topic(topic)?
            .logs
            .get(partition as usize)
            .ok_or_else(|| BrokerError::PartitionNotFound(topic.clone(), partition))
    }

    /// Validates all offsets, then acts on the partitions that the consumer still owns.
    fn settle(
        &mut self,
        group_id: &ConsumerGroupId,
        consumer_id: &ConsumerId,
        offsets: HashMap<(TopicId, PartitionId), Offset>,
        action: fn(&mut Cursor, Offset),
    ) -> Result<(), BrokerError> {
        for ((topic, partition), &requested) in &offsets {
            let log = self.log(topic, *partition)?;
            if requested >= log.end() {
                return Err(BrokerError::InvalidOffset {
                    requested,
                    min: log.start,
                    max: log.end().saturating_sub(1),
                });
            }
        }
        let group = group_of(&mut self.groups, group_id, consumer_id)?;
        for (key, offset) in offsets {
            if let Some(cursor) = group.owned(consumer_id, &key) {
                action(cursor, offset);
            }
        }
        Ok(())
    }
}
