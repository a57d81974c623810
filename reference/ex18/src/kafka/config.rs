//! Kafka client configuration.

/// The configuration of a producer or a consumer, in the manner of rdkafka.
#[derive(Clone, Debug)]
pub struct KafkaConfig {
    /// The server address. The broker is simulated, so this only appears in error messages.
    pub bootstrap_servers: String,
    /// The consumer group. With `None`, the consumer reads independently of all others.
    pub group_id: Option<String>,
    /// The starting point of a group with no stored offset: `earliest` or `latest`.
    pub auto_offset_reset: String,
}

impl KafkaConfig {
    /// Creates a configuration with no group that reads from the earliest offset.
    pub fn new(servers: &str) -> Self {
        Self {
            bootstrap_servers: servers.to_owned(),
            group_id: None,
            auto_offset_reset: "earliest".to_owned(),
        }
    }

    /// Sets the consumer group.
    pub fn group_id(mut self, id: &str) -> Self {
        self.group_id = Some(id.to_owned());
        self
    }
}
