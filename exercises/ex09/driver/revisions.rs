//! Revisions, historical reads and compaction.

use std::sync::Arc;

use ex09::{GetOptions, PutOptions, RegistryConfig, RegistryError, ServiceRegistry};
use ex09_protocol::{Aged, Compacted, InRuntime, KeyRange, Moment, run_writers};
use runner::aio::BoxedSend;
use runner::polling::{INTERVAL, give_up, keep_alive, max_polls};

use super::{Driver, keys};

/// Writes a key and returns the revision.
fn revision_of_put(driver: &Driver, key: &str, value: u8) -> Option<u64> {
    match driver.wait(driver.registry.put(key, vec![value], PutOptions::default())) {
        Ok(answer) => Some(answer.revision),
        Err(_) => None,
    }
}

/// Writes a key and records the revision. Returns whether the call succeeded.
pub(super) fn write(driver: &mut Driver, key: &str, value: u8) -> bool {
    let revision = revision_of_put(driver, key, value);
    driver.handles.revisions.extend(revision);
    revision.is_some()
}

/// Writes the key of `task` repeatedly. Returns the revisions, with 0 for an error.
async fn write_repeatedly(registry: Arc<InRuntime<ServiceRegistry>>, task: u8, times: u8) -> Vec<u64> {
    let key = format!("/{task}");

    let mut revisions = Vec::new();
    for _ in 0..times {
        match registry.put(&key, vec![task], PutOptions::default()).await {
            Ok(answer) => revisions.push(answer.revision),
            Err(_) => revisions.push(0),
        }
    }
    revisions
}

/// Lets `tasks` write at the same time. Returns the revisions, sorted, with 0 for an error.
pub(super) fn concurrent_puts(driver: &Driver, tasks: u8, times: u8) -> Vec<u64> {
    let mut writers: Vec<BoxedSend<Vec<u64>>> = Vec::new();
    for task in 0..tasks {
        let registry = Arc::clone(&driver.registry);
        writers.push(Box::pin(write_repeatedly(registry, task, times)));
    }
    run_writers(&driver.runtime, writers)
}

/// Deletes a key or a prefix, and returns the number of deleted keys. Records the revision unless
/// that number is 0.
pub(super) fn erase(driver: &mut Driver, range: &KeyRange) -> usize {
    match driver.wait(driver.registry.delete(&range.key, range.is_prefix)) {
        Ok(answer) if answer.deleted > 0 => {
            driver.handles.revisions.push(answer.revision);
            answer.deleted
        }
        _ => 0,
    }
}

/// Reads a key or a prefix at a moment. Returns `None` if there is no such moment, or the read is
/// refused.
pub(super) fn read_at(driver: &Driver, key: &str, prefix: bool, moment: Moment) -> Option<Vec<(String, Vec<u8>)>> {
    let options = GetOptions {
        prefix,
        revision: Some(driver.handles.revision(moment)?),
        ..GetOptions::default()
    };
    match driver.wait(driver.registry.get(key, options)) {
        Ok(found) => Some(keys::to_pairs(found.kvs)),
        Err(RegistryError::KeyNotFound(_)) => Some(Vec::new()),
        Err(_) => None,
    }
}

/// Compacts to a moment, unless an earlier call has compacted as far.
pub(super) fn compact_to(driver: &mut Driver, moment: Moment) {
    let revision = driver.handles.revision(moment).unwrap_or(0);
    if revision > driver.handles.floor {
        driver.handles.floor = revision;
        let _ = driver.wait(driver.registry.compact(revision));
    }
}

/// Compacts to a moment, and renumbers the later moments. Returns `false` if the call fails.
pub(super) fn compact(driver: &mut Driver, moment: Moment) -> bool {
    let Some(revision) = driver.handles.revision(moment) else {
        return true;
    };
    driver.handles.record_compaction(revision);
    driver.wait(driver.registry.compact(revision)).is_ok()
}

/// Reads at `revision`, and returns the fields of the error if it is `RevisionCompacted`.
fn compaction_error(driver: &Driver, range: &KeyRange, revision: u64) -> Option<Compacted> {
    let options = GetOptions {
        prefix: range.is_prefix,
        revision: Some(revision),
        ..GetOptions::default()
    };
    match driver.wait(driver.registry.get(&range.key, options)) {
        Err(RegistryError::RevisionCompacted { requested, compact }) => Some(Compacted { requested, compact }),
        _ => None,
    }
}

/// Reads `key` below the compaction, as a key and as a prefix. Returns whether both reads give the
/// right error, or `true` if no revision is compacted.
pub(super) fn get_compacted(driver: &Driver, key: &str, choice: Moment) -> bool {
    let Some(expected) = driver.handles.compacted_revision(choice) else {
        return true;
    };

    let key_error = compaction_error(driver, &KeyRange::key(key), expected.requested);
    let prefix_error = compaction_error(driver, &KeyRange::prefix(key), expected.requested);
    key_error == Some(expected) && prefix_error == Some(expected)
}

/// The key that [`age`] writes.
const AGING_KEY: &str = "/age";

/// Restarts with a registry that compacts each second. Returns the revision of a first write.
fn start_aging(driver: &mut Driver, revision_retention_secs: u64) -> Option<u64> {
    driver.restart(RegistryConfig {
        compaction_interval_secs: 1,
        revision_retention_secs,
        ..RegistryConfig::default()
    });
    revision_of_put(driver, AGING_KEY, 0)
}

/// Sleeps briefly and writes once. Returns whether `revision` has been compacted.
fn write_and_test_compaction(driver: &Driver, revision: u64) -> bool {
    driver.runtime.advance(INTERVAL / 2);
    keys::put(driver, AGING_KEY, 1);
    compaction_error(driver, &KeyRange::key(AGING_KEY), revision).is_some()
}

/// Keeps writing to a registry with a short retention and to another with a long retention, until
/// the first has compacted an early revision.
pub(super) fn age(short: &mut Driver) -> Aged {
    /// A revision of this poll is too young for the first compaction, so it needs a second one.
    const LATE_POLL: u32 = 25;
    /// More than a compaction interval, which the long retention needs in order to go wrong.
    const MIN_POLLS: u32 = 55;

    let mut aged = Aged::default();
    let mut long = Driver::default();
    let Some(long_revision) = start_aging(&mut long, 300) else {
        return aged;
    };
    let Some(mut short_revision) = start_aging(short, 1) else {
        return aged;
    };

    for poll in 0..LATE_POLL + max_polls() {
        keep_alive();
        if poll == LATE_POLL {
            short_revision = revision_of_put(short, AGING_KEY, 0).unwrap_or(short_revision);
        }

        aged.short_retention = write_and_test_compaction(short, short_revision);
        aged.long_retention = write_and_test_compaction(&long, long_revision);
        if aged.short_retention && poll >= MIN_POLLS {
            return aged;
        }
    }
    give_up();
    aged
}
