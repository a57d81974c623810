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
pub(super) fn read(world: &Driver, key: &str, options: GetOptions) -> Result<KeyValue, Refusal> {
    match world.wait(world.registry.get(key, options)) {
        Ok(mut found) => found.kvs.pop().ok_or(Refusal::Other),
        Err(error) => Err(refusal(error)),
    }
}

/// Whether the key has a value.
pub(super) fn exists(world: &Driver, key: &str) -> Result<(), Refusal> {
    read(world, key, GetOptions::default())?;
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

pub(super) fn put(world: &Driver, key: &str, value: u8) -> bool {
    let answer = world.wait(world.registry.put(key, vec![value], PutOptions::default()));
    answer.is_ok()
}

pub(super) fn put_asking(world: &Driver, key: &str, value: u8) -> Result<Option<Vec<u8>>, Refusal> {
    let asking = PutOptions {
        prev_kv: true,
        ..PutOptions::default()
    };
    match world.wait(world.registry.put(key, vec![value], asking)) {
        Ok(answer) => Ok(answer.prev_kv.map(|kv| kv.value)),
        Err(_) => Err(Refusal::Other),
    }
}

pub(super) fn put_other(world: &Driver, key: &str, value: u8) -> bool {
    let unless_same = PutOptions {
        ignore_value: true,
        ..PutOptions::default()
    };
    world.wait(world.registry.put(key, vec![value], unless_same)).is_ok()
}

pub(super) fn get(world: &Driver, key: &str) -> Result<Vec<u8>, Refusal> {
    Ok(read(world, key, GetOptions::default())?.value)
}

/// Deletes one key or all of a prefix.
pub(super) fn delete(world: &Driver, key: &str, prefix: bool) -> usize {
    match world.wait(world.registry.delete(key, prefix)) {
        Ok(answer) => answer.deleted,
        Err(_) => 0,
    }
}

pub(super) fn delete_asking(world: &Driver, prefix: &str) -> Vec<(String, Vec<u8>)> {
    match world.wait(world.registry.delete(prefix, true)) {
        Ok(answer) => held(answer.prev_kvs),
        Err(_) => Vec::new(),
    }
}

pub(super) fn version(world: &Driver, key: &str) -> Result<u64, Refusal> {
    Ok(read(world, key, GetOptions::default())?.version)
}

pub(super) fn created(world: &Driver, key: &str) -> Result<Moment, Refusal> {
    let kv = read(world, key, GetOptions::default())?;
    Ok(world.notes.moment(kv.create_revision))
}

pub(super) fn modified(world: &Driver, key: &str) -> Result<Moment, Refusal> {
    let kv = read(world, key, GetOptions::default())?;
    Ok(world.notes.moment(kv.mod_revision))
}

pub(super) fn lease(world: &Driver, key: &str) -> Result<Option<Slot>, Refusal> {
    let lease = read(world, key, GetOptions::default())?.lease;
    Ok(lease.map(|lease| world.notes.slot(lease)))
}
