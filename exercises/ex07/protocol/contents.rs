//! The contents of a span, as plain data.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Attributes by key.
pub type Attributes = BTreeMap<String, Value>;

/// The value of an attribute.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Value {
    /// A text.
    String(String),
    /// A whole number.
    Int(i64),
    /// A number.
    Float(f64),
    /// A boolean.
    Bool(bool),
    /// Several texts.
    StringArray(Vec<String>),
    /// Several whole numbers.
    IntArray(Vec<i64>),
}

/// The kind of a span.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Kind {
    /// An operation within a service.
    Internal,
    /// Answers a request.
    Server,
    /// Makes a request.
    Client,
    /// Sends a message.
    Producer,
    /// Receives a message.
    Consumer,
}

/// The status of a span.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// No status was set.
    Unset,
    /// The operation succeeded.
    Ok,
    /// The operation failed.
    Error(String),
}

/// An event of a span.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Event {
    /// The event's name.
    pub name: String,
    /// The event's attributes.
    pub attributes: Attributes,
}
