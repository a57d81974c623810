//! Reads and writes of single keys.

use super::Driver;
use ex09::{GetOptions, KeyValue, PutOptions, RegistryError};
use ex09_protocol::{Entry, ErrorKind, KeyRange, Moment, Slot, sort_entries, sort_pairs};
use runner::errors::*;

pub(super) fn error_kind(error: RegistryError) -> ErrorKind {
    if let RegistryError::KeyNotFound(_) = error {
        ErrorKind::KeyNotFound
    } else {
        ErrorKind::Other(AnyError(&error).variant())
    }
}

/// Reads one key.
fn read(driver: &Driver, key: &str) -> Result<KeyValue, ErrorKind> {
    match driver.wait(driver.registry.get(key, GetOptions::default())) {
        Ok(mut found) => found.kvs.pop().ok_or(ErrorKind::NoEntry),
        Err(error) => Err(error_kind(error)),
    }
}

/// Returns whether `get` finds the key.
pub(super) fn exists(driver: &Driver, key: &str) -> bool {
    read(driver, key).is_ok()
}

/// Returns the keys and values of `kvs`, sorted.
pub(super) fn to_pairs(kvs: Vec<KeyValue>) -> Vec<(String, Vec<u8>)> {
    let mut pairs = Vec::new();
    for kv in kvs {
        pairs.push((kv.key, kv.value));
    }
    sort_pairs(pairs)
}

pub(super) fn put(driver: &Driver, key: &str, value: u8) -> bool {
    let answer = driver.wait(driver.registry.put(key, vec![value], PutOptions::default()));
    answer.is_ok()
}

pub(super) fn put_with_prev_kv(driver: &Driver, key: &str, value: u8) -> Result<Option<Entry>, ErrorKind> {
    let options = PutOptions {
        prev_kv: true,
        ..PutOptions::default()
    };
    match driver.wait(driver.registry.put(key, vec![value], options)) {
        Ok(answer) => Ok(answer.prev_kv.map(|kv| entry(driver, kv))),
        Err(error) => Err(ErrorKind::Other(AnyError(&error).variant())),
    }
}

pub(super) fn put_if_changed(driver: &Driver, key: &str, value: Vec<u8>) -> bool {
    let options = PutOptions {
        ignore_value: true,
        ..PutOptions::default()
    };
    driver.wait(driver.registry.put(key, value, options)).is_ok()
}

pub(super) fn get(driver: &Driver, key: &str) -> Result<Vec<u8>, ErrorKind> {
    Ok(read(driver, key)?.value)
}

/// Deletes a key or a prefix. Returns the number of deleted keys, or 0 on an error.
pub(super) fn delete(driver: &Driver, range: &KeyRange) -> usize {
    match driver.wait(driver.registry.delete(&range.key, range.is_prefix)) {
        Ok(answer) => answer.deleted,
        Err(_) => 0,
    }
}

pub(super) fn delete_with_prev_kvs(driver: &Driver, prefix: &str) -> Vec<Entry> {
    match driver.wait(driver.registry.delete(prefix, true)) {
        Ok(answer) => sort_entries(to_entries(driver, answer.prev_kvs)),
        Err(_) => Vec::new(),
    }
}

pub(super) fn version(driver: &Driver, key: &str) -> Result<u64, ErrorKind> {
    Ok(read(driver, key)?.version)
}

/// Returns the moment of a key's `create_revision`.
pub(super) fn created(driver: &Driver, key: &str) -> Result<Moment, ErrorKind> {
    let kv = read(driver, key)?;
    Ok(driver.handles.moment(kv.create_revision))
}

/// Returns the moment of a key's `mod_revision`.
pub(super) fn modified(driver: &Driver, key: &str) -> Result<Moment, ErrorKind> {
    let kv = read(driver, key)?;
    Ok(driver.handles.moment(kv.mod_revision))
}

/// Returns the slot of a key's lease.
pub(super) fn lease(driver: &Driver, key: &str) -> Result<Option<Slot>, ErrorKind> {
    let lease = read(driver, key)?.lease;
    Ok(lease.map(|lease| driver.handles.slot(lease)))
}

/// Converts a `KeyValue`, replacing its revisions by moments and its lease by a slot.
pub(super) fn entry(driver: &Driver, kv: KeyValue) -> Entry {
    Entry {
        key: kv.key,
        value: kv.value,
        created: driver.handles.moment(kv.create_revision),
        modified: driver.handles.moment(kv.mod_revision),
        lease: kv.lease.map(|lease| driver.handles.slot(lease)),
    }
}

pub(super) fn to_entries(driver: &Driver, kvs: Vec<KeyValue>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for kv in kvs {
        entries.push(entry(driver, kv));
    }
    entries
}
