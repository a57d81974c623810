//! NATS: messages go to current subscribers and are not stored.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::{Message, NatsError};

/// A client with its own simulated server.
#[derive(Debug)]
pub struct NatsClient {
    /// The subscribers of each subject. Each has its own channel, so a slow one cannot affect the
    /// others.
    subjects: Mutex<HashMap<String, Vec<UnboundedSender<Message>>>>,
}

/// Simulates connecting to a server. Accepts any address.
pub async fn nats_connect(_server: &str) -> Result<NatsClient, NatsError> {
    Ok(NatsClient {
        subjects: Mutex::default(),
    })
}

impl NatsClient {
    /// Delivers a message to all current subscribers.
    pub async fn publish(&self, subject: &str, payload: &[u8]) -> Result<(), NatsError> {
        let message = Message::new(subject, payload.to_vec());
        let mut subjects = self.subjects.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(subscribers) = subjects.get_mut(subject) {
            // Sending to a dropped subscription fails, which removes it from the list.
            subscribers.retain(|subscriber| subscriber.send(message.clone()).is_ok());
            if subscribers.is_empty() {
                subjects.remove(subject);
            }
        }
        Ok(())
    }

    /// Subscribes to future messages, without affecting other subscribers.
    pub async fn subscribe(&self, subject: &str) -> Result<NatsSubscription, NatsError> {
        let (subscriber, messages) = unbounded_channel();
        let mut subjects = self.subjects.lock().unwrap_or_else(PoisonError::into_inner);
        subjects.entry(subject.to_owned()).or_default().push(subscriber);
        Ok(NatsSubscription { messages })
    }
}

/// Receives the messages published on a subject after subscribing.
#[derive(Debug)]
pub struct NatsSubscription {
    messages: UnboundedReceiver<Message>,
}

impl NatsSubscription {
    /// Waits for the next message. Returns `None` once the client is dropped and all messages are
    /// read.
    pub async fn next(&mut self) -> Option<Message> {
        self.messages.recv().await
    }
}
