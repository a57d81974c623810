//! Transactions: comparisons of each kind, and lists of operations.

use super::{Driver, comparison, has, keys, to_read, to_write};
use ex09::{Compare, CompareTarget, GetOptions, PutOptions, Transaction, TxnOp, TxnOpResponse};
use ex09_protocol::{Done, Moment, NO_LEASE, Operation, Refusal, Relation, Slot, settled};

/// Writes `/yes` or `/no`. Whether the comparisons held.
fn choose(driver: &Driver, compare: Vec<Compare>) -> Result<bool, Refusal> {
    let answer = driver.wait(driver.registry.txn(Transaction {
        compare,
        success: vec![to_write("/yes", vec![1])],
        failure: vec![to_write("/no", vec![1])],
    }));
    match answer {
        Ok(answer) => Ok(answer.succeeded),
        Err(_) => Err(Refusal::Other),
    }
}

fn translated(driver: &Driver, operations: Vec<Operation>) -> Vec<TxnOp> {
    let mut translated = Vec::new();
    for operation in settled(operations, &|key| keys::exists(driver, key).is_ok()) {
        let last = match operation {
            Operation::Put(key, value) => to_write(&key, vec![value]),
            Operation::PutGet(key, value) => {
                translated.push(to_write(&key, vec![value]));
                to_read(&key)
            }
            Operation::Get(key) => to_read(&key),
            Operation::Delete(key) => TxnOp::Delete { key, prefix: false },
            Operation::DeletePrefix(key) => TxnOp::Delete { key, prefix: true },
        };
        translated.push(last);
    }
    translated
}

pub(super) fn commit(driver: &mut Driver, operations: Vec<Operation>) -> Result<Vec<Done>, Refusal> {
    let answer = driver.wait(driver.registry.txn(Transaction {
        compare: Vec::new(),
        success: translated(driver, operations),
        failure: Vec::new(),
    }));
    let Ok(answer) = answer else {
        return Err(Refusal::Other);
    };
    let (mut done, mut changed) = (Vec::new(), false);
    for response in answer.responses {
        done.push(match response {
            TxnOpResponse::Put(_) => {
                changed = true;
                Done::Put
            }
            TxnOpResponse::Get(found) => {
                let mut values = Vec::new();
                for kv in found.kvs {
                    values.push(kv.value);
                }
                Done::Got(values)
            }
            TxnOpResponse::Delete(deletion) => {
                changed |= deletion.deleted > 0;
                Done::Deleted(deletion.deleted)
            }
        });
    }
    driver.notes.commit(changed.then_some(answer.revision));
    Ok(done)
}

pub(super) fn change_then_read_past(driver: &mut Driver, key: String, delete: bool) -> Result<Vec<String>, Refusal> {
    let written = driver.wait(driver.registry.put(&key, b"old".to_vec(), PutOptions::default()));
    let revision = Some(written.map_err(|_| Refusal::Other)?.revision);
    driver.notes.commit(revision);
    let change = if delete {
        TxnOp::Delete {
            key: key.clone(),
            prefix: false,
        }
    } else {
        to_write(&key, b"new".to_vec())
    };
    let options = GetOptions {
        revision,
        ..GetOptions::default()
    };
    let answer = driver.wait(driver.registry.txn(Transaction {
        compare: Vec::new(),
        success: vec![change, TxnOp::Get { key, options }],
        failure: Vec::new(),
    }));
    let answer = answer.map_err(|_| Refusal::Other)?;
    driver.notes.commit(Some(answer.revision));
    let Some(TxnOpResponse::Get(found)) = answer.responses.get(1) else {
        return Err(Refusal::Other);
    };
    Ok(found
        .kvs
        .iter()
        .map(|kv| String::from_utf8_lossy(&kv.value).into_owned())
        .collect())
}

pub(super) fn commit_refused(driver: &Driver, operations: Vec<Operation>) -> bool {
    let mut success = translated(driver, operations);
    success.push(TxnOp::Put {
        key: "/refused".to_owned(),
        value: Vec::new(),
        options: PutOptions {
            lease: Some(NO_LEASE),
            ..PutOptions::default()
        },
    });
    let answer = driver.wait(driver.registry.txn(Transaction {
        compare: Vec::new(),
        success,
        failure: Vec::new(),
    }));
    answer.is_err()
}

pub(super) fn if_version(driver: &Driver, key: &str, relation: Relation, version: u8) -> Result<bool, Refusal> {
    let target = CompareTarget::Version(u64::from(version));
    choose(driver, comparison(key, target, relation))
}

pub(super) fn if_created(driver: &Driver, key: &str, relation: Relation, moment: Moment) -> Result<bool, Refusal> {
    let target = CompareTarget::CreateRevision(driver.notes.revision(moment).unwrap_or(0));
    choose(driver, comparison(key, target, relation))
}

pub(super) fn if_modified(driver: &Driver, key: &str, relation: Relation, moment: Moment) -> Result<bool, Refusal> {
    let target = CompareTarget::ModRevision(driver.notes.revision(moment).unwrap_or(0));
    choose(driver, comparison(key, target, relation))
}

pub(super) fn if_value(driver: &Driver, key: &str, relation: Relation, value: Vec<u8>) -> Result<bool, Refusal> {
    keys::exists(driver, key)?;
    choose(driver, comparison(key, CompareTarget::Value(value), relation))
}

pub(super) fn if_lease(driver: &Driver, key: &str, l: Slot) -> Result<bool, Refusal> {
    keys::exists(driver, key)?;
    let lease = driver.notes.granted(l).ok_or(Refusal::LeaseNotFound)?;
    choose(driver, has(key, CompareTarget::Lease(lease)))
}

pub(super) fn if_permanent(driver: &Driver, key: &str) -> Result<bool, Refusal> {
    keys::exists(driver, key)?;
    choose(driver, has(key, CompareTarget::Lease(0)))
}

pub(super) fn if_all(driver: &Driver, versions: &[(String, u8)]) -> Result<bool, Refusal> {
    let mut all = Vec::new();
    for (key, version) in versions {
        all.append(&mut has(key, CompareTarget::Version(u64::from(*version))));
    }
    choose(driver, all)
}
