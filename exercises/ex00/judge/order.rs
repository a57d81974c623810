//! Checks of the order of clocks: componentwise comparison, and the laws of a partial order.

use ex00_protocol::{Script, Slot, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{CLOCKS, any_clock, shared_tick, shared_ticks_with};
use crate::judge::histories::query_all_pairs;
use crate::judge::order_laws::{distinguishes_clocks, is_partial_order};
use crate::judge::scenarios::{Size, after_every_node_ticked, diverging, order_cases};
use crate::judge::{CASES, FIRST, MANY_NODES, SECOND, WRAPS_U16};

/// Returns the step that asks how two clocks relate, such as `compare` or `equals`.
type Query = fn(Slot, Slot) -> Step;

/// Generates shared ticks mixed with `query` on two clocks, which may be the same clock.
fn scripts_with(query: Query) -> impl Strategy<Value = Vec<Step>> {
    let any_query = (any_clock(), any_clock()).prop_map(move |(left, right)| query(left, right));

    shared_ticks_with(any_query)
}

/// Compares the answers to `query` with the reference, on random clocks and on the [`order_cases`].
fn check_query(property: &mut PropertyRunner<Script>, query: Query) -> Verdict {
    let both_directions = [query(FIRST, SECOND), query(SECOND, FIRST)];

    property
        .cases(CASES)
        .forall(scripts_with(query), matches_reference)
        .and_then(|| property.every(order_cases(&both_directions), matches_reference))
}

/// R3: among clocks that know the same nodes, `compare` looks at every counter.
pub fn compare_is_componentwise(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = scripts_with(compare).prop_map(after_every_node_ticked);

    let queries = [compare(FIRST, SECOND)];
    let stops_at_the_first_difference = diverging(Size::with_nodes(2), "n0", "n1", &queries);
    let stops_after_1024_nodes = diverging(Size::with_nodes(MANY_NODES), "n0", "n999", &queries);
    let compares_in_16_bits = vec![
        Size::with_ticks(WRAPS_U16).add_to(FIRST),
        Size::with_ticks(2).add_to(SECOND),
        compare(FIRST, SECOND),
    ];
    let mistakes = vec![
        stops_at_the_first_difference,
        stops_after_1024_nodes,
        compares_in_16_bits,
    ];

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(mistakes, matches_reference))
}

/// R3: `compare` treats a node that a clock does not know as a counter of 0.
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

/// R3: `compare` is a partial order: reflexive, antisymmetric and transitive.
pub fn compare_is_a_partial_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let ticks = vec(shared_tick(), 0..8).prop_map(|ticks| ticks.concat());
    let clocks: Vec<Slot> = CLOCKS.collect();
    let comparisons = query_all_pairs(&clocks, compare);

    let calls_all_clocks_equal = [
        tick(FIRST, "A".into()),
        tick(SECOND, "A".into()),
        tick(SECOND, "A".into()),
        compare(FIRST, SECOND),
    ];

    property
        .forall(with_suffix(ticks, &comparisons), is_partial_order)
        .and_then(|| property.every(shrink::never([&calls_all_clocks_equal]), distinguishes_clocks))
}
