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
    let mut code = check.first_step.clone();
    for operation in operations {
        code.extend(operation.code.clone());
    }
    resolve(code)
}

/// Returns the reduced checks of `check` for `budget`. There are none if the budget measures all of
/// the check's operations, or none of them.
pub(super) fn list_for_budget(
    check: &CheckCode,
    budget: &CheckInfo,
    resolve: Resolve<'_>,
) -> Vec<ReducedCheck> {
    let constructor_calls = resolve(check.first_step.clone());
    let is_measured = |operation: &&OperationCode| {
        let calls = list_calls(check, [*operation], resolve);
        let own_calls = &calls - &constructor_calls;
        own_calls.is_subset(&budget.calls)
    };
    let (measured, unmeasured): (Vec<_>, Vec<_>) = check.operations.iter().partition(is_measured);

    // With all its operations, the check would not be reduced.
    let mut selections = select_operations(&measured, &unmeasured);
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

/// Returns the sets of operations whose results can show whether the `measured` operations work.
/// Each set has all measured operations, and at most one of the `unmeasured` operations.
fn select_operations<'a>(
    measured: &[&'a OperationCode],
    unmeasured: &[&'a OperationCode],
) -> Vec<Vec<&'a OperationCode>> {
    let Some(shown_by_measured) = measured.iter().map(|operation| operation.shows).max() else {
        return Vec::new();
    };

    let mut selections = Vec::new();
    if shown_by_measured != Shows::Nothing {
        selections.push(measured.to_vec());
    }

    // A stub that stores nothing may get `push` and `len` right. Only another operation, such as
    // `pop`, then shows whether `push` works.
    for &observer in unmeasured {
        let shows_more = observer.shows > shown_by_measured;
        if shows_more {
            selections.push([measured, &[observer]].concat());
        }
    }
    selections
}
