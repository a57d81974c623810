//! Checks of the order of clocks: componentwise comparison, and the laws of a partial order.

use std::collections::BTreeMap;

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::{
    CASES, CLOCKS, FIRST, MANY_NODES, SECOND, WRAPS_U16, clock, nested_tick, nested_ticks_with, scenarios,
    tick_every_node,
};

/// Generates nested ticks mixed with `query` on two clocks, which may be the same.
fn with_queries(query: fn(Slot, Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    nested_ticks_with((clock(), clock()).prop_map(move |(c, other)| query(c, other)))
}

/// R3: among clocks that know the same nodes, `compare` looks at every counter.
pub fn compare_is_componentwise(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(
            with_queries(compare).prop_map(|script| [tick_every_node(), script].concat()),
            matches_reference,
        )
        .and_then(|| {
            let queries = [compare(FIRST, SECOND)];
            let scripts = vec![
                scenarios::diverging(2, 1, ["n0", "n1"], &queries),
                scenarios::diverging(MANY_NODES, 1, ["n0", "n999"], &queries),
                vec![
                    tick_all(FIRST, 1, WRAPS_U16),
                    tick_all(SECOND, 1, 2),
                    compare(FIRST, SECOND),
                ],
            ];
            property.every(scripts, matches_reference)
        })
}

/// R3: `compare` treats a node that a clock does not know as a counter of 0.
pub fn compare_treats_a_missing_node_as_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(with_queries(compare), matches_reference)
        .and_then(|| scenarios::check_order(property, &[compare(FIRST, SECOND), compare(SECOND, FIRST)]))
}

/// R3: `happened_before` is true exactly when no counter is larger and one is smaller.
pub fn happened_before_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(with_queries(happened_before), matches_reference)
        .and_then(|| {
            scenarios::check_order(
                property,
                &[happened_before(FIRST, SECOND), happened_before(SECOND, FIRST)],
            )
        })
}

/// R3: `is_concurrent_with` is true exactly when one counter is larger and one is smaller.
pub fn concurrency_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(with_queries(is_concurrent_with), matches_reference)
        .and_then(|| {
            scenarios::check_order(
                property,
                &[is_concurrent_with(FIRST, SECOND), is_concurrent_with(SECOND, FIRST)],
            )
        })
}

/// R7: `==` is true exactly when all counters are equal.
pub fn equality_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(CASES)
        .forall(with_queries(equals), matches_reference)
        .and_then(|| scenarios::check_order(property, &[equals(FIRST, SECOND), equals(SECOND, FIRST)]))
}

/// R3: `compare` is a partial order: reflexive, antisymmetric and transitive.
pub fn compare_is_a_partial_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let growth = vec(nested_tick(), 0..8).prop_map(|ticks| ticks.concat());
    let every_pair: Vec<Step> = CLOCKS
        .flat_map(|c| CLOCKS.map(move |other| compare(c, other)))
        .collect();
    let verdict = property.forall(with_suffix(growth, &every_pair), partial_order);
    if verdict != Verdict::Passed {
        return verdict;
    }
    let event = |c: Slot| tick(c, "A".to_owned());
    let apart = [event(0), event(1), event(1), compare(FIRST, SECOND)];
    property.every(shrink::never([&apart]), distinguishes_clocks)
}

/// Guards against treating all clocks as equal, which also satisfies the partial-order laws.
fn distinguishes_clocks(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next_back() {
        Some((at, _, Response::compare(Order::Equal))) => Err(Violation::wrong_value(at, Order::Before, Order::Equal)),
        _ => Ok(()),
    }
}

/// Checks that the comparisons are consistent with each other.
fn partial_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut answers = BTreeMap::new();
    for (at, step, response) in case.steps() {
        if let (Step::compare { c, other }, Response::compare(order)) = (step, response) {
            answers.insert((*c, *other), (at, *order));
        }
    }
    for (&(a, b), &(at, order)) in &answers {
        if a == b && order != Order::Equal {
            return Err(Violation::wrong_value(at, Order::Equal, order));
        }
        if let Some(&(back_at, back)) = answers.get(&(b, a))
            && back != mirrored(order)
        {
            let expected = format!("{:?}, because c{a}.compare(&c{b}) is {order:?}", mirrored(order));
            return Err(Violation::new(back_at, expected, format!("{back:?}")));
        }
        for (&(_, c), &(_, next)) in answers.range((b, Slot::MIN)..=(b, Slot::MAX)) {
            if let (Some(expected), Some(&(far_at, far))) = (composed(order, next), answers.get(&(a, c)))
                && far != expected
            {
                let expected = format!("{expected:?}, because c{a} is {order:?} c{b} and c{b} is {next:?} c{c}");
                return Err(Violation::new(far_at, expected, format!("{far:?}")));
            }
        }
    }
    Ok(())
}

/// Returns the order with the two clocks swapped.
fn mirrored(order: Order) -> Order {
    match order {
        Order::Before => Order::After,
        Order::After => Order::Before,
        Order::Concurrent | Order::Equal => order,
    }
}

/// Returns the order of the first and third clock, if transitivity determines it.
fn composed(first: Order, second: Order) -> Option<Order> {
    match (first, second) {
        (Order::Equal, order) | (order, Order::Equal) => Some(order),
        (Order::Before, Order::Before) => Some(Order::Before),
        (Order::After, Order::After) => Some(Order::After),
        _ => None,
    }
}
