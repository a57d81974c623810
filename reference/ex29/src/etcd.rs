//! An etcd client with in-memory and HTTP backends.

mod gateway;
mod memory;

use crate::error::EtcdError;
use gateway::Gateway;
use memory::Memory;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;

/// The operations that each etcd backend implements. Keys and values are strings.
pub(crate) trait KeyValues {
    /// Writes a key, optionally attaching it to a lease.
    async fn put(&self, key: &str, value: &str, lease: Option<i64>) -> Result<(), EtcdError>;
    /// Returns the entry for `key` or, if `prefix` is set, all entries whose key starts with it.
    async fn range(&self, key: &str, prefix: bool) -> Result<Vec<(String, String)>, EtcdError>;
    /// Deletes a key and returns whether it existed.
    async fn delete(&self, key: &str) -> Result<bool, EtcdError>;
    /// Creates a lease of `ttl` seconds and returns its ID.
    async fn grant(&self, ttl: i64) -> Result<i64, EtcdError>;
    /// Renews a lease for its full TTL.
    async fn keep_alive(&self, lease: i64) -> Result<(), EtcdError>;
    /// Revokes a lease and deletes its keys.
    async fn revoke(&self, lease: i64) -> Result<(), EtcdError>;
}

/// The backends.
enum Backend {
    Memory(Memory),
    Gateway(Gateway),
}

/// Evaluates `$call` on the client's backend.
macro_rules! on {
    ($client:expr, $backend:ident => $call:expr) => {
        match &*$client.backend {
            Backend::Memory($backend) => $call,
            Backend::Gateway($backend) => $call,
        }
    };
}

/// A client of etcd. Clones share their connection, and their data if it is in memory.
#[derive(Clone)]
pub struct EtcdClient {
    backend: Arc<Backend>,
}

impl EtcdClient {
    /// Creates a client with its own in-memory store. It makes no connections.
    #[must_use]
    pub fn new(endpoints: Vec<String>) -> Self {
        // The endpoints are accepted only to match the API of a real client.
        drop(endpoints);
        let backend = Arc::new(Backend::Memory(Memory::default()));
        Self { backend }
    }

    /// Creates an HTTP client that tries `endpoints` (`host:port`) in order, allowing `timeout` for
    /// each attempt.
    #[must_use]
    pub fn http(endpoints: Vec<String>, timeout: Duration) -> Self {
        let backend = Arc::new(Backend::Gateway(Gateway::new(endpoints, timeout)));
        Self { backend }
    }

    /// Writes a key, detaching it from any lease.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request.
    pub async fn put(&self, key: &str, value: &str) -> Result<(), EtcdError> {
        on!(self, backend => backend.put(key, value, None).await)
    }

    /// Writes a key that is deleted when the lease ends.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request, or if the lease is unknown or expired.
    pub async fn put_with_lease(&self, key: &str, value: &str, lease_id: i64) -> Result<(), EtcdError> {
        on!(self, backend => backend.put(key, value, Some(lease_id)).await)
    }

    /// Returns the value of `key`, if any.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request.
    pub async fn get(&self, key: &str) -> Result<Option<String>, EtcdError> {
        let found = on!(self, backend => backend.range(key, false).await)?;
        Ok(found.into_iter().next().map(|(_, value)| value))
    }

    /// Returns the entries whose key starts with `prefix`, sorted by key.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request.
    pub async fn get_prefix(&self, prefix: &str) -> Result<Vec<(String, String)>, EtcdError> {
        on!(self, backend => backend.range(prefix, true).await)
    }

    /// Deletes a key and returns whether it existed.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request.
    pub async fn delete(&self, key: &str) -> Result<bool, EtcdError> {
        on!(self, backend => backend.delete(key).await)
    }

    /// Creates a lease of `ttl` seconds and returns its ID.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request.
    pub async fn grant_lease(&self, ttl: i64) -> Result<i64, EtcdError> {
        on!(self, backend => backend.grant(ttl).await)
    }

    /// Renews a lease for its full TTL.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request, or if the lease is unknown or expired.
    pub async fn keep_alive(&self, lease_id: i64) -> Result<(), EtcdError> {
        on!(self, backend => backend.keep_alive(lease_id).await)
    }

    /// Revokes a lease and deletes its keys.
    ///
    /// # Errors
    ///
    /// Fails if etcd is unreachable or rejects the request, or if the lease is unknown or expired.
    pub async fn revoke_lease(&self, lease_id: i64) -> Result<(), EtcdError> {
        on!(self, backend => backend.revoke(lease_id).await)
    }

    /// Returns a stream of future changes to `key`.
    ///
    /// # Errors
    ///
    /// Returns `Refused(501)` on the HTTP backend, which does not implement streaming.
    pub async fn watch(&self, key: &str) -> Result<WatchStream, EtcdError> {
        match &*self.backend {
            Backend::Memory(memory) => Ok(WatchStream {
                events: memory.watch(key),
                _client: self.clone(),
            }),
            Backend::Gateway(_) => Err(EtcdError::Refused(501)),
        }
    }
}

/// A change to a watched key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WatchEvent {
    /// The key.
    pub key: String,
    /// Its new value, none if it was deleted.
    pub value: Option<String>,
}

/// A stream of changes to one key.
pub struct WatchStream {
    events: mpsc::UnboundedReceiver<WatchEvent>,
    /// Keeps the store alive for as long as the stream exists.
    _client: EtcdClient,
}

impl WatchStream {
    /// Waits for the next change.
    pub async fn next(&mut self) -> Option<WatchEvent> {
        self.events.recv().await
    }
}
