//! The outcomes of running two operations one after the other, which define atomicity.

use std::any::Any;

use crate::violation::Violation;

/// One result of a run. Results are compared by their values, and never by their texts.
#[derive(Debug)]
pub(super) struct Observed {
    /// The result as reports show it.
    text: String,
    value: Box<dyn Any>,
    are_equal: fn(&dyn Any, &dyn Any) -> bool,
}

impl Observed {
    pub(super) fn new<V: PartialEq + 'static>(text: String, value: V) -> Self {
        Self {
            text,
            value: Box::new(value),
            are_equal: |first, second| first.downcast_ref::<V>() == second.downcast_ref(),
        }
    }
}

impl PartialEq for Observed {
    fn eq(&self, other: &Self) -> bool {
        (self.are_equal)(&*self.value, &*other.value)
    }
}

/// The results of running two racing operations one after the other, in each of the two orders.
#[derive(Debug, Default)]
pub(super) struct Orders {
    /// The results of each of the two orders, indexed by the thread that runs first. An element is
    /// `None` until the operations have been run in that order.
    orders: [Option<Order>; 2],
    runs: usize,
}

/// The results of the runs in which one thread ran before the other.
#[derive(Debug)]
struct Order {
    /// The thread that ran first, as reports number it: 1 or 2.
    first_thread: usize,
    /// The results of the runs in this order. A result that varied between these runs is `None`.
    results: Vec<Option<Observed>>,
}

impl Order {
    /// Returns the result at `index`, if all sequential runs in this order gave the same result
    /// there.
    fn expected(&self, index: usize) -> Option<&Observed> {
        self.results.get(index)?.as_ref()
    }

    fn allows(&self, index: usize, actual: &Observed) -> bool {
        self.expected(index)
            .is_none_or(|expected| expected == actual)
    }
}

impl Orders {
    /// Records the `results` of a run in which one thread ran before the other. `is_reversed` says
    /// that the second thread ran first.
    pub(super) fn record(&mut self, is_reversed: bool, results: Vec<Observed>) {
        self.runs += 1;

        let first = usize::from(is_reversed);
        let Some(order) = &mut self.orders[first] else {
            self.orders[first] = Some(Order {
                first_thread: first + 1,
                results: results.into_iter().map(Some).collect(),
            });
            return;
        };

        for (known, result) in order.results.iter_mut().zip(&results) {
            if known.as_ref() != Some(result) {
                *known = None;
            }
        }
    }

    /// Returns the number of runs recorded.
    pub(super) fn runs(&self) -> usize {
        self.runs
    }

    /// Checks that the `results` of a run with preemptions equal those of one of the two sequential
    /// orders. Fails at the first result that rules out both orders. `results` belong to the last
    /// steps of a script with `step_count` steps.
    pub(super) fn compare(&self, results: &[Observed], step_count: usize) -> Result<(), Violation> {
        let first_step = step_count.saturating_sub(results.len());
        let mut possible: Vec<&Order> = self.orders.iter().flatten().collect();

        for (index, actual) in results.iter().enumerate() {
            if !possible.iter().any(|order| order.allows(index, actual)) {
                let expected = describe_expected(&possible, index);
                return Err(Violation::new(first_step + index, expected, &actual.text));
            }
            possible.retain(|order| order.allows(index, actual));
        }
        Ok(())
    }
}

/// Returns the results that `orders` have at an index, such as "1 if thread 1 runs first, or 2 if
/// thread 2 runs first".
fn describe_expected(orders: &[&Order], index: usize) -> String {
    let mut alternatives = Vec::new();
    for order in orders {
        if let Some(result) = order.expected(index) {
            alternatives.push((&result.text, order.first_thread));
        }
    }

    match alternatives[..] {
        [(one, _), (other, _)] if one == other => format!("{one}, whichever thread runs first"),
        [(one, _), (other, _)] => {
            format!("{one} if thread 1 runs first, or {other} if thread 2 runs first")
        }
        [(result, thread)] => format!("{result} if thread {thread} runs first"),
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results(text: &str) -> Vec<Observed> {
        // All results have the same text, so only their values tell them apart.
        text.chars()
            .map(|it| Observed::new("..".to_owned(), it))
            .collect()
    }

    fn failing_step(orders: &Orders, text: &str) -> Option<usize> {
        orders
            .compare(&results(text), 3)
            .err()
            .map(|violation| violation.step)
    }

    #[test]
    fn all_results_must_come_from_one_order() {
        let mut orders = Orders::default();
        orders.record(false, results("a1x"));
        orders.record(true, results("a2y"));

        assert_eq!(failing_step(&orders, "a2y"), None);
        assert_eq!(failing_step(&orders, "a3x"), Some(1));
        assert_eq!(failing_step(&orders, "a1y"), Some(2));
    }

    #[test]
    fn varying_results_are_ignored() {
        let mut orders = Orders::default();
        orders.record(false, results("a1x"));
        orders.record(false, results("a7x"));
        orders.record(true, results("a2y"));

        assert_eq!(failing_step(&orders, "a9x"), None);
        assert_eq!(failing_step(&orders, "a9y"), Some(2));
    }
}
