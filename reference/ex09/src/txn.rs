//! Transactions: comparisons, then one of two lists of operations, as one commit.
//!
//! This is the mini-transaction of etcd, after Aguilera and others, *Sinfonia* (SOSP 2007, section
//! 3.2).

use crate::{DeleteResponse, GetOptions, GetResponse, KeyValue, LeaseId, PutOptions, PutResponse, Revision};

/// Runs `success` if all comparisons are true, and `failure` otherwise.
#[derive(Debug, Default)]
pub struct Transaction {
    /// The conditions to check. An empty list counts as true.
    pub compare: Vec<Compare>,
    /// The operations to run if all comparisons are true.
    pub success: Vec<TxnOp>,
    /// The operations to run if any comparison is false.
    pub failure: Vec<TxnOp>,
}

/// A condition that compares one field of a key with a given value.
#[derive(Debug, Clone)]
pub struct Compare {
    /// The key.
    pub key: String,
    /// The field and the value to compare it with.
    pub target: CompareTarget,
    /// The comparison operator.
    pub result: CompareResult,
}

/// The field to compare. For a missing key, numeric fields are 0 and the value is empty.
#[derive(Debug, Clone)]
pub enum CompareTarget {
    /// The number of writes since creation.
    Version(u64),
    /// The commit that created the key.
    CreateRevision(Revision),
    /// The last commit that wrote it.
    ModRevision(Revision),
    /// The value, compared bytewise.
    Value(Vec<u8>),
    /// The lease; 0 without one.
    Lease(LeaseId),
}

/// A comparison operator, with the key's field on the left and the given value on the right.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CompareResult {
    /// The field equals the given value.
    Equal,
    /// The field is greater than the given value.
    Greater,
    /// The field is less than the given value.
    Less,
    /// The field differs from the given value.
    NotEqual,
}

/// An operation in a transaction. Operations run in order and see the effects of earlier ones.
#[derive(Debug, Clone)]
pub enum TxnOp {
    /// Read.
    Get {
        /// The key or prefix.
        key: String,
        /// The read options.
        options: GetOptions,
    },
    /// Write.
    Put {
        /// The key.
        key: String,
        /// Its new value.
        value: Vec<u8>,
        /// The write options.
        options: PutOptions,
    },
    /// Delete.
    Delete {
        /// The key or prefix.
        key: String,
        /// Whether to delete all keys that start with `key`.
        prefix: bool,
    },
}

/// The result of a transaction.
#[derive(Debug)]
pub struct TxnResponse {
    /// Whether all comparisons were true.
    pub succeeded: bool,
    /// The revision after the transaction, shared by all of its writes.
    pub revision: Revision,
    /// One response per executed operation, in order.
    pub responses: Vec<TxnOpResponse>,
}

/// The result of one operation in a transaction.
#[derive(Debug)]
pub enum TxnOpResponse {
    /// The result of a read. A missing key gives an empty result.
    Get(GetResponse),
    /// The result of a write.
    Put(PutResponse),
    /// The result of a deletion.
    Delete(DeleteResponse),
}

impl Compare {
    /// Evaluates the comparison against `kv`, which is `None` for a missing key.
    pub(crate) fn holds(&self, kv: Option<&KeyValue>) -> bool {
        let ordering = match &self.target {
            CompareTarget::Version(version) => kv.map_or(0, |kv| kv.version).cmp(version),
            CompareTarget::CreateRevision(revision) => kv.map_or(0, |kv| kv.create_revision).cmp(revision),
            CompareTarget::ModRevision(revision) => kv.map_or(0, |kv| kv.mod_revision).cmp(revision),
            CompareTarget::Value(value) => kv.map_or(&[][..], |kv| &kv.value).cmp(value),
            CompareTarget::Lease(lease) => kv.and_then(|kv| kv.lease).unwrap_or(0).cmp(lease),
        };
        match self.result {
            CompareResult::Equal => ordering.is_eq(),
            CompareResult::Greater => ordering.is_gt(),
            CompareResult::Less => ordering.is_lt(),
            CompareResult::NotEqual => ordering.is_ne(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn holds(version: u64, result: CompareResult, kv: Option<&KeyValue>) -> bool {
        Compare {
            key: "k".to_owned(),
            target: CompareTarget::Version(version),
            result,
        }
        .holds(kv)
    }

    #[test]
    fn an_absent_key_has_version_zero() {
        assert!(holds(0, CompareResult::Equal, None));
        assert!(holds(1, CompareResult::Less, None));
        assert!(!holds(0, CompareResult::NotEqual, None));
    }

    #[test]
    fn the_key_stands_on_the_left() {
        let kv = KeyValue {
            key: "k".to_owned(),
            value: b"b".to_vec(),
            create_revision: 1,
            mod_revision: 3,
            version: 3,
            lease: None,
        };
        assert!(holds(2, CompareResult::Greater, Some(&kv)));
        assert!(holds(4, CompareResult::Less, Some(&kv)));
        let value = Compare {
            key: "k".to_owned(),
            target: CompareTarget::Value(b"a".to_vec()),
            result: CompareResult::Greater,
        };
        assert!(value.holds(Some(&kv)));
    }
}
