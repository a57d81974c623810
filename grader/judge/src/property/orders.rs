//! The outcomes of running two operations one after the other, which define atomicity.

use super::violation::Violation;

/// The results of each of the two orders. A result that varied between runs is `None`.
#[derive(Debug, Default)]
pub(super) struct Orders {
    results: [Option<Vec<Option<String>>>; 2],
    runs: usize,
}

impl Orders {
    /// Adds a run of one order.
    pub(super) fn record(&mut self, is_reversed: bool, results: Vec<String>) {
        self.runs += 1;
        let known = self.results[usize::from(is_reversed)]
            .get_or_insert_with(|| results.iter().cloned().map(Some).collect());
        for (known, result) in known.iter_mut().zip(&results) {
            known.take_if(|known| known != result);
        }
    }

    /// Returns the number of runs recorded.
    pub(super) fn runs(&self) -> usize {
        self.runs
    }

    /// Fails at the first result that rules out both orders. `results` belong to the last steps of
    /// a script with `steps` steps.
    pub(super) fn compare(&self, results: &[String], steps: usize) -> Result<(), Violation> {
        let mut possible: Vec<_> = self.results.iter().flatten().zip(1..).collect();
        for (at, actual) in results.iter().enumerate() {
            let expected = |order: &[Option<String>]| order.get(at).cloned().flatten();
            let before = possible.clone();
            possible
                .retain(|(order, _)| expected(order).is_none_or(|expected| expected == *actual));
            if possible.is_empty() {
                let texts: Vec<_> = before
                    .iter()
                    .filter_map(|(order, first)| Some((expected(order)?, first)))
                    .collect();
                let expected = match texts.as_slice() {
                    [(one, _), (other, _)] if one == other => {
                        format!("{one}, whichever thread runs first")
                    }
                    _ => {
                        let text = |(text, first): &(String, &u8)| {
                            format!("{text} if thread {first} runs first")
                        };
                        texts.iter().map(text).collect::<Vec<_>>().join(", or ")
                    }
                };
                return Err(Violation::new(
                    steps.saturating_sub(results.len()) + at,
                    expected,
                    actual,
                ));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results(text: &str) -> Vec<String> {
        text.chars().map(String::from).collect()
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
