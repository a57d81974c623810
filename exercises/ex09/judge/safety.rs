//! The parts that the checks of the model share. Each such check first requires that its operations
//! succeed in a simple case, and then compares histories with the model.

use ex09_protocol::Operation::{self, GetPrefixAt, PutLeased};
use ex09_protocol::{End, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;
use runner::Protocol;

use crate::judge::generators::{distinct_writes, grants, key, leased_puts, moment, operations, prefix, slot};
use crate::judge::model::is_safe;
use crate::judge::{L0, L1, ONE_HOUR, check};

/// The scripts that test one rule.
pub struct Invariant {
    /// The requirement that a violation names.
    pub rule: &'static str,
    /// A script in which every call must succeed.
    pub simple: Vec<Step>,
    pub histories: BoxedStrategy<Vec<Step>>,
    pub fixed: Vec<Vec<Step>>,
}

impl Invariant {
    /// Requires progress on the simple script, and then safety on all other scripts.
    pub fn check(self, property: &mut PropertyRunner<Script>) -> Verdict {
        let Self {
            rule,
            simple,
            histories,
            fixed,
        } = self;

        let verdict = require_progress(property, &simple, rule);
        verdict.and_then(|| check(property, histories, fixed, safe(rule)))
    }
}

/// Returns the property that a script agrees with the model. A violation names `rule`.
pub fn safe(rule: &'static str) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| is_safe(case, rule)
}

/// Requires that `script` is safe and that none of its calls is refused.
pub fn require_progress(property: &mut PropertyRunner<Script>, script: &[Step], rule: &str) -> Verdict {
    property.every(shrink::never([script]), |case| makes_progress(case, rule))
}

/// The property that a script is safe and that none of its calls is refused.
pub fn makes_progress(case: &Case<'_, Script>, rule: &str) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if is_refusal(response) {
            let violation = Violation::new(at, "success", Script::show(response));
            return Err(violation.rule("A valid call succeeds, and a watch that keeps up stays open."));
        }
    }
    is_safe(case, rule)
}

/// Returns whether `response` shows a failed call or an ended watch.
pub fn is_refusal(response: &Response) -> bool {
    match response {
        Response::write(is_ok) | Response::grant(is_ok) | Response::grant_short(is_ok) | Response::register(is_ok) => {
            !is_ok
        }
        Response::put_leased(result)
        | Response::revoke(result)
        | Response::watch(result)
        | Response::watch_prefix(result) => result.is_err(),
        Response::commit(result) => result.as_ref().map_or(true, Vec::is_empty),
        Response::if_modified(result)
        | Response::if_version(result)
        | Response::if_all(result)
        | Response::keep_alive(result) => result.is_err(),
        Response::read_at(result) => result.is_none(),
        Response::drain(delivery) => delivery.end != End::Complete,
        _ => false,
    }
}

/// Returns the step that reads one key at a moment.
pub fn read_key_at(key: &str, moment: u16) -> Step {
    read_at(key.to_owned(), false, moment)
}

/// Returns the step that reads all keys at a moment.
pub fn read_all_at(moment: u16) -> Step {
    read_at("/".into(), true, moment)
}

/// Returns the step that reads all keys.
pub fn read_all() -> Step {
    list("/".into())
}

/// Returns the grants with which a history starts. The third slot stays empty at first.
pub fn grant_two_leases() -> Vec<Step> {
    vec![grant(L0, ONE_HOUR), grant(L1, ONE_HOUR)]
}

/// Generates a write with a lease that may have ended, or may never have been granted.
pub fn leased_writes() -> BoxedStrategy<Operation> {
    (key(), slot()).prop_map(|(key, slot)| PutLeased(key, slot)).boxed()
}

/// Generates a read at a revision that may be compacted.
pub fn past_reads() -> BoxedStrategy<Operation> {
    moment().prop_map(|moment| GetPrefixAt("/a".into(), moment)).boxed()
}

/// Generates operations, which often include one `fallible` operation.
fn fallible_operations(fallible: BoxedStrategy<Operation>) -> BoxedStrategy<Vec<Operation>> {
    let parts = (operations(), prop::option::weighted(0.6, fallible), 0..5_usize);

    let insert_fallible = |(mut operations, fallible, position): (Vec<Operation>, Option<Operation>, usize)| {
        if let Some(operation) = fallible {
            operations.insert(position.min(operations.len()), operation);
        }
        operations
    };
    parts.prop_map(insert_fallible).boxed()
}

/// Generates a transaction that may have a `fallible` operation, with or without a comparison.
pub fn fallible_transactions(fallible: BoxedStrategy<Operation>) -> BoxedStrategy<Step> {
    let operations = fallible_operations(fallible);
    let branches = (any::<bool>(), operations.clone(), operations.clone());
    prop_oneof![
        operations.prop_map(commit),
        branches.prop_map(|(holds, success, failure)| branch(holds, success, failure)),
    ]
    .boxed()
}

/// Generates a transaction that only writes one key. A check needs no more to see whether `txn`
/// bypasses the history, watches or leases.
pub fn plain_transactions() -> BoxedStrategy<Step> {
    let transaction = |(key, value)| commit(vec![Operation::Put(key, value)]);
    (key(), any::<u8>()).prop_map(transaction).boxed()
}

/// Generates changes of every kind. Leases are revoked, replaced and used after their end.
pub fn changes(transactions: BoxedStrategy<Step>) -> BoxedStrategy<Step> {
    prop_oneof![
        5 => distinct_writes(key()),
        2 => key().prop_map(erase),
        1 => prefix().prop_map(erase_prefix),
        2 => transactions,
        2 => leased_puts(key(), slot()),
        1 => prop_oneof![2 => slot().prop_map(revoke), 1 => grants()],
        1 => moment().prop_map(compact_to),
    ]
    .boxed()
}

/// Generates writes, deletions and compactions, which a mistake in leases or rollbacks cannot disturb.
pub fn plain_changes() -> BoxedStrategy<Step> {
    prop_oneof![
        7 => distinct_writes(key()),
        2 => key().prop_map(erase),
        1 => prefix().prop_map(erase_prefix),
        2 => plain_transactions(),
        1 => moment().prop_map(compact_to),
    ]
    .boxed()
}
