//! Revisions: noting them as moments, reading at them, forgetting them.

use super::{Driver, keys};
use ex09::{GetOptions, PutOptions, RegistryConfig, RegistryError};
use ex09_protocol::{Moment, Refusal};
use runner::polling::{LOOK, give_up, looks};

/// The state at a revision.
fn at_revision(revision: Option<u64>) -> GetOptions {
    GetOptions {
        revision,
        ..GetOptions::default()
    }
}

/// Writes, and gives the revision.
fn revision_of_put(world: &Driver, key: &str, value: u8) -> Option<u64> {
    match world.wait(world.registry.put(key, vec![value], PutOptions::default())) {
        Ok(answer) => Some(answer.revision),
        Err(_) => None,
    }
}

pub(super) fn write(world: &mut Driver, key: &str, value: u8) -> bool {
    let revision = revision_of_put(world, key, value);
    world.notes.commit(revision)
}

pub(super) fn erase(world: &mut Driver, key: &str) -> usize {
    match world.wait(world.registry.delete(key, false)) {
        Ok(answer) if answer.deleted > 0 => {
            world.notes.commit(Some(answer.revision));
            answer.deleted
        }
        _ => 0,
    }
}

pub(super) fn current_revision(world: &Driver) -> Moment {
    world.notes.moment(world.wait(world.registry.current_revision()))
}

pub(super) fn get_at(world: &Driver, key: &str, moment: Moment) -> Result<Vec<u8>, Refusal> {
    let then = at_revision(world.notes.revision(moment));
    Ok(keys::read(world, key, then)?.value)
}

pub(super) fn compact(world: &mut Driver, moment: Moment) -> bool {
    let Some(revision) = world.notes.revision(moment) else {
        return true;
    };
    world.notes.compacted_to(revision);
    world.wait(world.registry.compact(revision)).is_ok()
}

/// What a refusal to read at a revision tells: what was asked, and what is compacted.
fn refused(world: &Driver, key: &str, revision: u64) -> Option<(u64, u64)> {
    match world.wait(world.registry.get(key, at_revision(Some(revision)))) {
        Err(RegistryError::RevisionCompacted { requested, compact }) => Some((requested, compact)),
        _ => None,
    }
}

pub(super) fn get_compacted(world: &Driver, key: &str, moment: Moment) -> bool {
    match world.notes.forgotten(moment) {
        Some((asked, to)) => refused(world, key, asked) == Some((asked, to)),
        None => true,
    }
}

pub(super) fn age(world: &mut Driver) -> bool {
    world.restart(RegistryConfig {
        compaction_interval_secs: 1,
        revision_retention_secs: 1,
        ..RegistryConfig::default()
    });
    let Some(first) = revision_of_put(world, "/age", 0) else {
        return false;
    };
    for _ in 0..looks() {
        if !keys::put(world, "/age", 1) {
            return false;
        }
        if refused(world, "/age", first).is_some() {
            return true;
        }
        world.runtime.advance(LOOK);
    }
    give_up();
    false
}
