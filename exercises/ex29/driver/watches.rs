//! Reads the events of watches, in virtual time.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use ex29::{EtcdClient, WatchStream};
use ex29_protocol::{Event, Failure};
use runner::aio::Runtime;
use tokio::time::timeout;

use super::convert::etcd_failure;

/// Bounds the events read from a watch that never stops delivering.
const MAX_EVENTS: usize = 2048;
/// The virtual time that `next` gets to deliver a pending event.
const TIME_PER_EVENT: Duration = Duration::from_millis(1);

/// The events that a watching task has received.
pub(super) type Inbox = Arc<Mutex<Vec<Event>>>;

/// Calls `next` until no event is pending, and returns the events.
pub(super) fn drain(runtime: &Runtime, watch: &mut WatchStream) -> Vec<Event> {
    runtime.block_on(async {
        let mut events = Vec::new();
        while let Ok(Some(event)) = timeout(TIME_PER_EVENT, WatchStream::next(watch)).await {
            events.push((event.key, event.value));
            if events.len() > MAX_EVENTS {
                break;
            }
        }
        events
    })
}

/// Watches `key` from a new task, which keeps waiting in `next`. Returns the task's inbox.
pub(super) fn listen(runtime: &Runtime, etcd: &EtcdClient, key: &str) -> Result<Inbox, Failure> {
    let watch = async { EtcdClient::watch(etcd, key).await };
    let watch = runtime.block_on(watch).map_err(etcd_failure)?;

    let inbox = Inbox::default();
    runtime.block_on(async {
        runner::task::spawn(fill_inbox(watch, Arc::clone(&inbox)));
    });

    // The task must be waiting before the next step.
    runtime.advance(TIME_PER_EVENT);
    Ok(inbox)
}

/// Appends each event of `watch` to `inbox`, until the watch ends.
async fn fill_inbox(mut watch: WatchStream, inbox: Inbox) {
    for _ in 0..MAX_EVENTS {
        let Some(event) = WatchStream::next(&mut watch).await else {
            break;
        };
        let mut events = inbox.lock().expect("no panic under the lock");
        events.push((event.key, event.value));
    }
}

/// Returns all events that a watching task has received so far.
pub(super) fn read_inbox(inbox: &Inbox) -> Vec<Event> {
    inbox.lock().expect("no panic under the lock").clone()
}

/// Writes the numbers below `count` to a watched key, and only then reads the watch. Returns the
/// delivered values as runs of consecutive numbers, each with its first and its last number.
pub(super) fn backlog(runtime: &Runtime, etcd: &EtcdClient, count: u32) -> Result<Vec<(u32, u32)>, Failure> {
    runtime.block_on(async {
        let mut watch = EtcdClient::watch(etcd, "n").await.map_err(etcd_failure)?;
        for number in 0..count {
            let value = number.to_string();
            EtcdClient::put(etcd, "n", &value).await.map_err(etcd_failure)?;
        }

        // One event more than was written would show a duplicate. The timeout ends that last wait.
        let mut runs = Vec::new();
        let reading = read_runs(&mut watch, count + 1, &mut runs);
        let _ = timeout(TIME_PER_EVENT * count, reading).await;
        Ok(runs)
    })
}

/// Reads up to `max_events` events, and records their values in `runs` of consecutive numbers. An
/// event without a number counts as `u32::MAX`.
async fn read_runs(watch: &mut WatchStream, max_events: u32, runs: &mut Vec<(u32, u32)>) {
    for _ in 0..max_events {
        let Some(event) = WatchStream::next(watch).await else {
            break;
        };
        let number = event.value.unwrap_or_default().parse().unwrap_or(u32::MAX);

        match runs.last_mut() {
            Some((_, last)) if last.checked_add(1) == Some(number) => *last = number,
            _ => runs.push((number, number)),
        }
    }
}
