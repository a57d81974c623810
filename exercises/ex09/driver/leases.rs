//! Leases: granting, renewing, ending, and waiting for their end.

use super::{Driver, events, keys, watches};
use ex09::{PutOptions, RegistryConfig, RegistryError, WatchEvent};
use ex09_protocol::{End, ErrorKind, Event, Slot, join, names};
use runner::polling::{INTERVAL, give_up, max_polls};
use std::pin::pin;
use std::time::{Duration, Instant};

/// If each renewal added its 50 ms to the deadline, this many would outlast the wait for an expiry.
const RENEWALS: u32 = 200;

fn error_kind(error: RegistryError) -> ErrorKind {
    match error {
        RegistryError::LeaseNotFound(_) | RegistryError::LeaseExpired(_) => ErrorKind::LeaseNotFound,
        _ => ErrorKind::Other,
    }
}

fn put_on(driver: &Driver, key: &str, value: u8, lease: u64) -> Result<(), RegistryError> {
    let options = PutOptions {
        lease: Some(lease),
        ..PutOptions::default()
    };
    driver.wait(driver.registry.put(key, vec![value], options))?;
    Ok(())
}

/// Requests a lease. Returns `None` if it is refused.
fn lease_for(driver: &Driver, ttl: Duration) -> Option<u64> {
    driver.wait(driver.registry.lease_grant(ttl)).ok()
}

/// Starts again with a registry that grants short leases.
fn allow_short_leases(driver: &mut Driver) {
    limit(driver, 0);
}

/// Attaches `keys` to a short lease, waits for its expiry and returns the keys that remain. A `put`
/// may fail if the lease has already expired. Returns all keys if the registry stores nothing.
fn write_and_wait(driver: &mut Driver, keys: Vec<String>) -> Vec<String> {
    keys::put(driver, "lasting", 1);
    let (Ok(()), Some(lease)) = (
        keys::exists(driver, "lasting"),
        lease_for(driver, Duration::from_millis(50)),
    ) else {
        return keys;
    };
    driver.handles.grant(0, Some(lease));
    for key in &keys {
        let _ = put_on(driver, key, 1, lease);
    }
    let mut left = keys;
    for _ in 0..max_polls() {
        left.retain(|key| keys::exists(driver, key).is_ok());
        if left.is_empty() {
            return left;
        }
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    left
}

pub(super) fn limit(driver: &mut Driver, secs: u16) {
    driver.restart(RegistryConfig {
        min_lease_ttl_secs: u64::from(secs),
        ..RegistryConfig::default()
    });
}

pub(super) fn grant(driver: &mut Driver, l: Slot, hours: u8) -> bool {
    let lease = lease_for(driver, Duration::from_secs(3600 * u64::from(hours.max(1))));
    driver.handles.grant(l, lease)
}

pub(super) fn granted(driver: &Driver, ms: u64) -> Option<u64> {
    let lease = lease_for(driver, Duration::from_millis(ms))?;
    match driver.wait(driver.registry.lease_info(lease)) {
        Ok(info) => Some(info.granted_ttl.as_millis() as u64),
        Err(_) => None,
    }
}

/// Returns the lease of a slot. Steps on an empty slot do not call the registry.
fn of_slot(driver: &Driver, l: Slot) -> Result<u64, ErrorKind> {
    driver.handles.granted(l).ok_or(ErrorKind::LeaseNotFound)
}

pub(super) fn put_leased(driver: &Driver, key: &str, value: u8, l: Slot) -> Result<(), ErrorKind> {
    put_on(driver, key, value, of_slot(driver, l)?).map_err(error_kind)
}

pub(super) fn revoke(driver: &Driver, l: Slot) -> Result<(), ErrorKind> {
    let answer = driver.wait(driver.registry.lease_revoke(of_slot(driver, l)?));
    answer.map_err(error_kind)
}

pub(super) fn lease_keys(driver: &Driver, l: Slot) -> Result<Vec<String>, ErrorKind> {
    match driver.wait(driver.registry.lease_info(of_slot(driver, l)?)) {
        Ok(info) => Ok(names(info.keys)),
        Err(error) => Err(error_kind(error)),
    }
}

pub(super) fn keep_alive(driver: &Driver, l: Slot) -> Result<bool, ErrorKind> {
    let (lease, start) = (of_slot(driver, l)?, Instant::now());
    match driver.wait(driver.registry.lease_keepalive(lease)) {
        Ok(info) => {
            // The time left may be rounded down to seconds or milliseconds.
            let rounding = Duration::from_millis(if info.ttl.subsec_nanos() == 0 { 1000 } else { 2 });
            Ok(info.id == lease
                && info.ttl <= info.granted_ttl
                && info.granted_ttl - info.ttl <= start.elapsed() + rounding)
        }
        Err(error) => Err(error_kind(error)),
    }
}

pub(super) fn expire(driver: &mut Driver, keys: Vec<String>) -> Vec<String> {
    allow_short_leases(driver);
    write_and_wait(driver, keys)
}

pub(super) fn expire_former_lease(driver: &mut Driver) -> Vec<String> {
    allow_short_leases(driver);
    grant(driver, 1, 1);
    let Some(former) = lease_for(driver, Duration::from_millis(50)) else {
        return Vec::new();
    };
    for key in ["/permanent", "/moved", "/recreated"] {
        let _ = put_on(driver, key, 1, former);
    }

    keys::delete(driver, "/recreated", false);
    let rewritten = [
        ("/permanent", keys::put(driver, "/permanent", 2)),
        ("/moved", put_leased(driver, "/moved", 2, 1).is_ok()),
        ("/recreated", keys::put(driver, "/recreated", 2)),
    ];
    // This lease is as short as the former one and was granted later, so it expires last.
    write_and_wait(driver, vec!["/witness".to_owned()]);

    let mut lost = Vec::new();
    for (key, is_written) in rewritten {
        if is_written && keys::exists(driver, key).is_err() {
            lost.push(key.to_owned());
        }
    }
    lost
}

pub(super) fn expire_watched(driver: &mut Driver, keys: Vec<String>) -> Vec<String> {
    allow_short_leases(driver);
    if watches::watch(driver, 0, "/", true).is_err() {
        return keys;
    }
    write_and_wait(driver, keys.clone());
    let delivery = events::drain(driver, 0);
    if delivery.end != End::Complete {
        return keys;
    }
    let mut unheard: Vec<String> = Vec::new();
    for event in delivery.events {
        match event {
            Event::Put(key, _) => unheard.push(key),
            Event::Delete(ended) => unheard.retain(|key| *key != ended),
        }
    }
    unheard
}

/// The second lease starts after the registry was idle, and while it waits for a later deadline.
pub(super) fn await_expiry(driver: &mut Driver, key: &str) -> [bool; 2] {
    allow_short_leases(driver);
    if watches::watch(driver, 0, key, false).is_err() {
        return [true; 2];
    }
    let first = delivers_expiry(driver, key, false);
    driver.runtime.advance(2 * INTERVAL);
    grant(driver, 1, 1);
    driver.runtime.advance(INTERVAL);
    [first, delivers_expiry(driver, key, true)]
}

/// Returns `false` if a key gets a short lease and no `Delete` follows. The `put` may fail because
/// the lease has already expired.
fn delivers_expiry(driver: &mut Driver, key: &str, renew: bool) -> bool {
    let lease = lease_for(driver, Duration::from_millis(50));
    if !driver.handles.grant(0, lease) || put_leased(driver, key, 1, 0).is_err() {
        return true;
    }
    if renew {
        driver.runtime.advance(INTERVAL / 2);
        for _ in 0..RENEWALS {
            let _ = keep_alive(driver, 0);
        }
    }
    while let Ok(Some(response)) = events::next(&driver.runtime, &mut driver.watches[0].handle, &mut || {}) {
        for event in response.events {
            if let WatchEvent::Delete { .. } = event {
                return true;
            }
        }
    }
    false
}

/// Keeps renewing a lease past its first deadline. Returns `false` if its key disappears early.
pub(super) fn keep_renewing(driver: &mut Driver, key: &str) -> bool {
    allow_short_leases(driver);
    let ttl = Duration::from_millis(700);
    let started = Instant::now();
    // Read before each call: the lease can end no sooner than `ttl` after that.
    let mut renewed = started;
    let Some(lease) = lease_for(driver, ttl) else {
        return false;
    };
    driver.handles.grant(0, Some(lease));
    let mut lives = put_on(driver, key, 1, lease).is_ok();
    while started.elapsed() < ttl * 9 / 4 {
        lives &= keys::exists(driver, key).is_ok();
        // If the host stalled past the deadline, the lease may rightly have expired.
        if renewed.elapsed() >= ttl {
            return true;
        }
        if !lives {
            return false;
        }
        driver.runtime.advance(ttl / 10);
        let now = Instant::now();
        lives = keep_alive(driver, 0).is_ok();
        if lives {
            renewed = now;
        }
    }
    true
}

pub(super) fn has_aged(driver: &Driver, l: Slot) -> Result<bool, ErrorKind> {
    let info = driver
        .wait(driver.registry.lease_info(of_slot(driver, l)?))
        .map_err(error_kind)?;
    Ok((Duration::from_millis(25)..info.granted_ttl / 2).contains(&info.granted_ttl.saturating_sub(info.ttl)))
}

pub(super) fn revoke_during_put(driver: &Driver, key: &str, l: Slot) {
    let Ok(lease) = of_slot(driver, l) else { return };
    let options = PutOptions {
        lease: Some(lease),
        ..PutOptions::default()
    };
    let put = async { drop(driver.registry.put(key, vec![1], options).await) };
    let revoke = async { drop(driver.registry.lease_revoke(lease).await) };
    join(&driver.runtime, pin!(put), pin!(revoke));
}

pub(super) fn use_expired_lease(driver: &mut Driver) -> [bool; 3] {
    // A key that never expires is reported by the `expire` step.
    if !expire(driver, vec!["/a".into()]).is_empty() {
        return [true; 3];
    }
    [
        keep_alive(driver, 0).is_err(),
        put_leased(driver, "/a", 1, 0).is_err(),
        lease_keys(driver, 0).is_err(),
    ]
}
