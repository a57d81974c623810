//! The versioned store behind the registry's lock.

use crate::*;
use std::collections::{BTreeMap, VecDeque};

pub const FOREVER: Duration = Duration::from_secs(30 * 365 * 86_400);

pub fn after(delay: Duration) -> Instant {
    Instant::now() + delay.min(FOREVER)
}

fn selects(pattern: &str, prefix: bool, key: &str) -> bool {
    if prefix {
        key.starts_with(pattern)
    } else {
        key == pattern
    }
}

struct Change {
    key: String,
    old: Option<KeyValue>,
    new: Option<KeyValue>,
}

/// The changes of one revision.
struct Batch {
    revision: Revision,
    at: Instant,
    changes: Vec<Change>,
}

struct Lease {
    ttl: Duration,
    deadline: Instant,
}

pub struct Watcher {
    pub key: String,
    pub options: WatchOptions,
    pub sender: mpsc::UnboundedSender<WatchResponse>,
}

impl Watcher {
    fn deliver(&self, batch: &Batch, compact_revision: Revision) {
        let options = &self.options;
        if batch.revision < options.start_revision.unwrap_or(0) {
            return;
        }
        let mut events = Vec::new();
        for change in batch
            .changes
            .iter()
            .filter(|c| selects(&self.key, options.prefix, &c.key))
        {
            let (filter, event) = match &change.new {
                Some(kv) => (WatchFilter::NoPut, WatchEvent::Put(kv.clone())),
                None => (
                    WatchFilter::NoDelete,
                    WatchEvent::Delete {
                        key: change.key.clone(),
                        prev_value: change.old.clone().filter(|_| options.prev_kv),
                    },
                ),
            };
            if !options.filters.contains(&filter) {
                events.push(event);
            }
        }
        if !events.is_empty() {
            let _ = self.sender.send(WatchResponse {
                revision: batch.revision,
                events,
                compact_revision,
            });
        }
    }
}

#[derive(Default)]
pub struct Store {
    data: BTreeMap<String, KeyValue>,
    history: VecDeque<Batch>,
    /// Changes that the next `commit` publishes as one revision.
    pending: Vec<Change>,
    committed: Revision,
    compacted: Revision,
    watchers: Vec<Watcher>,
    leases: BTreeMap<LeaseId, Lease>,
    last_lease: LeaseId,
    pub services: BTreeMap<LeaseId, ServiceInstance>,
}

impl Store {
    pub fn revision(&self) -> Revision {
        self.committed + u64::from(!self.pending.is_empty())
    }

    pub fn check_revision(&self, requested: Revision) -> Result<(), RegistryError> {
        if requested < self.compacted {
            return Err(RegistryError::RevisionCompacted {
                requested,
                compact: self.compacted,
            });
        }
        if requested > self.committed {
            return Err(RegistryError::Internal(format!(
                "future revision {requested}"
            )));
        }
        Ok(())
    }

    fn select(&self, key: &str, prefix: bool) -> BTreeMap<String, KeyValue> {
        self.data
            .range(key.to_owned()..)
            .take_while(|(k, _)| selects(key, prefix, k))
            .map(|(k, kv)| (k.clone(), kv.clone()))
            .collect()
    }

    pub fn get(&self, key: &str, options: &GetOptions) -> Result<GetResponse, RegistryError> {
        let mut found = self.select(key, options.prefix);
        if let Some(revision) = options.revision {
            self.check_revision(revision)?;
            // Undo the later changes, newest first.
            let later = self
                .history
                .iter()
                .filter(|b| b.revision > revision)
                .flat_map(|b| &b.changes)
                .chain(&self.pending);
            for change in later.rev().filter(|c| selects(key, options.prefix, &c.key)) {
                assign(&mut found, &change.key, change.old.clone());
            }
        }
        let count = found.len();
        let mut kvs: Vec<_> = found.into_values().collect();
        if options.sort_order == SortOrder::Descend {
            kvs.reverse();
        }
        kvs.truncate(options.limit.unwrap_or(count));
        if options.keys_only {
            kvs.iter_mut().for_each(|kv| kv.value.clear());
        }
        Ok(GetResponse {
            kvs,
            count,
            revision: self.revision(),
        })
    }

    fn stage(&mut self, key: &str, new: Option<KeyValue>) {
        let old = assign(&mut self.data, key, new.clone());
        self.pending.push(Change {
            key: key.into(),
            old,
            new,
        });
    }

    pub fn put(
        &mut self,
        key: &str,
        value: Vec<u8>,
        options: &PutOptions,
    ) -> Result<PutResponse, RegistryError> {
        if let Some(id) = options.lease {
            self.check_lease(id)?;
        }
        let old = self.data.get(key).cloned();
        let skip = old.as_ref().is_some_and(|kv| {
            (options.ignore_value && kv.value == value)
                || (options.ignore_lease && kv.lease != options.lease)
        });
        if !skip {
            let revision = self.committed + 1;
            let kv = KeyValue {
                key: key.into(),
                value,
                create_revision: old.as_ref().map_or(revision, |kv| kv.create_revision),
                mod_revision: revision,
                version: old.as_ref().map_or(1, |kv| kv.version + 1),
                lease: options.lease,
            };
            self.stage(key, Some(kv));
        }
        Ok(PutResponse {
            prev_kv: old.filter(|_| options.prev_kv),
            revision: self.revision(),
        })
    }

    pub fn delete(&mut self, key: &str, prefix: bool) -> DeleteResponse {
        let prev_kvs: Vec<_> = self.select(key, prefix).into_values().collect();
        for kv in &prev_kvs {
            self.stage(&kv.key, None);
        }
        DeleteResponse {
            deleted: prev_kvs.len(),
            prev_kvs,
            revision: self.revision(),
        }
    }

    pub fn commit(&mut self) {
        if self.pending.is_empty() {
            return;
        }
        self.committed += 1;
        let batch = Batch {
            revision: self.committed,
            at: Instant::now(),
            changes: std::mem::take(&mut self.pending),
        };
        for watcher in &self.watchers {
            watcher.deliver(&batch, self.compacted);
        }
        self.history.push_back(batch);
    }

    fn rollback(&mut self) {
        while let Some(change) = self.pending.pop() {
            assign(&mut self.data, &change.key, change.old);
        }
    }

    /// As in etcd, a missing key has zero counters and fails every value comparison.
    fn holds(&self, compare: &Compare) -> bool {
        let kv = self.data.get(&compare.key);
        let order = match &compare.target {
            CompareTarget::Version(v) => kv.map_or(0, |kv| kv.version).cmp(v),
            CompareTarget::CreateRevision(r) => kv.map_or(0, |kv| kv.create_revision).cmp(r),
            CompareTarget::ModRevision(r) => kv.map_or(0, |kv| kv.mod_revision).cmp(r),
            CompareTarget::Lease(id) => kv.and_then(|kv| kv.lease).unwrap_or(0).cmp(id),
            CompareTarget::Value(v) => match kv {
                Some(kv) => kv.value.cmp(v),
                None => return false,
            },
        };
        match compare.result {
            CompareResult::Equal => order.is_eq(),
            CompareResult::NotEqual => order.is_ne(),
            CompareResult::Greater => order.is_gt(),
            CompareResult::Less => order.is_lt(),
        }
    }

    pub fn txn(&mut self, txn: Transaction) -> Result<TxnResponse, RegistryError> {
        let succeeded = txn.compare.iter().all(|c| self.holds(c));
        let mut responses = Vec::new();
        let ops = if succeeded { txn.success } else { txn.failure };
        for op in ops {
            let result = match op {
                TxnOp::Get { key, options } => self.get(&key, &options).map(TxnOpResponse::Get),
                TxnOp::Put {
                    key,
                    value,
                    options,
                } => self.put(&key, value, &options).map(TxnOpResponse::Put),
                TxnOp::Delete { key, prefix } => {
                    Ok(TxnOpResponse::Delete(self.delete(&key, prefix)))
                }
            };
            responses.push(result.inspect_err(|_| self.rollback())?);
        }
        self.commit();
        Ok(TxnResponse {
            succeeded,
            revision: self.committed,
            responses,
        })
    }

    pub fn watch(&mut self, watcher: Watcher, limit: usize) -> Result<(), RegistryError> {
        self.watchers.retain(|w| !w.sender.is_closed());
        if self
            .watchers
            .iter()
            .filter(|w| w.key == watcher.key)
            .count()
            >= limit
        {
            return Err(RegistryError::TooManyWatchers(watcher.key));
        }
        if let Some(start) = watcher.options.start_revision {
            self.check_revision(start.min(self.committed))?;
            for batch in &self.history {
                watcher.deliver(batch, self.compacted);
            }
        }
        self.watchers.push(watcher);
        Ok(())
    }

    pub fn grant(&mut self, ttl: Duration) -> LeaseId {
        self.last_lease += 1;
        self.leases.insert(
            self.last_lease,
            Lease {
                ttl,
                deadline: after(ttl),
            },
        );
        self.last_lease
    }

    pub fn check_lease(&self, id: LeaseId) -> Result<(), RegistryError> {
        self.leases
            .get(&id)
            .map(|_| ())
            .ok_or(RegistryError::LeaseNotFound(id))
    }

    fn leased_keys(&self, id: LeaseId) -> Vec<String> {
        self.data
            .values()
            .filter(|kv| kv.lease == Some(id))
            .map(|kv| kv.key.clone())
            .collect()
    }

    pub fn lease_info(&self, id: LeaseId) -> Result<LeaseInfo, RegistryError> {
        self.check_lease(id)?;
        let lease = &self.leases[&id];
        Ok(LeaseInfo {
            id,
            ttl: lease.deadline.saturating_duration_since(Instant::now()),
            granted_ttl: lease.ttl,
            keys: self.leased_keys(id),
        })
    }

    pub fn renew(&mut self, id: LeaseId) {
        if let Some(lease) = self.leases.get_mut(&id) {
            lease.deadline = after(lease.ttl);
        }
    }

    pub fn revoke(&mut self, id: LeaseId) {
        self.leases.remove(&id);
        self.services.remove(&id);
        for key in self.leased_keys(id) {
            self.stage(&key, None);
        }
        self.commit();
    }

    pub fn expire(&mut self) {
        let now = Instant::now();
        while let Some((&id, _)) = self.leases.iter().find(|(_, l)| l.deadline <= now) {
            self.revoke(id);
        }
    }

    pub fn next_expiry(&self) -> Option<Instant> {
        self.leases.values().map(|l| l.deadline).min()
    }

    pub fn service_lease(&self, id: &str, namespace: &str) -> Option<LeaseId> {
        self.services
            .iter()
            .find(|(_, s)| s.id == id && s.namespace == namespace)
            .map(|(&lease, _)| lease)
    }

    pub fn compact(&mut self, revision: Revision) {
        self.compacted = revision;
        self.history.retain(|b| b.revision >= revision);
    }

    pub fn compact_older_than(&mut self, age: Duration) {
        if let Some(batch) = self.history.iter().rfind(|b| b.at.elapsed() >= age) {
            self.compact(batch.revision);
        }
    }
}

/// Sets or removes a key, and returns what it held.
fn assign(
    map: &mut BTreeMap<String, KeyValue>,
    key: &str,
    kv: Option<KeyValue>,
) -> Option<KeyValue> {
    match kv {
        Some(kv) => map.insert(key.into(), kv),
        None => map.remove(key),
    }
}
