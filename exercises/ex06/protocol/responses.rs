//! Shows responses in the terms of the student's API.

use std::fmt::{self, Debug, Formatter};

use crate::{Backlog, Commit, Consumed, Contents, Drained, Record, Refusal, Share, TopicSettings};

impl Debug for Refusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::TopicNotFound(name) => write!(f, "TopicNotFound({name:?})"),
            Self::TopicAlreadyExists(name) => write!(f, "TopicAlreadyExists({name:?})"),
            Self::GroupNotFound(name) => write!(f, "GroupNotFound({name:?})"),
            Self::ConsumerNotRegistered(name) => write!(f, "ConsumerNotRegistered({name:?})"),
            Self::PartitionNotFound(topic, partition) => write!(f, "PartitionNotFound({topic:?}, {partition})"),
            Self::MessageTooLarge { size, max } => write!(f, "MessageTooLarge {{ size: {size}, max: {max} }}"),
            Self::InvalidOffset { requested, min, max } => {
                write!(f, "InvalidOffset {{ requested: {requested}, min: {min}, max: {max} }}")
            }
            Self::Other(error) => write!(f, "{error:?}"),
        }
    }
}

impl Debug for Record {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let id = if self.id.is_empty() { "\"\"" } else { self.id.as_str() };
        write!(
            f,
            "{id} ({}, partition {}, offset {})",
            self.topic, self.partition, self.offset
        )
    }
}

impl Debug for TopicSettings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("TopicConfig")
            .field("name", &self.name)
            .field("partitions", &self.partitions)
            .field("retention_ms", &self.retention_ms)
            .field("max_message_size", &self.max_message_size)
            .finish()
    }
}

impl Debug for Contents {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Message")
            .field("key", &self.key)
            .field("payload", &self.payload)
            .field("headers", &self.headers)
            .finish_non_exhaustive()
    }
}

impl Debug for Consumed {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match &self.refusal {
            None => write!(f, "{:?}", self.records),
            Some(refusal) => write!(f, "{:?}, acknowledge: Err({refusal:?})", self.records),
        }
    }
}

impl Debug for Drained {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.records()).finish()
    }
}

impl Debug for Backlog {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} published, {} delivered in order",
            self.accepted, self.delivered_in_order
        )
    }
}

impl Debug for Share {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}: {:?}", self.consumer, self.partitions)
    }
}

impl Debug for Commit {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "({:?}, {}): {}", self.topic, self.partition, self.offset)
    }
}
