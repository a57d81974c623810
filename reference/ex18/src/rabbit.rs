//! RabbitMQ: queues with competing consumers.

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
    pub async fn connect(_uri: &str) -> Result<Self, RabbitError> {
        let server = Arc::new(Queues::default());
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

    /// Publishes a message to the queue named by `routing_key`, which is created if needed.
    /// Every exchange routes like the default exchange.
    pub async fn basic_publish(&self, _exchange: &str, routing_key: &str, payload: &[u8]) -> Result<(), RabbitError> {
        self.server.put(Message::new(routing_key, payload.to_vec()));
        Ok(())
    }

    /// Adds a competing consumer to `queue`.
    pub async fn basic_consume(&self, queue: &str, _consumer_tag: &str) -> Result<RabbitConsumer, RabbitError> {
        Ok(RabbitConsumer::new(Arc::clone(&self.server), queue))
    }
}
