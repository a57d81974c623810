//! The protocol of EX09.
//!
//! The statement leaves revision numbers open, so scripts number commits instead. Steps such as
//! `write`, `erase` and `commit` record their revision, and *moment* `n` is the n-th recorded one,
//! shown as `r1`, `r2` and so on. In a result, 0 means an unrecorded revision. Leases, watches and
//! probed servers are named by slot.

use runner::schedule::{Raced, Schedule};
use serde::{Deserialize, Serialize};

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    pub mod helpers;
    pub mod in_runtime;
    pub mod races;
    pub mod servers;
}
pub use protocol::helpers::*;
pub use protocol::in_runtime::InRuntime;
pub use protocol::races::{Action, Reply};
pub use protocol::servers::Servers;

/// The number of a lease, a watch or a probed server.
pub type Slot = u8;

/// The number of a revision that was noted, from 1 on; larger numbers wrap around.
pub type Moment = u16;

/// The kind of an error, without its text, which the contract leaves open.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ErrorKind {
    /// `KeyNotFound`.
    KeyNotFound,
    /// `LeaseNotFound` or `LeaseExpired`.
    LeaseNotFound,
    /// `RevisionCompacted`.
    RevisionCompacted,
    /// `TooManyWatchers`.
    TooManyWatchers,
    /// `ServiceNotFound`.
    ServiceNotFound,
    /// Any other error.
    Other,
}

/// A `KeyValue`, with commit numbers for revisions and a slot for the lease.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Entry {
    /// The key.
    pub key: String,
    /// The value.
    pub value: Vec<u8>,
    /// The version.
    pub version: u64,
    /// The commit of `create_revision`.
    pub created: Moment,
    /// The commit of `mod_revision`.
    pub modified: Moment,
    /// The lease.
    pub lease: Option<Slot>,
}

/// The options of a read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    /// Whether to read a prefix.
    pub prefix: bool,
    /// The commit to read at, or 0 for the present.
    pub at: Moment,
    /// The most keys to return.
    pub limit: Option<usize>,
    /// Whether to omit values.
    pub keys_only: bool,
    /// The order of the keys.
    pub order: Order,
}

/// An order of keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// Smallest first.
    Ascend,
    /// Greatest first.
    Descend,
}

/// How a key's field, on the left, relates to the one given.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Relation {
    /// The same.
    Equal,
    /// Greater.
    Greater,
    /// Less.
    Less,
    /// Not the same.
    NotEqual,
}

/// An operation of a transaction. The driver omits a second operation on a key and a read of an
/// absent key, whose results the statement leaves open.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// Writes a key.
    Put(String, u8),
    /// Writes a key and reads it.
    PutGet(String, u8),
    /// Reads a key.
    Get(String),
    /// Deletes a key.
    Delete(String),
    /// Deletes all keys that start with this.
    DeletePrefix(String),
    /// Reads a prefix in ascending order. Never omitted.
    GetPrefix(String),
    /// Reads a prefix at a moment. Never omitted.
    GetPrefixAt(String, Moment),
    /// Writes a key with the lease of a slot, or with an unknown lease if the slot is empty.
    PutLeased(String, Slot),
}

/// The answer to one operation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Done {
    /// It wrote.
    Put,
    /// It read these values.
    Got(Vec<Vec<u8>>),
    /// It deleted so many keys.
    Deleted(usize),
}

/// The kinds of events that a watch wants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Wanted {
    /// All.
    All,
    /// Writes only: filter `NoDelete`.
    Puts,
    /// Deletions only: filter `NoPut`.
    Deletes,
}

/// An event that a watch delivered.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Event {
    /// A write of a value.
    Put(String, Vec<u8>),
    /// A deletion.
    Delete(String),
}

/// The events read from a watch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The events, in the order in which they arrived.
    pub events: Vec<Event>,
    /// How it stopped.
    pub end: End,
}

/// How the reading of a watch stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum End {
    /// Everything was delivered: a write made after all others arrived.
    Complete,
    /// `next` answered `None`.
    Ended,
    /// Nothing arrived, not even writes made while waiting.
    Silent,
    /// There is no such watch.
    NoWatch,
}

/// A service to register.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Service {
    /// Its ID.
    pub id: String,
    /// Determines its address, port, weight and metadata.
    pub number: u8,
    /// Its name.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
    /// Its tags.
    pub tags: Vec<String>,
}

impl Service {
    /// A service with active health checks.
    pub fn checked(number: u8) -> Self {
        Self {
            id: format!("service-{number}"),
            number,
            name: "service".to_owned(),
            namespace: "checked".to_owned(),
            tags: Vec::new(),
        }
    }
}

/// A discovered service.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Instance {
    /// Its id.
    pub id: String,
    /// Its host and port.
    pub address: String,
    /// Its tags.
    pub tags: Vec<String>,
    /// Its metadata, sorted.
    pub metadata: Vec<(String, String)>,
    /// Its weight.
    pub weight: u32,
}

/// The status of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// `Passing`.
    Passing,
    /// `Warning`.
    Warning,
    /// `Critical`.
    Critical,
    /// `Unknown`.
    Unknown,
}

/// A health check of a test server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Probe {
    /// A `Tcp` check.
    Tcp(Slot),
    /// An `Http` check of `GET /health` with the expected status.
    Http(Slot, u16),
    /// An `Http` check of `HEAD /v1/Ready?full=1` with the expected status.
    HttpHead(Slot, u16),
    /// A `Ttl` check of one hour.
    Ttl,
}

runner::protocol! {
    /// One registry, with the default configuration unless a step says otherwise.
    pub trait Registry {
        /// Starts a new registry with this `max_watchers_per_key`.
        fn limit_watchers(limit: u8) => "let registry = ServiceRegistry::new(RegistryConfig {{ max_watchers_per_key: {limit}, ..Default::default() }});";
        /// Starts a new registry with this `event_buffer_size`.
        fn limit_buffer(size: u16) => "let registry = ServiceRegistry::new(RegistryConfig {{ event_buffer_size: {size}, ..Default::default() }});";
        /// Starts a new registry with this `min_lease_ttl_secs`.
        fn limit_leases(secs: u16) => "let registry = ServiceRegistry::new(RegistryConfig {{ min_lease_ttl_secs: {secs}, ..Default::default() }});";
        /// Starts a new registry that compacts its whole history each second.
        fn compact_each_second() => "let registry = ServiceRegistry::new(RegistryConfig {{ compaction_interval_secs: 1, revision_retention_secs: 0, ..Default::default() }});";

        /// Writes.
        fn put(key: String, value: u8) -> bool => "registry.put({key:?}, vec![{value}], PutOptions::default()).await.is_ok()";
        /// Writes a key and returns `prev_kv`.
        fn put_with_prev_kv(key: String, value: u8) -> Result<Option<Entry>, ErrorKind> => "registry.put({key:?}, vec![{value}], PutOptions {{ prev_kv: true, ..Default::default() }}).await?.prev_kv";
        /// Writes unless the value is the same already.
        fn put_if_changed(key: String, value: Vec<u8>) -> bool => "registry.put({key:?}, vec!{value:?}, PutOptions {{ ignore_value: true, ..Default::default() }}).await.is_ok()";
        /// Writes a value of any length.
        fn put_bytes(key: String, value: Vec<u8>) -> bool => "registry.put({key:?}, vec!{value:?}, PutOptions::default()).await.is_ok()";
        /// Reads.
        fn get(key: String) -> Result<Vec<u8>, ErrorKind> => "registry.get({key:?}, GetOptions::default()).await?.kvs[0].value";
        /// Deletes a key and returns `deleted`, or 0 on an error.
        fn delete(key: String) -> usize => "registry.delete({key:?}, false).await?.deleted";
        /// Deletes all keys that start with this.
        fn delete_prefix(prefix: String) -> usize => "registry.delete({prefix:?}, true).await?.deleted";
        /// Deletes a prefix and returns `prev_kvs`, sorted.
        fn delete_with_prev_kvs(prefix: String) -> Vec<Entry> => "registry.delete({prefix:?}, true).await?.prev_kvs";

        /// Writes, and notes the revision: the next moment.
        fn write(key: String, value: u8) -> bool => "registry.put({key:?}, vec![{value}], PutOptions::default()).await.is_ok() /* its revision is the next of r1, r2, .. */";
        /// Writes one key `count` times and records the revisions.
        fn rewrite(key: String, count: u16) => "for i in 0..{count} {{ registry.put({key:?}, vec![(i % 251) as u8], PutOptions::default()).await?; }}";
        /// Writes `count` keys under a prefix and records the revisions.
        fn fill(prefix: String, count: u16) => "for i in 0..{count} {{ registry.put(&format!(\"{prefix}{{i}}\"), vec![i as u8], PutOptions::default()).await?; }}";
        /// Deletes a key, and notes the revision if there was one.
        fn erase(key: String) -> usize => "registry.delete({key:?}, false).await?.deleted /* if not 0, its revision is the next of r1, r2, .. */";
        /// Deletes a prefix and records the revision.
        fn erase_prefix(prefix: String) -> usize => "registry.delete({prefix:?}, true).await?.deleted /* its revision is the next of r1, r2, .. */";
        /// Carries out operations as one transaction, and notes its revision if it changed a key.
        fn commit(operations: Vec<Operation>) -> Result<Vec<Done>, ErrorKind> => "registry.txn(Transaction {{ success: /* {operations:?} */, ..Default::default() }}).await?.responses";
        /// Like `commit`, with a comparison that `holds` or not.
        fn branch(holds: bool, success: Vec<Operation>, failure: Vec<Operation>) -> Result<Vec<Done>, ErrorKind> => "registry.txn(/* if {holds} then {success:?} else {failure:?} */).await?.responses";
        /// Writes `old`. One transaction then overwrites or deletes the key, and reads it at the
        /// revision of that write. Returns the values read, and notes both revisions.
        fn change_then_read_past(key: String, delete: bool) -> Result<Vec<String>, ErrorKind> => { format!("let r = registry.put({key:?}, b\"old\".to_vec(), Default::default()).await?.revision; registry.txn(/* {} {key:?}, then get it at revision r */).await?.responses[1]", if *delete { "delete" } else { "put \"new\" in" }) };
        /// Runs a transaction whose operations have options. Returns the entries in its responses.
        fn commit_with_options() -> Vec<Entry> => "registry.txn(/* put \"/1\" = 9 with prev_kv, put \"/2\" = 2 with ignore_value, delete \"/3\", get prefix \"/\" with Descend, limit 2 and keys_only */).await?.responses /* the first prev_kv, prev_kvs, kvs */";
        /// The moment of the current revision.
        fn current_revision() -> Moment => "registry.current_revision().await /* n stands for rn */";
        /// The revisions of all moments so far.
        fn revisions() -> Vec<u64> => "// the revisions so far";
        /// The number of writes in the key's life.
        fn version(key: String) -> Result<u64, ErrorKind> => "registry.get({key:?}, GetOptions::default()).await?.kvs[0].version";
        /// The moment that created the key.
        fn created(key: String) -> Result<Moment, ErrorKind> => "registry.get({key:?}, GetOptions::default()).await?.kvs[0].create_revision /* n stands for rn */";
        /// The moment that last changed the key.
        fn modified(key: String) -> Result<Moment, ErrorKind> => "registry.get({key:?}, GetOptions::default()).await?.kvs[0].mod_revision /* n stands for rn */";
        /// Reads a key at an uncompacted moment, or now if there is none.
        fn get_at(key: String, moment: Moment) -> Result<Vec<u8>, ErrorKind> => "registry.get({key:?}, GetOptions {{ revision: Some(r{moment}), ..Default::default() }}).await?.kvs[0].value";
        /// The same for all keys that started with this. Sorted.
        fn list_at(prefix: String, moment: Moment) -> Vec<(String, Vec<u8>)> => "registry.get({prefix:?}, GetOptions {{ prefix: true, revision: Some(r{moment}), ..Default::default() }}).await?.kvs";
        /// Reads a key or a prefix at a moment. Returns `None` if the read is refused with another
        /// error than `KeyNotFound`, or if there is no moment.
        fn read_at(key: String, prefix: bool, moment: Moment) -> Option<Vec<(String, Vec<u8>)>> => "registry.get({key:?}, GetOptions {{ prefix: {prefix}, revision: Some(r{moment}), ..Default::default() }}).await.ok()?.kvs";
        /// Like `compact`, but earlier moments keep their numbers.
        fn compact_to(moment: Moment) => "let _ = registry.compact(r{moment}).await; /* skipped if it is already compacted */";
        /// Compacts to a moment later than the last compaction; otherwise does nothing.
        fn compact(moment: Moment) -> bool => "registry.compact(r{moment}).await.is_ok() /* from here on, r1, r2, .. are the revisions after that one */";
        /// Reads at a moment below the one compacted to. Whether that is refused as it should be,
        /// if there is such a moment.
        fn get_compacted(key: String, moment: Moment) -> bool => "matches!(registry.get({key:?}, GetOptions {{ prefix: /* either */, revision: Some(/* compacted revision number {moment} */), ..Default::default() }}).await, Err(RegistryError::RevisionCompacted {{ .. }}))";
        /// Watches from a moment below the one compacted to. Whether that is refused, if there is
        /// such a moment.
        fn watch_compacted(key: String, moment: Moment) -> bool => "matches!(registry.watch({key:?}, WatchOptions {{ start_revision: Some(/* compacted revision number {moment} */), ..options }}).await, Err(RegistryError::RevisionCompacted {{ .. }}))";
        /// Writes to two new registries until the first compacts. Returns whether each has
        /// compacted.
        fn age() -> [bool; 2] => "/* keep writing, with compaction_interval_secs: 1; are early revisions compacted with revision_retention_secs [1, 300]? */";

        /// All keys that start with this. Sorted; none is empty, also for a registry that calls it
        /// an error.
        fn list(prefix: String) -> Vec<(String, Vec<u8>)> => "registry.get({prefix:?}, GetOptions {{ prefix: true, ..Default::default() }}).await?.kvs";
        /// How many keys start with this.
        fn count(prefix: String) -> usize => "registry.get({prefix:?}, GetOptions {{ prefix: true, ..Default::default() }}).await?.count";
        /// The keys that start with this, in order.
        fn sorted(prefix: String, order: Order) -> Vec<String> => "registry.get({prefix:?}, GetOptions {{ prefix: true, sort_order: SortOrder::{order:?}, ..Default::default() }}).await?.kvs";
        /// The first of them, at least one.
        fn first(prefix: String, order: Order, limit: u8) -> Vec<String> => "registry.get({prefix:?}, GetOptions {{ prefix: true, limit: Some({limit}), sort_order: SortOrder::{order:?}, ..Default::default() }}).await?.kvs";
        /// The keys that start with this and what comes as their values. Sorted.
        fn keys_only(prefix: String) -> Vec<(String, Vec<u8>)> => "registry.get({prefix:?}, GetOptions {{ prefix: true, keys_only: true, ..Default::default() }}).await?.kvs";
        /// Reads with any combination of options. An error gives no entries.
        fn query(key: String, options: Query) -> Vec<Entry> => "registry.get({key:?}, /* {options:?} */).await?.kvs";

        /// A transaction that compares a key's version, then writes `/yes` or `/no`. Whether it
        /// succeeded.
        fn if_version(key: String, relation: Relation, version: u64) -> Result<bool, ErrorKind> => "registry.txn(/* if the version of {key:?} is {relation:?} {version} put \"/yes\" else put \"/no\" */).await?.succeeded";
        /// The same with the revision of its creation. Moment 0 is revision 0, which only an absent
        /// key has.
        fn if_created(key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> => "registry.txn(/* if the create_revision of {key:?} is {relation:?} r{moment} put \"/yes\" else put \"/no\" */).await?.succeeded";
        /// The same with the revision of its last change.
        fn if_modified(key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> => "registry.txn(/* if the mod_revision of {key:?} is {relation:?} r{moment} put \"/yes\" else put \"/no\" */).await?.succeeded";
        /// The same with its value. The value of an absent key is not compared: the contract does
        /// not settle it.
        fn if_value(key: String, relation: Relation, value: Vec<u8>) -> Result<bool, ErrorKind> => "registry.txn(/* if the value of {key:?} is {relation:?} {value:?} put \"/yes\" else put \"/no\" */).await?.succeeded";
        /// The same with its lease, of a key that exists; only equality is compared. A slot without
        /// lease is not compared with.
        fn if_lease(key: String, l: Slot) -> Result<bool, ErrorKind> => "registry.txn(/* if the lease of {key:?} is l{l} put \"/yes\" else put \"/no\" */).await?.succeeded";
        /// The same with lease 0, which keys without lease have.
        fn if_permanent(key: String) -> Result<bool, ErrorKind> => "registry.txn(/* if the lease of {key:?} is 0 put \"/yes\" else put \"/no\" */).await?.succeeded";
        /// The same with the versions of several keys.
        fn if_all(versions: Vec<(String, u8)>) -> Result<bool, ErrorKind> => "registry.txn(/* if versions are {versions:?} put \"/yes\" else put \"/no\" */).await?.succeeded";
        /// A transaction that ends by attaching a key to a lease that does not exist. Whether it is
        /// refused.
        fn commit_refused(operations: Vec<Operation>) -> bool => "registry.txn(/* {operations:?}, then a put with an unknown lease */).await.is_err()";

        /// Watches a key. A slot takes one watch at a time.
        fn watch(w: Slot, key: String) -> Result<(), ErrorKind> => "let w{w} = registry.watch({key:?}, options).await?;";
        /// Watches a key from a moment on; from now, if there was none yet.
        fn watch_from(w: Slot, key: String, moment: Moment) -> Result<(), ErrorKind> => "let w{w} = registry.watch({key:?}, WatchOptions {{ start_revision: Some(r{moment}), ..options }}).await?;";
        /// Watches a key from exactly the compacted revision, which the registry may refuse.
        fn watch_from_compaction(w: Slot, key: String) => "let w{w} = registry.watch({key:?}, WatchOptions {{ start_revision: Some(/* the argument of compact */), ..options }}).await?;";
        /// Watches all keys that start with this from a moment on.
        fn watch_prefix_from(w: Slot, prefix: String, moment: Moment) -> Result<(), ErrorKind> => "let w{w} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, start_revision: Some(r{moment}), ..options }}).await?;";
        /// Watches all keys that start with this.
        fn watch_prefix(w: Slot, prefix: String) -> Result<(), ErrorKind> => "let w{w} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, ..options }}).await?;";
        /// Watches some events of all keys that start with this.
        fn watch_filtered(w: Slot, prefix: String, wanted: Wanted) -> Result<(), ErrorKind> => "let w{w} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, filters: /* only {wanted:?} */, ..options }}).await?;";
        /// Watches all keys that start with this, and asks what deleted keys held.
        fn watch_with_prev_kv(w: Slot, prefix: String) -> Result<(), ErrorKind> => "let w{w} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, prev_kv: true, ..options }}).await?;";
        /// Creates a watch from the first moment while the key is being written.
        fn watch_during_puts(w: Slot, key: String) -> Result<(), ErrorKind> => "let (w{w}, _) = tokio::join!(registry.watch({key:?}, /* from r1 */), /* put {key:?} = 1, 2, 3, 4 */);";
        /// Returns whether a watch with both filters delivers an event.
        fn watch_nothing() -> bool => "registry.watch(\"/a\", /* filters: [NoPut, NoDelete] */).await?; /* put and delete \"/a\"; does an event arrive? */";
        /// Watches a prefix from a moment, with a filter and `prev_kv`.
        fn watch_with(w: Slot, prefix: String, moment: Moment, wanted: Wanted) -> Result<(), ErrorKind> => "let w{w} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, prev_kv: true, start_revision: Some(r{moment}), filters: /* only {wanted:?} */ }}).await?;";
        /// Reads all that a watch has to deliver. To know that nothing is missing, writes more and
        /// reads until that arrives.
        fn drain(w: Slot) -> Delivery => "while let Some(response) = w{w}.next().await {{ /* collect the events */ }}";
        /// The same for deletions alone: what was deleted, and what it held.
        fn drain_deletions(w: Slot) -> Vec<(String, Option<Vec<u8>>)> => "while let Some(response) = w{w}.next().await {{ /* collect each Delete with its prev_value */ }}";
        /// Like `drain`, but returns the entry that each event carries.
        fn drain_entries(w: Slot) -> Vec<Option<Entry>> => "while let Some(response) = w{w}.next().await {{ /* the KeyValue or prev_value of each event */ }}";
        /// The same for revisions: of each response its own, and the greatest among its writes.
        fn drain_revisions(w: Slot) -> Vec<(u64, u64)> => "while let Some(response) = w{w}.next().await {{ /* collect the revisions of the response and of its events */ }}";
        /// Cancels a watch.
        fn cancel(w: Slot) => "w{w}.cancel();";
        /// Drops a watch.
        fn abandon(w: Slot) => "drop(w{w});";
        /// Watches a key as soon as there is a place, writing to it while there is none.
        fn watch_in_time(w: Slot, key: String) -> Result<(), ErrorKind> => "let w{w} = loop {{ /* watch {key:?}, or put {key:?} and try again */ }};";

        /// A lease of so many hours, in a slot.
        fn grant(l: Slot, hours: u8) -> bool => "let l{l} = registry.lease_grant(Duration::from_secs({hours} * 3600)).await?;";
        /// Returns the granted milliseconds, or `None` if the lease is refused.
        fn granted(ms: u64) -> Option<u64> => "registry.lease_info(registry.lease_grant(Duration::from_millis({ms})).await?).await?.granted_ttl.as_millis()";
        /// The number of a lease that was never granted, in a slot.
        fn unknown_lease(l: Slot) => "let l{l} = /* an ID that was never granted; 0 for l0 */;";
        /// Writes a key of a lease. This and the following do nothing with a slot without lease.
        fn put_leased(key: String, value: u8, l: Slot) -> Result<(), ErrorKind> => "registry.put({key:?}, vec![{value}], PutOptions {{ lease: Some(l{l}), ..Default::default() }}).await";
        /// Writes `count` keys of a lease. Stops at the first error.
        fn fill_leased(count: u16, l: Slot) -> Result<(), ErrorKind> => "for i in 0..{count} {{ registry.put(&format!(\"/{{i}}\"), vec![0], PutOptions {{ lease: Some(l{l}), ..Default::default() }}).await?; }}";
        /// The lease of a key.
        fn lease_of(key: String) -> Result<Option<Slot>, ErrorKind> => "registry.get({key:?}, GetOptions::default()).await?.kvs[0].lease";
        /// Ends a lease.
        fn revoke(l: Slot) -> Result<(), ErrorKind> => "registry.lease_revoke(l{l}).await";
        /// Revokes the lease of a replaced registration, unless the new one reuses it.
        fn revoke_replaced(old: Slot, new: Slot) => "if l{old} != l{new} {{ let _ = registry.lease_revoke(l{old}).await; }}";
        /// Revokes a lease while a key is being attached to it.
        fn revoke_during_put(key: String, l: Slot) => "tokio::join!(registry.put({key:?}, vec![1], /* lease l{l} */), registry.lease_revoke(l{l}));";
        /// The same; its slot has no lease afterwards.
        fn end(l: Slot) -> Result<(), ErrorKind> => "registry.lease_revoke(l{l}).await /* later calls with l{l} are skipped */";
        /// The keys of a lease. Sorted.
        fn lease_keys(l: Slot) -> Result<Vec<String>, ErrorKind> => "registry.lease_info(l{l}).await?.keys";
        /// Renews a lease. Returns whether the whole duration is left again.
        fn keep_alive(l: Slot) -> Result<bool, ErrorKind> => "registry.lease_keepalive(l{l}).await /* is ttl restored to granted_ttl? */";
        /// Returns whether at least 25 ms, and less than half, of a lease has passed.
        fn has_aged(l: Slot) -> Result<bool, ErrorKind> => "let info = registry.lease_info(l{l}).await?; (25 ms..info.granted_ttl / 2).contains(&(info.granted_ttl - info.ttl))";
        /// Waits for 30 ms.
        fn sleep() => "sleep(Duration::from_millis(30)).await;";
        /// Returns whether an expired lease is refused by each of three calls, in a new registry.
        fn use_expired_lease() -> [bool; 3] => "/* wait until the key of a 50 ms lease is gone; do lease_keepalive, put and lease_info refuse that lease? */";
        /// Returns whether a service disappears when its lease expires, in a new registry. Also
        /// returns `true` if the registry chooses a long lease.
        fn expire_service() -> bool => "/* register a service with a Ttl check of 50 ms; does it disappear once its lease has expired? */";
        /// Returns the keys that outlive their short lease, in a new registry.
        fn expire(keys: Vec<String>) -> Vec<String> => "/* min_lease_ttl_secs: 0 */ let lease = registry.lease_grant(Duration::from_millis(50)).await?; /* put {keys:?}, wait; which keys remain? */";
        /// Returns the keys that expire with a lease that is no longer theirs, in a new registry.
        fn expire_former_lease() -> Vec<String> => "/* min_lease_ttl_secs: 0; put three keys on a 50 ms lease; put \"/permanent\" again without a lease, \"/moved\" with a long one, and \"/recreated\" after a delete; wait for the expiry; which keys are gone? */";
        /// Returns the expired keys for which a watch received no `Delete`.
        fn expire_watched(keys: Vec<String>) -> Vec<String> => "/* min_lease_ttl_secs: 0 */ let lease = registry.lease_grant(Duration::from_millis(50)).await?; /* watch \"/\", put {keys:?}, wait; which keys had no Delete? */";
        /// Returns whether an idle registry delivers the expiry of each of two successive leases.
        fn await_expiry(key: String) -> [bool; 2] => "/* min_lease_ttl_secs: 0 */ let lease = registry.lease_grant(Duration::from_millis(50)).await?; /* watch {key:?}, put it on the lease, then only watch.next(); twice, the second time renewed 200 times in a row and beside a long lease; does each Delete arrive? */";
        /// Returns whether a key survives while its lease is renewed, in a new registry.
        fn keep_renewing(key: String) -> bool => "/* min_lease_ttl_secs: 0 */ let lease = registry.lease_grant(Duration::from_millis(700)).await?; /* put {key:?}, lease_keepalive every 70 ms; does the key stay? */";

        /// Registers a service; its lease goes to a slot.
        fn register(l: Slot, service: Service) -> bool => "let l{l} = registry.register_service(/* {service:?} */).await?;";
        /// Removes a service.
        fn deregister(id: String, namespace: String) -> Result<(), ErrorKind> => "registry.deregister_service({id:?}, {namespace:?}).await";
        /// The ids of the services of a name. Sorted; none is empty, also for a registry that calls
        /// it an error.
        fn discover(name: String, namespace: String) -> Vec<String> => "registry.discover({name:?}, {namespace:?}).await?";
        /// What is known of the services of a name. Sorted by id.
        fn instances(name: String, namespace: String) -> Vec<Instance> => "registry.discover({name:?}, {namespace:?}).await?";
        /// The ids of the services of a name with all of these tags. Sorted.
        fn discover_tagged(name: String, namespace: String, tags: Vec<String>) -> Vec<String> => "registry.discover_with_filters({name:?}, {namespace:?}, &{tags:?}, None).await?";
        /// The ids that the filter for a status finds, and those of the services that have it.
        /// Sorted.
        fn discover_status(name: String, namespace: String, tags: Vec<String>, status: Status) -> (Vec<String>, Vec<String>) => "registry.discover_with_filters({name:?}, {namespace:?}, &{tags:?}, Some(ServiceStatus::{status:?})).await?";

        /// A new registry that carries out health checks each second.
        fn probe_each_second() => "let registry = ServiceRegistry::new(RegistryConfig {{ health_check_interval_secs: 1, ..Default::default() }});";
        /// Starts a test server that answers health checks with this status.
        fn open(d: Slot, status: u16) => "let server{d} = /* a server that accepts connections and answers {status} */;";
        /// Stops a test server. All servers start stopped.
        fn stop(d: Slot) => "drop(server{d});";
        /// Registers a service with these health checks; its lease goes to a slot.
        fn register_checked(l: Slot, checks: Vec<Probe>) -> bool => "let l{l} = registry.register_service(/* service-{l}, with the health checks {checks:?} */).await?;";
        /// Waits until the filter for one of these statuses finds the service of a slot, which
        /// renews its lease meanwhile. False if none ever does.
        fn becomes(l: Slot, wanted: Vec<Status>) -> bool => "/* wait until discover_with_filters finds service-{l} among those that are {wanted:?} */";

        /// Runs two calls on two threads, and records the revisions of their commits.
        fn race(a: Action, b: Action, schedule: Schedule) -> Raced<Reply> => "race(|| {a}, || {b})";
        /// Tasks on several threads each write so many times, to a buffer of 4096 events. The
        /// revisions of the writes, sorted, and those that a watch delivered.
        fn concurrent_puts(tasks: u8, times: u8) -> (Vec<u64>, Vec<u64>) => "/* {tasks} tasks on 4 threads: {times} puts each, and a watch, with event_buffer_size: 4096 */";
    }
    setup = |script| runner::default_setup(script, &[
        "let registry = ServiceRegistry::new(RegistryConfig::default());",
        "let options = WatchOptions { start_revision: None, prefix: false, prev_kv: false, filters: vec![] };",
    ]);
}
