//! An in-memory etcd backend with keys, leases and watches.
//!
//! Every access removes expired leases. Each lease also has a timer task, so that watchers see the
//! expiry even when the store is idle.

use super::{KeyValues, WatchEvent};
use crate::error::EtcdError;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

/// A store that several clients may share.
#[derive(Default)]
pub(crate) struct Memory {
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    values: BTreeMap<String, Value>,
    leases: BTreeMap<i64, Lease>,
    last_lease: i64,
    watches: Vec<(String, mpsc::UnboundedSender<WatchEvent>)>,
}

struct Value {
    text: String,
    lease: Option<i64>,
}

#[derive(Clone, Copy)]
struct Lease {
    ttl: Duration,
    end: Instant,
}

/// Locks the state and removes expired leases and their keys.
fn now(state: &Mutex<State>) -> MutexGuard<'_, State> {
    let mut state = state.lock().unwrap_or_else(PoisonError::into_inner);
    let now = Instant::now();
    let over = state.leases.iter().filter(|(_, lease)| lease.end <= now);
    let over: Vec<i64> = over.map(|(id, _)| *id).collect();
    for id in over {
        state.end(id);
    }
    state
}

impl State {
    /// Removes a lease and its keys. Returns whether the lease existed.
    fn end(&mut self, lease: i64) -> bool {
        let keys = self.values.iter().filter(|(_, value)| value.lease == Some(lease));
        let keys: Vec<String> = keys.map(|(key, _)| key.clone()).collect();
        for key in keys {
            self.delete(&key);
        }
        self.leases.remove(&lease).is_some()
    }

    fn delete(&mut self, key: &str) -> bool {
        let was_there = self.values.remove(key).is_some();
        if was_there {
            self.tell(key, None);
        }
        was_there
    }

    /// Notifies the watchers of `key` and removes closed watches.
    fn tell(&mut self, key: &str, value: Option<&str>) {
        self.watches.retain(|(watched, events)| {
            if watched != key {
                return !events.is_closed();
            }
            let event = WatchEvent {
                key: key.to_owned(),
                value: value.map(str::to_owned),
            };
            events.send(event).is_ok()
        });
    }
}

/// Removes a lease at its deadline, sleeping again if it has been renewed.
async fn expire(state: Weak<Mutex<State>>, lease: i64) {
    loop {
        let Some(state) = state.upgrade() else { return };
        let Some(end) = now(&state).leases.get(&lease).map(|lease| lease.end) else {
            return;
        };
        drop(state);
        sleep_until(end).await;
    }
}

impl Memory {
    /// Returns a receiver for future changes to `key`.
    pub(crate) fn watch(&self, key: &str) -> mpsc::UnboundedReceiver<WatchEvent> {
        let (sender, receiver) = mpsc::unbounded_channel();
        now(&self.state).watches.push((key.to_owned(), sender));
        receiver
    }
}

impl KeyValues for Memory {
    async fn put(&self, key: &str, value: &str, lease: Option<i64>) -> Result<(), EtcdError> {
        let mut state = now(&self.state);
        if lease.is_some_and(|lease| !state.leases.contains_key(&lease)) {
            return Err(EtcdError::LeaseNotFound);
        }
        let text = value.to_owned();
        state.values.insert(key.to_owned(), Value { text, lease });
        state.tell(key, Some(value));
        Ok(())
    }

    async fn range(&self, key: &str, prefix: bool) -> Result<Vec<(String, String)>, EtcdError> {
        let state = now(&self.state);
        let from = state.values.range(key.to_owned()..);
        let wanted = from.take_while(|(found, _)| *found == key || (prefix && found.starts_with(key)));
        Ok(wanted.map(|(key, value)| (key.clone(), value.text.clone())).collect())
    }

    async fn delete(&self, key: &str) -> Result<bool, EtcdError> {
        Ok(now(&self.state).delete(key))
    }

    async fn grant(&self, ttl: i64) -> Result<i64, EtcdError> {
        let ttl = Duration::from_secs(ttl.max(1).unsigned_abs());
        let mut state = now(&self.state);
        state.last_lease += 1;
        let id = state.last_lease;
        let end = Instant::now() + ttl;
        state.leases.insert(id, Lease { ttl, end });
        drop(state);
        tokio::spawn(expire(Arc::downgrade(&self.state), id));
        Ok(id)
    }

    async fn keep_alive(&self, lease: i64) -> Result<(), EtcdError> {
        let mut state = now(&self.state);
        let lease = state.leases.get_mut(&lease).ok_or(EtcdError::LeaseNotFound)?;
        lease.end = Instant::now() + lease.ttl;
        Ok(())
    }

    async fn revoke(&self, lease: i64) -> Result<(), EtcdError> {
        if now(&self.state).end(lease) {
            Ok(())
        } else {
            Err(EtcdError::LeaseNotFound)
        }
    }
}
