//! EX18: four in-memory message queues.
//!
//! Replace each `todo!()` and choose the internal structure of the types. The names and types of
//! this interface must not change; the requirements are in the statement. You may split the code
//! into several modules, provided that you re-export everything here.

use std::collections::HashMap;
use std::time::Duration;

/// The recipients of a message.
#[derive(Clone, Debug)]
pub enum DeliveryPattern {
    /// A single consumer.
    PointToPoint,
    /// All subscribers.
    PubSub,
}

/// A message and its position (R1).
#[derive(Clone, Debug)]
pub struct Message {
    /// An ID that no other message has.
    pub id: String,
    /// The topic, subject or routing key.
    pub topic: String,
    /// The partition of a Kafka topic.
    pub partition: u32,
    /// The position in the partition.
    pub offset: u64,
    /// The key, which selects the partition.
    pub key: Option<String>,
    /// The contents.
    pub payload: Vec<u8>,
    /// The time of creation, in milliseconds since 1970.
    pub timestamp: u64,
}

impl Message {
    /// Creates a message without a key (R1).
    pub fn new(topic: &str, payload: Vec<u8>) -> Self {
        todo!("new {topic} {payload:?}")
    }

    /// Returns the same message with a key (R1).
    pub fn with_key(self, key: &str) -> Self {
        todo!("with_key {key}")
    }
}

/// The configuration of a producer or consumer (R2).
#[derive(Clone, Debug)]
pub struct KafkaConfig {
    /// The address of the servers, which are simulated.
    pub bootstrap_servers: String,
    /// The consumer's group; without one, the consumer reads on its own.
    pub group_id: Option<String>,
    /// The starting point when there is no position: `earliest` or `latest` (R18).
    pub auto_offset_reset: String,
}

impl KafkaConfig {
    /// Creates a configuration that has no group and reads from the beginning (R2).
    pub fn new(servers: &str) -> Self {
        todo!("new {servers}")
    }

    /// Names the group (R2).
    pub fn group_id(self, id: &str) -> Self {
        todo!("group_id {id}")
    }
}

/// A handle to a producer's topics; its clones refer to the same topics. The type
/// `Arc<RwLock<HashMap<String, VecDeque<Message>>>>` is accepted too.
#[derive(Clone)]
pub struct Topics {
    // Your choice.
}

/// A Kafka producer.
pub struct FutureProducer {
    /// The handle that consumers read through.
    pub topics: Topics,
    // Your choice.
}

impl FutureProducer {
    /// Creates a producer with topics of its own.
    pub fn new(config: KafkaConfig) -> Self {
        todo!("new {config:?}")
    }

    /// Sends a message and returns its partition and offset (R3).
    pub async fn send(&self, topic: &str, key: Option<&str>, payload: &[u8]) -> Result<(i32, i64), KafkaError> {
        todo!("send {topic} {key:?} {payload:?}")
    }
}

/// A Kafka consumer, alone or in a group (R4, R5).
pub struct StreamConsumer {
    // Your choice.
}

impl StreamConsumer {
    /// Creates a consumer without subscriptions.
    pub fn new(config: KafkaConfig, topics: Topics) -> Self {
        drop(topics);
        todo!("new {config:?}")
    }

    /// Subscribes to these topics, and to no others (R4).
    pub fn subscribe(&mut self, topics: &[&str]) {
        todo!("subscribe {topics:?}")
    }

    /// Returns the next message, waiting for at most `timeout` (R4, R17).
    pub async fn poll(&mut self, timeout: Duration) -> Option<Message> {
        todo!("poll {timeout:?}")
    }
}

/// A Kafka error, with its description.
#[derive(Debug)]
pub struct KafkaError(pub String);

/// A NATS client, with a server of its own.
pub struct NatsClient {
    // Your choice.
}

/// Connects to a simulated server.
pub async fn nats_connect(server: &str) -> Result<NatsClient, NatsError> {
    todo!("nats_connect {server}")
}

impl NatsClient {
    /// Delivers a message to all subscribers of the subject (R6).
    pub async fn publish(&self, subject: &str, payload: &[u8]) -> Result<(), NatsError> {
        todo!("publish {subject} {payload:?}")
    }

    /// Subscribes to a subject (R6).
    pub async fn subscribe(&self, subject: &str) -> Result<NatsSubscription, NatsError> {
        todo!("subscribe {subject}")
    }
}

/// A subscription (R7).
pub struct NatsSubscription {
    // Your choice.
}

impl NatsSubscription {
    /// Waits for the next message (R7).
    pub async fn next(&mut self) -> Option<Message> {
        todo!()
    }
}

/// A NATS error, with its description.
#[derive(Debug)]
pub struct NatsError(pub String);

/// A RabbitMQ connection, with a server of its own.
pub struct RabbitConnection {
    // Your choice.
}

impl RabbitConnection {
    /// Connects to a simulated server.
    pub async fn connect(uri: &str) -> Result<Self, RabbitError> {
        todo!("connect {uri}")
    }

    /// Creates a channel; all channels see the same queues (R8).
    pub fn create_channel(&self) -> RabbitChannel {
        todo!()
    }
}

/// A channel, through which a client uses the queues of its connection.
pub struct RabbitChannel {
    // Your choice.
}

impl RabbitChannel {
    /// Creates a queue if it does not exist (R8).
    pub async fn queue_declare(&self, name: &str) -> Result<(), RabbitError> {
        todo!("queue_declare {name}")
    }

    /// Publishes to the default exchange, `""` (R8).
    pub async fn basic_publish(&self, exchange: &str, routing_key: &str, payload: &[u8]) -> Result<(), RabbitError> {
        todo!("basic_publish {exchange} {routing_key} {payload:?}")
    }

    /// Creates a consumer of a declared queue (R8, R9).
    pub async fn basic_consume(&self, queue: &str, consumer_tag: &str) -> Result<RabbitConsumer, RabbitError> {
        todo!("basic_consume {queue} {consumer_tag}")
    }
}

/// A consumer of a queue.
pub struct RabbitConsumer {
    // Your choice.
}

impl RabbitConsumer {
    /// Removes and returns the oldest message (R9).
    pub async fn next(&self) -> Option<Message> {
        todo!()
    }
}

/// A RabbitMQ error, with its description.
#[derive(Debug)]
pub struct RabbitError(pub String);

/// A set of streams.
pub struct RedisStreams {
    // Your choice.
}

/// An entry of a stream.
#[derive(Clone, Debug)]
pub struct StreamEntry {
    /// The ID, `ms-seq` (R10).
    pub id: String,
    /// The entry's fields.
    pub fields: HashMap<String, String>,
}

/// The state of a group (R13).
#[derive(Clone, Debug)]
pub struct ConsumerGroup {
    /// The name.
    pub name: String,
    /// The stream that the group reads.
    pub stream: String,
    /// The ID of the last delivered entry, or the ID at which the group started.
    pub last_delivered: String,
    /// The pending IDs of each consumer.
    pub pending: HashMap<String, Vec<String>>,
}

impl RedisStreams {
    /// Creates a server without streams.
    #[expect(clippy::new_without_default, reason = "`Default` is not required")]
    pub fn new() -> Self {
        todo!()
    }

    /// Appends an entry and returns its ID (R10).
    pub async fn xadd(&self, stream: &str, fields: HashMap<String, String>) -> Result<String, RedisError> {
        todo!("xadd {stream} {fields:?}")
    }

    /// Returns the entries after an ID, for each stream (R11).
    pub async fn xread(
        &self,
        streams: &[&str],
        ids: &[&str],
        count: Option<usize>,
    ) -> Result<Vec<(String, Vec<StreamEntry>)>, RedisError> {
        todo!("xread {streams:?} {ids:?} {count:?}")
    }

    /// Creates a group (R12).
    pub async fn xgroup_create(&self, stream: &str, group: &str, start_id: &str) -> Result<(), RedisError> {
        todo!("xgroup_create {stream} {group} {start_id}")
    }

    /// Delivers the group's next entries (R13).
    pub async fn xreadgroup(
        &self,
        group: &str,
        consumer: &str,
        stream: &str,
        count: Option<usize>,
    ) -> Result<Vec<StreamEntry>, RedisError> {
        todo!("xreadgroup {group} {consumer} {stream} {count:?}")
    }

    /// Acknowledges entries and returns how many were pending (R14).
    pub async fn xack(&self, stream: &str, group: &str, ids: &[&str]) -> Result<usize, RedisError> {
        todo!("xack {stream} {group} {ids:?}")
    }
}

/// A Redis error, with its description.
#[derive(Debug)]
pub struct RedisError(pub String);

// Extensions. The statement says whether they count.
impl FutureProducer {
    /// Creates a topic with `partitions` partitions (R16, extension).
    pub async fn create_topic(&self, topic: &str, partitions: u32) -> Result<(), KafkaError> {
        todo!("create_topic {topic} {partitions}")
    }
}

impl RedisStreams {
    /// Transfers pending entries to a consumer (R19, extension).
    pub async fn xclaim(
        &self,
        stream: &str,
        group: &str,
        consumer: &str,
        ids: &[&str],
    ) -> Result<Vec<StreamEntry>, RedisError> {
        todo!("xclaim {stream} {group} {consumer} {ids:?}")
    }

    /// Returns the state of a group (R19, extension).
    pub async fn xinfo_group(&self, stream: &str, group: &str) -> Result<ConsumerGroup, RedisError> {
        todo!("xinfo_group {stream} {group}")
    }
}
