//! Checks of the order of clocks, which is componentwise.

use ex00_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

use crate::judge::generators::{any_clock, shared_ticks_with};
use crate::judge::scenarios::{Size, after_every_node_ticked, diverging, small_pairs};
use crate::judge::{CASES, FIRST, SECOND};

/// Returns the step that asks how two clocks relate, such as `compare` or `equals`.
pub type Query = fn(Slot, Slot) -> Step;

/// Generates shared ticks mixed with `query` on two clocks, which may be the same clock.
fn scripts_with(query: Query) -> impl Strategy<Value = Vec<Step>> {
    let any_query = (any_clock(), any_clock()).prop_map(move |(left, right)| query(left, right));

    shared_ticks_with(any_query)
}

/// Compares the answers to `query` with the reference, on random clocks and on fixed scripts.
fn check_query(property: &mut PropertyRunner<Script>, query: Query) -> Verdict {
    let both_directions = [query(FIRST, SECOND), query(SECOND, FIRST)];

    property
        .cases(CASES)
        .forall(scripts_with(query), matches_reference)
        .and_then(|| property.every(small_pairs(&both_directions), matches_reference))
}

/// R3: `compare` takes every counter of both clocks into account.
pub fn compare_is_componentwise(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = scripts_with(compare).prop_map(after_every_node_ticked);

    let queries = [compare(FIRST, SECOND)];
    let stops_at_the_first_difference = diverging(Size::with_nodes(2), "n0", "n1", &queries);

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every([stops_at_the_first_difference], matches_reference))
}

/// R3: `compare` compares the counters of all nodes, and a node that a clock lacks counts as 0.
pub fn compare_treats_a_missing_node_as_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    check_query(property, compare)
}

/// R3: `happened_before` is true exactly when no counter is larger and one is smaller.
pub fn happened_before_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    check_query(property, happened_before)
}

/// R3: `is_concurrent_with` is true exactly when one counter is larger and one is smaller.
pub fn concurrency_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    check_query(property, is_concurrent_with)
}

/// R7: `==` is true exactly when all counters are equal.
pub fn equality_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    check_query(property, equals)
}
