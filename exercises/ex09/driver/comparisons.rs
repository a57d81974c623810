//! Runs transactions with each kind of comparison. Each returns whether its comparisons held.

use ex09::{Compare, CompareResult, CompareTarget, Transaction};
use ex09_protocol::{ErrorKind, Moment, Relation, Slot};
use runner::errors::*;

use super::transactions::put_operation;
use super::{Driver, keys};

type Succeeded = Result<bool, ErrorKind>;

fn comparison(key: &str, relation: Relation, target: CompareTarget) -> Compare {
    let result = match relation {
        Relation::Equal => CompareResult::Equal,
        Relation::Greater => CompareResult::Greater,
        Relation::Less => CompareResult::Less,
        Relation::NotEqual => CompareResult::NotEqual,
    };
    let key = key.to_owned();
    Compare { key, target, result }
}

/// Returns the comparison that a field of `key` equals `target`.
pub(super) fn equals(key: &str, target: CompareTarget) -> Compare {
    comparison(key, Relation::Equal, target)
}

/// Runs a transaction that writes `/yes` if all comparisons hold, and `/no` otherwise.
fn choose_branch(driver: &Driver, compare: Vec<Compare>) -> Succeeded {
    let transaction = Transaction {
        compare,
        success: vec![put_operation("/yes", vec![1])],
        failure: vec![put_operation("/no", vec![1])],
    };
    match driver.wait(driver.registry.txn(transaction)) {
        Ok(answer) => Ok(answer.succeeded),
        Err(error) => Err(ErrorKind::Other(AnyError(&error).variant())),
    }
}

pub(super) fn if_version(driver: &Driver, key: &str, relation: Relation, version: u64) -> Succeeded {
    let target = CompareTarget::Version(version);
    choose_branch(driver, vec![comparison(key, relation, target)])
}

pub(super) fn if_created(driver: &Driver, key: &str, relation: Relation, moment: Moment) -> Succeeded {
    let revision = driver.handles.revision(moment).unwrap_or(0);
    let target = CompareTarget::CreateRevision(revision);
    choose_branch(driver, vec![comparison(key, relation, target)])
}

pub(super) fn if_modified(driver: &Driver, key: &str, relation: Relation, moment: Moment) -> Succeeded {
    let revision = driver.handles.revision(moment).unwrap_or(0);
    let target = CompareTarget::ModRevision(revision);
    choose_branch(driver, vec![comparison(key, relation, target)])
}

/// Compares the value of a key. An absent key is not compared, because the result is unspecified.
pub(super) fn if_value(driver: &Driver, key: &str, relation: Relation, value: Vec<u8>) -> Succeeded {
    keys::get(driver, key)?;
    choose_branch(driver, vec![comparison(key, relation, CompareTarget::Value(value))])
}

/// Compares the lease of an existing key with the lease in `slot`.
pub(super) fn if_lease(driver: &Driver, key: &str, relation: Relation, slot: Slot) -> Succeeded {
    keys::get(driver, key)?;
    let lease = driver.handles.granted(slot).ok_or(ErrorKind::LeaseNotFound)?;
    choose_branch(driver, vec![comparison(key, relation, CompareTarget::Lease(lease))])
}

/// Compares each key with its given version, in one transaction.
pub(super) fn if_all(driver: &Driver, versions: &[(String, u8)]) -> Succeeded {
    let mut comparisons = Vec::new();
    for (key, version) in versions {
        comparisons.push(equals(key, CompareTarget::Version(u64::from(*version))));
    }
    choose_branch(driver, comparisons)
}
