//! `HealthCheckService`, without a server.

use ex08::{HealthCheckService, HealthStatus};
use ex08_protocol::{Health, HealthAfterRace, HealthCall};
use runner::aio::Runtime;
use runner::schedule::{Raced, Schedule};
use std::time::Duration;
use tokio::sync::broadcast::Receiver;

/// The name of the service in races.
const RACED: &str = "a";

fn to_api(health: Health) -> HealthStatus {
    match health {
        Health::Unknown => HealthStatus::Unknown,
        Health::Serving => HealthStatus::Serving,
        Health::NotServing => HealthStatus::NotServing,
    }
}

fn from_api(status: HealthStatus) -> Health {
    match status {
        HealthStatus::Unknown => Health::Unknown,
        HealthStatus::Serving => Health::Serving,
        HealthStatus::NotServing => Health::NotServing,
    }
}

/// Makes the `calls` on a new service. Returns the statuses of each call: one for a `Get`, and for
/// a `Watch` all that its receiver has got by the end.
pub(super) async fn run_calls(calls: Vec<HealthCall>) -> Vec<Vec<Health>> {
    let service = HealthCheckService::new();
    let mut results = vec![Vec::new(); calls.len()];
    let mut watchers = Vec::new();

    for (index, call) in calls.into_iter().enumerate() {
        match call {
            HealthCall::Set(name, health) => service.set_status(&name, to_api(health)).await,
            HealthCall::Get(name) => results[index].push(from_api(service.get_status(&name).await)),
            HealthCall::Watch(name) => watchers.push((index, service.watch(&name))),
            HealthCall::WatchAndDrop(name) => drop(service.watch(&name)),
        }
    }

    for (index, watcher) in watchers {
        results[index] = drain(watcher).await;
    }
    results
}

/// Returns the statuses that `watcher` receives until no more come.
async fn drain(mut watcher: Receiver<HealthStatus>) -> Vec<Health> {
    const SILENCE: Duration = Duration::from_millis(20);

    // On a paused clock, the timeout fires only once forwarding tasks are idle.
    tokio::time::pause();
    let mut changes = Vec::new();
    while let Ok(Ok(change)) = tokio::time::timeout(SILENCE, watcher.recv()).await {
        changes.push(from_api(change));
    }
    tokio::time::resume();
    changes
}

/// Sets the status of the raced service to `health`. Without a status, returns a new watcher.
async fn set_or_watch(service: &HealthCheckService, health: Option<Health>) -> Option<Receiver<HealthStatus>> {
    let Some(health) = health else {
        return Some(service.watch(RACED));
    };
    service.set_status(RACED, to_api(health)).await;
    None
}

/// Runs two calls of [`set_or_watch`] at once. Returns for each call the status after the race, and
/// the last status that a watcher receives: the call's own watcher, or else a spare one.
pub(super) fn race(
    runtime: &Runtime,
    first: Option<Health>,
    second: Option<Health>,
    schedule: Schedule,
) -> Raced<HealthAfterRace> {
    let service = &runtime.block_on(async { HealthCheckService::new() });
    let watch_twice = || runtime.block_on(async { vec![service.watch(RACED), service.watch(RACED)] });

    // If `watch` takes part, an earlier watcher would hide a race for the service's first entry.
    let both_set = first.is_some() && second.is_some();
    let mut spare_watchers = if both_set { watch_twice() } else { Vec::new() };

    let raced = runtime.race(
        schedule,
        || set_or_watch(service, first),
        || set_or_watch(service, second),
    );
    let status = from_api(runtime.block_on(service.get_status(RACED)));

    if !both_set {
        spare_watchers = watch_twice();
        runtime.block_on(service.set_status(RACED, HealthStatus::NotServing));
    }

    raced.map(|own_watcher| {
        let watcher = own_watcher.or_else(|| spare_watchers.pop());
        let last_received = watcher.and_then(|watcher| runtime.block_on(drain(watcher)).pop());
        HealthAfterRace { status, last_received }
    })
}
