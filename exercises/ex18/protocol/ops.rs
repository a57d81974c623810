//! The operations of races and waits, and their outcomes.

use serde::{Deserialize, Serialize};

use crate::{Record, Slot};

/// The time after which an [`Op`] stops waiting for a message. A `next` that looks for messages
/// every 100 ms is in time.
pub const RACE_TIMEOUT_MS: u64 = 120;

/// An operation in a race or during a wait, on topic, subject, queue, stream or group 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Op {
    /// Sends the next message, without a key.
    Send,
    /// Creates a member of the group and subscribes it.
    Join(Slot),
    /// Polls a consumer.
    Poll(Slot),
    /// Drops a consumer.
    Leave(Slot),
    /// Publishes the next message on the subject.
    Publish,
    /// Subscribes to the subject.
    Listen(Slot),
    /// Receives a message of a subscription.
    Receive(Slot),
    /// Drops a subscription.
    StopListening(Slot),
    /// Declares the queue.
    Declare,
    /// Publishes the next message to the queue.
    Put,
    /// Receives a message of the queue.
    Take(Slot),
    /// Adds the next entry. This operation must precede the reads of its race.
    Add,
    /// Reads all new entries for a consumer of the group.
    GroupRead(Slot),
}

impl std::fmt::Display for Op {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let wait = format!("Duration::from_millis({RACE_TIMEOUT_MS})");
        let code = match self {
            Self::Send => r#"producer.send("t0", None, payload).await"#.to_owned(),
            Self::Join(slot) => {
                format!(r#"c{slot} = StreamConsumer::new(config.group_id("g0"), ..); c{slot}.subscribe(&["t0"])"#)
            }
            Self::Poll(slot) => format!("c{slot}.poll({wait}).await"),
            Self::Leave(slot) => format!("drop(c{slot})"),
            Self::Publish => r#"client.publish("s0", payload).await"#.to_owned(),
            Self::Listen(slot) => format!(r#"l{slot} = client.subscribe("s0").await?"#),
            Self::Receive(slot) => format!("timeout({wait}, l{slot}.next()).await"),
            Self::StopListening(slot) => format!("drop(l{slot})"),
            Self::Declare => r#"channel.queue_declare("q0").await"#.to_owned(),
            Self::Put => r#"channel.basic_publish("", "q0", payload).await"#.to_owned(),
            Self::Take(slot) => format!("timeout({wait}, w{slot}.next()).await"),
            Self::Add => r#"ids.push(redis.xadd("x0", ..).await?)"#.to_owned(),
            Self::GroupRead(slot) => format!(r#"redis.xreadgroup("g0", "c{slot}", "x0", None).await"#),
        };
        f.write_str(&code)
    }
}

/// The result of an [`Op`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The consumer or subscription does not exist.
    Skipped,
    /// The call returns nothing.
    Done,
    /// Whether the call was accepted.
    IsOk(bool),
    /// The Kafka message that was sent or polled.
    Record(Option<Record>),
    /// The payload that was received.
    Payload(Option<String>),
    /// The numbers of the returned entries, or `None` on error.
    Entries(Option<Vec<u32>>),
    /// The call returned only when its time was up.
    AtTimeout(Box<Outcome>),
}

impl std::fmt::Debug for Outcome {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Skipped => f.write_str("/* not called */"),
            Self::Done => f.write_str("()"),
            Self::IsOk(true) => f.write_str("Ok(..)"),
            Self::IsOk(false) | Self::Entries(None) => f.write_str("Err(..)"),
            Self::Record(record) => write!(f, "{record:?}"),
            Self::Payload(payload) => write!(f, "{payload:?}"),
            Self::Entries(Some(numbers)) => write!(f, "Ok({numbers:?})"),
            Self::AtTimeout(outcome) => write!(f, "{outcome:?} /* at the timeout */"),
        }
    }
}
