//! `HealthCheckService`, without a server.

use ex08::{HealthCheckService, HealthStatus};
use ex08_protocol::{Health, HealthCall};
use runner::aio::Runtime;
use runner::schedule::{Raced, Schedule};
use std::time::Duration;
use tokio::sync::broadcast::Receiver;

fn to_api(health: Health) -> HealthStatus {
    match health {
        Health::Unknown => HealthStatus::Unknown,
        Health::Serving => HealthStatus::Serving,
        Health::NotServing => HealthStatus::NotServing,
    }
}

fn from_api(status: HealthStatus) -> Health {
    match status {
        HealthStatus::Serving => Health::Serving,
        HealthStatus::NotServing => Health::NotServing,
        _ => Health::Unknown,
    }
}

/// Makes the `calls` on a new service. Returns the statuses of each call: one for a `Get`, and for
/// a `Watch` all that its receiver has got by the end.
pub(super) async fn run_calls(calls: Vec<HealthCall>) -> Vec<Vec<Health>> {
    let service = HealthCheckService::new();
    let mut results = vec![Vec::new(); calls.len()];
    let mut watchers = Vec::new();

    for (index, call) in calls.into_iter().enumerate() {
        let may_notify = matches!(call, HealthCall::Set(..));
        match call {
            HealthCall::Set(name, health) => service.set_status(&name, to_api(health)).await,
            HealthCall::Get(name) => results[index].push(from_api(service.get_status(&name).await)),
            HealthCall::Watch(name) => watchers.push((index, watch(&service, &name))),
            HealthCall::WatchAndDrop(name) => drop(watch(&service, &name)),
        }

        // Watchers keep up, so that a channel of any capacity suffices.
        for (index, watcher) in watchers.iter_mut().filter(|(start, _)| may_notify || *start == index) {
            results[*index].extend(drain(watcher).await);
        }
    }
    results
}

fn watch(service: &HealthCheckService, name: &str) -> Receiver<HealthStatus> {
    service.watch(name)
}

/// Sets two statuses at once. Returns for each call whether a watcher ends with the current status.
pub(super) fn race(runtime: &Runtime, schedule: Schedule) -> Raced<bool> {
    let service = runtime.block_on(async { HealthCheckService::new() });
    let mut watcher = runtime.block_on(async { watch(&service, "a") });

    let raced = runtime.race(
        schedule,
        || service.set_status("a", HealthStatus::Serving),
        || service.set_status("a", HealthStatus::NotServing),
    );

    // A channel for one status first reports that the watcher has lagged.
    let mut received = runtime.block_on(drain(&mut watcher));
    received.extend(runtime.block_on(drain(&mut watcher)));
    let current = from_api(runtime.block_on(service.get_status("a")));
    raced.map(|_| received.last() == Some(&current))
}

/// Returns the statuses that `watcher` receives until no more come.
async fn drain(watcher: &mut Receiver<HealthStatus>) -> Vec<Health> {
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
