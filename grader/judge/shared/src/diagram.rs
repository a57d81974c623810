//! Structured data from which reports draw a counterexample.
//!
//! Scorecards store these types, so their JSON form must stay compatible. They never affect a mark.
//! All texts are sanitized.

use serde::{Deserialize, Serialize};

/// The picture of a counterexample.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Diagram {
    /// A run of several nodes.
    SpaceTime(SpaceTime),
    /// A concurrent history that is not linearizable.
    History(Vec<Operation>),
}

/// The data of a space-time diagram: the nodes of a distributed system, and their events in the
/// last steps up to the violation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct SpaceTime {
    /// The names of the nodes. Events refer to them by index.
    pub nodes: Vec<String>,
    /// Whether the start of the run was omitted.
    pub truncated: bool,
    /// The events from the omitted start that still matter, such as a crash or the sending of a
    /// message that arrives later.
    pub earlier: Vec<Event>,
    /// The steps that are drawn. The last step violates the property.
    pub steps: Vec<Step>,
}

/// A step of the script with its events.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Step {
    /// The position in the script, from 1.
    pub number: usize,
    /// The step as Rust code.
    pub call: String,
    /// The events in order.
    pub events: Vec<Event>,
}

/// An event of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Event {
    /// A message was sent.
    Send {
        /// The ID of the message.
        id: u32,
        /// The sender.
        from: usize,
        /// The receiver.
        to: usize,
        /// A short description.
        label: String,
    },
    /// A message arrived, possibly not for the first time.
    Deliver {
        /// The ID of the message.
        id: u32,
    },
    /// A message was lost.
    Lose {
        /// The ID of the message.
        id: u32,
    },
    /// An event at one node.
    Local {
        /// The node.
        node: usize,
        /// A short description.
        label: String,
    },
    /// A node has a new state, as a result of the previous event.
    State {
        /// The node.
        node: usize,
        /// The new state.
        text: String,
    },
    /// A node stopped.
    Crash {
        /// The node.
        node: usize,
    },
    /// A node started again.
    Restart {
        /// The node.
        node: usize,
    },
    /// The network was partitioned.
    Partition {
        /// The groups of connected nodes. Unlisted nodes form one more group.
        groups: Vec<Vec<usize>>,
    },
    /// The partition ended.
    Heal,
    /// An event that concerns all nodes.
    Note {
        /// A short description.
        label: String,
    },
}

/// An operation of a concurrent history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Operation {
    /// The caller's number.
    pub client: usize,
    /// The operation with its arguments.
    pub call: String,
    /// The operation's result.
    pub result: String,
    /// The logical time of the call.
    pub called_at: u64,
    /// The logical time of the return, or `None` if the outcome is unknown.
    pub returned_at: Option<u64>,
    /// The operation's place in the longest sequential order of operations that the specification
    /// allows.
    pub placement: Placement,
}

/// The result for one operation of a concurrent history. The judge searches for the longest
/// sequential order of the operations that the specification allows. This type says whether and
/// where the operation is in that order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Placement {
    /// The operation is part of the longest sequential order that the specification allows.
    Ordered {
        /// The operation's position in the sequential order, counted from 1.
        position: usize,
        /// The state of the specification after the operation.
        state: String,
    },
    /// The operation could come next in the order, but the specification does not allow its result
    /// at that point.
    Impossible,
    /// The order ends before the operation could take effect.
    Unreached,
}
