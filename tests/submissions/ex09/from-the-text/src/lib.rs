//! An etcd-like service registry.

mod health;
mod store;

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, Once, Weak};
use std::time::Duration;
use tokio::sync::{Notify, mpsc};
use tokio::time::Instant;

use store::{Store, Watcher};

pub type Revision = u64;

pub type LeaseId = u64;

#[derive(Debug, Clone)]
pub struct RegistryConfig {
    pub max_watchers_per_key: usize,
    pub event_buffer_size: usize,
    pub compaction_interval_secs: u64,
    pub revision_retention_secs: u64,
    pub min_lease_ttl_secs: u64,
    pub health_check_interval_secs: u64,
}

impl Default for RegistryConfig {
    fn default() -> Self {
        Self {
            max_watchers_per_key: 100,
            event_buffer_size: 1000,
            compaction_interval_secs: 3600,
            revision_retention_secs: 86400,
            min_lease_ttl_secs: 5,
            health_check_interval_secs: 10,
        }
    }
}

#[derive(Debug, Clone)]
pub struct KeyValue {
    pub key: String,
    pub value: Vec<u8>,
    pub create_revision: Revision,
    pub mod_revision: Revision,
    pub version: u64,
    pub lease: Option<LeaseId>,
}

#[derive(Debug, Clone)]
pub enum WatchEvent {
    Put(KeyValue),
    Delete {
        key: String,
        prev_value: Option<KeyValue>,
    },
}

#[derive(Debug, Clone)]
pub struct WatchResponse {
    pub revision: Revision,
    pub events: Vec<WatchEvent>,
    pub compact_revision: Revision,
}

#[derive(Debug, Clone, Default)]
pub struct GetOptions {
    pub prefix: bool,
    pub revision: Option<Revision>,
    pub limit: Option<usize>,
    pub keys_only: bool,
    pub sort_order: SortOrder,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum SortOrder {
    #[default]
    None,
    Ascend,
    Descend,
}

#[derive(Debug, Clone, Default)]
pub struct PutOptions {
    pub lease: Option<LeaseId>,
    pub prev_kv: bool,
    pub ignore_value: bool,
    pub ignore_lease: bool,
}

#[derive(Debug, Clone)]
pub struct WatchOptions {
    pub start_revision: Option<Revision>,
    pub prefix: bool,
    pub prev_kv: bool,
    pub filters: Vec<WatchFilter>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchFilter {
    NoPut,
    NoDelete,
}

#[derive(Debug, Clone)]
pub struct LeaseInfo {
    pub id: LeaseId,
    pub ttl: Duration,
    pub granted_ttl: Duration,
    pub keys: Vec<String>,
}

#[derive(Debug, Clone)]
pub enum HealthCheckDef {
    Http {
        url: String,
        method: String,
        expected_status: u16,
        timeout: Duration,
    },
    Tcp {
        address: String,
        timeout: Duration,
    },
    Grpc {
        address: String,
        service: Option<String>,
        timeout: Duration,
    },
    Ttl {
        timeout: Duration,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServiceStatus {
    Passing,
    Warning,
    Critical,
    Unknown,
}

#[derive(Debug, Clone)]
pub struct ServiceRegistration {
    pub id: String,
    pub name: String,
    pub namespace: String,
    pub address: String,
    pub port: u16,
    pub tags: Vec<String>,
    pub metadata: HashMap<String, String>,
    pub health_checks: Vec<HealthCheckDef>,
    pub weight: u32,
}

pub struct ServiceRegistry {
    config: RegistryConfig,
    store: Arc<Mutex<Store>>,
    wake: Arc<Notify>,
    maintenance: Once,
}

impl Drop for ServiceRegistry {
    fn drop(&mut self) {
        self.wake.notify_one();
    }
}

/// Expires leases and compacts the history, even while nobody calls the registry.
async fn maintain(store: Weak<Mutex<Store>>, wake: Arc<Notify>, config: RegistryConfig) {
    let period = Duration::from_secs(config.compaction_interval_secs.max(1));
    let mut compaction = store::after(period);
    loop {
        let next = {
            let Some(store) = store.upgrade() else { return };
            let mut store = store.lock().unwrap();
            store.expire();
            if Instant::now() >= compaction {
                store.compact_older_than(Duration::from_secs(config.revision_retention_secs));
                compaction = store::after(period);
            }
            store
                .next_expiry()
                .map_or(compaction, |t| t.min(compaction))
        };
        let _ = tokio::time::timeout_at(next, wake.notified()).await;
    }
}

impl ServiceRegistry {
    pub fn new(config: RegistryConfig) -> Self {
        Self {
            config,
            store: Arc::default(),
            wake: Arc::default(),
            maintenance: Once::new(),
        }
    }

    /// Locks the store, which then holds no overdue lease.
    fn lock(&self) -> MutexGuard<'_, Store> {
        self.maintenance.call_once(|| {
            tokio::spawn(maintain(
                Arc::downgrade(&self.store),
                self.wake.clone(),
                self.config.clone(),
            ));
        });
        let mut store = self.store.lock().unwrap();
        store.expire();
        store
    }

    fn grant(&self, store: &mut Store, ttl: Duration) -> LeaseId {
        self.wake.notify_one();
        store.grant(ttl.max(Duration::from_secs(self.config.min_lease_ttl_secs)))
    }

    pub async fn get(&self, key: &str, options: GetOptions) -> Result<GetResponse, RegistryError> {
        let response = self.lock().get(key, &options)?;
        if response.count == 0 && !options.prefix {
            return Err(RegistryError::KeyNotFound(key.into()));
        }
        Ok(response)
    }

    pub async fn put(
        &self,
        key: &str,
        value: Vec<u8>,
        options: PutOptions,
    ) -> Result<PutResponse, RegistryError> {
        let mut store = self.lock();
        let response = store.put(key, value, &options)?;
        store.commit();
        Ok(response)
    }

    pub async fn delete(&self, key: &str, prefix: bool) -> Result<DeleteResponse, RegistryError> {
        let mut store = self.lock();
        let response = store.delete(key, prefix);
        store.commit();
        Ok(response)
    }

    pub async fn txn(&self, txn: Transaction) -> Result<TxnResponse, RegistryError> {
        self.lock().txn(txn)
    }

    pub async fn watch(
        &self,
        key: &str,
        options: WatchOptions,
    ) -> Result<WatchHandle, RegistryError> {
        let (sender, receiver) = mpsc::unbounded_channel();
        self.lock().watch(
            Watcher {
                key: key.into(),
                options,
                sender,
            },
            self.config.max_watchers_per_key,
        )?;
        Ok(WatchHandle { receiver })
    }

    pub async fn lease_grant(&self, ttl: Duration) -> Result<LeaseId, RegistryError> {
        Ok(self.grant(&mut self.lock(), ttl))
    }

    pub async fn lease_revoke(&self, id: LeaseId) -> Result<(), RegistryError> {
        let mut store = self.lock();
        store.check_lease(id)?;
        store.revoke(id);
        Ok(())
    }

    pub async fn lease_keepalive(&self, id: LeaseId) -> Result<LeaseInfo, RegistryError> {
        let mut store = self.lock();
        store.renew(id);
        store.lease_info(id)
    }

    pub async fn lease_info(&self, id: LeaseId) -> Result<LeaseInfo, RegistryError> {
        self.lock().lease_info(id)
    }

    pub async fn register_service(
        &self,
        registration: ServiceRegistration,
    ) -> Result<LeaseId, RegistryError> {
        let ServiceRegistration {
            id,
            name,
            namespace,
            address,
            port,
            tags,
            metadata,
            health_checks,
            weight,
        } = registration;
        let mut ttl = store::FOREVER;
        let mut probes = Vec::new();
        for check in health_checks {
            match check {
                HealthCheckDef::Ttl { timeout } => ttl = ttl.min(timeout),
                active => probes.push(active),
            }
        }
        let status = if probes.is_empty() {
            ServiceStatus::Passing
        } else {
            ServiceStatus::Unknown
        };
        let mut store = self.lock();
        if let Some(previous) = store.service_lease(&id, &namespace) {
            store.revoke(previous);
        }
        let lease = self.grant(&mut store, ttl);
        let key = format!("/services/{namespace}/{name}/{id}");
        let options = PutOptions {
            lease: Some(lease),
            ..Default::default()
        };
        store.put(&key, format!("{address}:{port}").into_bytes(), &options)?;
        store.commit();
        store.services.insert(
            lease,
            ServiceInstance {
                id,
                name,
                namespace,
                address,
                port,
                tags,
                metadata,
                status,
                weight,
            },
        );
        if !probes.is_empty() {
            let period = Duration::from_secs(self.config.health_check_interval_secs.max(1));
            tokio::spawn(health::monitor(
                Arc::downgrade(&self.store),
                lease,
                probes,
                period,
            ));
        }
        Ok(lease)
    }

    pub async fn deregister_service(
        &self,
        service_id: &str,
        namespace: &str,
    ) -> Result<(), RegistryError> {
        let mut store = self.lock();
        let lease = store
            .service_lease(service_id, namespace)
            .ok_or_else(|| RegistryError::ServiceNotFound(service_id.into()))?;
        store.revoke(lease);
        Ok(())
    }

    pub async fn discover(
        &self,
        service_name: &str,
        namespace: &str,
    ) -> Result<Vec<ServiceInstance>, RegistryError> {
        self.discover_with_filters(service_name, namespace, &[], None)
            .await
    }

    pub async fn discover_with_filters(
        &self,
        service_name: &str,
        namespace: &str,
        tags: &[String],
        status: Option<ServiceStatus>,
    ) -> Result<Vec<ServiceInstance>, RegistryError> {
        Ok(self
            .lock()
            .services
            .values()
            .filter(|s| s.name == service_name && s.namespace == namespace)
            .filter(|s| tags.iter().all(|t| s.tags.contains(t)))
            .filter(|s| status.is_none_or(|wanted| s.status == wanted))
            .cloned()
            .collect())
    }

    pub async fn compact(&self, revision: Revision) -> Result<(), RegistryError> {
        let mut store = self.lock();
        store.check_revision(revision)?;
        store.compact(revision);
        Ok(())
    }

    pub async fn current_revision(&self) -> Revision {
        self.lock().revision()
    }
}

#[derive(Debug)]
pub struct GetResponse {
    pub kvs: Vec<KeyValue>,
    pub count: usize,
    pub revision: Revision,
}

#[derive(Debug)]
pub struct PutResponse {
    pub prev_kv: Option<KeyValue>,
    pub revision: Revision,
}

#[derive(Debug)]
pub struct DeleteResponse {
    pub deleted: usize,
    pub prev_kvs: Vec<KeyValue>,
    pub revision: Revision,
}

#[derive(Debug, Default)]
pub struct Transaction {
    pub compare: Vec<Compare>,
    pub success: Vec<TxnOp>,
    pub failure: Vec<TxnOp>,
}

#[derive(Debug, Clone)]
pub struct Compare {
    pub key: String,
    pub target: CompareTarget,
    pub result: CompareResult,
}

#[derive(Debug, Clone)]
pub enum CompareTarget {
    Version(u64),
    CreateRevision(Revision),
    ModRevision(Revision),
    Value(Vec<u8>),
    Lease(LeaseId),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CompareResult {
    Equal,
    Greater,
    Less,
    NotEqual,
}

#[derive(Debug, Clone)]
pub enum TxnOp {
    Get {
        key: String,
        options: GetOptions,
    },
    Put {
        key: String,
        value: Vec<u8>,
        options: PutOptions,
    },
    Delete {
        key: String,
        prefix: bool,
    },
}

#[derive(Debug)]
pub struct TxnResponse {
    pub succeeded: bool,
    pub revision: Revision,
    pub responses: Vec<TxnOpResponse>,
}

#[derive(Debug)]
pub enum TxnOpResponse {
    Get(GetResponse),
    Put(PutResponse),
    Delete(DeleteResponse),
}

/// The queue is unbounded: a slow reader neither blocks writers nor loses events.
pub struct WatchHandle {
    receiver: mpsc::UnboundedReceiver<WatchResponse>,
}

impl WatchHandle {
    pub async fn next(&mut self) -> Option<WatchResponse> {
        self.receiver.recv().await
    }

    pub fn cancel(self) {
        drop(self);
    }
}

#[derive(Debug, Clone)]
pub struct ServiceInstance {
    pub id: String,
    pub name: String,
    pub namespace: String,
    pub address: String,
    pub port: u16,
    pub tags: Vec<String>,
    pub metadata: HashMap<String, String>,
    pub status: ServiceStatus,
    pub weight: u32,
}

#[derive(Debug, thiserror::Error)]
pub enum RegistryError {
    #[error("Key not found: {0}")]
    KeyNotFound(String),
    #[error("Lease not found: {0}")]
    LeaseNotFound(LeaseId),
    #[error("Lease expired: {0}")]
    LeaseExpired(LeaseId),
    #[error("Revision compacted: requested {requested}, current compact {compact}")]
    RevisionCompacted {
        requested: Revision,
        compact: Revision,
    },
    #[error("Too many watchers for key: {0}")]
    TooManyWatchers(String),
    #[error("Transaction failed")]
    TxnFailed,
    #[error("Service not found: {0}")]
    ServiceNotFound(String),
    #[error("Internal error: {0}")]
    Internal(String),
}
