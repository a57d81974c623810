//! The arguments and results of reads, writes and transactions.

use runner::errors::ErrorVariant;
use serde::{Deserialize, Serialize};

use crate::{Moment, Slot};

/// The kind of an error, without its text, which the contract leaves open.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErrorKind {
    /// `KeyNotFound`.
    KeyNotFound,
    /// `LeaseNotFound` or `LeaseExpired`.
    LeaseNotFound,
    /// `TooManyWatchers`.
    TooManyWatchers,
    /// `ServiceNotFound`.
    ServiceNotFound,
    /// A read of one key has succeeded without an entry.
    NoEntry,
    /// Any other error.
    Other(ErrorVariant),
}

/// A `KeyValue`, with commit numbers for revisions and a slot for the lease.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Entry {
    /// The key.
    pub key: String,
    /// The value.
    pub value: Vec<u8>,
    /// The commit of `create_revision`.
    pub created: Moment,
    /// The commit of `mod_revision`.
    pub modified: Moment,
    /// The lease.
    pub lease: Option<Slot>,
}

/// A revision in a response, given by its moment.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevisionName(pub Moment);

/// A lease in a response, given by its slot.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaseName(pub Slot);

/// An order of keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// Smallest first.
    Ascend,
    /// Greatest first.
    Descend,
}

/// Mirrors `GetOptions`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    /// `prefix`.
    pub prefix: bool,
    /// `sort_order`.
    pub order: Order,
    /// `limit`.
    pub limit: Option<u64>,
    /// `keys_only`.
    pub keys_only: bool,
    /// The moment of `revision`, or 0 for the present.
    pub moment: Moment,
}

/// How a key's field, on the left, relates to the one given.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Relation {
    /// The same.
    Equal,
    /// Greater.
    Greater,
    /// Less.
    Less,
    /// Not the same.
    NotEqual,
}

/// An operation of a transaction. The driver omits a second operation on a key and a read of an
/// absent key, whose results the statement leaves open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// Writes a key.
    Put(String, u8),
    /// Writes two values to a key. A transaction may refuse the second write, as etcd does.
    PutTwice(String, u8, u8),
    /// Writes a key and reads it.
    PutGet(String, u8),
    /// Reads a key.
    Get(String),
    /// Reads a key that no script writes, which may fail the transaction. Never omitted.
    GetAbsent,
    /// Deletes a key.
    Delete(String),
    /// Deletes all keys that start with this.
    DeletePrefix(String),
    /// Reads a prefix in ascending order. Never omitted.
    GetPrefix(String),
    /// Reads a prefix at a moment. Never omitted.
    GetPrefixAt(String, Moment),
    /// Writes a key with the lease of a slot, or with an unknown lease if the slot is empty.
    PutLeased(String, Slot),
}

/// The answer to one operation.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Done {
    /// It wrote.
    Put,
    /// It read these values.
    Got(Vec<Vec<u8>>),
    /// It deleted so many keys.
    Deleted(usize),
}

impl Done {
    /// Returns whether the operation reports that it changed a key.
    pub fn is_change(&self) -> bool {
        matches!(self, Self::Put | Self::Deleted(1..))
    }
}

/// Whether two registries have compacted their early revisions by themselves.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Aged {
    /// The registry that retains revisions for 1 second.
    pub short_retention: bool,
    /// The registry that retains revisions for 300 seconds.
    pub long_retention: bool,
}

/// Returns the value of the write number `index` of the step `rewrite`.
pub fn rewritten_value(index: u16) -> u8 {
    /// A prime, so that losing 256 or 1024 writes changes the values.
    const PERIOD: u16 = 251;
    (index % PERIOD) as u8
}

/// One key, or all keys with a prefix.
#[derive(Debug, Clone)]
pub struct KeyRange {
    /// The key or the prefix.
    pub key: String,
    /// Whether `key` is a prefix.
    pub is_prefix: bool,
}

impl KeyRange {
    /// Returns the range of a call with the arguments `key` and `prefix`.
    pub fn new(key: &str, is_prefix: bool) -> Self {
        let key = key.to_owned();
        Self { key, is_prefix }
    }

    /// Returns the range of one key.
    pub fn key(key: &str) -> Self {
        Self::new(key, false)
    }

    /// Returns the range of all keys with a prefix.
    pub fn prefix(prefix: &str) -> Self {
        Self::new(prefix, true)
    }

    /// Returns whether `key` is in the range.
    pub fn contains(&self, key: &str) -> bool {
        if self.is_prefix {
            key.starts_with(&self.key)
        } else {
            key == self.key
        }
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.contains(&other.key) || other.contains(&self.key)
    }
}

/// Removes the operations of a transaction whose effect the statement leaves open: a second
/// operation on a key, and a read of a key that does not exist. Reads of prefixes always stay.
pub fn specified_operations(operations: Vec<Operation>, exists: &dyn Fn(&str) -> bool) -> Vec<Operation> {
    let mut used_ranges: Vec<KeyRange> = Vec::new();
    let mut specified = Vec::new();

    for operation in operations {
        let range = match &operation {
            Operation::GetAbsent | Operation::GetPrefix(_) | Operation::GetPrefixAt(..) => {
                specified.push(operation);
                continue;
            }
            Operation::Get(key) if !exists(key) => continue,
            Operation::DeletePrefix(prefix) => KeyRange::prefix(prefix),
            Operation::Put(key, _)
            | Operation::PutTwice(key, ..)
            | Operation::PutGet(key, _)
            | Operation::PutLeased(key, _)
            | Operation::Get(key)
            | Operation::Delete(key) => KeyRange::key(key),
        };

        let is_used = used_ranges.iter().any(|used| used.overlaps(&range));
        if !is_used {
            used_ranges.push(range);
            specified.push(operation);
        }
    }
    specified
}
