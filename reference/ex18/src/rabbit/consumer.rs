//! The RabbitMQ consumer.

use std::sync::Arc;

use super::queue::Queues;
use crate::Message;

/// A queue consumer.
#[derive(Debug)]
pub struct RabbitConsumer {
    server: Arc<Queues>,
    queue: String,
}

impl RabbitConsumer {
    pub(super) fn new(server: Arc<Queues>, queue: &str) -> Self {
        Self {
            server,
            queue: queue.to_owned(),
        }
    }

    /// Waits for the oldest message, and removes it from the queue. Never returns `None`.
    pub async fn next(&self) -> Option<Message> {
        loop {
            // Register before checking, so that a message sent just after the check still wakes us.
            let filled = self.server.filled.notified();
            if let Some(message) = self.server.take(&self.queue) {
                return Some(message);
            }
            filled.await;
        }
    }
}
