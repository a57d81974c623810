//! Key-value types, with the options and responses for reads and writes.

use crate::{LeaseId, RegistryError, Revision};

/// A key's value and metadata at one revision.
#[derive(Debug, Clone)]
pub struct KeyValue {
    /// The key.
    pub key: String,
    /// Its value.
    pub value: Vec<u8>,
    /// The commit that created it.
    pub create_revision: Revision,
    /// The last commit that wrote it.
    pub mod_revision: Revision,
    /// How many times it was written since it was created.
    pub version: u64,
    /// The lease that the key is attached to, if any.
    pub lease: Option<LeaseId>,
}

/// Options for a read.
#[derive(Debug, Clone, Default)]
pub struct GetOptions {
    /// Read all keys that start with the given one.
    pub prefix: bool,
    /// Read the state after this commit instead of the current one.
    pub revision: Option<Revision>,
    /// Return at most this many keys.
    pub limit: Option<usize>,
    /// Leave the values out.
    pub keys_only: bool,
    /// The order of the keys returned.
    pub sort_order: SortOrder,
}

/// An order of keys, by their bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum SortOrder {
    /// Any order.
    #[default]
    None,
    /// Smallest key first.
    Ascend,
    /// Greatest key first.
    Descend,
}

/// Options for a write.
#[derive(Debug, Clone, Default)]
pub struct PutOptions {
    /// The lease to attach the key to. Without a lease, the key never expires.
    pub lease: Option<LeaseId>,
    /// Return the value that was replaced.
    pub prev_kv: bool,
    /// Skip the write if the value is unchanged.
    pub ignore_value: bool,
    /// Skip the write if the key exists with a different lease.
    pub ignore_lease: bool,
}

/// The result of a read.
#[derive(Debug)]
pub struct GetResponse {
    /// The keys, at most `limit` of them.
    pub kvs: Vec<KeyValue>,
    /// The number of matching keys before `limit` is applied.
    pub count: usize,
    /// The registry's revision when it was read.
    pub revision: Revision,
}

/// The result of a write.
#[derive(Debug)]
pub struct PutResponse {
    /// The previous entry, if one existed and `prev_kv` was set.
    pub prev_kv: Option<KeyValue>,
    /// The registry's revision after the write.
    pub revision: Revision,
}

/// The result of a deletion.
#[derive(Debug)]
pub struct DeleteResponse {
    /// The number of deleted keys.
    pub deleted: usize,
    /// The deleted entries.
    pub prev_kvs: Vec<KeyValue>,
    /// The registry's revision after the deletion.
    pub revision: Revision,
}

impl GetOptions {
    /// Builds a response by applying these options to `found`, which must be in ascending key
    /// order.
    ///
    /// An empty `found` gives `KeyNotFound`, except for prefix reads.
    pub(crate) fn respond(
        &self,
        key: &str,
        found: &[&KeyValue],
        revision: Revision,
    ) -> Result<GetResponse, RegistryError> {
        if found.is_empty() && !self.prefix {
            return Err(RegistryError::KeyNotFound(key.to_owned()));
        }
        let limit = self.limit.unwrap_or(usize::MAX);
        let kvs = match self.sort_order {
            SortOrder::None | SortOrder::Ascend => found.iter().take(limit).map(|kv| self.shape(kv)).collect(),
            SortOrder::Descend => found.iter().rev().take(limit).map(|kv| self.shape(kv)).collect(),
        };
        Ok(GetResponse {
            kvs,
            count: found.len(),
            revision,
        })
    }

    fn shape(&self, kv: &KeyValue) -> KeyValue {
        if self.keys_only {
            // Avoid `kv.clone()`, which would also copy the value.
            KeyValue {
                key: kv.key.clone(),
                value: Vec::new(),
                ..*kv
            }
        } else {
            kv.clone()
        }
    }
}
