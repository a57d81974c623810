//! The Kafka consumer.

use std::time::Duration;

use tokio::time::timeout;

use super::config::KafkaConfig;
use super::group::{GroupKey, MemberId, Start};
use super::log::Topics;
use crate::Message;

/// Reads topics, alone or in a group. It leaves its group when it is dropped.
#[derive(Debug)]
pub struct StreamConsumer {
    topics: Topics,
    group: GroupKey,
    member: MemberId,
    start: Start,
    /// Index of the assigned partition to check first on the next poll.
    turn: usize,
}

impl StreamConsumer {
    /// Creates a consumer with no subscriptions.
    pub fn new(config: KafkaConfig, topics: Topics) -> Self {
        let member = topics.lock().enrol();
        Self {
            topics,
            group: config.group_id.map_or(GroupKey::Alone(member), GroupKey::Named),
            member,
            start: if config.auto_offset_reset == "latest" {
                Start::Latest
            } else {
                Start::Earliest
            },
            turn: 0,
        }
    }

    /// Replaces the current subscriptions with `topics`, which need not exist yet.
    pub fn subscribe(&mut self, topics: &[&str]) {
        let topics = topics.iter().map(|&topic| topic.to_owned()).collect();
        self.topics.lock().join(&self.group, self.member, topics, self.start);
        self.topics.changed.notify_waiters();
    }

    /// Returns the next message, or `None` if none arrives within `time`.
    pub async fn poll(&mut self, time: Duration) -> Option<Message> {
        timeout(time, self.next()).await.ok()
    }

    async fn next(&mut self) -> Message {
        let changed = self.topics.changed.clone();
        loop {
            // Register before checking, so that a message sent just after the check still wakes us.
            let changed = changed.notified();
            if let Some(message) = self.topics.lock().take(&self.group, self.member, &mut self.turn) {
                return message;
            }
            changed.await;
        }
    }
}

impl Drop for StreamConsumer {
    fn drop(&mut self) {
        self.topics.lock().leave(&self.group, self.member);
        // Wake the remaining members, which take over this consumer's partitions.
        self.topics.changed.notify_waiters();
    }
}
