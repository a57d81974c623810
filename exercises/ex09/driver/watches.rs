//! Starts and ends watches.

use std::pin::pin;

use ex09::{PutOptions, RegistryConfig, RegistryError, WatchFilter, WatchHandle, WatchOptions};
use ex09_protocol::{ErrorKind, InRuntime, KeyRange, Moment, Slot, Wanted, join};
use runner::polling::{INTERVAL, give_up, max_polls};

use super::{Driver, Watch, keys};

type Started = Result<(), ErrorKind>;

fn error_kind(error: RegistryError) -> ErrorKind {
    if let RegistryError::TooManyWatchers(_) = error {
        ErrorKind::TooManyWatchers
    } else {
        ErrorKind::Other
    }
}

/// Returns the options for watching all events of `range`.
pub(super) fn watch_options(range: &KeyRange, start_revision: Option<u64>) -> WatchOptions {
    WatchOptions {
        start_revision,
        prefix: range.is_prefix,
        prev_kv: false,
        filters: Vec::new(),
    }
}

/// Puts a new watch into `slot`.
pub(super) fn keep(driver: &mut Driver, slot: Slot, handle: WatchHandle, range: KeyRange, wanted: Wanted) {
    let handle = InRuntime::new(&driver.runtime, handle);
    driver.watches.push(Watch {
        slot,
        handle,
        range,
        wanted,
    });
}

/// Removes the watch from `slot`.
pub(super) fn take(driver: &mut Driver, slot: Slot) -> Option<Watch> {
    let index = index_of(driver, slot)?;
    Some(driver.watches.swap_remove(index))
}

/// Returns the index in `driver.watches` of the watch in `slot`.
pub(super) fn index_of(driver: &Driver, slot: Slot) -> Option<usize> {
    driver.watches.iter().position(|watch| watch.slot == slot)
}

/// Starts a watch, unless `slot` is taken. `wanted` must agree with the filters in `options`.
fn start(driver: &mut Driver, slot: Slot, range: KeyRange, options: WatchOptions, wanted: Wanted) -> Started {
    if index_of(driver, slot).is_some() {
        return Err(ErrorKind::Other);
    }

    let answer = driver.wait(driver.registry.watch(&range.key, options));
    let handle = answer.map_err(error_kind)?;
    keep(driver, slot, handle, range, wanted);
    Ok(())
}

/// Restarts with a registry that accepts `limit` watches of a key, and at least one.
pub(super) fn limit(driver: &mut Driver, limit: u8) {
    driver.restart(RegistryConfig {
        max_watchers_per_key: usize::from(limit.max(1)),
        ..RegistryConfig::default()
    });
}

/// Restarts with a registry that buffers `size` events, and at least one.
pub(super) fn limit_buffer(driver: &mut Driver, size: u16) {
    driver.restart(RegistryConfig {
        event_buffer_size: usize::from(size.max(1)),
        ..RegistryConfig::default()
    });
}

/// Watches all events of `range`, from `start_revision` or from now on.
pub(super) fn watch(driver: &mut Driver, slot: Slot, range: KeyRange, start_revision: Option<u64>) -> Started {
    let options = watch_options(&range, start_revision);
    start(driver, slot, range, options, Wanted::All)
}

/// Watches `key` from below the compaction. Returns whether that gives `RevisionCompacted`, or
/// `true` if no revision is compacted.
pub(super) fn watch_compacted(driver: &Driver, key: &str, choice: Moment) -> bool {
    let Some(compacted) = driver.handles.compacted_revision(choice) else {
        return true;
    };

    let options = watch_options(&KeyRange::key(key), Some(compacted.requested));
    driver.wait(async {
        let answer = driver.registry.watch(key, options).await;
        matches!(answer, Err(RegistryError::RevisionCompacted { .. }))
    })
}

/// Watches `key` from exactly the compacted revision, which the registry may refuse.
pub(super) fn watch_from_compaction(driver: &mut Driver, slot: Slot, key: &str) {
    if let Some(compacted) = driver.handles.compacted_revision(0) {
        let _ = watch(driver, slot, KeyRange::key(key), Some(compacted.compact));
    }
}

/// Watches the `wanted` events of a prefix. A watch that starts `from` a moment also sets
/// `prev_kv`.
pub(super) fn watch_filtered(
    driver: &mut Driver,
    slot: Slot,
    prefix: &str,
    wanted: Wanted,
    from: Option<Moment>,
) -> Started {
    let range = KeyRange::prefix(prefix);
    let mut options = watch_options(&range, None);

    match wanted {
        Wanted::All => {}
        Wanted::Puts => options.filters.push(WatchFilter::NoDelete),
        Wanted::Deletes => options.filters.push(WatchFilter::NoPut),
    }
    if let Some(moment) = from {
        options.start_revision = driver.handles.revision(moment);
        options.prev_kv = true;
    }
    start(driver, slot, range, options, wanted)
}

pub(super) fn watch_with_prev_kv(driver: &mut Driver, slot: Slot, prefix: &str) -> Started {
    let range = KeyRange::prefix(prefix);
    let mut options = watch_options(&range, None);
    options.prev_kv = true;
    start(driver, slot, range, options, Wanted::All)
}

/// Watches `key`, and tries again while it has too many watchers. Writes the key between attempts,
/// because an ended watch may count until the next event.
pub(super) fn watch_in_time(driver: &mut Driver, slot: Slot, key: &str) -> Started {
    for _ in 0..max_polls() {
        let answer = watch(driver, slot, KeyRange::key(key), None);
        if answer != Err(ErrorKind::TooManyWatchers) {
            return answer;
        }

        keys::put(driver, key, 0);
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    Err(ErrorKind::TooManyWatchers)
}

pub(super) fn cancel(driver: &mut Driver, slot: Slot) {
    if let Some(watch) = take(driver, slot) {
        driver.wait(async { watch.handle.into_inner().cancel() });
    }
}

pub(super) fn abandon(driver: &mut Driver, slot: Slot) {
    drop(take(driver, slot));
}

/// Returns whether a watch that filters out both kinds of event delivers a write or a deletion.
pub(super) fn watch_nothing(driver: &Driver) -> bool {
    let range = KeyRange::key("/a");
    let mut options = watch_options(&range, None);
    options.filters = vec![WatchFilter::NoPut, WatchFilter::NoDelete];
    let Ok(mut handle) = driver.wait(driver.registry.watch(&range.key, options)) else {
        return false;
    };

    keys::put(driver, &range.key, 0);
    keys::delete(driver, &range);

    driver.wait(async move {
        match tokio::time::timeout(INTERVAL, handle.next()).await {
            Ok(Some(response)) => !response.events.is_empty(),
            Ok(None) | Err(_) => false,
        }
    })
}

/// Watches `key` from the first moment. Four writes of the key run whenever `watch` suspends.
pub(super) fn watch_during_puts(driver: &mut Driver, slot: Slot, key: String) -> Started {
    let range = KeyRange::key(&key);
    let first_revision = driver.handles.revision(1).ok_or(ErrorKind::Other)?;
    let options = watch_options(&range, Some(first_revision));

    let mut handle = None;
    let watch = async { handle = driver.registry.watch(&key, options).await.ok() };
    let puts = async {
        for value in 1..=4 {
            let _ = driver.registry.put(&key, vec![value], PutOptions::default()).await;
            tokio::task::yield_now().await;
        }
    };
    join(&driver.runtime, pin!(watch), pin!(puts));

    keep(driver, slot, handle.ok_or(ErrorKind::Other)?, range, Wanted::All);
    Ok(())
}
