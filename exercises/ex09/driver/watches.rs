//! Starting and ending watches.

use super::{Driver, Watch, keys};
use ex09::{RegistryConfig, RegistryError, WatchFilter, WatchOptions};
use ex09_protocol::{Moment, Refusal, Resident, Slot, Wanted};
use runner::polling::{INTERVAL, give_up, max_polls};

fn refusal(error: RegistryError) -> Refusal {
    if let RegistryError::TooManyWatchers(_) = error {
        Refusal::TooManyWatchers
    } else {
        Refusal::Other
    }
}

fn watch_options(prefix: bool, start_revision: Option<u64>) -> WatchOptions {
    WatchOptions {
        start_revision,
        prefix,
        prev_kv: false,
        filters: Vec::new(),
    }
}

/// Starts a watch; `deletions` tells whether those arrive.
fn start(driver: &mut Driver, slot: Slot, key: &str, options: WatchOptions, deletions: bool) -> Result<(), Refusal> {
    for watch in &driver.watches {
        if watch.slot == slot {
            return Err(Refusal::Other);
        }
    }
    let prefix = options.prefix;
    match driver.wait(driver.registry.watch(key, options)) {
        Ok(handle) => {
            let (key, handle) = (key.to_owned(), Resident::new(&driver.runtime, handle));
            driver.watches.push(Watch {
                slot,
                handle,
                key,
                prefix,
                deletions,
            });
            Ok(())
        }
        Err(error) => Err(refusal(error)),
    }
}

pub(super) fn limit(driver: &mut Driver, limit: u8) {
    driver.restart(RegistryConfig {
        max_watchers_per_key: usize::from(limit.max(1)),
        ..RegistryConfig::default()
    });
}

pub(super) fn limit_buffer(driver: &mut Driver, size: u8) {
    driver.restart(RegistryConfig {
        event_buffer_size: usize::from(size.max(1)),
        ..RegistryConfig::default()
    });
}

/// Watches a key or a prefix from now on.
pub(super) fn watch(driver: &mut Driver, w: Slot, key: &str, prefix: bool) -> Result<(), Refusal> {
    start(driver, w, key, watch_options(prefix, None), true)
}

/// The same from a moment on.
pub(super) fn watch_from(driver: &mut Driver, w: Slot, key: &str, prefix: bool, moment: Moment) -> Result<(), Refusal> {
    let revision = driver.notes.revision(moment);
    start(driver, w, key, watch_options(prefix, revision), true)
}

pub(super) fn watch_compacted(driver: &Driver, key: &str, moment: Moment) -> bool {
    let Some((asked, _)) = driver.notes.forgotten(moment) else {
        return true;
    };
    let answer = driver.wait(driver.registry.watch(key, watch_options(false, Some(asked))));
    let answer = answer.map(|handle| Resident::new(&driver.runtime, handle));
    matches!(answer, Err(RegistryError::RevisionCompacted { .. }))
}

pub(super) fn watch_filtered(driver: &mut Driver, w: Slot, prefix: &str, wanted: Wanted) -> Result<(), Refusal> {
    let filters = match wanted {
        Wanted::All => Vec::new(),
        Wanted::Puts => vec![WatchFilter::NoDelete],
        Wanted::Deletes => vec![WatchFilter::NoPut],
    };
    let options = WatchOptions {
        filters,
        ..watch_options(true, None)
    };
    start(driver, w, prefix, options, wanted != Wanted::Puts)
}

pub(super) fn watch_asking(driver: &mut Driver, w: Slot, prefix: &str) -> Result<(), Refusal> {
    let options = WatchOptions {
        prev_kv: true,
        ..watch_options(true, None)
    };
    start(driver, w, prefix, options, true)
}

pub(super) fn watch_in_time(driver: &mut Driver, w: Slot, key: &str) -> Result<(), Refusal> {
    for _ in 0..max_polls() {
        let answer = watch(driver, w, key, false);
        if answer != Err(Refusal::TooManyWatchers) {
            return answer;
        }
        keys::put(driver, key, 0);
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    Err(Refusal::TooManyWatchers)
}

fn take(driver: &mut Driver, w: Slot) -> Option<Watch> {
    for at in 0..driver.watches.len() {
        if driver.watches[at].slot == w {
            return Some(driver.watches.swap_remove(at));
        }
    }
    None
}

pub(super) fn cancel(driver: &mut Driver, w: Slot) {
    if let Some(watch) = take(driver, w) {
        driver.wait(async { watch.handle.leave().cancel() });
    }
}

pub(super) fn abandon(driver: &mut Driver, w: Slot) {
    drop(take(driver, w));
}
