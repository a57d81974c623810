//! Leases: granting, renewing, ending, and waiting for their end.

use super::{Driver, keys, reading, watches};
use ex09::{PutOptions, RegistryConfig, RegistryError, WatchEvent};
use ex09_protocol::{End, Event, Refusal, Slot, names};
use runner::polling::{INTERVAL, give_up, max_polls};
use std::time::{Duration, Instant};

fn refusal(error: RegistryError) -> Refusal {
    match error {
        RegistryError::LeaseNotFound(_) | RegistryError::LeaseExpired(_) => Refusal::LeaseNotFound,
        _ => Refusal::Other,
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

/// A lease, unless it is refused.
fn lease_for(driver: &Driver, ttl: Duration) -> Option<u64> {
    driver.wait(driver.registry.lease_grant(ttl)).ok()
}

/// Starts again with a registry that grants short leases.
fn allow_short_leases(driver: &mut Driver) {
    limit(driver, 0);
}

/// Writes keys on a lease that will not last, and waits for its end. The keys that stay. A lease that is over when a
/// key is written takes none; that is no fault. Where a key without lease is not found either, none has ended.
fn write_and_wait(driver: &Driver, keys: Vec<String>) -> Vec<String> {
    keys::put(driver, "lasting", 1);
    let (Ok(()), Some(lease)) = (
        keys::exists(driver, "lasting"),
        lease_for(driver, Duration::from_millis(50)),
    ) else {
        return keys;
    };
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
    driver.notes.grant(l, lease)
}

pub(super) fn granted(driver: &Driver, secs: u16) -> Option<u64> {
    let lease = lease_for(driver, Duration::from_secs(u64::from(secs)))?;
    match driver.wait(driver.registry.lease_info(lease)) {
        Ok(info) => Some(info.granted_ttl.as_secs()),
        Err(_) => None,
    }
}

/// The lease of a slot. Without one a step does nothing, in whatever registry.
fn of_slot(driver: &Driver, l: Slot) -> Result<u64, Refusal> {
    driver.notes.granted(l).ok_or(Refusal::LeaseNotFound)
}

pub(super) fn put_leased(driver: &Driver, key: &str, value: u8, l: Slot) -> Result<(), Refusal> {
    put_on(driver, key, value, of_slot(driver, l)?).map_err(refusal)
}

pub(super) fn revoke(driver: &Driver, l: Slot) -> Result<(), Refusal> {
    let answer = driver.wait(driver.registry.lease_revoke(of_slot(driver, l)?));
    answer.map_err(refusal)
}

pub(super) fn lease_keys(driver: &Driver, l: Slot) -> Result<Vec<String>, Refusal> {
    match driver.wait(driver.registry.lease_info(of_slot(driver, l)?)) {
        Ok(info) => Ok(names(info.keys)),
        Err(error) => Err(refusal(error)),
    }
}

pub(super) fn keep_alive(driver: &Driver, l: Slot) -> Result<bool, Refusal> {
    match driver.wait(driver.registry.lease_keepalive(of_slot(driver, l)?)) {
        Ok(info) => Ok(info.ttl <= info.granted_ttl && info.ttl * 2 > info.granted_ttl),
        Err(error) => Err(refusal(error)),
    }
}

pub(super) fn expire(driver: &mut Driver, keys: Vec<String>) -> Vec<String> {
    allow_short_leases(driver);
    write_and_wait(driver, keys)
}

pub(super) fn expire_unheard(driver: &mut Driver, keys: Vec<String>) -> Vec<String> {
    allow_short_leases(driver);
    if watches::watch(driver, 0, "/", true).is_err() {
        return keys;
    }
    write_and_wait(driver, keys.clone());
    let delivery = reading::drain(driver, 0);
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

/// Whoever refuses to begin is seen by other checks. A lease that is over before its key is written takes none.
pub(super) fn await_expiry(driver: &mut Driver, key: &str) -> bool {
    allow_short_leases(driver);
    if watches::watch(driver, 0, key, false).is_err() {
        return true;
    }
    match lease_for(driver, Duration::from_millis(50)) {
        Some(lease) if put_on(driver, key, 1, lease).is_ok() => {}
        _ => return true,
    }
    let Some(watch) = driver.watches.last_mut() else {
        return true;
    };
    while let Ok(Some(response)) = reading::next(&driver.runtime, &mut watch.handle, &mut || {}) {
        for event in response.events {
            if let WatchEvent::Delete { .. } = event {
                return true;
            }
        }
    }
    false
}

/// Renews a lease for longer than it was granted for. False if its key was gone before it could be.
pub(super) fn outlive(driver: &mut Driver, key: &str) -> bool {
    allow_short_leases(driver);
    let ttl = Duration::from_secs(1);
    let started = Instant::now();
    // Read before each call: the lease can end no sooner than `ttl` after that.
    let mut renewed = started;
    let Some(lease) = lease_for(driver, ttl) else {
        return false;
    };
    driver.notes.grant(0, Some(lease));
    let mut lives = put_on(driver, key, 1, lease).is_ok();
    while started.elapsed() < ttl * 3 / 2 {
        lives &= keys::exists(driver, key).is_ok();
        // Read after the answer. If the machine slept over the end of the lease, nothing can be said.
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
