//! The reason why a check or a budget failed, in the parts that a report shows.

use runner::panics::Panic;
use serde::{Deserialize, Serialize};

use crate::sanitize::sanitize;

/// The most characters that are kept of a panic's message: enough for the values of an assertion.
const MAX_PANIC_CHARS: usize = 2000;

/// The reason for a failure. All text is truncated, and all text except that of `panic` is escaped.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reason {
    /// The violated rule, if it is not the check's doc comment.
    pub rule: Option<String>,
    /// The offending step as Rust code, or a description of a workload. May be empty.
    pub call: String,
    /// The expected outcome; empty if the call only had to return.
    pub expected: String,
    /// The actual outcome.
    pub actual: String,
    /// The panic, if the call panicked.
    pub panic: Option<Panic>,
    /// One line for each turn that a thread took in a race.
    pub turns: Vec<String>,
    /// Whether the failure appears only if one thread interrupts another.
    #[serde(default)]
    pub is_race: bool,
}

impl Reason {
    /// Creates the reason for an untrusted `panic` of the submission.
    pub fn from_panic(panic: &Panic) -> Self {
        let bounded = Panic {
            message: panic.message.chars().take(MAX_PANIC_CHARS).collect(),
            place: sanitize(&panic.place),
        };
        Self {
            actual: sanitize(&format!("panicked: {panic}")),
            panic: Some(bounded),
            ..Self::default()
        }
    }

    /// Returns the reason as English text: one line for a panic, and otherwise a labelled line for
    /// each part.
    pub fn message(&self) -> String {
        if self.panic.is_some() {
            return self.actual.clone();
        }

        let mut lines = Vec::new();
        if let Some(rule) = &self.rule {
            lines.push(format!("rule:     {rule}"));
        }
        lines.push(format!("call:     {}", self.call));
        lines.push(format!("expected: {}", self.expected));
        lines.push(format!("actual:   {}", self.actual));
        lines.join("\n")
    }
}
