//! Revisions: noting them as moments, reading at them, forgetting them.

use super::{Driver, keys};
use ex09::{GetOptions, PutOptions, RegistryConfig, RegistryError};
use ex09_protocol::{Moment, Refusal};
use runner::polling::{INTERVAL, give_up, max_polls};

/// The state at a revision.
fn at_revision(revision: Option<u64>) -> GetOptions {
    GetOptions {
        revision,
        ..GetOptions::default()
    }
}

/// Writes, and gives the revision.
fn revision_of_put(driver: &Driver, key: &str, value: u8) -> Option<u64> {
    match driver.wait(driver.registry.put(key, vec![value], PutOptions::default())) {
        Ok(answer) => Some(answer.revision),
        Err(_) => None,
    }
}

pub(super) fn write(driver: &mut Driver, key: &str, value: u8) -> bool {
    let revision = revision_of_put(driver, key, value);
    driver.notes.commit(revision)
}

pub(super) fn erase(driver: &mut Driver, key: &str) -> usize {
    match driver.wait(driver.registry.delete(key, false)) {
        Ok(answer) if answer.deleted > 0 => {
            driver.notes.commit(Some(answer.revision));
            answer.deleted
        }
        _ => 0,
    }
}

pub(super) fn current_revision(driver: &Driver) -> Moment {
    driver.notes.moment(driver.wait(driver.registry.current_revision()))
}

pub(super) fn get_at(driver: &Driver, key: &str, moment: Moment) -> Result<Vec<u8>, Refusal> {
    let then = at_revision(driver.notes.revision(moment));
    Ok(keys::read(driver, key, then)?.value)
}

pub(super) fn compact(driver: &mut Driver, moment: Moment) -> bool {
    let Some(revision) = driver.notes.revision(moment) else {
        return true;
    };
    driver.notes.compacted_to(revision);
    driver.wait(driver.registry.compact(revision)).is_ok()
}

/// What a refusal to read at a revision tells: what was asked, and what is compacted.
fn refused(driver: &Driver, key: &str, revision: u64) -> Option<(u64, u64)> {
    match driver.wait(driver.registry.get(key, at_revision(Some(revision)))) {
        Err(RegistryError::RevisionCompacted { requested, compact }) => Some((requested, compact)),
        _ => None,
    }
}

pub(super) fn get_compacted(driver: &Driver, key: &str, moment: Moment) -> bool {
    match driver.notes.forgotten(moment) {
        Some((asked, to)) => refused(driver, key, asked) == Some((asked, to)),
        None => true,
    }
}

pub(super) fn age(driver: &mut Driver) -> bool {
    driver.restart(RegistryConfig {
        compaction_interval_secs: 1,
        revision_retention_secs: 1,
        ..RegistryConfig::default()
    });
    let Some(first) = revision_of_put(driver, "/age", 0) else {
        return false;
    };
    for _ in 0..max_polls() {
        if !keys::put(driver, "/age", 1) {
            return false;
        }
        if refused(driver, "/age", first).is_some() {
            return true;
        }
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    false
}
