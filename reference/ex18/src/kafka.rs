//! Kafka: partitioned logs read by consumer groups.

mod config;
mod consumer;
mod group;
mod log;
mod producer;

pub use config::KafkaConfig;
pub use consumer::StreamConsumer;
pub use log::Topics;
pub use producer::FutureProducer;
