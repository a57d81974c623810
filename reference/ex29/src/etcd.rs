//! A client of a simulated etcd.

use std::collections::BTreeMap;

use tokio::sync::Mutex;

/// The reason an etcd request failed.
#[derive(Debug)]
pub enum EtcdError {
    /// No server could be reached, or the response is malformed.
    ConnectionFailed,
    /// The key or service does not exist.
    KeyNotFound,
    /// The server did not respond in time.
    Timeout,
}

/// An etcd client with a store of its own. No call fails.
pub struct EtcdClient {
    values: Mutex<BTreeMap<String, String>>,
}

/// A watch of a key. The API has no method to read its events.
pub struct WatchStream {}

impl EtcdClient {
    /// Creates a client with an empty store. No endpoint is contacted.
    pub fn new(_endpoints: Vec<String>) -> Self {
        Self {
            values: Mutex::default(),
        }
    }

    /// Writes a key.
    pub async fn put(&self, key: &str, value: &str) -> Result<(), EtcdError> {
        let mut values = self.values.lock().await;
        values.insert(key.to_owned(), value.to_owned());
        Ok(())
    }

    /// Writes a key. The API can neither grant nor end a lease, so every lease counts as live.
    pub async fn put_with_lease(&self, key: &str, value: &str, _lease_id: i64) -> Result<(), EtcdError> {
        self.put(key, value).await
    }

    /// Returns the value of `key`, if any.
    pub async fn get(&self, key: &str) -> Result<Option<String>, EtcdError> {
        Ok(self.values.lock().await.get(key).cloned())
    }

    /// Returns the entries whose key starts with `prefix`, sorted by key.
    pub async fn get_prefix(&self, prefix: &str) -> Result<Vec<(String, String)>, EtcdError> {
        let values = self.values.lock().await;
        let candidates = values.range(prefix.to_owned()..);
        let matching = candidates.take_while(|(key, _)| key.starts_with(prefix));
        Ok(matching.map(|(key, value)| (key.clone(), value.clone())).collect())
    }

    /// Starts a watch of a key.
    pub async fn watch(&self, _key: &str) -> Result<WatchStream, EtcdError> {
        Ok(WatchStream {})
    }
}
