//! Checks of the operations of transactions, and of their atomicity.

use ex09_protocol::Operation::{self, Delete, DeletePrefix, GetPrefix, Put, PutLeased};
use ex09_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::generators::{key, operations, prefix, puts, script, writes};
use crate::judge::{L0, PAST_U8, compare};

/// Returns writes of the keys `/0`, `/1` and so on, more than one byte can count.
pub fn many_puts() -> Vec<Operation> {
    (0..PAST_U8).map(|number| Put(format!("/{number}"), 0)).collect()
}

/// R7, R2: the operations of a transaction run in order, each with its own response, as one commit.
///
/// A read at a given revision does not see the earlier operations, as in etcd 3.4.16.
pub fn transaction_runs_operations_in_order_as_one_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => writes(key()),
        3 => operations().prop_map(commit),
        1 => (key(), any::<bool>()).prop_map(|(key, delete)| change_then_read_past(key, delete)),
        1 => prefix().prop_map(list),
        2 => key().prop_map(modified),
    ];

    let past_read_sees_its_transaction = [false, true].map(|delete| change_then_read_past("/a".into(), delete));
    let long_transaction_is_split = vec![
        commit(many_puts()),
        modified("/0".into()),
        modified(format!("/{}", PAST_U8 - 1)),
        count("/".into()),
    ];

    let mut fixed = read_misses_an_earlier_operation();
    fixed.extend([past_read_sees_its_transaction.into(), long_transaction_is_split]);
    compare(property, script(steps, 20), fixed)
}

/// Returns scripts whose transaction reads all keys after each change, in either branch.
fn read_misses_an_earlier_operation() -> Vec<Vec<Step>> {
    let operations = vec![
        GetPrefix("/".into()),
        Put("/b".into(), 7),
        GetPrefix("/".into()),
        Delete("/a0".into()),
        GetPrefix("/".into()),
        DeletePrefix("/a1".into()),
        Delete("/c".into()),
        GetPrefix("/".into()),
    ];

    let mut scripts = Vec::new();
    for transaction in [commit(operations.clone()), branch(false, Vec::new(), operations)] {
        scripts.push(vec![
            fill("/a".into(), 3),
            transaction,
            modified("/b".into()),
            list("/".into()),
        ]);
    }
    scripts
}

/// R7: a transaction fails and changes nothing if the chosen branch uses an unknown lease.
pub fn a_refused_transaction_changes_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        puts(key()),
        operations().prop_map(commit_refused),
        Just(list("/".into()))
    ];

    let possible = vec![Put("/d".into(), 1)];
    let impossible = vec![
        Put("/a0".into(), 9),
        Delete("/a1".into()),
        PutLeased("/b".into(), L0),
        Put("/c".into(), 9),
    ];
    let wrong_branch_is_validated = [true, false].map(|holds| {
        vec![
            fill("/a".into(), 2),
            branch(holds, impossible.clone(), possible.clone()),
            branch(holds, possible.clone(), impossible.clone()),
            put("/e".into(), 0),
            list("/".into()),
            version("/a0".into()),
        ]
    });
    compare(property, script(steps, 16), wrong_branch_is_validated.into())
}
