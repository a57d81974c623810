//! Runs transactions with lists of operations.

use ex09::{Compare, GetOptions, PutOptions, SortOrder, Transaction, TxnOp, TxnOpResponse, TxnResponse};
use ex09_protocol::{Done, ErrorKind, KeyRange, Operation, specified_operations};
use runner::errors::*;

use super::prefixes::prefix_options;
use super::{Driver, keys, leases};

/// Returns a transaction without a `failure` branch.
pub(super) fn transaction(compare: Vec<Compare>, success: Vec<TxnOp>) -> Transaction {
    let failure = Vec::new();
    Transaction {
        compare,
        success,
        failure,
    }
}

pub(super) fn put_with(key: &str, value: Vec<u8>, options: PutOptions) -> TxnOp {
    let key = key.to_owned();
    TxnOp::Put { key, value, options }
}

pub(super) fn put_operation(key: &str, value: Vec<u8>) -> TxnOp {
    put_with(key, value, PutOptions::default())
}

fn get_with(key: &str, options: GetOptions) -> TxnOp {
    let key = key.to_owned();
    TxnOp::Get { key, options }
}

pub(super) fn get_operation(key: &str) -> TxnOp {
    get_with(key, GetOptions::default())
}

fn delete_operation(range: KeyRange) -> TxnOp {
    TxnOp::Delete {
        key: range.key,
        prefix: range.is_prefix,
    }
}

fn run(driver: &Driver, transaction: Transaction) -> Result<TxnResponse, ErrorKind> {
    let answer = driver.wait(driver.registry.txn(transaction));
    answer.map_err(|error| ErrorKind::Other(AnyError(&error).variant()))
}

/// Converts `operations` to the submission's type, leaving out operations with unspecified results.
fn to_branch(driver: &Driver, operations: Vec<Operation>) -> Vec<TxnOp> {
    let mut branch = Vec::new();
    for operation in specified_operations(operations, &|key| keys::exists(driver, key)) {
        match operation {
            Operation::Put(key, value) => branch.push(put_operation(&key, vec![value])),
            Operation::PutTwice(key, first, second) => {
                branch.push(put_operation(&key, vec![first]));
                branch.push(put_operation(&key, vec![second]));
            }
            Operation::PutGet(key, value) => {
                branch.push(put_operation(&key, vec![value]));
                branch.push(get_operation(&key));
            }
            Operation::PutLeased(key, slot) => {
                let lease = driver.handles.granted(slot).unwrap_or_else(leases::unknown_id);
                branch.push(put_with(&key, vec![1], leases::leased(lease)));
            }
            Operation::Get(key) => branch.push(get_operation(&key)),
            Operation::GetAbsent => branch.push(get_operation("absent")),
            Operation::GetPrefix(prefix) => {
                let mut options = prefix_options();
                options.sort_order = SortOrder::Ascend;
                branch.push(get_with(&prefix, options));
            }
            Operation::GetPrefixAt(prefix, moment) => {
                let mut options = prefix_options();
                options.revision = driver.handles.revision(moment);
                branch.push(get_with(&prefix, options));
            }
            Operation::Delete(key) => branch.push(delete_operation(KeyRange::key(&key))),
            Operation::DeletePrefix(prefix) => branch.push(delete_operation(KeyRange::prefix(&prefix))),
        }
    }
    branch
}

/// Reduces the response of an operation to the values read, or the number of deleted keys.
fn to_done(response: TxnOpResponse) -> Done {
    match response {
        TxnOpResponse::Delete(deletion) => Done::Deleted(deletion.deleted),
        TxnOpResponse::Get(found) => {
            let mut values = Vec::new();
            for kv in found.kvs {
                values.push(kv.value);
            }
            Done::Got(values)
        }
        _ => Done::Put,
    }
}

/// Runs a transaction, and records its revision if the responses show a change.
pub(super) fn commit(
    driver: &mut Driver,
    compare: Vec<Compare>,
    success: Vec<Operation>,
    failure: Vec<Operation>,
) -> Result<Vec<Done>, ErrorKind> {
    let success = to_branch(driver, success);
    let failure = to_branch(driver, failure);
    let answer = run(
        driver,
        Transaction {
            compare,
            success,
            failure,
        },
    )?;

    let mut results = Vec::new();
    for response in answer.responses {
        results.push(to_done(response));
    }

    if results.iter().any(Done::is_change) {
        driver.handles.revisions.push(answer.revision);
    }
    Ok(results)
}
