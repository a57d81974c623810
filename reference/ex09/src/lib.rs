//! An etcd-style service registry with versioned keys, leases, watches, transactions and discovery.
//!
//! # Overview
//!
//! Every change is a *commit*, numbered by a *revision*. Each key keeps its earlier versions, so
//! past revisions can be read. A watch replays past commits in order and then streams new ones. A
//! key can be attached to a lease; if the lease is not renewed in time, an ordinary commit deletes
//! the key.
//!
//! Multi-version storage follows Reed, *Naming and Synchronization in a Decentralized Computer
//! System* (1978, chapter 3). Leases follow Gray and Cheriton, *Leases* (SOSP 1989, section 2).
//!
//! # API
//!
//! - [`ServiceRegistry::put`], [`get`](ServiceRegistry::get), [`delete`](ServiceRegistry::delete)
//!   and [`txn`](ServiceRegistry::txn) are linearizable. A transaction is one atomic commit.
//! - A key's version starts at 1 and increases with each put. A deleted and recreated key restarts
//!   at 1 with a new creation revision. A missing key compares as version 0.
//! - [`ServiceRegistry::watch`] delivers each event once, in revision order, from `start_revision`
//!   inclusive. If a watcher's buffer overflows, its stream ends instead of skipping events.
//! - [`ServiceRegistry::compact`] discards the history before a given revision.
//!
//! # Invariants
//!
//! - Only commits increase the revision.
//! - A key's newest version in the history is its current value, or a tombstone if it was deleted.
//! - A key is attached only to the lease named in its current version.
//! - Events are sent while the write lock is held, so they arrive in commit order.
//!
//! # Complexity
//!
//! | operation | cost |
//! |---|---|
//! | `get`, `put` of a key | O(log n) |
//! | `get` of a prefix with k keys | O(log n + k) |
//! | dispatching an event | O(key length + matching watchers) |
//! | `compact` | O(keys + discarded versions) |
//!
//! # Common mistakes
//!
//! - Using the wrong upper bound for a prefix scan, such as `/a0` or `/a/` for `/a`. Instead,
//!   iterate from the prefix while keys start with it.
//! - Releasing the lock between a transaction's comparisons and its operations.
//! - Silently dropping events when a watcher's channel is full.
//! - Dropping every version before the compaction revision: later reads may still need the newest
//!   one.
//! - Deleting an expired lease's keys without a commit: watchers are not notified.
//!
//! # Example
//!
//! ```
//! use ex09::{GetOptions, PutOptions, RegistryConfig, ServiceRegistry};
//!
//! # tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap().block_on(async {
//! let registry = ServiceRegistry::new(RegistryConfig::default());
//! let first = registry.put("/config/mode", b"blue".to_vec(), PutOptions::default()).await?;
//! registry.put("/config/mode", b"green".to_vec(), PutOptions::default()).await?;
//!
//! let then = GetOptions { revision: Some(first.revision), ..GetOptions::default() };
//! assert_eq!(registry.get("/config/mode", then).await?.kvs[0].value, b"blue");
//! # Ok::<(), ex09::RegistryError>(())
//! # }).unwrap();
//! ```

mod config;
mod discovery;
mod error;
mod health;
mod ids;
mod kv;
mod lease;
mod registry;
mod retention;
mod shared;
mod state;
mod store;
mod txn;
mod watch;

pub use config::RegistryConfig;
pub use discovery::{HealthCheckDef, ServiceInstance, ServiceRegistration, ServiceStatus};
pub use error::RegistryError;
pub use ids::{LeaseId, Revision};
pub use kv::{DeleteResponse, GetOptions, GetResponse, KeyValue, PutOptions, PutResponse, SortOrder};
pub use lease::LeaseInfo;
pub use registry::ServiceRegistry;
pub use txn::{Compare, CompareResult, CompareTarget, Transaction, TxnOp, TxnOpResponse, TxnResponse};
pub use watch::{WatchEvent, WatchFilter, WatchHandle, WatchOptions, WatchResponse};
