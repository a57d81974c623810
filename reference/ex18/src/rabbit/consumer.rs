//! The RabbitMQ consumer, which receives and acknowledges messages.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::queue::Queues;
use crate::{Message, RabbitError};

/// A queue consumer. Dropping it requeues its unacknowledged messages.
#[derive(Debug)]
pub struct RabbitConsumer {
    server: Arc<Queues>,
    queue: String,
    tag: String,
    /// Delivered but unacknowledged messages, by ID.
    held: Mutex<HashMap<String, Message>>,
}

impl RabbitConsumer {
    pub(super) fn new(server: Arc<Queues>, queue: &str, tag: &str) -> Self {
        Self {
            server,
            queue: queue.to_owned(),
            tag: tag.to_owned(),
            held: Mutex::default(),
        }
    }

    fn held(&self) -> MutexGuard<'_, HashMap<String, Message>> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits for the oldest ready message and holds it until it is acknowledged. Never returns
    /// `None`.
    pub async fn next(&self) -> Option<Message> {
        loop {
            // Register before checking, so that a message sent just after the check still wakes us.
            let filled = self.server.filled.notified();
            if let Some(message) = self.server.take(&self.queue) {
                self.held().insert(message.id.clone(), message.clone());
                return Some(message);
            }
            filled.await;
        }
    }

    /// Acknowledges a message so that it is not redelivered. Fails if this consumer does not hold
    /// it.
    pub async fn basic_ack(&self, message: &Message) -> Result<(), RabbitError> {
        match self.held().remove(&message.id) {
            Some(_) => Ok(()),
            None => {
                let text = format!("consumer `{}` does not hold message `{}`", self.tag, message.id);
                Err(self.server.refusal(&text))
            }
        }
    }
}

impl Drop for RabbitConsumer {
    fn drop(&mut self) {
        let held = std::mem::take(&mut *self.held());
        self.server.put_back(&self.queue, held.into_values());
    }
}
