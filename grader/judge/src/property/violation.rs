//! The error type of a property, and the message that a student reads.

use std::fmt::{Debug, Display};

use crate::counterexample::sanitize;
use crate::diagram::Diagram;

/// Two values up to this many characters are shown in full.
const MAX_VALUE_CHARS: usize = 160;
/// Characters kept before the first difference between longer values.
const CONTEXT_CHARS: usize = 50;

/// A violation of a property.
///
/// Reports show the rule, the call, the expected and the actual outcome, in that order. The rule is
/// the check's doc comment unless [`Self::rule`] replaces it. The call is the text of the step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The zero-based index of the offending step.
    pub step: usize,
    rule: Option<String>,
    expected: String,
    actual: String,
    is_value: bool,
    is_undecided: bool,
    pub(crate) diagram: Option<Box<Diagram>>,
}

impl Violation {
    /// Creates a violation at the zero-based index `step` from two phrases, such as "at most one
    /// leader in term 2" and "n1 and n3 are both leaders".
    pub fn new(step: usize, expected: impl Display, actual: impl Display) -> Self {
        Self {
            step,
            rule: None,
            expected: expected.to_string(),
            actual: actual.to_string(),
            is_value: false,
            is_undecided: false,
            diagram: None,
        }
    }

    /// Creates a violation for a step whose whole return value is the same in every correct
    /// implementation. Generated tests assert that value.
    pub fn wrong_value(step: usize, expected: impl Debug, actual: impl Debug) -> Self {
        Self {
            is_value: true,
            ..Self::new(
                step,
                format_args!("{expected:?}"),
                format_args!("{actual:?}"),
            )
        }
    }

    /// Reports that the property could not be evaluated, for example because a search gave up. The
    /// check goes on, and is inconclusive with `reason` as its message unless another script fails.
    pub fn undecided(step: usize, reason: impl Display) -> Self {
        Self {
            is_undecided: true,
            ..Self::new(step, "", reason)
        }
    }

    /// Returns the reason that was given to [`Self::undecided`].
    pub fn undecided_reason(&self) -> Option<&str> {
        self.is_undecided.then_some(&self.actual)
    }

    /// Names the violated rule, for a property that checks several.
    #[must_use]
    pub fn rule(mut self, rule: impl Into<String>) -> Self {
        self.rule = Some(rule.into());
        self
    }

    /// Attaches a picture. A trace from the driver takes precedence over a space-time diagram.
    #[must_use]
    pub fn diagram(mut self, diagram: Option<Diagram>) -> Self {
        self.diagram = diagram.map(Box::new);
        self
    }

    /// Returns the `Debug` form of the only correct return value, if there is one.
    pub(crate) fn expected_value(&self) -> Option<&str> {
        self.is_value.then_some(&self.expected)
    }

    /// Returns the labelled lines of the message. Untrusted text is escaped and truncated.
    pub(crate) fn message(&self, call: &str) -> String {
        let [expected, actual] = if self.is_value {
            excerpt_difference(&self.expected, &self.actual)
        } else {
            [self.expected.clone(), self.actual.clone()]
        };
        let rule = self.rule.as_deref().map(|rule| ("rule:", rule));
        let rest = [
            ("call:", call),
            ("expected:", &expected),
            ("actual:", &actual),
        ];
        let lines = rule.into_iter().chain(rest);
        let lines: Vec<_> = lines
            .map(|(label, text)| format!("{label:9} {}", sanitize(text)))
            .collect();
        lines.join("\n")
    }
}

/// Returns `Err(violation)` from the enclosing function or closure unless `condition` holds.
///
/// `violation` is evaluated only if the condition is false.
///
/// ```
/// use judge::{Violation, ensure};
///
/// fn never_decreases(step: usize, before: u64, count: u64) -> Result<(), Violation> {
///     ensure!(count >= before, Violation::new(step, format!("at least {before}"), count));
///     Ok(())
/// }
///
/// assert!(never_decreases(0, 1, 2).is_ok());
/// assert!(never_decreases(0, 2, 1).is_err());
/// ```
#[macro_export]
macro_rules! ensure {
    ($condition:expr, $violation:expr $(,)?) => {
        if !$condition {
            return ::core::result::Result::Err($violation);
        }
    };
}

/// Shortens two long values to the part around their first difference.
fn excerpt_difference(left: &str, right: &str) -> [String; 2] {
    let common = left
        .chars()
        .zip(right.chars())
        .take_while(|(a, b)| a == b)
        .count();
    let is_long = left.chars().count().max(right.chars().count()) > MAX_VALUE_CHARS;
    let skipped = if is_long {
        common.saturating_sub(CONTEXT_CHARS)
    } else {
        0
    };
    [left, right].map(|value| {
        let mut rest = value.chars().skip(skipped);
        let shown: String = rest.by_ref().take(MAX_VALUE_CHARS).collect();
        let dots = |is_cut| if is_cut { "..." } else { "" };
        format!(
            "{}{shown}{}",
            dots(skipped > 0),
            dots(rest.next().is_some())
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ensure_builds_its_violation_only_on_failure() {
        let mut built = 0;
        let mut check = |count: u32| {
            ensure!(count < 2, {
                built += 1;
                Violation::new(0, "less than 2", count)
            });
            Ok(())
        };
        assert_eq!(check(1), Ok(()));
        assert_eq!(check(2), Err(Violation::new(0, "less than 2", 2)));
        assert_eq!(built, 1);
    }

    #[test]
    fn a_value_cannot_add_a_line() {
        let message = Violation::new(0, "1", "2\n3")
            .rule("counts grow")
            .message("c.get()");
        assert_eq!(
            message,
            "rule:     counts grow\ncall:     c.get()\nexpected: 1\nactual:   2\\n3"
        );
    }

    #[test]
    fn long_values_keep_their_first_difference() {
        let (expected, mut actual) = (vec![0; 900], vec![0; 900]);
        actual[600] = 7;
        let message = Violation::wrong_value(0, expected, actual).message("all()");
        assert!(
            message.contains("0, 7, 0") && message.len() < 400,
            "{message}"
        );
    }
}
