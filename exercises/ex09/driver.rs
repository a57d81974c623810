//! Executes protocol steps on the submission's API.
//!
//! The driver is compiled for every submission, so it avoids generic code. Helpers that do not use
//! the submission are in the protocol crate.
//!
//! To learn that a watch has delivered everything without relying on a timeout, the driver writes a
//! *mark* that the watch must also deliver, and reads until it arrives.

mod comparisons;
mod events;
mod expiry;
mod keys;
mod leases;
mod prefixes;
mod races;
mod revisions;
mod services;
mod transactions;
mod waiters;
mod watches;

use std::mem;
use std::sync::Arc;
use std::time::Duration;

use ex09::{CompareTarget, PutOptions, RegistryConfig, ServiceRegistry, WatchHandle};
use ex09_protocol::{
    Action, Aged, Delivery, Done, Entry, ErrorKind, Event, Expiry, Handles, InRuntime, Instance, KeyRange, LeaseName,
    Lifetime, Moment, NO_LEASE, Operation, Order, Probe, Query, Registry, Relation, Reply, ResponseRevisions,
    RevisionName, Servers, Service, Slot, Status, StatusFilter, Waited, Wanted, pass_time, rewritten_value,
};
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};

/// The state of a script.
pub struct Driver {
    watches: Vec<Watch>,
    registry: Arc<InRuntime<ServiceRegistry>>,
    handles: Handles,
    /// The number of marks written so far.
    marks: u32,
    servers: Servers,
    /// Dropped last.
    runtime: Runtime,
}

/// A watch of the script.
struct Watch {
    slot: Slot,
    handle: InRuntime<WatchHandle>,
    range: KeyRange,
    wanted: Wanted,
}

impl Default for Driver {
    fn default() -> Self {
        let runtime = Runtime::new(Flavor::CurrentThread);
        let registry = Arc::new(start(&runtime, RegistryConfig::default()));
        Self {
            runtime,
            registry,
            watches: Vec::new(),
            handles: Handles::default(),
            marks: 0,
            servers: Servers::default(),
        }
    }
}

impl Driver {
    /// Replaces the registry with a new one.
    fn restart(&mut self, config: RegistryConfig) {
        self.watches.clear();
        self.handles = Handles::default();
        self.registry = Arc::new(start(&self.runtime, config));
    }

    /// Runs a call to its end.
    fn wait<T>(&self, answer: impl Future<Output = T>) -> T {
        self.runtime.block_on(answer)
    }
}

/// Creates a registry inside the runtime, because it may spawn tasks.
fn start(runtime: &Runtime, config: RegistryConfig) -> InRuntime<ServiceRegistry> {
    let registry = runtime.block_on(async { ServiceRegistry::new(config) });
    InRuntime::new(runtime, registry)
}

impl Registry for Driver {
    fn limit_watchers(&mut self, limit: u8) {
        watches::limit(self, limit);
    }

    fn limit_buffer(&mut self, size: u16) {
        watches::limit_buffer(self, size);
    }

    fn limit_leases(&mut self, secs: u16) {
        leases::limit(self, secs);
    }

    fn compact_each_second(&mut self) {
        self.restart(RegistryConfig {
            compaction_interval_secs: 1,
            revision_retention_secs: 0,
            ..RegistryConfig::default()
        });
    }

    fn put(&mut self, key: String, value: u8) -> bool {
        keys::put(self, &key, value)
    }

    fn put_with_prev_kv(&mut self, key: String, value: u8) -> Result<Option<Entry>, ErrorKind> {
        keys::put_with_prev_kv(self, &key, value)
    }

    fn put_if_changed(&mut self, key: String, value: Vec<u8>) -> bool {
        keys::put_if_changed(self, &key, value)
    }

    fn put_bytes(&mut self, key: String, value: Vec<u8>) -> bool {
        self.wait(self.registry.put(&key, value, PutOptions::default())).is_ok()
    }

    fn get(&mut self, key: String) -> Result<Vec<u8>, ErrorKind> {
        keys::get(self, &key)
    }

    fn delete(&mut self, key: String) -> usize {
        keys::delete(self, &KeyRange::key(&key))
    }

    fn delete_prefix(&mut self, prefix: String) -> usize {
        keys::delete(self, &KeyRange::prefix(&prefix))
    }

    fn delete_with_prev_kvs(&mut self, prefix: String) -> Vec<Entry> {
        keys::delete_with_prev_kvs(self, &prefix)
    }

    fn write(&mut self, key: String, value: u8) -> bool {
        revisions::write(self, &key, value)
    }

    fn rewrite(&mut self, key: String, count: u16) {
        for index in 0..count {
            revisions::write(self, &key, rewritten_value(index));
        }
    }

    fn fill(&mut self, prefix: String, count: u16) {
        for index in 0..count {
            revisions::write(self, &format!("{prefix}{index}"), index as u8);
        }
    }

    fn erase(&mut self, key: String) -> usize {
        revisions::erase(self, &KeyRange::key(&key))
    }

    fn erase_prefix(&mut self, prefix: String) -> usize {
        revisions::erase(self, &KeyRange::prefix(&prefix))
    }

    fn commit(&mut self, operations: Vec<Operation>) -> Result<Vec<Done>, ErrorKind> {
        transactions::commit(self, Vec::new(), operations, Vec::new())
    }

    fn branch(
        &mut self,
        holds: bool,
        success: Vec<Operation>,
        failure: Vec<Operation>,
    ) -> Result<Vec<Done>, ErrorKind> {
        let mut compare = Vec::new();
        if !holds {
            // No script writes this key.
            compare.push(comparisons::equals("absent", CompareTarget::Version(1)));
        }
        transactions::commit(self, compare, success, failure)
    }

    fn current_revision(&mut self) -> RevisionName {
        RevisionName(self.handles.moment(self.wait(self.registry.current_revision())))
    }

    fn revisions(&mut self) -> Vec<u64> {
        self.handles.revisions.clone()
    }

    fn version(&mut self, key: String) -> Result<u64, ErrorKind> {
        keys::version(self, &key)
    }

    fn created(&mut self, key: String) -> Result<RevisionName, ErrorKind> {
        keys::created(self, &key).map(RevisionName)
    }

    fn modified(&mut self, key: String) -> Result<RevisionName, ErrorKind> {
        keys::modified(self, &key).map(RevisionName)
    }

    fn read_at(&mut self, key: String, prefix: bool, moment: Moment) -> Option<Vec<(String, Vec<u8>)>> {
        revisions::read_at(self, &key, prefix, moment)
    }

    fn compact_to(&mut self, moment: Moment) {
        revisions::compact_to(self, moment);
    }

    fn compact(&mut self, moment: Moment) -> bool {
        revisions::compact(self, moment)
    }

    fn compact_earlier(&mut self) {
        if let Some(first) = self.handles.compacted_revision(0) {
            let _ = self.wait(self.registry.compact(first.requested));
        }
    }

    fn get_compacted(&mut self, key: String, moment: Moment) -> bool {
        revisions::get_compacted(self, &key, moment)
    }

    fn age(&mut self) -> Aged {
        revisions::age(self)
    }

    fn list(&mut self, prefix: String) -> Vec<(String, Vec<u8>)> {
        prefixes::list(self, &prefix)
    }

    fn count(&mut self, prefix: String) -> usize {
        prefixes::count(self, &prefix)
    }

    fn sorted(&mut self, prefix: String, order: Order) -> Vec<String> {
        prefixes::in_order(self, &prefix, order)
    }

    fn first(&mut self, prefix: String, order: Order, limit: u8) -> Vec<String> {
        prefixes::first(self, &prefix, order, limit)
    }

    fn keys_only(&mut self, prefix: String) -> Vec<(String, Vec<u8>)> {
        prefixes::keys_only(self, &prefix)
    }

    fn query(&mut self, key: String, options: Query) -> Vec<(String, Vec<u8>)> {
        prefixes::query(self, &key, options)
    }

    fn if_version(&mut self, key: String, relation: Relation, version: u64) -> Result<bool, ErrorKind> {
        comparisons::if_version(self, &key, relation, version)
    }

    fn if_created(&mut self, key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> {
        comparisons::if_created(self, &key, relation, moment)
    }

    fn if_modified(&mut self, key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> {
        comparisons::if_modified(self, &key, relation, moment)
    }

    fn if_value(&mut self, key: String, relation: Relation, value: Vec<u8>) -> Result<bool, ErrorKind> {
        comparisons::if_value(self, &key, relation, value)
    }

    fn if_lease(&mut self, key: String, relation: Relation, slot: Slot) -> Result<bool, ErrorKind> {
        comparisons::if_lease(self, &key, relation, slot)
    }

    fn if_all(&mut self, versions: Vec<(String, u8)>) -> Result<bool, ErrorKind> {
        comparisons::if_all(self, &versions)
    }

    fn watch(&mut self, slot: Slot, key: String) -> Result<(), ErrorKind> {
        watches::watch(self, slot, KeyRange::key(&key), None)
    }

    fn watch_from(&mut self, slot: Slot, key: String, moment: Moment) -> Result<(), ErrorKind> {
        watches::watch(self, slot, KeyRange::key(&key), self.handles.revision(moment))
    }

    fn watch_prefix(&mut self, slot: Slot, prefix: String) -> Result<(), ErrorKind> {
        watches::watch(self, slot, KeyRange::prefix(&prefix), None)
    }

    fn watch_filtered(&mut self, slot: Slot, prefix: String, wanted: Wanted) -> Result<(), ErrorKind> {
        watches::watch_filtered(self, slot, &prefix, wanted, None)
    }

    fn watch_with_prev_kv(&mut self, slot: Slot, prefix: String) -> Result<(), ErrorKind> {
        watches::watch_with_prev_kv(self, slot, &prefix)
    }

    fn watch_with(&mut self, slot: Slot, prefix: String, moment: Moment, wanted: Wanted) -> Result<(), ErrorKind> {
        watches::watch_filtered(self, slot, &prefix, wanted, Some(moment))
    }

    fn watch_with_both_filters(&mut self, is_no_put_first: bool) -> Result<Vec<Event>, ErrorKind> {
        watches::watch_with_both_filters(self, is_no_put_first)
    }

    fn drain(&mut self, slot: Slot) -> Delivery {
        events::drain(self, slot)
    }

    fn drain_deletions(&mut self, slot: Slot) -> Vec<(String, Option<Vec<u8>>)> {
        events::drain_deletions(self, slot)
    }

    fn drain_revisions(&mut self, slot: Slot) -> Vec<ResponseRevisions> {
        events::drain_revisions(self, slot)
    }

    fn drain_mod_revisions(&mut self, slot: Slot) -> Vec<u64> {
        events::drain_mod_revisions(self, slot)
    }

    fn cancel(&mut self, slot: Slot) {
        watches::cancel(self, slot);
    }

    fn abandon(&mut self, slot: Slot) {
        drop(watches::take(self, slot));
    }

    fn watch_in_time(&mut self, slot: Slot, key: String) -> Result<(), ErrorKind> {
        watches::watch_in_time(self, slot, &key)
    }

    fn grant(&mut self, slot: Slot, hours: u8) -> bool {
        leases::grant(self, slot, hours)
    }

    fn granted(&mut self, ms: u64) -> Option<u64> {
        leases::granted(self, ms)
    }

    fn put_leased(&mut self, key: String, value: u8, slot: Slot) -> Result<(), ErrorKind> {
        let answer = leases::put_leased(self, &key, value, slot);
        let is_late = self.handles.short_lease(slot).is_some_and(|lease| lease.has_stalled());
        self.handles.was_attachment_late = answer.is_err() && is_late;
        answer
    }

    fn fill_leased(&mut self, count: u16, slot: Slot) -> Result<(), ErrorKind> {
        for index in 0..count {
            leases::put_leased(self, &format!("/{index}"), 0, slot)?;
        }
        Ok(())
    }

    fn lease_of(&mut self, key: String) -> Result<Option<LeaseName>, ErrorKind> {
        Ok(keys::lease(self, &key)?.map(LeaseName))
    }

    fn unknown_lease(&mut self, slot: Slot) {
        self.handles.grant(slot, Some(NO_LEASE + u64::from(slot)));
    }

    fn revoke(&mut self, slot: Slot) -> Result<(), ErrorKind> {
        leases::revoke(self, slot)
    }

    fn revoke_replaced(&mut self, old: Slot, new: Slot) {
        if self.handles.granted(old) != self.handles.granted(new) {
            let _ = leases::revoke(self, old);
        }
    }

    fn lease_keys(&mut self, slot: Slot) -> Result<Vec<String>, ErrorKind> {
        leases::lease_keys(self, slot)
    }

    fn keep_alive(&mut self, slot: Slot) -> Result<bool, ErrorKind> {
        leases::keep_alive(self, slot)
    }

    fn has_aged(&mut self, slot: Slot) -> Result<bool, ErrorKind> {
        leases::has_aged(self, slot)
    }

    fn sleep(&mut self, millis: u16) {
        pass_time(&self.runtime, Duration::from_millis(millis.into()));
    }

    fn grant_short(&mut self, slot: Slot, millis: u16) -> bool {
        expiry::grant_short(self, slot, millis)
    }

    fn renew_repeatedly(&mut self, slot: Slot, count: u8) {
        for _ in 0..count {
            let _ = leases::keep_alive(self, slot);
        }
    }

    fn exists_before_deadline(&mut self, key: String, slot: Slot) -> Option<bool> {
        expiry::exists_before_deadline(self, &key, slot)
    }

    fn await_expiry(&mut self) -> Expiry {
        expiry::await_expiry(self)
    }

    fn await_event(&mut self, watches: Vec<Slot>, event: Event, call: Option<Action>) -> Waited {
        waiters::await_event(self, &watches, &event, call)
    }

    fn register_with_ttl(&mut self, slot: Slot, service: Service, millis: u32) -> Lifetime {
        expiry::register_with_ttl(self, slot, service, millis)
    }

    fn await_service_expiry(&mut self) -> Expiry {
        expiry::await_service_expiry(self)
    }

    fn register(&mut self, slot: Slot, service: Service) -> bool {
        services::register_with(self, slot, service, vec![services::long_ttl_check()])
    }

    fn deregister(&mut self, id: String, namespace: String) -> Result<(), ErrorKind> {
        services::deregister(self, &id, &namespace)
    }

    fn instances(&mut self, name: String, namespace: String) -> Vec<Instance> {
        services::instances(self, &name, &namespace)
    }

    fn discover_tagged(&mut self, name: String, namespace: String, tags: Vec<String>) -> Vec<String> {
        services::filtered(self, &name, &namespace, &tags, None)
    }

    fn discover_status(&mut self, name: String, namespace: String, tags: Vec<String>, status: Status) -> StatusFilter {
        services::discover_status(self, &name, &namespace, &tags, status)
    }

    fn probe_each_second(&mut self) {
        services::probe_each_second(self);
    }

    fn open(&mut self, server: Slot, status: u16) {
        self.servers.open(server, status);
    }

    fn stop(&mut self, server: Slot) {
        self.servers.stop(server);
    }

    fn register_checked(&mut self, slot: Slot, checks: Vec<Probe>) -> bool {
        services::register_checked(self, slot, checks)
    }

    fn becomes(&mut self, slot: Slot, wanted: Vec<Status>) -> bool {
        services::becomes(self, slot, &wanted)
    }

    fn race(&mut self, first: Action, second: Action, schedule: Schedule) -> Raced<Reply> {
        races::race(self, first, second, schedule)
    }

    fn use_threads(&mut self, buffer: u16) {
        // The former runtime must outlive the registry that was created in that runtime.
        let former_runtime = mem::replace(&mut self.runtime, Runtime::new(Flavor::MultiThread(4)));
        watches::limit_buffer(self, buffer);
        drop(former_runtime);
    }

    fn concurrent_puts(&mut self, tasks: u8, times: u8) -> Vec<u64> {
        revisions::concurrent_puts(self, tasks, times)
    }
}
