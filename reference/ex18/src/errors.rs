//! Error types of the four brokers. Each wraps a human-readable message.

/// A failed Kafka operation.
#[derive(Debug)]
pub struct KafkaError(pub String);

/// A failed NATS operation.
#[derive(Debug)]
pub struct NatsError(pub String);

/// A failed RabbitMQ operation.
#[derive(Debug)]
pub struct RabbitError(pub String);

/// A failed Redis operation.
#[derive(Debug)]
pub struct RedisError(pub String);
