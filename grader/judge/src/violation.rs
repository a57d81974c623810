//! The error type of a property, and the message that a student reads.

use std::fmt::{Debug, Display};

use crate::contrast;
use crate::diagram::Diagram;
use crate::reason::Reason;
use crate::sanitize::{MAX_CHARS, sanitize};

/// The most characters that the message of a violation shows of the expected value and of the
/// actual value.
const MAX_VALUE_CHARS: usize = 160;

/// A violation of a property.
///
/// Reports show the rule, the call, the expected and the actual outcome, in that order. The rule is
/// the check's doc comment unless [`Self::rule`] replaces it. The call is the text of the step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The zero-based index of the offending step.
    pub step: usize,
    pub(crate) rule: Option<String>,
    expected: String,
    actual: String,
    kind: Kind,
    pub(crate) diagram: Option<Box<Diagram>>,
}

/// The meaning of the texts `expected` and `actual` of a violation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// The texts describe the outcomes in words.
    Phrases,
    /// The texts are the `Debug` forms of return values.
    Values,
    /// `actual` is the reason why the property could not be evaluated.
    Undecided,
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
            kind: Kind::Phrases,
            diagram: None,
        }
    }

    /// Creates a violation for a step whose whole return value is the same in every correct
    /// implementation. Generated tests assert that value.
    pub fn wrong_value(step: usize, expected: impl Debug, actual: impl Debug) -> Self {
        Self {
            kind: Kind::Values,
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
            kind: Kind::Undecided,
            ..Self::new(step, "", reason)
        }
    }

    /// Returns the reason that was given to [`Self::undecided`].
    pub fn undecided_reason(&self) -> Option<&str> {
        match self.kind {
            Kind::Undecided => Some(&self.actual),
            Kind::Phrases | Kind::Values => None,
        }
    }

    /// Names the violated rule, for a property that checks several rules. If `rule` starts with one
    /// of the check's requirements, as in `R2: keys are sorted.`, reports list the failure under
    /// that requirement. Shrinking keeps the rule, so its text must not quote the script.
    #[must_use]
    pub fn rule(mut self, rule: impl Into<String>) -> Self {
        self.rule = Some(rule.into());
        self
    }

    /// Attaches a diagram to the violation. If it is a space-time diagram and the driver also
    /// records a trace, the report shows the diagram of the trace instead.
    #[must_use]
    pub fn diagram(mut self, diagram: Option<Diagram>) -> Self {
        self.diagram = diagram.map(Box::new);
        self
    }

    /// Returns the `Debug` form of the only correct return value, if there is one.
    pub(crate) fn expected_value(&self) -> Option<&str> {
        match self.kind {
            Kind::Values => Some(&self.expected),
            Kind::Phrases | Kind::Undecided => None,
        }
    }

    /// Returns the reason that a report gives for the violation in `call`. Untrusted text is
    /// escaped and truncated.
    pub(crate) fn reason(&self, call: &str) -> Reason {
        let width = match self.kind {
            Kind::Values => MAX_VALUE_CHARS,
            Kind::Phrases | Kind::Undecided => MAX_CHARS,
        };
        let [expected, actual] = contrast([&self.expected, &self.actual], width);

        Reason {
            rule: self.rule.as_deref().map(sanitize),
            call: sanitize(call),
            expected: sanitize(&expected),
            actual: sanitize(&actual),
            ..Reason::default()
        }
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
            .reason("c.get()")
            .message();
        assert_eq!(
            message,
            "rule:     counts grow\ncall:     c.get()\nexpected: 1\nactual:   2\\n3"
        );
    }

    #[test]
    fn long_values_keep_their_first_difference() {
        let expected = vec![0; 900];
        let mut actual = expected.clone();
        actual[600] = 7;

        let message = Violation::wrong_value(0, expected, actual)
            .reason("all()")
            .message();

        assert!(
            message.contains("0, 7, 0") && message.len() < 400,
            "{message}"
        );
    }

    #[test]
    fn long_phrases_keep_their_first_difference() {
        let key = "k".repeat(900);
        let violation = Violation::new(0, format!("only {key}a{key}"), format!("{key}b{key}"));

        let message = violation.reason("all()").message();

        assert!(message.contains("kak") && message.contains("kbk"));
    }
}
