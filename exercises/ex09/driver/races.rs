//! Runs two calls under a controlled schedule.

use std::any::Any;

use ex09::{Compare, CompareTarget, GetOptions, PutOptions, RegistryError, ServiceRegistry, TxnOp, TxnOpResponse};
use ex09_protocol::{Action, KeyRange, Reply, Service, Slot, Wanted, sort_names};
use runner::errors::*;
use runner::schedule::{Raced, Schedule};

use super::comparisons::equals;
use super::transactions::{get_operation, put_operation, put_with, transaction};
use super::{Driver, keys, leases, services, watches};

/// The slot of the watch that [`Action::Watch`] creates.
const RACED_WATCH: Slot = 1;

/// The revisions and the lease that actions refer to.
#[derive(Clone, Copy)]
pub(super) struct Arguments {
    first_revision: u64,
    last_revision: u64,
    lease: Option<u64>,
}

impl Arguments {
    /// Takes the first and the last recorded revision, and the lease of slot 0.
    pub(super) fn of(driver: &Driver) -> Self {
        let revisions = &driver.handles.revisions;
        Self {
            first_revision: revisions.first().copied().unwrap_or(0),
            last_revision: revisions.last().copied().unwrap_or(0),
            lease: driver.handles.granted(0),
        }
    }
}

/// The result of an action that did not fail.
pub(super) enum Success {
    Replied(Reply),
    /// The action wrote at this revision.
    Committed(u64),
    /// Hides the type `WatchHandle`, so that the other actions compile without that type.
    Watching(Box<dyn Any + Send>),
}

const DONE: Outcome = Ok(Success::Replied(Reply::Done));

type Outcome = Result<Success, RegistryError>;

async fn put(registry: &ServiceRegistry, value: u8, options: PutOptions) -> Outcome {
    let answer = registry.put("/x", vec![value], options).await?;
    Ok(Success::Committed(answer.revision))
}

async fn get(registry: &ServiceRegistry, range: KeyRange, revision: Option<u64>) -> Outcome {
    let options = GetOptions {
        prefix: range.is_prefix,
        revision,
        ..GetOptions::default()
    };
    let found = registry.get(&range.key, options).await?;
    Ok(Success::Replied(Reply::Values(keys::to_pairs(found.kvs))))
}

/// Deletes `range`. An error counts as deleting nothing, because an absent key may give either.
async fn delete(registry: &ServiceRegistry, range: KeyRange) -> Outcome {
    match registry.delete(&range.key, range.is_prefix).await {
        Ok(answer) if answer.deleted > 0 => Ok(Success::Committed(answer.revision)),
        _ => Ok(Success::Replied(Reply::Unchanged)),
    }
}

/// Runs a transaction that makes the `writes` if all `conditions` hold.
async fn write_if(registry: &ServiceRegistry, conditions: Vec<Compare>, writes: Vec<TxnOp>) -> Outcome {
    let answer = registry.txn(transaction(conditions, writes)).await?;
    if answer.succeeded {
        Ok(Success::Committed(answer.revision))
    } else {
        Ok(Success::Replied(Reply::Unchanged))
    }
}

/// Reads `/x` and `/y` in one transaction.
async fn get_both(registry: &ServiceRegistry) -> Outcome {
    let reads = vec![get_operation("/x"), get_operation("/y")];
    let answer = registry.txn(transaction(Vec::new(), reads)).await?;

    let mut kvs = Vec::new();
    for response in answer.responses {
        if let TxnOpResponse::Get(mut found) = response {
            kvs.append(&mut found.kvs);
        }
    }
    Ok(Success::Replied(Reply::Values(keys::to_pairs(kvs))))
}

/// Returns the addresses of the raced service. An error counts as an empty list.
async fn discover(registry: &ServiceRegistry) -> Outcome {
    let Service { name, namespace, .. } = Service::raced(0);

    let mut addresses = Vec::new();
    for found in registry.discover(&name, &namespace).await.unwrap_or_default() {
        addresses.push(services::location_of(&found));
    }
    Ok(Success::Replied(Reply::Addresses(sort_names(addresses))))
}

async fn put_in_transaction(registry: &ServiceRegistry, lease: u64) -> Outcome {
    let write = put_with("/x", vec![1], leases::leased(lease));
    write_if(registry, Vec::new(), vec![write]).await
}

async fn swap(registry: &ServiceRegistry, revision: u64, value: u8) -> Outcome {
    let is_unchanged = equals("/x", CompareTarget::ModRevision(revision));
    let writes = vec![put_operation("/x", vec![value]), put_operation("/y", vec![value])];
    write_if(registry, vec![is_unchanged], writes).await
}

async fn create(registry: &ServiceRegistry, value: u8) -> Outcome {
    let is_absent = equals("/z", CompareTarget::Version(0));
    write_if(registry, vec![is_absent], vec![put_operation("/z", vec![value])]).await
}

async fn revoke(registry: &ServiceRegistry, lease: u64) -> Outcome {
    registry.lease_revoke(lease).await.and(DONE)
}

async fn keep_alive(registry: &ServiceRegistry, lease: u64) -> Outcome {
    registry.lease_keepalive(lease).await.and(DONE)
}

async fn compact(registry: &ServiceRegistry, revision: u64) -> Outcome {
    registry.compact(revision).await.and(DONE)
}

async fn watch(registry: &ServiceRegistry, start_revision: u64) -> Outcome {
    let options = watches::watch_options(&KeyRange::key("/x"), Some(start_revision));
    Ok(Success::Watching(Box::new(registry.watch("/x", options).await?)))
}

async fn register(registry: &ServiceRegistry, number: u8) -> Outcome {
    let registration = services::registration(Service::raced(number), vec![services::long_ttl_check()]);
    registry.register_service(registration).await.and(DONE)
}

async fn deregister(registry: &ServiceRegistry) -> Outcome {
    let Service { id, namespace, .. } = Service::raced(0);
    registry.deregister_service(&id, &namespace).await.and(DONE)
}

/// Makes the call that `action` stands for. Each call has its own function, so that an absent method
/// disables no other action.
pub(super) async fn perform(registry: &ServiceRegistry, action: Action, arguments: Arguments) -> Outcome {
    let lease = || arguments.lease.unwrap_or_else(leases::unknown_id);

    match action {
        Action::Put(value) => put(registry, value, PutOptions::default()).await,
        Action::PutLeased => put(registry, 1, leases::leased(lease())).await,
        Action::Get => get(registry, KeyRange::key("/x"), None).await,
        Action::GetPast => get(registry, KeyRange::key("/x"), Some(arguments.first_revision)).await,
        Action::GetAll => get(registry, KeyRange::prefix("/"), None).await,
        Action::GetBoth => get_both(registry).await,
        Action::Delete => delete(registry, KeyRange::key("/x")).await,
        Action::DeleteAll => delete(registry, KeyRange::prefix("/")).await,
        Action::Revoke => revoke(registry, lease()).await,
        Action::KeepAlive => keep_alive(registry, lease()).await,
        Action::Compact => compact(registry, arguments.last_revision).await,
        Action::TxnLeased => put_in_transaction(registry, lease()).await,
        Action::Swap(value) => swap(registry, arguments.first_revision, value).await,
        Action::Create(value) => create(registry, value).await,
        Action::Watch => watch(registry, arguments.first_revision).await,
        Action::Register(number) => register(registry, number).await,
        Action::Deregister => deregister(registry).await,
        Action::Discover => discover(registry).await,
    }
}

/// Returns the part of an outcome that the judge sees.
pub(super) fn to_reply(outcome: &Outcome) -> Reply {
    match outcome {
        Ok(Success::Replied(reply)) => reply.clone(),
        Ok(Success::Committed(_) | Success::Watching(_)) => Reply::Done,
        Err(error) => Reply::Refused(AnyError(error).variant()),
    }
}

/// Records the revision or the watch of an outcome, for later steps.
fn record(driver: &mut Driver, outcome: Outcome) -> Reply {
    let reply = to_reply(&outcome);
    match outcome {
        Ok(Success::Committed(revision)) => driver.handles.revisions.push(revision),
        Ok(Success::Watching(handle)) => keep_watch(driver, handle),
        Ok(Success::Replied(_)) | Err(_) => {}
    }
    reply
}

fn keep_watch(driver: &mut Driver, handle: Box<dyn Any + Send>) {
    let handle = handle.downcast().expect("the action has returned a watch");
    watches::keep(driver, RACED_WATCH, *handle, KeyRange::key("/x"), Wanted::All);
}

/// Runs two actions on two threads, which take turns as `schedule` says.
pub(super) fn race(driver: &mut Driver, first: Action, second: Action, schedule: Schedule) -> Raced<Reply> {
    let arguments = Arguments::of(driver);
    let registry: &ServiceRegistry = &driver.registry;

    let raced = driver.runtime.race(
        schedule,
        || perform(registry, first, arguments),
        || perform(registry, second, arguments),
    );
    raced.map(|outcome| record(driver, outcome))
}
