//! RabbitMQ: queues with competing consumers. A message is deleted only once it is acknowledged.

mod consumer;
mod queue;

use std::sync::Arc;

pub use consumer::RabbitConsumer;
use queue::Queues;

use crate::{Message, RabbitError};

/// A connection with its own simulated server.
#[derive(Debug)]
pub struct RabbitConnection {
    server: Arc<Queues>,
}

impl RabbitConnection {
    /// Simulates connecting to a server. Accepts any address.
    pub async fn connect(uri: &str) -> Result<Self, RabbitError> {
        let server = Arc::new(Queues::new(uri));
        Ok(Self { server })
    }

    /// Opens a channel. All channels of a connection share the same queues.
    pub fn create_channel(&self) -> RabbitChannel {
        let server = Arc::clone(&self.server);
        RabbitChannel { server }
    }
}

/// A handle for accessing the queues of a connection.
#[derive(Debug)]
pub struct RabbitChannel {
    server: Arc<Queues>,
}

impl RabbitChannel {
    /// Creates the queue if it does not exist. An existing queue keeps its messages.
    pub async fn queue_declare(&self, name: &str) -> Result<(), RabbitError> {
        self.server.declare(name);
        Ok(())
    }

    /// Publishes a message to the queue named by `routing_key`. Fails if that queue does not exist
    /// or `exchange` is not the default exchange, `""`.
    pub async fn basic_publish(&self, exchange: &str, routing_key: &str, payload: &[u8]) -> Result<(), RabbitError> {
        if !exchange.is_empty() {
            return Err(self.server.refusal(&format!("no exchange `{exchange}`")));
        }
        self.server.put(Message::new(routing_key, payload.to_vec()))
    }

    /// Adds a competing consumer to `queue`. Fails if the queue does not exist.
    pub async fn basic_consume(&self, queue: &str, consumer_tag: &str) -> Result<RabbitConsumer, RabbitError> {
        self.server.require(queue)?;
        Ok(RabbitConsumer::new(Arc::clone(&self.server), queue, consumer_tag))
    }
}
