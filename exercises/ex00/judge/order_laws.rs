//! The laws of a partial order, as properties of the answers of `compare`.

use std::collections::BTreeMap;

use ex00_protocol::{Order, Response, Script, Slot, Step};
use judge::{Case, Violation, ensure};

/// A call `left.compare(&right)` and its answer.
struct Comparison {
    /// The index of the step.
    at: usize,
    left: Slot,
    right: Slot,
    order: Order,
}

/// The last comparison of each pair of clocks, by its left and right clock.
type Comparisons = BTreeMap<(Slot, Slot), Comparison>;

/// Requires the comparisons of a script to be reflexive, antisymmetric and transitive.
pub fn is_partial_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut comparisons = Comparisons::new();
    for (at, step, response) in case.steps() {
        if let (Step::compare { clock, other }, Response::compare(order)) = (step, response) {
            let comparison = Comparison {
                at,
                left: *clock,
                right: *other,
                order: *order,
            };
            comparisons.insert((*clock, *other), comparison);
        }
    }

    for comparison in comparisons.values() {
        check_reflexivity(comparison)?;
        check_antisymmetry(comparison, &comparisons)?;
        check_transitivity(comparison, &comparisons)?;
    }
    Ok(())
}

/// Requires a clock that is compared with itself to be `Equal`.
fn check_reflexivity(comparison: &Comparison) -> Result<(), Violation> {
    let is_with_itself = comparison.left == comparison.right;
    if is_with_itself && comparison.order != Order::Equal {
        return Err(Violation::wrong_value(comparison.at, Order::Equal, comparison.order));
    }
    Ok(())
}

/// Requires the comparison of the same clocks in the other direction, if the script has one, to
/// give the reversed order.
fn check_antisymmetry(forward: &Comparison, comparisons: &Comparisons) -> Result<(), Violation> {
    let Comparison { left, right, order, .. } = *forward;
    let Some(backward) = comparisons.get(&(right, left)) else {
        return Ok(());
    };

    let expected = reversed(order);
    ensure!(
        backward.order == expected,
        Violation::new(
            backward.at,
            format!("{expected:?}, because c{left}.compare(&c{right}) is {order:?}"),
            format!("{:?}", backward.order)
        )
    );
    Ok(())
}

/// Follows `first`, which compares a start clock with a middle clock, by each comparison of the
/// middle clock with an end clock. Requires the direct comparison of start and end to agree.
fn check_transitivity(first: &Comparison, comparisons: &Comparisons) -> Result<(), Violation> {
    let start = first.left;
    let middle = first.right;

    for second in comparisons.values().filter(|second| second.left == middle) {
        let end = second.right;
        let Some(expected) = composed(first.order, second.order) else {
            continue;
        };
        let Some(direct) = comparisons.get(&(start, end)) else {
            continue;
        };

        if direct.order != expected {
            let reason = format!(
                "c{start} is {:?} c{middle} and c{middle} is {:?} c{end}",
                first.order, second.order
            );
            let expected = format!("{expected:?}, because {reason}");
            return Err(Violation::new(direct.at, expected, format!("{:?}", direct.order)));
        }
    }
    Ok(())
}

/// Requires that the last step, which compares a clock with a later clock, does not answer `Equal`.
/// Calling all clocks equal would satisfy the laws of a partial order.
pub fn distinguishes_clocks(case: &Case<'_, Script>) -> Result<(), Violation> {
    match case.steps().next_back() {
        Some((at, _, Response::compare(Order::Equal))) => Err(Violation::wrong_value(at, Order::Before, Order::Equal)),
        _ => Ok(()),
    }
}

/// Returns the order with the two clocks swapped.
fn reversed(order: Order) -> Order {
    match order {
        Order::Before => Order::After,
        Order::After => Order::Before,
        Order::Concurrent | Order::Equal => order,
    }
}

/// Returns the order of a start clock and an end clock, given how each relates to a middle clock.
/// Returns `None` if transitivity does not determine that order.
fn composed(start_to_middle: Order, middle_to_end: Order) -> Option<Order> {
    match (start_to_middle, middle_to_end) {
        (Order::Equal, order) | (order, Order::Equal) => Some(order),
        (Order::Before, Order::Before) => Some(Order::Before),
        (Order::After, Order::After) => Some(Order::After),
        _ => None,
    }
}
