//! Derives *reduced checks*: hidden checks with only those of their operations that a budget needs.
//!
//! A check of a struct calls all methods, so its failure does not tell which method is wrong. The
//! same check with only the measured methods does tell.

use std::collections::BTreeSet;

use proc_macro2::TokenStream;

use crate::checks::{CheckCode, OperationCode, Shows};
use moulinette_model::check::{CheckInfo, ReducedCheck};

/// Returns the functions that a piece of `checks.rs` calls.
pub(super) type Resolve<'a> = &'a dyn Fn(TokenStream) -> BTreeSet<String>;

/// Returns the functions that `check` calls if it has only these `operations`.
pub(super) fn list_calls<'a>(
    check: &CheckCode,
    operations: impl IntoIterator<Item = &'a OperationCode>,
    resolve: Resolve<'_>,
) -> BTreeSet<String> {
    let mut code = check.first.clone();
    for operation in operations {
        code.extend(operation.code.clone());
    }
    resolve(code)
}

/// Returns the reduced checks of `check` for `budget`. There are none if the budget measures all of
/// the check's operations, or none of them.
pub(super) fn derive(
    check: &CheckCode,
    budget: &CheckInfo,
    resolve: Resolve<'_>,
) -> Vec<ReducedCheck> {
    let constructor_calls = resolve(check.first.clone());
    let is_measured = |operation: &&OperationCode| {
        let calls = list_calls(check, [*operation], resolve);
        (&calls - &constructor_calls).is_subset(&budget.calls)
    };
    let (measured, others): (Vec<_>, Vec<_>) = check.operations.iter().partition(is_measured);

    let Some(shows) = measured.iter().map(|operation| operation.shows).max() else {
        return Vec::new();
    };

    let mut selections = Vec::new();
    if shows > Shows::Nothing {
        selections.push(measured.clone());
    }

    // A stub that stores nothing may get `push` and `len` right. Only another operation, such as
    // `pop`, then shows whether `push` works.
    if shows < Shows::Contents {
        for other in others.iter().filter(|other| other.shows > shows) {
            selections.push([measured.as_slice(), &[*other]].concat());
        }
    }
    selections.retain(|selection| selection.len() < check.operations.len());

    let mut reduced_checks = Vec::new();
    for selection in selections {
        let calls = list_calls(check, selection.iter().copied(), resolve);
        if !calls.is_disjoint(&budget.calls) {
            let names = selection.iter().map(|operation| operation.name.clone());
            reduced_checks.push(ReducedCheck {
                budget: budget.id.clone(),
                operations: names.collect(),
                calls,
            });
        }
    }
    reduced_checks
}
