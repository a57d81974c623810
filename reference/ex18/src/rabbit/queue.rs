//! Queue storage of the simulated RabbitMQ server.

use std::collections::{HashMap, VecDeque};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::Notify;

use crate::Message;

/// All queues.
#[derive(Debug, Default)]
pub(super) struct Queues {
    queues: Mutex<HashMap<String, Queue>>,
    /// Notified when a message is published.
    pub(super) filled: Notify,
}

/// The undelivered messages, oldest first.
type Queue = VecDeque<Message>;

impl Queues {
    fn lock(&self) -> MutexGuard<'_, HashMap<String, Queue>> {
        self.queues.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn declare(&self, name: &str) {
        self.lock().entry(name.to_owned()).or_default();
    }

    /// Appends a message to the queue named by its `topic` field.
    pub(super) fn put(&self, message: Message) {
        let mut queues = self.lock();
        let queue = queues.entry(message.topic.clone()).or_default();
        queue.push_back(message);
        self.filled.notify_waiters();
    }

    /// Takes the oldest message.
    pub(super) fn take(&self, name: &str) -> Option<Message> {
        let mut queues = self.lock();
        queues.get_mut(name)?.pop_front()
    }
}
