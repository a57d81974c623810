//! Queue storage of the simulated RabbitMQ server.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::Notify;

use crate::{Message, RabbitError};

/// All queues.
#[derive(Debug)]
pub(super) struct Queues {
    uri: String,
    queues: Mutex<HashMap<String, Queue>>,
    /// Notified when a message is published or requeued.
    pub(super) filled: Notify,
}

/// Messages ready for delivery, keyed by offset so that requeuing preserves their order.
#[derive(Debug, Default)]
struct Queue {
    ready: BTreeMap<u64, Message>,
    /// How many messages were ever published to it.
    published: u64,
}

impl Queues {
    pub(super) fn new(uri: &str) -> Self {
        Self {
            uri: uri.to_owned(),
            queues: Mutex::default(),
            filled: Notify::new(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Queue>> {
        self.queues.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Builds an error prefixed with the server URI.
    pub(super) fn refusal(&self, text: &str) -> RabbitError {
        RabbitError(format!("{}: {text}", self.uri))
    }

    fn no_queue(&self, name: &str) -> RabbitError {
        self.refusal(&format!("no queue `{name}`"))
    }

    pub(super) fn declare(&self, name: &str) {
        self.lock().entry(name.to_owned()).or_default();
    }

    /// Fails if there is no queue of this name.
    pub(super) fn require(&self, name: &str) -> Result<(), RabbitError> {
        let is_declared = self.lock().contains_key(name);
        is_declared.then_some(()).ok_or_else(|| self.no_queue(name))
    }

    /// Appends a message to the queue named by its `topic` field.
    pub(super) fn put(&self, mut message: Message) -> Result<(), RabbitError> {
        let mut queues = self.lock();
        let queue = queues
            .get_mut(&message.topic)
            .ok_or_else(|| self.no_queue(&message.topic))?;
        message.offset = queue.published;
        queue.published += 1;
        queue.ready.insert(message.offset, message);
        self.filled.notify_waiters();
        Ok(())
    }

    /// Takes the oldest message that is ready.
    pub(super) fn take(&self, name: &str) -> Option<Message> {
        let mut queues = self.lock();
        let (_, message) = queues.get_mut(name)?.ready.pop_first()?;
        Some(message)
    }

    /// Requeues messages at their original positions.
    pub(super) fn put_back(&self, name: &str, messages: impl Iterator<Item = Message>) {
        if let Some(queue) = self.lock().get_mut(name) {
            queue.ready.extend(messages.map(|message| (message.offset, message)));
        }
        self.filled.notify_waiters();
    }
}
