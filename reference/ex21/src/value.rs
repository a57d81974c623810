//! Versioned values. Replicas always keep the highest version.

use std::collections::HashMap;
use std::sync::Arc;

use chrono::{DateTime, Utc};
use tokio::sync::RwLock;

/// A value with its version and write time.
#[derive(Clone, Debug)]
pub struct VersionedValue {
    /// The written value.
    pub value: String,
    /// The version, greater than that of all earlier writes to the key.
    pub version: u64,
    /// The time of the write. It is informational and not used for ordering.
    pub timestamp: DateTime<Utc>,
}

impl VersionedValue {
    pub(crate) fn new(value: String, version: u64) -> Self {
        let timestamp = Utc::now();
        Self {
            value,
            version,
            timestamp,
        }
    }
}

/// A replica's shared key-value store.
pub(crate) type Data = Arc<RwLock<HashMap<String, VersionedValue>>>;

/// Stores `value` unless the replica has the same or a newer version. This makes duplicated,
/// delayed and reordered deliveries harmless.
pub(crate) async fn keep_newest(data: &Data, key: &str, value: &VersionedValue) {
    let mut data = data.write().await;
    if data.get(key).is_none_or(|held| held.version < value.version) {
        data.insert(key.to_owned(), value.clone());
    }
}
