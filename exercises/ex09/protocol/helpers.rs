//! Driver helpers that do not use the submission. They are not generic, so they are compiled once.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use runner::aio::{Boxed, BoxedSend, Operation, Runtime};
use runner::polling::{INTERVAL, give_up, keep_alive, max_polls, polls};

use crate::{End, Entry, Instance};

/// Sorts names.
pub fn sort_names(mut names: Vec<String>) -> Vec<String> {
    names.sort();
    names
}

/// Sorts keys with their values.
pub fn sort_pairs(mut pairs: Vec<(String, Vec<u8>)>) -> Vec<(String, Vec<u8>)> {
    pairs.sort();
    pairs
}

/// Sorts entries by key.
pub fn sort_entries(mut entries: Vec<Entry>) -> Vec<Entry> {
    entries.sort();
    entries
}

/// Sorts services by ID.
pub fn sort_instances(mut instances: Vec<Instance>) -> Vec<Instance> {
    instances.sort();
    instances
}

/// Lists metadata in the order of its keys.
pub fn sort_metadata(metadata: HashMap<String, String>) -> Vec<(String, String)> {
    let mut pairs = Vec::from_iter(metadata);
    pairs.sort();
    pairs
}

/// Runs the `writers` at the same time, and sorts the revisions that they return.
pub fn run_writers(threads: &Runtime, writers: Vec<BoxedSend<Vec<u64>>>) -> Vec<u64> {
    let mut programs = Vec::new();
    for writer in writers {
        let operation: Operation<Vec<u64>> = Box::new(move || writer);
        programs.push(vec![operation]);
    }

    let mut revisions = Vec::new();
    for call in threads.together(programs) {
        revisions.extend(call.value);
    }
    revisions.sort_unstable();
    revisions
}

/// Lets real `time` pass while the runtime's tasks run. The time counts against no timeout.
pub fn pass_time(runtime: &Runtime, time: Duration) {
    let end = Instant::now() + time;
    while let Some(time_left) = end.checked_duration_since(Instant::now()) {
        keep_alive();
        runtime.advance(time_left.min(INTERVAL));
    }
}

/// Polls `condition` while the runtime's tasks run. Returns `false` if polling gives up.
pub fn poll_until(runtime: &Runtime, condition: &mut dyn FnMut() -> bool) -> bool {
    for _ in polls() {
        if condition() {
            return true;
        }
        runtime.advance(INTERVAL);
    }
    give_up();
    false
}

/// Runs `reading` in a local task, and waits for its result for a fixed number of polls. The timer
/// does not wake that task, which would hide a lost wake-up.
pub fn read_in_task(reading: Boxed<'static, End>) -> Boxed<'static, End> {
    Box::pin(async {
        let mut task = tokio::task::spawn_local(reading);
        for _ in 0..=max_polls() {
            keep_alive();
            match tokio::time::timeout(INTERVAL, &mut task).await {
                Ok(Ok(end)) => return end,
                Ok(Err(panicked)) => std::panic::resume_unwind(panicked.into_panic()),
                Err(_timeout) => {}
            }
        }
        give_up();
        End::Silent
    })
}
