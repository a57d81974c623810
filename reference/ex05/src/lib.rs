//! A distributed lock service with expiring leases and fencing tokens.
//!
//! # Overview
//!
//! A lock without a timeout is never released if its holder crashes. Locks are therefore granted
//! for a limited time, called a *lease* (Gray and Cheriton, *Leases*, SOSP 1989, section 2). The
//! holder must renew the lease to keep the lock.
//!
//! A paused or partitioned client can still write to storage after its lease expires. *Fencing
//! tokens* prevent this: each acquisition gets a higher number, the client sends it with every
//! write, and storage rejects tokens lower than one it has seen (Burrows, *The Chubby lock
//! service*, OSDI 2006, section 2.4, "sequencers"; Kleppmann, *Designing Data-Intensive
//! Applications*, chapter 8, "The leader and the lock").
//!
//! # API
//!
//! - [`LockService::try_acquire`] grants a free lock with a new token, or returns the current
//!   holder and expiry time.
//! - [`LockService::renew`] and [`LockService::release`] require both the holder's ID and its
//!   token.
//! - An expired lock is free even before cleanup: [`LockService::is_valid`], listing and
//!   acquisition all check the expiry time.
//! - [`LockService::cleanup_expired`] and [`LockService::tick`] report each expiry once. `tick`
//!   also warns before expiry.
//! - [`LockClient::acquire_with_auto_renew`] returns a [`LockGuard`]. `tick` renews its lock, and
//!   dropping it releases the lock.
//!
//! # Invariants
//!
//! - Tokens increase strictly across all locks.
//! - A lock has at most one holder with an unexpired lease.
//! - Each lock has exactly one entry in the deadline queue, at its expiry time.
//! - Operations are atomic, because one mutex protects all state and each operation locks it once.
//!
//! # Complexity
//!
//! | operation | cost with n locks |
//! |---|---|
//! | `try_acquire`, `release`, `renew` | O(log n) |
//! | `is_valid`, `get_lock_info` | O(1) |
//! | `cleanup_expired`, `tick` | O(k log n) for k locks that are due |
//! | `list_locks`, `list_client_locks` | O(n) |
//!
//! # Common mistakes
//!
//! - Using a token counter per lock, or resetting it on release: tokens no longer order
//!   acquisitions.
//! - Not checking the expiry time: an expired lock stays valid until the next cleanup.
//! - Releasing by lock ID alone: a client with an expired lease can release the next holder's lock.
//! - Renewing an expired lock: another client may have held it in between.
//! - Keeping the old deadline after a renewal or release: it then expires the new lease.
//!
//! # Example
//!
//! ```
//! use std::collections::HashMap;
//! use ex05::{AcquireResult, LockService, LockServiceConfig};
//!
//! let mut service = LockService::new(LockServiceConfig::default());
//! let (lock, alice, bob) = ("backup".to_string(), "alice".to_string(), "bob".to_string());
//!
//! let first = service.try_acquire(lock.clone(), alice.clone(), None, HashMap::new())?;
//! let AcquireResult::Acquired { fencing_token: of_alice, .. } = first else { panic!("it was free") };
//! let refused = service.try_acquire(lock.clone(), bob.clone(), None, HashMap::new())?;
//! assert!(matches!(refused, AcquireResult::AlreadyHeld { holder, .. } if holder == alice));
//!
//! service.release(&lock, &alice, of_alice)?;
//! let second = service.try_acquire(lock.clone(), bob, None, HashMap::new())?;
//! let AcquireResult::Acquired { fencing_token: of_bob, .. } = second else { panic!("it is free again") };
//! assert!(of_bob > of_alice);
//! assert!(!service.is_valid(&lock, of_alice)?);
//! # Ok::<(), ex05::LockError>(())
//! ```

mod client;
mod config;
mod deadline_queue;
mod error;
mod lock;
mod service;
mod table;

pub use client::{LockClient, LockGuard};
pub use config::LockServiceConfig;
pub use error::LockError;
pub use lock::{AcquireResult, ClientId, FencingToken, LockHandle, LockId, LockInfo, LockServiceEvent};
pub use service::LockService;
