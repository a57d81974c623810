//! The protocol of EX09.
//!
//! The statement leaves revision numbers open, so scripts number commits instead. Steps such as
//! `write`, `erase` and `commit` record their revision, and *moment* `n` is the n-th recorded one,
//! shown as `revs[n - 1]`. In a result, 0 means an unrecorded revision. Leases, watches and
//! probed servers are named by slot.

use runner::schedule::{Raced, Schedule};

// This file is a crate root; the inline module places its parts in `protocol/`.
mod protocol {
    pub mod display;
    pub mod handles;
    pub mod helpers;
    pub mod in_runtime;
    pub mod keys;
    pub mod races;
    pub mod servers;
    pub mod services;
    pub mod watches;
}
use protocol::display::{render_comparison, render_operations, render_revision, render_setup};
pub use protocol::handles::*;
pub use protocol::helpers::*;
pub use protocol::in_runtime::InRuntime;
pub use protocol::keys::*;
pub use protocol::races::{Action, Reply};
pub use protocol::servers::{NO_ANSWER, Servers};
pub use protocol::services::*;
pub use protocol::watches::*;

/// The number of a lease, a watch or a probed server.
pub type Slot = u8;

/// The number of a revision that was noted, from 1 on; larger numbers wrap around.
pub type Moment = u16;

runner::protocol! {
    /// One registry, with the default configuration unless a step says otherwise.
    pub trait Registry {
        /// Starts a new registry with this `max_watchers_per_key`.
        fn limit_watchers(limit: u8) => "let registry = ServiceRegistry::new(RegistryConfig {{ max_watchers_per_key: {limit}, .. }});";
        /// Starts a new registry with this `event_buffer_size`.
        fn limit_buffer(size: u16) => "let registry = ServiceRegistry::new(RegistryConfig {{ event_buffer_size: {size}, .. }});";
        /// Starts a new registry with this `min_lease_ttl_secs`.
        fn limit_leases(secs: u16) => "let registry = ServiceRegistry::new(RegistryConfig {{ min_lease_ttl_secs: {secs}, .. }});";
        /// Starts a new registry that compacts its whole history each second.
        fn compact_each_second() => "let registry = ServiceRegistry::new(RegistryConfig {{ compaction_interval_secs: 1, revision_retention_secs: 0, .. }});";

        /// Writes a key. Returns whether the call succeeded.
        fn put(key: String, value: u8) -> bool => "registry.put({key:?}, [{value}], ..).await.is_ok()";
        /// Writes a key and returns `prev_kv`.
        fn put_with_prev_kv(key: String, value: u8) -> Result<Option<Entry>, ErrorKind> => "registry.put({key:?}, [{value}], PutOptions {{ prev_kv: true, .. }}).await?.prev_kv";
        /// Writes unless the value is the same already.
        fn put_if_changed(key: String, value: Vec<u8>) -> bool => "registry.put({key:?}, {value:?}, PutOptions {{ ignore_value: true, .. }}).await.is_ok()";
        /// Writes a value of any length.
        fn put_bytes(key: String, value: Vec<u8>) -> bool => "registry.put({key:?}, {value:?}, ..).await.is_ok()";
        /// Reads the value of a key.
        fn get(key: String) -> Result<Vec<u8>, ErrorKind> => "registry.get({key:?}, ..).await?.kvs.pop()?.value";
        /// Deletes a key and returns `deleted`, or 0 on an error.
        fn delete(key: String) -> usize => "registry.delete({key:?}, false).await.map_or(0, |r| r.deleted)";
        /// Deletes all keys with a prefix.
        fn delete_prefix(prefix: String) -> usize => "registry.delete({prefix:?}, true).await.map_or(0, |r| r.deleted)";
        /// Deletes a prefix and returns `prev_kvs`, sorted.
        fn delete_with_prev_kvs(prefix: String) -> Vec<Entry> => "registry.delete({prefix:?}, true).await?.prev_kvs";

        /// Writes, and notes the revision: the next moment.
        fn write(key: String, value: u8) -> bool => "registry.put({key:?}, [{value}], ..).await.is_ok() // revs.push(revision)";
        /// Writes one key `count` times and records the revisions.
        fn rewrite(key: String, count: u16) => "for i in 0..{count} {{ registry.put({key:?}, [i % 251], ..).await?; }} // revs.push(revision)";
        /// Writes `count` keys under a prefix and records the revisions.
        fn fill(prefix: String, count: u16) => "for i in 0..{count} {{ registry.put(\"{prefix}{{i}}\", [i as u8], ..).await?; }} // revs.push(revision)";
        /// Deletes a key, and notes the revision if there was one.
        fn erase(key: String) -> usize => "registry.delete({key:?}, false).await.map_or(0, |r| r.deleted) // revs.push(revision)";
        /// Deletes a prefix and records the revision.
        fn erase_prefix(prefix: String) -> usize => "registry.delete({prefix:?}, true).await.map_or(0, |r| r.deleted) // revs.push(revision)";
        /// Carries out operations as one transaction, and notes its revision if it changed a key.
        fn commit(operations: Vec<Operation>) -> Result<Vec<Done>, ErrorKind> => { format!("registry.txn({{ success: {}, .. }}).await?.responses // revs.push(revision)", render_operations(operations)) };
        /// Like `commit`, with a comparison that `holds` or not.
        fn branch(holds: bool, success: Vec<Operation>, failure: Vec<Operation>) -> Result<Vec<Done>, ErrorKind> => { format!("registry.txn({{ compare: /* {holds} */, success: {}, failure: {} }}).await?.responses // revs.push(revision)", render_operations(success), render_operations(failure)) };
        /// The moment of the current revision.
        fn current_revision() -> RevisionName => "registry.current_revision().await";
        /// The revisions of all moments so far.
        fn revisions() -> Vec<u64> => "revs";
        /// The number of writes in the key's life.
        fn version(key: String) -> Result<u64, ErrorKind> => "registry.get({key:?}, ..).await?.kvs.pop()?.version";
        /// The moment that created the key.
        fn created(key: String) -> Result<RevisionName, ErrorKind> => "registry.get({key:?}, ..).await?.kvs.pop()?.create_revision";
        /// The moment that last changed the key.
        fn modified(key: String) -> Result<RevisionName, ErrorKind> => "registry.get({key:?}, ..).await?.kvs.pop()?.mod_revision";
        /// Reads a key or a prefix at a moment. Returns `None` if the read is refused with another
        /// error than `KeyNotFound`, or if there is no moment.
        fn read_at(key: String, prefix: bool, moment: Moment) -> Option<Vec<(String, Vec<u8>)>> => { format!("registry.get({key:?}, GetOptions {{ prefix: {prefix}, revision: Some({}), .. }}).await.ok()?.kvs", render_revision(*moment)) };
        /// Like `compact`, but earlier moments keep their numbers.
        fn compact_to(moment: Moment) => { format!("registry.compact({}).await; /* unless already compacted */", render_revision(*moment)) };
        /// Compacts to a moment later than the last compaction; otherwise does nothing.
        fn compact(moment: Moment) -> bool => { format!("registry.compact({}).await.is_ok() /* later arguments index only the newer revs */", render_revision(*moment)) };
        /// Compacts to the first moment, if `compact` has already gone past that moment.
        fn compact_earlier() => "let _ = registry.compact(/* the first revision */).await;";
        /// Reads at a moment below the one compacted to. Whether that is refused as it should be,
        /// if there is such a moment.
        fn get_compacted(key: String, moment: Moment) -> bool => "registry.get({key:?}, GetOptions {{ revision: Some(requested), .. }}).await == Err(RevisionCompacted {{ requested, compact }}) /* for requested < compact, with and without prefix */";
        /// Writes to two new registries until the first compacts. Returns whether each has
        /// compacted.
        fn age() -> Aged => "let registry = ServiceRegistry::new(RegistryConfig {{ compaction_interval_secs: 1, revision_retention_secs, .. }}); let old = registry.put(\"/age\", [0], ..).await?.revision; registry.get(\"/age\", GetOptions {{ revision: Some(old), .. }}).await /* after some seconds of writes */";

        /// All keys with a prefix. Sorted; none is empty, also for a registry that calls it
        /// an error.
        fn list(prefix: String) -> Vec<(String, Vec<u8>)> => "registry.get({prefix:?}, GetOptions {{ prefix: true, .. }}).await?.kvs";
        /// How many keys start with this.
        fn count(prefix: String) -> usize => "registry.get({prefix:?}, GetOptions {{ prefix: true, .. }}).await.map_or(0, |r| r.count)";
        /// The keys with a prefix, in order.
        fn sorted(prefix: String, order: Order) -> Vec<String> => "registry.get({prefix:?}, GetOptions {{ prefix: true, sort_order: {order:?}, .. }}).await?.kvs";
        /// Reads the first keys of a prefix. A limit of 0 counts as 1.
        fn first(prefix: String, order: Order, limit: u8) -> Vec<String> => "registry.get({prefix:?}, GetOptions {{ prefix: true, limit: Some({limit}), sort_order: {order:?}, .. }}).await?.kvs";
        /// The keys with a prefix and what comes as their values. Sorted.
        fn keys_only(prefix: String) -> Vec<(String, Vec<u8>)> => "registry.get({prefix:?}, GetOptions {{ prefix: true, keys_only: true, .. }}).await?.kvs";
        /// Reads with all options. Returns the entries in their order, or none on an error.
        fn query(key: String, options: Query) -> Vec<(String, Vec<u8>)> => "registry.get({key:?}, {options}).await?.kvs";

        /// A transaction that compares a key's version, then writes `/yes` or `/no`. Whether it
        /// succeeded.
        fn if_version(key: String, relation: Relation, version: u64) -> Result<bool, ErrorKind> => { render_comparison(key, *relation, &format!("Version({version})")) };
        /// Like `if_version`, for `create_revision`. Moment 0 is revision 0, which only an absent
        /// key has.
        fn if_created(key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> => { render_comparison(key, *relation, &format!("CreateRevision({})", render_revision(*moment))) };
        /// Like `if_created`, for `mod_revision`.
        fn if_modified(key: String, relation: Relation, moment: Moment) -> Result<bool, ErrorKind> => { render_comparison(key, *relation, &format!("ModRevision({})", render_revision(*moment))) };
        /// Like `if_version`, for the value. An absent key is not compared: the statement does
        /// not settle it.
        fn if_value(key: String, relation: Relation, value: Vec<u8>) -> Result<bool, ErrorKind> => { render_comparison(key, *relation, &format!("Value({value:?})")) };
        /// Like `if_version`, for a lease, with `Equal` or `NotEqual`. Skipped if key or lease is absent.
        fn if_lease(key: String, relation: Relation, slot: Slot) -> Result<bool, ErrorKind> => { render_comparison(key, *relation, &format!("Lease(l{slot})")) };
        /// Like `if_version`, for equality with the versions of several keys.
        fn if_all(versions: Vec<(String, u8)>) -> Result<bool, ErrorKind> => {
            let comparisons: Vec<_> = versions.iter().map(|(key, version)| format!("({key:?}, Equal, Version({version}))")).collect();
            format!("registry.txn({{ compare: [{}], .. }}).await?.succeeded", comparisons.join(", "))
        };

        /// Watches a key. A slot takes one watch at a time.
        fn watch(slot: Slot, key: String) -> Result<(), ErrorKind> => "let w{slot} = registry.watch({key:?}, ..).await?;";
        /// Watches a key from a moment on; from now, if there was none yet.
        fn watch_from(slot: Slot, key: String, moment: Moment) -> Result<(), ErrorKind> => { format!("let w{slot} = registry.watch({key:?}, WatchOptions {{ start_revision: Some({}), .. }}).await?;", render_revision(*moment)) };
        /// Watches all keys with a prefix.
        fn watch_prefix(slot: Slot, prefix: String) -> Result<(), ErrorKind> => "let w{slot} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, .. }}).await?;";
        /// Watches some events of all keys with a prefix.
        fn watch_filtered(slot: Slot, prefix: String, wanted: Wanted) -> Result<(), ErrorKind> => "let w{slot} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, filters: {wanted}, .. }}).await?;";
        /// Watches all keys with a prefix, and asks what deleted keys held.
        fn watch_with_prev_kv(slot: Slot, prefix: String) -> Result<(), ErrorKind> => "let w{slot} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, prev_kv: true, .. }}).await?;";
        /// Watches a prefix from a moment, with a filter and `prev_kv`.
        fn watch_with(slot: Slot, prefix: String, moment: Moment, wanted: Wanted) -> Result<(), ErrorKind> => { format!("let w{slot} = registry.watch({prefix:?}, WatchOptions {{ prefix: true, prev_kv: true, start_revision: Some({}), filters: {wanted} }}).await?;", render_revision(*moment)) };
        /// Watches `/a` with both filters, writes and deletes that key, and returns the events that
        /// arrive within one poll.
        fn watch_with_both_filters(is_no_put_first: bool) -> Result<Vec<Event>, ErrorKind> => {
            let filters = if *is_no_put_first { "[NoPut, NoDelete]" } else { "[NoDelete, NoPut]" };
            format!("let w = registry.watch(\"/a\", WatchOptions {{ filters: {filters}, .. }}).await?; registry.put(\"/a\", [0], ..).await; registry.delete(\"/a\", false).await; w.next().await")
        };
        /// Reads all that a watch has to deliver. To know that nothing is missing, writes more and
        /// reads until that arrives.
        fn drain(slot: Slot) -> Delivery => "w{slot}.next().await /* repeated: all events */";
        /// Like `drain`, but returns only the deleted keys, with their last values.
        fn drain_deletions(slot: Slot) -> Vec<(String, Option<Vec<u8>>)> => "w{slot}.next().await /* repeated: key and prev_value of each Delete */";
        /// Like `drain`, but returns the revisions of each response.
        fn drain_revisions(slot: Slot) -> Vec<ResponseRevisions> => "w{slot}.next().await /* repeated: all responses */";
        /// Like `drain`, but returns the `mod_revision` of each event, with 0 for a deletion.
        fn drain_mod_revisions(slot: Slot) -> Vec<u64> => "w{slot}.next().await /* repeated: mod_revision of each event */";
        /// Cancels a watch.
        fn cancel(slot: Slot) => "w{slot}.cancel();";
        /// Drops a watch.
        fn abandon(slot: Slot) => "drop(w{slot});";
        /// Watches a key as soon as there is a place, writing to it while there is none.
        fn watch_in_time(slot: Slot, key: String) -> Result<(), ErrorKind> => "let w{slot} = registry.watch({key:?}, ..).await?; /* retried after each of many puts */";

        /// A lease of so many hours, in a slot.
        fn grant(slot: Slot, hours: u8) -> bool => "let l{slot} = registry.lease_grant({hours} * HOUR).await?;";
        /// Returns the granted milliseconds, or `None` if the lease is refused.
        fn granted(ms: u64) -> Option<u64> => "let lease = registry.lease_grant(Duration::from_millis({ms})).await.ok()?; registry.lease_info(lease).await.ok()?.granted_ttl.as_millis()";
        /// The number of a lease that was never granted, in a slot.
        fn unknown_lease(slot: Slot) => "let l{slot} = /* an ID that was never granted */;";
        /// Writes a key of a lease. This and the following do nothing with a slot without lease.
        fn put_leased(key: String, value: u8, slot: Slot) -> Result<(), ErrorKind> => "registry.put({key:?}, [{value}], PutOptions {{ lease: Some(l{slot}), .. }}).await";
        /// Writes `count` keys of a lease. Stops at the first error.
        fn fill_leased(count: u16, slot: Slot) -> Result<(), ErrorKind> => "for i in 0..{count} {{ registry.put(\"/{{i}}\", [0], PutOptions {{ lease: Some(l{slot}), .. }}).await?; }}";
        /// The lease of a key.
        fn lease_of(key: String) -> Result<Option<LeaseName>, ErrorKind> => "registry.get({key:?}, ..).await?.kvs.pop()?.lease";
        /// Ends a lease.
        fn revoke(slot: Slot) -> Result<(), ErrorKind> => "registry.lease_revoke(l{slot}).await";
        /// Revokes the lease of a replaced registration, unless the new one reuses it.
        fn revoke_replaced(old: Slot, new: Slot) => "if l{old} != l{new} {{ let _ = registry.lease_revoke(l{old}).await; }}";
        /// The keys of a lease. Sorted.
        fn lease_keys(slot: Slot) -> Result<Vec<String>, ErrorKind> => "registry.lease_info(l{slot}).await?.keys";
        /// Renews a lease. Returns whether the whole duration is left again.
        fn keep_alive(slot: Slot) -> Result<bool, ErrorKind> => "registry.lease_keepalive(l{slot}).await /* ttl restored? */";
        /// Returns whether at least 25 ms, and less than half, of a lease has passed.
        fn has_aged(slot: Slot) -> Result<bool, ErrorKind> => "registry.lease_info(l{slot}).await /* has ttl fallen by the time slept? */";
        /// Sleeps in real time, while the registry's tasks run.
        fn sleep(millis: u16) => "sleep(Duration::from_millis({millis})).await;";
        /// Requests a lease that is short enough to expire, and attaches a *witness* to the lease:
        /// a key that shows whether the lease has expired. Does nothing if the minimum exceeds 1 s.
        /// If a lease of exactly 1 s is refused, requests one of 2 s.
        fn grant_short(slot: Slot, millis: u16) -> bool => "let l{slot} = registry.lease_grant(Duration::from_millis({millis})).await?; /* gets the key \"witness-{slot}\" */";
        /// Renews a lease many times in a row.
        fn renew_repeatedly(slot: Slot, count: u8) => "for _ in 0..{count} {{ let _ = registry.lease_keepalive(l{slot}).await; }}";
        /// Returns whether a key exists, or `None` if the short lease may have expired by now.
        fn exists_before_deadline(key: String, slot: Slot) -> Option<bool> => "registry.get({key:?}, ..).await.is_ok() /* before the deadline of l{slot} */";
        /// Waits until all short leases have expired.
        fn await_expiry() -> Expiry => "/* wait until the short leases have expired */";
        /// Reads each watch in a task of its own until `event` arrives, and then drops the watch.
        /// `call` is made while all these tasks wait.
        fn await_event(watches: Vec<Slot>, event: Event, call: Option<Action>) -> Waited => {
            let waits: Vec<_> = watches.iter().map(|slot| format!("spawn(w{slot}.next())")).collect();
            let meanwhile = call.map_or("/* no other call */".to_owned(), |call| call.to_string());
            format!("join!({}, {meanwhile}) /* until {event:?} */", waits.join(", "))
        };

        /// Registers a service; its lease goes to a slot.
        fn register(slot: Slot, service: Service) -> bool => "let l{slot} = registry.register_service({{ {service}, .. }}).await?;";
        /// Registers a service with a `Ttl` check of `millis`. A short lease gets a witness.
        fn register_with_ttl(slot: Slot, service: Service, millis: u32) -> Lifetime => "let l{slot} = registry.register_service({{ {service}, health_checks: [Ttl({millis} ms)], .. }}).await?;";
        /// Like `await_expiry`, and also waits for the services of the short leases to disappear.
        fn await_service_expiry() -> Expiry => "/* wait until the short leases have expired */";
        /// Removes a service.
        fn deregister(id: String, namespace: String) -> Result<(), ErrorKind> => "registry.deregister_service({id:?}, {namespace:?}).await";
        /// What is known of the services of a name. Sorted by id.
        fn instances(name: String, namespace: String) -> Vec<Instance> => "registry.discover({name:?}, {namespace:?}).await?";
        /// The ids of the services of a name with all of these tags. Sorted.
        fn discover_tagged(name: String, namespace: String, tags: Vec<String>) -> Vec<String> => "registry.discover_with_filters({name:?}, {namespace:?}, &{tags:?}, None).await?";
        /// The ids that the filter for a status finds, and those of the services that have it.
        /// Sorted.
        fn discover_status(name: String, namespace: String, tags: Vec<String>, status: Status) -> StatusFilter => "registry.discover_with_filters({name:?}, {namespace:?}, &{tags:?}, Some({status:?})).await?";

        /// A new registry that carries out health checks each second.
        fn probe_each_second() => "let registry = ServiceRegistry::new(RegistryConfig {{ health_check_interval_secs: 1, .. }});";
        /// Starts a test server that answers health checks with this status, or never for
        /// [`NO_ANSWER`].
        fn open(server: Slot, status: u16) => {
            match *status {
                NO_ANSWER => format!("let server{server} = /* a server that never answers */;"),
                _ => format!("let server{server} = /* a server that answers {status} */;"),
            }
        };
        /// Stops a test server. All servers start stopped.
        fn stop(server: Slot) => "drop(server{server});";
        /// Registers a service with these health checks; its lease goes to a slot.
        fn register_checked(slot: Slot, checks: Vec<Probe>) -> bool => { format!("let l{slot} = registry.register_service({{ {}, health_checks: {checks:?}, .. }}).await?;", Service::checked(*slot)) };
        /// Waits until the filter for one of these statuses finds the service of a slot, which
        /// renews its lease meanwhile. False if none ever does.
        fn becomes(slot: Slot, wanted: Vec<Status>) -> bool => "registry.discover_with_filters(..) /* does \"service-{slot}\" become one of {wanted:?}? */";

        /// Runs two calls on two threads, and records the revisions of their commits.
        fn race(first: Action, second: Action, schedule: Schedule) -> Raced<Reply> => "race(|| {first}, || {second})";
        /// Starts a new registry with this `event_buffer_size`, in a runtime with four threads.
        fn use_threads(buffer: u16) => "let registry = ServiceRegistry::new(RegistryConfig {{ event_buffer_size: {buffer}, .. }}); /* in a runtime with 4 threads */";
        /// Runs `tasks` at the same time, each of which writes a key of its own repeatedly. Returns
        /// the revisions of all writes, sorted, with 0 for an error.
        fn concurrent_puts(tasks: u8, times: u8) -> Vec<u64> => "for _ in 0..{times} {{ registry.put(\"/{{task}}\", [task], ..).await?.revision }} /* in {tasks} tasks at once; sorted */";
    }
    setup = render_setup;
    refusal = |script, responses| match responses.last()? {
        // The read may find nothing, whichever order the reference has taken.
        _ if matches!(script.last(), Some(Step::race { first: Action::DeleteAll | Action::Revoke, second: Action::GetAll, .. })) => Some(true),
        Response::delete(0) | Response::delete_prefix(0) | Response::erase(0) | Response::erase_prefix(0) => Some(true),
        Response::race(raced) => Some(raced.results.iter().any(|it| matches!(it, Reply::Refused(_) | Reply::Unchanged))),
        _ => None,
    };
}
