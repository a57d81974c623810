//! Kafka. A group has one position a partition; whoever polls first gets the next message. Who waits looks again every few
//! milliseconds.

use std::collections::{BTreeMap, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::Message;

/// What goes wrong.
#[derive(Debug)]
pub struct KafkaError(pub String);

/// Addresses and a group.
#[derive(Clone, Debug)]
pub struct KafkaConfig {
    /// The servers.
    pub bootstrap_servers: String,
    /// The group.
    pub group_id: Option<String>,
    /// Where to begin.
    pub auto_offset_reset: String,
}

impl KafkaConfig {
    /// Alone.
    pub fn new(servers: &str) -> Self {
        Self { bootstrap_servers: servers.into(), group_id: None, auto_offset_reset: "earliest".into() }
    }

    /// In a group.
    pub fn group_id(self, id: &str) -> Self {
        Self { group_id: Some(id.into()), ..self }
    }
}

/// Positions by topic and partition.
type Positions = BTreeMap<(String, u32), usize>;

#[derive(Default)]
struct Logs {
    topics: BTreeMap<String, Vec<Vec<Message>>>,
    groups: HashMap<String, Positions>,
}

/// The logs.
#[derive(Clone, Default)]
pub struct Topics(Arc<Mutex<Logs>>);

/// Who sends.
pub struct FutureProducer {
    topics: Topics,
}

impl FutureProducer {
    /// With no topics.
    pub fn new(_config: KafkaConfig) -> Self {
        Self { topics: Topics::default() }
    }

    /// A new topic.
    pub async fn create_topic(&self, topic: &str, partitions: u32) -> Result<(), KafkaError> {
        let mut logs = self.topics.0.lock().unwrap();
        if partitions == 0 || logs.topics.contains_key(topic) {
            return Err(KafkaError(format!("cannot create {topic} of {partitions}")));
        }
        logs.topics.insert(topic.into(), vec![Vec::new(); partitions as usize]);
        Ok(())
    }

    /// A message without a key always goes to the last partition: nothing says where it should.
    pub async fn send(&self, topic: &str, key: Option<&str>, payload: &[u8]) -> Result<(i32, i64), KafkaError> {
        let mut logs = self.topics.0.lock().unwrap();
        let partitions = logs.topics.entry(topic.into()).or_insert_with(|| vec![Vec::new()]);
        let partition = match key {
            Some(key) => {
                let mut hasher = DefaultHasher::new();
                key.hash(&mut hasher);
                hasher.finish() as usize % partitions.len()
            }
            None => partitions.len() - 1,
        };
        let mut message = Message::new(topic, payload.to_vec());
        message.key = key.map(str::to_owned);
        message.partition = partition as u32;
        message.offset = partitions[partition].len() as u64;
        let place = (message.partition as i32, message.offset as i64);
        partitions[partition].push(message);
        Ok(place)
    }
}

/// Who reads.
pub struct StreamConsumer {
    config: KafkaConfig,
    logs: Topics,
    names: Vec<String>,
    own: Positions,
}

impl StreamConsumer {
    /// Reads nothing.
    pub fn new(config: KafkaConfig, topics: Topics) -> Self {
        Self { config, logs: topics, names: Vec::new(), own: Positions::new() }
    }

    /// Reads these.
    pub fn subscribe(&mut self, topics: &[&str]) {
        self.names = topics.iter().map(|name| name.to_string()).collect();
        if self.config.auto_offset_reset != "latest" {
            return;
        }
        let mut logs = self.logs.0.lock().unwrap();
        let Logs { topics, groups } = &mut *logs;
        let positions = match &self.config.group_id {
            Some(group) => groups.entry(group.clone()).or_default(),
            None => &mut self.own,
        };
        // Un groupe qui a commencé un topic a une position dans chacune de ses partitions.
        for (begun, _) in positions.clone().into_keys() {
            for number in 0..topics[&begun].len() as u32 {
                positions.entry((begun.clone(), number)).or_default();
            }
        }
        for name in &self.names {
            for (partition, log) in topics.get(name).into_iter().flatten().enumerate() {
                positions.entry((name.clone(), partition as u32)).or_insert(log.len());
            }
        }
    }

    fn take(&mut self) -> Option<Message> {
        let mut logs = self.logs.0.lock().unwrap();
        let Logs { topics, groups } = &mut *logs;
        let positions = match &self.config.group_id {
            Some(group) => groups.entry(group.clone()).or_default(),
            None => &mut self.own,
        };
        for (at, name) in self.names.iter().enumerate() {
            for (partition, log) in topics.get(name).into_iter().flatten().enumerate() {
                let position = positions.entry((name.clone(), partition as u32)).or_insert(0);
                if let Some(message) = log.get(*position) {
                    *position += 1;
                    // The topic that was served is the last to be looked at next time.
                    let served = self.names.remove(at);
                    self.names.push(served);
                    return Some(message.clone());
                }
            }
        }
        None
    }

    /// The next message.
    pub async fn poll(&mut self, timeout: Duration) -> Option<Message> {
        let end = Instant::now() + timeout;
        loop {
            if let Some(message) = self.take() {
                return Some(message);
            }
            let left = end.checked_duration_since(Instant::now()).filter(|left| !left.is_zero())?;
            sleep(left.min(Duration::from_millis(3))).await;
        }
    }
}
