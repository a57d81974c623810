//! In-memory models of Kafka, NATS, RabbitMQ and Redis Streams.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use tokio::sync::{RwLock, mpsc};

#[derive(Clone, Debug)]
pub enum DeliveryPattern {
    PointToPoint,
    PubSub,
}

#[derive(Clone, Debug)]
pub struct Message {
    pub id: String,
    pub topic: String,
    pub partition: u32,
    pub offset: u64,
    pub key: Option<String>,
    pub payload: Vec<u8>,
    pub timestamp: u64,
}

impl Message {
    pub fn new(topic: &str, payload: Vec<u8>) -> Self {
        Self {
            id: uuid_v4(),
            topic: topic.into(),
            partition: 0,
            offset: 0,
            key: None,
            payload,
            timestamp: now_millis(),
        }
    }

    pub fn with_key(mut self, key: &str) -> Self {
        self.key = Some(key.into());
        self
    }
}

#[derive(Clone, Debug)]
pub struct KafkaConfig {
    pub bootstrap_servers: String,
    pub group_id: Option<String>,
    pub auto_offset_reset: String,
}

impl KafkaConfig {
    pub fn new(servers: &str) -> Self {
        Self {
            bootstrap_servers: servers.into(),
            group_id: None,
            auto_offset_reset: "earliest".into(),
        }
    }

    pub fn group_id(mut self, id: &str) -> Self {
        self.group_id = Some(id.into());
        self
    }
}

type Queues = RwLock<HashMap<String, VecDeque<Message>>>;

pub struct FutureProducer {
    _config: KafkaConfig,
    topics: Arc<Queues>,
}

impl FutureProducer {
    pub fn new(config: KafkaConfig) -> Self {
        Self {
            _config: config,
            topics: Arc::new(RwLock::new(HashMap::new())),
        }
    }

    pub async fn send(
        &self,
        topic: &str,
        key: Option<&str>,
        payload: &[u8],
    ) -> Result<(i32, i64), KafkaError> {
        let mut msg = Message::new(topic, payload.to_vec());
        if let Some(k) = key {
            msg = msg.with_key(k);
        }

        let mut topics = self.topics.write().await;
        let queue = topics.entry(topic.into()).or_default();
        let offset = queue.len() as i64;
        msg.offset = offset as u64;
        queue.push_back(msg);

        Ok((0, offset))
    }
}

/// Next offset to read in each topic.
type Offsets = Arc<Mutex<HashMap<String, usize>>>;

const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Offsets shared by a group. A broker is identified by its topic store.
fn group_offsets(broker: &Arc<Queues>, group: &str) -> Offsets {
    static GROUPS: Mutex<Vec<(Weak<Queues>, String, Offsets)>> = Mutex::new(Vec::new());
    let broker = Arc::downgrade(broker);
    let mut groups = GROUPS.lock().unwrap();
    groups.retain(|(b, ..)| b.strong_count() > 0);
    if let Some((.., offsets)) = groups
        .iter()
        .find(|(b, g, _)| b.ptr_eq(&broker) && g == group)
    {
        return offsets.clone();
    }
    let offsets = Offsets::default();
    groups.push((broker, group.into(), offsets.clone()));
    offsets
}

pub struct StreamConsumer {
    config: KafkaConfig,
    topics: Arc<Queues>,
    subscriptions: Vec<String>,
    offsets: Offsets,
}

impl StreamConsumer {
    pub fn new(config: KafkaConfig, topics: Arc<Queues>) -> Self {
        let offsets = match &config.group_id {
            Some(group) => group_offsets(&topics, group),
            None => Offsets::default(),
        };
        Self {
            config,
            topics,
            subscriptions: Vec::new(),
            offsets,
        }
    }

    pub fn subscribe(&mut self, topics: &[&str]) {
        self.subscriptions = topics.iter().map(|t| t.to_string()).collect();
        // If the store is busy, the first poll does this instead.
        if let Ok(logs) = self.topics.try_read() {
            self.init_offsets(&logs);
        }
    }

    pub async fn poll(&mut self, timeout: Duration) -> Option<Message> {
        let start = tokio::time::Instant::now();
        loop {
            if let Some(message) = self.fetch().await {
                return Some(message);
            }
            let left = timeout.saturating_sub(start.elapsed());
            if left.is_zero() {
                return None;
            }
            tokio::time::sleep(left.min(POLL_INTERVAL)).await;
        }
    }

    fn init_offsets(&self, logs: &HashMap<String, VecDeque<Message>>) {
        if self.config.auto_offset_reset == "latest" {
            let mut offsets = self.offsets.lock().unwrap();
            for topic in &self.subscriptions {
                offsets
                    .entry(topic.clone())
                    .or_insert(logs.get(topic).map_or(0, VecDeque::len));
            }
        }
    }

    async fn fetch(&mut self) -> Option<Message> {
        let logs = self.topics.read().await;
        self.init_offsets(&logs);
        let mut offsets = self.offsets.lock().unwrap();
        for _ in 0..self.subscriptions.len() {
            let topic = self.subscriptions[0].clone();
            // Topics take turns, so that none starves.
            self.subscriptions.rotate_left(1);
            let Some(log) = logs.get(&topic) else {
                continue;
            };
            let offset = offsets.entry(topic).or_default();
            if let Some(message) = log.get(*offset) {
                *offset += 1;
                return Some(message.clone());
            }
        }
        None
    }
}

#[derive(Debug)]
pub struct KafkaError(pub String);

pub struct NatsClient {
    _server: String,
    subscriptions: Arc<RwLock<HashMap<String, Vec<mpsc::UnboundedSender<Message>>>>>,
}

pub async fn nats_connect(server: &str) -> Result<NatsClient, NatsError> {
    Ok(NatsClient {
        _server: server.into(),
        subscriptions: Arc::new(RwLock::new(HashMap::new())),
    })
}

impl NatsClient {
    pub async fn publish(&self, subject: &str, payload: &[u8]) -> Result<(), NatsError> {
        let message = Message::new(subject, payload.to_vec());
        self.subscriptions.write().await.retain(|pattern, senders| {
            if subject_matches(pattern, subject) {
                senders.retain(|tx| tx.send(message.clone()).is_ok());
            }
            !senders.is_empty()
        });
        Ok(())
    }

    pub async fn subscribe(&self, subject: &str) -> Result<NatsSubscription, NatsError> {
        let (tx, rx) = mpsc::unbounded_channel();
        let mut subs = self.subscriptions.write().await;
        subs.entry(subject.into()).or_default().push(tx);
        Ok(NatsSubscription { rx })
    }
}

pub struct NatsSubscription {
    rx: mpsc::UnboundedReceiver<Message>,
}

impl NatsSubscription {
    pub async fn next(&mut self) -> Option<Message> {
        self.rx.recv().await
    }
}

#[derive(Debug)]
pub struct NatsError(pub String);

pub struct RabbitConnection {
    _uri: String,
    channels: Arc<Queues>,
}

impl RabbitConnection {
    pub async fn connect(uri: &str) -> Result<Self, RabbitError> {
        Ok(Self {
            _uri: uri.into(),
            channels: Arc::new(RwLock::new(HashMap::new())),
        })
    }

    pub fn create_channel(&self) -> RabbitChannel {
        RabbitChannel {
            channels: self.channels.clone(),
        }
    }
}

pub struct RabbitChannel {
    channels: Arc<Queues>,
}

impl RabbitChannel {
    pub async fn queue_declare(&self, name: &str) -> Result<(), RabbitError> {
        let mut channels = self.channels.write().await;
        channels.entry(name.into()).or_default();
        Ok(())
    }

    pub async fn basic_publish(
        &self,
        _exchange: &str,
        routing_key: &str,
        payload: &[u8],
    ) -> Result<(), RabbitError> {
        let msg = Message::new(routing_key, payload.to_vec());
        let mut channels = self.channels.write().await;
        let queue = channels.entry(routing_key.into()).or_default();
        queue.push_back(msg);
        Ok(())
    }

    pub async fn basic_consume(
        &self,
        queue: &str,
        _consumer_tag: &str,
    ) -> Result<RabbitConsumer, RabbitError> {
        Ok(RabbitConsumer {
            queue: queue.into(),
            channels: self.channels.clone(),
        })
    }
}

pub struct RabbitConsumer {
    queue: String,
    channels: Arc<Queues>,
}

impl RabbitConsumer {
    pub async fn next(&self) -> Option<Message> {
        let mut channels = self.channels.write().await;
        if let Some(queue) = channels.get_mut(&self.queue) {
            queue.pop_front()
        } else {
            None
        }
    }
}

#[derive(Debug)]
pub struct RabbitError(pub String);

#[derive(Default)]
pub struct RedisStreams {
    streams: Arc<RwLock<HashMap<String, Vec<StreamEntry>>>>,
    consumer_groups: Arc<RwLock<HashMap<(String, String), ConsumerGroup>>>,
}

#[derive(Clone, Debug)]
pub struct StreamEntry {
    pub id: String,
    pub fields: HashMap<String, String>,
}

#[derive(Clone, Debug)]
pub struct ConsumerGroup {
    pub name: String,
    pub stream: String,
    pub last_delivered: String,
    pub pending: HashMap<String, Vec<String>>,
}

impl RedisStreams {
    pub fn new() -> Self {
        Self::default()
    }

    pub async fn xadd(
        &self,
        stream: &str,
        fields: HashMap<String, String>,
    ) -> Result<String, RedisError> {
        let mut streams = self.streams.write().await;
        let entries = streams.entry(stream.into()).or_default();
        let (last_ms, last_seq) = resolve_id(entries, "$")?;
        let (ms, seq) = (now_millis(), 0).max((last_ms, last_seq + 1));
        let id = format!("{ms}-{seq}");
        entries.push(StreamEntry {
            id: id.clone(),
            fields,
        });
        Ok(id)
    }

    pub async fn xread(
        &self,
        streams: &[&str],
        ids: &[&str],
        count: Option<usize>,
    ) -> Result<Vec<(String, Vec<StreamEntry>)>, RedisError> {
        if streams.len() != ids.len() {
            return Err(RedisError("Expected one ID per stream".into()));
        }
        let data = self.streams.read().await;
        let mut results = Vec::new();
        for (&stream, id) in streams.iter().zip(ids) {
            let batch = entries_after(data.get(stream).map_or(&[], Vec::as_slice), id, count)?;
            if !batch.is_empty() {
                results.push((stream.to_string(), batch));
            }
        }
        Ok(results)
    }

    pub async fn xgroup_create(
        &self,
        stream: &str,
        group: &str,
        start_id: &str,
    ) -> Result<(), RedisError> {
        let data = self.streams.read().await;
        let (ms, seq) = resolve_id(data.get(stream).map_or(&[], Vec::as_slice), start_id)?;
        let mut groups = self.consumer_groups.write().await;
        let key = (stream.to_string(), group.to_string());
        if groups.contains_key(&key) {
            return Err(RedisError("BUSYGROUP group already exists".into()));
        }
        groups.insert(
            key,
            ConsumerGroup {
                name: group.into(),
                stream: stream.into(),
                last_delivered: format!("{ms}-{seq}"),
                pending: HashMap::new(),
            },
        );
        Ok(())
    }

    pub async fn xreadgroup(
        &self,
        group: &str,
        consumer: &str,
        stream: &str,
        count: Option<usize>,
    ) -> Result<Vec<StreamEntry>, RedisError> {
        let data = self.streams.read().await;
        let mut groups = self.consumer_groups.write().await;
        let group = groups
            .get_mut(&(stream.into(), group.into()))
            .ok_or_else(|| RedisError("Group not found".into()))?;
        let batch = entries_after(
            data.get(stream).map_or(&[], Vec::as_slice),
            &group.last_delivered,
            count,
        )?;
        if let Some(last) = batch.last() {
            group.last_delivered = last.id.clone();
            group
                .pending
                .entry(consumer.into())
                .or_default()
                .extend(batch.iter().map(|e| e.id.clone()));
        }
        Ok(batch)
    }

    pub async fn xack(&self, stream: &str, group: &str, ids: &[&str]) -> Result<usize, RedisError> {
        let mut groups = self.consumer_groups.write().await;
        let key = (stream.to_string(), group.to_string());

        if let Some(group_data) = groups.get_mut(&key) {
            let mut count = 0;
            for pending in group_data.pending.values_mut() {
                pending.retain(|id| {
                    if ids.contains(&id.as_str()) {
                        count += 1;
                        false
                    } else {
                        true
                    }
                });
            }
            return Ok(count);
        }

        Ok(0)
    }
}

#[derive(Debug)]
pub struct RedisError(pub String);

fn uuid_v4() -> String {
    uuid::Uuid::new_v4().to_string()
}

fn now_millis() -> u64 {
    std::time::SystemTime::now()
        .duration_since(std::time::UNIX_EPOCH)
        .unwrap()
        .as_millis() as u64
}

/// `*` matches one token, `>` all the remaining ones.
fn subject_matches(pattern: &str, subject: &str) -> bool {
    let mut tokens = subject.split('.');
    for part in pattern.split('.') {
        match tokens.next() {
            Some(_) if part == ">" => return true,
            Some(token) if part == "*" || part == token => {}
            _ => return false,
        }
    }
    tokens.next().is_none()
}

fn parse_id(id: &str) -> Result<(u64, u64), RedisError> {
    let (ms, seq) = id.split_once('-').unwrap_or((id, "0"));
    ms.parse()
        .ok()
        .zip(seq.parse().ok())
        .ok_or_else(|| RedisError(format!("Invalid stream ID: {id}")))
}

/// Like `parse_id`, with `$` standing for the newest entry.
fn resolve_id(entries: &[StreamEntry], id: &str) -> Result<(u64, u64), RedisError> {
    match id {
        "$" => entries.last().map_or(Ok((0, 0)), |e| parse_id(&e.id)),
        _ => parse_id(id),
    }
}

fn entries_after(
    entries: &[StreamEntry],
    id: &str,
    count: Option<usize>,
) -> Result<Vec<StreamEntry>, RedisError> {
    let after = resolve_id(entries, id)?;
    let start = entries.partition_point(|e| parse_id(&e.id).is_ok_and(|id| id <= after));
    Ok(entries[start..]
        .iter()
        .take(count.unwrap_or(usize::MAX))
        .cloned()
        .collect())
}
