//! Keys in the present: writing, reading, deleting, and what is known of one key.

use super::Driver;
use ex09::{GetOptions, KeyValue, PutOptions, RegistryError};
use ex09_protocol::{Moment, Refusal, Slot, pairs};

pub(super) fn refusal(error: RegistryError) -> Refusal {
    if let RegistryError::KeyNotFound(_) = error {
        Refusal::KeyNotFound
    } else {
        Refusal::Other
    }
}

/// A key as it is now, or as the options say.
pub(super) fn read(driver: &Driver, key: &str, options: GetOptions) -> Result<KeyValue, Refusal> {
    match driver.wait(driver.registry.get(key, options)) {
        Ok(mut found) => found.kvs.pop().ok_or(Refusal::Other),
        Err(error) => Err(refusal(error)),
    }
}

/// Whether the key has a value.
pub(super) fn exists(driver: &Driver, key: &str) -> Result<(), Refusal> {
    read(driver, key, GetOptions::default())?;
    Ok(())
}

/// Keys with their values, in order.
pub(super) fn held(kvs: Vec<KeyValue>) -> Vec<(String, Vec<u8>)> {
    let mut held = Vec::new();
    for kv in kvs {
        held.push((kv.key, kv.value));
    }
    pairs(held)
}

pub(super) fn put(driver: &Driver, key: &str, value: u8) -> bool {
    let answer = driver.wait(driver.registry.put(key, vec![value], PutOptions::default()));
    answer.is_ok()
}

pub(super) fn put_asking(driver: &Driver, key: &str, value: u8) -> Result<Option<Vec<u8>>, Refusal> {
    let asking = PutOptions {
        prev_kv: true,
        ..PutOptions::default()
    };
    match driver.wait(driver.registry.put(key, vec![value], asking)) {
        Ok(answer) => Ok(answer.prev_kv.map(|kv| kv.value)),
        Err(_) => Err(Refusal::Other),
    }
}

pub(super) fn put_other(driver: &Driver, key: &str, value: u8) -> bool {
    let unless_same = PutOptions {
        ignore_value: true,
        ..PutOptions::default()
    };
    driver.wait(driver.registry.put(key, vec![value], unless_same)).is_ok()
}

pub(super) fn get(driver: &Driver, key: &str) -> Result<Vec<u8>, Refusal> {
    Ok(read(driver, key, GetOptions::default())?.value)
}

/// Deletes one key or all of a prefix.
pub(super) fn delete(driver: &Driver, key: &str, prefix: bool) -> usize {
    match driver.wait(driver.registry.delete(key, prefix)) {
        Ok(answer) => answer.deleted,
        Err(_) => 0,
    }
}

pub(super) fn delete_asking(driver: &Driver, prefix: &str) -> Vec<(String, Vec<u8>)> {
    match driver.wait(driver.registry.delete(prefix, true)) {
        Ok(answer) => held(answer.prev_kvs),
        Err(_) => Vec::new(),
    }
}

pub(super) fn version(driver: &Driver, key: &str) -> Result<u64, Refusal> {
    Ok(read(driver, key, GetOptions::default())?.version)
}

pub(super) fn created(driver: &Driver, key: &str) -> Result<Moment, Refusal> {
    let kv = read(driver, key, GetOptions::default())?;
    Ok(driver.notes.moment(kv.create_revision))
}

pub(super) fn modified(driver: &Driver, key: &str) -> Result<Moment, Refusal> {
    let kv = read(driver, key, GetOptions::default())?;
    Ok(driver.notes.moment(kv.mod_revision))
}

pub(super) fn lease(driver: &Driver, key: &str) -> Result<Option<Slot>, Refusal> {
    let lease = read(driver, key, GetOptions::default())?.lease;
    Ok(lease.map(|lease| driver.notes.slot(lease)))
}
