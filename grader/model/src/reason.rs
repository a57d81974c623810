//! The reason why a check failed, in the parts that every report shows.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::locale::msg;
use super::message::Message;

/// The expected and the actual outcome of a failed check, and where the failure happened.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct Reason {
    /// The violated rule, if it is not the check's summary.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
    /// The call or the assertion that failed. Empty if it is not known.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub call: String,
    /// The expected outcome.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expected: Option<Message>,
    /// The actual outcome, which may have several lines. Absent for a lint, which has findings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub actual: Option<Message>,
    /// The values of a failed `assert_eq!` or `assert_ne!`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compared: Option<Compared>,
    /// Whether the submission, or code that the submission called, panicked.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_panic: bool,
    /// Whether the place of the panic is inside the standard library.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_in_std: bool,
    /// The line of the student's code that panicked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub location: Option<Location>,
    /// The line at which the test failed, if students get the test's file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub test_location: Option<Location>,
    /// One line for each turn that a thread took in a race.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub turns: Vec<String>,
    /// Whether the failure appears only if one thread interrupts another.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_race: bool,
}

/// The two values that an assertion compared. Rust does not say which value is the expected one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Compared {
    /// The first argument, as `Debug` shows it.
    pub left: String,
    /// The second argument, as `Debug` shows it.
    pub right: String,
}

/// A line of a file, which displays as `src/lib.rs:7`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Location {
    /// The file, relative to the exercise's folder.
    pub file: String,
    /// The line, from 1.
    pub line: u32,
}

impl Reason {
    /// Creates a reason that has only the two outcomes.
    pub fn new(expected: Message, actual: Message) -> Self {
        Self {
            expected: Some(expected),
            actual: Some(actual),
            ..Self::default()
        }
    }

    /// Creates the reason for a panic with this `message`, whose place is not known yet.
    pub fn from_panic(message: &str) -> Self {
        let (text, compared) = split_assertion(message);
        Self {
            compared,
            is_panic: true,
            ..Self::new(msg!("expected-no-panic"), msg!("actual-panic", text = text))
        }
    }

    /// Creates the reason for a test whose own code panicked with this `message`.
    pub fn from_assertion(message: &str) -> Self {
        let (text, compared) = split_assertion(message);
        let expected = match compared {
            Some(_) if text.starts_with("assertion `left == right`") => msg!("expected-equal"),
            Some(_) if text.starts_with("assertion `left != right`") => msg!("expected-unequal"),
            _ => msg!("expected-test-passes"),
        };
        Self {
            compared,
            ..Self::new(expected, text.into())
        }
    }
}

/// Splits the message of `assert_eq!` or `assert_ne!` into its heading and its two values. Any
/// other message is returned whole.
fn split_assertion(message: &str) -> (&str, Option<Compared>) {
    if let Some((heading, values)) = message.split_once("\n  left: ")
        && let Some((left, right)) = values.split_once("\n right: ")
    {
        let (left, right) = (left.to_owned(), right.to_owned());
        return (heading, Some(Compared { left, right }));
    }
    (message, None)
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.file, self.line)
    }
}
