//! The order of clocks: component by component, and the laws that every partial order obeys.

use std::collections::BTreeMap;

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{CLOCKS, among_nested_ticks, clock, introductions, nested_tick};

/// A question about two clocks, possibly the same, among nested ticks.
fn asking(question: fn(Slot, Slot) -> Step) -> impl Strategy<Value = Vec<Step>> {
    among_nested_ticks((clock(), clock()).prop_map(move |(c, other)| question(c, other)))
}

/// R3: among clocks that know the same nodes, `compare` looks at every counter.
pub fn compare_is_componentwise(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(
        asking(compare).prop_map(|script| [introductions(), script].concat()),
        matches_reference,
    )
}

/// R3: a node that one of the clocks does not know counts zero there.
pub fn an_absent_node_counts_zero(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(asking(compare), matches_reference)
}

/// R3: `happened_before` is true exactly when no counter is larger and one is smaller.
pub fn happened_before_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(asking(happened_before), matches_reference)
}

/// R3: `is_concurrent_with` is true exactly when one counter is larger and one is smaller.
pub fn concurrency_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(asking(is_concurrent_with), matches_reference)
}

/// R7: `==` is true exactly when all counters are equal.
pub fn equality_agrees_with_the_counters(property: &mut PropertyRunner<Script>) -> Verdict {
    property.forall(asking(equals), matches_reference)
}

/// R3: `compare` is a partial order: a clock equals itself, swapping mirrors the answer, and the order is transitive. Not
/// all clocks are equal.
pub fn compare_is_a_partial_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let growth = vec(nested_tick(), 0..8).prop_map(|ticks| ticks.concat());
    let every_pair: Vec<Step> = CLOCKS
        .flat_map(|c| CLOCKS.map(move |other| compare(c, other)))
        .collect();
    let verdict = property.forall_then(growth, &every_pair, partial_order);
    if verdict != Verdict::Passed {
        return verdict;
    }
    let event = |c: Slot| tick(c, "A".to_owned());
    let apart = [event(0), event(1), event(1), compare(0, 1)];
    property.fixed_case(&apart, tells_apart)
}

/// Guards against treating all clocks as equal, which also satisfies the partial-order laws.
fn tells_apart(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next_back() {
        Some((at, _, Response::compare(Order::Equal))) => {
            Err(Violation::at(at, "c1 knows of an event that c0 has not heard of"))
        }
        _ => Ok(()),
    }
}

/// Judges the answers by each other alone; no reference is asked.
fn partial_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut answers = BTreeMap::new();
    for (at, step, seen) in case.steps() {
        if let (Step::compare { c, other }, Response::compare(order)) = (step, seen) {
            answers.insert((*c, *other), (at, *order));
        }
    }
    for (&(a, b), &(at, order)) in &answers {
        if a == b && order != Order::Equal {
            return Err(Violation::at(at, "a clock is equal to itself"));
        }
        if let Some(&(back_at, back)) = answers.get(&(b, a))
            && back != mirrored(order)
        {
            let text = format!("c{a} is {order:?} c{b}, so c{b} cannot be {back:?} c{a}");
            return Err(Violation::at(at.max(back_at), text));
        }
        for (&(_, c), &(next_at, next)) in answers.range((b, Slot::MIN)..=(b, Slot::MAX)) {
            if let (Some(expected), Some(&(far_at, far))) = (composed(order, next), answers.get(&(a, c)))
                && far != expected
            {
                let text = format!("c{a} is {order:?} c{b} and c{b} is {next:?} c{c}, so c{a} cannot be {far:?} c{c}");
                return Err(Violation::at(at.max(next_at).max(far_at), text));
            }
        }
    }
    Ok(())
}

/// The answer with the two clocks swapped.
fn mirrored(order: Order) -> Order {
    match order {
        Order::Before => Order::After,
        Order::After => Order::Before,
        Order::Concurrent | Order::Equal => order,
    }
}

/// How the first clock relates to the third, where two answers settle it.
fn composed(first: Order, second: Order) -> Option<Order> {
    match (first, second) {
        (Order::Equal, order) | (order, Order::Equal) => Some(order),
        (Order::Before, Order::Before) => Some(Order::Before),
        (Order::After, Order::After) => Some(Order::After),
        _ => None,
    }
}
