//! Messages, a log that is read without waiting, and streams without groups. NATS and RabbitMQ are missing.

use std::collections::{BTreeMap, HashMap};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// How messages are delivered.
#[derive(Clone, Debug)]
pub enum DeliveryPattern {
    /// To one.
    PointToPoint,
    /// To all.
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

static COUNT: AtomicU64 = AtomicU64::new(0);

fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis() as u64
}

impl Message {
    /// A message.
    pub fn new(topic: &str, payload: Vec<u8>) -> Self {
        let id = COUNT.fetch_add(1, Ordering::Relaxed).to_string();
        Self { id, topic: topic.to_owned(), partition: 0, offset: 0, key: None, payload, timestamp: now() }
    }

    /// With a key.
    pub fn with_key(mut self, key: &str) -> Self {
        self.key = Some(key.to_owned());
        self
    }
}

/// A configuration.
#[derive(Clone, Debug)]
pub struct KafkaConfig {
    /// Servers.
    pub bootstrap_servers: String,
    /// Group.
    pub group_id: Option<String>,
    /// Where to begin.
    pub auto_offset_reset: String,
}

impl KafkaConfig {
    /// Without a group.
    pub fn new(servers: &str) -> Self {
        let auto_offset_reset = "earliest".to_owned();
        Self { bootstrap_servers: servers.to_owned(), group_id: None, auto_offset_reset }
    }

    /// With a group.
    pub fn group_id(mut self, id: &str) -> Self {
        self.group_id = Some(id.to_owned());
        self
    }
}

/// What Kafka says.
#[derive(Debug)]
pub struct KafkaError(pub String);

/// Logs by topic.
#[derive(Clone, Default)]
pub struct Topics(Arc<Mutex<HashMap<String, Vec<Message>>>>);

/// Sends.
pub struct FutureProducer {
    topics: Topics,
}

impl FutureProducer {
    /// A producer.
    pub fn new(_config: KafkaConfig) -> Self {
        Self { topics: Topics::default() }
    }

    /// Sends.
    pub async fn send(&self, topic: &str, key: Option<&str>, payload: &[u8]) -> Result<(i32, i64), KafkaError> {
        let mut topics = self.topics.0.lock().unwrap();
        let log = topics.entry(topic.to_owned()).or_default();
        let mut message = Message::new(topic, payload.to_vec());
        message.key = key.map(str::to_owned);
        message.offset = log.len() as u64;
        log.push(message);
        Ok((0, log.len() as i64 - 1))
    }
}

/// Reads.
pub struct StreamConsumer {
    topics: Topics,
    places: Vec<(String, usize)>,
}

impl StreamConsumer {
    /// A consumer.
    pub fn new(_config: KafkaConfig, topics: Topics) -> Self {
        Self { topics, places: Vec::new() }
    }

    /// Reads these.
    pub fn subscribe(&mut self, topics: &[&str]) {
        self.places = topics.iter().map(|name| (name.to_string(), 0)).collect();
    }

    /// The next message.
    pub async fn poll(&mut self, _timeout: Duration) -> Option<Message> {
        let topics = self.topics.0.lock().unwrap();
        for (name, place) in &mut self.places {
            if let Some(message) = topics.get(name).and_then(|log| log.get(*place)) {
                *place += 1;
                return Some(message.clone());
            }
        }
        None
    }
}

/// What Redis says.
#[derive(Debug)]
pub struct RedisError(pub String);

/// An entry.
#[derive(Clone, Debug)]
pub struct StreamEntry {
    /// Its id.
    pub id: String,
    /// Its fields.
    pub fields: HashMap<String, String>,
}

type Entries = BTreeMap<(u64, u64), HashMap<String, String>>;

/// Streams.
#[derive(Default)]
pub struct RedisStreams(Mutex<HashMap<String, Entries>>);

fn id(text: &str) -> Result<(u64, u64), RedisError> {
    let (ms, seq) = text.split_once('-').unwrap_or((text, "0"));
    let number = |text: &str| text.parse().map_err(|_| RedisError(format!("bad id {text}")));
    Ok((number(ms)?, number(seq)?))
}

impl RedisStreams {
    /// None.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds.
    pub async fn xadd(&self, stream: &str, fields: HashMap<String, String>) -> Result<String, RedisError> {
        let mut streams = self.0.lock().unwrap();
        let entries = streams.entry(stream.to_owned()).or_default();
        let last = entries.last_key_value().map_or((0, 0), |(id, _)| *id);
        let next = if now() > last.0 { (now(), 0) } else { (last.0, last.1 + 1) };
        entries.insert(next, fields);
        Ok(format!("{}-{}", next.0, next.1))
    }

    /// Reads.
    pub async fn xread(
        &self,
        streams: &[&str],
        ids: &[&str],
        count: Option<usize>,
    ) -> Result<Vec<(String, Vec<StreamEntry>)>, RedisError> {
        let known = self.0.lock().unwrap();
        let mut found = Vec::new();
        for (name, after) in streams.iter().zip(ids) {
            let after = id(after)?;
            let entries = known.get(*name).into_iter().flatten().filter(|(id, _)| **id > after);
            let entry = |(id, fields): (&(u64, u64), &HashMap<String, String>)| StreamEntry {
                id: format!("{}-{}", id.0, id.1),
                fields: fields.clone(),
            };
            let entries: Vec<_> = entries.take(count.unwrap_or(usize::MAX)).map(entry).collect();
            if !entries.is_empty() {
                found.push((name.to_string(), entries));
            }
        }
        Ok(found)
    }
}
