//! Executes protocol steps on the submission's API.
//!
//! The driver is compiled for every submission, so it avoids generic code. Helpers that do not use
//! the submission are in the protocol crate.
//!
//! To learn that a watch has delivered everything without relying on a timeout, the driver writes a
//! *mark* that the watch must also deliver, and reads until it arrives.

mod events;
mod keys;
mod leases;
mod prefixes;
mod races;
mod revisions;
mod services;
mod transactions;
mod watches;

use ex09::{
    Compare, CompareResult, CompareTarget, GetOptions, PutOptions, RegistryConfig, ServiceRegistry, TxnOp, WatchHandle,
};
use ex09_protocol::{
    Action, Delivery, Done, Entry, ErrorKind, Handles, InRuntime, Instance, Moment, NO_LEASE, Operation, Order, Probe,
    Query, Registry, Relation, Reply, Servers, Service, Slot, Status, Wanted,
};
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};

/// The state of a script.
pub struct Driver {
    watches: Vec<Watch>,
    registry: InRuntime<ServiceRegistry>,
    handles: Handles,
    marks: u32,
    servers: Servers,
    /// Dropped last.
    runtime: Runtime,
}

/// A watch of the script.
struct Watch {
    slot: Slot,
    handle: InRuntime<WatchHandle>,
    key: String,
    prefix: bool,
    /// Whether deletions arrive.
    deletions: bool,
}

impl Default for Driver {
    fn default() -> Self {
        let runtime = Runtime::new(Flavor::CurrentThread);
        let registry = start(&runtime, RegistryConfig::default());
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
        self.registry = start(&self.runtime, config);
    }

    fn wait<T>(&self, answer: impl Future<Output = T>) -> T {
        self.runtime.block_on(answer)
    }
}

/// Creates a registry inside the runtime, because it may spawn tasks.
fn start(runtime: &Runtime, config: RegistryConfig) -> InRuntime<ServiceRegistry> {
    let registry = runtime.block_on(async { ServiceRegistry::new(config) });
    InRuntime::new(runtime, registry)
}

fn comparison(key: &str, target: CompareTarget, relation: Relation) -> Vec<Compare> {
    let result = match relation {
        Relation::Equal => CompareResult::Equal,
        Relation::Greater => CompareResult::Greater,
        Relation::Less => CompareResult::Less,
        Relation::NotEqual => CompareResult::NotEqual,
    };
    vec![Compare {
        key: key.to_owned(),
        target,
        result,
    }]
}

fn has(key: &str, target: CompareTarget) -> Vec<Compare> {
    comparison(key, target, Relation::Equal)
}

fn to_write(key: &str, value: Vec<u8>) -> TxnOp {
    TxnOp::Put {
        key: key.to_owned(),
        value,
        options: PutOptions::default(),
    }
}

fn to_read(key: &str) -> TxnOp {
    TxnOp::Get {
        key: key.to_owned(),
        options: GetOptions::default(),
    }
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
        keys::delete(self, &key, false)
    }

    fn delete_prefix(&mut self, prefix: String) -> usize {
        keys::delete(self, &prefix, true)
    }

    fn delete_with_prev_kvs(&mut self, prefix: String) -> Vec<Entry> {
        keys::delete_with_prev_kvs(self, &prefix)
    }

    fn write(&mut self, key: String, value: u8) -> bool {
        revisions::write(self, &key, value)
    }

    fn rewrite(&mut self, key: String, count: u16) {
        for i in 0..count {
            revisions::write(self, &key, (i % 251) as u8);
        }
    }

    fn fill(&mut self, prefix: String, count: u16) {
        for i in 0..count {
            revisions::write(self, &format!("{prefix}{i}"), i as u8);
        }
    }

    fn erase(&mut self, key: String) -> usize {
        revisions::erase(self, &key, false)
    }

    fn erase_prefix(&mut self, prefix: String) -> usize {
        revisions::erase(self, &prefix, true)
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
        let compare = has("absent", CompareTarget::Version(u64::from(!holds)));
        transactions::commit(self, compare, success, failure)
    }

    fn current_revision(&mut self) -> Moment {
        revisions::current_revision(self)
    }

    fn revisions(&mut self) -> Vec<u64> {
        self.handles.revisions.clone()
    }

    fn version(&mut self, key: String) -> Result<u64, ErrorKind> {
        keys::version(self, &key)
    }

    fn created(&mut self, key: String) -> Result<Moment, ErrorKind> {
        keys::created(self, &key)
    }

    fn modified(&mut self, key: String) -> Result<Moment, ErrorKind> {
        keys::modified(self, &key)
    }

    fn change_then_read_past(&mut self, key: String, delete: bool) -> Result<Vec<String>, ErrorKind> {
        transactions::change_then_read_past(self, key, delete)
    }

    fn get_at(&mut self, key: String, moment: Moment) -> Result<Vec<u8>, ErrorKind> {
        revisions::get_at(self, &key, moment)
    }

    fn list_at(&mut self, prefix: String, moment: Moment) -> Vec<(String, Vec<u8>)> {
        prefixes::list_at(self, &prefix, moment)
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

    fn get_compacted(&mut self, key: String, moment: Moment) -> bool {
        revisions::get_compacted(self, &key, moment)
    }

    fn watch_compacted(&mut self, key: String, moment: Moment) -> bool {
        watches::watch_compacted(self, &key, moment)
    }

    fn age(&mut self) -> [bool; 2] {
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

    fn query(&mut self, key: String, options: Query) -> Vec<Entry> {
        prefixes::query(self, &key, &options)
    }

    fn if_version(&mut self, key: String, relation: Relation, version: u64) -> Result<bool, ErrorKind> {
        transactions::if_version(self, &key, relation, version)
    }

    fn if_created(&mut self, key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> {
        transactions::if_created(self, &key, relation, moment)
    }

    fn if_modified(&mut self, key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> {
        transactions::if_modified(self, &key, relation, moment)
    }

    fn if_value(&mut self, key: String, relation: Relation, value: Vec<u8>) -> Result<bool, ErrorKind> {
        transactions::if_value(self, &key, relation, value)
    }

    fn if_lease(&mut self, key: String, l: Slot) -> Result<bool, ErrorKind> {
        transactions::if_lease(self, &key, l)
    }

    fn if_permanent(&mut self, key: String) -> Result<bool, ErrorKind> {
        transactions::if_permanent(self, &key)
    }

    fn if_all(&mut self, versions: Vec<(String, u8)>) -> Result<bool, ErrorKind> {
        transactions::if_all(self, &versions)
    }

    fn commit_refused(&mut self, operations: Vec<Operation>) -> bool {
        transactions::commit_refused(self, operations)
    }

    fn watch(&mut self, w: Slot, key: String) -> Result<(), ErrorKind> {
        watches::watch(self, w, &key, false)
    }

    fn watch_from(&mut self, w: Slot, key: String, moment: Moment) -> Result<(), ErrorKind> {
        watches::watch_from(self, w, &key, false, moment)
    }

    fn watch_prefix_from(&mut self, w: Slot, prefix: String, moment: Moment) -> Result<(), ErrorKind> {
        watches::watch_from(self, w, &prefix, true, moment)
    }

    fn watch_prefix(&mut self, w: Slot, prefix: String) -> Result<(), ErrorKind> {
        watches::watch(self, w, &prefix, true)
    }

    fn watch_filtered(&mut self, w: Slot, prefix: String, wanted: Wanted) -> Result<(), ErrorKind> {
        watches::watch_filtered(self, w, &prefix, wanted, None)
    }

    fn watch_with_prev_kv(&mut self, w: Slot, prefix: String) -> Result<(), ErrorKind> {
        watches::watch_with_prev_kv(self, w, &prefix)
    }

    fn watch_during_puts(&mut self, w: Slot, key: String) -> Result<(), ErrorKind> {
        watches::watch_during_puts(self, w, key)
    }

    fn watch_from_compaction(&mut self, w: Slot, key: String) {
        watches::watch_from_compaction(self, w, &key);
    }

    fn commit_with_options(&mut self) -> Vec<Entry> {
        transactions::commit_with_options(self)
    }

    fn use_expired_lease(&mut self) -> [bool; 3] {
        leases::use_expired_lease(self)
    }

    fn expire_service(&mut self) -> bool {
        services::expire(self)
    }

    fn watch_nothing(&mut self) -> bool {
        watches::watch_nothing(self)
    }

    fn watch_with(&mut self, w: Slot, prefix: String, moment: Moment, wanted: Wanted) -> Result<(), ErrorKind> {
        watches::watch_filtered(self, w, &prefix, wanted, Some(moment))
    }

    fn drain(&mut self, w: Slot) -> Delivery {
        events::drain(self, w)
    }

    fn drain_deletions(&mut self, w: Slot) -> Vec<(String, Option<Vec<u8>>)> {
        events::drain_deletions(self, w)
    }

    fn drain_entries(&mut self, w: Slot) -> Vec<Option<Entry>> {
        events::drain_entries(self, w)
    }

    fn drain_revisions(&mut self, w: Slot) -> Vec<(u64, u64)> {
        events::drain_revisions(self, w)
    }

    fn cancel(&mut self, w: Slot) {
        watches::cancel(self, w);
    }

    fn abandon(&mut self, w: Slot) {
        watches::abandon(self, w);
    }

    fn watch_in_time(&mut self, w: Slot, key: String) -> Result<(), ErrorKind> {
        watches::watch_in_time(self, w, &key)
    }

    fn grant(&mut self, l: Slot, hours: u8) -> bool {
        leases::grant(self, l, hours)
    }

    fn granted(&mut self, ms: u64) -> Option<u64> {
        leases::granted(self, ms)
    }

    fn put_leased(&mut self, key: String, value: u8, l: Slot) -> Result<(), ErrorKind> {
        leases::put_leased(self, &key, value, l)
    }

    fn fill_leased(&mut self, count: u16, l: Slot) -> Result<(), ErrorKind> {
        for i in 0..count {
            leases::put_leased(self, &format!("/{i}"), 0, l)?;
        }
        Ok(())
    }

    fn lease_of(&mut self, key: String) -> Result<Option<Slot>, ErrorKind> {
        keys::lease(self, &key)
    }

    fn unknown_lease(&mut self, l: Slot) {
        self.handles.grant(l, Some(NO_LEASE / 256 * u64::from(l)));
    }

    fn revoke(&mut self, l: Slot) -> Result<(), ErrorKind> {
        leases::revoke(self, l)
    }

    fn revoke_replaced(&mut self, old: Slot, new: Slot) {
        if self.handles.granted(old) != self.handles.granted(new) {
            let _ = leases::revoke(self, old);
        }
    }

    fn revoke_during_put(&mut self, key: String, l: Slot) {
        leases::revoke_during_put(self, &key, l);
    }

    fn end(&mut self, l: Slot) -> Result<(), ErrorKind> {
        let answer = leases::revoke(self, l);
        self.handles.forget(l);
        answer
    }

    fn lease_keys(&mut self, l: Slot) -> Result<Vec<String>, ErrorKind> {
        leases::lease_keys(self, l)
    }

    fn keep_alive(&mut self, l: Slot) -> Result<bool, ErrorKind> {
        leases::keep_alive(self, l)
    }

    fn has_aged(&mut self, l: Slot) -> Result<bool, ErrorKind> {
        leases::has_aged(self, l)
    }

    fn sleep(&mut self) {
        self.runtime.advance(std::time::Duration::from_millis(30));
    }

    fn expire(&mut self, keys: Vec<String>) -> Vec<String> {
        leases::expire(self, keys)
    }

    fn expire_former_lease(&mut self) -> Vec<String> {
        leases::expire_former_lease(self)
    }

    fn await_expiry(&mut self, key: String) -> [bool; 2] {
        leases::await_expiry(self, &key)
    }

    fn expire_watched(&mut self, keys: Vec<String>) -> Vec<String> {
        leases::expire_watched(self, keys)
    }

    fn keep_renewing(&mut self, key: String) -> bool {
        leases::keep_renewing(self, &key)
    }

    fn register(&mut self, l: Slot, service: Service) -> bool {
        services::register(self, l, service)
    }

    fn deregister(&mut self, id: String, namespace: String) -> Result<(), ErrorKind> {
        services::deregister(self, &id, &namespace)
    }

    fn discover(&mut self, name: String, namespace: String) -> Vec<String> {
        services::discover(self, &name, &namespace)
    }

    fn instances(&mut self, name: String, namespace: String) -> Vec<Instance> {
        services::instances(self, &name, &namespace)
    }

    fn discover_tagged(&mut self, name: String, namespace: String, tags: Vec<String>) -> Vec<String> {
        services::discover_tagged(self, &name, &namespace, &tags)
    }

    fn discover_status(
        &mut self,
        name: String,
        namespace: String,
        tags: Vec<String>,
        status: Status,
    ) -> (Vec<String>, Vec<String>) {
        services::discover_status(self, &name, &namespace, &tags, status)
    }

    fn probe_each_second(&mut self) {
        services::probe_each_second(self);
    }

    fn open(&mut self, d: Slot, status: u16) {
        self.servers.open(d, status);
    }

    fn stop(&mut self, d: Slot) {
        self.servers.stop(d);
    }

    fn register_checked(&mut self, l: Slot, checks: Vec<Probe>) -> bool {
        services::register_checked(self, l, checks)
    }

    fn becomes(&mut self, l: Slot, wanted: Vec<Status>) -> bool {
        services::becomes(self, l, &wanted)
    }

    fn race(&mut self, a: Action, b: Action, schedule: Schedule) -> Raced<Reply> {
        races::race(self, a, b, schedule)
    }

    fn concurrent_puts(&mut self, tasks: u8, times: u8) -> (Vec<u64>, Vec<u64>) {
        events::concurrent_puts(tasks, times)
    }
}
