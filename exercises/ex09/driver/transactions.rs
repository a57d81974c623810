//! Transactions: comparisons of each kind, and lists of operations.

use super::{Driver, comparison, has, keys, to_read, to_write};
use ex09::{Compare, CompareTarget, GetOptions, PutOptions, Transaction, TxnOp, TxnOpResponse};
use ex09_protocol::{Done, Moment, NO_LEASE, Operation, Refusal, Relation, Slot, settled};

/// Writes `/yes` or `/no`. Whether the comparisons held.
fn choose(world: &Driver, compare: Vec<Compare>) -> Result<bool, Refusal> {
    let answer = world.wait(world.registry.txn(Transaction {
        compare,
        success: vec![to_write("/yes", vec![1])],
        failure: vec![to_write("/no", vec![1])],
    }));
    match answer {
        Ok(answer) => Ok(answer.succeeded),
        Err(_) => Err(Refusal::Other),
    }
}

fn translated(world: &Driver, operations: Vec<Operation>) -> Vec<TxnOp> {
    let mut translated = Vec::new();
    for operation in settled(operations, &|key| keys::exists(world, key).is_ok()) {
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

pub(super) fn commit(world: &mut Driver, operations: Vec<Operation>) -> Result<Vec<Done>, Refusal> {
    let answer = world.wait(world.registry.txn(Transaction {
        compare: Vec::new(),
        success: translated(world, operations),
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
    world.notes.commit(changed.then_some(answer.revision));
    Ok(done)
}

pub(super) fn change_then_read_past(world: &mut Driver, key: String, delete: bool) -> Result<Vec<String>, Refusal> {
    let written = world.wait(world.registry.put(&key, b"old".to_vec(), PutOptions::default()));
    let revision = Some(written.map_err(|_| Refusal::Other)?.revision);
    world.notes.commit(revision);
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
    let answer = world.wait(world.registry.txn(Transaction {
        compare: Vec::new(),
        success: vec![change, TxnOp::Get { key, options }],
        failure: Vec::new(),
    }));
    let answer = answer.map_err(|_| Refusal::Other)?;
    world.notes.commit(Some(answer.revision));
    let Some(TxnOpResponse::Get(found)) = answer.responses.get(1) else {
        return Err(Refusal::Other);
    };
    Ok(found
        .kvs
        .iter()
        .map(|kv| String::from_utf8_lossy(&kv.value).into_owned())
        .collect())
}

pub(super) fn commit_refused(world: &Driver, operations: Vec<Operation>) -> bool {
    let mut success = translated(world, operations);
    success.push(TxnOp::Put {
        key: "/refused".to_owned(),
        value: Vec::new(),
        options: PutOptions {
            lease: Some(NO_LEASE),
            ..PutOptions::default()
        },
    });
    let answer = world.wait(world.registry.txn(Transaction {
        compare: Vec::new(),
        success,
        failure: Vec::new(),
    }));
    answer.is_err()
}

pub(super) fn if_version(world: &Driver, key: &str, relation: Relation, version: u8) -> Result<bool, Refusal> {
    let target = CompareTarget::Version(u64::from(version));
    choose(world, comparison(key, target, relation))
}

pub(super) fn if_created(world: &Driver, key: &str, relation: Relation, moment: Moment) -> Result<bool, Refusal> {
    let target = CompareTarget::CreateRevision(world.notes.revision(moment).unwrap_or(0));
    choose(world, comparison(key, target, relation))
}

pub(super) fn if_modified(world: &Driver, key: &str, relation: Relation, moment: Moment) -> Result<bool, Refusal> {
    let target = CompareTarget::ModRevision(world.notes.revision(moment).unwrap_or(0));
    choose(world, comparison(key, target, relation))
}

pub(super) fn if_value(world: &Driver, key: &str, relation: Relation, value: Vec<u8>) -> Result<bool, Refusal> {
    keys::exists(world, key)?;
    choose(world, comparison(key, CompareTarget::Value(value), relation))
}

pub(super) fn if_lease(world: &Driver, key: &str, l: Slot) -> Result<bool, Refusal> {
    keys::exists(world, key)?;
    let lease = world.notes.granted(l).ok_or(Refusal::LeaseNotFound)?;
    choose(world, has(key, CompareTarget::Lease(lease)))
}

pub(super) fn if_permanent(world: &Driver, key: &str) -> Result<bool, Refusal> {
    keys::exists(world, key)?;
    choose(world, has(key, CompareTarget::Lease(0)))
}

pub(super) fn if_all(world: &Driver, versions: &[(String, u8)]) -> Result<bool, Refusal> {
    let mut all = Vec::new();
    for (key, version) in versions {
        all.append(&mut has(key, CompareTarget::Version(u64::from(*version))));
    }
    choose(world, all)
}
