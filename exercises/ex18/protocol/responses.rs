//! Shows responses in the terms of the student's API.

use std::fmt::{self, Debug, Formatter};

use crate::{Backlog, Called, Delivery, Drained, Envelope, ReadAfter, Received, Record, Waited};

impl<T: Debug> Debug for Called<T> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Some(result) => result.fmt(f),
            None => f.write_str("/* not called */"),
        }
    }
}

impl Debug for Record {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:?} ({}, partition {}, offset {})",
            self.message, self.topic, self.partition, self.offset
        )
    }
}

impl Debug for Envelope {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Message")
            .field("key", &self.key)
            .field("payload", &self.payload)
            .finish_non_exhaustive()
    }
}

impl Debug for Waited {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let elapsed = std::time::Duration::from_micros(self.microseconds);
        match &self.message {
            Some(payload) => write!(f, "Some({payload:?}) /* after {elapsed:?} */"),
            None => write!(f, "None /* after {elapsed:?} */"),
        }
    }
}

impl Debug for Received {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Message(payload) => write!(f, "{payload:?}"),
            Self::StillWaiting => f.write_str("/* `next` still waits */"),
            Self::Closed => f.write_str("/* `next` returns None */"),
        }
    }
}

impl Debug for Drained {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} {:?}", self.payloads, self.last)
    }
}

impl Debug for Backlog {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} accepted, {} delivered in order",
            self.accepted, self.delivered_in_order
        )
    }
}

impl Debug for Delivery {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match &self.source {
            Some(source) => write!(f, "{:?} ({source:?})", self.payload),
            None => write!(f, "{:?}", self.payload),
        }
    }
}

impl Debug for ReadAfter {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.returned)
    }
}
