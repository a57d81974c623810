//! The responses of steps. `Debug` shows each response in the terms of the exercise's API.

use std::collections::BTreeMap;
use std::fmt::{self, Debug, Formatter};

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

/// Renders a number as a variable such as `k0`, and any other `text` as a string.
pub fn variable(prefix: char, text: &str) -> String {
    match text.parse::<u64>() {
        Ok(number) if number.to_string() == text => format!("{prefix}{text}"),
        _ => format!("{text:?}"),
    }
}

/// The ID of a node, which is shown as `n1`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NodeId(pub String);

impl Debug for NodeId {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(&variable('n', &self.0))
    }
}

/// The value of a key, which is shown as `v2`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Value(pub String);

impl Value {
    /// Returns the value that the driver writes for `number`.
    pub fn of(number: u16) -> Self {
        Self(number.to_string())
    }
}

impl Debug for Value {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(&variable('v', &self.0))
    }
}

/// The value of one key on each node that has the key.
pub type Copies = BTreeMap<NodeId, Value>;

/// The result of a call.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub enum Returned {
    /// The call has no result, or the driver ignores the result.
    #[default]
    Nothing,
    /// The result of `write`.
    Write(Result<(), ErrorVariant>),
    /// The result of `read`.
    Read(Option<Value>),
    /// `read` has reached a placeholder while the nodes differed, so read repair may be unwritten.
    Placeholder,
}

impl Debug for Returned {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nothing => formatter.write_str("()"),
            Self::Write(result) => write!(formatter, "{result:?}"),
            Self::Read(value) => write!(formatter, "{value:?}"),
            Self::Placeholder => formatter.write_str("todo!()"),
        }
    }
}

/// A write to the leader, at the moment when it returns.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Written {
    /// Whether the result is `Ok`.
    pub is_ok: bool,
    /// The error, if the result is `Err`.
    pub error: ErrorVariant,
    /// Whether the driver has given up waiting for a result.
    pub is_pending: bool,
    /// The duration of the call.
    pub took_ms: u64,
    /// The values of the key.
    pub copies: Copies,
}

impl Debug for Written {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let Self { took_ms, copies, .. } = self;
        if self.is_pending {
            return write!(formatter, "/* still waiting after {took_ms} ms: {copies:?} */");
        }

        let result = if self.is_ok { Ok(()) } else { Err(&self.error) };
        write!(formatter, "{result:?} /* after {took_ms} ms: {copies:?} */")
    }
}

/// The outcome of many writes.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Bulk {
    /// The number of writes that have returned `Ok`.
    pub confirmed: u16,
    /// Whether a write has waited for a locked follower.
    pub has_waited: bool,
}

/// A `HintedWrite`, and the node that holds it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Hint {
    /// The node that holds the hint.
    pub holder: NodeId,
    /// The node for which the hint is meant.
    pub target: NodeId,
    /// The key.
    pub key: String,
    /// The value.
    pub value: Value,
}

/// The data of a node: the version and the value of each key.
pub type Table = BTreeMap<String, (u64, Value)>;

/// Renders the data of all nodes, as in `{n0, n2: k0 = v5 (version 1)}`. With `only_key`, the other
/// keys are left out.
pub fn show_tables(tables: &[Table], only_key: Option<u8>) -> String {
    let mut holders = BTreeMap::<String, Vec<String>>::new();
    for (node, table) in tables.iter().enumerate() {
        for (key, (version, value)) in table {
            if only_key.is_none_or(|only| only.to_string() == *key) {
                let entry = format!("{} = {value:?} (version {version})", variable('k', key));
                holders.entry(entry).or_default().push(format!("n{node}"));
            }
        }
    }

    let mut groups = Vec::new();
    for (entry, nodes) in holders {
        groups.push(format!("{}: {entry}", nodes.join(", ")));
    }
    format!("{{{}}}", groups.join("; "))
}

/// The data of each node of a new leaderless cluster.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct InitialData(pub Vec<Table>);

impl Debug for InitialData {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(&show_tables(&self.0, None))
    }
}

/// The effects of a call on a leaderless cluster.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Observed {
    /// The result of the call.
    pub returned: Returned,
    /// The data of each node when the call returns.
    pub at_return: Vec<Table>,
    /// The data of each node after background tasks have had time to finish.
    pub settled: Vec<Table>,
    /// Whether the data differs from the data of the previous response. Only then is it shown.
    pub has_changed: bool,
}

impl Debug for Observed {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        // The judge does not count a bare `()` as an observation.
        let is_unchanged = !self.has_changed && self.settled == self.at_return;
        if self.returned == Returned::Nothing && is_unchanged {
            return formatter.write_str("/* no change */");
        }

        write!(formatter, "{:?}", self.returned)?;
        if self.has_changed {
            write!(formatter, " /* {} */", show_tables(&self.at_return, None))?;
        }
        if self.settled != self.at_return {
            write!(formatter, " /* a minute later: {} */", show_tables(&self.settled, None))?;
        }
        Ok(())
    }
}

/// The fields of a resolved conflict that the statement determines.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Resolved {
    /// The value.
    pub value: Value,
    /// The version.
    pub version: u64,
}

impl Debug for Resolved {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let Self { value, version } = self;
        write!(
            formatter,
            "ConflictableValue {{ value: {value:?}, version: {version}, .. }}"
        )
    }
}
