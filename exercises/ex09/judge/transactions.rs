//! Checks of the operations of transactions.

use ex09_protocol::Operation::{Delete, DeletePrefix, GetPrefix, Put};
use ex09_protocol::{Script, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

/// R7: `txn` runs the operations of a branch in order, each with its own response.
pub fn transaction_runs_operations_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let operations = vec![
        GetPrefix("/".into()),
        Put("/b".into(), 7),
        GetPrefix("/".into()),
        Delete("/a0".into()),
        GetPrefix("/".into()),
        DeletePrefix("/a1".into()),
        GetPrefix("/".into()),
    ];

    let mut scripts = Vec::new();
    for transaction in [commit(operations.clone()), branch(false, Vec::new(), operations)] {
        scripts.push(vec![fill("/a".into(), 3), transaction, list("/".into())]);
    }
    property.every(shrink::never(scripts), matches_reference)
}
